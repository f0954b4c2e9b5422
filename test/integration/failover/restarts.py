"""Tests that sessions survive planned restarts and failovers.

A client that is idle or between transactions keeps its connection and its session state. Its next statement runs in
another process.
"""
import contextlib
import itertools
import struct
import threading
import time

import pymysql
from pymysql._auth import scramble_native_password

from lib.cluster import eventually
from lib.test_case import IntegrationTest, check

COM_CHANGE_USER, COM_STMT_PREPARE, COM_STMT_EXECUTE, INTEGER = 0x11, 0x16, 0x17, 8


class Prepared:
    """A prepared statement of the binary protocol with one integer parameter and one integer result."""

    def __init__(self, connection, sql):
        self.connection, self.bound = connection, False
        connection._execute_command(COM_STMT_PREPARE, sql)
        _, self.id, columns, parameters = struct.unpack_from("<BIHH", self.read())
        for count in (parameters, columns):
            for _ in range(count + 1):
                self.read()

    def read(self):
        return self.connection._read_packet().get_all_data()

    def run(self, number):
        """Executes the statement and returns its result. Only the first execution sends the parameter's type."""
        types = b"" if self.bound else struct.pack("<H", INTEGER)
        request = struct.pack("<IBIBB", self.id, 0, 1, 0, not self.bound) + types + struct.pack("<q", number)
        self.connection._execute_command(COM_STMT_EXECUTE, request)
        self.bound = True
        for _ in range(self.read()[0] + 1):
            self.read()
        row = self.read()
        self.read()
        return struct.unpack_from("<q", row, 2)[0]


def change_user(connection, user, password, database="shop"):
    """Sends COM_CHANGE_USER, authenticating with the challenge from the initial handshake."""
    auth_response = scramble_native_password(password.encode(), connection.salt)
    connection._execute_command(COM_CHANGE_USER, user.encode() + b"\0" + bytes([len(auth_response)]) + auth_response + database.encode() +
                                b"\0" + struct.pack("<H", 255) + b"mysql_native_password\0\0")
    connection._read_packet()


class Client:
    """A connection whose session has variables, settings and prepared statements that a migration must preserve."""

    SETTINGS = ("SET NAMES latin1", "SET @n = 41, @t = 'zw\xf6lf', @d = 1.50, @x = NULL, @j = JSON_OBJECT('a', 1), @at = NOW(6)",
                "SET SESSION group_concat_max_len = 4711, sql_mode = 'ANSI_QUOTES', time_zone = '+02:00'",
                "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED", "PREPARE \"named\" FROM 'SELECT ? + 1'",
                "SELECT LAST_INSERT_ID(17)")
    STATE = ("SELECT DATABASE(), CURRENT_USER(), @n, @t, @d, @x, @j, @at, @@group_concat_max_len, @@sql_mode, @@time_zone, "
             "@@transaction_isolation, @@character_set_client, @@collation_connection, @@autocommit, LAST_INSERT_ID()")

    def __init__(self, cluster, endpoint):
        self.connection = cluster.connect(endpoint, database="shop", charset="latin1", timeout_s=30)
        for sql in self.SETTINGS:
            self.query(sql)
        self.prepared = Prepared(self.connection, "SELECT CAST(? AS SIGNED) + 1")
        self.prepared.run(1)
        self.state = self.query(self.STATE)

    def query(self, sql):
        with self.connection.cursor() as cursor:
            cursor.execute(sql)
            return cursor.fetchall()

    def instance(self):
        return self.query("SELECT @@aurora_server_id")[0][0]


class Restarts(IntegrationTest):
    def create_schema(self, cluster):
        cluster.query("CREATE DATABASE shop")
        cluster.query("CREATE TABLE shop.sale (id BIGINT AUTO_INCREMENT PRIMARY KEY, client INT)")

    def assert_session_preserved(self, client):
        self.assertEqual(client.query(client.STATE), client.state)
        self.assertEqual(client.prepared.run(41), 42)
        self.assertEqual(client.query("EXECUTE \"named\" USING @n"), ((42,),))
        self.assertEqual(client.query("SELECT COUNT(*) FROM sale"), ((0,),))

    def assert_closed(self, client):
        with self.assertRaises(pymysql.MySQLError) as error:
            client.query("SELECT 1")
        self.assertIn(error.exception.args[0], (2006, 2013))

    def daemon_logged(self, cluster, text):
        """Returns true if a sixfoldd log contains the text."""
        return any(text in log.read_text() for log in cluster.directory.glob("sixfoldd-*.log"))

    @check
    def test_idle_sessions_survive_the_reboot_of_a_reader(self):
        with self.cluster() as cluster:
            self.create_schema(cluster)
            clients = [Client(cluster, endpoint) for endpoint in ("main-ro", "main-ro", "db-2", "main")]
            before = cluster.pids()["db-2"]
            start = time.monotonic()
            cluster.ctl("instance", "reboot", "db-2", "--drain-timeout", "60")
            self.assertLess(time.monotonic() - start, 30 * cluster.slow)  # Idle sessions do not delay the reboot.
            self.assertNotEqual(cluster.pids()["db-2"], before)
            for client in clients:
                self.assert_session_preserved(client)
            self.assertEqual([client.instance() for client in clients[2:]], ["db-2", "db-1"])

    @check
    def test_idle_sessions_survive_a_planned_failover(self):
        with self.cluster() as cluster:
            self.create_schema(cluster)
            cluster.query("CREATE USER plain@'%' IDENTIFIED WITH mysql_native_password BY 'x'")
            cluster.query("GRANT ALL ON shop.* TO plain@'%'")
            clients = [Client(cluster, endpoint) for endpoint in ("main", "main", "db-1", "main-ro")]
            pooled = cluster.connect(user="plain", password="x")
            cluster.ctl("failover", "--to", "db-3")
            change_user(pooled, "plain", "x")
            with pooled.cursor() as cursor:
                cursor.execute("SELECT DATABASE(), @@aurora_server_id")
                self.assertEqual(cursor.fetchall(), (("shop", "db-3"),))
                change_user(pooled, "plain", "x", database="")
                cursor.execute("SELECT DATABASE()")
                self.assertEqual(cursor.fetchall(), ((None,),))
            for client in clients:
                self.assert_session_preserved(client)
            self.assertEqual([client.instance() for client in clients[:3]], ["db-3", "db-3", "db-1"])
            clients[0].query("INSERT INTO sale (client) VALUES (1)")
            self.assertEqual(clients[1].query("SELECT client FROM sale"), ((1,),))

            def prepared():
                return int(cluster.query("SHOW GLOBAL STATUS LIKE 'Prepared_stmt_count'")[0][1])

            self.assertEqual(prepared(), 4)  # The prepared statements migrated with their sessions.
            for client in clients:
                client.connection.close()
            eventually(lambda: prepared() == 0, 10, "the prepared statements to be released")

    def test_active_sessions_survive_reboots_and_failovers(self):
        """Every statement and transaction succeeds and takes effect exactly once."""
        with self.cluster() as cluster:
            self.create_schema(cluster)
            done, longest, errors, stopping = itertools.count(), [0.0], [], threading.Event()

            def work(number):
                with contextlib.closing(cluster.connect(database="shop", timeout_s=60)) as connection, connection.cursor() as cursor:
                    while not stopping.is_set():
                        start = time.monotonic()
                        if number % 2:
                            cursor.execute("BEGIN")
                            cursor.execute("INSERT INTO sale (client) VALUES (%s)", (number,))
                            cursor.execute("COMMIT")
                        else:
                            cursor.execute("INSERT INTO sale (client) VALUES (%s)", (number,))
                        next(done)
                        longest[0] = max(longest[0], time.monotonic() - start)

            def guarded(number):
                try:
                    work(number)
                except Exception as error:  # The main thread reports it below.
                    errors.append(error)

            threads = [threading.Thread(target=guarded, args=(number,)) for number in range(6)]
            for thread in threads:
                thread.start()
            for arguments in (("failover", "--to", "db-2"), ("instance", "reboot", "db-2"), ("failover",)):
                cluster.ctl(*arguments)
            stopping.set()
            for thread in threads:
                thread.join()
            self.assertEqual(errors, [])
            self.assertEqual(cluster.query("SELECT COUNT(*) FROM shop.sale"), ((next(done),),))
            self.report(f"longest transaction over two failovers and a reboot of the writer: {longest[0] * 1000:.0f} ms")

    def test_a_planned_failover_waits_for_open_transactions(self):
        with self.cluster() as cluster:
            self.create_schema(cluster)
            client, other = Client(cluster, "main"), Client(cluster, "main")
            client.query("BEGIN")
            client.query("INSERT INTO sale (client) VALUES (1)")
            failover = threading.Thread(target=cluster.ctl, args=("failover", "--to", "db-2", "--drain-timeout", "60"))
            failover.start()
            eventually(lambda: self.daemon_logged(cluster, "planned failover from db-1 to db-2"), 20, "the failover")
            other.query("INSERT INTO sale (client) VALUES (2)")  # Other clients are still served.
            client.query("INSERT INTO sale (client) VALUES (3)")
            self.assertEqual(client.instance(), "db-1")
            client.query("COMMIT")
            failover.join()
            self.assertEqual(client.query("SELECT client FROM sale ORDER BY client"), ((1,), (2,), (3,)))
            self.assertEqual([client.instance(), other.instance()], ["db-2", "db-2"])

    def test_a_draining_instance_returns_to_service_under_a_new_sixfoldd(self):
        with self.cluster() as cluster:
            client = cluster.connect("db-2")
            client.begin()
            reboot = threading.Thread(target=cluster.ctl, args=("instance", "reboot", "db-2", "--drain-timeout", "600"), kwargs={"check": False})
            reboot.start()
            eventually(lambda: cluster.targets("main-ro") == ["db-3"], 20, "the reader endpoint to exclude db-2")
            cluster.kill_daemon()
            reboot.join()
            cluster.start()
            self.assertEqual(set(cluster.targets("main-ro")), {"db-2", "db-3"})
            client.ping(reconnect=False)

    def test_sessions_that_cannot_migrate_are_closed_after_the_drain_timeout(self):
        with self.cluster() as cluster:
            self.create_schema(cluster)
            cluster.query("CREATE USER leaver@'%' IDENTIFIED WITH mysql_native_password BY 'x'")
            cluster.query("GRANT ALL ON shop.* TO leaver@'%'")
            idle, working, temporary, locking = (Client(cluster, "main") for _ in range(4))
            dropped_user = cluster.connect(database="shop", user="leaver", password="x")
            encrypted = cluster.connect(ssl={"verify_mode": "none", "check_hostname": False})
            relayed = cluster.connect("relay")
            working.query("BEGIN")
            working.query("INSERT INTO sale (client) VALUES (1)")
            temporary.query("CREATE TEMPORARY TABLE own (id INT)")
            locking.query("SELECT GET_LOCK('mine', 0)")
            cluster.query("DROP USER leaver@'%'")
            cluster.ctl("failover", "--drain-timeout", "1")
            self.assert_session_preserved(idle)  # This also checks that the uncommitted row is absent.
            for client in (working, temporary, locking):
                self.assert_closed(client)
            for connection in (dropped_user, encrypted, relayed):
                with self.assertRaises(pymysql.MySQLError):
                    connection.cursor().execute("SELECT 1")

    def test_sessions_survive_the_restart_of_the_only_instance(self):
        with self.cluster(change=lambda c: c.update(
                instances=c["instances"][:1], endpoints=[{"name": "main", "type": "cluster", "listen": "127.0.0.1:0"}])) as cluster:
            self.create_schema(cluster)
            client = Client(cluster, "main")
            identity = client.query("SELECT CONNECTION_ID()")
            cluster.ctl("instance", "reboot", "db-1")
            self.assert_session_preserved(client)
            self.assertEqual(client.query("SELECT CONNECTION_ID()"), identity)


if __name__ == "__main__":
    import unittest
    unittest.main()
