"""Tests that the reported health is accurate.

`writable` agrees with the outcome of a commit, a degraded cluster reports the reason, and actions that would stop all
writes require --force.
"""
import os
import signal

import pymysql

from lib.cluster import eventually, exported
from lib.test_case import IntegrationTest, check
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

SETTINGS = {"quorum_loss_timeout_ms": 2000, "max_replica_lag_ms": 1500}


def metric(cluster, name, label=""):
    lines = cluster.api_text("GET", "/metrics")[1].split("\n")
    return next(float(line.split()[-1]) for line in lines if line.startswith(name + "{") and label in line)


def health(cluster):
    return cluster.status()["health"]


def has_reason(cluster, text):
    return any(text in reason for reason in health(cluster)["reasons"])


def wait_for_event(cluster, text):
    eventually(lambda: text in cluster.ctl("event", "list").stdout, 30, f"the event '{text}'")


def stall_logs(cluster, nodes, seconds=3600):
    """Stalls log writes on the given copies. Their storage daemons still receive messages from the writer."""
    for node in nodes:
        cluster.query(f"ALTER SYSTEM SIMULATE 100 PERCENT DISK FAILURE IN NODE {node} FOR INTERVAL {seconds} SECOND")


def stall_az(cluster, index):
    """Stalls both copies of an AZ and waits until there is a durable batch that the AZ cannot apply."""
    stall_logs(cluster, (2 * index, 2 * index + 1))

    def lags():
        lag_ms = cluster.status()["storage"][index]["apply_lag_ms"]
        if lag_ms == 0:
            cluster.query("INSERT INTO d.t VALUES ()")
        return lag_ms > 300
    eventually(lags, 60, "apply lag")


def create_table(cluster):
    cluster.query("CREATE DATABASE d")
    cluster.query("CREATE TABLE d.t (id INT AUTO_INCREMENT PRIMARY KEY)")


@check
class OneHost(IntegrationTest):
    def test_super_read_only(self):
        with self.cluster() as cluster:
            cluster.query("SET GLOBAL super_read_only = ON")
            eventually(lambda: has_reason(cluster, "super_read_only is ON"), 30, "the reason in the health report")
            self.assertFalse(health(cluster)["writable"])
            cluster.query("SET GLOBAL super_read_only = OFF")
            cluster.ctl("wait", "--healthy")
            create_table(cluster)

    def test_detached_copies(self):
        with self.cluster(settings=SETTINGS) as cluster:
            create_table(cluster)
            cluster.ctl("wait", "--healthy")
            self.assertTrue(cluster.ctl("status").stdout.startswith("health: ok, writable\n"))

            for copy in ("1", "3"):
                cluster.ctl("copy", "detach", copy)
            shown = cluster.ctl("status").stdout
            self.assertTrue(shown.startswith("health: DEGRADED, writable\n"), shown)
            self.assertIn("  - copy 3 in az-b is detached\n", shown)
            self.assertEqual([metric(cluster, "sixfold_healthy"), metric(cluster, "sixfold_writable"),
                              metric(cluster, "sixfold_degraded", 'reason="copy"')], [0, 1, 1])
            self.assertIn("DEGRADED", cluster.ctl("wait").stdout)
            self.assertEqual(cluster.ctl("wait", "--healthy", "--timeout", "0", check=False).returncode, 1)
            wait_for_event(cluster, "copy 1 in az-a is detached")
            wait_for_event(cluster, f"cluster {cluster.id} is degraded")

            self.assertIn("--force", cluster.ctl("copy", "detach", "5", check=False).stderr)
            self.assertEqual(cluster.api("POST", "/v1/storage/az-c", {"cmd": "detach", "copy": 5})[0], 409)
            cluster.query("INSERT INTO d.t VALUES ()")

            cluster.ctl("copy", "detach", "5", "--force")
            code, answer = cluster.api("GET", "/v1/health")
            self.assertEqual((code, answer["state"], answer["writable"]), (503, "degraded", False))
            self.assertEqual(metric(cluster, "sixfold_writable"), 0)
            self.assertIn("no write quorum: 3 of 6", cluster.ctl("wait", "--timeout", "0", check=False).stderr)
            with self.assertRaises(pymysql.MySQLError):
                cluster.query("INSERT INTO d.t VALUES ()", timeout_s=3)

            cluster.allow_error("promotion failed: .*fewer than 4 copies")
            cluster.kill(cluster.writer())
            eventually(lambda: has_reason(cluster, "there is no writer: a promotion needs a write quorum"), 30, "the missing quorum in the health report")
            for copy in ("1", "3", "5"):
                cluster.ctl("copy", "attach", copy)
            cluster.ctl("wait", "--healthy")
            cluster.query("INSERT INTO d.t VALUES ()")
            wait_for_event(cluster, "copy-0 is healthy again")
            wait_for_event(cluster, f"cluster {cluster.id} is ok")

    def test_disks_that_stop_writing(self):
        """No copy reports a fault: only the writer knows that its commit is not acknowledged."""
        with self.cluster(settings=SETTINGS) as cluster:
            create_table(cluster)
            stall_logs(cluster, (0, 2, 4))

            def commit_hangs():
                try:
                    cluster.query("INSERT INTO d.t VALUES ()", timeout_s=2)
                except pymysql.OperationalError:
                    return True
            eventually(commit_hangs, 30, "a commit that hangs")
            eventually(lambda: not health(cluster)["writable"], 30, "the cluster to become unwritable")
            stall_logs(cluster, (0, 2, 4), seconds=0)
            cluster.ctl("wait", "--healthy")
            cluster.query("INSERT INTO d.t VALUES ()")

    def test_a_reader_whose_az_cannot_apply_has_current_definitions(self):
        with self.cluster(settings=SETTINGS) as cluster:
            create_table(cluster)
            cluster.query("CREATE USER ann IDENTIFIED BY 'secret'")
            cluster.query("GRANT SELECT ON d.t TO ann")

            def read_as_ann():
                with cluster.connect("db-3", user="ann") as connection:
                    return connection.cursor().execute("SELECT * FROM d.t") >= 0
            eventually(read_as_ann, 20, "the privilege at the reader")
            stall_az(cluster, 0)
            cluster.query("REVOKE SELECT ON d.t FROM ann")
            cluster.query("INSERT INTO d.t VALUES (-1)")
            eventually(lambda: cluster.query("SELECT id FROM d.t WHERE id = -1", "db-3"), 20, "the row at the reader")
            with self.assertRaisesRegex(pymysql.MySQLError, "1142"):
                read_as_ann()
            eventually(lambda: has_reason(cluster, "AZ az-a cannot apply the log"), 30, "the reason in the health report")
            self.assertGreater(metric(cluster, "sixfold_apply_lag_seconds", "az-a"), 1)
            eventually(lambda: health(cluster)["writable"], 30, "the cluster to become writable")
            stall_logs(cluster, (0, 1), seconds=0)
            cluster.ctl("wait", "--healthy")

    def test_the_last_cluster_endpoint(self):
        with self.cluster(fakes=True) as cluster:
            cluster.ctl("endpoint", "delete", "relay")
            before = exported(cluster)
            for command in ("endpoint delete main", "endpoint modify main --type reader"):
                self.assertIn("last cluster endpoint", cluster.ctl(*command.split(), check=False).stderr)
            self.assertEqual(cluster.api("DELETE", "/v1/endpoints/main")[0], 409)
            self.assertEqual(exported(cluster), before)
            self.assertEqual(cluster.targets("main"), [cluster.writer()])

            for remove in (lambda: cluster.ctl("endpoint", "delete", "main", "--force"),
                           lambda: cluster.api("PUT", "/v1/endpoints/main", {"type": "reader", "force": True}),
                           lambda: cluster.api("DELETE", "/v1/endpoints/main?force=true")):
                remove()
                self.assertTrue(has_reason(cluster, "there is no cluster endpoint"))
                cluster.ctl("apply", "--overwrite")
                cluster.ctl("endpoint", "delete", "relay")
                cluster.ctl("wait", "--healthy")

            cluster.rewrite(lambda c: c.update(endpoints=[e for e in c["endpoints"] if e["type"] != "cluster"]))
            self.assertIn("--force", cluster.ctl("apply", check=False).stderr)
            self.assertIn("endpoint main removed", cluster.ctl("apply", "--force").stdout)


class OnThreeHosts(IntegrationTest):
    @check
    def test_an_az_that_cannot_apply_loses_its_writer_and_its_readers(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        with ThreeHosts(self.build, settings=SETTINGS) as cluster:
            create_table(cluster)
            old = cluster.hosts["host-a"].writer()
            observer = cluster.others(cluster.host_of(old))[0]
            index = list(cluster.hosts).index(cluster.host_of(old).name)
            stall_logs(cluster, (2 * index, 2 * index + 1))

            def handed_over():
                if observer.writer() not in (None, old):
                    return True
                cluster.query("INSERT INTO d.t VALUES ()", timeout_s=2)
            eventually(handed_over, 90, "a writer on another host")
            eventually(lambda: cluster.query("INSERT INTO d.t VALUES ()") == (), 30, "a commit")

            def is_excluded():
                status = observer.status()
                instance = next(entry for entry in status["instances"] if entry["id"] == old)
                readers = next(entry["targets"] for entry in status["endpoints"] if entry["type"] == "reader")
                return instance["state"] == "ready" and instance["replica_lag_ms"] > 1500 and readers and old not in readers
            eventually(is_excluded, 60, "the old writer as a reader outside the endpoint")
            eventually(lambda: has_reason(observer, "cannot apply the log") and health(observer)["writable"], 30, "a degraded but writable cluster")

            def is_refused():
                """Returns true for the expected refusal. The leader may learn of the restart later than the observer.
                """
                done = observer.ctl("failover", "--to", old, check=False)
                self.assertNotEqual(done.returncode, 0)
                return "cannot take over" in done.stderr
            eventually(is_refused, 30, "the refusal of a failover")

            # The new writer cannot reach the stalled daemon, so only a restart ends the simulated fault.
            os.kill(observer.status()["storage"][index]["pid"], signal.SIGKILL)
            observer.ctl("wait", "--healthy")
