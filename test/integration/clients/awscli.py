"""Types the `aws` commands of the guides into a shell that has Debian's awscli, and replays their requests."""
import contextlib
import json
import os
import re
import time

from lib.aws import AwsTest, key_of
from lib.backups import one_instance
from lib.clients.guides import Terminal, code_blocks, guide_blocks
from lib.clients.recordings import Recorder, replay
from lib.cluster import ROOT, eventually
from lib.rds_clusters import DbCluster
from lib.test_case import slow

AWSCLI = "/usr/bin/aws"
GUIDE_URL = "http://127.0.0.1:8307"
GUIDES = ROOT / "docs/how-to"


def commands(guide, heading):
    """Returns the code blocks under a heading of a guide that call `aws`, joined."""
    blocks = [block for title, block in code_blocks(GUIDES / guide) if title == heading and re.search(r"\baws [a-z-]", block)]
    assert blocks, f"{guide} has no aws command under {heading}"
    return "".join(blocks)


class AwsCli(AwsTest):
    def start_server(self):
        self.server = self.enterContext(self.cluster(change=one_instance, settings={"hang_after_ms": 30_000}))
        self.rds = self.server.client()

    def start_terminal(self):
        if not os.path.exists(AWSCLI):
            self.skipTest("awscli is not installed; `make test-slow` installs it")
        self.start_server()
        self.terminal = self.enterContext(contextlib.closing(Terminal(self.server.directory)))
        self.terminal.type(f"export PATH={os.defpath} AWS_PAGER= no_proxy=127.0.0.1\n")

    def connect_client(self, url):
        """Enters the settings of the guide, with the address and the key of the test. Returns the listing of the clusters."""
        key = key_of("admin")
        block = commands("rds-api.md", "Connect a client").replace(GUIDE_URL, url)
        return self.terminal.type(block.replace("=deploy", f"={key['access_key']}").replace("replace-with-a-long-random-text", key["secret_key"]))

    def test_the_recorded_requests_get_the_recorded_replies(self):
        self.start_server()
        replay(self.server, "awscli", before={"ModifyDBCluster": self.create_account_and_tables})
        self.check_deleted()

    @slow
    def test_a_cluster_is_created_queried_and_deleted(self):
        self.start_terminal()
        recorder = self.enterContext(Recorder(self.server))
        self.assertRegex(self.connect_client(recorder.url), rf"{self.server.id} *\| *available")
        printed = self.terminal.type(commands("rds-api.md", "Create a cluster"))
        self.assertIn("\n{Endpoint}\t{Port}\n".format(**DbCluster(self.rds, "shop").describe()), printed)
        self.create_account_and_tables()
        self.assertIn(json.dumps('[{"name":"Ann"}]'), self.terminal.type(commands("iam-and-data-api.md", "Run SQL with the Data API")))
        self.terminal.type(commands("rds-api.md", "Delete a cluster"))
        self.check_deleted()
        recorder.check_recording("awscli")

    @slow
    def test_a_token_logs_in_and_metrics_are_read(self):
        self.start_terminal()
        self.connect_client(self.server.url())
        self.server.query("CREATE USER jane IDENTIFIED WITH AWSAuthenticationPlugin AS 'RDS'")
        login = commands("iam-and-data-api.md", "Log in with a token").replace("3306", str(self.server.port()))
        self.assertIn("jane@%", self.terminal.type(f"{login.rstrip()} -e 'SELECT CURRENT_USER()'\n"))
        metrics = commands("metrics-history.md", "Use CloudWatch's clients").replace(GUIDE_URL, self.server.url())
        metrics = metrics.replace("Value=main", f"Value={self.server.id}")
        statistics = {"MetricName": "CPUUtilization", "Namespace": "AWS/RDS", "Dimensions": [{"Name": "DBInstanceIdentifier", "Value": "db-1"}]}
        cloudwatch = self.server.client("cloudwatch")
        eventually(lambda: cloudwatch.get_metric_statistics(**statistics, StartTime=time.time() - 3600, EndTime=time.time() - 1, Period=300,
                                                            Statistics=["Maximum"])["Datapoints"], 180, "the first data point")
        printed = self.terminal.type(metrics)
        self.assertIn('"MetricName": "CPUUtilization"', printed)
        self.assertRegex(printed, r'"Maximum": \d')

    def create_account_and_tables(self):
        """Runs the SQL statements with which the guide to the Data API begins, and adds a row."""
        [script] = guide_blocks("docs/how-to/iam-and-data-api.md#Run SQL with the Data API", "sql")
        DbCluster(self.rds, "shop").query(*script.splitlines(), "INSERT INTO shop.customers VALUES (7, 'Ann')", password="shop-password")

    def check_deleted(self):
        DbCluster(self.rds, "shop").wait("db_cluster_deleted")
        (snapshot,) = self.rds.describe_db_cluster_snapshots()["DBClusterSnapshots"]
        self.assertEqual((snapshot["DBClusterSnapshotIdentifier"], snapshot["Status"]), ("shop-final", "available"))
