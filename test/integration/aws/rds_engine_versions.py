"""Tests engine versions in the RDS API: their list, the families of parameter groups, minor versions and upgrades."""
from lib.rds_clusters import ENGINE, DbClusterTest

OLD, NEW = "8.0.mysql_aurora.3.08.0", "8.4.mysql_aurora.8.4.8"


class EngineVersions(DbClusterTest):
    def test_both_versions_are_listed_with_their_families(self):
        def versions(**options):
            return self.rds.describe_db_engine_versions(Engine=ENGINE, **options)["DBEngineVersions"]

        old, new = versions()
        self.assertEqual([old["DBParameterGroupFamily"], new["DBParameterGroupFamily"]], ["aurora-mysql8.0", "aurora-mysql8.4"])
        self.assertEqual(([target["EngineVersion"] for target in old["ValidUpgradeTarget"]], new["ValidUpgradeTarget"]), ([new["EngineVersion"]], []))
        self.assertEqual((versions(DefaultOnly=True), versions(DefaultOnly=True, EngineVersion="8.0")), ([new], [old]))
        self.assertEqual([version["EngineVersion"] for version in versions(EngineVersion=OLD)], [OLD])
        self.assertEqual(versions(EngineVersion="5.7.mysql_aurora.2.12.0"), [])
        for name, family in (("old", "aurora-mysql8.0"), ("new", "aurora-mysql8.4")):
            self.rds.create_db_cluster_parameter_group(DBClusterParameterGroupName=name, DBParameterGroupFamily=family, Description="test")
            for group in (name, f"default.{family}"):
                (described,) = self.rds.describe_db_cluster_parameter_groups(DBClusterParameterGroupName=group)["DBClusterParameterGroups"]
                self.assertEqual(described["DBParameterGroupFamily"], family)

    def test_a_cluster_keeps_its_minor_version_and_is_upgraded(self):
        cluster = self.db_cluster("old").create(EngineVersion=OLD).add_instance("a")
        self.assertHas(cluster.describe(), EngineVersion=OLD, DBClusterParameterGroup="default.aurora-mysql8.0")
        self.assertEqual((cluster.instance("a")["EngineVersion"], cluster.query("SELECT @@sixfold_engine_version")), (OLD, ["8.0"]))
        self.assertEqual(cluster.modify(EngineVersion="8.0.mysql_aurora.3.10.1")["EngineVersion"], "8.0.mysql_aurora.3.10.1")
        self.rds.create_db_cluster_snapshot(**cluster.key, DBClusterSnapshotIdentifier="before")
        cluster.wait("db_cluster_snapshot_available", DBClusterSnapshotIdentifier="before")

        with self.assertAwsError("InvalidParameterCombination", "AllowMajorVersionUpgrade"):
            cluster.modify(EngineVersion=NEW)
        cluster.query("CREATE PROCEDURE app.p() SHOW MASTER STATUS")
        with self.assertAwsError("InvalidDBClusterStateFault", "procedure app.p"):
            cluster.modify(EngineVersion=NEW, AllowMajorVersionUpgrade=True)
        cluster.query("DROP PROCEDURE app.p")
        cluster.modify(EngineVersion=NEW, AllowMajorVersionUpgrade=True)
        cluster.wait_for_status("available")
        self.assertHas(cluster.describe(), EngineVersion=NEW, DBClusterParameterGroup="default.aurora-mysql8.4")
        self.assertEqual(cluster.query("SELECT @@sixfold_engine_version"), ["8.4"])
        with self.assertAwsError("InvalidParameterCombination", "cannot be downgraded"):
            cluster.modify(EngineVersion=OLD, AllowMajorVersionUpgrade=True)

        (snapshot,) = self.rds.describe_db_cluster_snapshots(DBClusterSnapshotIdentifier="before")["DBClusterSnapshots"]
        restored = self.rds.restore_db_cluster_from_snapshot(**self.db_cluster("restored").key, SnapshotIdentifier="before", Engine=ENGINE)["DBCluster"]
        self.assertEqual((snapshot["EngineVersion"][:4], restored["EngineVersion"][:4]), ("8.0.", "8.0."))
        self.db_cluster("restored").wait("db_cluster_available")
