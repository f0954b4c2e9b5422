#!/usr/bin/python3
"""Runs random scripts on Sixfold and on MySQL, and prints a small script for each kind of difference.

It starts both servers (--build), or uses two that are running on 127.0.0.1 (--port and --mysql-port). The run ends at
the first limit that it reaches; without a limit it takes 60 seconds. The exit status is 1 if there is a difference.
"""
import argparse
import dataclasses
import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from differential.stateful.campaign import Options, distinct_failures, run_scripts
from differential.stateful.servers import add_server_options, chosen_servers


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_server_options(parser)
    parser.add_argument("--first-seed", type=int, default=Options.first_seed, help="the seed of the first script (default: %(default)s)")
    parser.add_argument("--seeds", type=int, help="stop after this many scripts")
    parser.add_argument("--statements", type=int, help="stop after this many statements")
    parser.add_argument("--seconds", type=float, help="stop after this time, which does not include shrinking")
    parser.add_argument("--script-length", type=int, default=Options.script_length, help="statements in a script (default: %(default)s)")
    parser.add_argument("--jobs", type=int, default=Options.jobs, help="scripts to run at the same time (default: %(default)s)")
    parser.add_argument("--examples", type=int, default=Options.examples, help="failures to shrink for each symptom (default: %(default)s)")
    parser.add_argument("--only", default=Options.only, help="shrink only the symptoms that match this regular expression")
    parser.add_argument("--shrink-seconds", type=float, default=Options.shrink_seconds, help="time limit for shrinking a failure (default: %(default)s)")
    parser.add_argument("--output", type=pathlib.Path, help="also write each shrunk script to a file in this directory")
    arguments = parser.parse_args()
    if not (arguments.seeds or arguments.statements or arguments.seconds):
        arguments.seconds = 60
    return arguments


def fuzz(servers, options, output):
    started = time.monotonic()
    report = run_scripts(servers, options)
    print(f"{report.summary()}\nThe scripts took {time.monotonic() - started:.0f} s.\n", flush=True)
    for failure in distinct_failures(servers, options, report):
        print(failure.script(), flush=True)
        if output:
            output.mkdir(parents=True, exist_ok=True)
            (output / f"{failure.seed}_{failure.difference.category}_{failure.difference.step.kind}.sql".replace(" ", "_")).write_text(failure.script())
    return 1 if report.failures else 0


def main():
    arguments = parse_arguments()
    options = Options(**{field.name: getattr(arguments, field.name) for field in dataclasses.fields(Options)})
    with chosen_servers(arguments) as servers:
        return fuzz(servers, options, arguments.output)


if __name__ == "__main__":
    sys.exit(main())
