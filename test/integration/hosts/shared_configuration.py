"""Tests that one `sixfoldctl apply`, or one change through the API, reaches every host of a cluster."""
import base64
import json
import subprocess

import yaml

from lib.cluster import eventually
from lib.many_hosts_cluster import ManyHosts
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import three_hosts_skip_reason


def cluster_in_file(host):
    return yaml.safe_load(host.config_path.read_text())["clusters"][0]


def tags_of(host):
    return host.status()["tags"]


def contents_of_etcd(host):
    """Returns all values in etcd, read with the certificate of `host`."""
    request = json.dumps({"key": "Lw==", "range_end": "MA=="})  # All keys that start with a slash.
    done = subprocess.run(["curl", "--silent", "--noproxy", "*", "--cacert", "tls/ca.pem", "--cert", "tls/host.pem", "--key", "tls/host.key", "--data", request,
                           f"https://{host.address}:2379/v3/kv/range"], cwd=host.directory, capture_output=True, check=True, timeout=30)
    return b"\n".join(base64.b64decode(entry.get("value", "")) for entry in json.loads(done.stdout)["kvs"])


class SharedConfiguration(IntegrationTest):
    def setUp(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)

    @slow
    def test_one_apply_changes_all_hosts(self):
        with ManyHosts(self.build, compute_hosts=0) as cluster:
            a, b, c = cluster.hosts.values()
            original = c.config_path.read_text()
            self.check_apply_reaches_all_hosts(cluster)
            self.check_stale_file_is_refused(cluster, original)
            self.check_one_host_can_refuse(cluster)
            self.check_concurrent_edits_are_both_kept(cluster)

            if a.writer() != "db-1":
                a.ctl("failover", "--to", "db-1")
            c.kill()
            eventually(lambda: b.leader() in (a.name, b.name), 30, "a leader")
            output = b.ctl("instance", "remove", "db-2", "--cascade").stdout
            self.assertRegex(output, r"host-a: revision \d+ applied")
            self.assertRegex(output, r"host-c: revision \d+ pending")
            c.start()
            eventually(lambda: [entry["id"] for entry in c.status()["instances"]] == ["db-1", "db-3"], 60, "host-c to catch up")
            self.assertEqual(cluster_in_file(c), cluster_in_file(a))
            cluster.wait()

    def check_apply_reaches_all_hosts(self, cluster):
        aws = {"access_key": "AKIAEXAMPLE", "secret_key": "a-very-secret-key"}
        cluster.rewrite(lambda config: config.update(parameters={"net_read_timeout": 77}, aws=aws), cluster.hosts["host-b"])
        result = json.loads(cluster.hosts["host-b"].ctl("apply", "--json").stdout)
        self.assertEqual([(host["state"], host["detail"]) for host in result["hosts"]], [("applied", "")] * 3)
        self.assertEqual([cluster.query("SELECT @@net_read_timeout", port=port)[0][0] for port in (3311, 3312, 3313)], [77] * 3)
        self.assertEqual([cluster_in_file(host)["aws"] for host in cluster.hosts.values()], [aws] * 3)
        stored = contents_of_etcd(cluster.hosts["host-a"])
        sealed = json.loads(next(line for line in stored.split(b"\n") if b"ciphertext" in line))
        self.assertNotIn(b"a-very-secret-key", stored + base64.b64decode(sealed["ciphertext"]))

    def check_stale_file_is_refused(self, cluster, original):
        a, _, c = cluster.hosts.values()
        first_revision = c.config_path.read_text()
        cluster.rewrite(lambda config: config.update(tags={"team": "red"}), a)
        self.assertIn("aws", a.ctl("config", "show").stdout)
        a.ctl("apply")
        for stale, undone in ((original, "aws"), (first_revision, "tags")):
            c.config_path.write_text(stale)
            self.assertRegex(c.ctl("apply", check=False).stderr, f"could undo newer changes of: .*{undone}")
            self.assertEqual(tags_of(c), {"team": "red"})
        c.ctl("config", "pull")
        self.assertIn("no changes", c.ctl("apply").stdout)
        c.config_path.write_text(first_revision)
        c.ctl("apply", "--overwrite")
        self.assertEqual(tags_of(a), {})

    def check_one_host_can_refuse(self, cluster):
        """Only host-a can listen on its own address."""
        a = cluster.hosts["host-a"]
        before = a.config_path.read_text()
        done = a.ctl("endpoint", "add", "local", "--type", "reader", "--listen", f"{a.address}:3400", check=False)
        self.assertIn("host host-b refuses the change", done.stderr)
        self.assertEqual(a.config_path.read_text(), before)
        self.assertNotIn("local", [endpoint["name"] for endpoint in a.status()["endpoints"]])

    def check_concurrent_edits_are_both_kept(self, cluster):
        requests = [subprocess.Popen(["curl", "--silent", "--fail", "--unix-socket", host.directory / "var/run/api.sock", "--request", "PUT",
                                      "--data", json.dumps({host.name: "yes"}), "http://sixfold/v1/tags"], stdout=subprocess.DEVNULL)
                    for host in cluster.hosts.values()]
        self.assertEqual([request.wait(90) for request in requests], [0] * 3)
        for host in cluster.hosts.values():
            self.assertEqual(tags_of(host), {name: "yes" for name in cluster.hosts})
            self.assertEqual(cluster_in_file(host)["tags"], tags_of(host))

    def test_files_that_differ_at_first(self):
        cluster = ManyHosts(self.build, compute_hosts=0)
        a, b, c = cluster.hosts.values()
        cluster.rewrite(lambda config: config.update(metrics=f"{b.address}:9100"), b)
        cluster.rewrite(lambda config: config.update(maintenance_window="sun:03:00-sun:04:00"), c)
        with cluster:
            cluster.rewrite(lambda config: config.update(tags={"team": "red"}), a)
            self.assertRegex(a.ctl("apply", check=False).stderr, "host host-c refuses .* differs in: maintenance_window")
            self.assertEqual(tags_of(a), {})
            a.ctl("apply", "--overwrite")
            self.assertEqual([tags_of(host) for host in (a, b, c)], [{"team": "red"}] * 3)
            self.assertNotIn("maintenance_window", cluster_in_file(c))
            self.assertEqual(cluster_in_file(b)["metrics"], f"{b.address}:9100")

    @slow
    def test_a_file_that_sixfoldd_may_not_write(self):
        with ManyHosts(self.build, compute_hosts=0, settings={"api_writes_config": False}) as cluster:
            a, b, _ = cluster.hosts.values()
            before = b.config_path.read_text()
            cluster.rewrite(lambda config: config.update(tags={"team": "red"}), a)
            self.assertRegex(a.ctl("apply").stdout, "host-b: revision 1 applied: .* is out of date")
            self.assertEqual((tags_of(b), b.config_path.read_text()), ({"team": "red"}, before))
            b.kill()
            b.start()
            cluster.wait()
            self.assertEqual(tags_of(b), {"team": "red"})
            self.assertIn("config pull", b.ctl("apply", check=False).stderr)
            b.ctl("config", "pull")
            self.assertEqual(cluster_in_file(b)["tags"], {"team": "red"})
