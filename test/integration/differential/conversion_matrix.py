"""The matrix of source types, target types and values with which column_conversions.py compares type conversions."""
import dataclasses

import pymysql

STRICT = "STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO"
MODES = (STRICT, "")

TEXTS = ["''", "'1'", "'2.5'", "'-7'", "'12x'", "'b'", "'a,b'", "'é  '", "'2020-03-04 05:06:07.8'", "'10:20:30'", "'1e3'"]
# The values of each type. They are inserted with an empty SQL mode.
VALUES = {
    "TINYINT": ["0", "1", "-128", "70"],
    "INT": ["2", "-1", "1999", "20200304", "102030"],
    "INT(5) UNSIGNED ZEROFILL": ["2", "4294967295"],
    "BIGINT": ["-9223372036854775808", "20200304050607"],
    "BIGINT UNSIGNED": ["3", "18446744073709551615"],
    "DECIMAL(6, 2)": ["0", "1", "2.5", "-0.4", "-1.5", "9999.99"],
    "DECIMAL(30, 6) UNSIGNED": ["20200304050607.5", "1e19", "1e23"],
    "FLOAT": ["1", "2.5", "0.1", "-1.5", "123456789", "1e30"],
    "DOUBLE": ["0", "2", "3.5", "-0.4", "0.123456789", "102030.5", "1e19", "-1e300"],
    "DOUBLE(7, 2)": ["1", "12345.67"],
    "BIT(1)": ["0", "1"],
    "BIT(16)": ["2", "0x3132", "2020"],
    "BIT(64)": ["20200304", "18446744073709551615"],
    "YEAR": ["0", "1999"],
    "DATE": ["'2020-03-04'", "'0000-00-00'", "'2020-00-00'", "'1000-01-01'"],
    "TIME": ["'00:00:01'", "'10:20:30'", "'-838:59:59'"],
    "TIME(3)": ["'00:00:01.5'", "'23:59:59.999'"],
    "DATETIME": ["'2020-03-04 05:06:07'", "'0000-00-00'", "'2020-03-04'"],
    "DATETIME(6)": ["'1999-12-31 23:59:59.999999'", "'9999-12-31 23:59:59.5'"],
    "TIMESTAMP(2)": ["'2020-03-04 05:06:07.55'", "'0000-00-00'"],
    "CHAR(3)": ["''", "'1'", "'abc'"],
    "CHAR(30) CHARSET latin1": ["'é'", "'2'", "'abcdef'", "'99999999999999999999'"],
    "VARCHAR(3)": ["'0'", "' 1'", "'b  '", "'😀'"],
    "VARCHAR(30)": TEXTS + ["'abc    '"],
    "VARCHAR(300)": ["'abcdef'", "REPEAT('é', 200)"],
    "TINYTEXT": ["'1'", "'[1]'"],
    "TEXT": ["''", "'2.5'", "'12x'", "REPEAT('é', 200)"],
    "BINARY(3)": ["'1'", "'abc'"],
    "BINARY(8)": ["'a'", "'20200304'"],
    "VARBINARY(30)": ["''", "'12'", "0xFF", "'abcd'"],
    "TINYBLOB": ["'1'"],
    "BLOB": ["0xC3A9", "REPEAT('a', 300)", "ST_GeomFromText('POINT(1 2)')"],
    "ENUM('b', '', '1', '2020-03-04')": ["0", "1", "2", "3", "4"],
    "ENUM('0', '1', '2', '', 'a')": ["0", "1", "5"],
    "SET('a', 'b', '1')": ["0", "3", "4"],
    "SET('2', 'b')": ["1", "2"],
    "JSON": ["'1'", "'2.5'", "'\"12\"'", "'\"b\"'", "'true'", "'null'", "'[1]'", "'\"2020-03-04\"'",
             "CAST(DATE '2020-03-04' AS JSON)"],
    "GEOMETRY": ["ST_GeomFromText('POINT(1 2)')", "ST_GeomFromText('LINESTRING(0 0, 1 1)')"],
    "POINT": ["ST_GeomFromText('POINT(1 2)')"],
}


@dataclasses.dataclass(frozen=True)
class Conversion:
    source: str
    value: str
    target: str
    mode: str


def conversions():
    """Returns every combination of a value, a target type and an SQL mode."""
    return [Conversion(source, value, target, mode)
            for source, values in VALUES.items() for value in values for target in VALUES for mode in MODES]


INTEGERS = ("TINYINT", "INT", "BIGINT", "BIT", "YEAR")
# Each entry has a description, the source types, the values (None for all) and the prefixes of the target types.
KNOWN_DIFFERENCES = [
    ("MySQL assigns a DOUBLE without checking the range of the column.", ["DOUBLE"], ["102030.5", "1e19", "-1e300"], ("DOUBLE(",)),
    ("MySQL wraps a large FLOAT around to the smallest BIGINT.", ["FLOAT"], ["1e30"], INTEGERS),
    ("MySQL reports error 1441 and loses the time when it rounds beyond the last second.",
     ["DATETIME(6)"], ["'9999-12-31 23:59:59.5'"], (*INTEGERS, "DATE")),
    ("MySQL silently stores a number with an exponent as 00:00:00.",
     ["FLOAT", "DOUBLE", "VARCHAR(30)"], ["1e30", "1e19", "-1e300", "'1e3'"], ("TIME",)),
    ("MySQL cuts a character in half.", ["VARCHAR(300)", "TEXT"], ["REPEAT('é', 200)"], ("TINYTEXT",)),
    ("MySQL silently stores invalid UTF-8 as the member ''.",
     ["VARBINARY(30)", "BLOB"], ["0xFF", "ST_GeomFromText('POINT(1 2)')"], ("ENUM",)),
    ("MySQL silently stores a geometry as the member ''.", ["GEOMETRY", "POINT"], None, ("ENUM",)),
    ("The value is the same, but Sixfold lacks the warning about the leading space.", ["VARCHAR(3)"], ["' 1'"], ("TIME",)),
    ("The value is the same, but the codes of the warnings differ.", ["FLOAT", "DOUBLE"], ["0.1", "0.123456789"], ("TIMESTAMP",)),
    ("The value is the same, but Sixfold adds a warning.", ["DECIMAL(30, 6) UNSIGNED"], ["1e19", "1e23"], ("TIME",)),
    ("The value is the same, but MySQL reports error 1292 before 1264.", ["DOUBLE"], ["-1e300"], ("DECIMAL",)),
]


def known_difference(conversion):
    """Returns the description of the difference that the conversion is known to have, or None."""
    if conversion.source == conversion.target and "-00" in conversion.value:
        return "MySQL copies a temporary table, and so checks its zero dates, even if nothing changes."
    for description, sources, values, targets in KNOWN_DIFFERENCES:
        if conversion.source in sources and (values is None or conversion.value in values) and conversion.target.startswith(targets):
            return description
    return None


class Converter:
    """Performs conversions on one server. A result is an error code, or the warnings and the converted value."""

    def __init__(self, port, schema):
        self.connection = pymysql.connect(host="127.0.0.1", port=port, user="admin", password="secret", autocommit=True,
                                          conv={}, use_unicode=False, client_flag=pymysql.constants.CLIENT.MULTI_STATEMENTS)
        self.run(f"CREATE DATABASE IF NOT EXISTS {schema}; USE {schema}; SET time_zone = '+02:00', timestamp = 1600000000")

    def close(self):
        self.connection.close()

    def run(self, statements):
        """Runs the statements and returns the rows of each."""
        with self.connection.cursor() as cursor:
            cursor.execute(statements)
            results = [cursor.fetchall()]
            while cursor.nextset():
                results.append(cursor.fetchall())
            return results

    def outcome(self, conversion, statement):
        # The number distinguishes the error value of an ENUM from the member ''.
        shown = "c + 0, c" if conversion.target.startswith(("ENUM", "SET")) else "c"
        try:
            *_, warnings, rows = self.run(f"SET sql_mode = '{conversion.mode}'; {statement}; SHOW WARNINGS; SELECT {shown} FROM t")
        except pymysql.MySQLError as error:
            return error.args[0]
        # 1681 reports the deprecated attributes of a type.
        return sorted({(level.decode(), int(code)) for level, code, _ in warnings if int(code) != 1681}), rows[0]

    def create(self, columns, value):
        # MySQL creates and alters temporary tables much faster than permanent ones.
        self.run(f"SET sql_mode = ''; DROP TEMPORARY TABLE IF EXISTS t; CREATE TEMPORARY TABLE t ({columns}); "
                 f"INSERT INTO t (s) VALUES ({value})")

    def alter(self, conversion):
        self.create(f"s {conversion.source}", conversion.value)
        return self.outcome(conversion, f"ALTER TABLE t CHANGE s c {conversion.target}")

    def update(self, conversion):
        self.create(f"s {conversion.source}, c {conversion.target}", conversion.value)
        return self.outcome(conversion, "UPDATE t SET c = s")
