"""Tests that a cluster takes lower_case_table_names from its parameter group, and that its copies keep it."""
from lib.cluster import eventually
from lib.rds_clusters import ENGINE, TIMEOUT_S, DbCluster, DbClusterTest

FAMILY = "aurora-mysql8.0"
PROBE = "SELECT @@lower_case_table_names + F.Id FROM APP.FACTS f"
REFUSAL = "cannot be changed after a cluster has been created"


def setting(value):
    return [{"ParameterName": "lower_case_table_names", "ParameterValue": value, "ApplyMethod": "pending-reboot"}]


class LowerCaseNames(DbClusterTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for name, value in (("lower", "1"), ("exact", "0")):
            cls.rds.create_db_cluster_parameter_group(DBClusterParameterGroupName=name, DBParameterGroupFamily=FAMILY, Description=name)
            cls.rds.modify_db_cluster_parameter_group(DBClusterParameterGroupName=name, Parameters=setting(value))
        cls.source = cls.db_cluster("source").create(DBClusterParameterGroupName="lower").add_instance("a")
        cls.source.query("CREATE TABLE App.Facts (Id INT PRIMARY KEY)", "INSERT INTO app.facts VALUES (10)")

    def test_changes_are_refused(self):
        with self.assertRefused("InvalidParameterValue", REFUSAL):
            self.rds.modify_db_cluster_parameter_group(DBClusterParameterGroupName="lower", Parameters=setting("0"))
        with self.assertRefused("InvalidParameterValue", REFUSAL):
            self.rds.reset_db_cluster_parameter_group(DBClusterParameterGroupName="lower", ResetAllParameters=True)
        with self.assertRefused("InvalidParameterValue", REFUSAL):
            self.source.modify(DBClusterParameterGroupName="exact")
        with self.assertRefused("InvalidParameterValue", REFUSAL):
            DbCluster(self.rds, self.server.id).modify(DBClusterParameterGroupName="lower")
        with self.assertRefused("InvalidParameterValue", "from 0 to 1"):
            self.rds.modify_db_cluster_parameter_group(DBClusterParameterGroupName="exact", Parameters=setting("2"))
        self.rds.create_db_parameter_group(DBParameterGroupName="own", DBParameterGroupFamily=FAMILY, Description="own")
        with self.assertRefused("InvalidParameterValue", "cannot be set for one instance"):
            self.rds.modify_db_parameter_group(DBParameterGroupName="own", Parameters=setting("1"))
        self.assertEqual(self.source.query(PROBE), [11])

    def test_sixfoldctl_sets_it_only_for_an_empty_cluster(self):
        option, created = ("--parameter", "lower_case_table_names=1"), self.db_cluster("own")
        self.assertIn("keeps the value of its source", self.server.ctl("cluster", "clone", created.id, *option, check=False).stderr)
        self.server.ctl("cluster", "create", created.id, *option)
        self.assertEqual(created.query("SELECT @@lower_case_table_names", password="secret"), [1])
        self.server.ctl("cluster", "stop", created.id)
        self.assertIn(REFUSAL, self.server.ctl("cluster", "modify", created.id, "--parameter", "lower_case_table_names=0", check=False).stderr)

    def test_clones_and_restores_keep_it_without_the_group(self):
        clone, restored = self.db_cluster("clone"), self.db_cluster("restored")
        self.rds.restore_db_cluster_to_point_in_time(**clone.key, SourceDBClusterIdentifier=self.source.id, RestoreType="copy-on-write",
                                                     UseLatestRestorableTime=True)
        self.rds.create_db_cluster_snapshot(**self.source.key, DBClusterSnapshotIdentifier="saved")
        self.source.wait("db_cluster_snapshot_available", DBClusterSnapshotIdentifier="saved")
        self.rds.restore_db_cluster_from_snapshot(**restored.key, SnapshotIdentifier="saved", Engine=ENGINE)
        for copy in (clone, restored):
            self.assertEqual(copy.wait("db_cluster_available").add_instance("a").query(PROBE), [11])
            copy.modify(DBClusterParameterGroupName="lower")
            copy.delete()

    def test_a_secondary_has_the_setting_of_its_primary(self):
        self.rds.create_global_cluster(GlobalClusterIdentifier="world", SourceDBClusterIdentifier=self.source.describe()["DBClusterArn"])
        far = DbCluster(self.server.client(region_name="eu-west-1"), f"{self.server.id}-far")
        far.create(GlobalClusterIdentifier="world", MasterUsername=None, MasterUserPassword=None, DatabaseName=None).add_instance("a")
        eventually(lambda: far.query(PROBE, host=far.describe()["ReaderEndpoint"]) == [11], TIMEOUT_S, "the rows in the secondary")
