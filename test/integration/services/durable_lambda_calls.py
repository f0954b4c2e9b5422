"""Tests that durable calls of lambda_async are delivered if, and only if, their transaction commits."""
import concurrent.futures
import contextlib
import datetime
import itertools
import json
import re
import threading

import pymysql

from lib.cluster import ROOT, eventually
from lib.services.lambda_functions import LambdaTest, echo, function_of, run
from lib.runtime_clusters import address_of, query_at
from lib.test_case import slow

CALLS = "mysql.sixfold_lambda_calls"


def refuse(function):
    """Returns a handler that fails the calls of one function."""
    return lambda request: (500, {"message": "out of order"}) if function_of(request) == function else echo(request)


class DurableCallTest(LambdaTest):
    @classmethod
    def configure(cls, cluster):
        super().configure(cluster)
        cluster["parameters"] = {"sixfold_lambda_async_mode": "DURABLE"}

    def setUp(self):
        super().setUp()
        run(self.db, f"DELETE FROM {CALLS}", "CREATE TABLE t (id INT PRIMARY KEY)",
            "CREATE TRIGGER inserted AFTER INSERT ON t FOR EACH ROW DO lambda_async('f', JSON_OBJECT('id', NEW.id))")

    def ids(self):
        return [payload["id"] for payload in self.payloads("f")]

    def status(self, name):
        return int(self.shared.query(f"SHOW GLOBAL STATUS LIKE 'Sixfold_lambda_{name}'")[0][1])


class DurableCalls(DurableCallTest):
    def test_only_committed_calls_are_sent(self):
        run(self.db, "BEGIN", "INSERT INTO t VALUES (1)", "ROLLBACK")
        run(self.db, "BEGIN", "INSERT INTO t VALUES (2)", "SAVEPOINT s", "INSERT INTO t VALUES (3)", "ROLLBACK TO s")
        self.assert_fails(1062, "Duplicate", "INSERT INTO t VALUES (4), (2)")
        run(self.db, "INSERT INTO t VALUES (5)", "COMMIT")
        run(self.db, """SELECT lambda_async('f', '{"id": 6}')""", """DO lambda_async('f', '{"id": 7}')""", """SET @id = lambda_async('f', '{"id": 8}')""")
        for number, decision in ((9, "ROLLBACK"), (10, "COMMIT")):
            run(self.db, "XA START 'x'", f"INSERT INTO t VALUES ({number})", "XA END 'x'", "XA PREPARE 'x'", f"XA {decision} 'x'")
        run(self.db, """SHOW TABLES WHERE lambda_async('f', '{"id": 11}') = ''""")
        self.await_delivery()
        self.assertEqual(self.ids(), [2, 5, 6, 7, 8, 10, 11])

    def test_call_that_commits_after_later_ones_is_sent(self):
        run(self.db, "BEGIN", "INSERT INTO t VALUES (1)")
        self.shared.query("INSERT INTO d.t VALUES (2)")
        self.await_delivery()
        run(self.db, "COMMIT")
        self.await_delivery()
        self.assertEqual(self.ids(), [2, 1])

    def test_payload_and_call_id(self):
        for payload in ({}, {"nested": {}}, [1], {"text": "x" * 200_000}):
            (call_id,), = run(self.db, f"SELECT lambda_async('hook', ' {json.dumps(payload)} ')")
            self.await_delivery()
            self.assertEqual(self.service.requests[-1].headers["Idempotency-Key"], call_id)
            self.assertEqual(self.payloads("/hook")[-1], {**payload, "sixfold_call_id": call_id} if isinstance(payload, dict) else payload)

    def test_needs_a_writable_transaction(self):
        self.assert_fails(1290, "durable call", "DO lambda_async('f', '1')", self.connect("main-ro"))
        run(self.db, "START TRANSACTION READ ONLY")
        self.assert_fails(1792, "durable call", "DO lambda_async('f', '1')")
        self.assertEqual(run(self.db, "SET sixfold_lambda_async_mode = IMMEDIATE", "SELECT lambda_async('f', '2')"), (("",),))
        self.assertEqual(self.payloads("f"), [2])

    def test_failing_function_is_visible_and_blocks_no_other(self):
        self.service.handler = refuse("broken")
        failures = self.status("failures")
        run(self.db, """DO lambda_async('broken', '"\U0001F600"')""", "DO lambda_async('broken', '2')", "INSERT INTO t VALUES (1)")
        eventually(lambda: self.ids() == [1] and self.status("pending_calls") == 2 and self.status("pending_seconds") > 0, what="the backlog")
        first, second = run(self.db, f"SELECT state, account, payload, failed_attempts > 0, last_error FROM {CALLS}")
        self.assertEqual((*first[:2], json.loads(first[2]), first[3]), ("PENDING", "admin@%", "\U0001F600", 1))
        self.assertIn("out of order", first[4])
        self.assertEqual(second[2:], ("2", 0, None))
        self.assertGreater(self.status("failures"), failures)
        self.assertRegex(self.shared.api_text("GET", "/metrics")[1], r"sixfold_lambda_pending_calls\{.*\} 2\n")
        self.assertEqual(set(self.payloads("broken")), {"\U0001F600"})

        run(self.db, "BEGIN", f"DELETE FROM {CALLS}", "ROLLBACK")
        self.assertEqual(self.db.cursor().execute(f"DELETE FROM {CALLS} WHERE function_name = 'broken' AND payload <> '2'"), 1)
        eventually(lambda: 2 in self.payloads("broken"), what="the second call")
        self.service.handler = echo
        self.await_delivery()
        eventually(lambda: self.status("pending_calls") == 0, what="an empty backlog")

    def test_discarding_ignores_the_select_limit(self):
        self.service.handler = refuse("f")
        run(self.db, "INSERT INTO t VALUES (1), (2), (3)", "SET sql_select_limit = 1")
        self.assertEqual(self.db.cursor().execute(f"DELETE FROM {CALLS} WHERE function_name = 'f'"), 3)
        eventually(lambda: self.status("pending_calls") == 0, what="an empty backlog")

    def test_calls_cannot_be_forged(self):
        run(self.db, "CREATE USER clerk IDENTIFIED BY 'p'", "GRANT ALL ON d.* TO clerk")
        clerk = self.connect(user="clerk", password="p")
        self.assert_fails(1227, "AWS_LAMBDA_ACCESS", "DO lambda_async('f', '1')", clerk)
        for statement in (f"SELECT * FROM {CALLS}", f"DELETE FROM {CALLS}"):
            self.assert_fails(1142, "denied", statement, clerk)
        for statement in (f"INSERT INTO {CALLS} (function_name, payload) VALUES ('f', '1')", f"UPDATE {CALLS} SET payload = '1'", f"DROP TABLE {CALLS}"):
            with self.assertRaises(pymysql.MySQLError, msg=statement):
                run(self.db, statement)

    def test_leaving_durable_mode_needs_the_role(self):
        run(self.db, "CREATE USER buyer IDENTIFIED BY 'p'", "GRANT ALL ON d.* TO buyer", "GRANT AWS_LAMBDA_ACCESS TO buyer")
        buyer, leave = self.connect(user="buyer", password="p", database="d"), "SET sixfold_lambda_async_mode = IMMEDIATE"
        self.assert_fails(1227, "AWS_LAMBDA_ACCESS", leave, buyer)
        run(buyer, "BEGIN", "INSERT /*+ SET_VAR(sixfold_lambda_async_mode = IMMEDIATE) */ INTO t VALUES (1)", "ROLLBACK")
        run(buyer, "SET ROLE ALL", leave, "INSERT INTO t VALUES (2)")
        self.assertEqual(self.ids(), [2])

    def insert_until(self, stop, ids, acknowledged):
        """Inserts rows in transactions, and rolls back those whose ID is a multiple of 3."""
        while not stop.is_set():
            with contextlib.suppress(pymysql.MySQLError), contextlib.closing(self.shared.connect(port=self.port)) as connection:
                while not stop.is_set():
                    number = next(ids)
                    run(connection, "BEGIN", f"INSERT INTO d.t VALUES ({number})", "COMMIT" if number % 3 else "ROLLBACK")
                    if number % 3:
                        acknowledged.append(number)
                    stop.wait(0.01)

    def test_writer_is_killed_under_load(self):
        run(self.db, "XA START 'kept'", "INSERT INTO t VALUES (-1)", "XA END 'kept'", "XA PREPARE 'kept'")
        self.port, stop, ids, acknowledged = self.shared.port(), threading.Event(), itertools.count(1), []
        with concurrent.futures.ThreadPoolExecutor() as pool, contextlib.ExitStack() as stack:
            stack.callback(stop.set)
            loads = [pool.submit(self.insert_until, stop, ids, acknowledged) for _ in range(3)]
            eventually(lambda: len(self.service.requests) > 30, what="deliveries")
            # The writer dies with a request in flight and with a backlog.
            killed = threading.Event()
            stack.callback(killed.set)
            self.service.handler = lambda request: (killed.wait(30), echo(request))[1]
            target = len(acknowledged) + 30
            eventually(lambda: len(acknowledged) > target, what="a backlog")
            self.shared.kill(self.shared.writer())
            killed.set()
            target = len(acknowledged) + 30
            eventually(lambda: len(acknowledged) > target, what="commits on the new writer")
        for load in loads:
            load.result()
        self.await_delivery()
        self.assertNotIn(-1, self.ids())
        self.shared.query("XA COMMIT 'kept'")
        self.await_delivery()
        committed = {number for number, in self.shared.query("SELECT id FROM d.t")}
        self.assertLessEqual({-1, *acknowledged}, committed)
        self.assertEqual(set(self.ids()), committed)
        self.assertGreater(len(self.ids()), len(committed), "the call in flight must be repeated")
        self.assertEqual(len({(payload["id"], payload["sixfold_call_id"]) for payload in self.payloads("f")}), len(committed))
        self.shared.wait()


@slow
class DurableCallsAndClusterOperations(DurableCallTest):
    def test_clone_holds_inherited_calls(self):
        self.service.handler = refuse("f")
        run(self.db, "INSERT INTO t VALUES (1)")
        (call_id,), = run(self.db, f"SELECT call_id FROM {CALLS}")
        clone = f"{self.shared.id}-clone"
        self.shared.ctl("cluster", "clone", clone, timeout_s=180)
        address = address_of(self.shared, clone)
        run(self.db, f"DELETE FROM {CALLS}")
        self.service.handler = echo
        query_at(address, "SET sixfold_lambda_async_mode = DURABLE", "INSERT INTO d.t VALUES (2)")
        self.assertEqual(query_at(address, "DO SLEEP(1)", f"SELECT COUNT(*) FROM {CALLS}"), ((2,),))
        self.assertNotIn(2, self.ids())
        self.shared.ctl("cluster", "modify", clone, "--side-effects")
        eventually(lambda: query_at(address, f"SELECT call_id, state FROM {CALLS}") == ((call_id, "HELD"),), what="the clone's own call")
        self.assertIn(2, self.ids())
        self.service.requests.clear()
        query_at(address, *re.findall(r"```sql\n(.*?)```", (ROOT / "docs/reference/lambda.md").read_text(), re.S)[-1].rstrip(";\n").split(";\n"))
        self.assertEqual(self.payloads("f"), [{"id": 1, "sixfold_call_id": call_id}])
        self.assertEqual(query_at(address, f"SELECT * FROM {CALLS}"), ())

    def test_pending_calls_prevent_a_pause_and_return_with_a_backtrack(self):
        def serverless(config):
            self.configure(config)
            config["serverless"] = {"min_acu": 0, "max_acu": 1, "pause_after_s": 86400}

        with self.cluster(change=serverless, settings={"backtrack_window_s": 3600}) as cluster:
            self.service.handler = refuse("f")
            (call_id,), = cluster.query("SELECT lambda_async('f', '{}')")
            while_pending = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
            eventually(lambda: "durable Lambda call" in cluster.ctl("cluster", "pause", check=False).stderr, 60, "a refused pause")
            self.service.handler = echo
            eventually(lambda: cluster.ctl("cluster", "pause"), 120, "a pause")
            self.assertEqual(cluster.query(f"SELECT * FROM {CALLS}"), ())
            self.service.requests.clear()
            cluster.ctl("backtrack", "start", "--to", while_pending, "--yes")
            self.assertEqual(eventually(lambda: self.payloads("f"), what="the call"), [{"sixfold_call_id": call_id}])
