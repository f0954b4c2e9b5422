"""Tests a global cluster whose members are run-time clusters of one sixfoldd, without the section `region`."""
import datetime
import re

from lib.cluster import eventually
from lib.regions import Region, run_statements
from lib.runtime_clusters import ClusterApi, query_at
from lib.test_case import IntegrationTest, slow


class OneRegion(IntegrationTest):
    def read(self, api, cluster_id):
        endpoint = next(entry for entry in api.describe(cluster_id)["endpoints"] if entry["type"] == "reader")
        return query_at((endpoint["host"], endpoint["port"]), "SELECT id FROM app.notes")

    def test_a_secondary_without_instances_gets_one_and_takes_over(self):
        with Region(self.build, "local") as region:
            api, far = ClusterApi(region), f"{region.id}-far"
            region.sql("CREATE DATABASE app", "CREATE TABLE app.notes (id BIGINT PRIMARY KEY)", "INSERT INTO app.notes VALUES (1)")
            region.manage("create")
            region.manage("add", far, "--instances", "0")
            region.await_states({region.id: "writable", far: "streaming"})
            described = api.describe(far)
            self.assertEqual((described["state"], described["instances"], described["global_cluster"]), ("available", [], {"id": "world", "role": "secondary"}))
            self.assertIn("has no instance", region.manage("switchover", "--to", far, check=False).stderr)
            self.assertIn("is a member of", region.ctl("cluster", "delete", far, "--skip-final-snapshot", check=False).stderr)
            self.assertIn("is a member of", region.ctl("cluster", "rename", far, far + "ther", check=False).stderr)

            region.sql("INSERT INTO app.notes VALUES (2)")
            api.add_instance(far, "far-1")
            eventually(lambda: self.read(api, far) == ((1,), (2,)), 20, "the rows in the secondary")
            eventually(lambda: region.members()[far]["instances"], 20, "the report of the instance")
            region.manage("switchover", "--to", far)
            run_statements(region.connect_globally(), "INSERT INTO app.notes VALUES (3)")
            self.assertEqual(api.query(far, "SELECT id FROM app.notes"), ((1,), (2,), (3,)))
            eventually(lambda: region.notes() == {1, 2, 3}, 20, "the old primary to follow")

    @slow
    def test_an_empty_global_cluster_gets_its_members_and_survives_a_restart(self):
        with Region(self.build, "local") as region:
            api, home, far = ClusterApi(region), f"{region.id}-home", f"{region.id}-far"
            region.manage("create", "--empty", "--deletion-protection")
            self.assertIn("deletion protection", region.manage("delete", check=False).stderr)
            region.manage("add", home)
            api.query(home, "CREATE DATABASE app", "CREATE TABLE app.notes (id BIGINT PRIMARY KEY)", "INSERT INTO app.notes VALUES (1)")
            self.assertIn("--replace-data", region.manage("add", region.id, "--existing", check=False).stderr)
            addition = region.manage("add", far, "--no-wait").stdout.strip()
            region.kill_daemon()
            region.start()
            region.ctl("operation", "wait", addition)  # It would fail if it were still running when the member is detached.
            region.await_states({home: "writable", far: "streaming"})

            region.stop()
            region.start()
            region.await_states({home: "writable", far: "streaming"})
            run_statements(region.connect_globally(), "INSERT INTO app.notes VALUES (2)")
            eventually(lambda: self.read(api, far) == ((1,), (2,)), 20, "the rows in the secondary")
            region.manage("remove", far, "--force")
            self.assertEqual(api.query(far, "INSERT INTO app.notes VALUES (3)", "SELECT COUNT(*) FROM app.notes"), ((3,),))

            region.ctl("cluster", "modify", far, "--deletion-protection")
            self.assertIn("has deletion protection", region.manage("add", far, "--existing", "--replace-data", check=False).stderr)
            region.ctl("cluster", "stop", far)
            self.assertIn("is stopped", region.manage("add", far, "--existing", "--replace-data", check=False).stderr)

    @slow
    def test_an_addition_warns_of_what_is_not_ready(self):
        with Region(self.build, "local") as region:
            home = ClusterApi(region).create("home", {"instances": [{"id": "home-1"}]})
            region.ctl("--cluster", home, "global", "create", "world")
            region.ctl("endpoint", "create", "nobody", "--type", "custom", "--exclude", "db-1", "--listen", "127.0.0.1:0")
            added = region.manage("add", region.id, "--existing", "--replace-data").stdout
            self.assertEqual(re.findall("warning: (.*)", added), ["endpoint nobody has no available target"])
            self.assertNotIn("warning", region.manage("remove", region.id).stdout)

    @slow
    def test_replaced_data_can_be_restored_from_the_backup(self):
        with Region(self.build, "local") as region:
            api = ClusterApi(region)
            home = api.create("home", {"instances": [{"id": "home-1"}]})
            region.sql("CREATE DATABASE own")
            before = str(datetime.datetime.now(datetime.timezone.utc).replace(tzinfo=None))
            region.ctl("--cluster", home, "global", "create", "world")
            region.manage("add", region.id, "--existing", "--replace-data")
            self.assertEqual(region.sql("SHOW DATABASES LIKE 'own'"), ())
            region.ctl("cluster", "restore", f"{region.id}-old", "--time", before)
            self.assertEqual(api.query(f"{region.id}-old", "SHOW DATABASES LIKE 'own'"), (("own",),))
