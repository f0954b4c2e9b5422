"""Runs MySQL 5.7, 8.0 or 8.4, or MariaDB with a binary log, as the source of a migration.

Each has the account `migrator`, with all privileges and the password PASSWORD. A test is skipped if its server is not installed.
"""
import contextlib
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

import pymysql

from lib.cluster import ROOT, eventually
from lib.services.conda_programs import MYSQL_57, MYSQL_84

sys.path.insert(0, str(ROOT / "test/sql"))
import mysql_server  # noqa: E402

USER, PASSWORD = "migrator", "it's s3cret"


class SourceServer:
    """A server on a free port, for use as a context manager. `options` are passed to it, and its files are under `parent`."""
    position_statement = "SHOW MASTER STATUS"

    def __init__(self, options=(), parent=None):
        self.programs = self.find_programs()
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="source-", dir=parent))
        self.options, self.port, self.process = options, None, None
        self.common = ["--no-defaults", "--user=root", f"--datadir={self.directory / 'data'}", f"--tmpdir={self.directory}"]
        self.password_file = self.directory / "password"
        self.password_file.write_text(PASSWORD + "\n")

    def __enter__(self):
        with contextlib.ExitStack() as on_failure:
            on_failure.callback(self.__exit__)
            self.start(self.initialize())
            on_failure.pop_all()
        return self

    def __exit__(self, *error):
        if self.process is not None:
            self.process.kill()
            self.process.wait()
        shutil.rmtree(self.directory, ignore_errors=True)

    @property
    def url(self):
        return f"mysql://{USER}@127.0.0.1:{self.port}"

    def start(self, command):
        self.port = self.port or mysql_server.free_port()  # Chosen late, because another process can take it.
        account = self.directory / "account.sql"
        account.write_text(f"CREATE USER {USER} IDENTIFIED BY \"{PASSWORD}\";\nGRANT ALL ON *.* TO {USER} WITH GRANT OPTION;\n")
        with open(self.directory / "log", "wb") as log:
            self.process = subprocess.Popen(
                [*command, f"--port={self.port}", "--bind-address=127.0.0.1", f"--socket={self.directory / 'socket'}", "--skip-name-resolve",
                 "--log-bin=binlog", "--binlog-format=ROW", "--server-id=4711", "--sync-binlog=0", "--innodb-flush-log-at-trx-commit=2",
                 "--performance-schema=OFF", f"--init-file={account}", *self.options], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        eventually(lambda: self.query("SELECT 1"), 120, "the source to start")

    def connect(self, **options):
        return pymysql.connect(**{"host": "127.0.0.1", "port": self.port, "user": USER, "password": PASSWORD, "autocommit": True, **options})

    def query(self, sql):
        """Runs one statement on a new connection and returns its rows."""
        with contextlib.closing(self.connect()) as connection, connection.cursor() as cursor:
            cursor.execute(sql)
            return cursor.fetchall()

    def client(self, program):
        """Returns the command that runs one of the server's own client programs against it."""
        return [self.programs / program, "--no-defaults", "-uroot", f"-S{self.directory / 'socket'}", "--default-character-set=utf8mb4"]

    def run_script(self, script):
        done = subprocess.run(self.client("mysql"), input=script if isinstance(script, bytes) else script.encode(), capture_output=True)
        if done.returncode != 0:
            raise AssertionError(f"the script failed on the source: {done.stderr.decode()}")

    def sysbench(self, *arguments, tables, rows):
        """Returns a sysbench command for the database `sbtest`."""
        return ["sysbench", "oltp_write_only", f"--mysql-socket={self.directory / 'socket'}", "--mysql-user=root", f"--tables={tables}",
                f"--table-size={rows}", *arguments]


class MySql80(SourceServer):
    """MySQL 8.0 with GTIDs."""

    def find_programs(self):
        try:
            return mysql_server.programs()
        except mysql_server.Missing as error:
            raise unittest.SkipTest(str(error)) from error

    def initialize(self):
        server = [self.programs / "mysqld", *self.common]
        subprocess.run([*server, "--initialize-insecure"], check=True, capture_output=True)
        return [*server, "--mysqlx=0", "--gtid-mode=ON", "--enforce-gtid-consistency", "--character-set-server=utf8mb4",
                "--collation-server=utf8mb4_0900_ai_ci"]


class LowerCaseMySql80(MySql80):
    """MySQL 8.0 with GTIDs and lower_case_table_names=1."""

    def initialize(self):
        self.common.append("--lower-case-table-names=1")
        return super().initialize()


class MySql84(MySql80):
    """MySQL 8.4 with GTIDs."""
    position_statement = "SHOW BINARY LOG STATUS"

    def find_programs(self):
        return pathlib.Path(MYSQL_84.require()).parent


class MySql57(SourceServer):
    """MySQL 5.7 without GTIDs."""

    def find_programs(self):
        return pathlib.Path(MYSQL_57.require()).parent

    def initialize(self):
        server = [self.programs / "mysqld", *self.common, f"--lc-messages-dir={self.programs.parent / 'share/mysql'}"]
        subprocess.run([*server, "--initialize-insecure"], check=True, capture_output=True)
        return [*server, "--character-set-server=latin1", "--collation-server=latin1_swedish_ci"]


class MariaDb(SourceServer):
    def find_programs(self):
        self.server = shutil.which("mariadbd") or shutil.which("mariadbd", path="/usr/sbin")
        if self.server is None:
            raise unittest.SkipTest("MariaDB is not installed: run `make deps-test`")
        return pathlib.Path(shutil.which("mariadb-install-db")).parent

    def initialize(self):
        subprocess.run(["mariadb-install-db", *self.common, "--skip-test-db", "--auth-root-authentication-method=normal"], check=True, capture_output=True)
        return [self.server, *self.common]
