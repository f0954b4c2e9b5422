"""Starts a Sixfold cluster and a MySQL server for a run of the fuzzer."""
import contextlib
import pathlib
import subprocess
import sys
import threading

from lib.cluster import Cluster

from .comparison import Servers

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "sql"))
from mysql_server import VERSIONS, Missing, MySqlServer, programs

__all__ = ["Missing", "add_server_options", "chosen_servers", "start_servers"]

# These options save CPU time and do not affect results.
MYSQL_OPTIONS = ["--innodb-flush-log-at-trx-commit=0", "--skip-innodb-doublewrite", "--innodb-stats-persistent=0", "--performance-schema=0",
                 "--innodb-log-writer-threads=0", "--innodb-sync-spin-loops=0", "--innodb-adaptive-hash-index=0"]


def keep_only_writer(config):
    config["instances"] = config["instances"][:1]
    config["endpoints"] = [endpoint for endpoint in config["endpoints"] if endpoint["name"] == "main"]


@contextlib.contextmanager
def start_mysql(version):
    """Yields a MySQL server that is restarted whenever it crashes, which random statements occasionally make it do."""
    stopping = threading.Event()

    def restart_after_crashes():
        while not stopping.wait(0.5):
            if mysql.process.poll() is not None:
                mysql.process = subprocess.Popen(mysql.process.args, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    with MySqlServer(programs(version), MYSQL_OPTIONS) as mysql:
        mysql.query("CREATE USER admin IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO admin").check_returncode()
        watcher = threading.Thread(target=restart_after_crashes)
        watcher.start()
        try:
            yield mysql
        finally:
            stopping.set()
            watcher.join()


@contextlib.contextmanager
def start_servers(build, version="8.0"):
    """Yields the addresses of both servers, which have the same version. Raises Missing if MySQL is not available."""
    with start_mysql(version) as mysql, Cluster(build, settings={"hang_after_ms": 60000}, change=keep_only_writer, engine_version=version) as cluster:
        yield Servers(cluster.port(), mysql.port)


def add_server_options(parser):
    parser.add_argument("--build", type=pathlib.Path, help="start a cluster from this build directory, and a MySQL server")
    parser.add_argument("--engine-version", choices=VERSIONS, default="8.0", help="the version of both servers with --build (default: %(default)s)")
    parser.add_argument("--port", type=int, help="the port of a running Sixfold cluster")
    parser.add_argument("--mysql-port", type=int, help="the port of a running MySQL server")
    parser.add_argument("--user", default=Servers.user, help="the account on both running servers (default: %(default)s)")
    parser.add_argument("--password", default=Servers.password, help="its password (default: %(default)s)")


@contextlib.contextmanager
def chosen_servers(arguments):
    """Yields the servers that the options of add_server_options() select, or exits with a message."""
    if bool(arguments.build) == bool(arguments.port and arguments.mysql_port):
        sys.exit("Specify either --build, or --port and --mysql-port.")
    running = contextlib.nullcontext(Servers(arguments.port, arguments.mysql_port, arguments.user, arguments.password))
    try:
        with start_servers(arguments.build.resolve(), arguments.engine_version) if arguments.build else running as servers:
            yield servers
    except Missing as reason:
        sys.exit(str(reason))
