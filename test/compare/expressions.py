#!/usr/bin/python3
"""Runs generated expressions on two servers and prints the differences in values, types, warnings and errors.

    expressions.py --port 3306 --password secret --other-port 3307 [--seed 1] [--count 10000] [--only CONCAT]

Each function and operator is called with columns and literals of every type, on rows with ordinary and boundary values.
The script also compares a table created from the expression, and the expression as a prepared statement with parameters.
"""
import random
import re
import sys

from two_servers import Comparison, arguments, lines

COLUMNS = {  # Maps each column name to its type and its value in each row.
    "i1": ("TINYINT", ["1", "-128", "127", "0", "5"]),
    "u1": ("TINYINT UNSIGNED", ["1", "0", "255", "0", "5"]),
    "i2": ("SMALLINT", ["12", "-32768", "32767", "0", "3"]),
    "i3": ("MEDIUMINT", ["12", "-8388608", "8388607", "0", "3"]),
    "i4": ("INT", ["2", "-2147483648", "2147483647", "0", "20240229"]),
    "u4": ("INT UNSIGNED", ["3", "0", "4294967295", "0", "101112"]),
    "i8": ("BIGINT", ["4", "-9223372036854775808", "9223372036854775807", "0", "20240229101112"]),
    "u8": ("BIGINT UNSIGNED", ["5", "0", "18446744073709551615", "0", "7"]),
    "n4": ("INT NOT NULL", ["1", "-2147483648", "2147483647", "0", "7"]),
    "de": ("DECIMAL(10,2)", ["1.50", "-99999999.99", "99999999.99", "0", "12.34"]),
    "dn": ("DECIMAL(5,0) UNSIGNED", ["1", "0", "99999", "0", "12"]),
    "dl": ("DECIMAL(65,30)", ["1.5", "-" + "9" * 35 + "." + "9" * 30, "9" * 35 + "." + "9" * 30, "0", "2.345"]),
    "fl": ("FLOAT", ["1.5", "-3.4e38", "3.4e38", "0", "0.1"]),
    "fd": ("FLOAT(7,3)", ["1.5", "-9999.999", "9999.999", "0", "0.125"]),
    "db": ("DOUBLE", ["1.5", "-1.7e308", "1.7e308", "0", "0.1"]),
    "dd": ("DOUBLE(10,3)", ["1.5", "-9999999.999", "9999999.999", "0", "0.125"]),
    "vc": ("VARCHAR(20)", ["'abc'", "''", "'12abc'", "'äß€'", "'2024-02-29'"]),
    "vl": ("VARCHAR(20) CHARACTER SET latin1", ["'abc'", "''", "'1.5e1'", "'äß'", "'10:11:12'"]),
    "vb": ("VARCHAR(10) COLLATE utf8mb4_bin", ["'ABC'", "''", "'-7'", "'ä'", "'b '"]),
    "vn": ("VARCHAR(8) NOT NULL", ["'abc'", "''", "'7'", "'x y'", "'a,b'"]),
    "ch": ("CHAR(5)", ["'abc'", "''", "'12'", "'é'", "'z  '"]),
    "bi": ("BINARY(4)", ["'abc'", "''", "X'FF00FF00'", "'1'", "'2'"]),
    "vy": ("VARBINARY(10)", ["'abc'", "''", "X'FF00'", "'1'", "'2020-01-01'"]),
    "tt": ("TINYTEXT", ["'abc'", "''", "'5'", "'ü'", "'t'"]),
    "tx": ("TEXT", ["'the text'", "''", "'5'", "'ü'", "'[1, 2]'"]),
    "lt": ("LONGTEXT", ["'abc'", "''", "'5'", "'ü'", "'{\"a\": 1}'"]),
    "bl": ("BLOB", ["'abc'", "''", "X'00'", "'5'", "'b'"]),
    "da": ("DATE", ["'2024-02-29'", "'1000-01-01'", "'9999-12-31'", "'0000-00-00'", "'2001-00-00'"]),
    "ti": ("TIME", ["'10:11:12'", "'-838:59:59'", "'838:59:59'", "'0'", "'-00:00:01'"]),
    "t6": ("TIME(6)", ["'10:11:12.123456'", "'-838:59:59'", "'838:59:59'", "'0'", "'00:00:00.000001'"]),
    "dt": ("DATETIME", ["'2024-02-29 10:11:12'", "'1000-01-01'", "'9999-12-31 23:59:59'", "'0000-00-00'", "'2001-01-01'"]),
    "d3": ("DATETIME(3)", ["'2024-02-29 10:11:12.123'", "'1000-01-01'", "'9999-12-31 23:59:59.999'", "'0000-00-00'", "'2001-01-01'"]),
    "ts": ("TIMESTAMP(2) NULL", ["'2024-02-29 10:11:12.12'", "'1970-01-02'", "'2038-01-18'", "'0000-00-00'", "'2001-01-01'"]),
    "ye": ("YEAR", ["2024", "1901", "2155", "0", "1999"]),
    "b7": ("BIT(7)", ["1", "0", "127", "0", "65"]),
    "b8": ("BIT(64)", ["1", "0", "18446744073709551615", "0", "97"]),
    "en": ("ENUM('a','b','','äh')", ["'a'", "'b'", "'äh'", "''", "1"]),
    "se": ("SET('a','b','c')", ["'a'", "'b'", "'a,b,c'", "''", "'b,c'"]),
    "js": ("JSON", ["'[1, \"a\"]'", "'null'", "'{\"a\": {\"b\": [1.5, true]}}'", "'\"text\"'", "'12'"]),
}
LITERALS = {
    "n": "0; 1; -1; 2; 10; 127; 255; 65536; 4294967296; 18446744073709551615; 9223372036854775807; -9223372036854775808; "
         "9223372036854775808; 1.5; -0.5; 0.00; 123456789.123456789; 99999999999999999999999999999999999.999999999; 1e10; "
         "1.5e0; 1e308; -1e-300; TRUE; FALSE; 0x41; b'101'; x'ff00ff'",
    "s": "''; 'a'; 'abc'; 'ABC'; '1'; '12abc'; ' 7 '; '1.25'; 'ä€😀'; 'a,b'; 'b'; '%b%'; 'a b c'; _latin1'a'; _binary'a'; "
         "n'ab'; 'abc' COLLATE utf8mb4_bin; X'61'",
    "d": "'2001-02-03'; '2001-02-30'; '0000-00-00'; '2020-02-29 23:59:59.999999'; DATE'2001-02-03'; '20010203'; 20010203; "
         "TIMESTAMP'2001-02-03 04:05:06.789'; TIMESTAMP'2001-02-03 04:05:06'; 20010203040506.5; CURRENT_DATE; NOW(); NOW(3)",
    "t": "'10:11:12'; '-838:59:59'; '99:99:99'; TIME'10:11:12'; TIME'10:11:12.5'; 101112; 101112.5; '1 10:00'; CURTIME(); CURTIME(2)",
    "j": "'[1, 2, {\"a\": null}]'; '{\"a\": [1, 2], \"b\": \"x\"}'; '1'; '\"a\"'; JSON_OBJECT('a', 1); JSON_ARRAY(1, 'x', 1.5); "
         "CAST('[1]' AS JSON); '{'; 'null'",
    "i": "0; 1; 2; 3; 5; -1; 20; NULL",
    "p": "'$'; '$.a'; '$[0]'; '$[1]'; '$.a[1]'; '$**.a'; '$.*'; '$[last]'; 'a'",
}
SLOT_COLUMNS = {  # Maps each slot letter to the columns that usually fill it.
    "n": "i1 u1 i2 i3 i4 u4 i8 u8 n4 de dn dl fl fd db dd ye b7 b8",
    "s": "vc vl vb vn ch bi vy tt tx lt bl en se",
    "d": "da dt d3 ts",
    "t": "ti t6 dt d3",
    "j": "js tx lt",
    "i": "i1 u1 n4",
    "p": "",
}
UNITS = ("MICROSECOND SECOND MINUTE HOUR DAY WEEK MONTH QUARTER YEAR SECOND_MICROSECOND MINUTE_MICROSECOND MINUTE_SECOND "
         "HOUR_MICROSECOND HOUR_SECOND HOUR_MINUTE DAY_MICROSECOND DAY_SECOND DAY_MINUTE DAY_HOUR YEAR_MONTH").split()
CASTS = ("SIGNED; UNSIGNED; DECIMAL; DECIMAL(10,2); DECIMAL(65,30); CHAR; CHAR(3); BINARY; BINARY(5); DATE; TIME; TIME(6); DATETIME; "
         "DATETIME(3); YEAR; JSON; DOUBLE; FLOAT; REAL; FLOAT(30); NCHAR(2); CHAR CHARACTER SET latin1; CHAR(2) CHARACTER SET ascii").split("; ")
CHARSETS = "utf8mb4 latin1 binary ucs2 utf8mb3 ascii".split()
FORMATS = ["'%Y-%m-%d'", "'%H:%i:%s.%f'", "'%W %M %e %y'", "'%d.%m.%Y'", "'%j %U %u %X %V'", "'%T'", "'%r'", "'%a %b %c %D %k %l %p'"]

FAMILIES = [tuple(line.split(" ", 1)) for line in lines("expressions.txt")]
SLOT = re.compile(r"\{(\w)\}")
PLAIN = re.compile(r"^(-?[\d.]+(e-?\d+)?|'[^'\\]*')$")


class Expressions:
    """Generates random queries from the templates in expressions.txt."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.literals = {letter: texts.split("; ") for letter, texts in LITERALS.items()}
        self.inner = [family for kind, family in FAMILIES if kind == "scalar"]
        self.parameters = None

    def slot(self, letter):
        fixed = {"U": UNITS, "C": CASTS, "H": CHARSETS, "F": FORMATS}.get(letter)
        if fixed:
            return self.random.choice(fixed)
        pick = self.random.random()
        if letter == "x" or pick < 0.15:
            letter = "x" if pick < 0.5 else self.random.choice("nnssdtj")
        if pick > 0.93:
            return "(" + self.fill(self.random.choice(self.inner)) + ")"
        if letter == "x":
            return self.random.choice([*COLUMNS, "NULL"])
        if self.random.random() < 0.6 and SLOT_COLUMNS[letter]:
            return self.random.choice(SLOT_COLUMNS[letter].split())
        literal = self.random.choice(self.literals[letter])
        if self.parameters is not None and PLAIN.match(literal):
            self.parameters.append(literal)
            return "?"
        return literal

    def fill(self, family):
        return SLOT.sub(lambda slot: self.slot(slot[1]), family)

    def select(self, kind, family, name=""):
        text = self.fill(family)
        if kind == "union":
            return "SELECT " + re.sub(r"(UNION( ALL)?) ", r"\1 SELECT ", text)
        if kind == "window":
            text += " OVER (ORDER BY id)"
        return f"SELECT {text}{name} FROM v{'' if kind == 'aggregate' else ' ORDER BY id'}"

    def prepared(self, kind, family):
        """Returns the statements that set the parameters of a generated query, prepare it and execute it."""
        self.parameters = []
        text, values = self.select(kind, family), self.parameters
        self.parameters = None
        names = [f"@p{number}" for number in range(len(values))]
        given = [f"SET {', '.join(f'{name} = {value}' for name, value in zip(names, values, strict=True))}"] if names else []
        quoted = text.replace("\\", "\\\\").replace("'", "\\'")
        return [*given, f"PREPARE p FROM '{quoted}'", f"EXECUTE p{' USING ' if names else ''}{', '.join(names)}"]


SESSION = "SET SESSION sql_mode = '', timestamp = 1709201472.5, time_zone = '+00:00'"


def make_tables(comparison):
    # The rows include zero dates and truncated strings, so they are inserted without strict mode.
    comparison.both(SESSION)
    comparison.both(f"CREATE TABLE v (id INT PRIMARY KEY, {', '.join(f'{name} {kind}' for name, (kind, _) in COLUMNS.items())})")
    for row in range(5):
        values = ", ".join(values[row] for _, values in COLUMNS.values())
        comparison.both(f"INSERT INTO v VALUES ({row + 1}, {values})")
    comparison.both("INSERT INTO v (id, n4, vn) VALUES (6, 8, 'n')")


def compare_prepared(comparison, family, statements):
    *before, execute = statements
    answers = [[server.answer(statement) for statement in before] for server in comparison.servers]
    if all(answer[-1][0][0] != "error" for answer in answers):
        comparison.compare(f"parameters of {family}", execute, label="; ".join(statements))


def compare_table(comparison, family, select):
    """Compares the definition of a table that is created from a query with the single column c."""
    comparison.both("DROP TEMPORARY TABLE IF EXISTS c")
    answers = [server.answer(f"CREATE TEMPORARY TABLE c {select}") for server in comparison.servers]
    if all(answer[0][0] != "error" for answer in answers):
        comparison.compare(f"table of {family}", "SHOW CREATE TABLE c", label=select)


def main():
    parser = arguments(__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=5000)
    parser.add_argument("--only", default="", help="use only the templates that contain this text")
    parser.add_argument("--sql-mode", default="DEFAULT")
    options = parser.parse_args()
    comparison = Comparison(options, "compare_expressions")
    make_tables(comparison)
    expressions = Expressions(options.seed)
    families = [one for one in FAMILIES if options.only in one[1]]
    for number in range(options.count):
        kind, family = families[number % len(families)]
        comparison.both(f"{SESSION}, sql_mode = {options.sql_mode}")
        comparison.compare(family, expressions.select(kind, family))
        if number % 4 == 0:
            compare_prepared(comparison, family, expressions.prepared(kind, family))
        if number % 3 == 0 and kind != "union":
            comparison.both("SET SESSION sql_mode = ''")
            compare_table(comparison, family, expressions.select(kind, family, " AS c"))
    return comparison.report(options.examples)


if __name__ == "__main__":
    sys.exit(main())
