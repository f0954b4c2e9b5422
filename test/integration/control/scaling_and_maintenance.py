"""What a cluster does by itself: readers come and go with the load, and what waits for a restart gets it in the
maintenance window. And what it leaves to people: a YAML they keep by hand."""
import datetime
import json
import re
import unittest

from lib.cluster import alive, eventually
from lib.test_case import IntegrationTest, check, sanitize
from control.supervision import Session


def scaling(**more):
    """For Cluster(change=…): two connections a reader, and two readers to begin with, none of them in az-c."""
    def change(cluster):
        cluster["instances"][2]["az"] = "az-b"
        cluster["auto_scaling"] = {"min": 1, "max": 4, "metric": "connections", "target": 2, "scale_out_cooldown_s": 1,
                                   "scale_in_cooldown_s": 1, **more}
    return change


def one_reader(**more):
    def change(cluster):
        scaling(**more)(cluster)
        cluster.update(instances=cluster["instances"][:2], endpoints=cluster["endpoints"][:2])
    return change


def window_of_now():
    now = datetime.datetime.now(datetime.timezone.utc)
    begin, end = now - datetime.timedelta(hours=1), now + datetime.timedelta(hours=2)
    return f"{begin:%a:%H:%M}-{end:%a:%H:%M}".lower()


def told(cluster, pattern):
    """Of what the sixfoldds have logged."""
    return [found for log in sorted(cluster.directory.glob("sixfoldd-*.log")) for found in re.findall(pattern, log.read_text())]


@check
@sanitize
class AutoScaling(IntegrationTest):
    def test_readers_come_with_connections_and_go_after_them(self):
        with self.cluster(fakes=True, change=scaling()) as cluster:
            port, text = cluster.port("main-ro"), cluster.config_path.read_text()
            sessions = [Session(port) for _ in range(5)]
            eventually(lambda: "scaled-1" in cluster.targets("main-ro"), 20, "the new reader")
            made = cluster.instance("scaled-1")
            self.assertEqual((made["az"], made["tier"], made["scaled"]), ("az-c", 15, True))
            self.assertFalse(cluster.instance("db-2")["scaled"])
            self.assertIn("reader (auto scaling)", cluster.ctl("status").stdout)
            eventually(lambda: sessions.append(Session(port)) or sessions[-1].instance == "scaled-1", 10, "a client there")

            # It is not in the YAML, and stays when that is applied.
            self.assertEqual(cluster.config_path.read_text(), text)
            cluster.ctl("endpoint", "add", "more", "--type", "reader", "--listen", "127.0.0.1:0")
            self.assertIn("nothing to change", cluster.ctl("apply").stdout)
            self.assertIn("by itself", cluster.ctl("instance", "remove", "scaled-1", check=False).stderr)
            self.assertNotIn("scaled", cluster.config_path.read_text())

            # A new sixfoldd takes it over …
            cluster.kill_daemon()
            cluster.start()
            self.assertEqual(cluster.instance("scaled-1")["pid"], made["pid"])
            self.assertEqual(sessions[-1].ask(), "scaled-1 reader")

            # … and lets it go.
            for session in sessions:
                session.socket.shutdown(2)
            eventually(lambda: not alive(made["pid"]), 20, "its end")
            eventually(lambda: "scaled-1" not in cluster.pids(), 10, "a status without it")
            self.assertEqual(set(cluster.targets("main-ro")), {"db-2", "db-3"})

    def test_min_holds_when_a_reader_is_removed_and_none_is_left_without_auto_scaling(self):
        with self.cluster(fakes=True, change=scaling(min=2)) as cluster:
            for endpoint in ("custom", "db-3"):
                cluster.ctl("endpoint", "remove", endpoint)
            cluster.ctl("instance", "remove", "db-3")
            eventually(lambda: set(cluster.targets("main-ro")) == {"db-2", "scaled-1"}, 20, "another one")
            told_off = json.loads(cluster.ctl("scaling", "off", "--json").stdout)
            self.assertEqual(set(told_off["changes"]), {"instance scaled-1 removed", "no auto scaling"})
            self.assertEqual(set(cluster.targets("main-ro")), {"db-2"})
            self.assertIn("no auto scaling", cluster.ctl("scaling", "show").stdout)
            self.assertIn("metric: missing", cluster.ctl("scaling", "set", "--max", "3", check=False).stderr)
            cluster.ctl("scaling", "set", "--max", "3", "--metric", "connections", "--target", "50")
            self.assertEqual(json.loads(cluster.ctl("scaling", "show", "--json").stdout)["target"], 50)
            self.assertEqual(cluster.api("PUT", "/v1/auto_scaling", {"target": 0})[0], 400)
            self.assertEqual(cluster.api("PUT", "/v1/auto_scaling", {"target": 60})[0], 200)
            self.assertEqual(cluster.status()["auto_scaling"]["target"], 60)
            self.assertEqual(cluster.api("DELETE", "/v1/auto_scaling")[0], 200)
            self.assertNotIn("auto_scaling", cluster.config_path.read_text())


class AutoScalingByWork(IntegrationTest):
    def test_readers_come_for_processor_time(self):
        with self.cluster(fakes=True, change=one_reader(metric="cpu", target=15, max=2)) as cluster:
            session = Session(cluster.port("main-ro"))

            def compute():
                session.socket.sendall(b"compute\n")
                return session.stream.readline()
            eventually(lambda: compute() and "scaled-1" in cluster.targets("main-ro"), 40, "the new reader")

    def test_a_client_goes_on_when_its_reader_leaves(self):
        with self.cluster(change=one_reader(max=2)) as cluster:
            port = cluster.port("main-ro")
            clients = [cluster.connect(port=port) for _ in range(3)]
            eventually(lambda: "scaled-1" in cluster.targets("main-ro"), 30, "the new reader")

            def instance(client):
                with client.cursor() as cursor:
                    cursor.execute("SELECT @@aurora_server_id")
                    return cursor.fetchall()[0][0]

            def on_the_new_one():
                clients.append(cluster.connect(port=port))
                return instance(clients[-1]) == "scaled-1"
            eventually(on_the_new_one, 10, "a client there")
            client = clients.pop()
            for other in clients:
                other.close()
            eventually(lambda: "scaled-1" not in cluster.pids(), 30, "its end")
            self.assertEqual(instance(client), "db-2")


@check
class Maintenance(IntegrationTest):
    def test_what_waits_for_a_restart_gets_it_in_the_window(self):
        with self.cluster(fakes=True) as cluster:
            pids = cluster.pids()
            cluster.rewrite(lambda c: c["settings"].update(max_connections=77))
            cluster.ctl("apply")

            def waiting():
                return [entry["pending_reboot"] for entry in cluster.status()["instances"]]
            self.assertEqual(waiting(), [["settings"]] * 3)
            cluster.kill_daemon()
            cluster.start()
            self.assertEqual(waiting(), [["settings"]] * 3)
            self.assertEqual(told(cluster, r"maintenance: (\S+) starts"), [])
            window = window_of_now()
            cluster.ctl("maintenance", "set", window)
            self.assertEqual(cluster.status()["maintenance_window"], window)
            eventually(lambda: waiting() == [[]] * 3, 60, "the restarts")
            cluster.wait()
            self.assertEqual(told(cluster, r"maintenance: (\S+) starts"), ["db-2", "db-3", "db-1"])
            now = cluster.pids()
            self.assertEqual({name for name in pids if now[name] != pids[name]}, {"db-1", "db-2", "db-3"})
            cluster.ctl("maintenance", "off")
            self.assertNotIn("maintenance_window", cluster.status())


class MaintenanceOfParameters(IntegrationTest):
    def test_static_parameters_count_and_clients_go_on(self):
        with self.cluster(change=lambda c: c.update(maintenance_window=window_of_now())) as cluster:
            clients = [cluster.connect(f"db-{n}", timeout_s=30) for n in (1, 2, 3)]
            self.assertIn("later: parameter back_log", cluster.ctl("parameter", "set", "back_log=77").stdout)

            def values():
                return [cluster.query("SELECT @@back_log", f"db-{n}", timeout_s=30)[0][0] for n in (1, 2, 3)]
            eventually(lambda: values() == [77, 77, 77], 60, "the restarts")
            self.assertEqual(told(cluster, r"maintenance: (\S+) starts anew, for back_log"), ["db-2", "db-3", "db-1"])
            for client in clients:
                client.ping(reconnect=False)


@check
class KeptByHand(IntegrationTest):
    def test_nothing_but_people_changes_the_yaml(self):
        with self.cluster(fakes=True, settings={"api_writes_config": False}) as cluster:
            text = cluster.config_path.read_text()
            for arguments in (("instance", "add", "db-4", "--az", "az-b"), ("endpoint", "remove", "relay"),
                              ("parameter", "set", "wait_timeout=60"), ("maintenance", "set", "sun:03:00-sun:04:00")):
                done = cluster.ctl(*arguments, check=False)
                self.assertEqual(done.returncode, 1, arguments)
                self.assertIn("is kept by hand", done.stderr)
            for method, path, body in (("POST", "instances", {"id": "db-4", "az": "az-b"}), ("DELETE", "endpoints/relay", None),
                                       ("PUT", "tags", {"team": "shop"})):
                status, answer = cluster.api(method, f"/v1/{path}", body)
                self.assertEqual(status, 409)
                self.assertIn("sixfoldctl apply", answer["error"])
            self.assertEqual(cluster.config_path.read_text(), text)
            cluster.rewrite(lambda c: c["instances"].append({"id": "db-4", "az": "az-b"}))
            self.assertIn("instance db-4 added", cluster.ctl("apply").stdout)


if __name__ == "__main__":
    unittest.main()
