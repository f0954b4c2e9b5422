"""Tests that logs, enhanced monitoring samples and metrics reach CloudWatch, also across outages, kills and rotations."""
import collections
import datetime
import json
import os
import re
import shutil
import signal
import urllib.parse

from lib.aws import AwsTest
from lib.clients.guides import guide_blocks
from lib.cluster import Cluster, eventually
from lib.services.moto import Moto
from lib.services.publishing import channel, guide_config, kill_publisher, one_instance, publishing, run_guide_commands, wait_for_channel
from lib.rds_clusters import DbCluster
from lib.services.scripted_service import ScriptedService
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import Switch, ThreeHosts, three_hosts_skip_reason


class FakeCloudWatch:
    """Stores log events and metrics, and refuses all requests while `down` is true. `web_page` is the reply of another server instead."""

    def __init__(self):
        self.groups, self.metrics, self.down, self.web_page = {}, [], False, None

    def __call__(self, request):
        def error(name):
            return 400, json.dumps({"__type": name, "message": "refused"})
        if self.web_page:
            return 200, self.web_page
        if self.down:
            return error("AccessDeniedException")
        target = request.headers.get("x-amz-target")
        if target is None:
            form = dict(urllib.parse.parse_qsl(request.body.decode()))
            self.metrics += [{key.removeprefix(member): value for key, value in form.items() if key.startswith(member)}
                             for member in (key.removesuffix("MetricName") for key in form if key.endswith(".MetricName"))]
            return 200, "<PutMetricDataResponse/>"
        action, body = target.split(".")[1], json.loads(request.body)
        if action == "CreateLogGroup":
            self.groups.setdefault(body["logGroupName"], {})
            return 200, "{}"
        streams = self.groups.get(body["logGroupName"])
        if streams is None or (action == "PutLogEvents" and body["logStreamName"] not in streams):
            return error("ResourceNotFoundException")
        streams.setdefault(body["logStreamName"], []).extend(event["message"] for event in body.get("logEvents", []))
        return 200, "{}"

    def messages(self, cluster_id, log, stream="db-1"):
        return self.groups.get(f"/aws/rds/cluster/{cluster_id}/{log}", {}).get(stream, [])


class Logs(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        cls.fake = FakeCloudWatch()
        service = cls.enterClassContext(ScriptedService(cls.fake))

        def change(config):
            one_instance(config)
            config.update(aws=service.aws, cloudwatch={"logs": ["error", "slowquery", "general", "audit"], "os_metrics": True, "interval_ms": 100},
                          parameters={"general_log": "ON", "slow_query_log": "ON", "long_query_time": 0, "server_audit_logging": "ON",
                                      "server_audit_events": "QUERY"})
        cls.shared = cls.enterClassContext(Cluster(cls.build, settings={"os_metrics_interval_s": 1}, change=change))
        cls.general_log = cls.shared.directory / "var/log/db-1-general.log"

    def log(self, marker):
        self.shared.query(f"SELECT '{marker}'")
        eventually(lambda: marker.encode() in self.general_log.read_bytes())

    def published(self, prefix):
        return re.findall(rf"'({prefix}-\w+)'", "\n".join(self.fake.messages(self.shared.id, "general")))

    def begin_outage(self, prefix):
        self.log(f"{prefix}-before")
        eventually(lambda: self.published(prefix))
        self.fake.down = True
        self.addCleanup(setattr, self.fake, "down", False)
        self.log(f"{prefix}-during")
        return wait_for_channel(self.shared, "logs/general", state="failing")

    def end_outage(self, prefix):
        self.log(f"{prefix}-last")
        self.fake.down = False
        eventually(lambda: f"{prefix}-last" in self.published(prefix), 60, "the last entry")
        return [marker.split("-")[1] for marker in self.published(prefix)]

    def test_each_log_has_its_group_and_whole_entries(self):
        self.shared.query(b"SELECT 'first',\n_binary'\xff' AS invalid, 'second'")
        for log, start in (("general", r"\d{4}-"), ("slowquery", "# Time: "), ("audit", r"\d{16},")):
            (entry,) = eventually(lambda: [text for text in self.fake.messages(self.shared.id, log) if "first" in text], what=log)
            self.assertRegex(entry, f"(?s)^{start}.*second")
        self.assertIn("[compute db-1]", eventually(lambda: self.fake.messages(self.shared.id, "error"))[0])
        self.assertEqual(list(self.fake.groups[f"/aws/rds/cluster/{self.shared.id}/audit"]), ["db-1"])

    def test_samples_are_published_once(self):
        (stream,) = eventually(lambda: self.fake.groups["RDSOSMetrics"].values())
        eventually(lambda: len(stream) >= 2)
        times = [json.loads(sample)["timestamp"] for sample in stream]
        self.assertEqual(times, sorted(set(times)))
        self.assertIn("cpuUtilization", json.loads(stream[0]))

    def test_publishing_resumes_after_an_outage_with_rotations_and_a_kill(self):
        status = self.begin_outage("resume")
        self.assertGreater(status["backlog"], 0)
        self.assertRegex(status["last_error"], "CloudWatch Logs.*AccessDeniedException")
        self.assertRegex(self.shared.ctl("publishing", "show").stdout, r"(?s)logs/general +/aws/rds/cluster/\S+ +failing.*AccessDeniedException")
        self.assertRegex(self.shared.api_text("GET", "/metrics")[1], r'sixfold_publishing_failing\{.*channel="logs/general"\} 1')
        self.general_log.rename(f"{self.general_log}.2")
        self.shared.query("FLUSH LOGS")
        self.log("resume-renamed")
        shutil.copy(self.general_log, f"{self.general_log}.1")
        os.truncate(self.general_log, 0)
        kill_publisher(self.shared)
        self.assertEqual(self.end_outage("resume"), ["before", "during", "renamed", "last"])
        self.assertEqual(wait_for_channel(self.shared, "logs/general", state="ok", backlog=0)["gaps"], status["gaps"])

    def test_entries_that_were_rotated_away_are_reported(self):
        gaps = self.begin_outage("gap")["gaps"]
        os.truncate(self.general_log, 0)
        kill_publisher(self.shared)  # It may be about to send the entries that it has read.
        self.assertEqual(self.end_outage("gap"), ["before", "last"])
        self.assertRegex(wait_for_channel(self.shared, "logs/general", gaps=gaps + 1)["last_gap"], "db-1-general.log .* may be missing")

    def test_a_web_page_does_not_count_as_a_delivery(self):
        self.begin_outage("page")
        try:
            for page, problem in (("Down for maintenance", "not a result of PutLogEvents"), ("<html>Down for maintenance</html>", "an HTML page"),
                                  ('{"status": "healthy"}', "not a result of PutLogEvents")):
                self.fake.web_page = page
                eventually(lambda: problem in channel(self.shared, "logs/general")["last_error"])
        finally:
            self.fake.web_page = None
        self.assertEqual(self.end_outage("page"), ["before", "during", "last"])

    def test_a_deleted_group_is_created_again(self):
        self.begin_outage("deleted")
        del self.fake.groups[f"/aws/rds/cluster/{self.shared.id}/general"]
        self.assertEqual(self.end_outage("deleted"), ["during", "last"])


class FirstDelivery(AwsTest):
    def setUp(self):
        self.fake = FakeCloudWatch()
        self.service = self.enterContext(ScriptedService(self.fake))

    def publishing_cluster(self, *instances):
        def change(config):
            config.update(instances=[{**instance, "id": name} for instance, name in zip(config["instances"], instances)],
                          endpoints=config["endpoints"][:1], parameters={"general_log": "ON"},
                          aws=self.service.aws, cloudwatch={"logs": ["error", "general"], "interval_ms": 100})
        return self.cluster(change=change)

    def test_entries_that_are_lost_before_the_first_delivery_are_reported(self):
        self.fake.down = True
        with self.publishing_cluster("db-1") as cluster:
            cluster.query("SELECT 'lost'")
            wait_for_channel(cluster, "logs/general", state="failing")
            os.truncate(cluster.directory / "var/log/db-1-general.log", 0)
            kill_publisher(cluster)
            self.fake.down = False
            cluster.query("SELECT 'kept'")
            self.assertEqual(wait_for_channel(cluster, "logs/general", state="ok", backlog=0)["gaps"], 1)

    def test_the_id_of_an_instance_cannot_put_a_log_into_another_group(self):
        instances = {"compute-1", "db-general"}
        with self.publishing_cluster(*sorted(instances)) as cluster:
            cluster.query("SELECT 1")
            eventually(lambda: self.fake.messages(cluster.id, "general", "compute-1"))
        self.assertEqual(set(self.fake.groups[f"/aws/rds/cluster/{cluster.id}/error"]), instances)
        self.assertLessEqual(set(self.fake.groups[f"/aws/rds/cluster/{cluster.id}/general"]), instances)

    def test_without_an_endpoint_the_rds_option_is_only_stored_and_the_key_is_refused(self):
        with self.cluster(change=one_instance) as cluster:
            created = DbCluster(cluster.client(), f"{cluster.id}-shop").create(EnableCloudwatchLogsExports=["error"])
            self.assertEqual(created.describe()["EnabledCloudwatchLogsExports"], ["error"])
            self.assertIn("has no endpoint for CloudWatch Logs", next(cluster.directory.rglob("rds-api.log")).read_text())
            cluster.rewrite(lambda config: config.update(cloudwatch={"logs": ["error"]}))
            self.assertIn("set aws.region", cluster.ctl("apply", check=False).stderr)
            cluster.rewrite(lambda config: config.pop("cloudwatch"))


@slow
class Metrics(IntegrationTest):
    def test_each_minute_is_published_once_after_an_outage_and_a_kill(self):
        fake = FakeCloudWatch()
        fake.web_page = "Down for maintenance"
        with ScriptedService(fake) as service:
            def change(config):
                one_instance(config)
                config.update(aws=service.aws, cloudwatch={"metrics": True, "interval_ms": 100})
            with self.cluster(change=change) as cluster:
                eventually(lambda: channel(cluster, "metrics")["backlog"] >= 2, 240, "a backlog of two minutes")
                kill_publisher(cluster)
                fake.web_page = None
                wait_for_channel(cluster, "metrics", state="ok", backlog=0)
                kill_publisher(cluster)
                names = {name for source in cluster.api("GET", "/v1/history/metrics")[1]["sources"] for name in source["metrics"]}
                stored = cluster.api("GET", "/v1/history?instance=db-1&metrics=" + ",".join(names))[1]["series"]
        # An instance that changes its role has two values in that minute, in the history too.
        sent = collections.defaultdict(list)
        for datum in fake.metrics:
            if datum["Dimensions.member.1.Value"] == "db-1":
                sent[datum["MetricName"], int(datetime.datetime.fromisoformat(datum["Timestamp"]).timestamp())].append(float(datum["Value"]))
        minutes = {minute for _, minute in sent}
        self.assertGreaterEqual(len(minutes), 2)
        self.assertEqual({key: (len(values), sum(values)) for key, values in sent.items()},
                         {(series["metric"], minute): (count, total) for series in stored
                          for minute, count, total in zip(series["times"], series["count"], series["sum"]) if minute <= max(minutes)})

    def test_the_next_leader_publishes_the_minutes_of_an_etcd_outage(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        Switch.create()
        fake = FakeCloudWatch()
        service = self.enterContext(ScriptedService(fake, host="10.77.0.254"))  # The bridge between the simulated hosts.
        with ThreeHosts(self.build, change=lambda config: config.update(aws=service.aws, cloudwatch={"metrics": True})) as cluster:
            def reports():
                return [json.loads(host.ctl("publishing", "show", "--json").stdout) for host in cluster.hosts.values()]
            for host in cluster.hosts.values():
                host.etcd.send_signal(signal.SIGSTOP)
            eventually(lambda: not any(report["has_leader"] for report in reports()), 60, "the loss of the leader")
            minute = datetime.datetime.now(datetime.timezone.utc).replace(second=0, microsecond=0)
            eventually(lambda: datetime.datetime.now(datetime.timezone.utc) >= minute + datetime.timedelta(minutes=1), 90, "the end of the minute")
            eventually(lambda: all(report["channels"][0]["backlog"] >= 1 for report in reports()), 90, "a backlog on every host")
            for host in cluster.hosts.values():
                host.etcd.send_signal(signal.SIGCONT)
            eventually(lambda: any(datetime.datetime.fromisoformat(datum["Timestamp"]) == minute for datum in fake.metrics), 90, "the missed minute")
            cluster.wait()


@slow
class AgainstMoto(AwsTest):
    def test_guide_and_rds_api(self):
        with Moto() as moto, self.cluster(settings={"os_metrics_interval_s": 1}, change=one_instance) as cluster:
            logs, metrics, started = moto.client("logs"), moto.client("cloudwatch"), datetime.datetime.now(datetime.timezone.utc)

            def messages(group):
                return [event["message"] for event in logs.filter_log_events(logGroupName=group)["events"]]
            self.assertEqual(publishing(cluster)["pid"], 0)
            cluster.rewrite(lambda config: config.update(aws=moto.aws, **guide_config("docs/how-to/cloudwatch.md#Publish to CloudWatch")))
            [enable] = guide_blocks("docs/how-to/cloudwatch.md#Publish to CloudWatch", "sh")
            [check] = guide_blocks("docs/how-to/cloudwatch.md#Check the progress", "sh")
            run_guide_commands(cluster, enable)
            cluster.query("SELECT SLEEP(0.6)")
            eventually(lambda: any("SLEEP(0.6)" in text for text in messages(f"/aws/rds/cluster/{cluster.id}/slowquery")), 60, "the slow query")
            self.assertEqual(json.loads(eventually(lambda: messages("RDSOSMetrics"), 60)[0])["instanceResourceID"], cluster.id)
            self.assertIn("logs/slowquery", run_guide_commands(cluster, check))
            self.check_log_exports(cluster, messages)
            for name, dimensions in (("EngineUptime", {"DBInstanceIdentifier": "db-1"}), ("VolumeBytesUsed", {"DBClusterIdentifier": cluster.id}),
                                     ("EngineUptime", {"DBClusterIdentifier": cluster.id, "Role": "WRITER"})):
                request = {"Namespace": "Sixfold/RDS", "MetricName": name, "Period": 3600, "Statistics": ["Maximum"],
                           "Dimensions": [{"Name": key, "Value": value} for key, value in dimensions.items()],
                           "StartTime": started - datetime.timedelta(minutes=5), "EndTime": started + datetime.timedelta(minutes=30)}
                # The value of the first minute can be 0, if the cluster has started just before its end.
                eventually(lambda: any(point["Maximum"] > 0 for point in metrics.get_metric_statistics(**request)["Datapoints"]), 180, name)

    def check_log_exports(self, owner, messages):
        created = DbCluster(owner.client(), "shop").create(EnableCloudwatchLogsExports=["error", "audit"]).add_instance("one")
        self.assertEqual(created.describe()["EnabledCloudwatchLogsExports"], ["audit", "error"])
        eventually(lambda: messages("/aws/rds/cluster/shop/error"), 60, "the error log of the new cluster")
        changed = created.modify(CloudwatchLogsExportConfiguration={"EnableLogTypes": ["general"], "DisableLogTypes": ["audit"]})
        self.assertEqual(changed["EnabledCloudwatchLogsExports"], ["error", "general"])
        created.query("SET GLOBAL general_log = ON")
        eventually(lambda: created.query("SELECT 'exported'") and any("exported" in text for text in messages("/aws/rds/cluster/shop/general")), 60)
        with self.assertAwsError("InvalidParameterCombination", "postgresql"):
            created.modify(CloudwatchLogsExportConfiguration={"EnableLogTypes": ["postgresql"]})
        changed = created.modify(CloudwatchLogsExportConfiguration={"DisableLogTypes": ["error", "general"]})
        self.assertEqual(changed["EnabledCloudwatchLogsExports"], [])
        owner.client().modify_db_cluster(DBClusterIdentifier=owner.id, CloudwatchLogsExportConfiguration={"DisableLogTypes": ["audit"]})
        self.assertNotIn("logs/audit", owner.ctl("publishing", "show").stdout)
