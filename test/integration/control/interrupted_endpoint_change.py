"""Tests that a change of the endpoints takes effect although sixfoldd crashed before the proxy had learned of it."""
import contextlib
import os
import signal
import socket
import subprocess

from lib.backups import one_instance
from lib.cluster import eventually
from lib.runtime_clusters import address_of, ctl_json, listed, query_at
from lib.test_case import IntegrationTest


def free_address():
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return probe.getsockname()


class InterruptedEndpointChange(IntegrationTest):
    def setUp(self):
        self.first = self.enterContext(self.cluster(change=one_instance))

    def crash_during(self, arguments, port):
        """Runs sixfoldctl while the first cluster's proxy is stopped, and kills sixfoldd when it has applied `port`."""
        proxy = self.first.status()["proxy"]["pid"]
        applied = self.first.directory / "var/control/sixfold.yaml"
        os.kill(proxy, signal.SIGSTOP)
        command = [self.first.programs / "sixfoldctl", "--config", self.first.config_path, *arguments]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as change:
            try:
                eventually(lambda: f":{port}" in applied.read_text(), 30, "the applied configuration")
                self.first.kill_daemon()
            finally:
                change.kill()
                with contextlib.suppress(ProcessLookupError):
                    os.kill(proxy, signal.SIGCONT)
        self.first.start_daemon()
        eventually(lambda: listed(self.first), 60, "the API")

    def test_a_new_endpoint_is_served(self):
        address = free_address()
        self.crash_during(("endpoint", "create", "extra", "--type", "reader", "--listen", "%s:%d" % address), address[1])
        self.assertEqual(eventually(lambda: query_at(address, "SELECT 1"), 30, "the new endpoint"), ((1,),))

    def test_swapped_addresses_reach_the_other_cluster(self):
        other = self.first.id + "-b"
        self.first.ctl("cluster", "clone", other)
        addresses = [address_of(self.first, name) for name in (self.first.id, other)]
        query_at(addresses[1], "CREATE DATABASE only_in_clone")
        proxy = ctl_json(self.first, "--cluster", other, "status")["proxy"]["pid"]
        self.crash_during(("cluster", "swap-endpoints", self.first.id, other), addresses[1][1])

        def reach_the_clone():
            return [bool(query_at(address, "SHOW DATABASES LIKE 'only_in_clone'")) for address in addresses]
        eventually(lambda: reach_the_clone() == [True, False], 30, "the swap")
        self.assertEqual(ctl_json(self.first, "--cluster", other, "status")["proxy"]["pid"], proxy)
