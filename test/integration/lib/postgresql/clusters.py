"""Configures the test clusters for PostgreSQL, and connects to them."""
import contextlib
import os
import pathlib
import re
import subprocess
import unittest

from lib.cluster import Cluster, eventually
from lib.skips import MachineLimit
from lib.test_case import IntegrationTest

try:
    import psycopg2
except ImportError:
    psycopg2 = None

# The buffer pool is small, so that the tests read and write pages.
SETTINGS = {"memory_bytes": 128 << 20, "max_connections": 100, "hang_after_ms": 3000, "backup_interval_ms": 200}
POSTMASTER = 2  # Its place in the result of descendants_of().


def installed_versions():
    return sorted(int(path.parts[4]) for path in pathlib.Path("/usr/lib/postgresql").glob("*/bin/postgres"))


def program(name):
    """Returns the path of a program of the newest PostgreSQL, which is the one that a new cluster runs."""
    return f"/usr/lib/postgresql/{installed_versions()[-1]}/bin/{name}"


def as_postgresql(config, instances=2):
    """Turns the configuration of a test cluster into one for PostgreSQL, with fewer instances."""
    config["engine"] = "aurora-postgresql"
    for key in ("master_auth_plugin", "engine_version"):
        config.pop(key, None)
    del config["instances"][instances:]
    kept = [None] + [instance["id"] for instance in config["instances"]]
    config["endpoints"] = [each for each in config["endpoints"]
                           if each.get("handoff", True) and {each.get("instance"), *each.get("members", ())} <= set(kept)]


def connect(address, user="admin", password="secret", dbname="postgres", **options):
    """Returns a connection in autocommit mode. `address` is a host and a port."""
    connection = psycopg2.connect(host=address[0], port=address[1], user=user, password=password, dbname=dbname,
                                  **{"connect_timeout": 60, **options})
    connection.autocommit = True
    return connection


def query(address, *statements, **options):
    """Runs the statements on a new connection and returns the rows of the last one."""
    with contextlib.closing(connect(address, **options)) as connection, connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall() if cursor.description else None


def await_replay(writer, reader, timeout_s=60, **options):
    """Waits until the reader shows all that the writer has committed."""
    [(position,)] = query(writer, "SELECT pg_current_wal_insert_lsn()", **options)
    query(writer, "SELECT pg_logical_emit_message(true, '', '')", **options)  # Its commit flushes the WAL.
    eventually(lambda: query(reader, f"SELECT pg_last_wal_replay_lsn() > '{position}'", **options)[0][0], timeout_s, "the replay", interval_s=0.05)


def dump_of(address, *arguments, **options):
    """Omits the random key that guards the output, and the sequences, which are ahead on a reader."""
    done = run_client(address, "pg_dump", "--no-unlogged-table-data", *arguments, check=True, errors="replace", **options)
    return [line for line in done.stdout.splitlines() if not line.startswith(("\\restrict", "\\unrestrict", "SELECT pg_catalog.setval"))]


def run_client(address, name, *arguments, password="secret", timeout_s=600, **options):
    """Runs a client program such as pgbench, and returns the completed process."""
    environment = {**os.environ, "PGHOST": address[0], "PGPORT": str(address[1]), "PGUSER": "admin", "PGPASSWORD": password,
                   "PGDATABASE": "postgres"}
    return subprocess.run([name if "/" in name else program(name), *map(str, arguments)], env=environment, capture_output=True, text=True,
                          timeout=timeout_s, **options)


def descendants_of(pid):
    """Returns the PIDs of the processes below an instance: the two of the sandbox, the postmaster, and its children."""
    found = []
    for task in pathlib.Path(f"/proc/{pid}/task").glob("*"):
        with contextlib.suppress(OSError):
            for child in map(int, (task / "children").read_text().split()):
                found += [child, *descendants_of(child)]
    return found


class PostgresqlAccess:
    """Replaces the methods of a Cluster that speak MySQL's protocol."""

    def address(self, endpoint="main"):
        return "127.0.0.1", self.port(endpoint)

    def connect(self, endpoint="main", **options):
        return connect(self.address(endpoint), **options)

    def query(self, *statements, endpoint="main", **options):
        return query(self.address(endpoint), *statements, **options)

    def await_writer(self):
        eventually(lambda: self.query("SELECT 1"), 120 * self.slow, "a writer")

    def readers(self):
        return [each["id"] for each in self.status()["instances"] if each["role"] == "reader"]

    def await_replay(self, reader, timeout_s=60):
        await_replay(self.address(), self.address(reader), timeout_s * self.slow)

    def metric(self, name, instance):
        return float(re.search(rf'^sixfold_{name}{{.*instance="{instance}".*}} (.*)$', self.api_text("GET", "/metrics")[1], re.M)[1])

    def await_rebase(self, reader):
        """Waits for a rebase that has begun after this call."""
        goal = eventually(lambda: self.metric("standby_rebases_total", reader) + 2)
        eventually(lambda: self.metric("standby_rebases_total", reader) >= goal, 60 * self.slow, "a rebase", interval_s=0.1)


class PostgresqlCluster(PostgresqlAccess, Cluster):
    def __init__(self, build, settings=None, instances=2, change=lambda config: None, **options):
        super().__init__(build, settings={**SETTINGS, **(settings or {})}, **options,
                         change=lambda config: (as_postgresql(config, instances), change(config)))


class PostgresqlTest(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        if psycopg2 is None or not installed_versions():
            raise unittest.SkipTest("PostgreSQL or psycopg2 is not installed; run `make deps-test`")
        if not os.access("/dev/fuse", os.R_OK | os.W_OK):
            raise MachineLimit("no access to /dev/fuse")
        options = ["--mount", "--pid", "--fork"] + ([] if os.geteuid() == 0 else ["--map-root-user"])
        if subprocess.run(["unshare", *options, "true"], capture_output=True).returncode != 0:
            raise MachineLimit("no namespaces for mounts and processes")

    def cluster(self, **options):
        return PostgresqlCluster(self.build, **options)

    def assert_succeeds(self, done):
        self.assertEqual(done.returncode, 0, done.stdout[-3000:] + done.stderr[-3000:])
        return done.stdout

    def assert_no_corruption(self, address, **options):
        self.assert_succeeds(run_client(address, "pg_amcheck", "--install-missing", "--heapallindexed", "--parent-check", **options))
