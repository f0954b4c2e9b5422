"""Tests that failover follows commits, routing follows the epoch and health is measured, while one of three hosts partly fails."""
import concurrent.futures
import contextlib
import itertools
import random
import threading
import unittest

import pymysql

from lib import anomaly_checker
from lib.cluster import eventually
from lib.hosts import host_faults
from lib.hosts.host_faults import writers_host
from lib.runtime_clusters import query_at
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import ThreeHosts

KEYS_PER_LEVEL = 12


class IsolationLoad:
    """Runs the anomaly checker's transactions through every host, at each isolation level on keys of its own."""

    def __init__(self, cluster):
        self.cluster, self.stopping, self.elements = cluster, threading.Event(), itertools.count()
        self.keys = {level: range(n * KEYS_PER_LEVEL, (n + 1) * KEYS_PER_LEVEL) for n, level in enumerate(anomaly_checker.ALLOWED)}
        self.histories = {level: [] for level in self.keys}
        self.commits = dict.fromkeys(itertools.product(cluster.hosts.values(), self.keys), 0)
        self.pool, self.clients = concurrent.futures.ThreadPoolExecutor(len(self.commits)), []

    def __enter__(self):
        self.cluster.query("CREATE DATABASE d")
        with self.cluster.connect(database="d") as connection, connection.cursor() as cursor:
            cursor.execute(anomaly_checker.TABLE)
            cursor.executemany("INSERT INTO lists VALUES (%s, '')", list(itertools.chain(*self.keys.values())))
        self.clients = [self.pool.submit(self.run_client, host, level) for host, level in self.commits]
        return self

    def __exit__(self, *_):
        self.stopping.set()
        self.pool.shutdown()
        for client in self.clients:
            client.result()

    def run_client(self, host, level):
        while not self.stopping.wait(0.05):
            with contextlib.suppress(pymysql.MySQLError), self.cluster.connect(host, database="d") as connection:
                connection.cursor().execute(f"SET SESSION TRANSACTION ISOLATION LEVEL {level}")
                while not self.stopping.wait(random.uniform(0, 0.1)):
                    self.histories[level].append(transaction := anomaly_checker.Transaction())
                    anomaly_checker.run_transaction(connection, random, self.keys[level], self.elements, transaction)
                    self.commits[host, level] += bool(transaction.committed and transaction.appends)

    def wait_for_commits(self, hosts, count=10):
        goals = {client: commits + count for client, commits in self.commits.items() if client[0] in hosts}
        eventually(lambda: all(self.commits[client] >= goal for client, goal in goals.items()), 90, "commits through each healthy host")

    def anomalies(self, level):
        with self.cluster.connect(database="d") as connection:
            final = {key: anomaly_checker.read(connection.cursor(), key) for key in self.keys[level]}
        anomaly_checker.resolve_unknown_outcomes(self.histories[level], final)
        return anomaly_checker.anomalies(self.histories[level], final)


def is_writable(host):
    return "NOT WRITABLE" not in host.ctl("status").stdout


def has_logged(hosts, text):
    return any(text in log.read_text() for host in hosts for log in host.directory.glob("sixfoldd-*.log"))


@unittest.skipIf(host_faults.partial_faults_skip_reason(), host_faults.partial_faults_skip_reason())
class PartialFaults(IntegrationTest):
    def assert_writes_resume(self, faults):
        with ThreeHosts(self.build) as cluster:
            with IsolationLoad(cluster) as load:
                for fault in faults:
                    load.wait_for_commits(cluster.others())
                    victim = writers_host(cluster)
                    healthy = cluster.others(victim)
                    with fault(cluster, victim):
                        host_faults.wait_for_failover(cluster, fault, victim)
                        load.wait_for_commits(healthy)
                        eventually(lambda: all(map(is_writable, healthy)), 30, "the healthy hosts to be writable")
                    cluster.wait()
            for level, allowed in anomaly_checker.ALLOWED.items():
                self.assertLessEqual(load.anomalies(level), allowed, level)
            eventually(cluster.copies_equal, 120, "six equal copies")

    def test_writes_resume_behind_a_firewall(self):
        self.assert_writes_resume([host_faults.blocked_storage_ports])

    @slow
    def test_writes_resume_during_network_faults(self):
        self.assert_writes_resume(host_faults.NETWORK_FAULTS)

    @slow
    def test_writes_resume_during_process_faults(self):
        self.assert_writes_resume(host_faults.PROCESS_FAULTS)

    @slow
    def test_writes_resume_during_disk_faults(self):
        self.assert_writes_resume(host_faults.DISK_FAULTS)

    @slow
    def test_a_host_that_cannot_reach_the_writer_says_so_and_does_not_replace_it(self):
        with ThreeHosts(self.build, settings={"wait_for_writer_ms": 600_000}) as cluster:
            writer = writers_host(cluster)
            session, lonely = cluster.connect(writer), cluster.others(writer)[0]
            with host_faults.blocked_ports(cluster, lonely, f"{{ {host_faults.CONTROL_PORT}, {host_faults.RELAY_PORTS} }}"):
                with self.assertRaisesRegex(pymysql.MySQLError, "connect through another host"):
                    cluster.connect(lonely, timeout_s=60)
                self.assertRegex(lonely.ctl("status").stdout, r"NOT WRITABLE\n  - writer db-\d cannot be reached from this host")
                eventually(lambda: has_logged([lonely], "is still working"), 60, "the pre-vote to fail")
                session.cursor().execute("CREATE DATABASE d")
            cluster.wait()

    @slow
    def test_a_lagging_reader_is_skipped_without_a_report_from_its_host(self):
        with ThreeHosts(self.build, settings={"max_replica_lag_ms": 5000}) as cluster:
            writer = writers_host(cluster)
            stale, _ = cluster.others(writer)
            with host_faults.blocked_ports(cluster, stale, f"{{ {host_faults.CONTROL_PORT}, {host_faults.STORAGE_PORTS} }}"):
                cluster.query("CREATE DATABASE d", writer)
                eventually(lambda: all(cluster.query("SHOW DATABASES LIKE 'd'", writer, 3307) for _ in range(50)), 60, "only current readers")
                instance = next(name for name in cluster.instance_hosts if cluster.host_of(name) is stale)
                self.assertEqual(cluster.query("SHOW DATABASES LIKE 'd'", writer, 3310 + int(instance[-1])), ())
            cluster.wait()

    @slow
    def test_a_leader_whose_disk_hangs_steps_down(self):
        with ThreeHosts(self.build) as cluster:
            leader = cluster.hosts[cluster.hosts["host-a"].leader()]
            with host_faults.hung_disk(cluster, leader):
                eventually(lambda: any(host.leader() == host.name for host in cluster.others(leader)), 60, "another leader")
            cluster.wait()

    @slow
    def test_an_idle_writer_notices_that_no_quorum_of_disks_works_and_keeps_its_role(self):
        with ThreeHosts(self.build) as cluster:
            writer = writers_host(cluster)
            session, (one, other) = cluster.connect(writer), cluster.others(writer)
            with host_faults.hung_disk(cluster, one), host_faults.hung_disk(cluster, other):
                eventually(lambda: not any(map(is_writable, cluster.others())), 60, "all hosts to report the stall")
            cluster.wait()
            session.cursor().execute("CREATE DATABASE d")

    @slow
    def test_forwarding_and_health_follow_a_failover_without_sixfoldd(self):
        with ThreeHosts(self.build, change=lambda config: config.update(local_write_forwarding=True)) as cluster:
            query_at((cluster.hosts["host-a"].address, 3306), "CREATE DATABASE d", "CREATE TABLE d.t (id SERIAL)", password=cluster.password)
            writer = writers_host(cluster)
            reader = next(name for name in cluster.instance_hosts if cluster.host_of(name) is not writer)
            host = cluster.host_of(reader)
            host.kill_daemon()
            writer.kill()
            self.assertEqual(query_at((host.address, 3310 + int(reader[-1])), "SET aurora_replica_read_consistency = 'SESSION'",
                                      "INSERT INTO d.t VALUES (1)", "SELECT id, @@innodb_read_only FROM d.t", password=cluster.password), ((1, 1),))
            (third,) = cluster.others(host, writer)
            eventually(lambda: third.ctl("status").stdout.count("the storage daemon of") == 2 and is_writable(third), 30, "the health to follow the commits")
            host.start_daemon()
            writer.start()
            cluster.wait()
