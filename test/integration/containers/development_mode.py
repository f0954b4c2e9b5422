"""Tests `sixfoldd --dev`, in a network namespace, because the mode uses the usual ports."""
import pathlib
import socket
import subprocess
import tempfile

from lib.cluster import eventually
from lib.hosts.containers import query
from lib.hosts.development_cluster import development_cluster
from lib.http_client import http_request
from lib.test_case import IntegrationTest
from lib.three_hosts_cluster import Switch, three_hosts_skip_reason


class DevelopmentMode(IntegrationTest):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="sixfold's dev ")))

    def test_it_needs_no_file_avoids_a_busy_port_and_keeps_its_data(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        Switch.create()
        account = {"port": 3307, "user": "admin", "password": "sixfold"}
        with socket.create_server(("127.0.0.1", 3306)), development_cluster(self.build, self.directory):
            query("CREATE DATABASE kept", **account)
            self.assertEqual(http_request("http://127.0.0.1:8306", "/")[0], 200)
            eventually(lambda: "MissingAuthenticationToken" in str(http_request("http://127.0.0.1:8307", "/?Action=DescribeDBClusters")), 60, "the RDS API")
        with development_cluster(self.build, self.directory):
            self.assertEqual(query("SHOW DATABASES LIKE 'kept'", **account), (("kept",),))
        self.assertIn("If that disk is lost, so is the data", (self.directory / "output").read_text())

    def test_it_leaves_another_file_alone(self):
        file = self.directory / "production.yaml"
        file.write_text("clusters: []")
        done = subprocess.run([self.build / "bin/sixfoldd", "--dev", "--config", file], capture_output=True, text=True, timeout=60)
        self.assertEqual((done.returncode, file.read_text()), (1, "clusters: []"))
        self.assertIn("was not created by --dev", done.stderr)
