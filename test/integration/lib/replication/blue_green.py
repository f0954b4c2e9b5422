"""Drives a blue/green deployment of a test cluster."""
import pymysql

from lib.cluster import eventually
from lib.runtime_clusters import address_of, ctl_json, query_at

READ_ONLY = 1290


def with_binary_log(config):
    config.setdefault("parameters", {})["binlog_format"] = "ROW"


class Deployment:
    """`manager` is a Cluster or a Host, and `blue` the ID of a cluster whose binary log is on."""

    def __init__(self, manager, blue, password="secret"):
        self.manager, self.blue, self.green, self.password = manager, blue, f"{blue}-g", password
        self.address = address_of(manager, blue)  # The application's address.

    def ctl(self, verb, *options, check=True, manager=None):
        return (manager or self.manager).ctl("--cluster", self.blue, "blue-green", verb, "change", *options, check=check, timeout_s=240)

    def create(self, *options):
        self.ctl("create", "--green-id", self.green, *options)
        return self

    def refusal(self, verb, *options):
        done = self.ctl(verb, *options, check=False)
        assert done.returncode == 1, done.stdout
        return done.stderr

    def show(self, manager=None):
        return ctl_json(manager or self.manager, "blue-green", "show", "change")["deployment"]

    def await_replication(self, state, manager=None):
        """Waits until no switchover is in progress and replication has this state, and returns the description."""
        def reached():
            shown = self.show(manager)
            return (shown["state"], shown["replication"]["state"]) == ("available", state) and shown
        return eventually(reached, 120, f"replication in the state {state}", interval_s=0.1)

    def connect(self, address=None, **options):
        host, port = address or self.address
        return pymysql.connect(host=host, port=port, user="admin", password=self.password, autocommit=True, connect_timeout=10,
                               read_timeout=30, write_timeout=30, **options)

    def query(self, *statements, on=None):
        """Runs statements at the application's address, or on the cluster with the ID `on`."""
        return query_at(address_of(self.manager, on) if on else self.address, *statements, password=self.password)

    def await_rows(self, sql, rows, on):
        eventually(lambda: self.query(sql, on=on) == rows, 60, f"{rows} on {on}", interval_s=0.05)

    def writable(self):
        """Returns the IDs of the clusters that accept a change of the table load_test.probe."""
        def accepts(cluster_id):
            try:
                return self.query("INSERT INTO load_test.probe VALUES (0)", on=cluster_id) == ()
            except pymysql.MySQLError as error:
                if error.args[0] != READ_ONLY:
                    raise
                return False
        return [cluster_id for cluster_id in (self.blue, self.green) if accepts(cluster_id)]
