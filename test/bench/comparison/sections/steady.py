"""The throughput of a long write load on large tables, which includes checkpoints and backups."""
import shutil
import statistics
import time

from .. import sysbench
from ..datasets import LARGE, large_tables
from ..host import MIB
from ..runner import Section
from ..stats import worst_and_median_window
from ..timeline import rates_key

CONNECTIONS = 16
WINDOW_S = 10
PROGRESS_S = 60
MIN_SECONDS = 60
MIN_FREE_BYTES = 3 << 30


def load_large_tables(runner):
    """Gives Sixfold the large tables and nothing else, so that its size is theirs and the disk is not filled needlessly."""
    if not runner.loader.has_loaded(LARGE, runner.sixfold):
        runner.pool.replace_cluster()
    runner.load(LARGE)


def duration(runner, wanted, servers):
    """Returns the seconds that the load of each of the remaining servers can last within the time limit of the run."""
    seconds = int(min(wanted, max(runner.seconds_available() / servers, MIN_SECONDS)))
    if seconds < wanted:
        runner.note(f"The load was shortened from {wanted} s to {seconds} s to keep the time limit of the run.")
    return seconds


def follow(runner, load, seconds):
    """Waits for the end of the load, but gives up before the disk is full. Returns the peak size of Sixfold's base stores."""
    peak_bytes = 0
    for second in range(1, seconds + sysbench.GRACE_S):
        peak_bytes = max(peak_bytes, runner.sixfold.base_store_bytes())
        if not load.is_running() or shutil.disk_usage(runner.directory).free < MIN_FREE_BYTES:
            break
        time.sleep(1)
        if second % PROGRESS_S == 0 and (rates := load.rates()):
            worst, median = worst_and_median_window(rates, WINDOW_S)
            runner.log(f"after {len(rates)} s, the median is {median:.0f} and the worst is {worst:.0f} transactions per second")
    return peak_bytes


def measure_server(runner, server, seconds):
    """Returns the result of follow()."""
    settings = runner.settings
    with sysbench.BackgroundLoad(runner.directory / f"steady-{server.name}.log", server, "oltp_write_only", threads=CONNECTIONS, time=seconds,
                                 rand_type=settings.steady_distribution, **large_tables(settings)) as load:
        peak_bytes = follow(runner, load, seconds)
    rates = runner.results.samples[rates_key(server.name)] = load.rates()
    if load.process.returncode != 0:
        cause = "the disk was nearly full" if shutil.disk_usage(runner.directory).free < 2 * MIN_FREE_BYTES else sysbench.first_error(load.log.read_text())
        raise RuntimeError(f"the load on {server.name} ended after {len(rates)} of {seconds} s: {cause}")
    runner.record("steady.mean", statistics.mean(rates), server.name)
    worst, median = worst_and_median_window(rates, WINDOW_S)
    runner.record("steady.worst", worst, server.name)
    runner.record("steady.median", median, server.name)
    runner.record("steady.ratio", worst / median if median else 0, server.name)
    runner.record("steady.seconds", seconds, server.name)
    return peak_bytes


def measure_peers(runner):
    peers = [server for server in runner.participants() if server is not runner.sixfold]
    if not peers:
        return
    runner.load_each({server: [LARGE] for server in peers})
    seconds = duration(runner, runner.settings.steady_peer_seconds, len(peers) + 1)
    for server in peers:
        measure_server(runner, server, seconds)
        server.settle(runner.settings.settle_seconds)
    runner.remove_finished_peers()


def measure(runner):
    """Sixfold's cluster is created after the peers have run, so that its first scrub falls into its own load."""
    measure_peers(runner)
    load_large_tables(runner)
    loaded_bytes = runner.sixfold.base_store_bytes()
    runner.record("steady.data", loaded_bytes / MIB)
    peak_bytes = measure_server(runner, runner.sixfold, duration(runner, runner.settings.steady_seconds, 1))
    runner.record("steady.growth", peak_bytes / loaded_bytes)


STEADY = Section("steady", "a long write load on large tables", measure,
                 lambda settings, servers: 5 + servers * 20e-6 * settings.large_tables * settings.large_rows + settings.steady_seconds
                 + (servers - 1) * settings.steady_peer_seconds,
                 ("mariadb", "mysql"), LARGE)
