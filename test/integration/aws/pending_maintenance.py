"""Tests the RDS actions for pending maintenance, which start an upgrade or resume side effects."""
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

    def test_the_side_effects_of_a_clone_are_resumed(self):
        with self.cluster(change=one_instance_with_manual_upgrades) as cluster:
            rds, clone = cluster.client(), f"{cluster.id}-clone"
            arn = rds.restore_db_cluster_to_point_in_time(DBClusterIdentifier=clone, SourceDBClusterIdentifier=cluster.id,
                                                          RestoreType="copy-on-write", UseLatestRestorableTime=True)["DBCluster"]["DBClusterArn"]

            def pending():
                return [(each["ResourceIdentifier"], action["Action"]) for each in rds.describe_pending_maintenance_actions()["PendingMaintenanceActions"]
                        for action in each["PendingMaintenanceActionDetails"]]

            def apply(opt_in):
                return rds.apply_pending_maintenance_action(ResourceIdentifier=arn, ApplyAction="resume-side-effects", OptInType=opt_in)

            eventually(lambda: pending() == [(arn, "resume-side-effects")], 60, "the pending action")
            with self.assertAwsError("InvalidParameterValue", "must be immediate"):
                apply("next-maintenance")
            self.assertEqual(apply("immediate")["ResourcePendingMaintenanceActions"]["PendingMaintenanceActionDetails"], [])
            self.assertEqual((pending(), cluster.api("GET", f"/v1/clusters/{clone}")[1]["cluster"]["config"]["side_effects"]), ([], True))
            with self.assertAwsError("InvalidParameterValue", "no pending resume-side-effects"):
                apply("immediate")
