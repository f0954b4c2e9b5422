"""Searches the raw disk of an encrypted cluster for its data, and starts the cluster with missing keys and lost files."""
import contextlib
import fcntl
import os
import pathlib
import re
import secrets
import shutil
import struct
import subprocess

from lib.cluster import eventually
from lib.encrypted_cluster import ClusterOnDisk
from lib.encrypted_disk import EncryptedDisk, write_key_file
from lib.runtime_clusters import ClusterApi, address_of, ctl_json, query_at, remains_of
from lib.test_case import IntegrationTest, slow
from lib.workload import prepare_load

FS_IOC_REMOVE_ENCRYPTION_KEY = 0xC0406618
FS_IOC_GET_ENCRYPTION_POLICY_EX = 0xC0096616
NOBODY = 65534


def data_key_of(directory):
    """Returns the ID of the key in a directory's fscrypt policy."""
    descriptor = os.open(directory, os.O_RDONLY)
    try:
        return fcntl.ioctl(descriptor, FS_IOC_GET_ENCRYPTION_POLICY_EX, struct.pack("Q24x", 24))[16:32].hex()
    finally:
        os.close(descriptor)


def remove_key(directory, key_id):
    descriptor = os.open(directory, os.O_RDONLY)
    try:
        fcntl.ioctl(descriptor, FS_IOC_REMOVE_ENCRYPTION_KEY, struct.pack("II32s24x", 2, 0, bytes.fromhex(key_id)))
    finally:
        os.close(descriptor)


def listing(disk):
    return {path: (path.lstat().st_size, path.lstat().st_mtime_ns) for path in disk.path.rglob("*")}


def copy_ids(cluster):
    return sorted(copy["id"] for copy in cluster.status()["copies"])


def plant_markers(cluster):
    """Stores a different marker in each kind of place. Returns the places, and those that are visible on the raw disk."""
    import pymysql
    markers = {place: secrets.token_hex(16) for place in ("key", "value", "blob", "statement", "outfile", "spill", "secret", "configuration")}
    cluster.ctl("tag", "set", f"marker={markers['configuration']}")
    status, response = cluster.api("POST", "/v1/secrets", {"name": "marker", "secret_string": markers["secret"]})
    assert status == 200, response
    with contextlib.closing(cluster.connect(timeout_s=60)) as connection, connection.cursor(pymysql.cursors.SSCursor) as cursor:
        for statement in (
                "CREATE DATABASE d", "USE d", "CREATE TABLE t (k VARCHAR(40) PRIMARY KEY, v VARCHAR(40), b LONGBLOB)",
                f"INSERT INTO t VALUES ('{markers['key']}', '{markers['value']}', CONCAT(RANDOM_BYTES(1000), '{markers['blob']}', RANDOM_BYTES(1000)))",
                f"SELECT '{markers['outfile']}' INTO OUTFILE '{cluster.directory}/var/files/out'",
                "SET GLOBAL log_output = 'FILE', GLOBAL general_log = ON", f"DO '{markers['statement']}'", "SET tmp_table_size = 65536",
                # The result is larger than the socket's buffers, so its temporary file remains open during the search.
                "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 900) "
                f"SELECT CONCAT(i, REPEAT(REVERSE('{markers['spill'][::-1]}'), 1000)) AS s FROM n ORDER BY s"):
            cursor.execute(statement)
        cursor.fetchone()
        eventually(lambda: any(markers["statement"] in log.read_text() for log in cluster.logs()), what="the general log")
        found = cluster.disk.find(*markers.values())
    return set(markers), {place for place, marker in markers.items() if marker in found}


class EncryptedDirectories(IntegrationTest):
    def disk(self, **options):
        return self.enterContext(EncryptedDisk(**options))

    def unstarted(self, disk, **options):
        cluster = ClusterOnDisk(self.build, disk, **options)
        self.addCleanup(cluster.clean_up)
        return cluster

    def test_markers_are_visible_without_encryption(self):
        with ClusterOnDisk(self.build, self.disk(), encryption=None) as cluster:
            places, visible = plant_markers(cluster)
            self.assertEqual(visible, places - {"secret"})  # The store has its own encryption.
            self.assertEqual(cluster.encryption(), {"enabled": False})
            with self.assertRaisesRegex(Exception, "3185.*this cluster is not encrypted"):
                cluster.query("ALTER TABLE d.t ENCRYPTION='Y'")
            cluster.rewrite(lambda config: config.update(encryption={"key_file": str(cluster.disk.key_file)}))
            self.assertIn("cannot be encrypted in place", cluster.ctl("apply", check=False).stderr)
            cluster.stop()
            before = listing(cluster.disk)
            self.assertIn("restore a backup", cluster.refusal())
            self.assertEqual(listing(cluster.disk), before)

    def test_markers_are_hidden_and_a_missing_key_changes_nothing(self):
        disk = self.disk()
        with ClusterOnDisk(self.build, disk) as cluster:
            self.assertEqual(plant_markers(cluster)[1], set())
            self.assertEqual(cluster.encryption()["key_copies"], 7)
            self.assertRegex(cluster.api_text("GET", "/metrics")[1], r"\nsixfold_encrypted(\{.*\})? 1\n")
            self.assertRegex(pathlib.Path(f"/proc/{cluster.pids()['db-1']}/limits").read_text(), r"Max core file size +0 +0 ")
            copies, rows = copy_ids(cluster), cluster.query("SELECT * FROM d.t")
            cluster.crash()
            disk.remount()

            before, key = listing(disk), disk.key_file.read_text()
            disk.key_file.unlink()
            self.assertIn("cannot read the key file", cluster.refusal())
            write_key_file(disk.key_file)
            self.assertIn("does not contain the master key", cluster.refusal())
            disk.key_file.write_text(key)
            section = cluster.config["clusters"][0]["encryption"]
            cluster.rewrite(lambda config: config.pop("encryption"))
            self.assertIn("has no section `encryption`", cluster.refusal())
            self.assertEqual(listing(disk), before)

            cluster.rewrite(lambda config: config.update(encryption=section))
            cluster.start()
            self.assertEqual((copy_ids(cluster), cluster.query("SELECT * FROM d.t")), (copies, rows))
            cluster.stop()
            self.assertFalse((cluster.directory / "var/control/sixfold.yaml").exists(), "a clean stop locks the directories")
            self.assertNotIn("remain readable", cluster.logs()[-1].read_text())

    def test_unprepared_file_system_is_refused_with_the_remedy(self):
        disk = self.disk(encrypt=False)
        cluster = self.unstarted(disk)
        before = listing(disk)
        self.assertRegex(cluster.refusal(), r"tune2fs -O encrypt /dev/loop\d+")
        self.assertEqual(listing(disk), before)

    def test_key_file_inside_data_dir_is_refused(self):
        disk = self.disk()
        cluster = self.unstarted(disk, encryption={"key_file": str(disk.path / "var/key")})
        write_key_file(disk.path / "var/key")
        self.assertIn("which it is meant to protect", cluster.refusal())

    def test_key_file_in_the_backup_and_token_in_data_dir_are_refused(self):
        disk = self.disk()
        (disk.path / "backup").mkdir()
        cluster = self.unstarted(disk, encryption={"key_file": str(write_key_file(disk.path / "backup/key"))},
                                 change=lambda config: config.update(backup={"url": str(disk.path / "backup")}))
        self.assertIn("which it is meant to protect", cluster.refusal())
        cluster.rewrite(lambda config: config.update(encryption={"vault_key": "main", "vault_token_file": str(disk.path / "var/token")}))
        self.assertIn("which it is meant to protect", cluster.refusal())

    @slow
    def test_scrub_does_not_take_locked_files_for_lost_ones(self):
        disk, second = self.disk(), self.disk()
        settings = {"scrub_interval_ms": 100, "group_bytes": 1 << 20, "open_groups_max": 4}  # Only closed groups are hidden.
        with ClusterOnDisk(self.build, disk, change=lambda config: config["azs"][0].update(mounts=[str(second.path)]), settings=settings) as cluster:
            cluster.allow_error("is locked|Required key not available")
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (k INT PRIMARY KEY AUTO_INCREMENT, v TEXT)")
            for _ in range(8):
                cluster.query("INSERT INTO d.t (v) WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 900) "
                              "SELECT HEX(RANDOM_BYTES(600)) FROM n")
                cluster.ctl("copy", "verify")
            eventually(lambda: len(list(second.path.rglob("data.mdb"))) > 20, what="the splits")
            key_id, log = cluster.encryption()["data_key_id"], disk.path / "var/log/storage-az-a.log"
            cluster.kill_daemon()  # Nothing adds the key now.
            remove_key(second.path, key_id)
            eventually(lambda: re.search("scrub: postponed|corrupt|taken offline", log.read_text()), what="the scrub")
            cluster.start()
            cluster.ctl("wait", "--healthy")
            cluster.ctl("copy", "verify")
            self.assertNotRegex(log.read_text(), "corrupt|rebuil")

    @slow
    def test_one_copy_of_the_wrapped_key_is_enough(self):
        disk = self.disk()
        with ClusterOnDisk(self.build, disk) as cluster:
            cluster.query("CREATE DATABASE kept")
            cluster.stop()
            shutil.rmtree(disk.path / "var")
            (disk.path / "var").mkdir()
            first, *others = sorted(disk.path.glob("az-*/*/*.wrapped-key"))
            good = first.read_text()
            for path in (first, *others):
                path.unlink()
            self.assertIn("the wrapped data key", cluster.refusal())
            first.write_text(good[:-9])
            self.assertIn("no copy of the wrapped data key can be read", cluster.refusal())
            others[-1].write_text(good)
            cluster.allow_error("backup")  # The backup was in data_dir.
            cluster.start()
            self.assertIn(("kept",), cluster.query("SHOW DATABASES"))
            self.assertEqual([path.read_text() for path in disk.path.rglob("*.wrapped-key")], [good] * 7)

    @slow
    def test_removed_key_is_added_again_and_no_commit_is_lost(self):
        disk = self.disk()
        with ClusterOnDisk(self.build, disk, settings={"replace_after_s": 1}) as cluster:
            cluster.allow_error("is locked|Required key not available")
            copies, key_id = copy_ids(cluster), cluster.encryption()["data_key_id"]
            with prepare_load(cluster) as load:
                load.wait_for_progress(50)
                remove_key(disk.path, key_id)
                eventually(lambda: "The key was added again" in cluster.ctl("event", "list").stdout, what="the event")
                load.wait_for_progress(50)
                cluster.wait()
                self.assertEqual(copy_ids(cluster), copies)
                cluster.crash()
            disk.remount()
            cluster.start()
            with contextlib.closing(cluster.connect(database="load_test")) as connection:
                self.assertEqual(load.check(connection), [])

    @slow
    def test_remounted_replaced_and_added_disks_and_the_archive(self):
        disk, second, unprepared = self.disk(), self.disk(), self.disk(encrypt=False)
        archive = disk.path / "archive"
        archive.mkdir()

        def use_second_disk(config):
            config["azs"][0]["mounts"][1] = str(second.path)
        with ClusterOnDisk(self.build, disk, change=use_second_disk, settings={"archive_dir": str(archive), "segment_bytes": 65536}) as cluster:
            key_id, copies, marker = cluster.encryption()["data_key_id"], copy_ids(cluster), secrets.token_hex(16)
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (k INT PRIMARY KEY AUTO_INCREMENT, v TEXT)")
            for _ in range(40):
                cluster.query(f"INSERT INTO d.t (v) VALUES ('{marker}')")
            archived = eventually(lambda: list(archive.glob("*/*")), what="an archived segment")
            self.assertEqual(data_key_of(archived[0].parent), key_id)

            cluster.ctl("copy", "detach", "2")
            cluster.kill_daemon()  # Nothing adds the key now.
            eventually(lambda: second.remount() is None, what="the remount")
            before = listing(second)
            self.assertIn("is locked", cluster.ctl("copy", "attach", "2", check=False).stderr)
            self.assertIn("is locked", cluster.ctl("copy", "replace", "az-a", str(second.path), check=False).stderr)
            self.assertEqual(listing(second), before)
            cluster.start_daemon()
            eventually(cluster.encryption, what="sixfoldd")
            eventually(lambda: second.remount() is None, what="the remount")
            cluster.ctl("copy", "attach", "2")
            cluster.wait()
            self.assertEqual(copy_ids(cluster), copies)

            cluster.ctl("copy", "detach", "2")
            eventually(lambda: second.unmount() is None, what="the unmount")
            subprocess.run(["mount", "--bind", unprepared.path, second.path], check=True)
            self.assertIn("tune2fs -O encrypt", cluster.ctl("copy", "replace", "az-a", str(second.path), check=False).stderr)
            self.assertEqual(os.listdir(second.path), ["lost+found"])
            eventually(lambda: second.unmount() is None, what="the unmount")
            replacement = self.disk()
            subprocess.run(["mount", "--bind", replacement.path, second.path], check=True)
            cluster.ctl("copy", "replace", "az-a", str(second.path))
            cluster.wait(60)
            self.assertEqual(data_key_of(second.path / f"sixfold-{cluster.id}"), key_id)

            added = self.disk()
            cluster.allow_error(r"\(disk-add\) failed: .* cannot be encrypted")
            self.assertIn("tune2fs -O encrypt", cluster.ctl("disk", "add", "az-b", str(unprepared.path), check=False).stderr)
            cluster.ctl("disk", "add", "az-b", str(added.path))
            self.assertEqual(data_key_of(added.path / f"sixfold-{cluster.id}"), key_id)
            eventually(lambda: cluster.encryption()["key_copies"] == 8, what="the copies of the wrapped key")
            self.assertEqual([each.find(marker) for each in (disk, second, replacement, added)], [[]] * 4)

    @slow
    def test_clone_of_an_encrypted_cluster(self):
        disk = self.disk()
        with ClusterOnDisk(self.build, disk) as cluster:
            clone, marker = f"{cluster.id}-clone", secrets.token_hex(16)
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t SELECT 'source' AS v")
            ctl_json(cluster, "cluster", "clone", clone)
            query_at(address_of(cluster, clone), f"CREATE TABLE d.own SELECT '{marker}' AS v")
            self.assertEqual(cluster.encryption("--cluster", clone)["data_key_id"], cluster.encryption()["data_key_id"])
            self.assertEqual(set(ctl_json(cluster, "encryption", "rotate", "--all")["clusters"]), {cluster.id, clone})
            cluster.stop()
            disk.remount()
            self.assertEqual(disk.find(marker), [])
            cluster.start()
            rows = eventually(lambda: query_at(address_of(cluster, clone), "SELECT * FROM d.t, d.own"), 60, "the clone")
            self.assertEqual(rows, (("source", marker),))

    @slow
    def test_encrypted_run_time_cluster_of_an_unencrypted_cluster(self):
        disk = self.disk()
        with ClusterOnDisk(self.build, disk, encryption=None) as owner:
            api, marker, clone = ClusterApi(owner), secrets.token_hex(16), f"{owner.id}-clone"
            section = {"encryption": {"key_file": str(disk.key_file)}}
            secret = api.create("secret", section, inherit="all")
            api.query(secret, "CREATE DATABASE d", f"CREATE TABLE d.t SELECT '{marker}' AS v")
            ctl_json(owner, "--cluster", secret, "cluster", "clone", clone)
            self.assertEqual(owner.encryption("--cluster", clone)["data_key_id"], owner.encryption("--cluster", secret)["data_key_id"])
            api.delete(secret)
            self.assertEqual(remains_of(disk.path, secret), [])
            owner.stop()
            disk.remount()
            self.assertEqual(disk.find(marker), [])
            owner.start()
            self.assertEqual(eventually(lambda: api.query(clone, "SELECT v FROM d.t"), 60, "the clone"), ((marker,),))
            owner.allow_error("a clone shares the files of its source")
            with self.assertRaisesRegex(AssertionError, "a clone shares the files of its source"):
                api.create("refused", section, path="/v1/clones")

    @slow
    def test_unprivileged_user(self):
        disk = self.disk()
        cluster = self.unstarted(disk)
        cluster.programs = pathlib.Path(shutil.copytree(cluster.programs, cluster.directory / "bin", ignore=shutil.ignore_patterns("*_test")))
        subprocess.run(["chown", "-R", f"{NOBODY}:{NOBODY}", cluster.directory, disk.directory], check=True)
        cluster.launcher = ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups"]
        cluster.start()
        cluster.query("CREATE DATABASE d")
        self.assertEqual(data_key_of(disk.path / "var/control"), cluster.encryption()["data_key_id"])
        cluster.stop()
        self.assertFalse((disk.path / "var/control/sixfold.yaml").exists())
