"""Compares `sixfoldctl migration start` with mysqldump piped into a MySQL 8.0 that has no binary log. Both read the same idle source."""
import contextlib
import os
import subprocess
import time

from bench_services import require, running_cluster
from comparison import sysbench
from comparison.peers import MySql, MySqlInstallation
from comparison.server import HOST, PASSWORD, USER

TITLE = "migration, times faster than mysqldump piped into MySQL (at 1,000 MB: floor 1.5, goal 5)"
TABLES = 4
ROW_BYTES = 200  # The size of a sysbench row in a dump.
SETTLE_S = 20
ENVIRONMENT = {**os.environ, "MYSQL_PWD": PASSWORD}


def add_arguments(parser):
    parser.add_argument("--migration-megabytes", type=int, default=200, metavar="N", help="the size of the data (default: 200)")


@contextlib.contextmanager
def running(server):
    try:
        server.start()
        yield server
    finally:
        server.remove()


def timed_copy(source, target, copy, rows):
    """Returns the seconds that copy() takes, after checking that the target has all rows."""
    source.settle(SETTLE_S)
    start = time.monotonic()
    copy()
    seconds = time.monotonic() - start
    require([target.execute(f"SELECT COUNT(*) FROM sbtest.sbtest{n + 1}")[0][0] for n in range(TABLES)], [rows] * TABLES, "the copied rows")
    return seconds


def pipe_dump(programs, source, target):
    def client(name, server):
        return [programs / name, "--no-defaults", f"-h{HOST}", f"-P{server.port}", f"-u{USER}"]
    with subprocess.Popen([*client("mysqldump", source), "--single-transaction", "--databases", "sbtest"], stdout=subprocess.PIPE, env=ENVIRONMENT) as dump:
        subprocess.run(client("mysql", target), stdin=dump.stdout, env=ENVIRONMENT, check=True)
    require(dump.returncode, 0, "the exit status of mysqldump")


def cutover_pause(command, source, rows):
    """Changes 1% of the rows after the cutover has verified all of them. Returns the seconds for which the source is read-only."""
    with contextlib.closing(source.connect()) as connection, connection.cursor() as cursor:
        cursor.execute("BEGIN")  # The cutover waits for this transaction.
        for n in range(TABLES):
            require(cursor.execute(f"UPDATE sbtest.sbtest{n + 1} SET k = k + 1 WHERE id % 100 = 0"), rows // 100, "the changed rows")
        with subprocess.Popen(command("cutover"), env=ENVIRONMENT, stdout=subprocess.PIPE, text=True) as cutover:
            require(any("Stop the application's writes" in line for line in cutover.stdout), True, "the end of the first verification")
            cursor.execute("COMMIT")
            start = time.monotonic()
            cursor.execute("SET GLOBAL read_only = ON")
            cutover.communicate()
    require(cutover.returncode, 0, "the exit status of the cutover")
    return time.monotonic() - start


def measure(options):
    directory, rows = options.out / "migration", options.migration_megabytes * 1_000_000 // ROW_BYTES // TABLES
    installation = MySqlInstallation(directory / "empty")
    with running(MySql(directory / "source", installation, ("--log-bin=binlog", "--server-id=4711"), "the source")) as source:
        sysbench.prepare(source, "oltp_write_only", "sbtest", tables=TABLES, table_size=rows, threads=TABLES)
        with running(MySql(directory / "mysql", installation)) as mysql:
            dump_s = timed_copy(source, mysql, lambda: pipe_dump(installation.program().parent, source, mysql), rows)
        with running_cluster(options, directory / "sixfold") as cluster:
            def command(verb):
                return [options.bin / "sixfoldctl", "--config", cluster.config, "migration", verb, "--from", f"mysql://{USER}@{HOST}:{source.port}"]
            migrate_s = timed_copy(source, cluster, lambda: subprocess.run(command("start"), env=ENVIRONMENT, stdout=subprocess.DEVNULL, check=True), rows)
            start = time.monotonic()
            subprocess.run(command("verify"), env=ENVIRONMENT, stdout=subprocess.DEVNULL, check=True)
            verify_s = time.monotonic() - start
            pause_s = cutover_pause(command, source, rows)
    return (f"{dump_s / migrate_s:.2f} ({options.migration_megabytes:,} MB in {migrate_s:.1f} s, against {dump_s:.1f} s); "
            f"verifying takes {verify_s / migrate_s:.2f} of the time of the copy (at most 1), and the cutover pauses writes for {pause_s:.1f} s (goal 5)")
