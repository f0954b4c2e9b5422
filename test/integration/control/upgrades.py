"""Tests upgrades of a running cluster between releases with different feature levels."""
import contextlib
import functools
import json
import pathlib
import signal
import socket
import subprocess
import tempfile

import pymysql

from lib.cluster import alive, eventually
from lib.maintenance import current_maintenance_window, distant_maintenance_window, find_in_daemon_logs
from lib.many_hosts_cluster import ManyHosts
from lib.regions import NoteWriters, Regions
from lib.releases import Releases, upgrade_status, wait_for_upgrade
from lib.replication.binlog import enable_binlog, position_of, read_events, start_dump
from lib.runtime_clusters import address_of, query_at
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason
from lib.workload import prepare_load, prepare_load_on_hosts

ORDER = ["sixfoldd", "storage-az-a", "storage-az-b", "storage-az-c", "sixfold-backup", "db-2", "db-3", "db-1", "proxy"]
SESSION_STATE = """SELECT CONNECTION_ID(), CURRENT_USER(), CURRENT_ROLE(), DATABASE(), @@character_set_client, @@time_zone, @@sql_mode,
                          @kept, LAST_INSERT_ID()"""


def query(connection, *statements):
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


class UpgradeTest(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        directory = tempfile.TemporaryDirectory(prefix="sixfold-r-")
        cls.addClassCleanup(directory.cleanup)
        cls.releases = Releases(cls.build, directory.name)

    @contextlib.contextmanager
    def running(self, release, policy="manual", **settings):
        settings = {"hang_after_ms": 10_000, **settings}
        cluster = self.cluster(settings=settings, change=lambda config: config.update(upgrade=policy))
        with self.releases.prepare(cluster, release):
            eventually(lambda: cluster.pids()["backup"], 30, "the backup process")
            wait_for_upgrade(cluster, release)
            yield cluster

    def assert_no_commit_is_lost(self, cluster, load):
        with contextlib.closing(cluster.connect(database="load_test", timeout_s=60)) as connection:
            self.assertEqual(load.check(connection)[:10], [], load.summary())


class OneHost(UpgradeTest):
    def open_session(self, cluster, endpoint):
        """Returns a connection that has every kind of state that a session keeps."""
        connection = cluster.connect(endpoint, timeout_s=60, user="app", password="app", database="load_test")
        self.addCleanup(lambda: connection.open and connection.close())
        query(connection, "SET ROLE reporting", "SET NAMES latin1", "SET time_zone = '+05:00', sql_mode = 'ANSI_QUOTES', @kept = 1.50",
              "DO LAST_INSERT_ID(77)", "PREPARE doubled FROM 'SELECT 2 * ?'")
        return connection

    def test_sessions_and_commits_survive(self):
        with self.running(self.releases.current, upgrade_session_timeout_ms=600_000) as cluster:
            load = prepare_load(cluster)
            for statement in ("CREATE ROLE reporting", "CREATE USER app IDENTIFIED BY 'app'", "GRANT ALL ON load_test.* TO app", "GRANT reporting TO app"):
                cluster.query(statement)
            sessions = {endpoint: self.open_session(cluster, endpoint) for endpoint in ("main", "relay", "db-1", "db-2")}
            before = {endpoint: query(session, SESSION_STATE) for endpoint, session in sessions.items()}
            encrypted = cluster.connect(ssl={"verify_mode": "none", "check_hostname": False})
            locking, temporary, long_transaction = (cluster.connect(database="load_test", timeout_s=60) for _ in range(3))
            query(locking, "DO GET_LOCK('held', 0)")
            query(temporary, "CREATE TEMPORARY TABLE scratch (id INT)")
            query(long_transaction, "BEGIN", "INSERT INTO probe VALUES (1)")
            old_pids = cluster.pids()

            self.releases.install(self.releases.next, cluster.programs)
            self.assertEqual(upgrade_status(cluster)["state"], "pending")
            with load:
                cluster.ctl("upgrade", "start", "--no-wait")
                # The writer waits for the open transaction, and serves the other sessions meanwhile.
                eventually(lambda: upgrade_status(cluster)["step"] == "db-1: stopping the old process", 120, "the writer's turn")
                load.wait_for_progress(50)
                self.assertEqual(upgrade_status(cluster)["feature_level"], self.releases.current.max_level)
                self.assertEqual(cluster.pids()["db-1"], old_pids["db-1"])
                query(long_transaction, "COMMIT")
                self.assertIn("all processes run Sixfold 98.0.0", cluster.ctl("upgrade", "start", timeout_s=180).stdout)
                load.wait_for_progress(20)

            wait_for_upgrade(cluster, self.releases.next)
            self.assertEqual(find_in_daemon_logs(cluster, r"upgrade: replacing (\S+)"), ORDER)
            self.assertEqual(cluster.writer(), "db-1")
            self.assertEqual((load.refused, load.unknown), (set(), set()))
            self.assert_no_commit_is_lost(cluster, load)
            for endpoint, session in sessions.items():
                self.assertEqual(query(session, SESSION_STATE), before[endpoint], endpoint)
                self.assertEqual(query(session, "EXECUTE doubled USING @kept")[0][0], 3, endpoint)
            self.assertEqual(query(long_transaction, "SELECT id FROM probe"), ((1,),))
            for closed in (encrypted, locking, temporary):
                self.assertRaises(pymysql.OperationalError, query, closed, "SELECT 1")
            self.assertIn(f'sixfold_upgrade_sessions_total{{cluster="{cluster.id}",outcome="closed"}} 3', cluster.api_text("GET", "/metrics")[1])
            eventually(lambda: "Sessions closed: 3." in cluster.ctl("event", "list").stdout, 30, "the event of the writer")
            # The old proxy stays for as long as it relays a connection.
            self.assertTrue(alive(old_pids["proxy"]))
            sessions["relay"].close()
            eventually(lambda: not alive(old_pids["proxy"]), 30, "the old proxy to exit")

    def test_each_client_of_the_binary_log_is_closed_once(self):
        """Large sessions are slow to save, so the writer asks again for the handoff of connections that it has just closed."""
        cluster = self.cluster(change=lambda config: (enable_binlog(config), config.update(upgrade="manual")))
        with self.releases.prepare(cluster, self.releases.current), contextlib.ExitStack() as connections:
            wait_for_upgrade(cluster, self.releases.current)
            sessions, followers = ([connections.enter_context(cluster.connect(timeout_s=60)) for _ in range(20)] for _ in range(2))
            for session, follower in zip(sessions, followers):
                query(session, "SET @large = REPEAT('x', 3000000)")
                start_dump(follower, *position_of(follower), follow=True)
                next(read_events(follower))

            self.releases.install(self.releases.next, cluster.programs)
            cluster.ctl("upgrade", "start", timeout_s=180)
            self.assertEqual({query(session, "SELECT LENGTH(@large)") for session in sessions}, {((3_000_000,),)})
            self.assertIn(f'sixfold_upgrade_sessions_total{{cluster="{cluster.id}",outcome="closed"}} 20', cluster.api_text("GET", "/metrics")[1])

    def test_the_watchdog_is_reset_around_the_replacement_of_sixfoldd(self):
        cluster = self.cluster(change=lambda config: config.update(upgrade="manual"))
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind(str(cluster.directory / "notify"))
        manager.settimeout(60)
        cluster.environment = {"NOTIFY_SOCKET": manager.getsockname(), "WATCHDOG_USEC": str(10 ** 10)}  # No periodic reset is due.

        def messages_until_ready():
            return list(iter(lambda: manager.recv(4096).decode().split("\n")[0], "READY=1"))

        with self.releases.prepare(cluster, self.releases.current):
            self.assertNotIn("WATCHDOG=1", messages_until_ready())
            self.releases.install(self.releases.next, cluster.programs)
            cluster.ctl("upgrade", "start", timeout_s=180)
            self.assertEqual(messages_until_ready(), ["WATCHDOG=1", "WATCHDOG=1"])

    def test_previous_feature_level_and_refusals(self):
        with self.running(self.releases.previous, policy="immediate", upgrade_session_timeout_ms=200) as cluster:
            self.releases.install(self.releases.next, cluster.programs)
            self.assertIn("is too new for cluster", cluster.ctl("upgrade", "start", check=False).stderr)
            self.releases.install(self.releases.current, cluster.programs, ["sixfoldd"])
            self.assertIn("belong to different releases", cluster.ctl("upgrade", "start", check=False).stderr)

            with prepare_load(cluster) as load:
                self.releases.install(self.releases.current, cluster.programs)
                cluster.daemon.send_signal(signal.SIGUSR2)
                wait_for_upgrade(cluster, self.releases.current)
                load.wait_for_progress(20)
            self.assert_no_commit_is_lost(cluster, load)
            self.assertEqual(cluster.writer(), "db-1")

            self.releases.install(self.releases.previous, cluster.programs)
            self.assertIn("is too old for cluster", cluster.ctl("upgrade", "start", check=False).stderr)
            cluster.stop()
            for program, *options in (["sixfoldd"], ["sixfold-proxy"], ["sixfold-backup"], ["sixfold-storage", "--az", "az-a"],
                                      ["sixfold-compute", "--instance", "db-1"]):
                done = subprocess.run([cluster.programs / program, "--config", cluster.config_path, *options], capture_output=True, text=True, timeout=60)
                self.assertNotEqual(done.returncode, 0, program)
                self.assertIn("Sixfold 0.0.1 (feature levels 1 to 2) is too old for cluster", done.stderr, program)

    def test_failure_quorum_crash_and_timeout(self):
        with self.running(self.releases.current, upgrade_session_timeout_ms=200) as cluster, prepare_load(cluster, threads=2) as load:
            pids = cluster.pids()
            self.releases.install(self.releases.next, cluster.programs)
            self.releases.install_broken(self.releases.next, cluster.programs, "sixfoldd")
            self.assertIn("the new sixfoldd cannot start", cluster.ctl("upgrade", "start", check=False).stderr)
            self.assertEqual(cluster.pids(), pids)

            # Without a copy of az-b, the daemon of az-a is needed for the write quorum.
            self.releases.install(self.releases.next, cluster.programs)
            self.releases.install_broken(self.releases.next, cluster.programs, "sixfold-compute")
            cluster.ctl("copy", "detach", "3")
            cluster.ctl("upgrade", "start", "--no-wait")
            for crash in (True, False):
                eventually(lambda: upgrade_status(cluster)["step"].startswith("storage-az-a: waiting for the copies"), 60, "the quorum check")
                load.wait_for_progress(20)
                self.assertEqual(cluster.pids(), pids)
                if crash:
                    cluster.kill_daemon()
                    cluster.start_daemon()
            cluster.ctl("copy", "attach", "3")

            eventually(lambda: upgrade_status(cluster)["state"] == "failed", 120, "the upgrade to stop")
            status = upgrade_status(cluster)
            self.assertIn("the new process of db-2 exited", status["problem"])
            self.assertEqual(status["feature_level"], self.releases.current.max_level)
            self.assertEqual([process["name"] for process in status["processes"] if process["outdated"]], ["db-3", "db-1", "proxy"])
            load.wait_for_progress(20)

            forgotten = cluster.connect(database="load_test", timeout_s=60)
            query(forgotten, "BEGIN", "INSERT INTO probe VALUES (1)")
            self.releases.install(self.releases.next, cluster.programs)
            cluster.ctl("upgrade", "start", timeout_s=180)
            wait_for_upgrade(cluster, self.releases.next)
            self.assertRaises(pymysql.OperationalError, query, forgotten, "COMMIT")
            self.assertEqual(cluster.query("SELECT id FROM load_test.probe"), ())
            load.stop()
            self.assert_no_commit_is_lost(cluster, load)

    @slow
    def test_maintenance_window_and_run_time_cluster(self):
        with self.running(self.releases.current) as cluster:
            other = f"{cluster.id}-other"
            cluster.ctl("cluster", "create", other, timeout_s=180)
            wait_for_upgrade(cluster, self.releases.current, "--cluster", other)
            query_at(address_of(cluster, other), "CREATE DATABASE kept")
            cluster.rewrite(lambda config: config.update(upgrade="maintenance_window", maintenance_window=distant_maintenance_window()))
            cluster.ctl("apply")

            self.releases.install(self.releases.next, cluster.programs)
            cluster.daemon.send_signal(signal.SIGUSR2)
            cluster.query("SELECT 1")
            self.assertEqual(upgrade_status(cluster)["state"], "pending")
            cluster.ctl("maintenance", "set", current_maintenance_window())
            wait_for_upgrade(cluster, self.releases.next)

            # The run-time cluster has inherited the policy `manual`.
            self.assertEqual([(entry["cluster"], entry["state"]) for entry in upgrade_status(cluster)["other_clusters"]], [(other, "pending")])
            cluster.ctl("upgrade", "start", "--all", timeout_s=180)
            wait_for_upgrade(cluster, self.releases.next, "--cluster", other)
            self.assertEqual(query_at(address_of(cluster, other), "SHOW DATABASES LIKE 'kept'"), (("kept",),))

    @slow
    def test_paused_cluster_keeps_its_sockets(self):
        def serverless(config):
            config.update(serverless={"min_acu": 0, "max_acu": 1, "pause_after_s": 1}, endpoints=config["endpoints"][:1],
                          instances=[{"id": "db-1", "az": "az-a", "class": "db.serverless"}])

        def socket_inode(port):
            rows = [line.split() for line in pathlib.Path("/proc/net/tcp").read_text().splitlines()]
            return next(row[9] for row in rows if row[1] == f"0100007F:{port:04X}" and row[3] == "0A")

        with self.releases.prepare(self.cluster(settings={"hang_after_ms": 10_000}, change=serverless), self.releases.current) as cluster:
            wait_for_upgrade(cluster, self.releases.current)
            eventually(lambda: cluster.status()["pause"]["state"] == "paused", 120, "the pause")
            port = cluster.port()
            inode = socket_inode(port)
            self.releases.install(self.releases.next, cluster.programs)
            cluster.daemon.send_signal(signal.SIGUSR2)
            wait_for_upgrade(cluster, self.releases.next)
            self.assertEqual((cluster.status()["pause"]["state"], socket_inode(port)), ("paused", inode))
            self.assertEqual(cluster.query("SELECT 1", port=port, timeout_s=60), ((1,),))


class SeveralHosts(UpgradeTest):
    @slow
    def test_hosts_take_turns(self):
        self.upgrade_in_turns(ThreeHosts)

    @slow
    def test_hosts_with_only_storage_or_only_an_instance(self):
        self.upgrade_in_turns(functools.partial(ManyHosts, compute_hosts=1))

    @slow
    def test_a_broken_release_stops_at_the_first_host(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        cluster = ThreeHosts(self.build, settings={"hang_after_ms": 10_000, "host_timeout_ms": 10_000})
        hosts = list(cluster.hosts.values())
        for host in hosts:
            self.releases.prepare(host, self.releases.current)

        def outcomes():
            return sorted((status["state"], "whose upgrade has failed" in status["step"]) for status in map(upgrade_status, hosts))

        with cluster, prepare_load_on_hosts(cluster) as load:
            for host in hosts:
                wait_for_upgrade(host, self.releases.current)
            for host in hosts:
                self.releases.install(self.releases.next, host.programs)
                self.releases.install_broken(self.releases.next, host.programs, "sixfold-compute")
                host.daemon.send_signal(signal.SIGUSR2)
            eventually(lambda: outcomes() == [("failed", False), ("running", True), ("running", True)], 180, "the other hosts to wait")
            load.wait_for_progress(20)
            for host in hosts:
                self.releases.install(self.releases.next, host.programs)
            for host in hosts:
                host.ctl("upgrade", "start", "--no-wait")
            for host in hosts:
                wait_for_upgrade(host, self.releases.next)
            load.stop()
            self.assert_no_commit_is_lost(cluster, load)

    def upgrade_in_turns(self, make_cluster):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        cluster = make_cluster(self.build, settings={"hang_after_ms": 10_000, "host_timeout_ms": 10_000, "upgrade_session_timeout_ms": 600_000})
        hosts = list(cluster.hosts.values())
        for host in hosts:
            self.releases.prepare(host, self.releases.current)
        with cluster:
            for host in hosts:
                wait_for_upgrade(host, self.releases.current)
            writer = hosts[0].writer()
            with prepare_load_on_hosts(cluster) as load:
                for host in hosts[:-1]:
                    self.releases.install(self.releases.next, host.programs)
                    host.daemon.send_signal(signal.SIGUSR2)
                for host in hosts[:-1]:
                    eventually(lambda: upgrade_status(host)["state"] == "current", 180, f"the upgrade of {host.name}")
                load.wait_for_progress(20)
                self.assertEqual({upgrade_status(host)["feature_level"] for host in hosts}, {self.releases.current.max_level})
                self.releases.install(self.releases.next, hosts[-1].programs)
                hosts[-1].ctl("upgrade", "start", timeout_s=180)
                for host in hosts:
                    wait_for_upgrade(host, self.releases.next)
                load.wait_for_progress(20)
            self.assertEqual(hosts[0].writer(), writer)
            self.assert_no_commit_is_lost(cluster, load)
            self.report(load.summary())
            periods = sorted((find_in_daemon_logs(host, r"(\S+) info .*upgrade: replacing storage")[0],
                              find_in_daemon_logs(host, r"(\S+) info .*upgrade: proxy runs")[0]) for host in hosts[:3])
            for (_, end), (begin, _) in zip(periods, periods[1:]):
                self.assertLessEqual(end, begin, periods)


@slow
class GlobalCluster(UpgradeTest):
    def test_the_regions_upgrade_one_after_the_other(self):
        regions = Regions(self.build)
        for region in regions.all:
            region.rewrite(lambda config: config.update(upgrade="manual"))
            self.releases.prepare(region, self.releases.current)
        with regions:
            east, west = regions.all
            regions.form_global_cluster()
            with NoteWriters(west.connect_globally) as writers:
                for region in (west, east):
                    self.releases.install(self.releases.next, region.programs)
                    region.ctl("upgrade", "start", timeout_s=180)
                    wait_for_upgrade(region, self.releases.next)
                    self.assertIn("sixfold-replicator", [process["name"] for process in upgrade_status(region)["processes"]])
                    regions.await_primary(east)
                    writers.await_write(0)
            eventually(lambda: writers.notes() <= west.notes(), 30, "all rows in the secondary")
