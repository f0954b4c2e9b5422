"""Generates random statements over nested views, common table expressions, derived tables, outer joins and subqueries.

Every table and every generated query has the columns of COLUMNS, so any query can take the place of a table. The types
and collations of a column differ between tables. No result depends on the order in which rows are read. The seed
determines all output.

A statement is a template in which a marker such as `<n>` stands for a value of the column n. The same template can
therefore run with other literals, and as a prepared statement.
"""
import random
import re

COLUMNS = ["id", "n", "x", "d", "s", "e"]
TYPES = {
    "n": ["INT", "INT", "TINYINT", "BIGINT", "INT UNSIGNED", "DECIMAL(4,1)"],
    "x": ["DECIMAL(6,2)", "DECIMAL(30,1)", "DOUBLE", "FLOAT", "FLOAT(6,2)", "INT", "VARCHAR(8)"],
    "d": ["DATE", "DATE", "DATETIME", "DATETIME(3)", "TIMESTAMP NULL"],
    "s": ["VARCHAR(8)", "VARCHAR(8)", "VARCHAR(8)", "CHAR(4)", "VARCHAR(8) COLLATE utf8mb4_bin", "VARCHAR(8) CHARSET latin1",
          "VARCHAR(8) CHARSET utf8mb3", "VARBINARY(8)"],
    "e": ["ENUM('b', 'a', '2')", "ENUM('a', '2', 'b')", "SET('a', 'b', '2')", "CHAR(1)"],
}
STORED_VALUES = {
    "id": ["1", "2", "3", "4", "5"],
    "n": ["0", "1", "2", "3"],
    "x": ["0", "1", "1.5", "2.0", "0.1", "-1"],
    "d": ["'2020-01-01'", "'2020-01-02'", "'2020-01-02 10:00:00'", "'2021-03-04'"],
    "s": ["'a'", "'A'", "'a '", "'á'", "'b'", "'B'", "''", "'1'", "'01'"],
    "e": ["'a'", "'b'", "'2'"],
}
# These values have another type than the column, or are outside of its range.
OTHER_VALUES = {
    "id": ["'2'", "2.0", "2.5", "3e0", "-1"],
    "n": ["'1'", "'1.5'", "1.5", "2e0", "-1", "300", "18446744073709551615", "-10000000000000000001", "NULL"],
    "x": ["'1.5'", "1e-1", "15e-1", "0.101", "'0.1'", "-10000000000000000002", "1e999", "NULL"],
    "d": ["20200102", "200102", "99999999", "20200102100000", "'2020-1-2'", "'2020-01-02 10:00:00.0004'", "DATE '2020-01-02'", "'soon'"],
    "s": ["BINARY 'a'", "BINARY 'A'", "'a' COLLATE utf8mb4_bin", "'A' COLLATE utf8mb4_0900_as_cs", "'a' COLLATE utf8mb4_general_ci",
          "_latin1 'A'", "1", "0", "x'61'"],
    "e": ["1", "2", "'A'", "BINARY 'a'", "'c'", "''"],
}
EXPRESSIONS = {
    "id": ["{} + 1", "COALESCE({}, 1)"],
    "n": ["{} + 1", "COALESCE({}, 2)", "1", "{} IS NULL", "NULLIF({}, 1)"],
    "x": ["{} * 2", "IFNULL({}, 1.5)"],
    "d": ["DATE({})", "{} + INTERVAL 1 DAY"],
    "s": ["UPPER({})", "CONCAT({}, '')", "IFNULL({}, 'a')", "'a'", "BINARY {}"],
    "e": ["CONCAT({})"],
}
COMPARISONS = ["=", "=", "<", "<=", ">", ">=", ">=", "<>", "<>", "<>", "<=>"]
JOINS = ["JOIN", "JOIN", "LEFT JOIN", "LEFT JOIN", "LEFT JOIN", "LEFT JOIN", "RIGHT JOIN"]
SMALL_TABLES = ["t0", "t1", "t2"]
LARGE_TABLE = "large"  # Has enough rows for the strategies that only pay off on larger tables.
MARKER = re.compile(r"<(id|n|x|d|s|e)>")


class NestedQueries:
    def __init__(self, seed):
        self.random = random.Random(f"nested {seed}")
        self.views = []
        self.ctes = []
        self.aliases = 0

    def chance(self, probability):
        return self.random.random() < probability

    def value(self, column):
        return self.random.choice((OTHER_VALUES if self.chance(0.5 if column == "s" else 0.3) else STORED_VALUES)[column])

    def values(self, template):
        """Returns a value for each marker of `template`."""
        return [self.value(column) for column in MARKER.findall(template)]

    def schema(self):
        """Returns the statements that create and fill the tables and create the views."""
        statements = []
        shared_types = {column: self.random.choice(types) for column, types in TYPES.items()}
        for name in SMALL_TABLES:
            statements += self.table(name, self.random.choice([0, *range(3, 9), *range(5, 9)]), shared_types)
        statements += self.table(LARGE_TABLE, 100, shared_types)
        for number in range(5):
            query = MARKER.sub(lambda marker: self.random.choice(STORED_VALUES[marker[1]]), self.query(1))
            statements.append(f"CREATE VIEW v{number} AS {query}")
            self.views.append(f"v{number}")
        statements.append("CREATE VIEW updatable AS SELECT * FROM t0 WHERE n <> 1 OR s = 'a'")
        return statements

    def table(self, name, row_count, shared_types):
        parts = [f"{column} {shared_types[column] if self.chance(0.6) else self.random.choice(types)}" for column, types in TYPES.items()]
        parts += [f"KEY ({', '.join(self.random.sample(list(TYPES), self.random.choice([1, 1, 2])))})" for _ in range(self.random.randrange(4))]
        rows = [", ".join([str(number + 1)] + ["NULL" if self.chance(0.15) else self.random.choice(STORED_VALUES[column]) for column in TYPES])
                for number in range(row_count)]
        create = f"CREATE TABLE {name} (id INT PRIMARY KEY, {', '.join(parts)})"
        return [create, f"INSERT INTO {name} VALUES ({'), ('.join(rows)})"] if rows else [create]

    def alias(self):
        self.aliases += 1
        return f"a{self.aliases}"

    def source(self, depth):
        """Returns a table, view, common table expression or derived table, and a list with its alias."""
        alias = self.alias()
        if depth > 0 and self.chance(0.3):
            return f"({self.query(depth - 1)}) {alias}", [alias]
        named = self.views + self.ctes * 3
        return f"{self.random.choice(named if named and self.chance(0.4) else SMALL_TABLES)} {alias}", [alias]

    def join(self, depth, count):
        """Returns a join of `count` sources, and their aliases."""
        if count == 1:
            return self.source(depth)
        left_count = self.random.randrange(1, count)
        (left, left_aliases), (right, right_aliases) = self.join(depth, left_count), self.join(depth, count - left_count)
        aliases = left_aliases + right_aliases
        on = self.link(left_aliases, right_aliases)
        if self.chance(0.3):
            on += f" AND {self.condition(aliases, 0)}"
        return f"({left} {self.random.choice(JOINS)} {right} ON {on})", aliases

    def column_pair(self):
        if self.chance(0.25):
            return self.random.choice([("id", "n"), ("n", "id"), ("n", "x"), ("x", "id"), ("s", "e"), ("e", "s"), ("s", "n")])
        return (self.random.choice(["id", "s", *COLUMNS]),) * 2

    def link(self, left_aliases, right_aliases):
        """Returns a comparison between two tables, sometimes with a constant that can be propagated through it."""
        left, right = self.column_pair()
        operand = f"{self.random.choice(left_aliases)}.{left}"
        link = f"{operand} {self.random.choice(['='] * 8 + ['<=>', '<'])} {self.random.choice(right_aliases)}.{right}"
        return f"{link} AND {operand} = <{left}>" if self.chance(0.3 if left == "s" else 0.08) else link

    def condition(self, aliases, depth):
        if self.chance(0.3):
            parts = [self.condition(aliases, depth) for _ in range(2)]
            if self.chance(0.2):
                common = self.link(aliases, aliases)
                return f"({common} AND {parts[0]} OR {common} AND {parts[1]})"
            return f"{self.random.choice(['', '', '', 'NOT '])}({self.random.choice([' AND ', ' OR ', ' OR ']).join(parts)})"
        if depth > 0 and self.chance(0.35):
            return self.subquery_condition(aliases, depth - 1)
        column = self.random.choice(COLUMNS)
        name, value, negated = f"{self.random.choice(aliases)}.{column}", f"<{column}>", self.random.choice(["", "NOT "])
        comparison = f"{name} {self.random.choice(COMPARISONS)} {value}"
        return self.random.choice([comparison, comparison, comparison, f"{name} IS {negated}NULL", f"{name} {negated}IN ({value}, {value})",
                                   f"{name} {negated}BETWEEN {value} AND {value}", f"COALESCE({name}, {value}) = {value}",
                                   f"({comparison}) IS NOT TRUE", f"{self.random.choice(aliases)}.s {negated}LIKE 'a%'"])

    def subquery_condition(self, outer_aliases, depth):
        alias = self.alias()
        tables, aliases = (f"{LARGE_TABLE} {alias}", [alias]) if self.chance(0.2) else self.join(depth, self.random.choice([1, 1, 1, 2]))
        conditions = [self.link(outer_aliases, aliases)] if self.chance(0.6) else []
        if self.chance(0.5):
            conditions.append(self.condition(aliases, depth))
        rest = f"FROM {tables} WHERE {' AND '.join(conditions) or 'TRUE'}"
        outer, inner = self.column_pair()
        outer, inner, negated = f"{self.random.choice(outer_aliases)}.{outer}", f"{aliases[-1]}.{inner}", self.random.choice(["", "NOT "])
        return self.random.choice([
            f"{negated}EXISTS (SELECT 1 {rest})", f"{outer} {negated}IN (SELECT {inner} {rest})", f"{outer} IN (SELECT {inner} {rest})",
            f"({outer}, {outer_aliases[0]}.n) {negated}IN (SELECT {inner}, {aliases[0]}.n {rest})",
            f"{outer} {self.random.choice(['<', '>=', '='])} {self.random.choice(['ANY', 'ALL'])} (SELECT {inner} {rest})",
            f"{outer_aliases[0]}.n {self.random.choice(COMPARISONS)} (SELECT {self.random.choice(['COUNT(*)', f'MIN({aliases[0]}.n)'])} {rest})",
        ])

    def item(self, aliases, column, computed):
        name = f"{self.random.choice(aliases)}.{column}"
        return self.random.choice(EXPRESSIONS[column]).format(name) if computed and self.chance(0.4) else name

    def where(self, aliases, depth):
        return f" WHERE {self.condition(aliases, depth)}" if self.chance(0.5) else ""

    def query(self, depth):
        """Returns a query with the columns of COLUMNS."""
        if depth > 0 and self.chance(0.1):
            return f"({self.query(0)}) UNION ALL ({self.query(0)})"
        tables, aliases = self.join(depth, self.random.choice([1, 1, 2, 2, 3] if depth else [1, 1, 2]))
        computed = self.chance(0.25)
        items = {column: self.item(aliases, column, computed) for column in COLUMNS}
        rest = f"FROM {tables}{self.where(aliases, depth)}"
        if self.chance(0.12):
            # Strings are not grouped, because it is unspecified which of several equal strings represents a group.
            first = aliases[0]
            items = {"id": "COUNT(*)", "n": f"{first}.n", "x": f"SUM({first}.id)", "d": f"MAX({first}.d)", "s": "'a'", "e": "'b'"}
            rest += f" GROUP BY {first}.n" + self.random.choice(["", f" HAVING {first}.n {self.random.choice(COMPARISONS)} <n>"])
        elif self.chance(0.08):
            items["id"] = f"COUNT(*) OVER (PARTITION BY {items[self.random.choice('nds')]})"
        return f"SELECT {', '.join(f'{item} AS {column}' for column, item in items.items())} {rest}"

    def with_clause(self):
        definitions = []
        for number in range(self.random.choice([0, 0, 1, 2])):
            definitions.append(f"c{number} AS ({self.query(1)})")
            self.ctes.append(f"c{number}")
        return f"WITH {', '.join(definitions)} " if definitions else ""

    def select(self):
        alias = self.alias()
        large = f"FROM {LARGE_TABLE} {alias} WHERE {self.condition([alias], 1)}"
        column = f"{alias}.{self.random.choice(['id', 'n', 'd'])}"
        if self.chance(0.25):
            # Deeply nested queries often return no rows, so some queries only test one join.
            other, aliases = self.source(0)
            on, where = self.link([alias], aliases), self.where([alias, *aliases], 0)
            return f"SELECT {alias}.id, {aliases[0]}.* FROM {self.random.choice(SMALL_TABLES)} {alias} {self.random.choice(JOINS)} {other} ON {on}{where}"
        if self.chance(0.2):
            return self.random.choice([f"SELECT {alias}.id {large}", f"SELECT {self.random.choice(['MIN', 'MAX', 'COUNT'])}({column}) {large}",
                                       f"SELECT {alias}.id {large} ORDER BY {column} DESC, {alias}.id DESC LIMIT 3",
                                       f"SELECT {alias}.id, {self.subquery_condition([alias], 0)} FROM {LARGE_TABLE} {alias}"])
        return self.with_clause() + self.query(2)

    def change(self):
        if self.chance(0.15):
            return "INSERT INTO t1 VALUES (20, <n>, <x>, <d>, <s>, <e>)"
        prefix, alias = self.with_clause(), self.alias()
        other, aliases = self.join(1, self.random.choice([1, 1, 2]))
        target = self.random.choice(["t0", "t1", "updatable"])
        tables = f"{target} {alias} {self.random.choice(JOINS[:-1])} {other} ON {self.link([alias], aliases)}"
        where = self.where([alias, *aliases], 0)
        if self.chance(0.3):
            tables, where = f"{LARGE_TABLE} {alias}", f" WHERE {self.condition([alias], 1)}"
        if self.chance(0.5):
            return f"{prefix}DELETE {alias} FROM {tables}{where}"
        return f"{prefix}UPDATE {tables} SET {alias}.x = {alias}.id + <x>{where}"

    def statement(self):
        """Returns the template of a statement, and True if it changes rows."""
        self.ctes = []
        return (self.change(), True) if self.chance(0.2) else (self.select(), False)
