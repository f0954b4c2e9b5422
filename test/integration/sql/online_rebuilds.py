"""Tests that a table rebuilt during concurrent reads and writes contains exactly the committed rows afterwards."""
import concurrent.futures
import contextlib
import random
import threading

import pymysql

from lib.cluster import eventually
from lib.concurrent_ddl import commit_during_ddl, paused_ddl
from lib.test_case import IntegrationTest

ROWS, WRITERS = 1 << 13, 3
COLUMNS = "id INT NOT NULL, k INT, u INT, body TEXT, tags JSON, KEY by_k (k), KEY by_id (id)"
ONLINE = ", ALGORITHM = INPLACE"  # As in MySQL, LOCK = NONE is refused for functional indexes.
DUPLICATE, NULL_IN_ROWS, DEADLOCK, INTERRUPTED, LOG_TOO_BIG = 1062, 1138, 1213, 1317, 1799


class Writer:
    """A client that changes the rows whose id modulo WRITERS equals its number.

    `rows` holds the expected state of those rows as {id: (k, u, length of body)}.
    """

    def __init__(self, number):
        self.rng = random.Random(number)
        self.rows = {row: (row % 100, row, 4) for row in range(number, ROWS, WRITERS)}
        self.next_id = ROWS * WRITERS + number
        self.ended = 0

    def change(self, rows):
        """Applies a random change to the model `rows`, and returns the statements that make the same change."""
        row, other = self.rng.sample(list(rows), 2)
        (k, u, length), kind = rows[row], self.rng.randrange(5)
        self.next_id += WRITERS
        new, new_length = self.next_id, self.rng.choice([4, 4, 20000])
        if kind == 0:
            rows[row] = (k + 1, u, new_length)
            return [f"UPDATE t SET k = k + 1, tags = JSON_ARRAY(k), body = REPEAT('x', {new_length}) WHERE id = {row}"]
        if kind == 1:
            del rows[row]
            return [f"DELETE FROM t WHERE id = {row}"]
        if kind == 2:
            rows[new] = rows.pop(row)
            return [f"UPDATE t SET id = {new} WHERE id = {row}"]
        if kind == 3:
            rows[new] = (k, new, new_length)
            return [f"INSERT INTO t (id, k, u, body, tags) VALUES ({new}, {k}, {new}, REPEAT('x', {new_length}), '[{k}]')"]
        other_k, other_u, other_length = rows[other]
        rows[row], rows[other] = (k, other_u, length), (other_k, u, other_length)
        return [f"UPDATE t SET u = {value} WHERE id = {at}" for at, value in ((row, new), (other, u), (row, other_u))]

    def run(self, cluster, stopping):
        with contextlib.closing(cluster.connect(database="d", timeout_s=120)) as connection, connection.cursor() as cursor:
            while not stopping.is_set():
                rows = dict(self.rows)
                try:
                    connection.begin()
                    for sql in self.change(rows) + self.change(rows):
                        assert cursor.execute(sql) == 1, sql
                except pymysql.OperationalError as error:
                    assert error.args[0] == DEADLOCK, error
                    continue
                if self.rng.random() < 0.8:
                    connection.commit()
                    self.rows = rows
                else:
                    connection.rollback()
                self.ended += 1


class OnlineRebuilds(IntegrationTest):
    def fill(self, cluster, options=""):
        for sql in ("DROP DATABASE IF EXISTS d", "CREATE DATABASE d", f"CREATE TABLE d.t ({COLUMNS}) {options}"):
            cluster.query(sql)
        rows = ",".join(f"({row}, {row % 100}, {row}, 'word', '[{row % 100}]')" for row in range(ROWS))
        cluster.query(f"INSERT INTO d.t VALUES {rows}", timeout_s=60)

    def run_with_writers(self, cluster, writers, sql):
        """Runs `sql` while the writers run freely. Returns how many of their transactions ended meanwhile."""
        stopping = threading.Event()

        def ended():
            return sum(writer.ended for writer in writers)

        with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
            earlier = ended()
            running = [pool.submit(writer.run, cluster, stopping) for writer in writers]
            try:
                eventually(lambda: ended() > earlier, what="the first transaction")
                before = ended()
                cluster.query(sql, timeout_s=120)
                during = ended() - before
            finally:
                stopping.set()
            for writer in running:
                writer.result()
        return during

    def expect_rows(self, cluster, writers, indexes):
        """Checks the table and its indexes against the writers' models.

        `indexes` maps the name of an index to a condition that can use the index and is true for all rows.
        """
        model = sorted((row, *values) for writer in writers for row, values in writer.rows.items())
        self.assertEqual(sorted(cluster.query("SELECT id, k, u, LENGTH(body) FROM d.t", timeout_s=60)), model)
        for index, condition in indexes.items():
            query = f"SELECT id FROM d.t FORCE INDEX ({index}) WHERE {condition}"
            self.assertEqual(cluster.query("EXPLAIN " + query)[0][6], index)
            self.assertEqual(sorted(cluster.query(query, timeout_s=60)), [row[:1] for row in model], index)

    def run_with_pause(self, cluster, writers, sql):
        """Pauses `sql` and commits one change per writer before it finishes. Returns the number of changes."""
        statements = [one for writer in writers for one in writer.change(writer.rows)]
        with paused_ddl(cluster, sql, *statements) as (altering, other):
            self.assertFalse(altering.done(), sql)
            other.commit()
            altering.result()
        return len(writers)

    def check_online_alters(self, options, steps):
        """Runs each ALTER TABLE of `steps` with concurrent changes, and checks the rows after each.

        With run_with_writers(), the number of concurrent commits depends on timing and may be zero. run_with_pause()
        proves that writes are allowed during the statement.
        """
        with self.cluster() as cluster:
            for run_alter in (self.run_with_pause, self.run_with_writers):
                writers, indexes = [Writer(number) for number in range(WRITERS)], {"by_k": "k >= 0"}
                self.fill(cluster, options)
                for change, new_indexes in steps:
                    during = run_alter(cluster, writers, f"ALTER TABLE d.t {change}{ONLINE}")
                    self.report(f"{run_alter.__name__}: {during} changes ended during {change}")
                    indexes |= new_indexes
                    self.expect_rows(cluster, writers, indexes)

    def test_a_rebuilt_table_has_exactly_the_committed_rows(self):
        tags = list(range(200))
        self.check_online_alters("", [
            ("FORCE", {}),
            ("ADD PRIMARY KEY (id)", {}),
            ("MODIFY k INT NOT NULL, ADD UNIQUE by_u (u)", {"by_u": "u >= 0"}),
            ("ADD v INT AS (k + id), ADD KEY by_v (v), ADD KEY by_sum ((k + u))", {"by_v": "v >= 0", "by_sum": "k + u >= 0"}),
            ("ADD KEY by_tags ((CAST(tags AS UNSIGNED ARRAY)))", {"by_tags": f"JSON_OVERLAPS(tags, CAST('{tags}' AS JSON))"}),
            ("DROP PRIMARY KEY, ADD PRIMARY KEY (id DESC, u)", {})])

    def test_partitions_are_rebuilt_too(self):
        self.check_online_alters("PARTITION BY HASH (id) PARTITIONS 3", [("FORCE", {}), ("ADD PRIMARY KEY (id)", {})])

    def test_a_conflicting_concurrent_commit_fails_only_the_rebuild(self):
        with self.cluster() as cluster:
            self.fill(cluster)
            key, not_null = f"ALTER TABLE d.t ADD PRIMARY KEY (u){ONLINE}", f"ALTER TABLE d.t MODIFY k INT NOT NULL{ONLINE}"
            self.assertEqual(commit_during_ddl(cluster, key, "UPDATE d.t SET u = 7 WHERE id = 8"), DUPLICATE)
            self.assertEqual(commit_during_ddl(cluster, not_null, "UPDATE d.t SET k = NULL WHERE id = 8"), NULL_IN_ROWS)
            self.assertEqual(cluster.query("SELECT k, u FROM d.t WHERE id = 8"), ((None, 7),))
            cluster.query("UPDATE d.t SET u = 8 WHERE id = 8")
            self.assertEqual(commit_during_ddl(cluster, key, "UPDATE d.t SET u = 17 - u WHERE id IN (8, 9)"), 0)
            self.assertEqual(cluster.query("SELECT id FROM d.t WHERE u = 9"), ((8,),))
            cluster.query("SET GLOBAL innodb_online_alter_log_max_size = 65536")
            self.assertEqual(commit_during_ddl(cluster, "ALTER TABLE d.t FORCE", "UPDATE d.t SET u = u + 100000"), LOG_TOO_BIG)
            self.assertEqual(cluster.query("SELECT COUNT(*) FROM d.t WHERE u >= 100000"), ((ROWS,),))

    def test_auto_increment_values_used_during_a_rebuild_are_not_reused(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT AUTO_INCREMENT PRIMARY KEY)")
            self.assertEqual(commit_during_ddl(cluster, "ALTER TABLE d.t FORCE", "INSERT INTO d.t VALUES (), ()", "DELETE FROM d.t WHERE id = 2"), 0)
            cluster.query("INSERT INTO d.t VALUES ()")
            self.assertEqual(cluster.query("SELECT id FROM d.t"), ((1,), (3,)))

    def test_a_copying_alter_allows_concurrent_reads(self):
        lower, upper = "PARTITION p VALUES LESS THAN (100)", "PARTITION q VALUES LESS THAN MAXVALUE"
        with self.cluster() as cluster:
            cluster.query("SET GLOBAL restrict_fk_on_non_standard_key = OFF")  # The key by_id is not unique.
            for options, change in (("", "MODIFY k BIGINT"),
                                    ("", "ADD FOREIGN KEY (k) REFERENCES t (id), LOCK = SHARED"),
                                    (f"PARTITION BY RANGE (id) ({upper})", f"REORGANIZE PARTITION q INTO ({lower}, {upper})")):
                self.fill(cluster, options)
                with paused_ddl(cluster, f"ALTER TABLE d.t {change}", "SELECT COUNT(*) FROM d.t") as (altering, other):
                    self.assertFalse(altering.done(), change)
                    other.commit()
                    self.assertIsNone(altering.exception(), change)
                self.assertEqual(cluster.query("SELECT COUNT(*) FROM d.t"), ((ROWS,),), change)

    def test_kill_leaves_the_table_unchanged(self):
        with self.cluster() as cluster:
            self.fill(cluster)
            before = cluster.query("SHOW CREATE TABLE d.t")
            with paused_ddl(cluster, "ALTER TABLE d.t ADD PRIMARY KEY (id)", "DELETE FROM d.t WHERE id = 1") as (altering, other):
                (connection,), = cluster.query("SELECT ID FROM information_schema.PROCESSLIST WHERE INFO LIKE 'ALTER%'")
                cluster.query(f"KILL QUERY {connection}")
                self.assertEqual(altering.exception().args[0], INTERRUPTED)
                other.commit()
            self.assertEqual(cluster.query("SHOW CREATE TABLE d.t"), before)
            self.assertEqual(cluster.query("SELECT COUNT(*) FROM d.t"), ((ROWS - 1,),))

    def test_a_build_interrupted_by_a_writer_crash_is_never_visible(self):
        with self.cluster() as cluster:
            self.fill(cluster)
            for remaining, change in ((20, "ADD KEY by_u (u)"), (10, "ADD PRIMARY KEY (id)")):
                before, writer = cluster.query("SHOW CREATE TABLE d.t"), cluster.writer()
                with paused_ddl(cluster, f"ALTER TABLE d.t {change}", "DELETE FROM d.t WHERE id = 1") as (altering, _):
                    cluster.allow_error(f"{writer}.*(signal|killed)")
                    cluster.kill(writer)
                    self.assertIsNotNone(altering.exception())
                eventually(lambda: cluster.writer() not in (None, writer), 30, "another writer")
                cluster.wait()
                self.assertEqual(cluster.query("SHOW CREATE TABLE d.t"), before)
                cluster.query(f"DELETE FROM d.t WHERE id >= {remaining}", timeout_s=60)
                cluster.query(f"ALTER TABLE d.t {change}", timeout_s=60)
                self.assertEqual(cluster.query("SELECT COUNT(*) FROM d.t FORCE INDEX (by_u) WHERE u >= 0"), ((remaining,),))
