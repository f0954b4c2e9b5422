"""Tests the status of the continuous backup, snapshots and verification, with a directory and with MinIO."""
import json
import stat

from lib.backups import (FREQUENT_UPLOADS, backup_metrics, backup_status, create_filler_table, now_us, one_instance, snapshot_names,
                         wait_for_backup, wait_until_backed_up, write_filler)
from lib.cluster import eventually, private_memory_bytes
from lib.services.minio import Minio
from lib.test_case import IntegrationTest, check
from lib.three_hosts_cluster import Switch, ThreeHosts, three_hosts_skip_reason


def result_of(cluster, *command):
    """Runs a long operation and returns its result."""
    return json.loads(cluster.ctl(*command, "--json").stdout)["result"]


class Backups(IntegrationTest):
    def backup_cluster(self, **sections):
        def change(config):
            one_instance(config)
            config.update(sections)
        return self.cluster(settings=FREQUENT_UPLOADS, change=change)

    def check_snapshots(self, cluster, other_url):
        cluster.allow_error(r"-snapshot\) failed: snapshot first ")
        before_us = now_us()
        snapshot = result_of(cluster, "snapshot", "create", "first")
        self.assertEqual(snapshot["cluster"], cluster.id)
        self.assertTrue(before_us <= snapshot["time_us"] <= now_us(), snapshot)
        self.assertIn("already exists", cluster.ctl("snapshot", "create", "first", check=False).stderr)
        self.assertEqual(result_of(cluster, "snapshot", "copy", "first", "second")["lsn"], snapshot["lsn"])
        self.assertEqual(result_of(cluster, "snapshot", "copy", "first", "away", "--to", other_url)["lsn"], snapshot["lsn"])
        self.assertEqual(snapshot_names(cluster), ["first", "second"])
        cluster.ctl("snapshot", "delete", "first")
        self.assertIn("does not exist", cluster.ctl("snapshot", "delete", "first", check=False).stderr)
        self.assertRegex(cluster.ctl("backup", "list").stdout, rf"(?s){cluster.id} +{snapshot['volume']} +20.*second +{cluster.id}")
        cluster.ctl("snapshot", "copy", "away", "back", "--from", other_url)
        cluster.ctl("snapshot", "delete", "away", "--from", other_url)
        self.assertEqual((snapshot_names(cluster), snapshot_names(cluster, "--from", other_url)), (["back", "second"], []))

    def check_verification(self, cluster):
        result = result_of(cluster, "backup", "verify")
        self.assertGreater(result["bytes"], 1 << 20)
        verification = backup_status(cluster)["verification"]
        self.assertEqual((verification["ok"], verification["lsn"]), (True, result["lsn"]))
        self.assertEqual(backup_metrics(cluster)["verification_failed"], 0)
        self.assertFalse((cluster.directory / "var/backup-verify").exists())

    @check
    def test_a_cluster_is_backed_up_to_its_data_directory_by_default(self):
        started_us = now_us()
        with self.backup_cluster() as cluster:
            create_filler_table(cluster)
            write_filler(cluster, 1)
            status, directory = wait_until_backed_up(cluster), cluster.directory / "var/backup"
            self.assertEqual((status["url"], status["retention_days"], status["gap_us"]), (f"file://{directory}", 1, 0))
            self.assertTrue(started_us < status["earliest_restorable_us"] <= status["latest_restorable_us"] <= now_us(), status)
            self.assertGreater(status["stored_bytes"], 1 << 20)
            self.assertIn("shares a disk with the data", cluster.ctl("status").stdout)
            self.assertEqual(stat.S_IMODE(directory.stat().st_mode), 0o700)
            self.check_snapshots(cluster, str(cluster.directory / "elsewhere"))
            self.check_verification(cluster)
            self.assertEqual(cluster.status()["health"]["warnings"], [])

    def test_the_backup_process_returns_the_memory_of_an_export(self):
        settings = {**FREQUENT_UPLOADS, "checkpoint_interval_ms": 1000, "backup_export_interval_s": 2}
        with self.cluster(settings=settings, change=one_instance) as cluster:
            create_filler_table(cluster)
            write_filler(cluster, 40)
            pid = wait_for_backup(cluster, lambda status: status["stored_bytes"] > 75 << 20, "the log and an export of the rows")["pid"]
            eventually(lambda: private_memory_bytes(pid) < 16 << 20, 20, "the memory to be returned", interval_s=0.1)

    def test_a_bucket_is_reached_with_credentials_from_the_environment(self):
        with Minio() as minio:
            cluster = self.backup_cluster(backup={"url": minio.url, "retention_days": 7})
            cluster.environment = minio.environment
            with cluster:
                create_filler_table(cluster)
                write_filler(cluster, 1)
                self.assertFalse(wait_until_backed_up(cluster)["shares_disk"])
                self.assertTrue(minio.keys("sixfold/heads/"))
                self.check_snapshots(cluster, f"s3://{minio.bucket}/other prefix")
                self.check_verification(cluster)
                self.assertIn("create the bucket", cluster.ctl("backup", "list", "--from", "s3://missing", check=False).stderr)

                # The configuration takes precedence, and its secret appears nowhere.
                cluster.rewrite(lambda config: config.update(aws={"access_key": minio.access_key, "secret_key": "wrong-secret"}))
                cluster.ctl("apply")
                wait_for_backup(cluster, lambda status: "check the credentials" in status["error"], "the refusal")
                shown = cluster.ctl("status").stdout + cluster.ctl("snapshot", "list", check=False).stderr
                self.assertNotRegex(shown + "".join(log.read_text() for log in cluster.logs()), f"wrong-secret|{minio.secret_key}")
                cluster.rewrite(lambda config: config.pop("aws"))
                cluster.ctl("apply")
                self.assertEqual(len(wait_until_backed_up(cluster)["intervals"]), 1)

    def test_the_backup_and_its_operations_survive_crashes(self):
        with self.backup_cluster(backup={"verify_interval_s": 86400}) as cluster:
            create_filler_table(cluster)
            scheduled = wait_for_backup(cluster, lambda status: "verification" in status, "the scheduled verification")["verification"]
            self.assertTrue(scheduled["ok"], scheduled)
            earliest_us = wait_until_backed_up(cluster)["earliest_restorable_us"]
            write_filler(cluster, 0.5)
            cluster.kill("backup")
            write_filler(cluster, 0.5)
            operation = cluster.ctl("snapshot", "create", "interrupted", "--no-wait").stdout.strip()
            cluster.kill_daemon()
            cluster.start()
            cluster.ctl("operation", "wait", operation)
            self.assertEqual(snapshot_names(cluster), ["interrupted"])

            # A shutdown uploads the last commits.
            write_filler(cluster, 0.25)
            committed_us = now_us()
            cluster.stop()
            self.assertGreaterEqual(json.loads((cluster.run / "backup.json").read_text())["latest_restorable_us"], committed_us)
            status = wait_until_backed_up(cluster.start())
            self.assertEqual(([interval["from_us"] for interval in status["intervals"]], status["verification"]), ([earliest_us], scheduled))
            self.check_verification(cluster)


class BackupsOnThreeHosts(IntegrationTest):
    def test_the_backup_follows_the_leader(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        Switch.create()
        with Minio(address="10.77.0.254") as minio, ThreeHosts(self.build, settings=FREQUENT_UPLOADS) as cluster:
            hosts = list(cluster.hosts.values())
            self.assertIn("This cluster has no backup", hosts[0].ctl("status").stdout)
            cluster.rewrite(minio.configure)
            for host in hosts:
                host.ctl("apply")
            cluster.query("CREATE DATABASE before_failure")
            leader = cluster.hosts[hosts[0].leader()]
            self.assertEqual({wait_until_backed_up(host)["host"] for host in hosts}, {leader.name})
            first, second = cluster.others(leader)
            first.ctl("snapshot", "create", "from-a-follower")
            second.ctl("backup", "verify")
            for host in hosts:
                wait_for_backup(host, lambda status: status["verification"]["ok"], f"the verification to reach {host.name}")

            leader.kill()
            eventually(lambda: cluster.query("CREATE DATABASE IF NOT EXISTS after_failure", host=first) == (), 90, "a writer")
            status = wait_until_backed_up(first)
            self.assertEqual((status["host"], len(status["intervals"])), (first.leader(), 1))
            leader.start()
            cluster.wait()
            self.assertEqual(wait_until_backed_up(leader)["pid"], status["pid"])
            self.assertEqual(snapshot_names(leader), ["from-a-follower"])
