"""A real MySQL 8.0, which the tests take as the authority on MySQL's behaviour. Debian has none; its
programs come from conda-forge where micromamba is installed, once per user, or from the directory that
SIXFOLD_MYSQL names (with bin/mysqld in it).

    with MySqlServer(programs()) as server:
        … 127.0.0.1, server.port, user root without a password …
"""
import fcntl
import os
import pathlib
import shutil
import socket
import subprocess
import tempfile
import time

PACKAGES = ["mysql-server=8.0", "mysql-client=8.0"]
KEPT_IN = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "sixfold/mysql-8.0"


class Missing(Exception):
    """There is no MySQL and no way to get one; the text says why."""


def programs():
    """The directory of mysqld, mysql, mysqldump …; fetched on first use."""
    named = os.environ.get("SIXFOLD_MYSQL")
    if named:
        directory = pathlib.Path(named) / "bin"
        if not (directory / "mysqld").exists():
            raise Missing(f"SIXFOLD_MYSQL is {named}, where bin/mysqld does not exist")
        return directory
    fetched = KEPT_IN / "fetched"  # written last: a fetch that was cut short is begun again
    if not fetched.exists():
        micromamba = shutil.which("micromamba")
        if micromamba is None:
            raise Missing("no MySQL 8.0: set SIXFOLD_MYSQL to its directory, or install micromamba")
        KEPT_IN.parent.mkdir(parents=True, exist_ok=True)
        with open(f"{KEPT_IN}.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not fetched.exists():
                shutil.rmtree(KEPT_IN, ignore_errors=True)
                made = subprocess.run([micromamba, "create", "--yes", "--prefix", KEPT_IN, "--channel", "conda-forge",
                                       *PACKAGES], capture_output=True, text=True)
                if made.returncode != 0:
                    raise Missing(f"conda-forge gave no MySQL 8.0: {(made.stderr or made.stdout).strip()[-300:]}")
                fetched.touch()
    return KEPT_IN / "bin"


def free_port():
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return s.getsockname()[1]


class MySqlServer:
    """One server with MySQL's own defaults and the system's time zones, in a directory that goes with it.

    `settings` are further options of mysqld. Where shared memory is large enough the data is there: this
    server's speed is measured elsewhere, with its data on a disk (`directory`)."""

    def __init__(self, programs_directory, settings=(), directory=None):
        self.programs = programs_directory
        shared = pathlib.Path("/dev/shm")
        roomy = shared.is_dir() and shutil.disk_usage(shared).free > 2 << 30
        self.directory = pathlib.Path(directory or tempfile.mkdtemp(prefix="mysql-", dir=shared if roomy else None))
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
        # conda-forge compiles with utf8mb3 as the default character set; Oracle's own builds do not.
        common = [self.programs / "mysqld", "--no-defaults", "--user=root", f"--datadir={self.directory / 'data'}",
                  f"--log-error={self.directory / 'log'}"]
        subprocess.run([*common, "--initialize-insecure"], check=True)
        self.process = subprocess.Popen(
            [*common, f"--port={self.port}", "--bind-address=127.0.0.1", f"--socket={self.directory / 'socket'}",
             "--mysqlx=0", "--disable-log-bin", "--character-set-server=utf8mb4",
             "--collation-server=utf8mb4_0900_ai_ci", "--local-infile=1", *self.settings],
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        deadline = time.monotonic() + 60
        while self.query("SELECT 1").returncode != 0:
            if self.process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f"mysqld does not answer: {(self.directory / 'log').read_text()[-1000:]}")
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
