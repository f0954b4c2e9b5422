"""Tests that one `sixfoldctl apply`, or one change through the API, reaches every host of a cluster."""
import base64
import json
import subprocess

from lib.cluster import apply_edited_export, eventually, exported
from lib.many_hosts_cluster import ManyHosts
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import three_hosts_skip_reason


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
            output = b.ctl("instance", "delete", "db-2", "--cascade").stdout
            self.assertRegex(output, r"host-a: revision \d+ applied")
            self.assertRegex(output, r"host-c: revision \d+ pending")
            unchecked = apply_edited_export(b, lambda config: config["azs"][2]["mounts"].reverse(), "--force", check=False)
            self.assertIn("host-c must check the change of its mounts", unchecked.stderr)
            c.start()
            eventually(lambda: [entry["id"] for entry in c.status()["instances"]] == ["db-1", "db-3"], 60, "host-c to catch up")
            self.assertEqual(exported(c), exported(a))
            cluster.wait()

    def check_apply_reaches_all_hosts(self, cluster):
        aws = {"access_key": "AKIAEXAMPLE", "secret_key": "a-very-secret-key"}
        cluster.rewrite(lambda config: config.update(parameters={"net_read_timeout": 77}, aws=aws), cluster.hosts["host-b"])
        result = json.loads(cluster.hosts["host-b"].ctl("apply", "--json").stdout)
        self.assertEqual([(host["state"], host["detail"]) for host in result["hosts"]], [("applied", "")] * 3)
        self.assertEqual([cluster.query("SELECT @@net_read_timeout", port=port)[0][0] for port in (3311, 3312, 3313)], [77] * 3)
        self.assertEqual([exported(host)["aws"] for host in cluster.hosts.values()], [aws] * 3)
        stored = contents_of_etcd(cluster.hosts["host-a"])
        self.assertRegex(stored, rb"\d+ [0-9a-f]{16}\n")
        self.assertNotIn(b"a-very-secret-key", stored)

    def check_stale_file_is_refused(self, cluster, original):
        a, _, c = cluster.hosts.values()
        self.assertEqual(c.config_path.read_text(), original)
        cluster.rewrite(lambda config: config.update(tags={"team": "red"}), c)
        self.assertRegex(c.ctl("apply", check=False).stderr, "would undo its changes of: aws, parameters.net_read_timeout")
        self.assertEqual(tags_of(a), {})
        self.assertRegex(c.ctl("config", "diff").stdout, r"aws +\(hidden\) +\(not set\)")
        c.config_path.write_text(c.ctl("config", "export").stdout)
        self.assertIn("no changes", c.ctl("apply").stdout)

    def check_one_host_can_refuse(self, cluster):
        """Only host-a can listen on its own address."""
        a = cluster.hosts["host-a"]
        before = exported(a)
        done = a.ctl("endpoint", "create", "local", "--type", "reader", "--listen", f"{a.address}:3400", check=False)
        self.assertIn("host host-b refuses the change", done.stderr)
        self.assertEqual(exported(a), before)
        self.assertNotIn("local", [endpoint["name"] for endpoint in a.status()["endpoints"]])

    def check_concurrent_edits_are_both_kept(self, cluster):
        requests = [subprocess.Popen(["curl", "--silent", "--fail", "--unix-socket", host.directory / "var/run/api.sock", "--request", "PUT",
                                      "--data", json.dumps({host.name: "yes"}), "http://sixfold/v1/tags"], stdout=subprocess.DEVNULL)
                    for host in cluster.hosts.values()]
        self.assertEqual([request.wait(90) for request in requests], [0] * 3)
        for host in cluster.hosts.values():
            self.assertEqual(tags_of(host), {name: "yes" for name in cluster.hosts})
            self.assertEqual(exported(host)["tags"], tags_of(host))

    def test_files_that_differ_at_first(self):
        cluster = ManyHosts(self.build, compute_hosts=0)
        a, b, c = cluster.hosts.values()
        cluster.rewrite(lambda config: config.update(metrics=f"{b.address}:9100"), b)
        cluster.rewrite(lambda config: config["azs"][2].update(mounts=["./var/one", "./var/two"]), c)
        for host in (a, b, c):
            cluster.rewrite(lambda config: config.update(tags={"from": host.name}), host)
        with cluster:
            eventually(lambda: tags_of(a) == tags_of(b) == tags_of(c), what="one configuration")
            eventually(lambda: exported(a)["azs"][2]["mounts"] == ["./var/one", "./var/two"], what="the mounts of host-c")
            self.assertEqual([exported(host).get("metrics") for host in (a, b)], [None, f"{b.address}:9100"])
