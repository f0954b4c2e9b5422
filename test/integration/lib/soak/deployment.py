"""Sets up the servers of the soak test, as the guides describe them.

The cluster runs from the packages on three simulated hosts, with encryption, the binary log, auto scaling and a backup in MinIO.
A MySQL server replicates from it, and an encrypted cluster in another region is its global secondary.
"""
import contextlib
import json
import shlex
import shutil

import yaml

from lib.cluster import eventually
from lib.encrypted_cluster import move_to_disk
from lib.encrypted_disk import EncryptedDisk
from lib.hosts.packaged_hosts import PackagedHosts, tokens_in
from lib.regions import GLOBAL_ID, Region, pair_with_hosts
from lib.replication.binlog import MySqlReplica
from lib.services.minio import Minio

BRIDGE = "10.77.0.254"  # The address of the test itself.
CLUSTER_ID = "main"
WAIT_S = 240
CONNECTIONS_PER_READER = 20
# The periodic work runs far more often than by default, so that an hour has the checkpoints, exports and scrubs of days.
# Retained data expires early for the same reason: with the default backtrack window, the volume would grow for two hours.
# All servers share the CPUs of one machine, so a process may be silent for longer.
SETTINGS = {"segment_bytes": 4 << 20, "keep_log_bytes": 16 << 20, "recent_bytes": 128 << 20, "checkpoint_interval_ms": 30_000,
            "backup_export_interval_s": 180, "scrub_interval_ms": 300_000, "backtrack_window_s": 300,
            "hang_after_ms": 4000, "writer_silence_ms": 2000}
PARAMETERS = {"binlog_format": "ROW", "max_binlog_size": 4 << 20, "binlog_expire_logs_seconds": 600}
AUTO_SCALING = {"max": 3, "metric": "connections", "target": CONNECTIONS_PER_READER, "scale_out_cooldown_s": 0, "scale_in_cooldown_s": 5}


class Deployment(contextlib.ExitStack):
    """The servers, for use as a context manager. The hosts install the packages in the directory `packages`."""

    def __init__(self, build, packages):
        super().__init__()
        self.build, self.packages = build, packages

    def __enter__(self):
        with contextlib.ExitStack() as on_failure:
            on_failure.push(self)
            self.cluster = self.enter_context(PackagedHosts(self.build, self.packages))
            self.cluster.allow_error(".")  # The report lists the errors, which faults are expected to cause.
            self.hosts = self.cluster.others()
            self.minio = self.enter_context(Minio(BRIDGE))
            self.secondary = Region(self.build, "west", settings=SETTINGS)
            self._create_cluster()
            self._add_secondary()
            self.replica = self.enter_context(MySqlReplica(["--replica-net-timeout=10"]))
            self.replica.follow(3306, host=self.hosts[0].address, password=self.cluster.password)
            self.wait_until_healthy()
            on_failure.pop_all()
        return self

    def _create_cluster(self):
        first, *others = self.hosts
        region = pair_with_hosts(self.secondary, self.cluster)
        for host in self.hosts:
            host.require_encryption()
            for path in region["tls"].values():
                shutil.copy(path, host.directory)
            host.shell("install -D -o sixfold -m 600 -t /etc/sixfold/region ca.pem east.pem east.key")
        region["tls"] = {"ca": "/etc/sixfold/region/ca.pem", "cert": "/etc/sixfold/region/east.pem", "key": "/etc/sixfold/region/east.key"}
        (first.directory / "more.yaml").write_text(yaml.safe_dump(
            {"settings": SETTINGS, "parameters": PARAMETERS, "auto_scaling": AUTO_SCALING, "aws": self.minio.aws, "region": region}))
        addresses = ",".join(f"{host.name}={host.address}" for host in self.hosts)
        done = first.shell(f"sixfoldctl init --hosts {addresses} --mounts /mnt/disk1,/mnt/disk2 --backup {self.minio.url} "
                           "--key-file /etc/sixfold/keys/master.key --with more.yaml")
        for host, token in zip(others, tokens_in(done), strict=True):
            host.shell(f"sixfoldctl join {token}")
        self.cluster.wait_until_healthy()

    def _add_secondary(self):
        disk = self.enter_context(EncryptedDisk(megabytes=8192))
        move_to_disk(self.secondary, disk)
        self.secondary.rewrite(lambda config: config.update(encryption={"key_file": str(disk.key_file)}, parameters=PARAMETERS))
        self.secondary.allow_error(".")
        self.enter_context(self.secondary)
        self.ctl(self.hosts[0], "global", "create", GLOBAL_ID)
        eventually(self.secondary.describe, WAIT_S, "the record of the global cluster")
        self.secondary.await_peers()
        self.secondary.manage("add", self.secondary.id, "--existing", "--replace-data", timeout_s=WAIT_S)

    def ctl(self, host, *arguments):
        """Runs the host's own sixfoldctl and returns its output. Raises Failure if the command fails."""
        return host.shell(shlex.join(["timeout", "180", "sixfoldctl", *arguments])).stdout

    def ctl_json(self, host, *arguments):
        return json.loads(self.ctl(host, *arguments, "--json"))

    def connect_to_secondary(self, **options):
        return self.secondary.connect("main-ro", timeout_s=60, password=self.cluster.password, **options)

    def wait_until_healthy(self):
        """Waits until all hosts report full health, the secondary follows, and the backup is current."""
        for host in self.hosts:
            self.ctl(host, "wait", "--healthy", "--timeout", "170")
        self.secondary.await_states({CLUSTER_ID: "writable", self.secondary.id: "streaming"}, WAIT_S)
        eventually(lambda: self.ctl_json(self.hosts[0], "status")["backup"]["state"] == "ok", WAIT_S, "the backup", interval_s=0.5)

    def logs(self):
        return [*(log for host in self.hosts for log in host.logs() if not log.name.startswith("etcd")), *self.secondary.logs()]

    def save_logs(self, directory):
        shutil.rmtree(directory, ignore_errors=True)
        for name, server in (*self.cluster.hosts.items(), ("secondary", self.secondary)):
            (directory / name).mkdir(parents=True)
            for log in server.logs():
                shutil.copy(log, directory / name)
