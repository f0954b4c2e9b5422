"""Tests blue/green deployments through the RDS API."""
from lib.cluster import eventually
from lib.rds_clusters import TIMEOUT_S, DbCluster, DbClusterTest, tags_of


class BlueGreenDeployments(DbClusterTest):
    def describe(self, identifier):
        (deployment,) = self.rds.describe_blue_green_deployments(BlueGreenDeploymentIdentifier=identifier)["BlueGreenDeployments"]
        return deployment

    def await_status(self, identifier, status):
        eventually(lambda: self.describe(identifier)["Status"] == status, TIMEOUT_S, status, interval_s=0.1)
        return self.describe(identifier)

    def group_with_binary_log(self, version):
        name = f"log{version.replace('.', '')}"
        self.rds.create_db_cluster_parameter_group(DBClusterParameterGroupName=name, DBParameterGroupFamily=f"aurora-mysql{version}", Description="log")
        self.rds.modify_db_cluster_parameter_group(DBClusterParameterGroupName=name, Parameters=[
            {"ParameterName": "binlog_format", "ParameterValue": "ROW", "ApplyMethod": "pending-reboot"}])
        return name

    def test_the_green_cluster_takes_the_identifiers_and_the_endpoints(self):
        self.server.allow_error("replication applier: .* columns on the source|replication receiver: Lost")  # The switchover is irreversible.
        shop = self.db_cluster("shop")
        shop.create(EngineVersion="8.0.mysql_aurora.3.08.0", DBClusterParameterGroupName=self.group_with_binary_log("8.0"))
        shop.add_instance("1")
        shop.query("CREATE TABLE app.t (id INT PRIMARY KEY)", "INSERT INTO app.t VALUES (1)")
        before, instance = shop.describe(), shop.instance("1")
        request = {"BlueGreenDeploymentName": "upgrade", "Source": before["DBClusterArn"], "TargetEngineVersion": "8.4.mysql_aurora.8.4.7",
                   "TargetDBClusterParameterGroupName": self.group_with_binary_log("8.4"), "Tags": [{"Key": "a", "Value": "1"}]}
        created = self.rds.create_blue_green_deployment(**request)["BlueGreenDeployment"]
        self.assertEqual((created["Status"], created["Source"], tags_of(created)), ("PROVISIONING", before["DBClusterArn"], {"a": "1"}))
        with self.assertAwsError("BlueGreenDeploymentAlreadyExistsFault"):
            self.rds.create_blue_green_deployment(**request)
        key = {"BlueGreenDeploymentIdentifier": created["BlueGreenDeploymentIdentifier"]}
        available = self.await_status(*key.values(), "AVAILABLE")
        self.assertEqual([detail["SourceMember"] for detail in available["SwitchoverDetails"]], [before["DBClusterArn"], instance["DBInstanceArn"]])
        DbCluster(self.rds, available["Target"].rsplit(":", 1)[1]).query("ALTER TABLE app.t ADD note TEXT")
        self.assertIn("switching back might not be possible", self.describe(*key.values())["StatusDetails"])
        self.assertEqual(self.rds.describe_blue_green_deployments(Filters=[{"Name": "source", "Values": ["other"]}])["BlueGreenDeployments"], [])

        self.rds.switchover_blue_green_deployment(**key, SwitchoverTimeout=60)
        self.assertHas(self.await_status(*key.values(), "SWITCHOVER_COMPLETED"), Source=before["DBClusterArn"] + "-old1", Target=before["DBClusterArn"])
        self.assertHas(shop.describe(), Endpoint=before["Endpoint"], ReaderEndpoint=before["ReaderEndpoint"], EngineVersion=request["TargetEngineVersion"])
        self.assertEqual(shop.instance("1")["Endpoint"], instance["Endpoint"])
        self.assertEqual(shop.query("INSERT INTO app.t VALUES (2, 'new')", "SELECT CONCAT(COUNT(*), ' ', LEFT(VERSION(), 3)) FROM app.t"), ["2 8.4"])
        with self.assertAwsError("InvalidBlueGreenDeploymentStateFault"):
            self.rds.switchover_blue_green_deployment(**key)
        with self.assertAwsError("InvalidBlueGreenDeploymentStateFault", f"former production cluster is {before['DBClusterArn']}-old1"):
            self.rds.delete_blue_green_deployment(**key, DeleteTarget=True)
        self.assertEqual(self.rds.delete_blue_green_deployment(**key)["BlueGreenDeployment"]["Status"], "DELETING")
        eventually(lambda: not self.rds.describe_blue_green_deployments()["BlueGreenDeployments"], TIMEOUT_S, "the deletion")
        with self.assertAwsError("BlueGreenDeploymentNotFoundFault"):
            self.describe(*key.values())
        self.assertEqual(DbCluster(self.rds, before["DBClusterIdentifier"] + "-old1").describe()["EngineVersion"], before["EngineVersion"])
