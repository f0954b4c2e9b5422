"""Compares the databases of the soak test between two servers, or two times."""
import hashlib

from lib.cluster import Failure
from lib.replication.binlog import contents_of
from lib.soak.workloads import DATABASES


def digests_of(connection):
    """Returns the size and a hash of each table, and of each kind of definition."""
    return {f"{database}: {part}": (len(rows), hashlib.sha256(repr(rows).encode()).hexdigest()[:16])
            for database in DATABASES for part, rows in contents_of(connection, database).items()}


def assert_equal(found, expected, subject):
    if differences := {part: (found.get(part), expected.get(part)) for part in found | expected if found.get(part) != expected.get(part)}:
        raise Failure(f"{subject} differs from the cluster (found, expected): {differences}")
