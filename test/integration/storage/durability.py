"""Tests that acknowledged commits are durable.

Writers, AZs, copies and disks are killed, stopped or wiped under a write load, and every row is checked afterwards.
"""
import contextlib
import ctypes
import fcntl
import os
import pathlib
import shutil
import signal
import statistics
import subprocess
import time

import pymysql

from lib.cluster import alive, eventually
from lib.copies import all_copies_equal, copy_state
from lib.test_case import IntegrationTest, check
from lib.workload import prepare_load


def insert_error(cluster):
    """Runs an INSERT and returns its error number, or 0 if it was acknowledged."""
    try:
        with contextlib.closing(cluster.connect(database="load_test", timeout_s=30)) as connection:
            with connection.cursor() as cursor:
                cursor.execute("INSERT INTO probe VALUES (1)")
        return 0
    except pymysql.MySQLError as error:
        return error.args[0]


def with_newer_format(superblock):
    """Returns the superblock with a higher format version and a valid checksum in each slot.

    The layout is described in docs/internals/formats/superblock.md.
    """
    checksum = ctypes.CDLL("libxxhash.so.0").XXH3_64bits
    checksum.restype, checksum.argtypes = ctypes.c_uint64, [ctypes.c_char_p, ctypes.c_size_t]
    slots = []
    for slot in (superblock[:4096], superblock[4096:]):
        if slot.startswith(b"SXFSUPER"):
            version = int.from_bytes(slot[8:10], "little") + 1
            fields = slot[:8] + version.to_bytes(2, "little") + slot[10:4088]
            slot = fields + checksum(fields, len(fields)).to_bytes(8, "little")
        slots.append(slot)
    return b"".join(slots)


@contextlib.contextmanager
def prevent_restart(path, kill):
    """Kills a daemon with `kill()` and holds its lock file, so that it cannot restart until the block ends."""
    with open(path) as lock:
        kill()
        eventually(lambda: fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB) is None, 10, f"{path} to be free")
        yield


class Durability(IntegrationTest):
    def verify(self, cluster, load):
        """Checks that the rows in the database agree with the outcomes that the load recorded."""
        with contextlib.closing(cluster.connect(database="load_test", timeout_s=60)) as connection:
            violations = load.check(connection)
        self.assertEqual(violations[:10], [], load.summary())
        self.assertGreater(len(load.acknowledged), 0)

    def test_writer_killed_twenty_times(self):
        with self.cluster() as cluster:
            load, gaps = prepare_load(cluster), []
            with load:
                load.wait_for_progress(50)
                for _ in range(20):
                    writer = cluster.writer()
                    killed = time.monotonic()
                    cluster.kill(writer)
                    gaps.append(load.wait_for_acknowledgement(killed))
                    load.wait_for_progress(20)
                    cluster.wait()
            self.verify(cluster, load)
            gaps_ms = sorted(gap * 1000 for gap in gaps)
            self.report(f"kill to next acknowledged commit: p50 {statistics.median(gaps_ms):.0f} ms, max {gaps_ms[-1]:.0f} ms; "
                        f"{load.summary()}")
            self.assertLess(gaps_ms[-1], 2000 * cluster.slow)

    @check
    def test_writer_killed_under_load(self):
        with self.cluster() as cluster:
            load = prepare_load(cluster)
            with load:
                load.wait_for_progress(20)
                killed = time.monotonic()
                cluster.kill(cluster.writer())
                load.wait_for_acknowledgement(killed)
                load.wait_for_progress(20)
            self.verify(cluster, load)

    def test_each_az_killed_in_turn(self):
        with self.cluster() as cluster:
            load = prepare_load(cluster)
            with load:
                for az in ("az-b", "az-c", "az-a"):
                    load.wait_for_progress(30)
                    cluster.kill(az)
                    load.wait_for_progress(30)
                    cluster.wait()
                    eventually(lambda: all(copy["state"] == "ok" for copy in cluster.status()["copies"]), 60, "six healthy copies")
            self.verify(cluster, load)
            eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")

    def test_each_az_killed_during_a_checkpoint(self):
        """Kills each storage daemon once its checkpoint has begun to write pages, which is well before it commits."""
        rows = 8_000
        with self.cluster(settings={"checkpoint_bytes": 2 << 20}) as cluster:
            load = prepare_load(cluster)
            cluster.query("CREATE TABLE load_test.wide (id INT PRIMARY KEY, n INT, filler VARBINARY(1000))")
            cluster.query("INSERT INTO load_test.wide WITH RECURSIVE s(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM s WHERE i < 999) "
                          f"SELECT a.i * 1000 + b.i, 0, '' FROM s a, s b WHERE a.i < {rows // 1000}", timeout_s=60)
            with load:
                for az in ("az-b", "az-c", "az-a"):
                    paths = [pathlib.Path(copy["path"]) for copy in cluster.status()["copies"] if copy["az"] == az]

                    def modified(paths=paths):
                        return [data.stat().st_mtime_ns for path in paths for data in sorted(path.glob("base/*/data.mdb"))]
                    before = modified()
                    cluster.query("UPDATE load_test.wide SET n = n + 1, filler = RANDOM_BYTES(1000)", timeout_s=60)
                    eventually(lambda modified=modified, before=before: modified() != before, 60, "a checkpoint")
                    cluster.kill(az)
                    load.wait_for_progress(30)
                    cluster.wait()
                    eventually(lambda: all(copy["state"] == "ok" for copy in cluster.status()["copies"]), 60, "six healthy copies")
            self.verify(cluster, load)
            self.assertEqual(cluster.query("SELECT n, COUNT(*) FROM load_test.wide GROUP BY n", timeout_s=60), ((3, rows),))
            eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")

    def test_three_copies_serve_reads_but_not_writes(self):
        """With one AZ killed and one more copy detached, writes are refused and reads continue.

        All copies catch up when the AZ and the copy return.
        """
        with self.cluster(settings={"quorum_loss_timeout_ms": 2000, "restart_delay_ms_max": 300}) as cluster:
            cluster.allow_error("az-b.*(another sixfold-storage|exit)")
            load = prepare_load(cluster)
            victim = next(copy for copy in cluster.status()["copies"] if copy["az"] == "az-c")
            with load:
                load.wait_for_progress(30)
                with prevent_restart(cluster.run / "storage-az-b.lock", lambda: cluster.kill("az-b")):
                    load.wait_for_progress(30)
                    cluster.ctl("copy", "detach", "--force", str(victim["id"]))
                    eventually(lambda: insert_error(cluster) == 1836, 60, "a commit to be refused for lack of a quorum")
                    before = len(load.acknowledged)
                    self.assertEqual(insert_error(cluster), 1836)
                    self.assertEqual(len(load.acknowledged), before)
                    for reader in ("db-1", "db-2", "db-3"):
                        rows = cluster.query("SELECT COUNT(*) FROM load_test.pairs", endpoint=reader)[0][0]
                        self.assertGreaterEqual(rows, 2 * before, reader)
                    self.assertEqual({copy["state"] for copy in cluster.status()["copies"] if copy["id"] == victim["id"]},
                                     {"detached"})
                cluster.ctl("copy", "attach", str(victim["id"]))
                load.wait_for_progress(30)
            self.verify(cluster, load)
            eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")

    def test_a_lost_disk_takes_only_one_copy_offline(self):
        """The other copy in the AZ keeps working, and a new copy is built on the empty replacement disk."""
        with self.cluster() as cluster:
            cluster.allow_error("copy .* was taken offline|cannot create a segment file: (?!.*the disk is full)")
            load = prepare_load(cluster)
            victim, sibling = [copy for copy in cluster.status()["copies"] if copy["az"] == "az-b"]
            with load:
                load.wait_for_progress(30)
                pids = cluster.pids()
                mount = pathlib.Path(victim["path"]).parents[1]
                mount.rename(mount.with_name("lost"))
                eventually(lambda: copy_state(cluster, victim["path"]) == "failed", 30, "the copy without a disk to go offline")
                load.wait_for_progress(30)
                eventually(lambda: copy_state(cluster, sibling["path"]) == "ok", 30, "the other copy to keep up with the writer")
                rows = cluster.query("SELECT COUNT(*) FROM load_test.pairs", endpoint="db-2")[0][0]
                self.assertGreater(rows, 0)
                mount.mkdir()
                self.assertIn("is empty", cluster.ctl("copy", "attach", str(victim["id"]), check=False).stderr)
                self.assertEqual(list(mount.iterdir()), [])
                cluster.ctl("copy", "replace", victim["az"], str(mount))
                eventually(lambda: copy_state(cluster, victim["path"]) == "ok", 60, "a copy on the new disk")
                self.assertEqual(cluster.pids(), pids)
            self.verify(cluster, load)
            eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")

    def test_base_store_files_truncated_while_in_use(self):
        """Statements may fail, but the server and the storage daemon survive and reads move to another copy."""
        with self.cluster(settings={"checkpoint_interval_ms": 100}) as cluster:
            cluster.allow_error("copy .* was taken offline|checkpoint")
            load = prepare_load(cluster)
            with load:
                load.wait_for_progress(2000)
            self.assertTrue(eventually(lambda: all_copies_equal(cluster), 60, "six checkpointed copies"))
            pids, rows = cluster.pids(), 2 * len(load.acknowledged)
            reader = cluster.connect("db-2", database="load_test")
            for path in [copy["path"] for copy in cluster.status()["copies"] if copy["az"] == "az-b"]:
                for data in pathlib.Path(path).glob("base/**/data.mdb"):
                    os.truncate(data, 8192)

            def count():
                with reader.cursor() as cursor:
                    cursor.execute("SELECT COUNT(*) FROM pairs")
                    return cursor.fetchone()[0]

            def count_or_storage_error():
                try:
                    return count()
                except pymysql.MySQLError as error:
                    self.assertEqual(error.args[0], 1105, error)
                    self.assertIn("storage", error.args[1])
            seen = [count_or_storage_error() for _ in range(20)]
            self.assertTrue(set(seen) <= {None, rows}, seen)
            self.assertEqual(eventually(count, 30, "a read from another copy"), rows)
            second_load = prepare_load(cluster)
            with second_load:
                second_load.wait_for_progress(30)  # Checkpoints hit the corruption.
            self.assertEqual(cluster.pids(), pids)
            self.verify(cluster, second_load)

    def test_a_stopped_writer_is_fenced_by_epoch_alone(self):
        with self.cluster(settings={"kill_old_writer": False, "hang_after_ms": 500}) as cluster:
            load = prepare_load(cluster)
            old = cluster.writer()
            old_connection = cluster.connect(old, database="load_test")
            with load:
                load.wait_for_progress(20)
                pid = cluster.kill(old, signal.SIGSTOP)
                eventually(lambda: cluster.writer() not in (None, old), 30, "another writer")
                load.wait_for_progress(20)
                os.kill(pid, signal.SIGCONT)
                # The old writer is fenced, so none of the writes sent to it may be acknowledged.
                with self.assertRaises((pymysql.MySQLError, OSError)):
                    for number in range(100):
                        with old_connection.cursor() as cursor:
                            cursor.execute("INSERT INTO pairs VALUES (%s, 0), (%s, 1)", (f"stale-{number}",) * 2)
                load.wait_for_progress(20)
            self.verify(cluster, load)
            rows = cluster.query("SELECT COUNT(*) FROM load_test.pairs WHERE id LIKE 'stale-%'")
            self.assertEqual(rows[0][0], 0)
            log = (cluster.directory / "var/log").glob(f"*{old}*.log")
            self.assertIn("fenced", "".join(path.read_text() for path in log))

    def test_a_stopped_writer_loses_its_clients_within_the_failover(self):
        with self.cluster(settings={"hang_after_ms": 500}) as cluster:
            load = prepare_load(cluster)
            with load:
                load.wait_for_progress(20)
                old = cluster.writer()
                old_connection = cluster.connect(old)
                stopped = time.monotonic()
                pid = cluster.kill(old, signal.SIGSTOP)
                load.wait_for_acknowledgement(stopped + 0.2)
                eventually(lambda: not alive(pid), 10, "the stopped writer to exit")
                with self.assertRaises((pymysql.MySQLError, OSError)):
                    old_connection.ping(reconnect=False)
            self.verify(cluster, load)

    def test_control_and_proxy_killed_under_load(self):
        with self.cluster() as cluster:
            load = prepare_load(cluster)
            session = cluster.connect()
            with load:
                load.wait_for_progress(20)
                pids = cluster.pids()
                cluster.kill_daemon()
                load.wait_for_progress(20)
                cluster.start()
                self.assertEqual(cluster.pids(), pids)
                cluster.kill("proxy")
                load.wait_for_progress(20)
                eventually(lambda: cluster.pids().get("proxy") not in (None, pids["proxy"]), 20, "another proxy")
                with session.cursor() as cursor:  # This connection was already handed off, so it is unaffected.
                    cursor.execute("SELECT 1")
                    self.assertEqual(cursor.fetchone()[0], 1)
                self.assertEqual(load.refused | load.unknown, set())
                killed = time.monotonic()
                cluster.kill(cluster.writer())
                load.wait_for_acknowledgement(killed)
            self.verify(cluster, load)

    def test_a_wiped_disk_is_rebuilt(self):
        with self.cluster() as cluster:
            load = prepare_load(cluster)
            with load:
                load.wait_for_progress(200)
                victim = next(copy for copy in cluster.status()["copies"] if copy["az"] == "az-b")
                pid = cluster.kill("az-b", signal.SIGSTOP)
                shutil.rmtree(victim["path"])
                os.kill(pid, signal.SIGKILL)
                load.wait_for_progress(50)

                def rebuilt():
                    copies = cluster.status()["copies"]
                    return len(copies) == 6 and all(copy["state"] == "ok" for copy in copies) and \
                        victim["id"] not in {copy["id"] for copy in copies}
                eventually(rebuilt, 90, "a copy with a new id, rebuilt and admitted")
                log = (cluster.directory / f"var/log/compute-{cluster.writer()}.log").read_text()
                self.assertIn(f"takes the place of copy {victim['id']}", log)
                load.wait_for_progress(20)
            self.verify(cluster, load)
            eventually(lambda: all_copies_equal(cluster), 60, "six equal copies")

    def test_all_commits_survive_a_restart(self):
        with self.cluster() as cluster:
            load = prepare_load(cluster)
            with load:
                load.wait_for_progress(100)
            cluster.stop()
            cluster.start()
            self.verify(cluster, load)

    def test_a_copy_in_a_newer_format_is_refused_and_not_modified(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE kept")
            path = next(copy["path"] for copy in cluster.status()["copies"] if copy["az"] == "az-b")
            cluster.stop()
            superblock = pathlib.Path(path) / "superblock"
            ours, newer = superblock.read_bytes(), with_newer_format(superblock.read_bytes())
            superblock.write_bytes(newer)
            done = subprocess.run([cluster.programs / "sixfoldd", "--config", cluster.config_path], cwd=cluster.directory,
                                  capture_output=True, text=True, timeout=60 * cluster.slow)
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertIn(f"{superblock}: use a newer release: the superblock has format version 2, but this program supports only up to 1", done.stderr)
            self.assertEqual(superblock.read_bytes(), newer)
            superblock.write_bytes(ours)
            cluster.start()
            self.assertEqual(len(cluster.query("SHOW DATABASES LIKE 'kept'")), 1)

    def test_a_new_volume_ignores_the_shared_memory_of_an_old_one(self):
        with self.cluster() as cluster:
            load = prepare_load(cluster)
            with load:
                load.wait_for_progress(500)
            cluster.stop()
            for directory in ["var", *(f"az-{az}" for az in "abc")]:
                shutil.rmtree(cluster.directory / directory)
            cluster.start()
            self.assertEqual(cluster.query("SHOW DATABASES LIKE 'load_test'"), ())
            second_load = prepare_load(cluster)
            with second_load:
                second_load.wait_for_progress(50)
            self.verify(cluster, second_load)

    def test_all_processes_killed_at_once(self):
        with self.cluster() as cluster:
            load = prepare_load(cluster)
            load.start()
            load.wait_for_progress(100)
            pids = cluster.pids()
            cluster.kill_daemon()
            for pid in pids.values():
                os.kill(pid, signal.SIGKILL)
            eventually(lambda: not any(alive(pid) for pid in pids.values()), 10, "all processes to exit")
            cluster.start()
            load.wait_for_progress(20)
            load.stop()
            self.verify(cluster, load)
