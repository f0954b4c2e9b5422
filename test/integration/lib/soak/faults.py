"""The faults of the soak test. Each is a context manager that takes the Deployment and a host, and repairs the fault at its end."""
import contextlib
import functools
import random
import signal

from lib.hosts import host_faults

PROGRAMS = ("sixfold-backup", "sixfold-compute", "sixfold-proxy", "sixfold-replicator", "sixfold-storage", "etcd")


@contextlib.contextmanager
def lost_host(_deployment, host):
    host.kill()
    yield
    host.start()


@contextlib.contextmanager
def lost_region(deployment, _host):
    for host in deployment.hosts:
        host.kill()
    yield
    for host in deployment.hosts:
        host.start()


@contextlib.contextmanager
def partition(_deployment, host):
    host.cut_off()
    yield
    host.heal()


@contextlib.contextmanager
def killed_processes(_deployment, host):
    for program in random.sample(PROGRAMS, 2):
        host_faults.signal_program(host, program, signal.SIGKILL)
    yield


@contextlib.contextmanager
def lost_secondary(deployment, _host):
    deployment.secondary.crash()
    yield
    deployment.secondary.start_daemon()


@contextlib.contextmanager
def hung_backup_location(deployment, _host):
    deployment.minio.pause()
    try:
        yield
    finally:
        deployment.minio.resume()


@contextlib.contextmanager
def lost_backup_location(deployment, _host):
    deployment.minio.kill()
    yield
    deployment.minio.start()


def on_cluster(fault):
    """Adapts a fault of host_faults.py."""
    return functools.wraps(fault)(lambda deployment, host: fault(deployment.cluster, host))


# failed_disk is left out, because its repair would remove the mounts that hold the host's packages.
PARTIAL_FAULTS = (*host_faults.NETWORK_FAULTS, *host_faults.PROCESS_FAULTS, host_faults.hung_disk, host_faults.slow_disk, host_faults.full_disk)
FAULTS = (lost_host, lost_region, partition, killed_processes, lost_secondary, hung_backup_location, lost_backup_location,
          *map(on_cluster, PARTIAL_FAULTS))
