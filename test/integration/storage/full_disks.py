"""Tests full disks: clients are told the cause, the other copies keep working, and truncating a table frees space.

The disks are small tmpfs file systems in a private mount namespace. The tests are skipped where that is not permitted.
"""
import contextlib
import shutil
import subprocess

import pymysql

from lib.cluster import eventually
from lib.copies import all_copies_equal
from lib.skips import MachineLimit
from lib.test_case import IntegrationTest, enter_mount_namespace

ER_DISK_FULL = 1021
SETTINGS = {"segment_bytes": 1 << 20, "keep_log_bytes": 4 << 20, "hang_after_ms": 10_000}
INSERT_HALF_A_MEGABYTE = "INSERT INTO d.big (b) VALUES " + ", ".join(["(REPEAT('x', 32000))"] * 16)


def fill_up(path):
    with open(path, "ab", buffering=0) as file, contextlib.suppress(OSError):
        while True:
            file.write(bytes(1 << 16))


class FullDisks(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        enter_mount_namespace()

    def mount_small_disk(self, cluster, mount, megabytes):
        mount.mkdir(parents=True)
        done = subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={megabytes}m,mode=700", "tmpfs", mount], capture_output=True, text=True)
        if done.returncode != 0:
            cluster.clean_up()
            raise MachineLimit(f"cannot mount a tmpfs: {done.stderr.strip()}")
        self.addCleanup(shutil.rmtree, cluster.directory, ignore_errors=True)
        self.addCleanup(subprocess.run, ["umount", "-l", mount], capture_output=True)
        cluster.allow_error("No space left")

    def create_tables(self, cluster):
        cluster.query("CREATE DATABASE d")
        for table in ("big", "kept"):
            cluster.query(f"CREATE TABLE d.{table} (id INT AUTO_INCREMENT PRIMARY KEY, b BLOB)")

    def insert_until_refused(self, cluster):
        with self.assertRaises(pymysql.MySQLError) as refused:
            for _ in range(400):
                cluster.query(INSERT_HALF_A_MEGABYTE, timeout_s=60)
        self.assertEqual(refused.exception.args[0], ER_DISK_FULL, refused.exception)
        self.assertRegex(refused.exception.args[1], "copy-[01].*No space left on device")

    def assert_logs_are_clean(self, cluster):
        """Checks that no log reports data loss or an offline copy, or is flooded with disk-full errors."""
        for log in cluster.logs():
            text = log.read_text(errors="replace")
            self.assertNotRegex(text, "DATA_LOSS|was taken offline", log.name)
            self.assertLess(text.count("No space left"), 60, log.name)

    def test_a_cluster_whose_only_disk_is_full(self):
        def on_one_disk(config):
            root = config["data_dir"]
            for az in config["azs"]:
                az["mounts"] = [f"{root}/{az['name']}"]
        cluster = self.cluster(settings=SETTINGS, change=on_one_disk)
        disk = cluster.directory / "var"
        self.mount_small_disk(cluster, disk, 220)
        cluster.log_disk_fills_up = True
        with cluster:
            self.create_tables(cluster)
            cluster.query("INSERT INTO d.kept (b) VALUES ('kept')")
            self.insert_until_refused(cluster)
            rows = cluster.query("SELECT COUNT(*) FROM d.big")

            # Another program uses up the remaining space, and then the cluster restarts.
            fill_up(disk / "filler")
            eventually(lambda: {copy["state"] for copy in cluster.status()["copies"]} == {"full"}, 30, "six full copies")
            cluster.stop()
            fill_up(disk / "filler")
            cluster.start_daemon()
            eventually(lambda: cluster.query("SELECT COUNT(*) FROM d.big") == rows, 60, "the rows after a restart")
            self.insert_until_refused(cluster)

            cluster.query("TRUNCATE TABLE d.big", timeout_s=60)
            eventually(lambda: cluster.query("INSERT INTO d.kept (b) VALUES ('new')") == (), 60, "TRUNCATE to free space")
            self.assertEqual(cluster.query("SELECT b FROM d.kept"), ((b"kept",), (b"new",)))
            eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")
            self.assert_logs_are_clean(cluster)

    def test_a_full_disk_leaves_the_other_copy_of_its_az_working(self):
        """In two AZs the copy that serves reads is full, so every commit needs the other copy in both of them."""
        cluster = self.cluster(settings={**SETTINGS, "recent_bytes": 4 << 20, "checkpoint_interval_ms": 200})
        disks = [cluster.directory / f"az-{az}/disk1" for az in "ab"]
        for disk in disks:
            self.mount_small_disk(cluster, disk, 128)
        with cluster:
            self.create_tables(cluster)
            for disk in disks:
                fill_up(disk / "filler")
            for _ in range(40):
                cluster.query(INSERT_HALF_A_MEGABYTE, timeout_s=60)
            for instance in ("db-1", "db-2"):
                eventually(lambda: cluster.query("SELECT COUNT(*) FROM d.big", endpoint=instance) == ((640,),), 30, instance)
            full = [copy for copy in cluster.status()["copies"] if "No space left" in copy["reason"]]
            self.assertEqual([copy["path"].split("/sixfold-" + cluster.id)[0] for copy in full], [str(disk) for disk in disks])

            for disk in disks:
                (disk / "filler").unlink()
            eventually(lambda: {copy["state"] for copy in cluster.status()["copies"]} == {"ok"}, 60, "six healthy copies")
            eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")
            self.assert_logs_are_clean(cluster)
