#!/usr/bin/python3
"""Runs random seeds of the simulator in parallel until one fails or the user presses Ctrl-C (`make soak`)."""
import argparse
import concurrent.futures
import secrets
import subprocess
import sys

SEEDS_PER_JOB = 50


def run(sim, first):
    done = subprocess.run([sim, "--seed", str(first), "--seeds", str(SEEDS_PER_JOB)], capture_output=True, text=True)
    return first, done


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sim", required=True)
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--rounds", type=int, help="stop after this many jobs of %d seeds each" % SEEDS_PER_JOB)
    options = parser.parse_args()
    seed = secrets.randbelow(1 << 48)
    seeds = started = 0
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        running = set()
        while options.rounds is None or started < options.rounds or running:
            while len(running) < options.jobs and (options.rounds is None or started < options.rounds):
                running.add(pool.submit(run, options.sim, seed + started * SEEDS_PER_JOB))
                started += 1
            finished, running = concurrent.futures.wait(running, return_when=concurrent.futures.FIRST_COMPLETED)
            for each in finished:
                first, done = each.result()
                if done.returncode != 0:
                    print(done.stdout + done.stderr, flush=True)
                    return 1
                seeds += SEEDS_PER_JOB
                print(f"{seeds} seeds passed; the last job started at seed {first}", flush=True)
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(0)
