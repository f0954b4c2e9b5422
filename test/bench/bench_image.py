#!/usr/bin/python3
"""Compares the first start of the image and the memory of `sixfoldd --dev` with MySQL 8.0, and measures the image's size.

    bench_image.py --build build/release --archive build/image/sixfold.tar

The time of the image includes `podman run`. MySQL runs without a container and with its defaults, and starts only once
after its initialization. Memory is the proportional set size of all processes.
"""
import argparse
import contextlib
import gzip
import pathlib
import re
import statistics
import subprocess
import sys
import time

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / name) for name in ("integration", "sql")]

import mysql_server  # noqa: E402
from lib.cluster import eventually  # noqa: E402
from lib.hosts.containers import Engine, query  # noqa: E402
from lib.hosts.development_cluster import development_cluster  # noqa: E402

STARTS = 5
SETTLE_S = 10


@contextlib.contextmanager
def new_mysql(programs, directory):
    command = [programs / "mysqld", "--no-defaults", "--user=root", f"--datadir={directory}/data", f"--log-error={directory}/log"]
    subprocess.run([*command, "--initialize-insecure"], check=True)
    with subprocess.Popen([*command, f"--socket={directory}/socket", f"--mysqlx-socket={directory}/x"]) as server:
        try:
            eventually(lambda: query("SELECT 1", password=""), 120, "MySQL")
            yield server
        finally:
            server.kill()


@contextlib.contextmanager
def new_container(engine):
    container = engine.run("--publish=3306:3306", MYSQL_ROOT_PASSWORD="secret")
    eventually(lambda: query("SELECT 1"), 120, "the container")
    yield
    container.remove()


def seconds_to_start(server):
    start = time.monotonic()
    with server:
        return time.monotonic() - start


def megabytes_of_tree(pid):
    process = pathlib.Path(f"/proc/{pid}")
    own = int(re.search(r"^Pss: +(\d+)", (process / "smaps_rollup").read_text(), re.M)[1]) * 1024 / 1e6
    return own + sum(megabytes_of_tree(child) for file in process.glob("task/*/children") for child in file.read_text().split())


def idle_megabytes(server):
    with server as process:
        time.sleep(SETTLE_S)
        return megabytes_of_tree(process.pid)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, required=True)
    parser.add_argument("--archive", type=pathlib.Path, required=True)
    options = parser.parse_args()
    programs = mysql_server.programs()
    with Engine() as engine:
        pairs = [(seconds_to_start(new_container(engine)), seconds_to_start(new_mysql(programs, engine.directory()))) for _ in range(STARTS)]
        ours, theirs = map(statistics.median, zip(*pairs))
        print(f"first start, median of {STARTS}: image {ours:.2f} s, MySQL {theirs:.2f} s, ratio {theirs / ours:.1f}")
        ours = idle_megabytes(development_cluster(options.build.resolve(), engine.directory()))
        theirs = idle_megabytes(new_mysql(programs, engine.directory()))
        print(f"idle memory: --dev {ours:.0f} MB, MySQL {theirs:.0f} MB, ratio {ours / theirs:.2f}")
    print(f"image, compressed with gzip: {len(gzip.compress(options.archive.read_bytes(), 6)) / 1e6:.0f} MB")


if __name__ == "__main__":
    main()
