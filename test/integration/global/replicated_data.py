"""Tests what SQL sees in a secondary cluster: after seeding, after an outage, in a clone and after a promotion."""
import contextlib
import datetime
import json
import re
import shutil
import socket
import subprocess

import pymysql

from lib.cluster import eventually
from lib.regions import NoteWriters, Regions
from lib.runtime_clusters import address_of, query_at
from lib.test_case import IntegrationTest, slow

ADD_DOCUMENT = "INSERT INTO app.documents (body) VALUES (REPEAT(UUID(), 3000))"  # The value is stored out of row.
DOCUMENTS = "SELECT id, MD5(body) FROM app.documents ORDER BY id"
SMALL_LOG = {"segment_bytes": 1 << 20, "keep_log_bytes": 1 << 20, "retain_log_bytes": 0, "checkpoint_bytes": 2 << 20}


def control_call(path, **request):
    with contextlib.closing(socket.socket(socket.AF_UNIX)) as connection:
        connection.settimeout(30)
        connection.connect(str(path))
        connection.sendall(json.dumps(request).encode() + b"\n")
        return json.loads(connection.makefile().readline())


class ReplicatedData(IntegrationTest):
    """The tests share the regions, and run in the order of their names. The slow one must also work without the others."""

    @classmethod
    def setUpClass(cls):
        cls.regions = cls.enterClassContext(Regions(cls.build, settings={**SMALL_LOG, "backtrack_window_s": 600}))
        cls.east, cls.west = cls.regions.all
        cls.regions.form_global_cluster()
        cls.east.sql("CREATE TABLE app.documents (id INT AUTO_INCREMENT PRIMARY KEY, body LONGTEXT)", ADD_DOCUMENT)

    def await_equal(self, query):
        eventually(lambda: self.west.sql(query) == self.east.sql(query), 60, f"equal results of {query}")

    def test_1_definitions_accounts_and_large_transactions_arrive(self):
        self.await_equal(DOCUMENTS)
        self.east.sql("ALTER TABLE app.documents ADD title VARCHAR(20) DEFAULT 'none', ADD KEY (title)",
                      "CREATE USER guest IDENTIFIED BY 'word'", "GRANT SELECT ON app.* TO guest",
                      "BEGIN", *[ADD_DOCUMENT] * 15, "COMMIT")
        self.await_equal("SELECT id, title, MD5(body) FROM app.documents FORCE INDEX (title) ORDER BY id")
        guest = query_at(("127.0.0.1", self.west.port("main-ro")), "SELECT COUNT(*), @@innodb_read_only FROM app.documents", user="guest", password="word")
        self.assertEqual(guest, ((16, 1),))

    def test_2_instances_refuse_promotions_and_backtracks(self):
        self.west.allow_error("promotion failed")
        self.assertIn("is a secondary", control_call(self.west.run / "db-1.control.sock", cmd="promote")["error"])
        self.assertRaises(pymysql.MySQLError, self.west.sql, ADD_DOCUMENT)
        self.assertIn("global database", control_call(self.east.run / "db-1.control.sock", cmd="backtrack", id="undo", target_us=1)["error"])

    @slow
    def test_3_a_secondary_is_seeded_again_when_the_log_is_gone(self):
        self.east.sql(*[ADD_DOCUMENT] * 5, "ALTER TABLE app.documents ADD revision CHAR(8), ADD KEY (revision)")
        self.await_equal(DOCUMENTS)
        self.regions.isolate(self.west)
        # While the connection exists, the compressed log would wait in its buffers.
        eventually(lambda: not any(secondary["connected"] for secondary in
                                   control_call(self.east.run / "replicator.sock", cmd="status")["secondaries"]), 60, "the end of the stream")
        self.east.sql("DELETE FROM app.documents WHERE id > 3")

        def reseeded():
            return any("seeded again" in log.read_text(errors="replace") for log in self.west.logs())

        def is_log_gone():
            """Writes more log, and requests checkpoints, which finish in the background."""
            self.east.sql(*["UPDATE app.documents SET revision = LEFT(UUID(), 8) WHERE id = 1"] * 400)
            daemons = list(self.east.run.glob("storage-*.control.sock"))
            for daemon in daemons:
                control_call(daemon, cmd="checkpoint")
            needed = control_call(self.west.run / "replicator.sock", cmd="status")["position"]["lsn"]
            return all(copy["log_start_lsn"] > needed for daemon in daemons for copy in control_call(daemon, cmd="status")["copies"])
        eventually(is_log_gone, 120, "the primary to recycle the log that the secondary needs")
        with NoteWriters(self.east.connect_directly):
            self.regions.reconnect()
            eventually(reseeded, 60, "the seeding to begin")
            self.regions.await_primary(self.east)
        self.await_equal(DOCUMENTS)
        self.await_equal("SELECT id FROM app.notes ORDER BY id")

    def test_4_a_clone_of_the_secondary_is_writable_and_keeps_its_values(self):
        before, clone = self.west.sql(DOCUMENTS), f"{self.west.id}-clone"
        self.west.ctl("cluster", "clone", clone, timeout_s=180)
        after = query_at(address_of(self.west, clone), *[ADD_DOCUMENT] * 20, DOCUMENTS)
        self.assertEqual((after[:-20], self.west.sql(DOCUMENTS)), (before, before))
        self.west.ctl("cluster", "delete", clone, "--skip-final-snapshot", timeout_s=180)

    def test_5_a_promoted_secondary_reuses_no_ids(self):
        self.east.sql(ADD_DOCUMENT)
        before = self.east.sql(DOCUMENTS)
        self.west.manage("switchover", "--to", self.west.id)
        after = self.west.sql(*[ADD_DOCUMENT] * 20, "CREATE TABLE app.later (id INT PRIMARY KEY)", DOCUMENTS)
        self.assertEqual(after[:-20], before)
        self.assertEqual(self.west.sql("CHECK TABLE app.documents")[-1][3], "OK")
        self.await_equal(DOCUMENTS)
        self.await_equal("SELECT COUNT(*) FROM app.later")


@slow
class LostHistory(IntegrationTest):
    def test_a_secondary_notices_that_its_primary_was_rolled_back(self):
        with Regions(self.build) as regions:
            east, west = regions.all
            regions.form_global_cluster()

            def restart_east(change):
                east.stop()
                for name in ("az-a", "az-b", "az-c", "var"):
                    change(east.directory / name, east.directory / f"saved-{name}")
                east.start()

            def roll_back(current, saved):
                shutil.rmtree(current)
                saved.rename(current)
            restart_east(lambda current, saved: subprocess.run(["cp", "-a", current, saved], check=True))
            east.sql(*[f"INSERT INTO app.notes VALUES ({note})" for note in range(1, 200)])
            eventually(lambda: len(west.notes()) == 200, 60, "the rows in the secondary")
            restart_east(roll_back)
            east.sql("INSERT INTO app.notes VALUES (500)")
            eventually(lambda: west.notes() == {0, 500}, 120, "the secondary to be seeded again")

    def test_a_time_during_seeding_cannot_be_restored(self):
        with Regions(self.build, delay_ms=100) as regions:  # The delay makes the seeding last for a while.
            west = regions.all[1]
            regions.form_global_cluster()
            logs = "".join(log.read_text(errors="replace") for log in west.logs())
            began, ended = (datetime.datetime.fromisoformat(re.search(rf"^(\S+) .*{text}", logs, re.M)[1])
                            for text in ("becoming a secondary", "seeding has copied"))
            during = f"{began + (ended - began) / 2:%Y-%m-%dT%H:%M:%S.%fZ}"
            west.allow_error("was copying the rows")

            def refused():
                done = west.ctl("cluster", "restore", f"{west.id}-old", "--time", during, check=False)
                assert "was copying the rows" in done.stderr, done.stdout + done.stderr
                return True
            eventually(refused, 40, "the refusal")
