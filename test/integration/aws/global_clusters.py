"""Tests global clusters and read replicas through the RDS API, and the SQL features of their members."""
import pymysql

from lib.cluster import eventually
from lib.replication.forwarding import DEADLOCK, READ_ONLY, ForwardingTest, run, status_of, value
from lib.rds_clusters import ENGINE, PASSWORD, TIMEOUT_S, DbCluster, DbClusterTest, tags_of
from lib.test_case import slow

OTHER_REGION = "eu-west-1"
INHERITED = {"MasterUsername": None, "MasterUserPassword": None, "DatabaseName": None}


class GlobalClusters(DbClusterTest, ForwardingTest):
    def describe(self, name):
        (description,) = self.rds.describe_global_clusters(GlobalClusterIdentifier=name)["GlobalClusters"]
        return description

    def await_members(self, name, expected):
        """Waits until the members, by their ARNs, have the given values of IsWriter and are in step."""
        def members():
            description = self.describe(name)
            return description["Status"], {member["DBClusterArn"]: member["IsWriter"] for member in description["GlobalClusterMembers"]}
        eventually(lambda: members() == ("available", expected), TIMEOUT_S, f"the members {expected}")
        if len(expected) > 1:  # The secondary is listed last.
            eventually(lambda: self.send_query("DescribeGlobalClusters", GlobalClusterIdentifier=name)["SynchronizationStatus"] == "connected",
                       TIMEOUT_S, "the replication stream of the secondary")

    def far_cluster(self, name):
        return DbCluster(self.server.client(region_name=OTHER_REGION), f"{self.server.id}-{name}")

    def connect(self, cluster, consistency="", endpoint="ReaderEndpoint"):
        description = cluster.describe()
        return self.forwarding(eventually(lambda: pymysql.connect(
            host=description[endpoint], port=description["Port"], user="admin", password=PASSWORD, database="app", autocommit=True,
            read_timeout=TIMEOUT_S), TIMEOUT_S), consistency)

    def test_an_empty_global_cluster_is_created_changed_and_deleted(self):
        created = self.rds.create_global_cluster(GlobalClusterIdentifier="Empty", Engine=ENGINE, DatabaseName="app", DeletionProtection=True)
        self.assertHas(created["GlobalCluster"], GlobalClusterIdentifier="empty", Status="available", Engine=ENGINE, DatabaseName="app",
                       GlobalClusterArn="arn:aws:rds::000000000000:global-cluster:empty", GlobalClusterMembers=[])
        resource = {"ResourceName": created["GlobalCluster"]["GlobalClusterArn"]}
        self.rds.add_tags_to_resource(**resource, Tags=[{"Key": "a", "Value": "1"}, {"Key": "b", "Value": "2"}])
        self.rds.remove_tags_from_resource(**resource, TagKeys=["a"])
        self.assertEqual(tags_of(self.rds.list_tags_for_resource(**resource)), {"b": "2"})
        with self.assertAwsError("GlobalClusterAlreadyExistsFault"):
            self.rds.create_global_cluster(GlobalClusterIdentifier="empty", Engine=ENGINE)
        with self.assertAwsError("InvalidParameterCombination", "protect"):
            self.rds.delete_global_cluster(GlobalClusterIdentifier="empty")
        with self.assertAwsError("DBClusterNotFoundFault", "not a member"):
            self.rds.failover_global_cluster(GlobalClusterIdentifier="empty", TargetDbClusterIdentifier=self.server.id)
        self.rds.modify_global_cluster(GlobalClusterIdentifier="empty", NewGlobalClusterIdentifier="renamed", DeletionProtection=False)
        self.assertEqual(self.describe("renamed")["GlobalClusterResourceId"], created["GlobalCluster"]["GlobalClusterResourceId"])
        self.rds.delete_global_cluster(GlobalClusterIdentifier="renamed")
        with self.assertAwsError("GlobalClusterNotFoundFault"):
            self.describe("renamed")
        self.assertEqual(self.server.query("SELECT * FROM information_schema.aurora_global_db_status"), ())

    def test_local_write_forwarding_is_a_property_of_the_cluster(self):
        for enabled, status in (("true", "enabled"), ("false", "disabled")):
            result = self.send_query("ModifyDBCluster", DBClusterIdentifier=self.server.id, EnableLocalWriteForwarding=enabled)
            self.assertEqual(result["LocalWriteForwardingStatus"], status)

    def test_members_forward_writes_switch_over_and_leave(self):
        key = {"GlobalClusterIdentifier": "world"}
        self.rds.create_global_cluster(**key, Engine=ENGINE, DatabaseName="app")
        home = self.db_cluster("home").create(**key, DatabaseName=None, EnableGlobalWriteForwarding=True).add_instance("a")
        home.query("CREATE TABLE app.t (id INT AUTO_INCREMENT PRIMARY KEY, v VARCHAR(9))")
        far = self.far_cluster("far")
        with self.assertAwsError("InvalidParameterCombination", "secondary cluster"):
            far.request_creation(**key)
        far.create(**key, **INHERITED).add_instance("a")
        home_arn, far_arn = home.describe()["DBClusterArn"], far.describe()["DBClusterArn"]
        self.await_members("world", {home_arn: True, far_arn: False})
        self.check_filters(home, far)
        self.assertHas(self.send_query("DescribeDBClusters", **far.key), **key)
        self.assertHas(far.describe(), Status="available", GlobalWriteForwardingStatus="disabled")

        session = self.connect(far, "SESSION")
        with self.assertSqlError(READ_ONLY):
            run(session, "INSERT INTO t (v) VALUES ('refused')")
        self.assertHas(far.modify(EnableGlobalWriteForwarding=True), GlobalWriteForwardingStatus="enabled")
        eventually(lambda: run(session, "DELETE FROM t") == ())
        self.check_consistency(session, self.connect(far, "GLOBAL"), self.connect(home, endpoint="Endpoint"))
        self.check_status_tables(session, home, far)

        run(session, "BEGIN", "INSERT INTO t (v) VALUES ('lost')")
        self.rds.failover_global_cluster(**key, TargetDbClusterIdentifier=far_arn)
        self.await_members("world", {home_arn: False, far_arn: True})
        with self.assertSqlError(DEADLOCK, "rolled back"):
            run(session, "COMMIT")
        run(session, "INSERT INTO t (v) VALUES ('far')")
        returned = self.connect(home, "SESSION")
        run(returned, "INSERT INTO t (v) VALUES ('home')")
        self.assertEqual(run(returned, "SELECT v FROM t WHERE v <> 'x' ORDER BY id"), (("far",), ("home",)))

        with self.assertAwsError("InvalidGlobalClusterStateFault"):
            self.rds.delete_global_cluster(**key)
        with self.assertAwsError("InvalidGlobalClusterStateFault"):
            self.rds.remove_from_global_cluster(**key, DbClusterIdentifier=far_arn)
        for arn, rest in ((home_arn, {far_arn: True}), (far_arn, {})):
            self.rds.remove_from_global_cluster(**key, DbClusterIdentifier=arn)
            self.await_members("world", rest)
        self.rds.delete_global_cluster(**key)
        eventually(lambda: home.query("DELETE FROM app.t", "SELECT COUNT(*) FROM app.t") == [0], TIMEOUT_S)
        self.assertEqual(far.query("SELECT COUNT(*) FROM app.t"), [42])

    def check_filters(self, home, far):
        def found(filters):
            listed = self.rds.describe_global_clusters(Filters=[{"Name": name, "Values": [text]} for name, text in filters.items()])
            return [description["GlobalClusterIdentifier"] for description in listed["GlobalClusters"]]
        far_arn = far.describe()["DBClusterArn"]
        for member in (home.id, home.describe()["DBClusterArn"], far_arn):
            self.assertEqual(found({"db-cluster-id": member}), ["world"], member)
        for stranger in (self.server.id, far_arn.replace(OTHER_REGION, "sa-east-1")):
            self.assertEqual(found({"db-cluster-id": stranger}), [], stranger)
        self.assertEqual(found({"db-cluster-id": home.id, "region": OTHER_REGION}), ["world"])
        self.assertEqual(found({"db-cluster-id": home.id, "region": "sa-east-1"}), [])

    def check_consistency(self, session, everyone, primary):
        for n in range(20):
            run(session, "INSERT INTO t (v) VALUES ('x')")
            self.assertEqual(value(session, "SELECT COUNT(*) FROM t"), 2 * n + 1)
            run(primary, "INSERT INTO t (v) VALUES ('x')")
            self.assertEqual(value(everyone, "SELECT COUNT(*) FROM t"), 2 * n + 2)
        self.assertEqual(status_of(session, "replica_select_stmt_count"), 0)

    def check_status_tables(self, session, home, far):
        clusters = "SELECT LAST_LAG_CALCULATION_TIMESTAMP > '2000-01-01', HIGHEST_LSN_WRITTEN > 0, DURABILITY_LAG_IN_MILLISECONDS >= 0 " \
                   "FROM information_schema.aurora_global_db_status ORDER BY 1"
        eventually(lambda: run(session, clusters) == ((0, 1, 1), (1, 1, 1)), what="the status of both clusters")
        instances = "SELECT SERVER_ID, SESSION_ID = 'MASTER_SESSION_ID' FROM information_schema.aurora_global_db_instance_status"
        eventually(lambda: dict(run(session, instances)) == {f"{home.id}-a": 1, f"{far.id}-a": 0}, what="the status of both instances")

    @slow
    def test_a_forced_failover_promotes_the_secondary(self):
        home = self.db_cluster("first").create().add_instance("a")
        key, home_arn = {"GlobalClusterIdentifier": "forced"}, home.describe()["DBClusterArn"]
        self.assertHas(self.rds.create_global_cluster(**key, SourceDBClusterIdentifier=home_arn)["GlobalCluster"], DatabaseName="app")
        far = self.far_cluster("second").create(**key, **INHERITED).add_instance("a")
        far_arn = far.describe()["DBClusterArn"]
        self.connect(far).close()
        self.send_query("FailoverGlobalCluster", **key, TargetDbClusterIdentifier=far_arn, AllowDataLoss="true")
        self.await_members("forced", {home_arn: False, far_arn: True})
        eventually(lambda: far.query("CREATE TABLE app.t SELECT 7 AS n") == [], TIMEOUT_S)
        eventually(lambda: home.query("SELECT n FROM app.t", host=home.describe()["ReaderEndpoint"]) == [7], TIMEOUT_S)
        home.wait("db_instance_available", **home.instance_key("a"))
        self.send_query("SwitchoverGlobalCluster", **key, TargetDbClusterIdentifier=home_arn)
        self.await_members("forced", {home_arn: True, far_arn: False})

    @slow
    def test_a_read_replica_follows_its_source_until_it_is_promoted(self):
        source = self.db_cluster("source").create().add_instance("a")
        source.query("CREATE TABLE app.t SELECT 1 AS n")
        source_arn = source.describe()["DBClusterArn"]
        replica = self.far_cluster("replica").create(ReplicationSourceIdentifier=source_arn, **INHERITED).add_instance("a")
        self.assertHas(replica.describe(), ReplicationSourceIdentifier=source_arn)
        self.assertHas(source.describe(), ReadReplicaIdentifiers=[replica.describe()["DBClusterArn"]])
        self.assertEqual(value(self.connect(replica), "SELECT n FROM t"), 1)
        with self.assertAwsError("InvalidDBClusterStateFault", "not a read replica"):
            self.rds.promote_read_replica_db_cluster(**source.key)
        replica.rds.promote_read_replica_db_cluster(**replica.key)
        eventually(lambda: replica.query("UPDATE app.t SET n = 2", "SELECT n FROM app.t") == [2], TIMEOUT_S)
        self.assertEqual(source.query("SELECT n FROM app.t"), [1])
        self.assertHas(replica.describe(), ReplicationSourceIdentifier=None)
        with self.assertAwsError("GlobalClusterNotFoundFault"):
            self.describe(f"{source.id}-replicas")
