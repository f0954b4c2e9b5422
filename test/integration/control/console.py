"""Tests the API over TCP and its tokens, the web console, the monitoring files and the database load reports."""
import datetime
import json
import os
import pathlib
import re
import shutil
import socket
import ssl
import subprocess
import tempfile
import threading
import time

from lib.backups import one_instance, snapshot_names, wait_until_backed_up
from lib.clients.blocked_sessions import BlockedSessions
from lib.clients.client_apps import APPLICATIONS, NODE_PATHS
from lib.cluster import eventually
from lib.http_client import http_request
from lib.runtime_clusters import PausedRestores, address_of, listed, query_at
from lib.test_case import IntegrationTest, browser, check


@check
class ConsoleAccess(IntegrationTest):
    def console(self, host="127.0.0.1"):
        return self.cluster(fakes=True, change=lambda c: c.update(console=f"{host}:0"))

    def token(self, cluster, role):
        return cluster.ctl("console", "--role", role).stdout.strip().split("#")[1]

    def test_token_roles_limit_operations(self):
        with self.console() as cluster:
            address = cluster.status()["console"]
            viewer, operator, admin = (self.token(cluster, role) for role in ("viewer", "operator", "admin"))
            self.assertEqual(http_request(address, "/v1/status")[0], 401)
            self.assertEqual(http_request(address, "/v1/status", viewer)[0], 200)
            for token, allowed in ((viewer, False), (operator, True)):
                status, _, text = http_request(address, "/v1/instances/db-2/reboot", token, "POST", {"drain_timeout_s": 0})
                self.assertEqual(status, 200 if allowed else 403, text)
            for token, allowed in ((operator, False), (admin, True)):
                status, _, text = http_request(address, "/v1/instances/db-2", token, "PUT", {"tier": 3})
                self.assertEqual(status, 200 if allowed else 403, text)
            self.assertNotEqual(cluster.ctl("console", "--role", "king", check=False).returncode, 0)

    def test_requests_reach_run_time_clusters_with_the_same_roles(self):
        with self.cluster(change=lambda c: (one_instance(c), c.update(console="127.0.0.1:0"))) as cluster:
            other = f"{cluster.id}-o"
            cluster.ctl("cluster", "create", other)
            address, viewer = cluster.status()["console"], self.token(cluster, "viewer")
            link, admin = cluster.ctl("--cluster", other, "console").stdout.strip().split("#")
            self.assertEqual(link, f"{address}/?cluster={other}")
            for token, expected in ((None, 401), (viewer, 403), (admin, 200)):
                self.assertEqual(http_request(address, f"/v1/tags?target_cluster={other}", token, "PUT", {"team": "shop"})[0], expected)
            for target, tags in ((other, {"team": "shop"}), (cluster.id, {})):
                status = json.loads(http_request(address, f"/v1/status?target_cluster={target}", viewer)[2])
                self.assertEqual((status["cluster"], status["tags"]), (target, tags))
            certificate = json.loads(http_request(address, f"/v1/ca_certificate?target_cluster={other}", viewer)[2])["certificate"]
            self.assertEqual(certificate, (cluster.directory / f"var/clusters/{other}/control-tls/ca.pem").read_text())
            cluster.ctl("cluster", "stop", other)
            for target, expected in ((other, 409), ("unknown", 404), ("", 404)):
                self.assertEqual(http_request(address, f"/v1/status?target_cluster={target}", admin)[0], expected, target)

    def test_a_deeply_nested_body_is_refused(self):
        with self.console() as cluster:
            address, operator = cluster.status()["console"], self.token(cluster, "operator")
            for nested in ("[" * 32_000 + "]" * 32_000, '{"":' * 12_000 + "1" + "}" * 12_000):
                body = f'{{"x": {nested}, "cmd": "status"}}'.encode()
                status, _, text = http_request(address, "/v1/storage/az-a", operator, "POST", body)
                self.assertEqual(status, 400, text)
            self.assertEqual(http_request(address, "/v1/status", operator)[0], 200)

    def test_logs_require_the_operator_role(self):
        with self.console() as cluster:
            address, viewer, operator = cluster.status()["console"], self.token(cluster, "viewer"), self.token(cluster, "operator")
            long = "".join(f"line {number}\n" for number in range(200_000))  # Larger than one API response.
            (cluster.directory / "var/log/long.log").write_text(long)
            for path in ("/v1/logs", "/v1/logs/long.log"):
                self.assertEqual(http_request(address, path, viewer)[0], 403)
            sizes = {log["name"]: log["bytes"] for log in json.loads(http_request(address, "/v1/logs", operator)[2])["logs"]}
            self.assertEqual(sizes["long.log"], len(long))
            self.assertIn("compute-db-1.log", sizes)
            status, headers, text = http_request(address, "/v1/logs/long.log?bytes=20", operator)
            self.assertEqual((status, text), (200, "line 199999\n"))
            self.assertTrue(headers["Content-Type"].startswith("text/plain"))
            for name in ("none.log", "..", "..%2f..%2fsixfold.yaml", "%2e%2e/%2e%2e/sixfold.yaml"):
                self.assertEqual(http_request(address, f"/v1/logs/{name}", operator)[0], 404, name)
            self.assertEqual(cluster.ctl("log", "show", "long.log", "--all").stdout, long)
            self.assertEqual(cluster.ctl("log", "show", "long.log", "--bytes", "20").stdout, "line 199999\n")

    def test_invalid_tokens_do_not_lock_out_valid_ones(self):
        with self.console() as cluster:
            address, good = cluster.status()["console"], self.token(cluster, "admin")
            forged = good.replace("admin", "viewer")
            statuses = [http_request(address, "/v1/status", forged)[0] for _ in range(12)]
            self.assertEqual(statuses[:10] + statuses[-1:], [401] * 10 + [429])
            self.assertEqual(http_request(address, "/v1/status", good)[0], 200)

    def test_revoked_tokens_are_refused(self):
        with self.console() as cluster:
            address = cluster.status()["console"]
            revoked, valid = self.token(cluster, "admin"), self.token(cluster, "admin")
            ids = [token["id"] for token in json.loads(cluster.ctl("token", "list", "--json").stdout)["tokens"]]
            self.assertEqual(ids, [token.split("-")[3] for token in (revoked, valid)])
            cluster.ctl("token", "delete", ids[0])
            self.assertEqual([http_request(address, "/v1/status", token)[0] for token in (revoked, valid)], [401, 200])
            self.assertNotIn(ids[0], cluster.ctl("token", "list").stdout)
            self.assertIn("no valid token", cluster.ctl("token", "delete", ids[0], check=False).stderr)
            self.assertEqual(cluster.ctl("token", "delete", check=False).returncode, 1)
            cluster.ctl("token", "delete", "--all")
            self.assertEqual([http_request(address, "/v1/status", token)[0] for token in (valid, self.token(cluster, "viewer"))], [401, 200])

    def test_the_page_is_served_and_cannot_be_framed(self):
        with self.console() as cluster:
            address = cluster.status()["console"]
            for path, kind in (("/", "text/html"), ("/console.js", "text/javascript"), ("/pages/backups.js", "text/javascript"),
                               ("/shared/api.js", "text/javascript"), ("/console.css", "text/css")):
                status, headers, text = http_request(address, path)
                self.assertEqual(status, 200)
                self.assertTrue(headers["Content-Type"].startswith(kind))
                self.assertIn("frame-ancestors 'none'", headers["Content-Security-Policy"])
                self.assertGreater(len(text), 1000)
            self.assertEqual(http_request(address, "/../sixfold.yaml")[0], 401)

    def test_a_non_loopback_address_uses_tls(self):
        with self.console("0.0.0.0") as cluster:
            address = cluster.status()["console"]
            self.assertTrue(address.startswith("https://0.0.0.0:"))
            unverified = ssl.create_default_context()
            unverified.check_hostname, unverified.verify_mode = False, ssl.CERT_NONE
            loopback = address.replace("0.0.0.0", "127.0.0.1")
            self.assertEqual(http_request(loopback, "/v1/health", self.token(cluster, "viewer"), context=unverified)[0], 200)
            with self.assertRaises((OSError, ValueError)):
                http_request(loopback.replace("https", "http"), "/")

    def test_idle_clients_do_not_block_cluster_management(self):
        with self.console() as cluster:
            host, port = cluster.status()["console"].removeprefix("http://").rsplit(":", 1)
            idle = []
            for _ in range(1500):
                client = socket.socket()
                client.settimeout(5)
                client.connect((host, int(port)))
                client.sendall(b"GET / HTTP/1.1\r\nX-Slow: ")
                idle.append(client)
            self.assertEqual(cluster.api("GET", "/v1/health")[0], 200)  # This request uses the Unix socket.
            cluster.kill("db-2")
            cluster.wait()
            for client in idle:
                client.close()


@check
class Monitoring(IntegrationTest):
    directory = pathlib.Path(__file__).resolve().parents[3] / "packaging/monitoring"

    def test_alert_rules_and_dashboard_use_existing_metrics(self):
        with self.cluster(fakes=True, settings={"os_metrics_interval_s": 1}, change=lambda c: c.update(metrics="127.0.0.1:0")) as cluster:
            address = "http://" + cluster.status()["metrics"]
            eventually(lambda: "sixfold_CPUUtilization" in http_request(address, "/metrics")[2], 20, "the first OS metrics")
            text = http_request(address, "/metrics")[2]
        exported = set(re.findall(r"^# TYPE (\w+)", text, re.M))
        for name in ("alerts.yml", "grafana.json"):
            used = set(re.findall(r"\bsixfold_\w+", (self.directory / name).read_text()))
            self.assertTrue(used)
            self.assertEqual(used - exported, set(), name)

    def test_alert_rules_pass_their_promtool_tests(self):
        if not shutil.which("promtool"):
            self.skipTest("prometheus is not installed")
        done = subprocess.run(["promtool", "test", "rules", self.directory / "alerts_test.yml"], capture_output=True, text=True,
                              timeout=60)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_dashboard_answers_the_daily_questions(self):
        if not shutil.which("promtool"):
            self.skipTest("prometheus is not installed")
        queries = {panel["title"]: panel["targets"][0]["expr"] for panel in json.loads((self.directory / "grafana.json").read_text())["panels"]}

        def case(title, series, value, labels=""):
            """Describes six hours of metrics, which two hosts report."""
            inputs = [{"series": f'sixfold_{name}{{cluster="$cluster",job="{host}",{labels}}}', "values": values}
                      for name, values in series.items() for host in "ab"]
            samples = [] if value is None else [{"labels": f"{{{labels}}}", "value": value}]
            return {"interval": "1m", "input_series": inputs,
                    "promql_expr_test": [{"expr": f"round({queries[title]})", "eval_time": "6h", "exp_samples": samples}]}
        cases = [*(case(title, {}, None) for title in queries),
                 case("Blocked sessions", {"blocked_sessions": "3+0x360"}, 3),
                 case("Who blocks whom", {"lock_wait_seconds": "9+0x360"}, 9, 'instance="db-1",session="8",blocked_by="7",lock="row"'),
                 case("Load by wait", {"DBLoad": "2+0x360"}, 2, 'wait="CPU"'),
                 case("Backup", {"backup_lag_seconds": "1+0x360"}, 0),
                 case("Backup", {"backup_lag_seconds": "0+60x360"}, 1),
                 case("Backup", {"backup_lag_seconds": "1+0x360", "backup_damaged": "1+0x360"}, 5),
                 case("Time until a disk is full", {"mount_available_bytes": "28800-60x360"}, 7200),
                 case("Time until a disk is full", {"mount_available_bytes": "100+0x239 10800-60x120"}, 3600),
                 case("Time until a disk is full", {"mount_available_bytes": "100+1x360"}, 365 * 86400)]
        with tempfile.NamedTemporaryFile("w") as file:
            json.dump({"tests": cases}, file)
            file.flush()
            done = subprocess.run(["promtool", "test", "rules", file.name], capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


class Console(IntegrationTest):
    def test_the_free_space_is_that_of_the_mounts(self):
        with self.cluster(settings={"os_metrics_interval_s": 1}, change=one_instance) as cluster:
            def is_free_space(value):
                return abs(float(value) / shutil.disk_usage(cluster.directory).free - 1) < 0.1
            for name in ("mount_available_bytes", "AuroraVolumeBytesLeftTotal"):
                eventually(lambda: is_free_space(re.search(rf"sixfold_{name}{{.*}} (.*)", cluster.api_text("GET", "/metrics")[1])[1]), what=name)
            history = eventually(lambda: cluster.api("GET", "/v1/history?metrics=AuroraVolumeBytesLeftTotal")[1]["series"], what="the history")
            self.assertTrue(is_free_space(history[0]["average"][-1]), history)

    def test_load_is_grouped_by_wait_statement_and_user(self):
        with self.cluster() as cluster:
            cluster.ctl("parameter", "set", "--instance", "db-2", "sixfold_performance_insights=OFF")
            sleepers = [threading.Thread(target=cluster.query, args=("SELECT SLEEP(8)", endpoint), kwargs={"timeout_s": 30})
                        for endpoint in ("db-2", "main")]
            for sleeper in sleepers:
                sleeper.start()

            def load(by, instance="db-1"):
                status, response = cluster.api("GET", f"/v1/load?minutes=5&by={by}&instance={instance}")
                self.assertEqual(status, 200)
                return {series["name"]: series["average"] for series in response["series"]}
            waits = eventually(lambda: load("wait"), 20, "the first samples")
            self.assertEqual(list(waits), ["synch/cond/sql/Item_func_sleep::cond"])
            self.assertEqual(load("wait", "db-2"), {})  # Performance Insights is off on db-2.
            self.assertEqual(list(load("statement")), ["SELECT `SLEEP` (?)"])
            self.assertEqual(list(load("user")), ["admin"])
            self.assertEqual(list(load("statement&user=admin&wait=synch/cond/sql/Item_func_sleep::cond")), ["SELECT `SLEEP` (?)"])
            self.assertEqual(load("statement&user=unknown"), {})
            self.assertEqual(load(f"user&to={int(time.time()) - 86400}"), {})
            self.assertIn("SELECT `SLEEP` (?)", cluster.ctl("load", "show", "--user", "admin", "--since", "5 minutes ago").stdout)
            self.assertNotIn("SLEEP", cluster.ctl("load", "show", "--statement", "SELECT `SLEEP` (?), ?").stdout)
            self.assertEqual(cluster.api("GET", "/v1/load?by=colour")[0], 400)
            for sleeper in sleepers:
                sleeper.join()


@browser
class ConsoleInBrowser(IntegrationTest):
    def setUp(self):
        chromium = shutil.which("chromium")
        home = next((path for path in NODE_PATHS if (pathlib.Path(path) / "playwright-core").exists()), None)
        if not (chromium and shutil.which("node") and home):
            self.skipTest("chromium, nodejs or npm's playwright-core is not installed")
        self.environment = {**os.environ, "NODE_PATH": str(home), "CHROMIUM": chromium}

    def run_script(self, cluster, script, *arguments):
        screenshots = os.environ.get("SIXFOLD_PICTURES", str(cluster.directory))
        done = subprocess.run(["node", APPLICATIONS / script, *arguments, screenshots], capture_output=True, text=True,
                              timeout=600, env=self.environment)
        self.assertEqual(done.stdout.strip(), "ok", done.stderr)

    def test_the_pages_of_a_cluster(self):
        with self.cluster(settings={"os_metrics_interval_s": 1}, change=lambda c: c.update(console="127.0.0.1:0")) as cluster:
            for sql in ("SELECT SLEEP(6)", "CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)"):
                cluster.query(sql)
            (cluster.directory / "var/log/markup.log").write_text("<img src=x onerror=alert(1)>\nthe second line\n")
            self.run_script(cluster, "console_app.js", cluster.ctl("console").stdout.strip(), cluster.id)

    def test_the_summary_the_sessions_and_the_query_editor(self):
        with self.cluster(change=lambda c: c.update(console="127.0.0.1:0")) as cluster, BlockedSessions(cluster) as sessions:
            holder = sessions.holding("CREATE DATABASE shop", "USE shop", "CREATE TABLE stock (id INT PRIMARY KEY, name TEXT, count INT)",
                                      "INSERT INTO stock VALUES (1, '<img src=x>', 5), (2, NULL, 7)", "BEGIN", "DELETE FROM stock WHERE id = 2")
            first = sessions.waiting("UPDATE shop.stock SET count = count + 1")
            second = sessions.waiting("SELECT * FROM shop.stock WHERE id = 1 FOR UPDATE")
            links = [cluster.ctl("console", "--role", role).stdout.strip() for role in ("admin", "viewer")]
            self.run_script(cluster, "console_diagnosis_app.js", *links, cluster.id, *map(str, (holder, first, second)))
            self.assertEqual(cluster.query("SELECT count FROM shop.stock ORDER BY id"), ((6,), (0,)))

    def test_creating_and_managing_databases(self):
        with self.cluster(change=lambda c: (one_instance(c), c.update(console="127.0.0.1:0"))) as cluster:
            links = [cluster.ctl("console", "--role", role).stdout.strip() for role in ("admin", "viewer")]
            self.run_script(cluster, "console_databases_app.js", *links, cluster.id)
            self.assertEqual(sorted(listed(cluster)), [cluster.id, f"{cluster.id}-p"])
            self.assertEqual(query_at(address_of(cluster, f"{cluster.id}-p"), "USE shop", "SELECT @@global.wait_timeout, @@long_query_time",
                                      user="shopkeeper", password="console secret"), ((600, 3),))
            self.assertNotEqual(cluster.query("SELECT @@global.wait_timeout"), ((600,),))

    def test_the_page_of_global_clusters(self):
        with self.cluster(change=lambda c: (one_instance(c), c.update(console="127.0.0.1:0"))) as cluster:
            self.run_script(cluster, "console_global_app.js", cluster.ctl("console", "--role", "admin").stdout.strip(), cluster.id)
            members = cluster.api("GET", "/v1/global_clusters/world")[1]["global_cluster"]["members"]
            self.assertEqual([(member["cluster"], member["role"]) for member in members], [(f"{cluster.id}-far", "primary")])

    def test_the_page_of_blue_green_deployments(self):
        with self.cluster(change=lambda c: (one_instance(c), c.update(console="127.0.0.1:0", parameters={"binlog_format": "ROW"}))) as cluster:
            address = address_of(cluster, cluster.id)
            self.run_script(cluster, "console_blue_green_app.js", cluster.ctl("console", "--role", "admin").stdout.strip(), cluster.id)
            self.assertEqual(address_of(cluster, f"{cluster.id}-g"), address)
            self.assertEqual(cluster.api("GET", "/v1/blue_green")[1]["deployments"], [])

    def test_the_backups_page(self):
        cluster = self.cluster(settings={"backtrack_window_s": 3600}, change=lambda c: (one_instance(c), c.update(console="127.0.0.1:0")))
        PausedRestores(cluster, only=f"{cluster.id}-x")
        with cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY) SELECT 1 AS id")
            wait_until_backed_up(cluster)
            before = str(datetime.datetime.now(datetime.timezone.utc).replace(tzinfo=None))
            cluster.query("UPDATE d.t SET id = 2")
            wait_until_backed_up(cluster)
            links = [cluster.ctl("console", "--role", role).stdout.strip() for role in ("admin", "operator", "viewer")]
            self.run_script(cluster, "console_backups_app.js", *links, cluster.id, before)

            self.assertEqual(sorted(snapshot_names(cluster)), ["final", "second"])
            self.assertEqual(sorted(listed(cluster)), [cluster.id, f"{cluster.id}-c2"])
            self.assertEqual(query_at(address_of(cluster, f"{cluster.id}-c2"), "SELECT id FROM d.t"), ((1,),))
            undo_time = cluster.api("GET", "/v1/backtracks")[1]["backtrack"]["history"][1]["undo_time"]
            self.assertEqual(cluster.query(f"SELECT id FROM d.t AS OF TIMESTAMP '{undo_time.replace('Z', '+00:00')}'"), ((1,),))
            self.assertEqual(cluster.query("SELECT id FROM d.t"), ((2,),))
            self.assertEqual(cluster.query("SELECT id FROM d.earlier"), ((1,),))
