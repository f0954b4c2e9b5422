"""Tests the deadlock report: the transactions, their statements and locks, and the one that was rolled back."""
import concurrent.futures
import contextlib
import re

import pymysql

from lib.cluster import eventually
from lib.test_case import IntegrationTest


class Deadlocks(IntegrationTest):
    def test_a_deadlock_is_reported_in_innodb_status_and_in_the_log(self):
        with self.cluster() as cluster, concurrent.futures.ThreadPoolExecutor(1) as pool:
            for sql in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY, v INT)", "INSERT INTO d.t VALUES (1, 0), (2, 0)",
                        "SET GLOBAL innodb_print_all_deadlocks = ON"):
                cluster.query(sql)
            status = lambda: cluster.query("SHOW ENGINE INNODB STATUS")[0][2]
            self.assertNotIn("DEADLOCK", status())
            with contextlib.closing(cluster.connect(database="d")) as light, contextlib.closing(cluster.connect(database="d")) as heavy:
                for connection, row in ((light, 1), (heavy, 2)):
                    connection.cursor().execute("BEGIN")
                    connection.cursor().execute(f"UPDATE t SET v = 1 WHERE id = {row}")
                heavy.cursor().execute("INSERT INTO t VALUES (3, 0), (4, 0), (5, 0)")
                waiting = pool.submit(heavy.cursor().execute, "UPDATE t SET v = 2 WHERE id = 1")
                eventually(lambda: "LOCK WAIT" in status(), 10, "a row lock wait")
                with self.assertRaises(pymysql.MySQLError) as victim:
                    light.cursor().execute("UPDATE t SET v = 2 WHERE id = 2")
                self.assertEqual(victim.exception.args[0], 1213)
                self.assertEqual(waiting.result(10), 1)

                report = re.search(r"^LATEST DETECTED DEADLOCK\n-+\n(.*?)^-+\nTRANSACTIONS\n", status(), re.M | re.S)[1]
                transactions = re.findall(r"^\*\*\* \((\d)\) TRANSACTION:\n.*?^MySQL thread id (\d+), [^\n]* (\S+)\n(.*?)\n\*\*\* ",
                                          report, re.M | re.S)
                self.assertEqual({(int(thread), user, sql) for _, thread, user, sql in transactions},
                                 {(light.thread_id(), "admin", "UPDATE t SET v = 2 WHERE id = 2"),
                                  (heavy.thread_id(), "admin", "UPDATE t SET v = 2 WHERE id = 1")})
                locks = re.findall(r"^\*\*\* \(\d\) (HOLDS|WAITING).*:\nRECORD LOCKS .* index PRIMARY of table `d`.`t` trx id (\d+) lock_mode X", report, re.M)
                self.assertEqual(sorted(locks), sorted((lock_state, str(c.thread_id())) for lock_state in ("HOLDS", "WAITING") for c in (light, heavy)))
                rolled_back = re.search(r"^\*\*\* WE ROLL BACK TRANSACTION \((\d)\)$", report, re.M)[1]
                self.assertIn((rolled_back, str(light.thread_id())), [found[:2] for found in transactions])
                self.assertIn(report, (cluster.directory / f"var/log/compute-{cluster.writer()}.log").read_text())
