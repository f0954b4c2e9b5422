"""Counts the failovers of a cluster on three hosts that has no fault, but no idle CPU either. It requires root."""
import concurrent.futures
import contextlib
import os
import subprocess
import time

import pymysql

from lib import storage_nodes
from lib.three_hosts_cluster import ThreeHosts
from scale_out.host_loss import DEFAULT_TIMEOUTS, Clients, in_own_process

TITLE = "failovers while all CPUs are saturated"
HEAVY_STATEMENTS = ("SELECT COUNT(DISTINCT a.tag * b.id) FROM d.heavy a, d.heavy b WHERE a.id < 1000", "UPDATE d.heavy SET n = n + 1")


def add_arguments(parser):
    parser.add_argument("--saturated-minutes", type=float, default=1, metavar="N", help="the duration of the saturation (default: 1)")


def run_heavy_statements(cluster, end):
    """Returns the number of statements that have succeeded."""
    count = 0
    while time.monotonic() < end:
        with contextlib.suppress(pymysql.MySQLError):
            cluster.query(HEAVY_STATEMENTS[count % 2], timeout_s=120)
            count += 1
    return count


def measure_in_namespaces(options):
    cpus = len(os.sched_getaffinity(0))
    with ThreeHosts(options.bin.parent, settings=DEFAULT_TIMEOUTS) as cluster, contextlib.ExitStack() as load:
        storage_nodes.fill(cluster)
        cluster.query("RENAME TABLE d.t TO d.heavy")
        before = cluster.hosts["host-a"].status()
        clients = load.enter_context(Clients(cluster, cluster.others()))
        for _ in range(cpus):
            load.callback(load.enter_context(subprocess.Popen(["sha256sum", "/dev/zero"])).kill)
        end = time.monotonic() + 60 * options.saturated_minutes
        with concurrent.futures.ThreadPoolExecutor(cpus) as pool:
            statements = sum(pool.map(run_heavy_statements, [cluster] * cpus, [end] * cpus))
        pause_s, after = clients.longest_pause_s(), cluster.hosts["host-a"].status()
    return (f"{after['volume']['epoch'] - before['volume']['epoch']} new epochs and {sum(entry['restarts'] for entry in after['instances'])} restarts "
            f"in {options.saturated_minutes:g} minutes with {statements} heavy statements; the slowest commit took {pause_s:.2f} s")


def measure(options):
    return in_own_process(measure_in_namespaces, options)
