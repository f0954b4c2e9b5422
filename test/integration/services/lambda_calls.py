"""Tests immediate calls of lambda_sync and lambda_async, and follows docs/reference/lambda.md."""
import concurrent.futures
import io
import json
import re
import threading
import zipfile

import yaml

from lib.cluster import ROOT, eventually
from lib.services.lambda_functions import LAMBDA_ERROR, LambdaTest, echo, function_of, run
from lib.services.moto import Moto
from lib.test_case import IntegrationTest, slow

GUIDE = (ROOT / "docs/reference/lambda.md").read_text()
ARN = "arn:aws:lambda:eu-west-1:123456789012:function:f"
PINNED = "arn:aws:lambda:us-east-1:123456789012:function:pinned"


class LambdaCalls(LambdaTest):
    @classmethod
    def configure(cls, cluster):
        aws = yaml.safe_load(re.search(r"```yaml\n(.*?)```", GUIDE, re.S).group(1).replace("https://hooks.example.com", cls.service.endpoint))["aws"]
        aws["allowed_functions"] += ["f", "dead", PINNED]
        aws["function_urls"]["dead"] = "http://127.0.0.1:1/secret-path"
        cluster["aws"] = {**cls.service.aws, **aws}

    def create_rows(self):
        run(self.db, "CREATE TABLE t (id INT PRIMARY KEY, v TEXT)", "INSERT INTO t VALUES (1, 'c'), (2, 'b'), (3, 'a')")

    def hold_responses(self):
        """Makes the service wait for the returned event before it responds."""
        release = threading.Event()
        self.addCleanup(release.set)
        self.service.handler = lambda request: (release.wait(30), echo(request))[1]
        return release

    def test_invoke_api(self):
        payload = '{"z": 12345678901234567890123, "a": "\U0001F600"}'
        for name, sent, query in (("f", "f", ""), ("f:live", "f", "Qualifier=live"), ("123456789012:function:f", "123456789012:function:f", ""),
                                  (ARN + ":$LATEST", ARN, "Qualifier=%24LATEST")):
            self.assertEqual(run(self.db, f"SELECT lambda_sync('{name}', '{payload}')"), ((payload,),))
            request = self.service.requests[-1]
            self.assertEqual((request.method, function_of(request), request.path.partition("?")[2]), ("POST", sent, query))
            self.assertEqual(request.headers["X-Amz-Invocation-Type"], "RequestResponse")
        self.assertIn("/eu-west-1/lambda/aws4_request", request.headers["Authorization"])
        self.assertEqual(run(self.connect("main-ro"), "SELECT lambda_async('f', JSON_ARRAY(1))"), (("",),))
        self.assertEqual((self.service.requests[-1].headers["X-Amz-Invocation-Type"], self.service.requests[-1].body), ("Event", b"[1]"))

    def test_function_url_gets_no_credentials(self):
        self.assertEqual(run(self.db, "SELECT lambda_sync('order-changed', '7')"), (("7",),))
        self.assertEqual([(request.path, request.headers["Authorization"]) for request in self.service.requests], [("/orders", None)])

    def test_result_can_be_compared_with_literals(self):
        for names in ("utf8mb4 COLLATE utf8mb4_general_ci", "utf8mb4 COLLATE utf8mb4_0900_ai_ci", "utf8mb3", "latin1"):
            self.assertEqual(run(self.db, f"SET NAMES {names}", "SELECT lambda_sync('f', 'true') = 'true', lambda_async('f', '1') = ''"), ((1, 1),))

    def test_bad_input_sends_nothing(self):
        for name in ("", "f/../g", "f?x=1", "f:", "f:a:b", "..", self.service.endpoint, ARN.replace("eu-west-1", "s3"), ARN + ":1:2", "f" * 65):
            self.assert_fails(LAMBDA_ERROR, "not the name or ARN", f"SELECT lambda_sync('{name}', '1')")
        for name in ("other", "pinned", PINNED.replace("123456789012", "999999999999")):
            self.assert_fails(LAMBDA_ERROR, "allowed_functions", f"SELECT lambda_async('{name}', '1')")
        self.assert_fails(3141, "argument 2 to function lambda_sync", "SELECT lambda_sync('f', '{')")
        self.assert_fails(1210, "must not be NULL", "SELECT lambda_async('f', NULL)")
        self.assert_fails(LAMBDA_ERROR, "limit is 1048576", "SELECT lambda_async('f', JSON_QUOTE(REPEAT('x', 1048575)))")
        self.assert_fails(LAMBDA_ERROR, "limit is 6291456", "SELECT lambda_sync('f', JSON_QUOTE(REPEAT('x', 6291455)))")
        for column in ("b TEXT AS (lambda_sync('f', a))", "b TEXT DEFAULT (lambda_sync('f', '1'))", "CHECK (lambda_sync('f', a) = 1)"):
            with self.assertRaisesRegex(Exception, "disallowed function"):
                run(self.db, f"CREATE TABLE t (a TEXT, {column})")
        self.assertEqual(self.service.requests, [])
        self.assertEqual(run(self.db, f"SELECT lambda_sync('{PINNED}:3', '1')"), (("1",),))

    def test_failures_are_reported_and_not_repeated(self):
        for response, pattern in (((200, '{"errorMessage": "division by zero"}', {"X-Amz-Function-Error": "Unhandled"}), "'f' failed.*division by zero"),
                                  ((404, '{"Message": "Function not found"}'), "Function not found"), ((500, ""), "500"), (None, "'f'"),
                                  ((200, b"\xff"), "not UTF-8"), ((200, "1" * (7 << 20)), "'f'")):
            self.service.requests.clear()
            self.service.handler = lambda request: response
            self.assert_fails(LAMBDA_ERROR, pattern, "SELECT lambda_sync('f', '1')")
            self.assertEqual(len(self.service.requests), 1, pattern)
        self.assert_fails(LAMBDA_ERROR, r"^(?!.*secret-path).*'dead'", "DO lambda_async('dead', '1')")

    def test_web_page_is_not_an_accepted_call(self):
        self.service.handler = lambda request: (200, "<html><body>Please sign in</body></html>", {"Content-Type": "text/html"})
        for call in ("lambda_sync('f', '1')", "lambda_async('f', '1')", "lambda_async('order-changed', '1')"):
            self.assert_fails(LAMBDA_ERROR, "an HTML page", f"SELECT {call}")

    def test_only_the_code_of_the_invoke_api_confirms_a_call(self):
        for call, response in (("lambda_async", (200, "Access denied by proxy")), ("lambda_async", (204, "")), ("lambda_sync", (202, ""))):
            self.service.handler = lambda request: response
            self.assert_fails(LAMBDA_ERROR, f"answered HTTP {response[0]}, but Lambda confirms", f"SELECT {call}('f', '1')")

    def test_failure_of_a_function_does_not_show_its_url_or_the_signature(self):
        self.service.handler = lambda request: (200, f"{request.path} {request.headers['Authorization']}"[-100:], {"X-Amz-Function-Error": "Unhandled"})
        self.assert_fails(LAMBDA_ERROR, r"Signature=\*\*\*$", "SELECT lambda_sync('f', '1')")
        self.assert_fails(LAMBDA_ERROR, "^(?!.*/orders).*'order-changed' failed", "SELECT lambda_sync('order-changed', '1')")

    def test_one_call_for_each_row(self):
        self.create_rows()
        call = "lambda_sync('f', CONCAT(id))"
        run(self.db, f"CREATE VIEW w AS SELECT id, {call} AS r FROM t")
        for statement, expected in (
                ("SELECT lambda_sync('f', '0') FROM t", [0, 0, 0]), (f"SELECT {call} FROM t ORDER BY v", [3, 2, 1]),
                (f"SELECT {call} FROM t ORDER BY v LIMIT 1", [3]), (f"SELECT {call} AS r FROM t ORDER BY r", [1, 2, 3]),
                (f"SELECT id FROM t WHERE {call} BETWEEN 1 AND 2", [1, 2, 3]), (f"SELECT id FROM t WHERE {call} IN (2, 3)", [1, 2, 3]),
                (f"SELECT CASE {call} WHEN 5 THEN 1 WHEN 6 THEN 2 END FROM t", [1, 2, 3]), (f"SELECT COALESCE({call}, 1) FROM t", [1, 2, 3]),
                (f"SELECT NULLIF({call}, 2) FROM t", [1, 2, 3]), (f"SELECT SUM({call}) OVER (ORDER BY id) FROM t", [1, 2, 3]),
                (f"SELECT {call} FROM t GROUP BY id ORDER BY MAX(v) LIMIT 1", [3]),
                (f"SELECT {call}, RANK() OVER (ORDER BY v) AS n FROM t ORDER BY n LIMIT 1", [3]),
                (f"SELECT MAX({call}) FROM t", [1, 2, 3]), ("SELECT r, r FROM w WHERE r > 0", [1, 2, 3]), ("SELECT r, r FROM w FOR UPDATE", [1, 2, 3]),
                (f"EXPLAIN SELECT * FROM w WHERE id = lambda_sync('f', '1') AND {call}", []), (f"UPDATE t SET v = {call}", [1, 2, 3]),
                ("INSERT INTO t VALUES (4, lambda_sync('f', '4'))", [4]), ("SET @a = lambda_sync('f', '5')", [5])):
            with self.subTest(statement):
                self.service.requests.clear()
                run(self.db, statement)
                self.assertEqual(self.payloads("f"), expected)
        self.assert_fails(1235, "derived table", f"SELECT {call} AS r FROM t HAVING r > 1")
        self.assert_fails(1235, "derived table", f"SELECT GROUP_CONCAT({call} ORDER BY 1) FROM t")

    def test_update_does_not_call_twice_for_a_locked_row(self):
        self.create_rows()
        other = self.connect(database="d")
        run(other, "BEGIN", "UPDATE t SET v = 'x' WHERE id = 2")
        run(self.db, "SET SESSION transaction_isolation = 'READ-COMMITTED'")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            update = pool.submit(run, self.db, "UPDATE t SET v = 'y' WHERE lambda_sync('f', CONCAT(id)) > 0")
            eventually(lambda: run(other, "SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_current_waits'")[0][1] == "1", what="the lock wait")
            run(other, "COMMIT")
            update.result()
        self.assertEqual(self.payloads("f"), [1, 2, 3])

    def test_statement_is_not_retried_after_a_call(self):
        run(self.db, "CREATE TABLE t (id INT PRIMARY KEY)",
            "CREATE TRIGGER changed BEFORE INSERT ON t FOR EACH ROW BEGIN DO lambda_async('f', '1'); SIGNAL SQLSTATE '45000' SET MYSQL_ERRNO = 1412; END")
        self.assert_fails(1412, "Unhandled user-defined exception", "INSERT INTO t VALUES (1)")
        self.assertEqual(self.payloads("f"), [1])

    def test_role_of_the_caller_or_definer(self):
        self.create_rows()
        run(self.db, "CREATE USER clerk IDENTIFIED BY 'p'", "GRANT ALL ON d.* TO clerk", "CREATE VIEW w AS SELECT lambda_sync('f', '1')",
            "CREATE TRIGGER changed AFTER DELETE ON t FOR EACH ROW SET @r = lambda_async('f', '2')", "CREATE PROCEDURE p() DO lambda_async('f', '3')",
            "CREATE PROCEDURE invoker() SQL SECURITY INVOKER DO lambda_async('f', '0')")
        clerk = self.connect(user="clerk", password="p", database="d")
        for statement in ("SELECT lambda_sync('f', '0')", "CALL invoker()"):
            self.assert_fails(1227, "AWS_LAMBDA_ACCESS", statement, clerk)
        run(clerk, "SELECT * FROM w", "DELETE FROM t WHERE id = 1", "CALL p()")
        run(self.db, "CREATE EVENT e ON SCHEDULE AT CURRENT_TIMESTAMP + INTERVAL 1 SECOND DO DO lambda_async('f', '4')")
        eventually(lambda: self.payloads("f") == [1, 2, 3, 4], what="the call of the event")

    def test_kill_ends_the_wait(self):
        self.hold_responses()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            call = pool.submit(self.assert_fails, 1317, "interrupted", "SELECT lambda_sync('f', '1')")
            eventually(lambda: self.service.requests, what="the request")
            self.assertEqual(self.shared.query(f"SELECT state FROM information_schema.processlist WHERE id = {self.db.thread_id()}"),
                             (("Invoking Lambda function",),))
            self.shared.query(f"KILL QUERY {self.db.thread_id()}")
            call.result()

    def test_guide(self):
        self.service.handler = lambda request: (echo(request)[0], {"price": json.loads(request.body).get("item")})
        self.addCleanup(self.shared.query, "SET PERSIST sixfold_lambda_async_mode = IMMEDIATE")
        results = [run(self.connect(), *block.rstrip(";\n").split(";\n")) for block in re.findall(r"```sql\n(.*?)```", GUIDE, re.S)]
        self.assertEqual(results[1], (("7",),))
        self.await_delivery()
        self.assertEqual([(payload["id"], "sixfold_call_id" in payload) for payload in self.payloads("/orders")], [(2, True)])
        self.assertEqual(run(self.connect(user="app", password="app-password"), "SELECT lambda_async('quote', '{}') <> ''"), ((1,),))
        self.await_delivery()


@slow
class MotoLambda(IntegrationTest):
    def test_invokes_a_function(self):
        with Moto() as moto, self.cluster(change=lambda cluster: cluster.update(aws=moto.aws)) as cluster:
            role = moto.client("iam").create_role(RoleName="lambda", AssumeRolePolicyDocument="{}")["Role"]["Arn"]
            code = io.BytesIO()
            with zipfile.ZipFile(code, "w") as archive:
                archive.writestr("echo.py", "def handle(event, context): return event")
            arn = moto.client("lambda").create_function(FunctionName="echo", Runtime="python3.9", Role=role, Handler="echo.handle",
                                                        Code={"ZipFile": code.getvalue()})["FunctionArn"]
            for name in ("echo", arn):
                self.assertEqual(json.loads(cluster.query(f"""SELECT lambda_sync('{name}', '{{"a": 1}}')""")[0][0]), {"a": 1})
            self.assertEqual(cluster.query("SELECT lambda_async('echo', '{}')"), (("",),))
