"""Tests that the hosts of a serverless cluster pause together, and that a client of any host resumes the cluster."""
import concurrent.futures
import os
import random
import time
import unittest
import urllib.error
import urllib.request

from lib.backups import FREQUENT_UPLOADS
from lib.cluster import eventually
from lib.hosts import host_faults
from lib.many_hosts_cluster import ManyHosts
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

READINESS_PORT = 6306


def programs_of(host):
    return {os.path.basename(os.readlink(f"/proc/{pid}/exe")) for pid in host.processes()}


def is_ready(host):
    try:
        return urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{host.address}:{READINESS_PORT}", timeout=20).status == 200
    except urllib.error.HTTPError:
        return False


@unittest.skipIf(three_hosts_skip_reason(), three_hosts_skip_reason())
class PauseOnThreeHosts(IntegrationTest):
    databases = 0

    def three_hosts(self, pause_after_s):
        def change(config):
            config.update(serverless={"min_acu": 0, "max_acu": 1, "pause_after_s": pause_after_s}, backup={"url": str(cluster.directory / "backup")})
            config["endpoints"][0]["readiness_port"] = READINESS_PORT
        cluster = ThreeHosts(self.build, settings=FREQUENT_UPLOADS)
        cluster.rewrite(change)
        return cluster

    def write(self, cluster, host):
        """Commits through a host without any retry, and checks that no earlier commit is lost."""
        self.databases += 1
        with cluster.connect(host, timeout_s=90) as connection, connection.cursor() as cursor:
            cursor.execute(f"CREATE DATABASE d{self.databases}")
            self.assertEqual(cursor.execute("SHOW DATABASES LIKE 'd%'"), self.databases)

    def await_pause(self, cluster):
        eventually(lambda: all(programs_of(host) - {"etcd"} == {"sixfoldd"} and host.status()["pause"]["state"] == "paused"
                               for host in cluster.others()), 120, "the pause")

    def pause(self, cluster):
        eventually(lambda: random.choice(cluster.others()).ctl("cluster", "pause"), 120, "a successful pause")
        self.await_pause(cluster)

    def test_an_idle_cluster_pauses_and_any_host_resumes_it(self):
        with self.three_hosts(pause_after_s=1) as cluster:
            for host in cluster.others():
                self.write(cluster, host)
                self.await_pause(cluster)
                status = host.status()
                self.assertGreaterEqual(status["backup"]["uploaded_lsn"], status["volume"]["vdl"])
            one, other = cluster.others(cluster.hosts[eventually(host.leader, 30, "a leader")])
            with cluster.connect(one, 3307, timeout_s=90) as session:
                eventually(lambda: "1 open connection" in other.ctl("cluster", "pause", check=False).stderr, 60, "the refusal")
                session.ping(reconnect=False)

    @slow
    def test_it_resumes_without_a_host_or_without_etcd(self):
        with self.three_hosts(pause_after_s=86400) as cluster:
            lost = cluster.host_of(cluster.hosts["host-a"].writer())
            one, other = cluster.others(lost)
            self.pause(cluster)
            lost.kill()
            other.kill()
            eventually(lambda: not is_ready(one), 30, "the last host to fail its readiness check")
            self.assertRegex(one.ctl("status").stdout, f"(?s)NOT WRITABLE.*host {lost.name} is unreachable")
            self.assertCountEqual([instance["state"] for instance in one.status()["instances"]], ["paused", "unknown", "unknown"])
            eventually(lambda: f"host {lost.name} is unreachable" in one.ctl("event", "list").stdout, 30, "the event")
            other.start()
            eventually(lambda: is_ready(one) and is_ready(other), 60, "two hosts to be ready")
            self.assertEqual(other.status()["pause"]["state"], "paused")
            self.write(cluster, one)
            lost.start()
            eventually(lambda: lost.status()["pause"]["state"] == "running", 90, "the returning host to resume")
            self.pause(cluster)
            with host_faults.stopped(cluster.others(), "etcd"):
                eventually(lambda: all(host.leader() != host.name for host in cluster.others()), 60, "the leader to step down")
                self.write(cluster, other)

    @slow
    def test_sixfoldd_is_killed_during_a_pause(self):
        with self.three_hosts(pause_after_s=86400) as cluster, concurrent.futures.ThreadPoolExecutor(1) as pool:
            for program in ("sixfold-proxy", "sixfold-compute"):
                for kills_leader in (True, False):
                    leader = cluster.hosts[eventually(cluster.hosts["host-a"].leader, 60, "a leader")]
                    victim = leader if kills_leader else cluster.others(leader)[0]
                    request = pool.submit(eventually, lambda: leader.ctl("cluster", "pause", check=False).returncode == 0 or victim.daemon.poll(), 120)
                    eventually(lambda: program not in programs_of(victim), 120, f"the exit of {program}")
                    victim.kill_daemon()
                    request.result()
                    self.write(cluster, cluster.others(victim)[0])
                    victim.start_daemon()
                    eventually(lambda: victim.status()["pause"]["state"] == "running", 90, "the host to run")
                    cluster.wait()

    @slow
    def test_no_client_fails_around_automatic_pauses(self):
        with self.three_hosts(pause_after_s=1) as cluster:
            for _ in range(15):
                host = random.choice(cluster.others())
                eventually(lambda: host.status()["pause"]["state"] in ("pausing", "paused"), 120, "a pause to begin")
                time.sleep(random.choice((0, 0, 0.05, 0.2)))  # The client arrives at a random step.
                self.write(cluster, random.choice(cluster.others()))

    @slow
    def test_hosts_join_and_leave_a_paused_cluster(self):
        with ManyHosts(self.build, compute_hosts=0) as cluster:
            first = cluster.hosts["host-a"]
            first.ctl("serverless", "set", "--min-acu", "0", "--max-acu", "1")
            self.pause(cluster)
            new = cluster.join(cluster.new_host("compute-1"), first)
            first.ctl("instance", "create", "db-4", "--host", new.name, "--listen", "0.0.0.0:3314")
            cluster.wait()
            first.ctl("failover", "--to", "db-4")
            self.pause(cluster)
            first.ctl("host", "remove", new.name)
            new.wait_for_exit()
            cluster.forget_host(new)
            self.write(cluster, first)
