"""Tests that a session that is relayed to another host may pause like a local one, and ends when that host is lost."""
import tempfile
import time
import unittest

import pymysql

from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

PAUSE_S = 12  # It exceeds the time after which a host that does not respond is given up.
ROWS, ROW_BYTES = 128, 1 << 19  # Together they exceed the buffers of all sockets.


@slow
@unittest.skipIf(three_hosts_skip_reason(), three_hosts_skip_reason())
class RelayedSessions(IntegrationTest):
    def setUp(self):
        self.cluster = self.enterContext(ThreeHosts(self.build))
        self.writer = self.cluster.host_of(self.cluster.hosts["host-a"].writer())
        self.relay = self.cluster.others(self.writer)[0]
        self.cluster.query("CREATE DATABASE d")
        self.cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY)")

    def test_either_side_may_stop_reading(self):
        self.cluster.query("SET GLOBAL local_infile = ON")
        with self.cluster.connect(self.relay, timeout_s=120, local_infile=True) as connection, tempfile.NamedTemporaryFile("w") as file:
            cursor = connection.cursor(pymysql.cursors.SSCursor)
            file.writelines(f"{number}\t{'x' * ROW_BYTES}\n" for number in range(ROWS))
            file.flush()
            cursor.execute(f"LOAD DATA LOCAL INFILE '{file.name}' INTO TABLE d.t (@id, @rest) SET id = @id + SLEEP(IF(@id = 0, {PAUSE_S}, 0))")
            cursor.execute(f"SELECT REPEAT('x', {ROW_BYTES}) FROM d.t")
            time.sleep(PAUSE_S)
            self.assertEqual([len(text) for (text,) in cursor], [ROW_BYTES] * ROWS)

    def test_the_locks_of_a_lost_hosts_sessions_are_released(self):
        idle, busy = (self.cluster.connect(self.relay).cursor() for _ in range(2))
        for number, cursor in enumerate((idle, busy)):
            cursor.execute("BEGIN")
            cursor.execute(f"INSERT INTO d.t VALUES ({number})")
        self.writer.drop_packets_to(self.relay)
        busy.connection._execute_command(pymysql.constants.COMMAND.COM_PING, "")  # Its reply is never acknowledged.
        self.relay.cut_off()
        self.cluster.query("INSERT INTO d.t VALUES (0), (1)", self.writer, timeout_s=60)
        self.assertEqual(self.cluster.query("SELECT COUNT(*) FROM d.t", self.writer), ((2,),))
        for host in (self.writer, self.relay):
            host.heal()
        self.cluster.wait()
