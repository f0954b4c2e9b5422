"""Runs the supplied Compose files with Docker Compose on Podman, and uses them through their published ports."""
import json
import pathlib
import ssl
import subprocess

import boto3
import botocore.config

from lib.cluster import ROOT, eventually
from lib.hosts.containers import Container, ContainerTest, output_of, query
from lib.http_client import http_request
from lib.services.conda_programs import COMPOSE


class ComposeFiles(ContainerTest):
    def compose(self, *arguments):
        return output_of(COMPOSE.require(), "--project-name", self.engine.name, "--file", self.file, *arguments,
                         env={"DOCKER_HOST": f"unix://{self.socket}", "HOME": self.engine.root})

    def start(self, file, *services):
        self.file, self.socket = ROOT / "packaging/container/compose" / file, self.engine.root / "podman.sock"
        service = self.enterContext(subprocess.Popen(["podman", "system", "service", "--time=0", f"unix://{self.socket}"]))
        self.addCleanup(service.terminate)
        eventually(self.socket.exists, 60, "the API of Podman")
        self.addCleanup(self.compose, "down", "--volumes")
        self.engine.containers = [Container(f"{self.engine.name}-{name}-1") for name in services]
        return self.up()

    def up(self):
        self.compose("up", "--detach")
        return [container.await_health() for container in self.engine.containers]

    def add_instance(self, rds, cluster, instance):
        """Returns the host, the port, the user and the password for the cluster endpoint."""
        rds.create_db_instance(DBClusterIdentifier=cluster, DBInstanceIdentifier=instance, Engine="aurora-mysql", DBInstanceClass="db.r6g.large")
        rds.get_waiter("db_instance_available").wait(DBInstanceIdentifier=instance, WaiterConfig={"Delay": 1, "MaxAttempts": 120})
        endpoint = rds.describe_db_instances(DBInstanceIdentifier=instance)["DBInstances"][0]["Endpoint"]
        self.assertEqual(query("SELECT @@aurora_server_id", endpoint["Address"], endpoint["Port"], "app", "app-password"), ((instance,),))
        described = rds.describe_db_clusters(DBClusterIdentifier=cluster)["DBClusters"][0]
        return described["Endpoint"], described["Port"], "app", "app-password"

    def test_the_rds_lifecycle_in_one_container(self):
        self.start("one-container.yaml", "db")
        rds = boto3.client("rds", "us-east-1", endpoint_url="http://127.0.0.1:8307", aws_access_key_id="sixfold", aws_secret_access_key="sixfold-secret",
                           config=botocore.config.Config(proxies={}))
        rds.create_db_cluster(DBClusterIdentifier="shop", Engine="aurora-mysql", MasterUsername="app", MasterUserPassword="app-password", DatabaseName="d")
        shop = self.add_instance(rds, "shop", "shop-1")
        query("CREATE TABLE d.t AS SELECT 6 AS n", *shop)
        self.add_instance(rds, "shop", "shop-2")
        rds.failover_db_cluster(DBClusterIdentifier="shop")
        eventually(lambda: query("SELECT @@aurora_server_id", *shop) == (("shop-2",),), 60, "the failover")
        rds.create_db_cluster_snapshot(DBClusterIdentifier="shop", DBClusterSnapshotIdentifier="monday")
        rds.get_waiter("db_cluster_snapshot_available").wait(DBClusterSnapshotIdentifier="monday", WaiterConfig={"Delay": 1, "MaxAttempts": 120})

        self.compose("down")
        container, = self.up()
        self.assertEqual(eventually(lambda: query("TABLE d.t", *shop), 60, "the created cluster"), ((6,),))
        rds.restore_db_cluster_from_snapshot(DBClusterIdentifier="old", SnapshotIdentifier="monday", Engine="aurora-mysql")
        self.assertEqual(query("TABLE d.t", *self.add_instance(rds, "old", "old-1")), ((6,),))
        rds.delete_db_instance(DBInstanceIdentifier="old-1")
        rds.delete_db_cluster(DBClusterIdentifier="old", SkipFinalSnapshot=True)
        eventually(lambda: len(rds.describe_db_clusters()["DBClusters"]) == 2, 120, "the deletion")

        address, token = container.exec("sixfoldctl", "console").split("/#")
        trusted = ssl.create_default_context(cadata=container.exec("sixfoldctl", "certificate", "export"))
        self.assertEqual(http_request(address, "/v1/status", token, context=trusted)[0], 200)

    def test_three_containers_survive_the_loss_of_each_one(self):
        self.start("three-containers.yaml", "host-a", "host-b", "host-c")
        query("CREATE TABLE shop.t (port INT PRIMARY KEY)", password="sixfold")
        for lost, port in (("host-a", 3316), ("host-b", 3326), ("host-c", 3306)):
            self.engine.containers[0].exec("sixfoldctl", "wait", "--healthy", "--timeout", "120")
            self.compose("kill", lost)
            eventually(lambda: query(f"REPLACE INTO shop.t VALUES ({port})", port=port, password="sixfold") == (), 60, "a commit")
            self.up()
        self.assertEqual(eventually(lambda: query("SELECT COUNT(*) FROM shop.t", password="sixfold")), ((3,),))

    def test_wordpress(self):
        self.engine.run("--publish=3306:3306", MYSQL_RANDOM_ROOT_PASSWORD="1", MYSQL_DATABASE="blog", MYSQL_USER="blogger",
                        MYSQL_PASSWORD="words").await_health()
        result = json.loads(output_of("php", pathlib.Path(__file__).with_name("install_wordpress.php")))
        self.assertEqual(result, {"found": ["Steep it twice. \N{TEACUP WITHOUT HANDLE}"], "user": "admin@example.com", "errors": []})
        self.assertEqual(len(query("SHOW TABLES FROM blog", user="blogger", password="words")), 12)
