#!/usr/bin/python3
"""Runs the stages of `make test-full`, or shows their status.

    run_stages.py run [--force] [STAGE...]
    run_stages.py status

Each stage is a target of the Makefile. A stage that fails does not stop the others. Stages run with CI=true, so a
missing prerequisite is a failure. Each result is written at once to test/stage_results.json, with the commit and a hash
of the stage's sources. A stage whose last run passed on the same sources is skipped, unless --force is given.

The exit status of both commands is 0 only if every selected stage has passed on the current sources.
"""
import argparse
import dataclasses
import datetime
import fcntl
import hashlib
import json
import os
import pathlib
import subprocess
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parent.parent
RESULTS = "test/stage_results.json"
LIMIT_MINUTES = 25  # For a stage on two cores, without its build.
# These variables could make a stage ignore errors, run nothing, or do less than usual.
UNSET_VARIABLES = ("MAKEFLAGS", "GNUMAKEFLAGS", "MFLAGS", "MAKEOVERRIDES", "NEW_SEEDS", "OPTIMIZE", "SECONDS", "SEED", "TARGETS")

# A stage depends on every file except those that it lists, as Git pathspecs.
# The slow tests run the commands of the guides. Only the tests of `make test` read the pages in NOTES.
NOTES = ("CHANGELOG.md", "CONTRIBUTING.md", "README.md", "docs/*.svg", "docs/benchmarks.md", "docs/internals", "docs/reference/limitations.md",
         "test/durations.json")
DOCUMENTATION = ("*.md", "docs", "test/durations.json")
CLUSTER_TESTS = ("test/bench", "test/compare", "test/integration", "test/sql")


@dataclasses.dataclass(frozen=True)
class Stage:
    build: str  # The make target that installs and compiles what the stage needs.
    ignored: tuple


STAGES = {
    "test-slow-control": Stage("build-slow", NOTES),
    "test-slow-hosts": Stage("build-slow", NOTES),
    "test-slow-postgresql": Stage("build-slow", NOTES),
    "test-slow-replication": Stage("build-slow", NOTES),
    "test-slow-storage": Stage("build-slow", NOTES),
    "test-browser": Stage("programs", NOTES),
    "test-sim": Stage("build-sim", DOCUMENTATION + CLUSTER_TESTS),
    "tidy": Stage("deps-clang", DOCUMENTATION + CLUSTER_TESTS),
    "build-single": Stage("build-single", DOCUMENTATION),
    "test-asan-unit": Stage("build-asan", DOCUMENTATION),
    "test-asan-cluster": Stage("build-asan", NOTES),
    "test-fuzz": Stage("build-asan", DOCUMENTATION),
    "test-tsan": Stage("build-tsan", DOCUMENTATION + CLUSTER_TESTS),
    "test-image": Stage("image", NOTES),
    "test-dist": Stage("build-portable-optimized", CLUSTER_TESTS),
    "test-deb": Stage("programs-optimized", CLUSTER_TESTS),
    "test-systemd": Stage("programs-optimized", CLUSTER_TESTS),
    "test-rpm": Stage("build-portable-optimized", CLUSTER_TESTS),
    "reproducible": Stage("build-portable-optimized", CLUSTER_TESTS),
}


def git(*arguments):
    done = subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"The stages need a Git checkout to identify their sources: {done.stderr.strip()}")
    return done.stdout


def pathspecs(name):
    return ["--", ".", *(f":(exclude){path}" for path in (RESULTS, *STAGES[name].ignored))]


def hash_of_sources(name):
    """Returns a hash of the names, modes and contents of the stage's files, including those that are not committed."""
    digest = hashlib.sha256()
    for path in sorted(set(git("ls-files", "-z", "--cached", "--others", "--exclude-standard", *pathspecs(name)).split("\0"))):
        file = ROOT / path
        if file.is_file():
            contents = file.read_bytes()
            digest.update(f"{path}\0{file.stat().st_mode & 0o100}\0{len(contents)}\0".encode() + contents)
    return digest.hexdigest()[:16]


def current_commit(name):
    """Returns the abbreviated commit, followed by "-dirty" if the stage's files differ from it."""
    return git("rev-parse", "--short=8", "HEAD").strip() + ("-dirty" if git("status", "--porcelain", *pathspecs(name)) else "")


def read_results():
    """Returns, for each stage that has run, its "last_pass" and its "later_failure", either of which may be absent."""
    file = ROOT / RESULTS
    try:
        return json.loads(file.read_text()) if file.exists() else {}
    except ValueError as error:
        sys.exit(f"{RESULTS} is not valid JSON ({error}). Restore it with `git checkout HEAD {RESULTS}`, or delete it.")


def record(name, passed, run):
    results = read_results()
    results[name] = {"last_pass": run} if passed else {**results.get(name, {}), "later_failure": run}
    temporary = ROOT / f"{RESULTS}.swp"
    temporary.write_text(json.dumps(results, indent=2, sort_keys=True) + "\n")
    temporary.replace(ROOT / RESULTS)


def state_of(name):
    result = read_results().get(name, {})
    if "later_failure" in result:
        return "failed"
    if "last_pass" not in result:
        return "not run"
    return "passed" if result["last_pass"]["sources"] == hash_of_sources(name) else "outdated"


def make(target):
    environment = {name: value for name, value in os.environ.items() if name not in UNSET_VARIABLES}
    return subprocess.run(["make", "--no-print-directory", target], cwd=ROOT, env={**environment, "CI": "true"}, check=False).returncode == 0


def lock_stage(name):
    """Returns an open file that keeps other runs from starting the stage. Exits if one already has."""
    path = ROOT / "build/stage-locks" / name
    path.parent.mkdir(parents=True, exist_ok=True)
    file = path.open("w")
    try:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        sys.exit(f"The stage {name} is already running in this checkout. Wait for it, or select other stages.")
    return file


def run_stage(name):
    print(f"=== {name}", flush=True)
    commit, sources = current_commit(name), hash_of_sources(name)
    built = make(STAGES[name].build)
    start = time.monotonic()
    passed = built and make(name)
    minutes = round((time.monotonic() - start) / 60, 1)
    if passed and sources != hash_of_sources(name):
        print(f"=== {name}: the result is not recorded, because the sources changed during the run", flush=True)
        return
    today = datetime.datetime.now(datetime.timezone.utc).date().isoformat()
    record(name, passed, {"commit": commit, "date": today, "minutes": minutes, "sources": sources})
    advice = f"; it should take at most {LIMIT_MINUTES}, so divide it" if minutes > LIMIT_MINUTES else ""
    print(f"=== {name}: {'passed' if passed else 'FAILED'} after {minutes} minutes{advice}", flush=True)


def print_status(names):
    """Prints a line for each stage. Returns true if all have passed on the current sources."""
    results, states = read_results(), {name: state_of(name) for name in names}
    print(f"{'STAGE':<23}{'STATE':<10}{'LAST PASSED ON':<16}{'DATE':<12}MINUTES")
    for name, state in states.items():
        run = results.get(name, {}).get("last_pass", {})
        print(f"{name:<23}{state:<10}{run.get('commit', '-'):<16}{run.get('date', '-'):<12}{run.get('minutes', '-')}")
    passed = list(states.values()).count("passed")
    print(f"{passed} of {len(states)} stages have passed on the current sources")
    return passed == len(states)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=("run", "status"))
    parser.add_argument("stages", nargs="*", metavar="STAGE", help="the stages to select (default: all)")
    parser.add_argument("--force", action="store_true", help="also run the stages that have passed on the same sources")
    options = parser.parse_intermixed_args()
    if unknown := [name for name in options.stages if name not in STAGES]:
        parser.error(f"there is no stage {unknown[0]}; the stages are {', '.join(STAGES)}")
    names = options.stages or list(STAGES)
    if options.command == "run":
        for name in names:
            if options.force or state_of(name) != "passed":
                with lock_stage(name):
                    run_stage(name)
            else:
                print(f"=== {name}: skipped, because it has passed on the same sources; FORCE=1 runs it again", flush=True)
    return 0 if print_status(names) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit("Interrupted. The results of the finished stages are kept.")
