"""Defines what the upgrade fixtures and the upgrade test share: the cluster's configuration and its table checksums.

A fixture is a compressed archive of a stopped cluster that an earlier release wrote. It contains the data directory,
the mounts and the file `checksums.json`. recovery/fixtures/make_fixture.py creates it.
"""
import hashlib

from lib.cluster import Cluster

CLUSTER_ID = "upgraded"  # It is stored in every superblock.
CHECKSUMS = "checksums.json"
PREPARED_XID = "pending"
QUERIES = {
    "items": "SELECT * FROM shop.items ORDER BY id",
    "items by index": "SELECT name, id FROM shop.items FORCE INDEX (by_name) ORDER BY name, id",
    "documents": "SELECT * FROM shop.documents ORDER BY id",
    "orders": "SELECT * FROM shop.orders ORDER BY id",
    "tables": "SHOW FULL TABLES FROM shop",
}


def fixture_cluster(build):
    """Returns a cluster, not yet started, with small files and a history window. It checkpoints only on request."""
    cluster = Cluster(build, settings={"segment_bytes": 256 << 10, "group_bytes": 1 << 20, "keep_log_bytes": 1 << 20,
                                       "history_seconds": 3600, "checkpoint_interval_ms": 600000, "hang_after_ms": 10000},
                      change=lambda config: config.update(id=CLUSTER_ID))
    cluster.id = CLUSTER_ID
    return cluster


def checksum(rows):
    return hashlib.sha256(repr(rows).encode()).hexdigest()


def table_checksums(cluster, endpoint="main"):
    """Returns a hash of the result of each of QUERIES."""
    return {name: checksum(cluster.query(sql, endpoint, timeout_s=60)) for name, sql in QUERIES.items()}
