"""Replica lag and failover time, both as a client sees them while sysbench writes."""
import contextlib
import itertools
import os
import signal
import statistics
import time

import pymysql

from .. import sysbench
from ..datasets import SMALL, small_tables
from ..host import wait_until
from ..runner import Section
from ..server import connect, query
from ..stats import percentile

DATABASE = "probe"
PEAK_CONNECTIONS = 64
FAILOVER_CONNECTIONS = 32
LAG_INTERVAL_S = 0.005
POLL_S = 0.0002
TIMEOUT_S = 30


def create_probe_table(cluster):
    cluster.create_database(DATABASE)
    cluster.execute("CREATE TABLE marks (id INT PRIMARY KEY)", database=DATABASE)


def write_load(settings, **options):
    return {"workload": "oltp_write_only", "rand_type": "uniform", **small_tables(settings), **options}


def lag_ms(writer, reader, mark):
    """Commits a row, and returns the time from the acknowledgement to the end of the first read that finds it."""
    query(writer, f"INSERT INTO marks VALUES ({mark})")
    committed = time.monotonic()
    while not query(reader, f"SELECT id FROM marks WHERE id = {mark}"):
        if time.monotonic() > committed + TIMEOUT_S:
            raise TimeoutError(f"a reader did not see a commit within {TIMEOUT_S} s")
        time.sleep(POLL_S)
    return (time.monotonic() - committed) * 1000


def sample_lag(cluster, seconds):
    ports = [cluster.ports[instance["id"]] for instance in cluster.status()["instances"] if instance["role"] == "reader"]
    samples, deadline = [], time.monotonic() + seconds
    with contextlib.ExitStack() as stack:
        writer, *readers = (stack.enter_context(connect(port, DATABASE)) for port in (cluster.port, *ports))
        while time.monotonic() < deadline:
            samples.append(lag_ms(writer, readers[len(samples) % len(readers)], len(samples)))
            time.sleep(LAG_INTERVAL_S)
    return samples


def measure_lag(runner):
    cluster, settings = runner.sixfold, runner.settings
    runner.load(SMALL)
    create_probe_table(cluster)
    peak = sysbench.run(cluster, **write_load(settings, threads=PEAK_CONNECTIONS, time=settings.oltp_seconds)).rate
    runner.record("lag.peak_load", peak)
    with sysbench.BackgroundLoad(runner.directory / "lag.log", cluster, **write_load(settings, threads=PEAK_CONNECTIONS, rate=round(peak / 2))) as load:
        wait_until("the start of the load", lambda: load.check_running() or load.rates())
        samples = sample_lag(cluster, settings.lag_seconds)
        load.check_running()
    runner.record("lag.load", statistics.fmean(load.rates()))
    runner.record("lag.median", statistics.median(samples))
    runner.record("lag.p99", percentile(samples, 99))


def loaded_writer(cluster, load):
    """Returns the status of the writer if all instances are ready and all clients are connected to it."""
    load.check_running()
    instances = cluster.status()["instances"]
    if all(instance["state"] == "ready" for instance in instances):
        return next((each for each in instances if each["role"] == "writer" and each["sessions"] >= FAILOVER_CONNECTIONS), None)
    return None


def failover_ms(cluster, writer, marks, acknowledged):
    """Kills the writer, and returns the time until a new connection to the cluster endpoint has committed a row."""
    killed = time.monotonic()
    os.kill(writer["pid"], signal.SIGKILL)
    while time.monotonic() < killed + TIMEOUT_S:
        with contextlib.suppress(pymysql.MySQLError), cluster.connect(DATABASE, TIMEOUT_S) as connection:
            mark = next(marks)
            query(connection, f"INSERT INTO marks VALUES ({mark})")
            acknowledged.add(mark)
            return (time.monotonic() - killed) * 1000
        time.sleep(0.001)
    raise TimeoutError(f"no commit succeeded within {TIMEOUT_S} s of a kill")


def kill_repeatedly(runner, load, samples):
    cluster, marks, acknowledged = runner.sixfold, itertools.count(), set()
    for _ in range(runner.settings.kills):
        writer = wait_until("the recovery of the cluster", lambda: loaded_writer(cluster, load), TIMEOUT_S)
        time.sleep(runner.settings.kill_interval_seconds)
        samples.append(failover_ms(cluster, writer, marks, acknowledged))
    if lost := acknowledged - {mark for mark, in cluster.execute("SELECT id FROM marks", database=DATABASE)}:
        raise RuntimeError(f"{len(lost)} acknowledged commits were lost")


def measure_failover(runner):
    runner.load(SMALL)
    create_probe_table(runner.sixfold)
    samples = runner.results.samples["failover.ms"] = []
    options = write_load(runner.settings, workload="reconnecting_write_only", threads=FAILOVER_CONNECTIONS)
    with sysbench.BackgroundLoad(runner.directory / "failover.log", runner.sixfold, **options) as load:
        kill_repeatedly(runner, load, samples)
    runner.record("failover.median", statistics.median(samples))
    runner.record("failover.p90", percentile(samples, 90))
    runner.record("failover.max", max(samples))
    runner.record("failover.load", statistics.fmean(load.rates() or [0]))


LAG = Section("lag", "replica lag at half of the peak write throughput", measure_lag,
              lambda settings, servers: settings.oltp_seconds + settings.lag_seconds + 2)
FAILOVER = Section("failover", "the time from killing the writer under load to the next commit", measure_failover,
                   lambda settings, servers: settings.kills * (settings.kill_interval_seconds + 0.5))
