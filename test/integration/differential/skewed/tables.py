"""Generates tables whose distributions and indexes depend on a seed. All have the same columns."""
import datetime
import random

NUMBERS = ("a", "b", "c", "ref")  # `ref` holds ids of the other tables, and `ref_text` holds such ids as text.
COLUMNS = (*NUMBERS, "ref_text", "name", "day")
DEFINITION = "id INT PRIMARY KEY, a INT, b INT NOT NULL, c BIGINT NOT NULL, ref INT, ref_text VARCHAR(20), name VARCHAR(30), day DATE, doc JSON"
# The expressions of functional indexes. {0} is the qualifier of their columns.
LOWER_NAME, SUM, JSON_NAME = "LOWER({0}name)", "{0}b + {0}c", "{0}doc->>'$.name'"
FIRST_DAY = datetime.date(2020, 1, 1)


def distribution(chance, rows):
    """Returns `rows` positive integers from a random distribution."""
    distinct = chance.choice([3, 5, 20, 300, rows // 4, rows])
    value_of = chance.choice([
        lambda row: chance.randrange(distinct),  # Uniform.
        lambda row: int(distinct ** chance.random() ** 2) - 1,  # A few values are very frequent.
        lambda row: distinct // 2 if chance.random() < 0.97 else chance.randrange(distinct),  # One value dominates.
        lambda row: row * distinct // rows,  # The values grow with the primary key.
    ])
    return [1 + value_of(row) for row in range(rows)]


class Table:
    def __init__(self, name, rows, seed):
        self.name, self.rows = name, rows
        chance = random.Random(f"{seed} {name}")
        literal_of = {"ref_text": "'{}'".format, "name": "'name{:05}'".format, "day": lambda n: f"'{FIRST_DAY + datetime.timedelta(n)}'"}
        self.literals = {column: list(map(literal_of.get(column, str), distribution(chance, rows))) for column in COLUMNS}
        self.literals["id"] = [str(row + 1) for row in range(rows)]
        for column in ("a", "ref"):
            share = chance.choice([0, 0.002, 0.5])
            self.literals[column] = ["NULL" if chance.random() < share else literal for literal in self.literals[column]]
        self.distinct = {column: sorted(set(literals) - {"NULL"}, key=lambda text: (len(text), text)) for column, literals in self.literals.items()}
        self.indexes = [chance.sample(COLUMNS, parts) for parts in (1, 1, 2, 2, 3)] + [["ref"]]
        self.expression = chance.choice([LOWER_NAME, SUM, JSON_NAME])
        self.keys = [", ".join(column + " DESC" * (chance.random() < 0.15) for column in index) for index in self.indexes]

    def statements(self):
        """Yields the statements that create and fill the table and its views."""
        indexed = self.expression.format("")
        if self.expression == JSON_NAME:
            indexed = f"CAST({indexed} AS CHAR(30)) COLLATE utf8mb4_bin"
        yield f"CREATE TABLE {self.name} ({DEFINITION}, {', '.join(f'KEY ({key})' for key in self.keys)}, KEY computed (({indexed})))"
        rows = zip(*(self.literals[column] for column in ("id", *COLUMNS)))
        yield f"INSERT INTO {self.name} VALUES " + ", ".join(f"({', '.join(row)}, JSON_OBJECT('name', name))" for row in rows)
        yield f"CREATE VIEW {self.name}_computed AS SELECT id AS link, 1 AS flag, IFNULL(a, 0) + b AS amount FROM {self.name}"
        yield f"CREATE VIEW {self.name}_grouped AS SELECT ref AS link, COUNT(*) AS flag, SUM(b) AS amount FROM {self.name} GROUP BY ref"
        yield f"ANALYZE TABLE {self.name}"


def make_tables(seed, rows):
    """Returns three tables, of which the largest has `rows` rows."""
    return [Table(name, count, seed) for name, count in (("large", rows), ("medium", rows // 2), ("small", rows // 8))]
