"""Tests the actions of Secrets Manager and `sixfoldctl secret`."""
import json
import subprocess

from lib.aws import AwsCluster, AwsTest
from lib.test_case import check, sanitize

FIRST, SECOND = "1" * 32, "2" * 32  # Version IDs.


@check
@sanitize
class SecretsManager(AwsTest):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(AwsCluster(cls.build, fakes=True))

    def setUp(self):
        self.secrets = self.server.client("secretsmanager")

    def value(self, secret, **version):
        return self.secrets.get_secret_value(SecretId=secret, **version)["SecretString"]

    def test_a_secret_is_found_by_name_and_arn(self):
        arn = self.secrets.create_secret(Name="app/db+1", SecretString="é\0", Description="main", Tags=[{"Key": "team", "Value": "a"}])["ARN"]
        self.assertRegex(arn, r"^arn:aws:secretsmanager:us-east-1:0{12}:secret:app/db\+1-\w{6}$")
        for identifier in ("app/db+1", arn, arn[:-7]):
            self.assertEqual(self.value(identifier), "é\0")
        for identifier in ("app/db", arn[:-6] + "------", "../keys"):
            with self.assertAwsError("ResourceNotFoundException"):
                self.value(identifier)
        self.secrets.tag_resource(SecretId=arn, Tags=[{"Key": "stage", "Value": "test"}])
        self.secrets.untag_resource(SecretId=arn, TagKeys=["team"])
        self.secrets.update_secret(SecretId=arn, Description="other", SecretBinary=b"\0\xff")
        described = self.secrets.describe_secret(SecretId=arn)
        self.assertEqual((described["Description"], described["Tags"]), ("other", [{"Key": "stage", "Value": "test"}]))
        self.assertEqual(self.secrets.get_secret_value(SecretId=arn)["SecretBinary"], b"\0\xff")
        self.assertNotIn("ResourcePolicy", self.secrets.get_resource_policy(SecretId=arn))

    def test_versions_and_stages(self):
        for _ in range(2):  # A repeated request has no effect.
            self.secrets.create_secret(Name="versions", SecretString="one", ClientRequestToken=FIRST)
        for _ in range(2):
            put = self.secrets.put_secret_value(SecretId="versions", SecretString="two", ClientRequestToken=SECOND, VersionStages=["AWSPENDING"])
        self.assertEqual((put["VersionStages"], self.value("versions"), self.value("versions", VersionId=SECOND)), (["AWSPENDING"], "one", "two"))
        with self.assertAwsError("ResourceExistsException"):
            self.secrets.put_secret_value(SecretId="versions", SecretString="other", ClientRequestToken=SECOND)
        with self.assertAwsError("InvalidParameterException"):
            self.secrets.update_secret_version_stage(SecretId="versions", VersionStage="AWSCURRENT", RemoveFromVersionId=FIRST)
        self.secrets.update_secret_version_stage(SecretId="versions", VersionStage="AWSCURRENT", RemoveFromVersionId=FIRST, MoveToVersionId=SECOND)
        self.assertEqual(self.secrets.describe_secret(SecretId="versions")["VersionIdsToStages"],
                         {FIRST: ["AWSPREVIOUS"], SECOND: ["AWSCURRENT", "AWSPENDING"]})
        self.secrets.put_secret_value(SecretId="versions", SecretString="three")
        self.assertEqual((self.value("versions"), self.value("versions", VersionStage="AWSPREVIOUS")), ("three", "two"))
        self.assertEqual(len(self.secrets.list_secret_version_ids(SecretId="versions")["Versions"]), 2)

    def test_deletion_and_recovery(self):
        self.secrets.create_secret(Name="deleted", SecretString="one")
        self.secrets.delete_secret(SecretId="deleted", RecoveryWindowInDays=7)
        self.assertIn("DeletedDate", self.secrets.describe_secret(SecretId="deleted"))
        self.assertNotIn("deleted", [secret["Name"] for secret in self.secrets.list_secrets()["SecretList"]])
        for action in (lambda: self.value("deleted"), lambda: self.secrets.create_secret(Name="deleted"),
                       lambda: self.secrets.put_secret_value(SecretId="deleted", SecretString="two")):
            with self.assertAwsError("InvalidRequestException", "deletion"):
                action()
        self.secrets.restore_secret(SecretId="deleted")
        self.assertEqual(self.value("deleted"), "one")
        self.secrets.delete_secret(SecretId="deleted", ForceDeleteWithoutRecovery=True)
        with self.assertAwsError("ResourceNotFoundException"):
            self.secrets.describe_secret(SecretId="deleted")

    def test_filters_and_pages(self):
        for name in ("list-c", "list-a", "list-b"):
            self.secrets.create_secret(Name=name)
        pages = self.secrets.get_paginator("list_secrets").paginate(Filters=[{"Key": "name", "Values": ["list-", "!list-a"]}], MaxResults=1)
        self.assertEqual([[secret["Name"] for secret in page["SecretList"]] for page in pages], [["list-c"], ["list-b"]])

    def test_bad_requests_change_nothing(self):
        for request in ({"Name": "bad name"}, {"Name": "rds!bad"}, {"Name": "bad", "SecretString": "x", "SecretBinary": b"x"},
                        {"Name": "bad", "SecretString": "x" * 65537}, {"Name": "bad", "KmsKeyId": "alias/mine"}):
            with self.assertAwsError("InvalidParameterException"):
                self.secrets.create_secret(**request)
        self.secrets.create_secret(Name="bad", SecretString="one")
        with self.assertAwsError("ResourceExistsException"):
            self.secrets.create_secret(Name="bad", SecretString="two")
        with self.assertAwsError("InvalidParameterException"):
            self.secrets.delete_secret(SecretId="bad", RecoveryWindowInDays=3)
        self.assertEqual(self.value("bad"), "one")

    def test_only_admin_keys_read_values_and_no_log_has_them(self):
        self.secrets.create_secret(Name="private", SecretString="hunter2")
        operator = self.server.client("secretsmanager", "operator")
        self.assertNotIn("hunter2", str(operator.describe_secret(SecretId="private")) + self.server.api_text("GET", "/v1/secrets")[1])
        with self.assertAwsError("AccessDeniedException"):
            operator.get_secret_value(SecretId="private")
        self.assertNotIn("hunter2", "".join(log.read_text() for log in self.server.logs()))

    def test_sixfoldctl_and_a_restart(self):
        subprocess.run([self.server.programs / "sixfoldctl", "--config", self.server.config_path, "secret", "set", "login", "--user", "app"],
                       input=b"word\n", check=True, capture_output=True)
        self.server.kill_daemon()
        self.server.start()
        self.setUp()
        self.assertEqual(json.loads(self.value("login")), {"username": "app", "password": "word"})
        self.assertIn("login", self.server.ctl("secret", "list").stdout)
        self.assertNotIn("word", self.server.ctl("secret", "show", "login").stdout)
        self.assertIn("word", self.server.ctl("secret", "show", "login", "--values").stdout)
        self.server.ctl("secret", "delete", "login", "--force")
        self.assertIn("there is no secret", self.server.ctl("secret", "show", "login", check=False).stderr)
