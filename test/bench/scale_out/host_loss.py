"""Measures how long writes pause when the writer's whole host is lost. The three hosts are network namespaces, which requires root."""
import contextlib
import multiprocessing
import statistics
import threading
import time
import unittest

import pymysql

from lib.cluster import eventually
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

TITLE = "the loss of the writer's host"
DEFAULT_TIMEOUTS = {"writer_silence_ms": 300, "hang_after_ms": 1000, "quorum_loss_timeout_ms": 10_000}


def add_arguments(parser):
    parser.add_argument("--host-losses", type=int, default=3, metavar="N", help="how often each kind of loss occurs (default: 3)")


def commit_until(stop, cluster, host, times):
    """Commits through the proxy of `host`, reconnects after each error, and records the time of each acknowledgement."""
    while not stop.is_set():
        with contextlib.suppress(pymysql.MySQLError), contextlib.closing(cluster.connect(host)) as connection:
            while not stop.wait(0.002):
                connection.cursor().execute("INSERT INTO d.t VALUES ()")
                times.append(time.monotonic())


class Clients(contextlib.ExitStack):
    """Runs a client on each of the hosts."""

    def __init__(self, cluster, hosts):
        super().__init__()
        cluster.query("CREATE DATABASE IF NOT EXISTS d")
        cluster.query("CREATE TABLE IF NOT EXISTS d.t (id INT AUTO_INCREMENT PRIMARY KEY)")
        stop, self.commits = threading.Event(), {host: [] for host in hosts}
        for host, times in self.commits.items():
            client = threading.Thread(target=commit_until, args=(stop, cluster, host, times), daemon=True)
            client.start()
            self.callback(client.join)
        self.callback(stop.set)
        self.longest_pause_s()

    def longest_pause_s(self):
        """Waits for further commits, and returns the longest time between two commits of one client."""
        goals = {host: len(times) + 100 for host, times in self.commits.items()}
        eventually(lambda: all(len(self.commits[host]) > goal for host, goal in goals.items()), 60, "commits")
        return max(later - earlier for times in self.commits.values() for earlier, later in zip(times, times[1:]))


def measure_in_namespaces(options):
    pauses = {"killed": [], "disconnected": []}
    with ThreeHosts(options.bin.parent, settings=DEFAULT_TIMEOUTS) as cluster:
        for kind in list(pauses) * options.host_losses:
            victim = cluster.host_of(cluster.hosts["host-a"].writer())
            lose, repair = (victim.kill, victim.start) if kind == "killed" else (victim.cut_off, victim.heal)
            with Clients(cluster, cluster.others(victim)) as clients:
                lose()
                pauses[kind].append(clients.longest_pause_s())
            repair()
            eventually(lambda: len({host.writer() for host in cluster.hosts.values()}) == 1, 90, "the hosts to agree on the writer")
            cluster.wait()
    return "; ".join(f"host {kind}: writes paused for {statistics.median(times):.2f} s (median), at most {max(times):.2f} s"
                     for kind, times in pauses.items())


def in_own_process(function, options, skip_reason=three_hosts_skip_reason):
    if reason := skip_reason():
        raise unittest.SkipTest(reason)
    with multiprocessing.Pool(1) as pool:  # The process that runs the hosts cannot leave their network again.
        return pool.apply(function, (options,))


def measure(options):
    return in_own_process(measure_in_namespaces, options)
