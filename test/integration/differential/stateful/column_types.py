"""Lists the column types of generated tables, with literals for each.

The sets of values are small, so that duplicates and matches are frequent.
"""
import dataclasses


@dataclasses.dataclass(frozen=True)
class ColumnType:
    family: str
    sql: str
    values: tuple  # Literals that the type holds. Comparing a column with them raises no warning.
    unusual_values: tuple  # Literals that are converted, rounded, truncated or rejected.

    @property
    def is_large_object(self):
        return self.sql.startswith(("TEXT", "TINYTEXT", "BLOB", "JSON"))

    @property
    def has_empty_member(self):
        return self.family in ("enum", "set") and "''" in self.sql

    def skips_rounding_of(self, source):
        """Returns whether MySQL copies a column of the type `source` to this type without rounding it or checking its range."""
        return self.family == "float" and self.sql.startswith(f"{source.sql}(")


def literals(text):
    return tuple(text.split("|"))


def without_type_prefix(literal):
    return literal.removeprefix("DATE").removeprefix("TIMESTAMP")


def family(name, definitions, values, unusual_values):
    return [ColumnType(name, sql, literals(values), literals(unusual_values)) for sql in definitions]


SMALL = "0|1|2|3|4|5|7|9|12"
UNUSUAL_NUMBERS = "-1|127|128|255|-129|70000|2147483647|2147483648|1.5|2.5e0|-0.5|'3'|' 4'|'5x'|''|'1e1'|9223372036854775808|-10000000000000000001"
WORDS = "'a'|'A'|'b'|'ab'|'Ab'|'a '|''|'é'|'e'|'ss'|'ß'|'1'|'2'|'10'"
UNUSUAL_WORDS = r"'abcdefghijklmn'|'abc       '|'abc\n'|'ab\t\t'|' a'|'😀'|'ж'|12|1.50|1e3|x'41'|DATE'2021-03-04'"
DAYS = "'2019-12-31'|'2020-02-29'|'2021-01-01'|'2021-10-31'|'2022-06-15'|'2024-01-01'|DATE'2023-03-26'"
MOMENTS = "'2019-12-31 23:59:59'|'2020-02-29 12:00:00'|'2021-01-01 00:00:00'|'2022-06-15 08:30:00'|TIMESTAMP'2024-01-01 01:02:03'"
UNUSUAL_MOMENTS = ("'0000-00-00'|'2021-02-30'|'2021-00-10'|'2021-12-31 23:59:59.999999'|20220304|20220304050607|'22-3-4'|'soon'|''|"
                   "'2022-06-01 10:00:00.1234567'|'2022-06-01 10:00:00+03:00'|'1969-01-01'|'2040-01-01'|TIMESTAMP'2021-05-06 07:08:09.500000'")
COLLATIONS = ("", "", " COLLATE utf8mb4_bin", " COLLATE utf8mb4_general_ci", " COLLATE utf8mb4_0900_as_cs", " COLLATE utf8mb4_unicode_ci",
              " CHARSET latin1", " CHARSET utf8mb3", " CHARSET utf16")
UNUSUAL_MEMBERS = "0|1|2|3|7|9|'1'|'2'|''|'other'|'A'|'b '|'b,a'"

TYPES = [
    *family("integer", ["INT", "TINYINT", "SMALLINT", "BIGINT"], SMALL + "|-1|-3", UNUSUAL_NUMBERS),
    *family("integer", ["INT UNSIGNED", "TINYINT UNSIGNED", "BIGINT UNSIGNED"], SMALL, UNUSUAL_NUMBERS),
    *family("integer", ["BIGINT"], SMALL + "|9007199254740993", UNUSUAL_NUMBERS),
    *family("decimal", ["DECIMAL(6,2)", "DECIMAL(4,1)", "DECIMAL(12,6)", "DECIMAL(30)"], "0|1|2|1.5|-2.5|9.5|12.0", UNUSUAL_NUMBERS + "|1.005|'0.15'"),
    *family("decimal", ["DECIMAL(36,18)"], "0|1|1.5|-0.1|1234.123456789012345678", UNUSUAL_NUMBERS),
    *family("float", ["DOUBLE", "FLOAT", "DOUBLE(20,10)", "FLOAT(7,2)"], "0|1|2|1.5e0|-2.25e0|100", UNUSUAL_NUMBERS + "|0.1|1234567.1|1e30"),
    *family("text", [kind + collation for kind in ("VARCHAR(3)", "VARCHAR(10)", "CHAR(4)", "TEXT") for collation in COLLATIONS], WORDS, UNUSUAL_WORDS),
    *family("binary", ["VARBINARY(6)", "BINARY(3)", "BLOB"], "'a'|'A'|'ab'|''|'1'|x'00'|x'6100'|x'ff'", UNUSUAL_WORDS),
    *family("enum", ["ENUM('a','b','c')", "ENUM('c','b','a','d')", "ENUM('b','','a','c')"], "'a'|'b'|'c'", UNUSUAL_MEMBERS),
    *family("enum", ["ENUM('0','1','2','3')", "ENUM('3','2','1')"], "'1'|'2'|'3'", UNUSUAL_MEMBERS),
    *family("set", ["SET('a','b','c')", "SET('a','c','b','d')", "SET('a','','b','c')"], "'a'|'b'|'a,b'|'a,c'|''", UNUSUAL_MEMBERS),
    *family("set", ["SET('2','1','4')"], "'1'|'2'|'2,1'|''", UNUSUAL_MEMBERS),
    *family("bit", ["BIT(1)"], "0|1", "2|'1'|x'01'|''|-1"),
    *family("bit", ["BIT(8)", "BIT(12)", "BIT(64)"], SMALL + "|49|255", "256|70000|'1'|'ab'|x'0f'|1.5|-1"),
    *family("json", ["JSON"], """'1'|'"a"'|'null'|'true'|'[]'|'[1, 2]'|'[2, 3, 3]'|'{"a": 1}'|'{"a": 2, "b": [1]}'|'1.5'""", "'{'|''|'1e2'|'[1,4.0]'"),
    *family("date", ["DATE"], DAYS, UNUSUAL_MOMENTS),
    *family("datetime", ["DATETIME", "DATETIME(3)", "DATETIME(6)"], MOMENTS, UNUSUAL_MOMENTS),
    *family("timestamp", ["TIMESTAMP", "TIMESTAMP(3)"], MOMENTS, UNUSUAL_MOMENTS),
    *family("time", ["TIME", "TIME(2)"], "'00:00:00'|'01:02:03'|'12:00:00'|'23:59:59'", "'-01:00:00'|'100:00:00'|'839:00:00'|'1:2'|10203|'00:00:59.996'|'x'"),
    *family("year", ["YEAR"], "1999|2020|2021|2024", "0|'0'|69|70|1900|2156|'21'|2020.5"),
]
FAMILIES = {name: [each for each in TYPES if each.family == name] for name in dict.fromkeys(each.family for each in TYPES)}
EXACT_NUMBERS = ("integer", "decimal")
NUMBERS = (*EXACT_NUMBERS, "float")
DATES = ("date", "datetime", "timestamp")

INTEGER_IDS = family("integer", ["INT", "INT", "BIGINT", "TINYINT", "INT UNSIGNED"], SMALL, "0|127|'3'|2.5")
TEXT_IDS = family("text", ["VARCHAR(6)", "VARCHAR(6) COLLATE utf8mb4_general_ci"], "'k1'|'K2'|'k3'|'k7'", "'k1 '|''")
