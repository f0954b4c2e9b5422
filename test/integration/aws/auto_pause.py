"""Tests that a cluster of the RDS API pauses, is described as available meanwhile, and resumes for a client."""
from lib.cluster import eventually
from lib.rds_clusters import TIMEOUT_S, DbClusterTest
from lib.runtime_clusters import processes_of


class AutoPause(DbClusterTest):
    def test_a_paused_cluster_is_available(self):
        cluster = self.db_cluster("idle").create(ServerlessV2ScalingConfiguration={"MinCapacity": 0.5, "MaxCapacity": 1})
        cluster.add_instance("a", DBInstanceClass="db.serverless")
        cluster.query("CREATE TABLE app.t (id INT PRIMARY KEY)", "INSERT INTO app.t VALUES (1)")
        # Older versions of boto3 lack SecondsUntilAutoPause.
        change = {"config": {"serverless": {"min_acu": 0, "pause_after_s": 1}}}
        self.assertEqual(self.server.api("PUT", f"/v1/clusters/{cluster.id}", change)[0], 200)

        def has_event(word):
            events = self.rds.describe_events(SourceType="db-instance", SourceIdentifier=f"{cluster.id}-a")["Events"]
            return any(word in event["Message"] for event in events)
        eventually(lambda: has_event("paused"), TIMEOUT_S, "the pause")
        self.assertEqual(cluster.describe()["Status"], "available")
        self.assertEqual(cluster.instance("a")["DBInstanceStatus"], "available")
        self.assertEqual(cluster.members(), {"a": True})
        self.assertEqual(processes_of(cluster.id), set())

        self.assertEqual(cluster.query("SELECT id FROM app.t"), [1])
        eventually(lambda: has_event("resumed"), TIMEOUT_S, "the resume")
        eventually(lambda: not processes_of(cluster.id), TIMEOUT_S, "the next pause")
        cluster.delete()
