"""Starts a source and its replica, one of which is a cluster, and controls the replication between them."""
import contextlib
import json
import time

import pymysql

from differential.stateful.client import Client
from differential.stateful.servers import MYSQL_OPTIONS, keep_only_writer
from lib.cluster import Cluster
from lib.replication.replicas import exact_contents, run
from lib.replication.source_servers import PASSWORD, USER, MariaDb, MySql80, MySql84

PEERS = {"mysql-8.0": MySql80, "mysql-8.4": MySql84, "mariadb": MariaDb}
TOPOLOGIES = (*(f"from-{peer}" for peer in PEERS), "to-mysql-8.0", "to-mysql-8.4")
CATCH_UP_TIMEOUT_S = 120


class Stopped(Exception):
    """Replication or a migration has stopped with an error."""


class SilentDifference(Exception):
    """The replica differs from its source although replication is running."""


class Topology:
    def __init__(self, cluster, peer, from_peer):
        self.cluster, self.peer, self.from_peer = cluster, peer, from_peer
        self.login = (peer.port, USER, PASSWORD) if from_peer else (cluster.port(), "admin", "secret")
        connections = [peer.connect(), cluster.connect(timeout_s=CATCH_UP_TIMEOUT_S)]
        self.source, self.replica = connections if from_peer else reversed(connections)

    def client(self):
        return Client(*self.login)

    def position(self):
        return run(self.source, self.peer.position_statement if self.from_peer else "SHOW BINARY LOG STATUS")[0][:2]

    def reset(self, databases):
        """Ends replication, and drops the databases on both sides."""
        run(self.replica, "STOP REPLICA", "RESET REPLICA ALL", "CHANGE REPLICATION FILTER REPLICATE_WILD_DO_TABLE = ()")
        for connection in (self.source, self.replica):
            run(connection, "SET foreign_key_checks = 0", *(f"DROP DATABASE IF EXISTS {name}" for name in (*databases, "sixfold_migration")))

    def follow(self, only_database=None):
        run(self.replica, "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = {}, SOURCE_USER = '{}', SOURCE_PASSWORD = \"{}\", "
            "GET_SOURCE_PUBLIC_KEY = 1, SOURCE_LOG_FILE = '{}', SOURCE_LOG_POS = {}".format(*self.login, *self.position()))
        if only_database:
            run(self.replica, f"CHANGE REPLICATION FILTER REPLICATE_WILD_DO_TABLE = ('{only_database}.%')")
        run(self.replica, "START REPLICA")

    def migrate(self, verb, *options):
        result = json.loads(self.cluster.ctl("migration", verb, "--json", "--from", self.peer.url, "--password-file", self.peer.password_file, "--no-accounts",
                                             "--threads", "1", "--chunk-rows", "5", *options, check=False).stdout)
        if "the cluster differs" in result.get("failure", ""):
            raise SilentDifference("; ".join(result["errors"]))
        if not result["ok"]:
            raise Stopped(" ".join(["migrate:", *result["errors"][:1], result["failure"]]))

    def catch_up(self):
        position, deadline = self.position(), time.monotonic() + CATCH_UP_TIMEOUT_S
        with self.replica.cursor(pymysql.cursors.DictCursor) as cursor:
            while time.monotonic() < deadline:
                cursor.execute("SELECT SOURCE_POS_WAIT(%s, %s, 1)", position)
                cursor.execute("SHOW REPLICA STATUS")
                status = cursor.fetchone()
                if error := status["Last_SQL_Error"] or status["Last_IO_Error"]:
                    raise Stopped(error)
                if (status["Relay_Source_Log_File"], status["Exec_Source_Log_Pos"]) >= position:
                    return
        raise TimeoutError(f"the replica has neither caught up nor stopped: {status}")

    def difference(self, database, tables):
        """Waits for the replica, and describes the first table that differs. `tables` is a LIKE pattern."""
        self.catch_up()
        source, replica = (exact_contents(connection, database, tables) for connection in (self.source, self.replica))
        return next((f"{name}\n  source:  {source.get(name)}\n  replica: {replica.get(name)}"
                     for name in sorted({*source, *replica}) if source.get(name) != replica.get(name)), None)


@contextlib.contextmanager
def start_topology(build, name):
    direction, _, peer_name = name.partition("-")

    def configure(config):
        keep_only_writer(config)
        config["parameters"] = {"binlog_format": "ROW"} if direction == "to" else {}

    # With one applier thread, MySQL shows the cause of an error in its status.
    options = ["--local-infile=1", "--character-set-server=utf8mb4", "--loose-replica-parallel-workers=0",
               *(option.replace("--", "--loose-") for option in MYSQL_OPTIONS)]
    with (PEERS[peer_name](options, parent="/dev/shm") as peer,
          Cluster(build, settings={"hang_after_ms": 60000}, change=configure, engine_version="8.0") as cluster):
        cluster.allow_error("replication (applier|receiver): ")
        for server, definer in ((cluster, USER), (peer, "admin")):
            server.query(f"CREATE USER {definer} ACCOUNT LOCK")
            server.query(f"GRANT SELECT ON *.* TO {definer}")
        topology = Topology(cluster, peer, direction == "from")
        with contextlib.closing(topology.source), contextlib.closing(topology.replica):
            yield topology
