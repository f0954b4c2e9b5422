"""Follows the guide to encryption under load, and changes the master key between a key file, KMS and Vault."""
import contextlib
import re
import shlex
import shutil
import subprocess

import yaml

from lib.backups import wait_until_backed_up
from lib.cluster import ROOT, eventually
from lib.encrypted_cluster import ClusterOnDisk
from lib.encrypted_disk import EncryptedDisk, write_key_file
from lib.runtime_clusters import address_of, query_at
from lib.test_case import IntegrationTest, slow
from lib.workload import prepare_load


def guide_blocks(key_file):
    text = (ROOT / "docs/how-to/encryption.md").read_text().replace("/etc/sixfold/master.key", str(key_file))
    return re.findall(r"^```(?:sh|yaml)\n(.*?)^```", text, re.M | re.S)


def run_block(cluster, block):
    return "".join(cluster.ctl(*shlex.split(line)[1:]).stdout for line in block.splitlines())


def change_master_key(cluster, section):
    cluster.rewrite(lambda config: config.update(encryption=section))
    return cluster.ctl("apply", check=False)


class KeyRotation(IntegrationTest):
    def setUp(self):
        self.disk = self.enterContext(EncryptedDisk())

    def test_guide(self):
        key_file = self.disk.directory / "guide.key"
        generate, section, status, rotate, _, read_logs = guide_blocks(key_file)
        subprocess.run([self.build / "bin/sixfoldctl", *shlex.split(generate)[1:]], check=True, capture_output=True)
        with ClusterOnDisk(self.build, self.disk, **yaml.safe_load(section)) as cluster:
            first, first_key = cluster.encryption(), key_file.read_text()
            self.assertIn(first["master_key_id"], run_block(cluster, status))
            with prepare_load(cluster, threads=2) as load:
                load.wait_for_progress(10)
                run_block(cluster, rotate)
                load.wait_for_progress(10)
            self.assertEqual((load.refused, load.unknown), (set(), set()))
            second = cluster.encryption()
            self.assertNotEqual(second["master_key_id"], first["master_key_id"])
            self.assertEqual(second["data_key_id"], first["data_key_id"])
            self.assertIn(f"rotated to {second['master_key_id']}", cluster.ctl("event", "list").stdout)
            key_file.write_text(key_file.read_text().replace(first_key, ""))

            cluster.stop()
            self.assertIn("encryption unlock", cluster.ctl("log", "list", check=False).stderr)
            self.assertIn("db-1", run_block(cluster, read_logs))
            self.disk.remount()
            cluster.start()
            with contextlib.closing(cluster.connect(database="load_test")) as connection:
                self.assertEqual(load.check(connection), [])
            wait_until_backed_up(cluster)

    @slow
    def test_interrupted_change_of_the_master_key(self):
        old = {"key_file": str(self.disk.key_file)}
        new = {"key_file": str(write_key_file(self.disk.directory / "new.key"))}
        with ClusterOnDisk(self.build, self.disk) as cluster:
            cluster.allow_error("the master key was not rotated")
            first = cluster.encryption()
            self.assertIn("cannot read the key file", change_master_key(cluster, {"key_file": "/missing"}).stderr)
            self.assertEqual(cluster.encryption(), first)
            cluster.allow_error("cannot read the key file")
            cluster.kill_daemon()
            cluster.start()  # The edit that was not applied does not prevent this.

            cluster.rewrite(lambda config: config.update(encryption=old))
            eventually(lambda: cluster.ctl("encryption", "rotate", check=False).returncode == 0, what="the end of the failed change")
            before = {path: path.read_text() for path in self.disk.path.glob("az-*/*/*.wrapped-key")}
            self.assertEqual(change_master_key(cluster, new).stderr, "")
            self.assertNotEqual(cluster.encryption()["master_key_id"], first["master_key_id"])
            cluster.stop()
            for path, text in before.items():  # A crash has left only the copy in data_dir replaced.
                path.write_text(text)
            self.disk.key_file.unlink()
            cluster.start()
            self.assertEqual(len({path.read_text() for path in self.disk.path.rglob("*.wrapped-key")}), 1)
            cluster.query("CREATE DATABASE d")
            wait_until_backed_up(cluster)

    def test_an_encrypted_cluster_is_adopted(self):
        with ClusterOnDisk(self.build, self.disk) as cluster:
            shop = cluster.id + "-shop"
            cluster.query("CREATE DATABASE kept")
            cluster.ctl("cluster", "clone", shop, timeout_s=180)
            eventually(lambda: len(list(self.disk.path.glob(f"az-*/*/clusters/{shop}/*/*.spec"))) >= 4, what="the specs on the mounts")
            cluster.stop()
            shutil.rmtree(self.disk.path / "var")
            (self.disk.path / "var").mkdir()
            cluster.start()
            cluster.ctl("cluster", "adopt", shop)
            query_at(address_of(cluster, shop), "CREATE TABLE kept.t (k INT)")

    @slow
    def test_kms_and_vault(self):
        from lib.services.moto import Moto
        from lib.services.vault import Vault
        moto, vault = self.enterContext(Moto()), self.enterContext(Vault())
        arn = moto.client("kms").create_key()["KeyMetadata"]["Arn"]
        vault.create_key("main")
        token_file = self.disk.directory / "token"
        token_file.write_text(vault.token)
        with ClusterOnDisk(self.build, self.disk, {"kms_key": arn}, moto.configure) as cluster:
            cluster.query("CREATE DATABASE kept")
            cluster.stop()
            cluster.start()
            self.assertEqual(cluster.encryption()["master_key_id"], f"kms:{arn}")

            section = {"vault_key": "main", "vault_address": vault.address, "vault_token_file": str(token_file)}
            self.assertEqual(change_master_key(cluster, section).stderr, "")
            vault.rotate_key("main")
            cluster.ctl("encryption", "rotate")
            vault.request("POST", "transit/keys/main/config", {"min_decryption_version": 2})
            cluster.stop()
            cluster.start()
            self.assertEqual(cluster.encryption()["master_key_id"], "vault:main")
            cluster.query("CREATE TABLE kept.t (k INT)")
            wait_until_backed_up(cluster)

            vault.kill()
            cluster.allow_error("the master key was not rotated")
            self.assertIn("vault:main", cluster.ctl("encryption", "rotate", check=False).stderr)
            cluster.query("INSERT INTO kept.t VALUES (1)")
            cluster.allow_error("vault:main")
            for end in (cluster.kill_daemon, cluster.stop):  # The kernel keeps the key during the outage.
                end()
                cluster.start()
                cluster.kill(cluster.writer())
                eventually(lambda: cluster.query("INSERT INTO kept.t VALUES (2)") == (), 60, "a new writer")
            self.assertIn("has not unwrapped the data key", cluster.ctl("encryption", "rotate", check=False).stderr)
            cluster.stop()
            self.disk.remount()
            refusal = cluster.refusal()
            self.assertIn("cannot unwrap a data key with the master key vault:main", refusal)
            self.assertNotIn(vault.token, refusal)
