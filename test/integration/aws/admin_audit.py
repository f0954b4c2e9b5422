"""Tests the administrative audit log with callers of all three kinds."""
import json
import os

from lib.aws import AwsTest
from lib.http_client import http_request


def audit_entries(cluster):
    """Returns one dictionary for each request, with the members of its result."""
    entries = {}
    for line in cluster.ctl("log", "show", "admin-audit.log", "--all").stdout.splitlines():
        entry = json.loads(line)
        entries.setdefault(entry["request_id"], {}).update(entry)
    return list(entries.values())


class AdminAudit(AwsTest):
    def find(self, cluster, action, caller):
        found = [entry for entry in audit_entries(cluster) if entry["action"] == action and caller in entry["caller"]]
        self.assertEqual(len(found), 1, audit_entries(cluster))
        return found[0]

    def test_requests_are_recorded_with_their_callers_and_without_secrets(self):
        with self.cluster(change=lambda config: config.update(console="127.0.0.1:0")) as cluster:
            self.assertEqual(cluster.api("PUT", "/v1/master_password", {"password": "hidden-1"})[0], 200)
            entry = self.find(cluster, "PUT /v1/master_password", f"uid {os.getuid()} (pid {os.getpid()})")
            self.assertEqual((entry["cluster"], entry["parameters"], entry["status"]), (cluster.id, {"password": "(redacted)"}, 200))

            token = cluster.api("POST", "/v1/tokens", {"role": "viewer"})[1]
            self.assertEqual(http_request(cluster.status()["console"], "/v1/failover", token["token"], "POST", {})[0], 403)
            entry = self.find(cluster, "POST /v1/failover", f"token {token['id']} (viewer)")
            self.assertEqual((entry["address"], entry["status"]), ("127.0.0.1", 403))
            self.assertIn("permission denied", entry["error"])

            change = {"DBClusterIdentifier": cluster.id, "MasterUserPassword": "hidden-2", "ApplyImmediately": True}
            with self.assertAwsError("AccessDenied", "has the role operator, but ModifyDBCluster requires admin"):
                cluster.client(role="operator").modify_db_cluster(**change)
            self.assertEqual(self.find(cluster, "rds:ModifyDBCluster", "access key operator-key")["status"], 403)
            cluster.client().modify_db_cluster(**change)
            entry = self.find(cluster, "rds:ModifyDBCluster", "access key admin-key (admin)")
            self.assertEqual((entry["parameters"]["DBClusterIdentifier"], entry["status"]), (cluster.id, 200))

            cluster.client().describe_db_clusters()
            text = json.dumps(audit_entries(cluster))
            for absent in ("hidden-", token["token"], "DescribeDBClusters", "GET "):
                self.assertNotIn(absent, text)

            self.assertEqual(cluster.api("GET", "/v1/secrets/absent/values")[0], 404)
            self.assertEqual(self.find(cluster, "GET /v1/secrets/absent/values", "uid")["status"], 404)

    def test_the_entries_of_a_run_time_cluster_outlive_it(self):
        with self.cluster() as cluster:
            cluster.ctl("cluster", "create", "brief")
            cluster.ctl("--cluster", "brief", "failover")
            cluster.ctl("cluster", "delete", "brief", "--skip-final-snapshot")
            self.assertEqual(self.find(cluster, "POST /v1/failover", "uid")["cluster"], "brief")
