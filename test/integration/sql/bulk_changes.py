"""Tests statements that change many rows: their compressed log, and the scans that lock runs of rows with one request."""
import concurrent.futures
import contextlib
import shutil

import pymysql

from lib.cluster import eventually
from lib.test_case import IntegrationTest

LOADED_ROWS = 20000
SCANNED_ROWS = 2000
LOCK_NOWAIT = 3572
# The scan evaluates the first condition on stored rows, and the second one only after it has locked and decoded each row.
CONDITIONS = ("state = 'rare'", "CONCAT(state) = 'rare'")
LOCKS = "SELECT INDEX_NAME, LOCK_MODE, LOCK_DATA FROM performance_schema.data_locks WHERE OBJECT_NAME = 't' ORDER BY 1, 2, 3"


def run(connection, sql):
    with connection.cursor() as cursor:
        cursor.execute(sql)
        return cursor.fetchall()


def is_locked(connection, row):
    try:
        run(connection, f"SELECT id FROM t WHERE id = {row} FOR UPDATE NOWAIT")
        return False
    except pymysql.OperationalError as error:
        if error.args[0] != LOCK_NOWAIT:
            raise
        return True


class BulkChanges(IntegrationTest):
    def test_a_large_load_is_compressed_and_survives_a_restart(self):
        with self.cluster() as cluster:
            level = cluster.directory / "var/feature_level"
            eventually(lambda: level.exists() and int(level.read_text()) >= 3, what="the feature level to rise")
            path = cluster.directory / "rows.txt"
            path.write_text("".join(f"{n}\t{n * 7919 % 1000}\t{f'note {n} ' * 20}\n" for n in range(LOADED_ROWS)))
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY, k INT, note VARCHAR(300), KEY (k))")
            before = self.durable_lsn(cluster)
            with contextlib.closing(cluster.connect(database="d", local_infile=True, timeout_s=60)) as connection:
                run(connection, f"LOAD DATA LOCAL INFILE '{path}' INTO TABLE t")
                eventually(lambda: self.durable_lsn(cluster) > before + path.stat().st_size // 5, what="the status to show the load")
                if shutil.disk_usage(cluster.directory).free > 20 << 30:  # Nothing is compressed while space is short.
                    self.assertLess(self.durable_lsn(cluster) - before, path.stat().st_size // 2)
                run(connection, "CREATE INDEX by_note ON t (note)")
                run(connection, "DELETE FROM t WHERE k < 250")
            cluster.stop()
            cluster.start()
            expected = tuple((n, n * 7919 % 1000, f"note {n} " * 20) for n in range(LOADED_ROWS) if n * 7919 % 1000 >= 250)
            self.assertEqual(cluster.query("SELECT * FROM d.t ORDER BY id", timeout_s=60), expected)
            self.assertEqual(cluster.query("CHECK TABLE d.t", timeout_s=60)[-1][-1], "OK")

    def durable_lsn(self, cluster):
        return cluster.status()["volume"]["vdl"]

    def test_a_filtered_scan_locks_and_counts_like_a_scan_of_single_rows(self):
        with self.cluster() as cluster, contextlib.ExitStack() as stack:
            cluster.query("CREATE DATABASE d")
            scanner, other = (stack.enter_context(contextlib.closing(cluster.connect(database="d", timeout_s=60))) for _ in range(2))
            run(other, "CREATE TABLE t (id INT PRIMARY KEY, state VARCHAR(10), n TINYINT)")
            rare = (3, 40, 41, 45, 700, 1500)
            run(other, "INSERT INTO t VALUES " + ", ".join(f"({n}, '{'rare' if n in rare else 'usual'}', 0)" for n in range(SCANNED_ROWS)))
            for statement in ("UPDATE IGNORE t SET n = 1000 WHERE {}", "DELETE FROM t WHERE {} LIMIT 5",
                              "DELETE FROM t WHERE {} AND id BETWEEN 10 AND 1400", "SELECT id FROM t WHERE {} FOR UPDATE"):
                fast, plain = (self.effects(scanner, other, statement.format(condition)) for condition in CONDITIONS)
                self.assertEqual(fast, plain, statement)
            for condition in CONDITIONS:
                self.check_wait_inside_a_run(cluster, scanner, other, condition)

    def effects(self, scanner, other, statement):
        """Runs the statement and rolls it back. Returns its results, its warnings, the rows it read and its locks."""
        def rows_read():
            return sum(int(value) for _, value in run(scanner, "SHOW SESSION STATUS LIKE 'Handler_read_%next'"))

        run(scanner, "BEGIN")
        before = rows_read()
        effects = [run(scanner, statement), run(scanner, "SHOW WARNINGS"), rows_read() - before, run(other, LOCKS),
                   [is_locked(other, row) for row in (0, 9, 10, 699, 700, 701, 1400, 1402, SCANNED_ROWS - 1)],
                   run(scanner, "SELECT COUNT(*), SUM(id * n) FROM t")]
        run(scanner, "ROLLBACK")
        return effects

    def check_wait_inside_a_run(self, cluster, scanner, other, condition):
        """Checks that a scan waits for a row that seems not to match, locks nothing beyond it, and then sees its new value."""
        run(other, "BEGIN")
        run(other, "UPDATE t SET state = 'rare' WHERE id = 1000")
        with concurrent.futures.ThreadPoolExecutor(1) as pool, contextlib.closing(cluster.connect(database="d")) as probe:
            found = pool.submit(run, scanner, f"SELECT id FROM t WHERE {condition} FOR UPDATE")
            try:
                eventually(lambda: run(probe, "SELECT * FROM performance_schema.data_lock_waits"), what="the scan to wait")
                self.assertEqual([is_locked(probe, row) for row in (999, 1001)], [True, False])
            finally:
                run(other, "COMMIT")
            self.assertEqual([row for row, in found.result()], [3, 40, 41, 45, 700, 1000, 1500])
        run(other, "UPDATE t SET state = 'usual' WHERE id = 1000")
