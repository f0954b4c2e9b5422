"""Tests backtrack, AS OF, clones and `sixfoldctl copy verify` in clusters with several storage nodes in an AZ."""
import contextlib
import json
import os
import pathlib
import signal
import socketserver
import threading
import unittest

from lib.backups import one_instance
from lib.cluster import apply_edited_export, eventually
from lib.many_hosts_cluster import ManyHosts
from lib.runtime_clusters import address_of, ctl_json, query_at
from lib.storage_nodes import CONTENTS, SETTINGS, add_node, await_state, contents, fill, new_mounts, nodes, spread_all_azs
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import three_hosts_skip_reason

PATIENT = {**SETTINGS, "hang_after_ms": 120000}  # A stopped node is not replaced.
WINDOW = {**PATIENT, "backtrack_window_s": 3600}
UPDATE = "UPDATE d.t SET n = n + 1 WHERE id % 100 = 0"  # It adds 60 to the total.


def remote_reader(cluster):
    cluster["instances"][2]["storage_access"] = "remote"


def now(cluster):
    return cluster.query("SELECT UTC_TIMESTAMP(6)")[0][0]


def make_history(cluster):
    """Fills, updates and thins out d.t. Returns the times at which it was complete, by its total."""
    fill(cluster)
    times = {0: now(cluster)}
    cluster.query(UPDATE, timeout_s=120)
    times[60] = now(cluster)
    cluster.query("DELETE FROM d.t WHERE id % 10 = 0", timeout_s=120)
    return times


@contextlib.contextmanager
def stopped(cluster, *names):
    pids = [nodes(cluster)[name]["pid"] for name in names]
    try:
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        for name in names:
            await_state(cluster, name, "unreachable")
        yield
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)


class FeatureTest(IntegrationTest):
    def check_past(self, cluster, times, *where):
        for total, time in times.items():
            sql = CONTENTS.replace("d.t", f"d.t AS OF TIMESTAMP '{time}'")
            self.assertEqual(cluster.query(sql, *where, timeout_s=120), contents(total), where)

    def check_backtrack(self, cluster, times, total, *host):
        (host[0] if host else cluster).ctl("backtrack", "start", "--to", times[total].isoformat() + "Z", "--yes", timeout_s=240)
        self.assertEqual(cluster.query(CONTENTS, *host, timeout_s=120), contents(total))

    def check_equal(self, cluster, node, *selection):
        """Expects six equal copies of each range of the tables, some of which are on `node`."""
        copies = json.loads(cluster.ctl(*selection, "copy", "verify", "--json", "--timeout", "90", timeout_s=240).stdout)["copies"]
        ranges = [copy["begin"] for copy in copies if copy["begin"]]
        self.assertEqual({ranges.count(begin) for begin in ranges}, {6})
        self.assertIn(node, [copy["node"] for copy in copies if copy["begin"]])


@slow
class Window(FeatureTest):
    def test_the_window_moves_to_new_nodes_and_back(self):
        with self.cluster(settings=WINDOW, change=remote_reader) as cluster:
            times = make_history(cluster)
            earliest = ctl_json(cluster, "backtrack", "list")["backtrack"]["earliest_time"]
            spread_all_azs(cluster)
            for endpoint in ("db-1", "db-3"):
                self.check_past(cluster, times, endpoint)
            cluster.query("DROP TABLE d.t")
            self.check_backtrack(cluster, times, 0)
            self.check_equal(cluster, "a2")

            operations = [ctl_json(cluster, "node", "remove", f"{az}2", "--no-wait")["id"] for az in "abc"]
            os.kill(nodes(cluster)["a2"]["pid"], signal.SIGKILL)
            self.check_backtrack(cluster, times, 60)
            for operation in operations:
                cluster.ctl("operation", "wait", operation, timeout_s=240)
            self.check_past(cluster, times)
            self.check_backtrack(cluster, times, 0)
            self.assertEqual(ctl_json(cluster, "backtrack", "list")["backtrack"]["earliest_time"], earliest)

    def test_a_backtrack_needs_all_nodes_of_one_az(self):
        with self.cluster(settings=WINDOW, change=one_instance) as cluster:
            times = make_history(cluster)
            spread_all_azs(cluster)
            with stopped(cluster, "a2", "b2"):
                with stopped(cluster, "c2"):
                    cluster.query("CREATE DATABASE newer")
                    refused = cluster.ctl("backtrack", "start", "--to", times[0].isoformat() + "Z", "--yes", check=False)
                    self.assertIn("no AZ has all of its storage nodes in service", refused.stderr)
                    cluster.query("DROP DATABASE newer")
                await_state(cluster, "c2", "active")
                self.check_past(cluster, times)
                self.check_backtrack(cluster, times, 0)

    @slow
    def test_the_floor_advances_while_each_az_has_a_node_down(self):
        with self.cluster(settings={**WINDOW, "backtrack_bytes_max": 4 << 20}, change=remote_reader) as cluster:
            fill(cluster)
            spread_all_azs(cluster)
            with stopped(cluster, "a2", "b2", "c2"):
                cluster.query("CREATE DATABASE newer")
                for writer in ("db-2", "db-3"):  # They read through memory maps and through the read servers.
                    cluster.ctl("failover", "--to", writer)
                    eventually(lambda: "no AZ has all" in ctl_json(cluster, "backtrack", "list")["backtrack"]["error"], 30, "the reason in the status")
                    self.assertNotIn("earliest_time", ctl_json(cluster, "backtrack", "list")["backtrack"])
                cluster.ctl("failover", "--to", "db-1")

                def shortened():
                    return any("shortening the backtrack window" in log.read_text(errors="replace") for log in cluster.logs())

                self.assertFalse(shortened())
                for _ in range(150):  # The catalog is on the first nodes.
                    cluster.query(f"CREATE OR REPLACE VIEW newer.v AS SELECT '{os.urandom(30000).hex()}' AS text")
                eventually(shortened, 45, "a higher floor")
            eventually(lambda: ctl_json(cluster, "backtrack", "list")["backtrack"]["shortened"], 60, "the window in the status")


@slow
class Clones(FeatureTest):
    def test_a_clone_shares_the_files_of_every_node(self):
        with self.cluster(settings=PATIENT, change=one_instance) as cluster:
            fill(cluster)
            add_node(cluster, "a2", "az-a")
            clone = cluster.id + "-c"
            cluster.ctl("cluster", "clone", clone, timeout_s=240)
            for mount in nodes(cluster)["a2"]["mounts"]:
                self.assertIn(2, [file.stat().st_nlink for file in pathlib.Path(mount).glob("**/layer-*.mdb")])
            query_at(address_of(cluster, clone), UPDATE)
            self.assertEqual(query_at(address_of(cluster, clone), CONTENTS), contents(60))
            self.assertEqual(cluster.query(CONTENTS, timeout_s=120), contents(0))
            self.check_equal(cluster, "a2", "--cluster", clone)

    def test_nodes_fail_and_leave_around_a_clone(self):
        with self.cluster(settings=PATIENT, change=one_instance) as cluster:
            fill(cluster)
            older, clone = cluster.id + "-o", cluster.id + "-c"
            cluster.ctl("cluster", "clone", older, timeout_s=240)
            spread_all_azs(cluster)
            cluster.query(UPDATE, timeout_s=120)
            self.assertEqual(query_at(address_of(cluster, older), CONTENTS), contents(0))
            cluster.ctl("cluster", "delete", older, "--skip-final-snapshot", timeout_s=240)
            with stopped(cluster, "a2"):
                operation = ctl_json(cluster, "node", "remove", "b2", "--no-wait")["id"]
                cluster.ctl("cluster", "clone", clone, timeout_s=240)
            self.assertEqual(query_at(address_of(cluster, clone), CONTENTS), contents(60))
            cluster.ctl("operation", "wait", operation, timeout_s=240)
            cluster.ctl("node", "remove", "c2", timeout_s=240)
            self.check_equal(cluster, "c2", "--cluster", clone)
            cluster.ctl("--cluster", clone, "backup", "verify", timeout_s=240)
            cluster.ctl("cluster", "delete", clone, "--skip-final-snapshot", timeout_s=240)
            self.assertEqual(cluster.query(CONTENTS, timeout_s=120), contents(60))

    def test_a_clone_needs_four_copies_of_every_row(self):
        with self.cluster(settings=PATIENT, change=one_instance) as cluster:
            cluster.allow_error("a clone needs 4 healthy copies")
            fill(cluster)
            spread_all_azs(cluster)
            with stopped(cluster, "a2", "b2"):
                refused = cluster.ctl("cluster", "clone", cluster.id + "-c", check=False, timeout_s=240)
            self.assertRegex(refused.stderr, "only 2 are available.*a2 is not in service.*b2 is not in service")


class Compare(FeatureTest):
    def test_every_range_must_be_present_and_equal(self):
        """Replaces the daemons of a stopped cluster by sockets that return the given hashes."""
        def with_node(config):
            one_instance(config)
            config["azs"][0]["nodes"] = [{"name": "a2", "mounts": new_mounts(pathlib.Path(config["data_dir"]).parent, "a2")}]

        class Daemon(socketserver.StreamRequestHandler):
            def handle(self):
                self.rfile.readline()
                copies = [{"id": copy, "base_lsn": 1, **part} for copy in (1, 2) for part in ranges[self.server.node]]
                self.wfile.write(json.dumps({"copies": copies}).encode() + b"\n")

        system, low, high = {"end": "01", "hash": "1"}, {"begin": "01", "end": "f4", "hash": "2"}, {"begin": "f4", "hash": "3"}
        ranges = {"az-a": [system, low], "a2": [], "az-b": [system, low, high], "az-c": [system, low, high]}
        with self.cluster(change=with_node) as cluster, contextlib.ExitStack() as daemons:
            cluster.stop()
            for node in ranges:
                path = cluster.directory / f"var/run/storage-{node}.control.sock"
                path.unlink(missing_ok=True)
                server = daemons.enter_context(socketserver.UnixStreamServer(str(path), Daemon))
                server.node = node
                threading.Thread(target=server.serve_forever, args=(0.05,)).start()
                daemons.callback(server.shutdown)
            for ranges["a2"], error in (([system, high], "^$"), ([system, {**high, "hash": "4"}], "DIFFER"),
                                        ([system], "did not reach"), ([system, {**high, "base_lsn": 2}], "did not reach")):
                self.assertRegex(cluster.ctl("copy", "verify", "--timeout", "1", check=False).stderr, error)


@slow
@unittest.skipIf(three_hosts_skip_reason(), three_hosts_skip_reason())
class SeveralHosts(FeatureTest):
    def test_a_node_on_another_host_has_the_window_and_is_cloned(self):
        with ManyHosts(self.build, settings=WINDOW, compute_hosts=0) as cluster:
            times = make_history(cluster)
            host_b = cluster.hosts["host-b"]
            new = cluster.join(cluster.new_host("host-a2"), host_b)
            add_node(host_b, "a2", "az-a", "--host", new.name, mounts=new_mounts(new.directory, "a2"))
            self.check_past(cluster, times)
            self.check_backtrack(cluster, times, 60, host_b)
            self.check_equal(host_b, "a2")

            clone = cluster.id + "-c"
            host_b.ctl("cluster", "clone", clone, timeout_s=240)
            self.check_equal(host_b, "a2", "--cluster", clone)
            hashes = [{copy["hash"] for copy in ctl_json(host_b, *selection, "copy", "verify")["copies"] if not copy["end"]}
                      for selection in ((), ("--cluster", clone))]
            self.assertEqual(hashes[0], hashes[1])
            host_b.ctl("cluster", "delete", clone, "--skip-final-snapshot", timeout_s=240)

            new.cut_off()
            self.check_past(cluster, times, host_b)
            self.check_backtrack(cluster, times, 0, host_b)
            new.heal()
            await_state(host_b, "a2", "active")

    def test_a_clone_reads_the_ranges_of_an_absent_node_from_other_hosts(self):
        with ManyHosts(self.build, settings=WINDOW, compute_hosts=0) as cluster:
            fill(cluster)
            host, clone = cluster.hosts["host-a"], cluster.id + "-c"
            add_node(host, "a2", "az-a", "--host", host.name)
            # The clone inherits this rate, so its rebuild outlasts the test.
            apply_edited_export(host, lambda config: config["settings"].update(move_bytes_per_s=1024))
            with stopped(host, "a2"):
                host.ctl("cluster", "clone", clone, timeout_s=240)
            address = (host.address, address_of(host, clone)[1])
            self.assertEqual(query_at(address, CONTENTS, password=cluster.password), contents(0))
            self.assertIn("did not reach", host.ctl("--cluster", clone, "copy", "verify", "--timeout", "5", check=False).stderr)
