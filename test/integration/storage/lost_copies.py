"""Tests `sixfoldctl copy declare-lost` (docs/how-to/disaster-recovery.md).

After the loss of an AZ and one more copy, the three surviving copies accept writes again and the others are rebuilt
from them. No acknowledged commit is lost.
"""
import contextlib
import json
import os
import pathlib
import shutil
import signal

from lib.cluster import alive, eventually
from lib.copies import all_copies_equal, copy_state, replace_with_empty_disk, storage_request
from lib.http_client import http_request
from lib.test_case import IntegrationTest, check
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason
from lib.workload import prepare_load, prepare_load_on_hosts

EXPECTED_ERRORS = "was taken offline|cannot create a segment file: (?!.*the disk is full)|is empty|No such file|promotion failed"


def declare_lost(node, *arguments):
    return node.ctl("copy", "declare-lost", *map(str, arguments), check=False, timeout_s=300)


def simulate_power_failure(cluster):
    """Kills every process at once and discards the shared memory."""
    pids = [cluster.daemon.pid, *cluster.pids().values()]
    for number in (signal.SIGSTOP, signal.SIGKILL):
        for pid in pids:
            os.kill(pid, number)
    cluster.daemon.wait()
    eventually(lambda: not any(alive(pid) for pid in pids), 30, "all processes to exit")
    for shared in pathlib.Path("/dev/shm").glob(f"sixfold-{cluster.id}-*"):
        shutil.rmtree(shared)


class LostCopies(IntegrationTest):
    def assert_refused(self, done, text):
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn(text, done.stderr)

    def assert_nothing_lost(self, connection, load):
        with contextlib.closing(connection):
            self.assertEqual(load.check(connection)[:10], [], load.summary())
        self.assertGreater(len(load.acknowledged), 0)

    @check
    def test_three_survivors_recover_after_a_power_failure(self):
        """Copy 3 is the only survivor that holds the last commits, and nothing on its disk says that they are durable."""
        with self.cluster(settings={"quorum_loss_timeout_ms": 3000}) as cluster:
            cluster.allow_error(EXPECTED_ERRORS)
            paths = {copy["id"]: copy["path"] for copy in cluster.status()["copies"]}
            load = prepare_load(cluster)
            for copy in (5, 6):
                self.assertTrue(storage_request(cluster, "az-c", {"cmd": "detach", "copy": copy})["ok"])
            with load:
                load.wait_for_progress(30)
            cluster.query("INSERT INTO load_test.probe VALUES (42)")
            simulate_power_failure(cluster)
            for copy in (1, 2, 4):
                replace_with_empty_disk(paths[copy])
            cluster.start_daemon()

            eventually(lambda: "run: " + cluster.hint("copy declare-lost 1 2 4") in declare_lost(cluster).stderr, 60, "the missing copies")
            eventually(lambda: "copy declare-lost" in str(cluster.status()["health"]["warnings"]), what="the advice in the status")
            self.assert_refused(declare_lost(cluster, 1, 2, "--confirm"), "exactly these must be named")
            self.assert_refused(declare_lost(cluster, 1, 2, 4), "nothing was changed")
            self.assertEqual(storage_request(cluster, "az-b", {"cmd": "status"})["membership"]["members"], [1, 2, 3, 4, 5, 6])
            self.assertIsNone(cluster.writer())

            done = declare_lost(cluster, 1, 2, 4, "--confirm", "--timeout", 240, "--json")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertIn("The declaration is stored", done.stderr)
            self.assertEqual(json.loads(done.stdout), {"ok": True, "writable": True, "members": 6, "rebuilding": []})
            cluster.wait()
            self.assertEqual(cluster.query("SELECT id FROM load_test.probe"), ((42,),))
            cluster.query("INSERT INTO load_test.probe VALUES (43)")
            self.assert_nothing_lost(cluster.connect(database="load_test", timeout_s=60), load)
            eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")

    @check
    def test_refusals_and_writes_with_three_copies(self):
        with self.cluster(settings={"quorum_loss_timeout_ms": 3000}, change=lambda c: c.update(console="127.0.0.1:0")) as cluster:
            def switch(command, *copies):
                for copy in copies:
                    self.assertTrue(storage_request(cluster, "az-" + "abc"[(copy - 1) // 2], {"cmd": command, "copy": copy})["ok"])

            cluster.allow_error("promotion failed")
            cluster.query("CREATE DATABASE d")
            self.assert_refused(declare_lost(cluster, 4, 5, 6, "--confirm"), "copy 4 is alive")
            switch("detach", 4, 6)
            self.assert_refused(declare_lost(cluster, 4, 6, "--confirm"), "form a write quorum")
            switch("detach", 2, 5)
            self.assert_refused(declare_lost(cluster, 2, 4, 5, 6, "--confirm"), "fewer than 3 members")
            switch("attach", 5)

            address = cluster.status()["console"]
            operator = cluster.ctl("console", "--role", "operator").stdout.strip().split("#")[1]
            request = {"cmd": "declare_lost", "copies": [2, 4, 6], "confirm": True}
            for path in ("/v1/storage/az-a/declare-lost", "/v1/storage/az-a"):
                self.assertEqual(http_request(address, path, operator, "POST", request)[0], 403, path)
            # The daemon's control socket takes one request per line, so line breaks in a body must not reach it.
            smuggled = f'{{"cmd":\n{json.dumps(request)}\n, "cmd": "status"}}'.encode()
            status, _, text = http_request(address, "/v1/storage/az-a", operator, "POST", smuggled)
            self.assertEqual((status, json.loads(text).get("az")), (200, "az-a"))

            # Simulate an interrupted command, which has reached only one daemon.
            status, reply = cluster.api("POST", "/v1/storage/az-b/declare-lost", request)
            self.assertEqual((status, reply["stored"], reply["survivors"]), (200, True, [1, 3, 5]))
            done = declare_lost(cluster, 2, 4, 6, "--confirm", "--timeout", 240)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertIn("accepts writes with 3 of 6 copies", done.stdout)
            eventually(lambda: cluster.query("CREATE TABLE IF NOT EXISTS d.t (id INT PRIMARY KEY)") == (), 60, "a commit")

            switch("attach", 2, 4, 6)
            eventually(lambda: storage_request(cluster, "az-a", {"cmd": "status"})["membership"]["members"] == [1, 2, 3, 4, 5, 6], 60,
                       "the admission of the copies that returned")
            eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")

    def test_a_lost_host_returns_with_its_writer(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        with ThreeHosts(self.build) as cluster:
            cluster.allow_error(EXPECTED_ERRORS)
            load = prepare_load_on_hosts(cluster)
            with load:
                load.wait_for_progress(30)
                lost = cluster.host_of(cluster.hosts["host-b"].writer())
                damaged, intact = cluster.others(lost)
                copies = intact.status()["copies"]
                ids = [copy["id"] for copy in copies if copy["az"][-1] == lost.name[-1]]
                victim = next(copy for copy in copies if copy["az"][-1] == damaged.name[-1])
                lost.cut_off()
                replace_with_empty_disk(victim["path"])
                eventually(lambda: copy_state(intact, victim["path"]) == "failed", 60, "the failure of the third copy")

                done = declare_lost(intact, *ids, victim["id"], "--confirm", "--timeout", 240)
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertIn("accepts writes with 4 of 6 copies", done.stdout)
                load.wait_for_progress(30)
                lost.heal()
                cluster.wait()
                load.wait_for_progress(30)
            eventually(cluster.copies_equal, 120, "six equal copies")
            self.assert_nothing_lost(cluster.connect(database="load_test", timeout_s=60), load)
