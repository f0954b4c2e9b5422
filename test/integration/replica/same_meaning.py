"""Tests that a replica is equal to its source, or else has stopped with an error that says why."""
import contextlib
import json
import random

from lib.replication.replicas import ReplicaTest, exact_contents, one_instance
from lib.replication.source_servers import MariaDb, MySql80

KEY_NOT_FOUND, SYNTAX_ERROR, FATAL, TYPE_MISMATCH = 1032, 1064, 13117, 13146
PARENT = ("CREATE TABLE p (id INT PRIMARY KEY)", "INSERT INTO p VALUES (1), (2)")


class SameMeaning(ReplicaTest):
    """Each test starts with the empty databases `shop`, which is the default, and `other`."""

    def setUp(self):
        self.on_replica("STOP REPLICA")
        for execute in (self.on_source, self.on_replica):
            execute("SET foreign_key_checks = 0", *(f"{verb} {name}" for name in ("shop", "other") for verb in ("DROP DATABASE IF EXISTS", "CREATE DATABASE")))
        self.follow()

    def set_filter(self, rules):
        self.catch_up()
        self.on_replica("STOP REPLICA", f"CHANGE REPLICATION FILTER {rules}", "START REPLICA")

    def assert_equal_after(self, *statements):
        self.on_source("USE shop", *statements)
        self.catch_up()
        with contextlib.closing(self.source.connect()) as source, contextlib.closing(self.replica.connect()) as replica:
            expected = exact_contents(source, "shop")
            self.assertTrue(expected)
            self.assertEqual(exact_contents(replica, "shop"), expected)

    def assert_stops(self, number, text, *statements):
        self.on_source("USE shop", *statements)
        self.assertIn(text, self.await_error("SQL", number))
        self.on_replica("CALL mysql.rds_skip_repl_error()")
        self.catch_up()

    def verify(self, *options):
        done = self.replica.ctl("replica", "verify", "--json", "--password-file", self.source.password_file, "--threads", "1", *options, check=False)
        result = json.loads(done.stdout)
        self.assertEqual(done.returncode, 0 if result["ok"] else 1)
        return result


class FromMySql(SameMeaning):
    @classmethod
    def setUpClass(cls):
        source = MySql80()
        source.common.append("--lower-case-table-names=1")
        cls.start_servers(source, change=one_instance)

    def test_an_event_must_fit_its_table(self):
        self.addCleanup(self.on_source, "SET GLOBAL binlog_row_metadata = DEFAULT")
        cases = (("MINIMAL", "DROP b", FATAL, "4 columns on the source and 3"), ("MINIMAL", "ADD c INT AFTER a", FATAL, "4 columns on the source and 5"),
                 ("MINIMAL", "MODIFY a INT UNSIGNED", TYPE_MISMATCH, "int signed"), ("MINIMAL", "MODIFY t TEXT CHARSET latin1", TYPE_MISMATCH, "utf8mb4"),
                 ("FULL", "MODIFY a INT AFTER b", FATAL, "'a' on the source and 'b'"), ("FULL", "MODIFY e ENUM('y', 'x')", TYPE_MISMATCH, "other members"))
        for metadata, change, number, text in cases:
            self.assert_equal_after(f"SET GLOBAL binlog_row_metadata = {metadata}", "DROP TABLE IF EXISTS t",
                                    "CREATE TABLE t (t TEXT, e ENUM('x', 'y'), a INT, b INT)", "INSERT INTO t VALUES ('é', 'x', 1, 2)")
            self.on_replica(f"ALTER TABLE shop.t {change}")
            self.assert_stops(number, text, "INSERT INTO t VALUES ('é', 'x', -1, 2)")

    def test_without_a_key_the_identical_row_is_changed(self):
        self.assert_equal_after("CREATE TABLE t (j JSON)", "INSERT INTO t VALUES ('[1]'), ('[1.0]'), (JSON_ARRAY(1.0)), (JSON_ARRAY(NOW()))",
                                "DELETE FROM t WHERE JSON_TYPE(j->'$[0]') = 'DECIMAL'")
        self.on_replica("UPDATE shop.t SET j = CAST(j AS CHAR)")  # A dump does this.
        self.assert_equal_after("DELETE FROM t WHERE JSON_TYPE(j->'$[0]') = 'DATETIME'")

    def test_engines_keep_their_rules(self):
        self.assert_equal_after(*PARENT, "CREATE TABLE c (p INT) ENGINE = MyISAM", "ALTER TABLE c ADD FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE",
                                "INSERT INTO c VALUES (1)", "DELETE FROM p", "CREATE TABLE b (n INT) ENGINE = BLACKHOLE", "INSERT INTO b VALUES (1)")
        self.assert_equal_after("CREATE TABLE m (p INT) ENGINE = MERGE UNION = (c)", "TRUNCATE m", "INSERT INTO c VALUES (2)",
                                "INSERT INTO p VALUES (3)", "ALTER TABLE p ENGINE = BLACKHOLE")
        self.assert_stops(FATAL, "tablespace file", "CREATE TABLE d (n INT)", "ALTER TABLE d DISCARD TABLESPACE")
        self.assert_stops(FATAL, "numbered differently", "ALTER TABLE c ADD n SERIAL")

    def test_alter_table_numbers_pads_and_rounds_as_on_the_source(self):
        for algorithm in ("DEFAULT", "COPY"):
            self.assert_equal_after("DROP TABLE IF EXISTS t", "CREATE TABLE t (id INT PRIMARY KEY, c CHAR(4) CHARSET latin1, d DOUBLE)",
                                    "INSERT INTO t VALUES (2, 'é', 1.23456), (1, '', 0)", "SET auto_increment_increment = 5, auto_increment_offset = 2",
                                    *(f"ALTER TABLE t {item}, ALGORITHM = {algorithm}"
                                      for item in ("MODIFY c BINARY(4)", "MODIFY d DOUBLE(9, 2)", "ADD n SERIAL")))
        self.assert_equal_after("ALTER TABLE t ADD v INT AS (id + 1), ALGORITHM = INSTANT", "ALTER TABLE t ADD x INT /*M! , ADD y INT */", "SET NAMES latin1",
                                "ALTER TABLE t ADD a TEXT DEFAULT (_utf8mb4'é'), ADD b TEXT AS (_latin1'é') STORED")

    def test_a_new_auto_increment_column_starts_as_on_the_source_or_stops_it(self):
        self.assert_equal_after("CREATE TABLE t (id INT KEY, k INT) AUTO_INCREMENT = 40", "INSERT INTO t VALUES (1, 2), (2, 1)", "ALTER TABLE t ADD a SERIAL",
                                "ALTER TABLE t MODIFY a BIGINT, ADD b SERIAL, AUTO_INCREMENT = 7", "ALTER TABLE t DROP b, ADD c SERIAL")
        self.assert_stops(FATAL, "continues the counter", "ALTER TABLE t MODIFY c BIGINT, ADD d SERIAL")
        self.assert_stops(FATAL, "order on the source", "CREATE TABLE u (id INT KEY, k INT) SELECT id, k FROM t",
                          "ALTER TABLE u ADD n SERIAL, ENGINE = MyISAM, ORDER BY k")

    def test_defaults_keep_their_digits_and_bytes(self):
        self.assert_equal_after(*PARENT, "ALTER TABLE p ADD f FLOAT DEFAULT 1.23456789", "SET NAMES latin1",
                                b"ALTER TABLE p ADD a VARBINARY(4) DEFAULT '\xe9', ADD b BLOB DEFAULT ('\xe9'), ADD c CHAR(2) DEFAULT '\xe9'",
                                b"ALTER TABLE p ADD d CHAR(32) AS (MD5(CONCAT('\xe9', id))) STORED, ADD e CHAR(2) AS ('\xe9') STORED")
        self.assertIn("`f` float DEFAULT '1.23457'", self.on_replica("SHOW CREATE TABLE shop.p")[0][1])

    def test_verify_shows_why_replication_has_stopped(self):
        self.assert_equal_after(*PARENT)
        self.on_replica("DELETE FROM shop.p")
        self.on_source("DELETE FROM shop.p")
        error = self.await_error("SQL", KEY_NOT_FOUND)
        self.assertIn(error, self.verify()["failure"])

    def test_a_character_that_mysql_converts_differently_stops_it(self):
        convert = "ALTER TABLE t CONVERT TO CHARSET {}".format
        self.assert_equal_after("CREATE TABLE t (c TEXT) CHARSET sjis", "INSERT INTO t VALUES ('日本語')", convert("utf8mb4"), convert("sjis"))
        self.assert_stops(FATAL, "from sjis to utf8mb4 differently", "INSERT INTO t VALUES (x'815F')", convert("utf8mb4"))

    def test_a_rename_that_can_detach_foreign_keys_stops_it(self):
        self.assert_equal_after(*PARENT, "CREATE TABLE c (p INT, FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE)", "INSERT INTO c VALUES (1)",
                                "ALTER TABLE p RENAME q", "DELETE FROM q")
        self.assert_stops(FATAL, "renamed table", "ALTER TABLE q RENAME p, FORCE")

    def test_values_change_only_where_the_source_copies_the_table(self):
        scale, binary = "MODIFY d DOUBLE(9, 2)", "MODIFY c BINARY(4)"
        for engine, items in (("InnoDB", "ADD v INT AS (id), FORCE"), ("InnoDB", "MODIFY s VARCHAR(300)"), ("InnoDB", f"{scale}, ORDER BY s"),
                              ("InnoDB", f"{scale}, ADD v INT AS (id)"), ("InnoDB", f"{binary}, DROP s"), ("MyISAM", scale), ("MyISAM", "ADD KEY (s)"),
                              ("MyISAM", "CONVERT TO CHARSET latin1"), ("MyISAM", f"ADD KEY (d); ALTER TABLE t {scale}"),
                              ("MyISAM", f"MODIFY d DOUBLE(20, 10), ADD KEY (d); ALTER TABLE t {scale}")):
            with self.subTest(f"{engine}: {items}"):
                self.assert_equal_after("DROP TABLE IF EXISTS t", "SET time_zone = '+00:00'",
                                        "CREATE TABLE t (id INT KEY, d DOUBLE, c CHAR(4), s VARCHAR(9), ts TIMESTAMP, h INT AS (HOUR(ts)) STORED) "
                                        f"CHARSET latin1 ENGINE {engine}", "INSERT INTO t (id, d, c, ts) VALUES (1, 1.2345, 'a', '2020-01-01')",
                                        "SET time_zone = '+01:00'", *f"ALTER TABLE t {items}".split("; "))

    def test_text_becomes_the_same_json_or_is_not_cut(self):
        draw = random.Random(1)
        numbers = [f"{draw.uniform(-1, 1) * 10 ** draw.randint(-5, 25):.{draw.randint(0, 22)}{draw.choice('fe')}}" for _ in range(300)]
        self.assert_equal_after("CREATE TABLE t (j TEXT)", "INSERT INTO t VALUES " + ", ".join(f"('[{n}]')" for n in (*numbers, "1.5e-310", "3e300", '"0.10"')),
                                "ALTER TABLE t MODIFY j JSON", "CREATE TABLE u (t TEXT)", "INSERT INTO u VALUES (REPEAT('é', 200))")
        self.assertEqual(self.verify()["errors"], [])
        self.assert_stops(FATAL, "to a different length", "SET sql_mode = ''", "ALTER TABLE u MODIFY t TINYTEXT")

    def test_stored_values_are_copied_and_survive_maintenance(self):
        self.assert_equal_after("SET time_zone = '+09:00', sql_mode = NO_UNSIGNED_SUBTRACTION",
                                "CREATE TABLE u (u INT UNSIGNED, s INT AS (u - 2) STORED)", "INSERT INTO u (u) VALUES (1)",
                                "CREATE TABLE t (ts TIMESTAMP, day DATE AS (DATE(ts)) STORED, KEY ((HOUR(ts))), CHECK (HOUR(ts) < 9))",
                                "INSERT INTO t (ts) VALUES ('2020-01-02 03:00:00')")
        for statement in ("CHECK", "OPTIMIZE"):
            self.assertEqual(self.on_replica("SET time_zone = '+00:00'", f"{statement} TABLE shop.t")[-1][2:], ("status", "OK"))
        self.assert_equal_after("ALTER TABLE t FORCE", "ALTER TABLE u FORCE")

    def test_a_filter_sees_everything_that_a_statement_changes(self):
        self.set_filter("REPLICATE_WILD_DO_TABLE = ('SHOP.%')")
        self.assert_equal_after(*PARENT, "CREATE TABLE Shop.Cart LIKE P", "INSERT INTO cart VALUES (1)", "TRUNCATE SHOP.CART", "CREATE TABLE gone (a INT)",
                                "CREATE TABLE other.gone (a INT)", "DROP TABLE other.gone, gone",
                                "CREATE TABLE other.t (id INT PRIMARY KEY) PARTITION BY HASH (id)", "SET binlog_format = STATEMENT", "DELETE FROM other.t")
        self.assert_stops(FATAL, "other.t, which is not replicated", "ALTER TABLE other.t EXCHANGE PARTITION p0 WITH TABLE p")
        self.assert_stops(FATAL, "a trigger, function", "CREATE TRIGGER other.copies AFTER DELETE ON other.t FOR EACH ROW DELETE FROM shop.cart",
                          "SET binlog_format = STATEMENT", "DELETE FROM other.t")
        self.assert_stops(FATAL, "other.t, which is not replicated", "DROP TRIGGER other.copies", "ALTER TABLE other.t RENAME shop.t")
        self.set_filter("REPLICATE_WILD_DO_TABLE = ('shop.c%')")
        self.assert_stops(FATAL, "only some tables", "DROP DATABASE shop")

    def test_a_cascade_from_a_filtered_table_stops_it(self):
        self.set_filter("REPLICATE_DO_DB = (shop)")
        self.assert_equal_after("USE other", *PARENT, "SET foreign_key_checks = 0",
                                "CREATE TABLE shop.c (p INT, FOREIGN KEY (p) REFERENCES other.p (id) ON DELETE CASCADE)", "SET foreign_key_checks = 1",
                                "INSERT INTO shop.c VALUES (1)", "UPDATE p SET id = 3 WHERE id = 2")
        self.assert_stops(FATAL, "can have cascaded to shop.c", "DELETE FROM other.p")

    def test_a_cascade_through_several_filtered_tables_stops_it(self):
        self.set_filter("REPLICATE_DO_DB = (shop)")
        self.assert_equal_after("USE other", *PARENT, "CREATE TABLE middle (id INT KEY, FOREIGN KEY (id) REFERENCES p (id) ON DELETE CASCADE)",
                                "INSERT INTO middle VALUES (1)", "SET foreign_key_checks = 0",
                                "CREATE TABLE shop.c (m INT, FOREIGN KEY (m) REFERENCES other.middle (id) ON DELETE CASCADE)", "INSERT INTO shop.c VALUES (1)")
        self.assert_stops(FATAL, "its foreign key 'c_ibfk_1' to other.middle", "DELETE FROM other.p")

    def test_a_rewritten_database_is_replicated_and_verified(self):
        self.set_filter("REPLICATE_REWRITE_DB = ((shop, other)), REPLICATE_IGNORE_TABLE = (other.skipped)")
        self.on_source("CREATE TABLE shop.t (a INT)", "CREATE TABLE shop.skipped (a INT)", "INSERT INTO shop.t VALUES (1)", "ALTER TABLE shop.t ADD b INT")
        self.on_replica("CREATE TABLE other.skipped (b INT)")
        result = self.verify("--database", "shop")
        self.assertEqual((result["errors"] + result["warnings"], [table["table"] for table in result["tables"]]), ([], ["`shop`.`t`"]))
        self.assertEqual(self.on_replica("SELECT * FROM other.t"), ((1, None),))

    def test_verify_names_the_key_ranges_and_definitions_that_differ(self):
        self.assert_equal_after("CREATE TABLE t (id INT PRIMARY KEY, j JSON, n INT DEFAULT 1, UNIQUE (n))",
                                f"INSERT INTO t VALUES {', '.join(f'({n}, JSON_ARRAY(1.5), {n})' for n in range(30))}")
        self.assertTrue(self.verify()["ok"])
        self.on_replica("USE shop", "DELETE FROM t WHERE id BETWEEN 3 AND 5", "UPDATE t SET j = '[1.5]' WHERE id = 17", "INSERT INTO t VALUES (99, NULL, NULL)")
        self.assertEqual([tuple(each.values()) for each in self.verify("--chunk-rows", "10")["tables"][0]["ranges"]],
                         [("3", "5", 3, "missing"), ("17", "17", 1, "different"), ("99", "99", 1, "extra")])
        self.on_replica("ALTER TABLE shop.t DROP KEY n, ALTER n SET DEFAULT 2")
        self.assertRegex(self.verify()["errors"][0], r"source has UNIQUE KEY \(`n`\).*cluster has column `n` int DEFAULT '2'")
        self.on_replica("ALTER TABLE shop.t MODIFY n INT AS (id) STORED, ALTER j SET DEFAULT (JSON_ARRAY())")
        self.assertRegex(self.verify()["errors"][0], "`j` json with a default.*`n` int STORED")
        self.on_replica("STOP REPLICA")
        self.assertIn("replication is not running", self.verify()["failure"])


class FromMariaDb(SameMeaning):
    @classmethod
    def setUpClass(cls):
        cls.start_servers(MariaDb(), change=one_instance)

    def setUp(self):
        super().setUp()
        self.on_source("ALTER DATABASE shop CHARACTER SET latin1")

    def test_inline_references_and_json_text(self):
        self.assert_equal_after(*PARENT, "CREATE TABLE c (id INT REFERENCES p ON DELETE CASCADE, j JSON DEFAULT '[]', t TEXT DEFAULT 'a')",
                                "ALTER TABLE c ADD q INT CONSTRAINT named REFERENCES shop.p (id) ON DELETE SET NULL FIRST",
                                """INSERT INTO c (q, id, j) VALUES (2, 1, '1'), (1, 2, '{"n":1.10}')""", "DELETE FROM p WHERE id = 1",
                                "ALTER TABLE c RENAME COLUMN j TO k", "ALTER TABLE c CHANGE k l JSON NOT NULL")
        result = self.verify()
        self.assertEqual(result["errors"] + result["warnings"], [])

    def test_on_update_implies_a_zero_default(self):
        for n, mode in enumerate(("DEFAULT", "TRADITIONAL", "NO_ZERO_DATE")):
            self.assert_equal_after(f"SET sql_mode = {mode}", f"CREATE TABLE t{n} (a DATETIME ON UPDATE NOW(), b DATETIME)",
                                    f"INSERT INTO t{n} VALUES (NOW(), NOW())", f"ALTER TABLE t{n} MODIFY b DATETIME(3) ON UPDATE NOW(3) NOT NULL",
                                    f"CREATE TABLE u{n} (a TIMESTAMP NOT NULL ON UPDATE NOW(), b DATETIME NOT NULL DEFAULT NOW() ON UPDATE NOW())")
        self.assertEqual(self.verify()["errors"], [])

    def test_on_update_is_removed_with_the_default_current_timestamp(self):
        self.assert_equal_after("CREATE TABLE t (a DATETIME(3) NOT NULL DEFAULT NOW(3) ON UPDATE NOW(3) COMMENT 'it''s', "
                                "b TIMESTAMP NULL DEFAULT NOW() ON UPDATE NOW(), c DATETIME ON UPDATE NOW())", "INSERT INTO t VALUES ()",
                                "ALTER TABLE t ALTER a SET DEFAULT '2020-01-02', ALTER COLUMN IF EXISTS b DROP DEFAULT, ALTER c SET DEFAULT '2020-01-02'")
        self.assertEqual(self.verify()["errors"], [])
        self.assertEqual(self.on_replica("SHOW FULL COLUMNS FROM shop.t")[0][-1], "it's")

    def test_verify_ignores_the_leading_zeros_of_a_default(self):
        self.assert_equal_after("CREATE TABLE t (y YEAR DEFAULT 0, z INT ZEROFILL DEFAULT 5)")
        self.assertEqual(self.verify()["errors"], [])
        self.on_replica("ALTER TABLE shop.t ALTER y SET DEFAULT 2000")
        self.assertIn("column `y`", self.verify()["errors"][0])

    def test_bytes_that_are_invalid_in_the_new_character_set_stop_it(self):
        def convert(table, clause):
            return ("SET sql_mode = ''", f"CREATE TABLE {table} (c BLOB) CHARSET utf8mb4", f"INSERT INTO {table} VALUES ('😀')",
                    f"ALTER TABLE {table} MODIFY c VARCHAR(9) {clause}")
        self.assert_equal_after(*convert("t", ""), *convert("u", "CHARSET latin1"))
        for n, clause in enumerate(("CHARSET utf8mb3", "COLLATE ascii_bin", ", CHARSET utf8mb3", ", CONVERT TO CHARSET utf8mb3")):
            self.assert_stops(FATAL, "own rules for converting", *convert(f"t{n}", clause))

    def test_a_time_beyond_the_range_of_mysql_is_kept_or_stops_it(self):
        self.assert_equal_after("SET sql_mode = ''", "CREATE TABLE t (c TIME(2))", "INSERT INTO t VALUES ('838:59:59.99')",
                                "ALTER TABLE t MODIFY c TIME(2) NOT NULL, ALGORITHM = COPY")
        self.assert_stops(FATAL, "own rules for converting", "SET sql_mode = ''", "ALTER TABLE t MODIFY c TIME(6)")

    def test_if_exists_and_if_not_exists(self):
        self.assert_equal_after(*PARENT, "CREATE TABLE t (id INT NOT NULL, a INT)", "INSERT INTO t VALUES (1, 2)",
                                "CREATE TABLE r (id INT) PARTITION BY LIST (id) (PARTITION p1 VALUES IN (1))", "INSERT INTO r VALUES (1)")
        for statement in ("ALTER TABLE t NOWAIT ADD COLUMN IF NOT EXISTS b INT DEFAULT 7, ADD PRIMARY KEY IF NOT EXISTS (id), CHANGE IF EXISTS a c BIGINT",
                          "ALTER ONLINE TABLE t ADD UNIQUE IF NOT EXISTS (b), ALGORITHM = NOCOPY", "CREATE INDEX IF NOT EXISTS k ON t (c)",
                          "ALTER TABLE t DROP KEY IF EXISTS k, ADD KEY IF NOT EXISTS k (c, b)", "DROP INDEX IF EXISTS k ON t",
                          "ALTER TABLE t ADD FOREIGN KEY IF NOT EXISTS f (id) REFERENCES p (id)", "ALTER TABLE t DROP FOREIGN KEY IF EXISTS f",
                          "ALTER TABLE t DROP IF EXISTS b, ADD IF NOT EXISTS b INT DEFAULT 9",
                          "ALTER TABLE r ADD PARTITION IF NOT EXISTS (PARTITION p2 VALUES IN (2))", "ALTER TABLE r DROP PARTITION IF EXISTS p0, p1",
                          "ALTER TABLE IF EXISTS t RENAME u"):
            for _ in range(2):
                self.assert_equal_after(statement)
                self.assertEqual(self.verify()["errors"], [], statement)

    def test_what_cannot_be_repeated_stops_it(self):
        self.assert_equal_after("CREATE TABLE t (id INT PRIMARY KEY, d DOUBLE, c CHAR(4))", "INSERT INTO t VALUES (1, 2.5, 'a')",
                                "ALTER TABLE t MODIFY c BINARY(4)")
        self.assert_stops(FATAL, "partial row image", "SET binlog_row_image = MINIMAL", "REPLACE INTO t (id) VALUES (1)")
        self.assert_stops(FATAL, "its own rules", "ALTER TABLE t MODIFY d TIME")
        self.assert_stops(FATAL, "an introducer", "ALTER TABLE t ADD g TEXT AS (_binary'é') STORED")
        self.assert_stops(FATAL, "its former default", "CREATE TABLE n (a INT DEFAULT 3)", "INSERT INTO n VALUES (NULL)", "SET sql_mode = ''",
                          "ALTER TABLE n MODIFY a INT NOT NULL")
        self.assert_stops(FATAL, "not UTF-8", "SET NAMES latin1", b"ALTER TABLE t ADD h BLOB AS ('\xe9') STORED")
        self.assert_stops(FATAL, "substituted another engine", "SET sql_mode = ''", "ALTER TABLE t ENGINE = BLACKHOLE")
        self.assert_stops(FATAL, "substituted another engine", "SET sql_mode = ''", "CREATE TABLE hole (a INT) ENGINE = BLACKHOLE")
        self.assert_stops(FATAL, "a JSON object", "ALTER TABLE t ADD j JSON DEFAULT JSON_OBJECT('bb', 1, 'a', 2)")
        self.assert_stops(FATAL, "only MariaDB has", "SET sql_mode = EMPTY_STRING_IS_NULL", "ALTER TABLE t ADD e CHAR(1) DEFAULT ''")
        self.assert_stops(FATAL, "converting column 'b'", "CREATE TABLE bytes (b BLOB) SELECT 0x61ff62 AS b", "SET sql_mode = ''",
                          "ALTER TABLE bytes MODIFY b TEXT CHARSET utf8mb4")
        self.assert_stops(FATAL, "uuid()", "ALTER TABLE t ADD u TEXT DEFAULT UUID()")
        self.assert_stops(SYNTAX_ERROR, "INET6", "USE mysql", "SET NAMES latin1", b"ALTER TABLE shop.t ADD a INET6 COMMENT '\xe9'")
