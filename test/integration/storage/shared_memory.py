"""Tests that shared memory is treated as an untrusted, disposable cache.

No data is lost if it is stale, planted by another user, deleted, corrupt or too small.
"""
import contextlib
import json
import os
import pathlib
import random
import shutil
import signal
import stat
import subprocess
import threading

import pymysql

from lib.cluster import alive, eventually
from lib.skips import MachineLimit
from lib.test_case import IntegrationTest, check, enter_mount_namespace, slow

SHM = pathlib.Path("/dev/shm")
UNPRIVILEGED_ID = 65534
ENDPOINTS = ("db-1", "db-2", "db-3")
REBUILD_ERRORS = r"shared memory|recent layer|exit|restart|started again"
MARKER = b"row-marker-"


def directories(cluster, az="*"):
    """Returns the cluster's shared memory directories."""
    return sorted(SHM.glob(f"sixfold-{cluster.id}-*-{az}"))


def files(cluster, name="*", az="*"):
    return [path for directory in directories(cluster, az) for path in directory.rglob(name) if path.is_file()]


def read_sparse_file(path):
    """Returns the contents of a sparse file, without the hole at its end."""
    with open(path, "rb") as file:
        end = 0
        with contextlib.suppress(OSError):
            while True:
                end = os.lseek(file.fileno(), os.lseek(file.fileno(), end, os.SEEK_DATA), os.SEEK_HOLE)
        return os.pread(file.fileno(), end, 0)


def overwrite(path, offset, data):
    """Writes `data` at `offset`. Does nothing if the file has been deleted in the meantime."""
    with contextlib.suppress(FileNotFoundError), open(path, "r+b") as file:
        os.pwrite(file.fileno(), data, offset)


def kill_everything(cluster):
    pids = [cluster.daemon.pid, *cluster.pids().values()]
    for number in (signal.SIGSTOP, signal.SIGKILL):
        for pid in pids:
            os.kill(pid, number)
    cluster.daemon.wait()
    cluster.daemon = None
    eventually(lambda: not any(alive(pid) for pid in pids))


def value_of(row):
    """Returns the value for a row. Every third value is large enough to have a checksum of its own."""
    return f"{MARKER.decode()}{row}" + "." * (600 if row % 3 == 0 else 0)


def insert(cluster, rows):
    cluster.query("INSERT INTO d.t VALUES " + ",".join(f"({row}, '{value_of(row)}')" for row in rows))


def create_table(cluster):
    cluster.query("CREATE DATABASE d")
    cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY, v VARCHAR(700))")


class SharedMemoryCase(IntegrationTest):
    def expect_rows(self, cluster, rows, before_last_commit=None):
        """Checks that every instance returns exactly `rows`.

        Reads may fail for a while, and a reader may temporarily return `before_last_commit`. Any other result fails the
        test.
        """
        def as_result(numbers):
            return tuple((row, value_of(row)) for row in numbers)

        def read(endpoint):
            with contextlib.closing(cluster.connect(endpoint)) as connection, connection.cursor() as cursor:
                cursor.execute("SELECT @@innodb_read_only")
                is_reader, = cursor.fetchone()
                cursor.execute("SELECT id, v FROM d.t ORDER BY id")
                found = cursor.fetchall()
            lags = is_reader and before_last_commit is not None and found == as_result(before_last_commit)
            return None if lags else [found]
        for endpoint in ENDPOINTS:
            found, = eventually(lambda: read(endpoint), 60, f"a read at {endpoint}")
            self.assertEqual(found, as_result(rows), endpoint)

    def expect_rows_on_disk(self, cluster, rows):
        """Checkpoints all copies, restarts the cluster with new shared memory, and checks the rows."""
        cluster.wait(60)
        vdl = cluster.status()["volume"]["vdl"]
        compared = json.loads(cluster.ctl("copy", "verify", "--json").stdout)
        self.assertGreaterEqual(min(copy["base_lsn"] for copy in compared["copies"]), vdl)
        cluster.stop()
        self.assertEqual(directories(cluster), [])
        cluster.start()
        self.expect_rows(cluster, rows)


class StaleSharedMemory(SharedMemoryCase):
    @check
    def test_shared_memory_is_private_and_removed_by_a_clean_shutdown(self):
        cluster = self.cluster()
        cluster.launcher = ["sh", "-c", 'umask 0; exec "$@"', "sh"]
        with cluster:
            create_table(cluster)
            insert(cluster, range(10))
            self.assertEqual(len(directories(cluster)), 3)
            for directory in directories(cluster):
                for path in (directory, *directory.rglob("*")):
                    self.assertEqual(stat.S_IMODE(path.stat().st_mode), 0o700 if path.is_dir() else 0o600, path)
            cluster.stop()
            self.assertEqual(directories(cluster), [])
            cluster.start()
            self.expect_rows(cluster, range(10))

    def test_a_checkpoint_returns_the_memory_while_sessions_are_idle(self):
        def allocated_bytes():
            return sum(path.stat().st_blocks * 512 for path in files(cluster))

        def removed_but_mapped():
            maps = "".join(pathlib.Path(f"/proc/{pid}/maps").read_text() for pid in cluster.pids().values())
            return [line for line in maps.splitlines() if f"{SHM}/sixfold-{cluster.id}-" in line and line.endswith("(deleted)")]
        with self.cluster() as cluster, contextlib.ExitStack() as sessions:
            create_table(cluster)
            insert(cluster, range(1000))
            before = eventually(allocated_bytes)
            cluster.query("CREATE TABLE d.big AS SELECT a.id, RANDOM_BYTES(1000) AS b FROM d.t a, d.t b WHERE b.id < 10", timeout_s=120)
            for endpoint in ENDPOINTS:
                cursor = sessions.enter_context(contextlib.closing(cluster.connect(endpoint, timeout_s=120))).cursor()
                eventually(lambda: cursor.execute("SELECT COUNT(b) FROM d.big") and cursor.fetchall() == ((10_000,),), 60, "the rows")
            cursor.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT")
            cursor.execute("SELECT COUNT(b) FROM d.big")
            eventually(lambda: allocated_bytes() > before + 30_000_000, 60, "the rows in all three AZs")
            eventually(lambda: cluster.ctl("copy", "verify") and allocated_bytes() < before + 1_000_000, 60, "the removal of the files")
            eventually(lambda: not removed_but_mapped(), 60, "all processes to close the files")
            cursor.execute("SELECT COUNT(b) FROM d.big")
            self.assertEqual(cursor.fetchall(), ((10_000,),))

    def test_restored_directories_give_exactly_the_data_that_was_copied(self):
        with self.cluster() as cluster:
            create_table(cluster)
            insert(cluster, [1])
            cluster.stop()
            names = ("var", "az-a", "az-b", "az-c")
            (cluster.directory / "backup").mkdir()
            subprocess.run(["cp", "-a", *names, "backup"], cwd=cluster.directory, check=True)
            cluster.start()
            for row in range(2, 50):
                insert(cluster, [row])
            kill_everything(cluster)
            stale = directories(cluster)
            self.assertEqual(len(stale), 3)
            for name in names:
                shutil.rmtree(cluster.directory / name)
                (cluster.directory / "backup" / name).rename(cluster.directory / name)
            cluster.start()
            self.assertFalse(any(directory.exists() for directory in stale))
            self.expect_rows(cluster, [1])
            insert(cluster, [1000])
            self.expect_rows_on_disk(cluster, [1, 1000])

    def test_directories_that_another_user_has_planted_are_ignored(self):
        if os.geteuid() != 0:
            raise MachineLimit("changing the owner of files requires root")
        with self.cluster() as cluster:
            create_table(cluster)
            insert(cluster, range(10))
            kill_everything(cluster)
            # The forged files have exactly the names, contents and modes that the daemons would reuse.
            planted = directories(cluster)
            for directory in planted:
                for path in (directory, *directory.rglob("*")):
                    os.chown(path, UNPRIVILEGED_ID, UNPRIVILEGED_ID)
            before = {path: read_sparse_file(path) for path in files(cluster)}
            cluster.start()
            insert(cluster, range(10, 20))
            self.expect_rows(cluster, range(20), range(10))
            self.assertEqual(len(directories(cluster)), 6)
            self.assertTrue(all(read_sparse_file(path) == data for path, data in before.items()), "a planted file was written")
            for pid in cluster.pids().values():
                maps = pathlib.Path(f"/proc/{pid}/maps").read_text()
                self.assertFalse(any(str(directory) in maps for directory in planted), "a planted file is mapped")

    def test_a_snapshot_survives_the_restart_of_every_storage_daemon(self):
        with self.cluster() as cluster:
            cluster.allow_error(REBUILD_ERRORS)
            create_table(cluster)
            insert(cluster, range(10))
            with contextlib.closing(cluster.connect()) as connection, connection.cursor() as snapshot:
                snapshot.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT")
                snapshot.execute("SELECT COUNT(*) FROM d.t")
                insert(cluster, range(10, 20))
                cluster.ctl("copy", "verify")
                before = directories(cluster)
                for az in ("az-a", "az-b", "az-c"):
                    killed = cluster.kill(az)
                    eventually(lambda: cluster.pids()[az] != killed)
                    cluster.wait()
                self.assertEqual(directories(cluster), before)
                snapshot.execute("SELECT COUNT(*) FROM d.t")
                self.assertEqual(snapshot.fetchall(), ((10,),))


class TamperedSharedMemory(SharedMemoryCase):
    def assert_survives(self, *faults):
        """Applies each fault to all three AZs while the newest rows are not checkpointed, and checks the rows."""
        with self.cluster() as cluster:
            cluster.allow_error(".")  # Processes may crash and restart.
            create_table(cluster)
            rows = 0
            for fault in faults:
                eventually(lambda: insert(cluster, range(rows, rows + 300)) or True, 60, "a commit")
                rows += 300
                self.expect_rows(cluster, range(rows), range(rows - 300))
                before = set(directories(cluster))
                fault(cluster)
                self.expect_rows(cluster, range(rows), range(rows - 300))
                # A checkpoint detects corruption in data that no statement has read.
                eventually(lambda: cluster.ctl("copy", "verify", "--timeout", "5") and not before & set(directories(cluster)),
                           60, f"the rebuild after {fault.__name__}")
                cluster.wait(60)
            self.expect_rows_on_disk(cluster, range(rows))

    def test_corrupt_rows_reach_neither_a_client_nor_a_base_store(self):
        def change_rows(cluster):
            for path in files(cluster, "versions"):
                data, at = read_sparse_file(path), -1
                while (at := data.find(MARKER, at + 1)) >= 0:
                    overwrite(path, at, b"R")

        def clear_index_nodes(cluster):
            for path in files(cluster, "index"):
                overwrite(path, 128, bytes(4096))
        self.assert_survives(change_rows, clear_index_nodes)

    def test_deleted_truncated_and_overwritten_files_are_rebuilt(self):
        def delete(cluster):
            for directory in directories(cluster):
                shutil.rmtree(directory, ignore_errors=True)

        def truncate(cluster):
            for path in files(cluster):
                with contextlib.suppress(FileNotFoundError):
                    os.truncate(path, 0)

        def fill_with_noise(cluster):
            noise = random.Random(1)
            for path in files(cluster):
                overwrite(path, 0, noise.randbytes(4096 if path.name == "progress" else 65536))
        self.assert_survives(delete, truncate, fill_with_noise)

    def test_old_index_pages_and_a_corrupt_header_lose_no_update(self):
        increment = "UPDATE d.counter SET n = n + 1"
        with self.cluster() as cluster:
            cluster.allow_error(".")
            create_table(cluster)
            cluster.query("CREATE TABLE d.counter AS SELECT 0 AS n")
            old = {path: read_sparse_file(path)[:8192] for path in files(cluster, "index")}
            acknowledged = 0
            for fault in (lambda: None,
                          lambda: [overwrite(path, 0, data) for path, data in old.items()],
                          lambda: [overwrite(path, 0, random.Random(2).randbytes(32)) for path in files(cluster, "index")]):
                with contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
                    fault()
                    with contextlib.suppress(pymysql.Error):
                        for _ in range(3):
                            cursor.execute(increment)
                            acknowledged += 1
                eventually(lambda: cluster.query(increment) == (), 60, "a commit")
                acknowledged += 1
                cluster.ctl("wait", "--healthy")
            count, = eventually(lambda: cluster.query("SELECT n FROM d.counter")[0], 60)
            self.assertGreaterEqual(count, acknowledged)  # A statement that failed may have committed.

    def test_shared_memory_is_rebuilt_when_the_last_batch_opened_an_epoch(self):
        with self.cluster() as cluster:
            cluster.allow_error(".")
            create_table(cluster)
            insert(cluster, range(10))
            cluster.ctl("failover")
            cluster.wait()
            before = set(directories(cluster))
            for directory in before:
                shutil.rmtree(directory, ignore_errors=True)
            eventually(lambda: len(set(directories(cluster)) - before) == 3, 60, "new shared memory")
            eventually(lambda: all(copy["state"] == "ok" for copy in cluster.status()["copies"]), 60, "six current copies")
            self.expect_rows(cluster, range(10))

    def test_no_commit_is_lost_when_shared_memory_is_deleted_under_load(self):
        with self.cluster() as cluster:
            cluster.allow_error(".")
            create_table(cluster)
            acknowledged, done = [], threading.Event()

            def write():
                port = cluster.port()
                for row in range(1_000_000):
                    if done.is_set():
                        return
                    with contextlib.suppress(pymysql.Error):
                        cluster.query(f"INSERT INTO d.t VALUES ({row}, '')", port=port)
                        acknowledged.append(row)
            writer = threading.Thread(target=write)
            writer.start()
            try:
                for _ in range(3):
                    before = set(directories(cluster))
                    for directory in before:
                        shutil.rmtree(directory, ignore_errors=True)
                    eventually(lambda: len(set(directories(cluster)) - before) == 3, 60, "new shared memory")
                    count = len(acknowledged)
                    eventually(lambda: len(acknowledged) > count + 20, 60, "commits")
            finally:
                done.set()
                writer.join()
            cluster.wait(60)
            found = {row for row, in cluster.query("SELECT id FROM d.t")}
            self.assertLessEqual(set(acknowledged), found)
            cluster.ctl("copy", "verify")


class SmallSharedMemory(IntegrationTest):
    def cluster_with_shm(self, size, settings):
        """Mounts a private /dev/shm of the given size. Returns a cluster with the default settings plus `settings`."""
        enter_mount_namespace()
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size}", "tmpfs", SHM], check=True)
        self.addCleanup(subprocess.run, ["umount", "-l", SHM], check=True)
        return self.cluster(change=lambda config: config.update(settings={"hang_after_ms": 20_000, **settings}))

    def load_and_verify(self, cluster, megabytes, transaction_megabytes):
        """Inserts rows, and counts them before and after a restart.

        It commits `megabytes` in transactions of 1 MB each, and then `transaction_megabytes` in a single transaction.
        """
        insert_megabyte = "INSERT INTO d.big (b) SELECT RANDOM_BYTES(1000) FROM d.t"
        create_table(cluster)
        insert(cluster, range(1000))
        cluster.query("CREATE TABLE d.big (id INT AUTO_INCREMENT PRIMARY KEY, b VARBINARY(1000))")
        with contextlib.closing(cluster.connect(timeout_s=300)) as connection, connection.cursor() as cursor:
            for statement in [*[insert_megabyte] * megabytes, "BEGIN", *[insert_megabyte] * transaction_megabytes, "COMMIT"]:
                cursor.execute(statement)
        count = "SELECT COUNT(*), SUM(LENGTH(b)) DIV 1000 FROM d.big"
        rows = 1000 * (megabytes + transaction_megabytes)
        self.assertEqual(cluster.query(count, timeout_s=300), ((rows, rows),))
        cluster.stop()
        self.assertEqual(list(SHM.iterdir()) + list(cluster.run.glob("sixfold-*")), [])
        cluster.start(300)
        self.assertEqual(cluster.query(count, timeout_s=300), ((rows, rows),))

    def test_a_transaction_larger_than_shared_memory_moves_the_recent_layer_to_disk(self):
        with self.cluster_with_shm("96m", {"recent_bytes": 4 << 20}) as cluster:
            self.load_and_verify(cluster, 2, 36)
            self.assertIn("has moved to the data directory", (cluster.directory / "var/log/storage-az-a.log").read_text())

    def test_a_full_dev_shm_does_not_keep_the_cluster_from_starting(self):
        with self.cluster_with_shm("64k", {}) as cluster:
            self.load_and_verify(cluster, 1, 1)

    def test_the_default_size_in_containers_is_reported_as_too_small(self):
        with self.cluster_with_shm("64m", {}) as cluster:
            self.assertIn("/dev/shm is too small", cluster.ctl("status").stdout)
            self.load_and_verify(cluster, 1, 1)

    @slow
    def test_the_default_size_in_containers_handles_1_gb_and_a_200_mb_transaction(self):
        with self.cluster_with_shm("64m", {}) as cluster:
            self.load_and_verify(cluster, 1000, 200)
