"""Tests the overrides of new clusters, the description and modification of clusters, and clusters without instances."""
import concurrent.futures
import json

import pymysql

from lib.cluster import Cluster, eventually
from lib.runtime_clusters import ClusterApi, ctl_json, processes_of, query_at
from lib.test_case import IntegrationTest

OWNER = {"master_user": "boss", "master_password": "first: #1", "database_name": "app"}
LOGIN = {"user": "boss", "password": "first: #1"}


def one_tagged_instance(cluster):
    del cluster["instances"][1:]
    del cluster["endpoints"][2:]
    cluster.update(tags={"of": "owner"}, parameters={"wait_timeout": 77})


def at_once(*functions):
    with concurrent.futures.ThreadPoolExecutor(len(functions)) as pool:
        return [future.result() for future in [pool.submit(function) for function in functions]]


class ClusterConfiguration(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        cls.owner = cls.enterClassContext(Cluster(cls.build, change=one_tagged_instance))
        cls.api = ClusterApi(cls.owner)

    def tearDown(self):
        self.api.delete_all()

    def assertRefused(self, status, text, *request, **options):
        actual, response = self.api.request(*request, **options)
        self.assertEqual(actual, status, response)
        self.assertIn(text, response["error"])

    def test_overrides_replace_what_the_source_has(self):
        config = {**OWNER, "instances": [{"id": "a", "endpoint": True, "tags": {"k": "null"}}], "parameters": {"max_allowed_packet": 1 << 20},
                  "tags": {"team": "a: b"}, "annotations": {"note": ""}, "data_api": True, "maintenance_window": "sun:03:00-sun:04:00",
                  "backup": {"retention_days": 3}, "settings": {"backtrack_window_s": 60}, "allow": ["127.0.0.0/8"], "port": 3391}
        new = self.owner.id + "-new"
        operation = self.api.call("POST", "/v1/clusters", {"id": new, "inherit": "storage", "config": config})["operation"]
        self.assertEqual(self.api.describe(new)["config"]["tags"], {"team": "a: b"}, "it is described from the start")
        self.owner.ctl("operation", "wait", operation["id"])

        cluster = self.api.describe(new)
        self.assertEqual(self.api.query(new, "USE app", "SELECT @@max_allowed_packet, @@wait_timeout", **LOGIN), ((1 << 20, 28800),))
        self.assertEqual([(entry["type"], entry["port"], entry["allow"]) for entry in cluster["endpoints"]],
                         [(kind, 3391, ["127.0.0.0/8"]) for kind in ("cluster", "reader", "instance")])
        self.assertEqual([(entry["role"], entry["status"], entry["tags"]) for entry in cluster["instances"]], [("writer", "available", {"k": "null"})])
        for key in ("master_user", "database_name", "tags", "annotations", "data_api", "maintenance_window"):
            self.assertEqual(cluster["config"][key], config[key])
        self.assertEqual((cluster["config"]["backup"]["retention_days"], cluster["config"]["settings"]["backtrack_window_s"]), (3, 60))
        eventually(lambda: all(self.api.describe(new)[key] for key in ("earliest_backtrack_us", "latest_restorable_us")))
        for path in ("/v1/clusters", "/v1/operations"):
            self.assertNotIn(OWNER["master_password"], json.dumps(self.api.call("GET", path)))
        self.assertEqual(list(self.owner.directory.glob("var/control/master_password*")), [])

    def test_invalid_overrides_create_nothing(self):
        new = self.owner.id + "-never"
        for config, text in (({"data_dir": "/tmp"}, "data_dir"), ({"database_name": "mysql"}, "database_name"), ({"port": 0}, "port"),
                             ({"master_password": ""}, "master_password"), ({"serverless": {"min_acu": 0.7}}, "min_acu"),
                             ({"instances": [{"id": "a", "az": "moon"}]}, "az"), ({"instances": [3]}, "instances"), ({"allow": ["x"]}, "allow"),
                             ({"parameters": {"no_such_variable": 1}}, "no_such_variable"), ({"backup": {"url": "/tmp"}}, "url"), ([], "mapping")):
            self.assertRefused(400, text, "POST", "/v1/clusters", {"id": new, "config": config})
        self.assertRefused(400, "keeps the accounts", "POST", "/v1/clones", {"id": new, "config": {"master_user": "other"}})
        self.assertRefused(404, "does not exist", "GET", f"/v1/clusters/{new}")

    def test_modification_is_atomic_whether_running_or_stopped(self):
        new = self.api.create("changed", {"instances": [{"id": "a"}], "tags": {"old": "1", "kept": "2"}})
        path = f"/v1/clusters/{new}"
        for state, password, days in (("available", "second", 2), ("stopped", "third", 3)):
            before = self.api.describe(new)
            bad = {"tags": {"lost": "1"}, "master_password": "lost", "parameters": {"no_such_variable": 1}}
            self.assertRefused(400, "no_such_variable", "PUT", path, {"deletion_protection": True, "config": bad})
            self.assertEqual([self.api.describe(new)[key] for key in ("config", "deletion_protection")], [before["config"], False])
            patch = {"tags": {"old": None, "state": state}, "master_password": password, "parameters": {"wait_timeout": days}, "port": 3390 + days,
                     "backup": {"retention_days": days}, "instances": {"a": {"tier": days, "annotations": {"k": state}}}}
            after = self.api.call("PUT", path, {"config": patch})["cluster"]
            self.assertEqual((after["state"], after["config"]["tags"], after["port"], after["instances"][0]["tier"], after["resource_id"]),
                             (state, {"kept": "2", "state": state}, 3390 + days, days, before["resource_id"]))
            if state == "stopped":
                self.assertEqual((after["pending_master_password"], after["instances"][0]["status"]), (True, "stopped"))
                self.api.run("POST", path + "/start")
                eventually(lambda: not self.api.describe(new)["pending_master_password"])
            self.assertEqual(self.api.query(new, "SELECT @@global.wait_timeout", password=password), ((days,),))
            self.api.run("POST", path + "/stop")
        self.assertRefused(400, "master_user", "PUT", path, {"config": {"master_user": "other"}})

    def test_cluster_of_the_file_is_described_and_modified(self):
        cluster = self.api.call("PUT", f"/v1/clusters/{self.owner.id}", {"config": {"annotations": {"a": "b"}}})["cluster"]
        self.assertEqual((cluster["origin"], cluster["port"], cluster["writer"], cluster["config"]["annotations"]),
                         ("file", self.owner.port(), "db-1", {"a": "b"}))
        self.assertLessEqual(cluster["created_us"], cluster["instances"][0]["created_us"])

    def test_cluster_without_instances_is_copied_with_its_account(self):
        empty = self.api.create("empty", OWNER)
        self.assertEqual([self.api.describe(empty)[key] for key in ("state", "instances", "problem")], ["available", [], ""])
        self.assertIn("has no instances", self.api.request("GET", "/v1/health", at=empty)[1]["reasons"][0])
        self.assertEqual(self.api.request("GET", "/v1/sessions", at=empty)[0], 503)
        self.api.run("POST", f"/v1/clusters/{empty}/stop")
        self.api.run("POST", f"/v1/clusters/{empty}/start")
        clone = self.api.create("clone", path="/v1/clones", source=empty)
        self.assertEqual({self.api.describe(each)["clone_group"] for each in (empty, clone)}, {self.api.describe(empty)["volume"]})
        self.api.delete(empty)
        second = self.api.create("second", path="/v1/clones", source=clone)
        self.api.delete(clone)
        self.api.delete(second, final_snapshot="of-clone")
        restored = self.api.create("restored", path="/v1/restore", snapshot="of-clone")
        self.api.run("POST", "/v1/snapshots", {"name": "of-restored"}, at=restored)
        latest = self.api.create("latest", {"instances": [{"id": "a"}]}, path="/v1/restore", source=restored, latest=True)
        self.assertEqual(self.api.query(latest, "USE app", "SELECT 1", **LOGIN), ((1,),))

        self.assertEqual([self.api.describe(restored)["config"][key] for key in ("master_user", "database_name")], ["boss", "app"])
        self.assertTrue(self.api.call("PUT", "/v1/master_password", {"password": "second"}, at=restored)["pending"])
        self.api.add_instance(restored, "a")
        self.assertEqual(self.api.query(restored, "SELECT 1", user="boss", password="second"), ((1,),))
        with self.assertRaises(pymysql.OperationalError):
            self.api.query(restored, "SELECT 1", **LOGIN)

    def test_instances_come_and_go(self):
        new = self.api.create("x" * (62 - len(self.owner.id)))
        names = [letter * 63 for letter in "abc"]

        def remove(name):
            return self.api.call("DELETE", f"/v1/instances/{name}?cascade=true", at=new)

        at_once(lambda: self.api.add_instance(new, names[0]), lambda: self.api.add_instance(new, names[1]))
        self.api.add_instance(new, names[2])
        self.api.query(new, "CREATE DATABASE kept")
        writer = self.api.describe(new)["writer"]
        self.api.call("POST", "/v1/endpoints", {"name": "reports", "type": "custom", "members": [writer, names[2]]}, at=new)
        cluster = self.api.describe(new)
        self.assertEqual((len({entry["host"] for entry in cluster["endpoints"]}), len({entry["port"] for entry in cluster["endpoints"]})), (6, 1))
        self.assertEqual(len({entry["az"] for entry in cluster["instances"]}), 3)
        for instance in cluster["instances"]:
            self.assertEqual(query_at((instance["address"].split(":")[0], cluster["port"]), "SELECT @@aurora_server_id"), ((instance["id"],),))

        remove(writer)
        names.remove(writer)
        cluster = self.api.describe(new)
        self.assertIn(cluster["writer"], names)
        self.assertEqual((len(cluster["endpoints"]), cluster["endpoints"][-1]["members"]), (5, [names[1]]))
        at_once(lambda: remove(names[0]), lambda: remove(names[1]))
        self.assertEqual([entry["type"] for entry in self.api.describe(new)["endpoints"]], ["cluster", "reader", "custom"])
        self.assertFalse([pid for pid in processes_of(new) if "--instance" in open(f"/proc/{pid}/cmdline").read()])
        self.api.add_instance(new, names[0])
        self.assertEqual(self.api.query(new, "SHOW DATABASES LIKE 'kept'"), (("kept",),))

    def test_address_of_a_stopped_cluster_is_not_assigned_by_another_sixfoldd(self):
        def small_pool(cluster):
            one_tagged_instance(cluster)
            cluster["runtime_clusters"] = {"address_pool": "127.7.0.0/30", "port": self.owner.port()}

        with self.cluster(change=small_pool) as first, self.cluster(change=small_pool) as second:
            stopped = ClusterApi(first).create("stopped")
            first.ctl("cluster", "stop", stopped)
            other = ClusterApi(second).create("other")
            self.assertNotEqual(ClusterApi(first).describe(stopped)["port"], ClusterApi(second).describe(other)["port"])

    def test_options_of_sixfoldctl(self):
        new = self.owner.id + "-cli"
        password = self.owner.directory / "password"
        password.write_text(OWNER["master_password"] + "\n")
        self.owner.ctl("cluster", "create", new, "--minimal", "--master-user", "boss", "--master-password-file", str(password), "--database", "app",
                       "--instances", "1", "--tag", "a=1", "--tag", "b=2", "--parameter", "wait_timeout=5", "--backtrack-window", "30")
        self.assertEqual(self.api.query(new, "USE app", "SELECT @@global.wait_timeout", **LOGIN), ((5,),))
        config = ctl_json(self.owner, "cluster", "modify", new, "--remove-tag", "a", "--retention", "9", "--data-api")["cluster"]["config"]
        self.assertEqual((config["tags"], config["backup"]["retention_days"], config["data_api"]), ({"b": "2"}, 9, True))
