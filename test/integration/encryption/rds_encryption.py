"""Tests StorageEncrypted and KmsKeyId with boto3, and with moto in the place of AWS KMS."""
from lib.encrypted_disk import EncryptedDisk
from lib.services.moto import Moto
from lib.rds_clusters import ENGINE, AwsClusterOnDisk, DbCluster, DbClusterTest
from lib.test_case import slow


@slow
class RdsEncryption(DbClusterTest):
    @classmethod
    def setUpClass(cls):
        cls.disk = cls.enterClassContext(EncryptedDisk())
        cls.moto = cls.enterClassContext(Moto())
        cls.key, cls.other_key = (cls.moto.client("kms").create_key()["KeyMetadata"]["Arn"] for _ in range(2))
        cls.server = cls.enterClassContext(AwsClusterOnDisk(cls.build, cls.disk, encryption=None, change=cls.moto.configure))
        cls.rds = cls.server.client()

    def snapshot(self, cluster, name):
        return self.rds.create_db_cluster_snapshot(**cluster.key, DBClusterSnapshotIdentifier=name)["DBClusterSnapshot"]

    def copy(self, source, name, **options):
        return self.rds.copy_db_cluster_snapshot(
            SourceDBClusterSnapshotIdentifier=source, TargetDBClusterSnapshotIdentifier=name, **options)["DBClusterSnapshot"]

    def check_restored(self, cluster, key):
        cluster.wait("db_cluster_available").add_instance("a")
        self.assertHas(cluster.describe(), StorageEncrypted=True, KmsKeyId=key)
        self.assertEqual(cluster.query("SELECT id + @@sixfold_storage_encrypted FROM app.t"), [8])
        self.assertHas(self.snapshot(cluster, cluster.id), StorageEncrypted=True, KmsKeyId=key)
        self.assertEqual(self.disk.find("KMSMARKER"), [])
        cluster.delete()

    def test_snapshots_restores_and_clones_stay_encrypted(self):
        source = self.db_cluster("s").create(StorageEncrypted=True, KmsKeyId=self.key).add_instance("a", StorageEncrypted=True)
        source.query("CREATE TABLE app.t (id INT PRIMARY KEY) ENCRYPTION='Y' COMMENT='KMSMARKER'", "INSERT INTO app.t VALUES (7)")
        for description in (source.describe(), source.instance("a"), self.snapshot(source, "one"), self.copy("one", "two", KmsKeyId=self.key)):
            self.assertHas(description, StorageEncrypted=True, KmsKeyId=self.key)
        with self.assertRefused("InvalidParameterCombination", self.key):
            self.copy("one", "three", KmsKeyId=self.other_key)
        for name, options in (("p", {"KmsKeyId": self.other_key}), ("c", {"RestoreType": "copy-on-write"})):
            cluster = self.db_cluster(name)
            self.rds.restore_db_cluster_to_point_in_time(**cluster.key, SourceDBClusterIdentifier=source.id, UseLatestRestorableTime=True, **options)
            self.check_restored(cluster, options.get("KmsKeyId", self.key))
        source.delete()
        restored = self.db_cluster("r")
        self.assertIn("must be encrypted too", self.server.ctl("cluster", "restore", restored.id, "--snapshot", "two", check=False).stderr)
        self.rds.restore_db_cluster_from_snapshot(**restored.key, SnapshotIdentifier="two", Engine=ENGINE)
        self.check_restored(restored, self.key)

    def test_a_restore_encrypts_an_unencrypted_snapshot(self):
        source = self.db_cluster("plain").create().add_instance("a")
        source.query("CREATE TABLE app.t (id INT PRIMARY KEY)", "INSERT INTO app.t VALUES (7)")
        self.assertHas(self.snapshot(source, "plain"), StorageEncrypted=False, KmsKeyId=None)
        with self.assertRefused("InvalidParameterCombination", "KmsKeyId must be omitted"):
            self.copy("plain", "encrypted", KmsKeyId=self.key)
        with self.assertRefused("InvalidParameterCombination", "is not encrypted"):
            source.request_instance("b", StorageEncrypted=True)
        source.delete()
        restored = self.db_cluster("e")
        self.rds.restore_db_cluster_from_snapshot(**restored.key, SnapshotIdentifier="plain", Engine=ENGINE, KmsKeyId=self.key)
        self.check_restored(restored, self.key)

    def test_a_default_key_is_generated_once_and_opens_snapshots(self):
        key_file = self.server.directory / "keys/default.key"
        source = self.db_cluster("default").create(StorageEncrypted=True).add_instance("a")
        key = key_file.read_text()
        source.query("CREATE TABLE app.t (id INT PRIMARY KEY) COMMENT='KMSMARKER'", "INSERT INTO app.t VALUES (7)")
        self.assertHas(self.snapshot(source, "default"), StorageEncrypted=True, KmsKeyId=None)
        source.delete()
        restored = self.db_cluster("from-default")
        self.rds.restore_db_cluster_from_snapshot(**restored.key, SnapshotIdentifier="default", Engine=ENGINE)
        self.check_restored(restored, None)
        self.assertEqual((key_file.read_text(), key_file.stat().st_mode & 0o777), (key, 0o600))

    def test_the_members_of_an_encrypted_global_cluster_are_encrypted(self):
        world, member = {"GlobalClusterIdentifier": "world"}, self.db_cluster("member")
        self.rds.create_global_cluster(**world, Engine=ENGINE, StorageEncrypted=True)
        with self.assertRefused("InvalidParameterCombination", "the global cluster is encrypted"):
            member.request_creation(**world, StorageEncrypted=False)
        self.assertHas(member.create(**world).describe(), StorageEncrypted=True)
        self.rds.remove_from_global_cluster(**world, DbClusterIdentifier=member.describe()["DBClusterArn"])
        self.rds.delete_global_cluster(**world)
        member.delete()

    def test_a_missing_default_key_is_reported_and_not_replaced(self):
        with EncryptedDisk() as disk, AwsClusterOnDisk(self.build, disk, encryption=None) as owner:
            owner.allow_error("cannot read the key file")
            cluster = DbCluster(owner.client(), "keyless").create(StorageEncrypted=True).add_instance("a")
            key_file, saved = owner.directory / "keys/default.key", owner.directory / "saved.key"
            owner.stop()
            key_file.rename(saved)
            owner.start()
            cluster = DbCluster(owner.client(), cluster.id)  # The port has changed.
            cluster.wait_for_status("failed")
            self.assertHas(cluster.instance("a"), DBInstanceStatus="failed")
            with self.assertAwsError("InvalidDBClusterStateFault", "cannot read the key file"):
                cluster.rds.start_db_cluster(**cluster.key)
            with self.assertAwsError("InvalidParameterValue", "Restore the file"):
                DbCluster(cluster.rds, "second").request_creation(StorageEncrypted=True)
            self.assertFalse(key_file.exists())
            saved.rename(key_file)
            cluster.wait_for_status("available")
            self.assertEqual(cluster.query("SELECT @@sixfold_storage_encrypted"), [1])

    def test_encryption_is_refused_where_the_mounts_cannot_be_encrypted(self):
        with EncryptedDisk(encrypt=False) as disk, AwsClusterOnDisk(self.build, disk, encryption=None) as owner:
            with self.assertAwsError("InvalidParameterValue", "cannot be encrypted"):
                DbCluster(owner.client(), "never").request_creation(StorageEncrypted=True)
            self.assertEqual(len(owner.client().describe_db_clusters()["DBClusters"]), 1)
            self.assertFalse((owner.directory / "keys").exists())

    def test_the_key_of_an_encrypted_owner_is_the_default(self):
        with EncryptedDisk() as disk, AwsClusterOnDisk(self.build, disk) as owner:
            cluster = DbCluster(owner.client(), owner.id + "-d")
            with self.assertAwsError("InvalidParameterCombination", "cannot be false"):
                cluster.request_creation(StorageEncrypted=False)
            self.assertHas(cluster.create(StorageEncrypted=True).describe(), StorageEncrypted=True, KmsKeyId=None)
            cluster.delete()
