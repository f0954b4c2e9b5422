#!/usr/bin/python3
"""Runs a cluster with all features for a long time, under load and with random operations and faults. Requires root.

During the first 60% of the time, the rounds have faults, failovers and upgrades. The later rounds restart no process, so
that leaks can show. docs/internals/testing.md describes the checks.
"""
import argparse
import pathlib
import random
import signal
import sys
import traceback

from lib.soak.deployment import Deployment
from lib.soak.faults import FAULTS
from lib.soak.health_monitor import HealthMonitor
from lib.soak.operations import DISRUPTIVE_OPERATIONS, ROUTINE_OPERATIONS, upgrade
from lib.soak.report import write_report
from lib.soak.rounds import Soak
from lib.soak.workloads import Workloads

DISRUPTIVE_SHARE = 0.6


def shuffled(choices, chance):
    """Yields the choices endlessly, in a new order each time, so that none is left out for long."""
    while True:
        yield from chance.sample(choices, len(choices))


def run_rounds(soak, options):
    """Returns the minute at which the last disruptive round ended."""
    chance = random.Random(options.seed)
    routine, disruptions = shuffled(ROUTINE_OPERATIONS, chance), shuffled(FAULTS + DISRUPTIVE_OPERATIONS, chance)
    soak.check_everything()
    if options.previous_packages:
        soak.run_round(upgrade)
    while soak.minute() < options.minutes * DISRUPTIVE_SHARE:
        disruption = next(disruptions)
        soak.run_round(next(routine), disruption) if disruption in FAULTS else soak.run_round(disruption)
    calm_minute = soak.minute()
    while soak.minute() < calm_minute + options.minutes * (1 - DISRUPTIVE_SHARE):
        soak.run_round(next(routine))
    return calm_minute


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, required=True, help="the programs of the secondary")
    parser.add_argument("--packages", type=pathlib.Path, required=True, help="the directory of the Debian packages")
    parser.add_argument("--previous-packages", type=pathlib.Path, help="start with these packages, and upgrade in the first round")
    parser.add_argument("--output", type=pathlib.Path, required=True, help="the directory for the report and the logs")
    parser.add_argument("--minutes", type=float, default=60)
    parser.add_argument("--seed", type=int, default=random.randrange(10 ** 6), help="determines the order of the rounds")
    options = parser.parse_args()
    options.output.mkdir(parents=True, exist_ok=True)
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # The servers are then stopped, as they are after Ctrl-C.

    with Deployment(options.build.resolve(), options.previous_packages or options.packages) as deployment:
        soak = Soak(deployment, Workloads(deployment.cluster), HealthMonitor(deployment.cluster), options.packages)
        try:
            with soak.workloads, soak.monitor:
                calm_minute = run_rounds(soak, options)
            deployment.ctl(deployment.hosts[0], "copy", "verify")  # It needs a pause of all writes.
            problems = soak.history.problems(calm_minute)
        except Exception as error:
            traceback.print_exc()
            calm_minute, problems = soak.minute(), [str(error)]
        deployment.save_logs(options.output / "logs")
        soak.history.plot(options.output / "resources.svg", calm_minute)
        write_report(options.output / "report.md", soak, options.seed, problems)
    print(*problems, f"The soak test has {'FAILED' if problems else 'passed'}. See {options.output}/report.md.", sep="\n")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
