"""Tests that the capacity of serverless instances follows their load, and that it limits their memory and workers."""
import concurrent.futures
import contextlib
import os
import pathlib
import re
import time

import pymysql

from lib.cluster import Cluster, eventually
from lib.test_case import IntegrationTest

MIB = 1 << 20
ENDLESS = "SELECT SUM(a.i + b.i + c.i + d.i) FROM shop.numbers a, shop.numbers b, shop.numbers c, shop.numbers d"


def cpu_seconds(pid):
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def serverless_with_an_independent_reader(config):
    config["serverless"] = {"min_acu": 0.5, "max_acu": 0.5}
    config["instances"][2]["tier"] = 2


class Serverless(IntegrationTest):
    """The writer is db-1. db-2 is in tier 1 and follows it, and db-3 is in tier 2."""

    @classmethod
    def setUpClass(cls):
        cls.shared = cls.enterClassContext(Cluster(cls.build, change=serverless_with_an_independent_reader))
        cls.shared.query("CREATE DATABASE shop")
        cls.shared.query("CREATE TABLE shop.numbers (i INT PRIMARY KEY)")
        cls.shared.query("INSERT INTO shop.numbers VALUES " + ", ".join(f"({i})" for i in range(1000)))

    def setUp(self):
        self.set_range(0.5, 0.5)
        self.pids = self.shared.pids()

    def tearDown(self):
        self.assertEqual(self.shared.pids(), self.pids, "no process restarts")

    def set_range(self, min_acu, max_acu):
        return self.shared.ctl("serverless", "set", "--min-acu", str(min_acu), "--max-acu", str(max_acu)).stdout

    def resources(self, name):
        return next(entry for entry in self.shared.api("GET", "/v1/serverless")[1]["instances"] if entry["id"] == name)

    def await_capacity(self, name, acu):
        eventually(lambda: self.resources(name)["capacity_acu"] == acu, 60, f"{name} to have {acu} ACU")

    def session(self):
        return self.enterContext(contextlib.closing(self.shared.connect(timeout_s=120))).cursor()

    def metric(self, name):
        return float(re.search(rf'\n{name}{{[^}}]*instance="db-1"}} (\S+)', self.shared.api_text("GET", "/metrics")[1])[1])

    @contextlib.contextmanager
    def running(self, statements):
        """Runs each statement in a session of its own, and checks that it is still running at the end of the block."""
        sessions = [self.session() for _ in statements]
        with concurrent.futures.ThreadPoolExecutor(len(statements)) as threads:
            results = [threads.submit(session.execute, statement) for session, statement in zip(sessions, statements)]
            ids = ", ".join(str(session.connection.thread_id()) for session in sessions)
            try:
                eventually(lambda: self.shared.query(f"SELECT COUNT(info) FROM information_schema.processlist WHERE id IN ({ids})")[0][0]
                           == len(statements), 60, "the statements to start")
                yield
            finally:
                for session in sessions:
                    self.shared.query(f"KILL QUERY {session.connection.thread_id()}", timeout_s=60)
        self.assertEqual([result.exception().args[0] for result in results], [1317] * len(statements))

    def test_memory_is_limited_by_the_maximum_and_raises_the_capacity(self):
        def fill(session, mib):
            for number in range(mib // 20):
                session.execute(f"SET @v{number} = REPEAT(REPEAT('x', {MIB}), 20)")

        first, second = self.session(), self.session()
        with self.assertRaisesRegex(pymysql.MySQLError, f"1041.*a session may use {256 * MIB} bytes"):
            fill(first, 400)
        # Together the sessions hold more than 0.5 ACU allows. No statement waits for the next sample of the load.
        self.set_range(0.5, 1)
        fill(first, 400)
        fill(second, 400)
        self.await_capacity("db-1", 1)
        self.assertEqual(self.resources("db-1")["memory_bytes"], 2048 * MIB)
        self.await_capacity("db-2", 1)
        self.await_capacity("db-3", 0.5)
        for session in (first, second):
            session.execute("SET " + ", ".join(f"@v{number} = NULL" for number in range(20)))
        self.await_capacity("db-1", 0.5)

    def test_one_worker_is_shared_by_long_waiting_and_short_statements(self):
        holder, short = self.session(), self.session()
        holder.execute("SET GLOBAL innodb_lock_wait_timeout = 3600")
        holder.execute("BEGIN")
        holder.execute("SELECT i FROM shop.numbers WHERE i = 1 FOR UPDATE")
        self.assertEqual(self.resources("db-1")["workers"], 1)
        with self.running([ENDLESS] * 4 + ["DELETE FROM shop.numbers WHERE i = 1"] * 3):
            start_s, start_cpu_s = time.monotonic(), cpu_seconds(self.pids["db-1"])
            for number in range(50):
                short.execute(f"SELECT i FROM shop.numbers WHERE i = {number}")
                self.assertEqual(short.fetchall(), ((number,),))
            eventually(lambda: cpu_seconds(self.pids["db-1"]) - start_cpu_s >= 1, 120, "a second of CPU time")
            cpus = (cpu_seconds(self.pids["db-1"]) - start_cpu_s) / (time.monotonic() - start_s)
            self.assertLess(cpus, 1.5, "four statements share one CPU")
            if os.cpu_count() > 1:
                self.assertGreater(self.metric("sixfold_worker_wait_milliseconds_total"), 1000)

            self.set_range(0.5, 8)
            eventually(lambda: self.metric("sixfold_ServerlessDatabaseCapacity") > 0.5, 60, "the load to raise the capacity")
            if os.cpu_count() > 1:
                eventually(lambda: self.resources("db-1")["workers"] == 2, 60, "a second worker")

    def test_a_transaction_survives_changes_of_the_range_and_the_class(self):
        session = self.session()

        def max_connections():
            session.execute("SELECT @@max_connections")
            return session.fetchone()[0]

        session.execute("BEGIN")
        session.execute("INSERT INTO shop.numbers VALUES (-1)")
        self.assertEqual(max_connections(), 90)
        self.assertIn("serverless: 2 to 8 ACU", self.set_range(2, 8))
        self.assertEqual(max_connections(), 1000)
        self.await_capacity("db-3", 2)
        self.assertRegex(self.shared.ctl("serverless", "show").stdout, r"db-3 +reader +db.serverless +2 +1 +4(\.0)? GiB")
        self.assertRegex(self.shared.ctl("status").stdout, "serverless: 2 to 8 ACU; db-1 at .* db-3 at 2 ACU")

        self.shared.ctl("instance", "modify", "db-1", "--class", "db.t3.large")
        self.await_capacity("db-1", 0)
        self.assertEqual([self.resources("db-1")[key] for key in ("serverless", "workers", "memory_bytes")], [False, 2, 8192 * MIB])
        self.assertEqual(max_connections(), 135)
        self.await_capacity("db-2", 4)

        self.shared.ctl("instance", "modify", "db-1", "--class", "db.serverless")
        self.assertIn("instances of class db.serverless use 0.5 to 8 ACU", self.shared.ctl("serverless", "unset").stdout)
        self.await_capacity("db-2", 0)
        self.assertEqual([entry["serverless"] for entry in self.shared.status()["instances"]], [True, False, False])
        self.shared.ctl("instance", "modify", "db-1", "--class", "none")
        self.assertEqual(max_connections(), 2000)
        session.execute("COMMIT")
        self.assertEqual(self.shared.query("SELECT MIN(i) FROM shop.numbers"), ((-1,),))

    def test_an_invalid_range_changes_nothing(self):
        for body, problem in (({"min_acu": 4}, "must not exceed max_acu"), ({"max_acu": 0.7}, "in steps of 0.5"),
                              ({"max_acu": 1000}, "to 256"), ({"max_acu": [1]}, "max_acu"), ({"acu": 1}, "acu"), ({}, "min_acu")):
            status, response = self.shared.api("PUT", "/v1/serverless", body)
            self.assertEqual(status, 400, body)
            self.assertIn(problem, response["error"])
        self.assertEqual(self.shared.status()["serverless"], {"min_acu": 0.5, "max_acu": 0.5, "pause_after_s": 300})
        self.assertEqual(self.shared.api("PUT", "/v1/serverless", {"max_acu": 1.5})[1]["changes"], ["serverless: 0.5 to 1.5 ACU"])
        self.assertEqual(self.shared.api("DELETE", "/v1/serverless")[1]["changes"], ["no serverless range"])
        self.assertIsNone(self.shared.api("GET", "/v1/serverless")[1]["serverless"])
