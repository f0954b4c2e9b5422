"""Tests the allow-lists of endpoints. Clients choose their addresses within 127.0.0.0/8."""
import contextlib
import socket

import pymysql

from lib.cluster import eventually, exported
from lib.test_case import IntegrationTest, check, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

INSIDE, OUTSIDE = "127.0.1.5", "127.0.2.5"


def restrict(config):
    config["instances"] = config["instances"][:1]
    config["endpoints"] = [{**endpoint, "allow": ["127.0.1.0/24", "fd00::/8"]} for endpoint in config["endpoints"]
                           if endpoint["name"] in ("main", "relay")]


def select_one(connection):
    with connection.cursor() as cursor:
        cursor.execute("SELECT 1")
        return cursor.fetchone()[0]


@check
class AllowLists(IntegrationTest):
    def assert_admitted(self, cluster, endpoint, address):
        with contextlib.closing(cluster.connect(endpoint, bind_address=address)) as connection:
            self.assertEqual(select_one(connection), 1)

    def assert_denied(self, cluster, endpoint, address):
        with self.assertRaises(pymysql.MySQLError) as raised:
            cluster.connect(endpoint, bind_address=address)
        self.assertEqual(raised.exception.args[0], 1130)
        self.assertIn("is not allowed to connect to this MySQL server", raised.exception.args[1])

    def test_enforcement_and_changes(self):
        with self.cluster(change=restrict) as cluster:
            for endpoint in ("main", "relay"):
                self.assert_admitted(cluster, endpoint, INSIDE)
                self.assert_denied(cluster, endpoint, OUTSIDE)
            self.check_counters_and_log(cluster)
            self.check_inheritance(cluster)
            self.check_changes(cluster)
            self.check_invalid_ranges(cluster)

    def check_counters_and_log(self, cluster):
        for _ in range(19):
            self.assert_denied(cluster, "main", OUTSIDE)
        self.assertRegex(cluster.api_text("GET", "/metrics")[1], r'sixfold_endpoint_denied_total\{[^}]*endpoint="main"\} 20\n')
        log = cluster.directory / "var/log/proxy.log"
        lines = eventually(lambda: log.read_text().count(f"endpoint main: denied a connection from {OUTSIDE}"))
        self.assertLess(lines, 20)

    def check_inheritance(self, cluster):
        """Checks that the new endpoints of a clone are as restricted as the writer endpoint of its source."""
        request = {"id": "copy", "inherit": "storage", "config": {"instances": [{"id": "copy-1", "endpoint": True}]}}
        self.assertEqual(cluster.api("POST", "/v1/clones", request)[0], 200)
        eventually(lambda: cluster.api("GET", "/v1/clusters/copy")[1]["cluster"]["state"] == "available", 60, "the clone")
        endpoints = cluster.api("GET", "/v1/clusters/copy")[1]["cluster"]["endpoints"]
        self.assertEqual([endpoint["allow"] for endpoint in endpoints], [cluster.status()["endpoints"][0]["allow"]] * 3)

    def check_changes(self, cluster):
        pids = cluster.pids()
        with contextlib.closing(cluster.connect("main", bind_address=INSIDE)) as established:
            cluster.ctl("endpoint", "modify", "main", "--allow", f"{OUTSIDE},10.0.0.0/8")
            self.assertEqual(cluster.status()["endpoints"][0]["allow"], [OUTSIDE, "10.0.0.0/8"])
            self.assert_admitted(cluster, "main", OUTSIDE)
            self.assert_denied(cluster, "main", INSIDE)
            self.assert_denied(cluster, "relay", OUTSIDE)
            self.assertEqual(select_one(established), 1)

        cluster.ctl("endpoint", "modify", "main", "--allow", "none")
        self.assert_denied(cluster, "main", OUTSIDE)
        with contextlib.closing(pymysql.connect(unix_socket=str(cluster.run / "writer.sock"), user="admin", password="secret")) as internal:
            self.assertEqual(select_one(internal), 1)
        self.assertEqual((cluster.run / "writer.sock").stat().st_mode & 0o777, 0o600)

        cluster.ctl("endpoint", "modify", "main", "--allow", "any")
        self.assertNotIn("allow", cluster.status()["endpoints"][0])
        self.assert_admitted(cluster, "main", INSIDE)
        self.assertEqual(cluster.api("PUT", "/v1/endpoints/relay", {"allow": ["127.0.2.0/24"]})[0], 200)
        self.assert_admitted(cluster, "relay", OUTSIDE)
        self.assertEqual(cluster.pids(), pids)

    def check_invalid_ranges(self, cluster):
        before = exported(cluster)
        for ranges in (["10.1.2.3/8"], ["example.com"], ["10.0.0.0/33"], "10.0.0.0/8"):
            status, body = cluster.api("PUT", "/v1/endpoints/relay", {"allow": ranges})
            self.assertEqual(status, 400, ranges)
            self.assertIn("CIDR", body["error"])
        self.assertEqual(exported(cluster), before)


@slow
class OnThreeHosts(IntegrationTest):
    def test_relay_ports_do_not_bypass_the_lists(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)

        def close_writer_endpoint(config):
            config["endpoints"][0]["allow"] = ["192.0.2.0/24"]
        with ThreeHosts(self.build, change=close_writer_endpoint) as cluster:
            for relay_port, host in enumerate(cluster.hosts.values(), 7411):
                with self.assertRaises(pymysql.MySQLError) as raised:
                    cluster.connect(host, 3306)
                self.assertEqual(raised.exception.args[0], 1130)
                with socket.create_connection((host.address, relay_port), timeout=30) as direct:
                    self.assertEqual(direct.recv(100), b"")
                self.assertEqual(cluster.query("SELECT 1", host, 3311), ((1,),))
