"""Tests that a host name whose resolution hangs does not keep sixfoldd from replacing the writer."""
import os
import pathlib

from lib.cluster import eventually
from lib.many_hosts_cluster import ManyHosts
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import three_hosts_skip_reason


def waits_for_fifo(process):
    return any((thread / "wchan").read_text() in ("wait_for_partner", "fifo_open") for thread in pathlib.Path(f"/proc/{process.pid}/task").iterdir())


class HungResolver(IntegrationTest):
    @slow
    def test_a_failover_while_the_name_of_a_host_is_being_resolved(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        cluster = ManyHosts(self.build, compute_hosts=0)
        # The resolver opens this file for a name without dots, and nothing ever writes to it.
        os.mkfifo(cluster.directory / "aliases")
        for host in cluster.hosts.values():
            host.environment["HOSTALIASES"] = str(cluster.directory / "aliases")
        with cluster:
            first = cluster.hosts["host-a"]
            writer = first.writer()
            first.ctl("host", "add", "late", "--address", "unresolved", "--az", "az-a")
            eventually(lambda: all(waits_for_fifo(host.daemon) for host in cluster.hosts.values()), what="the resolution to hang")
            first.ctl("failover")
            eventually(lambda: first.writer() not in ("", writer), what="another writer")
            # An instance resolves the names of all hosts before it accepts a client that another host relays.
            cluster.query("CREATE DATABASE d", cluster.host_of(first.writer()))
