"""The sections of the comparison, in the order in which they run.

`space` is first because it needs an empty cluster. `checkpoints` and `steady` replace the cluster, and `memory` restarts the servers.
"""
from . import application, bulk, checkpoints, contention, memory, oltp, replication, steady, tpcc, tpch

SECTIONS = {section.name: section for section in (
    bulk.SPACE, bulk.BULK, oltp.OLTP, contention.CONTENTION, tpch.TPCH, application.APPLICATION, tpcc.TPCC, oltp.CONNECTIONS,
    replication.LAG, replication.FAILOVER, checkpoints.CHECKPOINTS, steady.STEADY, memory.MEMORY)}
