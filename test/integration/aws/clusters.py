"""Tests the RDS actions that create, describe, modify, stop, start and delete clusters, and those for tags."""
import concurrent.futures
import json

import botocore.exceptions
import pymysql

from lib.aws import ACCOUNT, REGION
from lib.rds_clusters import ENGINE, PASSWORD, DbCluster, DbClusterTest, tags_of


class Clusters(DbClusterTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.main = cls.db_cluster("main")
        cls.rds.create_db_subnet_group(DBSubnetGroupName="private", DBSubnetGroupDescription="test", SubnetIds=["subnet-0a", "subnet-0b"])
        cls.created = cls.main.request_creation(
            DBClusterIdentifier=cls.main.id.upper(), BackupRetentionPeriod=3, BacktrackWindow=600, DBSubnetGroupName="private",
            VpcSecurityGroupIds=["sg-01", "sg-02"], PreferredMaintenanceWindow="Sun:03:00-Sun:04:00", StorageEncrypted=False,
            Tags=[{"Key": "team", "Value": "a b"}])
        cls.main.add_instance("a")  # As in AWS, this need not wait for the cluster.

    def test_a_new_cluster_has_the_requested_options(self):
        self.assertHas(
            self.created, DBClusterIdentifier=self.main.id, DBClusterArn=f"arn:aws:rds:{REGION}:{ACCOUNT}:cluster:{self.main.id}",
            Engine=ENGINE, MasterUsername="admin", DatabaseName="app", BackupRetentionPeriod=3, BacktrackWindow=600,
            DBSubnetGroup="private", PreferredMaintenanceWindow="sun:03:00-sun:04:00", DBClusterMembers=[], DeletionProtection=False,
            IAMDatabaseAuthenticationEnabled=False, HttpEndpointEnabled=False, DBClusterParameterGroup="default.aurora-mysql8.4",
            ServerlessV2ScalingConfiguration=None, TagList=[{"Key": "team", "Value": "a b"}])
        self.assertEqual([group["VpcSecurityGroupId"] for group in self.created["VpcSecurityGroups"]], ["sg-01", "sg-02"])
        self.assertEqual(self.main.query("USE app", "SELECT CONCAT('8.4.mysql_aurora.', @@aurora_version)"), [self.created["EngineVersion"]])

    def test_clusters_are_found_by_any_name_and_by_filters(self):
        def found(**selection):
            return [cluster["DBClusterIdentifier"] for cluster in self.rds.describe_db_clusters(**selection)["DBClusters"]]
        for name in (self.main.id.upper(), self.created["DBClusterArn"]):
            self.assertEqual(found(DBClusterIdentifier=name), [self.main.id])
        self.assertEqual(found(Filters=[{"Name": "db-cluster-resource-id", "Values": [self.created["DbClusterResourceId"]]}]), [self.main.id])
        self.assertEqual(found(Filters=[{"Name": "engine", "Values": ["postgres"]}]), [])
        self.assertLessEqual({self.server.id, self.main.id}, set(found()))
        for name in ("none", "../status"):
            with self.assertAwsError("DBClusterNotFoundFault"):
                found(DBClusterIdentifier=name)
        self.assertEqual(self.rds.describe_global_clusters()["GlobalClusters"], [])

    def test_an_invalid_request_creates_nothing(self):
        for code, options in (
                ("DBClusterAlreadyExistsFault", {"DBClusterIdentifier": self.main.id.upper()}),
                *[("InvalidParameterValue", {"DBClusterIdentifier": name}) for name in ("1a", "a--b", "a-", "a_b", "a" * 64)],
                *[("InvalidParameterValue", {"MasterUserPassword": password}) for password in ("short", "has/a/slash", None)],
                ("InvalidParameterValue", {"MasterUsername": "a'b"}), ("InvalidParameterValue", {"DatabaseName": "mysql"}),
                ("InvalidParameterValue", {"Engine": "postgres"}), ("InvalidParameterValue", {"StorageType": "gp3"}),
                ("InvalidParameterValue", {"BackupRetentionPeriod": 36}), ("InvalidParameterValue", {"AvailabilityZones": ["nowhere"]}),
                ("InvalidParameterValue", {"Tags": [{"Key": "aws:reserved", "Value": ""}]}),
                ("InvalidParameterValue", {"ServerlessV2ScalingConfiguration": {"MinCapacity": 4, "MaxCapacity": 2}}),
                ("InvalidParameterCombination", {"EngineVersion": "5.7"}), ("InvalidParameterCombination", {"KmsKeyId": "key", "StorageEncrypted": False}),
                ("DBClusterParameterGroupNotFound", {"DBClusterParameterGroupName": "none"}),
                ("DBSubnetGroupNotFoundFault", {"DBSubnetGroupName": "none"})):
            with self.subTest(options), self.assertRefused(code):
                self.db_cluster("never").request_creation(**options)

    def test_a_modification_applies_completely_or_not_at_all(self):
        with self.assertRefused("InvalidParameterValue"):
            self.main.modify(BackupRetentionPeriod=9, DeletionProtection=True, MasterUserPassword="other-password",
                             ServerlessV2ScalingConfiguration={"MinCapacity": 0.7, "MaxCapacity": 2})
        self.assertEqual(self.main.query("SELECT 1"), [1])
        capacity = {"MinCapacity": 1, "MaxCapacity": 4}
        self.main.modify(BackupRetentionPeriod=7, EnableIAMDatabaseAuthentication=True, EnableHttpEndpoint=True, CopyTagsToSnapshot=True,
                         PreferredBackupWindow="23:45-00:15", VpcSecurityGroupIds=[], ServerlessV2ScalingConfiguration=capacity)
        self.assertHas(self.main.describe(), BackupRetentionPeriod=7, IAMDatabaseAuthenticationEnabled=True, HttpEndpointEnabled=True,
                       CopyTagsToSnapshot=True, PreferredBackupWindow="23:45-00:15", VpcSecurityGroups=[], DBSubnetGroup="private",
                       ServerlessV2ScalingConfiguration=capacity)

    def test_the_master_password_can_move_into_a_secret_and_back(self):
        secrets = self.server.client("secretsmanager")
        arn = self.send_query("ModifyDBCluster", **self.main.key, ManageMasterUserPassword="true")["SecretArn"]
        password = json.loads(secrets.get_secret_value(SecretId=arn)["SecretString"])["password"]
        self.main.wait("db_cluster_available")
        self.assertEqual(self.main.query("SELECT 1", password=password), [1])
        with self.assertRaisesRegex(pymysql.OperationalError, "Access denied"):
            self.main.query("SELECT 1")
        with self.assertRefused("InvalidParameterCombination"):
            self.main.modify(MasterUserPassword=PASSWORD)
        self.assertNotIn("SecretArn", self.send_query("ModifyDBCluster", **self.main.key, ManageMasterUserPassword="false", MasterUserPassword=PASSWORD))
        self.assertEqual(self.main.wait("db_cluster_available").query("SELECT 1"), [1])
        with self.assertAwsError("ResourceNotFoundException"):
            secrets.get_secret_value(SecretId=arn)

    def test_the_http_endpoint_is_enabled_and_disabled(self):
        for action, enabled in (("EnableHttpEndpoint", True), ("DisableHttpEndpoint", False)):
            self.assertEqual(self.send_query(action, ResourceArn=self.created["DBClusterArn"])["HttpEndpointEnabled"], json.dumps(enabled))
            self.assertEqual(self.main.describe()["HttpEndpointEnabled"], enabled)

    def test_a_stopped_cluster_refuses_clients_and_changes_until_it_is_started(self):
        self.main.query("CREATE TABLE app.kept (id INT PRIMARY KEY)", "INSERT INTO app.kept VALUES (7)")
        with self.assertRefused("InvalidDBClusterStateFault", "not stopped"):
            self.rds.start_db_cluster(**self.main.key)
        self.assertEqual(self.rds.stop_db_cluster(**self.main.key)["DBCluster"]["Status"], "stopping")
        self.main.wait_for_status("stopped")
        self.assertEqual(self.main.instance("a")["DBInstanceStatus"], "stopped")
        self.assertRaises(pymysql.OperationalError, self.main.query, "SELECT 1")
        for request in (lambda: self.main.modify(BackupRetentionPeriod=2), lambda: self.main.request_instance("b")):
            with self.assertRefused("InvalidDBClusterStateFault", "stopped"):
                request()
        self.rds.start_db_cluster(**self.main.key)
        self.assertEqual(self.main.wait("db_cluster_available").query("SELECT id FROM app.kept"), [7])

    def test_of_concurrent_creations_one_succeeds_and_protection_prevents_deletion(self):
        cluster = self.db_cluster("protected")

        def create(_):
            try:
                return cluster.request_creation(DeletionProtection=True)["DBClusterIdentifier"]
            except botocore.exceptions.ClientError as error:
                return error.response["Error"]["Code"]
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            self.assertCountEqual(pool.map(create, range(3)), [cluster.id] + ["DBClusterAlreadyExistsFault"] * 2)
        cluster.wait("db_cluster_available")
        with self.assertRefused("InvalidParameterCombination", "deletion protection"):
            cluster.delete()
        cluster.modify(DeletionProtection=False)
        with self.assertRefused("InvalidParameterCombination", "FinalDBSnapshotIdentifier"):
            self.rds.delete_db_cluster(**cluster.key)
        with self.assertRefused("InvalidDBClusterStateFault", "still contains DB instances"):
            self.rds.delete_db_cluster(**self.main.key, SkipFinalSnapshot=True)
        cluster.delete()
        with self.assertAwsError("DBClusterNotFoundFault"):
            cluster.describe()

    def test_the_cluster_of_the_configuration_file_can_be_modified_and_stopped(self):
        cluster = DbCluster(self.rds, self.server.id)
        self.assertHas(cluster.describe(), Endpoint="127.0.0.1", Port=self.server.port(), ReaderEndpoint=f"127.0.0.1:{self.server.port('main-ro')}")
        cluster.modify(PreferredMaintenanceWindow="mon:01:00-mon:02:00")
        self.assertEqual(self.server.status()["maintenance_window"], "mon:01:00-mon:02:00")
        with self.assertRefused("InvalidParameterCombination", "protected"):
            self.rds.delete_db_cluster(**cluster.key, SkipFinalSnapshot=True)
        self.rds.stop_db_cluster(**cluster.key)
        cluster.wait_for_status("stopped")
        self.assertIn("DBClusterSnapshots", self.rds.describe_db_cluster_snapshots())
        self.rds.start_db_cluster(**cluster.key)
        cluster.wait("db_cluster_available")

    def test_a_renamed_cluster_keeps_its_secret_when_its_identifier_is_reused(self):
        cluster, renamed = self.db_cluster("name"), self.db_cluster("renamed")

        def create():
            arn = self.send_query("CreateDBCluster", **cluster.key, Engine="aurora-mysql", MasterUsername="admin", ManageMasterUserPassword="true")["SecretArn"]
            cluster.wait("db_cluster_available")
            return arn
        arn, before = create(), cluster.describe()
        with self.assertRefused("DBClusterAlreadyExistsFault"):
            cluster.modify(NewDBClusterIdentifier=self.main.id)
        self.assertHas(cluster.modify(NewDBClusterIdentifier=renamed.id), Status="renaming", **renamed.key)
        self.assertHas(renamed.wait("db_cluster_available").describe(), **{key: before[key] for key in ("Endpoint", "DbClusterResourceId")})
        self.assertNotEqual(create(), arn)
        cluster.delete()
        password = json.loads(self.server.client("secretsmanager").get_secret_value(SecretId=arn)["SecretString"])["password"]
        self.assertEqual(renamed.add_instance("a").query("SELECT 1", password=password), [1])
        renamed.delete()

    def test_every_type_of_resource_has_tags(self):
        endpoint = self.rds.create_db_cluster_endpoint(**self.main.key, DBClusterEndpointIdentifier="tagged", EndpointType="ANY")
        group = self.rds.create_db_cluster_parameter_group(
            DBClusterParameterGroupName="tagged", DBParameterGroupFamily="aurora-mysql8.0", Description="test")["DBClusterParameterGroup"]
        snapshot = self.rds.create_db_cluster_snapshot(**self.main.key, DBClusterSnapshotIdentifier="tagged")["DBClusterSnapshot"]
        self.main.wait("db_cluster_snapshot_available", DBClusterSnapshotIdentifier="tagged")
        added = {"cost: center": "1+1=2 é #", "empty": "", "null": "NULL", "old": "x"}
        for arn in (self.created["DBClusterArn"], self.main.instance("a")["DBInstanceArn"], endpoint["DBClusterEndpointArn"],
                    group["DBClusterParameterGroupArn"], snapshot["DBClusterSnapshotArn"], f"arn:aws:rds:{REGION}:{ACCOUNT}:subgrp:private"):
            with self.subTest(arn):
                expected = {**tags_of(self.rds.list_tags_for_resource(ResourceName=arn)), **added}
                self.rds.add_tags_to_resource(ResourceName=arn, Tags=[{"Key": key, "Value": value} for key, value in added.items()])
                self.rds.remove_tags_from_resource(ResourceName=arn, TagKeys=["old", "absent"])
                del expected["old"]
                with self.assertRefused("InvalidParameterValue", "at most 50"):
                    self.rds.add_tags_to_resource(ResourceName=arn, Tags=[{"Key": f"k{n}", "Value": ""} for n in range(50)])
                self.assertEqual(tags_of(self.rds.list_tags_for_resource(ResourceName=arn)), expected)
        self.assertEqual(tags_of(self.main.describe())["team"], "a b")
        with self.assertAwsError("InvalidParameterValue", "ARN"):
            self.rds.list_tags_for_resource(ResourceName=self.main.id)

    def test_changes_require_the_role_of_their_native_routes(self):
        self.assertEqual(DbCluster(self.server.client(role="viewer"), self.main.id).members(), {"a": True})
        with self.assertRefused("AccessDenied"):
            self.server.client(role="viewer").reboot_db_instance(**self.main.instance_key("a"))
        with self.assertRefused("AccessDenied"):
            self.server.client(role="operator").delete_db_instance(**self.main.instance_key("a"))

    def test_the_role_of_an_action_suffices_for_its_native_requests(self):
        viewer, operator = self.server.client(role="viewer"), self.server.client(role="operator")
        for subject in ("db_clusters", "db_instances", "db_cluster_endpoints", "db_cluster_snapshots", "db_cluster_parameter_groups",
                        "db_subnet_groups", "events", "export_tasks", "global_clusters", "pending_maintenance_actions"):
            self.assertEqual(getattr(viewer, f"describe_{subject}")()["ResponseMetadata"]["HTTPStatusCode"], 200, subject)
        self.assertTrue(operator.describe_db_log_files(**self.main.instance_key("a"))["DescribeDBLogFiles"])
        operator.create_db_subnet_group(DBSubnetGroupName="by-operator", DBSubnetGroupDescription="test", SubnetIds=["subnet-0a", "subnet-0b"])
        operator.delete_db_subnet_group(DBSubnetGroupName="by-operator")
        snapshot = operator.create_db_cluster_snapshot(DBClusterIdentifier=self.main.id, DBClusterSnapshotIdentifier="by-operator")
        self.assertEqual(snapshot["DBClusterSnapshot"]["DBClusterIdentifier"], self.main.id)

    def test_the_engine_and_its_classes_are_listed(self):
        (version,) = self.rds.describe_db_engine_versions(Engine=ENGINE, DefaultOnly=True)["DBEngineVersions"]
        self.assertHas(version, EngineVersion=self.created["EngineVersion"], DBParameterGroupFamily="aurora-mysql8.4")
        self.assertEqual(self.rds.describe_db_engine_versions(Engine="postgres")["DBEngineVersions"], [])
        pages = list(self.rds.get_paginator("describe_orderable_db_instance_options").paginate(
            Engine=ENGINE, EngineVersion="8.4", PaginationConfig={"PageSize": 20}))
        classes = [option["DBInstanceClass"] for page in pages for option in page["OrderableDBInstanceOptions"]]
        self.assertEqual((len(pages[0]["OrderableDBInstanceOptions"]), len(set(classes))), (20, len(classes)))
        self.assertLessEqual({"db.r6g.large", "db.t4g.medium", "db.serverless"}, set(classes))
