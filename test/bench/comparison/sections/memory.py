"""Reads and writes with memory limited to a quarter of the data.

The limit covers all processes of a server, its shared memory and its page cache. Each server is restarted in a control
group after its files have been evicted from the page cache, because cached pages stay charged to their old group.
"""
import itertools
import time

from .. import sysbench
from ..cgroup import MemoryGroup
from ..datasets import LARGE, large_tables
from ..host import MIB, evict_from_page_cache
from ..runner import Section
from ..server import query
from .steady import load_large_tables

CONNECTIONS = 16
SCAN_ROWS = 20_000


def scan(server, settings):
    """Reads the tables in key order, one range after another, until the time is over. Returns the rows per second."""
    ranges = itertools.cycle(itertools.product(range(1, settings.large_tables + 1), range(1, settings.large_rows + 1, SCAN_ROWS)))
    with server.connect(LARGE.database, settings.memory_seconds + sysbench.GRACE_S) as connection:
        rows, start = 0, time.monotonic()
        while time.monotonic() < start + settings.memory_seconds:
            table, first = next(ranges)
            rows += query(connection, f"SELECT COUNT(*), SUM(LENGTH(c)) FROM sbtest{table} WHERE id >= {first} AND id < {first + SCAN_ROWS}")[0][0]
        return rows / (time.monotonic() - start)


def throughput(workload):
    return lambda server, settings: sysbench.run(server, workload, threads=CONNECTIONS, time=settings.memory_seconds, rand_type="uniform",
                                                 **large_tables(settings)).rate


# The scan is first because it fills the memory.
WORKLOADS = {"scan": scan, "point_select": throughput("oltp_point_select"), "write_only": throughput("oltp_write_only")}


def measure_server(runner, server, limit_bytes):
    evict_from_page_cache(server.directory)
    with MemoryGroup(limit_bytes, runner.settings.cgroup_parent) as group:
        try:
            server.start_within(group)
            for name, workload in WORKLOADS.items():
                runner.compare(f"memory.{name}", lambda each: workload(each, runner.settings), [server], settle=False)
        except Exception as error:
            runner.note(f"{server.name} failed under the limit: {error}")
        finally:
            server.kill()
        if kills := group.oom_kills():
            runner.note(f"The kernel killed {kills} processes of {server.name} to enforce the limit.")


def measure(runner):
    settings = runner.settings
    with MemoryGroup(settings.memory_min_mib * MIB, settings.cgroup_parent):
        pass  # Skip the section before the load if this machine does not permit the limit.
    load_large_tables(runner)
    runner.sixfold.checkpoint()
    sizes = {server.name: server.base_store_bytes() if server is runner.sixfold else server.table_bytes(LARGE.database) for server in runner.participants()}
    limit_bytes = max(min(sizes.values()) // 4 // MIB, settings.memory_min_mib) * MIB
    for server in runner.participants():
        runner.record("memory.data", sizes[server.name] / MIB, server.name)
        runner.record("memory.limit", limit_bytes / MIB, server.name)
        if server is runner.sixfold:  # The three recent layers and the sessions must fit within the limit.
            server.stop_with_settings(recent_bytes=max(4 * MIB, limit_bytes // 32), memory_bytes=limit_bytes // 2)
        else:
            server.stop()
    for server in runner.participants():
        measure_server(runner, server, limit_bytes)


MEMORY = Section("memory", "reads and writes with memory limited to a quarter of the data", measure,
                 lambda settings, servers: 6e-6 * settings.large_tables * settings.large_rows + servers * (len(WORKLOADS) * settings.memory_seconds + 6),
                 ("mysql",), LARGE)
