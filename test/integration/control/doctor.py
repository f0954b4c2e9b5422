"""Tests `sixfoldctl doctor` and its support bundle."""
import json
import shutil
import socket
import subprocess

from lib.backups import wait_until_backed_up
from lib.cluster import eventually
from lib.hosts.host_faults import blocked_relay_ports
from lib.runtime_clusters import ctl_json
from lib.shifted_clock import ShiftedClock
from lib.test_case import IntegrationTest
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

PRIVATE = "do-not-share"
ROW_KEY = PRIVATE.encode().hex()


def with_secrets(cluster):
    cluster.update(tags={"owner": PRIVATE}, aws={"region": "us-east-1", "access_key": "key", "secret_key": PRIVATE},
                   event_subscriptions=[{"name": "hook", "url": f"http://127.0.0.1:1/{PRIVATE}", "enabled": False}])
    # The warnings quote this path, as a report of corruption quotes a key.
    cluster["azs"][0]["mounts"][0] += f"/{ROW_KEY}"


class Doctor(IntegrationTest):
    def test_the_bundle_has_no_secrets_or_rows(self):
        with self.cluster(change=with_secrets) as cluster:
            cluster.ctl("parameter", "set", f"init_connect=SET @a = '{PRIVATE}'", "slow_query_log=ON", "long_query_time=0")
            cluster.query("CREATE DATABASE d")
            cluster.query(f"CREATE TABLE d.t SELECT '{PRIVATE}' AS a")
            token, key = ctl_json(cluster, "token", "create")["token"], ctl_json(cluster, "key", "create")["key"]["secret_key"]
            cluster.ctl("wait", "--healthy")
            wait_until_backed_up(cluster)
            path = cluster.directory / "bundle.json"
            report = cluster.ctl("doctor", "--bundle", str(path)).stdout
            self.assertRegex(report, f"6 of the 6 copies are on the same disk, .*{ROW_KEY}")
            self.assertIn("the backup would be lost with the data", report)
            text = path.read_text()
            for secret in (PRIVATE, ROW_KEY, token, key, cluster.config["clusters"][0]["master_password"]):
                self.assertNotIn(secret, text)
            bundle = json.loads(text)
            self.assertEqual([name for name, section in bundle.items() if "error" in section], [])
            self.assertEqual(len(bundle["status"]["copies"]), 6)
            self.assertEqual(bundle["configuration"]["cluster"]["config"]["parameters"]["slow_query_log"], "ON")
            self.assertEqual(path.stat().st_mode & 0o777, 0o600)
            self.assertIn("already exists", cluster.ctl("doctor", "--bundle", str(path), check=False).stderr)

    def test_problems_are_found_with_and_without_sixfoldd(self):
        with self.cluster() as cluster, socket.create_server(("127.0.0.1", 0)) as probe:
            address = probe.getsockname()
            probe.close()
            cluster.ctl("endpoint", "modify", "main-ro", "--listen", "%s:%d" % address)
            cluster.ctl("copy", "detach", "1")
            eventually(lambda: "error: copy 1" in cluster.ctl("doctor", check=False).stdout, what="the detached copy")
            cluster.stop()
            mount, path = cluster.directory / cluster.config["clusters"][0]["azs"][0]["mounts"][0], cluster.directory / "bundle.json"
            shutil.rmtree(mount)
            with socket.create_server(address):
                done = cluster.ctl("doctor", "--json", "--bundle", str(path), check=False)
            checks = json.loads(done.stdout)["checks"]
            self.assertEqual(done.returncode, 1)
            self.assertEqual({name: check["state"] for name, check in checks.items()}, {"disks": "warning", "ports": "error", "sixfoldd": "error"})
            self.assertIn(f"{mount} does not exist", " ".join(checks["disks"]["warnings"]))
            self.assertFalse(mount.exists())
            self.assertIn("cannot reach sixfoldd", json.loads(path.read_text())["status"]["error"])

    def test_the_other_clusters_are_checked(self):
        with self.cluster() as cluster:
            clone = f"{cluster.id}-clone"
            cluster.ctl("cluster", "clone", clone, timeout_s=180)
            eventually(lambda: f"cluster {clone}: ok" in cluster.ctl("doctor", check=False).stdout, 60, "a healthy clone")
            cluster.ctl("--cluster", clone, "copy", "detach", "1")
            eventually(lambda: f"cluster {clone}: error" in cluster.ctl("doctor", check=False).stdout, what="the detached copy")
            self.assertEqual(cluster.ctl("doctor", check=False).returncode, 1)
            self.assertNotIn(f"cluster {clone}:", cluster.ctl("--cluster", cluster.id, "doctor", check=False).stdout)

    def test_a_wrong_clock_and_every_blocked_host_are_named(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        cluster = ThreeHosts(self.build)
        a, _, c = cluster.hosts.values()
        clock = ShiftedClock(self.build, c)

        def check(name):
            command = a.inside(a.programs / "sixfoldctl", "--config", a.config_path, "doctor", "--json")
            return json.loads(subprocess.run(command, cwd=a.directory, stdout=subprocess.PIPE, timeout=120, check=False).stdout)["checks"][name]
        with cluster:
            eventually(lambda: check("clocks")["state"] == "ok", what="the times of all hosts")
            clock.set_error(7200)
            self.assertRegex(eventually(lambda: check("clocks")["errors"])[0], r"7\d\d\d s behind that of host host-c")
            with blocked_relay_ports(cluster, a):
                self.assertRegex(" ".join(check("network")["errors"]), "ports of host host-b: .*ports of host host-c: ")
