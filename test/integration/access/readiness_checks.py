"""Tests the readiness checks of endpoints on one host. hosts/load_balancers.py tests them on three."""
import os
import signal
import socket

from lib.clients.endpoint_checks import readiness, verified_query
from lib.cluster import eventually
from lib.runtime_clusters import ctl_json
from lib.test_case import IntegrationTest


def add_check(cluster, endpoint, *options):
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    cluster.ctl("endpoint", "modify", endpoint, "--readiness-port", str(port), *options)
    return port


class ReadinessChecks(IntegrationTest):
    def test_checks_follow_the_instances_without_sixfoldd(self):
        with self.cluster() as cluster:
            ports = [add_check(cluster, name) for name in ("main", "main-ro", "db-3")]
            self.assertRegex(cluster.api_text("GET", "/metrics")[1], r'sixfold_endpoint_ready\{[^}]*endpoint="main"\} 1\n')
            for _ in range(100):  # Silent peers do not keep a check from being answered.
                self.enterContext(socket.create_connection(("127.0.0.1", ports[0])))
            self.assertEqual([readiness(port) for port in ports], [200, 200, 200])
            self.assertEqual(cluster.query("SHOW GLOBAL STATUS LIKE 'Aborted_connects'")[0][1], "0")

            pids = {name: cluster.instance(name)["pid"] for name in ("db-1", "db-3")}
            cluster.kill_daemon()
            for name, expected in (("db-3", [200, 200, 503]), ("db-1", [503, 200, 503])):
                os.kill(pids[name], signal.SIGKILL)
                eventually(lambda: [readiness(port) for port in ports] == expected, 10, f"the loss of {name}")
            cluster.start()
            eventually(lambda: [readiness(port) for port in ports] == [200, 200, 200])

    def test_checks_neither_prevent_nor_end_a_pause(self):
        with self.cluster(change=lambda config: config.update(serverless={"min_acu": 0, "max_acu": 1, "pause_after_s": 1})) as cluster:
            port = add_check(cluster, "main")
            eventually(lambda: readiness(port) and cluster.status()["pause"]["state"] == "paused", 60, "the pause")
            before = cluster.status()["pause"]
            denied = add_check(cluster, "main-ro", "--allow", "192.0.2.1")
            self.assertEqual([readiness(each) for each in (port, denied, port)], [200, None, 200])
            self.assertEqual(cluster.status()["pause"], before)
            with cluster.connect():
                self.assertEqual([readiness(port), readiness(denied)], [200, None])

    def test_checks_and_aliases_belong_to_the_address(self):
        with self.cluster() as cluster:
            port, address, other = add_check(cluster, "main", "--aliases", "db.example.com"), ("127.0.0.1", cluster.port()), cluster.id + "-b"
            ca = cluster.ctl("certificate", "export").stdout
            self.assertIn("already used by endpoint main", cluster.ctl("endpoint", "modify", "db-1", "--readiness-port", str(port), check=False).stderr)
            cluster.ctl("cluster", "restore", other, "--latest")
            self.assertFalse({"aliases", "readiness_port"} & set(ctl_json(cluster, "--cluster", other, "status")["endpoints"][0]))

            self.assertNotIn("pending", cluster.ctl("cluster", "swap-endpoints", cluster.id, other).stdout)
            self.assertFalse({"aliases", "readiness_port"} & set(cluster.status()["endpoints"][0]))
            self.assertEqual(readiness(port), 200)
            eventually(lambda: verified_query(address, ca, name="db.example.com"), 5, "the alias")
            cluster.ctl("--cluster", other, "endpoint", "modify", "main", "--readiness-port", "none", "--aliases", "none")
            self.assertIsNone(readiness(port))
