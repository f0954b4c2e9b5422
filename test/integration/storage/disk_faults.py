"""Tests disk faults and file corruption on one copy under a write load.

The copy's disk fills up, fails, becomes read-only or is unmounted, or its files are truncated or overwritten with
random bytes. No acknowledged commit may be lost and writes must continue. The copy must report why it is offline, and
must recover automatically once its disk is usable again.

The disks are ext4 file systems on loop devices, or tmpfs. They are mounted in a private mount namespace, so no mount
outlives the test process. The tests are skipped where that is not permitted. SIXFOLD_SEED seeds the random bytes.
"""
import contextlib
import fcntl
import os
import pathlib
import random
import shutil
import signal
import struct
import subprocess

from lib.cluster import eventually
from lib.copies import all_copies_equal
from lib.skips import MachineLimit
from lib.test_case import IntegrationTest, enter_mount_namespace
from lib.workload import prepare_load

SEED = int(os.environ.get("SIXFOLD_SEED", "1"))
EXT4_IOC_SHUTDOWN = 0x8004587D
NO_LOG_FLUSH = struct.pack("I", 2)
SETTINGS = {"segment_bytes": 1 << 20, "checkpoint_interval_ms": 200, "keep_log_bytes": 8 << 20, "restart_delay_ms_max": 300}


def run(*command):
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, command))}: {done.stderr.strip()}")
    return done.stdout.strip()


def deny_writes(path):
    """Simulates the loss of write permission with the immutable attribute, because root ignores file modes.

    Unlike a file mode, that attribute also stops writes through a memory map. It is therefore not set on LMDB's lock files.
    """
    if path.name != "lock.mdb":
        run("chattr", "+i", path)
    for entry in path.iterdir() if path.is_dir() else ():
        deny_writes(entry)


class LoopDisk:
    """An ext4 file system on a loop device, mounted at the mount point of a copy."""

    def __init__(self, directory, mount, megabytes=128):
        self.image, self.mount = directory / f"{mount.parent.name}-{mount.name}.img", mount
        with open(self.image, "wb") as image:
            image.truncate(megabytes << 20)
        run("mkfs.ext4", "-q", "-m", "0", "-E", "lazy_itable_init=1,lazy_journal_init=1", self.image)
        mount.mkdir(parents=True, exist_ok=True)
        self.attach()

    def attach(self):
        run("mount", "-o", "loop,errors=remount-ro", self.image, self.mount)

    def device(self):
        return run("findmnt", "-n", "-o", "SOURCE", self.mount)

    def shut_down(self):
        """Shuts the file system down, so that all further I/O on its files fails with EIO."""
        directory = os.open(self.mount, os.O_RDONLY)
        try:
            fcntl.ioctl(directory, EXT4_IOC_SHUTDOWN, NO_LOG_FLUSH)
        finally:
            os.close(directory)

    def recover(self):
        """Unmounts the file system once its files are closed, checks it, and mounts it again."""
        eventually(lambda: run("umount", self.mount) == "", 20, "the failed disk to be released")
        subprocess.run(["e2fsck", "-fp", self.image], capture_output=True)
        self.attach()


class DiskFaults(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        enter_mount_namespace()

    # -- Shared steps

    def new_cluster(self):
        """Returns a cluster that is not started yet and whose logs may contain disk errors."""
        cluster = self.cluster(settings=SETTINGS)
        cluster.allow_error("was taken offline|cannot create a segment file|checkpoint of copy|rebuilding its base store")
        return cluster

    def victim(self, cluster):
        """Returns the copy in az-b that does not serve reads. Only its storage daemon has its files open."""
        return [copy for copy in cluster.status()["copies"] if copy["az"] == "az-b"][1]

    def copy_at(self, cluster, path):
        return next(copy for copy in cluster.status()["copies"] if copy["path"] == path)

    def log_of(self, cluster, az):
        return (cluster.directory / f"var/log/storage-{az}.log").read_text(errors="replace")

    def wait_until_offline(self, cluster, path, reason):
        """Waits until the copy is offline, and checks that both the log and the status give the reason."""
        def offline():
            copy = self.copy_at(cluster, path)
            self.assertEqual(copy["state"], "failed")
            self.assertRegex(copy["reason"], reason)
            return copy
        # Any access to the disk may be the first to fail. The daemon replaces that reason once it has examined the disk.
        copy = eventually(offline, 30, "the copy to go offline")
        self.assertRegex(self.log_of(cluster, copy["az"]), f"(was taken|remains) offline: .*({reason})")
        shown = cluster.ctl("status").stdout
        self.assertRegex(shown, f"copy .* at {path}: .*({reason})")

    def wait_until_healthy(self, cluster, path):
        eventually(lambda: self.copy_at(cluster, path)["state"] == "ok", 60, "the copy to recover")
        self.assertEqual(self.copy_at(cluster, path)["reason"], "")

    def verify(self, cluster, load):
        """Checks that no acknowledged commit was lost and that all six copies become equal."""
        with contextlib.closing(cluster.connect(database="load_test", timeout_s=60)) as connection:
            self.assertEqual(load.check(connection)[:10], [], load.summary())
        self.assertGreater(len(load.acknowledged), 0)
        eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")

    def check_failure_and_recovery(self, cluster, inject, reason, heal, may_restart=None):
        """Checks that `inject(path)` takes one copy offline, and that `heal()` brings it back. Only `may_restart` may restart."""
        with cluster:
            load = prepare_load(cluster, threads=2)
            path = self.victim(cluster)["path"]
            with load:
                load.wait_for_progress(30)
                pids = cluster.pids()
                inject(pathlib.Path(path))
                self.wait_until_offline(cluster, path, reason)
                load.wait_for_progress(30)
                self.assertEqual([copy["state"] for copy in cluster.status()["copies"]].count("failed"), 1)
                heal()
                self.wait_until_healthy(cluster, path)
                load.wait_for_progress(30)
                self.assertLessEqual({name for name, _ in cluster.pids().items() ^ pids.items()}, {may_restart})
            self.verify(cluster, load)

    def loop_disk(self, cluster, mount):
        try:
            disk = LoopDisk(cluster.directory, mount)
        except (OSError, RuntimeError) as error:
            cluster.clean_up()
            raise MachineLimit(f"cannot create a loop file system: {error}")
        self.addCleanup(shutil.rmtree, cluster.directory, ignore_errors=True)
        self.addCleanup(subprocess.run, ["umount", "-l", mount], capture_output=True)
        return disk

    # -- Disk faults

    def test_a_hung_disk_does_not_stop_the_log_of_the_other_copy(self):
        """A disk hangs in two AZs, so every commit needs the other copy in both. No checkpoint is due."""
        cluster = self.cluster(settings={"segment_bytes": 1 << 20})
        disks = [self.loop_disk(cluster, cluster.directory / f"az-{az}/disk2") for az in "bc"]
        with cluster, contextlib.closing(cluster.connect(timeout_s=60)) as connection, connection.cursor() as cursor:
            def commit(count):
                for _ in range(count):
                    cursor.execute("INSERT INTO d.t (b) VALUES (%s)", (random.randbytes(4000),))

            cursor.execute("CREATE DATABASE d")
            cursor.execute("CREATE TABLE d.t (id SERIAL, b BLOB)")
            commit(500)  # The reserves grow with the log, up to two segments.
            with contextlib.ExitStack() as frozen:
                for disk in disks:
                    run("fsfreeze", "--freeze", disk.mount)
                    frozen.callback(run, "fsfreeze", "--unfreeze", disk.mount)
                commit(1000)  # This needs several new segments, and more writes than may be in flight.
            eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")
            self.assertEqual(cluster.query("SELECT COUNT(*) FROM d.t"), ((1500,),))

    def test_a_copy_on_a_full_disk_waits_for_free_space(self):
        cluster = self.new_cluster()
        mount = cluster.directory / "az-b/disk2"
        mount.mkdir(parents=True)
        try:
            run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", mount)
        except RuntimeError as error:
            cluster.clean_up()
            raise MachineLimit(str(error))
        self.addCleanup(shutil.rmtree, cluster.directory, ignore_errors=True)
        self.addCleanup(subprocess.run, ["umount", "-l", mount], capture_output=True)
        with cluster:
            load = prepare_load(cluster)
            path = self.victim(cluster)["path"]
            with load:
                load.wait_for_progress(30)
                filler = mount / "filler"
                with open(filler, "wb", buffering=0) as file, contextlib.suppress(OSError):
                    while True:
                        file.write(bytes(1 << 16))
                eventually(lambda: "No space left" in self.copy_at(cluster, path)["reason"], 60, "the copy to report a full disk")
                self.assertRegex(self.log_of(cluster, "az-b"), "No space left")
                load.wait_for_progress(200)
                self.assertNotIn("failed", [copy["state"] for copy in cluster.status()["copies"]])
                filler.unlink()
                eventually(lambda: self.copy_at(cluster, path)["reason"] == "", 60, "the copy to stop reporting a full disk")
                self.wait_until_healthy(cluster, path)
                load.wait_for_progress(30)
            self.verify(cluster, load)

    def test_a_disk_that_fails(self):
        cluster = self.new_cluster()
        disk = self.loop_disk(cluster, cluster.directory / "az-b/disk2")
        self.check_failure_and_recovery(cluster, lambda _: disk.shut_down(), "Input/output error", disk.recover)

    def test_a_disk_that_becomes_read_only(self):
        cluster = self.new_cluster()
        disk = self.loop_disk(cluster, cluster.directory / "az-b/disk2")
        trigger = pathlib.Path("/sys/fs/ext4") / pathlib.Path(disk.device()).name / "trigger_fs_error"
        if not trigger.exists():
            cluster.clean_up()
            raise MachineLimit(f"no {trigger}")
        self.check_failure_and_recovery(cluster, lambda _: trigger.write_text("1"), "Read-only file system|Input/output error",
                                        disk.recover)

    def test_a_disk_that_is_unmounted(self):
        cluster = self.new_cluster()
        disk = self.loop_disk(cluster, cluster.directory / "az-b/disk2")

        def remount_when_closed():
            # After a lazy unmount, the old file system exists until the daemon has closed its files.
            eventually(lambda: self.log_of(cluster, "az-b").count("its files are closed") > 0, 20, "the daemon to close the files")
            disk.attach()
        self.check_failure_and_recovery(cluster, lambda _: run("umount", "-l", disk.mount), "has disappeared", remount_when_closed)

    def test_files_without_write_permission(self):
        cluster = self.new_cluster()
        disk = self.loop_disk(cluster, cluster.directory / "az-b/disk2")
        self.check_failure_and_recovery(cluster, deny_writes, "Operation not permitted", lambda: run("chattr", "-R", "-i", disk.mount))

    def test_a_lock_file_that_cannot_be_written_through_its_map(self):
        """XFS refuses such writes once it has shut down. The storage daemon crashes, and must then run without the copy."""
        cluster = self.new_cluster()
        cluster.allow_error(r"\[storage az-b\] crashed with SIGBUS")
        disk = self.loop_disk(cluster, cluster.directory / "az-b/disk2")
        self.check_failure_and_recovery(cluster, lambda path: run("chattr", "+i", *path.rglob("lock.mdb")), "Operation not permitted",
                                        lambda: run("chattr", "-R", "-i", disk.mount), may_restart="az-b")

    def test_a_mount_that_is_missing_at_startup(self):
        """In an existing cluster, a storage daemon starts even if one of its disks is missing."""
        cluster = self.new_cluster()
        disk = self.loop_disk(cluster, cluster.directory / "az-b/disk2")
        with cluster:
            load = prepare_load(cluster, threads=2)
            path = self.victim(cluster)["path"]
            with load:
                load.wait_for_progress(30)
                pid = cluster.kill("az-b", signal.SIGSTOP)
                run("umount", "-l", disk.mount)
                disk.mount.rmdir()
                os.kill(pid, signal.SIGKILL)
                self.wait_until_offline(cluster, path, "No such file or directory")
                load.wait_for_progress(30)
                disk.mount.mkdir()
                disk.attach()
                self.wait_until_healthy(cluster, path)
            self.verify(cluster, load)

    # -- File corruption

    def overwrite(self, rng, file, whole=False):
        """Writes random bytes at a random offset in the file, or over all of it if `whole` is true."""
        size = file.stat().st_size
        bytes_ = size if whole else min(size, rng.randint(1, 1 << 14))
        at = rng.randrange(size - bytes_ + 1)
        with open(file, "r+b", buffering=0) as out:
            out.seek(at)
            out.write(rng.randbytes(bytes_))
        print(f"overwrote {bytes_} bytes at offset {at} of {size} in {file}", flush=True)

    def check_corruption_recovery(self, inject, stopped):
        """Corrupts the files of one copy with `inject(directory)`, and checks that all six copies end up equal.

        If `stopped` is true, the storage daemon is suspended during the corruption. Otherwise it keeps running for a
        while. In both cases it is then killed. The test does not depend on how the daemon recovers.
        """
        with self.new_cluster() as cluster:
            cluster.allow_error("az-b|cannot apply durable log: |truncated|corrupt")
            load = prepare_load(cluster, threads=2)
            victim = self.victim(cluster)
            directory = pathlib.Path(victim["path"])
            with load:
                load.wait_for_progress(300)
                if stopped:
                    pid = cluster.kill("az-b", signal.SIGSTOP)
                inject(directory)
                if not stopped:
                    load.wait_for_progress(300)
                    pid = cluster.pids()["az-b"]
                os.kill(pid, signal.SIGKILL)
                load.wait_for_progress(30)
                eventually(lambda: all(copy["state"] == "ok" for copy in cluster.status()["copies"]), 60, "six healthy copies")
                load.wait_for_progress(30)
            self.verify(cluster, load)
            self.assertNotIn("CHECK failed", self.log_of(cluster, "az-b"))

    def test_the_scrub_repairs_corrupt_bytes(self):
        """Corrupt rows and log batches are repaired while the copy stays online."""
        settings = SETTINGS | {"scrub_interval_ms": 300, "scrub_bytes_per_s": 64 << 20}
        with self.cluster(settings=settings) as cluster:
            load = prepare_load(cluster, threads=2)
            cluster.query("CREATE TABLE load_test.still (id INT PRIMARY KEY, t VARCHAR(100))")
            cluster.query("INSERT INTO load_test.still VALUES " + ", ".join(f"({i}, 'still row number {i:06}')" for i in range(1000)))
            directory = pathlib.Path(self.victim(cluster)["path"])

            def corrupt(part, text):
                """Corrupts one byte in each occurrence of `text` in the subdirectory, and returns their number."""
                count = 0
                for file in filter(pathlib.Path.is_file, (directory / part).rglob("*")):
                    bytes_ = file.read_bytes()
                    at = bytes_.find(text)
                    while at >= 0:
                        with open(file, "r+b", buffering=0) as out:
                            out.seek(at)
                            out.write(b"?")
                            os.fsync(out.fileno())
                        count += 1
                        at = bytes_.find(text, at + 1)
                return count

            with load:
                load.wait_for_progress(30)
                eventually(lambda: corrupt("base", b"still row number 000123") > 0, 30, "the row to reach the base store")
                self.assertGreater(corrupt("log", b"still row number 000456"), 0)

                def is_repaired():
                    copy = self.copy_at(cluster, str(directory))
                    self.assertIn(copy["state"], ("ok", "behind"))
                    return copy["corruptions_repaired"] >= 2 and copy["corruptions_repaired"] == copy["corruptions_found"]
                eventually(is_repaired, 60, "the corruption to be repaired")
                load.wait_for_progress(30)
            self.verify(cluster, load)
            count = cluster.query("SELECT COUNT(*) FROM load_test.still WHERE t LIKE 'still row number %'")[0][0]
            self.assertEqual(count, 1000)

    def segments(self, directory):
        """Returns the log segments of a copy, least recently modified first."""
        return sorted((directory / "log").glob("segment-*[0-9]"), key=lambda file: file.stat().st_mtime_ns)

    def test_log_corruption_while_stopped(self):
        rng = random.Random(SEED)
        self.check_corruption_recovery(lambda directory: [self.overwrite(rng, file) for file in self.segments(directory)[-2:]], True)

    def test_log_corruption_while_running(self):
        rng = random.Random(SEED + 1)
        self.check_corruption_recovery(lambda directory: [self.overwrite(rng, file) for file in self.segments(directory)[-2:]], False)

    def test_truncated_log_segments(self):
        rng = random.Random(SEED + 2)

        def truncate_segments(directory):
            for file in self.segments(directory)[-2:]:
                os.truncate(file, rng.randrange(file.stat().st_size))
        self.check_corruption_recovery(truncate_segments, True)

    def test_base_store_corruption_while_stopped(self):
        rng = random.Random(SEED + 3)
        self.check_corruption_recovery(lambda directory: self.overwrite(rng, directory / "base/pg-1/data.mdb"), True)

    def test_base_store_corruption_while_running(self):
        rng = random.Random(SEED + 4)
        self.check_corruption_recovery(lambda directory: self.overwrite(rng, directory / "base/pg-1/data.mdb"), False)

    def test_corruption_of_one_superblock_slot(self):
        rng = random.Random(SEED + 5)

        def corrupt_one_slot(directory):
            with open(directory / "superblock", "r+b", buffering=0) as file:
                file.seek(4096 * rng.randrange(2) + rng.randrange(2048))
                file.write(rng.randbytes(1024))
        self.check_corruption_recovery(corrupt_one_slot, True)

    def test_corruption_of_the_whole_superblock(self):
        """The copy can no longer be identified. A new copy is built once its directory is moved away."""
        with self.new_cluster() as cluster:
            load = prepare_load(cluster, threads=2)
            victim = self.victim(cluster)
            directory = pathlib.Path(victim["path"])
            with load:
                load.wait_for_progress(30)
                pid = cluster.kill("az-b", signal.SIGSTOP)
                self.overwrite(random.Random(SEED + 6), directory / "superblock", whole=True)
                os.kill(pid, signal.SIGKILL)
                self.wait_until_offline(cluster, victim["path"], "no valid slot")
                load.wait_for_progress(30)
                directory.rename(directory.with_name("moved-away"))
                self.wait_until_healthy(cluster, victim["path"])
                self.assertNotEqual(self.copy_at(cluster, victim["path"])["id"], victim["id"])
                load.wait_for_progress(30)
            self.verify(cluster, load)
