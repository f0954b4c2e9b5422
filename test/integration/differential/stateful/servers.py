"""Starts a Sixfold cluster and a MySQL server for a run of the fuzzer."""
import contextlib
import pathlib
import sys

from lib.cluster import Cluster

from .comparison import Servers

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "sql"))
from mysql_server import Missing, MySqlServer, programs

__all__ = ["Missing", "start_servers"]

MYSQL_OPTIONS = ["--innodb-flush-log-at-trx-commit=0", "--skip-innodb-doublewrite", "--innodb-stats-persistent=0"]


def keep_only_writer(config):
    config["instances"] = config["instances"][:1]
    config["endpoints"] = [endpoint for endpoint in config["endpoints"] if endpoint["name"] == "main"]


@contextlib.contextmanager
def start_servers(build):
    """Yields the addresses of both servers. Raises Missing if MySQL is not available."""
    with MySqlServer(programs(), MYSQL_OPTIONS) as mysql, Cluster(build, settings={"hang_after_ms": 60000}, change=keep_only_writer) as cluster:
        mysql.query("CREATE USER admin IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO admin").check_returncode()
        yield Servers(cluster.port(), mysql.port)
