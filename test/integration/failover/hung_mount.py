"""Tests that a mount which hangs does not keep sixfoldd from replacing the writer."""
import concurrent.futures
import contextlib
import ctypes
import json
import os
import pathlib

from lib.cluster import eventually
from lib.encrypted_cluster import ClusterOnDisk
from lib.encrypted_disk import EncryptedDisk
from lib.runtime_clusters import ClusterApi
from lib.skips import MachineLimit
from lib.test_case import IntegrationTest, slow

MNT_DETACH = 2


class HungMount(IntegrationTest):
    def setUp(self):
        self.disk = self.enterContext(EncryptedDisk(encrypt=False))

        def use_disk(config):
            config["azs"][2]["mounts"][1] = str(self.disk.path)
        self.server = self.enterContext(self.cluster(change=use_disk))

    @contextlib.contextmanager
    def unanswered(self, directory):
        """Covers a directory with a FUSE file system that has no server, so that even stat() hangs."""
        if not os.access("/dev/fuse", os.W_OK):
            raise MachineLimit("/dev/fuse is not available")
        device = os.open("/dev/fuse", os.O_RDWR)
        try:
            options = f"fd={device},rootmode=40000,user_id=0,group_id=0".encode()
            self.assertEqual(ctypes.CDLL(None).mount(b"hung", bytes(directory), b"fuse", 0, options), 0)
            yield
        finally:
            ctypes.CDLL(None).umount2(bytes(directory), MNT_DETACH)
            os.close(device)

    def hung_threads(self):
        threads = pathlib.Path(f"/proc/{self.server.daemon.pid}/task").iterdir()
        return sum("fuse" in (thread / "wchan").read_text() for thread in threads)

    def states_of(self, name):
        return [each["state"] for each in json.loads(self.server.ctl("cluster", "list", "--json").stdout)["clusters"] if each["id"] == name]

    def test_a_failover_while_a_cluster_is_being_created(self):
        writer, other = self.server.writer(), self.server.id + "-other"
        with self.disk.frozen():
            self.server.ctl("cluster", "create", other, "--no-wait")
            eventually((self.server.directory / "az-c/disk1/clusters" / other).exists, 20, "the creation to reach the last mount")
            self.server.kill(writer)
            eventually(lambda: self.server.query("CREATE DATABASE IF NOT EXISTS d") == (), 20, "a commit on the new writer")
            self.assertEqual(self.states_of(other), ["creating"])
        eventually(lambda: self.states_of(other) == ["available"], 60, "the creation to finish")

    def test_a_failover_while_requests_wait_for_the_mount(self):
        api = ClusterApi(self.server)
        old = api.create("old")
        api.run("POST", f"/v1/clusters/{old}/stop")
        self.server.ctl("snapshot", "create", "first")
        requests = [("POST", "/v1/clusters", {"id": "created"}), ("POST", "/v1/clones", {"id": "cloned"}),
                    ("POST", "/v1/restore", {"id": "restored", "snapshot": "first"}),
                    ("DELETE", f"/v1/clusters/{old}", {"final_snapshot": "last"})]
        with concurrent.futures.ThreadPoolExecutor(len(requests)) as pool, self.unanswered(self.disk.path / "clusters"):
            replies = [pool.submit(api.request, *request) for request in requests]
            eventually(lambda: self.hung_threads() >= len(requests), 30, "the requests to reach the mount")
            api.call("DELETE", f"/v1/clusters/{old}", {"skip_final_snapshot": True})
            self.server.kill(self.server.writer())
            eventually(lambda: self.server.query("CREATE DATABASE IF NOT EXISTS d") == (), 20, "a commit on the new writer")
            for reply in replies:
                self.assertIn("the check of the mounts did not finish", str(reply.result()))
            self.assertEqual(self.states_of(old), ["deleting"])
        eventually(lambda: not self.states_of(old), 60, "the removal of the cluster")

    def test_a_failover_while_a_start_and_new_mounts_wait_for_the_mount(self):
        api = ClusterApi(self.server)
        old = api.create("old")
        api.run("POST", f"/v1/clusters/{old}/stop")
        new = str(self.disk.path / "clusters/new")
        self.server.rewrite(lambda cluster: cluster["azs"][0]["mounts"].append(new))
        requests = [("POST", "/v1/disks", {"az": "az-a", "path": new + "-disk"}), ("POST", "/v1/apply", {}),
                    ("POST", "/v1/nodes", {"name": "second", "az": "az-a", "mounts": [new + "-node"]})]
        with concurrent.futures.ThreadPoolExecutor(len(requests)) as pool, self.unanswered(self.disk.path / "clusters"):
            api.call("POST", f"/v1/clusters/{old}/start")
            replies = [pool.submit(api.request, *request) for request in requests]
            eventually(lambda: self.hung_threads() > len(requests), 30, "the requests to reach the mount")
            self.server.kill(self.server.writer())
            eventually(lambda: self.server.query("CREATE DATABASE IF NOT EXISTS d") == (), 20, "a commit on the new writer")
            for reply in replies:
                self.assertIn("the check of the mounts did not finish", str(reply.result()))
        eventually(lambda: self.states_of(old) == ["available"], 60, "the start of the cluster")

    def test_sixfoldd_restarts_and_adopts_its_clusters(self):
        self.check_restart(self.server, self.disk.path)

    @slow
    def test_sixfoldd_restarts_and_adopts_encrypted_clusters(self):
        self.server.stop()
        with EncryptedDisk() as disk, ClusterOnDisk(self.build, disk) as server:
            self.check_restart(server, disk.path / "az-c/disk2")

    def check_restart(self, server, mount):
        api = ClusterApi(server)
        other, writer = api.create("other"), server.writer()
        server.allow_error("az-c|not connected|connection abort")
        with self.unanswered(mount):
            server.kill_daemon()
            server.start_daemon()
            eventually(lambda: api.call("GET", "/v1/status", at=other), 30, "the adoption of the other cluster")
            eventually(lambda: server.kill(writer), 20, "the adoption of the writer")
            eventually(lambda: server.query("CREATE DATABASE IF NOT EXISTS d") == (), 30, "a commit on the new writer")

    @slow
    def test_the_creation_fails_and_is_undone_when_the_disk_returns(self):
        other = self.server.id + "-other"
        self.server.allow_error("whether a disk hangs")
        with self.disk.frozen():
            self.assertIn("whether a disk hangs", self.server.ctl("cluster", "create", other, check=False).stderr)
        eventually(lambda: not self.states_of(other), 60, "the removal of the cluster")
        self.assertEqual(list(self.disk.path.glob("clusters/*")), [])
