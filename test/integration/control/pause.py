"""Tests that an idle serverless cluster pauses, and that it resumes for clients and operations without losing a commit."""
import contextlib
import datetime
import itertools
import os
import pathlib
import signal
import threading
import time

import pymysql

from lib.backups import FREQUENT_UPLOADS
from lib.cluster import alive, eventually
from lib.runtime_clusters import address_of, ctl_json, listed, processes_of, query_at
from lib.test_case import IntegrationTest, check, slow

NEVER = 86400  # With this pause_after_s, the cluster pauses only on request.


def serverless(pause_after_s, instances=1):
    """Returns a function that edits a configuration so that the cluster can pause."""
    def change(config):
        config["serverless"] = {"min_acu": 0, "max_acu": 1, "pause_after_s": pause_after_s}
        config["instances"] = config["instances"][:instances]
        config["endpoints"] = [endpoint for endpoint in config["endpoints"] if endpoint["name"] in ("main", "main-ro", "relay")]
    return change


def pause_status(cluster):
    return cluster.api("GET", "/v1/status")[1]["pause"]


def wait_until_paused(cluster):
    eventually(lambda: pause_status(cluster)["state"] == "paused", 90, "the pause")


def pause(cluster):
    """Pauses the cluster. On a busy machine, a starting backup can outlast the timeout of one request."""
    eventually(lambda: cluster.ctl("cluster", "pause"), 90, "a successful pause")


def create_table(cluster):
    cluster.query("CREATE DATABASE d")
    cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY)")


def insert(cluster, number, port=None):
    cluster.query(f"INSERT INTO d.t VALUES ({number})", port=port, timeout_s=60)


def ids(cluster, endpoint="main"):
    return [row[0] for row in cluster.query("SELECT id FROM d.t ORDER BY id", endpoint, timeout_s=60)]


def utc_now():
    return datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


class PauseTest(IntegrationTest):
    def pausing_cluster(self, pause_after_s=NEVER, instances=1, **settings):
        return self.cluster(settings={**FREQUENT_UPLOADS, **settings}, change=serverless(pause_after_s, instances))

    def assert_paused(self, cluster):
        self.assertEqual(pause_status(cluster)["state"], "paused")
        self.assertEqual(processes_of(cluster.id), set())
        self.assertEqual(list(pathlib.Path("/dev/shm").glob(f"sixfold-{cluster.id}-az-*")), [])


@check
class Pause(PauseTest):
    def test_an_idle_cluster_pauses_and_a_client_resumes_it(self):
        with self.pausing_cluster(pause_after_s=1, instances=2) as cluster:
            with contextlib.closing(cluster.connect(timeout_s=60)):
                create_table(cluster)
                insert(cluster, 1)
                cluster.ctl("failover", "--to", "db-2")
                with contextlib.closing(cluster.connect("relay")):
                    self.assertIn("open connection", cluster.ctl("cluster", "pause", check=False).stderr)
            wait_until_paused(cluster)
            self.check_description(cluster)

            cluster.kill_daemon()
            cluster.start()
            self.check_description(cluster)

            self.assertEqual(ids(cluster, "main-ro"), [1])
            wait_until_paused(cluster)
            self.assertEqual(cluster.query("SELECT @@aurora_server_id", "relay", timeout_s=60), (("db-2",),))
            for word in ("paused", "resumed"):
                eventually(lambda: word in cluster.ctl("event", "list").stdout, what=f"the event {word}")
            wait_until_paused(cluster)

    def check_description(self, cluster):
        for path in ("health", "events", "load", "os-metrics", "disks", "backtracks", "parameters", "sessions", "backup", "logs"):
            self.assertEqual(cluster.api("GET", f"/v1/{path}")[0], 200, path)
        metrics = cluster.api_text("GET", "/metrics")[1]
        self.assertRegex(metrics, r"sixfold_paused\{.*\} 1\n")
        self.assertRegex(metrics, r"sixfold_healthy\{.*\} 1\n")
        self.assertIn("has been paused since", cluster.ctl("status").stdout)
        status = cluster.status()
        self.assertEqual((status["health"]["state"], status["health"]["warnings"], status["backup"]["state"]), ("ok", [], "ok"))
        self.assertEqual([(entry["role"], entry["state"]) for entry in status["instances"]], [("reader", "paused"), ("writer", "paused")])
        self.assertEqual({copy["state"] for copy in status["copies"]}, {"paused"})
        self.assertGreater(status["volume"]["vdl"], 0)
        self.assertGreaterEqual(status["backup"]["uploaded_lsn"], status["volume"]["vdl"])
        self.assert_paused(cluster)

    def test_changes_and_allow_lists_during_a_pause(self):
        with self.pausing_cluster() as cluster:
            create_table(cluster)
            query_at(("127.0.0.1", cluster.port()), "XA START 'x'", "INSERT INTO d.t VALUES (1)", "XA END 'x'", "XA PREPARE 'x'")
            pause(cluster)
            cluster.ctl("endpoint", "create", "office", "--type", "cluster", "--listen", "127.0.0.1:0", "--allow", "127.0.1.0/24")
            with self.assertRaises(pymysql.MySQLError) as raised:
                cluster.connect("office")
            self.assertEqual(raised.exception.args[0], 1130)
            self.assertRegex(cluster.api_text("GET", "/metrics")[1], r"sixfold_paused_denied_total\{.*\} 1\n")
            self.assert_paused(cluster)
            with contextlib.closing(cluster.connect("office", timeout_s=60, bind_address="127.0.1.1")) as connection:
                connection.cursor().execute("XA COMMIT 'x'")
            self.assertEqual(ids(cluster), [1])

            pause(cluster)
            cluster.ctl("parameter", "set", "wait_timeout=1234")
            self.assertEqual(cluster.query("SELECT @@global.wait_timeout"), ((1234,),))

            pause(cluster)
            self.assertEqual(cluster.api("PUT", "/v1/serverless", {"min_acu": 0.5})[0], 200)
            eventually(lambda: pause_status(cluster)["state"] == "running", 60, "the resume")
            self.assertIn("min_acu is not 0", cluster.ctl("cluster", "pause", check=False).stderr)


class Operations(PauseTest):
    def test_operations_on_a_paused_owner_and_its_clone(self):
        with self.pausing_cluster() as cluster:
            clone, restored = f"{cluster.id}-clone", f"{cluster.id}-restored"
            create_table(cluster)
            insert(cluster, 1)
            pause(cluster)
            during_pause = utc_now()
            cluster.ctl("cluster", "restore", restored, "--time", during_pause)
            self.assertEqual(query_at(address_of(cluster, restored), "SELECT id FROM d.t"), ((1,),))
            pause(cluster)
            cluster.ctl("snapshot", "create", "of-a-paused-cluster")
            pause(cluster)
            cluster.ctl("cluster", "clone", clone)
            pause(cluster)

            for name in (clone, restored):
                eventually(lambda: cluster.ctl("--cluster", name, "cluster", "pause"), 90, f"the pause of {name}")
                self.assertEqual(processes_of(name), set())
                self.assertEqual((listed(cluster)[name]["state"], listed(cluster)[name]["problem"]), ("available", ""))
            cluster.ctl("cluster", "stop", clone)
            cluster.ctl("cluster", "start", clone)
            self.assertEqual(query_at(address_of(cluster, clone), "SELECT id FROM d.t"), ((1,),))

            eventually(lambda: cluster.ctl("--cluster", clone, "cluster", "pause"), 90, f"the pause of {clone}")
            cluster.ctl("cluster", "stop", clone)
            password = cluster.directory / "password"
            password.write_text("changed\n")
            cluster.ctl("cluster", "modify", clone, "--master-password-file", str(password))
            cluster.ctl("cluster", "start", clone)
            eventually(lambda: not listed(cluster)[clone]["pending_master_password"], 90, "the new password")
            self.assertEqual(query_at(address_of(cluster, clone), "SELECT id FROM d.t", password="changed"), ((1,),))

            result = ctl_json(cluster, "cluster", "delete", restored, "--final-snapshot", "last")
            self.assertIn("last", str(result))
            self.assert_paused(cluster)

    @slow
    def test_backtrack_and_failover(self):
        with self.pausing_cluster(instances=2, backtrack_window_s=3600) as cluster:
            create_table(cluster)
            insert(cluster, 1)
            pause(cluster)
            during_pause = utc_now()
            cluster.ctl("failover", "--to", "db-2")
            self.assertEqual(cluster.writer(), "db-2")
            insert(cluster, 2)
            pause(cluster)
            cluster.ctl("backtrack", "start", "--to", during_pause, "--yes")
            self.assertEqual(ids(cluster), [1])

    @slow
    def test_a_scheduled_event_resumes_the_cluster(self):
        with self.pausing_cluster() as cluster:
            create_table(cluster)
            cluster.query("CREATE EVENT d.often ON SCHEDULE EVERY 1 SECOND DO DO 1")
            eventually(lambda: "scheduled event" in cluster.ctl("cluster", "pause", check=False).stderr, 90, "the refusal")
            cluster.query("DROP EVENT d.often")
            cluster.query("CREATE EVENT d.once ON SCHEDULE AT NOW() + INTERVAL 40 SECOND DO INSERT INTO d.t VALUES (7)")
            pause(cluster)
            self.assertGreater(pause_status(cluster)["resume_at_us"], 0)
            eventually(lambda: pause_status(cluster)["state"] == "running", 120, "the resume")
            eventually(lambda: ids(cluster) == [7], 60, "the event")


class Interruptions(PauseTest):
    """A step of a pause begins when a process has exited, and a step of a resume when one has started."""
    PAUSE_STEPS = ("proxy", "db-1", "backup", "az-a")

    @contextlib.contextmanager
    def pause_in_background(self, cluster, step):
        """Requests a pause, and enters the block once the process `step` has exited."""
        pid = eventually(lambda: cluster.pids()[step], 60, f"the process {step}")

        def request():
            for _ in range(20):
                if alive(pid):
                    cluster.ctl("cluster", "pause", check=False)
        thread = threading.Thread(target=request)
        thread.start()
        try:
            deadline = time.monotonic() + 120
            while alive(pid):
                self.assertLess(time.monotonic(), deadline, f"{step} did not exit")
                time.sleep(0.0005)
            yield
        finally:
            thread.join()

    def test_a_client_at_each_step(self):
        with self.pausing_cluster() as cluster:
            create_table(cluster)
            port = cluster.port()
            for number, step in enumerate(self.PAUSE_STEPS):
                with self.pause_in_background(cluster, step):
                    insert(cluster, number, port)
            self.assertEqual(ids(cluster), list(range(len(self.PAUSE_STEPS))))

    def test_sixfoldd_is_killed_at_each_step(self):
        with self.pausing_cluster() as cluster:
            create_table(cluster)
            numbers = itertools.count()
            for step in self.PAUSE_STEPS:
                insert(cluster, next(numbers))
                with self.pause_in_background(cluster, step):
                    cluster.kill_daemon()
                cluster.start(60)
            for processes in (1, 5):  # The fifth process is the instance.
                insert(cluster, next(numbers))
                pause(cluster)
                thread = threading.Thread(target=lambda: cluster.ctl("cluster", "resume", check=False))
                thread.start()
                eventually(lambda: len(processes_of(cluster.id)) >= processes, 60, "the resume")
                cluster.kill_daemon()
                thread.join()
                cluster.start(60)
            self.assertEqual(ids(cluster), list(range(next(numbers))))

    @slow
    def test_all_processes_are_killed_at_each_step(self):
        with self.pausing_cluster() as cluster:
            create_table(cluster)
            for number, step in enumerate(self.PAUSE_STEPS):
                insert(cluster, number)
                pids = eventually(lambda: "backup" in cluster.pids() and cluster.pids())
                with self.pause_in_background(cluster, step):
                    for pid in pids.values():
                        with contextlib.suppress(ProcessLookupError):
                            os.kill(pid, signal.SIGKILL)
            self.assertEqual(ids(cluster), list(range(len(self.PAUSE_STEPS))))
            pause(cluster)
            status = cluster.status()
            self.assertGreaterEqual(status["backup"]["uploaded_lsn"], status["volume"]["vdl"])

    @slow
    def test_no_client_fails_around_automatic_pauses(self):
        with self.pausing_cluster(pause_after_s=1) as cluster:
            create_table(cluster)
            ports = [cluster.port("main"), cluster.port("relay")]
            for number in range(30):
                time.sleep(1 + number * 0.02)  # The clients arrive at different moments of the pause.
                insert(cluster, number, ports[number % 2])
            self.assertEqual(ids(cluster), list(range(30)))
