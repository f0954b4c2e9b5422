"""The rows of the report and their targets. A floor is the least that is acceptable, and a goal is what the project aims at."""
import dataclasses

from . import help_desk
from .stats import advantage

SERVER_NAMES = {"sixfold": "Sixfold", "before": "Earlier build", "mariadb": "MariaDB", "mysql": "MySQL", "mysql_replicated": "Replicated MySQL"}
BEST = ("mariadb", "mysql")
MYSQL = ("mysql",)
REPLICATED = ("mysql_replicated",)
ALL_PEERS = BEST + REPLICATED
TPCH_QUERIES = range(1, 23)


@dataclasses.dataclass(frozen=True)
class Comparison:
    """A measurement whose targets say how many times better Sixfold is than the best of `peers`."""
    key: str
    label: str  # It can refer to settings, as in "{bulk_rows}".
    unit: str
    peers: tuple
    floor: float = None
    goal: float = None

    def outcome(self, results):
        """Returns the best of the peers that were measured and Sixfold's ratio to it, or (None, None)."""
        higher_is_better = "/" in self.unit  # Rates are better if they are higher, and times and sizes if they are lower.
        ratios = {peer: advantage(results.value(self.key), results.value(self.key, peer), higher_is_better) for peer in self.peers}
        return min(((peer, ratio) for peer, ratio in ratios.items() if ratio is not None), key=lambda pair: pair[1], default=(None, None))

    def is_loss(self, results):
        ratio = self.outcome(results)[1]
        return ratio is not None and ratio < 1


@dataclasses.dataclass(frozen=True)
class Quantity:
    """A measurement of Sixfold alone. Its targets are upper limits, unless `higher_is_better` is set."""
    key: str
    label: str
    unit: str
    floor: float = None
    goal: float = None
    higher_is_better: bool = False
    baseline: str = ""  # If the value is a ratio, this names its divisor.


def verdict(value, floor, goal, higher_is_better=True):
    def meets(target):
        return target is not None and (value >= target if higher_is_better else value <= target)
    if value is None:
        return "Not measured"
    if floor is None:
        return ""
    return "Goal met" if meets(goal) else "Floor met" if meets(floor) else "Floor missed"


def tpch_key(number):
    return f"tpch.q{number}"


def tpch_comparison(number, label="", floor=None, goal=None):
    return Comparison(tpch_key(number), label or f"TPC-H query {number}", "s", BEST, floor, goal)


def worst_tpch_query(results):
    """Returns the number of the query with the lowest ratio, or None."""
    ratios = {number: tpch_comparison(number).outcome(results)[1] for number in TPCH_QUERIES}
    return min((number for number in ratios if ratios[number] is not None), key=ratios.get, default=None)


def application_key(name):
    return "application." + name.lower().replace(" ", "_")


def application(results):
    """Returns the rows of the application queries. Their mean and the worst one come first."""
    rows = [Comparison(application_key(name), name, "µs", MYSQL) for name in help_desk.QUERIES]
    measured = [row for row in rows if row.outcome(results)[1] is not None]
    if not measured:
        return rows
    worst = min(measured, key=lambda row: row.outcome(results)[1])
    return [Comparison("application.geometric_mean", "Geometric mean", "µs", MYSQL, 2.2, 4),
            dataclasses.replace(worst, label=f"Worst query: {worst.label}", floor=0.33, goal=0.67), *(row for row in rows if row is not worst)]


def with_losses(results, rows):
    """Returns the rows, and an additional one wherever Sixfold loses to a better peer than those with which the rows compare it."""
    listed, complete = {(row.key, row.outcome(results)[0]) for row in rows}, []
    for row in rows:
        complete.append(row)
        strictest = Comparison(row.key, row.label, row.unit, ALL_PEERS)
        if row.peers and strictest.is_loss(results) and (pair := (row.key, strictest.outcome(results)[0])) not in listed:
            complete.append(strictest)
            listed.add(pair)
    return complete


def comparisons(results):
    """Returns the rows of all tables that have peers."""
    return workloads(results) + READ_THROUGHPUT + STEADY + MEMORY + TPCH + application(results)


def unlisted_keys(results):
    """Returns the keys that were measured on a peer but are in no table."""
    measured = {key for key, values in results.values.items() if any(peer in values for peer in ALL_PEERS)}
    return sorted(measured - {row.key for row in comparisons(results)})


def workloads(results):
    """Returns the main comparisons, which the chart shows whatever their outcome."""
    worst = worst_tpch_query(results)
    return [
        Comparison("oltp.write_only_16", "write_only, 16 connections", "trx/s", REPLICATED, 4, 6),
        Comparison("oltp.write_only_64", "write_only, 64 connections", "trx/s", REPLICATED, 3.5, 6),
        Comparison("oltp.read_write_16", "read_write, 16 connections", "trx/s", REPLICATED, 3, 5),
        Comparison("oltp.write_only_16", "write_only, 16 connections", "trx/s", BEST, 1.05, 1.5),
        Comparison("oltp.update_index_1", "update_index, 1 connection", "trx/s", MYSQL, 0.8, 1.2),
        Comparison("oltp.point_select_16_cpu", "point_select, CPU per query", "µs", MYSQL, 3.2, 5),
        Comparison("oltp.read_only_16_cpu", "read_only, CPU per transaction", "µs", MYSQL, 3, 5),
        Comparison("contention.hot_row", "One hot row, 32 connections", "trx/s", BEST, 0.9, 1.5),
        Comparison("contention.queue", "Queue: deletes from the head", "trx/s", BEST, 0.7, 1.3),
        Comparison("bulk.load", "LOAD DATA, {bulk_rows:,} rows", "s", BEST, 1, 3),
        Comparison("bulk.create_index", "CREATE INDEX", "s", BEST, 0.9, 1.5),
        Comparison("bulk.update", "UPDATE of a quarter", "s", BEST, 0.9, 1.5),
        Comparison("bulk.delete", "DELETE of a quarter", "s", BEST, 1, 2),
        Comparison("bulk.count", "COUNT(*)", "s", BEST, 1, 3),
        Comparison("bulk.filtered_sum", "Filtered sum", "s", BEST, 1.5, 5),
        Comparison("bulk.like", "LIKE scan", "s", BEST, 1.5, 5),
        Comparison("bulk.order_by", "ORDER BY a string", "s", BEST, 1.5, 5),
        Comparison("bulk.dump", "Dump", "s", BEST, 0.8, 1.3),
        Comparison("tpch.geometric_mean", "TPC-H, geometric mean", "s", MYSQL, 2.5, 10),
        tpch_comparison(worst, "TPC-H, worst query" + (f" ({worst})" if worst else ""), 0.7, 1.5),
        Comparison("tpcc.new_orders", "TPC-C style, 16 connections", "orders/min", BEST),
        Comparison("tpcc.new_orders", "TPC-C style, 16 connections", "orders/min", REPLICATED),
    ]


READ_THROUGHPUT = [
    Comparison("oltp.point_select_16", "point_select, 16 connections", "trx/s", BEST),
    Comparison("oltp.read_only_16", "read_only, 16 connections", "trx/s", BEST),
]

TPCH = [tpch_comparison(number) for number in TPCH_QUERIES]

STEADY = [
    Comparison("steady.mean", "Steady load: mean", "trx/s", MYSQL, 2.3, 3.5),
    Comparison("steady.worst", "Steady load: worst ten seconds", "trx/s", MYSQL),
    Comparison("steady.median", "Steady load: median", "trx/s", MYSQL),
    Comparison("steady.ratio", "Steady load: worst ten seconds over the median", "", ()),
    Comparison("steady.seconds", "Steady load: duration", "s", ()),
]

UNDER_LOAD = [
    Quantity("steady.ratio", "Steady load: worst ten seconds", "", 0.7, 0.9, higher_is_better=True, baseline="Sixfold's median"),
    Quantity("steady.growth", "Steady load: peak size of a base store over its size at the start", "", 1.7, 1.3),
    Quantity("checkpoints.bytes", "Written to six base stores for each transaction, at the ratio of 100 GB", "KB", 50, 30),
    Quantity("checkpoints.rows_per_transaction", "Rows for each transaction of a checkpoint in that run; 100 GB have 1,333", ""),
    Quantity("steady.data", "Steady load: size of one base store at the start", "MiB"),
    Quantity("connections.ratio", "Throughput with {many_connections:,} connections", "", 0.8, higher_is_better=True, baseline="16 connections"),
    Quantity("connections.many", "Throughput with {many_connections:,} connections", "trx/s"),
    Quantity("failover.median", "Failover, {kills} kills: median", "ms", 150, 50),
    Quantity("failover.p90", "Failover: 90th percentile", "ms", 300),
    Quantity("failover.max", "Failover: maximum", "ms", 1000),
    Quantity("failover.load", "Failover: average load, including the outages", "trx/s"),
    Quantity("lag.p99", "Replica lag: 99th percentile", "ms", 10, 2),
    Quantity("lag.median", "Replica lag: median", "ms"),
    Quantity("lag.load", "Replica lag: load", "trx/s"),
    Quantity("lag.peak_load", "Replica lag: peak throughput", "trx/s"),
]

SPACE = [
    Quantity("space.ratio", "Size of one of the six base stores", "", 1.3, baseline="InnoDB's file"),
    Quantity("space.table", "One base store with {bulk_rows:,} rows", "MiB"),
    Quantity("space.innodb", "InnoDB's file with the same rows", "MiB"),
    Quantity("space.disk_loaded", "All files of the cluster and its backup, directly after the load", "MiB"),
    Quantity("space.disk_idle", "All files {idle_seconds:g} s later", "MiB"),
    Quantity("space.log_empty", "Six logs before the load", "MiB"),
    Quantity("space.log_loaded", "Six logs directly after the load", "MiB"),
    Quantity("space.log_idle", "Six logs {idle_seconds:g} s later", "MiB"),
    Quantity("space.shared_memory_empty", "Shared memory before the load", "MiB"),
    Quantity("space.shared_memory_loaded", "Shared memory directly after the load", "MiB"),
    Quantity("space.shared_memory_idle", "Shared memory {idle_seconds:g} s later", "MiB"),
]

MEMORY = [
    Comparison("memory.point_select", "point_select, 16 connections", "trx/s", MYSQL, 0.8, 1.3),
    Comparison("memory.scan", "Scan", "rows/s", MYSQL),
    Comparison("memory.write_only", "write_only, 16 connections", "trx/s", MYSQL),
    Comparison("memory.data", "Size of one copy of the data", "MiB", ()),
    Comparison("memory.limit", "Memory limit", "MiB", ()),
]
