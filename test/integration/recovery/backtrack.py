"""Tests `sixfoldctl backtrack`: what it restores, what it refuses, and how it survives crashes and cancellation."""
import contextlib
import json
import os
import signal
import threading
from time import sleep

import pymysql

from lib.backups import FREQUENT_UPLOADS, one_instance, wait_until_backed_up
from lib.cluster import eventually
from lib.runtime_clusters import address_of, query_at
from lib.test_case import IntegrationTest, check
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

WINDOW = {"backtrack_window_s": 3600}
MANY_ROWS = 1 << 16  # A backtrack of this many rows takes several commits.


def run_all(cluster, *statements):
    with contextlib.closing(cluster.connect(timeout_s=60)) as connection, connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)


def now(cluster):
    return cluster.query("SELECT UTC_TIMESTAMP(6)")[0][0].isoformat() + "Z"


def contents(cluster, **where):
    """Returns the definitions and the rows of all user tables, and the names of the accounts."""
    with contextlib.closing(cluster.connect(timeout_s=30, **where)) as connection, connection.cursor() as cursor:
        def rows(statement):
            cursor.execute(statement)
            return sorted(cursor.fetchall(), key=repr)
        tables = rows("SELECT table_schema, table_name FROM information_schema.tables WHERE table_schema LIKE 'shop%'")
        found = {table: (rows("SHOW CREATE TABLE {}.{}".format(*table)), rows("SELECT * FROM {}.{}".format(*table)))
                 for table in tables}
        return found, rows("SELECT user FROM mysql.user")


def backtrack(target, time):
    """Backtracks through a cluster or one of its hosts, and returns the result of the operation."""
    return json.loads(target.ctl("backtrack", "start", "--to", time, "--yes", "--json").stdout)["result"]


def backtrack_status(target):
    return json.loads(target.ctl("backtrack", "list", "--json").stdout)["backtrack"]


def create_many_rows(cluster):
    """Fills shop.big, changes all of its rows, and returns the time between the two steps."""
    run_all(cluster, "CREATE DATABASE shop", "CREATE TABLE shop.big (id INT PRIMARY KEY, n INT)", "INSERT INTO shop.big VALUES (0, 1)",
            *(f"INSERT INTO shop.big SELECT id + {1 << bit}, n FROM shop.big" for bit in range(MANY_ROWS.bit_length() - 1)))
    time = now(cluster)
    run_all(cluster, "UPDATE shop.big SET n = 2")
    return time


class SumWatcher(threading.Thread):
    """Reads the sum of shop.big through an endpoint for as long as the `with` block lasts."""

    def __init__(self, cluster, endpoint):
        super().__init__()
        self.cluster, self.port, self.sums, self.stopping = cluster, cluster.port(endpoint), set(), threading.Event()

    def __enter__(self):
        self.start()
        eventually(lambda: self.sums, 60, "the first sum")
        return self

    def __exit__(self, *error):
        self.stopping.set()
        self.join()

    def run(self):
        while not self.stopping.wait(0.05):
            with contextlib.suppress(pymysql.Error):
                self.sums.add(int(self.cluster.query("SELECT SUM(n) FROM shop.big", port=self.port, timeout_s=5)[0][0]))


class Backtrack(IntegrationTest):
    @check
    def test_goes_back_and_forward_across_dml_ddl_and_accounts(self):
        with self.cluster(settings=WINDOW) as cluster:
            run_all(cluster, "CREATE DATABASE shop", "CREATE DATABASE shop2",
                    "CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, item TEXT, n INT, KEY by_n (n))",
                    "INSERT INTO shop.orders (item, n) VALUES ('a', 1), (REPEAT('b', 60000), 2), ('c', 3)",
                    "CREATE TABLE shop.no_key (n INT)", "INSERT INTO shop.no_key VALUES (1), (2)",
                    "CREATE TABLE shop.parts (n INT PRIMARY KEY) PARTITION BY HASH (n) PARTITIONS 2",
                    "INSERT INTO shop.parts VALUES (1), (2), (3)",
                    "CREATE TABLE shop2.t (n INT PRIMARY KEY)", "INSERT INTO shop2.t VALUES (7)",
                    "CREATE USER clerk IDENTIFIED BY 'pw'", "GRANT SELECT ON shop.* TO clerk")
            points = [(now(cluster), contents(cluster))]
            for step in (["UPDATE shop.orders SET n = n + 10", "DELETE FROM shop.orders WHERE id = 2",
                          "INSERT INTO shop.orders (item, n) VALUES ('d', 4)", "ALTER TABLE shop.parts TRUNCATE PARTITION p0"],
                         ["ALTER TABLE shop.orders DROP INDEX by_n, ADD INDEX by_item (item(4))", "TRUNCATE TABLE shop.no_key",
                          "CREATE TABLE shop.later (n INT PRIMARY KEY) SELECT 5 AS n", "ALTER TABLE shop.orders MODIFY n BIGINT"],
                         ["DROP TABLE shop.orders", "DROP DATABASE shop2", "DROP USER clerk", "CREATE USER intruder"]):
                run_all(cluster, *step)
                points.append((now(cluster), contents(cluster)))
            cluster.ctl("failover", "--to", "db-2")
            cluster.ctl("copy", "verify")  # The window is now read from the base stores.
            old_sessions = [cluster.connect(endpoint) for endpoint in ("main", "db-3")]

            results = []
            for index in (0, 2, 1, 3, 0):
                results.append(backtrack(cluster, points[index][0]))
                for endpoint in ("main", "db-1", "db-3"):
                    self.assertEqual(contents(cluster, endpoint=endpoint), points[index][1], f"point {index} on {endpoint}")
            for session in old_sessions:
                self.assertRaises(pymysql.OperationalError, session.ping, reconnect=False)
            self.assertEqual(cluster.writer(), "db-2")
            self.assertEqual(cluster.query("SELECT id FROM shop.orders FORCE INDEX (by_n) WHERE n = 3"), ((3,),))
            cluster.connect("main-ro", user="clerk", password="pw", database="shop").close()
            self.assertRaises(pymysql.OperationalError, cluster.connect, user="intruder", password="")

            # The counters of the tables have gone back with their rows, but no table gets the id of another.
            run_all(cluster, "INSERT INTO shop.orders (item) VALUES ('e')", "INSERT INTO shop.no_key VALUES (3)",
                    *(f"CREATE TABLE shop.new{n} (n INT PRIMARY KEY)" for n in range(6)))
            self.assertEqual(cluster.query("SELECT MAX(id), (SELECT SUM(n) FROM shop.no_key) FROM shop.orders"), ((4, 6),))
            for n in range(6):
                self.assertEqual(cluster.query(f"SELECT * FROM shop.new{n}"), ())
            self.assertEqual(backtrack_status(cluster)["history"], results)
            backtrack(cluster, results[-1]["undo_time"])
            self.assertEqual(contents(cluster), points[3][1])
            cluster.ctl("copy", "verify")

    def test_the_undo_time_includes_every_commit_acknowledged_under_load(self):
        with self.cluster(settings=WINDOW) as cluster:
            run_all(cluster, "CREATE DATABASE shop", "CREATE TABLE shop.t (client INT, n INT, PRIMARY KEY (client, n))")
            time, acknowledged = now(cluster), [0] * 3

            def insert_until_disconnected(client):
                with contextlib.suppress(pymysql.Error), cluster.connect() as connection, connection.cursor() as cursor:
                    while True:
                        cursor.execute(f"INSERT INTO shop.t VALUES ({client}, {acknowledged[client]})")
                        acknowledged[client] += 1
            clients = [threading.Thread(target=insert_until_disconnected, args=(n,)) for n in range(len(acknowledged))]
            for client in clients:
                client.start()
            eventually(lambda: min(acknowledged) > 20, what="the load")
            result = backtrack(cluster, time)
            for client in clients:
                client.join()
            self.assertEqual(cluster.query("SELECT COUNT(*) FROM shop.t"), ((0,),))
            backtrack(cluster, result["undo_time"])
            counts = dict(cluster.query("SELECT client, COUNT(*) FROM shop.t GROUP BY client"))
            for client, count in enumerate(acknowledged):
                self.assertIn(counts[client], (count, count + 1))

    def test_prepared_transactions_and_persisted_variables_return(self):
        with self.cluster(settings=WINDOW) as cluster:
            run_all(cluster, "CREATE DATABASE shop", "CREATE TABLE shop.t (n INT PRIMARY KEY)",
                    "XA START 'x'", "INSERT INTO shop.t VALUES (1)", "XA END 'x'", "XA PREPARE 'x'")
            time = now(cluster)
            run_all(cluster, "XA ROLLBACK 'x'", "SET PERSIST wait_timeout = 77")
            backtrack(cluster, time)
            self.assertEqual(cluster.query("SELECT @@GLOBAL.wait_timeout"), ((28800,),))
            self.assertEqual([row[-1] for row in cluster.query("XA RECOVER")], ["x"])
            run_all(cluster, "XA COMMIT 'x'")
            self.assertEqual(cluster.query("SELECT n FROM shop.t"), ((1,),))

    def test_refuses_bad_requests_and_follows_the_setting(self):
        with self.cluster(settings=WINDOW) as cluster:
            run_all(cluster, "CREATE DATABASE shop", "CREATE TABLE shop.t SELECT 1 AS n")
            time, session = now(cluster), cluster.connect()
            earliest = eventually(lambda: cluster.status()["backtrack"]["earliest_time"], what="the window in the status")
            self.assertIn("earliest time " + earliest, cluster.ctl("status").stdout)
            self.assertIn("sixfold_backtrack_earliest_time_seconds{", cluster.api_text("GET", "/metrics")[1])
            for arguments, message in ((["2001-01-01 00:00:00", "--yes"],
                                        f"before the backtrack window, so it requires `{cluster.hint('cluster restore')}`. The earliest time is {earliest}"),
                                       (["2201-01-01 00:00:00", "--yes"], f"in the future. The earliest time is {earliest}"),
                                       (["yesterday", "--yes"], "yesterday"), ([time], "Add --yes")):
                done = cluster.ctl("backtrack", "start", "--to", *arguments, check=False)
                self.assertEqual(done.returncode, 1)
                self.assertIn(message, done.stderr)
            for body in ({}, {"to": 5}):
                self.assertEqual(cluster.api("POST", "/v1/backtracks", body)[0], 400)
            session.ping(reconnect=False)
            self.assertEqual(backtrack_status(cluster)["history"], [])

            cluster.rewrite(lambda config: config["settings"].update(backtrack_window_s=7200))
            cluster.ctl("apply")
            self.assertEqual(backtrack_status(cluster)["window_s"], 3600)  # The writer has not been rebooted.

            cluster.stop()
            cluster.rewrite(lambda config: config["settings"].update(backtrack_window_s=0))
            cluster.ctl("apply", "--at-next-start")
            cluster.start()
            eventually(lambda: "earliest_time" not in backtrack_status(cluster), what="the end of the window")
            self.assertIn("backtrack window: disabled", cluster.ctl("status").stdout)
            self.assertIn("has no backtrack window", cluster.ctl("backtrack", "start", "--to", time, "--yes", check=False).stderr)

    def test_the_window_is_shortened_to_its_size_limit(self):
        with self.cluster(settings={"backtrack_window_s": 60, "backtrack_bytes_max": 1 << 20, "checkpoint_interval_ms": 200}) as cluster:
            run_all(cluster, "CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY, v BLOB)", "INSERT INTO shop.t VALUES (1, '')")
            time = now(cluster)

            def shortened():
                run_all(cluster, *["UPDATE shop.t SET v = RANDOM_BYTES(1000)"] * 200)
                return backtrack_status(cluster)["shortened"] and cluster.ctl("backtrack", "start", "--to", time, check=False).stderr
            eventually(lambda: "before the backtrack window" in shortened(), 45, "a shorter window")
            eventually(lambda: "SHORTENED" in cluster.ctl("status").stdout, what="the warning in the status")

    def test_the_size_limit_keeps_the_state_that_undoes_a_backtrack(self):
        with self.cluster(settings={**WINDOW, "backtrack_bytes_max": 1 << 20, "checkpoint_interval_ms": 200}) as cluster:
            run_all(cluster, "CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY, v BLOB)", "INSERT INTO shop.t VALUES (0, '')")
            time = now(cluster)
            run_all(cluster, "INSERT INTO shop.t VALUES " + ", ".join(f"({n}, RANDOM_BYTES(1000))" for n in range(1, 4000)))
            cluster.ctl("backtrack", "start", "--to", time, "--yes")

            def shortened():
                run_all(cluster, "UPDATE shop.t SET v = RANDOM_BYTES(10)")
                return backtrack_status(cluster)["shortened"]
            eventually(shortened, 45, "a shorter window")
            self.assertNotIn("expired", cluster.ctl("backtrack", "list").stdout)
            cluster.ctl("backtrack", "start", "--to", backtrack_status(cluster)["history"][0]["undo_time"], "--yes")
            self.assertEqual(cluster.query("SELECT COUNT(*) FROM shop.t")[0][0], 4000)

    def stall_backtrack(self, cluster, time):
        """Starts a backtrack, and pauses two storage daemons during it. Returns the operation and their PIDs."""
        pids = cluster.pids()
        paused = [pids[az] for az in ("az-a", "az-b", "az-c") if az != cluster.instance(cluster.writer())["az"]]
        operation = cluster.api("POST", "/v1/backtracks", {"to": time})[1]["operation"]["id"]
        eventually(lambda: cluster.api("GET", "/v1/backtracks")[1]["backtrack"]["running"]["keys"] > 0, 60, "the first rewound keys")
        for pid in paused:
            os.kill(pid, signal.SIGSTOP)
        self.assertIn("running", backtrack_status(cluster))
        return operation, paused

    def test_survives_crashes_and_can_be_cancelled(self):
        with self.cluster(settings={**WINDOW, "hang_after_ms": 10000}) as cluster:
            time = create_many_rows(cluster)
            with SumWatcher(cluster, "main-ro") as watcher:
                operation, paused = self.stall_backtrack(cluster, time)
                self.assertIn("in progress", cluster.ctl("backtrack", "start", "--to", time, "--yes", check=False).stderr)
                eventually(lambda: "a backtrack is in progress" in cluster.ctl("status").stdout, what="the reason in the health")
                eventually(lambda: "is waiting to restart after a backtrack" in cluster.ctl("status").stdout, what="the reader in the health")
                cluster.ctl("operation", "cancel", operation, "--no-wait")
                for pid in paused:
                    os.kill(pid, signal.SIGCONT)
                self.assertIn("cancelled", cluster.ctl("operation", "wait", operation, check=False).stderr)
                self.assertEqual(cluster.query("SELECT SUM(n) FROM shop.big", timeout_s=60), ((2 * MANY_ROWS,),))
                cluster.wait()

                writer = cluster.pids()[cluster.writer()]
                operation, paused = self.stall_backtrack(cluster, time)
                cluster.kill_daemon()
                for pid in (writer, *paused):
                    os.kill(pid, signal.SIGKILL)
                cluster.start_daemon()
                cluster.wait(90)
                cluster.ctl("operation", "wait", operation)
                self.assertEqual(cluster.query("SELECT SUM(n) FROM shop.big", timeout_s=60), ((MANY_ROWS,),))
            self.assertLessEqual(watcher.sums, {MANY_ROWS, 2 * MANY_ROWS})
            self.assertEqual([entry["state"] for entry in backtrack_status(cluster)["history"]], ["cancelled", "succeeded"])

    def test_the_backup_offers_no_state_from_within_a_backtrack(self):
        with self.cluster(settings={**WINDOW, **FREQUENT_UPLOADS, "hang_after_ms": 60000}, change=one_instance) as cluster:
            def restored_sum(name, *options):
                output = cluster.ctl("cluster", "restore", f"{cluster.id}-{name}", *options).stdout
                return query_at(address_of(cluster, f"{cluster.id}-{name}"), "SELECT SUM(n) FROM shop.big")[0][0], output

            time = create_many_rows(cluster)
            writer = cluster.pids()[cluster.writer()]
            operation, paused = self.stall_backtrack(cluster, time)
            os.kill(writer, signal.SIGSTOP)
            for pid in paused:
                os.kill(pid, signal.SIGCONT)
            snapshot = cluster.ctl("snapshot", "create", "waiting", "--no-wait").stdout.strip()

            def snapshot_waits():
                # The backup reads a batch only after the writer has run long enough to declare it durable. The writer never runs
                # together with a quorum, because it would finish the backtrack if this process were delayed.
                for pid in paused:
                    os.kill(pid, signal.SIGSTOP)
                os.kill(writer, signal.SIGCONT)
                sleep(0.1)
                os.kill(writer, signal.SIGSTOP)
                for pid in paused:
                    os.kill(pid, signal.SIGCONT)
                return eventually(lambda: "waiting for the backtrack" in cluster.ctl("operation", "show", snapshot).stdout, 3)

            eventually(snapshot_waits, 60, "the snapshot to wait")
            total, output = restored_sum("latest", "--latest")
            self.assertEqual(total, 2 * MANY_ROWS)
            self.assertIn("because a backtrack was in progress", output)

            os.kill(writer, signal.SIGCONT)
            for each in (operation, snapshot):
                cluster.ctl("operation", "wait", each)
            self.assertEqual(restored_sum("snapshot", "--snapshot", "waiting")[0], MANY_ROWS)
            self.assertEqual(len(wait_until_backed_up(cluster)["intervals"]), 2)

    def test_three_hosts_with_a_reader_that_misses_the_backtrack(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        with ThreeHosts(self.build, settings=WINDOW) as cluster:
            run_all(cluster, "CREATE DATABASE shop", "CREATE TABLE shop.t (n INT PRIMARY KEY)", "INSERT INTO shop.t VALUES (1)")
            time, expected = now(cluster), contents(cluster)
            run_all(cluster, "DROP TABLE shop.t", "CREATE USER intruder")
            writer = cluster.hosts["host-a"].writer()
            absent, other = cluster.others(cluster.host_of(writer))
            reader = next(name for name in cluster.instance_hosts if cluster.host_of(name) is absent)
            port = 3310 + int(reader[-1])
            session = cluster.connect(absent, port, timeout_s=30)
            cluster.allow_error("promotion failed")  # The host that is cut off may be the leader.
            absent.cut_off()
            eventually(lambda: other.leader() not in (None, absent.name), 60, "a reachable leader")
            backtrack(other, time)
            self.assertEqual(contents(cluster, host=other), expected)
            absent.heal()
            eventually(lambda: contents(cluster, host=absent, port=port) == expected, 90, "the reader to catch up")
            self.assertRaises(pymysql.OperationalError, session.ping, reconnect=False)
            cluster.wait()
            self.assertEqual(len(backtrack_status(absent)["history"]), 1)
