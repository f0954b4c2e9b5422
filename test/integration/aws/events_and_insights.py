"""Tests the event history with its RDS actions, the actions for log files, and the Performance Insights API."""
import concurrent.futures
import contextlib
import datetime

from lib.aws import ACCOUNT, REGION, AwsCluster, AwsTest
from lib.backups import one_instance
from lib.cluster import eventually
from lib.runtime_clusters import ctl_json

LOCK_WAIT = "synch/cond/innodb/row_lock_wait"


def now():
    return datetime.datetime.now(datetime.timezone.utc)


def two_instances(config):
    config.update(instances=config["instances"][:2], endpoints=config["endpoints"][:1])


class Events(AwsTest):
    def events(self, cluster, source_type, source, **more):
        pages = cluster.client(role="viewer").get_paginator("describe_events").paginate(SourceType=source_type, SourceIdentifier=source, **more)
        return [event for page in pages for event in page["Events"]]

    def messages(self, cluster, source_type, source, *categories):
        return [event["Message"] for event in self.events(cluster, source_type, source, EventCategories=categories)]

    def test_events_belong_to_their_source_and_outlive_it(self):
        cluster = self.cluster(change=two_instances, settings={"hang_after_ms": 30_000})  # Only the test may cause restarts.
        cluster.rewrite(lambda config: config.update(backup={"url": str(cluster.directory / "backup")}))
        with cluster:
            other = cluster.id + "-other"
            cluster.ctl("failover", "--to", "db-2")
            restarts = eventually(lambda: self.messages(cluster, "db-instance", "db-1", "availability"), 60, "the restart")
            self.assertEqual(restarts, ["DB instance restarted."])
            cluster.ctl("cluster", "create", other)
            cluster.ctl("parameter", "set", "wait_timeout=5", "--cluster", other)
            cluster.ctl("cluster", "delete", other, "--skip-final-snapshot")
            cluster.ctl("snapshot", "create", "nightly")
            cluster.stop()
            cluster.start()

            failover = self.events(cluster, "db-cluster", cluster.id, EventCategories=["failover"])[0]
            self.assertIn("failover to DB instance: db-2", failover["Message"])
            self.assertIn("Completed failover to DB instance: db-2. The writer was db-1.", self.messages(cluster, "db-cluster", cluster.id, "failover"))
            self.assertEqual(failover["SourceArn"], f"arn:aws:rds:{REGION}:{ACCOUNT}:cluster:{cluster.id}")
            self.assertEqual(self.events(cluster, "db-cluster", cluster.id, EventCategories=["failover"], EndTime=failover["Date"].timestamp() - 1), [])
            self.assertEqual([text for text in self.messages(cluster, "db-cluster", other) if text.startswith(("DB cluster", "Configuration"))],
                             ["DB cluster started.", "DB cluster created.", "Configuration change applied: parameter wait_timeout: 5.",
                              "DB cluster stopped.", "DB cluster deleted."])
            self.assertEqual(self.messages(cluster, "db-cluster-snapshot", "nightly", "backup")[-1], "Manual cluster snapshot created.")
            self.assertEqual({event["cluster"] for event in ctl_json(cluster, "event", "list")["events"]}, {cluster.id})
            self.assertIn("DB cluster deleted.", cluster.ctl("event", "list", "--of", other, "--category", "deletion").stdout)

            rds = cluster.client()
            (categories,) = rds.describe_event_categories(SourceType="db-cluster")["EventCategoriesMapList"]
            self.assertIn("failover", categories["EventCategories"])
            with self.assertAwsError("InvalidParameterCombination"):
                rds.describe_events(SourceIdentifier=other)
            with self.assertAwsError("InvalidParameterValue"):
                rds.describe_events(SourceType="db-teapot")


class LogsAndLoad(AwsTest):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(AwsCluster(cls.build, change=one_instance))
        cls.rds, cls.pi = cls.server.client(role="operator"), cls.server.client("pi", "operator")
        cls.writer = {"DBInstanceIdentifier": cls.server.writer()}
        cls.resource = {"ServiceType": "RDS", "Identifier": cls.rds.describe_db_instances(**cls.writer)["DBInstances"][0]["DbiResourceId"]}

    def test_log_files_are_listed_and_downloaded_in_portions(self):
        self.server.ctl("parameter", "set", "slow_query_log=ON", "long_query_time=0")
        self.server.query("SELECT 'slow_on_purpose'")
        slow = {**self.writer, "LogFileName": "slowquery/mysql-slowquery.log"}
        eventually(lambda: "slow_on_purpose" in self.rds.download_db_log_file_portion(**slow)["LogFileData"], what="the slow query log")
        self.server.ctl("parameter", "unset", "slow_query_log", "long_query_time")
        self.server.ctl("instance", "reboot", "db-1")  # Nothing is appended to the slow query log after this.
        (listed,) = self.rds.describe_db_log_files(**self.writer, FilenameContains="error")["DescribeDBLogFiles"]
        self.assertEqual(listed["LogFileName"], "error/mysql-error.log")

        pages = self.rds.get_paginator("download_db_log_file_portion").paginate(**slow, Marker="0", NumberOfLines=3)
        portions = [page["LogFileData"] for page in pages]
        lines = "".join(portions).splitlines(keepends=True)
        self.assertEqual((portions[0], len(lines) > 3), ("".join(lines[:3]), True))
        self.assertEqual("".join(lines), (self.server.directory / f"var/log/{self.server.writer()}-slow.log").read_text())
        self.assertEqual(self.rds.download_db_log_file_portion(**slow, NumberOfLines=2)["LogFileData"], "".join(lines[-2:]))
        with self.assertAwsError("DBLogFileNotFoundFault"):
            self.rds.download_db_log_file_portion(**self.writer, LogFileName="../control/sixfold.yaml")
        with self.assertAwsError("AccessDenied"):
            self.server.client(role="viewer").download_db_log_file_portion(**slow)

    def period(self, seconds=1):
        return {**self.resource, "StartTime": now() - datetime.timedelta(minutes=5), "EndTime": now(), "PeriodInSeconds": seconds}

    def series(self, seconds=1, **query):
        return self.pi.get_resource_metrics(**self.period(seconds), MetricQueries=[{"Metric": "db.load.avg", **query}])["MetricList"]

    def keys(self, group, client=None, **more):
        return (client or self.pi).describe_dimension_keys(**self.period(), Metric="db.load.avg", GroupBy={"Group": group}, **more)

    def make_load(self, statement):
        """Has three sessions wait for a row lock until the API reports exactly that load."""
        for sql in ("CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY, word TEXT)", "INSERT INTO shop.t VALUES (1, '')"):
            self.server.query(sql)
        with concurrent.futures.ThreadPoolExecutor(3) as pool, contextlib.closing(self.server.connect(autocommit=False)) as holder:
            holder.cursor().execute("SELECT * FROM shop.t FOR UPDATE")
            waiters = [pool.submit(self.server.query, statement, timeout_s=60) for _ in range(3)]
            waiting = {"Filter": {"db.wait_event.name": LOCK_WAIT}}
            eventually(lambda: max(point.get("Value", 0) for point in self.series(**waiting)[0]["DataPoints"]) == 3, 40, "a load of 3")
        for waiter in waiters:
            waiter.result()

    def test_the_load_is_broken_down_by_wait_user_and_statement(self):
        statement = "UPDATE shop.t SET word = 'private' WHERE id = 1"
        self.make_load(statement)
        for seconds in (1, 60):
            total, *parts = self.series(seconds, GroupBy={"Group": "db.wait_event"})
            self.assertNotIn("Dimensions", total["Key"])
            self.assertIn({"db.wait_event.name": LOCK_WAIT, "db.wait_event.type": "synch"}, [part["Key"]["Dimensions"] for part in parts])
            self.assertGreaterEqual(round(sum(point.get("Value", 0) for point in total["DataPoints"]) * seconds), 3)

        waiting = {"Filter": {"db.wait_event.name": LOCK_WAIT}}
        (digest,) = self.keys("db.sql_tokenized", **waiting)["Keys"]
        self.assertNotIn("private", digest["Dimensions"]["db.sql_tokenized.statement"])
        users = self.keys("db.user", Filter={"db.sql_tokenized.id": digest["Dimensions"]["db.sql_tokenized.id"]}, PartitionBy={"Group": "db.wait_event"})
        self.assertEqual(users["Keys"][0]["Dimensions"]["db.user.name"], "admin")
        self.assertAlmostEqual(sum(users["Keys"][0]["Partitions"]), users["Keys"][0]["Total"], delta=0.1)
        self.assertIn(LOCK_WAIT, [key["Dimensions"]["db.wait_event.name"] for key in users["PartitionKeys"]])

        (text,) = self.keys("db.sql", **waiting)["Keys"]
        details = self.pi.get_dimension_key_details(**self.resource, Group="db.sql", GroupIdentifier=text["Dimensions"]["db.sql.id"])
        self.assertEqual(details["Dimensions"], [{"Value": statement, "Dimension": "db.sql.statement", "Status": "AVAILABLE"}])
        with self.assertAwsError("NotAuthorizedException"):
            self.keys("db.sql", self.server.client("pi", "viewer"))

    def test_what_is_available_is_listed_and_the_rest_is_refused(self):
        metrics = self.pi.list_available_resource_metrics(**self.resource, MetricTypes=["db"], MaxResults=1)
        self.assertEqual(([metric["Metric"] for metric in metrics["Metrics"]], "NextToken" in metrics), (["db.load.avg"], True))
        (dimensions,) = self.pi.list_available_resource_dimensions(**self.resource, Metrics=["db.load"])["MetricDimensions"]
        self.assertIn("db.wait_event", [group["Group"] for group in dimensions["Groups"]])
        for query in ({"Metric": "os.cpuUtilization.user.avg"}, {"GroupBy": {"Group": "db.teapot"}}, {"Filter": {"db.teapot": "x"}}, {"seconds": 7}):
            with self.assertAwsError("InvalidArgumentException"):
                self.series(**query)
        with self.assertAwsError("InvalidArgumentException"):
            self.pi.get_resource_metadata(ServiceType="RDS", Identifier="db-NOSUCHINSTANCE")
