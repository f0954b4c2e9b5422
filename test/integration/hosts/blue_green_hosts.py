"""Tests a blue/green deployment of a restored cluster on three hosts."""
import contextlib
import random

import pymysql

from lib.cluster import eventually
from lib.many_hosts_cluster import ManyHosts
from lib.releases import wait_for_feature_level
from lib.replication.blue_green import READ_ONLY, Deployment
from lib.runtime_clusters import address_of, ctl_json, query_at
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import three_hosts_skip_reason
from lib.workload import BankLoad


@slow
class BlueGreenOnHosts(IntegrationTest):
    def setUp(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        first = self.first = self.enterContext(ManyHosts(self.build, compute_hosts=0).with_shared_backup())
        first.allow_error("replication receiver")
        self.hosts = list(first.hosts.values())
        self.hosts[0].ctl("cluster", "restore", first.id + "-shop", "--latest", "--parameter", "binlog_format=ROW", timeout_s=180)
        wait_for_feature_level(self.hosts, "--cluster", first.id + "-shop")
        self.pair = Deployment(self.hosts[1], first.id + "-shop", first.password)
        self.pair.query("CREATE DATABASE load_test", "CREATE TABLE load_test.probe (id INT)")
        addresses = [address_of(host, self.pair.blue) for host in self.hosts]
        self.load = BankLoad(lambda: self.pair.connect(random.choice(addresses), database="load_test"))
        self.load.prepare()

    def check_nothing_is_lost(self, production):
        self.assertEqual(eventually(self.pair.writable, 60, "both writers"), [production])
        with contextlib.closing(self.pair.connect(database="load_test")) as connection:
            self.assertEqual(self.load.check(connection), [])

    def test_any_host_switches_and_the_others_complete_it(self):
        a, _, c = self.hosts
        address = address_of(a, self.pair.blue)
        with self.load:
            self.pair.create()
            self.assertNotIn("warning", self.pair.ctl("switchover", manager=c).stdout)
            self.load.wait_for_progress(50)
            ctl_json(a, "blue-green", "switch-back", "change", "--no-wait")
            a.kill()
            eventually(lambda: self.pair.await_replication("running")["production"] == "blue", 120, "the end of the switchover")
            self.load.wait_for_progress(50)
            self.first.allow_error("is in use by another program")  # One cluster may start while the other still has its former addresses.
            a.start()
            self.pair.await_replication("running", manager=a)
        eventually(lambda: query_at(address, "INSERT INTO load_test.probe VALUES (1)", password=self.first.password) == (), 60,
                   "the production cluster on the restarted host")
        self.check_nothing_is_lost(self.pair.blue)

    def test_a_host_that_is_cut_off_cannot_write_to_the_former_production_cluster(self):
        a = self.hosts[0]
        with self.load:
            self.pair.create()
            a.cut_off()
            eventually(lambda: self.pair.ctl("switchover", check=False).returncode == 0, 120, "a switchover", interval_s=0.5)
            self.load.wait_for_progress(50)
            a.heal()
            eventually(lambda: self.pair.await_replication("running", manager=a)["production"] == "green", 120)
            self.load.wait_for_progress(50)
        self.check_nothing_is_lost(self.pair.green)

    def test_the_deletion_waits_for_a_host_that_has_missed_the_switchover(self):
        a, b, c = self.hosts
        outdated = address_of(c, self.pair.blue)
        self.pair.create()
        c.kill_daemon()
        eventually(lambda: self.pair.ctl("switchover", check=False).returncode == 0, 120, "a switchover", interval_s=0.5)
        ctl_json(a, "blue-green", "delete", "change", "--no-wait")
        eventually(lambda: "host-c" in self.pair.show()["problem"], 120, "the reason for the wait")
        session = self.enterContext(contextlib.closing(self.pair.connect(outdated))).cursor()
        with self.assertSqlError(READ_ONLY):
            session.execute("INSERT INTO load_test.probe VALUES (1)")
        c.start_daemon()
        eventually(lambda: not ctl_json(b, "blue-green", "list")["deployments"], 120, "the deletion")
        with self.assertRaisesRegex(pymysql.OperationalError, "2013|2006"):
            session.execute("INSERT INTO load_test.probe VALUES (1)")
        self.assertEqual(self.pair.writable(), [self.pair.blue, self.pair.green])
