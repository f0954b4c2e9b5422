"""Runs a cluster on three simulated hosts: network namespaces of one machine that are joined by a bridge.

Each host has its own etcd, sixfoldd, disk, /dev/shm and clocks (host_machine.py).
The configuration is conf/three-hosts.yaml with a unique cluster ID,
smaller files and test timeouts. Tests can kill a host, partition it in one or both directions, and slow its network
down. The namespaces disappear when their processes exit.

The test process moves to a namespace of its own, which contains the bridge and serves as the network of the clients.
"""
import contextlib
import ctypes
import datetime
import json
import os
import pathlib
import random
import re
import shutil
import signal
import subprocess
import tempfile
import time

import yaml

from lib.cluster import ROOT, Failure, alive, eventually, remove_cluster_files
from lib.hosts.host_machine import HostMachine

CLONE_NEWNET = 0x40000000
HOSTS = ("host-a", "host-b", "host-c")
UNUSED_MAC_ADDRESS = "02:00:00:00:0f:ff"  # Packets sent to this address are lost.


def run(*command, check=True):
    done = subprocess.run(command, capture_output=True, text=True)
    if check and done.returncode != 0:
        raise Failure(f"{' '.join(command)}: {done.stderr.strip()}")
    return done


def three_hosts_skip_reason():
    """Returns the reason why this machine cannot simulate three hosts, or None if it can."""
    for program in ("ip", "nsenter", "unshare", "openssl", "etcd"):
        if shutil.which(program) is None:
            return f"{program} is not installed"
    probe = "ip link set lo up && ip link add switch type bridge && ip link add end1 type veth peer name end2"
    done = run("unshare", "--net", "sh", "-c", probe, check=False)
    return None if done.returncode == 0 else f"no network namespaces: {done.stderr.strip()}"


class Switch:
    """The bridge between the hosts. It is created once per process, in a new namespace that the process enters."""
    created = False

    @classmethod
    def create(cls):
        if cls.created:
            return
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
            raise Failure(f"unshare: {os.strerror(ctypes.get_errno())}")
        run("ip", "link", "set", "lo", "up")
        run("ip", "link", "add", "br0", "type", "bridge")
        run("ip", "address", "add", "10.77.0.254/24", "dev", "br0")
        run("ip", "link", "set", "br0", "up")
        cls.created = True


class Host:
    """A simulated host: a HostMachine and the processes that run on it."""

    def __init__(self, cluster, number, name, address):
        self.cluster, self.name, self.address = cluster, name, address
        self.port = f"port{number}"  # The bridge's end of the veth pair.
        self.link = f"02:00:00:00:00:{number:02x}"
        self.directory = cluster.directory / name
        self.machine = HostMachine(self.directory)
        self.holder = self.machine.holder
        self.programs = cluster.build / "bin"
        self.config_path = cluster.config_path
        self.daemon = self.etcd = None
        self.environment = {}  # Additional environment variables for its processes.
        self.starts = 0
        self.killed_at = []
        (self.directory / "tls").mkdir(parents=True)
        if (cluster.directory / f"certificates/{name}.pem").exists():  # A host that joins gets its own.
            for source, target in (("ca.pem", "ca.pem"), (f"{name}.pem", "host.pem"), (f"{name}.key", "host.key")):
                shutil.copy2(cluster.directory / "certificates" / source, self.directory / "tls" / target)
        run("ip", "link", "add", self.port, "type", "veth", "peer", "name", "eth0", "netns", str(self.holder.pid))
        run("ip", "link", "set", self.port, "master", "br0", "up")
        for command in ("link set lo up", f"link set eth0 address {self.link}", f"address add {address}/24 dev eth0",
                        "link set eth0 up"):
            self.ip(*command.split())

    def namespace(self):
        return f"/proc/{self.holder.pid}/ns/net"

    def inside(self, *command):
        """Returns a command line that runs `command` on this host, in its directory."""
        return self.machine.inside(*command)

    def ip(self, *arguments, check=True):
        return run(*self.inside("ip", *arguments), check=check)

    # Managing processes.

    def spawn(self, name, *command):
        self.starts += 1
        with open(self.directory / f"{name}-{self.starts}.log", "wb") as log:
            return subprocess.Popen(self.inside(*command), cwd=self.directory, stdout=log, stderr=log, env={**os.environ, **self.environment})

    def start_etcd(self):
        tls = self.directory / "tls"
        members = ",".join(f"{host.name}=https://{host.address}:2380" for host in self.cluster.hosts.values() if host.name in HOSTS)
        clients, client_tls = "http://127.0.0.1:2379", []
        if self.cluster.etcd_uses_https:
            clients = f"https://{self.address}:2379"
            client_tls = ["--client-cert-auth", "--trusted-ca-file", tls / "ca.pem", "--cert-file", tls / "host.pem", "--key-file", tls / "host.key"]
        self.etcd = self.spawn(
            "etcd", "etcd", "--name", self.name, "--data-dir", self.directory / "etcd", "--pre-vote",
            "--listen-client-urls", clients, "--advertise-client-urls", clients, *client_tls,
            "--listen-peer-urls", f"https://{self.address}:2380", "--initial-advertise-peer-urls", f"https://{self.address}:2380",
            "--initial-cluster", members, "--initial-cluster-token", self.cluster.id,
            "--peer-client-cert-auth", "--peer-trusted-ca-file", tls / "ca.pem",
            "--peer-cert-file", tls / "host.pem", "--peer-key-file", tls / "host.key")

    def start_daemon(self):
        self.daemon = self.spawn("sixfoldd", self.programs / "sixfoldd", "--config", self.config_path,
                                 "--host", self.name)

    def start(self):
        if self.name in HOSTS:
            self.start_etcd()
        self.start_daemon()

    def processes(self):
        """Returns the PIDs of all processes in the namespace, except the one that keeps the namespace alive."""
        own, found = os.readlink(self.namespace()), []
        for entry in pathlib.Path("/proc").iterdir():
            with contextlib.suppress(OSError):
                if entry.name.isdigit() and os.readlink(entry / "ns/net") == own and int(entry.name) != self.holder.pid:
                    found.append(int(entry.name))
        return found

    def kill_daemon(self):
        """Kills only sixfoldd, and records the end of its leadership."""
        self.daemon.kill()
        self.killed_at.append(time.time())
        self.daemon.wait()

    def kill(self):
        """Kills all processes of the host at once, as a power failure would."""
        self.killed_at.append(time.time())
        killed = set()
        for number in (signal.SIGSTOP, signal.SIGKILL):
            for pid in self.processes():
                killed.add(pid)
                with contextlib.suppress(OSError):
                    os.kill(pid, number)
        # An exiting process leaves its namespaces before it closes its sockets, so wait for the PIDs.
        eventually(lambda: not any(alive(pid) for pid in killed), 20, f"the processes of {self.name} to exit")
        for child in (self.daemon, self.etcd):
            if child is not None:
                child.wait()
        self.daemon = self.etcd = None
        self.machine.lose_memory()

    def wait_for_exit(self):
        status = self.daemon.wait(60 * self.cluster.slow)
        self.daemon = None
        if status != 0:
            raise Failure(f"sixfoldd of {self.name} stopped with exit status {status}")

    # Injecting network faults.

    def cut_off(self):
        """Disconnects the host from all other hosts and clients, in both directions."""
        run("ip", "link", "set", self.port, "down")

    def drop_packets_to(self, other):
        """Drops the packets that this host sends to `other`. Packets from `other` still arrive."""
        self.ip("neighbour", "replace", other.address, "lladdr", UNUSED_MAC_ADDRESS, "nud", "permanent", "dev", "eth0")

    def slow_down(self):
        """Limits bandwidth in both directions, and adds latency if the kernel has netem. Returns the qdisc's name."""
        shape = ["netem", "delay", "40ms", "rate", "20mbit"]
        if run("tc", "qdisc", "replace", "dev", self.port, "root", *shape, check=False).returncode != 0:
            shape = ["tbf", "rate", "2mbit", "burst", "8kbit", "latency", "300ms"]
            run("tc", "qdisc", "replace", "dev", self.port, "root", *shape)
        run(*self.inside("tc", "qdisc", "replace", "dev", "eth0", "root", *shape))
        return shape[0]

    def heal(self):
        """Removes all network faults that were injected on this host."""
        run("ip", "link", "set", self.port, "up")
        for other in self.cluster.hosts.values():
            if other is not self:
                self.ip("neighbour", "del", other.address, "dev", "eth0", check=False)
        run("tc", "qdisc", "del", "dev", self.port, "root", check=False)
        run(*self.inside("tc", "qdisc", "del", "dev", "eth0", "root"), check=False)

    # Inspecting state.

    def ctl(self, *arguments, check=True, timeout_s=90):
        done = subprocess.run(self.machine.inside(self.cluster.build / "bin/sixfoldctl", "--config", self.config_path, *arguments, network="join" in arguments),
                              capture_output=True, text=True, timeout=timeout_s, cwd=self.directory)
        if check and done.returncode != 0:
            raise Failure(f"{self.name}: sixfoldctl {' '.join(arguments)}: {done.stderr.strip()}")
        return done

    def status(self):
        return json.loads(self.ctl("status", "--json").stdout)

    def writer(self):
        return next((entry["id"] for entry in self.status()["instances"] if entry["role"] == "writer"), None)

    def hosts(self):
        """Returns the entries of `host list` by name."""
        return {entry["name"]: entry for entry in json.loads(self.ctl("host", "list", "--json").stdout)["hosts"]}

    def leader(self):
        """Returns the name of the leader as this host sees it, or None if it knows of no leader."""
        return next((entry["name"] for entry in self.status()["hosts"] if entry["leader"]), None)

    def logs(self):
        patterns = ("var/log/*.log", "var/clusters/*/log/*.log", "*.log")
        return [log for pattern in patterns for log in sorted(self.directory.glob(pattern))]


class ThreeHosts:
    """A cluster on three simulated hosts, for use as a context manager. The arguments are those of Cluster."""

    sample = "conf/three-hosts.yaml"

    def __init__(self, build, settings=None, change=lambda cluster: None):
        Switch.create()
        self.build = pathlib.Path(build)
        self.slow = 4 if any(word in self.build.name for word in ("asan", "tsan")) else 1
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="sixfold-h-"))
        self.id = "h" + self.directory.name.rsplit("-", 1)[1]
        self.allowed = []
        config = yaml.safe_load((ROOT / self.sample).read_text())
        cluster = config["clusters"][0]
        cluster["id"] = self.id
        self.user, self.password = cluster["master_user"], cluster["master_password"]
        cluster["settings"] = {"segment_bytes": 4 << 20, "recent_bytes": 64 << 20, "quorum_loss_timeout_ms": 4000,
                               "hang_after_ms": 2000 * self.slow, "writer_silence_ms": 2000 * self.slow, **(settings or {})}
        change(cluster)
        self.config_path = self.directory / "three-hosts.yaml"
        self.config_path.write_text(yaml.safe_dump(config))
        self.etcd_uses_https = cluster["etcd"]["endpoints"][0].startswith("https:")
        self.instance_hosts = {instance["id"]: instance.get("host") or next(az["host"] for az in cluster["azs"] if az["name"] == instance["az"])
                               for instance in cluster["instances"]}
        run("sh", str(ROOT / "packaging/make_certificates.sh"), str(self.directory / "certificates"),
            *(f"{host['name']}={host['address']}" for host in cluster["hosts"]))
        self.hosts = {}
        for number, host in enumerate(cluster["hosts"], 1):
            self.hosts[host["name"]] = Host(self, number, host["name"], host["address"])

    def __enter__(self):
        try:
            for host in self.hosts.values():
                host.start()
            self.wait()
        except BaseException:
            self.show_logs_and_clean_up()
            raise
        return self

    def __exit__(self, kind, error, trace):
        if kind is not None:
            return self.show_logs_and_clean_up()
        try:
            for host in self.hosts.values():
                host.daemon.terminate()
            for host in self.hosts.values():
                host.wait_for_exit()
            self.check_logs()
            self.check_single_leader()
        except BaseException:
            self.show_logs_and_clean_up()
            raise
        self.clean_up()

    def show_logs_and_clean_up(self):
        print(f"--- logs of {self.directory}")
        for host in self.hosts.values():
            print(f"--- status of {host.name}")
            with contextlib.suppress(subprocess.TimeoutExpired):
                print(host.ctl("status", check=False, timeout_s=10).stdout)
            for log in host.logs():
                lines = log.read_text(errors="replace").rstrip().split("\n")
                print(f"--- {host.name} {log.name}")
                print("\n".join(line[:300] for line in lines[-(15 if "etcd" in log.name else 60):]))
        self.clean_up()

    def clean_up(self):
        for host in self.hosts.values():
            with contextlib.suppress(Exception):
                host.kill()
            host.machine.close()
            run("ip", "link", "del", host.port, check=False)  # The kernel destroys the namespace asynchronously.
        for host in self.hosts.values():
            with contextlib.suppress(Failure):  # The link will soon disappear with the namespace.
                eventually(lambda: run("ip", "link", "show", host.port, check=False).returncode != 0, 10)
        remove_cluster_files(self.id, self.directory)

    def wait(self, timeout_s=90):
        """Waits until every host reports that the whole cluster is up. Raises Failure on timeout."""
        for host in self.hosts.values():
            done = host.ctl("wait", "--timeout", str(timeout_s * self.slow), check=False, timeout_s=timeout_s * self.slow + 10)
            if done.returncode != 0:
                raise Failure(f"{host.name} did not come up: {done.stderr.strip()}")

    def rewrite(self, change):
        """Edits the configuration file, which all hosts share, without applying it."""
        config = yaml.safe_load(self.config_path.read_text())
        change(config["clusters"][0])
        self.config_path.write_text(yaml.safe_dump(config))

    # Inspecting state.

    def host_of(self, instance):
        return self.hosts[self.instance_hosts[instance]]

    def others(self, *hosts):
        return [host for host in self.hosts.values() if host not in hosts]

    def connect(self, host=None, port=3306, timeout_s=8, **options):
        """Connects through the proxy of `host`, or of a random host. Times out quickly if that host is unreachable."""
        import pymysql
        address = (host or random.choice(list(self.hosts.values()))).address
        return pymysql.connect(host=address, port=port, user=self.user, password=self.password, autocommit=True,
                               connect_timeout=min(timeout_s, 3) * self.slow, read_timeout=timeout_s * self.slow,
                               write_timeout=timeout_s * self.slow, **options)

    def query(self, sql, host=None, port=3306, timeout_s=20):
        with contextlib.closing(self.connect(host, port, timeout_s)) as connection, connection.cursor() as cursor:
            cursor.execute(sql)
            return cursor.fetchall()

    def copies_equal(self):
        host = next(iter(self.hosts.values()))
        copies = host.status()["copies"]
        return (len(copies) == 6 and all(copy["state"] == "ok" for copy in copies) and
                host.ctl("copy", "verify", "--json", check=False).returncode == 0)

    # Checking logs.

    def allow_error(self, pattern):
        self.allowed.append(re.compile(pattern))

    def check_logs(self):
        found = []
        for host in self.hosts.values():
            for log in host.logs():
                if log.name.startswith("etcd"):
                    continue
                for line in log.read_text(errors="replace").split("\n"):
                    is_error = " error [" in line or "CHECK failed" in line or "Sanitizer" in line or "runtime error:" in line
                    if is_error and not any(pattern.search(line) for pattern in self.allowed):
                        found.append(f"{host.name} {log.name}: {line}")
        if found:
            raise Failure("unexpected errors in the logs:\n" + "\n".join(found[:20]))

    def leaderships(self):
        """Returns the sorted (start, end, host name) tuples of all leadership terms in the sixfoldd logs.

        The times are comparable because all hosts share the system clock.
        """
        found = []
        for host in self.hosts.values():
            for log in sorted(host.directory.glob("sixfoldd-*.log"), key=lambda log: int(log.stem.rsplit("-", 1)[1])):
                began = None
                lines = log.read_text(errors="replace").split("\n")
                for line in lines:
                    if f"cluster {self.id}-" in line or "cluster restore-" in line:  # A run-time cluster elects its own leader.
                        continue
                    if "this host is now the leader" in line:
                        began = log_timestamp(line)
                    elif began is not None and ("this host is no longer the leader" in line or "upgrade: replacing sixfoldd" in line):
                        expired = re.search(r"lease expired (\d+) ms ago", line)
                        found.append((began, log_timestamp(line) - (int(expired[1]) / 1000 if expired else 0), host.name))
                        began = None
                    elif f"cluster {self.id}: promoting " in line and began is None:
                        raise Failure(f"{host.name} promoted an instance without being the leader: {line}")
                if began is not None:  # The leader was killed.
                    ends = [at for at in host.killed_at if at >= began]
                    found.append((began, ends[0] if ends else float("inf"), host.name))
        return sorted(found)

    def check_single_leader(self):
        """Raises Failure if two leadership terms overlap."""
        times = self.leaderships()
        for (_, until, one), (begin, _, other) in zip(times, times[1:]):
            if begin < until:
                raise Failure(f"{one} and {other} were leaders at the same time: {times}")


def log_timestamp(line):
    """Returns the time of a log line in seconds since the Unix epoch."""
    return datetime.datetime.fromisoformat(line[:23]).timestamp()
