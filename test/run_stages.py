#!/usr/bin/python3
"""Runs the stages of `make test-full` and prints the result and the time of each.

    run_stages.py TARGET...

Each stage is a target of the Makefile. A stage that fails does not stop the others. The exit status is 0 only if
every stage passed.
"""
import pathlib
import resource
import subprocess
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parent.parent


def cpu_seconds():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def run_stage(target):
    """Runs one make target. Returns True if it passed, and its line for the summary."""
    print(f"=== {target}", flush=True)
    start, cpu_before = time.monotonic(), cpu_seconds()
    passed = subprocess.run(["make", "--no-print-directory", target], cwd=ROOT, check=False).returncode == 0
    line = (f"{target:<14} {'passed' if passed else 'FAILED'} {time.monotonic() - start:6.0f} s "
            f"({cpu_seconds() - cpu_before:.0f} s of CPU time)")
    print(f"=== {line}", flush=True)
    return passed, line


def main():
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    results = [run_stage(target) for target in sys.argv[1:]]
    failed = sum(not passed for passed, _ in results)
    print("", *(line for _, line in results), sep="\n")
    print(f"{len(results) - failed} stages passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
