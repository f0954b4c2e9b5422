"""Tests the options of ordinary Aurora configurations that Sixfold maps to its own or only stores, and the members of descriptions."""
import hashlib
import ssl

from lib.aws import ACCOUNT
from lib.backups import one_instance
from lib.rds_clusters import DbCluster, DbClusterTest
from lib.runtime_clusters import query_at

SPECIFIC_ACCESS_DENIED, NOT_VALID_PASSWORD = 1227, 1819
ROLE = f"arn:aws:iam::{ACCOUNT}:role/monitoring"
ZONES = ["us-east-1a", "us-east-1c", "us-east-1d"]

# The members of botocore's service model that AWS returns only if a feature is in use, or only for other engines.
OPTIONAL_IN_BOTH = """
    ActivityStreamKinesisStreamName ActivityStreamKmsKeyId ActivityStreamMode AutomaticRestartTime AwsBackupRecoveryPointArn CharacterSetName
    DBSystemId Iops KmsKeyId LatestRestorableTime MasterUserSecret MonitoringRoleArn PercentProgress PerformanceInsightsKMSKeyId
    PerformanceInsightsRetentionPeriod StatusInfos StorageEncryptionType UpgradeRolloutOrder"""
OPTIONAL_MEMBERS = {
    "DBCluster": OPTIONAL_IN_BOTH + """
        BacktrackConsumedChangeRecords BacktrackWindow Capacity CertificateDetails CloneGroupId ClusterScalabilityType CustomEndpoints DBClusterInstanceClass
        EarliestBacktrackTime EarliestRestorableTime GlobalClusterIdentifier GlobalWriteForwardingStatus InternetAccessGatewayEnabled
        IOOptimizedNextAllowedModificationTime LimitlessDatabase PendingModifiedValues PubliclyAccessible RdsCustomClusterConfiguration
        ReplicationSourceIdentifier ScalingConfigurationInfo ServerlessV2PlatformVersion ServerlessV2ScalingConfiguration StorageThroughput
        StorageType VPCNetworkingEnabled""",
    "DBInstance": OPTIONAL_IN_BOTH + """
        ActivityStreamEngineNativeAuditFieldsIncluded ActivityStreamPolicyStatus AdditionalStorageVolumes AutomationMode CustomIamInstanceProfile
        DBInstanceAutomatedBackupsReplications EnhancedMonitoringResourceArn IsStorageConfigUpgradeAvailable ListenerEndpoint MaxAllocatedStorage
        MultiTenant NcharCharacterSetName ProcessorFeatures ReadReplicaDBClusterIdentifiers ReadReplicaSourceDBClusterIdentifier
        ReadReplicaSourceDBInstanceIdentifier ReplicaMode ResumeFullAutomationModeTime SecondaryAvailabilityZone StorageVolumeStatus
        TdeCredentialArn Timezone""",
    "DBClusterSnapshot": """BackupRetentionPeriod DBSystemId KmsKeyId PreferredBackupWindow SourceDBClusterSnapshotArn StorageEncryptionType
        StorageThroughput StorageType""",
    "DBClusterMember": "", "DBSubnetGroup": "", "Subnet": "", "Endpoint": "", "DBParameterGroupStatus": "", "OptionGroupMembership": "",
    "DBClusterParameterGroup": "", "DBParameterGroup": "", "EventSubscription": "", "Certificate": "CustomerOverrideValidTill"}


class AuroraOptions(DbClusterTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.rds.create_db_subnet_group(DBSubnetGroupName="private", DBSubnetGroupDescription="test", SubnetIds=["subnet-0a"])
        cls.main = cls.db_cluster("main").create(AvailabilityZones=ZONES, DBSubnetGroupName="private").add_instance("a", AvailabilityZone="us-east-1d")

    def native(self, cluster=None):
        return self.server.api("GET", f"/v1/clusters/{(cluster or self.main).id}")[1]["cluster"]

    def modify_instance(self, **options):
        return self.rds.modify_db_instance(**self.main.instance_key("a"), **options)["DBInstance"]

    def test_descriptions_have_every_member_that_aws_always_returns(self):
        cluster, instance = self.main.describe(), self.main.instance("a")
        descriptions = {
            "DBCluster": cluster, "DBClusterMember": cluster["DBClusterMembers"][0], "DBInstance": instance, "Endpoint": instance["Endpoint"],
            "DBSubnetGroup": instance["DBSubnetGroup"], "Subnet": instance["DBSubnetGroup"]["Subnets"][0],
            "DBParameterGroupStatus": instance["DBParameterGroups"][0], "OptionGroupMembership": instance["OptionGroupMemberships"][0],
            "DBClusterParameterGroup": self.rds.describe_db_cluster_parameter_groups()["DBClusterParameterGroups"][0],
            "DBParameterGroup": self.rds.describe_db_parameter_groups()["DBParameterGroups"][0],
            "Certificate": self.rds.describe_certificates()["Certificates"][0],
            **self.rds.create_db_cluster_snapshot(**self.main.key, DBClusterSnapshotIdentifier="members"),
            **self.rds.create_event_subscription(SubscriptionName="members", SnsTopicArn=f"arn:aws:sns:us-east-1:{ACCOUNT}:t",
                                                 SourceType="db-cluster", Enabled=False)}
        for shape, optional in OPTIONAL_MEMBERS.items():
            with self.subTest(shape):
                required = set(self.rds.meta.service_model.shape_for(shape).members) - set(optional.split())
                self.assertEqual(required - set(descriptions[shape]), set())

    def test_the_zones_of_aws_stand_for_different_azs(self):
        self.assertEqual((self.main.describe()["AvailabilityZones"], self.main.instance("a")["AvailabilityZone"]), (ZONES, "us-east-1d"))
        self.main.add_instance("b", AvailabilityZone="us-east-1a").add_instance("c")
        self.assertEqual([instance["az"] for instance in self.native()["instances"]], ["az-b", "az-a", "az-c"])
        self.assertEqual(self.main.instance("c")["AvailabilityZone"], "us-east-1c")
        for name in "bc":
            self.main.delete_instance(name)
        with self.assertRefused("InvalidParameterValue", "at most 3"):
            self.db_cluster("never").request_creation(AvailabilityZones=[*ZONES, "us-east-1e"])

    def test_enhanced_monitoring_sets_the_interval_of_the_os_metrics(self):
        self.assertHas(self.modify_instance(MonitoringInterval=5, MonitoringRoleArn=ROLE), MonitoringInterval=5, MonitoringRoleArn=ROLE)
        self.assertEqual(self.native()["config"]["settings"]["os_metrics_interval_s"], 5)
        self.assertHas(self.modify_instance(MonitoringInterval=0, MonitoringRoleArn=""), MonitoringInterval=0, MonitoringRoleArn=None)
        self.assertNotIn("os_metrics_interval_s", self.native()["config"]["settings"])

    def test_options_without_a_local_meaning_are_returned(self):
        changed = self.main.modify(StorageType="aurora-iopt1", CloudwatchLogsExportConfiguration={"EnableLogTypes": ["error", "slowquery"]})
        self.assertHas(changed, StorageType="aurora-iopt1", EnabledCloudwatchLogsExports=["error", "slowquery"])
        self.assertHas(self.main.modify(CloudwatchLogsExportConfiguration={"DisableLogTypes": ["error"]}), EnabledCloudwatchLogsExports=["slowquery"])
        options = {"PerformanceInsightsRetentionPeriod": 731, "CACertificateIdentifier": "rds-ca-rsa2048-g1"}
        self.assertHas(self.modify_instance(EnablePerformanceInsights=True, **options), StorageType="aurora-iopt1", **options)
        self.assertEqual(self.rds.describe_db_snapshots()["DBSnapshots"], [])
        with self.assertRefused("InvalidParameterValue", "CreateDBClusterSnapshot"):
            self.rds.create_db_snapshot(**self.main.instance_key("a"), DBSnapshotIdentifier="never")

    def test_protection_that_would_not_be_given_is_refused(self):
        for code, options in (("InvalidParameterCombination", {"PerformanceInsightsKMSKeyId": "alias/other"}),
                              ("InvalidParameterValue", {"CACertificateIdentifier": "rds-ca-rsa4096-g1"})):
            with self.subTest(options), self.assertRefused(code, *options):
                self.modify_instance(**options)

    def test_a_private_cluster_accepts_only_private_networks(self):
        def restricted(cluster):
            return {endpoint["allow"] is not None and "10.0.0.0/8" in endpoint["allow"] for endpoint in self.native(cluster)["endpoints"]}
        self.assertEqual(restricted(self.main), {False})
        self.modify_instance(PubliclyAccessible=False)
        self.assertEqual((restricted(self.main), self.main.query("SELECT 1")), ({True}, [1]))
        self.modify_instance(PubliclyAccessible=True)
        self.assertEqual(restricted(self.main), {False})
        guarded = self.db_cluster("guarded").create(VpcSecurityGroupIds=["sg-01"])
        self.assertEqual(restricted(guarded), {True})
        guarded.delete()

    def test_an_instance_is_described_as_private_only_while_it_is(self):
        cluster = self.db_cluster("described").create().add_instance("a")
        self.assertHas(cluster.instance("a"), PubliclyAccessible=True)
        self.assertHas(cluster.request_instance("b", PubliclyAccessible=False), PubliclyAccessible=False)
        self.assertHas(cluster.instance("a"), PubliclyAccessible=True)  # It would be open after the deletion of the other one.
        opened = {"config": {"endpoints": {self.native(cluster)["endpoints"][0]["name"]: {"allow": None}}}}
        self.assertEqual(self.server.api("PUT", f"/v1/clusters/{cluster.id}", opened)[0], 200)
        self.assertHas(cluster.instance("b"), PubliclyAccessible=True)
        self.assertHas(self.rds.modify_db_instance(**cluster.instance_key("b"), PubliclyAccessible=False)["DBInstance"], PubliclyAccessible=False)
        cluster.wait("db_instance_available", **cluster.instance_key("b")).delete()

    def test_a_key_that_cannot_be_used_fails_the_call(self):
        never = self.db_cluster("never")
        with self.assertRefused("InvalidParameterValue", "kms:alias/aws/rds"):
            never.request_creation(KmsKeyId="alias/aws/rds")
        with self.assertRefused("InvalidParameterValue", "a clone shares the files"):
            self.rds.restore_db_cluster_to_point_in_time(**never.key, SourceDBClusterIdentifier=self.main.id, RestoreType="copy-on-write",
                                                         UseLatestRestorableTime=True, KmsKeyId="alias/other")

    def test_protective_parameters_take_effect(self):
        group = {"DBClusterParameterGroupName": "protective"}
        self.rds.create_db_cluster_parameter_group(**group, DBParameterGroupFamily="aurora-mysql8.4", Description="test")
        self.rds.modify_db_cluster_parameter_group(**group, Parameters=[
            {"ParameterName": name, "ParameterValue": value, "ApplyMethod": "pending-reboot"}
            for name, value in (("skip_show_database", "1"), ("validate_password_length", "20"))])
        cluster, password = self.db_cluster("protected").create(**group).add_instance("a"), "Long-enough-password-1"
        with self.assertSqlError(NOT_VALID_PASSWORD):
            cluster.query("CREATE USER guest IDENTIFIED BY 'Too-short-1'")
        self.assertIn("app", cluster.query(f"CREATE USER guest IDENTIFIED BY '{password}'", "SHOW DATABASES"))
        description = cluster.describe()
        with self.assertSqlError(SPECIFIC_ACCESS_DENIED):
            query_at((description["Endpoint"], description["Port"]), "SHOW DATABASES", user="guest", password=password)
        cluster.delete()

    def test_a_cluster_without_a_write_quorum_is_not_available(self):
        with self.cluster(change=one_instance, settings={"hang_after_ms": 600_000}) as server:
            cluster = DbCluster(server.client(), server.id)
            with server.stalled("az-a"), server.stalled("az-b"):
                cluster.wait_for_status("storage-failure")
            self.assertHas(cluster.wait("db_cluster_available").describe(), Status="available")

    def test_a_clone_keeps_the_minor_version(self):
        version, clone = "8.0.mysql_aurora.3.08.2", self.db_cluster("minor-clone")
        source = self.db_cluster("minor").create(EngineVersion=version)
        self.rds.restore_db_cluster_to_point_in_time(**clone.key, SourceDBClusterIdentifier=source.id, RestoreType="copy-on-write",
                                                     UseLatestRestorableTime=True)
        self.assertHas(clone.wait("db_cluster_available").describe(), EngineVersion=version)
        for cluster in clone, source:
            cluster.delete()

    def test_roles_are_associated_and_removed(self):
        self.rds.add_role_to_db_cluster(**self.main.key, RoleArn=ROLE, FeatureName="s3Import")
        self.assertEqual(self.main.describe()["AssociatedRoles"], [{"RoleArn": ROLE, "Status": "ACTIVE", "FeatureName": "s3Import"}])
        for code, arn in ("DBClusterRoleAlreadyExists", ROLE), ("InvalidParameterValue", "monitoring"):
            with self.assertRefused(code):
                self.rds.add_role_to_db_cluster(**self.main.key, RoleArn=arn)
        self.rds.remove_role_from_db_cluster(**self.main.key, RoleArn=ROLE)
        self.assertEqual(self.main.describe()["AssociatedRoles"], [])
        with self.assertRefused("DBClusterRoleNotFound"):
            self.rds.remove_role_from_db_cluster(**self.main.key, RoleArn=ROLE)

    def test_the_certificate_is_the_ca_of_the_clusters(self):
        (certificate,) = self.rds.describe_certificates(CertificateIdentifier=self.main.instance("a")["CACertificateIdentifier"])["Certificates"]
        pem = self.server.api("GET", "/v1/ca_certificate")[1]["certificate"]
        self.assertEqual(certificate["Thumbprint"], hashlib.sha1(ssl.PEM_cert_to_DER_cert(pem)).hexdigest())
        with self.assertAwsError("CertificateNotFound"):
            self.rds.describe_certificates(CertificateIdentifier="rds-ca-2019")
