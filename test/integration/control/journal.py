"""Tests logging to the systemd journal.

The test provides the journal socket itself, in a private mount namespace. It is skipped if it cannot create one.
"""
import contextlib
import pathlib
import socket
import subprocess

from lib.cluster import eventually
from lib.test_case import IntegrationTest, check, enter_mount_namespace

SOCKET = pathlib.Path("/run/systemd/journal/socket")


def fields(entry):
    """Returns the fields of a datagram in the journal's native protocol."""
    found = {}
    while entry:
        line, entry = entry.split(b"\n", 1)
        name, separator, value = line.partition(b"=")
        if not separator:
            size = int.from_bytes(entry[:8], "little")
            value, entry = entry[8:8 + size], entry[8 + size + 1:]
        found[name.decode()] = value.decode()
    return found


class Journal(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        enter_mount_namespace()
        subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/run"], check=True)
        SOCKET.parent.mkdir(parents=True)
        cls.journal = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        cls.journal.bind(str(SOCKET))

    @classmethod
    def tearDownClass(cls):
        cls.journal.close()

    def entry(self, cluster, **expected):
        """Returns the next journal entry that has the given field values."""
        self.journal.settimeout(20 * cluster.slow)
        while True:
            found = fields(self.journal.recv(1 << 20))
            if expected.items() <= found.items():
                return found

    @check
    def test_general_slow_and_audit_logs(self):
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
            logs = cluster.directory / "var/log"
            cursor.execute("SET GLOBAL log_output = 'JOURNAL,TABLE', GLOBAL general_log = ON, GLOBAL slow_query_log = ON,"
                           "SESSION long_query_time = 0")
            cursor.execute("SELECT 'two\nlines'")
            general = self.entry(cluster, SIXFOLD_LOG="general", MESSAGE="Query SELECT 'two\nlines'")
            self.assertEqual((general["SIXFOLD_INSTANCE"], general["SIXFOLD_USER"], general["PRIORITY"]), ("db-1", "admin", "6"))
            slow = self.entry(cluster, SIXFOLD_LOG="slow", MESSAGE="SELECT 'two\nlines'")
            self.assertGreater(float(slow["SIXFOLD_QUERY_TIME"]), 0)
            self.assertEqual(slow["SIXFOLD_ROWS_SENT"], "1")
            cursor.execute("SELECT COUNT(*) FROM mysql.slow_log WHERE sql_text = 'SELECT ''two\nlines'''")
            self.assertEqual(cursor.fetchall(), ((1,),))
            cursor.execute("SET GLOBAL general_log = OFF, GLOBAL slow_query_log = OFF")

            cursor.execute("SET GLOBAL server_audit_output_type = SYSLOG, GLOBAL server_audit_events = 'QUERY_DDL',"
                           "GLOBAL server_audit_logging = ON")
            cursor.execute("CREATE DATABASE audited")
            self.assertIn(",QUERY,,'CREATE DATABASE audited',0", self.entry(cluster, SIXFOLD_LOG="audit")["MESSAGE"])
            self.assertEqual(list(logs.glob("db-1-*.log")), [])
            cursor.execute("SET GLOBAL server_audit_output_type = 'FILE'")
            cursor.execute("DROP DATABASE audited")
            eventually(lambda: "'DROP DATABASE audited'" in (logs / "db-1-audit.log").read_text(), what="the statement in the audit log file")
