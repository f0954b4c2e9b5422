"""Tests ApplyImmediately, the modifications that wait for the maintenance window, and the renaming of clusters and instances."""
import json

from lib.aws import ACCOUNT
from lib.cluster import eventually
from lib.rds_clusters import PASSWORD, TIMEOUT_S, DbCluster, DbClusterTest, window


class Modifications(DbClusterTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.main = cls.db_cluster("main").create().add_instance("a")

    def modify_instance(self, name, **options):
        return self.rds.modify_db_instance(**self.main.instance_key(name), **options)["DBInstance"]

    def test_pending_values_take_effect_in_the_maintenance_window(self):
        cluster, renamed = self.db_cluster("old").create(PreferredMaintenanceWindow=window(48)).add_instance("a"), self.db_cluster("new")
        self.rds.modify_db_cluster(**cluster.key, EnableIAMDatabaseAuthentication=True, NewDBClusterIdentifier=renamed.id, BackupRetentionPeriod=5)
        self.rds.modify_db_instance(**cluster.instance_key("a"), DBInstanceClass="db.t3.large", NewDBInstanceIdentifier=f"{renamed.id}-a")
        self.modify_instance("a", DBInstanceClass="db.r6g.large")
        self.assertHas(cluster.describe(), BackupRetentionPeriod=5, IAMDatabaseAuthenticationEnabled=False,
                       PendingModifiedValues={"IAMDatabaseAuthenticationEnabled": True, **renamed.key})
        self.assertHas(cluster.instance("a"), DBInstanceClass="db.t4g.medium",
                       PendingModifiedValues={"DBInstanceClass": "db.t3.large", **renamed.instance_key("a")})

        self.rds.modify_db_cluster(**cluster.key, PreferredMaintenanceWindow=window(-1))
        eventually(lambda: renamed.id in [each["DBClusterIdentifier"] for each in self.rds.describe_db_clusters()["DBClusters"]], TIMEOUT_S, "the new name")
        self.assertHas(renamed.wait("db_cluster_available").describe(), IAMDatabaseAuthenticationEnabled=True, PendingModifiedValues=None)
        self.assertHas(renamed.instance("a"), DBInstanceClass="db.t3.large", PendingModifiedValues={})
        self.assertHas(self.main.instance("a"), DBInstanceClass="db.t4g.medium", PendingModifiedValues={"DBInstanceClass": "db.r6g.large"})
        self.assertHas(self.modify_instance("a", DBInstanceClass="db.t4g.medium"), PendingModifiedValues={})
        renamed.delete()

    def test_a_major_version_waits_for_the_maintenance_window(self):
        old, new = "8.0.mysql_aurora.3.08.0", "8.4.mysql_aurora.8.4.8"
        cluster = self.db_cluster("upgraded").create(EngineVersion=old, PreferredMaintenanceWindow=window(48)).add_instance("a")
        with self.assertAwsError("InvalidParameterCombination", "AllowMajorVersionUpgrade"):
            self.rds.modify_db_cluster(**cluster.key, EngineVersion=new)
        self.rds.modify_db_cluster(**cluster.key, EngineVersion=new, AllowMajorVersionUpgrade=True)
        self.assertHas(cluster.describe(), EngineVersion=old, PendingModifiedValues={"EngineVersion": new})

        self.rds.modify_db_cluster(**cluster.key, PreferredMaintenanceWindow=window(-1))
        eventually(lambda: cluster.query("SELECT @@sixfold_engine_version") == ["8.4"], TIMEOUT_S, "the upgrade")
        self.assertHas(cluster.wait("db_cluster_available").describe(), EngineVersion=new, PendingModifiedValues=None)
        cluster.delete()

    def test_apply_immediately_also_applies_the_pending_values(self):
        with self.assertRefused("InvalidParameterValue", "db.huge"):
            self.modify_instance("a", DBInstanceClass="db.huge")
        self.assertHas(self.modify_instance("a", DBInstanceClass="db.t3.large", PromotionTier=4), DBInstanceClass="db.t4g.medium", PromotionTier=4)
        self.assertHas(self.modify_instance("a", ApplyImmediately=True), DBInstanceClass="db.t3.large", PendingModifiedValues={})
        self.modify_instance("a", DBInstanceClass="db.t4g.medium", ApplyImmediately=True)

    def test_a_pending_renaming_whose_identifier_is_taken_holds_up_nothing_in_the_window(self):
        cluster, taken = self.db_cluster("waiting").create(PreferredMaintenanceWindow=window(48)).add_instance("a"), self.db_cluster("taken")
        self.rds.modify_db_cluster(**cluster.key, EnableIAMDatabaseAuthentication=True, NewDBClusterIdentifier=taken.id)
        self.rds.modify_db_instance(**cluster.instance_key("a"), DBInstanceClass="db.t3.large", NewDBInstanceIdentifier=f"{taken.id}-a")
        taken.create().add_instance("a")
        with self.assertRefused("DBClusterAlreadyExistsFault", f"specify {cluster.id} as NewDBClusterIdentifier"):
            cluster.modify(BackupRetentionPeriod=5)
        with self.assertRefused("DBInstanceAlreadyExists", "the pending change of NewDBInstanceIdentifier"):
            self.rds.modify_db_instance(**cluster.instance_key("a"), ApplyImmediately=True)

        self.rds.modify_db_cluster(**cluster.key, PreferredMaintenanceWindow=window(-1))
        eventually(lambda: cluster.describe()["IAMDatabaseAuthenticationEnabled"], TIMEOUT_S, "the other change")
        self.assertHas(cluster.instance("a"), DBInstanceClass="db.t3.large", PendingModifiedValues=taken.instance_key("a"))
        self.assertHas(cluster.describe(), PendingModifiedValues=taken.key)
        self.assertHas(cluster.modify(NewDBClusterIdentifier=cluster.id), PendingModifiedValues=None)
        for each in cluster, taken:
            each.delete()

    def test_event_subscriptions_follow_a_renaming(self):
        cluster, renamed = self.db_cluster("watched").create().add_instance("a"), self.db_cluster("followed")
        for kind, source in ("db-cluster", cluster.id), ("db-instance", f"{cluster.id}-a"):
            self.rds.create_event_subscription(SubscriptionName=kind, SnsTopicArn=f"arn:aws:sns:us-east-1:{ACCOUNT}:alerts", SourceType=kind,
                                               SourceIds=[source], Enabled=False)
            self.addCleanup(self.rds.delete_event_subscription, SubscriptionName=kind)
        self.rds.modify_db_instance(**cluster.instance_key("a"), NewDBInstanceIdentifier=f"{renamed.id}-a", ApplyImmediately=True)
        cluster.modify(NewDBClusterIdentifier=renamed.id.upper())
        self.assertEqual([each["SourceIdsList"] for each in self.rds.describe_event_subscriptions()["EventSubscriptionsList"]],
                         [[cluster.id, renamed.id], [f"{cluster.id}-a", f"{renamed.id}-a"]])
        renamed.wait("db_cluster_available").delete()

    def test_nothing_waits_for_a_window_that_does_not_exist(self):
        with self.assertRefused("InvalidParameterCombination", "has none"):
            self.rds.modify_db_instance(DBInstanceIdentifier="db-1", DBInstanceClass="db.t3.large")

    def test_a_renamed_instance_keeps_running_and_frees_its_identifier(self):
        before = self.main.add_instance("b").instance("b")
        endpoint = {"DBClusterEndpointIdentifier": "reports"}
        self.rds.create_db_cluster_endpoint(**self.main.key, **endpoint, EndpointType="ANY", StaticMembers=[f"{self.main.id}-b"])
        with self.assertRefused("DBInstanceAlreadyExists"):
            self.modify_instance("b", NewDBInstanceIdentifier="db-1", ApplyImmediately=True)
        self.modify_instance("b", NewDBInstanceIdentifier=f"{self.main.id}-c", ApplyImmediately=True)
        self.assertHas(self.main.instance("c"), **{name: before[name] for name in ("DbiResourceId", "Endpoint", "DBInstanceStatus")})
        self.assertEqual(self.rds.describe_db_cluster_endpoints(**endpoint)["DBClusterEndpoints"][0]["StaticMembers"], [f"{self.main.id}-c"])
        with self.assertAwsError("DBInstanceNotFound"):
            self.main.instance("b")
        self.assertNotEqual(self.main.add_instance("b").instance("b")["DbiResourceId"], before["DbiResourceId"])
        self.main.delete_instance("c")
        self.assertEqual(self.main.members(), {"a": True, "b": False})
        self.main.delete_instance("b")

    def test_annotations_exchange_the_identifiers_of_two_clusters(self):
        green, old = self.db_cluster("green").create(EnableHttpEndpoint=True).add_instance("a"), self.db_cluster("main-old1")
        resource_ids = [cluster.describe()["DbClusterResourceId"] for cluster in (green, self.main)]
        for cluster, identifier in (self.main, old.id), (green, self.main.id):
            self.assertEqual(self.server.api("PUT", f"/v1/clusters/{cluster.id}", {"config": {"annotations": {"DBClusterIdentifier": identifier}}})[0], 200)
        self.assertEqual([cluster.describe()["DbClusterResourceId"] for cluster in (self.main, old)], resource_ids)
        with self.assertAwsError("DBClusterNotFoundFault"):
            green.describe()
        secret = self.server.client("secretsmanager").create_secret(Name="admin", SecretString=json.dumps({"username": "admin", "password": PASSWORD}))
        result = self.server.client("rds-data").execute_statement(
            resourceArn=self.main.describe()["DBClusterArn"], secretArn=secret["ARN"], sql="SELECT @@aurora_server_id")
        self.assertEqual(result["records"], [[{"stringValue": f"{green.id}-a"}]])

        self.server.ctl("--cluster", green.id, "cluster", "clone", "copy")
        self.assertEqual(DbCluster(self.rds, "copy").describe()["DBClusterIdentifier"], "copy")
        self.server.ctl("cluster", "delete", "copy", "--skip-final-snapshot")
        self.main.modify(NewDBClusterIdentifier=green.id)
        self.assertHas(old.modify(NewDBClusterIdentifier=self.main.id), Status="available", DbClusterResourceId=resource_ids[1])
        green.delete()
