"""Tests changes to the instances, endpoints and settings of a running cluster, without disrupting its clients."""
import concurrent.futures
import json
import os
import signal
import socket
import subprocess
import time
import unittest

from lib.cluster import alive, eventually, exported
from lib.fake_client import FakeClient
from lib.test_case import IntegrationTest, check, sanitize


def endpoint(name, kind="reader", **more):
    return {"name": name, "type": kind, "listen": "127.0.0.1:0", **more}


@check
@sanitize
class Reconfiguration(IntegrationTest):
    def test_a_reader_is_added_changed_and_removed(self):
        with self.cluster(fakes=True) as cluster:
            session = FakeClient(cluster.port("main-ro"))
            output = cluster.ctl("instance", "create", "db-4", "--az", "az-b", "--tier", "5").stdout
            self.assertIn("instance db-4 added in az-b, tier 5", output)
            eventually(lambda: "db-4" in cluster.targets("main-ro"), 10, "the new reader")
            self.assertEqual(exported(cluster)["instances"][-1], {"id": "db-4", "az": "az-b", "tier": 5})
            pid = cluster.pids()["db-4"]
            self.assertIn("no changes",
                          cluster.ctl("instance", "create", "db-4", "--az", "az-b", "--tier", "5").stdout)
            cluster.ctl("instance", "modify", "db-4", "--tier", "0")
            self.assertEqual(cluster.instance("db-4")["tier"], 0)
            cluster.ctl("instance", "delete", "db-4")
            eventually(lambda: not alive(pid), 10, "the process to exit")
            self.assertNotIn("db-4", cluster.targets("main-ro"))
            self.assertTrue(session.identify().endswith(" reader"))

    def test_rejected_changes_have_no_effect(self):
        with self.cluster(fakes=True, settings={"max_custom_endpoints": 1}) as cluster:
            cluster.ctl("endpoint", "delete", "db-1")
            before = exported(cluster)
            for arguments, expected in (
                    (("instance", "delete", "db-1"), "it is the writer"),
                    (("instance", "delete", "db-3"), "these endpoints name it: "),
                    (("instance", "create", "db-4", "--az", "az-x"), "the name of an AZ"),
                    (("endpoint", "modify", "main", "--type", "reader", "--members", "db-2"), "only for an endpoint of type custom"),
                    (("endpoint", "modify", "custom", "--role", "writer"), "expected reader or any"),
                    (("endpoint", "create", "more", "--type", "custom", "--listen", "127.0.0.1:0", "--members", "db-2"),
                     "to allow more, raise settings.max_custom_endpoints")):
                done = cluster.ctl(*arguments, check=False)
                self.assertEqual(done.returncode, 1, arguments)
                self.assertIn(expected, done.stderr)
                self.assertEqual(exported(cluster), before)
            with socket.create_server(("127.0.0.1", 0)) as taken:
                address = "127.0.0.1:%d" % taken.getsockname()[1]
                done = cluster.ctl("endpoint", "modify", "main", "--listen", address, check=False)
                self.assertIn(f"{address} is in use", done.stderr)
            self.assertEqual(exported(cluster), before)
            self.assertEqual(FakeClient(cluster.port("main")).instance, "db-1")

    def test_endpoint_changes_preserve_connections(self):
        with self.cluster(fakes=True) as cluster:
            relayed, handed_off = FakeClient(cluster.port("relay")), FakeClient(cluster.port("main"))
            port, proxy = cluster.port("main"), cluster.pids()["proxy"]
            cluster.ctl("endpoint", "create", "reports", "--type", "custom", "--listen", "127.0.0.1:0", "--members",
                        "db-2,db-3")
            self.assertIn(FakeClient(cluster.port("reports")).instance, ("db-2", "db-3"))
            cluster.ctl("endpoint", "modify", "reports", "--exclude", "db-1,db-2")
            self.assertEqual({FakeClient(cluster.port("reports")).instance for _ in range(4)}, {"db-3"})
            # Keep the port, but listen on all addresses to admit remote clients.
            cluster.ctl("endpoint", "modify", "main", "--listen", f"127.0.0.1:{port}")
            self.assertEqual(FakeClient(port).instance, "db-1")
            cluster.ctl("endpoint", "modify", "main", "--listen", f"0.0.0.0:{port}")
            self.assertEqual(FakeClient(port).instance, "db-1")
            cluster.ctl("endpoint", "delete", "relay")
            self.assertEqual(relayed.identify(), "db-1 writer")
            self.assertEqual(handed_off.identify(), "db-1 writer")
            self.assertEqual(cluster.pids()["proxy"], proxy)
            self.assertNotIn("relay", [entry["name"] for entry in cluster.status()["endpoints"]])

    def test_the_configuration_file_is_applied_on_request_and_on_sighup(self):
        with self.cluster(fakes=True) as cluster:
            cluster.rewrite(lambda c: (c["endpoints"].append(endpoint("more")), c["settings"].update(max_connections=77)))
            output = cluster.ctl("apply", "--check").stdout
            self.assertIn("would apply: endpoint more added", output)
            self.assertIn("pending: settings.max_connections", output)
            self.assertIn("nothing was changed", output)
            names = [entry["name"] for entry in cluster.status()["endpoints"]]
            self.assertNotIn("more", names)
            cluster.daemon.send_signal(signal.SIGHUP)
            eventually(lambda: FakeClient(cluster.port("more")).instance in ("db-2", "db-3"), 10, "the new endpoint")
            self.assertIn("no changes", cluster.ctl("apply").stdout)
            cluster.rewrite(lambda c: c["azs"][0].update(mounts=[str(cluster.directory / "other")]))
            self.assertIn("azs cannot be changed while the cluster is running", cluster.ctl("apply", check=False).stderr)

    def test_another_file_is_applied(self):
        with self.cluster(fakes=True) as cluster:
            text, other = cluster.config_path.read_text(), cluster.directory / "other.yaml"
            other.write_text("# ours\n" + text.replace("tier: 1", "tier: 7"))
            self.assertIn("would apply: instance db-2: tier 7", cluster.ctl("apply", str(other), "--check").stdout)
            self.assertEqual(cluster.instance("db-2")["tier"], 1)
            self.assertIn("instance db-2: tier 7", cluster.ctl("apply", str(other)).stdout)
            self.assertEqual((cluster.instance("db-2")["tier"], cluster.config_path.read_text()), (7, text))
            other.write_text(text.replace("db-1", "db-9"))
            refused = cluster.ctl("apply", str(other), check=False)
            self.assertIn("it is the writer", refused.stderr)
            other.write_text("clusters: [")
            self.assertIn("other.yaml:1: ", cluster.ctl("apply", str(other), check=False).stderr)
            self.assertIn("would undo its changes of: instances.db-2.tier", cluster.ctl("apply", check=False).stderr)

    def test_concurrent_changes_are_all_applied(self):
        with self.cluster(fakes=True) as cluster, concurrent.futures.ThreadPoolExecutor(4) as pool:
            by_api = [pool.submit(cluster.api, "PUT", "/v1/tags", {f"api-{n}": "1"}) for n in range(40)]
            for n in range(10):
                cluster.ctl("tag", "set", f"ctl-{n}=1")
            self.assertEqual({done.result()[0] for done in by_api}, {200})
            expected = {f"api-{n}" for n in range(40)} | {f"ctl-{n}" for n in range(10)}
            self.assertEqual(set(cluster.status()["tags"]), expected)
            self.assertEqual(set(exported(cluster)["tags"]), expected)

    def test_restarted_processes_ignore_unapplied_edits(self):
        with self.cluster(fakes=True) as cluster:
            pids, port, valid_text = cluster.pids(), cluster.port("db-2"), cluster.config_path.read_text()
            cluster.config_path.write_text("clusters: [")
            for name in ("db-2", "proxy"):
                os.kill(pids[name], signal.SIGKILL)
                eventually(lambda: not alive(pids[name]), 10, "the process to exit")
            self.assertEqual(FakeClient(port).instance, "db-2")
            cluster.config_path.write_text(valid_text)

    def test_a_new_sixfoldd_only_warns_of_edits_made_while_it_was_down(self):
        with self.cluster(fakes=True) as cluster:
            session, pids = FakeClient(cluster.port("main")), cluster.pids()
            cluster.kill_daemon()
            cluster.rewrite(lambda c: (c["endpoints"].append(endpoint("more")),
                                       c["instances"].append({"id": "db-4", "az": "az-a"})))
            cluster.start()
            self.assertIn("in: endpoints.more, instances.db-4. This has no effect", (cluster.directory / "sixfoldd-2.log").read_text())
            self.assertIn("instance db-4 added", cluster.ctl("apply").stdout)
            eventually(lambda: "db-4" in cluster.targets("more"), 10, "the new reader at the new endpoint")
            self.assertEqual(FakeClient(cluster.port("more")).instance[:3], "db-")
            self.assertEqual(session.identify(), "db-1 writer")
            now = cluster.pids()
            self.assertEqual({name: now[name] for name in pids}, pids)

    def test_reboot_all_restarts_instances_one_by_one(self):
        with self.cluster(fakes=True) as cluster:
            pids = cluster.pids()
            output = cluster.ctl("instance", "reboot", "--all", "--drain-timeout", "0").stdout.split("\n")
            self.assertEqual(output[2], "db-1 is ready")  # The writer was restarted last.
            self.assertNotEqual(cluster.writer(), "db-1")  # It failed over before its restart.
            now = cluster.pids()
            self.assertTrue(all(now[name] != pids[name] for name in ("db-1", "db-2", "db-3")))
            self.assertIn("no instance db-9", cluster.ctl("instance", "reboot", "db-9", check=False).stderr)

    def test_changes_through_the_api(self):
        with self.cluster(fakes=True) as cluster:
            self.assertEqual(cluster.api("POST", "/v1/instances", {"id": "db-4", "az": "az-c"}),
                             (200, {"ok": True, "changes": ["instance db-4 added in az-c, tier 1"], "pending": []}))
            self.assertEqual(cluster.api("PUT", "/v1/endpoints/custom", {"members": ["db-3", "db-4"]})[0], 200)
            eventually(lambda: set(cluster.targets("custom")) == {"db-3", "db-4"}, 10, "the new member")
            self.assertEqual(cluster.api("POST", "/v1/instances/db-2/reboot", {"drain_timeout_s": 0})[0], 200)
            status, response = cluster.api("PUT", "/v1/instances/db-9", {"tier": 2})
            self.assertEqual((status, response["ok"]), (404, False))
            self.assertEqual(cluster.api("POST", "/v1/instances", {"az": "az-c"})[0], 400)
            self.assertEqual(cluster.api("GET", "/v1/nothing")[0], 404)

    def test_commands_support_json_output(self):
        with self.cluster(fakes=True, change=lambda c: c.update(console="127.0.0.1:0")) as cluster:
            responses = {}
            for command in ("wait", "status", "event list", "log list", "log show compute-db-2.log", "apply --check",
                            "instance create db-4 --az az-b", "instance modify db-4 --tier 3", "endpoint modify custom --members db-2",
                            "parameter list", "tag set team=shop since=2024", "tag unset since", "copy detach 1", "copy attach 1",
                            "failover --to db-2 --drain-timeout 0", "instance reboot db-3 --drain-timeout 0", "console"):
                responses[command] = json.loads(cluster.ctl(*command.split(), "--json").stdout)
                self.assertIsInstance(responses[command], dict, command)
            self.assertEqual(responses["instance create db-4 --az az-b"]["changes"], ["instance db-4 added in az-b, tier 1"])
            self.assertEqual(responses["instance reboot db-3 --drain-timeout 0"]["instances"], ["db-3"])
            self.assertEqual(responses["failover --to db-2 --drain-timeout 0"]["writer"], "db-2")
            self.assertEqual(cluster.status()["tags"], {"team": "shop"})
            refused = cluster.ctl("endpoint", "modify", "custom", "--members", "db-9", "--json", check=False)
            self.assertEqual((refused.returncode, refused.stdout), (1, ""))
            self.assertIn("expected the id of an instance", refused.stderr)

    def test_malformed_requests_are_rejected(self):
        with self.cluster(fakes=True) as cluster:
            for path, body in (("tokens", {"role": 1}), ("tokens", {"hours": "long"}), ("apply", {"config": 7}),
                               ("apply", {"check": "yes"}), ("instances/db-2/reboot", {"drain_timeout_s": -1}),
                               ("failover", {"drain_timeout_s": "long"})):
                self.assertEqual(cluster.api("POST", f"/v1/{path}", body)[0], 400, (path, body))

    def test_limits_and_unknown_names_in_requests(self):
        with self.cluster(fakes=True) as cluster:
            for path, body, status in (("failover", {"drain_timeout_s": 601}, 400),
                                       ("instances/db-9/reboot", {"drain_timeout_s": 601}, 400),
                                       ("instances/db-9/reboot", {"drain_timeout_s": 600}, 404),
                                       ("storage/az-x", {"cmd": "detach", "copy": 1}, 404),
                                       ("storage/az-x/declare-lost", {"copies": [1, 2, 3]}, 404)):
                self.assertEqual(cluster.api("POST", f"/v1/{path}", body)[0], status, (path, body))
            self.assertEqual(cluster.api("GET", "/v1/sessions?instance=db-9")[0], 404)
            load = cluster.api("GET", "/v1/load?to=1200000&minutes=1000000")[1]
            self.assertEqual((load["from"], load["step_s"]), (1_200_000 - 7 * 86_400, 84 * 60))
            load = cluster.api("GET", "/v1/load?to=1200000&seconds=1000000&by=text")[1]
            self.assertEqual((load["from"], load["step_s"], set(load["coverage"])), (1_200_000 - 3600, 1, {"from", "to"}))
            self.assertEqual(cluster.api("GET", "/v1/load?by=text")[0], 400)


class ReconfigurationWithRealInstances(IntegrationTest):
    def test_a_new_reader_serves_queries_immediately(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE shop")
            cluster.query("CREATE TABLE shop.item (id INT PRIMARY KEY)")
            cluster.query("INSERT INTO shop.item VALUES (1), (2)")
            cluster.ctl("endpoint", "create", "new", "--type", "custom", "--listen", "127.0.0.1:0", "--exclude", "db-1,db-2,db-3")
            port, start = cluster.port("new"), time.monotonic()
            cluster.ctl("instance", "create", "db-4", "--az", "az-b")
            self.assertEqual(cluster.query("SELECT COUNT(*), @@aurora_server_id FROM shop.item", port=port), ((2, "db-4"),))
            took = time.monotonic() - start
            self.report(f"from `instance create` to the new reader's first result: {took * 1000:.0f} ms")
            self.assertLess(took, 10 * cluster.slow)
            members = cluster.query("SELECT server_id FROM information_schema.replica_host_status")
            self.assertEqual({row[0] for row in members}, {"db-1", "db-2", "db-3", "db-4"})

    def test_a_custom_reader_endpoint_excludes_the_new_writer(self):
        with self.cluster() as cluster:
            def reached_instances():
                return {cluster.query("SELECT @@aurora_server_id", port=port)[0][0] for _ in range(4)}
            cluster.ctl("endpoint", "create", "reports", "--type", "custom", "--listen", "127.0.0.1:0", "--members", "db-2,db-3",
                        "--role", "reader")
            port = cluster.port("reports")
            self.assertEqual(reached_instances(), {"db-2", "db-3"})
            cluster.ctl("failover", "--to", "db-2")
            eventually(lambda: reached_instances() == {"db-3"}, 10, "the endpoint to exclude the new writer")
            self.assertEqual(cluster.targets("reports"), ["db-3"])
            # The writer is excluded even if it is the only member, and the cluster still counts as up.
            cluster.ctl("endpoint", "modify", "reports", "--members", "db-2")
            self.assertEqual(cluster.targets("reports"), [])
            cluster.wait()
            cluster.ctl("endpoint", "modify", "reports", "--role", "any")
            self.assertEqual(reached_instances(), {"db-2"})

    def test_an_instance_moves_to_another_az(self):
        with self.cluster() as cluster:
            def az():
                instance = cluster.instance("db-2")
                return instance["az"], instance["pending_reboot"]
            output = cluster.ctl("instance", "modify", "db-2", "--az", "az-c").stdout
            self.assertIn("pending: instance db-2: az az-c, effective at its next restart", output)
            self.assertEqual(az(), ("az-b", ["az"]))
            cluster.ctl("instance", "reboot", "db-2")
            self.assertEqual(az(), ("az-c", []))
            self.assertEqual(cluster.query("SELECT @@aurora_server_id", "db-2"), (("db-2",),))

    def test_a_reboot_waits_for_open_transactions(self):
        with self.cluster() as cluster:
            client = cluster.connect("db-2")
            client.begin()
            rebooting = subprocess.Popen([cluster.programs / "sixfoldctl", "--config", cluster.config_path, "instance", "reboot", "db-2",
                                          "--drain-timeout", "60"], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
            self.assertEqual(rebooting.stderr.readline(), "db-2: rebooting; open transactions have 60 s to finish\n")
            eventually(lambda: cluster.targets("main-ro") == ["db-3"], 10, "the reader endpoint to exclude db-2")
            with client.cursor() as cursor:
                cursor.execute("SELECT @@aurora_server_id")
                self.assertEqual(cursor.fetchall(), (("db-2",),))
            client.commit()
            self.assertEqual((rebooting.communicate(timeout=60 * cluster.slow)[0], rebooting.returncode), ("db-2 is ready\n", 0))
            client.ping(reconnect=False)
            self.assertEqual(set(cluster.targets("main-ro")), {"db-2", "db-3"})


if __name__ == "__main__":
    unittest.main()
