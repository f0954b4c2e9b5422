"""Tests that each transaction of the source is applied once, whatever happens to the cluster's processes."""
import contextlib
import datetime
import itertools
import signal
import subprocess
import threading

from lib.cluster import Failure, eventually
from lib.replication.replicas import ReplicaTest, run
from lib.runtime_clusters import address_of, query_at
from lib.replication.source_servers import MariaDb, MySql80
from lib.test_case import slow


def unrepeatable_changes(database):
    """Yields statements of which a repeated or missing one either changes the result or fails."""
    yield from (f"CREATE DATABASE {database}", f"USE {database}", "CREATE TABLE ledger (n INT)", "CREATE TABLE renamed_0 (n INT)")
    for n in itertools.count():
        yield from (f"INSERT INTO ledger (n) VALUES ({n * 10 + i})" for i in range(10))
        yield f"RENAME TABLE renamed_{n} TO renamed_{n + 1}"
        yield f"CREATE TABLE copied AS SELECT {n} AS n"
        yield f"INSERT INTO renamed_{n + 1} SELECT n FROM copied"
        yield "DROP TABLE copied"
        yield "ALTER TABLE ledger DROP INDEX by_n" if n % 2 else "ALTER TABLE ledger ADD INDEX by_n (n)"


class CrashTest(ReplicaTest):
    @contextlib.contextmanager
    def load(self, database):
        stop = threading.Event()

        def write():
            with contextlib.closing(self.source.connect()) as connection:
                for statement in itertools.takewhile(lambda _: not stop.wait(0.005), unrepeatable_changes(database)):
                    run(connection, statement)
        thread = threading.Thread(target=write)
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()

    def await_progress(self):
        start = eventually(self.status, 60)["Exec_Source_Log_Pos"]
        status = eventually(lambda: ((now := self.status())["Exec_Source_Log_Pos"] > start + 5000 or now["Last_SQL_Errno"]) and now, 60, "progress")
        self.assertEqual(status["Last_SQL_Error"], "")

    def survive_failovers(self, database, rounds):
        with self.load(database):
            for number in range(rounds):
                self.await_progress()
                writer = self.replica.writer()
                if number % 2:
                    self.replica.ctl("failover")
                else:
                    self.replica.kill(writer)
                eventually(lambda: self.replica.writer() not in (None, writer), 60, "another writer")
                self.replica.wait()
        self.assert_replicated(database)


class ByPosition(CrashTest):
    @classmethod
    def setUpClass(cls):
        cls.start_servers(MariaDb(), settings={"commit_timeout_ms": 1500, "quorum_loss_timeout_ms": 1000, "backtrack_window_s": 3600})

    def setUp(self):
        self.replica.wait()
        self.follow()

    def test_crashes_and_failovers(self):
        self.survive_failovers("failovers", rounds=3)

    def test_only_the_writer_replicates_and_a_stop_lasts(self):
        with self.assertSqlError(1290):
            self.on_replica("START REPLICA", endpoint="main-ro")
        self.assertEqual(self.on_replica("SHOW REPLICA STATUS", endpoint="main-ro"), ())
        self.on_replica("STOP REPLICA")
        self.replica.ctl("failover")
        self.replica.wait()
        self.assertEqual(self.on_replica("STOP REPLICA", "SHOW WARNINGS")[0][1], 3084)  # ER_REPLICA_CHANNEL_WAS_NOT_RUNNING

    @slow
    def test_a_transaction_that_outlasts_three_writers_is_not_tried_again(self):
        self.on_source("CREATE DATABASE fatal", "CREATE TABLE fatal.t (n INT)")
        self.catch_up()
        self.on_replica("STOP REPLICA", "CREATE TRIGGER fatal.endless BEFORE INSERT ON fatal.t FOR EACH ROW DO SLEEP(3600)")
        self.on_source("SET binlog_format = STATEMENT", "INSERT INTO fatal.t VALUES (1)")
        self.on_replica("START REPLICA")
        for _ in range(3):
            eventually(lambda: any(row[1] == "system user" and row[7] for row in self.on_replica("SHOW PROCESSLIST")), 60, "the applier")
            writer = self.replica.writer()
            self.replica.kill(writer)
            eventually(lambda: self.replica.writer() not in (None, writer), 60, "another writer")
            self.replica.wait()
        self.assertIn("the last 3 writers", eventually(lambda: self.status()["Last_SQL_Error"]))
        self.on_replica("DROP TRIGGER fatal.endless", "START REPLICA")
        self.assert_replicated("fatal")

    def lose_quorum_until_an_outcome_is_unknown(self):
        """Returns False if the applier's commits were only refused, which happens if an index build was committing, for example."""
        daemons = [name for name in self.replica.pids() if "az-" in name][:2]
        with contextlib.ExitStack() as frozen, contextlib.suppress(Failure):
            for name in daemons:
                frozen.callback(lambda pid: subprocess.run(["kill", "-CONT", str(pid)], capture_output=True), self.replica.kill(name, signal.SIGSTOP))
            return eventually(lambda: any("applier: the outcome" in log.read_text(errors="replace") for log in self.replica.logs()), 6)
        return False

    @slow
    def test_a_commit_with_an_unknown_outcome(self):
        self.replica.allow_error("quorum|storage")
        with self.load("undecided"):
            self.await_progress()
            for _ in range(20):
                unknown = self.lose_quorum_until_an_outcome_is_unknown()
                self.replica.wait()
                self.await_progress()
                if unknown:
                    break
            self.assertTrue(unknown, "no commit of the applier timed out")
        self.assert_replicated("undecided")

    @slow
    def test_a_backtrack_rewinds_the_position_and_does_not_resume(self):
        self.on_source("CREATE DATABASE rewound", "CREATE TABLE rewound.t (n INT)", "INSERT INTO rewound.t VALUES (1)")
        self.catch_up()
        position, time = self.source_position()[1], datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        self.on_source("INSERT INTO rewound.t VALUES (2)")
        self.catch_up()
        self.replica.ctl("backtrack", "start", "--to", time, "--yes")
        self.replica.wait()
        self.assertEqual(self.on_replica("STOP REPLICA", "SHOW WARNINGS")[0][1], 3084)
        self.assertEqual(self.status()["Exec_Source_Log_Pos"], position)
        self.on_replica("START REPLICA")
        self.assert_replicated("rewound")

    @slow
    def test_a_clone_does_not_resume_by_itself(self):
        self.on_source("CREATE DATABASE cloned", "CREATE TABLE cloned.t (n INT)", "INSERT INTO cloned.t VALUES (1)")
        self.catch_up()
        name = f"{self.replica.id}-clone"
        self.replica.ctl("cluster", "clone", name, timeout_s=180)
        clone = address_of(self.replica, name)
        self.on_source("INSERT INTO cloned.t VALUES (2)")
        self.assertEqual(query_at(clone, "STOP REPLICA", "SHOW WARNINGS")[0][1], 3084)
        self.assertEqual(query_at(clone, "SELECT n FROM cloned.t"), ((1,),))
        query_at(clone, "START REPLICA")
        eventually(lambda: query_at(clone, "SELECT n FROM cloned.t") == ((1,), (2,)))
        self.assert_replicated("cloned")


@slow
class ByGtidIntoTheBinaryLog(CrashTest):
    @classmethod
    def setUpClass(cls):
        cls.start_servers(MySql80(), change=lambda cluster: cluster.update(parameters={"binlog_format": "ROW"}))

    def test_ten_failovers_keep_the_gtids_of_the_source(self):
        self.on_source("RESET MASTER")
        self.follow("SOURCE_AUTO_POSITION = 1")
        self.survive_failovers("numbered", rounds=10)
        self.replicate_changes("logged")
        self.on_source("ANALYZE TABLE logged.heap UPDATE HISTOGRAM ON a")
        self.catch_up()
        ((uuid, executed),) = self.on_source("SELECT @@server_uuid, @@gtid_executed")
        logged = [event[5] for (file, *_) in self.on_replica("SHOW BINARY LOGS") for event in self.on_replica(f"SHOW BINLOG EVENTS IN '{file}'")
                  if event[2] == "Gtid" and uuid in event[5] and event[3] == 4711]
        self.assertEqual([int(text.rstrip("'").rsplit(":", 1)[1]) for text in logged], list(range(1, int(executed.rsplit("-", 1)[1]) + 1)))
        self.assertEqual(self.on_replica(f"SELECT GTID_SUBSET('{executed}', @@gtid_executed), @@gtid_purged", endpoint="main"), ((1, ""),))
