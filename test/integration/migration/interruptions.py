"""Tests the refusals of `sixfoldctl migration start`, and migrations that are interrupted or whose source is in use."""
import contextlib
import random
import subprocess
import time

from lib.replication import source_servers
from lib.cluster import eventually
from lib.replication.migration import MigrationTest
from lib.test_case import slow

SHOP = """CREATE DATABASE shop; USE shop;
          CREATE TABLE item (id INT PRIMARY KEY, code VARCHAR(9) UNIQUE); INSERT INTO item SELECT seq, CONCAT('c', seq) FROM seq_1_to_300;
          CREATE TABLE note (text VARCHAR(9)); INSERT INTO note VALUES ('a'), ('a');"""


class Interruptions(MigrationTest):
    source_class = source_servers.MariaDb

    @contextlib.contextmanager
    def running(self, command):
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
            try:
                yield process
            finally:
                process.kill()

    def test_existing_data_is_never_replaced(self):
        self.source.run_script(SHOP)
        self.target.query("CREATE DATABASE shop")
        self.target.query("CREATE TABLE shop.item AS SELECT 'mine' AS a")
        self.assert_reported(self.migrate(succeeds=False)["errors"], "database `shop` already exists in the cluster")
        self.assertEqual(self.target.query("SELECT * FROM shop.item"), (("mine",),))

        self.target.query("DROP TABLE shop.item")
        self.assertEqual(self.migrate("start", "--no-follow")["phase"], "copied")
        self.migrate("cutover")
        self.target.query("DELETE FROM shop.item WHERE id > 1")
        self.assertEqual(self.migrate()["phase"], "complete")
        self.assertIn("--resync is no longer possible", self.migrate("start", "--resync", succeeds=False)["failure"])
        self.assertEqual(self.target.query("SELECT COUNT(*) FROM shop.item"), ((1,),))

    def test_unsupported_objects_are_reported(self):
        self.source.run_script(SHOP + "CREATE SEQUENCE counter; CREATE TABLE address (a INET6);"
                               "CREATE TABLE fine (a TEXT DEFAULT 'x', b DATE DEFAULT CURDATE());"
                               "CREATE PROCEDURE returns_rows() DELETE FROM note RETURNING text")
        errors = self.migrate("check", succeeds=False)["errors"]
        self.assertEqual([error.split(" cannot")[0] for error in errors],
                         ["procedure `shop`.`returns_rows`", "table `shop`.`address`", "table `shop`.`counter`"])
        self.assertEqual(self.target.query("SHOW DATABASES LIKE 's%o%'"), ())
        self.migrate("start", "--skip-unsupported")
        self.source.run_script("INSERT INTO shop.address VALUES ('::1'); INSERT INTO shop.fine () VALUES ()")
        self.assert_reported(self.migrate("verify")["warnings"], "table `shop`.`address` was left out")
        self.assertEqual(self.target.query("SELECT a FROM shop.fine"), (("x",),))

    def test_unsuitable_sources_are_refused(self):
        self.source.query("SET GLOBAL binlog_format = MIXED")
        self.addCleanup(self.source.query, "SET GLOBAL binlog_format = ROW")
        self.assert_reported(self.migrate("start", "--database", "absent", succeeds=False)["errors"], "binlog_format is not ROW")
        self.source.query("SET GLOBAL binlog_row_image = MINIMAL")
        self.addCleanup(self.source.query, "SET GLOBAL binlog_row_image = FULL")
        self.assert_reported(self.migrate("check", succeeds=False)["errors"], "binlog_row_image is not FULL")
        self.assertRegex(self.migrate("start", "--ssl-mode", "REQUIRED", succeeds=False)["failure"], "TLS|SSL")
        self.assertIn("needs a finished copy. Run `migration start` first", self.migrate("cutover", succeeds=False)["failure"])
        refused = self.target.ctl("migration", "start", "--from", "mysql://u:s3cret@127.0.0.1", "--password-file", self.source.password_file, check=False)
        self.assertIn("must not contain a password", refused.stderr)
        self.assertNotIn("s3cret", refused.stderr)

    def test_a_row_that_would_change_stops_the_copy(self):
        self.source.run_script("CREATE DATABASE shop; SET check_constraint_checks = 0; CREATE TABLE shop.t (a INT PRIMARY KEY CHECK (a > 0));"
                               "INSERT INTO shop.t VALUES (1), (-1)")
        self.assertRegex(self.migrate(succeeds=False)["failure"], "table `shop`.`t`: .*cannot store a row unchanged")
        self.assertEqual(self.target.query("SELECT COUNT(*) FROM shop.t"), ((0,),))

    def test_resync_writes_only_the_differences(self):
        self.source.run_script(SHOP + "CREATE DATABASE other; CREATE TABLE other.t (a INT)")
        self.migrate("start", "--no-follow", "--database", "shop")
        # The first and the last chunk exchange unique values, and one row changes only in case.
        self.source.run_script("USE shop; UPDATE item SET code = NULL WHERE id = 1; UPDATE item SET code = 'c1' WHERE id = 300;"
                               "UPDATE item SET code = 'c300' WHERE id = 1; UPDATE item SET code = 'C5' WHERE id = 5;"
                               "DELETE FROM item WHERE id BETWEEN 100 AND 199; INSERT INTO item VALUES (999, 'new'); DELETE FROM note LIMIT 1")
        self.assert_reported(self.migrate("verify", succeeds=False)["errors"], "table `shop`.`item` differs")
        self.migrate("cutover", succeeds=False)
        result = self.migrate("start", "--resync", "--chunk-rows", "20")
        self.assertEqual((result["phase"], result["rows_copied"], result["rows_kept"]), ("following", 5, 197))
        self.source.run_script("INSERT INTO other.t VALUES (1); INSERT INTO shop.note VALUES ('b')")
        self.migrate("verify")
        self.assert_same_contents("shop")
        self.assertEqual(self.target.query("SHOW DATABASES LIKE 'other'"), ())

    def test_replication_spares_the_databases_of_the_cluster(self):
        self.source.run_script(SHOP)
        self.target.query("CREATE DATABASE own")
        self.target.query("CREATE TABLE own.t AS SELECT 1 AS a")
        self.migrate()
        self.source.run_script("DROP DATABASE IF EXISTS own; SET sql_log_bin = 0; CREATE VIEW shop.unlogged AS SELECT 1")
        self.assert_reported(self.migrate("cutover", "--set-read-only", succeeds=False)["errors"], "view `shop`.`unlogged` is missing")
        self.source.run_script("SET sql_log_bin = 0; DROP VIEW shop.unlogged; SET sql_log_bin = 1; CREATE DATABASE own; CREATE TABLE own.t (b INT)")
        self.assert_reported(self.migrate("cutover", succeeds=False)["errors"], "database `own` is new on the source")
        self.assert_reported(self.migrate("verify", succeeds=False)["errors"], "table `own`.`t` has different columns")
        self.assertEqual(self.target.query("SELECT a FROM own.t"), ((1,),))
        self.assertTrue(self.target.query("SHOW REPLICA STATUS"))

    @slow
    def test_an_interrupted_read_is_not_the_end_of_a_table(self):
        self.source.run_script("CREATE DATABASE shop; CREATE TABLE shop.log AS SELECT REPEAT('x', 2000) AS a FROM shop.seq_1_to_30000")
        with subprocess.Popen(self.command(), stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as migration:
            reader = eventually(lambda: self.source.query("SELECT id FROM information_schema.processlist WHERE info LIKE 'SELECT `a` FROM%'"), 60)
            self.source.query(f"KILL QUERY {reader[0][0]}")
            self.assertIn("error 1317 from the source", migration.communicate(timeout=300)[0])
        self.assertEqual(migration.returncode, 1)

    @slow
    def test_cutover_waits_for_an_open_transaction(self):
        self.source.run_script(SHOP)
        self.migrate()
        with self.source.connect(autocommit=False) as connection:
            connection.cursor().execute("DELETE FROM shop.item WHERE id > 7")
            self.assertIn("still being written", self.migrate("cutover", "--timeout", "6", succeeds=False)["failure"])
            connection.commit()
        self.migrate("cutover", "--set-read-only")
        self.assertEqual(self.target.query("SELECT COUNT(*) FROM shop.item"), ((7,),))

    @slow
    def test_schema_change_during_the_copy(self):
        self.source.run_script(SHOP + "CREATE TABLE pair (id INT PRIMARY KEY, a INT, b INT); INSERT INTO pair SELECT seq, 1, 2 FROM seq_1_to_3000")
        with self.running(self.command("start", "--chunk-rows", "5")) as migration:
            eventually(lambda: self.target.query("SELECT 1 FROM shop.pair LIMIT 1"), 60, "the first rows")
            self.source.query("ALTER TABLE shop.pair CHANGE a b INT, CHANGE b a INT")
            self.assertEqual(migration.wait(300), 0)
        self.migrate("verify")
        self.assertEqual(self.target.query("SELECT DISTINCT a, b FROM shop.pair"), ((2, 1),))


@slow
class LiveSysbench(MigrationTest):
    source_class = source_servers.MySql80
    running = Interruptions.running

    def test_migration_under_load_survives_kills(self):
        size = {"tables": 2, "rows": 15000}
        self.source.query("CREATE DATABASE sbtest")
        subprocess.run(self.source.sysbench("prepare", **size), check=True, capture_output=True)
        with self.running(self.source.sysbench("--time=900", "--rate=15", "--rand-type=uniform", "run", **size)) as load:
            with self.running(self.command("start", "--chunk-rows", "500")):
                eventually(lambda: self.target.query("SELECT COUNT(*) FROM sbtest.sbtest1")[0][0] > 2000, 120, "the first rows")
            with self.running(self.command("start", "--chunk-rows", "500")) as migration:
                eventually(lambda: self.target.query("SELECT 1 FROM sbtest.sbtest2 LIMIT 1"), 120, "the second table")
                self.target.kill("db-1")
                self.assertEqual(migration.wait(120), 1)
            self.target.allow_error("db-1")
            self.target.wait(120)
            for delay_s in (random.uniform(0.1, 3) for _ in range(4)):
                with self.running(self.command("start", "--chunk-rows", "500")):
                    time.sleep(delay_s)  # The point of the interruption is meant to be arbitrary.
            self.assertEqual(self.migrate()["phase"], "following")
            self.assertEqual([table["cluster"]["rows"] for table in self.migrate("verify")["tables"]], [15000, 15000])
            self.assertIn("the cutover was canceled", self.migrate("cutover", "--timeout", "6", succeeds=False)["failure"])
            self.assertIsNone(load.poll())
        self.assert_reported(self.migrate("cutover")["warnings"], "the source is not read-only")
        self.assert_same_contents("sbtest")
