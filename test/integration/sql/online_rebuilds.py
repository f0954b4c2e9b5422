"""Tables are rebuilt while others read and change their rows, and have exactly those rows afterwards."""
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
ONLINE = ", ALGORITHM = INPLACE"  # LOCK = NONE is refused for functional keys, as in MySQL
DUPLICATE, NULL_IN_ROWS, DEADLOCK, INTERRUPTED, LOG_TOO_BIG = 1062, 1138, 1213, 1317, 1799


class Writer:
    """Changes the rows whose id leaves its number, and knows what they are: {id: (k, u, length of body)}."""

    def __init__(self, number):
        self.chance = random.Random(number)
        self.rows = {row: (row % 100, row, 4) for row in range(number, ROWS, WRITERS)}
        self.next_id = ROWS * WRITERS + number
        self.ended = 0

    def change(self, rows):
        """Statements of one change, which is made in `rows`."""
        row, other = self.chance.sample(list(rows), 2)
        (k, u, length), kind = rows[row], self.chance.randrange(5)
        self.next_id += WRITERS
        new, new_length = self.next_id, self.chance.choice([4, 4, 20000])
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
                if self.chance.random() < 0.8:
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

    def beside(self, cluster, writers, sql):
        """How many transactions of the writers ended while it ran."""
        stopping = threading.Event()

        def ended():
            return sum(writer.ended for writer in writers)

        with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
            earlier = ended()
            running = [pool.submit(writer.run, cluster, stopping) for writer in writers]
            try:
                eventually(lambda: ended() > earlier, what="a change")
                before = ended()
                cluster.query(sql, timeout_s=120)
                during = ended() - before
            finally:
                stopping.set()
            for writer in running:
                writer.result()
        return during

    def expect_rows(self, cluster, writers, indexes):
        """`indexes`: a condition that all rows meet, by the index that answers it."""
        model = sorted((row, *values) for writer in writers for row, values in writer.rows.items())
        self.assertEqual(sorted(cluster.query("SELECT id, k, u, LENGTH(body) FROM d.t", timeout_s=60)), model)
        for index, condition in indexes.items():
            query = f"SELECT id FROM d.t FORCE INDEX ({index}) WHERE {condition}"
            self.assertEqual(cluster.query("EXPLAIN " + query)[0][6], index)
            self.assertEqual(sorted(cluster.query(query, timeout_s=60)), [row[:1] for row in model], index)

    def amid(self, cluster, writers, sql):
        """As beside(), with one change of each that is sure to be committed while it runs."""
        statements = [one for writer in writers for one in writer.change(writer.rows)]
        with paused_ddl(cluster, sql, *statements) as (altering, other):
            self.assertFalse(altering.done(), sql)
            other.commit()
            altering.result()
        return len(writers)

    def alter_beside_writers(self, options, steps):
        """How many get their turn beside() a change is up to the machine: amid() shows that they are let in."""
        with self.cluster() as cluster:
            for meet in (self.amid, self.beside):
                writers, indexes = [Writer(number) for number in range(WRITERS)], {"by_k": "k >= 0"}
                self.fill(cluster, options)
                for change, new_indexes in steps:
                    during = meet(cluster, writers, f"ALTER TABLE d.t {change}{ONLINE}")
                    self.report(f"{during} changes ended {meet.__name__} {change}")
                    indexes |= new_indexes
                    self.expect_rows(cluster, writers, indexes)

    def test_rows_are_those_that_were_committed(self):
        tags = list(range(200))
        self.alter_beside_writers("", [
            ("FORCE", {}),
            ("ADD PRIMARY KEY (id)", {}),
            ("MODIFY k INT NOT NULL, ADD UNIQUE by_u (u)", {"by_u": "u >= 0"}),
            ("ADD v INT AS (k + id), ADD KEY by_v (v), ADD KEY by_sum ((k + u))", {"by_v": "v >= 0", "by_sum": "k + u >= 0"}),
            ("ADD KEY by_tags ((CAST(tags AS UNSIGNED ARRAY)))", {"by_tags": f"JSON_OVERLAPS(tags, CAST('{tags}' AS JSON))"}),
            ("DROP PRIMARY KEY, ADD PRIMARY KEY (id DESC, u)", {})])

    def test_partitions_are_rebuilt_too(self):
        self.alter_beside_writers("PARTITION BY HASH (id) PARTITIONS 3", [("FORCE", {}), ("ADD PRIMARY KEY (id)", {})])

    def test_what_others_commit_meanwhile_fails_the_rebuild_alone(self):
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

    def test_numbers_taken_meanwhile_are_not_given_again(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT AUTO_INCREMENT PRIMARY KEY)")
            self.assertEqual(commit_during_ddl(cluster, "ALTER TABLE d.t FORCE", "INSERT INTO d.t VALUES (), ()", "DELETE FROM d.t WHERE id = 2"), 0)
            cluster.query("INSERT INTO d.t VALUES ()")
            self.assertEqual(cluster.query("SELECT id FROM d.t"), ((1,), (3,)))

    def test_a_copy_lets_others_read(self):
        lower, upper = "PARTITION p VALUES LESS THAN (100)", "PARTITION q VALUES LESS THAN MAXVALUE"
        with self.cluster() as cluster:
            for options, change in (("", "MODIFY k BIGINT"),
                                    ("", "ADD FOREIGN KEY (k) REFERENCES t (id), LOCK = SHARED"),
                                    (f"PARTITION BY RANGE (id) ({upper})", f"REORGANIZE PARTITION q INTO ({lower}, {upper})")):
                self.fill(cluster, options)
                with paused_ddl(cluster, f"ALTER TABLE d.t {change}", "SELECT COUNT(*) FROM d.t") as (altering, other):
                    self.assertFalse(altering.done(), change)
                    other.commit()
                    self.assertIsNone(altering.exception(), change)
                self.assertEqual(cluster.query("SELECT COUNT(*) FROM d.t"), ((ROWS,),), change)

    def test_kill_leaves_the_table_as_it_is(self):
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

    def test_what_a_dead_writer_had_built_is_never_seen(self):
        with self.cluster() as cluster:
            self.fill(cluster)
            for left, change in ((20, "ADD KEY by_u (u)"), (10, "ADD PRIMARY KEY (id)")):
                before, writer = cluster.query("SHOW CREATE TABLE d.t"), cluster.writer()
                with paused_ddl(cluster, f"ALTER TABLE d.t {change}", "DELETE FROM d.t WHERE id = 1") as (altering, _):
                    cluster.allow_error(f"{writer}.*(signal|killed|ended)")
                    cluster.kill(writer)
                    self.assertIsNotNone(altering.exception())
                eventually(lambda: cluster.writer() not in (None, writer), 30, "another writer")
                cluster.wait()
                self.assertEqual(cluster.query("SHOW CREATE TABLE d.t"), before)
                cluster.query(f"DELETE FROM d.t WHERE id >= {left}", timeout_s=60)
                cluster.query(f"ALTER TABLE d.t {change}", timeout_s=60)
                self.assertEqual(cluster.query("SELECT COUNT(*) FROM d.t FORCE INDEX (by_u) WHERE u >= 0"), ((left,),))
