"""Faults that leave a host of a ThreeHosts cluster partly working.

Each fault is a context manager that takes the cluster and the faulty host, and repairs the fault at its end.
"""
import contextlib
import os
import random
import shutil
import signal
import tempfile
import threading

from lib.cluster import eventually
from lib.skips import MachineLimit
from lib.three_hosts_cluster import run, three_hosts_skip_reason

CONTROL_PORT, STORAGE_PORTS, RELAY_PORTS = "7400", "7401-7403", "7411-7413"
EMPTY_FIREWALL = "add table ip test; add chain ip test input { type filter hook input priority 0; }"


def partial_faults_skip_reason():
    if reason := three_hosts_skip_reason():
        return reason
    if shutil.which("nft") is None or run("unshare", "--net", "nft", EMPTY_FIREWALL, check=False).returncode != 0:
        return "nftables is not available"
    return None


@contextlib.contextmanager
def dropping(links, match=""):
    """Drops the packets that match an nftables expression on each (sender, receiver) link."""
    for sender, receiver in links:
        run(*receiver.inside("nft", f"{EMPTY_FIREWALL}; add rule ip test input ip saddr {sender.address} {match} drop"))
    try:
        yield
    finally:
        for receiver in {receiver for _, receiver in links}:
            run(*receiver.inside("nft", "flush ruleset"))


def links_of(host, others):
    return [link for other in others for link in ((host, other), (other, host))]


def blocked_ports(cluster, host, ports):
    return dropping(links_of(host, cluster.others(host)), f"tcp dport {ports}")


def blocked_storage_ports(cluster, host):
    return blocked_ports(cluster, host, STORAGE_PORTS)


def blocked_relay_ports(cluster, host):
    return blocked_ports(cluster, host, RELAY_PORTS)


def lost_large_packets(cluster, host):
    return dropping(links_of(host, cluster.others(host)), "meta length gt 1400")


def one_way_link(cluster, host):
    return dropping([(cluster.others(host)[0], host)])


def signal_program(host, program, number):
    """Sends a signal to the host's processes of a program, and returns their PIDs."""
    pids = []
    for pid in host.processes():
        with contextlib.suppress(OSError):
            if os.path.basename(os.readlink(f"/proc/{pid}/exe")) == program:
                os.kill(pid, number)
                pids.append(pid)
    return pids


@contextlib.contextmanager
def stopped(hosts, program):
    for host in hosts:
        signal_program(host, program, signal.SIGSTOP)
    try:
        yield
    finally:
        for host in hosts:
            signal_program(host, program, signal.SIGCONT)


def hung_storage_daemon(_cluster, host):
    return stopped([host], "sixfold-storage")


@contextlib.contextmanager
def crash_without_sixfoldd(_cluster, host):
    host.kill_daemon()
    signal_program(host, "sixfold-compute", signal.SIGKILL)
    yield
    host.start_daemon()


@contextlib.contextmanager
def crash_without_etcd(cluster, host):
    with stopped(cluster.hosts.values(), "etcd"):
        eventually(lambda: all(each.leader() != each.name for each in cluster.hosts.values()), 60, "the leader to step down")
        signal_program(host, "sixfold-compute", signal.SIGKILL)
        yield


def own_disk_of(host):
    if not host.machine.has_disk:
        raise MachineLimit("the simulated hosts have no disks of their own")
    return str(host.directory)


@contextlib.contextmanager
def hung_disk(_cluster, host):
    run("fsfreeze", "--freeze", own_disk_of(host))
    try:
        yield
    finally:
        run("fsfreeze", "--unfreeze", own_disk_of(host))


@contextlib.contextmanager
def repeating(action):
    """Calls `action` again and again in the background. Its argument is the event for the end of the block."""
    def repeat():
        while not repaired.is_set():
            action(repaired)

    repaired, thread = threading.Event(), threading.Thread(target=repeat)
    thread.start()
    try:
        yield
    finally:
        repaired.set()
        thread.join()


def slow_disk(cluster, host):
    """Lets the disk complete its pending writes only every five seconds."""
    def stall(repaired):
        with hung_disk(cluster, host):
            repaired.wait(5)

    own_disk_of(host)
    return repeating(stall)


@contextlib.contextmanager
def full_disk(cluster, host):
    """Takes all free space, including any that is freed later."""
    def fill(repaired):
        with contextlib.suppress(OSError):
            os.posix_fallocate(filler.fileno(), os.fstat(filler.fileno()).st_size, max(shutil.disk_usage(host.directory).free // 2, 4096))
            return
        repaired.wait(0.02)

    cluster.allow_error("No space left")
    cluster.allow_error(r" error .*\d{4}-\d\d-\d\dT[\d:.]+ \w+ \[")  # The full disk has cut off this line, so the next one continues it.
    with tempfile.TemporaryFile(dir=own_disk_of(host)) as filler, repeating(fill):
        yield


@contextlib.contextmanager
def failed_disk(_cluster, host):
    """Makes all reads and writes fail. The repair restarts the host."""
    own_disk_of(host)
    host.machine.fail_disk()
    try:
        yield
    finally:
        host.kill()
        host.machine.remount_disk()
    host.start()


def writers_host(cluster, through=None):
    return cluster.host_of(eventually(lambda: cluster.query("SELECT @@aurora_server_id", through, timeout_s=5), 60, "a writer")[0][0])


def use_up_log(cluster, host):
    """Writes 1 MB, because a full disk goes unnoticed as long as its files have room."""
    cluster.query("CREATE TABLE IF NOT EXISTS d.ballast (id SERIAL, bytes MEDIUMBLOB)", host)
    cluster.query(f"INSERT INTO d.ballast (bytes) VALUES (x'{random.randbytes(1 << 20).hex()}')", host)


def wait_for_failover(cluster, fault, victim):
    """Waits until the writer has left the faulty host. After a crash without etcd, it may stay there."""
    healthy = cluster.others(victim)[0]

    def has_moved():
        if fault is full_disk:
            use_up_log(cluster, healthy)
        return writers_host(cluster, healthy) is not victim

    if fault is not crash_without_etcd:
        eventually(has_moved, 120, f"a failover after {fault.__name__}")


NETWORK_FAULTS = (blocked_storage_ports, blocked_relay_ports, lost_large_packets, one_way_link)
PROCESS_FAULTS = (hung_storage_daemon, crash_without_sixfoldd, crash_without_etcd)
DISK_FAULTS = (hung_disk, slow_disk, full_disk, failed_disk)
