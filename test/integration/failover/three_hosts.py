"""Three hosts (conf/three-hosts.yaml) as network namespaces: an AZ each, storage over mutual TLS, etcd for who decides.
Hosts are killed, cut off and slowed under a write load, and every row is accounted for; never do two decide at once."""
import contextlib
import socket
import ssl
import time

import pymysql

from lib.cluster import eventually
from lib.test_case import IntegrationTest, check
from lib.three_hosts_cluster import ThreeHosts, why_not_here
from control.scaling_and_maintenance import told, window_of_now
from lib.workload import WriteLoad


def load_on(cluster, threads=4):
    """Its clients come by the proxy of any host."""
    cluster.query("CREATE DATABASE IF NOT EXISTS load_test")
    load = WriteLoad(lambda: cluster.connect(database="load_test", timeout_s=8), threads)
    load.prepare()
    return load


class ThreeHostsStory(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        cls.reason = why_not_here()

    def setUp(self):
        if self.reason:
            self.skipTest(self.reason)

    def hosts(self, **options):
        return ThreeHosts(self.build, **options)

    def verify(self, cluster, load):
        """All hosts are back: nothing acknowledged is lost and six copies are equal."""
        cluster.wait()
        with contextlib.closing(cluster.connect(database="load_test", timeout_s=60)) as connection:
            wrong = load.check(connection)
        self.assertEqual(wrong[:10], [], load.summary())
        self.assertGreater(len(load.acknowledged), 0)
        eventually(cluster.copies_equal, 120, "six equal copies")

    def hurt_writers_host(self, hurt, allow=()):
        """A load; the writer's host is hurt; another host's instance must write; all heals."""
        with self.hosts() as cluster:
            for pattern in allow:
                cluster.allow_error(pattern)
            load = load_on(cluster)
            with load:
                load.wait_for_progress(30)
                victim = cluster.host_of(cluster.hosts["host-b"].writer())
                began = time.monotonic()
                heal = hurt(cluster, victim)
                watcher = cluster.others(victim)[0]
                eventually(lambda: watcher.writer() and cluster.host_of(watcher.writer()) is not victim, 60,
                           "a writer on another host")
                gap = load.wait_for_acknowledgement(began)
                load.wait_for_progress(30)
                heal()
                cluster.wait()
                load.wait_for_progress(30)
            self.verify(cluster, load)
            self.report(f"{hurt.__name__.replace('_', ' ')}: next commit after {gap:.1f} s; {load.summary()}")

    @check
    def test_serves_through_every_host(self):
        """Each proxy leads to the writer and to every instance; clients are known by their own address."""
        with self.hosts() as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY, v INT)")
            writer = cluster.hosts["host-a"].writer()
            for number, host in enumerate(cluster.hosts.values()):
                self.assertEqual(cluster.query("SELECT @@aurora_server_id", host)[0][0], writer)
                cluster.query(f"INSERT INTO d.t VALUES ({number}, {number})", host)
                for port, instance in ((3311, "db-1"), (3312, "db-2"), (3313, "db-3")):
                    self.assertEqual(cluster.query("SELECT @@aurora_server_id", host, port)[0][0], instance)
                    user = cluster.query("SELECT USER()", host, port)[0][0]
                    self.assertEqual(user, f"{cluster.user}@10.77.0.254")
            for host in cluster.hosts.values():
                eventually(lambda: cluster.query("SELECT COUNT(*) FROM d.t", host, 3307)[0][0] == 3, 10, "rows on readers")
                self.assertEqual(cluster.hosts["host-a"].decides(), host.decides())
            self.strangers_are_refused(cluster)
            moved = cluster.others(cluster.hosts[cluster.hosts["host-a"].decides()])[0]
            moved.ctl("failover", "--to", "db-3")
            eventually(lambda: moved.writer() == "db-3", 10, "the new writer known here")
            cluster.query("INSERT INTO d.t VALUES (9, 9)", moved)
            eventually(cluster.copies_equal, 60, "six equal copies")

    def strangers_are_refused(self, cluster):
        """Without a certificate of the cluster nobody gets further than the handshake, nor may relay."""
        address = cluster.hosts["host-b"].address
        for port in (7400, 7402):
            with socket.create_connection((address, port), 10) as plain:
                plain.sendall(b"\5\0\0\0\1\0\0\0hello")
                plain.settimeout(10)
                with contextlib.suppress(ConnectionError):
                    while plain.recv(100):
                        pass
            with socket.create_connection((address, port), 10) as bare, self.assertRaises((ssl.SSLError, ConnectionError)):
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
                context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
                with context.wrap_socket(bare) as tls:
                    tls.settimeout(10)
                    tls.sendall(b"hello")
                    if not tls.recv(1):
                        raise ConnectionError
        with self.assertRaises(pymysql.MySQLError):
            cluster.connect(cluster.hosts["host-b"], port=7412)
        for name in ("sixfoldd", "storage"):
            logs = [log for log in cluster.hosts["host-b"].logs() if log.name.startswith(name)]
            self.assertTrue(any("refused 10.77.0.254" in log.read_text() for log in logs), name)

    def test_writers_host_killed(self):
        def writers_host_killed(cluster, victim):
            victim.kill()
            return victim.start
        self.hurt_writers_host(writers_host_killed)

    def test_writers_host_cut_off(self):
        def writers_host_cut_off(cluster, victim):
            victim.cut_off()
            return victim.heal
        self.hurt_writers_host(writers_host_cut_off)

    def test_writers_host_mute(self):
        """What it sends is lost; what the others send arrives."""
        def writers_host_mute(cluster, victim):
            for other in cluster.others(victim):
                victim.mute_towards(other)
            return victim.heal
        self.hurt_writers_host(writers_host_mute)

    def test_writers_host_deaf(self):
        """What it sends arrives; what the others send is lost."""
        def writers_host_deaf(cluster, victim):
            for other in cluster.others(victim):
                other.mute_towards(victim)

            def heal():
                for host in cluster.hosts.values():
                    host.heal()
            return heal
        self.hurt_writers_host(writers_host_deaf)

    def test_each_host_killed_in_turn(self):
        with self.hosts() as cluster:
            load = load_on(cluster)
            with load:
                for victim in cluster.hosts.values():
                    load.wait_for_progress(20)
                    began = time.monotonic()
                    victim.kill()
                    load.wait_for_acknowledgement(began)
                    load.wait_for_progress(20)
                    victim.start()
                    cluster.wait()
                    eventually(lambda: all(copy["state"] == "ok" for copy in victim.status()["copies"]), 60, "six healthy copies")
            self.verify(cluster, load)
            self.report(load.summary())

    def test_decider_killed_and_two_hosts_that_miss_each_other(self):
        """sixfoldd of the host that decides dies: nothing else ends; then the others cannot reach each other."""
        with self.hosts() as cluster:
            load = load_on(cluster)
            with load:
                load.wait_for_progress(20)
                decider = cluster.hosts[cluster.hosts["host-a"].decides()]
                writer = decider.writer()
                decider.daemon.kill()
                decider.killed_at.append(time.time())
                decider.daemon.wait()
                one, other = cluster.others(decider)
                eventually(lambda: one.decides() in (one.name, other.name), 30, "another host decides")
                load.wait_for_progress(20)
                self.assertEqual(one.writer(), writer)
                decider.start_daemon()
                cluster.wait()
                one.mute_towards(other)
                other.mute_towards(one)
                load.wait_for_progress(50)
                one.heal(), other.heal()
                load.wait_for_progress(20)
            self.verify(cluster, load)
            self.report(load.summary())

    def test_the_maintenance_window_is_for_all_hosts(self):
        """Whoever decides starts all instances anew, the writer, which is another host's, last."""
        with self.hosts(change=lambda c: c.update(maintenance_window=window_of_now())) as cluster:
            decider = cluster.hosts[cluster.hosts["host-a"].decides()]
            writer = next(name for name, host in cluster.instance_hosts.items() if host != decider.name)
            decider.ctl("failover", "--to", writer)
            cluster.wait()
            cluster.rewrite(lambda c: c.update(parameters={"back_log": 77}))
            for host in cluster.hosts.values():
                self.assertIn("later: parameter back_log", host.ctl("apply").stdout)

            def values():
                return [cluster.query("SELECT @@back_log", port=port)[0][0] for port in (3311, 3312, 3313)]
            eventually(lambda: values() == [77] * 3, 90, "the restarts")
            turns = told(decider, r"maintenance: (\S+) starts anew, for back_log")
            self.assertEqual((len(turns), turns[-1]), (3, writer))

    def test_readers_come_with_the_load_and_go_whoever_decides(self):
        def scaling(cluster):
            cluster["auto_scaling"] = {"min": 1, "max": 3, "metric": "connections", "target": 2, "scale_out_cooldown_s": 1,
                                       "scale_in_cooldown_s": 1}
        with self.hosts(change=scaling) as cluster:
            decider = cluster.hosts[cluster.hosts["host-a"].decides()]
            clients = [cluster.connect(port=3307, timeout_s=60) for _ in range(5)]

            def seen(host):
                return next((entry for entry in host.status()["instances"] if entry["id"] == "scaled-1"), None)
            for host in cluster.hosts.values():
                eventually(lambda: seen(host)["state"] == "ready", 30, f"the new reader known on {host.name}")
                eventually(lambda: cluster.query("SELECT @@aurora_server_id", host, 3307)[0][0] == "scaled-1", 30,
                           f"a client there by way of {host.name}")
            self.assertEqual([entry["host"] for entry in decider.status()["instances"]].count(seen(decider)["host"]), 2)

            pid = seen(decider)["pid"]
            decider.daemon.kill()
            decider.killed_at.append(time.time())
            decider.daemon.wait()
            one, other = cluster.others(decider)
            eventually(lambda: one.decides() in (one.name, other.name), 30, "another host decides")
            silent = seen(one)["host"] == decider.name  # then nothing is heard of the reader
            self.assertIn(seen(one)["state"], ("ready", "unknown") if silent else ("ready",))
            decider.start_daemon()
            cluster.wait()
            self.assertEqual((seen(one)["state"], seen(one)["pid"]), ("ready", pid))
            for client in clients:
                client.close()
            for host in cluster.hosts.values():
                eventually(lambda: seen(host) is None, 60, f"none left on {host.name}")
            cluster.wait()

    def test_slow_host(self):
        """A thin line to one host, a reader's, then the writer's: writes go on."""
        with self.hosts() as cluster:
            load = load_on(cluster)
            with load:
                load.wait_for_progress(30)
                writers = cluster.host_of(cluster.hosts["host-a"].writer())
                for victim in (cluster.others(writers)[0], writers):
                    how = victim.slow_down()
                    began, before = time.monotonic(), len(load.acknowledged)
                    load.wait_for_progress(500)
                    self.report(f"{'the writer' if victim is writers else 'a reader'}'s host slowed ({how}): "
                                f"{(len(load.acknowledged) - before) / (time.monotonic() - began):.0f} commits/s")
                    victim.heal()
            self.verify(cluster, load)
