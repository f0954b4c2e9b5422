"""Tests the metering of usage across restarts of sixfoldd, and for stopped and deleted clusters."""
import time

from lib.cluster import eventually
from lib.runtime_clusters import ctl_json
from lib.test_case import IntegrationTest


def fixed_capacities(config):
    config["serverless"] = {"min_acu": 1.5, "max_acu": 1.5}
    config["instances"][2]["class"] = "db.t3.small"


def usage_of(cluster, cluster_id, from_s=0, to_s=1 << 32):
    (usage,) = cluster.api("GET", f"/v1/usage?cluster_id={cluster_id}&from={from_s}&to={to_s}")[1]["clusters"]
    return usage


def metered_until(cluster, at_least_s):
    """Waits until the usage before `at_least_s` is metered, and returns that time."""
    eventually(lambda: usage_of(cluster, cluster.id, at_least_s - 1)["instance_seconds"], 30, "the second to be metered")
    return at_least_s


class Usage(IntegrationTest):
    def test_every_second_counts_once_although_sixfoldd_crashes(self):
        with self.cluster(change=fixed_capacities) as cluster:
            cluster.query("CREATE DATABASE shop")
            cluster.query("CREATE TABLE shop.t (id INT PRIMARY KEY, filler LONGBLOB)")
            eventually(lambda: usage_of(cluster, cluster.id)["storage_byte_seconds"] > 0, 30, "the size of the volume")
            start_s = metered_until(cluster, int(time.time()) + 2)
            reported = usage_of(cluster, cluster.id, 0, start_s)
            port = cluster.port()
            cluster.kill_daemon()
            cluster.query("INSERT INTO shop.t VALUES (1, REPEAT('x', 1000000))", port=port)
            cluster.start()
            end_s = metered_until(cluster, int(time.time()) + 2)

            self.assertEqual(usage_of(cluster, cluster.id, 0, start_s), reported)
            usage, seconds = usage_of(cluster, cluster.id, start_s, end_s), end_s - start_s
            self.assertEqual(usage["instance_seconds"], {"db.serverless": 2 * seconds, "db.t3.small": seconds})
            self.assertEqual(usage["acu_seconds"], 2 * 1.5 * seconds)
            self.assertGreater(usage["storage_bytes_average"], 0)
            eventually(lambda: usage_of(cluster, cluster.id, start_s)["written_bytes"] >= 1000000, 30, "the write to be metered")
            self.assertLess(usage_of(cluster, cluster.id, start_s)["written_bytes"], 2000000)
            eventually(lambda: usage_of(cluster, cluster.id)["backup_byte_seconds"] > 0, 60, "the backup to be metered")

            self.assertRegex(cluster.ctl("usage", "show").stdout, rf"{cluster.id} +available .* \d+ \(db.serverless\), \d+ \(db.t3.small\)")
            self.assertEqual(ctl_json(cluster, "usage", "show", "--since", "2020-01-01", "--until", "2020-02-01T10:00:00Z")["clusters"], [])
            for arguments, problem in ((["--since", "yesterday"], "--since"), (["nothing"], "no records of a cluster"),
                                       (["--since", "2020-02-01", "--until", "2020-01-01"], "earlier than its end")):
                self.assertIn(problem, cluster.ctl("usage", "show", *arguments, check=False).stderr)
            for query in ("from=x", "to=-1", f"from={1 << 62}", f"from={end_s + 86400}"):
                self.assertEqual(cluster.api("GET", f"/v1/usage?{query}")[0], 400, query)

    def test_a_stopped_cluster_uses_only_storage_and_a_deleted_one_is_still_reported(self):
        with self.cluster() as cluster:
            cluster.ctl("cluster", "create", "shop", timeout_s=180)
            eventually(lambda: usage_of(cluster, "shop")["storage_byte_seconds"] and usage_of(cluster, "shop")["instance_seconds"],
                       30, "the new cluster to be metered")
            cluster.ctl("cluster", "stop", "shop", timeout_s=180)
            stopped_s = int(time.time()) + 1
            stopped = usage_of(cluster, "shop", stopped_s, metered_until(cluster, stopped_s + 1))
            self.assertEqual((stopped["state"], stopped["instance_seconds"]), ("stopped", {}))
            self.assertGreater(stopped["storage_bytes_average"], 0)

            cluster.ctl("cluster", "delete", "shop", "--skip-final-snapshot", timeout_s=180)
            deleted = usage_of(cluster, "shop")
            cluster.kill_daemon()
            cluster.start()
            metered_until(cluster, int(time.time()) + 1)
            (listed,) = [entry for entry in cluster.api("GET", "/v1/usage?from=0")[1]["clusters"] if entry["id"] == "shop"]
            self.assertEqual(listed["state"], "deleted")
            for key in ("instance_seconds", "storage_byte_seconds"):
                self.assertEqual(listed[key], deleted[key])

    def test_a_paused_cluster_uses_only_storage(self):
        with self.cluster() as cluster:
            cluster.ctl("failover")
            eventually(lambda: usage_of(cluster, cluster.id)["storage_byte_seconds"] > 0, 30, "the size of the volume")
            cluster.ctl("serverless", "set", "--min-acu", "0", "--pause-after", "1")
            eventually(lambda: cluster.api("GET", "/v1/status")[1]["pause"]["state"] == "paused", 60, "the cluster to pause")
            paused_s = int(time.time()) + 1
            eventually(lambda: usage_of(cluster, cluster.id, paused_s)["storage_byte_seconds"] > 0, 30, "a paused second to be metered")
            paused = usage_of(cluster, cluster.id, paused_s)
            self.assertEqual((paused["acu_seconds"], paused["instance_seconds"]), (0, {}))
            self.assertLess(usage_of(cluster, cluster.id)["written_bytes"], 1 << 20, "a failover and a pause write little")
            (series,) = cluster.api("GET", "/v1/history?metrics=ServerlessDatabaseCapacity&role=writer")[1]["series"]
            self.assertEqual(series["minimum"][-1], 0)
            self.assertEqual(cluster.api("GET", "/v1/status")[1]["pause"]["state"], "paused", "metering does not resume the cluster")
