"""Indexes are built while others change the rows, and have exactly those rows afterwards."""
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
        chance = random.Random(seed)
        with contextlib.closing(cluster.connect(database="d", timeout_s=60)) as connection, connection.cursor() as cursor:
            while not stopping.is_set():
                row, other = chance.randrange(ROWS + 500), ROWS + chance.randrange(500)
                changes = [f"UPDATE t SET k = k + 1, body = 'word{row % 10}' WHERE id = {row}", f"DELETE FROM t WHERE id = {row}",
                           f"UPDATE IGNORE t SET id = {other} WHERE id = {row}", f"UPDATE t SET u = NULL WHERE id = {row}",
                           f"INSERT IGNORE INTO t (id, k, body) VALUES ({other}, {row}, REPEAT('word1 ', {chance.choice([1, 3000])}))"]
                try:
                    connection.begin()
                    for sql in chance.sample(changes, 2):
                        cursor.execute(sql)
                    connection.commit() if chance.random() < 0.8 else connection.rollback()
                    commits.append(row)
                except pymysql.OperationalError as error:
                    self.assertEqual(error.args[0], DEADLOCK)

    def beside_writers(self, cluster, *statements):
        """Runs them at once; how many transactions of others ended meanwhile."""
        stopping, commits = threading.Event(), []
        with concurrent.futures.ThreadPoolExecutor(3 + len(statements)) as pool:
            writers = [pool.submit(self.change_rows, cluster, seed, stopping, commits) for seed in range(3)]
            try:
                eventually(lambda: commits, what="a change")
                before = len(commits)
                list(pool.map(lambda sql: cluster.query(sql, timeout_s=120), statements))
                during = len(commits) - before
            finally:
                stopping.set()
            for writer in writers:
                writer.result()
        return during

    def expect_whole(self, cluster, index, column):
        """An entry too many would be counted, or lead to no row."""
        query = f"SELECT COUNT(*), SUM(CRC32(CONCAT_WS(',', id, {column}))) FROM d.t FORCE INDEX ({{}}) WHERE {column} >= '' OR {column} IS NULL"
        query = query if column == "body" else query.replace("''", "0")
        self.assertEqual(cluster.query("EXPLAIN " + query.format(index))[0][6], index)
        self.assertEqual(cluster.query(query.format(index), timeout_s=60), cluster.query(query.format("PRIMARY"), timeout_s=60), index)

    def test_entries_are_those_of_the_rows_as_they_became(self):
        with self.cluster() as cluster:
            for options in ("", "PARTITION BY HASH (id) PARTITIONS 3"):
                self.fill(cluster, options)
                during = self.beside_writers(
                    cluster, "ALTER TABLE d.t ADD KEY by_k (k), ADD KEY by_body (body(8)), ADD later INT DEFAULT 5, ADD KEY by_later (later)")
                self.report(f"{during} transactions ended while indexes were built")
                self.assertGreater(during, 10)
                for index in ("by_k", "by_body", "by_later"):
                    self.expect_whole(cluster, index, index.removeprefix("by_"))

    def test_two_builds_take_turns(self):
        with self.cluster() as cluster:
            self.fill(cluster)
            self.beside_writers(cluster, "CREATE UNIQUE INDEX by_u ON d.t (u)", "CREATE FULLTEXT INDEX words ON d.t (body)")
            self.expect_whole(cluster, "by_u", "u")
            self.assertEqual(cluster.query("SELECT COUNT(*), SUM(id) FROM d.t WHERE MATCH (body) AGAINST ('word1')", timeout_s=60),
                             cluster.query("SELECT COUNT(*), SUM(id) FROM d.t WHERE body LIKE 'word1%'"))

    def test_what_is_unique_in_the_end_decides(self):
        with self.cluster() as cluster:
            self.fill(cluster)
            build = "CREATE UNIQUE INDEX by_u ON d.t (u)"
            self.assertEqual(commit_during_ddl(cluster, build, "UPDATE d.t SET u = 7 WHERE id = 8"), DUPLICATE)
            self.assertEqual(commit_during_ddl(cluster, build, "UPDATE d.t SET u = 9 WHERE id = 8", "DELETE FROM d.t WHERE id = 9"), 0)
            self.expect_whole(cluster, "by_u", "u")

    def test_too_many_changes_fail_the_build_alone(self):
        with self.cluster() as cluster:
            self.fill(cluster)
            cluster.query("SET GLOBAL innodb_online_alter_log_max_size = 65536")
            self.assertEqual(commit_during_ddl(cluster, "CREATE INDEX by_k ON d.t (k)", "UPDATE d.t SET k = -1 WHERE id < 10000"), 1799)
            self.assertEqual(cluster.query("SELECT COUNT(*) FROM d.t WHERE k = -1"), ((10000,),))
