#!/usr/bin/python3
"""Runs random scripts on a source, and reports where its replica differs without an error, and why it has stopped.

The exit status is 1 if there is such a difference.
"""
import argparse
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from differential.replicated.campaign import run_scripts
from differential.replicated.topology import TOPOLOGIES


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, required=True, help="start a cluster from this build directory")
    parser.add_argument("--topology", choices=TOPOLOGIES, action="append", help="the direction and the other server; may be repeated (default: all)")
    parser.add_argument("--first-seed", type=int, default=1, help="the seed of the first script (default: %(default)s)")
    parser.add_argument("--seeds", type=int, default=10000, help="the most scripts for each topology (default: %(default)s)")
    parser.add_argument("--statements", type=int, default=5000, help="the statements to compare in each topology (default: %(default)s)")
    arguments, differences = parser.parse_args(), 0
    for name in arguments.topology or TOPOLOGIES:
        report = run_scripts(arguments.build.resolve(), name, range(arguments.first_seed, arguments.first_seed + arguments.seeds), arguments.statements)
        print(f"{name}: {report.summary()}\n", flush=True)
        differences += len(report.differences)
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main())
