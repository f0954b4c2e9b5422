"""Starts a real MySQL server, which the tests use as the reference for MySQL's behaviour.

Debian does not package MySQL. conda_programs.py finds or installs it.

    with MySqlServer(programs()) as server:
        ...  # Connect to 127.0.0.1 and server.port as root, without a password.
"""
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
from lib.services.conda_programs import MYSQL_80, MYSQL_84  # noqa: E402

VERSIONS = {"8.0": MYSQL_80, "8.4": MYSQL_84}


class Missing(Exception):
    """Raised if MySQL is not installed and cannot be downloaded. The message gives the reason."""


def programs(version="8.0"):
    """Returns the directory of the MySQL binaries, downloading them on first use. Raises Missing on failure."""
    mysql = VERSIONS[version]
    if problem := mysql.install():
        raise Missing(f"MySQL {version} cannot be installed from conda-forge ({problem}); set {mysql.variable} to the path of its mysqld")
    if not (server := pathlib.Path(mysql.find())).is_file():
        raise Missing(f"{server} is not a file; set {mysql.variable} to the path of the mysqld of MySQL {version}")
    return server.parent


def free_port():
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return s.getsockname()[1]


class MySqlServer:
    """A MySQL server with default settings and the system's time zones. Its directory is deleted when it stops.

    `settings` are additional mysqld options. By default the data is stored in /dev/shm if that has more than
    2 GiB free. Benchmarks pass `directory` to store the data on a disk instead."""

    def __init__(self, programs_directory, settings=(), directory=None):
        self.programs = programs_directory
        shared = pathlib.Path("/dev/shm")
        has_space = shared.is_dir() and shutil.disk_usage(shared).free > 2 << 30
        self.directory = pathlib.Path(directory or tempfile.mkdtemp(prefix="mysql-", dir=shared if has_space else None))
        self.settings = settings
        self.port = free_port()
        self.process = None

    def __enter__(self):
        try:
            self.start()
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, kind, error, trace):
        self.stop()

    def start(self):
        # The character set is specified below because conda-forge's build defaults to utf8mb3, unlike Oracle's.
        common = [self.programs / "mysqld", "--no-defaults", "--user=root", f"--datadir={self.directory / 'data'}",
                  f"--log-error={self.directory / 'log'}"]
        subprocess.run([*common, "--initialize-insecure"], check=True)
        self.process = subprocess.Popen(
            [*common, f"--port={self.port}", "--bind-address=127.0.0.1", f"--socket={self.directory / 'socket'}",
             "--mysqlx=0", "--disable-log-bin", "--character-set-server=utf8mb4",
             "--collation-server=utf8mb4_0900_ai_ci", "--local-infile=1", "--loose-mysql-native-password=ON", *self.settings],
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        deadline = time.monotonic() + 60
        while self.query("SELECT 1").returncode != 0:
            if self.process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f"mysqld did not start accepting connections: {(self.directory / 'log').read_text()[-1000:]}")
            time.sleep(0.1)
        zones = subprocess.run([self.programs / "mysql_tzinfo_to_sql", "/usr/share/zoneinfo"], capture_output=True)
        self.query(zones.stdout, "mysql").check_returncode()

    def query(self, sql, database=""):
        return subprocess.run([self.programs / "mysql", "--no-defaults", "-uroot", f"-S{self.directory / 'socket'}", database],
                              input=sql if isinstance(sql, bytes) else sql.encode(), capture_output=True)

    def stop(self):
        if self.process is not None and self.process.poll() is None:
            self.process.terminate()
            self.process.wait()
        shutil.rmtree(self.directory, ignore_errors=True)
