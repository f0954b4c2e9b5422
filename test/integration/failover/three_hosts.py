"""Tests a cluster on three hosts (conf/three-hosts.yaml), which are simulated by network namespaces.

Each host is one AZ. Storage traffic uses mutual TLS, and etcd elects the leader. Hosts are killed, partitioned and
slowed down under a write load. Every row is checked afterwards, and there must never be two leaders at once.
"""
import concurrent.futures
import contextlib
import signal
import socket
import ssl
import time

import pymysql

from lib.cluster import eventually
from lib.hosts.host_faults import signal_program, stopped
from lib.maintenance import current_maintenance_window, find_in_daemon_logs
from lib.test_case import IntegrationTest, check
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason
from lib.workload import prepare_load_on_hosts


class ThreeHostFailover(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        cls.reason = three_hosts_skip_reason()

    def setUp(self):
        if self.reason:
            self.skipTest(self.reason)

    def hosts(self, **options):
        return ThreeHosts(self.build, **options)

    def verify(self, cluster, load):
        """Waits for all hosts, then checks that no acknowledged commit is lost and that the six copies are equal."""
        cluster.wait()
        with contextlib.closing(cluster.connect(database="load_test", timeout_s=60)) as connection:
            violations = load.check(connection)
        self.assertEqual(violations[:10], [], load.summary())
        self.assertGreater(len(load.acknowledged), 0)
        eventually(cluster.copies_equal, 120, "six equal copies")

    def run_with_fault_on_writers_host(self, inject_fault, allow=()):
        """Injects a fault on the writer's host under load, and checks that another host takes over without data loss.

        `inject_fault(cluster, host)` returns a function that repairs the fault. `allow` lists the expected log errors.
        """
        with self.hosts(settings={"writer_silence_ms": 300}) as cluster:
            for pattern in allow:
                cluster.allow_error(pattern)
            load = prepare_load_on_hosts(cluster)
            with load:
                load.wait_for_progress(30)
                victim = cluster.host_of(cluster.hosts["host-b"].writer())
                began = time.monotonic()
                heal = inject_fault(cluster, victim)
                observer = cluster.others(victim)[0]
                eventually(lambda: observer.writer() and cluster.host_of(observer.writer()) is not victim, 60,
                           "a writer on another host")
                gap = load.wait_for_acknowledgement(began)
                load.wait_for_progress(30)
                heal()
                cluster.wait()
                load.wait_for_progress(30)
            self.verify(cluster, load)
            self.report(f"{inject_fault.__name__.replace('_', ' ')}: next commit after {gap:.1f} s; {load.summary()}")

    @check
    def test_serves_through_every_host(self):
        """Each proxy routes to the writer and to every instance, and the server sees the client's own address."""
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
                self.assertEqual(cluster.hosts["host-a"].leader(), host.leader())
            self.assert_unauthenticated_peers_are_refused(cluster)
            follower = cluster.others(cluster.hosts[cluster.hosts["host-a"].leader()])[0]
            follower.ctl("failover", "--to", "db-3")
            eventually(lambda: follower.writer() == "db-3", 10, "the follower to see the new writer")
            cluster.query("INSERT INTO d.t VALUES (9, 9)", follower)
            eventually(cluster.copies_equal, 60, "six equal copies")

    def assert_unauthenticated_peers_are_refused(self, cluster):
        """Checks that a peer without a cluster certificate fails the handshake and cannot relay connections."""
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
        self.run_with_fault_on_writers_host(writers_host_killed)

    def test_writers_host_lost_without_etcd(self):
        """The other hosts replace the writer by themselves, and keep their choice when etcd returns."""
        with self.hosts(settings={"writer_silence_ms": 1000, "host_timeout_ms": 30_000}) as cluster:
            load = prepare_load_on_hosts(cluster)
            with load:
                load.wait_for_progress(30)
                victim = cluster.host_of(cluster.hosts["host-b"].writer())
                survivors = cluster.others(victim)
                for host in survivors:
                    host.etcd.send_signal(signal.SIGSTOP)
                began = time.monotonic()
                victim.kill()
                load.wait_for_acknowledgement(began)
                writer = eventually(lambda: cluster.query("SELECT @@aurora_server_id", survivors[0])[0][0], 30, "a writer")
                for host in survivors:
                    eventually(lambda: cluster.query("SELECT @@aurora_server_id", host)[0][0] == writer, 30, "the new writer")
                    host.etcd.send_signal(signal.SIGCONT)
                victim.start()
                cluster.wait()
                self.assertEqual([host.writer() for host in cluster.hosts.values()], [writer] * 3)
            self.verify(cluster, load)

    def test_writers_host_cut_off(self):
        def writers_host_cut_off(cluster, victim):
            victim.cut_off()
            return victim.heal
        self.run_with_fault_on_writers_host(writers_host_cut_off)

    def test_writers_host_cannot_send(self):
        """Packets from the writer's host to the other hosts are dropped. Packets to it still arrive."""
        def writers_host_cannot_send(cluster, victim):
            for other in cluster.others(victim):
                victim.drop_packets_to(other)
            return victim.heal
        self.run_with_fault_on_writers_host(writers_host_cannot_send)

    def test_writers_host_cannot_receive(self):
        """Packets from the other hosts to the writer's host are dropped. Packets from it still arrive."""
        def writers_host_cannot_receive(cluster, victim):
            for other in cluster.others(victim):
                other.drop_packets_to(victim)

            def heal():
                for host in cluster.hosts.values():
                    host.heal()
            return heal
        self.run_with_fault_on_writers_host(writers_host_cannot_receive)

    def test_each_host_killed_in_turn(self):
        with self.hosts() as cluster:
            load = prepare_load_on_hosts(cluster)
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

    def test_leader_killed_and_then_two_hosts_partitioned(self):
        """Killing the leader's sixfoldd causes no failover. Writes also continue when the other two hosts are
        partitioned.
        """
        with self.hosts() as cluster:
            load = prepare_load_on_hosts(cluster)
            with load:
                load.wait_for_progress(20)
                leader = cluster.hosts[cluster.hosts["host-a"].leader()]
                writer = leader.writer()
                leader.kill_daemon()
                one, other = cluster.others(leader)
                eventually(lambda: one.leader() in (one.name, other.name), 30, "a new leader")
                load.wait_for_progress(20)
                self.assertEqual(one.writer(), writer)
                leader.start_daemon()
                cluster.wait()
                one.drop_packets_to(other)
                other.drop_packets_to(one)
                load.wait_for_progress(50)
                one.heal(), other.heal()
                load.wait_for_progress(20)
            self.verify(cluster, load)
            self.report(load.summary())

    def test_a_failover_to_an_instance_that_has_just_become_ready(self):
        """The instance's own host knows that it is ready before the leader does. One attempt could succeed by chance."""
        with self.hosts() as cluster:
            observer = cluster.hosts["host-a"]
            for _ in range(6):
                writer, leader = eventually(observer.writer, 30, "a writer"), observer.leader()
                target = next(instance for instance, host in cluster.instance_hosts.items() if instance != writer and host != leader)
                cluster.host_of(target).ctl("instance", "reboot", target)
                cluster.host_of(target).ctl("failover", "--to", target)
                cluster.wait()
                eventually(lambda target=target: observer.writer() == target, 30, f"{target} to be the writer")

    def test_a_failover_from_a_host_that_learns_of_a_promotion_before_the_leader(self):
        patient = dict.fromkeys(("hang_after_ms", "host_timeout_ms", "writer_silence_ms"), 20_000)
        hosts = self.hosts(settings=patient, change=lambda c: c["etcd"].update(lease_s=20))
        with hosts as cluster, concurrent.futures.ThreadPoolExecutor() as pool:
            leader = cluster.hosts[cluster.hosts["host-a"].leader()]
            promoted, informed = cluster.others(leader)
            instance_on = {host: instance for instance, host in cluster.instance_hosts.items()}
            first, second, third = (instance_on[host.name] for host in (leader, promoted, informed))
            leader.ctl("failover", "--to", first)
            cluster.wait()
            with stopped([promoted], "sixfold-compute"):
                earlier = pool.submit(leader.ctl, "failover", "--to", second)
                eventually(lambda: find_in_daemon_logs(leader, f"(?s)failover from {first} to {second}.*promoting {second}"), 30, "the promotion")
                promoted.drop_packets_to(leader)
            eventually(lambda: informed.writer() == second, 30, "the announcement of the new writer")
            later = pool.submit(informed.ctl, "failover", "--to", third)
            eventually(lambda: later.done() or find_in_daemon_logs(leader, f"failover from {second} to {third}"), 30, "the leader's decision")
            promoted.heal()
            earlier.result(), later.result()
            cluster.wait()
            self.assertEqual(leader.writer(), third)

    def test_a_promotion_that_waited_in_a_stalled_host_does_not_replace_a_later_writer(self):
        with self.hosts() as cluster:
            leader = cluster.hosts[cluster.hosts["host-a"].leader()]
            stalled, _ = cluster.others(leader)
            instance_on = {host: instance for instance, host in cluster.instance_hosts.items()}
            leader.ctl("failover", "--to", instance_on[leader.name])
            cluster.wait()
            stalled.daemon.send_signal(signal.SIGSTOP)
            try:
                refusal = leader.ctl("failover", "--to", instance_on[stalled.name], check=False).stderr
                self.assertIn("The previous writer has stepped down", refusal)
                writer = eventually(lambda: cluster.query("SELECT @@aurora_server_id", leader)[0][0], 60, "another writer")
                session = cluster.connect(leader)
                cluster.query("CREATE DATABASE later", leader)
                port = 3310 + int(instance_on[stalled.name][-1])
                eventually(lambda: cluster.query("SHOW DATABASES LIKE 'later'", stalled, port), 30, "the instance to follow the new writer")
            finally:
                stalled.daemon.send_signal(signal.SIGCONT)
            eventually(lambda: any("outdated promotion" in log.read_text() for log in stalled.logs()), 30, "the refusal")
            cluster.wait()
            session.ping(reconnect=False)
            self.assertEqual(leader.writer(), writer)

    def test_hosts_stop_without_an_error_during_a_promotion(self):
        with self.hosts() as cluster:
            victim = cluster.host_of(cluster.hosts["host-a"].writer())
            logs = [log for host in cluster.hosts.values() for log in host.logs()]

            def openings():
                return sum(log.read_text().count("is open for writing") for log in logs)
            before = openings()
            signal_program(victim, "sixfold-compute", signal.SIGKILL)
            # The successor now waits for the end of the former writer's lease. Leaving the block checks the logs.
            eventually(lambda: openings() > before, 60, "a promotion", interval_s=0.002)

    def test_a_refused_failover_differs_from_an_unanswered_one(self):
        with self.hosts() as cluster:
            leader = cluster.hosts[cluster.hosts["host-a"].leader()]
            follower = cluster.others(leader)[0]
            self.assertEqual(follower.ctl("failover", "--to", "db-9", check=False).stderr,
                             f"sixfoldctl: host {leader.name}: there is no instance db-9. Did you mean db-1?\n")
            leader.daemon.send_signal(signal.SIGSTOP)
            try:
                self.assertIn("the leader did not answer", follower.ctl("failover", "--to", "db-9", check=False).stderr)
            finally:
                leader.kill()
                leader.start()
            cluster.wait()

    def test_a_host_whose_sixfoldd_is_stopped_follows_a_failover(self):
        with self.hosts() as cluster:
            leader = cluster.hosts[cluster.hosts["host-a"].leader()]
            outdated, third = cluster.others(leader)
            instance_on = {host: instance for instance, host in cluster.instance_hosts.items()}
            former = instance_on[leader.name]
            leader.ctl("failover", "--to", former)
            cluster.wait()
            eventually(lambda: cluster.query("SELECT @@aurora_server_id", outdated) == ((former,),), 30, "the first writer")
            port = 3310 + int(former[-1])
            outdated.daemon.send_signal(signal.SIGSTOP)
            try:
                leader.ctl("failover", "--to", instance_on[third.name])
                eventually(lambda: cluster.query("SELECT @@innodb_read_only", leader, port)[0][0], 60, "the former writer to be a reader")
                cluster.query("CREATE DATABASE later", outdated)
            finally:
                outdated.daemon.send_signal(signal.SIGCONT)
            self.assertEqual(cluster.query("SHOW DATABASES LIKE 'later'", third), (("later",),))

    def test_the_maintenance_window_covers_all_hosts(self):
        """The leader restarts all instances. The writer, which runs on another host, is restarted last."""
        with self.hosts(change=lambda c: c.update(maintenance_window=current_maintenance_window())) as cluster:
            leader = cluster.hosts[cluster.hosts["host-a"].leader()]
            writer = next(name for name, host in cluster.instance_hosts.items() if host != leader.name)
            leader.ctl("failover", "--to", writer)
            cluster.wait()
            cluster.rewrite(lambda c: c.update(parameters={"back_log": 77}))
            self.assertIn("pending: parameter back_log", leader.ctl("apply").stdout)

            def values():
                return [cluster.query("SELECT @@back_log", port=port)[0][0] for port in (3311, 3312, 3313)]
            eventually(lambda: values() == [77] * 3, 90, "the restarts")
            # The restarted instance may answer before its successor has been promoted.
            eventually(lambda: leader.writer() in cluster.instance_hosts.keys() - {writer}, 60, "the failover")
            restarted = find_in_daemon_logs(leader, r"maintenance: restarting (\S+) to apply back_log")
            self.assertEqual((len(restarted), restarted[-1]), (3, writer))

    def test_auto_scaling_continues_under_a_new_leader(self):
        def scaling(cluster):
            cluster["auto_scaling"] = {"min": 1, "max": 3, "metric": "connections", "target": 2, "scale_out_cooldown_s": 1,
                                       "scale_in_cooldown_s": 1}
        with self.hosts(change=scaling) as cluster:
            leader = cluster.hosts[cluster.hosts["host-a"].leader()]
            clients = [cluster.connect(port=3307, timeout_s=60) for _ in range(5)]

            def scaled_reader(host):
                return next((entry for entry in host.status()["instances"] if entry["id"] == "scaled-1"), None)
            for host in cluster.hosts.values():
                eventually(lambda: scaled_reader(host)["state"] == "ready", 30, f"{host.name} to see the new reader")
                eventually(lambda: cluster.query("SELECT @@aurora_server_id", host, 3307)[0][0] == "scaled-1", 30,
                           f"a connection to the new reader through {host.name}")
            self.assertEqual([entry["host"] for entry in leader.status()["instances"]].count(scaled_reader(leader)["host"]), 2)

            pid = scaled_reader(leader)["pid"]
            leader.kill_daemon()
            one, other = cluster.others(leader)
            eventually(lambda: one.leader() in (one.name, other.name), 30, "a new leader")
            unreachable = scaled_reader(one)["host"] == leader.name  # If so, no sixfoldd reports the reader's state.
            self.assertIn(scaled_reader(one)["state"], ("ready", "unknown") if unreachable else ("ready",))
            leader.start_daemon()
            cluster.wait()
            self.assertEqual((scaled_reader(one)["state"], scaled_reader(one)["pid"]), ("ready", pid))
            for client in clients:
                client.close()
            for host in cluster.hosts.values():
                eventually(lambda: scaled_reader(host) is None, 60, f"{host.name} to see the reader removed")
            cluster.wait()

    def test_slow_host(self):
        """Writes continue over a slow link, first to a reader's host and then to the writer's host."""
        with self.hosts() as cluster:
            load = prepare_load_on_hosts(cluster)
            with load:
                load.wait_for_progress(30)
                writers_host = cluster.host_of(cluster.hosts["host-a"].writer())
                for victim in (cluster.others(writers_host)[0], writers_host):
                    qdisc = victim.slow_down()
                    began, before = time.monotonic(), len(load.acknowledged)
                    load.wait_for_progress(500)
                    self.report(f"{'the writer' if victim is writers_host else 'a reader'}'s host slowed ({qdisc}): "
                                f"{(len(load.acknowledged) - before) / (time.monotonic() - began):.0f} commits/s")
                    victim.heal()
            self.verify(cluster, load)
