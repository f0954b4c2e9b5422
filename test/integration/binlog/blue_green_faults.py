"""Upgrades a bank from MySQL 8.0 to 8.4 with a blue/green deployment and switches back, while processes are killed."""
import contextlib
import os
import random
import signal
import time

from lib.cluster import eventually
from lib.replication.blue_green import Deployment, with_binary_log
from lib.runtime_clusters import address_of, ctl_json, listed
from lib.test_case import IntegrationTest, slow
from lib.workload import BankLoad

VICTIMS = ("sixfoldd", "production", "standby", "proxy", "storage")


class KilledProcesses(IntegrationTest):
    def setUp(self):
        def change(config):
            with_binary_log(config)
            config.update(instances=config["instances"][:2], endpoints=config["endpoints"][:2], engine_version="8.0")
        self.first = self.enterContext(self.cluster(change=change))
        self.first.allow_error("replication receiver|exited|was killed|blue-green-switchover")
        self.pair = Deployment(self.first, self.first.id)
        self.pair.query("CREATE DATABASE load_test", "CREATE TABLE load_test.probe (id INT)")
        self.load = BankLoad(lambda: self.pair.connect(database="load_test"))
        self.load.prepare()

    def pid_of(self, victim, production):
        standby = self.pair.green if production == self.pair.blue else self.pair.blue
        status = ctl_json(self.first, "--cluster", standby if victim == "standby" else production, "status")
        if victim in ("proxy", "storage"):
            return status["proxy"]["pid"] if victim == "proxy" else status["storage"][0]["pid"]
        return next(entry["pid"] for entry in status["instances"] if entry["role"] == "writer")

    def switch(self, victim, delay_s):
        """Kills a process `delay_s` after the request for a switchover, and checks the outcome."""
        before = self.pair.await_replication("running")
        for cluster_id in (self.pair.blue, self.pair.green):
            self.first.ctl("--cluster", cluster_id, "wait")
        pid = victim != "sixfoldd" and self.pid_of(victim, before[before["production"]])
        action = "switchover" if before["production"] == "blue" else "switch_back"
        self.assertEqual(self.first.api("POST", f"/v1/blue_green/change/{action}", {})[0], 200)
        time.sleep(delay_s)
        if pid:
            os.kill(pid, signal.SIGKILL)
        else:
            self.first.kill_daemon()
            self.first.start_daemon()
            eventually(lambda: listed(self.first), 60, "the API")
        after = self.pair.await_replication("running")
        self.assertNotEqual(after["production"], before["production"], after)
        self.load.wait_for_progress(30)
        self.assertEqual(eventually(self.pair.writable, 60, "both writers"), [after[after["production"]]])
        self.assertEqual(self.pair.query("SELECT LEFT(VERSION(), 3)"), (("8.4" if after["production"] == "green" else "8.0",),))

    def check_both_sides(self):
        for cluster_id in (self.pair.blue, self.pair.green):
            with contextlib.closing(self.pair.connect(address_of(self.first, cluster_id), database="load_test")) as connection:
                with contextlib.suppress(AssertionError):
                    eventually(lambda: not self.load.check(connection), 30)
                self.assertEqual(self.load.check(connection), [], cluster_id)
        self.report(self.load.summary())

    def run_switchovers(self, victims):
        with self.load:
            self.pair.create("--engine-version", "8.4")
            for victim in victims:
                self.switch(victim, random.uniform(0, 0.12))
        self.check_both_sides()

    def test_the_daemon_and_the_writer(self):
        self.run_switchovers(("sixfoldd", "production"))

    @slow
    def test_every_kind_of_process_in_both_directions(self):
        self.run_switchovers(VICTIMS * 6)

    def test_a_crash_of_the_daemon_during_the_creation(self):
        with self.load:
            self.pair.ctl("create", "--green-id", self.pair.green, "--no-wait")
            time.sleep(random.uniform(0, 0.5))
            self.first.kill_daemon()
            self.first.start_daemon()
            self.pair.await_replication("running")
        self.assertEqual(self.pair.writable(), [self.pair.blue])
        self.check_both_sides()
