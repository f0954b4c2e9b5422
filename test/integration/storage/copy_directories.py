"""Tests that each copy directory has one owner, and that a missing file or an unmounted disk is never treated as an
empty copy.

An unmounted disk is simulated by an empty directory at its mount point, so these tests need no privileges.
"""
import copy
import os
import pathlib
import shutil
import signal
import subprocess

import yaml

from lib.cluster import alive, eventually
from lib.copies import all_copies_equal
from lib.test_case import IntegrationTest

ROWS = 300


def fill(cluster):
    cluster.query("CREATE DATABASE d")
    cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY, text VARCHAR(1000))")
    cluster.query("INSERT INTO d.t VALUES " + ", ".join(f"({n}, REPEAT('x', 1000))" for n in range(ROWS)))


def count_rows(cluster, endpoint="main"):
    return cluster.query("SELECT COUNT(*) FROM d.t", endpoint=endpoint, timeout_s=60)[0][0]


def mounts_of(cluster, *azs):
    """Returns the mount points of the named AZs, or of all AZs if none is named."""
    return [pathlib.Path(mount) for az in cluster.config["clusters"][0]["azs"] if not azs or az["name"] in azs
            for mount in az["mounts"]]


def unmount(mount):
    """Simulates an unmounted disk by moving its contents aside and leaving an empty mount point."""
    mount.rename(f"{mount}.disk")
    mount.mkdir()


def remount(mount):
    os.rename(f"{mount}.disk", mount)  # Fails if anything was written to the mount point.


def wait_for_states(cluster, states):
    eventually(lambda: [each["state"] for each in cluster.status()["copies"]] == states, 60, f"the copy states {states}")


class CopyDirectories(IntegrationTest):
    def start_expecting_refusal(self, cluster, config_path):
        """Runs a sixfoldd that must refuse to start, and returns its message."""
        done = subprocess.run([cluster.programs / "sixfoldd", "--config", config_path], cwd=cluster.directory,
                              capture_output=True, text=True, timeout=60 * cluster.slow)
        self.assertEqual(done.returncode, 1, done.stderr)
        return done.stderr

    def test_a_second_cluster_on_the_same_mounts_is_refused(self):
        with self.cluster(settings={"hang_after_ms": 60_000}) as cluster:
            fill(cluster)
            self.assertIn("its own data_dir, mounts and ports", self.start_expecting_refusal(cluster, cluster.config_path))
            second = copy.deepcopy(cluster.config)
            second["clusters"][0]["data_dir"] = str(cluster.directory / "second")
            second_path = cluster.directory / "second.yaml"
            second_path.write_text(yaml.safe_dump(second))
            refusal = f"is in use by the running cluster with data_dir {cluster.directory}/var"
            self.assertIn(refusal, self.start_expecting_refusal(cluster, second_path))

            # No storage daemon holds a lock now, and the stopped sixfoldd cannot restart them yet.
            storage = [pid for name, pid in cluster.pids().items() if name.startswith("az-")]
            cluster.daemon.send_signal(signal.SIGSTOP)
            try:
                for pid in storage:
                    os.kill(pid, signal.SIGKILL)
                eventually(lambda: not any(alive(pid) for pid in storage), 20, "the storage daemons to exit")
                self.assertIn(refusal, self.start_expecting_refusal(cluster, second_path))
            finally:
                cluster.daemon.send_signal(signal.SIGCONT)
            cluster.wait()
            self.assertEqual(count_rows(cluster), ROWS)

    def test_a_detached_copy_is_not_locked(self):
        with self.cluster() as cluster:
            victim = cluster.status()["copies"][3]

            def is_locked():
                return subprocess.run(["flock", "--nonblock", victim["path"], "true"]).returncode != 0
            self.assertTrue(is_locked())
            cluster.ctl("copy", "detach", str(victim["id"]))
            self.assertFalse(is_locked())
            cluster.ctl("copy", "attach", str(victim["id"]))
            self.assertTrue(is_locked())

    def test_copies_with_missing_files_are_repaired(self):
        with self.cluster(settings={"group_bytes": 1 << 20, "checkpoint_interval_ms": 100}) as cluster:
            # Promotion is retried while three copies are being repaired.
            cluster.allow_error("promotion failed: UNAVAILABLE")
            fill(cluster)
            for step in range(4):
                cluster.query(f"INSERT INTO d.t SELECT id + {ROWS << step}, text FROM d.t", timeout_s=60)
            paths = [pathlib.Path(each["path"]) for each in cluster.status()["copies"]]
            eventually(lambda: all_copies_equal(cluster) and cluster.status()["volume"]["groups"] > 1 and
                       all(len(list(path.glob("base/pg-*"))) > 1 for path in paths), 60, "several protection groups in each base store")
            cluster.stop()
            (paths[0] / "base/manifest").unlink()
            max(paths[2].glob("base/pg-*/data.mdb")).unlink()
            shutil.rmtree(paths[4] / "log")
            cluster.start(60)
            for instance in ("db-1", "db-2", "db-3"):
                self.assertEqual(count_rows(cluster, instance), ROWS << 4)
            wait_for_states(cluster, ["ok"] * 6)
            eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")
            logs = "".join(log.read_text() for log in cluster.logs())
            self.assertIn("base/manifest is missing", logs)
            self.assertIn("data.mdb is missing", logs)

    def test_log_segments_deleted_at_runtime_are_reported_and_no_commit_is_lost(self):
        with self.cluster() as cluster:
            cluster.allow_error("cannot create a segment file: (?!.*the disk is full)")
            fill(cluster)
            copies = cluster.status()["copies"]
            for each in copies:
                for segment in pathlib.Path(each["path"]).glob("log/*"):
                    segment.unlink(missing_ok=True)
            cluster.query("INSERT INTO d.t VALUES (-1, 'after the deletion')")
            eventually(lambda: all("was deleted" in each["reason"] for each in cluster.status()["copies"]), 30, "every copy to report the deletion")
            self.assertEqual(cluster.api("GET", "/v1/health")[1]["state"], "degraded")
            for each in copies:
                cluster.ctl("copy", "detach", str(each["id"]))
                cluster.ctl("copy", "attach", str(each["id"]))
                wait_for_states(cluster, ["ok"] * 6)
            cluster.ctl("wait", "--healthy")
            cluster.stop()
            cluster.start(60)
            self.assertEqual(count_rows(cluster), ROWS + 1)

    def test_a_restore_of_only_some_copies_does_not_fork_the_volume(self):
        with self.cluster() as cluster:
            # Promotion is retried while the restored copies catch up.
            cluster.allow_error("promotion failed: UNAVAILABLE")
            fill(cluster)
            for row, restored in enumerate((4, 5), 1):
                cluster.stop()
                mounts = mounts_of(cluster)[:restored]
                for mount in mounts:
                    subprocess.run(["cp", "-a", mount, f"{mount}.backup"], check=True)
                cluster.start(60)
                cluster.query(f"INSERT INTO d.t VALUES (-{row}, 'after the backup')")
                eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")
                cluster.stop()
                for mount in mounts:
                    shutil.rmtree(mount)
                    os.rename(f"{mount}.backup", mount)
                cluster.start(60)
                self.assertEqual(count_rows(cluster), ROWS + row)
                wait_for_states(cluster, ["ok"] * 6)
                eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")

    def test_an_empty_mount_waits_for_its_disk_or_for_the_operator(self):
        with self.cluster() as cluster:
            cluster.allow_error("mount .* is empty")
            fill(cluster)
            cluster.stop()
            remounted, replaced = mounts_of(cluster, "az-b")
            unmount(remounted)
            unmount(replaced)
            cluster.start_daemon()
            wait_for_states(cluster, ["ok", "ok", "empty", "empty", "ok", "ok"])
            eventually(lambda: cluster.query("REPLACE INTO d.t VALUES (-1, '')") == (), 60, "a commit on four copies")
            self.assertIn(cluster.hint(f"copy replace az-b {replaced}"), cluster.ctl("status", check=False).stdout)

            remount(remounted)
            wait_for_states(cluster, ["ok", "ok", "ok", "empty", "ok", "ok"])
            self.assertEqual(list(replaced.iterdir()), [])
            self.assertIn("nothing was changed", cluster.ctl("copy", "replace", "az-b", str(remounted), check=False).stderr)
            cluster.ctl("copy", "replace", "az-b", str(replaced))
            wait_for_states(cluster, ["ok"] * 6)
            cluster.wait()
            self.assertEqual(count_rows(cluster, "db-2"), ROWS + 1)

    def test_the_cluster_starts_although_both_superblocks_of_an_az_are_corrupt(self):
        with self.cluster() as cluster:
            cluster.allow_error("superblock")
            fill(cluster)
            before = cluster.status()
            truncated, overwritten = (pathlib.Path(each["path"]) for each in before["copies"][4:])
            cluster.stop()
            (truncated / "superblock").write_bytes(b"")
            (overwritten / "superblock").write_bytes(b"x" * 8192)
            cluster.start_daemon()
            wait_for_states(cluster, ["ok"] * 4 + ["failed"] * 2)
            eventually(lambda: cluster.query("REPLACE INTO d.t VALUES (-1, '')") == (), 60, "a commit on four copies")
            self.assertEqual(cluster.status()["volume"]["id"], before["volume"]["id"])

    def test_a_lost_control_directory_never_leads_to_a_new_volume(self):
        with self.cluster() as cluster:
            # Promotion is retried until the mounts return.
            cluster.allow_error("promotion failed: .*fewer than 4 copies are reachable")
            cluster.allow_error("mount .* is empty")
            fill(cluster)
            cluster.stop()
            shutil.rmtree(cluster.directory / "var/control")
            for mount in mounts_of(cluster):
                unmount(mount)
            self.assertIn("all of its mounts are empty", self.start_expecting_refusal(cluster, cluster.config_path))
            for mount in mounts_of(cluster):
                remount(mount)

            # A new data_dir adopts the existing copies, and still knows about them when the disks go missing later.
            shutil.rmtree(cluster.directory / "var")
            cluster.start()
            cluster.stop()
            for mount in mounts_of(cluster):
                unmount(mount)
            cluster.start_daemon()
            wait_for_states(cluster, ["empty"] * 6)
            for mount in mounts_of(cluster):
                remount(mount)
            cluster.wait(60)
            self.assertEqual(count_rows(cluster), ROWS)
