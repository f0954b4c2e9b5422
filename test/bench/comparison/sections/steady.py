"""The throughput of a long write load on large tables, which includes checkpoints and backups."""
import shutil
import time

from .. import sysbench
from ..datasets import LARGE, large_tables
from ..host import MIB
from ..runner import Section
from ..stats import worst_and_median_window

CONNECTIONS = 16
WINDOW_S = 10
PROGRESS_S = 60
MIN_FREE_BYTES = 3 << 30


def load_large_tables(runner):
    """Gives Sixfold the large tables and nothing else, so that its size is theirs and the disk is not filled needlessly."""
    if not runner.loader.has_loaded(LARGE, runner.sixfold):
        runner.replace_cluster()
    runner.load(LARGE)


def follow(runner, load):
    """Waits for the end of the load, but gives up before the disk is full."""
    for second in range(1, runner.settings.steady_seconds + sysbench.GRACE_S):
        if not load.is_running() or shutil.disk_usage(runner.data).free < MIN_FREE_BYTES:
            return
        time.sleep(1)
        if second % PROGRESS_S == 0 and (rates := load.rates()):
            worst, median = worst_and_median_window(rates, WINDOW_S)
            runner.log(f"after {len(rates)} s, the median is {median:.0f} and the worst is {worst:.0f} transactions per second")


def measure(runner):
    settings = runner.settings
    load_large_tables(runner)
    runner.record("steady.data", runner.sixfold.base_store_bytes() / MIB)
    with sysbench.BackgroundLoad(runner.directory / "steady.log", runner.sixfold, "oltp_write_only", threads=CONNECTIONS, time=settings.steady_seconds,
                                 rand_type=settings.steady_distribution, **large_tables(settings)) as load:
        follow(runner, load)
    rates = runner.results.samples["steady.rates"] = load.rates()
    if load.process.returncode != 0:
        cause = "the disk was nearly full" if shutil.disk_usage(runner.data).free < 2 * MIN_FREE_BYTES else sysbench.first_error(load.log.read_text())
        runner.note(f"The load ended after {len(rates)} of {settings.steady_seconds} s: {cause}")
    worst, median = worst_and_median_window(rates, WINDOW_S)
    runner.record("steady.median", median)
    runner.record("steady.worst", worst)
    runner.record("steady.ratio", worst / median)


STEADY = Section("steady", "a long write load on large tables", measure,
                 lambda settings, servers: 5 + 22e-6 * settings.large_tables * settings.large_rows + settings.steady_seconds)
