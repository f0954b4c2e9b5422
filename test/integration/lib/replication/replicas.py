"""Provides the base class of the tests in which a cluster replicates from a real MySQL or MariaDB server."""
import contextlib
import re

import pymysql

from lib.cluster import ROOT, Cluster, Failure, eventually
from lib.replication.source_servers import PASSWORD, USER
from lib.test_case import IntegrationTest

CHANGES = (ROOT / "test/integration/replica/changes.sql").read_text()


def one_instance(cluster):
    del cluster["instances"][1:]
    del cluster["endpoints"][1:]


def run(connection, *statements):
    """Runs the statements and returns the rows of the last one."""
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def contents(server, database):
    """Returns the columns and the sorted rows of each table and view."""
    with contextlib.closing(server.connect(database=database)) as connection, connection.cursor() as cursor:
        tables = {}
        for (name,) in run(connection, "SET time_zone = '+00:00'", "SHOW TABLES"):
            cursor.execute(f"SELECT * FROM `{name}`")
            tables[name] = [column[0] for column in cursor.description], sorted(cursor.fetchall(), key=repr)
        return tables


def exact_contents(connection, database, tables="%"):
    """Returns the sorted rows of the tables that match a LIKE pattern, in a form that hides no padding or rounding."""
    expressions = {"float": "{} * 1e0 + 0e0", "double": "{} * 1e0 + 0e0", "enum": "CONCAT({0} + 0, ':', HEX({0}))", "set": "{} + 0", "bit": "{} + 0",
                   "json": "CONCAT_WS(' ', {0}, JSON_TYPE({0}->'$[0]'))"}
    result = {}
    for table, kind in run(connection, "SET time_zone = '+00:00', sql_mode = ''", f"SHOW FULL TABLES FROM {database} LIKE '{tables}'"):
        if kind != "VIEW":
            columns = [expressions.get(re.match("[a-z]+", column[1])[0], "CAST({} AS BINARY)").format(f"`{column[0]}`")
                       for column in run(connection, f"SHOW COLUMNS FROM {database}.{table}")]
            result[table] = sorted(run(connection, f"SELECT {', '.join(columns)} FROM {database}.{table}"), key=repr)
    return result


class ReplicaTest(IntegrationTest):
    """The tests of a class share `source` and `replica`."""

    maxDiff = 4000

    @classmethod
    def start_servers(cls, source, **cluster_options):
        cls.source = cls.enterClassContext(source)
        cls.replica = cls.enterClassContext(Cluster(cls.build, **cluster_options))
        cls.replica.allow_error("replication (applier|receiver): ")
        for statement in ("CREATE USER root@localhost ACCOUNT LOCK", "GRANT ALL ON *.* TO root@localhost"):  # The definer in changes.sql.
            cls.replica.query(statement)

    def on_source(self, *statements):
        with contextlib.closing(self.source.connect()) as connection:
            return run(connection, *statements)

    def on_replica(self, *statements, endpoint="main"):
        with contextlib.closing(self.replica.connect(endpoint, timeout_s=60)) as connection:
            return run(connection, *statements)

    def source_position(self):
        return self.on_source(self.source.position_statement)[0][:2]

    def follow(self, options=None):
        """Forgets the configuration, and starts replication with `options`, or else at the end of the source's log."""
        options = options or "SOURCE_LOG_FILE = '{}', SOURCE_LOG_POS = {}".format(*self.source_position())
        self.on_replica("STOP REPLICA", "RESET REPLICA ALL",
                        f"CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = {self.source.port}, SOURCE_USER = '{USER}', "
                        f"SOURCE_PASSWORD = \"{PASSWORD}\", SOURCE_CONNECT_RETRY = 1, {options}", "START REPLICA")

    def status(self, statement="SHOW REPLICA STATUS"):
        with contextlib.closing(self.replica.connect(cursorclass=pymysql.cursors.DictCursor)) as connection:
            return run(connection, statement)[0]

    def counter(self, name):
        return int(self.on_replica(f"SHOW GLOBAL STATUS LIKE 'Sixfold_{name}'")[0][1])

    def catch_up(self):
        """Waits until the replica has applied the source's log. Fails at once if replication stops."""
        def settled():
            status = self.status()
            stopped = status["Last_SQL_Errno"] or (status["Last_IO_Errno"] and status["Replica_IO_Running"] == "No")
            return (stopped or (status["Relay_Source_Log_File"], status["Exec_Source_Log_Pos"]) == self.source_position()) and status
        status = eventually(settled, 120, "the replica to catch up")
        if status["Last_SQL_Errno"] or status["Last_IO_Errno"]:
            raise Failure(f"replication has stopped: {status['Last_SQL_Error']} {status['Last_IO_Error']}")

    def await_error(self, thread, number):
        """Waits until the thread, which is "IO" or "SQL", has stopped with the error. Returns its message."""
        status = eventually(lambda: (found := self.status())[f"Replica_{thread}_Running"] == "No" and found, what=f"the {thread} thread to stop")
        self.assertEqual(status[f"Last_{thread}_Errno"], number, status[f"Last_{thread}_Error"])
        return status[f"Last_{thread}_Error"]

    def assert_replicated(self, database):
        self.catch_up()
        expected = contents(self.source, database)
        self.assertTrue(expected)
        self.assertEqual(contents(self.replica, database), expected)

    def replicate_changes(self, database, setting="DO 0"):
        """Runs changes.sql on the source in a new database, and compares the result."""
        self.source.run_script(f"CREATE DATABASE {database}; USE {database}; {setting};\n{CHANGES}")
        self.assert_replicated(database)
