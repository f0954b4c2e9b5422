"""Measures how long writes pause while three hosts upgrade in turns. It requires root."""
import signal
import tempfile

from lib.releases import Releases, wait_for_upgrade
from lib.three_hosts_cluster import ThreeHosts
from scale_out.host_loss import DEFAULT_TIMEOUTS, Clients, in_own_process

TITLE = "a rolling upgrade of three hosts"


def add_arguments(_parser):
    pass


def measure_in_namespaces(options):
    with tempfile.TemporaryDirectory(prefix="sixfold-r-") as directory:
        releases, cluster = Releases(options.bin.parent, directory), ThreeHosts(options.bin.parent, settings=DEFAULT_TIMEOUTS)
        hosts = [releases.prepare(host, releases.current) for host in cluster.others()]
        with cluster:
            for host in hosts:
                wait_for_upgrade(host, releases.current)
                releases.install(releases.next, host.programs)
            with Clients(cluster, hosts) as clients:
                for host in hosts:
                    host.daemon.send_signal(signal.SIGUSR2)
                for host in hosts:
                    wait_for_upgrade(host, releases.next)
                return f"writes paused for at most {clients.longest_pause_s():.2f} s"


def measure(options):
    return in_own_process(measure_in_namespaces, options)
