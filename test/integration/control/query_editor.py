"""Tests POST /v1/query, which runs the statements of the console's query editor."""
import concurrent.futures
import json
import os
import pathlib
import signal

from lib.backups import one_instance
from lib.cluster import eventually
from lib.http_client import http_request
from lib.test_case import IntegrationTest


class QueryEditor(IntegrationTest):
    def setUp(self):
        self.server = self.enterContext(self.cluster(change=lambda c: (one_instance(c), c.update(console="127.0.0.1:0"))))
        self.address = self.server.status()["console"]
        self.tokens = {role: self.server.api("POST", "/v1/tokens", {"role": role})[1]["token"] for role in ("viewer", "operator", "admin")}
        self.server.query("CREATE DATABASE d")
        self.server.query("CREATE TABLE d.t (id INT PRIMARY KEY)")

    def send(self, sql, status=200, role="admin", **members):
        body = {"user": "admin", "password": "secret", "database": "d", "sql": sql, **members}
        actual, _, text = http_request(self.address, "/v1/query", self.tokens[role], "POST", body)
        self.assertEqual(actual, status, text[:1000])
        return json.loads(text)

    def statements(self):
        return [session["statement"] for session in self.server.api("GET", "/v1/sessions")[1]["sessions"] if session["statement"]]

    def test_a_token_has_no_sql_privileges(self):
        for role in ("viewer", "operator"):
            self.send("SELECT 1", 403, role)
        for password in ("", "wrong"):
            self.assertIn("Access denied", self.send("SELECT 1", 400, password=password)["detail"])
        for members in ({"user": ""}, {"user": "admin\0x"}, {"user": 7}, {"socket": "/tmp/other"}, {"timeout_s": 46}, {"timeout_s": -1}):
            self.assertNotIn("detail", self.send("SELECT 1", 400, **members))

        self.send("CREATE USER app IDENTIFIED BY 'private-password'")
        self.send("GRANT SELECT ON d.t TO app")
        app = {"user": "app", "password": "private-password"}
        self.assertEqual(self.send("SELECT CURRENT_USER()", **app)["rows"], [["app@%"]])
        self.assertIn("DELETE command denied", self.send("DELETE FROM t", 400, **app)["detail"])
        self.send("SET GLOBAL local_infile = ON")
        self.send("LOAD DATA LOCAL INFILE '/etc/passwd' INTO TABLE t", 400)
        self.assertIn("private-value", self.send("INSERT INTO t VALUES ('private-value')", 400)["detail"])

        logs = {path.name: path.read_text() for path in (self.server.directory / "var/log").glob("*.log")}
        self.assertIn('"user":"app"', logs["admin-audit.log"])
        self.assertEqual([name for name, text in logs.items() if "private-" in text], [])

    def test_results_and_their_limits(self):
        result = self.send("SELECT 18446744073709551615 AS n, 'é', NULL, x'00ff', 1 / 0;")
        self.assertEqual(result["columns"][0], {"name": "n", "type": "BIGINT UNSIGNED"})
        self.assertEqual(result["rows"], [["18446744073709551615", "é", None, "0x00ff", None]])
        self.assertEqual(result["warnings"], ["Warning 1365: Division by 0"])
        self.assertEqual(self.send("INSERT INTO t VALUES " + ",".join(f"({n})" for n in range(1000)))["matched_rows"], 1000)
        self.assertIn("rolled back", self.send("BEGIN", 400)["detail"])
        self.assertIn("READ ONLY", self.send("DELETE FROM t", 400, read_only=True)["detail"])
        self.assertIn("1064", self.send("SELECT 1; DELETE FROM t", 400)["detail"])
        for sql, rows, truncated in (("SELECT * FROM t", 1000, False), ("SELECT * FROM t a, t b, t c, t e", 1000, True),
                                     ("SELECT REPEAT('x', 100000) FROM t", 10, True)):
            result = self.send(sql)
            self.assertEqual((len(result["rows"]), result["truncated"]), (rows, truncated), sql)
        self.assertIn("timed out", self.send("SELECT SLEEP(600)", 400, timeout_s=1)["detail"])
        eventually(lambda: not self.statements(), what="the end of the interrupted statements")

    def test_a_statement_is_not_repeated_after_a_crash(self):
        self.send("CREATE PROCEDURE p() BEGIN INSERT INTO t VALUES (CONNECTION_ID()); DO SLEEP(40); END")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            response = pool.submit(self.send, "CALL p()", 500)
            eventually(lambda: self.server.query("SELECT * FROM d.t"), what="the start of the procedure")
            daemon = self.server.daemon.pid
            children = pathlib.Path(f"/proc/{daemon}/task/{daemon}/children").read_text().split()
            job = next(pid for pid in children if b"--query" in pathlib.Path(f"/proc/{pid}/cmdline").read_bytes())
            os.kill(int(job), signal.SIGKILL)
            self.assertIn("may or may not have taken effect", response.result()["error"])
        self.assertEqual(self.server.query("SELECT COUNT(*) FROM d.t"), ((1,),))
