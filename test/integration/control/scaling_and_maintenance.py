"""Tests auto scaling of readers, restarts in the maintenance window, and manually managed configuration files."""
import json
import unittest

from lib.cluster import alive, eventually, exported
from lib.fake_client import FakeClient
from lib.maintenance import current_maintenance_window, find_in_daemon_logs
from lib.test_case import IntegrationTest, check, sanitize


def scaling(**more):
    """Returns a `change` function for Cluster that enables auto scaling with a target of two connections per reader.

    The cluster starts with two readers, neither of which is in az-c.
    """
    def change(cluster):
        cluster["instances"][2]["az"] = "az-b"
        cluster["auto_scaling"] = {"min": 1, "max": 4, "metric": "connections", "target": 2, "scale_out_cooldown_s": 1,
                                   "scale_in_cooldown_s": 1, **more}
    return change


def one_reader(**more):
    """Returns a `change` function like scaling(), for a cluster that starts with one reader."""
    def change(cluster):
        scaling(**more)(cluster)
        cluster.update(instances=cluster["instances"][:2], endpoints=cluster["endpoints"][:2])
    return change


@check
@sanitize
class AutoScaling(IntegrationTest):
    def test_readers_are_added_and_removed_with_the_connection_count(self):
        with self.cluster(fakes=True, change=scaling()) as cluster:
            port, before = cluster.port("main-ro"), exported(cluster)
            sessions = [FakeClient(port) for _ in range(5)]
            eventually(lambda: "scaled-1" in cluster.targets("main-ro"), 20, "the new reader")
            added = cluster.instance("scaled-1")
            self.assertEqual((added["az"], added["tier"], added["scaled"]), ("az-c", 15, True))
            self.assertFalse(cluster.instance("db-2")["scaled"])
            self.assertIn("reader (auto scaling)", cluster.ctl("status").stdout)
            eventually(lambda: sessions.append(FakeClient(port)) or sessions[-1].instance == "scaled-1", 10, "a connection to the new reader")

            # The new reader is not exported, and applying the file does not remove it.
            self.assertEqual(exported(cluster), before)
            cluster.ctl("endpoint", "create", "more", "--type", "reader", "--listen", "127.0.0.1:0")
            self.assertIn("no changes", cluster.ctl("apply").stdout)
            self.assertIn("managed by auto scaling", cluster.ctl("instance", "delete", "scaled-1", check=False).stderr)
            self.assertNotIn("scaled", cluster.ctl("config", "export").stdout)

            # A new sixfoldd adopts the reader.
            cluster.kill_daemon()
            cluster.start()
            self.assertEqual(cluster.instance("scaled-1")["pid"], added["pid"])
            self.assertEqual(sessions[-1].identify(), "scaled-1 reader")

            # The new sixfoldd removes the reader once the clients have disconnected.
            for session in sessions:
                session.socket.shutdown(2)
            eventually(lambda: not alive(added["pid"]), 20, "the removal of the scaled reader")
            eventually(lambda: "scaled-1" not in cluster.pids(), 10, "the reader to disappear from the status")
            self.assertEqual(set(cluster.targets("main-ro")), {"db-2", "db-3"})

    def test_the_minimum_is_maintained_and_disabling_removes_scaled_readers(self):
        with self.cluster(fakes=True, change=scaling(min=2)) as cluster:
            for endpoint in ("custom", "db-3"):
                cluster.ctl("endpoint", "delete", endpoint)
            cluster.ctl("instance", "delete", "db-3")
            eventually(lambda: set(cluster.targets("main-ro")) == {"db-2", "scaled-1"}, 20, "a replacement reader")
            disabled = json.loads(cluster.ctl("scaling", "unset", "--json").stdout)
            self.assertEqual(set(disabled["changes"]), {"instance scaled-1 removed", "no auto scaling"})
            self.assertEqual(set(cluster.targets("main-ro")), {"db-2"})
            self.assertIn("auto scaling is disabled", cluster.ctl("scaling", "show").stdout)
            self.assertIn("metric: missing", cluster.ctl("scaling", "set", "--max", "3", check=False).stderr)
            cluster.ctl("scaling", "set", "--max", "3", "--metric", "connections", "--target", "50")
            self.assertEqual(json.loads(cluster.ctl("scaling", "show", "--json").stdout)["target"], 50)
            self.assertEqual(cluster.api("PUT", "/v1/auto_scaling", {"target": 0})[0], 400)
            self.assertEqual(cluster.api("PUT", "/v1/auto_scaling", {"target": 60})[0], 200)
            self.assertEqual(cluster.status()["auto_scaling"]["target"], 60)
            self.assertEqual(cluster.api("DELETE", "/v1/auto_scaling")[0], 200)
            self.assertNotIn("auto_scaling", exported(cluster))


class AutoScalingUnderLoad(IntegrationTest):
    def test_high_cpu_usage_adds_a_reader(self):
        with self.cluster(fakes=True, change=one_reader(metric="cpu", target=15, max=2)) as cluster:
            session = FakeClient(cluster.port("main-ro"))

            def compute():
                session.socket.sendall(b"compute\n")
                return session.stream.readline()
            eventually(lambda: compute() and "scaled-1" in cluster.targets("main-ro"), 40, "the new reader")

    def test_a_session_survives_the_removal_of_its_reader(self):
        with self.cluster(change=one_reader(max=2)) as cluster:
            port = cluster.port("main-ro")
            clients = [cluster.connect(port=port) for _ in range(3)]
            eventually(lambda: "scaled-1" in cluster.targets("main-ro"), 30, "the new reader")

            def instance(client):
                with client.cursor() as cursor:
                    cursor.execute("SELECT @@aurora_server_id")
                    return cursor.fetchall()[0][0]

            def connect_to_new_reader():
                clients.append(cluster.connect(port=port))
                return instance(clients[-1]) == "scaled-1"
            eventually(connect_to_new_reader, 10, "a connection to the new reader")
            client = clients.pop()
            for other in clients:
                other.close()
            eventually(lambda: "scaled-1" not in cluster.pids(), 30, "the removal of the scaled reader")
            self.assertEqual(instance(client), "db-2")


@check
class Maintenance(IntegrationTest):
    def test_pending_restarts_run_in_the_maintenance_window(self):
        with self.cluster(fakes=True) as cluster:
            pids = cluster.pids()
            cluster.rewrite(lambda c: c["settings"].update(max_connections=77))
            cluster.ctl("apply")

            def pending():
                return [entry["pending_reboot"] for entry in cluster.status()["instances"]]
            self.assertEqual(pending(), [["settings"]] * 3)
            cluster.kill_daemon()
            cluster.start()
            self.assertEqual(pending(), [["settings"]] * 3)
            self.assertEqual(find_in_daemon_logs(cluster, r"maintenance: restarting (\S+)"), [])
            window = current_maintenance_window()
            cluster.ctl("maintenance", "set", window)
            self.assertEqual(cluster.status()["maintenance_window"], window)
            eventually(lambda: pending() == [[]] * 3, 60, "the restarts")
            cluster.wait()
            self.assertEqual(find_in_daemon_logs(cluster, r"maintenance: restarting (\S+)"), ["db-2", "db-3", "db-1"])
            now = cluster.pids()
            self.assertEqual({name for name in pids if now[name] != pids[name]}, {"db-1", "db-2", "db-3"})
            cluster.ctl("maintenance", "unset")
            self.assertNotIn("maintenance_window", cluster.status())


class ParameterMaintenance(IntegrationTest):
    def test_static_parameters_take_effect_and_sessions_survive(self):
        with self.cluster(change=lambda c: c.update(maintenance_window=current_maintenance_window())) as cluster:
            clients = [cluster.connect(f"db-{n}", timeout_s=30) for n in (1, 2, 3)]
            self.assertIn("pending: parameter back_log", cluster.ctl("parameter", "set", "back_log=77").stdout)

            def values():
                return [cluster.query("SELECT @@back_log", f"db-{n}", timeout_s=30)[0][0] for n in (1, 2, 3)]
            eventually(lambda: values() == [77, 77, 77], 60, "the restarts")
            self.assertEqual(find_in_daemon_logs(cluster, r"maintenance: restarting (\S+) to apply back_log"), ["db-2", "db-3", "db-1"])
            for client in clients:
                client.ping(reconnect=False)


@check
class ManuallyManagedConfiguration(IntegrationTest):
    def test_sixfoldctl_and_the_api_do_not_change_the_cluster(self):
        with self.cluster(fakes=True, settings={"api_writes_config": False}) as cluster:
            before = exported(cluster)
            for arguments in (("instance", "create", "db-4", "--az", "az-b"), ("endpoint", "delete", "relay"),
                              ("parameter", "set", "wait_timeout=60"), ("maintenance", "set", "sun:03:00-sun:04:00")):
                done = cluster.ctl(*arguments, check=False)
                self.assertEqual(done.returncode, 1, arguments)
                self.assertIn("is managed through its file", done.stderr)
            for method, path, body in (("POST", "instances", {"id": "db-4", "az": "az-b"}), ("DELETE", "endpoints/relay", None),
                                       ("PUT", "tags", {"team": "shop"})):
                status, response = cluster.api(method, f"/v1/{path}", body)
                self.assertEqual(status, 409)
                self.assertIn("sixfoldctl apply", response["error"])
            self.assertEqual(exported(cluster), before)
            cluster.rewrite(lambda c: c["instances"].append({"id": "db-4", "az": "az-b"}))
            self.assertIn("instance db-4 added", cluster.ctl("apply").stdout)


if __name__ == "__main__":
    unittest.main()
