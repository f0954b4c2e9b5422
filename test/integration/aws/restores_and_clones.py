"""Tests the RDS actions that create a cluster from a snapshot, from a point in time or as a clone."""
import datetime

from lib.cluster import eventually
from lib.rds_clusters import ENGINE, TIMEOUT_S, DbClusterTest, tags_of


def now():
    return datetime.datetime.now(datetime.timezone.utc)


class RestoresAndClones(DbClusterTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.source = cls.db_cluster("source").create(Tags=[{"Key": "of", "Value": "source"}]).add_instance("a")
        eventually(lambda: cls.source.describe()["EarliestRestorableTime"], TIMEOUT_S, "the first backup")
        cls.source.query("CREATE TABLE app.t (id INT PRIMARY KEY)", "INSERT INTO app.t VALUES (1)")
        # Older versions of botocore send whole seconds.
        cls.between = now().replace(microsecond=0) + datetime.timedelta(seconds=1)
        eventually(lambda: now() > cls.between, TIMEOUT_S, "the next second")
        cls.source.query("INSERT INTO app.t VALUES (2)")

    def restore(self, cluster, **options):
        return self.rds.restore_db_cluster_to_point_in_time(**cluster.key, **{"SourceDBClusterIdentifier": self.source.id, **options})["DBCluster"]

    def rows_of(self, cluster):
        return cluster.wait("db_cluster_available").add_instance("a").query("SELECT id FROM app.t ORDER BY id")

    def test_a_full_copy_has_the_data_of_its_time(self):
        eventually(lambda: self.source.describe()["LatestRestorableTime"] > self.between, TIMEOUT_S, "the backup")
        cluster = self.db_cluster("earlier")
        self.assertHas(self.restore(cluster, RestoreToTime=self.between), MasterUsername="admin", DatabaseName="app", TagList=[], DBClusterMembers=[])
        self.assertEqual(self.rows_of(cluster), [1])
        cluster.delete()

    def test_a_clone_leaves_a_final_snapshot_that_can_be_restored(self):
        clone = self.db_cluster("clone")
        self.restore(clone, RestoreType="copy-on-write", UseLatestRestorableTime=True, Tags=[{"Key": "of", "Value": "clone"}])
        self.assertEqual(self.rows_of(clone), [1, 2])
        self.assertEqual((clone.describe()["CloneGroupId"], tags_of(clone.describe())), (self.source.describe()["CloneGroupId"], {"of": "clone"}))
        clone.query("INSERT INTO app.t VALUES (3)")
        clone.delete(FinalDBSnapshotIdentifier="Final")
        self.assertEqual(self.source.query("SELECT id FROM app.t ORDER BY id"), [1, 2])

        restored = self.db_cluster("restored")
        self.rds.restore_db_cluster_from_snapshot(**restored.key, SnapshotIdentifier="final", Engine=ENGINE)
        self.assertEqual(self.rows_of(restored), [1, 2, 3])
        with self.assertAwsError("DBClusterSnapshotAlreadyExistsFault"):
            restored.delete(FinalDBSnapshotIdentifier="final")
        restored.delete()

    def test_an_invalid_request_restores_nothing(self):
        cluster = self.db_cluster("never")
        for code, options in (
                ("InvalidParameterCombination", {}),
                ("InvalidParameterCombination", {"RestoreToTime": self.between, "UseLatestRestorableTime": True}),
                ("InvalidParameterCombination", {"RestoreToTime": self.between, "RestoreType": "copy-on-write"}),
                ("InvalidParameterValue", {"RestoreType": "other", "UseLatestRestorableTime": True}),
                *[("InvalidParameterValue", {"RestoreToTime": now() + datetime.timedelta(days)}) for days in (-3, 1)],
                ("DBClusterNotFoundFault", {"SourceDBClusterIdentifier": "none", "UseLatestRestorableTime": True})):
            with self.subTest(options), self.assertRefused(code):
                self.restore(cluster, **options)
        with self.assertRefused("DBClusterSnapshotNotFoundFault"):
            self.rds.restore_db_cluster_from_snapshot(**cluster.key, SnapshotIdentifier="none", Engine=ENGINE)
        with self.assertRefused("DBClusterAlreadyExistsFault"):
            self.restore(self.source, UseLatestRestorableTime=True)
