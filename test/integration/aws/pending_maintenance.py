"""Tests the RDS actions for pending maintenance, which show and start an upgrade."""
import tempfile

from lib.aws import ACCOUNT, REGION, AwsTest
from lib.cluster import eventually
from lib.releases import Releases


def one_instance_with_manual_upgrades(config):
    config.update(upgrade="manual", instances=config["instances"][:1], endpoints=config["endpoints"][:1])


class PendingMaintenance(AwsTest):
    def test_describe_and_apply(self):
        directory = tempfile.TemporaryDirectory(prefix="sixfold-r-")
        self.addCleanup(directory.cleanup)
        releases = Releases(self.build, directory.name)
        with releases.prepare(self.cluster(change=one_instance_with_manual_upgrades), releases.current) as cluster:
            arn = f"arn:aws:rds:{REGION}:{ACCOUNT}:cluster:{cluster.id}"
            rds = cluster.client()

            def pending(**parameters):
                return cluster.client().describe_pending_maintenance_actions(**parameters)["PendingMaintenanceActions"]

            def apply(opt_in, client=rds):
                return client.apply_pending_maintenance_action(ResourceIdentifier=arn, ApplyAction="db-upgrade", OptInType=opt_in)

            self.assertEqual(pending(), [])
            with self.assertAwsError("InvalidParameterValue", "no pending db-upgrade"):
                apply("immediate")
            with self.assertAwsError("ResourceNotFoundFault"):
                pending(ResourceIdentifier=arn + "-missing")

            eventually(lambda: cluster.api("GET", "/v1/upgrade")[1]["feature_level"] == releases.current.max_level)
            releases.install(releases.next, cluster.programs)
            expected = [{"ResourceIdentifier": arn, "PendingMaintenanceActionDetails": [{"Action": "db-upgrade", "Description": "Upgrade to Sixfold 98.0.0"}]}]
            self.assertEqual(pending(), expected)
            self.assertEqual(pending(Filters=[{"Name": "db-instance-id", "Values": ["db-1"]}]), expected)
            self.assertEqual(pending(Filters=[{"Name": "db-instance-id", "Values": ["db-9"]}]), [])
            with self.assertAwsError("InvalidDBClusterStateFault", "upgrade: maintenance_window"):
                apply("next-maintenance")
            with self.assertAwsError("AccessDenied"):
                apply("immediate", cluster.client(role="operator"))

            details = apply("immediate")["ResourcePendingMaintenanceActions"]["PendingMaintenanceActionDetails"]
            self.assertEqual(details[0]["OptInStatus"], "immediate")
            eventually(lambda: cluster.api("GET", "/v1/upgrade")[1]["state"] == "current", 180, "the upgrade")
            self.assertEqual(eventually(lambda: [pending()], 60, "the new RDS API process"), [[]])
            self.assertEqual(cluster.query("SELECT 1"), ((1,),))
