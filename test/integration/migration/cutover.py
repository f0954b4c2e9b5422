"""Tests that a cutover finishes only if the cluster equals the source."""
import contextlib
import json
import os
import signal
import subprocess

from lib.cluster import eventually
from lib.replication import source_servers
from lib.replication.migration import MigrationTest
from lib.test_case import slow

SHOP = """CREATE DATABASE shop; USE shop;
          CREATE TABLE item (id INT PRIMARY KEY, n INT); INSERT INTO item SELECT CAST(seq AS SIGNED) - 50, 0 FROM seq_1_to_100;
          CREATE TABLE tag (code BINARY(3), id INT, PRIMARY KEY (code, id), FOREIGN KEY (id) REFERENCES item (id) ON DELETE CASCADE);
          INSERT INTO tag VALUES ('a', 1), ('b', 2);"""


class Cutover(MigrationTest):
    source_class = source_servers.MariaDb

    def cut_over_after(self, on_source, on_target="DO 0"):
        """Makes changes after the cutover has verified all rows. An open transaction keeps it waiting meanwhile."""
        with contextlib.closing(self.source.connect(autocommit=False, database="shop")) as connection:
            for statement in on_source:
                connection.cursor().execute(statement)
            with subprocess.Popen(self.command("cutover"), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as cutover:
                self.assertTrue(any("Stop the application's writes" in line for line in cutover.stderr))
                self.target.query(on_target)
                connection.commit()
                self.source.query("SET GLOBAL read_only = ON")
                return json.loads(cutover.communicate(timeout=120)[0])

    def test_a_difference_prevents_it_before_writes_stop(self):
        self.source.run_script(SHOP)
        self.migrate()
        self.target.query("UPDATE shop.item SET n = 1 WHERE id = 7")
        self.target.query("ALTER TABLE shop.tag DROP FOREIGN KEY tag_ibfk_1")
        errors = self.migrate("cutover", "--set-read-only", succeeds=False)["errors"]
        self.assert_reported(errors, "`item` differs")
        self.assert_reported(errors, "only the source has FOREIGN KEY (`id`)")
        self.assertEqual(self.source.query("SELECT 1 FROM DUAL WHERE @@read_only"), ())
        self.migrate("start", "--resync")
        self.migrate("verify")
        self.target.query("DELETE FROM shop.tag")
        self.assert_reported(self.migrate("cutover", "--set-read-only", "--no-verify")["warnings"], "are not compared")

    def test_an_index_that_the_source_has_replaced_does_not_prevent_it(self):
        self.source.run_script(SHOP)
        self.migrate()
        self.source.query("ALTER TABLE shop.tag ADD KEY wider (id, code)")
        for index in ("KEY extra (n)", "UNIQUE KEY extra (id)", "KEY extra (id, n)"):
            self.target.query(f"ALTER TABLE shop.item ADD {index}")
            self.assert_reported(self.migrate("verify", succeeds=False)["errors"], "`item` differs: only the cluster has")
            self.target.query("ALTER TABLE shop.item DROP KEY extra")
        self.assert_reported(self.migrate("cutover", "--set-read-only")["warnings"], "`tag` has the index `id` only in the cluster")

    def test_only_the_changed_rows_are_compared_after_writes_stop(self):
        self.source.run_script(SHOP)
        self.migrate()
        result = self.cut_over_after(["UPDATE item SET n = 1 WHERE id BETWEEN -2 AND 2", "UPDATE tag SET code = 'c' WHERE id = 2"])
        self.assertEqual((result["phase"], result["changed_rows_verified"]), ("complete", 6))

    def test_a_late_difference_prevents_it(self):
        self.source.run_script(SHOP)
        self.migrate()
        result = self.cut_over_after(["DELETE FROM item WHERE id = 1"], "UPDATE shop.tag SET id = 3 WHERE id = 1")
        self.assertEqual((result["ok"], result["phase"]), (False, "following"))
        self.assert_reported(result["errors"], "`tag` differs")

    def test_a_repeated_cutover_notices_writes_since_its_interruption(self):
        self.source.run_script(SHOP)
        self.migrate()
        self.migrate("cutover", "--set-read-only")
        self.target.query("UPDATE sixfold_migration.state SET value = 'cutover' WHERE name = 'phase'")
        self.source.run_script("SET GLOBAL read_only = OFF; INSERT INTO shop.item VALUES (1000, 0)")
        self.assertIn("has newer", self.migrate("cutover", "--no-verify", succeeds=False)["failure"])
        result = self.migrate("cutover", "--set-read-only", succeeds=False)
        self.assert_reported(result["errors"], "`item` differs")
        self.assertRegex(result["failure"], "(?s)Use `migration start --resync`.*The source remains read-only")
        self.migrate("start", "--resync")
        self.assertEqual(self.migrate("cutover", "--set-read-only")["phase"], "complete")
        self.assert_same_contents("shop")

    def test_a_completed_cutover_is_confirmed_only_if_the_source_has_not_changed(self):
        self.source.run_script(SHOP)
        self.migrate()
        self.migrate("cutover", "--set-read-only")
        self.target.query("DELETE FROM shop.tag")
        self.source.run_script("SET GLOBAL read_only = OFF; FLUSH LOGS")
        self.migrate("cutover", "--set-read-only")
        self.assertTrue(self.source.query("SELECT 1 FROM DUAL WHERE @@read_only"))
        self.source.run_script("SET GLOBAL read_only = OFF; INSERT INTO shop.item VALUES (1000, 0)")
        self.assertIn("An earlier cutover", self.migrate("cutover", "--set-read-only", succeeds=False)["failure"])
        self.assertFalse(self.source.query("SELECT 1 FROM DUAL WHERE @@read_only"))
        self.target.query("DROP DATABASE shop")
        self.migrate()
        self.assert_same_contents("shop")

    def test_a_database_that_the_source_has_dropped_is_reported(self):
        self.source.run_script(SHOP)
        self.migrate()
        self.source.run_script("CREATE DATABASE later; CREATE TABLE later.t (id INT)")
        self.assertNotIn("only in the cluster", " ".join(self.migrate("verify")["warnings"]))
        self.target.query("STOP REPLICA")
        self.source.query("DROP DATABASE later")
        self.migrate("start", "--resync")
        self.assert_reported(self.migrate("cutover", "--set-read-only")["warnings"], "database `later` exists only in the cluster")

    def test_events_that_the_cluster_will_not_run_are_reported(self):
        self.target = self.enterContext(self.cluster(change=lambda config: config.update(side_effects=False)))
        self.source.run_script("CREATE DATABASE shop; CREATE EVENT shop.e ON SCHEDULE EVERY 1 DAY DO DO 1")
        self.migrate()
        self.assert_reported(self.migrate("cutover", "--set-read-only")["warnings"], "allow the cluster's side effects")

    def test_a_key_that_the_cluster_sorts_differently_does_not_divide_the_table(self):
        self.source.run_script("CREATE DATABASE shop; USE shop; CREATE TABLE t (k CHAR(1) CHARSET gbk PRIMARY KEY);"
                               "INSERT INTO t SELECT CONVERT(CHAR(0x4e00 + seq * 97 USING ucs2) USING gbk) FROM seq_1_to_100;"
                               "CREATE TABLE czech (k CHAR(2) COLLATE latin2_czech_cs PRIMARY KEY);"
                               "INSERT INTO czech SELECT CHAR(97 + seq DIV 26, 97 + seq MOD 26) FROM seq_0_to_200")
        self.assert_reported(self.migrate("start", "--chunk-rows", "3")["warnings"], "the bytes of gbk columns are copied exactly")
        self.migrate("start", "--resync", "--chunk-rows", "3")
        self.assert_same_contents("shop")
        self.migrate("cutover", "--set-read-only", "--chunk-rows", "3")

    @slow
    def test_a_table_lock_lasts_only_while_the_command_and_the_cluster_respond(self):
        self.source.run_script("CREATE DATABASE shop; USE shop; CREATE TABLE t (id INT PRIMARY KEY) ENGINE = MyISAM;"
                               "INSERT INTO t SELECT seq FROM seq_1_to_5000")
        self.migrate()
        for hangs in ("command", "cluster"):
            with self.subTest(hangs), subprocess.Popen(self.command("verify", "--chunk-rows", "1"), stdout=subprocess.PIPE, start_new_session=True) as verify:
                eventually(lambda: self.source.query("SELECT 1 FROM information_schema.processlist WHERE info LIKE 'SELECT HIGH\\_PRIORITY%'"),
                           what="the comparison of the rows")
                with contextlib.ExitStack() as resume:
                    for pid in [-verify.pid] if hangs == "command" else [self.target.daemon.pid, self.target.pids()["db-1"]]:
                        os.kill(pid, signal.SIGSTOP)
                        resume.callback(os.kill, pid, signal.SIGCONT)
                    self.source.query("SET STATEMENT lock_wait_timeout = 50 FOR DELETE FROM shop.t LIMIT 1")
                self.assertFalse(json.loads(verify.communicate(timeout=300)[0])["ok"])

    def test_without_replication_an_open_transaction_prevents_it(self):
        self.source.run_script(SHOP)
        self.migrate("start", "--no-follow")
        with contextlib.closing(self.source.connect(autocommit=False)) as connection:
            connection.cursor().execute("DELETE FROM shop.tag")
            self.assertIn("uncommitted changes", self.migrate("cutover", succeeds=False)["failure"])
            connection.commit()
        self.assertIn("has newer", self.migrate("cutover", "--no-verify", succeeds=False)["failure"])

    def test_different_clocks_are_reported_if_there_are_events(self):
        self.source.run_script("CREATE DATABASE shop; CREATE EVENT shop.e ON SCHEDULE EVERY 1 DAY DO DO 1; CREATE USER late IDENTIFIED BY \"{}\";"
                               "GRANT SELECT, SHOW VIEW, TRIGGER, EVENT, RELOAD, REPLICATION CLIENT, REPLICATION SLAVE ON *.* TO late;"
                               "SET GLOBAL init_connect = 'SET timestamp = UNIX_TIMESTAMP() - 60'".format(source_servers.PASSWORD))
        self.addCleanup(self.source.run_script, "SET GLOBAL init_connect = ''; DROP USER late")
        self.assertNotIn("clock", " ".join(self.migrate("check")["warnings"]))
        self.user = "late"  # init_connect applies only to an account without SUPER.
        self.assert_reported(self.migrate("check")["warnings"], "clock is ahead of the source's")

    @slow
    def test_a_source_that_hangs_ends_it(self):
        self.source.run_script(SHOP)
        self.migrate()
        with subprocess.Popen(self.command("cutover", "--timeout", "20"), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as cutover:
            self.assertTrue(any("Waiting for the source" in line for line in cutover.stderr))
            self.source.process.send_signal(signal.SIGSTOP)
            try:
                self.assertIn("has not answered in time", cutover.communicate(timeout=120)[0])
            finally:
                self.source.process.send_signal(signal.SIGCONT)

    @slow
    def test_a_cluster_that_hangs_ends_it(self):
        self.source.run_script(SHOP)
        self.migrate()
        with contextlib.closing(self.target.connect()) as blocker:
            with subprocess.Popen(self.command("cutover", "--timeout", "20"), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as cutover:
                self.assertTrue(any("Waiting for the source" in line for line in cutover.stderr))
                blocker.cursor().execute("LOCK TABLES sixfold_migration.state WRITE")
                self.assertRegex(cutover.communicate(timeout=120)[0], "from the cluster.*has not answered in time")
        self.assertEqual(self.migrate("cutover", "--set-read-only")["phase"], "complete")

    def test_a_cascade_from_outside_the_selection_is_refused(self):
        self.source.run_script(SHOP + "CREATE DATABASE part; CREATE TABLE part.t (id INT PRIMARY KEY REFERENCES shop.item (id) ON UPDATE CASCADE)")
        self.assert_reported(self.migrate("start", "--database", "part", succeeds=False)["errors"], "cascading foreign key to table `shop`.`item`")
        self.migrate("start", "--database", "part", "--allow-outside-cascades")
        self.migrate("start", "--resync")
        self.source.query("INSERT INTO part.t VALUES (1)")
        self.migrate("cutover", "--set-read-only")
        self.assert_same_contents("part")


@slow
class SourceIsMariaDbReplica(MigrationTest):
    server_class, keyword, login = source_servers.MariaDb, "MASTER", "MASTER TO MASTER_USE_GTID = no"

    @classmethod
    def source_class(cls):
        return cls.server_class(["--log-slave-updates"])

    def change_source(self, **options):
        settings = "".join(f", {self.keyword}_{name} = {value!r}" for name, value in options.items())
        self.source.run_script(f"STOP REPLICA; CHANGE {self.login}{settings}; START REPLICA")
        eventually(lambda: self.source.query("SHOW REPLICA STATUS")[0][10:12] == ("Yes", "Yes"), 60, "both replication threads to run")

    def test_the_cutover_waits_for_its_primary(self):
        primary = self.enterContext(self.server_class(["--server-id=1"]))
        file, position = primary.query(primary.position_statement)[0][:2]
        self.change_source(HOST="127.0.0.1", PORT=primary.port, USER=self.user, PASSWORD=source_servers.PASSWORD, LOG_FILE=file, LOG_POS=position)
        primary.run_script("CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY); INSERT INTO shop.t VALUES (1)")
        eventually(lambda: self.source.query("SELECT * FROM shop.t"), 60, "the source to replicate")
        self.migrate()
        self.assertIn("whose writes would continue", self.migrate("cutover", "--set-read-only", succeeds=False)["failure"])
        self.source.query("STOP REPLICA SQL_THREAD")
        primary.query("INSERT INTO shop.t VALUES (2)")
        self.assertIn("replication is not running", self.migrate("cutover", succeeds=False)["failure"])
        self.change_source(DELAY=3600)
        self.assertIn("has not caught up with it", self.migrate("cutover", "--timeout", "8", succeeds=False)["failure"])
        self.change_source(DELAY=0)
        self.assert_reported(self.migrate("cutover")["warnings"], f"the source is a replica of 127.0.0.1:{primary.port}")
        self.assertEqual(self.target.query("SELECT * FROM shop.t"), ((1,), (2,)))


class SourceIsMySqlReplica(SourceIsMariaDbReplica):
    server_class, keyword, login = source_servers.MySql84, "SOURCE", "REPLICATION SOURCE TO GET_SOURCE_PUBLIC_KEY = 1"
