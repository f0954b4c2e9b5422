#!/usr/bin/python3
"""Starts a cluster and runs the tests in test/sql against its writer. The last line of output gives the totals."""
import argparse
import pathlib
import re
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))
from lib.cluster import ROOT, Cluster
from lib.replication.multi_writer import PATIENT, coordinator_of, with_writers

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
    totals = [re.findall(r"(\d+) passed, (\d+) failed, (\d+) skipped", run.stdout)[-1] for run in runs]
    print("{} passed, {} failed, {} skipped".format(*(sum(map(int, column)) for column in zip(*totals))))
    return max(abs(run.returncode) for run in runs)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", type=pathlib.Path, required=True)
    parser.add_argument("--filter", default="")
    parser.add_argument("--remote", action="store_true", help="let the instances use read servers, with a tiny cache and push-down of all scans")
    parser.add_argument("--peer", action="store_true", help="use a writer of a multi-master cluster that is not the coordinator")
    options = parser.parse_args()
    files = sorted(path for path in (ROOT / "test/sql").rglob("*.test") if options.filter in str(path))
    if not files:
        print("0 passed, 0 failed, 0 skipped")
        return 0
    change = read_remotely if options.remote else with_writers(2) if options.peer else None
    with Cluster(options.build.resolve(), settings={"backtrack_window_s": 3600, **(PATIENT if options.peer else {})}, change=change) as cluster:
        if options.peer:
            return run_files(cluster, files, peer="db-2" if coordinator_of(cluster) == "db-1" else "db-1").returncode
        return run_remotely(cluster, files) if options.remote else run_files(cluster, files).returncode


if __name__ == "__main__":
    sys.exit(main())
