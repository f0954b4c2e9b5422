"""Runs several regions on one machine. Each is a Cluster with its own sixfoldd, configuration and certificate."""
import contextlib
import itertools
import json
import pathlib
import shutil
import socket
import subprocess
import tempfile
import threading
import time

import pymysql

from lib.cluster import ROOT, Cluster, eventually
from lib.regions.delay_relay import DelayRelay

GLOBAL_ID = "world"
READ_ONLY_ERRORS = (1290, 1792, 1836)
RESERVATIONS = []


def reserve_port():
    """Returns a port that the kernel assigns to no other socket while this process runs. A server with SO_REUSEADDR can listen on it."""
    RESERVATIONS.append(reservation := socket.socket())
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind(("127.0.0.1", 0))
    return reservation.getsockname()[1]


def make_certificates(directory, *names):
    subprocess.run([ROOT / "packaging/make_certificates.sh", directory, *names], check=True)


def pair_with_hosts(west, east):
    """Makes the Region `west` a peer of the ThreeHosts cluster `east`. Returns the section `region` for the latter."""
    certificates, bridge = east.directory / "regions", "10.77.0.254"
    make_certificates(certificates, "east", "west")
    west.join(certificates, {}, bridge)
    west.rewrite(lambda config: config["region"].update(peers=[{"name": "east", "addresses": [f"{host.address}:7500" for host in east.others()]}]))
    return {"name": "east", "listen": "0.0.0.0:7500", "peers": [{"name": "west", "addresses": [f"{bridge}:{west.gateway_port}"]}],
            "tls": {"ca": f"{certificates}/ca.pem", "cert": f"{certificates}/east.pem", "key": f"{certificates}/east.key"}}


class Region(Cluster):
    """A region whose first cluster has the instances db-1 to db-`instances`."""

    def __init__(self, build, name, instances=1, settings=None):
        def shrink(config):
            config["instances"] = config["instances"][:instances]
            config["endpoints"] = [entry for entry in config["endpoints"] if entry["name"] in ("main", "main-ro")]
        # Several clusters share the CPUs, so a slow instance must not count as hung.
        super().__init__(build, settings={"hang_after_ms": 10_000, **(settings or {})}, change=shrink)
        self.name, self.gateway_port = name, reserve_port()

    def join(self, certificates, peers, host="127.0.0.1"):
        """Writes the section `region`. `peers` maps names to addresses."""
        tls = {"ca": f"{certificates}/ca.pem", "cert": f"{certificates}/{self.name}.pem", "key": f"{certificates}/{self.name}.key"}
        self.rewrite(lambda config: config.update(region={
            "name": self.name, "listen": f"{host}:{self.gateway_port}", "tls": tls,
            "peers": [{"name": name, "addresses": [address]} for name, address in peers.items()]}))

    def describe(self):
        status, response = self.api("GET", f"/v1/global_clusters/{GLOBAL_ID}")
        assert status == 200, response
        return response["global_cluster"]

    def members(self):
        """Returns the members by cluster ID, as this region sees them."""
        return {member["cluster"]: member for member in self.describe()["members"]}

    def await_states(self, states, timeout_s=60):
        """Waits until this region sees exactly these members, given as a mapping from cluster ID to state."""
        def reached():
            members = self.members()
            assert {name: member["state"] for name, member in members.items()} == states, members
            return True
        eventually(reached, timeout_s * self.slow, f"the states {states} in {self.name}")

    def await_peers(self):
        def reachable():
            peers = self.api("GET", "/v1/global_clusters")[1]["regions"]
            assert all(peer["reachable"] for peer in peers), peers
            return True
        eventually(reachable, 30, f"the peers of {self.name}")

    def manage(self, command, *arguments, **options):
        """Runs `sixfoldctl global COMMAND` for the global cluster."""
        return self.ctl("global", command, GLOBAL_ID, *arguments, **options)

    def connect_directly(self, instance="db-1", timeout_s=20):
        """Connects to the socket of an instance, whatever its role is and whichever network namespace it runs in."""
        return pymysql.connect(unix_socket=str(self.run / f"{instance}.mysql.sock"), user="admin", password="secret", autocommit=True,
                               read_timeout=timeout_s)

    def connect_globally(self, timeout_s=40, **options):
        """Connects to this region's global writer endpoint."""
        host, port = self.describe()["endpoint"].rsplit(":", 1)
        return pymysql.connect(host=host, port=int(port), user="admin", password="secret", autocommit=True, read_timeout=timeout_s, **options)

    def sql(self, *statements):
        return run_statements(self.connect_directly(), *statements)

    def notes(self):
        return {row[0] for row in self.sql("SELECT id FROM app.notes")}

    def replicator_pid(self):
        wanted = f"sixfold-replicator\0--config\0{self.directory}/var/control/".encode()
        for entry in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if wanted in (entry / "cmdline").read_bytes():
                    return int(entry.name)
        return None

    def crash(self):
        """Kills sixfoldd and all its processes, as a power failure does."""
        pids = [*self.pids().values(), self.replicator_pid()]
        self.kill_daemon()
        subprocess.run(["kill", "-KILL", *(str(pid) for pid in pids if pid)], check=False)


def run_statements(connection, *statements):
    """Runs the statements, closes the connection and returns the rows of the last one."""
    with contextlib.closing(connection), connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


class Regions:
    """Regions that reach each other through relays with a delay of `delay_ms` in each direction."""

    def __init__(self, build, names=("east", "west"), delay_ms=0, **options):
        self.certificates = pathlib.Path(tempfile.mkdtemp(prefix="sixfold-tls-"))
        make_certificates(self.certificates, *names)
        self.all = [Region(build, name, **options) for name in names]
        self.relays = {(source.name, target.name): DelayRelay(target.gateway_port, delay_ms)
                       for source, target in itertools.permutations(self.all, 2)}
        for region in self.all:
            region.join(self.certificates, {target: f"127.0.0.1:{relay.port}" for (source, target), relay in self.relays.items()
                                            if source == region.name})

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            stack.callback(shutil.rmtree, self.certificates)
            for relay in self.relays.values():
                stack.callback(relay.close)
            for region in self.all:
                stack.push(region)
                region.start_daemon()
            for region in self.all:
                region.wait(60)
            self.stack = stack.pop_all()
        return self

    def __exit__(self, *outcome):
        return self.stack.__exit__(*outcome)

    def form_global_cluster(self):
        """Makes the first region the primary, with the table app.notes, and the others secondaries."""
        primary, *secondaries = self.all
        primary.sql("CREATE DATABASE app", "CREATE TABLE app.notes (id BIGINT PRIMARY KEY)", "INSERT INTO app.notes VALUES (0)")
        primary.manage("create")
        for region in secondaries:
            region.await_peers()
            eventually(region.describe, 20, f"the record in {region.name}")
            region.manage("add", region.id, "--existing", "--replace-data")
        self.await_primary(primary)

    def await_primary(self, primary):
        """Waits until every region sees `primary` as writable and the others as streaming."""
        for region in self.all:
            region.await_states({each.id: "writable" if each is primary else "streaming" for each in self.all})
            region.wait()

    def isolate(self, region):
        for names, relay in self.relays.items():
            if region.name in names:
                relay.cut()

    def reconnect(self):
        for relay in self.relays.values():
            relay.restore()


class NoteWriters:
    """Inserts rows into app.notes with one thread for each function in `connects`, and reconnects after errors."""
    ids = itertools.count(1_000)

    def __init__(self, *connects, pause_s=0.01):
        self.acknowledged = []  # The row's ID, the index of its thread, and the times of the request and the reply.
        self.stopping, self.pause_s = threading.Event(), pause_s
        self.threads = [threading.Thread(target=self.write, args=entry) for entry in enumerate(connects)]

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *outcome):
        self.stopping.set()
        for thread in self.threads:
            thread.join()

    def write(self, index, connect):
        while not self.stopping.wait(self.pause_s):
            with contextlib.suppress(pymysql.MySQLError, OSError), contextlib.closing(connect()) as connection:
                while not self.stopping.wait(self.pause_s):
                    note, sent = next(self.ids), time.monotonic()
                    connection.cursor().execute(f"INSERT INTO app.notes VALUES ({note})")
                    self.acknowledged.append((note, index, sent, time.monotonic()))

    def notes(self):
        return {entry[0] for entry in self.acknowledged}

    def await_write(self, index):
        """Waits until the thread with this index commits a row that it sends from now on."""
        now = time.monotonic()
        eventually(lambda: any(entry[1] == index and entry[2] > now for entry in self.acknowledged[-50:]), 60, f"a commit of thread {index}")


def operation_result(done):
    """Returns the global cluster in the output of a command that was run with --json."""
    return json.loads(done.stdout)["result"]["global_cluster"]
