"""Tests PostgreSQL clusters in the RDS API, and runs conf/terraform/postgresql/main.tf with OpenTofu."""
import os
import subprocess

from lib.clients.opentofu_workspace import Workspace
from lib.cluster import ROOT, eventually
from lib.postgresql.clusters import PostgresqlTest, installed_versions, query
from lib.rds_clusters import PASSWORD, DbCluster, DbClusterTest
from lib.services.conda_programs import OPENTOFU
from lib.test_case import slow

ENGINE = "aurora-postgresql"
WHO = "SELECT aurora_db_instance_identifier()"


def first_value(cluster, *statements, host=None, dbname="app", **options):
    description = cluster.describe()
    address = host or description["Endpoint"], description["Port"]
    return query(address, *statements, user=description["MasterUsername"], password=PASSWORD, dbname=dbname, **options)[0][0]


class RdsApi(DbClusterTest):
    assert_succeeds = PostgresqlTest.assert_succeeds

    @classmethod
    def setUpClass(cls):
        PostgresqlTest.setUpClass()
        super().setUpClass()
        cls.version = str(installed_versions()[-1])
        cls.family = ENGINE + cls.version

    def test_the_installed_versions_are_offered(self):
        [offered] = self.rds.describe_db_engine_versions(Engine=ENGINE, DefaultOnly=True)["DBEngineVersions"]
        self.assertHas(offered, EngineVersion=self.version, DBParameterGroupFamily=self.family, SupportsGlobalDatabases=False)
        options = self.rds.describe_orderable_db_instance_options(Engine=ENGINE)["OrderableDBInstanceOptions"]
        classes = {each["DBInstanceClass"] for each in options}
        self.assertEqual(("db.t4g.medium" in classes, "db.serverless" in classes), (True, False))

    def test_what_the_engine_lacks_is_refused(self):
        for options, code, text in (({"EngineVersion": "98.1"}, "InvalidParameterCombination", "Install it on every host"),
                                    ({"EngineVersion": "8.0"}, "InvalidParameterCombination", "Cannot find version 8.0"),
                                    ({"BacktrackWindow": 60}, "InvalidParameterValue", "cannot be backtracked"),
                                    ({"EnableCloudwatchLogsExports": ["postgresql"]}, "InvalidParameterCombination", "a PostgreSQL cluster"),
                                    ({"EnableHttpEndpoint": True}, "InvalidParameterValue", "no Data API")):
            with self.subTest(text), self.assertRefused(code, text):
                self.db_cluster("refused").request_creation(Engine=ENGINE, **options)
        with self.assertRefused("InvalidParameterValue", "global database"):
            self.rds.create_global_cluster(GlobalClusterIdentifier="world", Engine=ENGINE)

    def test_the_life_of_a_cluster(self):
        def set_parameter(name, value, method="immediate"):
            self.rds.modify_db_cluster_parameter_group(**group, Parameters=[{"ParameterName": name, "ParameterValue": value, "ApplyMethod": method}])
        group = {"DBClusterParameterGroupName": "tuned"}
        self.rds.create_db_cluster_parameter_group(**group, DBParameterGroupFamily=self.family, Description="d")
        for name, value, code, text in (("sql_mode", "x", "InvalidParameterValue", "unrecognized"), ("work_mem", "x", "InvalidParameterValue", "invalid value"),
                                        ("shared_buffers", "1GB", "InvalidParameterCombination", "static parameter")):
            with self.assertAwsError(code, text):
                set_parameter(name, value)
        set_parameter("work_mem", "7MB")
        with self.assertRefused("InvalidParameterValue", "is for aurora-postgresql"):
            self.db_cluster("mysql").request_creation(**group)

        shop = self.db_cluster("shop").create(Engine=ENGINE, EngineVersion=self.version + ".4", **group)
        with self.assertRefused("InvalidParameterCombination", "must be aurora-postgresql"):
            shop.request_instance("1")
        for name in "12":
            shop.add_instance(name, Engine=ENGINE)
        self.assertHas(shop.describe(), Engine=ENGINE, EngineVersion=self.version + ".4", DBClusterParameterGroup="tuned")
        self.assertEqual(shop.instance("2")["DBParameterGroups"][0]["DBParameterGroupName"], "default." + self.family)
        self.assertEqual(first_value(shop, "CREATE TABLE t AS SELECT 5", "SHOW work_mem"), "7MB")
        set_parameter("work_mem", "8MB")
        readers = shop.describe()["ReaderEndpoint"]
        eventually(lambda: first_value(shop, "SHOW work_mem", host=readers) == "8MB")
        self.assertEqual(first_value(shop, WHO, host=readers), shop.id + "-2")
        log = self.rds.download_db_log_file_portion(**shop.instance_key("2"), LogFileName="error/postgresql.log")
        self.assertIn("read-only connections", log["LogFileData"])
        with self.assertRefused("InvalidParameterCombination", "Copy the data"):
            shop.modify(EngineVersion="98.1", AllowMajorVersionUpgrade=True)

        self.rds.create_db_cluster_snapshot(**shop.key, DBClusterSnapshotIdentifier="s")
        shop.wait("db_cluster_snapshot_available", DBClusterSnapshotIdentifier="s")
        restored = self.db_cluster("restored")
        with self.assertRefused("InvalidParameterCombination", "must be aurora-postgresql"):
            self.rds.restore_db_cluster_from_snapshot(**restored.key, SnapshotIdentifier="s", Engine="aurora-mysql")
        self.rds.restore_db_cluster_from_snapshot(**restored.key, SnapshotIdentifier="s", Engine=ENGINE, **group)
        self.assertHas(restored.wait("db_cluster_available").describe(), Engine=ENGINE, EngineVersion=self.version)
        self.assertEqual(first_value(restored.add_instance("1", Engine=ENGINE), "TABLE t"), 5)
        for cluster in (shop, restored):
            cluster.delete()

    @slow
    def test_the_example_is_applied_changed_and_destroyed(self):
        workspace = Workspace(OPENTOFU.require(), self.server.directory / "terraform", ROOT / "conf/terraform/postgresql/main.tf", self.server.url(),
                              master_password=PASSWORD)
        self.assertIn("5 added, 0 changed, 0 destroyed", workspace.run("apply", "-auto-approve"))
        self.assertIn("No changes.", workspace.run("plan", "-detailed-exitcode"))
        connect = workspace.run("output", "-raw", "connect").split()
        printed = subprocess.run([*connect, "-Atc", WHO], capture_output=True, text=True, timeout=120, env={**os.environ, "PGPASSWORD": PASSWORD})
        self.assertEqual(self.assert_succeeds(printed), "shop-1\n")
        shop, reports = DbCluster(self.rds, "shop"), workspace.run("output", "-raw", "reports_endpoint")
        self.assertEqual(first_value(shop, WHO, host=reports, dbname="shop"), "shop-2")

        example = workspace.directory / "main.tf"
        example.write_text(example.read_text().replace('"500"', '"700"').replace("= 7\n", "= 14\n"))
        self.assertIn("0 added, 2 changed, 0 destroyed", workspace.run("apply", "-auto-approve"))
        self.assertIn("No changes.", workspace.run("plan", "-detailed-exitcode"))
        self.assertEqual(first_value(shop, "SHOW log_min_duration_statement", host=reports, dbname="shop"), "700ms")
        self.assertIn("5 destroyed", workspace.run("destroy", "-auto-approve"))
