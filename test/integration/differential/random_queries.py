"""Generates random tables with random indexes, and random statements on them. The seed determines all output.

Statements contain the placeholders {t} and {u} for the table names, so that the same statement can run on tables with
and without indexes. Every SELECT with a LIMIT has an ORDER BY that defines a total order.
"""
import random

WORDS = ["", "a", "A", "ab", "Ab", "abc", "b", "B", "ba", "é", "e", "z", "ß", "ss", "c", "ch", "cz", "h", "a b", "a\\tb", "a_", "😀", "a😀"]
PATTERNS = ["a%", "ab%", "%b", "_", "b_", "ab", "c%", "ch%", "s%", "ß%", "a %", "a\\\\_%", "É%", "a_b", "", "%"]
COLUMNS = {  # name: (types, values)
    "a": (["INT", "TINYINT", "BIGINT UNSIGNED"], [str(n) for n in range(6)]),
    "b": (["INT", "SMALLINT"], [str(n) for n in range(-3, 5)]),
    "c": (["DECIMAL(6,2)", "DOUBLE", "FLOAT"], ["0", "0.5", "1", "1.5", "2.25", "10", "-0.5", "'1.5'", "'0.25'", "225e-2", "0.3"]),
    "d": (["DATE", "DATETIME"], [f"'20{y}-0{m}-1{d}'" for y in (19, 20) for m in (1, 2) for d in (0, 1, 2)] + ["20190211", "200110"]),
    "s": (["VARCHAR(8)", "CHAR(5)", "VARBINARY(9)"] +
          [f"VARCHAR(8) COLLATE utf8mb4_{name}" for name in ("bin", "general_ci", "unicode_ci", "czech_ci", "0900_as_cs", "0900_bin")],
          [f"'{word}'" for word in WORDS]),
    "e": (["ENUM('z', 'a', 'm')"], ["'a'", "'M'", "'z'"]),
}
# Maps the expressions used in functional indexes and partitioning to values to compare them with.
EXPRESSIONS = {
    "t.b + t.id": ["0", "3", "7", "30"],
    "LOWER(t.s)": ["'a'", "'ab'", "'b'"],
    "YEAR(t.d)": ["2019", "2020", "2021"],
    "TO_DAYS(t.d)": ["TO_DAYS('2019-02-11')", "TO_DAYS('2020-01-12')"],
}
# Each entry has the columns that the primary key must include, and the PARTITION BY clause.
PARTITIONS = [
    ("d", "RANGE (YEAR(d)) (PARTITION p0 VALUES LESS THAN (2020), PARTITION p1 VALUES LESS THAN MAXVALUE)"),
    ("d", "RANGE (TO_DAYS(d)) (PARTITION p0 VALUES LESS THAN (TO_DAYS('2019-02-11')), "
          "PARTITION p1 VALUES LESS THAN (TO_DAYS('2020-01-11')), PARTITION p2 VALUES LESS THAN MAXVALUE)"),
    ("a", "HASH (a) PARTITIONS 3"),
    ("b", "LIST (b) (PARTITION p0 VALUES IN (-3, -2, 1), PARTITION p1 VALUES IN (-1, 0, 2, 3, 4))"),
    ("ab", "RANGE COLUMNS (a, b) (PARTITION p0 VALUES LESS THAN (1, 0), PARTITION p1 VALUES LESS THAN (1, 3), "
           "PARTITION p2 VALUES LESS THAN (4, -1), PARTITION p3 VALUES LESS THAN (MAXVALUE, MAXVALUE))"),
    ("s", "KEY (s) PARTITIONS 4"),
]
COMPARISONS = ["=", "=", "<", "<=", ">", ">=", "<>", "<=>"]


class Schema:
    """The definitions and rows of two random tables, which can be created with or without indexes."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.column_types = {name: self.random.choice(types) for name, (types, _) in COLUMNS.items()}
        self.tables = {name: self.table() for name in "tu"}
        self.rows = {name: [self.row(name, number) for number in range(self.random.choice([5, 40, 120, 400]))] for name in "tu"}

    def table(self):
        """Returns the nullable columns, the index definitions and the partitioning clause of a random table."""
        nullable = {name for name in COLUMNS if self.random.random() < 0.6}
        keys = []
        for number in range(self.random.randrange(1, 4)):
            parts = self.random.sample(list(COLUMNS), self.random.randrange(1, 4))
            written = [name + ("(2)" if name == "s" and self.random.random() < 0.3 else "") +
                       (" DESC" if self.random.random() < 0.2 else "") for name in parts]
            keys.append(f"KEY k{number} ({', '.join(written)})")
        if self.random.random() < 0.4:
            keys.append(f"KEY computed (({self.random.choice(list(EXPRESSIONS)).replace('t.', '')}))")
        not_null = [name for name in COLUMNS if name not in nullable]
        if self.random.random() < 0.3:
            columns, clause = self.random.choice(PARTITIONS)
            keys.append(f"PRIMARY KEY ({', '.join(columns)}, id)")
            return nullable - set(columns), keys, f" PARTITION BY {clause}"
        if not_null and self.random.random() < 0.5:
            keys.append(f"PRIMARY KEY ({', '.join(self.random.sample(not_null, self.random.randrange(len(not_null)) + 1))}, id)")
        else:
            keys.append("PRIMARY KEY (id)")
        return nullable, keys, ""

    def create(self, name, table_name, with_keys):
        nullable, keys, partitions = self.tables[name]
        columns = [f"{column} {kind}{'' if column in nullable else ' NOT NULL'}" for column, kind in self.column_types.items()]
        definition = f"CREATE TABLE {table_name} (id INT NOT NULL, {', '.join(columns + (keys if with_keys else []))})"
        return definition + (partitions if with_keys else "")

    def row(self, name, number):
        nullable = self.tables[name][0]
        values = ["NULL" if column in nullable and self.random.random() < 0.15 else self.random.choice(choices)
                  for column, (_, choices) in COLUMNS.items()]
        return f"({number}, {', '.join(values)})"

    def insert(self, name, table_name):
        return f"INSERT INTO {table_name} VALUES {', '.join(self.rows[name])}"


class Queries:
    def __init__(self, seed):
        self.random = random.Random(f"queries {seed}")

    def constant(self, column):
        return self.random.choice(COLUMNS[column][1])

    def condition(self, table, depth=2):
        pick = self.random.random()
        if depth > 0 and pick < 0.5:
            parts = [self.condition(table, depth - 1) for _ in range(self.random.randrange(2, 4))]
            return "(" + self.random.choice([" AND ", " AND ", " OR "]).join(parts) + ")"
        if depth > 0 and pick < 0.58:
            return f"NOT {self.condition(table, depth - 1)}"
        if self.random.random() < 0.12:
            expression = self.random.choice(list(EXPRESSIONS))
            value = self.random.choice(EXPRESSIONS[expression])
            return f"{expression.replace('t.', table + '.')} {self.random.choice(COMPARISONS)} {value}"
        column = self.random.choice(list(COLUMNS))
        name = f"{table}.{column}"
        pick = self.random.randrange(10)
        if pick == 0:
            return f"{name} IS {self.random.choice(['', 'NOT '])}NULL"
        if pick == 1:
            return f"{name} {self.random.choice(['', '', 'NOT '])}BETWEEN {self.constant(column)} AND {self.constant(column)}"
        if pick in (2, 3):
            values = ", ".join(self.constant(column) for _ in range(self.random.randrange(1, 4)))
            return f"{name} {self.random.choice(['', '', 'NOT '])}IN ({values})"
        if pick in (4, 6, 7) and column == "s":
            return f"{name} {self.random.choice(['LIKE', 'LIKE', 'LIKE BINARY', 'NOT LIKE', '= BINARY'])} '{self.random.choice(PATTERNS)}'"
        if pick == 4 and column in "ab":
            return f"{name} {self.random.choice(['', 'IS TRUE', 'IS FALSE', 'IS NOT TRUE', 'NOT IN (1, NULL)'])}"
        if pick == 6:
            return f"({self.random.choice(['NULL', '1'])} IS NULL OR {name} = {self.constant(column)})"
        if pick == 7:
            return f"({name} = {self.constant(column)} AND {table}.id {self.random.choice(COMPARISONS)} {self.random.randrange(40)})"
        if pick == 5:
            return f"{self.constant(column)} {self.random.choice(COMPARISONS)} {name}"
        return f"{name} {self.random.choice(COMPARISONS)} {self.constant(column)}"

    def join_condition(self):
        columns = self.random.sample(list(COLUMNS), self.random.choice([1, 1, 2]))
        return " AND ".join(f"t.{column} = u.{column}" for column in columns)

    def order(self, table):
        columns = self.random.sample(list(COLUMNS), self.random.randrange(1, 3))
        return ", ".join([f"{table}.{column}{self.random.choice(['', ' DESC'])}" for column in columns] + [f"{table}.id"])

    def aggregate_query(self):
        """Returns an aggregate or DISTINCT query that may be answered from a few index entries or in index order."""
        where = f" WHERE {self.condition('t', 0)}" if self.random.random() < 0.5 else ""
        keys = ", ".join(f"t.{name}" for name in self.random.sample("abcde", self.random.randrange(1, 3)))
        column = f"t.{self.random.choice(['a', 'b', 'c', 'd', 'e', 'id'])}"
        aggregates = self.random.choice([f"MIN({column})", f"MAX({column})", f"MIN({column}), MAX({column})", f"COUNT(DISTINCT {column})",
                                         f"COUNT(*), SUM({column})"])
        order = f" ORDER BY {keys.replace(',', ' DESC,')} DESC" if self.random.random() < 0.3 else f" ORDER BY {keys}"
        rest = order + self.random.choice(["", " LIMIT 2"])
        return self.random.choice([f"SELECT {aggregates} FROM {{t}} t{where}", f"SELECT DISTINCT {keys} FROM {{t}} t{where}{rest}",
                                   f"SELECT {keys}, {aggregates} FROM {{t}} t{where} GROUP BY {keys}{rest}",
                                   f"SELECT {keys}, {aggregates} FROM {{t}} t LEFT JOIN {{u}} u ON u.id = t.b{where} GROUP BY {keys}{rest}"])

    def select(self):
        """Returns a random query, and True if the order of its rows is defined."""
        where = self.condition("t")
        pick = self.random.randrange(17)
        if pick >= 14:
            return self.aggregate_query(), True
        if pick < 3:
            return f"SELECT t.* FROM {{t}} t WHERE {where}", False
        if pick < 5:
            limit = f" LIMIT {self.random.randrange(1, 9)}" if self.random.random() < 0.7 else ""
            return f"SELECT t.* FROM {{t}} t WHERE {where} ORDER BY {self.order('t')}{limit}", True
        if pick == 5:
            column = self.random.choice(["a", "b"])
            having = self.random.choice(["", " HAVING COUNT(*) > 1"])
            return (f"SELECT t.{column}, COUNT(*), MIN(t.b), MAX(t.d), SUM(t.a) FROM {{t}} t WHERE {where} "
                    f"GROUP BY t.{column}{having}"), False
        if pick == 6:
            return f"SELECT MIN(t.{self.random.choice('abd')}), MAX(t.{self.random.choice('abd')}), COUNT(*) FROM {{t}} t WHERE {where}", True
        if pick == 7:
            return f"SELECT DISTINCT t.a, t.d FROM {{t}} t WHERE {where}", False
        if pick == 8:
            negated = self.random.choice(["", "NOT "])
            inner = self.condition("u", 1)
            return (f"SELECT t.id FROM {{t}} t WHERE {negated}EXISTS "
                    f"(SELECT 1 FROM {{u}} u WHERE {self.join_condition()} AND {inner})"), False
        if pick == 9:
            column, negated = self.random.choice("abd"), self.random.choice(["", "NOT "])
            return (f"SELECT t.id FROM {{t}} t WHERE {where} AND t.{column} {negated}IN "
                    f"(SELECT u.{column} FROM {{u}} u WHERE {self.condition('u', 1)})"), False
        kind = self.random.choice(["JOIN", "LEFT JOIN", "RIGHT JOIN"])
        extra_condition = f" AND {self.condition('u', 1)}" if self.random.random() < 0.5 else ""
        join = f"SELECT t.id, u.id FROM {{t}} t {kind} {{u}} u ON {self.join_condition()}{extra_condition} WHERE {where}"
        if pick < 12:
            return join, False
        return f"{join} ORDER BY {self.order('t')}, u.id LIMIT {self.random.randrange(1, 9)}", True

    def change(self):
        where = self.condition("t")
        if self.random.random() < 0.4:
            return f"DELETE t FROM {{t}} t WHERE {where}"
        column = self.random.choice(list(COLUMNS))
        return f"UPDATE {{t}} t SET t.{column} = {self.constant(column)} WHERE {where}"
