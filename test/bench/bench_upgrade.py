#!/usr/bin/python3
"""Measures the longest pause of a client during an upgrade. The floor is 2 s, and the goal is 0.2 s.

    bench_upgrade.py [--build build/release] [--rounds 3]

Each round upgrades a cluster with three instances while clients write, read and connect. It is then repeated with a
transaction that stays open until the upgrade closes it. A pause is the duration of one operation of a client.
"""
import argparse
import pathlib
import sys
import tempfile
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

from lib.cluster import Cluster, eventually  # noqa: E402
from lib.releases import Releases  # noqa: E402

FLOOR_S = 2


class Client(threading.Thread):
    """Repeats an operation, and records its longest duration. An error ends it."""

    def __init__(self, name, operation):
        super().__init__(name=name, daemon=True)
        self.operation, self.longest_s, self.error, self.stopping = operation, 0.0, None, threading.Event()

    def run(self):
        try:
            while not self.stopping.wait(0.002):
                begun = time.monotonic()
                self.operation()
                self.longest_s = max(self.longest_s, time.monotonic() - begun)
        except Exception as error:
            self.error = error


def make_clients(cluster):
    def statements(endpoint, *texts):
        cursor = cluster.connect(endpoint, timeout_s=60, database="bench").cursor()
        return lambda: [cursor.execute(text) for text in texts]
    port = cluster.port()
    return [Client("insert", statements("main", "INSERT INTO t VALUES ()")),
            Client("transaction", statements("main", "BEGIN", "INSERT INTO t VALUES ()", "INSERT INTO t VALUES ()", "COMMIT")),
            Client("relayed insert", statements("relay", "INSERT INTO t VALUES ()")),
            Client("read", statements("main-ro", "SELECT MAX(id) FROM t")),
            Client("connect", lambda: cluster.connect(port=port, timeout_s=60).close())]


def measure(build, releases, long_transaction):
    """Upgrades a new cluster, prints the pauses and returns the longest."""
    with releases.prepare(Cluster(build), releases.current) as cluster:
        eventually(lambda: cluster.api("GET", "/v1/upgrade")[1]["feature_level"] == releases.current.max_level)
        cluster.query("CREATE DATABASE bench")
        cluster.query("CREATE TABLE bench.t (id BIGINT AUTO_INCREMENT PRIMARY KEY)")
        eventually(lambda: cluster.query("SELECT COUNT(*) FROM bench.t", "main-ro"))
        releases.install(releases.next, cluster.programs)
        clients, forgotten = make_clients(cluster), cluster.connect().cursor()
        if long_transaction:
            forgotten.execute("BEGIN")
            forgotten.execute("INSERT INTO bench.t VALUES ()")
        for client in clients:
            client.start()
        begun = time.monotonic()
        cluster.ctl("upgrade", "start", timeout_s=300)
        elapsed_s = time.monotonic() - begun
        for client in clients:
            client.stopping.set()
            client.join()
            if client.error:
                raise RuntimeError(f"the client `{client.name}` failed: {client.error!r}")
    pauses = ", ".join(f"{client.name} {client.longest_s:.3f} s" for client in clients)
    print(f"upgrade{' with a long transaction' if long_transaction else ''} in {elapsed_s:.1f} s; longest pauses: {pauses}", flush=True)
    return max(client.longest_s for client in clients)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/release")
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    build = pathlib.Path(options.build).resolve()
    with tempfile.TemporaryDirectory(prefix="sixfold-r-") as directory:
        releases = Releases(build, directory)
        longest_s = max(measure(build, releases, long_transaction) for _ in range(options.rounds) for long_transaction in (False, True))
    print(f"longest pause of a client: {longest_s:.3f} s")
    return 0 if longest_s <= FLOOR_S else 1


if __name__ == "__main__":
    sys.exit(main())
