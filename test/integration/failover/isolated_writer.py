"""Tests that a writer which a partition has cut off returns no stale rows after it has been replaced."""
import contextlib
import unittest

import pymysql

from lib.cluster import eventually
from lib.many_hosts_cluster import ManyHosts
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

ER_READ_ONLY_MODE = 1836
FIRST_CLIENT_ERROR = 2000
READS = ("SELECT n FROM d.t WHERE id = 1", "SELECT SUM(n) FROM d.t", "SELECT n FROM d.t WHERE id = 1 FOR UPDATE")
OTHER_READS = ("SHOW CREATE TABLE d.t", "SHOW GRANTS", "START TRANSACTION WITH CONSISTENT SNAPSHOT")
PORTS = {"db-1": 3311, "db-2": 3312, "db-3": 3313}  # The instance endpoints of the sample configurations.


def partition(hosts, others):
    for host in hosts:
        for other in others:
            host.drop_packets_to(other)
            other.drop_packets_to(host)


def several_writers(config):
    config["engine_mode"] = "multimaster"


@slow
@unittest.skipIf(three_hosts_skip_reason(), three_hosts_skip_reason())
class IsolatedWriter(IntegrationTest):
    def create_row(self, cluster):
        for sql in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY, n INT)", "INSERT INTO d.t VALUES (1, 0)"):
            eventually(lambda sql=sql: cluster.query(sql) == (), 60, sql)

    def update_through(self, cluster, host, port=3306):
        eventually(lambda: cluster.query("UPDATE d.t SET n = 1", host, port, timeout_s=5) == (), 90, "a commit on the new writer")

    def error_of(self, connection, sql):
        with self.assertRaises(pymysql.MySQLError, msg=sql) as refused:
            connection.cursor().execute(sql)
        return refused.exception.args[0]

    def test_a_replaced_writer_refuses_reads(self):
        with ThreeHosts(self.build, settings={"quorum_loss_timeout_ms": 3000}) as cluster:
            self.create_row(cluster)
            isolated = cluster.host_of(cluster.hosts["host-b"].writer())
            others = cluster.others(isolated)
            with contextlib.closing(cluster.connect(isolated, timeout_s=60)) as connection:
                partition([isolated], others)
                self.update_through(cluster, others[0])
                for sql in READS + OTHER_READS:
                    self.assertEqual(self.error_of(connection, sql), ER_READ_ONLY_MODE, sql)
                self.assertGreater(connection.cursor().execute("SHOW PROCESSLIST"), 0)
                with self.assertRaisesRegex(pymysql.MySQLError, "connect through another host"):
                    cluster.connect(isolated, timeout_s=60)
                # Its own socket bypasses the proxy. The new writer could have dropped the account.
                (socket,) = isolated.directory.glob("var/run/*.mysql.sock")
                with self.assertRaisesRegex(pymysql.MySQLError, str(ER_READ_ONLY_MODE)):
                    pymysql.connect(unix_socket=str(socket), user=cluster.user, password=cluster.password, autocommit=None)
            for host in cluster.hosts.values():
                host.heal()
            cluster.wait()
            self.assertEqual(eventually(lambda: cluster.query(READS[0], isolated), 60), ((1,),))

    def test_a_reader_cannot_get_global_consistency_from_a_replaced_writer(self):
        def add_reader(config):
            config["local_write_forwarding"] = True
            config["instances"].append({"id": "db-4", "az": "az-a", "tier": 15})
            config["endpoints"].append({"name": "db-4", "type": "instance", "listen": "0.0.0.0:3314", "instance": "db-4"})

        with ThreeHosts(self.build, settings={"quorum_loss_timeout_ms": 3000, "wait_for_writer_ms": 5000}, change=add_reader) as cluster:
            self.create_row(cluster)
            isolated, others = cluster.hosts["host-a"], cluster.others(cluster.hosts["host-a"])
            if isolated.writer() != "db-1":  # Another instance is promoted if db-1 is slow to start.
                isolated.ctl("failover", "--to", "db-1")
                cluster.wait()
            self.assertEqual(isolated.writer(), "db-1")
            with contextlib.closing(cluster.connect(isolated, 3314, timeout_s=90)) as connection:
                for sql in ("SET aurora_replica_read_consistency = 'GLOBAL'", READS[0]):
                    connection.cursor().execute(sql)
                partition([isolated], others)
                self.update_through(cluster, others[0])
                self.assertLess(self.error_of(connection, READS[0]), FIRST_CLIENT_ERROR)
            for host in cluster.hosts.values():
                host.heal()
            cluster.wait()

    def test_the_peers_of_a_replaced_coordinator_refuse_reads(self):
        settings = {"quorum_loss_timeout_ms": 3000, "wait_for_writer_ms": 3000}
        with ManyHosts(self.build, settings=settings, change=several_writers) as cluster:
            self.create_row(cluster)
            coordinator = cluster.hosts["host-b"].writer()
            peer, survivor = (name for name in PORTS if name != coordinator)
            isolated = [cluster.host_of(coordinator), cluster.host_of(peer), cluster.hosts["host-a"]]
            connections = [cluster.connect(cluster.host_of(name), PORTS[name], timeout_s=60) for name in (coordinator, peer)]
            for connection in connections:
                self.addCleanup(connection.close)
                connection.cursor().execute(READS[0])
            partition(isolated, cluster.others(*isolated))
            self.update_through(cluster, cluster.host_of(survivor), PORTS[survivor])
            for connection in connections:
                for sql in READS:
                    self.assertIn(self.error_of(connection, sql), (ER_READ_ONLY_MODE, 1105))
            for host in cluster.hosts.values():
                host.heal()
            cluster.wait()

    def test_peers_leave_a_coordinator_that_has_lost_the_storage_hosts(self):
        with ManyHosts(self.build, change=several_writers) as cluster:
            self.create_row(cluster)
            coordinator = cluster.hosts["host-b"].writer()
            partition([cluster.host_of(coordinator)], [cluster.hosts[f"host-{az}"] for az in "abc"])
            for name in PORTS.keys() - {coordinator}:
                self.update_through(cluster, cluster.host_of(name), PORTS[name])
            for host in cluster.hosts.values():
                host.heal()
            cluster.wait()
