"""Tests clones and restores of a volume whose protection groups are spread over data mounts."""
import os
import pathlib
import signal

from lib.cluster import eventually
from lib.runtime_clusters import address_of, ctl_json, listed, query_at, remains_of
from lib.test_case import IntegrationTest, slow

ROWS = 4000
SETTINGS = {"group_bytes": 1 << 20, "checkpoint_interval_ms": 200}
CONTENTS = "SELECT COUNT(*), SUM(n), SUM(text = REPEAT(MD5(id), 30)) FROM d.t"


def one_instance(cluster):
    del cluster["instances"][1:]
    del cluster["endpoints"][1:]


def data_mounts(cluster, cluster_id):
    return [each for each in ctl_json(cluster, "--cluster", cluster_id, "disk", "list")["disks"] if not each["holds_log"]]


def await_groups_on_data_mounts(cluster, cluster_id):
    eventually(lambda: [each["state"] == "ok" and each["groups"] > 0 for each in data_mounts(cluster, cluster_id)] == [True] * 3,
               90, f"groups on the data mounts of {cluster_id}")


def fill(cluster):
    cluster.query("CREATE DATABASE d")
    cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY, n INT, text VARCHAR(1000))")
    cluster.query("INSERT INTO d.t VALUES " + ", ".join(f"({n}, 0, REPEAT(MD5({n}), 30))" for n in range(ROWS)), timeout_s=60)


class StripedVolumes(IntegrationTest):
    def check_cluster(self, cluster, cluster_id, total):
        cluster.ctl("--cluster", cluster_id, "wait", "--healthy", timeout_s=90)
        self.assertEqual(query_at(address_of(cluster, cluster_id), CONTENTS), ((ROWS, total, ROWS),))

    def delete(self, cluster, cluster_id):
        cluster.ctl("cluster", "delete", cluster_id, "--skip-final-snapshot", timeout_s=180)
        self.assertEqual(remains_of(cluster.directory, cluster_id), [])

    def test_a_clone_and_a_restored_cluster_use_the_data_mounts(self):
        with self.cluster(settings=SETTINGS, mounts=3, change=one_instance) as cluster:
            clone, restored = cluster.id + "-c", cluster.id + "-r"
            fill(cluster)
            await_groups_on_data_mounts(cluster, cluster.id)
            cluster.ctl("cluster", "clone", clone, timeout_s=180)
            for mount in data_mounts(cluster, clone):
                self.assertTrue(any(file.stat().st_nlink > 1 for file in pathlib.Path(mount["path"]).glob("**/*.mdb")), mount)
            cluster.ctl("cluster", "restore", restored, "--latest", timeout_s=180)

            totals = {cluster.id: 40, clone: 80, restored: 120}
            for name, total in totals.items():
                await_groups_on_data_mounts(cluster, name)
                query_at(address_of(cluster, name), f"UPDATE d.t SET n = n + {total // 40} WHERE id % 100 = 0")
            cluster.stop()
            cluster.start(timeout_s=90)
            for name, total in totals.items():
                self.check_cluster(cluster, name, total)
            for name in (clone, restored):
                self.delete(cluster, name)
            self.check_cluster(cluster, cluster.id, totals[cluster.id])

    def test_no_cluster_is_created_on_a_disk_that_is_not_mounted(self):
        with self.cluster(mounts=3, change=one_instance) as cluster:
            new = cluster.id + "-n"
            mounts = [pathlib.Path(each["path"]) for each in ctl_json(cluster, "disk", "list")["disks"]]
            cluster.allow_error("was taken offline|az-b/disk2/.*No such file or directory")
            for mount in (mounts[2], mounts[4]):  # A data mount, and a mount with a log.
                mount.rename(f"{mount}.disk")
                mount.mkdir()
                for command in (("cluster", "clone", new), ("cluster", "restore", new, "--latest"), ("cluster", "create", new)):
                    self.assertIn(f"mount {mount} of cluster {cluster.id} is empty", cluster.ctl(*command, check=False).stderr)
                self.assertEqual(list(mount.iterdir()), [])
                pathlib.Path(f"{mount}.disk").rename(mount)
            self.assertNotIn(new, listed(cluster))

            cluster.ctl("cluster", "create", new, timeout_s=180)
            cluster.ctl("cluster", "stop", new, timeout_s=180)
            mounts[2].rename(f"{mounts[2]}.disk")
            mounts[2].mkdir()
            deleted = cluster.ctl("cluster", "delete", new, "--skip-final-snapshot", timeout_s=180)
            self.assertIn(f"remove {mounts[2]}/clusters/{new}", deleted.stdout)

    @slow
    def test_disks_are_added_while_a_clone_is_created(self):
        with self.cluster(settings={**SETTINGS, "hang_after_ms": 60000}, change=one_instance) as cluster:
            clone = cluster.id + "-c"
            fill(cluster)
            stalled = [cluster.pids()[az] for az in ("az-b", "az-c")]
            for pid in stalled:
                os.kill(pid, signal.SIGSTOP)
            operations = [cluster.ctl("cluster", "clone", clone, "--no-wait").stdout.strip()]
            for az in ("az-a", "az-b", "az-c"):
                (cluster.directory / az / "new").mkdir()
                operations.append(ctl_json(cluster, "disk", "add", az, str(cluster.directory / az / "new"), "--no-wait")["id"])
            eventually(lambda: "waiting for a clone" in cluster.ctl("operation", "list", "--json").stdout, what="the first disk to wait")
            for pid in stalled:
                os.kill(pid, signal.SIGCONT)
            for operation in operations:
                cluster.ctl("operation", "wait", operation, timeout_s=180)
            self.check_cluster(cluster, clone, 0)
            self.delete(cluster, clone)
