"""Tests AZs with several storage nodes: `sixfoldctl node`, reads across nodes, lost nodes, and backups."""
import concurrent.futures
import os
import shutil
import signal
import time
import unittest

from lib.cluster import apply_edited_export, eventually
from lib.copies import all_copies_equal
from lib.many_hosts_cluster import ManyHosts
from lib.regions import Regions
from lib.runtime_clusters import address_of, ctl_json, query_at
from lib.storage_nodes import CONTENTS, SETTINGS, add_node, await_state, base_bytes, contents, fill, new_mounts, nodes, spread_all_azs
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import three_hosts_skip_reason
from lib.workload import WriteLoad

UPDATE = "UPDATE d.t SET n = n + 1 WHERE id % 100 = 0"  # It adds 60 to the total.


def one_instance(cluster):
    del cluster["instances"][1:], cluster["endpoints"][1:]


def remote_reader(cluster):
    cluster["instances"][2]["storage_access"] = "remote"


def query(connection, sql):
    with connection.cursor() as cursor:
        cursor.execute(sql)
        return cursor.fetchall()


class NodeTest(IntegrationTest):
    def check_rows(self, cluster, total, endpoints=("main",)):
        """Waits for a reader to catch up, but accepts no other result than an earlier total."""
        for endpoint in endpoints:
            deadline = time.monotonic() + 120
            while (result := cluster.query(CONTENTS, endpoint, timeout_s=120)) != contents(total):
                self.assertEqual(result, contents(result[0][1]), endpoint)
                self.assertLess(time.monotonic(), deadline, f"{endpoint} still returns {result}")

    def refusal(self, cluster, *command):
        result = cluster.ctl(*command, check=False)
        self.assertNotEqual(result.returncode, 0, command)
        return result.stderr


class AddAndRemove(NodeTest):
    def test_rows_move_to_a_new_node_and_back(self):
        with self.cluster(settings=SETTINGS, change=one_instance) as cluster:
            fill(cluster)
            writer = cluster.pids()["db-1"]
            add_node(cluster, "a2", "az-a")
            self.assertGreater(nodes(cluster)["a2"]["ranges"], 0)
            self.assertIn("az-b", nodes(cluster)["a2"]["shares_device_with"])
            self.assertRegex(cluster.ctl("status").stdout, r"a2 +az-a")
            self.assertIn(f'sixfold_node_up{{cluster="{cluster.id}",az="az-a",node="a2"}} 1', cluster.api_text("GET", "/metrics")[1])
            cluster.query(UPDATE, timeout_s=120)
            self.assertEqual(cluster.query(CONTENTS, timeout_s=120), contents(60))

            self.assertIn("first node of its AZ", self.refusal(cluster, "node", "remove", "az-a"))
            self.assertIn("already has", self.refusal(cluster, "node", "add", "a2", "--az", "az-b", "--mount", "/"))
            self.assertIn("not a directory", self.refusal(cluster, "node", "add", "b2", "--az", "az-b", "--mount", "/no/such/disk"))
            self.assertIn("too few copies", apply_edited_export(cluster, lambda config: config["azs"][0].pop("nodes"), check=False).stderr)

            cluster.ctl("node", "remove", "a2", timeout_s=240)
            self.assertEqual(list(nodes(cluster)), ["az-a", "az-b", "az-c"])
            self.assertEqual(list((cluster.directory / "a2").glob("*/*")), [])
            self.assertEqual(cluster.query(CONTENTS, timeout_s=120), contents(60))
            self.assertEqual(cluster.pids()["db-1"], writer)

    @slow
    def test_no_statement_fails_and_snapshots_stay_correct(self):
        endpoints = ("db-1", "db-2", "db-3")
        with self.cluster(settings=SETTINGS, change=remote_reader) as cluster:
            fill(cluster)
            self.check_rows(cluster, 0, endpoints)
            snapshots = [cluster.connect(endpoint, timeout_s=120) for endpoint in endpoints]
            for connection in snapshots:
                query(connection, "START TRANSACTION WITH CONSISTENT SNAPSHOT")
            load = WriteLoad(lambda: cluster.connect(database="d", timeout_s=120), threads=1)
            load.prepare()
            with load:
                operations = [add_node(cluster, f"{az}2", f"az-{az}", "--no-wait")["id"] for az in "abc"]
                eventually(lambda: all(nodes(cluster)[f"{az}2"]["ranges"] for az in "abc"), 120, "ranges on the new nodes")
                cluster.query(UPDATE, timeout_s=120)
                self.check_rows(cluster, 60, endpoints)
                for connection in snapshots:
                    self.assertEqual(query(connection, CONTENTS), contents(0))
                    query(connection, "COMMIT")
                for operation in operations:
                    cluster.ctl("operation", "wait", operation, timeout_s=240)

                for connection in snapshots:
                    query(connection, "START TRANSACTION WITH CONSISTENT SNAPSHOT")
                cluster.query(UPDATE, timeout_s=120)
                operations = [ctl_json(cluster, "node", "remove", f"{az}2", "--no-wait")["id"] for az in "abc"]
                eventually(lambda: not any(nodes(cluster).get(f"{az}2", {}).get("ranges") for az in "abc"), 120, "empty nodes")
                self.check_rows(cluster, 120, endpoints)
                for connection in snapshots:
                    self.assertEqual(query(connection, CONTENTS), contents(60))
                    connection.close()
                for operation in operations:
                    cluster.ctl("operation", "wait", operation, timeout_s=240)
            self.assertEqual((load.refused, load.unknown), (set(), set()))
            self.assertEqual(cluster.query("SELECT COUNT(*) FROM d.pairs"), ((2 * len(load.acknowledged),),))
            self.check_rows(cluster, 120, endpoints)
            eventually(lambda: all_copies_equal(cluster), 120, "six equal copies")

    @slow
    def test_a_node_from_the_file_survives_restarts_and_pauses(self):
        def serverless(config):
            one_instance(config)
            config["serverless"] = {"min_acu": 0, "max_acu": 2, "pause_after_s": 3600}

        with self.cluster(settings=SETTINGS, change=serverless) as cluster:
            fill(cluster)
            # If the move overtakes the splits, the files shrink too little for the comparison below.
            eventually(lambda: nodes(cluster)["az-a"]["groups"] >= 6, 120, "the splits")
            mounts = new_mounts(cluster.directory, "a2", 3)
            cluster.rewrite(lambda config: config["azs"][0].update(nodes=[{"name": "a2", "mounts": mounts}]))
            self.assertIn("storage node a2 added to az-a", cluster.ctl("apply").stdout)
            eventually(lambda: nodes(cluster)["a2"]["ranges"] > 0 and not nodes(cluster)["a2"]["rebalancing"], 120, "the rebalancing")
            eventually(lambda: base_bytes(cluster, "az-a") < 0.9 * base_bytes(cluster, "az-b"), 120, "free space on the first node")
            pid = nodes(cluster)["a2"]["pid"]
            cluster.kill_daemon()
            cluster.start(timeout_s=90)
            self.assertEqual(nodes(cluster)["a2"]["pid"], pid)
            cluster.query(UPDATE, timeout_s=120)
            cluster.stop()
            cluster.start(timeout_s=90)
            self.assertEqual(cluster.query(CONTENTS, timeout_s=120), contents(60))
            eventually(lambda: cluster.ctl("cluster", "pause", check=False).returncode == 0, 90, "a pause")
            self.assertEqual((nodes(cluster)["a2"]["state"], nodes(cluster)["a2"]["pid"]), ("paused", 0))
            self.assertEqual(cluster.query(CONTENTS, timeout_s=120), contents(60))
            cluster.ctl("wait", "--healthy")


@slow
class Failures(NodeTest):
    def test_a_move_survives_crashes_of_its_source_its_target_and_sixfoldd(self):
        with self.cluster(settings={**SETTINGS, "move_bytes_per_s": 1 << 20}, change=one_instance) as cluster:
            fill(cluster)
            operation = add_node(cluster, "a2", "az-a", "--no-wait")["id"]
            eventually(lambda: nodes(cluster)["a2"]["rebalancing"], 60, "the move to start")
            for total, name in ((60, "a2"), (120, "az-a"), (180, "a2")):
                os.kill(eventually(lambda name=name: nodes(cluster)[name]["pid"]), signal.SIGKILL)
                cluster.query(UPDATE, timeout_s=120)
                self.assertEqual(cluster.query(CONTENTS, timeout_s=120), contents(total))
            cluster.ctl("operation", "wait", operation, timeout_s=240)
            self.assertGreater(nodes(cluster)["a2"]["ranges"], 0)

            operation = ctl_json(cluster, "node", "remove", "a2", "--no-wait")["id"]
            await_state(cluster, "a2", "draining")
            os.kill(nodes(cluster)["a2"]["pid"], signal.SIGKILL)
            cluster.kill_daemon()
            cluster.start(timeout_s=90)
            cluster.ctl("operation", "wait", operation, timeout_s=240)
            self.assertEqual(cluster.query(CONTENTS, timeout_s=120), contents(180))
            eventually(lambda: all_copies_equal(cluster), 120, "six equal copies")

    def test_a_node_is_declared_lost(self):
        with self.cluster(settings={**SETTINGS, "stop_timeout_ms": 1000}, change=remote_reader) as cluster:
            fill(cluster)
            spread_all_azs(cluster)
            pids = {name: nodes(cluster)[name]["pid"] for name in ("a2", "b2", "c2")}
            for name, pid in pids.items():
                os.kill(pid, signal.SIGSTOP)
            for name in pids:
                await_state(cluster, name, "unreachable")
            self.assertIn("last copies", self.refusal(cluster, "node", "remove", "a2", "--lost"))
            with concurrent.futures.ThreadPoolExecutor() as pool:
                cluster.query("CREATE DATABASE newer")
                update = pool.submit(cluster.query, UPDATE, timeout_s=120)
                waiting = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'UPDATE%' AND TIME >= 2"
                eventually(lambda: cluster.query(waiting) == ((1,),), 20, "a statement to wait for its rows")
                os.kill(pids["b2"], signal.SIGCONT)
                update.result()
            await_state(cluster, "b2", "active")

            self.check_rows(cluster, 60, ("db-1", "db-2", "db-3"))
            self.assertIn("storage node a2 of az-a is unreachable", cluster.ctl("status").stdout)
            self.assertIn("--lost", self.refusal(cluster, "node", "remove", "a2"))
            for name in ("a2", "c2"):
                cluster.ctl("node", "remove", name, "--lost", timeout_s=240)
            cluster.ctl("node", "remove", "b2", timeout_s=240)
            self.check_rows(cluster, 60, ("db-1", "db-2", "db-3"))
            eventually(lambda: all_copies_equal(cluster), 120, "six equal copies")

    def test_a_node_without_disks_is_replaced_after_a_while(self):
        with self.cluster(settings={**SETTINGS, "replace_after_s": 5}, change=one_instance) as cluster:
            cluster.allow_error("a2")
            fill(cluster)
            spread_all_azs(cluster)
            pid = nodes(cluster)["a2"]["pid"]
            os.kill(pid, signal.SIGSTOP)
            for mount in nodes(cluster)["a2"]["mounts"]:
                shutil.rmtree(f"{mount}/sixfold-{cluster.id}")
            os.kill(pid, signal.SIGKILL)
            cluster.query(UPDATE, timeout_s=120)
            eventually(lambda: (nodes(cluster)["a2"]["state"], nodes(cluster)["a2"]["ranges"]) == ("lost", 0), 120, "the rebuild")
            self.assertEqual(cluster.query(CONTENTS, timeout_s=120), contents(60))
            cluster.ctl("node", "remove", "a2", timeout_s=240)
            cluster.ctl("wait", "--healthy")


@slow
class Backups(NodeTest):
    def test_a_spread_volume_is_exported_verified_and_restored(self):
        with self.cluster(settings=SETTINGS, change=one_instance) as cluster:
            fill(cluster)
            spread_all_azs(cluster)
            cluster.query(UPDATE, timeout_s=120)
            # A new location has no log from the creation of the volume, so it needs an export.
            cluster.rewrite(lambda config: config.update(backup={"url": f"file://{cluster.directory}/other"}))
            cluster.ctl("apply")
            eventually(lambda: "finished an export" in (cluster.directory / "var/log/backup.log").read_text().rsplit("/other", 1)[-1], 120, "an export")
            cluster.query(UPDATE, timeout_s=120)
            cluster.ctl("backup", "verify", timeout_s=240)
            restored = cluster.id + "-r"
            cluster.ctl("cluster", "restore", restored, "--latest", "--first-nodes-only", timeout_s=240)
            self.assertEqual(query_at(address_of(cluster, restored), CONTENTS), contents(120))

            add_node(cluster, "a2", "az-a", mounts=new_mounts(cluster.directory, "r2"), cluster_id=restored)
            self.assertEqual(query_at(address_of(cluster, restored), CONTENTS), contents(120))
            cluster.ctl("cluster", "delete", restored, "--skip-final-snapshot", timeout_s=240)
            self.assertEqual(list((cluster.directory / "r2").glob("*/*")), [])


@slow
class OtherFeatures(NodeTest):
    def test_a_spread_primary_seeds_a_spread_secondary(self):
        with Regions(self.build, settings=SETTINGS) as regions:
            east, west = regions.all
            fill(east)
            spread_all_azs(east)
            regions.form_global_cluster()
            eventually(lambda: west.query(CONTENTS, "main-ro") == contents(0), 120, "the rows in the secondary")
            add_node(west, "a2", "az-a")
            east.query(UPDATE, timeout_s=120)
            west.manage("switchover", "--to", west.id)
            regions.await_primary(west)
            west.query(UPDATE, timeout_s=120)
            self.check_rows(east, 120, endpoints=("main-ro",))


@slow
@unittest.skipIf(three_hosts_skip_reason(), three_hosts_skip_reason())
class SeveralHosts(NodeTest):
    def test_an_instance_reads_from_a_node_on_another_host(self):
        with ManyHosts(self.build, settings=SETTINGS, compute_hosts=0) as cluster:
            fill(cluster)
            host_b = cluster.hosts["host-b"]
            new = cluster.join(cluster.new_host("host-a2"), host_b)
            own = cluster.host_of("db-1")
            snapshot = cluster.connect(timeout_s=120)
            query(snapshot, "START TRANSACTION WITH CONSISTENT SNAPSHOT")
            operation = add_node(host_b, "a2", "az-a", "--host", new.name, "--no-wait", mounts=new_mounts(new.directory, "a2"))["id"]
            eventually(lambda: nodes(own)["a2"]["ranges"] > 0, 120, "ranges on the new node")
            cluster.query(UPDATE, timeout_s=120)
            self.assertEqual(query(snapshot, CONTENTS), contents(0))
            snapshot.close()
            host_b.ctl("operation", "wait", operation, timeout_s=240)
            self.assertEqual(cluster.query(CONTENTS, timeout_s=120), contents(60))

            new.cut_off()
            cluster.query(UPDATE, host_b, timeout_s=120)
            self.assertEqual(cluster.query(CONTENTS, host_b, timeout_s=120), contents(120))
            new.heal()
            await_state(host_b, "a2", "active")
            host_b.ctl("node", "remove", "a2", timeout_s=240)
            self.assertEqual(cluster.query(CONTENTS, timeout_s=120), contents(120))
            self.assertNotIn("a2", nodes(own))
