"""Tests that an index built during concurrent DML matches the table's rows afterwards."""
import concurrent.futures
import contextlib
import random
import threading

import pymysql

from lib.cluster import eventually
from lib.concurrent_ddl import commit_during_ddl
from lib.test_case import IntegrationTest

ROWS = 1 << 15
COLUMNS = "id INT PRIMARY KEY, k INT, u INT, body TEXT"
DUPLICATE, DEADLOCK = 1062, 1213


class OnlineIndexes(IntegrationTest):
    def fill(self, cluster, options=""):
        for sql in ("DROP DATABASE IF EXISTS d", "CREATE DATABASE d", f"CREATE TABLE d.t ({COLUMNS}) {options}",
                    "INSERT INTO d.t VALUES (0, 0, 0, 'word0')"):
            cluster.query(sql)
        for bit in range(ROWS.bit_length() - 1):
            cluster.query(f"INSERT INTO d.t SELECT id + {1 << bit}, id % 100, id + {1 << bit}, CONCAT('word', id % 10) FROM d.t", timeout_s=60)

    def change_rows(self, cluster, seed, stopping, commits):
        rng = random.Random(seed)
        with contextlib.closing(cluster.connect(database="d", timeout_s=60)) as connection, connection.cursor() as cursor:
            while not stopping.is_set():
                row, other = rng.randrange(ROWS + 500), ROWS + rng.randrange(500)
                changes = [f"UPDATE t SET k = k + 1, body = 'word{row % 10}' WHERE id = {row}", f"DELETE FROM t WHERE id = {row}",
                           f"UPDATE IGNORE t SET id = {other} WHERE id = {row}", f"UPDATE t SET u = NULL WHERE id = {row}",
                           f"INSERT IGNORE INTO t (id, k, body) VALUES ({other}, {row}, REPEAT('word1 ', {rng.choice([1, 3000])}))"]
                try:
                    connection.begin()
                    for sql in rng.sample(changes, 2):
                        cursor.execute(sql)
                    connection.commit() if rng.random() < 0.8 else connection.rollback()
                    commits.append(row)
                except pymysql.OperationalError as error:
                    self.assertEqual(error.args[0], DEADLOCK)

    def run_with_concurrent_writers(self, cluster, *statements):
        """Runs the statements in parallel under a write load. Returns how many transactions ended meanwhile."""
        stopping, commits = threading.Event(), []
        with concurrent.futures.ThreadPoolExecutor(3 + len(statements)) as pool:
            writers = [pool.submit(self.change_rows, cluster, seed, stopping, commits) for seed in range(3)]
            try:
                eventually(lambda: commits, what="the first transaction")
                before = len(commits)
                list(pool.map(lambda sql: cluster.query(sql, timeout_s=120), statements))
                during = len(commits) - before
            finally:
                stopping.set()
            for writer in writers:
                writer.result()
        return during

    def assert_index_matches_table(self, cluster, index, column):
        """Checks that the index returns the same rows as the primary key.

        A surplus index entry would either change the count or point to a missing row.
        """
        query = f"SELECT COUNT(*), SUM(CRC32(CONCAT_WS(',', id, {column}))) FROM d.t FORCE INDEX ({{}}) WHERE {column} >= '' OR {column} IS NULL"
        query = query if column == "body" else query.replace("''", "0")
        self.assertEqual(cluster.query("EXPLAIN " + query.format(index))[0][6], index)
        self.assertEqual(cluster.query(query.format(index), timeout_s=60), cluster.query(query.format("PRIMARY"), timeout_s=60), index)

    def test_indexes_include_concurrent_changes(self):
        with self.cluster() as cluster:
            for options in ("", "PARTITION BY HASH (id) PARTITIONS 3"):
                self.fill(cluster, options)
                during = self.run_with_concurrent_writers(
                    cluster, "ALTER TABLE d.t ADD KEY by_k (k), ADD KEY by_body (body(8)), ADD later INT DEFAULT 5, ADD KEY by_later (later)")
                self.report(f"{during} transactions ended while indexes were built")
                self.assertGreater(during, 10)
                for index in ("by_k", "by_body", "by_later"):
                    self.assert_index_matches_table(cluster, index, index.removeprefix("by_"))

    def test_two_concurrent_index_builds_both_succeed(self):
        with self.cluster() as cluster:
            self.fill(cluster)
            self.run_with_concurrent_writers(cluster, "CREATE UNIQUE INDEX by_u ON d.t (u)", "CREATE FULLTEXT INDEX words ON d.t (body)")
            self.assert_index_matches_table(cluster, "by_u", "u")
            self.assertEqual(cluster.query("SELECT COUNT(*), SUM(id) FROM d.t WHERE MATCH (body) AGAINST ('word1')", timeout_s=60),
                             cluster.query("SELECT COUNT(*), SUM(id) FROM d.t WHERE body LIKE 'word1%'"))

    def test_uniqueness_is_checked_against_the_final_rows(self):
        with self.cluster() as cluster:
            self.fill(cluster)
            build = "CREATE UNIQUE INDEX by_u ON d.t (u)"
            self.assertEqual(commit_during_ddl(cluster, build, "UPDATE d.t SET u = 7 WHERE id = 8"), DUPLICATE)
            self.assertEqual(commit_during_ddl(cluster, build, "UPDATE d.t SET u = 9 WHERE id = 8", "DELETE FROM d.t WHERE id = 9"), 0)
            self.assert_index_matches_table(cluster, "by_u", "u")

    def test_an_online_log_overflow_fails_only_the_index_build(self):
        with self.cluster() as cluster:
            self.fill(cluster)
            cluster.query("SET GLOBAL innodb_online_alter_log_max_size = 65536")
            self.assertEqual(commit_during_ddl(cluster, "CREATE INDEX by_k ON d.t (k)", "UPDATE d.t SET k = -1 WHERE id < 10000"), 1799)
            self.assertEqual(cluster.query("SELECT COUNT(*) FROM d.t WHERE k = -1"), ((10000,),))
