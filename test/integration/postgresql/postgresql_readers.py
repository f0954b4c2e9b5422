"""Tests the readers of a PostgreSQL cluster: what they show, how they follow the writer, and how they recover."""
import concurrent.futures
import contextlib
import itertools
import os
import pathlib
import shutil
import signal
import threading
import time

from lib.cluster import eventually
from lib.postgresql.bank import WRONG_BALANCES, Bank
from lib.postgresql.clusters import PostgresqlCluster, PostgresqlTest, descendants_of, dump_of, psycopg2, query, run_client
from lib.runtime_clusters import address_of
from lib.test_case import sanitize, slow

WHO = "SELECT aurora_db_instance_identifier()"
INDEXES = {"gin (a)": "a @> '{3}'", "gist (p)": "p <@ box '(0,0),(.5,.5)'", "spgist (t)": "t < '8'", "hash (n)": "n = 7", "brin (id)": "id > 900",
           "btree (n, t)": "n < 20"}
MIX = ("CREATE TABLE mix (id serial, a int[], p point, t text, n int)", *(f"CREATE INDEX ON mix USING {index}" for index in INDEXES))
CHURN = ("INSERT INTO mix (a, p, t, n) SELECT ARRAY[g % 50, g % 7], point(random(), random()), md5(random()::text), g % 100 FROM generate_series(1, 600) g",
         "DELETE FROM mix WHERE random() < 0.2 OR id > (SELECT max(id) - 200 FROM mix)", "VACUUM mix", "BEGIN; CREATE TABLE gone AS TABLE mix; ROLLBACK",
         "DROP TABLE IF EXISTS copied; CREATE TABLE copied AS TABLE mix; CREATE INDEX ON copied USING gist (p)", "VACUUM FREEZE accounts", "CHECKPOINT")
# These tables are rewritten so rarely that a reader finds them in its snapshot, not in its overlay.
ARCHIVES = [f"archive_{number}" for number in range(40)]
EVICT = """COPY (SELECT WHERE false) TO PROGRAM $$/usr/bin/python3 -S -c '
import contextlib, os
for entry in os.scandir("base/5"):
    with contextlib.suppress(FileNotFoundError), open(entry) as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)'$$"""
# Its buffers and the kernel's cache must not hide the files from a reader.
TINY_BUFFERS = {"shared_buffers": "512kB", "autovacuum": "off"}


def with_parameters(parameters):
    return lambda config: config.update(parameters=parameters)


@sanitize
class Readers(PostgresqlTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server = cls.enterClassContext(PostgresqlCluster(cls.build, instances=3, change=with_parameters({"wal_level": "logical"})))

    def setUp(self):
        self.server.wait()
        for reader in self.server.readers():
            self.server.await_replay(reader)
        self.reader = self.server.readers()[0]

    def test_the_endpoints_lead_to_the_readers(self):
        with contextlib.ExitStack() as stack:
            cursors = [stack.enter_context(contextlib.closing(self.server.connect("main-ro"))).cursor() for _ in range(4)]
            self.assertEqual({cursor.execute(WHO) or cursor.fetchone()[0] for cursor in cursors}, set(self.server.readers()))
            self.assertRaises(psycopg2.errors.ReadOnlySqlTransaction, cursors[0].execute, "CREATE TABLE t ()")
        self.assertEqual(self.server.query(WHO, endpoint="custom"), [("db-3",)])

    def test_a_cancel_request_reaches_the_right_reader(self):
        with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor() as executor:
            connections = [stack.enter_context(contextlib.closing(self.server.connect("main-ro"))) for _ in range(4)]
            sleeps = [executor.submit(each.cursor().execute, "SELECT pg_sleep(60)") for each in connections]
            count = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
            eventually(lambda: sum(self.server.query(count, endpoint=reader)[0][0] for reader in self.server.readers()) == 4)
            for connection, sleep in zip(connections, sleeps):
                self.assertFalse(sleep.done())
                connection.cancel()
                self.assertIsInstance(sleep.exception(20), psycopg2.errors.QueryCanceled)

    def test_the_readers_stream_over_tls_and_are_not_counted_as_clients(self):
        rows = self.server.query("SELECT application_name, ssl FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) ORDER BY 1")
        self.assertEqual(rows, [(reader, True) for reader in self.server.readers()])
        eventually(lambda: [each["sessions"] for each in self.server.status()["instances"]] == [0, 0, 0])

    def test_the_port_of_a_reader_serves_only_its_replication(self):
        [(port,)] = self.server.query("SELECT sender_port FROM pg_stat_wal_receiver", endpoint=self.reader)
        for user, replication, message in (("admin", "0", "rejects"), ("admin", "1", "rejects"), ("sixfoldadmin", "1", "password authentication failed")):
            with self.assertRaisesRegex(psycopg2.OperationalError, message):
                query(("127.0.0.1", port), user=user, replication=replication)

    def test_the_status_function_lists_the_instances(self):
        self.server.query("CREATE ROLE watcher LOGIN PASSWORD 'secret'", "CREATE DATABASE watched")
        expected = sorted((each, each == self.server.writer(), each != self.server.writer()) for each in ("db-1", "db-2", "db-3"))
        for endpoint in ("main", self.reader):
            eventually(lambda: expected == self.server.query(
                "SELECT server_id, session_id = 'MASTER_SESSION_ID', replica_lag_in_msec IS NOT NULL FROM aurora_replica_status() "
                "WHERE now() - last_update_timestamp < '1 min' ORDER BY 1", endpoint=endpoint, user="watcher", dbname="watched"))

    def test_the_functions_ignore_the_temporary_types_of_their_caller(self):
        self.server.query("CREATE ROLE intruder LOGIN PASSWORD 'secret'")
        traps = [f"CREATE DOMAIN pg_temp.{name} AS pg_catalog.{name} CHECK (false)" for name in ("json", "text", "xid")]
        self.assertEqual(self.server.query(*traps, WHO + " FROM aurora_replica_status() LIMIT 1", user="intruder"), [(self.server.writer(),)])

    def test_a_reader_cannot_be_promoted_by_a_statement(self):
        with self.assertRaisesRegex(psycopg2.Error, "not permitted"):
            self.server.query("SELECT pg_promote()", endpoint=self.reader)
        self.assertEqual(self.server.query("SELECT pg_is_in_recovery()", endpoint=self.reader), [(True,)])

    def test_a_paused_replay_is_restarted_without_the_slots_of_the_writer(self):
        self.server.query("SELECT pg_create_logical_replication_slot('s', 'pgoutput')")
        self.addCleanup(self.server.query, "SELECT pg_drop_replication_slot('s')")
        restarts = self.server.metric("standby_restarts_total", self.reader)
        with contextlib.suppress(psycopg2.OperationalError):
            self.server.query("SELECT pg_wal_replay_pause()", endpoint=self.reader)
        self.server.await_replay(self.reader)
        self.assertEqual(self.server.metric("standby_restarts_total", self.reader), restarts + 1)
        self.assertEqual(self.server.query("TABLE pg_replication_slots", endpoint=self.reader), [])

    def test_the_overlay_of_an_idle_reader_is_small(self):
        self.assert_succeeds(run_client(self.server.address(), "pgbench", "--initialize", "--scale", 2))
        self.assert_succeeds(run_client(self.server.address(), "pgbench", "--transactions", 200))
        [(size,)] = self.server.query("SELECT sum(pg_database_size(oid)) FROM pg_database")

        def is_small():
            self.server.query("CHECKPOINT")
            self.server.await_replay(self.reader)
            self.server.query("CHECKPOINT", endpoint=self.reader)
            return self.server.metric("standby_overlay_bytes", self.reader) < size / 100
        self.server.await_rebase(self.reader)
        eventually(is_small, 60 * self.server.slow, interval_s=0.5)

    def test_a_session_of_a_reader_outlives_a_failover(self):
        target = self.server.readers()[1]
        with contextlib.closing(self.server.connect(self.reader)) as connection, connection.cursor() as cursor:
            self.server.ctl("failover", "--to", target)
            self.server.query("CREATE TABLE promoted AS " + WHO)
            self.server.await_replay(self.reader)
            cursor.execute("TABLE promoted")
            self.assertEqual(cursor.fetchall(), [(target,)])

    def test_the_metrics_include_those_of_postgresql(self):
        writer = self.server.writer()
        commits = self.server.metric("Commits_total", writer)
        self.server.query(*["SELECT txid_current()"] * 50)
        eventually(lambda: self.server.metric("Commits_total", writer) >= commits + 50)
        self.assertGreater(self.server.metric("MaximumUsedTransactionIDs", writer), 50)
        self.assertEqual(self.server.metric("standby_serving", self.reader), 1)


class Recovery(PostgresqlTest):
    def test_a_reader_follows_a_writer_with_larger_settings(self):
        with self.cluster() as cluster:
            cluster.await_replay("db-2")
            cluster.query("ALTER SYSTEM SET max_locks_per_transaction = 200")
            cluster.ctl("instance", "reboot", "db-1")
            [reader] = cluster.readers()
            cluster.await_replay(reader)
            self.assertEqual(cluster.query("SHOW max_locks_per_transaction", endpoint=reader), [("200",)])

    def test_a_reader_restarts_if_its_wal_is_gone(self):
        with self.cluster(settings={"hang_after_ms": 60_000}, change=with_parameters({"wal_keep_size": 0})) as cluster:
            cluster.await_replay("db-2")
            idle = self.enterContext(contextlib.closing(cluster.connect()))
            idle.cursor().execute("CREATE TABLE early ()")  # The session keeps its segment open.
            with cluster.stalled("db-2"):  # Its standby keeps running, but cannot reconnect.
                cluster.query("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_replication", "CREATE TABLE t (id int)",
                              *["INSERT INTO t VALUES (1)", "SELECT pg_switch_wal()", "CHECKPOINT"] * 3)
            cluster.await_replay("db-2", timeout_s=30)
            self.assertEqual(cluster.query("SELECT count(*) FROM t", endpoint="db-2"), [(3,)])
            self.assertIn("the writer has removed WAL", cluster.ctl("log", "show", "compute-db-2.log").stdout)

    def test_a_lagging_reader_is_reported_and_avoided(self):
        with self.cluster(settings={"max_replica_lag_ms": 500}) as cluster:
            cluster.await_replay("db-2")
            cluster.ctl("parameter", "set", "recovery_min_apply_delay=30s")
            eventually(lambda: cluster.query("SHOW recovery_min_apply_delay", endpoint="db-2") == [("30s",)])
            cluster.query("CREATE TABLE t ()")
            eventually(lambda: "reader db-2 lags" in cluster.ctl("status", check=False).stdout)
            self.assertEqual(cluster.query(WHO, endpoint="main-ro"), [("db-1",)])
            cluster.ctl("parameter", "unset", "recovery_min_apply_delay")
            eventually(lambda: cluster.query(WHO, endpoint="main-ro") == [("db-2",)])

    def test_a_hung_replication_is_reported_although_the_writer_is_nearly_idle(self):
        with self.cluster(settings={"max_replica_lag_ms": 500}, change=with_parameters({"autovacuum": "off"})) as cluster:
            for title in (b"startup", b"walreceiver"):
                cluster.query("SELECT pg_switch_wal()")
                cluster.await_replay("db-2")
                eventually(lambda: "lags" not in cluster.ctl("status", check=False).stdout)
                [pid] = [pid for pid in descendants_of(cluster.pids()["db-2"]) if title in pathlib.Path(f"/proc/{pid}/cmdline").read_bytes()]
                os.kill(pid, signal.SIGSTOP)
                cluster.query("SELECT pg_logical_emit_message(true, '', '')")
                eventually(lambda: "reader db-2 lags" in cluster.ctl("status", check=False).stdout, 20 * cluster.slow, f"the lag of {title}")
                os.kill(pid, signal.SIGCONT)

    def test_a_reader_whose_postgresql_cannot_start_is_reported_and_avoided(self):
        with self.cluster() as cluster:
            cluster.allow_error('this reader cannot serve clients.*could not access file "missing"')
            cluster.ctl("parameter", "set", "shared_preload_libraries=missing", "--instance", "db-2")
            with concurrent.futures.ThreadPoolExecutor() as executor:
                reboot = executor.submit(cluster.ctl, "instance", "reboot", "db-2")
                eventually(lambda: 'access file "missing"' in cluster.ctl("log", "show", "compute-db-2.log").stdout)
                eventually(lambda: "PostgreSQL is not running on instance db-2" in cluster.ctl("status", check=False).stdout)
                self.assertEqual(cluster.instance("db-2")["state"], "starting")
                self.assertEqual(cluster.query(WHO, endpoint="main-ro"), [("db-1",)])
                self.assertFalse(reboot.done())
                cluster.ctl("parameter", "unset", "shared_preload_libraries", "--instance", "db-2")
                reboot.result()
            eventually(lambda: cluster.query(WHO, endpoint="main-ro") == [("db-2",)])
            eventually(lambda: cluster.instance("db-2")["pending_reboot"] == [])

    @slow
    def test_a_reboot_of_all_instances_stops_at_a_reader_that_cannot_start(self):
        with self.cluster(instances=3) as cluster:
            cluster.allow_error('this reader cannot serve clients.*could not access file "missing"')
            cluster.ctl("parameter", "set", "shared_preload_libraries=missing")
            before = cluster.pids()
            self.assertNotEqual(cluster.ctl("instance", "reboot", "--all", check=False).returncode, 0)
            self.assertEqual(sum(cluster.pids()[each] != before[each] for each in ("db-1", "db-2", "db-3")), 1)
            self.assertEqual(cluster.query(WHO), [("db-1",)])
            self.assertNotEqual(cluster.query(WHO, endpoint="main-ro"), [("db-1",)])

    def test_a_hung_reader_does_not_prevent_a_failover(self):
        with self.cluster(instances=3) as cluster:
            cluster.await_replay("db-3")
            [pid] = [pid for pid in descendants_of(cluster.pids()["db-3"]) if b"walreceiver" in pathlib.Path(f"/proc/{pid}/cmdline").read_bytes()]
            os.kill(pid, signal.SIGSTOP)
            cluster.query("CREATE TABLE t AS SELECT 1")
            cluster.ctl("failover", "--to", "db-2")
            self.assertEqual(cluster.query(WHO + " FROM t"), [("db-2",)])
            os.kill(pid, signal.SIGCONT)
            cluster.await_replay("db-3")

    def test_a_clone_has_its_own_password(self):
        read = "SELECT pg_read_file('/etc/sixfold/replication.pgpass')"
        with self.cluster() as cluster:
            cluster.ctl("cluster", "clone", clone := cluster.id + "-clone")
            of_clone = eventually(lambda: query(address_of(cluster, clone, "reader"), read))
            self.assertNotEqual(of_clone, cluster.query(read, endpoint="db-2"))

    @slow
    def test_the_password_of_the_readers_is_restored(self):
        with self.cluster() as cluster:
            cluster.await_replay("db-2")
            cluster.query("ALTER ROLE sixfoldadmin PASSWORD 'from another cluster'", "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_replication")
            cluster.await_replay("db-2")

    def test_busy_backends_add_a_reader(self):
        scaling = {"min": 1, "max": 2, "metric": "cpu", "target": 10, "scale_out_cooldown_s": 1}
        with self.cluster(change=lambda config: config.update(auto_scaling=scaling)) as cluster:
            eventually(lambda: cluster.query("SELECT count(*) FROM (SELECT generate_series(1, 2000000)) n", WHO, endpoint="main-ro") == [("scaled-1",)], 60)


class Consistency(PostgresqlTest):
    def wrong_results(self, cluster):
        """Counts the rows of the archives on the reader. Compares the balances with the transfers, and each index with its table."""
        with contextlib.closing(cluster.connect("db-2")) as connection, connection.cursor() as cursor:
            def count(statement):
                cursor.execute(statement)
                return cursor.fetchone()[0]
            cursor.execute(EVICT)
            wrong = [table for table in ARCHIVES if count(f"SELECT count(*) FROM {table}") != 1000]
            cursor.execute("SET max_parallel_workers_per_gather = 0; BEGIN ISOLATION LEVEL REPEATABLE READ")
            if count(WRONG_BALANCES) != 0 or count("SELECT count(*) FROM accounts") != 2000:
                wrong.append("the balances")
            for index, condition in INDEXES.items():
                plans = (f"SET enable_seqscan = {scan}; SET enable_bitmapscan = {not scan}; SET enable_indexscan = {not scan}" for scan in (True, False))
                if len({count(f"{plan}; SELECT count(*) FROM mix WHERE {condition}") for plan in plans}) != 1:
                    wrong.append(index)
            return wrong

    def problems_under_load(self, cluster, rebases):
        """Checks the reader while it rebases. Returns the first problems, and otherwise compares its dump with the writer's."""
        def churn():
            for statement, table in zip(itertools.cycle(CHURN), itertools.cycle(ARCHIVES)):
                if stopping.wait(0.1):
                    return
                cluster.query(statement, f"VACUUM FULL {table}")
        bank, stopping, checks = Bank(cluster.connect), threading.Event(), 0
        cluster.query(*MIX, *(f"CREATE TABLE {table} AS SELECT generate_series(1, 1000)" for table in ARCHIVES), "CHECKPOINT")
        cluster.ctl("instance", "reboot", "db-2")
        cluster.await_replay("db-2")
        with bank, concurrent.futures.ThreadPoolExecutor() as executor, contextlib.ExitStack() as stack:
            churning = executor.submit(churn)
            stack.callback(stopping.set)
            deadline = time.monotonic() + 15 * (rebases + 10) * cluster.slow  # A busy reader pauses for ten seconds between rebases.
            while True:
                self.assertLess(time.monotonic(), deadline, f"the reader has not completed {rebases} checks and rebases")
                try:
                    if wrong := self.wrong_results(cluster):
                        return wrong
                    checks += 1
                except psycopg2.Error as error:
                    # A conflict with the replay cancels a query or closes its connection. A crash is counted as a restart.
                    if error.pgcode not in (None, "40001", "40P01"):
                        return [str(error)]
                if min(checks, cluster.metric("standby_rebases_total", "db-2")) >= rebases:
                    break
        churning.result()
        cluster.await_replay("db-2")
        self.report(f"{checks} checks during {rebases} rebases")
        self.assert_succeeds(run_client(cluster.address(), "psql", "-c", "CREATE EXTENSION amcheck"))
        cluster.await_replay("db-2")
        self.assert_succeeds(run_client(cluster.address("db-2"), "pg_amcheck", "--heapallindexed"))
        return [text for text, is_wrong in (("the dump", dump_of(cluster.address("db-2")) != dump_of(cluster.address())),
                                            ("a restart", cluster.metric("standby_restarts_total", "db-2") != 0)) if is_wrong]

    def lagging_cluster(self, **parameters):
        """The delay makes each new snapshot contain pages from the reader's future."""
        return self.cluster(change=with_parameters({**TINY_BUFFERS, "recovery_min_apply_delay": "1s", **parameters}))

    def test_a_reader_shows_what_the_writer_has(self):
        with self.lagging_cluster() as cluster:
            self.assertEqual(self.problems_under_load(cluster, rebases=4), [])

    @slow
    def test_a_reader_passes_the_consistency_checks_of_postgresql(self):
        with self.lagging_cluster(wal_consistency_checking="all", wal_keep_size="512MB") as cluster:
            self.assertEqual(self.problems_under_load(cluster, rebases=25), [])

    @slow
    def test_a_wrong_rebase_is_detected(self):
        cluster = self.lagging_cluster()
        cluster.programs = shutil.copytree(cluster.programs, cluster.directory / "bin")
        shutil.copy(self.build / "canaries/wrong_rebase", cluster.programs / "sixfold-postgres")
        with cluster:
            cluster.allow_error("this reader cannot serve clients")
            problems = self.problems_under_load(cluster, rebases=25)
            self.assertNotEqual(problems, [])
            self.report(problems[0])
