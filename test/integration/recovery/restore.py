"""Tests `sixfoldctl cluster restore` and final snapshots on one host, including crashes and cancellation."""
import datetime
import os
import signal

from lib.backups import create_filler_table, write_filler
from lib.cluster import alive, eventually
from lib.runtime_clusters import PausedRestores, address_of, ctl_json, listed, query_at, remains_of
from lib.test_case import IntegrationTest

ROWS = "SELECT id FROM d.t ORDER BY id"


def one_instance(cluster):
    del cluster["instances"][1:]
    del cluster["endpoints"][1:]


def create_table(cluster):
    for statement in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)", "INSERT INTO d.t VALUES (1)"):
        cluster.query(statement)
    cluster.ctl("snapshot", "create", "first")


class Restore(IntegrationTest):
    def refusal(self, cluster, *arguments):
        done = cluster.ctl(*arguments, check=False)
        self.assertEqual(done.returncode, 1, done.stdout)
        return done.stderr

    def test_snapshot_time_latest_and_final_snapshot(self):
        with self.cluster(change=one_instance) as cluster:
            new = cluster.id + "-new"
            create_table(cluster)
            cluster.query("INSERT INTO d.t VALUES (2)")
            moment = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=2))).isoformat()
            cluster.query("INSERT INTO d.t VALUES (3)")

            self.assertIn("exactly one", self.refusal(cluster, "cluster", "restore", new, "--latest", "--snapshot", "first"))
            self.assertIn("invalid timestamp", self.refusal(cluster, "cluster", "restore", new, "--time", "yesterday"))
            self.assertIn("restorable", self.refusal(cluster, "cluster", "restore", new, "--time", "2001-01-01 00:00:00"))
            self.assertIn("restorable", self.refusal(cluster, "cluster", "restore", new, "--time", "2 days ago"))
            self.assertIn("does not exist", self.refusal(cluster, "cluster", "restore", new, "--snapshot", "unknown"))
            self.assertIn("already exists", self.refusal(cluster, "cluster", "restore", cluster.id, "--latest"))
            self.assertEqual(remains_of(cluster.directory, new), [])

            for point, count in ((("--snapshot", "first"), 1), (("--time", moment), 2)):
                self.assertIn(f"cluster {new} is available", cluster.ctl("cluster", "restore", new, *point).stdout)
                self.assertEqual(query_at(address_of(cluster, new), "SELECT COUNT(*) FROM d.t"), ((count,),))
                cluster.ctl("cluster", "delete", new, "--skip-final-snapshot")

            cluster.ctl("cluster", "restore", new, "--latest")
            self.assertIn("already exists", self.refusal(cluster, "cluster", "delete", new, "--final-snapshot", "first"))
            query_at(address_of(cluster, new), "INSERT INTO d.t VALUES (4)")
            volume = listed(cluster)[new]["volume"]
            cluster.ctl("cluster", "stop", new)
            result = ctl_json(cluster, "cluster", "delete", new, "--final-snapshot", "last")["result"]
            self.assertEqual((result["final_snapshot"]["volume"], result.get("warning")), (volume, None))
            self.assertEqual(remains_of(cluster.directory, new), [])
            self.refusal(cluster, "cluster", "restore", new, "--latest", "--source", volume)

            cluster.ctl("cluster", "restore", new, "--snapshot", "last")
            self.assertEqual(query_at(address_of(cluster, new), ROWS), ((1,), (2,), (3,), (4,)))
            self.assertEqual(cluster.query(ROWS), ((1,), (2,), (3,)))

    def test_a_large_restore_starts_with_four_copies_and_rebuilds_the_others(self):
        with self.cluster(change=one_instance) as cluster:
            new = cluster.id + "-new"
            create_filler_table(cluster)
            write_filler(cluster, 70)
            checksum = cluster.query("CHECKSUM TABLE filler.t")
            cluster.ctl("cluster", "restore", new, "--latest")
            self.assertEqual(query_at(address_of(cluster, new), "CHECKSUM TABLE filler.t"), checksum)
            query_at(address_of(cluster, new), "DELETE FROM filler.t WHERE id = 1")
            eventually(lambda: ctl_json(cluster, "--cluster", new, "status")["health"]["state"] == "ok", 60, "six healthy copies")
            cluster.ctl("--cluster", new, "copy", "verify")
            logs = "".join(log.read_text() for log in (cluster.directory / "var/clusters" / new / "log").glob("storage-*"))
            self.assertIn("rebuil", logs)

    def test_fresh_machine_restores_the_rows_and_passwords_of_the_backup(self):
        def other_password(cluster):
            one_instance(cluster)
            cluster["master_password"] = "other"

        with self.cluster(change=one_instance) as original:
            create_table(original)
            original.stop()
            with self.cluster(change=other_password) as fresh:
                new = fresh.id + "-new"
                fresh.ctl("cluster", "restore", new, "--latest", "--from", f"file://{original.directory}/var/backup")
                self.assertEqual(query_at(address_of(fresh, new), ROWS, password="secret"), ((1,),))
                with self.assertRaisesRegex(Exception, "Access denied"):
                    query_at(address_of(fresh, new), ROWS, password="other")

    def test_restore_survives_crashes_and_can_be_cancelled(self):
        cluster = self.cluster(change=one_instance)
        restores = PausedRestores(cluster)
        with cluster:
            new = cluster.id + "-new"
            create_table(cluster)

            def begin():
                return cluster.ctl("cluster", "restore", new, "--snapshot", "first", "--no-wait").stdout.strip()

            operation, job = begin(), restores.wait_for_job()
            self.assertIn("already exists", self.refusal(cluster, "cluster", "restore", new, "--latest"))
            self.assertIn("is cancelled", cluster.ctl("operation", "cancel", operation).stdout)
            self.assertEqual((alive(job), remains_of(cluster.directory, new)), (False, []))

            cluster.allow_error("ended without a result")
            operation = begin()
            for _ in range(3):
                os.kill(restores.wait_for_job(), signal.SIGKILL)
            self.assertRegex(self.refusal(cluster, "operation", "wait", operation), "was not created: .*killed by signal 9")
            self.assertEqual((remains_of(cluster.directory, new), set(listed(cluster))), ([], {cluster.id}))

            operation = begin()
            os.kill(restores.wait_for_job(), signal.SIGKILL)
            job = restores.wait_for_job()
            restores.resume()
            cluster.kill_daemon()
            eventually(lambda: not alive(job), what="the job to die with sixfoldd")
            cluster.start()
            cluster.ctl("operation", "wait", operation)
            self.assertEqual(query_at(address_of(cluster, new), ROWS), ((1,),))
            self.assertIn("has already succeeded", self.refusal(cluster, "operation", "cancel", operation))
