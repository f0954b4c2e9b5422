"""Tests that events reach webhooks and functions: filtered, in order, and across outages, kills, pauses and hosts."""
import json
import os
import signal
import tempfile
import threading

from lib.clients.guides import guide_blocks
from lib.cluster import Cluster, alive, eventually
from lib.services.publishing import channel, guide_config, kill_publisher, one_instance, publishing, run_guide_commands, wait_for_channel
from lib.services.scripted_service import ScriptedService
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import Switch, ThreeHosts, three_hosts_skip_reason

GUIDE = "docs/how-to/cloudwatch.md#Subscribe to events"


def overflow_history(cluster):
    """Causes more events than the 1,000 that the history retains. Each changed parameter is an event."""
    names = ("net_read_timeout", "net_write_timeout", "wait_timeout", "interactive_timeout", "lock_wait_timeout", "max_error_count")
    for value in range(100, 270):
        cluster.ctl("parameter", "set", *(f"{name}={value}" for name in names))


class Receiver:
    """Stores the events by path. The paths in `refusing` respond with an error, and /hang never responds."""

    def __init__(self, **options):
        self.events, self.refused, self.refusing = {}, [], set()
        self.service = ScriptedService(self, **options)

    def __call__(self, request):
        if request.path == "/hang":
            self.service.closing.wait()
        if request.path in self.refusing:
            self.refused.append(json.loads(request.body))
            return 500, "out of order"
        self.events.setdefault(request.path, []).append(json.loads(request.body))
        return 202, ""

    def webhook(self, name, **options):
        return {"name": name, "url": f"{self.service.endpoint}/{name}", **options}

    def messages(self, name):
        return [event["detail"]["Message"] for event in self.events.get("/" + name, [])]

    def wait_for(self, name, text):
        eventually(lambda: any(text in message for message in self.messages(name)), 90, f"the event '{text}' at /{name}")


class Subscriptions(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        cls.receiver = Receiver()
        service = cls.enterClassContext(cls.receiver.service)

        def change(config):
            config.update(instances=config["instances"][:2], endpoints=config["endpoints"][:2],
                          aws={**service.aws, "function_urls": {"mapped": service.endpoint + "/mapped"}})
        cls.shared = cls.enterClassContext(Cluster(cls.build, change=change))

    def subscribe(self, *subscriptions):
        self.shared.rewrite(lambda config: config.update(event_subscriptions=list(subscriptions)))
        self.shared.ctl("apply")
        for subscription in subscriptions:
            wait_for_channel(self.shared, "events/" + subscription["name"], state="idle")

    def cause_event(self, number):
        self.shared.rewrite(lambda config: config.update(parameters={"net_read_timeout": number}))
        self.shared.ctl("apply")

    def numbers_at(self, name):
        return [int(message.rstrip(".").split()[-1]) for message in self.receiver.messages(name) if "net_read_timeout" in message]

    def test_guide(self):
        config = guide_config(GUIDE)
        config["event_subscriptions"][0]["url"] = self.receiver.service.endpoint + "/pager"
        self.shared.rewrite(lambda cluster: cluster.update(config))
        add, fail_over = guide_blocks(GUIDE, "sh")
        self.assertRegex(run_guide_commands(self.shared, add), r"(?s)events/pager +webhook.*events/archive +record-event")
        self.cause_event(31)
        run_guide_commands(self.shared, fail_over)
        function = "2015-03-31/functions/record-event/invocations"
        for name in ("pager", function):
            self.receiver.wait_for(name, "Completed failover to DB instance: db-2")
        self.assertEqual((self.numbers_at("pager"), self.numbers_at(function)), ([], [31]))
        self.assertNotIn("DB cluster started.", self.receiver.messages(function))
        example = json.loads(guide_blocks(GUIDE, "json")[0])
        event = next(event for event in self.receiver.events["/pager"] if event["detail"]["EventCategories"] == ["failover"])
        varying = {"SourceIdentifier": self.shared.id, "DBClusterIdentifier": self.shared.id, "Date": event["detail"]["Date"]}
        self.assertEqual(event, {**example, "id": event["id"], "time": event["time"], "detail": {**example["detail"], **varying}})

    def test_events_arrive_in_order_after_an_outage_and_a_kill_and_delay_no_other_subscription(self):
        changes = {"categories": ["configuration change"]}
        self.subscribe({**self.receiver.webhook("T0K3N", **changes), "name": "flaky"}, {"name": "mapped", "function": "mapped", **changes})
        self.receiver.refusing.add("/T0K3N")
        for number in (41, 42, 43):
            self.cause_event(number)
        eventually(lambda: self.numbers_at("mapped") == [41, 42, 43])
        self.assertIn("500", wait_for_channel(self.shared, "events/flaky", state="failing", backlog=3)["last_error"])
        kill_publisher(self.shared)
        self.receiver.refusing.clear()
        wait_for_channel(self.shared, "events/flaky", state="ok", backlog=0)
        self.assertEqual((self.numbers_at("T0K3N"), self.numbers_at("mapped")), ([41, 42, 43], [41, 42, 43]))
        self.assertEqual({event["id"] for event in self.receiver.refused}, {self.receiver.events["/T0K3N"][-3]["id"]})
        shown = [self.shared.ctl("publishing", "show").stdout, self.shared.ctl("event", "list").stdout, json.dumps(self.shared.api("GET", "/v1/clusters")[1])]
        self.assertNotIn("T0K3N", "".join(shown + [log.read_text() for log in self.shared.logs()]))

    def test_a_channel_is_ok_only_after_its_current_destination_has_accepted_an_event(self):
        self.subscribe(self.receiver.webhook("old", categories=["configuration change"]))
        self.cause_event(61)
        wait_for_channel(self.shared, "events/old", state="ok")
        self.subscribe({**self.receiver.webhook("new", categories=["backtrack"]), "name": "old"})
        self.assertRegex(self.shared.ctl("publishing", "show").stdout, "events/old +webhook +idle")

    def test_a_second_change_does_not_postpone_the_start_of_a_subscription(self):
        self.subscribe(self.receiver.webhook("hang"))
        self.cause_event(71)
        eventually(lambda: any(request.path == "/hang" for request in self.receiver.service.requests))
        for name, number in (("first", 72), ("second", 73)):  # The hanging call delays the replacement of the process.
            self.shared.rewrite(lambda config: config["event_subscriptions"].append(self.receiver.webhook(name)))
            self.shared.ctl("apply")
            self.cause_event(number)
        eventually(lambda: 73 in self.numbers_at("first"))
        self.assertEqual(self.numbers_at("first"), [72, 73])

    @slow
    def test_the_process_and_the_positions_end_with_the_last_subscription(self):
        self.subscribe(self.receiver.webhook("again"))
        pid = publishing(self.shared)["pid"]
        self.subscribe()
        eventually(lambda: not alive(pid) and not (self.shared.directory / "var/control/publishing").exists())
        self.cause_event(51)
        self.subscribe(self.receiver.webhook("again"))
        self.cause_event(52)
        self.assertEqual(eventually(lambda: self.numbers_at("again")), [52])


@slow
class Faults(IntegrationTest):
    def setUp(self):
        self.receiver = Receiver()
        self.enterContext(self.receiver.service)

    def test_degraded_storage_backup_failure_and_scaling_arrive_beside_a_hanging_webhook(self):
        hooks = [self.receiver.webhook(category, categories=[category]) for category in ("failure", "backup", "scaling")]

        def change(config):
            one_instance(config)
            config.update(event_subscriptions=[self.receiver.webhook("hang"), *hooks], aws={"timeout_ms": 600_000})
        with self.cluster(change=change) as cluster:
            pid = cluster.kill("az-c", signal.SIGSTOP)
            try:
                self.receiver.wait_for("failure", "az-c")
            finally:
                if alive(pid):
                    os.kill(pid, signal.SIGCONT)
            cluster.ctl("scaling", "set", "--min", "1", "--max", "1", "--metric", "connections", "--target", "50")
            self.receiver.wait_for("scaling", "Auto scaling changed its readers from 0 to 1.")
            blocked = cluster.directory / "blocked"
            blocked.write_text("A file cannot hold a backup.")
            cluster.allow_error("blocked")
            cluster.rewrite(lambda config: config.update(backup={"url": f"file://{blocked}/backup"}))
            cluster.ctl("apply")
            self.receiver.wait_for("backup", "blocked")
            self.assertEqual(channel(cluster, "events/hang")["published"], 0)

    def test_a_paused_cluster_retries_a_call_that_hangs(self):
        def change(config):
            one_instance(config)
            config.update(event_subscriptions=[self.receiver.webhook("pauses", categories=["serverless"])],
                          serverless={"min_acu": 0, "max_acu": 1, "pause_after_s": 86400})

        def hang_once(request):
            self.receiver.service.handler = self.receiver
            self.receiver.service.closing.wait()
        self.receiver.service.handler = hang_once
        with self.cluster(change=change) as cluster:
            eventually(lambda: cluster.ctl("cluster", "pause"), 90, "a successful pause")
            self.receiver.wait_for("pauses", "Successfully paused the DB instance.")
            wait_for_channel(cluster, "events/pauses", state="paused", backlog=0)

    def test_events_that_are_discarded_behind_a_slow_webhook_are_reported(self):
        def change(config):
            one_instance(config)
            config.update(event_subscriptions=[self.receiver.webhook("slow", categories=["configuration change"])], aws={"timeout_ms": 600_000})
        released = threading.Event()
        self.receiver.service.handler = lambda request: released.wait(120) and self.receiver(request)
        with self.cluster(change=change) as cluster:
            cluster.ctl("parameter", "set", "wait_timeout=99")
            eventually(lambda: self.receiver.service.requests)
            overflow_history(cluster)
            released.set()
            self.receiver.wait_for("slow", "269")  # Before that, the backlog is 0 for a moment after the first event.
            self.assertEqual(wait_for_channel(cluster, "events/slow", state="ok", backlog=0)["gaps"], 1)

    def test_events_that_are_discarded_while_the_publisher_is_stopped_are_reported(self):
        def change(config):
            one_instance(config)
            config.update(event_subscriptions=[self.receiver.webhook("missed", categories=["configuration change"]),
                                               self.receiver.webhook("other", categories=["backtrack"])])
        with self.cluster(change=change) as cluster:
            for name in ("missed", "other"):
                wait_for_channel(cluster, "events/" + name, state="idle")
            pid = publishing(cluster)["pid"]
            os.kill(pid, signal.SIGSTOP)
            try:
                overflow_history(cluster)
            finally:
                os.kill(pid, signal.SIGKILL)
            wait_for_channel(cluster, "events/missed", state="ok", backlog=0, gaps=1)
            self.assertEqual(wait_for_channel(cluster, "events/other", state="idle")["gaps"], 0)

    def test_events_survive_a_crash_of_sixfoldd_and_cover_a_pause_and_a_stop(self):
        def change(config):
            one_instance(config)
            config.update(event_subscriptions=[self.receiver.webhook("all")], serverless={"min_acu": 0, "max_acu": 1, "pause_after_s": 86400})
        self.receiver.refusing.add("/all")
        with self.cluster(change=change) as cluster:
            wait_for_channel(cluster, "events/all", state="failing")
            pid = publishing(cluster)["pid"]
            cluster.kill_daemon()
            eventually(lambda: not alive(pid), what="the publisher to exit with sixfoldd")
            self.receiver.refusing.clear()
            cluster.start()
            eventually(lambda: cluster.ctl("cluster", "pause"), 90, "a successful pause")
            self.receiver.wait_for("all", "DB cluster paused.")
            wait_for_channel(cluster, "events/all", state="paused")
            self.assertEqual(publishing(cluster)["pid"], 0)
            cluster.query("SELECT 1")
            self.receiver.wait_for("all", "DB cluster resumed.")
        self.assertEqual([message for message in self.receiver.messages("all") if message.startswith("DB cluster")],
                         [f"DB cluster {verb}." for verb in ("started", "paused", "resumed", "stopped")])


@slow
class SeveralHosts(IntegrationTest):
    def test_one_host_delivers_each_event_and_the_next_leader_takes_over(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        Switch.create()
        receiver = Receiver(host="10.77.0.254")  # The bridge between the simulated hosts.
        keys = {"event_subscriptions": [receiver.webhook("all")], "backup": {"url": "file://" + self.enterContext(tempfile.TemporaryDirectory())}}
        with receiver.service, ThreeHosts(self.build, change=lambda config: config.update(keys)) as cluster:
            def failovers():
                """Returns the host that delivered each failover of the cluster."""
                return [event["id"].removeprefix(cluster.id + "-").rsplit("-", 1)[0] for event in receiver.events.get("/all", [])
                        if (event["detail"]["EventCategories"], event["detail"]["SourceType"]) == (["failover"], "CLUSTER")]
            leader = cluster.hosts[cluster.hosts["host-a"].leader()]
            follower = cluster.others(leader)[0]
            leader.ctl("failover")
            eventually(failovers, 60, "the failover")
            cluster.wait()
            eventually(lambda: follower.ctl("snapshot", "create", "by-follower"), 90, "a snapshot")
            eventually(lambda: any(follower.name in event["id"] and "snapshot" in event["detail"]["Message"] for event in receiver.events["/all"]), 60)
            self.assertEqual(failovers(), [leader.name])
            cluster.allow_error("promotion failed")
            leader.kill()
            eventually(lambda: any(event["detail"]["EventCategories"] == ["failure"] and leader.name in event["detail"]["Message"]
                                   and leader.name not in event["id"] for event in receiver.events["/all"]), 90, "the loss of the leader")
            leader.start()
            cluster.wait()

    def test_a_leader_that_is_elected_again_after_a_reboot_delivers_the_failover_that_it_missed(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        Switch.create()
        receiver = Receiver(host="10.77.0.254")

        def configure(config):
            config["event_subscriptions"] = [receiver.webhook("all")]
            config["etcd"]["lease_s"] = 30
        with receiver.service, ThreeHosts(self.build, change=configure) as cluster:
            leader = cluster.hosts[cluster.hosts["host-a"].leader()]
            [writer] = [instance for instance in ("db-1", "db-2", "db-3") if cluster.host_of(instance) is leader]
            leader.ctl("failover", "--to", writer)
            cluster.wait()
            leader.kill()
            eventually(lambda: cluster.query("SELECT @@aurora_server_id", cluster.others(leader)[0]) != ((writer,),), 60, "the failover")
            leader.start()
            eventually(lambda: any(f"The writer was {writer}." in message for message in receiver.messages("all")), 90, "the event")

    def test_events_are_delivered_during_an_etcd_outage(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        Switch.create()
        receiver = Receiver(host="10.77.0.254")
        with receiver.service, ThreeHosts(self.build, change=lambda config: config.update(event_subscriptions=[receiver.webhook("all")])) as cluster:
            hosts = list(cluster.hosts.values())
            for host in hosts:
                host.etcd.send_signal(signal.SIGSTOP)
            eventually(lambda: not any(json.loads(host.ctl("publishing", "show", "--json").stdout)["has_leader"] for host in hosts),
                       60, "the loss of the leader")
            reader = next(entry["id"] for entry in hosts[0].status()["instances"] if entry["role"] == "reader")
            host = cluster.host_of(reader)
            cluster.allow_error(f"{reader}.*(SIGKILL|signal 9)")
            os.kill(next(entry["pid"] for entry in host.status()["instances"] if entry["id"] == reader), signal.SIGKILL)
            receiver.wait_for("all", "DB instance restarted")
            for host in hosts:
                host.etcd.send_signal(signal.SIGCONT)
            cluster.wait()
