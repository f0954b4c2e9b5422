#!/usr/bin/python3
"""Starts a cluster and runs the tests in test/sql against its writer. The last line of output gives the totals.

By default, the files run on the default engine version, and those that mention 8.0 in a directive also on that version.
"""
import argparse
import pathlib
import re
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))
from lib.cluster import ROOT, Cluster
from lib.replication.multi_writer import PATIENT, coordinator_of, with_writers

sys.path.insert(0, str(ROOT / "test/sql"))
from run_sql_tests import select_for_version

STATEMENT_TIMEOUT_S = 60
TINY_CACHE_BYTES = 64 << 10


def read_remotely(cluster):
    cluster["settings"]["remote_cache_bytes"] = TINY_CACHE_BYTES
    for instance in cluster["instances"]:
        instance["storage_access"] = "remote"


def run_files(cluster, files, peer=None):
    """Runs the files on the cluster's endpoint, or on the writer with the ID `peer`."""
    ports = ["--port", str(cluster.port(peer)), "--coordinator-port", str(cluster.port())] if peer else ["--port", str(cluster.port())]
    done = subprocess.run([sys.executable, ROOT / "test/sql/run_sql_tests.py", "--host", "127.0.0.1", *ports, "--user", "admin",
                           "--password", "secret", "--timeout", str(STATEMENT_TIMEOUT_S * cluster.slow), *files],
                          capture_output=True, text=True)
    print(done.stdout + done.stderr)
    return done


def run_remotely(cluster, files):
    """Pushes down scans of any size, except in the files that check plans, because EXPLAIN would show it."""
    explaining = [path for path in files if b"EXPLAIN" in path.read_bytes()]
    runs = [run_files(cluster, explaining)] if explaining else []
    cluster.query("SET GLOBAL sixfold_pushdown_min_rows = 0")
    if others := [path for path in files if path not in explaining]:
        runs.append(run_files(cluster, others))
    return runs


def run_on_version(options, version, files):
    """Returns the completed runs of the files on a new cluster."""
    change = read_remotely if options.remote else with_writers(2) if options.peer else None
    settings = {"backtrack_window_s": 3600, **(PATIENT if options.peer else {})}
    with Cluster(options.build.resolve(), settings=settings, change=change, engine_version=version) as cluster:
        if options.peer:
            return [run_files(cluster, files, peer="db-2" if coordinator_of(cluster) == "db-1" else "db-1")]
        return run_remotely(cluster, files) if options.remote else [run_files(cluster, files)]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", type=pathlib.Path, required=True)
    parser.add_argument("--filter", default="")
    parser.add_argument("--remote", action="store_true", help="let the instances use read servers, with a tiny cache and push-down of all scans")
    parser.add_argument("--peer", action="store_true", help="use a writer of a multi-master cluster that is not the coordinator")
    parser.add_argument("--engine-version", choices=("8.0", "8.4"), help="run all files on this version only")
    options = parser.parse_args()
    files = sorted(path for path in (ROOT / "test/sql").rglob("*.test") if options.filter in str(path))
    if not files:
        print("0 passed, 0 failed, 0 skipped")
        return 0
    for_8_0 = [path for path in files if re.search(rb"^# (engine version 8.0|in 8.0 only)$", path.read_bytes(), re.M)]
    runs = []
    for version, candidates in ({options.engine_version: files} if options.engine_version else {"8.4": files, "8.0": for_8_0}).items():
        if selected := select_for_version(candidates, version):
            runs += run_on_version(options, version, selected)
    totals = [re.findall(r"(\d+) passed, (\d+) failed, (\d+) skipped", run.stdout)[-1] for run in runs]
    print("{} passed, {} failed, {} skipped".format(*(sum(map(int, column)) for column in zip((0, 0, 0), *totals))))
    return max((abs(run.returncode) for run in runs), default=0)


if __name__ == "__main__":
    sys.exit(main())
