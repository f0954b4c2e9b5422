"""Runs a playbook with the modules rds_cluster, rds_instance, rds_cluster_snapshot and rds_snapshot_info of Ansible."""
import os
import pathlib
import re
import subprocess

from lib.aws import REGION, key_of
from lib.clients.client_apps import APPLICATIONS
from lib.rds_clusters import DbCluster, DbClusterTest, tags_of
from lib.services.conda_programs import ANSIBLE
from lib.test_case import slow


@slow
class AnsibleAurora(DbClusterTest):
    @classmethod
    def setUpClass(cls):
        cls.program = pathlib.Path(ANSIBLE.require())
        super().setUpClass()

    def play(self, step):
        """Runs the playbook, which must succeed, and returns the number of tasks that changed something."""
        key = key_of("admin")
        environment = {"PATH": f"{self.program.parent}:{os.defpath}", "HOME": self.server.directory, "LC_ALL": "C.UTF-8", "AWS_URL": self.server.url(),
                       "AWS_REGION": REGION, "AWS_ACCESS_KEY_ID": key["access_key"], "AWS_SECRET_ACCESS_KEY": key["secret_key"]}
        done = subprocess.run([self.program, APPLICATIONS / "ansible_aurora.yaml", "--extra-vars", f"step={step}"], env=environment,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=900)
        self.assertEqual(done.returncode, 0, done.stdout[-6000:] + done.stderr[-2000:])
        self.output = done.stdout
        return int(re.search(r"changed=(\d+)", done.stdout).group(1))

    def play_twice(self, step, changes):
        self.assertEqual(self.play(step), changes, self.output)
        self.assertEqual(self.play(step), 0, self.output)

    def test_the_playbook_creates_modifies_and_destroys(self):
        billing = DbCluster(self.rds, "billing")
        self.play_twice("create", 4)
        billing.query("CREATE TABLE billing.items SELECT 7 AS id")

        self.play_twice("modify", 3)
        self.assertHas(billing.instance("1"), DBInstanceClass="db.r6g.large", BackupRetentionPeriod=14, AvailabilityZone="us-east-1b")
        descriptions = [billing.describe(), billing.instance("1"), self.rds.describe_db_cluster_snapshots()["DBClusterSnapshots"][1]]
        self.assertEqual([tags_of(description) for description in descriptions], [{"team": "blue"}] * 3)

        self.assertEqual(self.play("rename"), 1, self.output)
        self.assertEqual((billing.members(), billing.query("SELECT id FROM billing.items")), ({"writer": True}, [7]))

        self.play_twice("destroy", 3)
        self.assertEqual([cluster["DBClusterIdentifier"] for cluster in self.rds.describe_db_clusters()["DBClusters"]], [self.server.id])
        self.assertEqual(self.rds.describe_db_cluster_snapshots()["DBClusterSnapshots"], [])
