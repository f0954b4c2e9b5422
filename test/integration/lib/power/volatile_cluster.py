"""Runs a cluster whose data_dir and mounts are each on a disk with a volatile write cache."""
import pathlib
import signal

from lib.cluster import Cluster, remove_cluster_files, remove_shared_memory
from lib.power.volatile_disks import VolatileDisks


class VolatileCluster(Cluster):
    def __init__(self, build, **options):
        super().__init__(build, **options)
        config = self.config["clusters"][0]
        paths = [config["data_dir"]] + [mount for az in config["azs"] for mount in az["mounts"]]
        try:
            self.disks = VolatileDisks([pathlib.Path(path) for path in paths])
        except BaseException:
            remove_cluster_files(self.id, self.directory)
            raise
        self.log_disk_fills_up = True  # The last line of a log may be incomplete.

    def power_cycle(self, survival_rate, seed):
        """Kills all processes at a power failure, and returns the number of lost sectors. sixfoldd stays down."""
        def kill_all():
            self.daemon.send_signal(signal.SIGKILL)  # It would restart the others.
            self.kill_processes()

        lost = self.disks.power_cycle(kill_all, survival_rate, seed)
        self.daemon.wait()
        remove_shared_memory(self.id)
        return lost

    def remove_files(self):
        self.disks.close()
        super().remove_files()
