"""Tests size classes and parameters: system variables that the configuration file sets for the cluster or for one
instance, and that can be changed while the cluster runs.
"""
import concurrent.futures
import contextlib
import json
import subprocess
import unittest

import pymysql
import yaml

from lib.cluster import eventually, exported
from lib.test_case import IntegrationTest, check


def parameters(**by_scope):
    """Returns a `change` function for Cluster that sets parameters.

    The keyword `all` gives the cluster's parameters; `db_1`, `db_2` and `db_3` give those of each instance.
    """
    def change(cluster):
        cluster["parameters"] = by_scope.get("all", {})
        for instance in cluster["instances"]:
            instance["parameters"] = by_scope.get(instance["id"].replace("-", "_"), {})
    return change


class Parameters(IntegrationTest):
    def global_values(self, cluster, name):
        """Returns the global value of a system variable on db-1, db-2 and db-3."""
        return [cluster.query(f"SELECT @@GLOBAL.{name}", f"db-{n}")[0][0] for n in (1, 2, 3)]

    def pending(self, cluster):
        return [entry["pending_reboot"] for entry in cluster.status()["instances"]]

    @check
    def test_dynamic_parameters_apply_immediately_and_static_ones_after_a_reboot(self):
        change = parameters(all={"long_query_time": 3, "back_log": 70}, db_2={"long_query_time": 4})
        with self.cluster(change=change) as cluster:
            self.assertEqual(self.global_values(cluster, "long_query_time"), [3, 4, 3])
            cluster.query("SET GLOBAL net_read_timeout = 31", "db-3")
            output = cluster.ctl("parameter", "set", "long_query_time=0.5", "net_write_timeout=61", "back_log=80").stdout
            self.assertIn("parameter long_query_time: 0.5\n", output)
            self.assertIn("pending: parameter back_log: 80", output)
            self.assertEqual(self.global_values(cluster, "long_query_time"), [0.5, 4, 0.5])
            self.assertEqual(self.global_values(cluster, "net_write_timeout"), [61, 61, 61])
            self.assertEqual(self.global_values(cluster, "net_read_timeout"), [30, 30, 31])  # SET GLOBAL is preserved.
            self.assertIn("long_query_time: 0.5", cluster.ctl("config", "export").stdout)
            # A static parameter stays pending until its instance restarts, even across a restart of sixfoldd.
            self.assertEqual(self.global_values(cluster, "back_log"), [70, 70, 70])
            self.assertEqual(self.pending(cluster), [["back_log"]] * 3)
            self.assertIn(f"db-2: changes pending a restart ({cluster.hint('instance reboot db-2')}): back_log", cluster.ctl("status").stdout)
            cluster.kill_daemon()
            cluster.start()
            eventually(lambda: self.pending(cluster) == [["back_log"]] * 3, 10, "the new sixfoldd to report the pending changes")
            cluster.ctl("instance", "reboot", "db-2", "--drain-timeout", "0")
            self.assertEqual(self.global_values(cluster, "back_log"), [70, 80, 70])
            self.assertEqual(self.pending(cluster), [["back_log"], [], ["back_log"]])

    def test_set_persist_takes_precedence_and_unset_restores_the_default(self):
        with self.cluster(change=parameters(all={"long_query_time": 3, "wait_timeout": 60})) as cluster:
            cluster.query("SET PERSIST long_query_time = 2")
            cluster.ctl("parameter", "set", "long_query_time=5")
            self.assertEqual(self.global_values(cluster, "long_query_time"), [2, 5, 5])
            cluster.ctl("instance", "reboot", "db-3", "--drain-timeout", "0")
            self.assertEqual(self.global_values(cluster, "long_query_time"), [2, 5, 2])
            cluster.ctl("parameter", "set", "--instance", "db-2", "wait_timeout=61")
            self.assertEqual(self.global_values(cluster, "wait_timeout"), [60, 61, 60])
            cluster.ctl("parameter", "unset", "wait_timeout")
            self.assertEqual(self.global_values(cluster, "wait_timeout"), [28800, 61, 28800])
            rows = {row["name"]: row for row in
                    json.loads(cluster.ctl("parameter", "list", "--instance", "db-2", "--json").stdout)}
            self.assertEqual([rows[name]["source"] for name in ("long_query_time", "wait_timeout", "sort_buffer_size")],
                             ["cluster", "instance", "default"])
            self.assertFalse(rows["back_log"]["dynamic"])
            self.assertNotIn("server_id", rows)
            shown = cluster.ctl("parameter", "list", "--instance", "db-3").stdout
            self.assertRegex(shown, r"long_query_time +2.000000 +persisted\n")
            self.assertNotIn("sort_buffer_size", shown)
            self.assertRegex(cluster.ctl("parameter", "list").stdout, r"long_query_time +5\n")

    def test_invalid_parameters_change_nothing(self):
        with self.cluster(change=parameters(all={"long_query_time": 3})) as cluster:
            before = exported(cluster)
            for assignment, expected in (
                    ("long_qurey_time=1", "long_qurey_time: there is no system variable of that name. Did you mean long_query_time?"),
                    ("long_query_time=soon", 'long_query_time: expected a number from 0 to 31536000, found "soon"'),
                    ("server_id=7", "server_id cannot be set: instances are identified by their instance ID"),
                    ("read_only=ON", "read_only cannot be set: the cluster chooses the writer"),
                    ("long_query_time", "expected NAME=VALUE")):
                done = cluster.ctl("parameter", "set", "wait_timeout=60", assignment, check=False)
                self.assertEqual(done.returncode, 1, assignment)
                self.assertIn(expected, done.stderr)
            for path, body, status in (("parameters", {"port": 1}, 400), ("parameters", {"wait_timeout": [60]}, 400),
                                       ("parameters", {"wait_timeout": {}}, 400), ("tags", {"team": ["a"]}, 400),
                                       ("instances/db-1/parameters", {"wait_timeout": 0}, 400),
                                       ("instances/db-9/parameters", {"wait_timeout": 60}, 404)):
                self.assertEqual(cluster.api("PUT", f"/v1/{path}", body)[0], status, (path, body))
            self.assertEqual(cluster.api("GET", "/v1/instances/db-9/parameters")[0], 404)
            self.assertEqual(cluster.api("POST", "/v1/instances",
                                         {"id": "db-4", "az": "az-a", "parameters": {"wait_timeout": 0}})[0], 400)
            self.assertEqual(exported(cluster), before)
            self.assertEqual(self.global_values(cluster, "wait_timeout"), [28800] * 3)
            # An invalid manual edit is rejected too, and the applied configuration stays in effect.
            cluster.rewrite(lambda c: c["parameters"].update(wait_timeout=-1))
            self.assertIn("parameter wait_timeout: expected a whole number", cluster.ctl("apply", check=False).stderr)
            cluster.ctl("instance", "reboot", "db-3", "--drain-timeout", "0")
            self.assertEqual(self.global_values(cluster, "wait_timeout"), [28800] * 3)

    def test_a_cluster_with_a_misspelt_parameter_does_not_start(self):
        cluster = self.cluster(change=parameters(db_1={"long_qurey_time": 1}))
        try:
            done = subprocess.run([cluster.programs / "sixfoldd", "--config", cluster.config_path], cwd=cluster.directory,
                                  capture_output=True, text=True, timeout=60 * cluster.slow)
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertIn("db-1: parameter long_qurey_time: there is no system variable of that name", done.stderr)
        finally:
            cluster.clean_up()

    def test_the_api_sets_parameters_and_tags_and_serves_its_specification(self):
        with self.cluster() as cluster:
            status, response = cluster.api("PUT", "/v1/parameters", {"slow_query_log": True, "long_query_time": 0.5})
            self.assertEqual((status, response["pending"]), (200, []), response)
            self.assertEqual(self.global_values(cluster, "slow_query_log"), [1, 1, 1])
            self.assertEqual(cluster.api("GET", "/v1/parameters")[1]["parameters"],
                             {"slow_query_log": "true", "long_query_time": "0.5"})
            cluster.api("PUT", "/v1/parameters", {"slow_query_log": None})
            self.assertEqual(self.global_values(cluster, "slow_query_log"), [0, 0, 0])
            self.assertEqual(cluster.api("PUT", "/v1/tags", {"team": "shop", "since": 2024})[0], 200)
            self.assertEqual(cluster.api("PUT", "/v1/instances/db-2", {"tags": {"use": "Berichte für alle"}})[0], 200)
            self.assertEqual(cluster.api("PUT", "/v1/endpoints/main", {"tags": {"a": "b"}})[0], 200)
            seen = cluster.status()
            self.assertEqual(seen["tags"], {"team": "shop", "since": "2024"})
            self.assertEqual([entry["tags"] for entry in seen["instances"]], [{}, {"use": "Berichte für alle"}, {}])
            self.assertEqual(seen["endpoints"][0]["tags"], {"a": "b"})
            status, text = cluster.api_text("GET", "/v1/openapi")
            self.assertEqual((status, yaml.safe_load(text)["info"]["title"]), (200, "Sixfold"))

    def test_concurrent_changes_are_all_applied(self):
        names = ["wait_timeout", "net_read_timeout", "net_write_timeout", "connect_timeout", "lock_wait_timeout",
                 "interactive_timeout"]
        with self.cluster() as cluster:
            with concurrent.futures.ThreadPoolExecutor(len(names)) as pool:
                responses = list(pool.map(lambda name: cluster.api("PUT", "/v1/parameters", {name: 77}), names))
            self.assertEqual([status for status, _ in responses], [200] * len(names), responses)
            self.assertEqual(cluster.api("GET", "/v1/parameters")[1]["parameters"], dict.fromkeys(names, "77"))
            for name in names:
                self.assertEqual(self.global_values(cluster, name), [77, 77, 77], name)
            with concurrent.futures.ThreadPoolExecutor(len(names)) as pool:
                list(pool.map(lambda name: cluster.ctl("parameter", "set", f"{name}=78"), names))
            self.assertEqual(cluster.api("GET", "/v1/parameters")[1]["parameters"], dict.fromkeys(names, "78"))

    @check
    def test_invalid_utf8_does_not_crash_sixfoldd(self):
        with self.cluster(fakes=True) as cluster:
            text = cluster.config_path.read_bytes()
            cluster.config_path.write_bytes(text.replace(b"    tier: 0", b"    tier: 0\n    tags: {use: B\xfccher}", 1))
            self.assertIn("instance db-1: tags changed", cluster.ctl("apply").stdout)
            self.assertEqual(cluster.instance("db-1")["tags"], {"use": "B\ufffdcher"})
            status, response = cluster.api("PUT", "/v1/instances/db-2", {"tags": {"use": ["B\u00fccher"]}})
            self.assertEqual(status, 400, response)


class SizeClasses(IntegrationTest):
    def limits(self, cluster):
        return [cluster.query("SELECT @@max_connections", f"db-{n}")[0][0] for n in (1, 2, 3)]

    def test_a_class_takes_effect_without_a_restart(self):
        with self.cluster(change=lambda c: c["instances"][2].update({"class": "db.t.medium"})) as cluster:
            self.assertEqual(self.limits(cluster), [2000, 2000, 90])
            output = cluster.ctl("instance", "modify", "db-2", "--class", "db.t.small").stdout
            self.assertIn("instance db-2: class db.t.small", output)
            self.assertNotIn("pending", output)
            self.assertEqual(self.limits(cluster), [2000, 45, 90])
            self.assertEqual((cluster.instance("db-2")["pending_reboot"], cluster.instance("db-2")["restarts"]), ([], 0))
            cluster.ctl("instance", "modify", "db-2", "--class", "none")
            self.assertEqual(self.limits(cluster), [2000, 2000, 90])
            self.assertEqual(cluster.instance("db-2")["class"], "")
            self.assertIn("a class from db.t3.small", cluster.ctl("instance", "modify", "db-2", "--class", "db.x", check=False).stderr)

    def test_memory_bytes_bounds_a_statement(self):
        numbers = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 40000) "
        long = "CONCAT(i, REPEAT('x', 2000))"
        heavy = numbers + f"SELECT COUNT(DISTINCT {long}) FROM n"
        windows = numbers + (f"SELECT MAX(r), MIN(c), COUNT(l) FROM (SELECT ROW_NUMBER() OVER (ORDER BY {long}) r, COUNT(*) OVER () c, "
                             f"LENGTH(LAG({long}, 30000) OVER (PARTITION BY i > 0 ORDER BY i)) l FROM n) w")
        change = parameters(all={"cte_max_recursion_depth": 50000})
        with self.cluster(change=change) as large:
            self.assertEqual(large.query(heavy, timeout_s=60)[0][0], 40000)
        with self.cluster(settings={"memory_bytes": 128 << 20}, change=change) as small:
            with self.assertRaisesRegex(Exception, "1041"):
                small.query(heavy, timeout_s=60)
            self.assertEqual(small.query(numbers + "SELECT COUNT(*) FROM n")[0][0], 40000)
            self.assertEqual(small.query(windows, timeout_s=120), ((40000, 40000, 10000),))

    def test_user_variables_cannot_exhaust_memory(self):
        """One session's user variables may use as much memory as one statement; all sessions, three times that."""
        with self.cluster(settings={"memory_bytes": 64 << 20}) as cluster, contextlib.ExitStack() as stack:
            def fill(session):
                """Sets variables of 1 MiB each until memory runs out, and returns how many were set."""
                for number in range(100):
                    try:
                        session.execute(f"SET @v{number} = REPEAT('x', {1 << 20})")
                    except pymysql.MySQLError as full:
                        self.assertEqual(full.args[0], 1041)
                        return number
                return None

            sessions = [stack.enter_context(contextlib.closing(cluster.connect())).cursor() for _ in range(6)]
            stored_mib = [fill(session) for session in sessions]
            self.assertEqual(stored_mib[0], 14)  # The limit is 16 MiB, but the statement also holds a copy of its value.
            self.assertLessEqual(sum(stored_mib), 48 + len(sessions))
            sessions[0].execute("SELECT LENGTH(@v0), @v99")
            self.assertEqual(sessions[0].fetchone(), (1 << 20, None))
            for number in range(15):
                sessions[0].execute(f"SET @v{number} = NULL")
            self.assertGreaterEqual(fill(sessions[-1]), 10)


if __name__ == "__main__":
    unittest.main()
