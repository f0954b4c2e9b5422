"""Tests the commands of sixfoldctl that list and show resources, open a client and follow logs."""
import json
import os
import re
import shutil
import subprocess
import time

from lib.cluster import Cluster, eventually
from lib.runtime_clusters import ctl_json
from lib.test_case import IntegrationTest

PASSWORD = "a \"b\" \\n # 'c'"  # It has every character that is special in an option file.


class CommandLine(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        cls.shared = Cluster(cls.build, settings={"backtrack_window_s": 600},
                             change=lambda c: c.update(console="127.0.0.1:0", tags={"team": "shop"}))
        cls.enterClassContext(cls.shared)

    def error(self, *arguments):
        done = self.shared.ctl(*arguments, check=False)
        self.assertEqual((done.returncode, done.stdout), (1, ""), arguments)
        return done.stderr

    def test_each_resource_can_be_listed_and_shown(self):
        cluster = self.shared
        cluster.ctl("console")
        cluster.ctl("snapshot", "create", "first")
        with cluster.connect():
            for noun, member, key in (("cluster", "clusters", "id"), ("instance", "instances", "id"), ("endpoint", "endpoints", "name"),
                                      ("copy", "copies", "id"), ("disk", "disks", "path"), ("token", "tokens", "id"),
                                      ("snapshot", "snapshots", "name"), ("operation", "operations", "id"), ("session", "sessions", "id")):
                with self.subTest(noun):
                    first = ctl_json(cluster, noun, "list")[member][-1]
                    name = str(first[key])
                    self.assertIn(name, cluster.ctl(noun, "list").stdout)
                    shown = ctl_json(cluster, noun, "show", name)
                    self.assertEqual((shown[key], shown.keys()), (first[key], first.keys()))
                    self.assertRegex(cluster.ctl(noun, "show", name).stdout, rf"(?m)^{key}: +{name}$")
                    self.assertIn("99999", self.error(noun, "show", "99999"))
        self.assertEqual(ctl_json(cluster, "tag", "list")["tags"], {"team": "shop"})
        self.assertEqual(ctl_json(cluster, "tag", "show", "team"), {"name": "team", "value": "shop"})
        self.assertEqual(ctl_json(cluster, "backtrack", "list")["backtrack"]["history"], [])
        self.assertIn("backtrack op-1 does not exist", self.error("backtrack", "show", "op-1"))

    def test_parameters_in_effect_default_to_the_writer(self):
        self.shared.ctl("parameter", "set", "long_query_time=2")
        self.assertEqual(float(ctl_json(self.shared, "parameter", "show", "long_query_time")["value"]), 2)
        self.assertNotIn("wait_timeout", self.shared.ctl("parameter", "list").stdout)
        self.assertIn("wait_timeout", self.shared.ctl("parameter", "list", "--all").stdout)

    def test_an_endpoint_is_created_modified_and_deleted(self):
        cluster = self.shared
        cluster.ctl("endpoint", "create", "extra", "--type", "reader", "--listen", "127.0.0.1:0")
        cluster.ctl("endpoint", "modify", "extra", "--type", "cluster")
        self.assertEqual(ctl_json(cluster, "endpoint", "show", "extra")["type"], "cluster")
        cluster.ctl("endpoint", "delete", "extra")
        self.assertIn("endpoint extra does not exist", self.error("endpoint", "delete", "extra"))

    def test_sizes_and_durations_take_units(self):
        cluster = self.shared
        cluster.rewrite(lambda c: c["settings"].update(max_replica_lag_ms="1m 5s", backtrack_bytes_max="2GiB"))
        cluster.ctl("apply")
        self.addCleanup(cluster.ctl, "tag", "unset", "lifetime_s")
        cluster.ctl("cluster", "modify", cluster.id, "--retention", "48h", "--tag", "lifetime_s=5m")
        config = ctl_json(cluster, "cluster", "show", cluster.id)["config"]
        self.assertEqual((config["settings"]["max_replica_lag_ms"], config["settings"]["backtrack_bytes_max"]), (65_000, 2 << 30))
        self.assertEqual((config["backup"]["retention_days"], config["tags"]["lifetime_s"]), (2, "5m"))
        self.assertNotIn("settings", cluster.ctl("config", "diff").stdout)
        self.assertAlmostEqual(ctl_json(cluster, "token", "create", "--valid-for", "30d")["until"], time.time() + 30 * 86400, delta=600)
        self.assertIn("660 not in range", self.error("failover", "--drain-timeout", "11m"))

    def test_periods_can_be_relative(self):
        def events(*period):
            return ctl_json(self.shared, "event", "list", *period)["events"]
        eventually(lambda: events("--since", "1 hour ago"), what="an event")
        self.assertEqual(events("--until", "1 hour ago") + events("--since", "2200-01-01"), [])
        self.assertIn("over 90 minutes", self.shared.ctl("load", "show", "--since", "2h ago", "--until", "30m ago").stdout)

    def test_printed_commands_can_be_pasted(self):
        def pasted(text):
            command = re.search("`(.*?)`", text)[1]
            return subprocess.run(command, shell=True, cwd="/", capture_output=True, text=True, timeout=60, check=True).stdout
        cluster = self.shared
        message = self.error("--cluster", cluster.id, "instance", "show", "db-99")
        self.assertIn(f"--cluster {cluster.id} instance list", message)
        self.assertIn("db-3", pasted(message))
        banner = eventually(lambda: re.search(".*prints a login link", (cluster.directory / "sixfoldd-1.log").read_text()), what="the endpoints")
        self.assertRegex(pasted(banner[0]), "^http://.*#")
        self.assertIn("db-3", pasted(f"`SIXFOLD_CONFIG={cluster.config_path} {cluster.programs}/sixfoldctl instance list`"))

    def test_mistyped_names_get_suggestions(self):
        self.shared.ctl("snapshot", "create", "nightly")
        self.shared.allow_error("snapshot nigtly does not exist")
        for line, name in (("failover --to db2", "db-2"), ("instance reboot db3", "db-3"), ("sql --instance db1", "db-1"),
                           ("log show compute-db1", "compute-db-1"), ("snapshot show nigtly", "nightly"), ("snapshot delete nigtly", "nightly"),
                           ("sql --endpoint mian", "main"), (f"--cluster {self.shared.id}x status", self.shared.id)):
            self.assertIn(f"Did you mean {name}?", self.error(*line.split()))

    def test_errors_are_explained(self):
        self.assertIn("Did you mean max_connections?", self.error("parameter", "show", "max_conections"))
        self.assertIn("instance db-99 does not exist", self.error("instance", "delete", "db-99"))
        self.assertIn("(az-a, az-b, az-c)", self.error("instance", "create", "db-4", "--az", "az-x"))

    def test_an_instance_comes_and_goes_with_its_endpoint(self):
        cluster = self.shared
        self.assertIn("differs only in case from db-1", self.error("instance", "create", "DB-1", "--az", "az-a"))
        cluster.ctl("instance", "create", "db-5", "--az", "az-a", "--listen", "127.0.0.1:0")
        self.assertEqual(cluster.query("SELECT @@aurora_server_id", "db-5_instance", timeout_s=60), (("db-5",),))
        self.assertIn("these endpoints name it: db-5_instance", self.error("instance", "delete", "db-5"))
        cluster.ctl("instance", "delete", "db-5", "--cascade")
        self.assertNotIn("db-5", cluster.ctl("config", "export").stdout)

    def test_status_shows_internals_only_on_request(self):
        brief, verbose = self.shared.ctl("status").stdout, self.shared.ctl("status", "--verbose").stdout
        self.assertRegex(brief, "CLASS +TIER")
        for internal in ("LSN", "mysql.sock", "PID"):
            self.assertNotIn(internal, brief)
            self.assertIn(internal, verbose)

    def test_sql_connects_to_endpoints_and_instances(self):
        if not shutil.which("mysql"):
            self.skipTest("the mysql client is not installed")

        def connected(*options):
            return self.shared.ctl("sql", *options, "-e", "SELECT @@aurora_server_id, @@innodb_read_only, DATABASE()", "--", "-N").stdout.split()
        self.assertEqual(connected(), ["db-1", "0", "NULL"])
        self.assertEqual(connected("--reader", "-D", "mysql")[1:], ["1", "mysql"])
        self.assertEqual(connected("--instance", "db-3")[0], "db-3")
        self.assertEqual(connected("--endpoint", "db-2")[0], "db-2")
        self.assertIn("ERROR 1064", self.error("sql", "-e", "SELEKT", "--", "--silent").replace("\n", " "))
        self.assertIn("has no endpoint none", self.error("sql", "--endpoint", "none"))
        self.assertIn("cannot run no-such-client", self.error("sql", "--client", "no-such-client"))

    def test_sql_does_not_expose_the_password(self):
        if not shutil.which("mysql"):
            self.skipTest("the mysql client is not installed")
        cluster = self.shared
        cluster.query(f"CREATE USER other IDENTIFIED BY '{PASSWORD.replace(chr(92), chr(92) * 2).replace(chr(39), chr(39) * 2)}'")
        config = cluster.directory / "other.yaml"
        config.write_text(json.dumps({"clusters": [{**cluster.config["clusters"][0], "master_user": "other", "master_password": PASSWORD}]}))
        (cluster.directory / ".my.cnf").write_text("[mysql]\npassword=wrong\nskip-column-names\n")
        client = cluster.directory / "client"
        client.write_text('#!/bin/sh\nprintf "%s\\n" "$@" >&2\nenv >&2\nexec mysql "$@"\n')
        client.chmod(0o700)
        done = subprocess.run([cluster.programs / "sixfoldctl", "--config", config, "sql", "--client", client, "-e", "SELECT CURRENT_USER()"],
                              capture_output=True, text=True, timeout=60, env={**os.environ, "HOME": str(cluster.directory)})
        self.assertEqual(done.stdout, "other@%\n", done.stderr)
        self.assertIn("--user=other", done.stderr)
        self.assertNotIn("# 'c'", done.stderr)

    def test_a_followed_log_survives_rotation(self):
        cluster = self.shared
        log, output = cluster.directory / "var/log/rotated.log", cluster.directory / "followed"
        log.write_text("old\none\n")
        with output.open("w") as file:
            follower = subprocess.Popen([cluster.programs / "sixfoldctl", "--config", cluster.config_path, "log", "show", "rotated", "-f", "--bytes", "4"],
                                        stdout=file)
        self.addCleanup(follower.wait)
        self.addCleanup(follower.kill)

        def printed(text):
            eventually(lambda: output.read_text() == text, 30, repr(text))
        printed("one\n")
        with log.open("a") as file:
            log.rename(log.with_suffix(".1"))
            file.write("two\n")
        log.write_text("a longer line\n")
        printed("one\ntwo\na longer line\n")
        log.write_text("short\n")  # Truncates the file, as logrotate's copytruncate does.
        printed("one\ntwo\na longer line\nshort\n")


class StoppedCluster(IntegrationTest):
    def test_logs_can_be_read_without_sixfoldd(self):
        with self.cluster(fakes=True) as cluster:
            cluster.stop()
            self.assertIn("compute-db-1.log", cluster.ctl("log", "list").stdout)
            for name, file in (("db-1", "compute-db-1.log"), ("az-a", "storage-az-a.log"), ("proxy", "proxy.log")):
                self.assertEqual(ctl_json(cluster, "log", "show", name)["name"], file)
            self.assertIn("there is no log ../sixfold.yaml", cluster.ctl("log", "show", "../sixfold.yaml", check=False).stderr)
