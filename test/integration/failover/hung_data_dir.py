"""Tests that a cluster commits, fails over and reports its health while the disk of data_dir or log_dir hangs."""
import concurrent.futures
import json

from lib.cluster import eventually
from lib.encrypted_disk import EncryptedDisk
from lib.runtime_clusters import ClusterApi
from lib.test_case import IntegrationTest, slow


class HungDataDir(IntegrationTest):
    def start(self, setting):
        self.disk = self.enterContext(EncryptedDisk(encrypt=False))
        self.server = self.cluster(change=lambda config: config.update({setting: str(self.disk.path / "var")}))
        if setting == "data_dir":
            (self.server.directory / "var").symlink_to(self.disk.path / "var")
        self.enterContext(self.server)
        self.server.allow_error("does not respond")

    def health(self):
        return json.loads(self.server.ctl("status", "--json", check=False).stdout)["health"]

    def commit(self, name):
        eventually(lambda: self.server.query(f"CREATE DATABASE IF NOT EXISTS {name}") == (), 30, "a commit")

    def check_failovers(self):
        with self.disk.frozen():
            self.commit("d1")
            self.server.ctl("failover")
            self.commit("d2")
            # This writer has logged its promotion, so one of its threads survives SIGKILL.
            self.server.kill(self.server.writer())
            self.commit("d3")
        eventually(lambda: self.health()["ok"], 60, "the restart of the instances")
        self.assertEqual(len(self.server.query("SHOW DATABASES LIKE 'd_'")), 3)

    def test_failovers_without_data_dir(self):
        self.start("data_dir")
        self.check_failovers()

    def test_failovers_without_log_dir(self):
        self.start("log_dir")
        self.check_failovers()

    def test_a_proxy_that_cannot_start_is_reported(self):
        self.start("log_dir")
        (self.disk.path / "var/proxy.log").unlink()  # The next proxy must create it.
        with self.disk.frozen():
            self.server.kill("proxy")
            eventually(lambda: "does not respond" in str(self.health()["reasons"]), 30, "the detection of the hang")
            self.assertFalse(self.health()["writable"])
        self.commit("d")

    def test_a_job_is_started_while_a_write_hangs(self):
        self.start("data_dir")
        with concurrent.futures.ThreadPoolExecutor(1) as pool, self.disk.frozen():
            self.assertIn("does not respond", self.server.ctl("tag", "set", "a=1", check=False).stderr)
            job = pool.submit(self.server.ctl, "backup", "list", check=False)
            concurrent.futures.wait([job], timeout=2)  # It ends only if the kernel lets it open its log.
            self.server.kill(self.server.writer())
            self.commit("d")

    def test_changes_are_refused_and_stay_undone(self):
        self.start("data_dir")
        writer = self.server.writer()
        with self.disk.frozen():
            # The first write is under way when the hang is noticed.
            for command in ("snapshot create refused", "cluster create refused", "parameter set max_connections=77", "usage show", "instance reboot db-3"):
                self.assertIn("does not respond", self.server.ctl(*command.split(), check=False).stderr, command)
            self.assertIn("cannot restart processes", str(self.health()["reasons"]))
            self.assertTrue(self.health()["writable"])
            self.assertEqual(self.server.writer(), writer)
        eventually(lambda: self.server.ctl("usage", "show"), 30, "the end of the hang")
        self.server.kill_daemon()
        self.server.start_daemon()
        eventually(lambda: self.health()["ok"], 60, "the adoption")
        self.assertEqual(ClusterApi(self.server).call("GET", "/v1/operations")["operations"], [])
        self.assertNotIn("max_connections", self.server.ctl("config", "export").stdout)

    @slow
    def test_a_hang_that_outlasts_the_periodic_writes(self):
        self.start("data_dir")
        writer = self.server.writer()
        with self.disk.frozen():
            for second in range(70):  # The histories are written once a minute.
                self.server.query(f"CREATE DATABASE d{second}")
                self.server.query("DO SLEEP(1)")
                self.assertEqual(self.server.writer(), writer)
            self.server.kill(writer)
            self.commit("last")
        eventually(lambda: self.health()["ok"], 60, "the restart of the instance")
