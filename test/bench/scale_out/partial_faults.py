"""Measures how long writes through the healthy hosts pause when the writer's host partly fails. It requires root."""
import time

from lib.hosts import host_faults
from lib.three_hosts_cluster import ThreeHosts
from scale_out.host_loss import DEFAULT_TIMEOUTS, Clients, in_own_process

TITLE = "partial faults of the writer's host"
OBSERVATION_S = 8  # The fault lasts this long after the failover, which would reveal a second one.


def add_arguments(_parser):
    pass


def pause_s(cluster, fault):
    """Returns the longest time without a commit through either healthy host."""
    victim = cluster.host_of(cluster.hosts["host-a"].writer())
    with Clients(cluster, cluster.others(victim)) as clients, fault(cluster, victim):
        host_faults.wait_for_failover(cluster, fault, victim)
        time.sleep(OBSERVATION_S)
        return clients.longest_pause_s()


def measure_in_namespaces(options):
    results = []
    with ThreeHosts(options.bin.parent, settings=DEFAULT_TIMEOUTS) as cluster:
        for fault in host_faults.NETWORK_FAULTS + host_faults.PROCESS_FAULTS + host_faults.DISK_FAULTS:
            results.append(f"{fault.__name__.replace('_', ' ')} {pause_s(cluster, fault):.2f} s")
            cluster.wait()
    return "writes paused for: " + ", ".join(results)


def measure(options):
    return in_own_process(measure_in_namespaces, options, host_faults.partial_faults_skip_reason)
