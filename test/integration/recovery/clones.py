"""Tests `sixfoldctl cluster clone`: sharing, independence, load, crashes, refusals and three hosts."""
import contextlib
import threading
import unittest

from lib.cluster import eventually
from lib.runtime_clusters import address_of, ctl_json, listed, query_at, remains_of
from lib.test_case import IntegrationTest, sanitize, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

TABLE = ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY, v VARCHAR(2000))")


def one_instance(cluster):
    del cluster["instances"][1:]
    del cluster["endpoints"][1:]


def fill(cluster, doublings):
    """Creates the table d.t with 2 ** doublings rows of 1 kB."""
    for statement in (*TABLE, "INSERT INTO d.t VALUES (0, REPEAT('x', 1000))"):
        cluster.query(statement, timeout_s=60)
    for n in range(doublings):
        cluster.query(f"INSERT INTO d.t SELECT id + {1 << n}, v FROM d.t", timeout_s=60)


def base_files(directory, cluster_id):
    """Returns the status of each file with protection groups of a run-time cluster."""
    return [path.stat() for path in directory.glob(f"**/sixfold-{cluster_id}/**/*.mdb")]


def copies_of(manager, cluster_id):
    return ctl_json(manager, "--cluster", cluster_id, "status")["copies"]


class Transfers(contextlib.AbstractContextManager):
    """Commits numbered transactions, each of which moves one unit between two rows, until it is closed."""

    def __init__(self, cluster):
        cluster.query("CREATE TABLE d.accounts (id INT PRIMARY KEY, balance INT)", timeout_s=60)
        cluster.query("INSERT INTO d.accounts VALUES (1, 0), (2, 0)")
        self.connection, self.acknowledged, self.error = cluster.connect(timeout_s=60), 0, None
        self.stop, self.thread = threading.Event(), threading.Thread(target=self.run)
        self.thread.start()

    def run(self):
        try:
            with self.connection.cursor() as cursor:
                while not self.stop.wait(0.005):
                    for statement in ("BEGIN", "UPDATE d.accounts SET balance = balance + 1 WHERE id = 1",
                                      "UPDATE d.accounts SET balance = balance - 1 WHERE id = 2", "COMMIT"):
                        cursor.execute(statement)
                    self.acknowledged += 1
        except Exception as error:
            self.error = error

    def __exit__(self, *_):
        self.stop.set()
        self.thread.join()
        self.connection.close()
        if self.error:
            raise self.error


class Clones(IntegrationTest):
    @sanitize
    def test_clones_share_files_and_are_independent(self):
        with self.cluster(change=one_instance) as cluster:
            first, second = cluster.id + "-a", cluster.id + "-b"
            fill(cluster, 12)
            self.assertIn(f"cluster {first} is available", cluster.ctl("cluster", "clone", first, timeout_s=180).stdout)
            files = base_files(cluster.directory, first)
            self.assertLess(sum(file.st_blocks * 512 for file in files if file.st_nlink == 1), 1 << 20)
            self.assertGreater(sum(file.st_blocks * 512 for file in files if file.st_nlink > 1), 6 * (4 << 20))
            for name in (cluster.id, first):
                eventually(lambda: all(copy["shared_bytes"] > 4 << 20 for copy in copies_of(cluster, name)), 30, "shared bytes")

            cluster.query("DELETE FROM d.t WHERE id >= 100", timeout_s=60)
            query_at(address_of(cluster, first), "UPDATE d.t SET v = 'first' WHERE id < 10")
            cluster.ctl("--cluster", first, "cluster", "clone", second, timeout_s=180)
            query_at(address_of(cluster, first), "DROP TABLE d.t")
            cluster.ctl("cluster", "delete", first, "--skip-final-snapshot", timeout_s=180)
            self.assertEqual(remains_of(cluster.directory, first), [])

            cluster.stop()
            cluster.start(timeout_s=90)
            cluster.ctl("--cluster", second, "wait", "--healthy")
            count = "SELECT COUNT(*), SUM(v = 'first') FROM d.t"
            self.assertEqual(cluster.query(count), ((100, 0),))
            self.assertEqual(query_at(address_of(cluster, second), count), ((4096, 10),))
            self.assertEqual([listed(cluster)[second][key] for key in ("origin", "source")], ["cloned", first])

    def test_clone_under_load_has_every_acknowledged_commit(self):
        with self.cluster(change=one_instance) as cluster:
            new = cluster.id + "-new"
            fill(cluster, 4)
            with Transfers(cluster) as transfers:
                eventually(lambda: transfers.acknowledged > 20, 60, "commits")
                before = transfers.acknowledged
                cluster.ctl("cluster", "clone", new, timeout_s=180)
                after = transfers.acknowledged
            (moved,), (taken,) = query_at(address_of(cluster, new), "SELECT balance FROM d.accounts ORDER BY id")
            self.assertEqual(moved + taken, 0)
            self.assertTrue(before <= moved < after, (before, moved, after))

    def test_clone_survives_a_crash_and_can_be_cancelled(self):
        with self.cluster(change=one_instance) as cluster:
            cancelled, resumed = cluster.id + "-c", cluster.id + "-r"
            fill(cluster, 4)

            def start_and_await_fork(name):
                cluster.query("UPDATE d.t SET v = CONCAT(v, 'y')")  # The fork waits for its checkpoint.
                operation = cluster.ctl("cluster", "clone", name, "--no-wait").stdout.strip()
                eventually(lambda: name in listed(cluster), 30, "the clone's record")
                return operation

            operation = start_and_await_fork(cancelled)
            cluster.ctl("operation", "cancel", operation, check=False)
            self.assertIn("cancelled", cluster.ctl("operation", "wait", operation, check=False).stderr)
            self.assertEqual(remains_of(cluster.directory, cancelled), [])

            operation = start_and_await_fork(resumed)
            cluster.kill_daemon()
            cluster.start(timeout_s=90)
            cluster.ctl("operation", "wait", operation, timeout_s=180)
            self.assertEqual(query_at(address_of(cluster, resumed), "SELECT COUNT(*), MIN(LENGTH(v)) FROM d.t"), ((16, 1002),))
            self.assertEqual(remains_of(cluster.directory, cancelled), [])

            cluster.ctl("cluster", "stop", resumed)
            for arguments, message in [(("cluster", "clone", resumed), "already exists"), (("cluster", "clone", "../up"), "invalid cluster ID"),
                                       (("--cluster", resumed, "cluster", "clone", cancelled), "not running")]:
                self.assertIn(message, cluster.ctl(*arguments, check=False).stderr)


class ClonesOnThreeHosts(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        if reason := three_hosts_skip_reason():
            raise unittest.SkipTest(reason)

    def rows(self, cluster, host, cluster_id):
        return query_at((host.address, address_of(host, cluster_id)[1]), "SELECT id FROM d.t", password=cluster.password)

    @slow
    def test_any_host_clones_even_while_another_is_down(self):
        with ThreeHosts(self.build) as cluster:
            a, b, c = cluster.hosts.values()
            whole, partial = cluster.id + "-w", cluster.id + "-p"
            for statement in (*TABLE, "INSERT INTO d.t VALUES (1, '')"):
                cluster.query(statement)
            b.ctl("cluster", "clone", whole, timeout_s=180)
            self.assertEqual(self.rows(cluster, c, whole), ((1,),))
            eventually(lambda: sum(copy["shared_bytes"] > 0 for copy in copies_of(a, whole)) == 6, 60, "six shared copies")
            a.ctl("cluster", "delete", whole, "--skip-final-snapshot", timeout_s=180)

            c.kill()
            eventually(lambda: a.ctl("cluster", "list", check=False).returncode == 0, 60, "etcd")
            a.ctl("cluster", "clone", partial, timeout_s=180)
            self.assertEqual(self.rows(cluster, b, partial), ((1,),))
            c.start()
            eventually(lambda: c.ctl("--cluster", partial, "wait", "--healthy", timeout_s=70), 180, "the rebuilt copies")
            self.assertEqual(self.rows(cluster, c, partial), ((1,),))
