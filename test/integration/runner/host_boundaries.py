"""Tests that the simulated hosts share no more than real ones."""
import subprocess
from unittest import mock

from lib.hosts import host_machine
from lib.skips import MachineLimit
from lib.test_case import IntegrationTest
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason


def output(host, command):
    return subprocess.run(host.inside("sh", "-c", command), capture_output=True, text=True, check=True).stdout.strip()


class HostBoundaries(IntegrationTest):
    def hosts(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        cluster = ThreeHosts(self.build)
        self.addCleanup(cluster.clean_up)
        return list(cluster.hosts.values())

    def test_each_host_has_its_own_disk_memory_and_clocks(self):
        hosts = self.hosts()
        if not hosts[0].machine.has_disk or hosts[0].machine.namespaces != {"mount", "uts", "time"}:
            raise MachineLimit("loop devices or some kinds of namespace are not permitted")
        boot_id = f"cat {host_machine.BOOT_ID}"
        for fact in ("stat -c %d .", "stat -c %d /dev/shm", "hostname", boot_id, "cat /proc/self/timens_offsets"):
            self.assertEqual(len({output(host, fact) for host in hosts}), 3, fact)
        for host in hosts:
            self.assertEqual(output(host, "echo ../*/tls"), f"../{host.name}/tls")
        before = output(hosts[0], f"touch /dev/shm/lost; {boot_id}")
        hosts[0].kill()
        self.assertEqual(output(hosts[0], "ls /dev/shm"), "")
        self.assertNotEqual(output(hosts[0], boot_id), before)

    def test_a_network_namespace_is_enough(self):
        with mock.patch.object(host_machine, "permitted_namespaces", set):
            for host in self.hosts():
                self.assertIn(host.address, output(host, "ip address"))
                self.assertEqual(host.ctl("--version").returncode, 0)
