"""Tests that prepared XA transactions and scheduled events survive a failover."""
import contextlib

import pymysql

from lib.cluster import eventually
from lib.test_case import IntegrationTest


class FailoverSql(IntegrationTest):
    def replace_writer(self, cluster):
        """Kills the writer and waits until another instance has taken over."""
        old = cluster.writer()
        cluster.allow_error(f"{old}.*(signal|killed)")
        cluster.kill(old)
        eventually(lambda: cluster.writer() not in (None, old), 30, "another writer")
        cluster.wait()

    def test_prepared_transactions_survive(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE x")
            cluster.query("CREATE TABLE x.t (id INT PRIMARY KEY, a INT)")
            cluster.query("INSERT INTO x.t VALUES (1, 1), (2, 2)")
            for name, change in (("keep", "UPDATE x.t SET a = 10 WHERE id = 1"), ("drop", "DELETE FROM x.t WHERE id = 2")):
                with contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
                    for sql in (f"XA START '{name}'", change, f"XA END '{name}'", f"XA PREPARE '{name}'"):
                        cursor.execute(sql)
            self.replace_writer(cluster)
            self.assertEqual(sorted(row[3] for row in cluster.query("XA RECOVER")), ["drop", "keep"])
            self.assertEqual(list(cluster.query("SELECT * FROM x.t")), [(1, 1), (2, 2)])
            with contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
                cursor.execute("SET innodb_lock_wait_timeout = 1")
                with self.assertRaises(pymysql.MySQLError) as refused:
                    cursor.execute("UPDATE x.t SET a = 0 WHERE id = 1")
                self.assertEqual(refused.exception.args[0], 1205)
                cursor.execute("XA COMMIT 'keep'")
                cursor.execute("XA ROLLBACK 'drop'")
            self.assertEqual(list(cluster.query("SELECT * FROM x.t")), [(1, 10), (2, 2)])
            self.assertEqual(list(cluster.query("XA RECOVER")), [])

    def test_events_continue_on_the_new_writer(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE x")
            cluster.query("CREATE TABLE x.t (id INT PRIMARY KEY AUTO_INCREMENT, writer VARCHAR(20))")
            cluster.query("CREATE EVENT x.e ON SCHEDULE EVERY 1 SECOND DO INSERT INTO x.t (writer) VALUES (@@aurora_server_id)")

            def ran_on(writer):
                return cluster.query(f"SELECT COUNT(*) FROM x.t WHERE writer = '{writer}'")[0][0] >= 2
            for _ in range(2):
                eventually(lambda: ran_on(cluster.writer()), 30, "two runs of the event")
                self.replace_writer(cluster)
            eventually(lambda: ran_on(cluster.writer()), 30, "two runs of the event")
