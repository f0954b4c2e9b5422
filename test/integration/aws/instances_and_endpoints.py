"""Tests the RDS actions for instances, custom endpoints, failovers and reboots."""
import concurrent.futures

from lib.cluster import eventually
from lib.rds_clusters import TIMEOUT_S, DbClusterTest, tags_of


class InstancesAndEndpoints(DbClusterTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.main = cls.db_cluster("main").create().add_instance("a")
        cls.main.add_instance("b", PromotionTier=3, AvailabilityZone="az-c", EnablePerformanceInsights=True, Tags=[{"Key": "k", "Value": "v"}])

    def endpoints(self, **selection):
        return self.rds.describe_db_cluster_endpoints(**selection)["DBClusterEndpoints"]

    def wait_until_it_reaches(self, host, name):
        eventually(lambda: {self.main.instance_at(host) for _ in range(4)} == {name}, TIMEOUT_S, f"{host} to reach only {name}")

    def test_an_instance_has_the_requested_options_and_its_own_address(self):
        instance = self.main.instance("b")
        self.assertHas(instance, DBClusterIdentifier=self.main.id, DBInstanceClass="db.t4g.medium", PromotionTier=3, AvailabilityZone="az-c",
                       PerformanceInsightsEnabled=True, AutoMinorVersionUpgrade=True, DBName="app", PendingModifiedValues={})
        self.assertEqual((tags_of(instance), instance["Endpoint"]["Port"]), ({"k": "v"}, self.main.describe()["Port"]))
        self.assertEqual([self.main.instance_at(self.main.instance(name)["Endpoint"]["Address"]) for name in "ab"], ["a", "b"])

    def test_instances_are_found_by_any_name_and_by_filters(self):
        def found(**selection):
            return [instance["DBInstanceIdentifier"] for instance in self.rds.describe_db_instances(**selection)["DBInstances"]]
        a, b = self.main.instance("a"), self.main.instance("b")
        for name in (a["DBInstanceIdentifier"].upper(), a["DBInstanceArn"], a["DbiResourceId"]):
            self.assertEqual(found(DBInstanceIdentifier=name), [a["DBInstanceIdentifier"]])
        self.assertEqual(found(Filters=[{"Name": "db-cluster-id", "Values": [self.server.id]}]), ["db-1"])
        self.assertEqual(found(Filters=[{"Name": "dbi-resource-id", "Values": [b["DbiResourceId"]]}]), [b["DBInstanceIdentifier"]])
        with self.assertAwsError("DBInstanceNotFound"):
            self.main.instance("none")

    def test_an_invalid_request_adds_no_instance(self):
        for code, options in (
                ("DBInstanceAlreadyExists", {"DBInstanceIdentifier": "DB-1"}), ("DBClusterNotFoundFault", {"DBClusterIdentifier": "none"}),
                ("InvalidParameterValue", {"DBInstanceClass": "db.huge"}), ("InvalidDBClusterStateFault", {"DBInstanceClass": "db.serverless"}),
                ("InvalidParameterValue", {"PromotionTier": 16}), ("InvalidParameterValue", {"AvailabilityZone": "nowhere"}),
                ("InvalidParameterValue", {"MonitoringInterval": 7}), ("DBParameterGroupNotFound", {"DBParameterGroupName": "none"}),
                ("InvalidParameterCombination", {"DBSubnetGroupName": "other"}), ("InvalidParameterCombination", {"AllocatedStorage": 20})):
            with self.subTest(options), self.assertRefused(code):
                self.main.request_instance("never", **options)

    def test_an_instance_is_modified(self):
        self.rds.create_db_parameter_group(DBParameterGroupName="patient", DBParameterGroupFamily="aurora-mysql8.0", Description="test")
        self.rds.modify_db_parameter_group(DBParameterGroupName="patient", Parameters=[
            {"ParameterName": "wait_timeout", "ParameterValue": "4321", "ApplyMethod": "immediate"}])
        with self.assertRefused("InvalidParameterValue"):
            self.rds.modify_db_instance(**self.main.instance_key("a"), PromotionTier=0, DBInstanceClass="db.huge")
        self.rds.modify_db_instance(**self.main.instance_key("a"), PromotionTier=0, DBInstanceClass="db.t3.large",
                                    DBParameterGroupName="patient", AutoMinorVersionUpgrade=False, ApplyImmediately=True)
        instance = self.main.instance("a")
        self.assertHas(instance, PromotionTier=0, DBInstanceClass="db.t3.large", AutoMinorVersionUpgrade=False)
        self.assertEqual(instance["DBParameterGroups"][0]["DBParameterGroupName"], "patient")
        eventually(lambda: self.main.query("SELECT @@global.wait_timeout", host=instance["Endpoint"]["Address"]) == [4321], TIMEOUT_S, "the parameter")

    def test_a_failover_moves_the_endpoints_and_a_reboot_restarts_the_instance(self):
        reader, writer = sorted(self.main.members(), key=self.main.members().get)
        with self.assertRefused("InvalidParameterValue", "no instance"):
            self.rds.failover_db_cluster(**self.main.key, TargetDBInstanceIdentifier="db-1")
        with self.assertRefused("InvalidDBClusterStateFault", "no reader"):
            self.rds.failover_db_cluster(DBClusterIdentifier=self.server.id)
        self.rds.failover_db_cluster(**self.main.key, TargetDBInstanceIdentifier=f"{self.main.id}-{reader}")
        self.main.wait("db_cluster_available")
        self.assertEqual((self.main.members(), self.main.instance_at()), ({reader: True, writer: False}, reader))
        self.wait_until_it_reaches(self.main.describe()["ReaderEndpoint"], writer)

        host = self.main.instance(writer)["Endpoint"]["Address"]
        self.main.query("SET GLOBAL net_retry_count = 77", host=host)
        self.rds.reboot_db_instance(**self.main.instance_key(writer))
        self.main.wait("db_instance_available", **self.main.instance_key(writer))
        self.assertEqual(self.main.query("SELECT @@global.net_retry_count", host=host), [10])

    def test_a_custom_endpoint_follows_its_members(self):
        key, a, b = {"DBClusterEndpointIdentifier": "reports"}, f"{self.main.id}-a", f"{self.main.id}-b"
        for code, options in (("DBInstanceNotFound", {"StaticMembers": ["db-1"]}), ("InvalidParameterValue", {"EndpointType": "WRITER"}),
                              ("InvalidParameterCombination", {"StaticMembers": [a], "ExcludedMembers": [b]})):
            with self.subTest(options), self.assertRefused(code):
                self.rds.create_db_cluster_endpoint(**self.main.key, **key, **{"EndpointType": "ANY", **options})
        host = self.rds.create_db_cluster_endpoint(**self.main.key, **key, EndpointType="ANY", StaticMembers=[a.upper()])["Endpoint"]
        with self.assertRefused("DBClusterEndpointAlreadyExistsFault"):
            self.rds.create_db_cluster_endpoint(DBClusterIdentifier=self.server.id, **key, EndpointType="ANY")
        (endpoint,) = self.endpoints(**key)
        self.assertHas(endpoint, EndpointType="CUSTOM", CustomEndpointType="ANY", StaticMembers=[a], ExcludedMembers=[], Status="available")
        self.assertCountEqual([each["EndpointType"] for each in self.endpoints(**self.main.key)], ["CUSTOM", "READER", "WRITER"])
        self.assertEqual(self.endpoints(Filters=[{"Name": "db-cluster-endpoint-type", "Values": ["custom"]}]), [endpoint])
        self.assertEqual(self.main.describe()["CustomEndpoints"], [host])
        self.wait_until_it_reaches(host, "a")

        self.assertHas(self.rds.modify_db_cluster_endpoint(**key, ExcludedMembers=[a]), StaticMembers=[], ExcludedMembers=[a])
        self.wait_until_it_reaches(host, "b")
        self.assertHas(self.rds.modify_db_cluster_endpoint(**key, EndpointType="READER", StaticMembers=[]), CustomEndpointType="READER", ExcludedMembers=[a])
        self.rds.delete_db_cluster_endpoint(**key)
        self.assertEqual(self.endpoints(**key), [])
        with self.assertRefused("DBClusterEndpointNotFoundFault"):
            self.rds.delete_db_cluster_endpoint(**key)

    def test_all_instances_can_be_created_and_deleted_at_the_same_time(self):
        cluster = self.db_cluster("parallel").create(ServerlessV2ScalingConfiguration={"MinCapacity": 0.5, "MaxCapacity": 2})
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            list(pool.map(lambda name: cluster.add_instance(name, DBInstanceClass="db.serverless"), "xy"))
            self.assertCountEqual(cluster.members().values(), [True, False])
            cluster.query("CREATE TABLE app.kept (id INT PRIMARY KEY)", "INSERT INTO app.kept VALUES (7)")
            list(pool.map(cluster.delete_instance, "xy"))
        self.assertHas(cluster.describe(), Status="available", DBClusterMembers=[])
        cluster.modify(MasterUserPassword="second-password")
        cluster.add_instance("z").wait("db_cluster_available")
        self.assertEqual(cluster.query("SELECT id FROM app.kept", password="second-password"), [7])
        cluster.delete()
