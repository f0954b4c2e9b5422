"""Runs the resources of a typical configuration of the module terraform-aws-modules/rds-aurora with OpenTofu."""
import json

from lib.clients.client_apps import APPLICATIONS
from lib.clients.opentofu_workspace import Workspace
from lib.encrypted_disk import EncryptedDisk
from lib.rds_clusters import AwsClusterOnDisk, DbCluster, DbClusterTest, tags_of
from lib.runtime_clusters import query_at
from lib.services.conda_programs import OPENTOFU
from lib.test_case import slow


@slow
class TerraformAurora(DbClusterTest):
    @classmethod
    def setUpClass(cls):
        cls.program = OPENTOFU.require()
        disk = cls.enterClassContext(EncryptedDisk())
        cls.server = cls.enterClassContext(AwsClusterOnDisk(cls.build, disk, encryption=None, settings={"hang_after_ms": 30_000}))
        cls.rds = cls.server.client()

    def test_the_configuration_is_applied_changed_and_destroyed(self):
        workspace = Workspace(self.program, self.server.directory / "terraform", APPLICATIONS / "terraform_aurora.tf", self.server.url(), changed="false")
        orders = DbCluster(self.rds, "orders")

        def variables():
            secret = self.server.client("secretsmanager").get_secret_value(SecretId=workspace.run("output", "-raw", "secret_arn"))
            return query_at((orders.describe()["Endpoint"], 3306), "SELECT @@sixfold_storage_encrypted, @@gtid_mode, @@innodb_lock_wait_timeout",
                            user="root", password=json.loads(secret["SecretString"])["password"])[0]

        self.assertIn("9 added, 0 changed, 0 destroyed", workspace.run("apply", "-auto-approve"))
        self.assertIn("No changes.", workspace.run("plan", "-detailed-exitcode"))
        self.assertEqual(variables(), (1, "ON", 300))

        workspace.variables["changed"] = "true"
        self.assertIn("0 added, 8 changed, 0 destroyed", workspace.run("apply", "-auto-approve"))
        self.assertIn("No changes.", workspace.run("plan", "-detailed-exitcode"))
        self.assertEqual((variables(), tags_of(orders.describe())), ((1, "ON", 120), {"Environment": "production"}))
        self.assertHas(orders.instance("two"), DBInstanceClass="db.r6g.xlarge", PromotionTier=15, MonitoringInterval=10, BackupRetentionPeriod=14)

        self.assertIn("9 destroyed", workspace.run("destroy", "-auto-approve"))
        self.assertEqual([cluster["DBClusterIdentifier"] for cluster in self.rds.describe_db_clusters()["DBClusters"]], [self.server.id])
        (snapshot,) = self.rds.describe_db_cluster_snapshots()["DBClusterSnapshots"]
        self.assertHas(snapshot, DBClusterSnapshotIdentifier="orders-final", StorageEncrypted=True)
