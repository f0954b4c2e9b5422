"""Tests that a mount which accepts no writes does not keep sixfoldd from replacing the writer."""
import contextlib
import json

from lib.cluster import eventually
from lib.encrypted_disk import EncryptedDisk, run_system_command
from lib.test_case import IntegrationTest, slow


class HungMount(IntegrationTest):
    def setUp(self):
        self.disk = self.enterContext(EncryptedDisk(encrypt=False))

        def use_disk(config):
            config["azs"][2]["mounts"][1] = str(self.disk.path)
        self.server = self.enterContext(self.cluster(change=use_disk))

    @contextlib.contextmanager
    def frozen(self):
        run_system_command("fsfreeze", "--freeze", self.disk.path)
        try:
            yield
        finally:
            run_system_command("fsfreeze", "--unfreeze", self.disk.path)

    def states_of(self, name):
        return [each["state"] for each in json.loads(self.server.ctl("cluster", "list", "--json").stdout)["clusters"] if each["id"] == name]

    def test_a_failover_while_a_cluster_is_being_created(self):
        writer, other = self.server.writer(), self.server.id + "-other"
        with self.frozen():
            self.server.ctl("cluster", "create", other, "--no-wait")
            eventually((self.server.directory / "az-c/disk1/clusters" / other).exists, 20, "the creation to reach the last mount")
            self.server.kill(writer)
            eventually(lambda: self.server.query("CREATE DATABASE IF NOT EXISTS d") == (), 20, "a commit on the new writer")
            self.assertEqual(self.states_of(other), ["creating"])
        eventually(lambda: self.states_of(other) == ["available"], 60, "the creation to finish")

    @slow
    def test_the_creation_fails_and_is_undone_when_the_disk_returns(self):
        other = self.server.id + "-other"
        self.server.allow_error("whether a disk hangs")
        with self.frozen():
            self.assertIn("whether a disk hangs", self.server.ctl("cluster", "create", other, check=False).stderr)
        eventually(lambda: not self.states_of(other), 60, "the removal of the cluster")
        self.assertEqual(list(self.disk.path.glob("clusters/*")), [])
