"""Runs a cluster with the AWS-compatible APIs enabled, and creates boto3 clients for it."""
import contextlib
import os

import boto3
import botocore.config
import botocore.exceptions

from lib.cluster import Cluster
from lib.test_case import IntegrationTest

REGION = "us-east-1"
ACCOUNT = "000000000000"
ROLES = ("viewer", "operator", "admin")

# The clients must ignore the AWS settings of the user who runs the tests.
os.environ.update(AWS_EC2_METADATA_DISABLED="true", AWS_CONFIG_FILE=os.devnull, AWS_SHARED_CREDENTIALS_FILE=os.devnull)
os.environ.pop("AWS_PROFILE", None)


def key_of(role):
    """Returns the entry of `rds_api.credentials` that an AwsCluster has for the role."""
    return {"access_key": f"{role}-key", "secret_key": f"{role}-secret", "role": role}


class AwsCluster(Cluster):
    """A cluster with `rds_api` on a free port and one key for each role. `api` overrides entries of that section."""

    def __init__(self, build, api=None, **options):
        super().__init__(build, **options)
        self.config["rds_api"] = {"listen": "127.0.0.1:0", "credentials": [key_of(role) for role in ROLES], **(api or {})}
        self.rewrite(lambda config: None)
        self.session = boto3.session.Session()

    def url(self):
        return self.api("GET", "/v1/status")[1]["rds_api"]

    def client(self, service="rds", role="admin", config=None, **options):
        """Returns a boto3 client that does not retry. It must be created again after sixfoldd restarts on another port."""
        key = key_of(role)
        options = {"endpoint_url": self.url(), "region_name": REGION, "aws_access_key_id": key["access_key"],
                   "aws_secret_access_key": key["secret_key"], **options}
        config = botocore.config.Config(**{"retries": {"total_max_attempts": 1}, "proxies": {}, **(config or {})})
        return self.session.client(service, config=config, **options)


class AwsTest(IntegrationTest):
    def cluster(self, **options):
        return AwsCluster(self.build, **options)

    @contextlib.contextmanager
    def assertAwsError(self, code, text=""):
        """Checks that the block fails with this error code and with a message that contains `text`."""
        with self.assertRaises(botocore.exceptions.ClientError) as raised:
            yield
        error = raised.exception.response["Error"]
        self.assertEqual(error["Code"], code, error)
        self.assertIn(text, error["Message"])
