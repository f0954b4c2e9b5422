"""Tests that each host answers for the operations, logs, events and disks of the others."""
import subprocess

from lib.cluster import eventually
from lib.many_hosts_cluster import ManyHosts
from lib.runtime_clusters import ctl_json
from lib.test_case import IntegrationTest
from lib.three_hosts_cluster import three_hosts_skip_reason


class AnyHost(IntegrationTest):
    def test_operations_logs_and_events_of_other_hosts(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        with ManyHosts(self.build, {"os_metrics_interval_s": 1}, compute_hosts=0) as cluster:
            a, b, c = cluster.hosts.values()
            operation = self.check_operations(a, b, c)
            self.check_logs(a, c)
            reset = c.inside(c.programs / "sixfoldctl", "--config", c.config_path, "password", "set")
            subprocess.run(reset, cwd=c.directory, input=cluster.password, text=True, check=True, timeout=60)
            events = [(event["message"], event["host"]) for event in ctl_json(a, "event", "list")["events"]]
            self.assertIn(("The master password was reset.", c.name), events)
            self.assertEqual([host for message, host in events if message == "DB cluster started."], [a.name])
            self.assertEqual(eventually(lambda: ctl_json(a, "os-metrics", "show", "--host", c.name))["instanceID"], c.name)
            self.assertIn("there is no host other", a.ctl("os-metrics", "show", "--host", "other", check=False).stderr)

            c.kill()
            self.assertIn("the list may be incomplete: host host-c", a.ctl("operation", "list").stderr)
            self.assertIn("not found on the hosts that answered; host host-c", a.ctl("operation", "show", operation, check=False).stderr)
            c.start()
            cluster.wait()

    def check_operations(self, a, b, c):
        (c.directory / "disk3").mkdir()
        operation = a.ctl("disk", "add", "az-c", c.directory / "disk3", "--no-wait").stdout.strip()
        self.assertIn((operation, c.name), [(each["id"], each["host"]) for each in ctl_json(b, "operation", "list")["operations"]])
        self.assertIn("succeeded", b.ctl("operation", "wait", operation).stdout)
        self.assertIn("has already succeeded", b.ctl("operation", "cancel", operation, check=False).stderr)
        self.assertIn("does not exist", b.ctl("operation", "show", "op-0", check=False).stderr)
        return operation

    def check_logs(self, a, c):
        logs = [(log["name"], log["host"]) for log in ctl_json(a, "log", "list")["logs"]]
        self.assertLessEqual({("compute-db-3.log", c.name), ("proxy.log", a.name), ("proxy.log", c.name)}, set(logs))
        path = next(c.directory.glob("var/*/compute-db-3.log"))
        self.assertIn(path.read_text(), a.ctl("log", "show", "db-3", "--all").stdout)
        path = path.with_name("latin1")
        path.write_bytes(b"caf\xe9\n")
        command = a.inside("timeout", 60, a.programs / "sixfoldctl", "--config", a.config_path, "log", "show", "latin1", "--host", c.name, "--follow")
        with subprocess.Popen(command, cwd=a.directory, stdout=subprocess.PIPE) as follower:
            self.assertEqual(follower.stdout.readline(), b"caf\xe9\n")
            path.write_bytes(b"new\n")
            self.assertEqual(follower.stdout.readline(), b"new\n")
            follower.terminate()
