"""The servers of a run. Each has a directory under `data`, and its log is copied to `logs` when it is removed."""
import contextlib
import shutil

from .host import in_parallel
from .peers import MariaDb, MySql, MySqlInstallation, ReplicatedMySql
from .sixfold import Sixfold

PEERS = ("mariadb", "mysql", "mysql_replicated")


class ServerPool:
    """`builds` maps "sixfold", and optionally "before", to directories of programs. `peers` is a subset of PEERS."""

    def __init__(self, builds, peers, data, logs, stops_cleanly=False):
        self.stops_cleanly = stops_cleanly
        self.builds, self.peers, self.data, self.logs = builds, peers, data, logs
        self.running = {}  # By name.

    def new_cluster(self, name):
        return Sixfold(self.data / name, self.builds[name], readers=2, name=name)

    def start(self, names):
        """Starts those of the named servers that were selected. Returns the error of each that did not start, by name."""
        installation = MySqlInstallation(self.data / "empty-mysql")
        peers = [MariaDb(self.data / "mariadb"), MySql(self.data / "mysql", installation), ReplicatedMySql(self.data / "replicated", installation)]
        candidates = [*map(self.new_cluster, self.builds), *(peer for peer in peers if peer.name in self.peers)]
        self.running = {server.name: server for server in candidates if server.name in names}
        errors = {}

        def start_server(server):
            try:
                server.start()
            except Exception as error:
                errors[server.name] = error
        in_parallel(start_server, self.running.values())
        self.keep_only(self.running.keys() - errors.keys())
        return errors

    def keep_only(self, names):
        """Removes all other servers."""
        for name in self.running.keys() - set(names):
            self.remove(self.running.pop(name))

    def remove(self, server):
        if self.stops_cleanly:
            server.stop()
        with contextlib.suppress(OSError), open(server.directory / "log", "rb") as log, open(self.logs / f"{server.name}.log", "ab") as copy:
            shutil.copyfileobj(log, copy)
        server.remove()

    def replace_cluster(self):
        """Replaces Sixfold with an empty cluster."""
        self.remove(self.running["sixfold"])
        self.running["sixfold"] = self.new_cluster("sixfold")
        self.running["sixfold"].start()

    def others_cpu_seconds(self, server):
        """Returns the CPU time that all servers except this one have used."""
        return sum(other.cpu_seconds() for other in self.running.values() if other is not server)
