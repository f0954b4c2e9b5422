"""A bad day at the disk: under a write load the disk of one copy is full, fails, turns read-only, is taken away,
or what lies on it is cut or overwritten with noise. Nothing acknowledged is lost, writes go on, the copy says
why it is out, and it comes back by itself once its disk can be used.

Disks are ext4 on loop devices or tmpfs, mounted in a mount namespace of this story's own: nothing of them
outlives it. Where that is not allowed the case is skipped. Noise is seeded (SIXFOLD_SEED)."""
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


class LoopDisk:
    """ext4 of its own on a loop device, mounted where a copy lives."""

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
        """Every further request to its files ends with EIO."""
        directory = os.open(self.mount, os.O_RDONLY)
        try:
            fcntl.ioctl(directory, EXT4_IOC_SHUTDOWN, NO_LOG_FLUSH)
        finally:
            os.close(directory)

    def renew(self):
        """The disk is well again: its files were closed, so it can be unmounted, checked and mounted."""
        eventually(lambda: run("umount", self.mount) == "", 20, "nobody to use the failed disk")
        subprocess.run(["e2fsck", "-fp", self.image], capture_output=True)
        self.attach()


class DiskTroubles(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        enter_mount_namespace()

    # -- what every case does

    def started(self):
        """A cluster, not started yet."""
        cluster = self.cluster(settings=SETTINGS)
        cluster.allow_error("was taken offline|cannot create a segment file|checkpoint of copy|rebuilding its base store")
        return cluster

    def victim(self, cluster):
        """The copy of az-b that is not read from: nothing but its daemon uses its files."""
        return [copy for copy in cluster.status()["copies"] if copy["az"] == "az-b"][1]

    def copy_at(self, cluster, path):
        return next(copy for copy in cluster.status()["copies"] if copy["path"] == path)

    def log_of(self, cluster, az):
        return (cluster.directory / f"var/log/storage-{az}.log").read_text(errors="replace")

    def out(self, cluster, path, reason):
        """Waits until the copy is out; its log and the status must say why."""
        copy = eventually(lambda: (found := self.copy_at(cluster, path))["state"] == "failed" and found, 30, "the copy out")
        self.assertRegex(copy["reason"], reason)
        self.assertRegex(self.log_of(cluster, copy["az"]), f"was taken offline: .*({reason})")
        shown = cluster.ctl("status").stdout
        self.assertRegex(shown, f"copy .* at {path}: .*({reason})")

    def well(self, cluster, path):
        eventually(lambda: self.copy_at(cluster, path)["state"] == "ok", 60, "the copy back")
        self.assertEqual(self.copy_at(cluster, path)["reason"], "")

    def verify(self, cluster, load):
        with contextlib.closing(cluster.connect(database="load_test", timeout_s=60)) as connection:
            self.assertEqual(load.check(connection)[:10], [], load.summary())
        self.assertGreater(len(load.acknowledged), 0)
        eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")

    def fails_and_returns(self, cluster, hurt, reason, heal):
        with cluster:
            load = prepare_load(cluster, threads=2)
            path = self.victim(cluster)["path"]
            with load:
                load.wait_for_progress(30)
                pids = cluster.pids()
                hurt(pathlib.Path(path))
                self.out(cluster, path, reason)
                load.wait_for_progress(30)
                self.assertEqual([copy["state"] for copy in cluster.status()["copies"]].count("failed"), 1)
                heal()
                self.well(cluster, path)
                load.wait_for_progress(30)
                self.assertEqual(cluster.pids(), pids)
            self.verify(cluster, load)

    def loop_disk(self, cluster, mount):
        try:
            disk = LoopDisk(cluster.directory, mount)
        except (OSError, RuntimeError) as error:
            cluster.clean_up()
            self.skipTest(f"no file system of its own: {error}")
        self.addCleanup(shutil.rmtree, cluster.directory, ignore_errors=True)
        self.addCleanup(subprocess.run, ["umount", "-l", mount], capture_output=True)
        return disk

    # -- the disk

    def test_a_full_disk_waits_for_room(self):
        cluster = self.started()
        mount = cluster.directory / "az-b/disk2"
        mount.mkdir(parents=True)
        try:
            run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", mount)
        except RuntimeError as error:
            cluster.clean_up()
            self.skipTest(str(error))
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
                eventually(lambda: "No space left" in self.copy_at(cluster, path)["reason"], 60, "the copy without room")
                self.assertRegex(self.log_of(cluster, "az-b"), "No space left")
                load.wait_for_progress(200)
                self.assertNotIn("failed", [copy["state"] for copy in cluster.status()["copies"]])
                filler.unlink()
                eventually(lambda: self.copy_at(cluster, path)["reason"] == "", 60, "room again")
                self.well(cluster, path)
                load.wait_for_progress(30)
            self.verify(cluster, load)

    def test_a_disk_that_fails(self):
        cluster = self.started()
        disk = self.loop_disk(cluster, cluster.directory / "az-b/disk2")
        self.fails_and_returns(cluster, lambda _: disk.shut_down(), "Input/output error", disk.renew)

    def test_a_disk_that_turns_read_only(self):
        cluster = self.started()
        disk = self.loop_disk(cluster, cluster.directory / "az-b/disk2")
        trigger = pathlib.Path("/sys/fs/ext4") / pathlib.Path(disk.device()).name / "trigger_fs_error"
        if not trigger.exists():
            cluster.clean_up()
            self.skipTest(f"no {trigger}")
        self.fails_and_returns(cluster, lambda _: trigger.write_text("1"), "Read-only file system|Input/output error",
                               disk.renew)

    def test_a_disk_that_is_unmounted(self):
        cluster = self.started()
        disk = self.loop_disk(cluster, cluster.directory / "az-b/disk2")

        def closed_and_mounted():
            # The old file system lives until the daemon has closed its files.
            eventually(lambda: self.log_of(cluster, "az-b").count("its files are closed") > 0, 20, "closed files")
            disk.attach()
        self.fails_and_returns(cluster, lambda _: run("umount", "-l", disk.mount), "has disappeared", closed_and_mounted)

    def test_files_that_may_not_be_written(self):
        cluster = self.started()
        disk = self.loop_disk(cluster, cluster.directory / "az-b/disk2")
        # Root may write whatever its mode says: the attribute stands for lost permissions.
        self.fails_and_returns(cluster, lambda path: run("chattr", "-R", "+i", path), "Operation not permitted",
                               lambda: run("chattr", "-R", "-i", disk.mount))

    def test_a_mount_that_is_missing_at_the_start(self):
        """Of a cluster that was there before: one disk less is no reason not to start."""
        cluster = self.started()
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
                self.out(cluster, path, "No such file or directory")
                load.wait_for_progress(30)
                disk.mount.mkdir()
                disk.attach()
                self.well(cluster, path)
            self.verify(cluster, load)

    # -- what lies on it

    def overwrite(self, source, file, whole=False):
        """Noise at a random place."""
        size = file.stat().st_size
        bytes_ = size if whole else min(size, source.randint(1, 1 << 14))
        at = source.randrange(size - bytes_ + 1)
        with open(file, "r+b", buffering=0) as out:
            out.seek(at)
            out.write(source.randbytes(bytes_))
        print(f"noise: {bytes_} bytes at {at} of {size} in {file}", flush=True)

    def files_hurt(self, hurt, stopped):
        """Hurts files of a copy, its daemon stopped (or running, killed a while later): it must end with six
        equal copies, whatever the daemon made of it in between."""
        with self.started() as cluster:
            cluster.allow_error("az-b|cannot apply durable log: |cut|damage|corrupt")
            load = prepare_load(cluster, threads=2)
            victim = self.victim(cluster)
            directory = pathlib.Path(victim["path"])
            with load:
                load.wait_for_progress(300)
                if stopped:
                    pid = cluster.kill("az-b", signal.SIGSTOP)
                hurt(directory)
                if not stopped:
                    load.wait_for_progress(300)
                    pid = cluster.pids()["az-b"]
                os.kill(pid, signal.SIGKILL)
                load.wait_for_progress(30)
                eventually(lambda: all(copy["state"] == "ok" for copy in cluster.status()["copies"]), 60, "six healthy copies")
                load.wait_for_progress(30)
            self.verify(cluster, load)
            self.assertNotIn("CHECK failed", self.log_of(cluster, "az-b"))

    def test_bytes_that_turn_while_running(self):
        """Rows and batches that are not what was written are mended, the copy stays."""
        settings = SETTINGS | {"scrub_interval_ms": 300, "scrub_bytes_per_s": 64 << 20}
        with self.cluster(settings=settings) as cluster:
            load = prepare_load(cluster, threads=2)
            cluster.query("CREATE TABLE load_test.still (id INT PRIMARY KEY, t VARCHAR(100))")
            cluster.query("INSERT INTO load_test.still VALUES " + ", ".join(f"({i}, 'still row number {i:06}')" for i in range(1000)))
            directory = pathlib.Path(self.victim(cluster)["path"])

            def turned(part, text):
                """Bytes that were changed: in every place where the text is."""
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
                eventually(lambda: turned("base", b"still row number 000123") > 0, 30, "the row in the base")
                self.assertGreater(turned("log", b"still row number 000456"), 0)

                def mended():
                    copy = self.copy_at(cluster, str(directory))
                    self.assertIn(copy["state"], ("ok", "behind"))
                    return copy["corruptions_repaired"] >= 2 and copy["corruptions_repaired"] == copy["corruptions_found"]
                eventually(mended, 60, "the damage mended")
                load.wait_for_progress(30)
            self.verify(cluster, load)
            count = cluster.query("SELECT COUNT(*) FROM load_test.still WHERE t LIKE 'still row number %'")[0][0]
            self.assertEqual(count, 1000)

    def segments(self, directory):
        return sorted((directory / "log").glob("segment-*[0-9]"), key=lambda file: file.stat().st_mtime_ns)

    def test_noise_in_the_log_while_stopped(self):
        source = random.Random(SEED)
        self.files_hurt(lambda directory: [self.overwrite(source, file) for file in self.segments(directory)[-2:]], True)

    def test_noise_in_the_log_while_running(self):
        source = random.Random(SEED + 1)
        self.files_hurt(lambda directory: [self.overwrite(source, file) for file in self.segments(directory)[-2:]], False)

    def test_segments_cut(self):
        source = random.Random(SEED + 2)

        def cut(directory):
            for file in self.segments(directory)[-2:]:
                os.truncate(file, source.randrange(file.stat().st_size))
        self.files_hurt(cut, True)

    def test_noise_in_the_base_while_stopped(self):
        source = random.Random(SEED + 3)
        self.files_hurt(lambda directory: self.overwrite(source, directory / "base/pg-1/data.mdb"), True)

    def test_noise_in_the_base_while_running(self):
        source = random.Random(SEED + 4)
        self.files_hurt(lambda directory: self.overwrite(source, directory / "base/pg-1/data.mdb"), False)

    def test_noise_in_one_slot_of_the_superblock(self):
        source = random.Random(SEED + 5)

        def one_slot(directory):
            with open(directory / "superblock", "r+b", buffering=0) as file:
                file.seek(4096 * source.randrange(2) + source.randrange(2048))
                file.write(source.randbytes(1024))
        self.files_hurt(one_slot, True)

    def test_a_superblock_of_noise(self):
        """Nobody knows any more which copy that was: a new one is built once it is moved away."""
        with self.started() as cluster:
            load = prepare_load(cluster, threads=2)
            victim = self.victim(cluster)
            directory = pathlib.Path(victim["path"])
            with load:
                load.wait_for_progress(30)
                pid = cluster.kill("az-b", signal.SIGSTOP)
                self.overwrite(random.Random(SEED + 6), directory / "superblock", whole=True)
                os.kill(pid, signal.SIGKILL)
                self.out(cluster, victim["path"], "no valid slot")
                load.wait_for_progress(30)
                directory.rename(directory.with_name("moved-away"))
                self.well(cluster, victim["path"])
                self.assertNotEqual(self.copy_at(cluster, victim["path"])["id"], victim["id"])
                load.wait_for_progress(30)
            self.verify(cluster, load)
