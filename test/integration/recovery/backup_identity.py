"""Tests that a snapshot or a restore never silently holds other data than was asked for.

The backup location may hold the log of files that were put back, of a duplicate, or of an earlier cluster with the same ID.
"""
import datetime
import shutil

from lib.backups import FREQUENT_UPLOADS, backup_status, now_us, one_instance, timestamp, wait_for_backup, wait_until_backed_up
from lib.cluster import apply_edited_export
from lib.runtime_clusters import address_of, query_at
from lib.test_case import IntegrationTest, slow


def copy_files(source, target):
    """Replaces the data directory and the mounts in `target` with those in `source`."""
    for name in ("var", "az-a", "az-b", "az-c"):
        shutil.rmtree(target / name, ignore_errors=True)
        shutil.copytree(source / name, target / name, symlinks=True, ignore=shutil.ignore_patterns("*.sock"))


def contents_of(directory):
    return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}


def insert(cluster, *ids):
    for row_id in ids:
        cluster.query(f"INSERT INTO d.t VALUES ({row_id})")


def create_table(cluster):
    cluster.query("CREATE DATABASE d")
    cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY)")
    insert(cluster, 1)
    wait_until_backed_up(cluster)


class BackupIdentity(IntegrationTest):
    def backup_cluster(self):
        """Returns a cluster whose backup is in the directory `bucket`, beside its data."""
        cluster = self.cluster(settings=FREQUENT_UPLOADS, change=one_instance)
        cluster.rewrite(lambda config: config.update(backup={"url": str(cluster.directory / "bucket")}))
        return cluster

    def duplicate_of(self, cluster):
        """Returns a cluster, not yet started, with copies of the files of `cluster` and with the same backup location."""
        duplicate = self.backup_cluster()
        self.addCleanup(duplicate.clean_up)
        duplicate.rewrite(lambda config: config.update(id=cluster.id, backup={"url": str(cluster.directory / "bucket")}))
        duplicate.allow_error(r"(snapshot|backup)\) failed")
        copy_files(cluster.directory, duplicate.directory)
        return duplicate

    def check_foreign(self, cluster):
        status = wait_for_backup(cluster, lambda status: status["foreign"] and "copied or moved" in status["error"], "the refusal")
        self.assertIn("this cluster is not backed up", cluster.ctl("backup", "show", check=False).stdout)
        self.assertEqual((status["state"], status["intervals"]), ("failing", []))
        self.assertIn("sixfoldctl backup claim", "".join(cluster.status()["health"]["warnings"]))

    def check_restore(self, cluster, options, ids):
        """Checks the rows that a restore yields, and returns its output."""
        new = cluster.id + "-new"
        output = cluster.ctl("cluster", "restore", new, *options).stdout
        self.assertEqual([row[0] for row in query_at(address_of(cluster, new), "SELECT id FROM d.t ORDER BY id")], ids)
        cluster.ctl("cluster", "delete", new, "--skip-final-snapshot")
        return output

    def refusal(self, cluster, *arguments):
        done = cluster.ctl(*arguments, check=False)
        self.assertEqual(done.returncode, 1, done.stdout)
        return done.stderr

    @slow
    def test_a_snapshot_after_the_files_were_put_back_holds_the_current_data(self):
        with self.backup_cluster() as cluster:
            create_table(cluster)
            cluster.stop()
            copy_files(cluster.directory, cluster.directory / "old")
            cluster.start()
            insert(cluster, *range(10, 20))
            cluster.stop()
            cluster.start()
            wait_until_backed_up(cluster)
            cluster.stop()
            copy_files(cluster.directory / "old", cluster.directory)
            cluster.start()
            cluster.ctl("backup", "claim")
            insert(cluster, 2)
            cluster.ctl("snapshot", "create", "now")
            self.check_restore(cluster, ["--snapshot", "now"], [1, 2])

    def test_a_duplicate_changes_nothing_in_the_backup_of_the_original(self):
        with self.backup_cluster() as cluster:
            create_table(cluster)
            cluster.ctl("snapshot", "create", "kept")
            cluster.stop()
            bucket = cluster.directory / "bucket"
            before = contents_of(bucket)
            with self.duplicate_of(cluster) as duplicate:
                insert(duplicate, 3)
                self.check_foreign(duplicate)
                for command in ("snapshot create new", "snapshot delete kept", "snapshot tag kept a=b", "snapshot copy kept new",
                                "backup verify", f"cluster restore {duplicate.id}-new --latest"):
                    self.assertIn("copied or moved", self.refusal(duplicate, *command.split()), command)
                self.check_restore(duplicate, ["--snapshot", "kept"], [1])
                self.assertEqual(contents_of(bucket), before)

                cluster.start()
                insert(cluster, 2)
                self.assertEqual(len(wait_until_backed_up(cluster)["intervals"]), 1)
                self.assertIn("still writing", self.refusal(duplicate, "backup", "claim"))
                duplicate.rewrite(lambda config: config.update(backup={"url": str(duplicate.directory / "bucket")}))
                duplicate.ctl("apply")
                wait_until_backed_up(duplicate)
                self.assertIn("copied or moved", self.refusal(duplicate, "snapshot", "delete", "kept", "--from", str(bucket)))
            self.check_restore(cluster, ["--latest"], [1, 2])

    def test_a_moved_cluster_continues_the_backup_after_a_claim(self):
        with self.backup_cluster() as cluster:
            create_table(cluster)
            earliest_us = backup_status(cluster)["earliest_restorable_us"]
            cluster.stop()
            with self.duplicate_of(cluster) as moved:
                insert(moved, 2)
                self.check_foreign(moved)
                moved.ctl("backup", "claim")
                self.assertEqual([period["from_us"] for period in wait_until_backed_up(moved)["intervals"]], [earliest_us])
                self.check_restore(moved, ["--latest"], [1, 2])
            cluster.start()
            self.check_foreign(cluster)

    def test_a_backup_inside_the_data_directory_continues_in_a_duplicate(self):
        with self.cluster(settings=FREQUENT_UPLOADS, change=one_instance) as cluster:
            create_table(cluster)
            earliest_us = backup_status(cluster)["earliest_restorable_us"]
            cluster.stop()
            duplicate = self.duplicate_of(cluster)
            duplicate.rewrite(lambda config: config.pop("backup"))
            with duplicate:
                self.assertEqual(wait_until_backed_up(duplicate)["earliest_restorable_us"], earliest_us)
            cluster.start()

    def test_a_backup_without_an_owner_record_continues_after_an_upgrade(self):
        with self.backup_cluster() as cluster:
            create_table(cluster)
            cluster.stop()
            (cluster.directory / "var/control/identity").unlink()
            shutil.rmtree(cluster.directory / "bucket/owners")
            cluster.start()
            self.assertEqual(len(wait_until_backed_up(cluster)["intervals"]), 1)
            self.assertEqual(len(contents_of(cluster.directory / "bucket/owners")), 1)

    @slow
    def test_an_unrecognized_duplicate_does_not_displace_the_running_original(self):
        with self.backup_cluster() as cluster:
            create_table(cluster)
            cluster.stop()
            duplicate = self.duplicate_of(cluster)
            (duplicate.directory / "var/control/identity").unlink()
            cluster.start()
            wait_until_backed_up(cluster)
            with duplicate:
                insert(cluster, 2)
                insert(duplicate, 3)
                wait_for_backup(duplicate, lambda status: "duplicate" in status["error"], "the error of the duplicate")
                duplicate.allow_error(r"snapshot.*failed")
                self.assertIn("another process", self.refusal(duplicate, "snapshot", "create", "wrong"))
                self.assertIn("another cluster", self.refusal(duplicate, "cluster", "restore", cluster.id + "-new", "--latest"))
                cluster.ctl("snapshot", "create", "right")
                self.assertEqual(backup_status(cluster)["state"], "ok")
            self.check_restore(cluster, ["--snapshot", "right"], [1, 2])

    @slow
    def test_a_restore_names_an_earlier_volume_and_a_missing_head(self):
        with self.backup_cluster() as cluster:
            create_table(cluster)
            moment = datetime.datetime.now(datetime.timezone.utc).isoformat()
            wait_until_backed_up(cluster)
            cluster.stop()
            head = next((cluster.directory / "bucket/heads").glob("*/*/*"))
            volume = head.parent.name
            for name in ("var", "az-a", "az-b", "az-c"):
                shutil.rmtree(cluster.directory / name)
            cluster.start()
            create_table(cluster)
            insert(cluster, 2)
            self.assertIn(volume, self.refusal(cluster, "cluster", "restore", cluster.id + "-new", "--time", moment))
            self.assertRegex(self.check_restore(cluster, ["--latest"], [1, 2]), f"warning: .*{volume}")
            head.unlink()
            self.assertRegex(self.check_restore(cluster, ["--latest", "--source", volume], [1]), f"warning: .*{head.name}")

    def test_a_new_backup_reaches_back_to_the_last_commit(self):
        cluster = self.backup_cluster()
        cluster.rewrite(lambda config: config["backup"].update(enabled=False))
        with cluster:
            for statement in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)", "INSERT INTO d.t VALUES (1)"):
                cluster.query(statement)
            moment = timestamp(now_us())
            cluster.rewrite(lambda config: config["backup"].update(enabled=True))
            cluster.ctl("apply")
            wait_until_backed_up(cluster)
            insert(cluster, 2)
            self.check_restore(cluster, ["--time", moment], [1])

    def test_a_deletion_keeps_the_cluster_unless_its_snapshots_are_safe(self):
        with self.backup_cluster() as cluster:
            new = cluster.id + "-new"
            cluster.allow_error(r"delete.*failed")
            cluster.ctl("cluster", "create", new)
            query_at(address_of(cluster, new), "CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)")
            cluster.ctl("--cluster", new, "snapshot", "create", "first")
            damaged = min((cluster.directory / "bucket/volumes" / new).glob("*/*/log/*"))
            query_at(address_of(cluster, new), "INSERT INTO d.t VALUES (1)")
            damaged.write_bytes(damaged.read_bytes()[:-1])
            self.assertIn(damaged.name, self.refusal(cluster, "cluster", "delete", new, "--final-snapshot", "last"))

            data_dir = cluster.directory / "var/clusters" / new
            apply_edited_export(cluster, lambda config: config["backup"].update(url=str(data_dir / "backup")), cluster_id=new)
            self.assertIn("would be deleted", self.refusal(cluster, "cluster", "delete", new, "--final-snapshot", "last"))
            cluster.ctl("--cluster", new, "snapshot", "create", "inside")
            self.assertIn("snapshot inside", self.refusal(cluster, "cluster", "delete", new, "--skip-final-snapshot"))
            cluster.ctl("snapshot", "copy", "inside", "inside", "--from", str(data_dir / "backup"))
            cluster.ctl("snapshot", "delete", "inside", "--from", str(data_dir / "backup"))
            cluster.ctl("cluster", "delete", new, "--skip-final-snapshot")
            self.check_restore(cluster, ["--snapshot", "inside"], [1])

    def test_an_emptied_location_gets_a_new_full_backup(self):
        with self.backup_cluster() as cluster:
            create_table(cluster)
            earliest_us = backup_status(cluster)["earliest_restorable_us"]
            (cluster.directory / "bucket").rename(cluster.directory / "removed")
            wait_for_backup(cluster, lambda status: status["state"] == "ok" and status["earliest_restorable_us"] > earliest_us,
                            "a new full backup")
            cluster.ctl("snapshot", "create", "kept")
            self.assertIn("job create_snapshot kept succeeded", (cluster.directory / "var/log/backup-jobs.log").read_text())

            other, new = str(cluster.directory / "other"), cluster.id + "-new"
            self.assertIn("does not exist", self.refusal(cluster, "snapshot", "list", "--from", other))
            cluster.ctl("snapshot", "copy", "kept", "copied", "--to", other)
            self.assertIn("snapshots: copied", self.refusal(cluster, "cluster", "restore", new, "--latest", "--from", other))
            self.assertIn("belongs to", self.refusal(cluster, "cluster", "restore", new, "--snapshot", "kept", "--source", "unknown"))
            self.check_restore(cluster, ["--snapshot", "copied", "--from", other], [1])
