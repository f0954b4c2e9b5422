"""Tests blue/green deployments on one host: the roles, the switchover in both directions, and the refusals."""
import contextlib
import os
import unittest.mock

import pymysql

from lib.backups import one_instance
from lib.cluster import eventually
from lib.replication.blue_green import READ_ONLY, Deployment, with_binary_log
from lib.runtime_clusters import address_of, ctl_json, listed, remains_of
from lib.test_case import IntegrationTest
from lib.workload import BankLoad

CONNECTION_LOST = (2006, 2013)


class BlueGreenTest(IntegrationTest):
    def start(self, change=one_instance):
        self.first = self.enterContext(self.cluster(change=lambda config: (change(config), with_binary_log(config))))
        self.first.allow_error("replication receiver: (Lost|Can't)")  # Production may stop before the standby.
        self.pair = Deployment(self.first, self.first.id)
        self.blue, self.green = self.pair.blue, self.pair.green
        self.pair.query("CREATE DATABASE load_test", "USE load_test", "CREATE TABLE probe (id INT)",
                        "CREATE TABLE t (id INT PRIMARY KEY, n INT, s VARCHAR(10))", "INSERT INTO t VALUES (1, 1, 'a')")
        return self.pair

    def session(self, cluster_id=None, address=None):
        address = address or (cluster_id and address_of(self.first, cluster_id))
        return self.enterContext(contextlib.closing(self.pair.connect(address, database="load_test"))).cursor()


class Switchover(BlueGreenTest):
    def test_a_bank_switches_over_and_back_and_loses_nothing(self):
        pair = self.start(change=lambda config: config.update(deletion_protection=True))
        addresses = {entry["name"]: entry["address"] for entry in listed(self.first)[self.blue]["endpoints"]}
        load = BankLoad(lambda: pair.connect(database="load_test"))
        load.prepare()
        with load:
            load.wait_for_progress(50)
            pair.create("--parameter", "max_connections=77")
            readers = [self.session(address=next((entry["host"], entry["port"]) for entry in listed(self.first)[side]["endpoints"]
                                                 if entry["type"] == "reader")) for side in (self.blue, self.green)]
            for verb, production, connections in (("switchover", self.green, 77), ("switch-back", self.blue, None), ("switchover", self.green, 77)):
                self.assertIn(f"cluster {production} is production", pair.ctl(verb).stdout)
                self.assertIn("already production", pair.refusal(verb))
                load.wait_for_progress(50)
                self.assertEqual(pair.writable(), [production])
                self.assertEqual(pair.query("SELECT @@max_connections = 77"), ((connections == 77,),))
        self.assertEqual(load.check(self.session().connection), [])
        eventually(lambda: load.check(self.session(self.blue).connection) == [], 30, "the same rows on the former production cluster")
        for reader in readers:
            with self.assertRaises(pymysql.OperationalError) as raised:
                reader.execute("SELECT 1")
            self.assertIn(raised.exception.args[0], CONNECTION_LOST)
        green = listed(self.first)[self.green]
        self.assertEqual({entry["name"]: entry["address"] for entry in green["endpoints"]}, addresses)
        self.assertEqual((green["deletion_protection"], green["config"]["side_effects"]), (True, True))
        self.assertRegex(self.first.api_text("GET", "/metrics")[1], r'sixfold_blue_green_info\{.*production="green"')

        self.assertIn("is production", pair.refusal("delete", "--delete-green"))
        pair.ctl("delete")
        self.assertEqual(pair.writable(), [self.blue, self.green])
        self.assertEqual([listed(self.first)[side]["config"]["side_effects"] for side in (self.blue, self.green)], [False, True])
        for cluster_id in (self.blue, self.green):
            self.assertEqual(pair.query("SHOW REPLICA STATUS", on=cluster_id), ())
            self.assertEqual(pair.query("SELECT user FROM mysql.user WHERE user LIKE 'sixfold%'", on=cluster_id), ())

    def test_an_open_transaction_cannot_commit_on_the_former_production_cluster(self):
        pair = self.start().create()
        session = self.session()
        session.execute("BEGIN")
        session.execute("UPDATE t SET n = 2")
        pair.ctl("switchover")
        with self.assertRaises(pymysql.MySQLError):
            session.execute("COMMIT")
        self.assertEqual([pair.query("SELECT n FROM load_test.t", on=side) for side in (self.blue, self.green)], [((1,),)] * 2)

    def test_it_is_abandoned_while_the_standby_lags(self):
        pair = self.start().create()
        self.first.allow_error("switchover was abandoned")
        locker = self.session(self.green)
        locker.execute("LOCK TABLES t READ")
        pair.query("UPDATE load_test.t SET n = 2")
        self.assertIn("timed out after 1 s (waiting for the standby to catch up)", pair.refusal("switchover", "--timeout", "1"))
        operation = ctl_json(self.first, "blue-green", "switchover", "change", "--no-wait")["id"]
        self.assertIn("switching over", pair.refusal("delete"))
        self.first.ctl("operation", "cancel", operation)
        self.assertEqual(pair.await_replication("running")["last_switchover"]["error"], "it was cancelled")
        self.assertEqual(pair.writable(), [self.blue])
        locker.execute("UNLOCK TABLES")
        pair.ctl("switchover")
        self.assertEqual(pair.query("SELECT n FROM load_test.t"), ((2,),))

    def test_it_is_refused_if_the_standby_would_stay_read_only(self):
        pair = self.start().create()
        for variable in ("super_read_only", "read_only"):
            pair.query(f"SET GLOBAL {variable} = ON", on=self.green)
            self.assertIn("Turn off read_only and super_read_only", pair.refusal("switchover"))
            pair.query("SET GLOBAL read_only = OFF", on=self.green)
        pair.ctl("switchover")
        self.assertEqual(pair.writable(), [self.green])

    def test_a_change_to_the_replication_account_does_not_prevent_switching_back(self):
        pair = self.start().create()
        pair.query("ALTER USER sixfold_blue_green@localhost IDENTIFIED BY 'other' ACCOUNT LOCK")
        pair.ctl("switchover")
        pair.query("INSERT INTO load_test.t (id) VALUES (2)")
        pair.await_rows("SELECT COUNT(*) FROM load_test.t", ((2,),), on=self.blue)

    def test_a_prepared_transaction_is_decided_on_production_first(self):
        pair = self.start()
        self.first.allow_error("switchover was abandoned")
        pair.query("SET sql_log_bin = 0", "XA START 'unlogged'", "UPDATE load_test.t SET n = 4", "XA END 'unlogged'", "XA PREPARE 'unlogged'")
        self.assertIn("XA RECOVER", pair.refusal("create"))
        pair.query("XA COMMIT 'unlogged'")
        pair.create().query("XA START 'x'", "UPDATE load_test.t SET n = n + 1", "XA END 'x'", "XA PREPARE 'x'")
        self.assertIn("XA RECOVER", pair.refusal("switchover", "--timeout", "1"))
        pair.query("XA COMMIT 'x'")
        pair.ctl("switchover")
        self.assertEqual(pair.query("SELECT n FROM load_test.t"), ((5,),))

    def test_events_run_on_production_only_and_once(self):
        pair = self.start()
        pair.query("SET PERSIST event_scheduler = ON")
        pair.create()
        self.first.ctl("cluster", "modify", self.green, "--side-effects")
        pair.query("USE load_test", "CREATE EVENT once ON SCHEDULE AT NOW() ON COMPLETION PRESERVE DO UPDATE t SET n = n + 1",
                   "CREATE EVENT tick ON SCHEDULE EVERY 1 SECOND DO INSERT INTO probe VALUES (@@server_id)")
        pair.await_rows("SELECT n FROM load_test.t", ((2,),), on=self.green)
        pair.ctl("switchover")
        pair.await_rows("SELECT COUNT(*) > 1 FROM load_test.probe WHERE id = @@server_id", ((1,),), on=self.green)
        self.assertEqual(pair.query("SELECT n FROM load_test.t"), ((2,),))


class Standby(BlueGreenTest):
    def test_it_accepts_schema_changes_and_refuses_all_changes_of_rows(self):
        pair = self.start()
        pair.query("CREATE PROCEDURE load_test.p() BEGIN CREATE INDEX i ON t (s); DELETE FROM t; END")
        pair.create()
        green = self.session(self.green)
        green.execute("SET GLOBAL read_only = OFF")
        self.assertEqual([pair.query("SELECT @@read_only", on=side) for side in (self.blue, self.green)], [((0,),), ((1,),)])
        eventually(lambda: "read-only standby" in self.first.ctl("--cluster", self.green, "status").stdout, what="the role in the health report")
        for sql in ("INSERT INTO t VALUES (2, 2, 'b')", "DELETE FROM t", "TRUNCATE t", "DROP TABLE t", "DROP DATABASE load_test", "CALL p()",
                    "CREATE TABLE u SELECT * FROM t", "RENAME TABLE t TO u", "ALTER TABLE t DROP COLUMN s", "ALTER TABLE t ENGINE = BLACKHOLE",
                    "ALTER TABLE t MODIFY n TINYINT", "ALTER TABLE t CHANGE s r CHAR(10)", "ALTER TABLE t CONVERT TO CHARACTER SET ascii",
                    "RESET REPLICA ALL", "CHANGE REPLICATION FILTER REPLICATE_DO_DB = (x)", "CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'x'"):
            with self.subTest(sql), self.assertSqlError(READ_ONLY):
                green.execute(sql)
        green.execute("CREATE INDEX by_n ON t (n)")
        with self.assertSqlError(READ_ONLY, "--read-only option so it cannot execute this statement. This cluster is the standby"):
            green.execute("DELETE FROM t")
        self.assertEqual(pair.show()["schema_differences"], {"blocking": [], "irreversible": []})
        pair.query("CREATE TABLE mysql.heartbeat (id INT PRIMARY KEY) SELECT 7 AS id")
        pair.await_rows("SELECT id FROM mysql.heartbeat", ((7,),), on=self.green)
        pair.query("INSERT INTO load_test.t VALUES (2, 2, 'b')", "CREATE USER app")
        pair.await_rows("SELECT COUNT(*) FROM load_test.t FORCE INDEX (by_n) JOIN mysql.user ON user = 'app'", ((2,),), on=self.green)
        pair.ctl("switchover")
        pair.query("INSERT INTO load_test.t VALUES (3, 3, 'c')")
        pair.ctl("switch-back")
        self.assertEqual(pair.query("SELECT COUNT(*) FROM load_test.t"), ((3,),))
        self.assertEqual(pair.query("SHOW INDEX FROM load_test.t WHERE key_name = 'by_n'"), ())

    def test_a_change_that_prevents_switching_back_is_named_beforehand(self):
        pair = self.start().create()
        self.first.allow_error("replication applier")
        pair.query("ALTER TABLE load_test.t ADD note TEXT, MODIFY s VARCHAR(20)", on=self.green)
        pair.query("INSERT INTO load_test.t VALUES (2, 2, 'b')")
        self.assertIn("the column note only on the standby", pair.ctl("show").stdout)
        self.assertRegex(pair.refusal("switchover"), "switching back might not be possible.*note.*varchar.*--allow-irreversible")
        pair.ctl("switchover", "--allow-irreversible")
        pair.query("INSERT INTO load_test.t VALUES (3, 3, 'c', 'new')")
        self.assertIn("columns", pair.await_replication("stopped")["problem"])
        self.assertIn("replication has stopped", pair.refusal("switch-back", "--allow-irreversible"))
        self.assertIn("has stopped replicating", self.first.ctl("--cluster", self.green, "event", "list").stdout)
        with self.assertSqlError(READ_ONLY, "sql_replica_skip_counter"):
            pair.query("CALL mysql.rds_skip_repl_error()", on=self.blue)
        self.assertEqual(pair.writable(), [self.green])

        pair.query("ALTER TABLE load_test.t ADD note TEXT, MODIFY s VARCHAR(20)", "SET GLOBAL sql_replica_skip_counter = 0", "START REPLICA", on=self.blue)
        pair.ctl("switch-back")
        self.assertEqual(pair.query("SELECT id, note FROM load_test.t"), ((1, None), (2, None), (3, "new")))

    def test_it_refuses_changes_after_which_replicated_statements_would_affect_other_rows(self):
        pair = self.start()
        pair.query("USE load_test", "CREATE TABLE child (id INT PRIMARY KEY, CONSTRAINT k FOREIGN KEY (id) REFERENCES t (id) ON DELETE CASCADE)",
                   "CREATE TABLE log (id INT PRIMARY KEY) PARTITION BY RANGE (id) (PARTITION p0 VALUES LESS THAN (10), PARTITION p1 VALUES LESS THAN (99))")
        pair.create()
        green = self.session(self.green)
        for sql in ("child DROP FOREIGN KEY k", "probe ADD FOREIGN KEY (id) REFERENCES t (id) ON UPDATE SET NULL", "log REMOVE PARTITIONING",
                    "log REORGANIZE PARTITION p0, p1 INTO (PARTITION p0 VALUES LESS THAN (20), PARTITION p1 VALUES LESS THAN (99))"):
            with self.subTest(sql), self.assertSqlError(READ_ONLY, "standby"):
                green.execute("ALTER TABLE " + sql)
        for sql in ("ALTER TABLE log ADD INDEX i (id)", "ALTER TABLE probe PARTITION BY HASH (id) PARTITIONS 2", "CREATE TABLE scratch (id INT)"):
            green.execute(sql)
        pair.query("DROP TABLE IF EXISTS load_test.scratch")
        expected = {"blocking": [], "irreversible": ["the partitions of table `load_test`.`probe` differ"]}
        eventually(lambda: pair.show()["schema_differences"] == expected, what="the replicated DROP TABLE")

    def test_text_is_converted_to_utf8mb4(self):
        pair = self.start()
        pair.query("CREATE TABLE load_test.names (k VARCHAR(3) PRIMARY KEY, c CHAR(3), t TEXT) CHARACTER SET latin1")
        pair.create().query("ALTER TABLE load_test.names CONVERT TO CHARACTER SET utf8mb4", on=self.green)
        pair.query("USE load_test", "INSERT INTO names VALUES ('ééé', 'ü', '€'), ('ñ', '', '')", "UPDATE names SET c = 'ßßß'",
                   "DELETE FROM names WHERE k = 'ñ'")
        pair.ctl("switchover", "--allow-irreversible")
        self.assertEqual(pair.query("SELECT k, c, t, HEX(t) FROM load_test.names"), (("ééé", "ßßß", "€", "E282AC"),))

    def test_a_later_program_that_its_version_cannot_run_prevents_the_switchover(self):
        pair = self.start(lambda config: (one_instance(config), config.update(engine_version="8.0"))).create("--engine-version", "8.4")
        pair.query("CREATE PROCEDURE load_test.days() SELECT @@expire_logs_days")
        eventually(lambda: pair.show()["schema_differences"]["blocking"], what="the replicated procedure")
        self.assertIn("procedure load_test.days", pair.refusal("switchover", "--allow-irreversible"))
        pair.query("DROP PROCEDURE load_test.days", on=self.green)
        pair.ctl("switchover")

    def test_a_moved_column_prevents_the_switchover(self):
        pair = self.start().create()
        self.first.allow_error("replication applier")
        pair.query("ALTER TABLE load_test.t ADD m INT AFTER id", on=self.green)
        self.assertIn("column n of table `load_test`.`t`", pair.refusal("switchover", "--allow-irreversible"))
        pair.query("UPDATE load_test.t SET n = 2")
        pair.await_replication("stopped")
        self.assertEqual(pair.query("SELECT m, n FROM load_test.t", on=self.green), ((None, 1),))

    def test_its_rows_can_be_compared_and_its_clone_is_writable(self):
        pair = self.start().create()
        self.enterContext(unittest.mock.patch.dict(os.environ, MYSQL_PWD="secret"))
        source = "mysql://admin@{}:{}".format(*pair.address)
        self.assertIn("equals its source", self.first.ctl("--cluster", self.green, "replica", "verify", "--from", source).stdout)
        self.first.ctl("--cluster", self.green, "cluster", "clone", self.blue + "-c")
        pair.query("DELETE FROM load_test.t", on=self.blue + "-c")
        self.assertEqual(pair.query("SELECT id FROM load_test.t", on=self.green), ((1,),))


class Requests(BlueGreenTest):
    def test_changes_that_would_not_be_replicated_are_refused(self):
        pair = self.start().create()
        session = self.session()
        session.execute("SET sql_log_bin = 0")
        self.assertIn("blue/green", session.connection.show_warnings()[0][2])
        with self.assertSqlError(READ_ONLY, "sql_log_bin = 0"):
            session.execute("DELETE FROM t")
        self.assertIn("blue/green deployment", self.first.api("PUT", "/v1/master_password", {"password": "another secret"})[1]["error"])
        self.assertIn("ALTER USER", self.first.api("PUT", f"/v1/clusters/{self.blue}", {"config": {"master_password": "another secret"}})[1]["error"])
        for arguments in (("cluster", "delete", self.green, "--skip-final-snapshot"), ("cluster", "rename", self.blue, "other"),
                          ("cluster", "swap-endpoints", self.blue, self.green), ("--cluster", self.green, "global", "create", "world"),
                          ("cluster", "modify", self.green, "--engine-mode", "multimaster"),
                          ("blue-green", "create", "second"), ("--cluster", self.green, "blue-green", "create", "second")):
            self.assertIn("blue/green deployment", self.first.ctl(*arguments, check=False).stderr, arguments)
        pair.ctl("delete", "--delete-green")
        self.assertEqual((list(listed(self.first)), remains_of(self.first.directory, self.green)), ([self.blue], []))
        session.execute("DELETE FROM t")
        pair.create().await_rows("SELECT id FROM load_test.t", (), on=self.green)

    def test_the_binary_log_stays_on_until_the_deployment_is_deleted(self):
        def restart_writer(cluster_id):
            self.first.ctl("--cluster", cluster_id, "instance", "reboot", "db-1")
            self.first.ctl("--cluster", cluster_id, "wait")

        pair = self.start().create()
        for cluster_id in (self.blue, self.green):
            self.first.ctl("--cluster", cluster_id, "parameter", "set", "binlog_format=OFF")
            restart_writer(cluster_id)
            self.assertEqual(pair.query("SELECT @@log_bin", on=cluster_id), ((1,),))
        for verb, row in (("switchover", 2), ("switch-back", 3)):
            pair.query(f"INSERT INTO load_test.t (id) VALUES ({row})")
            pair.ctl(verb)
        self.assertEqual(pair.query("SELECT id FROM load_test.t ORDER BY id"), ((1,), (2,), (3,)))
        pair.ctl("delete")
        restart_writer(self.blue)
        self.assertEqual(pair.query("SELECT @@log_bin"), ((0,),))

    def test_a_creation_that_fails_leaves_nothing(self):
        pair = self.start()
        self.first.allow_error("blue-green-create")
        self.assertIn("no_such_variable", pair.refusal("create", "--parameter", "no_such_variable=1"))
        self.assertIn("already exists", pair.refusal("create", "--green-id", self.blue))
        self.assertEqual((list(listed(self.first)), ctl_json(self.first, "blue-green", "list")["deployments"]), ([self.blue], []))
        pair.query("SET sql_log_bin = 0", "DELETE FROM load_test.t")
        pair.query("CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1'")
        self.assertIn("RESET REPLICA ALL", pair.refusal("create"))
        self.first.ctl("cluster", "clone", self.blue + "-c", "--parameter", "binlog_format=OFF")
        pair.query("RESET REPLICA ALL", on=self.blue + "-c")
        self.assertIn("binlog_format=ROW", Deployment(self.first, self.blue + "-c").refusal("create"))
