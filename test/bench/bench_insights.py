#!/usr/bin/python3
"""Measures the overhead of Performance Insights, which samples an instance's load every second.

    bench_insights.py [--seconds 5] [--pairs 24] [--connections 32] [--workload oltp_point_select]
                      [--tables 4] [--rows 100000] [--bin build/release/bin] [--out build/bench-insights]

One sysbench process runs against one cluster for the whole time, while `sixfold_performance_insights` is switched on and
off for intervals of --seconds. The intervals form pairs, and every second pair starts with off, so that drift affects
both settings equally. The throughput of an interval comes from the instance's statement counter. The cost of a
statement is the CPU time of the instance and of sixfoldd, which collects and stores the samples.

The report gives the relative difference between on and off, in percent, as the mean over all pairs with its standard
error. A difference within two standard errors of zero is not significant. On an idle machine, 24 pairs of 5 seconds
resolve a difference of 0.5%.
"""
import argparse
import json
import math
import pathlib
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import time

from comparison import sysbench
from comparison.host import cpu_seconds
from comparison.sixfold import Sixfold

SETTLE_S = 0.2  # The time for statements that started before a switch to finish.


def statements(cluster):
    """Returns the number of statements that the instance has run."""
    with socket.socket(socket.AF_UNIX) as control:
        control.connect(str(cluster.run / "db-1.control.sock"))
        control.sendall(b'{"cmd":"counters"}\n')
        with control.makefile() as answer:
            return json.loads(answer.readline())["queries"]


def switch(cluster, on):
    subprocess.run(["mariadb", "-h127.0.0.1", f"-P{cluster.ports['bench']}", "-uadmin", "-psixfold", "--skip-ssl", "-e",
                    f"SET GLOBAL sixfold_performance_insights = {'ON' if on else 'OFF'}"], check=True)
    time.sleep(SETTLE_S)


def measure_interval(cluster, pids, seconds, on):
    """Measures one interval. Returns the statements per second and the CPU microseconds per statement."""
    switch(cluster, on)
    start, count, cpu = time.monotonic(), statements(cluster), cpu_seconds(pids)
    time.sleep(seconds)
    count, cpu = statements(cluster) - count, cpu_seconds(pids) - cpu
    if count == 0:
        sys.exit("no statements ran during the interval; sysbench may have exited")
    return count / (time.monotonic() - start), cpu / count * 1e6


def summary(name, changes):
    mean = statistics.mean(changes)
    error = statistics.stdev(changes) / math.sqrt(len(changes)) if len(changes) > 1 else math.nan
    return f"{name}: {mean:+.2f} % with Performance Insights (standard error {error:.2f}, {len(changes)} pairs)"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=5)
    parser.add_argument("--pairs", type=int, default=24)
    parser.add_argument("--connections", type=int, default=32)
    parser.add_argument("--workload", default="oltp_point_select")
    parser.add_argument("--tables", type=int, default=4)
    parser.add_argument("--rows", type=int, default=100_000)
    parser.add_argument("--bin", type=pathlib.Path, default=pathlib.Path("build/release/bin"))
    parser.add_argument("--out", type=pathlib.Path, default=pathlib.Path("build/bench-insights"))
    options = parser.parse_args()
    options.bin, options.out = options.bin.resolve(), options.out.resolve()
    shutil.rmtree(options.out, ignore_errors=True)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))  # Unwind, so that the cluster is stopped.
    cluster, load = Sixfold(options.out, options.bin), None
    try:
        cluster.start()
        tables = {"database": "sbtest", "tables": options.tables, "table_size": options.rows}
        sysbench.prepare(cluster, options.workload, **tables)
        cluster.checkpoint()
        pids = [cluster.processes[0].pid, next(entry["pid"] for entry in cluster.status()["instances"])]
        load = subprocess.Popen(sysbench.command(cluster, options.workload, threads=options.connections, time=0, rand_type="uniform", **tables),
                                stdout=subprocess.DEVNULL)
        measure_interval(cluster, pids, min(options.seconds, 2), on=True)  # warm-up
        throughput, cost = [], []
        for pair in range(options.pairs):
            order = (True, False) if pair % 2 == 0 else (False, True)
            found = {on: measure_interval(cluster, pids, options.seconds, on) for on in order}
            throughput.append((found[True][0] / found[False][0] - 1) * 100)
            cost.append((found[True][1] / found[False][1] - 1) * 100)
            print(f"pair {pair + 1}: on {found[True][0]:.0f}/s {found[True][1]:.2f} us, off {found[False][0]:.0f}/s "
                  f"{found[False][1]:.2f} us", flush=True)
        lines = [f"{options.workload}, {options.connections} connections, intervals of {options.seconds} s",
                 summary("statements per second", throughput), summary("CPU time per statement", cost)]
        (options.out / "report.txt").write_text("\n".join(lines) + "\n")
        print("\n" + "\n".join(lines))
    finally:
        if load is not None:
            load.kill()
            load.wait()
        cluster.stop()


if __name__ == "__main__":
    main()
