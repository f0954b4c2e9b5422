#!/usr/bin/python3
"""Benchmarks the storage volume and prints the tables of docs/benchmarks.md.

    bench_storage.py --bin build/release/bin [--seconds 5]

Each result is compared with an upper bound measured on the same machine in the same run. The bounds are the same rows
written directly to six files (O_DIRECT|O_DSYNC), the same writes through three relays that do nothing else
(raw_writes.h), and bare LMDB (bench_engine). Other load on the machine slows down both sides, so each pair is measured
back to back and only the ratios are meaningful.
"""
import argparse
import json
import pathlib
import subprocess
import tempfile

GOALS = {"commits 64": 0.8, "point": 1.3, "checkpoint": 1.5, "apply_us": 20, "reopen_ms": 50, "rebuild": 0.6, "under_rebuild": 0.8}


def run(*command):
    # Use files rather than pipes, which daemons left behind by a crash would keep open.
    with tempfile.TemporaryFile("w+") as out, tempfile.TemporaryFile("w+") as errors:
        status = subprocess.run(list(map(str, command)), stdout=out, stderr=errors).returncode
        out.seek(0)
        errors.seek(0)
        if status != 0:
            raise SystemExit(f"{' '.join(map(str, command))}: {errors.read()[-2000:]}")
        return out.read()


def commits(load, seconds):
    print("| committers | bytes per row | commits/s | p50 ms | p99 ms | six files alone, rows/s | p50 ms | ratio | ratio of bare relays |")
    print("| --- | --- | --- | --- | --- | --- | --- | --- | --- |")
    loads = [each for size in (100, 1024, 65536) for clients in (1, 8, 64) for each in (clients, size)]
    for line in run(load, "commits", seconds, *loads).splitlines():
        each = json.loads(line)
        print(f"| {each['clients']} | {each['bytes']:,} | {each['per_s']:,.0f} | {each['p50_ms']:.2f} | {each['p99_ms']:.2f} | "
              f"{each['raw_per_s']:,.0f} | {each['raw_p50_ms']:.2f} | {each['per_s'] / each['raw_per_s']:.2f} | "
              f"{each['relayed_per_s'] / each['raw_per_s']:.2f} |", flush=True)


def engine(program):
    # Take the medians of short runs in random order, because the machine's speed drifts between two long runs.
    report = json.loads(run(program, "--benchmark_format=json", "--benchmark_repetitions=9", "--benchmark_min_time=0.2",
                            "--benchmark_enable_random_interleaving=true", "--benchmark_filter=-CheckpointGroups"))
    times = {each["name"].split("/")[0].removesuffix("_median"): each
             for each in report["benchmarks"] if each.get("aggregate_name") == "median"}

    def per_s(name):
        return times[name]["items_per_second"]
    print("\n| | per second | LMDB alone | times LMDB's time | goal |\n| --- | --- | --- | --- | --- |")
    for what, ours, bare, goal in (("point reads", "PointRead", "PointReadBare", GOALS["point"]),
                                   ("point reads, old snapshot", "PointReadOld", "PointReadBare", ""),
                                   ("rows scanned", "Scan", "ScanBare", ""),
                                   ("rows scanned, old snapshot", "ScanOld", "ScanBare", ""),
                                   ("rows checkpointed (two puts each)", "CheckpointRows", "TwoPutsBare", GOALS["checkpoint"])):
        print(f"| {what} | {per_s(ours):,.0f} | {per_s(bare):,.0f} | {per_s(bare) / per_s(ours):.2f} | {goal} |")
    apply_us = times["ApplyFourRows"]["cpu_time"]
    print(f"| transactions of four rows to the recent layer | {1e6 / apply_us:,.0f} | {apply_us:.1f} µs each | | "
          f"{GOALS['apply_us']} µs |", flush=True)


def median_round(lines, measured, limit):
    rounds = sorted(map(json.loads, lines.splitlines()), key=lambda each: each[measured] / each[limit])
    return rounds[len(rounds) // 2]


def recovery(load):
    print("\n| | measured | limit | ratio | goal |\n| --- | --- | --- | --- | --- |")
    for mib in (1, 16, 64):
        took = json.loads(run(load, "reopen", mib))["reopen_ms"]
        print(f"| opening for writes, {mib} MiB of log not checkpointed | {took:.0f} ms | | | {GOALS['reopen_ms']} ms |", flush=True)
    rebuilt = median_round(run(load, "rebuild", 1024, 5), "rebuild_mib_s", "write_mib_s")
    ratio = rebuilt["rebuild_mib_s"] / rebuilt["write_mib_s"]
    print(f"| rebuilding a copy of 1 GiB | {rebuilt['rebuild_mib_s']:.0f} MiB/s | {rebuilt['write_mib_s']:.0f} MiB/s "
          f"written to one file | {ratio:.2f} | {GOALS['rebuild']} |", flush=True)
    loaded = median_round(run(load, "rebuild-under-load", 512, 8, 1024, 3), "under_rebuild_per_s", "baseline_per_s")
    print(f"| commits of 8 clients during a rebuild, {loaded['rebuild_s']:.0f} s | {loaded['under_rebuild_per_s']:,.0f}/s | "
          f"{loaded['baseline_per_s']:,.0f}/s without it | {loaded['under_rebuild_per_s'] / loaded['baseline_per_s']:.2f} | "
          f"{GOALS['under_rebuild']} |")


def az_outage(load, seconds):
    print("\n| the third AZ | commits/s of 8 clients | p50 ms | p99 ms |\n| --- | --- | --- | --- |")
    for each in map(json.loads, run(load, "az-outage", seconds).splitlines()):
        print(f"| {each['az']} | {each['per_s']:,} | {each['p50_ms']:.2f} | {each['p99_ms']:.2f} |", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=pathlib.Path, required=True)
    parser.add_argument("--seconds", type=int, default=5, help="the duration of each commit measurement (default: 5)")
    options = parser.parse_args()
    commits(options.bin / "bench_storage_load", options.seconds)
    engine(options.bin / "bench_engine")
    az_outage(options.bin / "bench_storage_load", options.seconds)
    recovery(options.bin / "bench_storage_load")


if __name__ == "__main__":
    main()
