"""Runs conf/terraform/main.tf with OpenTofu and the AWS provider of Terraform, and replays their requests."""
import shutil
import subprocess

from lib.aws import AwsTest
from lib.backups import one_instance
from lib.clients.client_apps import APPLICATIONS
from lib.clients.opentofu_workspace import Workspace
from lib.clients.recordings import Recorder, replay
from lib.cluster import ROOT
from lib.rds_clusters import DbCluster, tags_of
from lib.services.conda_programs import OPENTOFU
from lib.test_case import slow

FIRST_PASSWORD, SECOND_PASSWORD = "first-password", "second-password"
EDITS = {'value = "1"': 'value = "0"',
         "backup_retention_period         = 7": 'backup_retention_period = 14\n  tags = { team = "red" }',
         "max_capacity = 4": "max_capacity = 8",
         "promotion_tier     = 2": "promotion_tier = 5",
         'custom_endpoint_type        = "READER"': 'custom_endpoint_type = "ANY"'}


def change_example(workspace):
    """Changes every resource of the example but the writer, and adds further resources."""
    example = workspace.directory / "main.tf"
    text = example.read_text()
    for old, new in EDITS.items():
        assert text.count(old) == 1, f"the example must contain {old} once"
        text = text.replace(old, new)
    example.write_text(text)
    shutil.copy(APPLICATIONS / "terraform_additions.tf", workspace.directory)
    workspace.variables["master_password"] = SECOND_PASSWORD


class OpenTofu(AwsTest):
    def start_server(self):
        self.server = self.enterContext(self.cluster(change=one_instance, settings={"hang_after_ms": 30_000}))
        self.rds = self.server.client()

    def test_the_recorded_requests_get_the_recorded_replies(self):
        self.start_server()
        replay(self.server, "opentofu")
        self.check_destroyed()

    @slow
    def test_the_example_is_applied_changed_and_destroyed(self):
        program = OPENTOFU.require()
        self.start_server()
        recorder = self.enterContext(Recorder(self.server))
        workspace = Workspace(program, self.server.directory / "terraform", ROOT / "conf/terraform/main.tf", recorder.url, master_password=FIRST_PASSWORD)

        self.assertIn("5 added, 0 changed, 0 destroyed", workspace.run("apply", "-auto-approve"))
        self.assertIn("No changes.", workspace.run("plan", "-detailed-exitcode"))
        self.check_created(workspace)

        change_example(workspace)
        self.assertIn("5 added, 4 changed, 0 destroyed", workspace.run("apply", "-auto-approve"))
        self.assertIn("No changes.", workspace.run("plan", "-detailed-exitcode"))
        self.check_changed()

        self.assertIn("10 destroyed", workspace.run("destroy", "-auto-approve"))
        self.check_destroyed()
        recorder.check_recording("opentofu")

    def check_created(self, workspace):
        connect = workspace.run("output", "-raw", "connect").replace(" -p ", f" -p{FIRST_PASSWORD} ").split()
        printed = subprocess.run([*connect, "-Ne", "CREATE TABLE items SELECT 7 AS id; SELECT @@aurora_server_id, @@slow_query_log"],
                                 capture_output=True, text=True, timeout=120)
        self.assertEqual(printed.stdout, "shop-1\t1\n", printed.stderr)
        self.assertEqual(DbCluster(self.rds, "shop").instance_at(workspace.run("output", "-raw", "reports_endpoint")), "2")

    def check_changed(self):
        shop = DbCluster(self.rds, "shop")
        self.assertEqual(shop.query("SELECT @@slow_query_log FROM shop.items", password=SECOND_PASSWORD), [0])
        description = shop.describe()
        self.assertEqual((description["BackupRetentionPeriod"], description["ServerlessV2ScalingConfiguration"]["MaxCapacity"]), (14, 8))
        self.assertEqual((tags_of(description), shop.instance("2")["PromotionTier"]), ({"team": "red"}, 5))

    def check_destroyed(self):
        self.assertEqual([cluster["DBClusterIdentifier"] for cluster in self.rds.describe_db_clusters()["DBClusters"]], [self.server.id])
        self.assertEqual(self.rds.describe_db_cluster_snapshots()["DBClusterSnapshots"], [])
