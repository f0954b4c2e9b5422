"""Tests the recovery from the loss of data_dir, the swap of endpoints, and the import of an older installation."""
import json
import pathlib
import shutil
import socket
import subprocess

from lib.backups import one_instance
from lib.cluster import apply_edited_export, eventually, exported
from lib.runtime_clusters import PausedRestores, address_of, ctl_json, listed, processes_of, query_at, states_on_mounts
from lib.test_case import IntegrationTest

FIXTURE = pathlib.Path(__file__).parent / "fixtures/before_the_store.tar.xz"
HAS_SHOP = "SHOW DATABASES LIKE 'shop'"


class LostStore(IntegrationTest):
    def refusal(self, cluster, *arguments):
        done = cluster.ctl(*arguments, check=False)
        self.assertEqual(done.returncode, 1, done.stdout)
        return done.stderr

    def test_intact_copies_are_adopted(self):
        cluster = self.cluster(change=one_instance)
        cluster.rewrite(lambda config: config.update(aws={"access_key": "id", "secret_key": "hidden"}, backup={"url": str(cluster.directory / "bucket")}))
        with cluster:
            shop = cluster.id + "-shop"
            cluster.ctl("cluster", "create", shop, timeout_s=180)
            address = address_of(cluster, shop)
            query_at(address, "CREATE DATABASE shop")
            for name in (cluster.id, shop):
                cluster.ctl("--cluster", name, "tag", "set", "set=later")
            eventually(lambda: ["later" in path.read_text() for path in cluster.directory.glob("az-*/**/*.spec")] == [True] * 12, what="the specs")
            self.assertNotRegex("".join(path.read_text() for path in cluster.directory.glob("az-*/**/*.spec")), "hidden|secret")
            self.assertIn("already exists", self.refusal(cluster, "cluster", "adopt", shop))
            before = {name: exported(cluster, name) for name in (cluster.id, shop)}
            cluster.stop()
            shutil.rmtree(cluster.directory / "var")
            cluster.start()
            self.assertEqual(exported(cluster), before[cluster.id])

            for command in (("cluster", "create", shop), ("cluster", "restore", shop, "--latest", "--source", shop), ("cluster", "clone", shop)):
                self.assertIn(f"cluster adopt {shop}", self.refusal(cluster, *command))
            self.assertIn("no mount has its copies", self.refusal(cluster, "cluster", "adopt", "other"))
            self.check_guards(cluster, shop)
            self.assertNotIn(shop, listed(cluster))

            self.assertIn("--confirm", cluster.ctl("cluster", "adopt", shop).stdout)
            query_at(address, "CREATE TABLE shop.t (i INT)")
            config = listed(cluster)[shop]["config"]
            self.assertEqual((config["backup"]["enabled"], config["side_effects"]), (False, False))
            apply_edited_export(cluster, lambda config: None, cluster_id=shop)
            cluster.ctl("cluster", "adopt", shop, "--confirm")
            self.assertEqual(exported(cluster, shop), before[shop])
            cluster.ctl("--cluster", shop, "snapshot", "create", "after")

    def check_guards(self, cluster, shop):
        mounts = sorted(cluster.directory.glob(f"az-*/*/clusters/{shop}"))
        for mount in mounts[:3]:
            mount.rename(mount.with_name("away"))
        self.assertIn("only 3 of its six copies", self.refusal(cluster, "cluster", "adopt", shop))
        for mount in mounts[:3]:
            mount.with_name("away").rename(mount)

        spec = mounts[0] / f"{shop}.spec"
        text = spec.read_text()
        spec.write_text(text.replace('"volume":"', '"volume":"f'))
        self.assertIn("different volumes", self.refusal(cluster, "cluster", "adopt", shop))
        spec.write_text(text)

        in_use = subprocess.run(["flock", next(mounts[0].glob("*/copy-*")), cluster.programs / "sixfoldctl", "--config", cluster.config_path,
                                 "cluster", "adopt", shop], capture_output=True, text=True, timeout=60)
        self.assertIn("in use", in_use.stderr)

    def test_an_older_data_dir_gets_the_newer_specs_from_the_mounts(self):
        with self.cluster(change=one_instance) as cluster:
            shop, control = cluster.id + "-shop", cluster.directory / "var/control"
            cluster.ctl("cluster", "create", shop, timeout_s=180)
            cluster.ctl("cluster", "stop", shop)
            moved = apply_edited_export(cluster, lambda config: config["azs"][0]["mounts"].reverse(), cluster_id=shop, check=False)
            self.assertIn("its data cannot be moved", moved.stderr)
            cluster.stop()
            older = (control / "data.mdb").read_bytes()
            cluster.start()
            for name in (cluster.id, shop):
                cluster.ctl("--cluster", name, "tag", "set", "set=later")
            eventually(lambda: ["later" in path.read_text() for path in cluster.directory.glob("az-*/**/*.spec")] == [True] * 12, what="the specs")
            cluster.stop()
            (control / "data.mdb").write_bytes(older)
            cluster.start()
            self.assertEqual([exported(cluster, name)["tags"] for name in (cluster.id, shop)], [{"set": "later"}] * 2)

    def test_an_older_data_dir_does_not_start_a_stopped_cluster(self):
        with self.cluster(change=one_instance) as cluster:
            shop, store = cluster.id + "-shop", cluster.directory / "var/control/data.mdb"
            cluster.ctl("cluster", "create", shop, timeout_s=180)
            cluster.stop()
            older = store.read_bytes()
            cluster.start()
            for name in (shop, cluster.id):
                cluster.ctl("cluster", "stop", name)
                eventually(lambda: states_on_mounts(cluster, name) == ["stopped"] * 6, what="the states")
            cluster.kill_daemon()
            store.write_bytes(older)
            cluster.start_daemon()
            self.assertEqual([entry["state"] for entry in eventually(lambda: listed(cluster), 60, "the API").values()], ["stopped"] * 2)
            self.assertEqual(processes_of(cluster.id) | processes_of(shop), set())
            cluster.ctl("cluster", "start", cluster.id)

    def test_an_older_data_dir_does_not_repeat_a_completed_restore(self):
        cluster = self.cluster(change=one_instance)
        cluster.rewrite(lambda config: config.update(backup={"url": str(cluster.directory / "bucket")}))
        restores = PausedRestores(cluster)
        with cluster:
            shop, data_dir, older = cluster.id + "-shop", cluster.directory / "var", cluster.directory / "older"
            cluster.ctl("snapshot", "create", "first")
            cluster.ctl("cluster", "restore", shop, "--snapshot", "first", "--no-wait")
            restores.wait_for_job()
            cluster.stop()
            subprocess.run(["cp", "-a", data_dir, older], check=True)
            restores.resume()
            cluster.start()
            eventually(lambda: states_on_mounts(cluster, shop) == ["available"] * 6, 60, "the end of the restore")
            query_at(address_of(cluster, shop), "CREATE DATABASE shop")
            cluster.ctl("snapshot", "delete", "first")
            cluster.stop()
            shutil.rmtree(data_dir)
            older.rename(data_dir)
            cluster.start()
            eventually(lambda: {each["state"] for each in ctl_json(cluster, "operation", "list")["operations"]} == {"succeeded"}, 60, "the operation")
            cluster.ctl("--cluster", shop, "wait")
            self.assertEqual(query_at(address_of(cluster, shop), HAS_SHOP), (("shop",),))

    def roll_back_across_a_new_cluster(self, cluster, shop, resume=lambda: None):
        """Replaces the cluster `shop` with another one of that ID, and puts data_dir back to the present."""
        data_dir, older = cluster.directory / "var", cluster.directory / "older"
        cluster.allow_error("belongs to another cluster with this ID")
        cluster.stop()
        subprocess.run(["cp", "-a", data_dir, older], check=True)
        resume()
        cluster.start()
        eventually(lambda: listed(cluster)[shop]["state"] == "available", 60, "the first cluster of that ID")
        cluster.ctl("cluster", "delete", shop, "--skip-final-snapshot")
        cluster.ctl("cluster", "create", shop, timeout_s=180)
        query_at(address_of(cluster, shop), "CREATE DATABASE shop")
        eventually(lambda: states_on_mounts(cluster, shop) == ["available"] * 6, what="the states")
        cluster.stop()
        shutil.rmtree(data_dir)
        older.rename(data_dir)
        cluster.start()

    def check_new_cluster_has_survived(self, cluster, shop):
        eventually(lambda: shop not in listed(cluster), 60, "the removal of the old cluster")
        cluster.ctl("cluster", "adopt", shop)
        self.assertEqual(query_at(address_of(cluster, shop), HAS_SHOP), (("shop",),))

    def test_an_older_cluster_neither_starts_nor_deletes_the_copies_of_a_newer_one(self):
        with self.cluster(change=one_instance) as cluster:
            shop = cluster.id + "-shop"
            cluster.ctl("cluster", "create", shop, timeout_s=180)
            self.roll_back_across_a_new_cluster(cluster, shop)
            eventually(lambda: "belongs to another cluster" in str(listed(cluster)[shop]), what="the refusal to start")
            self.assertEqual(processes_of(shop), set())
            cluster.ctl("cluster", "delete", shop, "--skip-final-snapshot")
            self.check_new_cluster_has_survived(cluster, shop)

    def test_a_repeated_restore_leaves_the_copies_of_a_newer_cluster(self):
        cluster = self.cluster(change=one_instance)
        restores, shop = PausedRestores(cluster), cluster.id + "-shop"
        with cluster:
            cluster.ctl("snapshot", "create", "first")
            cluster.ctl("cluster", "restore", shop, "--snapshot", "first", "--no-wait")
            restores.wait_for_job()
            self.roll_back_across_a_new_cluster(cluster, shop, restores.resume)
            self.check_new_cluster_has_survived(cluster, shop)

    def test_newer_files_on_disks_that_are_mounted_late_are_kept(self):
        with self.cluster(change=one_instance) as cluster:
            shop, store = cluster.id + "-shop", cluster.directory / "var/control/data.mdb"
            cluster.ctl("cluster", "create", shop, timeout_s=180)
            cluster.ctl("cluster", "stop", shop)
            cluster.stop()
            older = store.read_bytes()
            cluster.start()
            cluster.ctl("--cluster", shop, "tag", "set", "set=later")
            eventually(lambda: sum("later" in path.read_text() for path in cluster.directory.glob("az-*/**/*.spec")) == 6, what="the specs")
            cluster.stop()
            store.write_bytes(older)
            hidden = [path.rename(path.with_name("away")) for path in list(cluster.directory.glob(f"az-*/*/clusters/{shop}/sixfold-{shop}"))]
            cluster.start()
            for path in hidden:
                path.rename(path.with_name(f"sixfold-{shop}"))
            eventually(lambda: (cluster.directory / "sixfoldd-3.log").read_text().count("is newer than the store") >= 6, what="the warnings")
            cluster.stop()
            cluster.start()
            self.assertEqual(exported(cluster, shop)["tags"], {"set": "later"})

    def test_a_file_on_a_mount_never_causes_a_deletion(self):
        with self.cluster(change=one_instance) as cluster:
            cluster.query("CREATE DATABASE shop")
            cluster.ctl("cluster", "modify", cluster.id, "--no-deletion-protection")
            eventually(lambda: states_on_mounts(cluster, cluster.id) == ["available"] * 6, what="the states")
            cluster.stop()
            path = next(cluster.directory.glob("az-*/*/*.spec"))
            file = json.loads(path.read_text())
            path.write_text(json.dumps({**file, "record": file["record"].replace("available", "deleting"), "record_generation": 1002}))
            shutil.rmtree(cluster.directory / "var")
            cluster.start()
            self.assertEqual(cluster.query(HAS_SHOP), (("shop",),))

    def test_a_clone_takes_over_the_addresses(self):
        with self.cluster(change=one_instance) as cluster:
            shop, text = cluster.id + "-shop", cluster.config_path.read_text()
            cluster.ctl("cluster", "clone", shop, timeout_s=180)
            addresses = [address_of(cluster, name) for name in (cluster.id, shop)]
            query_at(addresses[1], "CREATE DATABASE shop")
            self.assertIn("two different", self.refusal(cluster, "cluster", "swap-endpoints", shop, shop))
            cluster.ctl("cluster", "swap-endpoints", cluster.id, shop)
            self.assertEqual([query_at(address, HAS_SHOP) for address in addresses], [(("shop",),), ()])

            self.assertIn("no changes", cluster.ctl("apply").stdout)
            cluster.stop()
            cluster.start()
            cluster.ctl("--cluster", shop, "wait")
            self.assertEqual([query_at(address, HAS_SHOP) for address in addresses], [(("shop",),), ()])
            self.assertEqual(cluster.config_path.read_text(), text)

            cluster.ctl("cluster", "stop", shop)
            cluster.ctl("cluster", "swap-endpoints", cluster.id, shop)
            self.assertEqual(query_at(addresses[0], HAS_SHOP), ())
            file = cluster.directory / "shop.yaml"
            file.write_text(cluster.ctl("--cluster", shop, "config", "export").stdout)
            cluster.ctl("cluster", "delete", shop, "--skip-final-snapshot")
            self.assertIn("does not exist", self.refusal(cluster, "apply", str(file), "--force"))

    def test_an_edit_without_which_the_cluster_cannot_start(self):
        with self.cluster(fakes=True) as cluster:
            eventually(lambda: "mysql -h" in (cluster.directory / "sixfoldd-1.log").read_text(), what="the end of the start")
            port = cluster.port()
            cluster.ctl("endpoint", "modify", "main", "--listen", f"127.0.0.1:{port}")
            cluster.stop()
            with socket.create_server(("127.0.0.1", port)):
                cluster.rewrite(lambda config: config["endpoints"][0].update(listen="127.0.0.2:0"))
                for options, message in (((), "is in use"), (("--force",), "endpoints.main.listen")):
                    self.assertEqual(cluster.start_daemon().wait(60), 1)
                    self.assertIn(message, (cluster.directory / f"sixfoldd-{cluster.daemons}.log").read_text())
                    cluster.ctl("apply", "--at-next-start", *options)
                cluster.start()
            self.assertIn("no differences", cluster.ctl("config", "diff").stdout)

    def test_an_installation_from_before_the_store_is_imported(self):
        """fixtures/make_control_fixture.py describes the installation."""
        cluster = self.cluster(change=one_instance)
        cluster.id = "before-store"
        cluster.rewrite(lambda config: config.update(id=cluster.id))
        subprocess.run(["tar", "-xf", FIXTURE, "--no-same-owner", "-C", cluster.directory], check=True)
        shop = cluster.id + "-shop"
        file = cluster.directory / f"var/clusters/{shop}/sixfold.yaml"
        file.write_text(file.read_text().replace("DIRECTORY", str(cluster.directory)))
        with cluster:
            for _ in range(2):
                cluster.ctl("--cluster", shop, "wait")
                self.assertEqual(query_at(address_of(cluster, shop), "SELECT i, @@wait_timeout FROM shop.t"), ((7, 77),))
                entry = listed(cluster)[shop]
                self.assertEqual((entry["deletion_protection"], entry["config"]["tags"]), (True, {"set": "later"}))
                self.assertIn("wait_timeout", cluster.ctl("parameter-group", "show", "short").stdout)
                cluster.stop()
                cluster.start()
