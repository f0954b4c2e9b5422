#!/usr/bin/python3
"""Finds statements whose cost grows faster than their size.

    bench_scaling.py [--build build/release] [--filter REGEX] [--scale 1]

Each shape of scaling_shapes.py runs at the sizes n and 4n. Linear work grows four times and quadratic work sixteen
times. A shape that grows more than six times is reported, and the exit status is then 1.

The cost is the CPU time of the writer's process, which depends little on other load on the machine. A shape that
exceeds the limit is measured again, and the lowest cost at each size counts.
"""
import argparse
import contextlib
import pathlib
import re
import sys
import time

import pymysql

from scaling_shapes import SHAPES

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "test/integration"))
from lib.cluster import Cluster  # noqa: E402

SIZE_FACTOR = 4
GROWTH_LIMIT = 6
ATTEMPTS = 3
STATEMENTS_PER_REQUEST = 200
SESSION_SETUP = ["DROP DATABASE IF EXISTS scaling", "CREATE DATABASE scaling", "USE scaling",
                 "SET cte_max_recursion_depth = 10000000, group_concat_max_len = 100000000"]


def cpu_ms(pid):
    """Returns the CPU time of all threads of a process, from the clock that clock_getcpuclockid(3) would return."""
    return time.clock_gettime_ns(~pid << 3 | 2) / 1e6


def execute(cursor, statements):
    """Runs the statements in groups, so that the cost of the round trips does not hide their own."""
    for first in range(0, len(statements), STATEMENTS_PER_REQUEST):
        cursor.execute(";".join(statements[first:first + STATEMENTS_PER_REQUEST]))
        while cursor.nextset():
            pass


class Writer:
    """Measures shapes on the writer of a cluster."""

    def __init__(self, cluster):
        self.cluster, self.port, self.pid = cluster, cluster.port(), cluster.pids()[cluster.writer()]

    def cost_ms(self, shape, size):
        setup, measured = shape.statements(size)
        connection = self.cluster.connect(port=self.port, timeout_s=600,
                                          client_flag=pymysql.constants.CLIENT.MULTI_STATEMENTS)
        with contextlib.closing(connection), connection.cursor() as cursor:
            execute(cursor, SESSION_SETUP + setup)
            before = cpu_ms(self.pid)
            execute(cursor, measured)
            return cpu_ms(self.pid) - before

    def costs_ms(self, shape, size):
        """Returns the costs at the smaller and at the larger size."""
        small = large = float("inf")
        for _ in range(ATTEMPTS):
            small = min(small, self.cost_ms(shape, size))
            large = min(large, self.cost_ms(shape, size * SIZE_FACTOR))
            if large <= small * GROWTH_LIMIT:
                break
        return small, large


def report(writer, shape, size):
    """Prints the line of the table for `shape`, and returns true if the shape is within the limit."""
    try:
        small, large = writer.costs_ms(shape, size)
    except pymysql.MySQLError as error:
        print(f"{shape.name:32}{size:7}  failed: {error}", flush=True)
        return False
    within_limit = large <= small * GROWTH_LIMIT
    print(f"{shape.name:32}{size:7}{small:11.1f}{large:11.1f}{large / small:8.1f}{'' if within_limit else '  too steep'}",
          flush=True)
    return within_limit


def keep_one_instance(config):
    config["instances"] = config["instances"][:1]
    config["endpoints"] = config["endpoints"][:1]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build/release", help="the build directory")
    parser.add_argument("--filter", default="", help="measure only the shapes whose names match this regular expression")
    parser.add_argument("--scale", type=float, default=1, help="multiply all sizes by this factor")
    options = parser.parse_args()
    shapes = [shape for shape in SHAPES if re.search(options.filter, shape.name)]
    if not shapes:
        parser.error(f"no shape matches {options.filter}")
    with Cluster(options.build.resolve(), settings={"hang_after_ms": 60000}, change=keep_one_instance) as cluster:
        writer = Writer(cluster)
        print(f"{'shape':32}{'n':>7}{'ms at n':>11}{'ms at 4n':>11}{'growth':>8}")
        reported = [shape.name for shape in shapes if not report(writer, shape, int(shape.size * options.scale))]
    print(f"\n{len(reported)} of {len(shapes)} shapes failed or grew more than {GROWTH_LIMIT} times", *reported, sep="\n  ")
    return 1 if reported else 0


if __name__ == "__main__":
    sys.exit(main())
