"""Tests API authorization, protection against cross-site requests, redaction of secrets and certificate renewal."""
import contextlib
import http.client
import json
import os
import re
import socket
import ssl
import subprocess

import pymysql
import yaml

from lib.backups import one_instance
from lib.cluster import ROOT, eventually, exported
from lib.http_client import http_request
from lib.test_case import IntegrationTest, check

ROLES = (None, "viewer", "operator", "admin")


def tokens(cluster):
    return {role: cluster.ctl("console", "--role", role).stdout.strip().split("#")[1] for role in ROLES[1:]}


def described_paths():
    """Returns the paths of the OpenAPI description, whose roles a unit test compares with the server's table."""
    return yaml.safe_load((ROOT / "docs/openapi.yaml").read_text())["paths"]


@check
class ApiAuthorization(IntegrationTest):
    def test_every_operation_requires_its_role(self):
        described = described_paths()
        checked = 0
        with self.cluster(fakes=True, change=lambda c: c.update(console="127.0.0.1:0")) as cluster:
            address, token_by_role = cluster.status()["console"], tokens(cluster)
            before = exported(cluster)
            for path, operations in described.items():
                for method, operation in operations.items():
                    if "x-role" not in operation:  # This entry holds the parameters that the path's operations share.
                        continue
                    concrete_path, checked = re.sub(r"{\w+}", "db-2", path), checked + 1
                    required = ROLES.index(operation["x-role"])
                    refused = {role: http_request(address, concrete_path, token_by_role.get(role), method.upper())[0] for role in ROLES[:required]}
                    self.assertEqual(refused, {role: 403 if role else 401 for role in ROLES[:required]}, f"{method} {path}")
                    for parameter, role in operation.get("x-query-roles", {}).items():
                        lower = token_by_role[ROLES[ROLES.index(role) - 1]]
                        query = parameter if "=" in parameter else f"{parameter}=x"
                        self.assertEqual(http_request(address, f"{concrete_path}?{query}", lower, method.upper())[0], 403, f"{path}?{query}")
            self.assertGreater(checked, 25)
            self.assertEqual(exported(cluster), before)

    def test_only_declared_commands_reach_a_storage_daemon(self):
        with self.cluster(change=lambda c: (one_instance(c), c.update(console="127.0.0.1:0"))) as cluster:
            address, token_by_role = cluster.status()["console"], tokens(cluster)
            mount = cluster.directory / "new-disk"
            mount.mkdir()

            def statuses(command):
                return [http_request(address, "/v1/storage/az-a", token_by_role[role], "POST", command)[0] for role in ROLES[1:]]

            self.assertEqual(statuses({"cmd": "status"}), [403, 200, 200])
            self.assertEqual(statuses({"cmd": "replace", "mount": str(mount)}), [403, 403, 200])
            for command in ({"cmd": "disk", "action": "add", "mount": str(mount)}, {"cmd": "nodes", "nodes": []}, {"cmd": "fork"},
                            {"cmd": "checkpoint", "action": "release_log"}, {"cmd": "unknown"}, {"cmd": ["status"]}, {}):
                self.assertEqual(statuses(command), [403, 403, 403], command)
            self.assertEqual(list(mount.iterdir()), [])

    def test_the_manual_states_the_described_roles(self):
        def pattern(path):
            return re.sub(r"{\w+}|<\w+>", "*", path)

        paths = described_paths()
        described = {f"{method.upper()} {pattern(path)}": operation["x-role"]
                     for path, operations in paths.items() for method, operation in operations.items() if "x-role" in operation}
        commands = paths["/v1/storage/{az}"]["post"]["x-command-roles"]
        manual = (ROOT / "docs/internals/formats/control-api.md").read_text()
        stated = {pattern(name): role for names, role in re.findall(r"^\| (`.*?`) \| `(viewer|operator|admin)` \|", manual, re.M)
                  for name in re.findall(r"`(\w[^`]*)`", names)}
        self.assertGreater(len(stated), 50)
        self.assertLessEqual(commands.keys(), stated.keys())
        self.assertEqual(stated, {name: (described | commands).get(name) for name in stated})

    def test_cross_site_requests_have_no_effect(self):
        """Browsers add cookies and Basic credentials to cross-site requests, so neither may authenticate a request.

        No response may have a CORS header that would let another site read it.
        """
        with self.cluster(fakes=True, change=lambda c: c.update(console="127.0.0.1:0")) as cluster:
            host, admin = cluster.status()["console"].removeprefix("http://"), tokens(cluster)["admin"]

            def send(method, path, **headers):
                with contextlib.closing(http.client.HTTPConnection(host, timeout=20)) as connection:
                    connection.request(method, path, "{}", {"Origin": "http://other.example", **headers})
                    response = connection.getresponse()
                    response.read()
                    self.assertIsNone(response.headers["Access-Control-Allow-Origin"])
                    self.assertIsNone(response.headers["Set-Cookie"])
                    return response.status

            for headers in ({}, {"Cookie": f"token={admin}; Authorization=Bearer {admin}"}, {"Authorization": f"Basic {admin}"}):
                self.assertEqual(send("POST", "/v1/failover", **{"Content-Type": "text/plain", **headers}), 401)
                self.assertEqual(send("POST", f"/v1/failover?token={admin}", **headers), 401)
            self.assertNotEqual(send("OPTIONS", "/v1/failover", **{"Access-Control-Request-Headers": "authorization"}), 200)
            self.assertEqual(send("GET", "/v1/status", Authorization=f"Bearer {admin}"), 200)
            self.assertEqual(cluster.writer(), "db-1")


class Secrets(IntegrationTest):
    STATEMENTS = (
        "CREATE USER a IDENTIFIED BY 'hush-1', b IDENTIFIED WITH caching_sha2_password BY 'hush-2'",
        "ALTER USER a IDENTIFIED BY 'hush-3' RETAIN CURRENT PASSWORD",
        "SET PASSWORD FOR a = 'hush-4'",
        "PREPARE p FROM 'CREATE USER c IDENTIFIED BY ''hush-5'''", "EXECUTE p",
        "CREATE PROCEDURE d.make() BEGIN CREATE USER e IDENTIFIED BY 'hush-6'; END", "CALL d.make()",
        "CREATE EVENT d.later ON SCHEDULE AT NOW() + INTERVAL 1 HOUR DO SET PASSWORD FOR a = 'hush-7'",
        "CREATE USER a IDENTIFIED BY 'hush-8'", "CREATE USER f IDENTIFIED BY 'hush-9' nonsense",
        "CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'h', SOURCE_PASSWORD = 'hush-10'",
        "CREATE SERVER s FOREIGN DATA WRAPPER mysql OPTIONS (USER 'u', PASSWORD 'hush-11')")
    TABLES = ("SELECT argument FROM mysql.general_log", "SELECT sql_text FROM mysql.slow_log",
              "SELECT query_sample_text FROM performance_schema.events_statements_summary_by_digest")

    def test_no_log_contains_a_secret(self):
        with self.cluster(change=lambda c: c.update(master_password="hush-master", console="127.0.0.1:0")) as cluster:
            with contextlib.closing(cluster.connect(password="hush-master")) as connection, connection.cursor() as cursor:
                cursor.execute("CREATE DATABASE d")
                cursor.execute("SET GLOBAL log_output = 'FILE,TABLE', GLOBAL general_log = ON, GLOBAL slow_query_log = ON,"
                               "SESSION long_query_time = 0, GLOBAL server_audit_events = 'CONNECT,QUERY,TABLE',"
                               "GLOBAL server_audit_logging = ON")
                for statement in self.STATEMENTS:
                    with contextlib.suppress(pymysql.MySQLError):
                        cursor.execute(statement)
                cursor.execute("SELECT 'the last'")
                for table in self.TABLES:
                    cursor.execute(table)
                    rows = cursor.fetchall()
                    self.assertGreater(len(rows), 5, table)
                    self.assertNotIn("hush", str(rows))
            with self.assertRaises(pymysql.MySQLError):
                cluster.connect(password="hush-wrong")
            logs = cluster.directory / "var/log"
            for kind in ("general", "slow", "audit"):
                eventually(lambda: "the last" in (logs / f"db-1-{kind}.log").read_text(), what=f"the {kind} log")
            token = tokens(cluster)["admin"]
            address = cluster.status()["console"]
            self.assertEqual(http_request(address, "/v1/status", token)[0], 200)
            self.assertEqual(http_request(address, "/v1/status", token[:-1] + "x")[0], 401)
            cluster.rewrite(lambda c: c.update(master_password="hush-new", tags={"a": "b"}))
            applied = cluster.ctl("apply", check=False)
            outputs = {"apply": applied.stdout + applied.stderr, "events": json.dumps(cluster.api("GET", "/v1/events")[1]),
                       "load": cluster.api_text("GET", "/v1/load?by=statement")[1], **{log.name: log.read_text() for log in cluster.logs()}}
            self.assertGreater(len(outputs), 10)
            for name, text in outputs.items():
                for secret in ("hush", token[:-1]):
                    self.assertNotIn(secret, text, name)

    def test_a_user_name_cannot_add_fields_to_the_audit_log(self):
        with self.cluster() as cluster:
            cluster.query("SET GLOBAL server_audit_events = 'CONNECT', GLOBAL server_audit_logging = ON")
            with self.assertRaises(pymysql.MySQLError):
                cluster.connect(user="intruder,10.0.0.9")
            log = cluster.directory / "var/log/db-1-audit.log"
            line = eventually(lambda: next(line for line in log.read_text().splitlines() if "intruder" in line), what="the entry")
            self.assertEqual(line.split(",")[2], r"intruder\x2C10.0.0.9")
            self.assertEqual(len(line.split(",")), 10)


class Certificates(IntegrationTest):
    def test_renewed_certificates_are_served_without_dropping_connections(self):
        with self.cluster(change=lambda c: c.update(console="0.0.0.0:0")) as cluster:
            mysql, console = cluster.port(), int(cluster.status()["console"].rsplit(":", 1)[1])
            directory, pids = cluster.directory / "var/control-tls", cluster.pids()
            existing = cluster.connect(ssl={"ca": str(directory / "ca.pem")})
            ca_file = str(directory / "server-cert.pem")  # The new certificate is self-signed.
            subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "9", "-subj", "/CN=renewed",
                            "-addext", "subjectAltName=DNS:renewed,IP:127.0.0.1", "-keyout", directory / "new-key.pem",
                            "-out", directory / "new-cert.pem"], check=True, capture_output=True)
            for part in ("key", "cert"):
                os.replace(directory / f"new-{part}.pem", directory / f"server-{part}.pem")
            with contextlib.closing(cluster.connect(port=mysql, ssl={"ca": ca_file})) as fresh:  # Verifies the host name too.
                fresh.ping(reconnect=False)
            context = ssl.create_default_context(cafile=ca_file)
            with socket.create_connection(("127.0.0.1", console), 20) as plain, \
                    context.wrap_socket(plain, server_hostname="127.0.0.1") as tls:
                self.assertEqual(dict(pair[0] for pair in tls.getpeercert()["subject"])["commonName"], "renewed")
            existing.ping(reconnect=False)
            self.assertEqual(cluster.pids(), pids)
