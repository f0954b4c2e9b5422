#!/usr/bin/python3
"""Compares a PostgreSQL cluster with the same PostgreSQL on local files, with two synchronous standbys. Needs root.

The cluster has two readers. Both servers have the same shared_buffers, and keep their other defaults. The runs alternate, and each figure is the median of
the rounds. The clients do not use TLS. The exit status is 1 if a floor is missed.
"""
import argparse
import contextlib
import pathlib
import re
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

from comparison.cgroup import MemoryGroup  # noqa: E402
from comparison.host import describe_machine, timed, wait_until  # noqa: E402
from lib.cluster import eventually  # noqa: E402
from lib.postgresql.clusters import PostgresqlCluster, program, query, run_client  # noqa: E402
from lib.runtime_clusters import address_of  # noqa: E402

MIB_PER_SCALE = 15
# The title, the options of pgbench, and the floor for the ratio.
WORKLOADS = (("pgbench, 1 client", ("-c", 1), 0.6), ("pgbench, 16 clients", ("-c", 16, "-j", 2), 0.6),
             ("cached reads, 4 clients", ("-S", "-c", 4, "-j", 2), 0.85))
LOAD_FLOOR, LIGHT_FAILOVER_FLOOR_S, FULL_FAILOVER_FLOOR_S, CLONE_FLOOR_S, LAG_FLOOR_MS = 0.25, 2, 30, 5, 10
SECTIONS = ("throughput", "failover", "clone", "lag", "memory")


@contextlib.contextmanager
def sixfold(build, memory_mib, launcher=()):
    cluster = PostgresqlCluster(build, instances=3, change=lambda config: config.update(
        settings={"memory_bytes": memory_mib << 20, "max_connections": 100, **({"recent_bytes": memory_mib << 15} if launcher else {})}))
    cluster.launcher = list(launcher)
    cluster.allow_error("promotion failed")
    with cluster:
        for reader in cluster.readers():
            cluster.await_replay(reader)
        yield cluster


@contextlib.contextmanager
def peer(memory_mib, launcher=()):
    """Starts a primary and two synchronous standbys, and yields the address of the primary."""
    def run(name, *arguments):
        subprocess.run([*launcher, "setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", program(name), *map(str, arguments)],
                       check=True, stdout=subprocess.DEVNULL, cwd=directory)

    def start(name):
        with socket.create_server(("127.0.0.1", 0)) as probe:
            port = probe.getsockname()[1]
        run("pg_ctl", "start", "-D", name, "-l", f"{name}.log", "-o", f"-p {port} -k '' -c shared_buffers={memory_mib // 4}MB -c cluster_name={name}")
        stack.callback(run, "pg_ctl", "stop", "-D", name, "-m", "immediate")
        return "127.0.0.1", port

    with tempfile.TemporaryDirectory(prefix="sixfold-peer-") as directory, contextlib.ExitStack() as stack:
        shutil.chown(directory, "postgres")
        run("initdb", "-D", "primary", "-U", "admin", "-A", "trust", "--locale=C.UTF-8")
        address = start("primary")
        for name in "ab":
            run("pg_basebackup", "-D", name, "-R", "-c", "fast", "-h", address[0], "-p", address[1], "-U", "admin")
            start(name)
        query(address, "ALTER SYSTEM SET synchronous_standby_names = 'FIRST 2 (a, b)'", "SELECT pg_reload_conf()")
        wait_until("two standbys", lambda: query(address, "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'") == [(2,)])
        yield address


def pgbench(address, *options, check=True):
    return run_client(address, "pgbench", *options, "sslmode=disable", check=check, timeout_s=3600).stdout


@contextlib.contextmanager
def load(address, *options):
    """Runs pgbench in the background, and waits for its end after the block."""
    clients = threading.Thread(target=pgbench, args=(address, "-n", *options), kwargs={"check": False})
    clients.start()
    yield
    clients.join()


def load_rate(address, scale):
    """Loads the tables of pgbench, and returns MiB per second."""
    return scale * MIB_PER_SCALE / timed(pgbench, address, "--initialize", "--scale", scale)


def transaction_rate(address, seconds, *options):
    return float(re.search(r"tps = ([\d.]+)", pgbench(address, "-n", "-M", "prepared", "-T", seconds, *options))[1])


def report_ratio(title, ours, theirs, unit, floor=0):
    print(f"{title}: {ours:.0f} and {theirs:.0f} {unit}, ratio {ours / theirs:.2f}" + (f" (floor {floor})" if floor else ""), flush=True)
    return ours / theirs >= floor


def report_times(title, seconds, floor_s):
    print(f"{title}: median {statistics.median(seconds):.2f} s, longest {max(seconds):.2f} s (floor {floor_s} s)", flush=True)
    return max(seconds) <= floor_s


def measure_throughput(options):
    def medians(measure):
        rounds = [[measure(address) for address in addresses] for _ in range(options.rounds)]
        return map(statistics.median, zip(*rounds))

    with sixfold(options.build, 2048) as cluster, peer(2048) as other:
        addresses = cluster.address(), other
        yield report_ratio("bulk load", *medians(lambda address: load_rate(address, 16)), "MiB/s", LOAD_FLOOR)
        for title, words, floor in WORKLOADS:
            yield report_ratio(title, *medians(lambda address: transaction_rate(address, options.seconds, *words)), "per second", floor)


def failover_time(cluster, seconds, *options):
    """Kills the writer after `seconds` of load, and returns the time until the next commit."""
    cluster.wait(120)
    address, writer = cluster.address(), cluster.writer()
    with load(address, "-T", seconds + 5, *options):
        time.sleep(seconds)
        begun = time.monotonic()
        cluster.kill(writer)
        eventually(lambda: query(address, "INSERT INTO pgbench_history DEFAULT VALUES RETURNING 1"), 300, "a commit")
        return time.monotonic() - begun


def measure_failover(options):
    with sixfold(options.build, 2048) as cluster:
        load_rate(cluster.address(), 16)
        query(cluster.address(), "CHECKPOINT")
        for title, seconds, words, floor_s in (("failover at 100 transactions per second", options.seconds, ("-R", 100), LIGHT_FAILOVER_FLOOR_S),
                                              ("failover under full load", 3 * options.seconds, ("-c", 16, "-j", 2), FULL_FAILOVER_FLOOR_S)):
            yield report_times(title, [failover_time(cluster, seconds, *words) for _ in range(options.rounds)], floor_s)


def new_reader_time(cluster):
    """Adds an instance at 100 transactions per second, and returns the time until it answers a query."""
    with load(cluster.address(), "-T", 8, "-R", 100):
        begun = time.monotonic()
        cluster.ctl("instance", "create", "new", "--az", "az-a")
        eventually(lambda: query(cluster.address("main-ro"), "SELECT aurora_db_instance_identifier() FROM pgbench_branches LIMIT 1") == [("new",)], 120)
        seconds = time.monotonic() - begun
    cluster.ctl("instance", "delete", "new")
    return seconds


def measure_lag(options):
    """Measures the time from the acknowledgment of a commit until a query on a reader sees it."""
    with sixfold(options.build, 2048) as cluster:
        load_rate(cluster.address(), 16)
        cluster.query("CREATE TABLE marks AS SELECT 0 AS mark")
        cluster.await_replay("db-2")
        lags_ms = []
        with load(cluster.address(), "-T", options.seconds + 1, "-R", 500, "-c", 4), contextlib.closing(cluster.connect()) as writer, \
                contextlib.closing(cluster.connect("db-2")) as reader, reader.cursor() as cursor:
            for mark in range(1, 20 * options.seconds):
                time.sleep(0.04)
                writer.cursor().execute(f"UPDATE marks SET mark = {mark}")
                begun = time.monotonic()
                eventually(lambda: cursor.execute("TABLE marks") or cursor.fetchone() == (mark,), interval_s=0.0002)
                lags_ms.append(1000 * (time.monotonic() - begun))
        print(f"lag at 500 transactions per second: median {statistics.median(lags_ms):.1f} ms, longest {max(lags_ms):.1f} ms (floor {LAG_FLOOR_MS} ms)")
        yield statistics.median(lags_ms) <= LAG_FLOOR_MS


def measure_clone(options):
    def clone(name):
        cluster.ctl("cluster", "clone", name, "--instances", "1")
        assert query(address_of(cluster, name), "SELECT count(*) FROM pgbench_branches") == [(scale,)]

    scale = options.large_mib // MIB_PER_SCALE
    with sixfold(options.build, 2048) as cluster:
        load_rate(cluster.address(), scale)
        query(cluster.address(), "CHECKPOINT")
        yield report_times(f"new reader of {options.large_mib} MiB", [new_reader_time(cluster) for _ in range(options.rounds)], CLONE_FLOOR_S)
        yield report_times(f"clone of {options.large_mib} MiB", [timed(clone, f"{cluster.id}-{n}") for n in range(options.rounds)], CLONE_FLOOR_S)


def measure_memory(options):
    """All processes of a server share a limit of half the size of the data. The servers run one after the other."""
    def rates(address):
        load_rate(address, options.large_mib // MIB_PER_SCALE)
        query(address, "CHECKPOINT")
        return [transaction_rate(address, 3 * options.seconds, *words, "-c", 8, "-j", 2) for words in (("-S",), ())]

    limit_mib = options.large_mib // 2
    with MemoryGroup(limit_mib << 20, options.cgroup_parent) as group, sixfold(options.build, limit_mib // 2, group.launcher()) as cluster:
        ours = rates(cluster.address())
    with MemoryGroup(limit_mib << 20, options.cgroup_parent) as group, peer(limit_mib // 2, group.launcher()) as address:
        theirs = rates(address)
    for title, *pair in zip(("reads", "pgbench"), ours, theirs):
        yield report_ratio(f"{title}, 8 clients, {options.large_mib} MiB of data in {limit_mib} MiB of memory", *pair, "per second")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=lambda text: pathlib.Path(text).resolve(), default="build/release")
    parser.add_argument("--sections", nargs="+", choices=SECTIONS, default=SECTIONS)
    parser.add_argument("--seconds", type=int, default=10, help="the length of a run")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--large-mib", type=int, default=2048, help="the size of the data in the sections clone and memory")
    parser.add_argument("--cgroup-parent", default="", help="an empty, delegated control group for the section memory")
    options = parser.parse_args()
    print(f"Sixfold and its peer on {describe_machine()}", flush=True)
    return 0 if all([met for name in options.sections for met in globals()[f"measure_{name}"](options)]) else 1


if __name__ == "__main__":
    sys.exit(main())
