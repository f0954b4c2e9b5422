"""Tests that a restored or cloned cluster does nothing on its own until the operator allows it."""
from lib.backups import one_instance
from lib.cluster import eventually
from lib.runtime_clusters import address_of, ctl_json, query_at
from lib.test_case import IntegrationTest

RUNS = "SELECT n FROM d.runs"


class SideEffects(IntegrationTest):
    def test_events_and_subscriptions_wait_for_the_operator(self):
        def subscribe(config):
            one_instance(config)
            config["event_subscriptions"] = [{"name": "audit", "url": "http://127.0.0.1:9/events"}]

        def channels(name):
            return [channel["name"] for channel in ctl_json(cluster, "--cluster", name, "publishing", "show")["channels"]]

        def await_runs(runs, count):
            start = runs()
            eventually(lambda: runs() >= start + count, what="the event to run")

        with self.cluster(change=subscribe) as cluster:
            for statement in ("CREATE DATABASE d", "CREATE TABLE d.runs SELECT 0 AS n",
                              "CREATE EVENT d.counter ON SCHEDULE EVERY 1 SECOND DO UPDATE d.runs SET n = n + 1"):
                cluster.query(statement)
            for command in (["restore", "--latest"], ["clone"]):
                new = f"{cluster.id}-{command[0]}"
                remedy = f" cluster modify {new} --side-effects`"
                self.assertIn(remedy, cluster.ctl("cluster", command[0], new, *command[1:]).stdout)
                self.assertIn(remedy, cluster.ctl("--cluster", new, "status").stdout)
                address = address_of(cluster, new)
                before = query_at(address, RUNS)
                await_runs(lambda: cluster.query(RUNS)[0][0], 3)
                self.assertEqual((query_at(address, RUNS), channels(new)), (before, []))

                self.assertIn("side effects enabled", cluster.ctl("cluster", "modify", new, "--side-effects").stdout)
                await_runs(lambda: query_at(address, RUNS)[0][0], 1)
                self.assertEqual(channels(new), ["events/audit"])
                self.assertNotIn(remedy, cluster.ctl("--cluster", new, "status").stdout)

    def test_a_parameter_of_the_command_overrides_only_the_restored_value(self):
        values = "SELECT @@GLOBAL.wait_timeout, @@GLOBAL.net_read_timeout"
        with self.cluster(change=one_instance) as cluster:
            new = cluster.id + "-new"
            cluster.query("SET PERSIST wait_timeout = 111, PERSIST net_read_timeout = 11")
            cluster.ctl("cluster", "restore", new, "--latest", "--parameter", "wait_timeout=222")
            address = address_of(cluster, new)
            self.assertEqual(query_at(address, values), ((222, 11),))
            self.assertEqual(query_at(address, "SELECT variable_name FROM performance_schema.persisted_variables"), (("net_read_timeout",),))

            query_at(address, "SET PERSIST wait_timeout = 333")
            cluster.ctl("cluster", "stop", new)
            cluster.ctl("cluster", "start", new)
            self.assertEqual(query_at(address, values), ((333, 11),))
