"""Tests the history of metrics through CloudWatch's actions and through the native API."""
import contextlib
import datetime

from lib.aws import AwsCluster, AwsTest
from lib.cluster import eventually

ALL_STATISTICS = ["SampleCount", "Average", "Sum", "Minimum", "Maximum"]
DAY = datetime.timedelta(days=1)


def dimensions(**values):
    return [{"Name": name, "Value": value} for name, value in values.items()]


def fixed_capacity(config):
    config["serverless"] = {"min_acu": 2, "max_acu": 2}


class CloudWatch(AwsTest):
    @classmethod
    def setUpClass(cls):
        cls.start = datetime.datetime.now(datetime.timezone.utc).replace(second=0, microsecond=0)
        cls.period = {"StartTime": cls.start, "EndTime": cls.start + DAY}
        cls.shared = cls.enterClassContext(AwsCluster(cls.build, change=fixed_capacity))
        cls.shared.query("CREATE DATABASE shop")
        cls.shared.query("CREATE TABLE shop.t (id INT AUTO_INCREMENT PRIMARY KEY)")

    def setUp(self):
        self.client = self.shared.client("cloudwatch", role="viewer")
        path = f"/v1/history?metrics=ACUUtilization&by=instance&from={int(self.start.timestamp())}"
        eventually(lambda: [max(one["maximum"]) for one in self.shared.api("GET", path)[1]["series"]] == [100] * 3
                   and self.shared.api("GET", path + "&role=writer")[1]["series"], 60, "samples of all instances")

    def statistics(self, name, of, **options):
        request = {"Namespace": "AWS/RDS", "MetricName": name, "Dimensions": of, "Period": 86400, "Statistics": ALL_STATISTICS}
        return self.client.get_metric_statistics(**{**request, **self.period, **options})["Datapoints"]

    def query(self, query_id, name, statistic="Maximum", **options):
        metric = {"Namespace": "AWS/RDS", "MetricName": name, "Dimensions": dimensions(DBInstanceIdentifier="db-1")}
        return {"Id": query_id, "MetricStat": {"Metric": metric, "Period": 86400, "Stat": statistic}, **options}

    def test_metrics_are_listed_under_auroras_dimensions(self):
        def listed(**filters):
            pages = self.client.get_paginator("list_metrics").paginate(**filters)
            return {(metric["MetricName"], *(d["Value"] for d in metric["Dimensions"])) for page in pages for metric in page["Metrics"]}

        cluster_id = self.shared.id
        self.assertEqual({entry[1:] for entry in listed(Namespace="AWS/RDS", MetricName="DatabaseConnections")},
                         {("db-1",), ("db-2",), ("db-3",), (cluster_id,), (cluster_id, "WRITER"), (cluster_id, "READER")})
        eventually(lambda: listed(MetricName="VolumeBytesUsed") == {("VolumeBytesUsed", cluster_id)}, 30, "a sample of the volume")
        self.assertEqual(listed(MetricName="ACUUtilization", Dimensions=dimensions(Role="WRITER")), {("ACUUtilization", cluster_id, "WRITER")})
        self.assertEqual(len(listed(MetricName="ACUUtilization", Dimensions=[{"Name": "DBInstanceIdentifier"}], RecentlyActive="PT3H")), 3)
        self.assertEqual(listed(Namespace="AWS/EC2"), set())

    def test_the_metrics_measure_the_load(self):
        writer = dimensions(DBClusterIdentifier=self.shared.id, Role="WRITER")
        with contextlib.closing(self.shared.connect()) as connection, connection.cursor() as cursor:
            def commit_is_measured():
                for statement in ("BEGIN", "INSERT INTO shop.t VALUES ()", "COMMIT"):
                    cursor.execute(statement)
                return self.statistics("CommitThroughput", writer)[0]["Maximum"] > 0
            eventually(commit_is_measured, 60, "commits in the history")
            eventually(lambda: self.statistics("DatabaseConnections", writer)[0]["Maximum"] > 0, 30, "the connection in the history")
        for name, unit in (("CommitLatency", "Milliseconds"), ("Queries", "Count/Second"), ("InsertThroughput", "Count/Second"),
                           ("CPUUtilization", "Percent"), ("FreeableMemory", "Bytes"), ("DatabaseConnections", "Count")):
            (point,) = self.statistics(name, writer)
            self.assertEqual((point["Timestamp"], point["Unit"]), (self.start, unit))
            self.assertTrue(point["Minimum"] <= point["Average"] <= point["Maximum"] > 0, (name, point))
        readers = dimensions(DBClusterIdentifier=self.shared.id, Role="READER")
        eventually(lambda: self.statistics("InsertThroughput", readers)[0]["Maximum"] == 0, 30, "samples of the readers")
        self.assertEqual(self.statistics("AuroraReplicaLag", readers)[0]["Unit"], "Milliseconds")
        self.assertEqual(self.statistics("AuroraReplicaLag", writer), [])
        eventually(lambda: self.statistics("VolumeWriteIOPs", dimensions(DBClusterIdentifier=self.shared.id))[0]["Sum"] > 0, 30, "writes")

    def test_a_metric_that_does_not_exist_has_no_data(self):
        instance = dimensions(DBInstanceIdentifier="db-1")
        self.assertEqual(len(self.statistics("ACUUtilization", instance, Unit="Percent")), 1)
        self.assertEqual(self.statistics("ACUUtilization", instance, Unit="Bytes"), [])
        self.assertEqual(self.statistics("ACUUtilization", instance, Namespace="AWS/EC2"), [])
        self.assertEqual(self.statistics("ACUUtilization", instance, StartTime=self.start - 900 * DAY, EndTime=self.start), [])
        self.assertEqual(self.statistics("ACUUtilization", dimensions(DBInstanceIdentifier="db-9")), [])
        self.assertEqual(self.statistics("BufferCacheHitRatio", instance), [])

    def test_metric_data_is_paginated(self):
        queries = [self.query("acu", "ServerlessDatabaseCapacity"), self.query("hidden", "Queries", ReturnData=False),
                   self.query("used", "ACUUtilization", Label="share")]
        pages = list(self.client.get_paginator("get_metric_data").paginate(MetricDataQueries=queries, PaginationConfig={"PageSize": 1},
                                                                           **self.period))
        self.assertEqual([[(r["Id"], r["Label"], r["Timestamps"], r["Values"], r["StatusCode"]) for r in page["MetricDataResults"]] for page in pages],
                         [[("acu", "ServerlessDatabaseCapacity", [self.start], [2], "Complete"), ("used", "share", [], [], "PartialData")],
                          [("used", "share", [self.start], [100], "Complete")]])

    def test_invalid_requests_are_refused(self):
        for code, text, options in (("InvalidParameterValue", "multiple of 60", {"Period": 61}),
                                    ("InvalidParameterValue", "StartTime", {"EndTime": self.start}),
                                    ("InvalidParameterCombination", "1440", {"Period": 60, "EndTime": self.start + 2 * DAY}),
                                    ("InvalidParameterCombination", "ExtendedStatistics", {"ExtendedStatistics": ["p99"]})):
            with self.assertAwsError(code, text):
                self.statistics("Queries", [], **options)
        valid = self.query("q", "Queries")
        for code, text, options in (("InvalidParameterValue", "p99", {"MetricDataQueries": [self.query("q", "Queries", "p99")]}),
                                    ("InvalidParameterValue", "more than once", {"MetricDataQueries": [valid, valid]}),
                                    ("InvalidParameterCombination", "Expression", {"MetricDataQueries": [{"Id": "e", "Expression": "1"}]}),
                                    ("InvalidNextToken", "token", {"MetricDataQueries": [valid], "NextToken": "x"})):
            with self.assertAwsError(code, text):
                self.client.get_metric_data(**self.period, **options)

    def test_the_native_history_survives_a_restart(self):
        path = f"/v1/history?metrics=ServerlessDatabaseCapacity&by=instance&from={int(self.start.timestamp())}"
        before = self.shared.api("GET", path)[1]["series"]
        self.assertEqual([(one["instance"], one["unit"], max(one["maximum"])) for one in before], [(f"db-{n}", "Count", 2) for n in (1, 2, 3)])
        self.shared.stop()
        self.shared.start()
        after = self.shared.api("GET", path)[1]["series"]
        for old, new in zip(before, after, strict=True):
            self.assertEqual(new["times"][:len(old["times"])], old["times"])
        for query, status in (("", 400), ("metrics=Nothing", 400), ("metrics=Queries&step_s=90", 400), ("metrics=Queries&from=0", 400),
                              ("metrics=Queries&role=x", 400), ("metrics=Queries&to=x", 400), ("metrics=Queries&cluster_id=x", 404)):
            self.assertEqual(self.shared.api("GET", f"/v1/history?{query}")[0], status, query)
