"""Tests that sleeps, lock waits, expensive statements and commits without a quorum are not treated as hangs."""
import contextlib
import os
import signal
import threading
import time

from lib.cluster import eventually
from lib.encrypted_disk import EncryptedDisk, run_system_command
from lib.test_case import IntegrationTest, check

SORT_ON_DISK = ["SET tmp_table_size = 65536", "SELECT REPEAT(MD5(a.n * b.n), 20) FROM d.t a, d.t b ORDER BY 1"]


def in_background(cluster, statements, port):
    """Runs the statements in order on a new connection, in a background thread.

    Returns the thread and a dictionary whose key "error" is set if a statement fails.
    """
    result = {}

    def work():
        try:
            with contextlib.closing(cluster.connect(port=port, timeout_s=60)) as connection, connection.cursor() as cursor:
                for statement in statements:
                    cursor.execute(statement)
        except Exception as error:
            result["error"] = error
    thread = threading.Thread(target=work, daemon=True)
    thread.start()
    return thread, result


class HangDetection(IntegrationTest):
    def assert_no_failover_or_restart(self, cluster, work):
        writer, pids = cluster.writer(), cluster.pids()
        for thread, result in work(cluster.port("main")):
            thread.join(120)
            self.assertFalse(thread.is_alive())
            self.assertNotIn("error", result)
        self.assertEqual(cluster.writer(), writer)
        self.assertEqual(cluster.pids(), pids)

    @check
    def test_sleeps_and_lock_waits(self):
        with self.cluster(settings={"hang_after_ms": 500}) as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY, n INT)")
            cluster.query("INSERT INTO d.t VALUES (1, 0)")

            def work(port):
                running = [in_background(cluster, ["SELECT SLEEP(2)"], port) for _ in range(6)]
                holder = cluster.connect(port=port, database="d")
                holder.begin()
                holder.cursor().execute("UPDATE t SET n = n + 1")
                running += [in_background(cluster, ["UPDATE d.t SET n = n + 1"], port) for _ in range(4)]
                time.sleep(2)  # Deliberately wait for longer than hang_after_ms.
                holder.commit()
                holder.close()
                return running
            self.assert_no_failover_or_restart(cluster, work)

    def test_a_heavy_statement(self):
        with self.cluster(settings={"hang_after_ms": 300}) as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY AUTO_INCREMENT, n INT)")
            cluster.query("INSERT INTO d.t (n) VALUES " + ",".join(f"({n})" for n in range(1500)))
            heavy = "SELECT COUNT(DISTINCT (a.n * b.n) % 1009) FROM d.t a, d.t b WHERE (a.n + b.n) % 3 = 1"
            self.assert_no_failover_or_restart(cluster, lambda port: [in_background(cluster, [heavy], port) for _ in range(3)])

    def test_a_statement_that_waits_for_a_disk(self):
        with EncryptedDisk(encrypt=False) as disk, self.cluster() as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (n INT PRIMARY KEY)")
            cluster.query("INSERT INTO d.t VALUES " + ",".join(f"({n})" for n in range(100)))
            directory = cluster.query("SELECT @@tmpdir")[0][0]

            def work(port):
                with contextlib.ExitStack() as undo:
                    run_system_command("mount", "--bind", disk.path, directory)
                    undo.callback(run_system_command, "umount", "--lazy", directory)
                    run_system_command("fsfreeze", "--freeze", disk.path)
                    undo.callback(run_system_command, "fsfreeze", "--unfreeze", disk.path)
                    thread, result = in_background(cluster, SORT_ON_DISK, port)
                    thread.join(2.5)  # Deliberately wait for longer than hang_after_ms.
                    self.assertTrue(thread.is_alive(), result)
                return [(thread, result)]
            self.assert_no_failover_or_restart(cluster, work)

    def test_commits_without_a_quorum(self):
        with self.cluster(settings={"hang_after_ms": 500}) as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY AUTO_INCREMENT, n INT)")
            daemons = [cluster.pids()[az] for az in ("az-b", "az-c")]

            def work(port):
                for pid in daemons:
                    os.kill(pid, signal.SIGSTOP)
                running = [in_background(cluster, ["INSERT INTO d.t (n) VALUES (1)"], port) for _ in range(6)]
                time.sleep(2)  # Deliberately wait for longer than hang_after_ms.
                for pid in daemons:
                    os.kill(pid, signal.SIGCONT)
                return running
            self.assert_no_failover_or_restart(cluster, work)
            eventually(lambda: cluster.query("SELECT COUNT(*) FROM d.t")[0][0] == 6, 20, "six rows")
