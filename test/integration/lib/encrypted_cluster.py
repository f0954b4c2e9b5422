"""Runs a cluster whose data_dir and mounts are on an EncryptedDisk."""
import contextlib
import json
import os
import signal

from lib.cluster import Cluster, alive, eventually


def move_to_disk(cluster, disk):
    """Puts the directories of a cluster that has not been started on `disk`."""
    for name in ("var", "az-a", "az-b", "az-c"):
        (disk.path / name).mkdir(exist_ok=True)
        (cluster.directory / name).symlink_to(disk.path / name)


class ClusterOnDisk(Cluster):
    """A cluster with one instance. `encryption` is that section of its configuration: None omits it, and True selects the disk's key file."""

    def __init__(self, build, disk, encryption=True, change=None, **options):
        def configure(cluster):
            del cluster["instances"][1:], cluster["endpoints"][1:]
            if encryption is not None:
                cluster["encryption"] = {"key_file": str(disk.key_file)} if encryption is True else encryption
            if change:
                change(cluster)
        super().__init__(build, change=configure, **options)
        self.disk = disk
        move_to_disk(self, disk)

    def stop(self):
        self.check_logs()  # Most logs are locked afterwards.
        super().stop()

    def crash(self):
        """Kills sixfoldd and all its children."""
        pids = self.pids().values()
        self.kill_daemon()
        self.daemon = None
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        eventually(lambda: not any(alive(pid) for pid in pids))

    def refusal(self):
        """Starts sixfoldd, which must fail, and returns its output."""
        status = self.start_daemon().wait(60 * self.slow)
        self.daemon = None
        output = (self.directory / f"sixfoldd-{self.daemons}.log").read_text()
        assert status == 1, output
        return output

    def encryption(self, *options):
        return json.loads(self.ctl(*options, "encryption", "show", "--json").stdout)["encryption"]
