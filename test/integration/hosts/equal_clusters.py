"""Tests that a restored cluster on several hosts is managed and recovered like the first one."""
import shutil
import subprocess

from lib.cluster import eventually, exported
from lib.many_hosts_cluster import ManyHosts
from lib.runtime_clusters import address_of, ctl_json, listed, query_at, states_on_mounts
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import three_hosts_skip_reason


def stop_etcd(hosts):
    for host in hosts:
        host.etcd.kill()
        host.etcd.wait()


class EqualClusters(IntegrationTest):
    def setUp(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        self.first = self.enterContext(ManyHosts(self.build, compute_hosts=0).with_shared_backup())
        self.hosts = list(self.first.hosts.values())
        self.shop = self.first.id + "-shop"
        self.hosts[0].ctl("cluster", "restore", self.shop, "--latest", timeout_s=180)
        self.query(self.hosts[0], "CREATE DATABASE shop")

    def query(self, host, sql):
        return query_at(address_of(host, self.shop), sql, password=self.first.password)

    def ctl(self, host, *arguments):
        return host.ctl("--cluster", self.shop, *arguments, timeout_s=150)

    def status(self, host):
        return ctl_json(host, "--cluster", self.shop, "status")

    def test_any_host_changes_it_for_all(self):
        a, b, c = self.hosts
        self.assertEqual([address_of(host, self.shop)[0] for host in self.hosts], [host.address for host in self.hosts])
        self.assertRegex(self.ctl(b, "instance", "create", "db-4", "--az", "az-c").stdout, r"host-c: revision \d+ applied")
        self.ctl(c, "tag", "set", "team=red")
        self.assertEqual([self.status(host)["tags"] for host in self.hosts], [{"team": "red"}] * 3)
        self.ctl(a, "wait")
        self.assertIn("db-4", [instance["id"] for instance in self.status(a)["instances"]])

        self.assertNotIn("pending", b.ctl("cluster", "swap-endpoints", self.first.id, self.shop).stdout)
        self.assertEqual([self.first.query("SHOW DATABASES LIKE 'shop'", host) for host in self.hosts], [(("shop",),)] * 3)

    @slow
    def test_it_replaces_the_first_cluster_while_a_daemon_is_down(self):
        a, b, c = self.hosts
        first, old = self.first.id, self.first.id + "-old"
        c.kill_daemon()
        a.ctl("cluster", "swap-endpoints", first, self.shop, timeout_s=180)
        b.ctl("cluster", "rename", first, old, timeout_s=180)
        a.ctl("cluster", "rename", self.shop, first, timeout_s=180)
        self.shop = first
        self.first.allow_error("is in use by another program")  # One cluster may start before the other has stopped.
        c.start_daemon()
        for host in self.hosts:
            eventually(lambda: self.first.query("SHOW DATABASES LIKE 'shop'", host), 90, f"the new cluster on {host.name}")
        b.ctl("cluster", "modify", old, "--no-deletion-protection")
        c.ctl("cluster", "delete", old, "--skip-final-snapshot", timeout_s=180)
        self.assertEqual([list(listed(host)) for host in self.hosts], [[first]] * 3)

        new = self.first.join(self.first.new_host("compute-1"), a)
        eventually(lambda: self.query(new, "SHOW DATABASES LIKE 'shop'"), 90, "the cluster on the new host")
        b.ctl("host", "remove", new.name)
        new.wait_for_exit()
        self.first.forget_host(new)
        self.ctl(c, "wait")
        self.ctl(c, "failover")

    @slow
    def test_hosts_join_leave_and_are_replaced(self):
        a, b, c = self.hosts
        new = self.first.join(self.first.new_host("compute-1"), a)
        eventually(lambda: self.ctl(new, "wait"), 60, "the cluster on the new host")
        self.ctl(new, "instance", "create", "db-4", "--host", new.name)
        self.ctl(b, "wait")
        b.ctl("host", "remove", new.name)
        new.wait_for_exit()
        self.first.forget_host(new)
        self.assertEqual([instance["id"] for instance in exported(c, self.shop)["instances"]], ["db-1", "db-2", "db-3"])
        known = (new.directory / "var/control/deployment.key").read_text()
        for host in self.hosts:
            eventually(lambda: "\n1 " in "\n" + (host.directory / "var/control/deployment.key").read_text(), what="a new deployment key")
        self.assertNotIn("\n1 ", "\n" + known)

        self.first.allow_error("az-c")
        c.kill()
        shutil.rmtree(c.directory / "var")
        c.start()
        for disk in ("disk1", "disk2"):
            eventually(lambda: c.ctl("copy", "replace", "az-c", f"./var/az-c/{disk}"), 60, "the replacement of a copy")
        self.ctl(a, "wait", "--healthy", "--timeout", "120")
        self.assertEqual(self.query(c, "SHOW DATABASES LIKE 'shop'"), (("shop",),))

    @slow
    def test_a_store_that_was_rolled_back_is_repaired(self):
        a, b, c = self.hosts
        gone = self.first.id + "-gone"
        a.ctl("cluster", "clone", gone, timeout_s=180)
        stop_etcd(self.hosts)
        for host in self.hosts:
            shutil.copytree(host.directory / "etcd", host.directory / "snapshot")
            host.start_etcd()
        eventually(lambda: self.ctl(b, "tag", "set", "after=snapshot"), 60, "etcd")
        b.ctl("cluster", "delete", gone, "--skip-final-snapshot")

        stop_etcd(self.hosts)
        c.kill_daemon()
        c.start_daemon()
        eventually(lambda: self.status(c)["tags"] == {"after": "snapshot"}, 30, "a start without the store")
        for host in self.hosts:
            shutil.rmtree(host.directory / "etcd")
            (host.directory / "snapshot").rename(host.directory / "etcd")
            host.start_etcd()
        eventually(lambda: any("rolled back" in host.ctl("event", "list").stdout for host in self.hosts), 60, "the repair")
        for host in self.hosts:
            self.assertEqual(set(listed(host)), {self.first.id, self.shop})
            self.assertEqual(exported(host, self.shop)["tags"], {"after": "snapshot"})
        self.query(c, "CREATE TABLE shop.t (i INT)")

    @slow
    def test_the_mounts_keep_a_swap_that_the_first_host_to_return_has_missed(self):
        a, b, c = self.hosts
        c.kill()
        a.ctl("cluster", "stop", self.first.id, timeout_s=180)
        a.ctl("cluster", "swap-endpoints", self.first.id, self.shop, timeout_s=180)
        endpoints = exported(a)["endpoints"]
        for host in (a, b):
            eventually(lambda: all(endpoints[0]["listen"] in path.read_text() for path in host.directory.glob("var/az-*/*/*.spec")), what="the specs")
        for host in (a, b):
            host.kill()
        for host in self.hosts:
            for lost in ("etcd", "var/control", "var/clusters", "var/run"):
                shutil.rmtree(host.directory / lost)
            host.start_etcd()
        c.start_daemon()
        eventually(lambda: listed(c), 60, "the import of the older spec")
        for host in (a, b):
            host.start_daemon()
        eventually(lambda: all(listed(host)[self.first.id]["state"] == "stopped" for host in self.hosts), 60, "the repair")
        self.assertEqual(exported(c)["endpoints"], endpoints)
        a.ctl("cluster", "start", self.first.id, timeout_s=180)

    @slow
    def test_the_copies_are_adopted_after_the_loss_of_everything_else(self):
        a, b, _ = self.hosts
        for host in self.hosts:
            eventually(lambda: len(list(host.directory.glob("var/az-*/*/clusters/*/*.spec"))) == 2, what="the specs on the mounts")
        for host in self.hosts:
            host.kill()
        for host in self.hosts:
            for lost in ("etcd", "var/control", "var/clusters", "var/run"):
                shutil.rmtree(host.directory / lost)
            host.start()
        self.first.wait()
        self.assertNotIn(self.shop, listed(a))
        b.ctl("cluster", "adopt", self.shop, "--confirm", timeout_s=180)
        self.query(a, "CREATE TABLE shop.t (i INT)")

    @slow
    def test_the_mounts_repair_a_rollback_of_all_hosts(self):
        a, b, _ = self.hosts

        def restart_after(command):
            for host in self.hosts:
                host.kill()
            for host in self.hosts:
                subprocess.run(command, shell=True, cwd=host.directory, check=True)
                host.start()
            self.first.wait()
        state = "etcd var/control var/clusters var/run"  # The mounts are in var too.
        restart_after(f"mkdir older && cp -a --parents {state} older")
        eventually(lambda: self.ctl(b, "tag", "set", "after=snapshot"), 60, "the start")
        b.ctl("cluster", "stop", self.shop, timeout_s=180)
        eventually(lambda: states_on_mounts(self.first, self.shop) == ["stopped"] * 6, what="the states")
        restart_after(f"rm -r {state} && cp -a older/. .")
        eventually(lambda: listed(a)[self.shop]["state"] == "stopped", 60, "the repair")
        self.assertEqual(exported(a, self.shop)["tags"], {"after": "snapshot"})
        a.ctl("cluster", "start", self.shop, timeout_s=180)
        self.query(a, "CREATE TABLE shop.t (i INT)")

    @slow
    def test_the_mounts_repair_an_older_store_after_the_loss_of_everything_else(self):
        a, b, _ = self.hosts
        stop_etcd(self.hosts)
        for host in self.hosts:
            shutil.copytree(host.directory / "etcd", host.directory / "snapshot")
            shutil.copy2(host.directory / "var/control/deployment.key", host.directory)
            host.start_etcd()
        eventually(lambda: self.ctl(b, "tag", "set", "after=snapshot"), 60, "etcd")
        b.ctl("cluster", "stop", self.shop, timeout_s=180)
        eventually(lambda: states_on_mounts(self.first, self.shop) == ["stopped"] * 6, what="the states")
        for host in self.hosts:
            host.kill()
        for host in self.hosts:
            for lost in ("etcd", "var/control", "var/clusters", "var/run"):
                shutil.rmtree(host.directory / lost)
            (host.directory / "snapshot").rename(host.directory / "etcd")
            (host.directory / "var/control").mkdir(0o700)
            shutil.copy2(host.directory / "deployment.key", host.directory / "var/control")
            host.start()
        self.first.wait()
        self.assertEqual((listed(a)[self.shop]["state"], exported(a, self.shop)["tags"]), ("stopped", {"after": "snapshot"}))
        a.ctl("cluster", "start", self.shop, timeout_s=180)
        self.query(a, "CREATE TABLE shop.t (i INT)")
