"""Checks instances that read through read servers: their processes, their status, failovers and pushed-down scans."""
import contextlib
import os
import re
import signal
import tempfile
import time

from lib.cluster import Cluster, alive, eventually
from lib.encrypted_cluster import ClusterOnDisk
from lib.encrypted_disk import EncryptedDisk
from lib.many_hosts_cluster import ManyHosts
from lib.releases import Releases
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import three_hosts_skip_reason
from lib.workload import prepare_load, prepare_load_on_hosts

ROWS = 6000
REQUEST_LIMIT_S = 2  # A read server refuses a pushed request that takes longer (docs/internals/formats/pushdown.md).
TINY_CACHE = {"remote_cache_bytes": 128 << 10}
QUERIES = ("SELECT COUNT(*), SUM(price), AVG(kind), MIN(name) FROM items WHERE kind < 5 AND name LIKE 'item 1%'",
           "SELECT kind, COUNT(*), MAX(sold) FROM items WHERE price > 10.5 GROUP BY kind",
           "SELECT id, name FROM items WHERE price BETWEEN 1 AND 2 AND HOUR(sold) = 3",
           "SELECT SUM(price) FROM items FORCE INDEX (by_kind) WHERE kind > 8 AND kind + id > 70")


def with_remote(*instances):
    """Returns a function that makes exactly these instances remote in a configuration."""
    def change(cluster):
        for instance in cluster["instances"]:
            instance["storage_access"] = "remote" if instance["id"] in instances else "auto"
    return change


def read_servers(cluster):
    """Returns the PIDs of the running read servers by the names of their storage nodes."""
    processes = cluster.api("GET", "/v1/upgrade")[1]["processes"]
    return {entry["name"].removeprefix("read-server-"): entry["pid"] for entry in processes if entry["name"].startswith("read-server-")}


def run(cursor, sql):
    cursor.execute(sql)
    return cursor.fetchall()


def counter(cursor, name):
    return int(run(cursor, f"SHOW STATUS LIKE '{name}'")[0][1])


class RemoteInstances(IntegrationTest):
    """The writer db-1 and the reader db-2 are remote, and db-3 maps its copy."""

    @classmethod
    def setUpClass(cls):
        cls.shared = cls.enterClassContext(Cluster(cls.build, settings={**TINY_CACHE, "hang_after_ms": 30_000}, change=with_remote("db-1", "db-2")))
        with contextlib.closing(cls.shared.connect(timeout_s=120)) as connection, connection.cursor() as cursor:
            for sql in ("CREATE DATABASE shop", "USE shop", f"SET cte_max_recursion_depth = {ROWS}",
                        "CREATE TABLE items (id INT PRIMARY KEY, kind INT, price DECIMAL(8,2), name VARCHAR(40), sold TIMESTAMP, KEY by_kind (kind))",
                        f"INSERT INTO items WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {ROWS})"
                        " SELECT i, i % 11, i % 1999 / 100, CONCAT('item ', i), TIMESTAMP '2024-01-01 00:00:00' + INTERVAL i MINUTE FROM n",
                        "CREATE TABLE loaded (id INT)"):
                cursor.execute(sql)
        for name in ("db-2", "db-3"):
            eventually(lambda: cls.shared.query("SELECT * FROM shop.loaded", name) == (), 60, f"{name} to see the rows")

    @contextlib.contextmanager
    def cursor(self, endpoint):
        with contextlib.closing(self.shared.connect(endpoint, database="shop", timeout_s=120)) as connection, connection.cursor() as cursor:
            cursor.execute("SET sixfold_pushdown_min_rows = 100, time_zone = '+03:00'")
            yield cursor

    def check_scan(self, cursor, sql, expected, pushed):
        """Checks the rows of a query, whether it is pushed down, and that it does not fall back.

        Only a run that was stalled beyond the limit of the read server may fall back. It is then repeated.
        """
        names = ("Sixfold_pushdown_scans", "Sixfold_pushdown_fallbacks")
        for _ in range(10):
            before, began = [counter(cursor, name) for name in names], time.monotonic()
            self.assertEqual(run(cursor, sql), expected)
            stalled = time.monotonic() - began >= REQUEST_LIMIT_S
            scans, fallbacks = (counter(cursor, name) - earlier for name, earlier in zip(names, before))
            if not (stalled and fallbacks):
                break
        self.assertEqual((scans, fallbacks), (int(pushed), 0))

    def test_pushed_results_equal_plain_and_local_ones(self):
        with self.cursor("db-2") as remote, self.cursor("db-3") as local:
            for sql in QUERIES:
                expected = run(local, sql)
                for pushdown, parallel in (("ON", "ON"), ("ON", "OFF"), ("OFF", "OFF")):
                    with self.subTest(sql=sql, pushdown=pushdown, parallel=parallel):
                        remote.execute(f"SET sixfold_pushdown = {pushdown}, aurora_parallel_query = {parallel}")
                        self.check_scan(remote, sql, expected, pushed=pushdown == "ON")
                        self.assertEqual("Using pushed" in (run(remote, "EXPLAIN " + sql)[0][-1] or ""), pushdown == "ON")
            self.assertEqual(counter(local, "Sixfold_pushdown_scans"), 0)

    def test_pushed_scans_see_the_snapshot_and_own_changes(self):
        total = "SELECT SUM(price) FROM items WHERE name <> ''"
        with self.cursor("main") as first, self.cursor("main") as second:
            first.execute("BEGIN")
            [(before,)] = run(first, total)
            second.execute("UPDATE items SET price = price + 1 WHERE id = 1")
            self.assertEqual(run(second, total), ((before + 1,),))
            self.assertEqual(run(first, total), ((before,),))
            first.execute("UPDATE items SET price = price + 5 WHERE id = 2")
            self.assertEqual(run(first, total), ((before + 5,),))
            self.assertEqual(counter(first, "Sixfold_pushdown_scans"), 2)
            first.execute("ROLLBACK")
            second.execute("UPDATE items SET price = price - 1 WHERE id = 1")
        for name in ("db-2", "db-3"):
            eventually(lambda: self.shared.query("SELECT price * 100 FROM shop.items WHERE id = 1", name) == ((1,),), 60, f"{name} to catch up")

    def test_a_warning_makes_the_scan_fall_back(self):
        with self.cursor("db-2") as cursor:
            self.assertEqual(run(cursor, "SELECT COUNT(*) FROM items WHERE 1 / (id - 5000) IS NULL"), ((1,),))
            self.assertEqual([row[1] for row in run(cursor, "SHOW WARNINGS")], [1365])
            self.assertEqual(counter(cursor, "Sixfold_pushdown_fallbacks"), 1)

    def test_status_and_metrics_show_the_access(self):
        self.assertEqual([entry["storage_access"] for entry in self.shared.status()["instances"]], ["remote", "remote", "local"])
        eventually(lambda: self.shared.instance("db-2")["read_server"] and self.shared.instance("db-2")["cache_misses"] > 0, 30, "the counters")
        self.assertRegex(self.shared.ctl("status").stdout, r"STORAGE +READ SERVER +CACHE HITS")
        metrics = self.shared.api_text("GET", "/metrics")[1]
        self.assertEqual(re.findall(r'^sixfold_remote_cache_hits_total{.*instance="(.*)"}', metrics, re.M), ["db-1", "db-2"])
        self.assertEqual(self.shared.query("SHOW STATUS LIKE 'Sixfold_storage_access'", "db-2")[0][1], "remote")

    def test_statements_survive_the_loss_of_their_read_server(self):
        with self.cursor("db-2") as remote, self.cursor("db-3") as local:
            node = eventually(lambda: self.shared.instance("db-2")["read_server"], 30, "a read server in use")
            killed = read_servers(self.shared)[node]
            os.kill(killed, signal.SIGKILL)
            for sql in (QUERIES[0], "SELECT name FROM items WHERE id IN (77, 2345, 5900)"):
                self.assertEqual(run(remote, sql), run(local, sql))
        eventually(lambda: read_servers(self.shared).get(node, killed) != killed, 30, "a new read server")


@slow
class RemoteInstanceChanges(IntegrationTest):
    def test_remote_writers_fail_over_without_losing_commits(self):
        with self.cluster(settings=TINY_CACHE, change=with_remote("db-1", "db-2", "db-3")) as cluster:
            with prepare_load(cluster) as load:
                for fault in ("writer", "read server", "daemon", "planned", "writer"):
                    load.wait_for_progress(50)
                    writer = cluster.instance(cluster.writer())
                    if fault == "read server":
                        os.kill(read_servers(cluster)[writer["az"]], signal.SIGKILL)
                    elif fault == "planned":
                        cluster.ctl("failover")
                    else:
                        cluster.kill(writer["id" if fault == "writer" else "az"])
                    load.wait_for_progress(50)
                    cluster.wait()
            for name in ("db-1", "db-2", "db-3"):
                with contextlib.closing(cluster.connect(name, database="load_test")) as connection:
                    eventually(lambda: load.check(connection) == [], 30, f"{name} to have exactly the acknowledged rows")

    def test_a_stalled_read_server_causes_no_failover(self):
        with self.cluster(settings=TINY_CACHE, change=with_remote("db-1")) as cluster, prepare_load(cluster) as load:
            load.wait_for_progress(50)
            writer, stalled = cluster.instance("db-1")["pid"], read_servers(cluster)["az-a"]
            os.kill(stalled, signal.SIGSTOP)
            try:
                eventually(lambda: cluster.instance("db-1")["read_server"] in ("az-b", "az-c"), 30, "another read server")
                load.wait_for_progress(200)
            finally:
                os.kill(stalled, signal.SIGCONT)
            eventually(lambda: cluster.instance("db-1")["read_server"] == "az-a", 60, "the return to the instance's AZ")
            self.assertEqual((cluster.instance("db-1")["pid"], load.refused, load.unknown), (writer, set(), set()))

    def test_read_servers_run_while_they_are_needed(self):
        with self.cluster(settings={"hang_after_ms": 30_000}) as cluster:
            self.assertEqual(read_servers(cluster), {})
            for setting, access in (("remote", "remote"), ("auto", "local")):
                pid = cluster.instance("db-2")["pid"]
                self.assertIn("effective at its next restart", cluster.ctl("instance", "modify", "db-2", "--storage-access", setting).stdout)
                eventually(lambda: len(read_servers(cluster)) == 3, 30, "three read servers")
                self.assertEqual(cluster.instance("db-2")["pending_reboot"], ["storage_access"])
                servers = read_servers(cluster)
                cluster.kill_daemon()
                cluster.start()
                self.assertEqual(read_servers(cluster), servers)
                instance = cluster.instance("db-2")
                self.assertEqual((instance["pid"], instance["pending_reboot"]), (pid, ["storage_access"]), "the change waits for the reboot")
                cluster.ctl("instance", "reboot", "db-2")
                self.assertEqual(cluster.query("SHOW STATUS LIKE 'Sixfold_storage_access'", "db-2")[0][1], access)
            eventually(lambda: not any(alive(pid) for pid in servers.values()), 30, "the read servers to stop")

    def test_a_pause_stops_the_read_servers(self):
        with self.cluster(change=with_remote("db-1", "db-2")) as cluster:
            cluster.query("CREATE DATABASE kept")
            servers, port = read_servers(cluster), cluster.port()
            cluster.ctl("serverless", "set", "--min-acu", "0")
            cluster.ctl("cluster", "pause")
            self.assertEqual([pid for pid in servers.values() if alive(pid)], [])
            self.assertEqual(cluster.query("SHOW DATABASES LIKE 'kept'", port=port, timeout_s=60), (("kept",),))
            cluster.wait()

    def test_a_remote_writer_backtracks(self):
        with self.cluster(settings={**TINY_CACHE, "backtrack_window_s": 3600}, change=with_remote("db-1", "db-2")) as cluster:
            for sql in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)", "INSERT INTO d.t VALUES (1)", "DO SLEEP(1.1)"):
                cluster.query(sql)
            [(then,)] = cluster.query("SELECT UTC_TIMESTAMP(6)")
            for sql in ("DO SLEEP(1.1)", "UPDATE d.t SET id = 2"):
                cluster.query(sql)
            cluster.ctl("backtrack", "start", "--to", f"{then:%Y-%m-%dT%H:%M:%S.%f}Z", "--yes")
            cluster.wait()
            for name in ("db-1", "db-2"):
                self.assertEqual(cluster.query("SELECT id FROM d.t", name), ((1,),))

    def test_an_upgrade_replaces_the_read_servers(self):
        releases = Releases(self.build, self.enterContext(tempfile.TemporaryDirectory(prefix="sixfold-r-")))
        cluster = self.cluster(settings={**TINY_CACHE, "hang_after_ms": 10_000}, change=with_remote("db-1", "db-2"))
        with releases.prepare(cluster, releases.current), prepare_load(cluster) as load:
            old = read_servers(cluster)
            releases.install(releases.next, cluster.programs)
            cluster.ctl("upgrade", "start", timeout_s=180)
            load.wait_for_progress(50)
            load.stop()
            self.assertEqual([pid for pid in old.values() if alive(pid)], [])
            self.assertEqual((len(read_servers(cluster)), load.refused, load.unknown), (3, set(), set()))

    def test_an_encrypted_volume_is_read_and_locked_again(self):
        disk = self.enterContext(EncryptedDisk())
        with ClusterOnDisk(self.build, disk, change=with_remote("db-1")) as cluster:
            cluster.query("CREATE DATABASE kept")
            cluster.stop()
            self.assertFalse((cluster.directory / "var/log/read-server-az-a.log").exists())
            cluster.start()
            self.assertEqual(cluster.query("SHOW DATABASES LIKE 'kept'"), (("kept",),))

    def test_a_writer_on_a_compute_host_survives_the_loss_of_its_storage_host(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        settings = {**TINY_CACHE, "hang_after_ms": 10_000, "writer_silence_ms": 0}
        with ManyHosts(self.build, settings, compute_hosts=1) as cluster:
            compute = cluster.host_of("db-1")
            compute.ctl("failover", "--to", "db-1", check=False)  # It may be the writer already.
            with prepare_load_on_hosts(cluster) as load:
                load.wait_for_progress(100)
            with contextlib.closing(cluster.connect(compute, timeout_s=60, database="load_test")) as connection, connection.cursor() as cursor:
                cursor.execute("SET sixfold_pushdown_min_rows = 0")
                count = "SELECT COUNT(*) FROM pairs WHERE half = 1"
                self.assertEqual(run(cursor, count), ((len(load.acknowledged),),))
                cluster.hosts["host-a"].cut_off()
                self.assertEqual(run(cursor, count), ((len(load.acknowledged),),))
                cursor.execute("DELETE FROM pairs WHERE half = 1")
                self.assertEqual(run(cursor, count), ((0,),))
                self.assertEqual((counter(cursor, "Sixfold_pushdown_scans"), counter(cursor, "Sixfold_pushdown_fallbacks")), (3, 0))
                cluster.hosts["host-a"].heal()
            cluster.wait()
