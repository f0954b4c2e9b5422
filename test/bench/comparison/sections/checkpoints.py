"""The bytes that checkpoints and merges write for each transaction on a very large volume.

With uniform keys, they depend on the number of rows divided by the transactions of one checkpoint. Small tables with frequent
checkpoints therefore stand for 400 million rows, which are 100 GB, with 300,000 transactions in each checkpoint.
"""
import pathlib
import re
import struct

from .. import sysbench
from ..host import process_tree
from ..runner import Section

ROWS_PER_TRANSACTION = 1333
TABLES = 4
INTERVAL_MS = 400
DATABASE = "checkpoints"


def written_bytes(cluster):
    """Returns the bytes that the storage daemons have passed to write calls. The log is written through io_uring instead."""
    processes = (pathlib.Path(f"/proc/{pid}") for pid in process_tree(cluster.processes[-1].pid))
    return sum(int(re.search(r"wchar: (\d+)", (each / "io").read_text())[1]) for each in processes if "storage" in (each / "comm").read_text())


def checkpoints(cluster):
    """Returns the mean sequence number of the manifests, which each checkpoint advances."""
    return sum(struct.unpack_from("<Q", (copy / "base/manifest").read_bytes(), 24)[0] for copy in cluster.copies()) / len(cluster.copies())


def measure(runner):
    settings = runner.settings
    runner.pool.replace_cluster()
    cluster, tables = runner.sixfold, {"tables": TABLES, "table_size": settings.checkpoint_rows // TABLES, "rand_type": "uniform"}
    sysbench.prepare(cluster, "oltp_write_only", DATABASE, threads=2, **tables)
    cluster.checkpoint()
    cluster.stop_with_settings(checkpoint_interval_ms=INTERVAL_MS)
    cluster.start()
    rate = settings.checkpoint_rows * 1000 // ROWS_PER_TRANSACTION // INTERVAL_MS

    def run():
        return sysbench.run(cluster, "oltp_write_only", DATABASE, threads=16, rate=rate, time=settings.checkpoint_seconds, **tables).transactions

    run()  # Little is merged until the sorted runs have reached their limit.
    bytes_before, checkpoints_before = written_bytes(cluster), checkpoints(cluster)
    transactions = run()
    runner.record("checkpoints.bytes", (written_bytes(cluster) - bytes_before) / transactions / 1000)
    runner.record("checkpoints.rows_per_transaction", settings.checkpoint_rows * (checkpoints(cluster) - checkpoints_before) / transactions)
    runner.pool.replace_cluster()


CHECKPOINTS = Section("checkpoints", "the bytes written for each transaction on a very large volume", measure,
                      lambda settings, servers: 15 + 30e-6 * settings.checkpoint_rows + 2 * settings.checkpoint_seconds)
