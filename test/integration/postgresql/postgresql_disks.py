"""Tests PostgreSQL on disks that fill up or lose power."""
import os
import random
import shutil
import subprocess

from lib.cluster import eventually
from lib.postgresql.bank import Bank
from lib.postgresql.clusters import SETTINGS, PostgresqlAccess, PostgresqlTest, as_postgresql, connect, psycopg2
from lib.power.volatile_cluster import VolatileCluster
from lib.test_case import enter_mount_namespace, slow

POWER_CUTS = 50


class VolatilePostgresql(PostgresqlAccess, VolatileCluster):
    pass


class Disks(PostgresqlTest):
    def small_disk_cluster(self):
        """Returns a cluster whose six copies share a disk, and the path of a file on that disk."""
        enter_mount_namespace()

        def share_disk(config):
            for az in config["azs"]:
                az["mounts"] = [f"{config['data_dir']}-disk/{az['name']}"]
        cluster = self.cluster(instances=1, settings={"wait_for_writer_ms": 1000}, change=share_disk)
        disk = cluster.directory / "var-disk"
        disk.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4g,mode=700", "tmpfs", disk], check=True)
        self.addCleanup(shutil.rmtree, cluster.directory, ignore_errors=True)
        self.addCleanup(subprocess.run, ["umount", "-l", disk], capture_output=True)
        cluster.allow_error("No space left|is full|promotion failed")
        return cluster, disk

    def leave_free(self, disk, free_bytes):
        usage = shutil.disk_usage(disk)
        subprocess.run(["mount", "-o", f"remount,size={usage.used + free_bytes}", disk], check=True)

    def test_a_nearly_full_disk_fails_statements_and_a_full_one_loses_nothing(self):
        cluster, disk = self.small_disk_cluster()
        grow = "INSERT INTO big SELECT md5(n::text) FROM generate_series(1, 1000) n"

        def is_refused():
            try:
                cluster.query(grow)
            except psycopg2.errors.DiskFull:
                return True
        with cluster:
            cluster.query("CREATE TABLE big (text text)", grow, "CREATE TABLE kept AS SELECT 0 AS n")
            self.leave_free(disk, 500 << 20)
            eventually(is_refused, 60, "a table to stop growing")
            eventually(lambda: "may be unable to extend tables" in cluster.ctl("status", check=False).stdout)
            cluster.query("UPDATE kept SET n = 1", "TRUNCATE big", "CHECKPOINT")
            self.leave_free(disk, 1 << 20)
            eventually(lambda: not cluster.status()["health"]["writable"], 60, "the cluster to stop writing")
            with self.assertRaises(psycopg2.OperationalError):
                cluster.query("UPDATE kept SET n = 2")
            self.leave_free(disk, 4 << 30)
            eventually(lambda: not is_refused(), 60, "the table to grow again")
            self.assertEqual(cluster.query("TABLE kept"), [(1,)])
            self.assert_no_corruption(cluster.address())

    @slow
    def test_power_cuts_lose_no_commit(self):
        choices, lost_sectors = random.Random(int(os.environ.get("SIXFOLD_SEED", "1"))), 0
        settings = {**SETTINGS, "segment_bytes": 1 << 20, "keep_log_bytes": 1 << 20, "checkpoint_interval_ms": 2000, "hang_after_ms": 30000}

        def change(config):
            as_postgresql(config, instances=1)
            config["backup"] = {"enabled": False}
        with VolatilePostgresql(self.build, settings=settings, change=change) as cluster:
            address = cluster.address()
            with Bank(lambda: connect(address)) as bank:
                for _ in range(POWER_CUTS):
                    bank.wait_for_progress()
                    cluster.disks.fail_after(choices.randrange(300))
                    eventually(cluster.disks.has_failed, 90, "the power to fail")
                    lost_sectors += cluster.power_cycle(choices.choice((0, 0.5)), choices.randrange(1 << 32))
                    address = cluster.start(120).address()
            self.assertEqual(bank.problems(), [])
            self.assert_no_corruption(address)
            self.assertGreater(lost_sectors, 0)
            self.report(f"{len(bank.acknowledged)} commits survived {POWER_CUTS} power cuts, in which the disks lost {lost_sectors} sectors")
