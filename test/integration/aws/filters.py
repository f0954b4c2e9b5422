"""Tests that the Describe actions of RDS accept and apply every filter that the API reference in botocore documents."""
import re

from lib.cluster import ROOT
from lib.rds_clusters import ENGINE, DbClusterTest

# These filters are missing from the reference, or from older versions of it, but RDS accepts them and clients send them.
FURTHER_FILTERS = {"DescribeGlobalClusters": {"db-cluster-id", "region"}, "DescribeDBClusters": {"db-cluster-resource-id"},
                   "DescribeDBClusterParameters": {"parameter-name"}, "DescribeDBParameters": {"parameter-name"},
                   "DescribeEngineDefaultParameters": {"parameter-name"}}
DEFAULT_GROUP = "default.aurora-mysql8.4"


def documented_filters(operation):
    """Returns the names of the filters in the description of an operation. Its inner lists contain values instead of names."""
    shape = operation.input_shape.members.get("Filters")
    if shape is None:
        return set()
    if names := re.search("can be one of:(.*?)<code>Values</code>", shape.documentation):
        return set(re.findall("<code>(.*?)</code>", names.group(1)))
    return set(re.findall(r"<li> <p> <code>([\w-]+)</code> - ", shape.documentation))


class Filters(DbClusterTest):
    def test_no_documented_filter_is_refused_or_ignored(self):
        required = {"DBClusterIdentifier": self.server.id, "DBClusterParameterGroupName": DEFAULT_GROUP, "DBParameterGroupName": DEFAULT_GROUP,
                    "DBParameterGroupFamily": "aurora-mysql8.4"}
        self.rds.create_global_cluster(GlobalClusterIdentifier="empty", Engine=ENGINE)
        self.rds.create_db_cluster_snapshot(DBClusterIdentifier=self.server.id, DBClusterSnapshotIdentifier="first")
        supported = set(re.findall(r"`(Describe\w+)`", (ROOT / "docs/reference/aws-actions.md").read_text()))
        checked = set()
        for method, action in self.rds.meta.method_to_api_mapping.items():
            if action not in supported:
                continue
            operation = self.rds.meta.service_model.operation_model(action)
            for name in sorted(documented_filters(operation) | FURTHER_FILTERS.get(action, set())):
                with self.subTest(action=action, filter=name):
                    reply = getattr(self.rds, method)(**{member: required[member] for member in operation.input_shape.required_members},
                                                      Filters=[{"Name": name, "Values": ["teapot"]}])
                    reply = reply.get("EngineDefaults", reply)
                    self.assertEqual([items for items in reply.values() if isinstance(items, list)], [[]])
                    checked.add((action, name))
        self.assertLessEqual({("DescribeDBClusters", "clone-group-id"), ("DescribeDBClusterEndpoints", "db-cluster-endpoint-status"),
                              ("DescribeExportTasks", "s3-bucket")}, checked, "the reference was not understood")
        self.report(f"{len(checked)} filters")
