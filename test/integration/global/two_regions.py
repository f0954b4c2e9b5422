"""Tests a global cluster whose two members run under different sixfoldd processes, 20 ms apart."""
import contextlib
import json
import random
import re
import socket
import ssl
import tempfile

import pymysql

from lib.cluster import eventually
from lib.regions import GLOBAL_ID, READ_ONLY_ERRORS, NoteWriters, Regions, make_certificates, operation_result, run_statements
from lib.runtime_clusters import ClusterApi
from lib.test_case import IntegrationTest


class TwoRegions(IntegrationTest):
    """The tests share the regions, and run in the order of their names."""

    @classmethod
    def setUpClass(cls):
        cls.regions = cls.enterClassContext(Regions(cls.build, delay_ms=10))
        cls.east, cls.west = cls.regions.all
        cls.regions.form_global_cluster()

    def assert_read_only(self, region):
        with self.assertRaises(pymysql.MySQLError) as refusal:
            region.sql("INSERT INTO app.notes VALUES (-1)")
        self.assertIn(refusal.exception.args[0], READ_ONLY_ERRORS)

    def assert_refused(self, region, text, *arguments):
        done = region.manage(*arguments, check=False)
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn(text, done.stderr)

    def test_1_the_secondary_follows_and_refuses_writes(self):
        self.east.sql("INSERT INTO app.notes VALUES (1)")
        eventually(lambda: self.west.query("SELECT id FROM app.notes", "main-ro") == ((0,), (1,)), 20, "the row in the secondary")
        self.assert_read_only(self.west)
        health = self.west.api("GET", "/v1/health")[1]
        self.assertEqual((health["ok"], health["writable"], health["secondary"]), (True, False, True))

    def test_2_the_status_and_the_metrics_show_the_members(self):
        self.assertRegex(self.west.manage("show").stdout, rf"east +{self.east.id} +primary +writable[^\n]*\n *west +{self.west.id} +secondary +streaming")
        peer, = json.loads(self.east.ctl("global", "list", "--json").stdout)["regions"]
        self.assertEqual((peer["name"], peer["reachable"]), ("west", True))
        self.assertGreaterEqual(peer["round_trip_ms"], 20)
        lag = re.compile(rf'sixfold_global_lag_seconds{{[^}}]*member="{self.west.id}"}} \d')
        eventually(lambda: lag.search(self.east.api_text("GET", "/metrics")[1]), 20, "the first report of the lag")
        eventually(lambda: "AuroraGlobalDBReplicationLag" in self.west.api_text("GET", "/v1/history/metrics")[1], 20, "the lag in the history")

    def test_3_invalid_requests_change_nothing(self):
        before = self.east.describe()["generation"]
        self.assert_refused(self.west, "already exists", "create", "--empty")
        self.assert_refused(self.west, "is already the primary", "switchover", "--to", self.east.id)
        self.assert_refused(self.west, "is not a member", "switchover", "--to", f"east/{self.west.id}")
        self.assert_refused(self.west, "--allow-data-loss", "failover")
        self.assert_refused(self.west, "detach the secondaries first", "remove", self.east.id)
        self.assert_refused(self.west, "is a member of global cluster", "add", self.west.id, "--existing", "--replace-data")
        self.assert_refused(self.west, "still has members", "delete")
        self.assert_refused(self.west, "expected host:port", "modify", "--listen", "nowhere")
        self.assertEqual(self.west.api("POST", f"/v1/global_clusters/{GLOBAL_ID}/switchover", {"cluster": 7})[0], 400)
        self.assertEqual(self.east.describe()["generation"], before)

    def test_4_the_gateway_refuses_other_certificates(self):
        with tempfile.TemporaryDirectory() as other:
            make_certificates(other, "west")
            make_certificates(self.regions.certificates, "stranger")
            for files in (f"{other}/west", f"{self.regions.certificates}/stranger"):
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
                context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
                context.load_cert_chain(f"{files}.pem", f"{files}.key")
                with context.wrap_socket(socket.create_connection(("127.0.0.1", self.east.gateway_port), 20)) as connection:
                    with contextlib.suppress(ssl.SSLError, ConnectionError):
                        self.assertEqual(connection.recv(1), b"")

    def test_5_the_global_endpoint_carries_large_rows_and_obeys_the_allow_list(self):
        large = random.randbytes(5_000_000).hex()  # It exceeds the window of a tunnel.
        connection = self.west.connect_globally()
        port = connection._sock.getsockname()[1]
        (echoed, client), = run_statements(connection, f"SELECT '{large}' AS text, host FROM information_schema.processlist WHERE id = CONNECTION_ID()")
        self.assertEqual((echoed == large, client), (True, f"localhost:{port}"), "the primary sees the client's own address")
        self.east.ctl("endpoint", "modify", "main", "--allow", "127.0.0.9/32")

        def denied():
            try:
                self.west.connect_globally().close()
            except pymysql.MySQLError as error:
                return error.args[0] == 1130
        eventually(denied, 20, "the allow-list to take effect")
        self.assertEqual(run_statements(self.west.connect_globally(bind_address="127.0.0.9"), "SELECT 1"), ((1,),))
        self.east.ctl("cluster", "modify", self.east.id, "--allow-all")

    def test_6_a_switchover_loses_nothing_and_the_endpoint_follows(self):
        with NoteWriters(self.east.connect_globally, self.west.connect_globally) as writers:
            writers.await_write(0)
            self.assertIn("no commit was lost", self.west.manage("switchover", "--to", self.west.id).stdout)
            writers.await_write(0)
            writers.await_write(1)
        self.regions.await_primary(self.west)
        self.assertLessEqual(writers.notes(), self.west.notes())
        eventually(lambda: self.east.notes() == self.west.notes(), 20, "the old primary to follow")
        self.assert_read_only(self.east)
        self.assertIn("Global switchover to the DB cluster finished.", self.west.api_text("GET", "/v1/event_history")[1])

    def test_7_a_failover_reports_the_loss_and_the_old_primary_rejoins(self):
        common = self.west.notes()
        self.regions.isolate(self.west)
        self.east.await_states({self.west.id: "unreachable", self.east.id: "disconnected"})
        self.west.sql("INSERT INTO app.notes VALUES (2)", "INSERT INTO app.notes VALUES (3)")
        self.assert_refused(self.east, "is unreachable", "switchover", "--to", self.east.id)
        self.assert_refused(self.east, "its rows cannot be copied", "add", f"{self.east.id}-new")
        self.west.manage("remove", self.east.id, "--force")  # The failover overrules it.
        change = operation_result(self.east.manage("failover", "--allow-data-loss", "--json"))["last_change"]
        self.assertEqual((change["kind"], change["to"]), ("failover", f"east/{self.east.id}"))
        self.assertGreater(change["fork_lsn"], 0)
        run_statements(self.east.connect_globally(), "INSERT INTO app.notes VALUES (4)")

        self.regions.reconnect()
        self.regions.await_primary(self.east)
        eventually(lambda: self.west.notes() == common | {4}, 20, "the old primary to rejoin")
        saved = self.east.members()[self.west.id]["divergent"]
        self.assertGreaterEqual(saved["commits"], 2)
        self.assertIn(f"saved in snapshot {saved['snapshot']}", self.east.manage("show").stdout)
        restored = f"{self.west.id}-lost"
        self.west.ctl("cluster", "restore", restored, "--snapshot", saved["snapshot"])
        self.assertEqual(ClusterApi(self.west).query(restored, "SELECT id FROM app.notes WHERE id IN (2, 3, 4)"), ((2,), (3,)))
        self.west.ctl("cluster", "delete", restored, "--skip-final-snapshot")

    def test_8_a_detached_secondary_is_a_standalone_cluster(self):
        self.east.sql("INSERT INTO app.notes VALUES (5)")
        common = self.east.notes()
        self.west.manage("remove", self.west.id)
        self.assertIn("It has been detached, so they are not counted", self.west.manage("show").stdout)
        self.west.query("INSERT INTO app.notes VALUES (6)")
        self.east.query("INSERT INTO app.notes VALUES (7)")
        self.assertEqual((self.west.notes(), self.east.notes()), (common | {6}, common | {7}))
        self.east.await_states({self.east.id: "writable"})
        self.east.manage("remove", self.east.id)
        self.east.manage("delete")
        eventually(lambda: self.west.api("GET", f"/v1/global_clusters/{GLOBAL_ID}")[0] == 404, 20, "the deletion to reach the other region")
        eventually(lambda: not self.east.replicator_pid() and not self.west.replicator_pid(), 20, "the replicators to stop")
