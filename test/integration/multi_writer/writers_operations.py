"""Tests failovers, changes of the configuration and other features in a multi-master cluster."""
import itertools
import signal
import time

import pymysql

from lib.cluster import eventually
from lib.rds_clusters import ENGINE, TIMEOUT_S, DbCluster, DbClusterTest
from lib.replication.forwarding import DEADLOCK, READ_ONLY, run, value
from lib.replication.multi_writer import PATIENT, MultiWriterTest, coordinator_of, roles_of, with_writers
from lib.test_case import slow

SCHEMA = ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY, n INT)", "INSERT INTO d.t VALUES (1, 0), (2, 0)")
INCREMENT = "UPDATE t SET n = n + 1 WHERE id = 1"


def increment(session):
    """Repeats the statement after ER_LOCK_DEADLOCK, as an application does."""
    for _ in range(10):
        try:
            return run(session, INCREMENT)
        except pymysql.OperationalError as error:
            if error.args[0] != DEADLOCK:
                raise
    raise AssertionError("the statement was rolled back ten times")


class WritersTest(MultiWriterTest):
    def start(self, change, **settings):
        cluster = self.enterContext(self.cluster(settings={**PATIENT, **settings}, change=change))
        run(self.session(cluster, "main", database=None), *SCHEMA)
        return cluster


class BinaryLog(WritersTest):
    def test_every_writer_reports_the_acknowledged_position(self):
        def log_changes(config):
            with_writers(2)(config)
            config["parameters"] = {"binlog_format": "ROW"}
        cluster = self.start(log_changes)
        first = coordinator_of(cluster)
        second = next(name for name, role in roles_of(cluster).items() if role == "writer" and name != first)
        coordinator, peer = self.session(cluster, first), self.session(cluster, second)
        for statement in ("SHOW BINARY LOG STATUS", "SHOW BINARY LOGS", "SHOW BINLOG EVENTS") * 50:
            run(coordinator, INCREMENT)
            self.assertEqual(run(peer, statement)[-1], run(coordinator, statement)[-1], statement)
        cluster.kill(first)
        eventually(lambda: coordinator_of(cluster) == second, 60, "the promotion of the other writer")
        before = run(peer, "SHOW BINARY LOG STATUS")
        increment(peer)
        self.assertNotEqual(run(peer, "SHOW BINARY LOG STATUS"), before)


class LossOfTheCoordinator(WritersTest):
    def test_the_clients_of_the_other_writers_keep_their_connections(self):
        cluster = self.start(with_writers(3))
        first = coordinator_of(cluster)
        others = [name for name in roles_of(cluster) if name != first]
        idle, in_transaction = ([self.session(cluster, name) for name in others] for _ in range(2))
        lock_holder = self.session(cluster, others[0])
        run(lock_holder, "DO GET_LOCK('job', 0)")
        for key, session in enumerate(in_transaction, 1):
            run(session, "BEGIN", f"UPDATE t SET n = 100 WHERE id = {key}")
        without_changes = self.session(cluster, others[1])
        run(without_changes, "BEGIN", "SELECT * FROM t WHERE id = 99 FOR UPDATE")
        killed_at = time.monotonic()
        cluster.kill(first)
        eventually(lambda: coordinator_of(cluster) in others, 60, "another coordinator")
        for session in idle:
            increment(session)
        self.report(f"both writers had committed {time.monotonic() - killed_at:.2f} s after the coordinator was killed")
        for session in (*in_transaction, without_changes):
            with self.assertSqlError(DEADLOCK):
                run(session, "COMMIT")
            self.assertEqual(run(session, "SELECT n FROM t"), ((2,), (0,)))
        with self.assertRaises(pymysql.OperationalError):  # Its lock is gone, so it must not go on.
            run(lock_holder, INCREMENT)
        cluster.wait()
        run(self.session(cluster, first), INCREMENT, "ALTER TABLE t ADD c INT")
        self.assertEqual(run(idle[1], "SELECT * FROM t WHERE id = 1"), ((1, 3, None),))


@slow
class Operations(WritersTest):
    def test_the_locks_of_a_dead_or_paused_writer_are_released(self):
        cluster = self.start(with_writers(3), hang_after_ms=3000, kill_old_writer=False)
        coordinator = coordinator_of(cluster)
        victim, survivor = (name for name in roles_of(cluster) if name != coordinator)
        other = self.session(cluster, survivor)
        for n, number in enumerate((signal.SIGKILL, signal.SIGSTOP), 1):
            holder = self.session(cluster, victim)
            run(holder, "BEGIN", "UPDATE t SET n = 100 WHERE id = 1")
            cluster.kill(victim, number)
            increment(other)
            if number == signal.SIGSTOP:
                cluster.kill(victim, signal.SIGCONT)
            with self.assertRaises(pymysql.OperationalError):
                run(holder, "COMMIT")
            self.assertEqual(value(other, "SELECT n FROM t WHERE id = 1"), n)
            cluster.wait()

    def test_a_planned_failover_prefers_a_writer_and_keeps_all_sessions(self):
        def prefer_the_reader(config):
            with_writers(2)(config)
            config["instances"][2]["tier"] = 0
        cluster = self.start(prefer_the_reader)
        sessions = [self.session(cluster, name) for name in ("main", "db-1", "db-2")]
        self.assertEqual(cluster.targets("main-ro"), ["db-3"])
        self.assertIn("is a reader", cluster.ctl("failover", "--to", "db-3", check=False).stderr)
        for command in (["failover"], ["instance", "reboot", "--all"]):
            cluster.ctl(*command)
            cluster.wait()
            self.assertEqual(roles_of(cluster), {"db-1": "writer", "db-2": "writer", "db-3": "reader"})
            for session in sessions:
                increment(session)
        self.assertEqual(value(sessions[0], "SELECT n FROM t WHERE id = 1"), 6)

    def test_apply_changes_the_mode_and_the_writers(self):
        def await_writers(*names):
            eventually(lambda: [name for name, session in sessions.items() if not value(session, "SELECT @@innodb_read_only")] == list(names),
                       60, f"the writers {names}")
            for name, session in sessions.items():
                if name in names:
                    increment(session)
                    continue
                with self.assertSqlError(READ_ONLY):
                    run(session, INCREMENT)
        cluster = self.start(None)
        sessions = {name: self.session(cluster, name) for name in roles_of(cluster)}
        cluster.rewrite(with_writers(2))
        self.assertIn("reboot --all", cluster.ctl("apply").stdout)
        await_writers("db-1")
        cluster.ctl("instance", "reboot", "--all")
        await_writers("db-1", "db-2")
        cluster.ctl("instance", "modify", "db-3", "--writer", "true")
        await_writers("db-1", "db-2", "db-3")
        cluster.rewrite(lambda config: (with_writers(0)(config), config.pop("engine_mode")))
        cluster.ctl("apply", "--overwrite")
        await_writers(coordinator_of(cluster))
        self.assertEqual(value(sessions[coordinator_of(cluster)], "SELECT n FROM t WHERE id = 1"), 7)

    def test_a_command_changes_only_the_instance_that_it_names(self):
        cluster = self.start(lambda config: config.update(engine_mode="multimaster"))
        for command, writers in (("instance modify db-2 --writer true", "123"), ("instance modify db-2 --writer false", "13"),
                                 ("instance modify db-3 --writer false", "1"), ("instance modify db-2 --writer true", "12"),
                                 (f"cluster modify {cluster.id} --engine-mode provisioned", "1")):
            cluster.ctl(*command.split())
            eventually(lambda: "".join(name[-1] for name, role in roles_of(cluster).items() if role == "writer") == writers, what=command)

    def test_the_binary_log_has_the_commits_of_all_writers_and_events_run_once(self):
        def log_changes(config):
            with_writers(2)(config)
            config["parameters"] = {"binlog_format": "ROW", "event_scheduler": "ON"}
        cluster = self.start(log_changes)
        peer = self.session(cluster, "db-2")
        run(peer, "FLUSH BINARY LOGS", INCREMENT, "CREATE TABLE u (id INT PRIMARY KEY)")
        run(self.session(cluster, "db-1"), INCREMENT)
        events = [event[2] for event in run(peer, f"SHOW BINLOG EVENTS IN '{run(peer, 'SHOW BINARY LOGS')[-1][0]}'")]
        self.assertEqual((events.count("Update_rows"), events.count("Gtid")), (2, 3), events)
        run(peer, f"CREATE EVENT once ON SCHEDULE AT NOW() DO {INCREMENT}")
        eventually(lambda: not run(peer, "SHOW EVENTS"), 60, "the end of the event")
        self.assertEqual(value(peer, "SELECT n FROM t WHERE id = 1"), 3)

    def test_a_backtrack_rewinds_the_commits_of_all_writers(self):
        cluster = self.start(with_writers(2), backtrack_window_s=3600)
        peer = self.session(cluster, "db-2")
        target = run(peer, INCREMENT, "DO SLEEP(1)", "SELECT DATE_FORMAT(UTC_TIMESTAMP(6), '%Y-%m-%dT%H:%i:%s.%fZ')")[0][0]
        run(peer, "DO SLEEP(1)", INCREMENT)
        cluster.ctl("backtrack", "start", "--to", target, "--yes")
        cluster.wait()
        self.assertEqual(run(self.session(cluster, "db-2"), INCREMENT, "SELECT n FROM t WHERE id = 1"), ((2,),))

    def test_a_connection_to_any_writer_resumes_a_paused_cluster(self):
        def pause_soon(config):
            with_writers(2)(config)
            config["serverless"] = {"min_acu": 0, "max_acu": 2, "pause_after_s": 1}
        with self.cluster(settings=PATIENT, change=pause_soon) as cluster:
            for statement in SCHEMA:
                cluster.query(statement, "db-2", timeout_s=60)
            eventually(lambda: cluster.status()["pause"]["state"] == "paused", 60, "the pause")
            self.assertEqual(run(self.session(cluster, "db-2"), INCREMENT, "SELECT n FROM t WHERE id = 1"), ((1,),))


@slow
class RdsApi(DbClusterTest):
    def test_all_instances_of_a_multimaster_cluster_are_writers(self):
        with self.assertAwsError("InvalidParameterValue", "EngineMode"):
            self.db_cluster("wrong").request_creation(EngineMode="parallelquery")
        cluster = self.db_cluster("multi").create(EngineMode="multimaster").add_instance("a").add_instance("b")
        self.assertEqual(cluster.describe()["EngineMode"], "multimaster")
        self.assertEqual(cluster.members(), {"a": True, "b": True})
        cluster.query("CREATE TABLE app.t (name VARCHAR(9))")
        for name in "ab":
            cluster.query(f"INSERT INTO app.t VALUES ('{name}')", host=cluster.instance(name)["Endpoint"]["Address"])
        self.assertEqual(cluster.query("SELECT name FROM app.t ORDER BY name"), ["a", "b"])
        clone = self.db_cluster("clone")
        self.rds.restore_db_cluster_to_point_in_time(**clone.key, SourceDBClusterIdentifier=cluster.id, RestoreType="copy-on-write",
                                                     UseLatestRestorableTime=True, EngineMode="multimaster")
        clone.wait("db_cluster_available").add_instance("a")
        self.assertEqual(clone.query("SELECT name FROM app.t ORDER BY name"), ["a", "b"])
        self.assertEqual(clone.describe()["EngineMode"], "multimaster")

    def test_the_writers_of_a_global_database_follow_a_switchover(self):
        def await_writers(writing, reading):
            for cluster, name in itertools.product((writing, reading), "ab"):
                host = cluster.instance(name)["Endpoint"]["Address"]
                eventually(lambda: cluster.query("SELECT @@innodb_read_only", host=host) == [cluster is reading], TIMEOUT_S, "the new role")
                if cluster is writing:
                    cluster.query("CREATE TABLE IF NOT EXISTS app.t (id SERIAL)", "INSERT INTO app.t VALUES ()", host=host)
        key = {"GlobalClusterIdentifier": "world"}
        self.rds.create_global_cluster(**key, Engine=ENGINE, DatabaseName="app")
        home = self.db_cluster("home").create(**key, DatabaseName=None, EngineMode="multimaster").add_instance("a").add_instance("b")
        far = DbCluster(self.server.client(region_name="eu-west-1"), f"{self.server.id}-far")
        far.create(**key, MasterUsername=None, MasterUserPassword=None, DatabaseName=None, EngineMode="multimaster").add_instance("a").add_instance("b")
        await_writers(home, far)
        eventually(lambda: self.rds.failover_global_cluster(**key, TargetDbClusterIdentifier=far.describe()["DBClusterArn"]), TIMEOUT_S)
        await_writers(far, home)
        reader = home.describe()["ReaderEndpoint"]
        eventually(lambda: home.query("SELECT COUNT(*) FROM app.t", host=reader) == [4], TIMEOUT_S, "the rows of all four writers")
