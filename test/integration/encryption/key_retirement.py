"""Tests that an operator learns which master keys are still needed, and that the others can be destroyed."""
import re
import shutil
import tempfile

from lib.backups import FREQUENT_UPLOADS, wait_until_backed_up
from lib.cluster import PROGRAMS, ROOT, eventually
from lib.encrypted_cluster import ClusterOnDisk
from lib.encrypted_disk import EncryptedDisk, write_key_file
from lib.releases import Releases, upgrade_status, wait_for_upgrade
from lib.runtime_clusters import ctl_json
from lib.services.vault import Vault
from lib.test_case import IntegrationTest, slow


def apply(cluster, **sections):
    cluster.rewrite(lambda config: config.update(sections))
    cluster.ctl("apply", "--force")


def rotate_all(cluster):
    """Returns the master keys that are still needed, each with the clusters that need it."""
    return ctl_json(cluster, "encryption", "rotate", "--all")["master_keys"]


def intercept_retirement(cluster, script):
    """Runs a shell script before each job that removes previous master keys from the backup. `$real` is the job's program."""
    programs, real = cluster.directory / "bin", cluster.programs.resolve()
    programs.mkdir()
    for name in set(PROGRAMS) - {"sixfoldd", "sixfold-backup"}:
        (programs / name).symlink_to(real / name)
    shutil.copy2(real / "sixfoldd", programs)  # It looks for the other programs beside its own file.
    (programs / "sixfold-backup").write_text(f"""#!/bin/sh
real={real}/sixfold-backup
case "$*" in *'"job":"rewrap_keys"'*'"keep_previous":false'*) {script};; esac
exec $real "$@"
""")
    (programs / "sixfold-backup").chmod(0o700)
    cluster.programs = programs


class KeyRetirement(IntegrationTest):
    def setUp(self):
        self.disk = self.enterContext(EncryptedDisk())

    def encrypted(self, encryption=True):
        return ClusterOnDisk(self.build, self.disk, encryption, settings=FREQUENT_UPLOADS, mounts=1)

    def new_key(self, name):
        return {"key_file": str(write_key_file(self.disk.directory / name))}

    def vault_section(self, vault, token):
        vault.create_key("sixfold")
        (self.disk.directory / "token").write_text(token)
        return {"vault_key": "sixfold", "vault_address": vault.address, "vault_token_file": str(self.disk.directory / "token")}

    def test_lost_master_key_is_reported_and_can_be_replaced(self):
        with self.encrypted() as cluster:
            cluster.allow_error("needs the master key")
            cluster.query("CREATE DATABASE kept")
            wait_until_backed_up(cluster)
            write_key_file(self.disk.key_file)
            eventually(lambda: "do not stop the cluster" in cluster.encryption()["problem"], what="the problem")
            self.assertIn("the master key is unusable", cluster.ctl("event", "list").stdout)
            self.assertIn("warning: the master key is unusable", cluster.ctl("doctor", check=False).stdout)
            cluster.ctl("encryption", "rotate", check=False)
            self.assertIn("the rotation is incomplete", cluster.encryption()["problem"])
            apply(cluster, backup={"url": str(self.disk.path / "new-backup")})
            rotate_all(cluster)
            self.assertEqual(cluster.encryption()["problem"], "")
            cluster.stop()
            cluster.start()
            self.assertIn(("kept",), cluster.query("SHOW DATABASES"))
            wait_until_backed_up(cluster)

    def test_an_upgrade_keeps_the_sixfoldd_whose_master_key_is_lost(self):
        releases = Releases(self.build, self.enterContext(tempfile.TemporaryDirectory(prefix="sixfold-r-")))
        with releases.prepare(self.encrypted(), releases.current) as cluster:
            wait_until_backed_up(cluster)
            moved = self.disk.key_file.rename(self.disk.directory / "moved")
            eventually(lambda: "do not stop the cluster" in cluster.encryption()["problem"], what="the problem")
            releases.install(releases.next, cluster.programs)
            cluster.ctl("upgrade", "start", "--no-wait")
            eventually(lambda: f"waiting for the master key of cluster {cluster.id}" in upgrade_status(cluster)["step"], what="the upgrade to wait")
            moved.rename(self.disk.key_file)
            wait_for_upgrade(cluster, releases.next)

    @slow
    def test_rotation_names_the_keys_that_are_still_needed(self):
        with self.encrypted() as cluster:
            clone = f"{cluster.id}-c"
            cluster.ctl("cluster", "clone", clone)
            cluster.ctl("--cluster", clone, "snapshot", "create", "retained")
            old = ctl_json(cluster, "encryption", "generate-key", "--add", self.disk.key_file)["master_key_id"]
            self.assertEqual(rotate_all(cluster), {old: [cluster.id, clone]})
            apply(cluster, encryption=self.new_key("new"))
            needed = {cluster.encryption()["master_key_id"]: [cluster.id], old: [clone]}
            self.assertEqual(rotate_all(cluster), needed)
            cluster.ctl("cluster", "modify", cluster.id, "--no-deletion-protection")
            self.assertIn("its data key encrypts all clusters", cluster.ctl("cluster", "delete", cluster.id, "--skip-final-snapshot", check=False).stderr)
            cluster.ctl("cluster", "delete", clone, "--skip-final-snapshot")
            self.assertIn(f"{old}, for the data or backups of {clone}", cluster.ctl("encryption", "rotate", "--all").stdout)
            cluster.ctl("snapshot", "delete", "retained")
            self.assertNotIn(old, rotate_all(cluster))
            apply(cluster, backup={"enabled": False})
            self.assertIn("still need the previous master key", cluster.ctl("encryption", "rotate").stderr)

    @slow
    def test_snapshot_copied_after_a_rotation_needs_only_the_new_key(self):
        with self.encrypted() as cluster:
            offsite = str(self.disk.path / "offsite")
            cluster.ctl("snapshot", "create", "s")
            cluster.ctl("snapshot", "copy", "s", "before", "--to", offsite)
            previous = self.disk.key_file.read_text()
            cluster.ctl("encryption", "generate-key", "--add", self.disk.key_file)
            cluster.ctl("encryption", "rotate")
            cluster.ctl("snapshot", "copy", "s", "after", "--to", offsite)
            self.disk.key_file.write_text(self.disk.key_file.read_text().replace(previous, ""))
            cluster.ctl("cluster", "restore", f"{cluster.id}-r", "--snapshot", "after", "--from", offsite)

    @slow
    def test_slow_end_of_one_change_does_not_undo_the_next(self):
        cluster, mark = self.encrypted(), self.disk.directory / "delayed"
        intercept_retirement(cluster, f'if [ ! -e {mark} ]; then mkdir {mark}; sleep 2; $real "$@"; exec touch {mark}/done; fi')
        with cluster:
            wait_until_backed_up(cluster)
            apply(cluster, encryption=self.new_key("second"))
            apply(cluster, encryption=self.new_key("third"))
            eventually((mark / "done").exists, what="the delayed job")
            cluster.ctl("snapshot", "create", "s")

    @slow
    def test_change_to_a_vault_key_of_the_same_name_keeps_the_previous_one_until_the_end(self):
        vault = self.enterContext(Vault())
        section = self.vault_section(vault, vault.token)
        vault.request("POST", "sys/mounts/other", {"type": "transit"})
        vault.request("POST", "other/keys/sixfold", {})
        cluster = self.encrypted(section)
        intercept_retirement(cluster, "exit 1")
        cluster.allow_error("the previous master key still opens the backup")
        with cluster:
            wait_until_backed_up(cluster)
            before = {path: path.read_text() for path in self.disk.path.rglob("*.wrapped-key")}
            apply(cluster, encryption={**section, "vault_mount": "other"})
            cluster.stop()
            for path, text in before.items():  # A crash has left only the backup changed.
                path.write_text(text)
            cluster.rewrite(lambda config: config.update(encryption=section))
            cluster.start()
            cluster.ctl("snapshot", "create", "s")

    @slow
    def test_vault_policy_of_the_guide_and_a_key_changed_while_stopped(self):
        vault = self.enterContext(Vault())
        policy = re.search(r"```hcl\n(.*?)```", (ROOT / "docs/how-to/encryption.md").read_text(), re.S)[1]
        vault.request("PUT", "sys/policies/acl/guide", {"policy": policy})
        section = self.vault_section(vault, vault.request("POST", "auth/token/create", {"policies": ["guide"]})["auth"]["client_token"])
        with self.encrypted(section) as cluster:
            wait_until_backed_up(cluster)
            self.assertEqual(rotate_all(cluster), {"vault:sixfold": [cluster.id]})
            cluster.stop()
            vault.create_key("next")
            vault.request("PUT", "sys/policies/acl/guide", {"policy": policy + policy.replace("sixfold", "next")})
            cluster.rewrite(lambda config: config["encryption"].update(vault_key="next"))
            cluster.start()
            eventually(lambda: "still needs vault:sixfold" in cluster.ctl("status").stdout, what="the warning")
            self.assertEqual(rotate_all(cluster), {"vault:next": [cluster.id]})
            self.assertNotIn("still needs", cluster.ctl("status").stdout)
