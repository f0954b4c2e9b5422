"""Tests replication from MySQL 8.0: the formats of its log, the statements that control a replica, and every reason to stop."""
import concurrent.futures
import contextlib

from lib.cluster import eventually
from lib.replication.replicas import ReplicaTest, one_instance, run
from lib.replication.source_servers import PASSWORD, USER, MySql80

DUPLICATE_KEY, KEY_NOT_FOUND, BAD_CHECKSUM, MUST_STOP, PURGED, FATAL, TYPE_MISMATCH = 1062, 1032, 1743, 3081, 13114, 13117, 13146


class FromMySql(ReplicaTest):
    @classmethod
    def setUpClass(cls):
        cls.start_servers(MySql80(), change=one_instance, engine_version="8.0")

    def setUp(self):
        self.follow()

    def create_table(self, database):
        self.on_source(f"CREATE DATABASE {database}", f"CREATE TABLE {database}.t (id INT PRIMARY KEY, n INT)")
        self.catch_up()

    def ids(self, database):
        return [row[0] for row in self.on_replica(f"SELECT id FROM {database}.t ORDER BY id")]

    def test_every_format_of_the_log(self):
        for name, setting in (("full", "binlog_row_image = FULL"), ("minimal", "binlog_row_image = MINIMAL"),
                              ("zstd", "binlog_transaction_compression = ON"), ("text", "binlog_format = STATEMENT")):
            with self.subTest(name):
                self.follow()
                self.replicate_changes(f"format_{name}", f"SET {setting}")

    def test_json_and_partial_updates(self):
        self.on_source("CREATE DATABASE documents", "USE documents", "CREATE TABLE t (id INT PRIMARY KEY, a JSON, b JSON)",
                       "INSERT INTO t VALUES (1, JSON_ARRAY(DATE '2001-02-03', TIME '-10:00:00.5', 2.50), "
                       "JSON_OBJECT('k', REPEAT('x', 500), 'l', JSON_ARRAY(1, 2)))",
                       "SET binlog_row_value_options = PARTIAL_JSON", "UPDATE t SET b = JSON_REPLACE(b, '$.l[1]', 3)",
                       "SET binlog_row_image = MINIMAL", "UPDATE t SET b = JSON_REMOVE(b, '$.l[0]')", "CREATE TABLE copied AS SELECT * FROM t")
        self.assert_replicated("documents")

    def test_a_prepared_xa_transaction_waits_for_its_decision(self):
        self.create_table("branches")
        for name in (1, 2):
            self.on_source(f"XA START 'x{name}'", f"INSERT INTO branches.t VALUES ({name}, 0)", f"XA END 'x{name}'", f"XA PREPARE 'x{name}'")
        self.catch_up()
        self.assertEqual(self.ids("branches"), [])
        self.follow()
        self.on_source("XA ROLLBACK 'x1'", "XA COMMIT 'x2'")
        self.catch_up()
        self.assertEqual(self.ids("branches"), [2])

    def test_a_backlog_is_committed_in_groups_up_to_a_conflict(self):
        self.create_table("conflict")
        self.on_replica("STOP REPLICA SQL_THREAD", "INSERT INTO conflict.t VALUES (50, -1)")
        self.on_source(*(f"INSERT INTO conflict.t VALUES ({n}, 0)" for n in range(49)))
        before = self.source_position()
        self.on_source("INSERT INTO conflict.t VALUES (49, 0), (50, 0)")
        after = self.source_position()
        self.on_source("INSERT INTO conflict.t VALUES (51, 0)")
        eventually(lambda: self.status()["Read_Source_Log_Pos"] == self.source_position()[1])
        commits = self.counter("applier_commits")
        self.on_replica("START REPLICA")
        self.assertIn("source log {}, end_log_pos {}".format(*after), self.await_error("SQL", DUPLICATE_KEY))
        self.assertEqual((self.status()["Exec_Source_Log_Pos"], self.ids("conflict")), (before[1], [*range(49), 50]))
        self.assertLess(self.counter("applier_commits") - commits, 25)
        self.assertIn("sixfold_applier_errno", str(self.replica.api_text("GET", "/metrics")))

        self.assertEqual(self.on_replica("CALL mysql.rds_skip_repl_error()"), (("Statement in error has been skipped",),))
        self.catch_up()
        self.assertEqual(self.ids("conflict"), [*range(49), 50, 51])
        self.on_source("DELETE FROM conflict.t WHERE id = 49")
        self.await_error("SQL", KEY_NOT_FOUND)

    def test_a_different_column_type_stops_it(self):
        self.create_table("wider")
        self.on_replica("ALTER TABLE wider.t MODIFY n BIGINT, ADD extra INT DEFAULT 7")
        self.on_source("INSERT INTO wider.t VALUES (1, -2)")
        self.assertIn("from type 'int' to type 'bigint'", self.await_error("SQL", TYPE_MISMATCH))
        self.addCleanup(self.on_replica, "SET GLOBAL replica_type_conversions = ''")
        self.on_replica("SET GLOBAL replica_type_conversions = ALL_NON_LOSSY", "START REPLICA")
        self.catch_up()
        self.assertEqual(self.on_replica("SELECT * FROM wider.t"), ((1, -2, 7),))

    def test_a_lock_conflict_is_retried_and_read_only_does_not_apply(self):
        self.create_table("locked")
        self.addCleanup(self.on_replica, "SET GLOBAL innodb_lock_wait_timeout = DEFAULT, GLOBAL read_only = OFF")
        self.on_replica("STOP REPLICA", "SET GLOBAL innodb_lock_wait_timeout = 1, GLOBAL read_only = ON", "START REPLICA")
        retries = self.counter("applier_retries")
        with contextlib.closing(self.replica.connect()) as holder:
            run(holder, "BEGIN", "INSERT INTO locked.t VALUES (1, -1)")
            self.on_source("INSERT INTO locked.t VALUES (1, 1)")
            eventually(lambda: self.counter("applier_retries") > retries)
            self.on_replica("STOP REPLICA", "START REPLICA")
        self.assert_replicated("locked")

    def test_a_purged_position_stops_it(self):
        self.on_replica("STOP REPLICA")
        lost = self.status()["Relay_Source_Log_File"]
        self.on_source("CREATE DATABASE purged", "FLUSH BINARY LOGS")
        eventually(lambda: self.on_source(f"PURGE BINARY LOGS TO '{self.source_position()[0]}'", "SHOW BINARY LOGS")[0][0] != lost)
        self.on_replica("START REPLICA")
        self.assertIn(f"after log '{lost}'", self.await_error("IO", PURGED))
        self.follow("SOURCE_AUTO_POSITION = 1")
        self.assertIn("purged", self.await_error("IO", PURGED))

    def test_a_corrupt_event_stops_it_after_the_intact_transactions(self):
        self.create_table("corrupt")
        self.on_replica("STOP REPLICA")
        self.on_source("INSERT INTO corrupt.t VALUES (1, 0)", "INSERT INTO corrupt.t VALUES (2, 0x5A5A5A5A)", "INSERT INTO corrupt.t VALUES (3, 0)")
        name = self.source_position()[0]
        self.on_source("FLUSH BINARY LOGS")
        file = self.source.directory / "data" / name
        file.write_bytes(file.read_bytes().replace(b"\x02\0\0\0ZZZZ", b"\x02\0\0\0ZZZY"))
        self.on_replica("START REPLICA")
        self.assertIn(f"source log {name} at position", self.await_error("IO", BAD_CHECKSUM))
        eventually(lambda: self.status()["Relay_Log_Space"] == 0)
        self.assertEqual(self.ids("corrupt"), [1])

    def test_an_unsupported_event_stops_it(self):
        self.create_table("loaded")
        rows = self.source.directory / "rows.txt"
        rows.write_text("1\t1\n")
        self.on_source("SET GLOBAL local_infile = ON")
        with contextlib.closing(self.source.connect(local_infile=True)) as connection:
            run(connection, "SET binlog_format = STATEMENT", f"LOAD DATA LOCAL INFILE '{rows}' INTO TABLE loaded.t")
        self.assertRegex(self.await_error("IO", FATAL), r"LOAD DATA .* at position \d+")

    def test_a_statement_that_could_affect_other_rows_stops_it(self):
        self.on_source("CREATE DATABASE placed", "CREATE TABLE placed.t (id INT) PARTITION BY KEY (id) PARTITIONS 2", "INSERT INTO placed.t VALUES (200)")
        for statement in ("ALTER TABLE placed.t TRUNCATE PARTITION p1", "DELETE FROM placed.t PARTITION (p0)",
                          "ALTER TABLE placed.t ADD n INT AUTO_INCREMENT, ADD KEY (n)"):
            self.catch_up()
            self.on_source("SET binlog_format = STATEMENT, auto_increment_increment = 5", statement)
            self.assertIn(statement, self.await_error("SQL", FATAL))
            self.on_replica("CALL mysql.rds_skip_repl_error()")
        self.assertEqual(self.ids("placed"), [200])

    def test_a_merge_table(self):
        self.on_source("CREATE DATABASE merged", "USE merged", "CREATE TABLE part (id INT PRIMARY KEY) ENGINE = MyISAM",
                       "CREATE TABLE t (id INT PRIMARY KEY) ENGINE = MERGE UNION = (part) INSERT_METHOD = LAST",
                       "INSERT INTO t VALUES (1), (2)", "UPDATE t SET id = id + 10", "DELETE FROM t WHERE id = 11")
        self.assert_replicated("merged")

    def test_a_statement_keeps_its_connection_id_and_its_insert_id_to_itself(self):
        self.on_source("CREATE DATABASE context", "USE context", "CREATE TABLE t (id INT AUTO_INCREMENT KEY, n BIGINT) AUTO_INCREMENT = 100",
                       "CREATE TABLE log (id INT AUTO_INCREMENT KEY)",
                       "CREATE DEFINER = root@localhost TRIGGER logged AFTER INSERT ON t FOR EACH ROW INSERT INTO log VALUES (NULL)",
                       "SET binlog_format = STATEMENT", "INSERT INTO t (n) VALUES (CONNECTION_ID()), (0)")
        self.assert_replicated("context")

    def test_kill_stops_it_without_an_error(self):
        self.create_table("killed")
        self.on_replica("KILL {}".format(*self.on_replica("SELECT id FROM information_schema.processlist WHERE user = 'system user'")[0]))
        self.await_error("SQL", 0)

    def test_filters(self):
        for statement in ("CHANGE REPLICATION FILTER REPLICATE_DO_DB = (kept)", "SET GLOBAL sql_slave_skip_counter = 1"):
            with self.assertSqlError(3085):
                self.on_replica(statement)
        self.on_replica("STOP REPLICA", "CHANGE REPLICATION FILTER REPLICATE_IGNORE_DB = (dropped), REPLICATE_WILD_IGNORE_TABLE = ('kept.tmp%', 'mysql.%')",
                        "START REPLICA")
        self.on_source("CREATE DATABASE kept", "CREATE DATABASE dropped", "USE dropped", "CREATE USER filtered",
                       *(statement for table in ("kept.t", "kept.tmp1", "dropped.t")
                         for statement in (f"CREATE TABLE {table} (id INT)", f"INSERT INTO {table} VALUES (1)")))
        self.catch_up()
        self.assertEqual((self.on_replica("SHOW TABLES FROM kept"), self.ids("kept")), ((("t",),), [1]))
        self.assertEqual(self.on_replica("SHOW DATABASES LIKE 'dropped'") + self.on_replica("SELECT 1 FROM mysql.user WHERE user = 'filtered'"), ())
        self.assertEqual(self.status("SHOW SLAVE STATUS")["Replicate_Wild_Ignore_Table"], "kept.tmp%,mysql.%")

    def test_accounts_and_programs_arrive_and_system_tables_do_not(self):
        ignored = self.counter("applier_system_schema_events")
        self.on_source("CREATE DATABASE app", "CREATE USER app IDENTIFIED BY 'pw'", "GRANT SELECT ON app.* TO app",
                       "CREATE EVENT app.nightly ON SCHEDULE EVERY 1 DAY DO DO 1",
                       "CREATE TABLE mysql.heartbeat (id INT)", "INSERT INTO mysql.heartbeat VALUES (1)", "FLUSH PRIVILEGES")
        self.catch_up()
        self.replica.connect(user="app", password="pw", database="app").close()
        self.assertEqual(self.on_replica("SELECT status FROM information_schema.events WHERE event_schema = 'app'"), (("SLAVESIDE_DISABLED",),))
        self.assertEqual(self.counter("applier_system_schema_events") - ignored, 2)
        with contextlib.closing(self.replica.connect(user="app", password="pw")) as unprivileged:
            for statement in ("STOP REPLICA", "SHOW REPLICA STATUS", "CALL mysql.rds_stop_replication()", "SET GLOBAL gtid_purged = ''"):
                with self.subTest(statement), self.assertRaisesRegex(Exception, "denied"):
                    run(unprivileged, statement)

    def test_gtids_and_until(self):
        self.create_table("numbered")
        with self.assertSqlError(MUST_STOP):
            self.on_replica("CHANGE REPLICATION SOURCE TO SOURCE_AUTO_POSITION = 1")
        self.on_replica("CALL mysql.rds_reset_external_source()")
        executed = lambda: self.on_source("SELECT @@gtid_executed")[0][0]  # noqa: E731
        self.on_source("INSERT INTO numbered.t VALUES (1, 0)")
        self.on_replica(f"SET GLOBAL gtid_purged = '{executed()}'")
        with self.assertSqlError(1235):
            self.on_replica(f"SET gtid_next = '{executed().split(':')[0]}:999999'")
        with self.assertSqlError(3546):
            self.on_replica(f"SET GLOBAL gtid_purged = '+{executed()}'")
        self.on_source("INSERT INTO numbered.t VALUES (2, 0)")
        limit = executed()
        self.on_source("INSERT INTO numbered.t VALUES (3, 0)")
        self.on_replica(f"CALL mysql.rds_set_external_source_with_auto_position('127.0.0.1', {self.source.port}, '{USER}', \"{PASSWORD}\", 1)",
                        f"CALL mysql.rds_start_replication_until_gtid('{limit}')")
        self.await_error("SQL", 0)
        self.assertEqual((self.ids("numbered"), self.on_replica("SELECT @@gtid_executed")), ([2], ((limit,),)))
        self.assertEqual(self.on_replica(f"SELECT WAIT_FOR_EXECUTED_GTID_SET('{executed()}', 0.05)"), ((1,),))
        self.on_replica("CALL mysql.rds_start_replication()")
        self.assertEqual(self.on_replica(f"SELECT WAIT_FOR_EXECUTED_GTID_SET('{executed()}', 30)"), ((0,),))
        file, offset = self.source_position()
        self.assertEqual(self.on_replica(f"SELECT SOURCE_POS_WAIT('{file}', {offset}, 30) >= 0, SOURCE_POS_WAIT('{file}', {offset + 1}, 0.05)"), ((1, -1),))
        self.assertNotIn("gtid_executed", self.replica.ctl("status").stdout)  # It is not a parameter that awaits a restart.
        self.assertEqual(self.on_replica("STOP REPLICA", "RESET MASTER", "SELECT @@gtid_executed"), (("",),))

    def test_a_delay_and_a_stop_position(self):
        self.create_table("late")
        self.on_replica("STOP REPLICA", "CALL mysql.rds_set_source_delay(3600)", "START REPLICA")
        self.on_source("INSERT INTO late.t VALUES (1, 0)")
        file, offset = self.source_position()
        self.on_source("INSERT INTO late.t VALUES (2, 0)")
        self.assertGreater(eventually(lambda: self.status()["SQL_Remaining_Delay"]), 3000)
        self.assertEqual(self.ids("late"), [])
        self.on_replica("STOP REPLICA", "CHANGE MASTER TO MASTER_DELAY = 0", f"START SLAVE UNTIL MASTER_LOG_FILE = '{file}', MASTER_LOG_POS = {offset}")
        self.await_error("SQL", 0)
        self.assertEqual(self.ids("late"), [1])

    def test_a_temporary_table_hides_a_table_only_from_its_own_connection(self):
        self.create_table("hidden")
        with contextlib.closing(self.source.connect(database="hidden")) as connection:
            run(connection, "SET binlog_format = STATEMENT", "CREATE TEMPORARY TABLE t (id INT, n INT)", "INSERT INTO t VALUES (1, 0)")
            self.on_source("SET binlog_format = STATEMENT", "INSERT INTO hidden.t VALUES (2, 0)")
        self.assert_replicated("hidden")

    def test_the_password_is_never_shown(self):
        self.addCleanup(self.on_replica, "SET GLOBAL general_log = OFF")
        self.on_replica("STOP REPLICA", "SET GLOBAL general_log = ON")
        call = "CALL mysql.rds_set_external_master('127.0.0.1', {} + SLEEP(1), 'nobody', CONCAT('hu', 'sh-1'), 'binlog.000001', 4, 0)"
        with concurrent.futures.ThreadPoolExecutor() as pool:
            calling = pool.submit(self.on_replica, call.format(self.source.port), "CHANGE MASTER TO MASTER_PASSWORD = 'hush-1'", "START SLAVE",
                                  "SELECT * FROM performance_schema.events_statements_history")
            shown = eventually(lambda: [row[7] for row in self.on_replica("SHOW FULL PROCESSLIST") if "nobody" in (row[7] or "")])
            history = calling.result()
        self.assertIn("nobody", str(history))
        eventually(lambda: self.status()["Last_IO_Errno"] == 1045)
        shown += [self.status(), self.on_replica("SELECT * FROM performance_schema.events_statements_summary_by_digest"),
                  history, *(log.read_text(errors="replace") for log in self.replica.directory.glob("var/**/*.log"))]
        self.assertNotIn("sh-1", str(shown))
