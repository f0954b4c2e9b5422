#!/usr/bin/python3
"""Measures what backups and the backtrack window cost, and how long a restore, a clone and a backtrack take.

    bench_recovery.py [--only overhead,large] [--seconds 20] [--rounds 3] [--gigabytes 2] [--no-mysql]
                      [--bin build/release/bin] [--out build/bench]

`overhead` runs oltp_write_only on three clusters in turn: a plain one, one with a backup and one with a backtrack
window. Each run ends with a checkpoint of all copies, whose time counts, so that deferred work is included. It also
samples how far the latest restorable time is behind.

`large` loads two sysbench tables. It restores them from the backup, compares that with loading their dump into
MySQL 8.0, clones the cluster, and undoes the DROP of one table. Each time ends at the first successful query.
"""
import argparse
import contextlib
import datetime
import json
import pathlib
import shutil
import statistics
import subprocess
import threading
import time

import pymysql

from comparison import sysbench
from comparison.host import wait_until
from comparison.peers import MySql, MySqlInstallation
from comparison.sixfold import Sixfold

ROW_BYTES = 358  # What one sysbench row and its index entry take in a base store.
NO_BACKUP = "    backup: {enabled: false}\n"
WINDOW = "    settings: {backtrack_window_s: 3600}\n"


class Cluster(Sixfold):
    def ctl(self, *arguments):
        done = subprocess.run([self.binaries / "sixfoldctl", "--config", self.config, *arguments, "--json"], capture_output=True, text=True)
        if done.returncode != 0:
            raise RuntimeError(f"sixfoldctl {' '.join(arguments)}: {done.stderr}")
        return json.loads(done.stdout)

    def create(self, *arguments):
        """Runs a command that creates a cluster, and returns the address of that cluster's writer."""
        endpoints = self.ctl("cluster", *arguments)["result"]["cluster"]["endpoints"]
        return next(each["address"] for each in endpoints if each["type"] == "cluster")


def query(address, sql):
    host, port = address.rsplit(":", 1)
    with pymysql.connect(host=host, port=int(port), user="admin", password="sixfold", database="sbtest", autocommit=True) as connection:
        cursor = connection.cursor()
        cursor.execute(sql)
        return cursor.fetchall()


def timed(action):
    start = time.monotonic()
    result = action()
    return time.monotonic() - start, result


def first_query(address):
    assert query(address, "SELECT id FROM sbtest1 WHERE id = 1") == ((1,),)
    return address


@contextlib.contextmanager
def sampling_lag(cluster, lags):
    """Appends to `lags` how many seconds the latest restorable time is behind, several times a second."""
    stop = threading.Event()

    def sample():
        while not stop.wait(0.3):
            lags.append(time.time() - json.loads((cluster.run / "backup.json").read_text())["latest_restorable_us"] / 1e6)
    thread = threading.Thread(target=sample)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


def tables(options):
    return {"database": "sbtest", "tables": options.tables, "table_size": options.rows}


def write_throughput(options, cluster):
    def run():
        summary = sysbench.run(cluster, "oltp_write_only", threads=8, time=options.seconds, rand_type="uniform", **tables(options))
        cluster.checkpoint()
        return summary.transactions
    seconds, transactions = timed(run)
    return transactions / seconds


def measure_overhead(options):
    options.tables, options.rows = 4, 50_000
    with contextlib.ExitStack() as stack:
        clusters = {}
        for name, extra in (("plain", NO_BACKUP), ("backup", ""), ("window", NO_BACKUP + WINDOW)):
            clusters[name] = Cluster(options.out / name, options.bin, extra)
            stack.callback(clusters[name].stop)
            clusters[name].start()
            sysbench.prepare(clusters[name], "oltp_write_only", **tables(options))
            clusters[name].checkpoint()
        names, rates, lags = list(clusters), {name: [] for name in clusters}, []
        for turn in range(options.rounds):
            for name in names[turn % 3:] + names[:turn % 3]:
                with sampling_lag(clusters[name], lags) if name == "backup" else contextlib.nullcontext():
                    rates[name].append(write_throughput(options, clusters[name]))
    print(f"plain: {statistics.median(rates['plain']):.0f} transactions per second")
    for name in ("backup", "window"):
        ratios = [each / plain for each, plain in zip(rates[name], rates["plain"])]
        print(f"{name}: {statistics.median(ratios):.2f} of plain (rounds: {', '.join(f'{ratio:.2f}' for ratio in ratios)})")
    print(f"latest restorable time: {statistics.median(lags):.1f} s behind (at most {max(lags):.1f} s)", flush=True)


def load_dump_into_mysql(options, cluster):
    dump = options.out / "dump.sql"
    with open(dump, "w") as file:
        subprocess.run(["mariadb-dump", "-h127.0.0.1", f"-P{cluster.ports['bench']}", "-uadmin", "-psixfold", "--skip-ssl",
                        "--single-transaction", "sbtest"], stdout=file, check=True)
    mysql = MySql(options.out / "mysql", MySqlInstallation(options.out / "empty-mysql"))
    try:
        mysql.start()
        mysql.create_database("sbtest")
        with open(dump) as file:
            return timed(lambda: subprocess.run(["mariadb", "-h127.0.0.1", f"-P{mysql.port}", "-uadmin", "-psixfold", "--skip-ssl", "sbtest"],
                                                stdin=file, check=True))[0]
    finally:
        mysql.remove()


def unshared_base_bytes(directory, name):
    """Returns the disk space of the files in a run-time cluster's base stores that have no other link."""
    files = [path.stat() for path in directory.glob(f"az-*/disk*/clusters/{name}/sixfold-*/copy-*/base/**/*") if path.is_file()]
    assert files
    return sum(each.st_blocks * 512 for each in files if each.st_nlink == 1)


def measure_large(options):
    options.tables, options.rows = 2, int(options.gigabytes * 1e9 / 2 / ROW_BYTES)
    directory = options.out / "large"
    cluster = Cluster(directory, options.bin, WINDOW)
    try:
        cluster.start()
        address = f"127.0.0.1:{cluster.ports['bench']}"
        seconds, _ = timed(lambda: sysbench.prepare(cluster, "oltp_write_only", threads=2, **tables(options)))
        cluster.checkpoint()
        wait_until("the export", lambda: not cluster.status()["backup"]["exporting"], 600)
        cluster.ctl("snapshot", "create", "loaded")
        print(f"loaded 2 tables of {options.rows} rows in {seconds:.0f} s: {cluster.status()['volume']}", flush=True)

        seconds, _ = timed(lambda: first_query(cluster.create("clone", "cloned")))
        print(f"clone: {seconds:.2f} s, {unshared_base_bytes(directory, 'cloned') / 2**20:.2f} MiB of new base store data", flush=True)
        cluster.ctl("cluster", "delete", "cloned", "--skip-final-snapshot")

        before = datetime.datetime.now(datetime.timezone.utc).isoformat()
        query(address, "DROP TABLE sbtest1")
        seconds, _ = timed(lambda: (cluster.ctl("backtrack", "start", "--to", before, "--yes"), first_query(address)))
        print(f"undoing the DROP of one table: {seconds:.2f} s", flush=True)

        restore_seconds, restored = timed(lambda: first_query(cluster.create("restore", "restored", "--snapshot", "loaded")))
        seconds, _ = timed(lambda: wait_until(
            "six copies", lambda: cluster.ctl("--cluster", "restored", "status")["health"]["state"] == "ok", 600))
        print(f"restore: {restore_seconds:.1f} s, and {seconds:.1f} s more until all six copies exist", flush=True)
        for each in (address, restored):
            assert query(each, "SELECT COUNT(*) FROM sbtest1") == ((options.rows,),)
        cluster.ctl("cluster", "delete", "restored", "--skip-final-snapshot")
        if not options.no_mysql:
            seconds = load_dump_into_mysql(options, cluster)
            print(f"loading the dump into MySQL: {seconds:.1f} s, {seconds / restore_seconds:.1f} times as long as the restore")
    finally:
        cluster.stop()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", default="overhead,large")
    parser.add_argument("--seconds", type=int, default=20)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--gigabytes", type=float, default=2)
    parser.add_argument("--no-mysql", action="store_true", help="do not compare the restore with MySQL 8.0")
    parser.add_argument("--bin", type=pathlib.Path, default=pathlib.Path("build/release/bin"))
    parser.add_argument("--out", type=pathlib.Path, default=pathlib.Path("build/bench"))
    options = parser.parse_args()
    options.bin, options.out = options.bin.resolve(), options.out.resolve()
    for name in options.only.split(","):
        shutil.rmtree(options.out, ignore_errors=True)
        {"overhead": measure_overhead, "large": measure_large}[name](options)
    shutil.rmtree(options.out)


if __name__ == "__main__":
    main()
