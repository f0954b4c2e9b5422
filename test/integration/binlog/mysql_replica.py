"""Tests that a real MySQL 8.0 replica stays equal to a cluster."""
import contextlib
import itertools
import random
import subprocess
import threading

import pymysql

from lib.replication.binlog import BinlogTest, MySqlReplica, dump, enable_binlog, gtid_numbers, position_of, run
from lib.cluster import Cluster, eventually
from lib.test_case import slow

# The values of each type include its extremes, and those at which its encoding changes.
VALUES = {
    "TINYINT": "-128; 127", "SMALLINT UNSIGNED": "0; 65535", "MEDIUMINT": "-8388608; 8388607", "BIGINT UNSIGNED": "18446744073709551615",
    "FLOAT": "-0.25", "DOUBLE": "1e300", "DECIMAL(30, 11)": "-1234567890123456789.00000000001; 0", "BIT(17)": "65537", "YEAR": "0; 1901; 2155",
    "DATE": "'0000-00-00'; '9999-12-31'", "TIME": "'-838:59:59'; '100:00:01'", "TIME(2)": "'-00:00:00.01'; '-01:00:00'", "TIME(4)": "'-1:2:3.0405'",
    "TIME(5)": "'-00:00:01.5'; '23:59:59.99999'", "DATETIME(1)": "'2024-00-00 10:00:00.9'", "DATETIME(6)": "'9999-12-31 23:59:59.999999'",
    "TIMESTAMP(3) NULL": "0; '2038-01-18 00:00:00.123'", "CHAR(64)": "''; REPEAT('😀', 64)", "CHAR(3) CHARACTER SET latin1": "'é '",
    "CHAR(5) CHARACTER SET utf32": "'é'", "BINARY(3)": "0x0100", "VARCHAR(300) CHARACTER SET ascii": "REPEAT('a', 300)", "VARBINARY(255)": "0x00",
    "TINYTEXT": "'a'", "BLOB": "''", "MEDIUMBLOB": "REPEAT(0x00FF, 70000)", "ENUM('a', 'b')": "'b'; 'other'",
    f"ENUM({', '.join(repr(f'm{n}') for n in range(300))})": "'m299'", f"SET({', '.join(repr(f'm{n}') for n in range(33))})": "'m0,m32'; ''",
    "JSON": "JSON_ARRAY(DATE '2001-02-03', JSON_OBJECT('t', TIME '-25:01:02.5'), NOW(6), 1.25); CAST(TIME '01:00:00' AS JSON); 'null'",
    "GEOMETRY": "POINT(1, 2)",
}


class Statements(BinlogTest):
    @classmethod
    def setUpClass(cls):
        cls.replica = cls.enterClassContext(MySqlReplica())
        cls.server = cls.enterClassContext(Cluster(cls.build, change=enable_binlog))
        cls.replica.follow(cls.server.port("main-ro"))

    def setUp(self):
        self.database = self._testMethodName[:60]
        self.source = self.enterContext(self.server.connect(timeout_s=60))
        run(self.source, f"CREATE DATABASE {self.database}", f"USE {self.database}")

    def replicate(self, *statements):
        run(self.source, *statements)
        self.assertReplicated(self.server, self.replica, self.database)

    def test_generated_columns_get_the_settings_of_the_session(self):
        insert = "INSERT INTO t (id, ts) VALUES ({}, '2020-01-02 03:00:00')".format
        self.replicate("CREATE TABLE plain (id INT)", "CREATE TABLE t (id INT KEY, ts TIMESTAMP, n INT, day TEXT AS (DATE_FORMAT(ts, '%W')) STORED)",
                       "SET time_zone = '+09:00'", insert(1), "BEGIN", "INSERT INTO plain VALUES (1)", "SAVEPOINT s", insert(2), "ROLLBACK TO s", insert(3),
                       "SET time_zone = '-08:00', lc_time_names = de_DE", insert(4), "UPDATE t SET n = 1 WHERE id = 1", "COMMIT",
                       "OPTIMIZE TABLE t", "ALTER TABLE t FORCE")

    def test_ddl_keeps_its_character_set_and_default_engine(self):
        self.replicate("CREATE TABLE p (id INT KEY)", "INSERT INTO p VALUES (1), (2)", "SET NAMES latin1, default_storage_engine = MyISAM",
                       "ALTER TABLE p ADD a VARCHAR(9) DEFAULT _utf8mb4'é', ADD b VARCHAR(9) DEFAULT 'é'", "CREATE TABLE c (p INT)",
                       "ALTER TABLE c ADD FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE", "INSERT INTO c VALUES (1)", "DELETE FROM p WHERE id = 1")

    def test_a_hint_that_only_the_cluster_accepts_does_not_stop_the_replica(self):
        self.replicate("CREATE TABLE t (id INT KEY, algorithm INT) ENGINE = MyISAM", "INSERT INTO t VALUES (1, 2)",
                       "ALTER TABLE t ADD n INT, ALGORITHM = INSTANT", "CREATE INDEX k ON t (n) ALGORITHM INPLACE LOCK NONE", "DROP INDEX k ON t LOCK = `none`",
                       "ALTER TABLE t LOCK = NONE, CHANGE algorithm instant INT, ADD KEY (n)")

    def test_rows_are_numbered_in_the_same_order_or_with_a_warning(self):
        self.replicate("CREATE TABLE t (k INT KEY) ENGINE = MyISAM AUTO_INCREMENT = 30", "INSERT INTO t VALUES (3), (1), (2)", "ALTER TABLE t ADD n SERIAL")
        self.replicate("ALTER TABLE t MODIFY n BIGINT, ADD m SERIAL", "ALTER TABLE t ENGINE = InnoDB",
                       "SET auto_increment_increment = 3, auto_increment_offset = 2", "ALTER TABLE t MODIFY m BIGINT UNSIGNED, ADD o SERIAL")
        with self.assertSqlError(1592, "in another order"):
            run(self.source, "CREATE TABLE chinese (k CHAR(1) CHARSET gbk KEY)", "ALTER TABLE chinese ADD n SERIAL")
        self.assertEqual([row[1] for row in run(self.source, "CREATE TABLE u (k INT)", "ALTER TABLE u ADD n SERIAL", "SHOW WARNINGS")], [1592])

    def test_a_setting_that_the_log_would_ignore_is_refused(self):
        for setting in ("binlog_format = STATEMENT", "binlog_row_image = MINIMAL", "binlog_rows_query_log_events = ON", "gtid_next = ANONYMOUS",
                        "GLOBAL binlog_checksum = NONE", "PERSIST binlog_transaction_compression = ON", "GLOBAL gtid_mode = OFF", "GLOBAL server_id = 7"):
            with self.subTest(setting), self.assertSqlError(1235, "binary log"):
                run(self.source, f"SET {setting}")
        run(self.source, "SET binlog_format = ROW, binlog_row_image = FULL, gtid_next = 'automatic'")
        self.assertIn("is not supported", self.server.ctl("parameter", "set", "binlog_format=STATEMENT", check=False).stderr)
        checksum = subprocess.run(["pt-table-checksum", "--no-version-check", "--no-check-binlog-format", "--recursion-method=none",
                                   f"h=127.0.0.1,P={self.server.port()},u=admin,p=secret"], capture_output=True, text=True, timeout=60)
        self.assertNotEqual(checksum.returncode, 0)
        self.assertIn("binlog_format=STATEMENT is not supported", checksum.stderr)

    def test_mysqlbinlog_verifies_and_decodes_the_rows(self):
        file, position = position_of(self.source)
        run(self.source, "CREATE TABLE t (id INT PRIMARY KEY, n DECIMAL(5, 2))", "INSERT INTO t VALUES (7, 1.5)", "UPDATE t SET n = -n")
        text = subprocess.run([self.replica.programs / "mysqlbinlog", "--no-defaults", "--read-from-remote-server", "--host=127.0.0.1",
                               f"--port={self.server.port()}", "--user=admin", "--password=secret", "--verify-binlog-checksum", "--verbose",
                               f"--start-position={position}", file], capture_output=True, text=True, check=True, timeout=60).stdout
        table = f"`{self.database}`.`t`"
        self.assertEqual(" ".join(line[3:].strip() for line in text.splitlines() if line.startswith("###")),
                         f"INSERT INTO {table} SET @1=7 @2=1.50 UPDATE {table} WHERE @1=7 @2=1.50 SET @1=7 @2=-1.50")

    def test_every_type_arrives_with_either_kind_of_metadata(self):
        self.addCleanup(self.server.query, "SET GLOBAL binlog_row_metadata = DEFAULT")
        run(self.source, "SET sql_mode = '', time_zone = '-03:00'", f"CREATE TABLE t ({', '.join(f'c{n} {kind}' for n, kind in enumerate(VALUES))})")
        for metadata in ("MINIMAL", "FULL"):
            run(self.source, f"SET GLOBAL binlog_row_metadata = {metadata}")
            for row in itertools.zip_longest(*(values.split("; ") for values in VALUES.values()), fillvalue="NULL"):
                run(self.source, f"INSERT INTO t VALUES ({', '.join(row)})")
        # Without a key, the replica finds a row only if every column of its old image is right.
        self.replicate("UPDATE t SET c0 = 1", "DELETE FROM t LIMIT 2")

    def test_only_committed_changes_arrive(self):
        run(self.source, "CREATE TABLE t (id INT PRIMARY KEY)", "BEGIN", "INSERT INTO t VALUES (1)", "SAVEPOINT s", "INSERT INTO t VALUES (2)",
            "ROLLBACK TO s")
        with self.assertSqlError(1062):
            run(self.source, "INSERT INTO t VALUES (3), (4), (1)")
        self.replicate("INSERT IGNORE INTO t VALUES (5), (1), (6)", "COMMIT", "BEGIN", "DELETE FROM t", "ROLLBACK")

    def test_triggers_run_once_and_the_replica_repeats_cascades(self):
        self.replicate(
            "CREATE TABLE t (id INT PRIMARY KEY, up INT, FOREIGN KEY (up) REFERENCES t (id) ON DELETE SET NULL)",
            "CREATE TABLE child (t INT, FOREIGN KEY (t) REFERENCES t (id) ON DELETE CASCADE)", "CREATE TABLE audit (n INT)",
            "CREATE TRIGGER audited AFTER DELETE ON t FOR EACH ROW BEGIN DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END; "
            "INSERT INTO audit VALUES (OLD.id), ('not a number'); INSERT INTO audit VALUES (-OLD.id); END",
            "INSERT INTO t VALUES (1, NULL), (2, 1), (3, 2)", "INSERT INTO child VALUES (1), (3)", "DELETE FROM t WHERE id < 3",
            "SET foreign_key_checks = 0", "INSERT INTO child VALUES (9)")
        with self.assertSqlError(1592, "separate statement"):
            run(self.source, "ALTER TABLE t RENAME u, FORCE")

    def test_definitions_arrive_with_their_session_settings(self):
        self.replicate(
            "CREATE TABLE t (id INT PRIMARY KEY, k INT, KEY ((k + 1)), v INT AS (k * 2), i INT INVISIBLE)", "INSERT INTO t (id, k) VALUES (1, 1), (2, 2)",
            "SET time_zone = '+09:00', sql_mode = 'ANSI_QUOTES'", 'ALTER TABLE t ADD "at" DATETIME(6) DEFAULT NOW(6), ALGORITHM = COPY',
            "/*!40000 ALTER TABLE t MODIFY k BIGINT */", "OPTIMIZE TABLE t", "UPDATE t SET k = 5",
            "/*!50001 CREATE ALGORITHM=MERGE */ /*!50013 SQL SECURITY DEFINER */ /*!50001 VIEW v AS SELECT 1 AS n */",
            "CREATE EVENT e ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1", "CREATE FUNCTION f() RETURNS INT DETERMINISTIC RETURN 1",
            "CREATE PROCEDURE p(n INT) BEGIN CREATE TABLE made (a INT); CREATE TABLE copied SELECT n, RAND() r; END", "CALL p(7)",
            "PREPARE s FROM 'CREATE TABLE prepared (a INT)'", "EXECUTE s", "CREATE TABLE IF NOT EXISTS copied SELECT 1 AS n",
            "CREATE TABLE compared (a INT, g INT AS (a = 1 OR 'x' = _utf8mb4'X') STORED, v INT AS ('x' = CONVERT(a USING utf8mb4)))",
            "INSERT INTO compared (a) VALUES (2)", "SET sql_generate_invisible_primary_key = ON", "CREATE TABLE keyed (a INT)", "INSERT INTO keyed VALUES (1)",
            "DROP SPATIAL REFERENCE SYSTEM IF EXISTS 1900000001", "SET NAMES latin1", "CREATE TABLE latin (a INT COMMENT 'é')", "SET NAMES utf8mb4")

    def test_an_event_runs_only_on_the_source_and_expires_on_both(self):
        run(self.source, "CREATE TABLE t (a INT)", "CREATE EVENT once ON SCHEDULE AT NOW() + INTERVAL 1 SECOND DO INSERT INTO t VALUES (1)")
        eventually(lambda: not run(self.source, "SHOW EVENTS"), what="the end of the event")
        self.replicate("DO 0")

    def test_a_schedule_arrives_without_its_variables(self):
        self.replicate("SET @h = 3, time_zone = '+02:00'",
                       "CREATE DEFINER = CURRENT_USER() EVENT a ON SCHEDULE AT (NOW() + INTERVAL @h HOUR) COMMENT 'c' DO DO 1",
                       "CREATE EVENT b ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1", "ALTER EVENT b ON SCHEDULE EVERY @h WEEK RENAME TO c",
                       "ALTER EVENT c ON SCHEDULE EVERY (@h + 1) DAY", "CREATE EVENT past ON SCHEDULE AT NOW() - INTERVAL @h HOUR DO DO 1")
        schedules = f"SELECT execute_at, interval_value, starts FROM information_schema.events WHERE event_schema = '{self.database}' ORDER BY event_name"
        self.assertEqual(self.replica.execute(schedules), run(self.source, schedules))

    def test_a_new_column_with_a_random_default_is_refused(self):
        run(self.source, "CREATE TABLE t (id INT)", "INSERT INTO t VALUES (1)")
        with self.assertSqlError(1674, "uuid()"):
            run(self.source, "ALTER TABLE t ADD u CHAR(36) DEFAULT (UUID())")
        self.replicate("ALTER TABLE t ADD u CHAR(36)", "ALTER TABLE t ALTER u SET DEFAULT (UUID())", "INSERT INTO t (id) VALUES (2)")

    def test_a_partition_that_mysql_fills_differently_cannot_be_truncated_or_exchanged(self):
        rows = ", ".join(f"({n})" for n in range(200, 220))
        run(self.source, "CREATE TABLE plain (id INT NOT NULL)", *(statement for method in ("KEY", "HASH") for statement in (
            f"CREATE TABLE by_{method} (id INT NOT NULL) PARTITION BY {method} (id) PARTITIONS 2", f"INSERT INTO by_{method} VALUES {rows}")))
        for change in ("TRUNCATE PARTITION p1", "EXCHANGE PARTITION p0 WITH TABLE plain"):
            with self.assertSqlError(1592, "DELETE ... PARTITION"):
                run(self.source, f"ALTER TABLE by_KEY {change}")
            self.replicate(f"ALTER TABLE by_HASH {change}")
        self.replicate("DELETE FROM by_KEY PARTITION (p1)", "ALTER TABLE by_KEY TRUNCATE PARTITION ALL")

    def test_a_character_that_mysql_converts_differently_prevents_a_new_character_set(self):
        run(self.source, "CREATE TABLE t (c TEXT) CHARSET sjis", "INSERT INTO t VALUES ('日本語'), (x'815F')")
        with self.assertSqlError(1592, "INSERT ... SELECT"):
            run(self.source, "ALTER TABLE t CONVERT TO CHARSET utf8mb4")
        self.replicate("CREATE TABLE u (c TEXT)", "INSERT INTO u SELECT * FROM t", "DELETE FROM t WHERE c = x'815F'",
                       "ALTER TABLE t CONVERT TO CHARSET utf8mb4")

    def test_merge_and_blackhole_tables_stay_equal(self):
        self.replicate("CREATE TABLE part (id INT) ENGINE = MyISAM", "CREATE TABLE m (id INT) ENGINE = MERGE UNION = (part)", "INSERT INTO part VALUES (1)",
                       "TRUNCATE m", "CREATE TABLE hole (id INT)", "INSERT INTO hole VALUES (1)", "ALTER TABLE hole ENGINE = BLACKHOLE")
        start = position_of(self.source)
        self.replicate("INSERT INTO hole VALUES (0x41424344)")
        self.assertIn(b"DCBA", b"".join(event.raw for event in dump(self.server.connect(), *start)), "the discarded row is logged")

    def test_temporary_tables_and_unlogged_changes_stay_behind(self):
        self.replicate("CREATE TABLE gone (a INT)", "CREATE TEMPORARY TABLE scratch (a INT)", "ALTER TABLE scratch ADD b INT",
                       "INSERT INTO scratch VALUES (1, 2)", "CREATE TABLE t LIKE scratch", "INSERT INTO t SELECT * FROM scratch",
                       "DROP TABLE scratch, gone")
        before = position_of(self.source)
        with self.assertSqlError(1694, "sql_log_bin inside a transaction"):
            run(self.source, "BEGIN", "INSERT INTO t VALUES (3, 4)", "SET sql_log_bin = 0")
        run(self.source, "ROLLBACK", "SET sql_log_bin = 0", "CREATE TABLE unlogged (a INT)", "INSERT INTO t VALUES (3, 4)")
        self.assertEqual(position_of(self.source), before)

    def test_accounts_arrive_without_their_passwords(self):
        start = position_of(self.source)
        self.replicate("CREATE USER a IDENTIFIED BY 'Hidden-1', b IDENTIFIED WITH mysql_native_password BY 'Hidden-2' WITH MAX_USER_CONNECTIONS 5",
                       "ALTER USER a IDENTIFIED BY 'Hidden-3' RETAIN CURRENT PASSWORD", "SET PASSWORD FOR b = 'Hidden-4'",
                       f"GRANT SELECT ON {self.database}.* TO c IDENTIFIED BY 'Hidden-5'", "ALTER USER IF EXISTS missing IDENTIFIED BY 'Hidden-6'")
        with self.server.connect(user="c", password="Hidden-5") as own:
            run(own, "ALTER USER USER() IDENTIFIED BY 'Hidden-7' REPLACE 'Hidden-5'", "ALTER USER current_user() IDENTIFIED BY 'Hidden-7'",
                "SET DEFAULT ROLE NONE TO CURRENT_USER")
        random_password = run(self.source, "CREATE USER d IDENTIFIED BY RANDOM PASSWORD")[0][2]
        self.replica.catch_up(self.server)
        for user, password in (("a", "Hidden-1"), ("a", "Hidden-3"), ("b", "Hidden-4"), ("c", "Hidden-7"), ("d", random_password)):
            self.replica.connect(user=user, password=password).close()
        self.assertNotRegex(b"".join(event.raw for event in dump(self.server.connect(), *start)), b"(?i)Hidden|current_user")

    def test_the_replica_is_listed_by_the_instance_that_serves_it(self):
        self.replica.catch_up(self.server)
        server_id, replica_uuid = self.server.query("SELECT @@server_id")[0][0], self.replica.execute("SELECT @@server_uuid")[0][0]
        listed = [row for instance in ("db-1", "db-2", "db-3") for row in self.server.query("SHOW REPLICAS", instance)]
        self.assertEqual(listed, [(2, "replica", self.replica.port, server_id, replica_uuid)])


class Transfers:
    """Sessions that update a few hot rows. Each transaction also inserts a row, so that one which is lost or repeated shows."""

    def __init__(self, cluster, sessions):
        self.cluster, self.port, self.acknowledged = cluster, cluster.port(), []
        self.stopping, self.ids = threading.Event(), itertools.count()
        self.threads = [threading.Thread(target=self.work, args=(random.Random(seed),)) for seed in range(sessions)]

    def __enter__(self):
        with self.cluster.connect() as connection:
            run(connection, "CREATE DATABASE bank", "CREATE TABLE bank.account (id INT PRIMARY KEY, digest BIGINT)",
                "CREATE TABLE bank.transfer (id INT PRIMARY KEY, note MEDIUMTEXT)", "INSERT INTO bank.account VALUES (0, 0), (1, 0), (2, 0), (3, 0)")
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        for thread in self.threads:
            thread.join()

    def work(self, generator):
        while not self.stopping.wait(0.05):
            with contextlib.suppress(pymysql.Error), self.cluster.connect(port=self.port) as connection:
                while not self.stopping.wait(0.005):
                    number = next(self.ids)
                    run(connection, "BEGIN", f"INSERT INTO bank.transfer VALUES ({number}, REPEAT('x', {50_000 if number % 40 == 0 else 5}))",
                        f"UPDATE bank.account SET digest = (digest * 31 + {number}) % 1000003 WHERE id = {generator.randrange(4)}", "COMMIT")
                    self.acknowledged.append(number)

    def await_progress(self):
        target = len(self.acknowledged) + 50
        eventually(lambda: len(self.acknowledged) >= target, 60, "more commits")


class Failovers(BinlogTest):
    def check_failovers(self, count, start):
        """Kills the writer and fails over in turns. `start` is the way in which the replica finds its position."""
        def configure(cluster):
            cluster["parameters"] = {"binlog_format": "ROW", "max_binlog_size": 200_000}
        with MySqlReplica() as replica, self.cluster(change=configure) as cluster:
            replica.follow(cluster.port(), start)
            with Transfers(cluster, sessions=4) as load:
                for number in range(count):
                    load.await_progress()
                    cluster.kill(cluster.writer()) if number % 2 == 0 else cluster.ctl("failover", "--drain-timeout", "1")
                    load.await_progress()
                    cluster.wait()
            self.assertReplicated(cluster, replica, "bank")
            self.assertLessEqual(set(load.acknowledged), {row[0] for row in replica.execute("SELECT id FROM bank.transfer")})
            logs = [dump(cluster.connect(instance, timeout_s=60)) for instance in ("db-1", "db-2", "db-3")]
            self.assertTrue(logs[0] == logs[1] == logs[2], "the instances serve different logs")
            numbers = gtid_numbers(logs[0])
            self.assertEqual(numbers, list(range(1, len(numbers) + 1)))
            self.assertEqual(len(numbers), 4 + cluster.query("SELECT COUNT(*) FROM bank.transfer")[0][0])

    def test_a_replica_follows_a_crash_and_a_failover(self):
        self.check_failovers(2, "SOURCE_AUTO_POSITION = 1")

    @slow
    def test_a_replica_follows_ten_failovers_by_gtid(self):
        self.check_failovers(10, "SOURCE_AUTO_POSITION = 1")

    @slow
    def test_a_replica_follows_ten_failovers_by_position(self):
        self.check_failovers(10, "SOURCE_LOG_FILE = 'mysql-bin-changelog.000001', SOURCE_LOG_POS = 4")
