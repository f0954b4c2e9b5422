"""The base class of the servers that are compared. Each listens on the loopback interface and has the same account."""
import shutil
import subprocess
import time

import pymysql

from .host import cpu_seconds, kill_tree, process_tree

HOST, USER, PASSWORD = "127.0.0.1", "admin", "sixfold"
STATEMENT_TIMEOUT_S = 600
IDLE_SAMPLE_S = 0.25
IDLE_CORES = 0.17  # A server that uses less than this share of a core is idle.


def connect(port, database=None, timeout=STATEMENT_TIMEOUT_S):
    return pymysql.connect(host=HOST, port=port, user=USER, password=PASSWORD, database=database, autocommit=True,
                           local_infile=True, read_timeout=timeout, write_timeout=timeout)


def query(connection, sql):
    with connection.cursor() as cursor:
        cursor.execute(sql)
        return cursor.fetchall()


class Server:
    """A database server that keeps all its files in `directory`.

    A subclass implements start(), which sets `port` and returns when the server accepts connections.
    """

    def __init__(self, name, directory):
        self.name, self.directory = name, directory
        self.port = None
        self.processes = []

    def spawn(self, command):
        self.directory.mkdir(parents=True, exist_ok=True)
        with open(self.directory / "log", "a") as log:
            self.processes.append(subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log))

    def log_tail(self):
        return (self.directory / "log").read_text(errors="replace")[-600:]

    def connect(self, database=None, timeout=STATEMENT_TIMEOUT_S):
        return connect(self.port, database, timeout)

    def execute(self, *statements, database=None):
        """Runs the statements in a new session and returns the rows of the last one."""
        with self.connect(database) as connection:
            return [query(connection, sql) for sql in statements][-1]

    def create_database(self, name):
        self.execute(f"DROP DATABASE IF EXISTS {name}", f"CREATE DATABASE {name}")

    def version(self):
        return self.execute("SELECT VERSION()")[0][0].split("-")[0]

    def limit_query_time(self, connection, seconds):
        query(connection, f"SET max_execution_time = {round(seconds * 1000)}")

    def cpu_seconds(self):
        """Returns the CPU time that all processes of the server have used."""
        return cpu_seconds(pid for process in self.processes for pid in process_tree(process.pid))

    def settle(self, seconds):
        """Waits until the server has finished its background work, but for at most `seconds`."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            before = self.cpu_seconds()
            time.sleep(IDLE_SAMPLE_S)
            if self.cpu_seconds() - before < IDLE_CORES * IDLE_SAMPLE_S:
                return

    def finish_load(self):
        """Completes the work that a load has left behind, so that it does not disturb a later measurement."""

    def stop(self):
        """Shuts the server down cleanly and keeps its files."""
        for process in self.processes:
            process.terminate()
        for process in self.processes:
            process.wait(STATEMENT_TIMEOUT_S)
        self.processes = []

    def kill(self):
        for process in self.processes:
            kill_tree(process)
        self.processes = []

    def remove(self):
        """Kills the server and deletes its files."""
        self.kill()
        shutil.rmtree(self.directory, ignore_errors=True)
