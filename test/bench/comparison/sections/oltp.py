"""The OLTP workloads of sysbench, on tables that fit in memory."""
from .. import sysbench
from ..datasets import SMALL, small_tables
from ..runner import Section

# The workloads and their numbers of connections. The reads are first, so that no checkpoint adds to their CPU time.
READS = (("point_select", 16), ("read_only", 16))
WRITES = (("update_index", 1), ("read_write", 16), ("write_only", 16), ("write_only", 64))
FEW_CONNECTIONS = 16


def measure_oltp(runner):
    settings = runner.settings

    def run(server):
        cpu_before = server.cpu_seconds()
        summary = sysbench.run(server, f"oltp_{workload}", threads=connections, time=settings.oltp_seconds, **small_tables(settings))
        cpu_us = (server.cpu_seconds() - cpu_before) / summary.transactions * 1e6
        # Servers defer a part of the work of writes, so the CPU time of the run would understate their cost.
        return {"": summary.rate} if is_write else {"": summary.rate, "_cpu": cpu_us}
    runner.load(SMALL)
    for workload, connections in READS + WRITES:
        is_write = (workload, connections) in WRITES
        # The source of the replicated MySQL reads like the single one.
        servers = [server for server in runner.participants() if is_write or server.name != "mysql_replicated"]
        runner.compare(f"oltp.{workload}_{connections}", run, servers, settings.rounds, settle=is_write)


def measure_connections(runner):
    settings = runner.settings

    def run(server):
        return {name: sysbench.run(server, "oltp_write_only", threads=connections, time=settings.connections_seconds, rand_type="uniform",
                                   **small_tables(settings)).rate
                for name, connections in (("few", FEW_CONNECTIONS), ("many", settings.many_connections))}
    runner.load(SMALL)
    # Each connection prepares four statements for each table, and two more.
    runner.sixfold.execute(f"SET GLOBAL max_prepared_stmt_count = {settings.many_connections * (4 * settings.oltp_tables + 2) * 2}")
    runner.compare("connections.", run, rounds=settings.rounds)
    few, many = runner.results.value("connections.few"), runner.results.value("connections.many")
    if few and many is not None:
        runner.record("connections.ratio", many / few)


OLTP = Section("oltp", "the workloads of sysbench", measure_oltp,
               lambda settings, servers: 15 + len(READS + WRITES) * servers * settings.rounds * (settings.oltp_seconds + 0.8),
               ("before", "mariadb", "mysql"), SMALL)
CONNECTIONS = Section("connections", "writes with many connections, relative to 16", measure_connections,
                      lambda settings, servers: settings.rounds * (2 * settings.connections_seconds + 6))
