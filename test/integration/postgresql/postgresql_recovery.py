"""Tests snapshots, point-in-time restores, clones and encryption of PostgreSQL clusters, also next to MySQL clusters."""
import subprocess

from lib.backups import now_us, one_instance, timestamp
from lib.cluster import Cluster, eventually, exported
from lib.encrypted_cluster import ClusterOnDisk
from lib.encrypted_disk import EncryptedDisk
from lib.postgresql.bank import Bank
from lib.postgresql.clusters import SETTINGS, PostgresqlTest, as_postgresql, connect, installed_versions, query
from lib.runtime_clusters import address_of, ctl_json, listed, query_at


class Recovery(PostgresqlTest):
    def test_copies_that_are_made_under_load_are_consistent(self):
        with self.cluster(instances=1) as cluster:
            address, copies = cluster.address(), {}
            with Bank(lambda: connect(address)) as bank:
                for name, options in (("snapshot", ["restore", "--snapshot", "s"]), ("time", ["restore", "--time"]), ("clone", ["clone"])):
                    bank.wait_for_progress(50)
                    copies[f"{cluster.id}-{name}"] = set(bank.acknowledged)
                    if name == "snapshot":
                        cluster.ctl("snapshot", "create", "s")
                    if name == "time":
                        options.append(timestamp(now_us()))
                        cluster.query("CREATE TABLE later ()")
                    cluster.ctl("cluster", *options, f"{cluster.id}-{name}")
            for name, acknowledged in copies.items():
                copy = address_of(cluster, name)
                self.assertEqual(bank.problems(connect(copy), acknowledged), [], name)
                self.assertEqual(query(copy, "SELECT to_regclass('later') IS NOT NULL"), [(name.endswith("clone"),)], name)
                self.assert_no_corruption(copy)
                query(copy, "TRUNCATE transfers")
            self.assertEqual(bank.problems(), [])
            cluster.ctl("backup", "verify")
            described = ctl_json(cluster, "snapshot", "list")["snapshots"][0]
            self.assertEqual((described["engine"], described["engine_version"]), ("aurora-postgresql", str(installed_versions()[-1])))

    def test_both_engines_share_a_host_and_keep_their_backups_apart(self):
        with Cluster(self.build, settings={**SETTINGS, "backtrack_window_s": 60}) as first:
            name = first.id + "-pg"
            first.ctl("cluster", "create", name, "--engine", "aurora-postgresql", "--instances", "1", "--database", "shop")
            self.assertEqual(listed(first)[name]["engine"], "aurora-postgresql")
            query(address_of(first, name), "CREATE TABLE t AS SELECT 42 AS n", dbname="shop")
            first.ctl("--cluster", name, "snapshot", "create", "of-pg")
            first.ctl("snapshot", "create", "of-mysql")
            first.ctl("--cluster", name, "cluster", "restore", first.id + "-mysql", "--snapshot", "of-mysql")
            self.assertEqual(query_at(address_of(first, first.id + "-mysql"), "SELECT @@version_comment IS NOT NULL"), ((1,),))
            first.ctl("cluster", "delete", name, "--final-snapshot", "last")
            first.ctl("cluster", "restore", first.id + "-back", "--snapshot", "of-pg")
            self.assertEqual(query(address_of(first, first.id + "-back"), "TABLE t", dbname="shop"), [(42,)])

    def test_a_new_mysql_cluster_has_no_key_that_the_previous_release_lacks(self):
        with self.cluster(instances=1) as source:
            for name, options in (("minimal", ["--minimal"]), ("named", ["--engine", "aurora-mysql"])):
                source.ctl("cluster", "create", f"{source.id}-{name}", "--instances", "1", *options)
                self.assertEqual(query_at(address_of(source, f"{source.id}-{name}"), "SELECT 1"), ((1,),))
                self.assertNotIn("engine", exported(source, f"{source.id}-{name}"))

    def test_a_backup_is_restored_to_a_time_on_a_host_with_another_engine(self):
        with self.cluster(instances=1) as source, Cluster(self.build, change=one_instance) as other:
            source.query("CREATE TABLE t AS SELECT 42 AS n")
            written_us = now_us()
            eventually(lambda: source.status()["backup"]["latest_restorable_us"] > written_us)
            other.ctl("cluster", "restore", other.id + "-pg", "--from", str(source.directory / "var/backup"), "--source", source.id, "--latest")
            self.assertEqual(query(address_of(other, other.id + "-pg"), "TABLE t"), [(42,)])

    def test_rows_and_temporary_files_are_encrypted(self):
        marker = "plaintext-7f3a9c"
        with EncryptedDisk() as disk, ClusterOnDisk(self.build, disk, settings=SETTINGS, change=lambda config: as_postgresql(config, 1)) as cluster:
            address = "127.0.0.1", cluster.port()
            connection = connect(address)
            connection.cursor().execute(f"SET temp_buffers = '800kB'; CREATE TABLE t AS SELECT '{marker}' AS text; "
                                        f"CREATE TEMP TABLE u AS SELECT '{marker}' FROM generate_series(1, 100000)")
            self.assertEqual(subprocess.run(["grep", "-rq", marker, f"{cluster.directory}/var/tmp"]).returncode, 0)
            cluster.ctl("cluster", "clone", cluster.id + "-clone")
            self.assertEqual(query(address_of(cluster, cluster.id + "-clone"), "TABLE t"), [(marker,)])
            subprocess.run(["sync", "-f", disk.path], check=True)
            self.assertEqual(subprocess.run(["grep", "-q", marker, disk.image]).returncode, 1)
            connection.close()
            cluster.stop()
            cluster.start()
            self.assertEqual(query(("127.0.0.1", cluster.port()), "TABLE t"), [(marker,)])
