"""Tests how sixfoldd runs the backup process and reports its status. The processes are fakes."""
import json
import os
import signal

from lib.backups import backup_metrics, backup_status, now_us, wait_for_backup, wait_until_backed_up
from lib.cluster import alive, eventually
from lib.test_case import IntegrationTest, check


@check
class BackupSupervision(IntegrationTest):
    def wait_for_new_process(self, cluster, old):
        pid = wait_for_backup(cluster, lambda status: status["pid"] not in (0, old), "a new backup process")["pid"]
        self.assertFalse(alive(old))
        return pid

    def test_the_process_is_restarted_adopted_and_stopped_in_order(self):
        with self.cluster(fakes=True) as cluster:
            wait_until_backed_up(cluster)
            pid = self.wait_for_new_process(cluster, cluster.kill("backup"))
            self.assertEqual(wait_until_backed_up(cluster)["restarts"], 1)
            cluster.kill_daemon()
            cluster.start()
            self.assertEqual(wait_until_backed_up(cluster)["pid"], pid)
            os.kill(pid, signal.SIGSTOP)  # A suspended process does not delay the shutdown.
            cluster.stop()
            lines = (cluster.directory / "sixfoldd-2.log").read_text().split("\n")
            stopped = [line.split("] ")[1].split(":")[0] for line in lines if " stopped (" in line]
            self.assertEqual([name.split("-")[0] for name in stopped], ["proxy", "db", "db", "db", "sixfold", "storage", "storage", "storage"])

    def test_applied_settings_replace_or_stop_the_process(self):
        with self.cluster(fakes=True) as cluster:
            def apply(**sections):
                cluster.rewrite(lambda config: config.update(sections))
                return cluster.ctl("apply", "--force").stdout

            pid = wait_until_backed_up(cluster)["pid"]
            self.assertIn("backup location s3://bucket/a, retention_days 7", apply(backup={"url": "s3://bucket/a", "retention_days": 7}))
            pid = self.wait_for_new_process(cluster, pid)
            status = wait_until_backed_up(cluster)
            self.assertEqual((status["url"], status["retention_days"], status["restarts"]), ("s3://bucket/a", 7, 0))

            shown = apply(aws={"access_key": "AKIA", "secret_key": "hush-hush"})
            pid = self.wait_for_new_process(cluster, pid)
            shown += "".join(cluster.api_text("GET", path)[1] for path in ("/v1/status", "/v1/events", "/metrics"))
            self.assertIn("AWS settings changed", shown)
            self.assertNotIn("hush-hush", shown)

            apply(backup={"enabled": False})
            eventually(lambda: not alive(pid), 20, "the backup process to exit")
            self.assertEqual(backup_status(cluster)["state"], "disabled")
            self.assertEqual(backup_metrics(cluster), {"enabled": 0})
            self.assertIn("This cluster has no backup", cluster.ctl("status").stdout)
            for command in (["snapshot", "create", "a"], ["snapshot", "list"], ["backup", "verify"]):
                self.assertIn("has no backup, because backup.enabled is false", cluster.ctl(*command, check=False).stderr)

    def test_a_broken_backup_leaves_the_cluster_healthy(self):
        cluster = self.cluster(fakes=True)
        program = cluster.programs / "sixfold-backup"
        working = program.read_text()
        program.unlink()
        with cluster:
            wait_for_backup(cluster, lambda status: "No such file" in status["error"], "an error about the missing program")
            replacement = program.with_suffix(".new")
            for text, expected in (("#!/bin/sh\nexit 2\n", "exit status 2"), (working, "")):
                replacement.write_text(text)
                replacement.chmod(0o700)
                replacement.rename(program)
                wait_for_backup(cluster, lambda status: expected in status["error"] if expected else status["state"] == "ok", "the new program")
                cluster.ctl("wait", "--healthy")

    def test_problems_reach_the_status_the_events_and_the_metrics(self):
        with self.cluster(fakes=True) as cluster:
            wait_until_backed_up(cluster)
            self.assertEqual(cluster.status()["health"]["warnings"], [])
            hour_ago_us = now_us() - 3600_000_000
            intervals = [{"from_us": 1_000_000, "to_us": 2_000_000}, {"from_us": 3_000_000, "to_us": hour_ago_us}]
            override = {"intervals": intervals, "gap_us": 3_000_000, "shortened": True, "shares_disk": True, "exceeds_share": True,
                        "low_on_space": True, "lost_old_point": True, "damage": "a chunk is missing"}
            (cluster.run / "backup.override").write_text(json.dumps(override))
            wait_for_backup(cluster, lambda status: status["state"] == "lagging", "the lag")
            self.assertRegex(cluster.ctl("status").stdout, r"warning: the backup is 36\d\d s behind")
            (cluster.run / "backup.override").write_text(json.dumps({**override, "error": "the bucket is full"}))
            wait_for_backup(cluster, lambda status: status["state"] == "failing", "the error")
            cluster.allow_error("runs no jobs")
            self.assertEqual(cluster.ctl("backup", "verify", check=False).returncode, 1)

            cluster.kill_daemon()  # The result of the verification is durable.
            cluster.start()
            wait_for_backup(cluster, lambda status: status["state"] == "failing", "the error")
            self.assertTrue(cluster.status()["health"]["ok"])
            problems = ("not advancing: the bucket is full", "has a gap", "max_disk_percent", "runs no jobs", "nearly full",
                        "given up some times", "lost its oldest restorable time", "a chunk is missing")
            for command in (["status"], ["backup", "show"]):
                text = cluster.ctl(*command).stdout
                for expected in (*problems, "shares a disk with the data", "restorable from 1970-01-01T00:00:01Z", "verification: FAILED"):
                    self.assertIn(expected, text)
            eventually(lambda: all(problem in cluster.ctl("event", "list").stdout for problem in problems), 10, "the events")
            metrics = backup_metrics(cluster)
            for name in ("failing", "gap", "window_shortened", "shares_disk", "verification_failed", "earliest_restorable_timestamp_seconds",
                         "exceeds_share", "low_on_space", "lost_old_point", "damaged"):
                self.assertEqual(metrics[name], 1, name)
            self.assertAlmostEqual(metrics["latest_restorable_timestamp_seconds"], hour_ago_us / 1e6, places=3)
            self.assertGreaterEqual(metrics["lag_seconds"], 3600)

    def test_invalid_requests_start_no_operation(self):
        with self.cluster(fakes=True) as cluster:
            for method, path, body in (("POST", "/v1/snapshots", {}), ("POST", "/v1/snapshots", {"name": 1}),
                                       ("POST", "/v1/snapshots", {"name": "../a"}), ("DELETE", "/v1/snapshots/1a", None),
                                       ("POST", "/v1/snapshots/a/copy", {"new_name": "b", "to": "relative/path"}),
                                       ("POST", "/v1/snapshots/a/copy", {"new_name": "b", "to": "s3://key:hush@bucket"}),
                                       ("GET", "/v1/backup/contents?from=ftp://host", None)):
                status, response = cluster.api(method, path, body)
                self.assertEqual(status, 400, (path, body))
                self.assertNotIn("hush", response["error"])
            self.assertEqual(cluster.api("GET", "/v1/operations")[1]["operations"], [])
