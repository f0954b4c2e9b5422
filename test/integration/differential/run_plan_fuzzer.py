#!/usr/bin/python3
"""Runs random queries on skewed data, and prints those for which Sixfold examines far more rows than MySQL 8.0.

It starts both servers (--build), or uses two that are running on 127.0.0.1 (--port and --mysql-port). It replaces the
database `skewed`, and leaves the tables of the last seed in it. The exit status is 1 if a query is printed.
"""
import argparse
import collections
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from differential.skewed.plan_comparison import compare_plans, open_cursors
from differential.stateful.servers import add_server_options, chosen_servers


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_server_options(parser)
    parser.add_argument("--first-seed", type=int, default=1, help="the seed of the first schema (default: %(default)s)")
    parser.add_argument("--seeds", type=int, default=5, help="the number of schemas, with 400 queries each (default: %(default)s)")
    arguments = parser.parse_args()
    kinds = collections.Counter()
    with chosen_servers(arguments) as servers, open_cursors(servers) as cursors:
        for seed in range(arguments.first_seed, arguments.first_seed + arguments.seeds):
            for finding in compare_plans(cursors, seed):
                kinds[finding.kind] += 1
                print(finding, flush=True)
    print("-- Findings:", ", ".join(f"{kind} {count}" for kind, count in kinds.most_common()) or "none")
    return 1 if kinds else 0


if __name__ == "__main__":
    sys.exit(main())
