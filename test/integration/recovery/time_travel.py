"""Tests AS OF TIMESTAMP on a real cluster: across checkpoints, restarts and failovers, and at the edge of the window."""
import contextlib
import random
import struct

import pymysql
from pymysql.constants import COMMAND, FIELD_TYPE

from lib.cluster import eventually
from lib.copies import all_copies_equal
from lib.test_case import IntegrationTest

SETTINGS = {"backtrack_window_s": 3600, "checkpoint_interval_ms": 100}
ER_FEATURE_DISABLED, ER_DATA_OUT_OF_RANGE = 1289, 1690


def run(connection, sql, arguments=None):
    with connection.cursor() as cursor:
        cursor.execute(sql, arguments)
        return cursor.fetchall()


def now(connection):
    return run(connection, "SELECT NOW(6)")[0][0]


def earliest_time(cluster):
    return cluster.query("SHOW GLOBAL STATUS LIKE 'Sixfold_earliest_as_of_time'")[0][1]


def wait_for_checkpoints(cluster):
    """Waits until all six copies have checkpointed every commit made so far, which comparing them requires."""
    eventually(lambda: all_copies_equal(cluster), 60, "six checkpointed copies")


def create_table(cluster, rows):
    eventually(lambda: earliest_time(cluster), 30, "the backtrack window")
    cluster.query("CREATE DATABASE d")
    cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY, k INT, KEY (k))")
    cluster.query("INSERT INTO d.t VALUES " + ",".join(f"({n}, {n})" for n in range(rows)))


class TimeTravel(IntegrationTest):
    def change_rows(self, cluster, history, generator):
        """Makes random changes, and appends the time and the rows of the table after each one to `history`."""
        with contextlib.closing(cluster.connect()) as connection:
            for _ in range(8):
                key, value = generator.randrange(40), generator.randrange(1000)
                run(connection, generator.choice([f"REPLACE INTO d.t VALUES ({key}, {value}), ({key + 3}, {value})",
                                                  f"UPDATE d.t SET k = k + {value} WHERE id % 5 = {key % 5}",
                                                  f"DELETE FROM d.t WHERE id BETWEEN {key} AND {key + 2}"]))
                history.append((now(connection), run(connection, "SELECT * FROM d.t ORDER BY id")))

    def check_history(self, cluster, history):
        """Checks every recorded time on every instance, through both indexes and in both directions."""
        lsn = int(cluster.query("SHOW GLOBAL STATUS LIKE 'Sixfold_durable_lsn'")[0][1])
        for instance in ("db-1", "db-2", "db-3"):
            with contextlib.closing(cluster.connect(instance)) as connection:
                eventually(lambda: int(run(connection, "SHOW GLOBAL STATUS LIKE 'Sixfold_applied_lsn'")[0][1]) >= lsn)
                for moment, rows in history:
                    found = run(connection, "SELECT * FROM d.t AS OF TIMESTAMP %s ORDER BY id", [moment])
                    self.assertEqual(found, rows, f"{instance} as of {moment}")
                    found = run(connection, "SELECT * FROM d.t AS OF TIMESTAMP %s FORCE INDEX (k) ORDER BY k DESC, id DESC", [moment])
                    self.assertEqual(list(found), sorted(rows, key=lambda row: row[::-1], reverse=True), f"{instance} as of {moment}")

    def test_the_past_survives_checkpoints_a_failover_and_a_restart(self):
        history, generator = [], random.Random(1)
        with self.cluster(settings=SETTINGS) as cluster:
            create_table(cluster, 40)
            self.change_rows(cluster, history, generator)
            self.check_history(cluster, history)
            wait_for_checkpoints(cluster)

            old = cluster.writer()
            cluster.allow_error(f"{old}.*(signal|killed)")
            cluster.kill(old)
            eventually(lambda: cluster.writer() not in (None, old), 30, "another writer")
            cluster.wait()
            self.change_rows(cluster, history, generator)
            cluster.query("ALTER TABLE d.t FORCE")  # Moves the rows to a new table ID.
            self.change_rows(cluster, history, generator)
            cluster.query("DROP DATABASE d")
            wait_for_checkpoints(cluster)
            self.check_history(cluster, history)

            cluster.stop()
            cluster.start()
            self.check_history(cluster, history)
            moment, rows = history[-1]
            cluster.query("CREATE DATABASE d")
            cluster.query(f"CREATE TABLE d.t SELECT * FROM d.t AS OF TIMESTAMP '{moment}'")
            self.assertEqual(cluster.query("SELECT * FROM d.t ORDER BY id"), rows)

    def test_a_long_scan_renews_its_view(self):
        with self.cluster(settings=SETTINGS) as cluster, contextlib.closing(cluster.connect()) as connection:
            create_table(cluster, 5000)
            moment = now(connection)
            cluster.query("DELETE FROM d.t WHERE id % 3 > 0")
            # Checkpoints move the rows from the recent layer to the base stores during the scan.
            found = run(connection, "SELECT id FROM d.t AS OF TIMESTAMP %s WHERE IF(id %% 500, 0, SLEEP(0.2)) = 0", [moment])
            self.assertEqual(sorted(found), [(n,) for n in range(5000)])

    def test_a_parameter_of_the_binary_protocol(self):
        with self.cluster(settings=SETTINGS) as cluster, contextlib.closing(cluster.connect()) as connection:
            create_table(cluster, 3)
            moment = now(connection)
            cluster.query("TRUNCATE d.t")
            connection._execute_command(COMMAND.COM_STMT_PREPARE, "INSERT INTO d.t SELECT * FROM d.t AS OF TIMESTAMP ?")
            statement_id, columns, parameters = struct.unpack_from("<IHH", connection._read_packet().get_all_data(), 1)
            self.assertEqual((columns, parameters), (0, 1))
            connection._read_packet(), connection._read_packet()  # Skip the parameter definition and EOF.
            value = struct.pack("<BHBBBBBI", 11, *moment.timetuple()[:6], moment.microsecond)
            connection._execute_command(COMMAND.COM_STMT_EXECUTE, struct.pack("<IBIBBH", statement_id, 0, 1, 0, 1, FIELD_TYPE.DATETIME) + value)
            connection._read_packet()
            self.assertEqual(cluster.query("SELECT id FROM d.t ORDER BY id"), ((0,), (1,), (2,)))

    def test_a_time_leaves_the_window(self):
        with self.cluster(settings={**SETTINGS, "backtrack_window_s": 3}) as cluster, contextlib.closing(cluster.connect()) as connection:
            create_table(cluster, 5000)
            moment = now(connection)
            # The statement reads its first rows, and then waits for a lock until the time has left the window.
            run(connection, "SELECT GET_LOCK('pause', 0)")
            with contextlib.closing(cluster.connect(timeout_s=60)) as scanning:
                scanning._execute_command(COMMAND.COM_QUERY, f"SELECT COUNT(*) FROM d.t AS OF TIMESTAMP '{moment}' WHERE k + GET_LOCK('pause', 60) > 0")
                eventually(lambda: any(row[6] == "User lock" for row in cluster.query("SHOW PROCESSLIST")), 10, "the lock wait")
                cluster.query("DELETE FROM d.t")
                deleted = now(connection)
                cluster.query("INSERT INTO d.t VALUES (1, 1)")  # The window floor never passes the last commit.
                eventually(lambda: earliest_time(cluster) > str(deleted), 40, "a later window floor")
                wait_for_checkpoints(cluster)
                run(connection, "DO RELEASE_LOCK('pause')")
                with self.assertRaisesRegex(pymysql.MySQLError, f"{ER_DATA_OUT_OF_RANGE}.*earliest time"):
                    scanning._read_query_result()
            before = earliest_time(cluster)
            with self.assertRaises(pymysql.MySQLError) as refused:
                run(connection, "SELECT * FROM d.t AS OF TIMESTAMP %s", [moment])
            code, message = refused.exception.args
            self.assertEqual(code, ER_DATA_OUT_OF_RANGE)
            self.assertTrue(before <= message.split("'")[3] <= earliest_time(cluster), message)

    def test_a_cluster_without_a_window_names_the_setting(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT)")
            self.assertEqual(earliest_time(cluster), "")
            with self.assertRaisesRegex(pymysql.MySQLError, f"{ER_FEATURE_DISABLED}.*backtrack_window_s"):
                cluster.query("SELECT * FROM d.t AS OF TIMESTAMP NOW(6)")
