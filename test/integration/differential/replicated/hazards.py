"""Generates the statements whose effect a replica has to work out for itself: DDL on tables with rows, foreign key actions,
and changes of rows without a key. Any of them may fail on the source, which then logs nothing."""
import itertools

from differential.stateful.column_types import FAMILIES, TYPES
from differential.stateful.schema import Choices

SETTINGS = {
    "time_zone": ("'+00:00'", "'+09:00'", "'-08:00'"),
    "sql_mode": ("''", "''", "DEFAULT", "NO_UNSIGNED_SUBTRACTION", "PAD_CHAR_TO_FULL_LENGTH"),
    "lc_time_names": ("en_US", "de_DE"),
    "auto_increment_increment": (1, 1, 3),
    "auto_increment_offset": (1, 1, 2),
}
SIMILAR_TYPES = {"text": ("BINARY(4)", "BINARY(16)", "VARBINARY(10)", "CHAR(4) CHARSET latin1"), "float": ("DOUBLE(10,2)", "FLOAT(6,1)", "DOUBLE(12,10)")}
SIMILAR_VALUES = {
    "JSON": ("'[1]'", "'[1.0]'", "JSON_ARRAY(1.0)", "JSON_ARRAY(DATE '2020-01-02')", """'["2020-01-02"]'""", """'{"b":1.10, "a":1}'"""),
    "VARCHAR(3)": ("'a'", "'A'", "'a '", "'á'"),
    "ENUM('', 'a')": ("0", "1", "2"),
}
GENERATED = ("DATE AS (DATE(ts))", "INT AS (HOUR(ts))", "BIGINT AS (u - 2)", "VARCHAR(20) AS (DATE_FORMAT(ts, '%W'))")


class Hazards:
    """`other` is a second database, which a filter may exclude."""

    def __init__(self, seed, database, other, replica_is_mysql):
        self.replica_is_mysql = replica_is_mysql
        self.form, self.database, self.other, self.numbers = Choices(f"hazards {seed}"), database, other, itertools.count()

    def statements(self):
        """Returns the statements of one hazard, on new tables."""
        generate = self.form.weighted({self.conversion: 6, self.numbering: 2, self.foreign_key: 2, self.similar_rows: 2, self.generated: 2,
                                       self.introducer: 1, self.default: 2, self.condition: 1, self.partitions: 1, self.special_engines: 0.5,
                                       self.two_databases: 0.5})
        settings = ", ".join(f"{name} = {self.form.choice(values)}" for name, values in SETTINGS.items())
        return [f"SET {settings}", *generate(f"h{next(self.numbers)}")]

    def engine(self):
        return f"ENGINE = {self.form.one_of('InnoDB', 'InnoDB', 'MyISAM')}"

    def hint(self):
        return self.form.one_of("", "", "", ", ALGORITHM = COPY", ", ALGORITHM = INPLACE", ", ALGORITHM = INSTANT", ", LOCK = NONE", ", FORCE")

    def conversion(self, t):
        old = self.form.choice(FAMILIES[self.form.choice([*FAMILIES, *SIMILAR_TYPES, *SIMILAR_TYPES])])
        yield f"CREATE TABLE {t} (id INT PRIMARY KEY, c {old.sql}{self.form.one_of('', '', '', ', KEY (c)')}) {self.engine()}"
        values = self.form.choices([*old.values, *old.unusual_values, "NULL", "1.23456"], k=6)
        yield f"INSERT IGNORE INTO {t} VALUES {', '.join(f'({n}, {value})' for n, value in enumerate(values))}"
        for _ in range(2):
            similar = SIMILAR_TYPES.get(old.family) or [each.sql for each in FAMILIES[old.family]]
            new = self.form.choice(similar) if self.form.chance(0.7) else self.form.choice(TYPES).sql
            yield f"ALTER TABLE {t} MODIFY c {new}{self.form.one_of('', '', ' NOT NULL')}{self.hint()}"

    def numbering(self, t):
        key = self.form.one_of("PRIMARY KEY", "PRIMARY KEY", "NOT NULL UNIQUE", "")
        yield f"CREATE TABLE {t} (k INT {key}, m INT) {self.engine()}{self.form.one_of('', '', ' AUTO_INCREMENT = 30')}"
        yield f"INSERT INTO {t} VALUES {', '.join(f'({k}, {self.form.one_of(0, 0, k * 10)})' for k in self.form.sample(range(9), 4))}"
        yield f"ALTER TABLE {t} {self.form.one_of('ADD n', 'ADD n', 'MODIFY m')} INT AUTO_INCREMENT UNIQUE{self.form.one_of('', ', AUTO_INCREMENT = 20')}" \
            + self.hint()
        if self.form.chance(0.3):
            yield f"ALTER TABLE {t} {self.form.one_of('DROP n', 'MODIFY n INT', 'MODIFY m INT')}, ADD o SERIAL{self.form.one_of('', ', AUTO_INCREMENT = 50')}"

    def default(self, t):
        column_type = self.form.choice(TYPES)
        yield from (f"CREATE TABLE {t} (id INT PRIMARY KEY) {self.engine()}", f"INSERT INTO {t} VALUES (1)")
        for name in "ab":
            value = self.form.choice([*column_type.values, *column_type.unusual_values, "1.23456789"])
            if value == "1e3" and "utf16" in column_type.sql:  # MySQL stores the ASCII digits of this default without converting them.
                continue
            yield f"ALTER TABLE {t} ADD {name} {column_type.sql} {self.form.one_of(f'DEFAULT {value}', f'DEFAULT {value}', 'NOT NULL')}{self.hint()}"

    def foreign_key(self, t):
        reference = f"REFERENCES {t}p (id) ON DELETE {self.form.one_of('CASCADE', 'SET NULL')} ON UPDATE CASCADE"
        clause = self.form.one_of(f"p INT {reference}", f"p INT, FOREIGN KEY (p) {reference}")
        yield f"CREATE TABLE {t}p (id INT PRIMARY KEY)"
        if self.form.chance(0.3):
            yield f"CREATE TABLE {t} (id INT PRIMARY KEY, {clause}) {self.engine()}"
        else:
            yield from (f"CREATE TABLE {t} (id INT PRIMARY KEY) {self.engine()}", f"ALTER TABLE {t} ADD {clause.replace(', ', ', ADD ')}")
        yield from (f"INSERT INTO {t}p VALUES (1), (2)", f"INSERT INTO {t} VALUES (1, 1), (2, 2)", f"DELETE FROM {t}p WHERE id = 1")
        yield from (f"ALTER TABLE {t}p RENAME {t}q{self.hint() if self.form.chance(0.2) else ''}", f"UPDATE {t}q SET id = 3")

    def similar_rows(self, t):
        column_type, values = self.form.choice(list(SIMILAR_VALUES.items()))
        if self.replica_is_mysql:  # It cannot tell this row from [1.0], although the event has the exact value.
            values = [value for value in values if value != "JSON_ARRAY(1.0)"]
        yield f"CREATE TABLE {t} (c {column_type}) {self.engine()}"
        yield f"INSERT IGNORE INTO {t} VALUES {', '.join(f'({value})' for value in self.form.sample(values, len(values)))}"
        yield f"DELETE FROM {t} ORDER BY RAND({self.form.randrange(1000)}) LIMIT 2"

    def generated(self, t):
        yield f"CREATE TABLE {t} (id INT PRIMARY KEY, ts TIMESTAMP NULL, u INT UNSIGNED, n INT, g {self.form.choice(GENERATED)} STORED) {self.engine()}"
        yield f"INSERT INTO {t} (id, ts, u) VALUES (1, '2020-01-02 03:00:00', {self.form.one_of(1, 5)}), (2, '2020-01-02 22:00:00', 3)"
        yield f"SET time_zone = {self.form.choice(SETTINGS['time_zone'])}"
        yield self.form.one_of(f"UPDATE {t} SET n = 1", f"OPTIMIZE TABLE {t}", f"ALTER TABLE {t} ADD v INT AS (id + 1){self.hint()}", f"ALTER TABLE {t} FORCE",
                               f"ALTER TABLE {t} CONVERT TO CHARACTER SET {self.form.one_of('latin1', 'utf8mb4')}")

    def partitions(self, t):
        method = self.form.one_of("HASH (k) PARTITIONS 3", "LINEAR HASH (k) PARTITIONS 3", "KEY (k) PARTITIONS 3",
                                  "RANGE (k) (PARTITION p0 VALUES LESS THAN (0), PARTITION p1 VALUES LESS THAN MAXVALUE)")
        column = f"k BIGINT {self.form.one_of('PRIMARY KEY', 'NOT NULL', '')}"
        yield from (f"CREATE TABLE {t} ({column}) PARTITION BY {method}", f"CREATE TABLE {t}x ({column})")
        yield f"INSERT IGNORE INTO {t} VALUES (NULL), {', '.join(f'({k})' for k in self.form.sample(range(-500, 500), 8))}"
        yield f"ALTER TABLE {t} {self.form.one_of('TRUNCATE PARTITION p1', f'EXCHANGE PARTITION p0 WITH TABLE {t}x', 'REBUILD PARTITION p0')}"

    def special_engines(self, t):
        yield from (f"CREATE TABLE {t} (k INT) ENGINE = MyISAM", f"CREATE TABLE {t}m (k INT) ENGINE = MERGE UNION = ({t}) INSERT_METHOD = LAST")
        yield f"INSERT INTO {t}{self.form.one_of('', 'm')} VALUES (1), (2)"
        yield from self.form.one_of([f"TRUNCATE {t}m"], [f"DELETE FROM {t}m WHERE k = 1"],
                                    [f"DROP TABLE {t}m", f"ALTER TABLE {t} ENGINE = {self.form.one_of('BLACKHOLE', 'MEMORY')}"])
        yield f"INSERT INTO {t} VALUES (3)"

    def introducer(self, t):
        literal = self.form.one_of("_utf8mb4", "_latin1", "_binary", "N", "") + "'café'"
        yield from (f"CREATE TABLE {t} (id INT PRIMARY KEY)", f"INSERT INTO {t} VALUES (1)", f"SET NAMES {self.form.one_of('latin1', 'latin1', 'utf8mb4')}")
        yield f"ALTER TABLE {t} ADD c {self.form.one_of('VARCHAR(20) CHARSET utf8mb4', 'VARCHAR(20) CHARSET latin1', 'VARBINARY(20)')} " \
            + self.form.one_of(f"DEFAULT {literal}", f"DEFAULT ({literal})", f"AS ({literal}) STORED")
        yield "SET NAMES utf8mb4"

    def condition(self, t):
        items = ("ADD COLUMN IF NOT EXISTS {} INT DEFAULT 7", "DROP IF EXISTS {}", "CHANGE IF EXISTS {} z BIGINT", "ADD KEY IF NOT EXISTS {} (id)")
        yield from (f"CREATE TABLE {t} (id INT PRIMARY KEY, a INT)", f"INSERT INTO {t} VALUES (1, 2)", f"USE {self.form.one_of('mysql', self.other)}")
        yield f"ALTER TABLE {self.database}.{t} {', '.join(item.format(self.form.choice('ab')) for item in self.form.sample(items, 2))}"
        yield f"USE {self.database}"

    def two_databases(self, t):
        other = f"{self.other}.{t}"
        yield from (f"CREATE TABLE {t} (id INT PRIMARY KEY)", f"INSERT INTO {t} VALUES (1)")
        yield f"CREATE TABLE {other} (id INT PRIMARY KEY) PARTITION BY RANGE (id) (PARTITION p VALUES LESS THAN MAXVALUE)"
        yield self.form.one_of(f"ALTER TABLE {other} EXCHANGE PARTITION p WITH TABLE {t}", f"ALTER TABLE {other} RENAME {t}r", f"DROP TABLE {other}, {t}")
