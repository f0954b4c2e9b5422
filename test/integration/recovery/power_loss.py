"""Cuts the power to all disks at once, and checks every acknowledged commit and command after the restart.

The power fails at a random flush of the work that a test is about. SIXFOLD_SEED selects other choices.
"""
import concurrent.futures
import contextlib
import mmap
import os
import pathlib
import random
import tempfile

from lib.backups import now_us, one_instance, timestamp
from lib.clients import scattered_table
from lib.cluster import eventually
from lib.power.volatile_cluster import VolatileCluster
from lib.power.volatile_disks import VolatileDisks
from lib.runtime_clusters import address_of, ctl_json, listed, query_at
from lib.test_case import IntegrationTest, slow
from lib.workload import prepare_load

SETTINGS = {"segment_bytes": 1 << 20, "keep_log_bytes": 1 << 20, "checkpoint_interval_ms": 2000, "hang_after_ms": 30000,
            "backtrack_window_s": 3600}
ROWS = 2000
CUTS = 5  # In each test.
SUM = "SELECT SUM(n) FROM load_test.wide"


@slow
class VolatileWriteCache(IntegrationTest):
    def test_only_synced_data_survives(self):
        with tempfile.TemporaryDirectory() as name, contextlib.closing(VolatileDisks([pathlib.Path(name)])) as disks:
            def write(file, byte, flags):
                block = mmap.mmap(-1, 4096)  # O_DIRECT needs an aligned buffer.
                block.write(byte * 4096)
                with open(os.open(f"{name}/{file}", os.O_WRONLY | os.O_CREAT | flags), "wb", buffering=0) as output:
                    output.write(block)

            for file in ("synced", "direct", "torn"):
                write(file, b"a", os.O_SYNC)
            write("synced", b"b", os.O_DIRECT | os.O_DSYNC)
            write("direct", b"b", os.O_DIRECT)
            write("buffered", b"b", 0)
            self.assertGreaterEqual(disks.power_cycle(), 8)
            contents = {path.name: set(path.read_bytes()) for path in pathlib.Path(name).iterdir() if path.is_file()}
            self.assertEqual(contents, {"synced": set(b"b"), "direct": set(b"a"), "torn": set(b"a")})

            outcomes = []
            for seed in range(4):
                write("torn", b"a", os.O_SYNC)
                write("torn", b"b", os.O_DIRECT)
                disks.power_cycle(survival_rate=0.5, seed=seed)
                outcomes.append(set(pathlib.Path(name, "torn").read_bytes()))
            self.assertIn(set(b"ab"), outcomes)


@slow
class PowerLoss(IntegrationTest):
    def setUp(self):
        self.random = random.Random(int(os.environ.get("SIXFOLD_SEED", "1")))
        self.lost_sectors = 0

    @contextlib.contextmanager
    def volatile_cluster(self):
        with VolatileCluster(self.build, settings=SETTINGS, change=one_instance) as cluster:
            prepare_load(cluster)
            cluster.query("CREATE TABLE load_test.wide (id INT PRIMARY KEY, n INT, pad VARBINARY(200), KEY (n))")
            cluster.query("INSERT INTO load_test.wide VALUES " + ",".join(f"({n}, 0, RANDOM_BYTES(200))" for n in range(ROWS)))
            yield cluster
            self.assertEqual(cluster.query("CHECK TABLE load_test.wide")[-1][3], "OK")
            cluster.ctl("wait", "--healthy", "--timeout", "60")
            cluster.ctl("copy", "verify")
            cluster.ctl("backup", "verify")
            self.assertGreater(self.lost_sectors, 0)
            self.report(f"the disks lost {self.lost_sectors} sectors")

    def cut_power(self, cluster):
        self.lost_sectors += cluster.power_cycle(self.random.choice((0, 0.5)), self.random.randrange(1 << 32))

    def count_flushes(self, cluster, action):
        before = cluster.disks.flushes()
        action()
        return cluster.disks.flushes() - before

    def interrupt(self, cluster, action, flushes):
        """Cuts the power within the first `flushes` of `action` or at its end, and restarts the cluster.

        Returns true if the action had succeeded.
        """
        cluster.disks.fail_after(self.random.randrange(flushes))
        with concurrent.futures.ThreadPoolExecutor() as executor:
            running = executor.submit(action)
            eventually(lambda: running.done() or cluster.disks.has_failed(), 90, "the power to fail")
            if running.done() and not cluster.disks.has_failed():
                running.result()
            self.cut_power(cluster)
        cluster.start(90)
        eventually(lambda: all("finished_us" in each for each in ctl_json(cluster, "operation", "list")["operations"]), 90,
                   "the interrupted operation to end")
        cluster.wait()
        return running.exception() is None

    @contextlib.contextmanager
    def checked_load(self, cluster):
        """Yields a running write load. The block must stop it, and restart the cluster."""
        with prepare_load(cluster) as load:
            load.wait_for_progress(20)
            yield load
        with contextlib.closing(cluster.connect(database="load_test")) as connection:
            self.assertEqual(load.check(connection), [])

    def cut_power_under_load(self, cluster, load):
        cluster.disks.fail_after(self.random.randrange(200))
        eventually(cluster.disks.has_failed, 60, "the power to fail")
        self.cut_power(cluster)
        load.stop()

    def test_during_commits(self):
        with self.volatile_cluster() as cluster:
            for _ in range(CUTS):
                with self.checked_load(cluster) as load:
                    self.cut_power_under_load(cluster, load)
                    cluster.start(90)

    def test_during_recovery(self):
        with self.volatile_cluster() as cluster:
            self.cut_power(cluster)
            flushes = self.count_flushes(cluster, lambda: cluster.start(90))
            for _ in range(CUTS):
                with self.checked_load(cluster) as load:
                    self.cut_power_under_load(cluster, load)
                    cluster.disks.fail_after(self.random.randrange(flushes))
                    cluster.start_daemon()
                    eventually(cluster.disks.has_failed, 90, "the power to fail again")
                    self.cut_power(cluster)
                    cluster.start(90)

    def test_during_checkpoints(self):
        with self.volatile_cluster() as cluster:
            def update():
                cluster.query("UPDATE load_test.wide SET n = n + 1, pad = RANDOM_BYTES(200)")
                return cluster.query(SUM)

            def checkpoint():
                cluster.ctl("copy", "verify")

            update()
            flushes = self.count_flushes(cluster, checkpoint)
            for _ in range(CUTS):
                expected = update()
                self.interrupt(cluster, checkpoint, flushes)
                self.assertEqual(cluster.query(SUM), expected)

    def test_during_merges(self):
        with self.volatile_cluster() as cluster:
            scattered_table.create(cluster)
            for number in range(2 * CUTS):
                expected = scattered_table.change(cluster, number)
                if number % 2 == 1:  # The other cuts can also hit the checkpoint that writes the run.
                    cluster.ctl("copy", "verify")
                cluster.disks.fail_after(self.random.randrange(100))
                eventually(cluster.disks.has_failed, 90, "the power to fail")
                self.cut_power(cluster)
                cluster.start(90)
                self.assertEqual(cluster.query(scattered_table.CONTENTS, timeout_s=60), expected)
            self.assertTrue(all(scattered_table.run_bytes(cluster)))
            self.assertEqual(cluster.query("CHECK TABLE scattered.t", timeout_s=60)[-1][3], "OK")

    def test_during_clones(self):
        with self.volatile_cluster() as cluster:
            clone = f"{cluster.id}-clone"
            flushes = self.count_flushes(cluster, lambda: cluster.ctl("cluster", "clone", clone))
            for updates in range(1, CUTS + 1):
                if clone in listed(cluster):
                    cluster.ctl("cluster", "delete", clone, "--skip-final-snapshot")
                cluster.query("UPDATE load_test.wide SET n = n + 1")
                acknowledged = self.interrupt(cluster, lambda: cluster.ctl("cluster", "clone", clone), flushes)
                self.assertEqual(cluster.query(SUM), ((updates * ROWS,),))
                if acknowledged or clone in listed(cluster):
                    rows = eventually(lambda: query_at(address_of(cluster, clone), SUM), 90, "the clone to start")
                    self.assertEqual(rows, ((updates * ROWS,),))

    def test_during_backtracks(self):
        with self.volatile_cluster() as cluster:
            def update():
                """Returns the sums before and after an update, and a function that undoes it."""
                before, time = cluster.query(SUM), timestamp(now_us())
                cluster.query("UPDATE load_test.wide SET n = n + 1")
                return before, cluster.query(SUM), lambda: cluster.ctl("backtrack", "start", "--to", time, "--yes")

            flushes = self.count_flushes(cluster, update()[2])
            for _ in range(CUTS):
                before, after, backtrack = update()
                acknowledged = self.interrupt(cluster, backtrack, flushes)
                self.assertIn(cluster.query(SUM), [before] if acknowledged else [before, after])
