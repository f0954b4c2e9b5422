"""Creates and inspects clusters through the RDS API."""
import contextlib
import datetime
import urllib.error
import urllib.parse
import urllib.request
from xml.etree import ElementTree

import botocore.auth
import botocore.awsrequest
import botocore.credentials

from lib.aws import REGION, AwsCluster, AwsTest, key_of
from lib.cluster import eventually
from lib.encrypted_cluster import ClusterOnDisk
from lib.runtime_clusters import query_at

ENGINE = "aurora-mysql"
PASSWORD = "first-password"
TIMEOUT_S = 120


def tags_of(description):
    return {tag["Key"]: tag["Value"] for tag in description["TagList"]}


def window(starts_in_hours):
    start = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(hours=starts_in_hours)
    return f"{start:%a:%H:%M}-{start + datetime.timedelta(hours=2):%a:%H:%M}".lower()


class AwsClusterOnDisk(ClusterOnDisk, AwsCluster):
    """An AwsCluster whose directories are on an EncryptedDisk."""


class DbCluster:
    """A cluster of the RDS API. The identifiers of its instances are its own, a hyphen and a short name."""

    def __init__(self, rds, identifier):
        self.rds, self.id, self.key = rds, identifier, {"DBClusterIdentifier": identifier}

    def wait(self, waiter, **key):
        self.rds.get_waiter(waiter).wait(WaiterConfig={"Delay": 0.05, "MaxAttempts": TIMEOUT_S * 20}, **(key or self.key))
        return self

    def request_creation(self, **options):
        options = {"Engine": ENGINE, "MasterUsername": "admin", "MasterUserPassword": PASSWORD, "DatabaseName": "app", **self.key, **options}
        return self.rds.create_db_cluster(**{name: value for name, value in options.items() if value is not None})["DBCluster"]

    def create(self, **options):
        self.request_creation(**options)
        return self.wait("db_cluster_available")

    def describe(self):
        (description,) = self.rds.describe_db_clusters(**self.key)["DBClusters"]
        return description

    def modify(self, **options):
        return self.rds.modify_db_cluster(**self.key, ApplyImmediately=True, **options)["DBCluster"]

    def wait_for_status(self, status):
        eventually(lambda: self.describe()["Status"] == status, TIMEOUT_S, f"cluster {self.id} to be {status}")

    def instance_key(self, name):
        return {"DBInstanceIdentifier": f"{self.id}-{name}"}

    def request_instance(self, name, **options):
        options = {"Engine": ENGINE, "DBInstanceClass": "db.t4g.medium", **self.key, **self.instance_key(name), **options}
        return self.rds.create_db_instance(**options)["DBInstance"]

    def add_instance(self, name, **options):
        self.request_instance(name, **options)
        return self.wait("db_instance_available", **self.instance_key(name))

    def instance(self, name):
        (description,) = self.rds.describe_db_instances(**self.instance_key(name))["DBInstances"]
        return description

    def members(self):
        """Maps the short name of each instance to true if it is the writer."""
        return {member["DBInstanceIdentifier"].removeprefix(self.id + "-"): member["IsClusterWriter"]
                for member in self.describe()["DBClusterMembers"]}

    def delete_instance(self, name):
        self.rds.delete_db_instance(**self.instance_key(name))
        self.wait("db_instance_deleted", **self.instance_key(name))

    def delete(self, **options):
        for name in self.members():
            self.delete_instance(name)
        self.rds.delete_db_cluster(**self.key, **(options or {"SkipFinalSnapshot": True}))
        self.wait("db_cluster_deleted")

    def query(self, *statements, host=None, password=PASSWORD):
        """Returns the first column of the last result. The default host is the writer endpoint."""
        description = self.describe()
        rows = query_at((host or description["Endpoint"], description["Port"]), *statements, password=password)
        return [row[0] for row in rows]

    def instance_at(self, host=None):
        """Returns the short name of the instance that a connection to the host reaches."""
        return self.query("SELECT @@aurora_server_id", host=host)[0].removeprefix(self.id + "-")


class DbClusterTest(AwsTest):
    """Runs one sixfoldd for all tests of a class. Its first cluster has the single instance db-1."""

    @classmethod
    def setUpClass(cls):
        def keep_one_instance(config):
            config["instances"] = config["instances"][:1]
            config["endpoints"] = config["endpoints"][:2]
        cls.server = cls.enterClassContext(AwsCluster(cls.build, change=keep_one_instance))
        cls.rds = cls.server.client()

    @classmethod
    def db_cluster(cls, name):
        return DbCluster(cls.rds, f"{cls.server.id}-{name}")

    def send_query(self, action, **parameters):
        """Sends a request that older versions of boto3 cannot express, and maps the names of the response's elements to their text."""
        key, body = key_of("admin"), urllib.parse.urlencode({"Action": action, "Version": "2014-10-31", **parameters}).encode()
        request = botocore.awsrequest.AWSRequest("POST", self.server.url() + "/", {"Content-Type": "application/x-www-form-urlencoded"}, body)
        botocore.auth.SigV4Auth(botocore.credentials.Credentials(key["access_key"], key["secret_key"]), "rds", REGION).add_auth(request)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            with opener.open(urllib.request.Request(request.url, body, dict(request.headers)), timeout=TIMEOUT_S) as response:
                return {element.tag.rpartition("}")[2]: element.text for element in ElementTree.parse(response).iter()}
        except urllib.error.HTTPError as error:
            self.fail(f"{action} failed: {error.read().decode()}")

    def assertHas(self, description, **expected):
        self.assertEqual({name: description.get(name) for name in expected}, expected)

    @contextlib.contextmanager
    def assertRefused(self, code, text=""):
        """Checks that the block fails with this error, and that it changes the definition of no cluster."""
        def definitions():
            return {cluster["id"]: (cluster["config"], cluster["endpoints"], cluster["deletion_protection"],
                                    [(each["id"], each["class"], each["tier"], each["tags"]) for each in cluster["instances"]])
                    for cluster in self.server.api("GET", "/v1/clusters")[1]["clusters"]}
        before = definitions()
        with self.assertAwsError(code, text):
            yield
        self.assertEqual(definitions(), before)
