"""The servers with which Sixfold is compared. Each makes a commit durable before it replies, and none uses TLS."""
import pathlib
import shutil
import subprocess
import sys
import threading

import pymysql

from .host import MIB, Unavailable, allocated_bytes, in_parallel, wait_until
from .server import HOST, PASSWORD, USER, Server, query

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "sql"))
import mysql_server  # noqa: E402


class InnoDbServer(Server):
    """One process of MariaDB or MySQL."""

    def launch(self, program, options, launcher=()):
        self.port = mysql_server.free_port()
        self.spawn([*launcher, program, "--no-defaults", "--user=root", f"--datadir={self.directory / 'data'}", "--socket=socket",
                    f"--port={self.port}", f"--bind-address={HOST}", "--skip-name-resolve", "--skip-ssl", "--local-infile=1",
                    "--character-set-server=utf8mb4", "--innodb-buffer-pool-size=4G", "--innodb-flush-log-at-trx-commit=1", *options])
        wait_until(f"the start of {self.name}", self.accepts_connections)

    def accepts_connections(self):
        if self.processes[0].poll() is not None:
            raise RuntimeError(f"{self.name} exited: {self.log_tail()}")
        try:
            self.connect().close()
        except pymysql.OperationalError:
            return False
        return True

    def table_bytes(self, database):
        """Returns the size of the tablespace files of a database."""
        return allocated_bytes((self.directory / "data" / database).glob("*.ibd"))


class MariaDb(InnoDbServer):
    """MariaDB without a binary log."""

    def __init__(self, directory):
        super().__init__("mariadb", directory)

    def start(self):
        program = shutil.which("mariadbd") or shutil.which("mariadbd", path="/usr/sbin")
        if program is None:
            raise Unavailable("mariadbd was not found: install the package mariadb-server")
        self.directory.mkdir(parents=True)
        subprocess.run(["mariadb-install-db", "--no-defaults", f"--datadir={self.directory / 'data'}", "--skip-test-db"],
                       check=True, capture_output=True)
        account = self.directory / "account.sql"
        account.write_text(f"CREATE USER {USER} IDENTIFIED BY '{PASSWORD}';\nGRANT ALL ON *.* TO {USER};\n")
        self.launch(program, ["--innodb-log-file-size=1G", f"--init-file={account}"])

    def limit_query_time(self, connection, seconds):
        query(connection, f"SET max_statement_time = {seconds}")


class MySqlInstallation:
    """The programs of MySQL 8.0, and an empty data directory. Copying that is much faster than initializing another."""

    def __init__(self, directory):
        self.directory = directory
        self.lock = threading.Lock()

    def program(self):
        try:
            return mysql_server.programs() / "mysqld"
        except mysql_server.Missing as error:
            raise Unavailable(str(error)) from error

    def create_data_directory(self, path):
        with self.lock:
            if not (self.directory / "data").exists():
                self.initialize()
        shutil.copytree(self.directory / "data", path, ignore=shutil.ignore_patterns("auto.cnf"))  # That file holds the server's UUID.

    def initialize(self):
        self.directory.mkdir(parents=True, exist_ok=True)
        account = self.directory / "account.sql"
        account.write_text(f"CREATE USER {USER} IDENTIFIED WITH mysql_native_password BY '{PASSWORD}';\nGRANT ALL ON *.* TO {USER};\n")
        subprocess.run([self.program(), "--no-defaults", "--user=root", "--initialize-insecure", f"--init-file={account}",
                        f"--datadir={self.directory / 'data'}"], check=True, capture_output=True)


class MySql(InnoDbServer):
    """MySQL 8.0, by default without a binary log."""

    def __init__(self, directory, installation, options=("--disable-log-bin",), name="mysql"):
        super().__init__(name, directory)
        self.installation, self.options = installation, options

    def start(self, launcher=(), options=()):
        if not (self.directory / "data").exists():
            self.installation.create_data_directory(self.directory / "data")
        self.launch(self.installation.program(), ["--mysqlx=0", "--collation-server=utf8mb4_0900_ai_ci", "--innodb-redo-log-capacity=1G",
                                                  *self.options, *options], launcher)

    def start_within(self, group):
        """Starts the server in a control group. The Performance Schema is off because it alone needs over 200 MiB."""
        self.start(group.launcher(), [f"--innodb-buffer-pool-size={group.limit_bytes * 2 // 5 // MIB}M", "--innodb-buffer-pool-chunk-size=8M",
                                      "--innodb-flush-method=O_DIRECT", "--innodb-buffer-pool-load-at-startup=OFF", "--performance-schema=OFF"])

    def copy_table(self, database, source, names):
        """Creates copies of a table from its tablespace file, which is much faster than loading the rows again."""
        files = self.directory / "data" / database
        for name in names:
            self.execute(f"CREATE TABLE {name} LIKE {source}", f"ALTER TABLE {name} DISCARD TABLESPACE", database=database)
            with self.connect(database) as connection:
                query(connection, f"FLUSH TABLES {source} FOR EXPORT")
                for suffix in (".ibd", ".cfg"):
                    shutil.copyfile(files / (source + suffix), files / (name + suffix))
            self.execute(f"ALTER TABLE {name} IMPORT TABLESPACE", database=database)


class ReplicatedMySql(Server):
    """A MySQL source with two semisynchronous replicas. A commit waits until one replica has received it.

    The replicas have no binary log and do not sync their logs at commit, which favors MySQL.
    """
    GTID = ("--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--innodb-buffer-pool-size=2G")
    SOURCE = ("--server-id=1", "--binlog-transaction-dependency-tracking=WRITESET", "--plugin-load-add=semisync_source.so",
              "--rpl-semi-sync-source-enabled=ON", "--rpl-semi-sync-source-timeout=3600000")
    REPLICA = ("--disable-log-bin", "--innodb-flush-log-at-trx-commit=2", "--plugin-load-add=semisync_replica.so",
               "--rpl-semi-sync-replica-enabled=ON")

    def __init__(self, directory, installation):
        super().__init__("mysql_replicated", directory)
        self.source = MySql(directory / "source", installation, self.GTID + self.SOURCE, "the source")
        self.replicas = [MySql(directory / f"replica-{number}", installation, (*self.GTID, *self.REPLICA, f"--server-id={number + 1}"),
                               f"replica {number}") for number in (1, 2)]
        self.members = [self.source, *self.replicas]

    def start(self):
        in_parallel(MySql.start, self.members)
        self.port, self.processes = self.source.port, [process for member in self.members for process in member.processes]
        for replica in self.replicas:
            replica.execute(f"CHANGE REPLICATION SOURCE TO SOURCE_HOST = '{HOST}', SOURCE_PORT = {self.port}, SOURCE_USER = '{USER}', "
                            f"SOURCE_PASSWORD = '{PASSWORD}', SOURCE_AUTO_POSITION = 1", "START REPLICA")
        wait_until("the connection of the replicas", lambda: self.execute("SHOW STATUS LIKE 'Rpl_semi_sync_source_clients'")[0][1] == "2")

    def wait_for_replicas(self, seconds):
        executed = self.execute("SELECT @@global.gtid_executed")[0][0]
        for replica in self.replicas:
            replica.execute(f"SELECT WAIT_FOR_EXECUTED_GTID_SET('{executed}', {seconds})")

    def settle(self, seconds):
        self.wait_for_replicas(seconds)
        super().settle(seconds)

    def finish_load(self):
        self.wait_for_replicas(300)

    def kill(self):
        for member in self.members:
            member.kill()
        self.processes = []
