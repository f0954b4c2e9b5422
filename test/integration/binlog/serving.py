"""Tests the files of the binary log, the dump commands, and turning the log on and off."""
import contextlib
import re

import pymysql

from lib.replication.binlog import (FATAL_ERROR_READING_BINLOG, FORMAT, GTID, HEARTBEAT, PREVIOUS_GTIDS, QUERY, ROTATE, TABLE_MAP, WRITE_ROWS,
                                    XID, BinlogTest, dump, enable_binlog, gtid_numbers, position_of, read_events, run, start_dump)
from lib.cluster import Cluster, eventually

UTC_TIME = "SELECT DATE_FORMAT(UTC_TIMESTAMP(6), '%Y-%m-%dT%H:%i:%s.%fZ')"
TRANSACTION = [GTID, QUERY, TABLE_MAP, WRITE_ROWS, XID]


class Serving(BinlogTest):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(Cluster(cls.build, change=enable_binlog))
        cls.server.query("CREATE DATABASE d")
        cls.server.query("CREATE TABLE d.t (b LONGBLOB)")

    def setUp(self):
        self.sql = self.enterContext(self.server.connect(timeout_s=60))
        run(self.sql, "FLUSH BINARY LOGS")
        self.file, self.position, _, _, self.gtids = run(self.sql, "SHOW BINARY LOG STATUS")[0]

    def follower(self):
        connection = self.server.connect(timeout_s=60)
        self.addCleanup(lambda: connection.open and connection._force_close())
        run(connection, "SET @source_heartbeat_period = 20000000")
        start_dump(connection, self.file, self.position, follow=True)
        return connection

    def dump_threads(self):
        return [row[0] for row in run(self.sql, "SHOW PROCESSLIST") if row[4] == "Binlog Dump"]

    def test_positions_sizes_and_listings_agree(self):
        run(self.sql, "INSERT INTO d.t VALUES ('a')", "FLUSH LOGS")
        events = dump(self.server.connect("db-2"), self.file)
        self.assertEqual([event.type for event in events], [ROTATE, FORMAT, PREVIOUS_GTIDS, *TRANSACTION, ROTATE, ROTATE, FORMAT, PREVIOUS_GTIDS])
        in_file, position = events[1:9], 4
        for event in in_file:
            position += len(event.raw)
            self.assertEqual(event.end_position, position)
        self.assertIn((self.file, position, "No"), run(self.sql, "SHOW BINARY LOGS"))
        listed = run(self.sql, f"SHOW BINLOG EVENTS IN '{self.file}'")
        self.assertEqual([row[4] for row in listed], [event.end_position for event in in_file])
        self.assertRegex(listed[4][5], r"^table_id: \d+ \(d\.t\)$")
        self.assertEqual(run(self.sql, f"SHOW BINLOG EVENTS IN '{self.file}' FROM {listed[3][1]} LIMIT 1, 2"), listed[4:6])
        self.assertEqual(dump(self.server.connect(), self.file, listed[5][1])[2:], events[6:])

    def test_a_listing_has_the_last_commit_while_an_az_lags(self):
        with self.server.stalled(self.server.instance(self.server.writer())["az"]):
            run(self.sql, "INSERT INTO d.t VALUES ('a')")
            self.assertEqual(run(self.sql, f"SHOW BINLOG EVENTS IN '{self.file}'")[-1][2], "Xid")

    def test_a_dump_by_gtid_leaves_out_what_the_client_has(self):
        run(self.sql, "INSERT INTO d.t VALUES ('a')", "INSERT INTO d.t VALUES ('b')", "INSERT INTO d.t VALUES ('c')")
        last = int(re.split("[-:]", self.gtids)[-1])
        events = dump(self.server.connect(), gtids=f"{self.gtids}:{last + 2}")
        self.assertEqual(gtid_numbers(events), [last + 1, last + 3])
        self.assertEqual([event.type for event in events[3:]], [*TRANSACTION, HEARTBEAT, *TRANSACTION])

    def test_impossible_positions_are_refused(self):
        for request, text in (({"file": "other.000001"}, "Could not find first log file"), ({"file": self.file, "position": 5}, "No event starts"),
                              ({"file": self.file, "position": 10 ** 6}, "position > file size"), ({"gtids": f"{self.gtids}:99999"}, "more GTIDs")):
            with self.subTest(request), self.assertSqlError(FATAL_ERROR_READING_BINLOG, text):
                dump(self.server.connect(), **request)
        for command in (0x12, 0x15, 0x1e):
            with self.subTest(command), self.assertSqlError(1835):
                self.sql._execute_command(command, b"\xff" * 5)
                self.sql._read_packet()

    def test_the_log_needs_privileges(self):
        run(self.sql, "CREATE USER plain")
        with self.assertSqlError(1227, "REPLICATION SLAVE"):
            dump(self.server.connect(user="plain", password=""))
        with self.server.connect(user="plain", password="") as plain:
            for statement in ("PURGE BINARY LOGS BEFORE NOW()", "SET sql_log_bin = 0", "CALL mysql.rds_set_configuration('binlog retention hours', 1)"):
                with self.subTest(statement), self.assertRaisesRegex(pymysql.Error, "denied"):
                    run(plain, statement)

    def test_purged_files_give_error_1236(self):
        run(self.sql, "INSERT INTO d.t VALUES (REPEAT('a', 200000))", "FLUSH BINARY LOGS")
        current = position_of(self.sql)[0]
        run(self.sql, "PURGE BINARY LOGS BEFORE NOW() - INTERVAL 1 HOUR", f"PURGE BINARY LOGS TO '{self.file}'")
        self.assertEqual([row[0] for row in run(self.sql, "SHOW BINARY LOGS")], [self.file, current])
        run(self.sql, "PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 HOUR")
        self.assertEqual([row[0] for row in run(self.sql, "SHOW BINARY LOGS")], [current])
        with self.assertSqlError(FATAL_ERROR_READING_BINLOG, "purged required binary logs"):
            dump(self.server.connect(), gtids=self.gtids)
        with self.assertSqlError(FATAL_ERROR_READING_BINLOG):
            dump(self.server.connect(), self.file)
        with self.assertSqlError(1373):
            run(self.sql, f"PURGE BINARY LOGS TO '{self.file}'")

    def test_retention_is_configured_as_in_aurora(self):
        def retention():
            with self.server.connect("db-2") as reader:
                return run(reader, "CALL mysql.rds_show_configuration")[0][:2]
        run(self.sql, "CALL mysql.rds_set_configuration('binlog retention hours', 48)")
        eventually(lambda: retention() == ("binlog retention hours", "48"))
        self.assertEqual(run(self.sql, "SELECT @@binlog_expire_logs_seconds"), ((48 * 3600,),))
        for arguments in ("'binlog retention hours', 0", "'binlog retention hours', 2161", "'other', 1"):
            with self.subTest(arguments), self.assertSqlError(1644):
                run(self.sql, f"CALL mysql.rds_set_configuration({arguments})")
        run(self.sql, "SET GLOBAL binlog_expire_logs_seconds = 1")
        eventually(lambda: [row[0] for row in run(self.sql, "SHOW BINARY LOGS")] == [self.file], 40, "the purge")
        run(self.sql, "CALL mysql.rds_set_configuration('binlog retention hours', NULL)")
        eventually(lambda: retention() == ("binlog retention hours", None))
        self.assertEqual(run(self.sql, "SELECT @@binlog_expire_logs_seconds"), ((24 * 3600,),))

    def test_a_follower_gets_heartbeats_and_new_events_until_it_is_killed(self):
        follower = self.follower()
        events = read_events(follower)
        self.assertEqual([next(events).type for _ in range(3)], [ROTATE, FORMAT, HEARTBEAT])
        self.assertRegex(self.server.api_text("GET", "/metrics")[1], r'sixfold_binlog_clients\{[^}]*db-1[^}]*\} 1\n')
        run(self.sql, "INSERT INTO d.t VALUES ('a')")
        self.assertEqual(next(event for event in events if event.type == XID).end_position, position_of(self.sql)[1])
        run(self.sql, f"KILL {follower.thread_id()}")
        with contextlib.suppress(pymysql.OperationalError):
            list(events)
        eventually(lambda: not self.dump_threads())

    def test_a_client_that_does_not_read_delays_nobody_and_times_out(self):
        run(self.sql, "SET GLOBAL net_write_timeout = 1")
        self.addCleanup(self.server.query, "SET GLOBAL net_write_timeout = DEFAULT")
        self.follower()
        eventually(self.dump_threads)
        run(self.sql, *["INSERT INTO d.t VALUES (REPEAT('a', 1000000))"] * 12)
        eventually(lambda: not self.dump_threads(), what="the timeout")

    def test_a_reader_refuses_what_only_the_writer_can_do(self):
        with self.server.connect("db-2") as reader:
            with self.assertSqlError(1290):
                run(reader, "FLUSH BINARY LOGS")
            with self.assertSqlError(1235, "connect to the writer"):
                run(reader, "FLUSH LOGS", "FLUSH TABLES WITH READ LOCK", "SHOW BINARY LOG STATUS")


class Lifecycle(BinlogTest):
    def switch(self, cluster, value):
        self.assertIn("restart", cluster.ctl("parameter", "set", f"binlog_format={value}").stdout)
        cluster.ctl("failover", "--drain-timeout", "0")
        cluster.wait()

    def test_the_log_across_promotions(self):
        with self.cluster(settings={"backtrack_window_s": 3600}) as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT)")
            with self.assertSqlError(FATAL_ERROR_READING_BINLOG, "not open"):
                dump(cluster.connect())
            self.switch(cluster, "ROW")
            identity = cluster.query("SELECT @@log_bin, @@server_uuid, @@server_id")
            self.assertEqual(identity[0][0], 1)
            now = cluster.query(UTC_TIME)[0][0]
            self.assertIn("binary log is on", cluster.ctl("backtrack", "start", "--to", now, "--yes", check=False).stderr)

            with cluster.connect() as connection:
                run(connection, "XA START 'x'", "INSERT INTO d.t VALUES (1)", "XA END 'x'", "XA PREPARE 'x'")
            cluster.kill(cluster.writer())
            eventually(lambda: cluster.query("XA COMMIT 'x'") == (), 30)
            cluster.wait()
            self.assertEqual([event.type for event in dump(cluster.connect())[3:]], TRANSACTION)
            for instance in ("db-1", "db-2", "db-3"):
                self.assertEqual(cluster.query("SELECT @@log_bin, @@server_uuid, @@server_id", instance), identity)
            gtids = cluster.query("SHOW BINARY LOG STATUS")[0][4]
            self.assertEqual(gtids, f"{identity[0][1]}:1")

            self.switch(cluster, "OFF")
            with self.assertSqlError(1381):
                cluster.query("SHOW BINARY LOGS")
            cluster.query("RESET BINARY LOGS AND GTIDS")
            self.assertEqual(cluster.query("SELECT @@gtid_executed, @@gtid_purged"), (("", ""),))
            self.switch(cluster, "ROW")
            self.assertEqual([row[0] for row in cluster.query("SHOW BINARY LOGS")], ["mysql-bin-changelog.000002"])
            with self.assertSqlError(FATAL_ERROR_READING_BINLOG, "purged required binary logs"):
                dump(cluster.connect(), gtids=gtids)

    def test_a_backtrack_never_makes_the_log_repeat_a_gtid(self):
        with self.cluster(settings={"backtrack_window_s": 3600}) as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT)")
            times = [cluster.query(UTC_TIME)[0][0]]
            self.switch(cluster, "ROW")
            cluster.query("INSERT INTO d.t VALUES (1)")
            times.append(cluster.query(UTC_TIME)[0][0])
            cluster.query("DELETE FROM d.t")
            used_uuids = set()
            # The second time has the files of the log, and the first precedes them.
            for time, pending in ((times[1], True), (times[1], False), (times[0], True)):
                file, _, _, _, gtids = cluster.query("SHOW BINARY LOG STATUS")[0]
                used_uuids.add(cluster.query("SELECT @@server_uuid"))
                self.switch(cluster, "OFF")
                if pending:
                    cluster.ctl("parameter", "set", "binlog_format=ROW")
                cluster.ctl("backtrack", "start", "--to", time, "--yes")
                cluster.wait()
                if not pending:
                    self.switch(cluster, "ROW")
                cluster.query("INSERT INTO d.t VALUES (2)")
                self.assertNotIn(cluster.query("SELECT @@server_uuid"), used_uuids)
                self.assertGreater(cluster.query("SHOW BINARY LOGS")[0][0], file)
                with self.assertSqlError(FATAL_ERROR_READING_BINLOG, "purged required binary logs"):
                    dump(cluster.connect(), gtids=gtids)
