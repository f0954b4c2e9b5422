"""Tests that a restored cluster can replace the cluster of the configuration file."""
import os
import shutil
import subprocess

from lib.backups import now_us, one_instance, timestamp, wait_until_backed_up
from lib.cluster import apply_edited_export, eventually, exported
from lib.runtime_clusters import address_of, ctl_json, listed, processes_of, query_at, states_on_mounts
from lib.test_case import IntegrationTest, slow


class Takeover(IntegrationTest):
    def setUp(self):
        first = self.cluster(change=one_instance)
        first.rewrite(lambda config: config.update(backup={"url": str(first.directory / "bucket")}))
        self.first = self.enterContext(first)
        self.name, self.old, self.new = first.id, first.id + "-old", first.id + "-new"
        self.address = address_of(first, self.name)
        query_at(self.address, "CREATE DATABASE d_original")

    def ctl(self, *arguments):
        return self.first.ctl(*arguments, timeout_s=180).stdout

    def refusal(self, *arguments):
        done = self.first.ctl(*arguments, check=False)
        self.assertEqual(done.returncode, 1, done.stdout)
        return done.stderr

    def refusal_of_daemon(self, file):
        done = subprocess.run([self.first.programs / "sixfoldd", "--config", file], cwd=self.first.directory, capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, 1, done.stderr)
        return done.stderr

    def databases(self, cluster_id=None):
        return {name for (name,) in query_at(address_of(self.first, cluster_id) if cluster_id else self.address, "SHOW DATABASES LIKE 'd%'")}

    def states(self):
        return {name: entry["state"] for name, entry in listed(self.first).items()}

    def start_daemon(self):
        self.first.start_daemon()
        eventually(lambda: listed(self.first) is not None, 60, "the API")

    def take_over(self):
        self.ctl("cluster", "restore", self.new, "--latest")
        query_at(address_of(self.first, self.new), "CREATE DATABASE d_restored")
        self.ctl("cluster", "swap-endpoints", self.name, self.new)
        for new_id, message in ((self.name, "already exists"), ("../up", "invalid cluster ID"), ("sixfold_defaults", "reserved")):
            self.assertIn(message, self.refusal("cluster", "rename", self.new, new_id))
        self.ctl("cluster", "rename", self.name, self.old)
        self.ctl("cluster", "rename", self.new, self.name)
        self.assertEqual(self.databases(), {"d_original", "d_restored"})

    def test_the_deployment_works_while_no_cluster_runs(self):
        self.ctl("snapshot", "create", "before")
        self.ctl("cluster", "stop", self.name)
        self.assertEqual(processes_of(self.name), set())
        self.first.kill_daemon()
        self.start_daemon()
        self.assertEqual((self.states(), processes_of(self.name)), ({self.name: "stopped"}, set()))
        self.assertIn("cluster start", self.refusal("status"))
        self.assertIn('state="stopped"', self.first.api_text("GET", "/metrics")[1])
        self.first.rewrite(lambda config: config.update(tags={"set": "stopped"}))
        self.ctl("apply")
        self.ctl("snapshot", "copy", "before", "copied")
        self.ctl("cluster", "restore", self.new, "--snapshot", "copied")
        self.ctl("cluster", "start", self.name)
        self.assertEqual((self.databases(), self.databases(self.new), self.first.status()["tags"]), ({"d_original"}, {"d_original"}, {"set": "stopped"}))

    def test_commands_and_backups_follow_the_id(self):
        self.take_over()
        self.first.kill_daemon()
        self.start_daemon()
        self.ctl("wait")
        self.ctl("snapshot", "create", "renamed")
        self.ctl("--cluster", self.old, "snapshot", "create", "former")
        contents = self.first.api("GET", "/v1/backup/contents")[1]
        volumes = {name: entry["volume"] for name, entry in listed(self.first).items()}
        for kind in ("snapshots", "volumes"):
            self.assertEqual({entry["cluster"]: entry["volume"] for entry in contents[kind]}, volumes)

        # The former ID is free, although directories still have it.
        self.ctl("cluster", "restore", self.new, "--latest", "--from", str(self.first.directory / "bucket"), "--source", self.name)
        self.assertEqual(listed(self.first)[self.new]["storage_id"], self.new + "-2")
        self.assertIn("d_restored", self.databases(self.new))
        self.ctl("cluster", "delete", self.new, "--skip-final-snapshot")
        self.ctl("cluster", "clone", self.new)
        self.assertEqual(self.databases(self.new), self.databases())
        self.assertEqual(self.databases(self.old), {"d_original"})

    @slow
    def test_the_times_before_a_renaming_stay_restorable(self):
        query_at(self.address, "CREATE TABLE d_original.t (i INT PRIMARY KEY) SELECT 1 AS i")
        wait_until_backed_up(self.first)
        before = timestamp(now_us())
        query_at(self.address, "DELETE FROM d_original.t")
        self.ctl("cluster", "rename", self.name, self.old)
        self.ctl("cluster", "restore", self.new, "--source", self.old, "--time", before)
        self.assertEqual(query_at(address_of(self.first, self.new), "SELECT i FROM d_original.t"), ((1,),))
        self.ctl("--cluster", self.old, "table", "restore", "d_original.t", "--time", before, "--as", "d_original.earlier")
        self.assertEqual(query_at(self.address, "SELECT i FROM d_original.earlier"), ((1,),))
        metrics = self.first.api_text("GET", f"/metrics?target_cluster={self.new}")[1]
        self.assertRegex(metrics, rf'cluster="{self.new}".*"db-1"')

    def test_clusters_that_are_renamed_while_stopped_keep_their_backups(self):
        self.take_over()
        for name, new_name in ((self.name, self.new), (self.old, self.name)):
            self.ctl("--cluster", name, "snapshot", "create", name)
            self.ctl("cluster", "stop", name)
            self.ctl("cluster", "rename", name, new_name)
        for source, expected in ((self.name, {"d_original"}), (self.new, {"d_original", "d_restored"})):
            self.ctl("cluster", "restore", source + "-copy", "--latest", "--source", source)
            self.assertEqual(self.databases(source + "-copy"), expected)
        for log, text in (("admin-audit.log", "/rename"), ("compute-db-1.log", "db-1")):
            self.assertIn(text, self.ctl("--cluster", self.new, "log", "show", log))
            self.assertIn(text, self.first.api_text("GET", f"/v1/logs/{log}?target_cluster={self.new}")[1])
        self.ctl("cluster", "start", self.name)

    def test_a_file_changes_only_the_cluster_that_it_describes(self):
        outdated = self.first.directory / "outdated.yaml"
        outdated.write_text(self.ctl("config", "export"))
        self.take_over()
        self.assertIn("another cluster that had the ID", self.refusal("apply", str(outdated), "--force"))
        self.first.rewrite(lambda config: config.update(tags={"for": "old"}))
        self.assertIn(f"--cluster {self.old} apply", self.refusal("apply"))
        self.ctl("--cluster", self.old, "apply")
        apply_edited_export(self.first, lambda config: config.update(tags={"for": "new"}))
        self.assertEqual([exported(self.first, name)["tags"]["for"] for name in (self.old, self.name)], ["old", "new"])

    def test_a_retired_cluster_does_not_get_its_clients_back(self):
        self.take_over()
        self.ctl("cluster", "stop", self.old)
        host, port = self.address
        taken = apply_edited_export(self.first, lambda config: config["endpoints"][0].update(listen=f"{host}:{port}"), cluster_id=self.old, check=False)
        self.assertIn(f"in use by cluster {self.name}.", taken.stderr)
        directory = self.first.directory
        eventually(lambda: states_on_mounts(self.first, self.name) == ["stopped"] * 6, what="the specs")
        self.first.stop()
        edited = directory / "edited.yaml"
        edited.write_text(self.first.config_path.read_text().replace(f"id: {self.name}", f"id: {self.old}"))
        self.assertIn("must not be changed", self.refusal_of_daemon(edited))
        os.truncate(directory / "var/control/data.mdb", 9000)
        self.assertIn("If the store is unreadable", self.refusal_of_daemon(self.first.config_path))
        shutil.rmtree(directory / "var/control")
        self.start_daemon()
        self.ctl("cluster", "adopt", self.name)
        self.assertEqual((self.states(), processes_of(self.old)), ({self.old: "stopped", self.name: "available"}, set()))
        self.assertIn("d_restored", self.databases())

    def test_a_disk_is_replaced_while_the_first_cluster_is_stopped(self):
        self.ctl("cluster", "clone", self.new)
        self.ctl("cluster", "create", self.old)
        for name in (self.name, self.new, self.old):
            self.ctl("cluster", "stop", name)
        mount = sorted(self.first.directory.glob("az-c/*"))[0]
        shutil.rmtree(mount)
        mount.mkdir()
        self.first.allow_error("az-c")
        for name in (self.new, self.old):
            self.ctl("cluster", "start", name)
        eventually(lambda: f" --cluster {self.new} copy replace" in self.ctl("--cluster", self.new, "status"), what="the hint")
        self.assertIn("may not start again", self.refusal("cluster", "rename", self.new, self.new + "er"))
        self.ctl("--cluster", self.new, "copy", "replace", "az-c", str(mount))
        for name in (self.new, self.old):
            self.ctl("--cluster", name, "wait", "--healthy")
        self.ctl("cluster", "start", self.name)

    def test_a_deleted_first_cluster_never_returns(self):
        self.take_over()
        self.ctl("cluster", "modify", self.old, "--no-deletion-protection")
        self.ctl("cluster", "delete", self.old, "--final-snapshot", "final")
        self.ctl("apply")
        self.assertEqual(self.states(), {self.name: "available"})
        self.assertEqual([entry["cluster"] for entry in ctl_json(self.first, "snapshot", "list")["snapshots"]], [self.old])
        directory = self.first.directory
        eventually(lambda: ["sixfold_defaults" in path.read_text() for path in directory.glob("az-*/*/*.spec")] == [True] * 6, what="the specs")

        export = directory / "export.yaml"
        export.write_text(self.ctl("config", "export"))
        self.ctl("apply", str(export))
        self.ctl("tag", "set", "set=later")
        eventually(lambda: all("later" in path.read_text() for path in directory.glob("az-*/*/clusters/*/*.spec")), what="the specs")
        self.first.stop()
        shutil.rmtree(directory / "var")
        self.assertIn("describes a run-time cluster", self.refusal_of_daemon(export))
        self.start_daemon()
        self.assertEqual(self.states(), {})
        self.assertIn("has been deleted", self.refusal("status"))
        self.assertIn(f"can be adopted: {self.name}\n", self.refusal("cluster", "adopt", "other"))
        self.ctl("cluster", "adopt", self.name)
        self.ctl("cluster", "adopt", self.new, "--confirm")
        self.assertIn("no changes", self.ctl("apply", str(export)))
        self.ctl("cluster", "restore", self.old, "--snapshot", "final")
        self.assertEqual((self.databases(self.name), self.databases(self.old)), ({"d_original", "d_restored"}, {"d_original"}))
        self.assertEqual({path.name for path in directory.glob("az-*/*/sixfold-*/*")}, {"deleted"})
