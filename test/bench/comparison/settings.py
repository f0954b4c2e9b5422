"""The sizes and durations of a run. Each field is also a command-line option, and a profile changes several at once."""
import dataclasses


def setting(default, description):
    return dataclasses.field(default=default, metadata={"description": description})


@dataclasses.dataclass(frozen=True)
class Settings:
    """The defaults are the profile `full`."""
    time_limit_minutes: float = setting(0.0, "time limit of the whole run, if any; the steady load is shortened if it does not fit")
    measurement_limit_seconds: float = setting(600.0, "time limit of one measurement of one server")
    rounds: int = setting(3, "rounds of each throughput measurement, of which the median counts")
    query_runs: int = setting(5, "runs of each query, of which the median counts")
    query_seconds: float = setting(60.0, "total time after which a query is not repeated")
    query_timeout_seconds: float = setting(30.0, "time limit of a TPC-H query")
    settle_seconds: float = setting(60.0, "longest wait for a server to become idle after a measurement")
    replicated_sections: str = setting("oltp,contention,bulk,tpch,tpcc", "sections in which the replicated MySQL takes part")
    bulk_rows: int = setting(2_000_000, "rows of the table that is loaded, scanned and dumped")
    idle_seconds: float = setting(120.0, "time from the bulk load to the measurement of log and shared memory")
    oltp_tables: int = setting(4, "number of small sysbench tables")
    oltp_rows: int = setting(100_000, "rows of each small sysbench table")
    oltp_seconds: int = setting(20, "duration of a sysbench run")
    hot_row_seconds: int = setting(10, "duration of the updates of one row")
    queue_deletes: int = setting(3000, "statements that delete from the head of the queue")
    queue_seconds: int = setting(60, "time limit of these statements")
    tpch_scale: float = setting(100.0, "size of the TPC-H tables; 100 is about scale factor 0.1")
    application_seconds: float = setting(3.0, "time for which each application query is repeated")
    tpcc_warehouses: int = setting(4, "number of TPC-C warehouses")
    tpcc_scale: float = setting(1.0, "items, customers and orders as a fraction of the numbers that TPC-C specifies")
    tpcc_seconds: int = setting(60, "duration of a TPC-C run")
    many_connections: int = setting(1000, "number of connections that is compared with 16")
    connections_seconds: int = setting(30, "duration of the run with each number of connections")
    lag_seconds: int = setting(60, "duration of the measurement of replica lag")
    kills: int = setting(50, "number of times that the writer is killed")
    kill_interval_seconds: float = setting(3.0, "time under full load before each kill")
    checkpoint_rows: int = setting(800_000, "rows of the tables on which the bytes of checkpoints are measured")
    checkpoint_seconds: int = setting(120, "duration of that measurement, and of the load before it")
    large_tables: int = setting(8, "number of large sysbench tables")
    large_rows: int = setting(1_000_000, "rows of each large sysbench table")
    steady_seconds: int = setting(900, "duration of Sixfold's steady load; its first scrub begins 600 s after its start")
    steady_peer_seconds: int = setting(600, "duration of the steady load of each peer")
    steady_distribution: str = setting("uniform", "distribution of the keys in the steady load (sysbench's --rand-type)")
    memory_seconds: int = setting(30, "duration of each workload under the memory limit")
    memory_min_mib: int = setting(448, "lowest memory limit, which applies if a quarter of the data is less")
    cgroup_parent: str = setting("", "directory of the control group in which to create the limited one; by default that of this process")


PROFILES = {
    "full": Settings(),
    # The tables of sysbench keep their sizes, and the others are smaller. Only Sixfold's steady load keeps its duration.
    "short": Settings(time_limit_minutes=35.0, measurement_limit_seconds=90.0, rounds=1, query_seconds=0.3, query_timeout_seconds=5.0,
                      settle_seconds=8.0, replicated_sections="oltp,tpcc", bulk_rows=1_000_000, oltp_seconds=4, hot_row_seconds=2,
                      queue_seconds=6, tpch_scale=50.0, tpcc_scale=0.05, tpcc_seconds=6, connections_seconds=6, lag_seconds=8,
                      kill_interval_seconds=0.5, steady_peer_seconds=120, memory_seconds=5, application_seconds=1.0),
    # This profile only shows that every section works. Its results mean nothing.
    "smoke": Settings(rounds=1, query_seconds=0.0, query_timeout_seconds=5.0, settle_seconds=1.0, replicated_sections="oltp,tpcc",
                      bulk_rows=20_000, idle_seconds=3.0, oltp_tables=2, oltp_rows=5000, oltp_seconds=1, hot_row_seconds=1,
                      queue_deletes=50, queue_seconds=2, tpch_scale=2.0, tpcc_warehouses=2, tpcc_scale=0.02, tpcc_seconds=2,
                      connections_seconds=1, lag_seconds=2, kills=3, kill_interval_seconds=0.5, large_tables=2, large_rows=20_000,
                      checkpoint_rows=40_000, checkpoint_seconds=2, steady_seconds=4, steady_peer_seconds=4, memory_seconds=1, application_seconds=0.1),
}
# The packages are optimized for the code that this profile runs (packaging/README.md). Its results mean nothing either.
PROFILES["training"] = dataclasses.replace(PROFILES["smoke"], bulk_rows=100_000, oltp_rows=20_000, oltp_seconds=2, tpch_scale=5.0,
                                           query_timeout_seconds=60.0, tpcc_seconds=5, checkpoint_rows=100_000, checkpoint_seconds=5)
