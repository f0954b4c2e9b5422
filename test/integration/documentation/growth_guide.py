"""Runs the commands of the guide to growing from one host to three, under a write load and with crashes."""
import contextlib
import json
import os
import re
import signal

import yaml

from documentation.documented_commands import code_lines
from lib.cluster import eventually
from lib.hosts.packaged_hosts import PackagedHosts, tokens_in
from lib.test_case import IntegrationTest, slow
from lib.workload import WriteLoad

INIT, JOIN, WAIT = (line for line in code_lines("docs/how-to/hosts.md#Grow from one host to three") if line.startswith("sixfoldctl "))


def start_single_host(host, **keys):
    path = host.directory / "etc/sixfold/sixfold.yaml"
    config = yaml.safe_load(path.read_text().replace("127.0.0.1:33", "0.0.0.0:33"))
    config["clusters"][0].update(keys)
    path.write_text(yaml.safe_dump(config))
    host.start()
    host.ctl("wait")
    host.shell("sixfoldctl sql -e 'CREATE DATABASE d; CREATE TABLE d.t (id INT PRIMARY KEY) SELECT 7 AS id'")


def operation_in(done):
    return re.search(r"sixfoldctl operation wait (\S+)", done.stdout)[1]


def await_phase(host, operation, text):
    def phase():
        return host.ctl("operation", "list", check=False).stdout.partition(operation)[2]

    try:
        eventually(lambda: text in phase(), 150 * host.cluster.slow, text)
    finally:
        print(phase().strip(), flush=True)


def azs_with_copies(host):
    return sorted(path.relative_to(host.data_dir).parts[0] for path in host.data_dir.glob("az-?/**/superblock"))


@slow
class GrowthGuide(IntegrationTest):
    def check_moved(self, host, cluster="main"):
        status = json.loads(host.ctl("--cluster", cluster, "status", "--json").stdout)
        for part in ("instances", "storage"):
            self.assertEqual([entry["host"] for entry in status[part]], ["host-a", "host-b", "host-c"])
        self.assertEqual([copy["path"].startswith("/mnt/disk") for copy in status["copies"]], [False] * 2 + [True] * 4)

    def test_under_load(self):
        with PackagedHosts(self.build) as cluster:
            a, b, c = cluster.hosts.values()
            start_single_host(a)
            a.ctl("failover", "--to", "db-2")
            a.ctl("wait", "--healthy")
            daemon = a.status()["storage"][2]["pid"]
            os.kill(daemon, signal.SIGSTOP)
            eventually(lambda: "unreachable" in a.ctl("status").stdout, 30, "the degraded health")
            self.assertIn("must be healthy to grow", a.refusal(INIT))
            os.kill(daemon, signal.SIGCONT)
            a.ctl("wait", "--healthy")
            entry = a
            load = WriteLoad(lambda: cluster.connect(entry, database="d", timeout_s=30), threads=1)
            load.prepare()
            with load:
                self.assertIn("keeps its configuration", a.refusal(INIT + " --id other"))
                self.assertIn("has no backup", a.shell(INIT).stdout)
                done = a.shell(INIT)
                operation, tokens = operation_in(done), tokens_in(done)
                b.shell(JOIN.replace("TOKEN", tokens[0]))
                await_phase(a, operation, "waiting for host-c")
                self.assertIn("grows to three hosts", a.refusal("sixfoldctl cluster clone early"))
                load.wait_for_progress(20)
                c.shell(JOIN.replace("TOKEN", tokens[1]))

                # The new copies of az-c cannot be admitted while the writer cannot reach them.
                c.shell("nft 'table ip firewall { chain input { type filter hook input priority 0; tcp dport 7403 reject with tcp reset; }; }'")
                for phase in ("moving az-b", "moving az-c"):
                    await_phase(a, operation, phase)
                    a.kill_daemon()
                    a.start()
                await_phase(a, operation, "moving az-c (waiting until the cluster is healthy: copy")
                load.wait_for_progress(200)
                self.assertEqual(azs_with_copies(a), ["az-a", "az-a", "az-c", "az-c"])
                c.kill()
                c.shell("nft delete table ip firewall")
                c.start()
                self.assertIn("moving the instances", a.shell(WAIT.replace("ID", operation)).stderr)
                self.check_moved(b)
                self.assertEqual(azs_with_copies(a), ["az-a"] * 2)
                times = sorted(at for at, _ in load.acknowledged_at)
                print(f"{load.summary()}; longest pause: {max(later - earlier for earlier, later in zip(times, times[1:])):.1f} s")

                entry = b
                a.kill()
                load.wait_for_progress(50)
                eventually(lambda: c.ctl("parameter", "set", "net_read_timeout=77", check=False).returncode == 0, 60, "a change without the first host")
            with contextlib.closing(cluster.connect(c, database="d")) as connection:
                self.assertEqual(load.check(connection), [])
            a.start()
            cluster.wait_until_healthy()
            eventually(cluster.copies_equal, 60, "six equal copies")
            self.assertNotIn("store was lost", a.ctl("event", "list").stdout)
            self.replace_first_host(cluster)

    def replace_first_host(self, cluster):
        """The new machine's own cluster occupies the mounts of the first AZ."""
        a, b, _ = cluster.hosts.values()
        cluster.allow_error(r"mount \S+ is empty")
        cluster.erase(a)
        a.start()
        a.ctl("wait")
        a.shell(JOIN.replace("TOKEN", *tokens_in(b.shell(f"sixfoldctl host add {a.name} --address {a.address}"))))
        for disk in ("disk1", "disk2"):
            a.ctl("copy", "replace", "az-a", f"/var/lib/sixfold/az-a/{disk}")
        cluster.wait_until_healthy()
        self.check_moved(a)

    def test_encrypted_with_a_clone_and_a_backup(self):
        with PackagedHosts(self.build) as cluster:
            a, b, c = cluster.hosts.values()
            a.require_encryption()
            (cluster.directory / "backup").mkdir()
            for host in (a, b, c):
                host.shell(f"mkdir /mnt/backup; mount --bind {cluster.directory}/backup /mnt/backup; chown sixfold: /mnt/backup")
            a.shell("sixfoldctl encryption generate-key /etc/sixfold/master.key; chown sixfold: /etc/sixfold/master.key")
            start_single_host(a, encryption={"key_file": "/etc/sixfold/master.key"})
            a.ctl("cluster", "clone", "staging")
            init = INIT + " --backup /mnt/backup"
            a.ctl("cluster", "stop", "staging")
            self.assertIn("cluster staging is not running", a.refusal(init))
            a.ctl("cluster", "start", "staging")
            a.ctl("--cluster", "staging", "wait", "--healthy")

            a.shell(init.replace(c.address, "10.77.0.9"))
            a.kill()
            a.shell(f"sed -i s/10.77.0.9/{c.address}/ /etc/sixfold/sixfold.yaml")
            a.start()
            a.ctl("wait")
            done = a.shell(init)
            for host, token in zip((b, c), tokens_in(done), strict=True):
                host.shell(JOIN.replace("TOKEN", token))
            await_phase(a, operation_in(done), "cluster staging")
            a.shell(WAIT.replace("ID", operation_in(done)))
            self.assertEqual(azs_with_copies(a), ["az-a"] * 4)
            for name in ("main", "staging"):
                self.check_moved(c, name)
                b.ctl("--cluster", name, "snapshot", "create", name)
            a.kill()
            for name in ("main", "staging"):
                write = f"sixfoldctl --cluster {name} sql -e 'REPLACE INTO d.t VALUES (100); SELECT SUM(id) FROM d.t'"
                eventually(lambda: "107" in c.shell(write, check=False).stdout, 60, f"a write to {name}")
