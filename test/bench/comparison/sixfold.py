"""A Sixfold cluster on this host, with six copies in three AZs and the default settings."""
import contextlib
import hashlib
import json
import pathlib
import re
import shutil
import socket
import subprocess

from .host import MIB, allocated_bytes, process_tree, wait_until
from .server import PASSWORD, USER, Server

ZONES = ("az-a", "az-b", "az-c")


def build_digest(binaries):
    """Returns a digest of the programs that serve queries, which tells builds of the same version apart."""
    digest = hashlib.sha256()
    for program in ("sixfold-compute", "sixfold-storage", "sixfold-proxy", "sixfoldd"):
        digest.update((binaries / program).read_bytes())
    return digest.hexdigest()[:12]


class Sixfold(Server):
    """`ports` maps the name of each endpoint to its port: "bench" is the cluster endpoint, and each instance has its own."""

    def __init__(self, directory, binaries, extra="", readers=0, name="sixfold"):
        """`extra` holds further lines of the cluster's configuration."""
        super().__init__(name, directory)
        self.binaries, self.extra = binaries, extra
        self.config, self.run = directory / "sixfold.yaml", directory / "var/run"
        self.instances = [f"db-{number + 1}" for number in range(readers + 1)]
        self.ports = {}

    def start(self, launcher=()):
        self.write_config(self.extra)
        self.spawn([*launcher, self.binaries / "sixfoldd", "--config", self.config])
        waited = subprocess.run([self.binaries / "sixfoldctl", "--config", self.config, "wait", "--timeout", "60"], capture_output=True, text=True)
        if waited.returncode != 0:
            raise RuntimeError(f"the cluster did not start: {waited.stderr} {self.log_tail()}")
        self.ports = {endpoint["name"]: int(endpoint["address"].rsplit(":", 1)[1]) for endpoint in self.status()["endpoints"]}
        self.port = self.ports["bench"]

    def stop_with_settings(self, **settings):
        """Stores settings for the next start, and stops the cluster. A restart alone would not read them from the file."""
        self.extra += f"    settings: {json.dumps(settings)}\n"
        self.write_config(self.extra)
        subprocess.run([self.binaries / "sixfoldctl", "--config", self.config, "apply"], check=True, stdout=subprocess.DEVNULL)
        self.stop()

    def start_within(self, group):
        self.start(group.launcher())

    def write_config(self, extra):
        mounts = {zone: [self.directory / zone / disk for disk in ("disk1", "disk2")] for zone in ZONES}
        for pair in mounts.values():
            for mount in pair:
                mount.mkdir(parents=True, exist_ok=True)
        lines = ["clusters:", "  - id: bench", f"    master_user: {USER}", f"    master_password: {PASSWORD}",
                 "    master_auth_plugin: mysql_native_password",  # The other servers use this plugin too.
                 f"    data_dir: {self.directory}/var", "    azs:",
                 *(f"      - {{name: {zone}, mounts: [{first}, {second}]}}" for zone, (first, second) in mounts.items()),
                 "    instances:",
                 *(f"      - {{id: {name}, az: {ZONES[number % 3]}, tier: {min(number, 1)}}}" for number, name in enumerate(self.instances)),
                 "    endpoints:", '      - {name: bench, type: cluster, listen: "127.0.0.1:0"}',
                 *(f'      - {{name: {name}, type: instance, listen: "127.0.0.1:0", instance: {name}}}' for name in self.instances)]
        self.config.write_text("\n".join(lines) + "\n" + extra)

    def version(self):
        return subprocess.run([self.binaries / "sixfoldd", "--version"], check=True, capture_output=True, text=True).stdout.split()[0]

    def status(self):
        return json.loads(subprocess.run([self.binaries / "sixfoldctl", "--config", self.config, "status", "--json"],
                                         check=True, capture_output=True, text=True).stdout)

    def call_storage(self, command):
        """Sends a control command to each storage daemon and yields the replies."""
        for path in self.run.glob("storage-*.control.sock"):
            with socket.socket(socket.AF_UNIX) as control:
                control.settimeout(120)
                control.connect(str(path))
                control.sendall(json.dumps({"cmd": command}).encode() + b"\n")
                with control.makefile() as answer:
                    yield json.loads(answer.readline())

    def checkpoint(self):
        """Requests checkpoints until the base stores of all copies hold every commit that is durable now."""
        durable = max(copy["durable_lsn"] for daemon in self.call_storage("status") for copy in daemon["copies"])

        def is_checkpointed():
            if all(copy["base_lsn"] >= durable for daemon in self.call_storage("status") for copy in daemon["copies"]):
                return True
            list(self.call_storage("checkpoint"))
            return False
        wait_until("the checkpoint", is_checkpointed, 600)

    def finish_load(self):
        self.checkpoint()

    def copies(self):
        return list(self.directory.glob("az-*/disk*/sixfold-*/copy-*"))

    def base_store_bytes(self):
        """Returns the size of the largest of the six base stores."""
        return max(allocated_bytes([copy / "base"]) for copy in self.copies())

    def log_bytes(self):
        """Returns the size of the six logs together."""
        return allocated_bytes(copy / "log" for copy in self.copies())

    def shared_memory_directories(self):
        """Returns the directories in /dev/shm whose files the cluster's processes have mapped."""
        found = set()
        for pid in (pid for process in self.processes for pid in process_tree(process.pid)):
            with contextlib.suppress(OSError):
                found.update(re.findall(r"/dev/shm/sixfold-[^/\s]+(?=/)", pathlib.Path(f"/proc/{pid}/maps").read_text()))
        return [pathlib.Path(name) for name in found]

    def shared_memory_bytes(self):
        return allocated_bytes(self.shared_memory_directories())

    def kill(self):
        directories = self.shared_memory_directories()  # Only a clean shutdown removes them.
        super().kill()
        for directory in directories:
            shutil.rmtree(directory, ignore_errors=True)
