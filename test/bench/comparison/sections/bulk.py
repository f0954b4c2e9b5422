"""Operations on one large table, and the space that the table takes."""
import statistics
import subprocess
import threading

from ..datasets import SHIPMENTS
from ..host import MIB, allocated_bytes, timed
from ..queries import TimedQuery
from ..runner import Section
from ..server import HOST, PASSWORD, STATEMENT_TIMEOUT_S, USER

DATABASE = SHIPMENTS.database
SCANS = {
    "count": "SELECT COUNT(*) FROM shipments",
    "filtered_sum": "SELECT SUM(weight) FROM shipments WHERE carrier = 'rail' AND shipped_at < '2024-03-01'",
    "like": "SELECT COUNT(*) FROM shipments WHERE recipient LIKE '%abc%'",
    "order_by": "SELECT shipment_id FROM shipments ORDER BY recipient LIMIT 10 OFFSET {quarter}",
}
CHANGES = {
    "create_index": "CREATE INDEX by_recipient ON shipments (recipient)",
    "update": "UPDATE shipments SET weight = weight + 0.5 WHERE carrier = 'road'",
    "delete": "DELETE FROM shipments WHERE carrier = 'air'",
}


def time_load(runner, servers, settle=True):
    """Loads the table into those of the servers that do not have it yet."""
    pending = [server for server in servers if not runner.loader.has_loaded(SHIPMENTS, server)]
    # The time belongs to `bulk`. Without that section, it must not replace the time from an earlier run.
    key = "bulk.load" if BULK in runner.remaining else "space.load"
    runner.compare(key, lambda server: timed(runner.loader.load, SHIPMENTS, server), pending, settle=settle)


def measure_space(runner):
    """Loads the table into Sixfold and leaves the cluster idle. The peers load their data in the meantime."""
    cluster = runner.sixfold
    sizes = {}

    def sample(moment):
        sizes.update({f"space.log_{moment}": cluster.log_bytes(), f"space.shared_memory_{moment}": cluster.shared_memory_bytes(),
                      f"space.disk_{moment}": allocated_bytes([cluster.directory])})
    sample("empty")
    time_load(runner, [cluster], settle=False)
    if not runner.loader.has_loaded(SHIPMENTS, cluster):
        raise RuntimeError("Sixfold has not loaded the table")
    idle = threading.Timer(runner.settings.idle_seconds, sample, ["idle"])
    idle.daemon = True
    idle.start()
    sample("loaded")
    runner.load_rivals()
    cluster.settle(runner.settings.settle_seconds)
    time_load(runner, runner.participants())
    idle.join()
    for key, size in sizes.items():
        runner.record(key, size / MIB)
    cluster.checkpoint()
    record_table_size(runner)


def record_table_size(runner):
    base_store = runner.sixfold.base_store_bytes()
    runner.record("space.table", base_store / MIB)
    if innodb := runner.pool.running.get("mysql") or runner.pool.running.get("mariadb"):
        runner.record("space.innodb", innodb.table_bytes(DATABASE) / MIB)
        runner.record("space.ratio", base_store / innodb.table_bytes(DATABASE))


def compare_scan(runner, name, sql):
    answers = {}

    def scan(server):
        with server.connect(DATABASE) as connection:
            runs = TimedQuery(connection, sql)
            seconds = runs.repeat(runner.settings.query_runs, runner.settings.query_seconds)
        answers[server.name] = runs.rows
        return statistics.median(seconds)
    runner.compare(f"bulk.{name}", scan, settle=False)
    if {"sixfold", "mysql"} <= answers.keys() and answers["sixfold"] != answers["mysql"]:
        runner.note(f"Sixfold and MySQL returned different rows in bulk.{name}.")


def dump(server):
    subprocess.run(["mariadb-dump", "--no-defaults", f"--host={HOST}", f"--port={server.port}", f"--user={USER}", f"--password={PASSWORD}",
                    "--single-transaction", DATABASE], stdout=subprocess.DEVNULL, check=True, timeout=STATEMENT_TIMEOUT_S)


def measure_bulk(runner):
    time_load(runner, runner.participants())
    for server in runner.participants():
        server.execute(f"ANALYZE TABLE {DATABASE}.shipments")
    for name, sql in SCANS.items():
        compare_scan(runner, name, sql.format(quarter=runner.settings.bulk_rows // 4))
    for name, sql in CHANGES.items():
        runner.compare(f"bulk.{name}", lambda server: timed(lambda: server.execute(sql, database=DATABASE)))
    runner.compare("bulk.dump", lambda server: timed(dump, server), settle=False)


def estimate_space(settings, servers):
    load = 18e-6 * settings.bulk_rows
    return load + max(settings.idle_seconds, 100e-6 * settings.bulk_rows + load * (servers - 1))


SPACE = Section("space", "LOAD DATA, the size of the table, and the log and shared memory of an idle cluster", measure_space,
                estimate_space, ("mariadb", "mysql"))
BULK = Section("bulk", "scans, CREATE INDEX, large changes and a dump", measure_bulk,
               lambda settings, servers: servers * settings.bulk_rows * (30e-6 + 4e-6 * min(settings.query_runs - 1, settings.query_seconds / 2)),
               ("before", "mariadb", "mysql"))
