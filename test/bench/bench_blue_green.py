#!/usr/bin/python3
"""Measures the creation of a green cluster and the pause in writes during a switchover under load.

    bench_blue_green.py [--build build/release] [--gib 2] [--rounds 6]

The floors are 10 s and 3 s, and the goals are 2 s and 0.5 s. The pause is the longest time between two acknowledged
commits of eight clients that transfer money and reconnect after an error.
"""
import argparse
import pathlib
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

from lib.cluster import Cluster  # noqa: E402
from lib.replication.blue_green import Deployment, with_binary_log  # noqa: E402
from lib.workload import BankLoad  # noqa: E402

CREATION_FLOOR_S, PAUSE_FLOOR_S = 10, 3
ROWS_PER_STATEMENT, ROW_BYTES = 16384, 1024


def fill(pair, gib):
    pair.query("CREATE DATABASE load_test", "CREATE TABLE load_test.filler (id BIGINT AUTO_INCREMENT PRIMARY KEY, pad VARBINARY(1024))")
    for _ in range(int(gib * (1 << 30)) // (ROWS_PER_STATEMENT * ROW_BYTES)):
        pair.query("SET sql_log_bin = 0", f"SET cte_max_recursion_depth = {ROWS_PER_STATEMENT}",
                   f"INSERT INTO load_test.filler (pad) WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {ROWS_PER_STATEMENT}) "
                   f"SELECT RANDOM_BYTES({ROW_BYTES}) FROM n")


def pause_during(load, action):
    load.wait_for_progress(500)
    first = len(load.acknowledged_at) - 1
    action()
    load.wait_for_progress(500)
    times = [at for at, _ in load.acknowledged_at[first:]]
    return max(later - earlier for earlier, later in zip(times, times[1:]))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/release")
    parser.add_argument("--gib", type=float, default=2)
    parser.add_argument("--rounds", type=int, default=6)
    options = parser.parse_args()

    def default_settings(config):
        with_binary_log(config)
        config["settings"] = {}

    with Cluster(pathlib.Path(options.build).resolve(), change=default_settings) as cluster:
        pair = Deployment(cluster, cluster.id)
        fill(pair, options.gib)
        load = BankLoad(lambda: pair.connect(database="load_test"), threads=8)
        load.prepare()
        with load:
            load.wait_for_progress(5000)
            begun = time.monotonic()
            pair.create()
            creation_s = time.monotonic() - begun
            print(f"creating the green cluster for {options.gib:g} GiB under load: {creation_s:.2f} s", flush=True)
            pauses = [pause_during(load, lambda: pair.ctl(("switchover", "switch-back")[n % 2])) for n in range(options.rounds)]
        violations = load.check(pair.connect(database="load_test"))
    print(f"pause in writes: median {statistics.median(pauses):.3f} s, longest {max(pauses):.3f} s; {load.summary()}")
    print("\n".join(violations), end="")
    return 0 if creation_s <= CREATION_FLOOR_S and max(pauses) <= PAUSE_FLOOR_S and not violations else 1


if __name__ == "__main__":
    sys.exit(main())
