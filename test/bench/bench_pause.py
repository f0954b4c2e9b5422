#!/usr/bin/env python3
"""Measures what idle and paused clusters cost, and how long a client waits for a resume.

    bench_pause.py --build build/release [--only idle|resume|paused] [--mebibytes 1024] [--clusters 100]
"""
import argparse
import contextlib
import pathlib
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

from lib.backups import create_filler_table, one_instance, write_filler  # noqa: E402
from lib.cluster import Cluster, eventually  # noqa: E402
from lib.runtime_clusters import processes_of  # noqa: E402

DEFAULT_SIZES = {"segment_bytes": 64 << 20, "recent_bytes": 1 << 30}  # Test clusters have smaller ones.
SETTLE_S = 5
RESUMES = 5


def serverless(config):
    one_instance(config)
    config["serverless"] = {"min_acu": 0, "max_acu": 2, "pause_after_s": 86400}


def usage_of(pid):
    """Returns the CPU seconds and the number of wake-ups of all threads of a process."""
    seconds = wakeups = 0
    for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(OSError):
            seconds += int((task / "schedstat").read_text().split()[0]) / 1e9
            wakeups += int((task / "status").read_text().split("\nvoluntary_ctxt_switches:")[1].split()[0])
    return seconds, wakeups


def report_usage(title, pids, seconds):
    """Prints the CPU use and the wake-ups of each of the named processes, and their sums."""
    time.sleep(SETTLE_S)
    before = {name: usage_of(pid) for name, pid in pids.items()}
    time.sleep(seconds)
    rates = {name: [(now - then) / seconds for now, then in zip(usage_of(pid), before[name])] for name, pid in pids.items()}
    rates[title] = [sum(column) for column in zip(*rates.values())]
    for name, (cpu, wakeups) in rates.items():
        print(f"{name:>24}: {100 * cpu:6.3f}% of a core, {wakeups:6.1f} wake-ups/s", flush=True)


def pause(cluster, name):
    eventually(lambda: cluster.ctl("--cluster", name, "cluster", "pause", timeout_s=200), 600, f"the pause of {name}")


def measure_idle(options):
    with Cluster(options.build, DEFAULT_SIZES) as cluster:
        cluster.query("CREATE DATABASE d")
        report_usage("idle running cluster", {"sixfoldd": cluster.daemon.pid, **cluster.pids()}, options.seconds)


def measure_resume(options):
    with Cluster(options.build, DEFAULT_SIZES, change=serverless) as cluster:
        create_filler_table(cluster)
        write_filler(cluster, options.mebibytes)
        port, times = cluster.port(), []
        for _ in range(RESUMES):
            pause(cluster, cluster.id)
            start = time.monotonic()
            rows = cluster.query("SELECT id FROM filler.t LIMIT 1", port=port, timeout_s=60)
            times.append(time.monotonic() - start)
            assert len(rows) == 1
        print(f"resume with {options.mebibytes} MiB to the first answer: first {times[0]:.3f} s, "
              f"median {statistics.median(times):.3f} s, maximum {max(times):.3f} s", flush=True)


def measure_paused(options):
    with Cluster(options.build, change=serverless) as cluster:
        names = [f"{cluster.id}-{number}" for number in range(1, options.clusters)]
        for name in names:
            cluster.ctl("cluster", "create", name)
            pause(cluster, name)
        pause(cluster, cluster.id)
        assert not any(processes_of(name) for name in [cluster.id, *names])
        report_usage(f"{options.clusters} paused clusters", {"sixfoldd": cluster.daemon.pid}, options.seconds)
        resident_kib = int(pathlib.Path(f"/proc/{cluster.daemon.pid}/status").read_text().split("VmRSS:")[1].split()[0])
        print(f"{options.clusters} paused clusters: {resident_kib / 1024:.1f} MiB resident", flush=True)


def main():
    measurements = {"idle": measure_idle, "resume": measure_resume, "paused": measure_paused}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=lambda text: pathlib.Path(text).resolve(), required=True)
    parser.add_argument("--only", choices=measurements)
    parser.add_argument("--mebibytes", type=int, default=1024, help="the amount of data for the resume")
    parser.add_argument("--clusters", type=int, default=100, help="the number of paused clusters")
    parser.add_argument("--seconds", type=int, default=20, help="the duration of each measurement of CPU use")
    options = parser.parse_args()
    for name, measure in measurements.items():
        if options.only in (None, name):
            measure(options)


if __name__ == "__main__":
    main()
