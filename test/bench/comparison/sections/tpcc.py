"""A workload in the style of TPC-C. A server gets a result only if its database is consistent afterwards."""
import re

from .. import sysbench, tpcc_data
from ..runner import Section

DATABASE = tpcc_data.TPCC.database
CONNECTIONS = 16


def stored_counts(server):
    """Returns the numbers of orders and of payments in the database."""
    return server.execute("SELECT (SELECT COUNT(*) FROM orders), (SELECT COUNT(*) FROM history)", database=DATABASE)[0]


def run(server, settings):
    """Returns the New-Order transactions per minute, after checking that the database has all that were acknowledged."""
    before = stored_counts(server)
    summary = sysbench.run(server, "tpcc", DATABASE, threads=CONNECTIONS, time=settings.tpcc_seconds, **tpcc_data.sizes(settings))
    by_thread = re.findall(r"committed: (\d+) new orders, (\d+) payments", summary.output)
    committed = [sum(map(int, counts)) for counts in zip(*by_thread)]
    stored = [count - earlier for count, earlier in zip(stored_counts(server), before)]
    if stored != committed:
        raise RuntimeError(f"the clients committed {committed} orders and payments, but the database gained {stored}")
    check_consistency(server)
    return committed[0] / summary.transactions * summary.rate * 60


def check_consistency(server):
    for condition, violations in tpcc_data.VIOLATIONS.items():
        if count := server.execute(f"SELECT COUNT(*) FROM {violations}", database=DATABASE)[0][0]:
            raise RuntimeError(f"{count} rows violate consistency condition {condition} of TPC-C")


def measure(runner):
    runner.load(tpcc_data.TPCC)
    runner.compare("tpcc.new_orders", lambda server: run(server, runner.settings), rounds=runner.settings.rounds)


def estimate(settings, servers):
    size = settings.tpcc_warehouses * settings.tpcc_scale
    return 20 * size + servers * settings.rounds * (settings.tpcc_seconds + 2 + 5 * size)


TPCC = Section("tpcc", "a TPC-C-style workload", measure, estimate, ("before", "mariadb", "mysql"), tpcc_data.TPCC)
