"""Tests the backups of encrypted clusters in a real S3 bucket: secrecy, restores, missing keys, forgery and rotation."""
import datetime
import pathlib
import re
import shutil
import tempfile

from lib.backup_objects import readable_bytes, with_valid_checksum
from lib.backups import FREQUENT_UPLOADS, snapshot_names, wait_for_backup, wait_until_backed_up
from lib.encrypted_cluster import ClusterOnDisk
from lib.encrypted_disk import EncryptedDisk, write_key_file
from lib.services.minio import Minio
from lib.runtime_clusters import address_of, ctl_json, listed, query_at, remains_of
from lib.test_case import IntegrationTest, slow

MARKERS = ["MARKERKEY", "MARKERVALUE", "MARKERBLOB", "markertable", "MARKERSTATEMENT"]
COUNT = "SELECT COUNT(*) FROM d.markertable"


def plant_markers(cluster):
    for statement in ("CREATE DATABASE d", "CREATE TABLE d.markertable (k VARBINARY(20) PRIMARY KEY, v TEXT, b MEDIUMBLOB)",
                      "INSERT INTO d.markertable VALUES ('MARKERKEY', 'MARKERVALUE', REPEAT('MARKERBLOB', 20000))",
                      "CREATE PROCEDURE d.p() SELECT 'MARKERSTATEMENT'"):
        cluster.query(statement)
    cluster.ctl("snapshot", "create", "first")


class EncryptedBackups(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        cls.minio = cls.enterClassContext(Minio())

    def setUp(self):
        self.prefix = self._testMethodName + "/"
        self.url = f"s3://{self.minio.bucket}/{self._testMethodName}"
        self.keys = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="sixfold-keys-")))
        self.key = self.new_key("first")

    def new_key(self, name):
        return write_key_file(self.keys / name)

    def new_machine(self, key_file, **sections):
        """Returns a cluster on a disk of its own that can reach the bucket. Without a key file, it is not encrypted."""
        return ClusterOnDisk(self.build, self.enterContext(EncryptedDisk()), key_file and {"key_file": str(key_file)},
                             lambda config: config.update(aws=dict(self.minio.aws), **sections), settings=FREQUENT_UPLOADS, mounts=1)

    def backed_up(self, key_file):
        """Returns a cluster whose backup is in the bucket."""
        return self.new_machine(key_file, backup={"url": self.url})

    def objects(self, prefix=""):
        return {key.removeprefix(self.prefix): self.minio.get(key) for key in self.minio.keys(self.prefix + prefix)}

    def markers_in(self, objects):
        self.assertTrue(any("/log/" in name for name in objects), list(objects))
        text = b"".join(name.encode() + readable_bytes(stored) for name, stored in objects.items())
        return [marker for marker in MARKERS if marker.encode() in text]

    def refusal(self, cluster, *arguments):
        done = cluster.ctl(*arguments, check=False)
        self.assertEqual(done.returncode, 1, done.stdout)
        return done.stderr

    def restored_rows(self, cluster, *options):
        """Restores into an encrypted cluster, deletes it again, and returns the number of rows that it had."""
        new = cluster.id + "-r"
        cluster.ctl("cluster", "restore", new, *options)
        ((rows, encrypted),) = query_at(address_of(cluster, new), "SELECT COUNT(*), @@sixfold_storage_encrypted FROM d.markertable")
        self.assertEqual(encrypted, 1)
        self.assertEqual(cluster.disk.find("MARKERBLOB"), [] if "encryption" in cluster.config["clusters"][0] else ["MARKERBLOB"])
        cluster.ctl("cluster", "delete", new, "--skip-final-snapshot")
        return rows

    def test_the_bucket_reveals_nothing_and_restores_any_time(self):
        with self.backed_up(self.key) as cluster:
            plant_markers(cluster)
            cluster.query("INSERT INTO d.markertable (k) VALUES ('2')")
            moment = datetime.datetime.now(datetime.timezone.utc).isoformat()
            cluster.query("INSERT INTO d.markertable (k) VALUES ('3')")
            self.assertEqual(self.restored_rows(cluster, "--time", moment), 2)
            self.assertRegex(cluster.ctl("snapshot", "list").stdout, r"first .* yes\n")
        objects = self.objects()
        self.assertEqual(self.markers_in(objects), [])
        # The key of the deleted cluster is gone with its backup.
        self.assertEqual([re.sub(r"/[-0-9a-f]{36}/", "/", name) for name in objects if name.startswith("keys/")],
                         [f"keys/{cluster.id}/1", f"keys/{cluster.id}/2"])

    @slow
    def test_exported_rows_are_encrypted_and_verified(self):
        def export_often(config):
            config["settings"]["backup_export_interval_s"] = 1
        cluster = self.backed_up(self.key)
        cluster.rewrite(export_often)
        with cluster:
            plant_markers(cluster)
            wait_for_backup(cluster, lambda _: any(
                "/chunks/" in key and len(self.minio.get(key)) > 200 for key in self.minio.keys(f"{self.prefix}volumes/")), "an export")
            cluster.ctl("backup", "verify")
            self.assertEqual(self.restored_rows(cluster, "--latest"), 1)
        self.assertEqual(self.markers_in(self.objects()), [])

    @slow
    def test_a_restore_encrypts_an_unencrypted_backup(self):
        with self.backed_up(None) as cluster:
            new = cluster.id + "-e"
            plant_markers(cluster)
            cluster.ctl("cluster", "restore", new, "--snapshot", "first", "--key-file", self.key)
            self.assertEqual(query_at(address_of(cluster, new), COUNT), ((1,),))
            cluster.ctl("cluster", "delete", new, "--final-snapshot", "last")
            snapshots = {each["name"]: each["encrypted"] for each in ctl_json(cluster, "snapshot", "list")["snapshots"]}
            self.assertEqual(snapshots, {"first": False, "last": True})
            self.assertIn("needs the master key file:", self.refusal(cluster, "cluster", "restore", new, "--snapshot", "last"))
            self.assertEqual(self.restored_rows(cluster, "--snapshot", "last", "--key-file", self.key), 1)
            self.assertEqual(self.markers_in(self.objects(f"volumes/{new}/")), [])
            cluster.ctl("snapshot", "delete", "last")
            self.assertEqual([key for key in self.minio.keys(self.prefix) if f"/{new}/" in key], [])
        self.assertEqual(self.markers_in(self.objects(f"volumes/{cluster.id}/")), MARKERS)  # The search can find them.

    @slow
    def test_a_new_machine_needs_only_the_bucket_and_the_right_key(self):
        copy = f"{self.url}-copy"
        with self.backed_up(self.key) as original:
            plant_markers(original)
            original.ctl("snapshot", "copy", "first", "copied", "--to", copy)
            original.query("INSERT INTO d.markertable (k) VALUES ('2')")
        before = self.objects()
        with self.new_machine(self.new_key("wrong")) as machine:
            self.assertEqual(snapshot_names(machine, "--from", self.url), ["first"])
            for point in (["--latest"], ["--snapshot", "first"]):
                error = self.refusal(machine, "cluster", "restore", machine.id + "-r", *point, "--from", self.url)
                self.assertIn("is encrypted, and needs the master key file:", error)
                self.assertNotIn("damaged", error)
            self.assertEqual((self.objects(), remains_of(machine.disk.path, machine.id + "-r")), (before, []))
            self.minio.delete(next(self.prefix + name for name in before if name.startswith("keys/")))  # One copy is enough.
            self.assertEqual(self.restored_rows(machine, "--latest", "--from", self.url, "--key-file", self.key), 2)
            self.assertEqual(self.restored_rows(machine, "--snapshot", "copied", "--from", copy, "--key-file", self.key), 1)
        self.assertEqual(self.markers_in({key: self.minio.get(key) for key in self.minio.keys(f"{self._testMethodName}-copy/")}), [])

    @slow
    def test_forged_and_swapped_objects_are_refused(self):
        with self.backed_up(self.key) as original:
            plant_markers(original)
        logs = {name: stored for name, stored in self.objects().items() if "/log/" in name}
        (name, stored), (_, other) = list(logs.items())[:2]
        self.assertEqual(with_valid_checksum(name, stored), stored)
        forgeries = {"fails authentication": [stored[:60] + bytes([stored[60] ^ 1]) + stored[61:], other],
                     "replaced by an unencrypted object": [stored[:12] + bytes(4) + stored[16:]]}
        with self.new_machine(self.key) as machine:
            machine.allow_error(f"cannot use backup object .*{name}")
            for reason, versions in forgeries.items():
                for forged in versions:
                    self.minio.put(self.prefix + name, with_valid_checksum(name, forged))
                    self.assertIn(reason, self.refusal(machine, "cluster", "restore", machine.id + "-r", "--snapshot", "first", "--from", self.url))
                    self.assertEqual(set(listed(machine)), {machine.id})
            self.minio.put(self.prefix + name, stored)
            self.assertEqual(self.restored_rows(machine, "--snapshot", "first", "--from", self.url), 1)

    @slow
    def test_after_a_rotation_only_the_new_key_restores(self):
        old_key, new_key = shutil.copy(self.key, self.new_key("old")), self.new_key("new")
        with self.backed_up(self.key) as cluster:
            plant_markers(cluster)
            cluster.ctl("cluster", "clone", cluster.id + "-c")
            cluster.ctl("cluster", "delete", cluster.id + "-c", "--final-snapshot", "retained")
            self.key.write_text(new_key.read_text() + self.key.read_text())
            cluster.ctl("encryption", "rotate")
            cluster.query("INSERT INTO d.markertable (k) VALUES ('2')")
            wait_until_backed_up(cluster)
        with self.new_machine(old_key) as machine:
            for point, rows in ((["--latest"], 2), (["--snapshot", "retained"], 1)):
                self.assertIn("needs the master key", self.refusal(machine, "cluster", "restore", machine.id + "-r", *point, "--from", self.url))
                self.assertEqual(self.restored_rows(machine, *point, "--from", self.url, "--key-file", new_key), rows)

    @slow
    def test_a_lost_data_key_is_stored_again_or_else_stops_the_backup(self):
        with self.backed_up(self.key) as cluster:
            plant_markers(cluster)
            keys = self.objects("keys/")
            for name in keys:
                self.minio.delete(self.prefix + name)
            wait_for_backup(cluster, lambda _: self.objects("keys/") == keys, "the key to be stored again")
            cluster.stop()
            for name in keys:
                self.minio.delete(self.prefix + name)
            before = self.objects()
            cluster.allow_error("data key is missing")
            cluster.start()
            wait_for_backup(cluster, lambda status: "its data key is missing" in status["error"], "the error")
            self.assertEqual(self.objects(), before)
            for name, stored in keys.items():
                self.minio.put(self.prefix + name, stored)
            self.assertEqual(len(wait_until_backed_up(cluster)["intervals"]), 1)
