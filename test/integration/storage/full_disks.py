"""Tests full disks: clients are told the cause, the other copies keep working, and truncating a table frees space.

The disks are small tmpfs file systems in a private mount namespace. The tests are skipped where that is not permitted.
"""
import contextlib
import shutil
import subprocess

import pymysql

from lib.cluster import eventually
from lib.copies import all_copies_equal, storage_request
from lib.runtime_clusters import address_of, query_at
from lib.skips import MachineLimit
from lib.test_case import IntegrationTest, enter_mount_namespace

ER_DISK_FULL = 1021
SETTINGS = {"segment_bytes": 1 << 20, "keep_log_bytes": 4 << 20, "hang_after_ms": 10_000}
INSERT_HALF_A_MEGABYTE = "INSERT INTO d.big (b) VALUES " + ", ".join(["(REPEAT('x', 32000))"] * 16)


def fill_up(path):
    with open(path, "ab", buffering=0) as file, contextlib.suppress(OSError):
        while True:
            file.write(bytes(1 << 16))


def pending_splits(cluster):
    """Returns the number of copies that have a split or merge to do."""
    return sum(copy["splitting"] for az in "abc" for copy in storage_request(cluster, f"az-{az}", {"cmd": "status"})["copies"])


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

    def mount_six_disks(self, cluster, megabytes):
        disks = [cluster.directory / f"az-{az}/disk{n}" for az in "abc" for n in (1, 2)]
        for disk in disks:
            self.mount_small_disk(cluster, disk, megabytes)
        return disks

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

    def test_a_split_without_room_neither_fails_commits_nor_keeps_dropped_rows(self):
        """A group of 48 MiB fits on each disk, but there is no room to copy half of it."""
        cluster = self.cluster(settings={**SETTINGS, "group_bytes": 48 << 20, "checkpoint_interval_ms": 200})
        disks = self.mount_six_disks(cluster, 84)
        with cluster:
            self.create_tables(cluster)

            def insert_and_checkpoint(megabytes):
                for _ in range(2 * megabytes):
                    cluster.query(INSERT_HALF_A_MEGABYTE, timeout_s=60)
                eventually(lambda: all_copies_equal(cluster), 60, "a checkpoint")

            for _ in range(10):
                insert_and_checkpoint(5)
            eventually(lambda: pending_splits(cluster) == 6, 30, "a pending split")
            for _ in range(3):
                insert_and_checkpoint(1)
            self.assertEqual(pending_splits(cluster), 6)

            cluster.query("DROP TABLE d.big", timeout_s=60)
            eventually(lambda: all(shutil.disk_usage(disk).free > 50 << 20 for disk in disks), 60, "DROP to free space")
            eventually(lambda: pending_splits(cluster) == 0, 60, "the end of the split")
            self.assert_logs_are_clean(cluster)

    def test_a_drop_frees_space_on_borrowed_disks(self):
        """A clone or a restored cluster stops its checkpoints before the disks are full, to protect their owner."""
        cluster = self.cluster(settings=SETTINGS)
        disks = self.mount_six_disks(cluster, 128)
        with cluster:
            self.create_tables(cluster)
            cluster.ctl("cluster", "clone", cluster.id + "-c", timeout_s=180)
            clone = address_of(cluster, cluster.id + "-c")
            query_at(clone, *[INSERT_HALF_A_MEGABYTE] * 80)
            cluster.ctl("--cluster", cluster.id + "-c", "copy", "verify", timeout_s=120)  # This checkpoints the rows.

            def is_refused():
                for disk in disks:
                    fill_up(disk / "filler")
                try:
                    query_at(clone, "INSERT INTO d.kept (b) VALUES ('old')")
                except pymysql.MySQLError as error:
                    return error.args[0] == ER_DISK_FULL
                return False
            eventually(is_refused, 60, "full disks")

            query_at(clone, "DROP TABLE d.big")
            eventually(lambda: query_at(clone, "INSERT INTO d.kept (b) VALUES ('new')") == (), 60, "DROP to free space")
            eventually(lambda: cluster.query("INSERT INTO d.kept (b) VALUES ('owner')") == (), 60, "a commit of the owner")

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
