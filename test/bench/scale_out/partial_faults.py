"""Measures how long writes through the healthy hosts pause when the writer's host partly fails. It requires root."""
import contextlib
import multiprocessing
import threading
import time
import unittest

from lib.cluster import eventually
from lib.hosts import host_faults
from lib.three_hosts_cluster import ThreeHosts
from scale_out.host_loss import commit_until

TITLE = "partial faults of the writer's host"
DEFAULT_TIMEOUTS = {"writer_silence_ms": 300, "hang_after_ms": 1000, "quorum_loss_timeout_ms": 10_000}
FAULT_S = 12


def add_arguments(_parser):
    pass


def pause_s(cluster, fault):
    """Returns the longest time without a commit through either healthy host."""
    victim = cluster.host_of(cluster.hosts["host-a"].writer())
    stop, commits = threading.Event(), {host: [] for host in cluster.others(victim)}
    with contextlib.ExitStack() as clients:
        for host, times in commits.items():
            client = threading.Thread(target=commit_until, args=(stop, cluster, host, times))
            client.start()
            clients.callback(client.join)
        clients.callback(stop.set)
        eventually(lambda: all(len(times) > 100 for times in commits.values()), 60, "commits")
        with fault(cluster, victim):
            time.sleep(FAULT_S)
            now = time.monotonic()
            eventually(lambda: all(times[-1] > now for times in commits.values()), 60, f"commits during {fault.__name__}")
            return max(later - earlier for times in commits.values() for earlier, later in zip(times, times[1:]))


def measure_in_namespaces(options):
    results = []
    with ThreeHosts(options.bin.parent, settings=DEFAULT_TIMEOUTS) as cluster:
        cluster.query("CREATE DATABASE d")
        cluster.query("CREATE TABLE d.t (id INT AUTO_INCREMENT PRIMARY KEY)")
        for fault in host_faults.NETWORK_FAULTS + host_faults.PROCESS_FAULTS + host_faults.DISK_FAULTS:
            results.append(f"{fault.__name__.replace('_', ' ')} {pause_s(cluster, fault):.2f} s")
            cluster.wait()
    return "writes paused for: " + ", ".join(results)


def measure(options):
    if reason := host_faults.partial_faults_skip_reason():
        raise unittest.SkipTest(reason)
    with multiprocessing.Pool(1) as pool:  # The process that runs the hosts cannot leave their network again.
        return pool.apply(measure_in_namespaces, (options,))
