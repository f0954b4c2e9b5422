"""Tests restores into clusters that have several storage nodes per AZ."""
import contextlib
import json
import os
import shutil
import signal
import tempfile
import unittest

from lib.backups import small_disk
from lib.cluster import eventually
from lib.many_hosts_cluster import ManyHosts
from lib.runtime_clusters import PausedRestores, address_of, ctl_json, query_at, remains_of
from lib.storage_nodes import CONTENTS, SETTINGS, contents, fill, new_mounts
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import three_hosts_skip_reason

UPDATE = "UPDATE d.t SET n = n + 1 WHERE id % 100 = 0"  # It adds 60 to the total.


def one_instance(config):
    del config["instances"][1:], config["endpoints"][1:]


def nodes_of(manager, cluster_id):
    return {node["name"]: node for node in json.loads(manager.ctl("--cluster", cluster_id, "node", "list", "--json").stdout)["nodes"]}


class RestoreToNodes(IntegrationTest):
    def spread_cluster(self, azs, full_copies=6):
        """Returns a cluster, not yet started, that has a second node in each of these AZs."""
        def add_nodes(config):
            config["full_copies"] = full_copies
            for az in config["azs"]:
                if az["name"][-1] in azs:
                    az["nodes"] = [{"name": az["name"][-1] + "2", "mounts": new_mounts(cluster.directory, az["name"][-1] + "2")}]

        cluster = self.cluster(settings=SETTINGS, change=one_instance)
        cluster.rewrite(add_nodes)
        return cluster

    def check_restored_cluster(self, cluster, restored):
        """Checks that the rows are readable and writable, also after the nodes have reopened their files."""
        self.assertEqual(query_at(address_of(cluster, restored), CONTENTS), contents(0))
        query_at(address_of(cluster, restored), UPDATE)
        cluster.ctl("--cluster", restored, "wait", "--healthy", "--timeout", "120", timeout_s=150)
        cluster.ctl("cluster", "stop", restored, timeout_s=120)
        cluster.ctl("cluster", "start", restored, timeout_s=120)
        self.assertEqual(query_at(address_of(cluster, restored), CONTENTS), contents(60))

    def test_the_restored_cluster_inherits_the_nodes(self):
        with self.spread_cluster("ab") as cluster:
            fill(cluster)
            restored = cluster.id + "-r"
            cluster.ctl("cluster", "restore", restored, "--latest", timeout_s=240)
            self.assertEqual(list(nodes_of(cluster, restored)), ["az-a", "a2", "az-b", "b2", "az-c"])
            self.check_restored_cluster(cluster, restored)
            cluster.ctl("cluster", "delete", restored, "--skip-final-snapshot", timeout_s=240)
            self.assertEqual(remains_of(cluster.directory, restored), [])

    @slow
    def test_an_interrupted_restore_with_log_only_copies_is_repeated(self):
        cluster = self.spread_cluster("abc", full_copies=3)
        restores = PausedRestores(cluster)
        with cluster:
            fill(cluster)
            restored = cluster.id + "-r"
            operation = ctl_json(cluster, "cluster", "restore", restored, "--latest", "--no-wait")["id"]
            restores.wait_for_job()
            restores.resume()
            cluster.kill_daemon()
            cluster.start(timeout_s=90)
            cluster.ctl("operation", "wait", operation, timeout_s=240)
            self.check_restored_cluster(cluster, restored)

            cluster.ctl("--cluster", restored, "backup", "verify", timeout_s=240)
            cluster.ctl("--cluster", restored, "node", "remove", "b2", timeout_s=240)
            self.assertEqual(query_at(address_of(cluster, restored), CONTENTS), contents(60))

    @slow
    def test_a_backtrack_window_keeps_the_additional_nodes(self):
        with self.spread_cluster("a") as cluster:
            fill(cluster)
            restored = cluster.id + "-r"
            cluster.ctl("cluster", "restore", restored, "--latest", "--backtrack-window", "60", timeout_s=240)
            self.assertEqual(list(nodes_of(cluster, restored)), ["az-a", "a2", "az-b", "az-c"])
            self.assertEqual(query_at(address_of(cluster, restored), CONTENTS), contents(0))

    @slow
    def test_an_unreachable_node_is_not_inherited(self):
        with self.spread_cluster("ab") as cluster:
            fill(cluster)
            cluster.ctl("snapshot", "create", "full", timeout_s=240)
            restored, pid = cluster.id + "-r", nodes_of(cluster, cluster.id)["a2"]["pid"]
            os.kill(pid, signal.SIGSTOP)
            eventually(lambda: nodes_of(cluster, cluster.id)["a2"]["state"] == "unreachable", 60, "an unreachable node")
            cluster.ctl("cluster", "restore", restored, "--snapshot", "full", timeout_s=240)
            with contextlib.suppress(ProcessLookupError):  # sixfoldd replaces a daemon that hangs for long.
                os.kill(pid, signal.SIGCONT)
            self.assertEqual(list(nodes_of(cluster, restored)), ["az-a", "az-b", "b2", "az-c"])
            self.assertEqual(query_at(address_of(cluster, restored), CONTENTS), contents(0))

    @slow
    def test_a_volume_that_is_larger_than_any_node(self):
        rows, summary = 5000, "SELECT COUNT(*), SUM(CRC32(bytes)) FROM d.big"  # The rows are 160 MB.
        with contextlib.ExitStack() as stack:
            disks = [str(stack.enter_context(small_disk("140m"))) for _ in range(9)]
            source = stack.enter_context(self.cluster(change=one_instance))
            source.query("CREATE DATABASE d")
            source.query("CREATE TABLE d.big (id INT PRIMARY KEY, bytes BLOB)")
            for first in range(0, rows, 100):
                values = ", ".join(f"({key}, CONCAT({', '.join(['RANDOM_BYTES(1000)'] * 32)}))" for key in range(first, first + 100))
                source.query("INSERT INTO d.big VALUES " + values, timeout_s=120)
            expected = source.query(summary, timeout_s=120)
            source.ctl("snapshot", "create", "big", timeout_s=240)
            location = ctl_json(source, "backup", "show")["backup"]["url"]

            def on_small_disks(config):
                one_instance(config)
                config["full_copies"] = 3
                for az in config["azs"]:
                    az["mounts"] = [disks.pop()]
                    az["nodes"] = [{"name": f"{az['name'][-1]}{number}", "mounts": [disks.pop()]} for number in (2, 3)]

            target = stack.enter_context(self.cluster(settings={"segment_bytes": 1 << 20, "hang_after_ms": 20000}, change=on_small_disks))
            eventually(lambda: {node["state"] for node in nodes_of(target, target.id).values()} == {"active"}, 60, "active nodes")
            restored = target.id + "-r"
            restore = ("cluster", "restore", restored, "--snapshot", "big", "--from", location)
            self.assertIn("not enough disk space", target.ctl(*restore, "--first-nodes-only", check=False).stderr)
            target.ctl(*restore, timeout_s=240)
            self.assertEqual(query_at(address_of(target, restored), summary), expected)


@slow
@unittest.skipIf(three_hosts_skip_reason(), three_hosts_skip_reason())
class RestoreToSeveralHosts(IntegrationTest):
    def replace_node(self, cluster, cluster_id):
        """Replaces the additional node of az-a with another one on the same host, as the guide describes."""
        host = cluster.hosts["host-b"]
        mounts = new_mounts(cluster.hosts["host-a2"].directory, "new")
        host.ctl("--cluster", cluster_id, "node", "add", "new", "--az", "az-a", "--host", "host-a2", "--mount", mounts[0], timeout_s=240)
        eventually(lambda: nodes_of(host, cluster_id)["new"]["state"] == "active", 120, "the new node")

        host.ctl("--cluster", cluster_id, "node", "remove", "az-a2", timeout_s=240)
        self.assertNotIn("az-a2", nodes_of(host, cluster_id))
        self.assertGreater(nodes_of(host, cluster_id)["new"]["ranges"], 0)
        host.ctl("--cluster", cluster_id, "wait", "--healthy", "--timeout", "120", timeout_s=150)

    def test_each_host_restores_its_ranges(self):
        location = tempfile.TemporaryDirectory(prefix="sixfold-backup-")
        self.addCleanup(location.cleanup)

        def share_backup(config):
            one_instance(config)
            config["backup"] = {"url": location.name}

        with ManyHosts(self.build, settings=SETTINGS, change=share_backup, compute_hosts=0, second_nodes=True) as cluster:
            fill(cluster)
            host, restored = cluster.hosts["host-b"], cluster.id + "-r"
            host.ctl("cluster", "restore", restored, "--latest", timeout_s=300)

            def query(*statements):
                return query_at((host.address, address_of(host, restored)[1]), *statements, password=cluster.password)

            self.assertEqual(query(CONTENTS), contents(0))
            eventually(lambda: [node["ranges"] > 0 for node in nodes_of(host, restored).values()] == [True] * 6, 60, "ranges on six nodes")
            for name in ("host-a2", "host-b2"):
                cluster.hosts[name].cut_off()
            query(UPDATE)
            self.assertEqual(query(CONTENTS), contents(60))
            for name in ("host-a2", "host-b2"):
                cluster.hosts[name].heal()
            host.ctl("--cluster", restored, "wait", "--healthy", "--timeout", "120", timeout_s=150)

            replaced = cluster.hosts["host-c2"]
            replaced.kill()
            shutil.rmtree(replaced.directory / "var")
            replaced.start()
            eventually(lambda: nodes_of(host, restored)["az-c2"]["state"] == "active" and nodes_of(host, restored)["az-c2"]["bytes"] > 1 << 20,
                       120, "the rebuilt node")
            for name in ("host-a2", "host-b2"):
                cluster.hosts[name].cut_off()
            self.assertEqual(query(CONTENTS), contents(60))
            for name in ("host-a2", "host-b2"):
                cluster.hosts[name].heal()
            cluster.wait()

            self.replace_node(cluster, restored)
            self.assertEqual(query(CONTENTS), contents(60))
            host.ctl("cluster", "delete", restored, "--skip-final-snapshot", timeout_s=240)
            self.assertEqual(remains_of(cluster.directory, restored), [])
