#!/usr/bin/python3
"""Runs random SQL statements against a cluster. A statement may fail, but it must not crash the server.

    random_statements.py --build build/asan [--seed 1] [--seconds 60]

The statements create tables with random column types, modify and alter them, and query them with expressions that use
the built-in functions. The same seed starts with the same statements. A statement that crashes the server is printed
with the table definitions. Any other report of a sanitizer or a CHECK fails the run when the cluster stops.
"""
import argparse
import pathlib
import random
import re
import sys
import time

import pymysql

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "test/integration"))
from lib.cluster import Cluster, eventually  # noqa: E402

TABLES = 4
CONNECTION_LOST = (2006, 2013)
UNKNOWN_FUNCTION = (1064, 1305)
# These functions block, or return values of any requested length.
EXCLUDED_FUNCTIONS = {"sleep", "benchmark", "get_lock", "release_lock", "release_all_locks", "is_free_lock", "is_used_lock",
              "wait_for_executed_gtid_set", "repeat", "space", "rpad", "lpad", "random_bytes"}
FUNCTION = re.compile(r'^ *\{"([a-z_0-9]+)", (\d+), (-?\d+),', re.M)

TYPES = """INT; INT UNSIGNED; BIGINT; BIGINT UNSIGNED; TINYINT; SMALLINT UNSIGNED; DECIMAL(10,2); DECIMAL(65,30);
DOUBLE; FLOAT; FLOAT(7,3); VARCHAR(20); VARCHAR(20) CHARACTER SET latin1; CHAR(5) COLLATE utf8mb4_bin;
VARCHAR(20) CHARACTER SET ucs2; VARBINARY(10); BINARY(4); DATE; TIME; TIME(3); DATETIME; DATETIME(6); TIMESTAMP;
YEAR; BIT(7); BIT(64); ENUM('a','b',''); SET('a','b','c'); TEXT; BLOB; JSON; GEOMETRY; POINT""".replace("\n", " ").split("; ")
KEY_TYPES = TYPES[:-5]
LITERALS = r"""NULL; NULL; 0; 1; -1; 2; 10; 127; -128; 255; 65536; 18446744073709551615; 9223372036854775807;
-9223372036854775808; 9223372036854775808; 1.5; -0.5; 99999999999999999999999999999999999.999999999; 1e10; 1e100; 1e308;
-1e-300; TRUE; ''; 'a'; 'abc'; '1'; '12abc'; '2001-02-03'; '2001-02-30'; '0000-00-00'; '2020-02-29 23:59:59.999999';
'-838:59:59'; '10:11:12'; '99:99:99'; '%a_'; '[1,2,{"a":null}]'; '{"k":[1,2]}'; '$.k[0]'; '$**.a'; 'a,b'; 'ä€😀'; '(';
'(a|b)*'; '[[:alpha:]]+'; '%Y-%m-%d %H:%i:%s.%f'; '+02:00'; 'UTC'; '<a><b>1</b></a>'; '/a/b'; _latin1'\xe4'; b''; b'101';
_binary'\0\xff'; _ucs2 0x0041; x'ff00ff'; DATE'2001-02-03'; TIME'10:11:12.5'; TIMESTAMP'2001-02-03 04:05:06.789'; @v; @w;
CURRENT_DATE; NOW(3); JSON_OBJECT('a',1,'b',JSON_ARRAY(1,'x')); ST_GeomFromText('POINT(1 2)');
ST_GeomFromText('POLYGON((0 0,0 4,4 4,4 0,0 0))'); ST_GeomFromText('LINESTRING(0 0,1 1,2 0)',4326);
ST_GeomFromText('GEOMETRYCOLLECTION EMPTY')""".replace("\n", " ").split("; ")
UNITS = "MICROSECOND SECOND MINUTE HOUR DAY WEEK MONTH QUARTER YEAR MINUTE_SECOND DAY_HOUR YEAR_MONTH".split()
CAST_TYPES = """SIGNED; UNSIGNED; DECIMAL(10,2); CHAR; CHAR(3); BINARY(5); DATE; TIME(6); DATETIME(3); YEAR; JSON; DOUBLE; FLOAT;
CHAR CHARACTER SET latin1; POINT""".replace("\n", " ").split("; ")
OPERATORS = """+; -; *; /; DIV; %; =; <=>; <; >=; <>; AND; OR; XOR; &; |; ^; <<; >>; LIKE; NOT LIKE; REGEXP""".split("; ")
COLLATIONS = "utf8mb4_bin utf8mb4_general_ci utf8mb4_0900_ai_ci latin1_swedish_ci binary".split()
AGGREGATES = "COUNT SUM AVG MIN MAX BIT_AND BIT_XOR STD VAR_SAMP GROUP_CONCAT JSON_ARRAYAGG".split()
SQL_MODES = ["", "STRICT_TRANS_TABLES", "ONLY_FULL_GROUP_BY", "NO_ZERO_DATE,STRICT_ALL_TABLES", "ANSI"]


def known_functions():
    """Returns (name, minimum arguments, maximum arguments or -1) for each function in the server's source tables."""
    sources = (ROOT / "core/engine/exec/functions").rglob("*_functions.cc")
    found = {match[1]: (int(match[2]), int(match[3])) for source in sorted(sources)
             for match in FUNCTION.finditer(source.read_text())}
    return [(name, *arguments) for name, arguments in sorted(found.items()) if name not in EXCLUDED_FUNCTIONS]


class Statements:
    """Generates random statements.

    `tables` maps the name of each existing table to its columns. While a prepared statement is generated, `parameters`
    collects the values of its placeholders.
    """

    def __init__(self, seed, functions):
        self.random = random.Random(seed)
        self.functions = functions
        self.tables = {}
        self.parameters = None

    def any(self, *choices):
        return self.random.choice(choices)

    def chance(self, share):
        return self.random.random() < share

    def literal(self):
        value = self.any(*LITERALS)
        if self.parameters is None or self.chance(0.3):
            return value
        self.parameters.append(value)
        return "?"

    def prepared(self):
        """Returns the statements that prepare a random statement, set its parameters and execute it."""
        self.parameters = []
        text = self.change() if self.chance(0.3) else self.select()
        values, self.parameters = self.parameters, None
        names = [f"@p{i}" for i in range(len(values))]
        given = "SET " + ", ".join(f"{name} = {value}" for name, value in zip(names, values, strict=True))
        quoted = text.replace("\\", "\\\\").replace("'", "\\'")
        return [f"PREPARE p FROM '{quoted}'"] + ([given, f"EXECUTE p USING {', '.join(names)}"] if names else ["EXECUTE p"])

    def expression(self, columns, depth=2):
        if depth == 0 or self.chance(0.15):
            return self.any(*columns) if columns and self.chance(0.6) else self.literal()
        def operand():
            return self.expression(columns, depth - 1)
        def call():
            name, min_args, max_args = self.any(*self.functions)
            count = self.random.randint(min_args, max_args if max_args >= 0 else min_args + 2)
            return f"{name}({', '.join(operand() for _ in range(count))})"
        return self.any(
            call, call, call, call,
            lambda: f"({operand()} {self.any(*OPERATORS)} {operand()})",
            lambda: f"({operand()} {self.any(*OPERATORS)} {operand()})",
            lambda: f"CAST({operand()} AS {self.any(*CAST_TYPES)})",
            lambda: f"CONVERT({operand()} USING {self.any('utf8mb4', 'latin1', 'ucs2', 'binary', 'sjis')})",
            lambda: f"({operand()}) COLLATE {self.any(*COLLATIONS)}",
            lambda: f"({operand()} {self.any('+', '-')} INTERVAL {operand()} {self.any(*UNITS)})",
            lambda: f"EXTRACT({self.any(*UNITS)} FROM {operand()})",
            lambda: f"CASE {operand()} WHEN {operand()} THEN {operand()} ELSE {operand()} END",
            lambda: f"({operand()} IN ({operand()}, {operand()}))",
            lambda: f"({operand()} BETWEEN {operand()} AND {operand()})",
            lambda: f"(({operand()}, {operand()}) = ({operand()}, {operand()}))",
            lambda: f"{self.any('-', 'NOT', '~', 'BINARY')} ({operand()})",
            lambda: f"(@{self.any('v', 'w')} := {operand()})",
            lambda: self.subquery(columns),
        )()

    def source(self):
        """Returns a random table and the qualified names of its columns."""
        table = self.any(*self.tables)
        return table, [f"{table}.{column}" for column in self.tables[table]]

    def subquery(self, columns):
        table, own = self.source()
        query = f"SELECT {self.expression(own + columns, 1)} FROM {table} WHERE {self.expression(own + columns, 1)}"
        return self.any(f"({query} LIMIT 1)", f"EXISTS ({query})", f"({self.literal()} IN ({query}))")

    def select(self, width=None, plain=False):
        width = width or self.random.randint(1, 3)
        table, columns = self.source()
        text = f" FROM {table}"
        if self.chance(0.3) and len(self.tables) > 1:
            other = self.any(*(name for name in self.tables if name != table))
            joined = [f"{other}.{column}" for column in self.tables[other]]
            text += f" {self.any('JOIN', 'LEFT JOIN', 'RIGHT JOIN')} {other} ON {self.expression(columns + joined)}"
            columns += joined
        if self.chance(0.5):
            text += f" WHERE {self.expression(columns)}"
        if self.chance(0.3):
            keys = [self.expression(columns, 1) for _ in range(2)]
            items = [f"{self.any(*AGGREGATES)}({self.expression(columns)})" for _ in range(width)]
            text += f" GROUP BY {', '.join(keys)}{self.any('', ' WITH ROLLUP')}"
        elif self.chance(0.15):
            window = f"(PARTITION BY {self.expression(columns, 1)} ORDER BY {self.expression(columns, 1)})"
            items = [f"{self.any('SUM', 'MIN', 'FIRST_VALUE', 'LAG')}({self.expression(columns)}) OVER {window}"
                     for _ in range(width)]
        else:
            items = [self.expression(columns) for _ in range(width)]
        text = "SELECT " + self.any("", "", "DISTINCT ") + ", ".join(f"{item} AS x{i}" for i, item in enumerate(items)) + text
        if plain:
            return text
        text += self.any("", " ORDER BY x0", f" ORDER BY {self.expression(columns, 1)} LIMIT 3")
        if self.chance(0.1):
            return f"({text}) {self.any('UNION', 'UNION ALL', 'EXCEPT', 'INTERSECT')} ({self.select(width)})"
        return text

    def create(self, table):
        columns, lines = [], []
        for i in range(self.random.randint(2, 6)):
            line = f"c{i} {self.any(*(TYPES if i else KEY_TYPES))}"
            if columns and self.chance(0.12):
                line += f" AS ({self.expression(columns, 1)}) {self.any('VIRTUAL', 'STORED')}"
            else:
                line += self.any("", "", " NOT NULL", f" DEFAULT {self.literal()}", f" DEFAULT ({self.expression([], 1)})")
            columns.append(f"c{i}")
            lines.append(line)
        if self.chance(0.4):
            lines[0] = "c0 BIGINT AUTO_INCREMENT"
            lines.append("PRIMARY KEY (c0)")
        lines += self.any([], [f"{self.any('KEY', 'UNIQUE KEY')} k (c0, {self.any(*columns[1:])})"], [f"KEY k (c0 DESC)"])
        return f"CREATE TABLE {table} ({', '.join(lines)}){self.any('', '', '', ' PARTITION BY KEY (c0) PARTITIONS 3')}", columns

    def value(self, columns):
        return self.any("DEFAULT", "NULL", self.literal(), self.literal(), self.expression(columns))

    def change(self):
        table = self.any(*self.tables)
        columns = self.tables[table]
        some = self.random.sample(columns, self.random.randint(1, len(columns)))
        def assignments():
            return ", ".join(f"{column} = {self.value(columns)}" for column in some[:2])
        def rows():
            return ", ".join(f"({', '.join(self.value([]) for _ in some)})" for _ in range(3))
        into = f"{self.any('INSERT', 'INSERT IGNORE', 'REPLACE')} INTO {table} ({', '.join(some)})"
        return self.any(
            lambda: f"{into} VALUES {rows()}",
            lambda: f"{into} {self.select(len(some), plain=True)}",
            lambda: f"INSERT IGNORE INTO {table} ({', '.join(some)}) VALUES {rows()} ON DUPLICATE KEY UPDATE {assignments()}",
            lambda: f"UPDATE {self.any('', 'IGNORE')} {table} SET {assignments()} WHERE {self.expression(columns)}",
            lambda: f"DELETE FROM {table} WHERE {self.expression(columns)} LIMIT 1",
            lambda: f"ALTER TABLE {table} MODIFY {some[0]} {self.any(*TYPES)}",
            lambda: f"ALTER TABLE {table} ADD KEY ({', '.join(some[:2])})",
        )()


class Client:
    def __init__(self, cluster):
        self.cluster = cluster
        self.sent = self.failed = 0
        self.connect()

    def connect(self):
        self.connection = eventually(lambda: self.cluster.connect(charset="utf8mb4", timeout_s=30), 60, "a connection")
        with self.connection.cursor() as cursor:
            cursor.execute("CREATE DATABASE IF NOT EXISTS fuzz")
            cursor.execute("USE fuzz")
            cursor.execute("SET SESSION max_execution_time = 5000, @v = 1, @w = NULL")

    def run(self, statement):
        """Runs a statement. Returns its error number, or 0 if it succeeded."""
        self.sent += 1
        try:
            with self.connection.cursor() as cursor:
                cursor.execute(statement)
                cursor.fetchall()
            return 0
        except pymysql.MySQLError as error:
            self.failed += 1
            return error.args[0] or CONNECTION_LOST[0] if error.args else CONNECTION_LOST[0]
        except ValueError:  # The driver cannot decode some valid values, such as 0000-00-00.
            self.connect()
            return 0

    def definitions(self, tables):
        found = []
        for table in tables:
            with self.connection.cursor() as cursor:
                cursor.execute(f"SHOW CREATE TABLE {table}")
                found.append(cursor.fetchone()[1])
        return found


def try_statements(cluster, seed, seconds):
    """Runs random statements for `seconds`. Returns those that crashed the server."""
    client = Client(cluster)
    calls = [(name, min_args, max_args) for name, min_args, max_args in known_functions()
             if client.run(f"SELECT {name}({', '.join(['1'] * min_args)})") not in UNKNOWN_FUNCTION]
    statements, crashes = Statements(seed, calls), []
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        if len(statements.tables) < TABLES or statements.chance(0.01):
            table = f"t{statements.random.randrange(TABLES)}"
            statements.tables.pop(table, None)
            client.run(f"DROP TABLE IF EXISTS {table}")
            if not statements.tables:
                client.run(f"CREATE TABLE {table} (c0 INT, c1 TEXT)")
                statements.tables[table] = ["c0", "c1"]
                continue
            text, columns = statements.create(table)
            if (error := client.run(text)) == 0:
                statements.tables[table] = columns
        else:
            if statements.chance(0.02):
                client.run(f"SET sql_mode = '{statements.any(*SQL_MODES)}'")
            if statements.chance(0.2):
                batch = statements.prepared()
            else:
                batch = [statements.change() if statements.chance(0.3) else statements.select()]
            text, error = ";\n".join(batch), 0
            for one in batch:
                error = error or client.run(one)
        if error in CONNECTION_LOST:
            client.connect()
            crashes.append(text)
            print(f"FAILED  the connection was lost while running\n{text};", *client.definitions(statements.tables), sep="\n    ", flush=True)
    print(f"{client.sent:,} statements, {client.failed:,} returned an error")
    return crashes


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--build", required=True, type=pathlib.Path)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--seconds", type=float, default=60)
    options = parser.parse_args()
    with Cluster(options.build.resolve()) as cluster:
        crashes = try_statements(cluster, options.seed, options.seconds)
    sys.exit(1 if crashes else 0)


if __name__ == "__main__":
    main()
