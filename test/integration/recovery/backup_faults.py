"""Tests the continuous backup with locations that are unreachable, slow, full or damaged.

Commits must continue in every case. The status must name the problem, and the backup must recover by itself.
"""
import json
import os
import shutil
import signal
import socket

from lib.backups import (FREQUENT_UPLOADS, backup_metrics, backup_status, create_filler_table, fill_disk, now_us, one_instance, small_disk,
                         snapshot_names, timestamp, wait_for_backup, wait_until_backed_up, write_filler)
from lib.cluster import eventually
from lib.runtime_clusters import address_of, query_at
from lib.services.minio import Minio
from lib.test_case import IntegrationTest, slow

# With these settings, the storage daemons recycle their log after a few MiB.
SHORT_LOG = {"segment_bytes": 1 << 20, "keep_log_bytes": 1 << 20, "retain_log_bytes": 2 << 20, "checkpoint_interval_ms": 200}


def used_bytes(disk):
    """Returns the allocated space of a file system. A sum of file sizes could count a file twice while it is renamed."""
    return shutil.disk_usage(disk).used


def earliest_log_lsn(cluster):
    """Returns the lowest LSN at which the log of any copy starts."""
    starts = []
    for path in cluster.run.glob("storage-*.control.sock"):
        with socket.socket(socket.AF_UNIX) as control:
            control.connect(str(path))
            control.sendall(b'{"cmd":"status"}\n')
            with control.makefile() as reply:
                starts += [copy["log_start_lsn"] for copy in json.loads(reply.readline())["copies"]]
    return min(starts)


class BackupFaults(IntegrationTest):
    def backup_cluster(self, backup, settings=None, aws=None):
        def change(config):
            one_instance(config)
            config.update(backup=backup, **({"aws": aws} if aws else {}))
        return self.cluster(settings={**FREQUENT_UPLOADS, **(settings or {})}, change=change)

    def prepare(self, cluster):
        create_filler_table(cluster)
        write_filler(cluster, 0.25)
        return wait_until_backed_up(cluster)

    def prepare_with_chunks(self, cluster):
        """Enables the backup after a checkpoint, so that its first export has rows. Then writes more log."""
        create_filler_table(cluster)
        write_filler(cluster, 0.25)
        cluster.ctl("copy", "verify")
        cluster.rewrite(lambda config: config.update(backup={"enabled": True}))
        cluster.ctl("apply")
        wait_until_backed_up(cluster)
        write_filler(cluster, 0.5)
        wait_until_backed_up(cluster)

    def check_outage(self, cluster, error, mebibytes=0.5):
        """Checks that commits succeed, that the error is reported, and that the commits are not claimed to be restorable."""
        committed_after_us = now_us()
        write_filler(cluster, mebibytes, replace=True)
        status = wait_for_backup(cluster, lambda status: error in status["error"], f"the error '{error}'", timeout_s=90)
        self.assertLess(status["latest_restorable_us"], committed_after_us + 1_000_000)
        health = cluster.status()["health"]
        self.assertTrue(health["writable"])
        self.assertIn("the backup is not advancing", "".join(health["warnings"]))
        self.assertEqual(backup_metrics(cluster)["failing"], 1)

    def check_recovery(self, cluster, intervals=1):
        self.assertEqual(len(wait_until_backed_up(cluster, timeout_s=90)["intervals"]), intervals)
        cluster.ctl("backup", "verify")
        self.assertEqual(backup_metrics(cluster)["failing"], 0)

    def restored_rows(self, cluster, *options):
        """Returns the number of rows that a restore yields, and the output of the command."""
        new = cluster.id + "-new"
        output = cluster.ctl("cluster", "restore", new, *options).stdout
        (rows,), = query_at(address_of(cluster, new), "SELECT COUNT(*) FROM filler.t")
        cluster.ctl("cluster", "delete", new, "--skip-final-snapshot")
        return rows, output

    def test_an_unreachable_bucket_delays_the_backup(self):
        with Minio() as minio, self.backup_cluster({"url": minio.url}, aws=minio.aws) as cluster:
            self.prepare(cluster)
            minio.kill()
            self.check_outage(cluster, minio.endpoint)
            minio.start()
            self.check_recovery(cluster)

    @slow
    def test_a_bucket_that_never_answers_delays_the_backup(self):
        with Minio() as minio, self.backup_cluster({"url": minio.url}, aws=minio.aws) as cluster:
            self.prepare(cluster)
            minio.pause()
            for command in (["snapshot", "create", "cancelled"], ["backup", "verify"]):
                operation = cluster.ctl(*command, "--no-wait").stdout.strip()
                self.assertIn(operation, cluster.ctl(*command, check=False).stderr)
                self.assertIn("is cancelled", cluster.ctl("operation", "cancel", operation).stdout)
            self.check_outage(cluster, "too slow")
            self.assertNotIn("verification", backup_status(cluster))
            cluster.stop()
            self.assertIn("sixfold-backup: process", log := (cluster.directory / "sixfoldd-1.log").read_text())
            self.assertNotIn("killing it", log)
            cluster.start()
            minio.resume()
            self.check_recovery(cluster)
            self.assertEqual(snapshot_names(cluster), [])

    @slow
    def test_a_full_bucket_delays_the_backup(self):
        with small_disk("64m") as disk, Minio(parent=disk) as minio, self.backup_cluster({"url": minio.url}, aws=minio.aws) as cluster:
            self.prepare(cluster)
            ballast = fill_disk(disk)
            self.check_outage(cluster, "free space in the bucket")
            ballast.unlink()
            self.check_recovery(cluster)

    def test_a_full_disk_delays_the_backup(self):
        with small_disk("128m") as disk, self.backup_cluster({"url": f"{disk}/backup"}) as cluster:
            self.assertFalse(self.prepare(cluster)["shares_disk"])
            ballast = fill_disk(disk)
            self.check_outage(cluster, str(disk))
            ballast.unlink()
            self.check_recovery(cluster)

    def test_an_outage_longer_than_the_retained_log_leaves_a_gap(self):
        cluster = self.backup_cluster({}, SHORT_LOG)
        mount, unmounted = cluster.directory / "mount", cluster.directory / "unmounted"
        cluster.rewrite(lambda config: config.update(backup={"url": f"{mount}/backup"}))
        mount.mkdir()
        with cluster:
            before = self.prepare(cluster)
            mount.rename(unmounted)
            self.check_outage(cluster, "does not exist")

            # The backup process holds up to one log object in memory, which it may fetch at any retry. It is suspended
            # so that it has nothing beyond the present end of the log.
            backup_pid = cluster.kill("backup", signal.SIGSTOP)
            fetched_lsn = cluster.status()["volume"]["vdl"] + (1 << 20)

            def released():
                write_filler(cluster, 1, replace=True)
                logs = [log.read_text() for log in cluster.logs() if log.name.startswith("storage-")]
                return all(text.count("no longer retains log for the backup") >= 2 for text in logs) and \
                    earliest_log_lsn(cluster) > fetched_lsn
            eventually(released, 120, "all copies to release the log")
            lost_us = now_us()
            os.kill(backup_pid, signal.SIGCONT)
            unmounted.rename(mount)
            self.check_recovery(cluster, intervals=2)
            status = backup_status(cluster)
            first, second = status["intervals"]
            self.assertTrue(first["from_us"] == before["earliest_restorable_us"] and first["to_us"] < lost_us < second["from_us"], status)
            self.assertIn("the backup has a gap", cluster.ctl("status").stdout)
            self.assertEqual(backup_metrics(cluster)["gap"], 1)

    def test_a_damaged_truncated_or_missing_object_is_named(self):
        with self.backup_cluster({"enabled": False}) as cluster:
            self.prepare_with_chunks(cluster)
            cluster.ctl("snapshot", "create", "all")
            cluster.allow_error(r"(verify-backup|copy-snapshot)\) failed")
            root = cluster.directory / "var/backup"
            timeline, = root.glob("volumes/*/*/*")
            paths = {kind: max(timeline.glob(f"{kind}/*"), key=lambda path: path.stat().st_size) for kind in ("chunks", "log", "manifests")}
            # The backup cannot repair a chunk whose rows have changed.
            cluster.query("DELETE FROM filler.t")
            cluster.ctl("copy", "verify")
            for kind, path in paths.items():
                whole, name = path.read_bytes(), str(path.relative_to(root))
                middle = len(whole) // 2
                for fault, content in (("flipped", whole[:middle] + bytes([whole[middle] ^ 1]) + whole[middle + 1:]),
                                       ("truncated", whole[:-1]), ("missing", None)):
                    with self.subTest(kind=kind, fault=fault):
                        path.unlink()
                        if content is not None:
                            path.write_bytes(content)
                        verified = cluster.ctl("backup", "verify", check=False)
                        copied = cluster.ctl("snapshot", "copy", "all", "copy", "--to", str(cluster.directory / f"{kind}-{fault}"), check=False)
                        listed = cluster.ctl("snapshot", "list").stdout
                        path.write_bytes(whole)
                        # A missing log object is identified by the LSN at which it starts.
                        expected = name if (kind, fault) != ("log", "missing") else name[:name.index("/log/") + 25]
                        for done in (verified, copied):
                            self.assertEqual(done.returncode, 1, done.stdout)
                            self.assertIn(expected, done.stderr)
                        self.assertIn(expected, "".join(cluster.status()["health"]["warnings"]))
                        self.assertIn("snapshot all cannot be restored", listed)
                        wait_until_backed_up(cluster)
            self.assertEqual(backup_metrics(cluster)["verification_failed"], 1)
            cluster.ctl("backup", "verify")
            self.assertEqual(backup_metrics(cluster)["verification_failed"], 0)
            self.assertNotIn("cannot be restored", cluster.ctl("snapshot", "list").stdout)

    def test_a_failed_verification_makes_the_backup_take_a_new_export(self):
        with self.backup_cluster({"enabled": False}) as cluster:
            self.prepare_with_chunks(cluster)
            chunk = next((cluster.directory / "var/backup").glob("volumes/*/*/*/chunks/*"))
            whole = chunk.read_bytes()
            chunk.write_bytes(whole[:-1])
            cluster.allow_error(r"verify-backup\) failed")
            self.assertIn(chunk.name, cluster.ctl("backup", "verify", check=False).stderr)
            failed_us = now_us()
            status = wait_for_backup(cluster, lambda status: status["damage"] and status["latest_restorable_us"] > failed_us and
                                     len(list(chunk.parent.parent.glob("manifests/*"))) == 2, "a new export")
            self.assertIn(chunk.name, status["damage"])
            self.assertIn("backup: ok, but the last verification FAILED", cluster.ctl("backup", "show").stdout)
            chunk.write_bytes(whole)  # A verification also reads the objects of the earlier period.
            cluster.ctl("backup", "verify")

    def test_the_scrub_repairs_a_chunk_or_withdraws_its_times(self):
        with self.backup_cluster({"enabled": False}, {"scrub_interval_ms": 1000}) as cluster:
            create_filler_table(cluster)
            write_filler(cluster, 0.25)
            cluster.ctl("copy", "verify")
            cluster.rewrite(lambda config: config.update(backup={"enabled": True}))
            cluster.ctl("apply")
            earliest_us = wait_until_backed_up(cluster)["earliest_restorable_us"]
            chunk, = (cluster.directory / "var/backup").glob("volumes/*/*/*/chunks/*")
            whole = chunk.read_bytes()
            chunk.write_bytes(whole[:-1])
            eventually(lambda: chunk.read_bytes() == whole, 60, "the repair")
            wait_for_backup(cluster, lambda status: not status["damage"] and status["earliest_restorable_us"] == earliest_us and
                            status["scrubbed_us"], "the repaired times")

            changed_us = now_us()  # A new export serves the times from its last commit on.
            write_filler(cluster, 0.25)
            cluster.ctl("copy", "verify")
            wait_until_backed_up(cluster)
            chunk.write_bytes(whole[:-1])
            status = wait_for_backup(cluster, lambda status: status["earliest_restorable_us"] > changed_us, "only the times after a new export")
            self.assertIn(chunk.name, status["damage"])
            self.assertIn("is damaged or missing", cluster.ctl("cluster", "restore", "new", "--time", timestamp(changed_us), check=False).stderr)
            self.assertEqual(self.restored_rows(cluster, "--latest")[0], 2)

    def test_a_restore_falls_back_to_an_older_export(self):
        with self.backup_cluster({}, {"backup_export_interval_s": 1}) as cluster:
            self.prepare(cluster)
            cluster.ctl("copy", "verify")
            root, copy = cluster.directory / "var/backup", cluster.directory / "copy"
            eventually(lambda: len(list(root.glob("volumes/*/*/*/manifests/*"))) > 1, 30, "an export with rows")
            wait_until_backed_up(cluster)
            cluster.ctl("snapshot", "create", "s")
            cluster.stop()
            shutil.copytree(root, copy)
            cluster.start()
            chunk = max(copy.glob("volumes/*/*/*/chunks/*"))
            chunk.write_bytes(chunk.read_bytes()[:-1])
            shutil.copytree(copy, cluster.directory / "failing")
            cluster.ctl("snapshot", "copy", "s", "rescued", "--from", str(cluster.directory / "failing"), "--to", str(cluster.directory / "safe"))
            self.assertEqual(self.restored_rows(cluster, "--snapshot", "rescued", "--from", str(cluster.directory / "safe"))[0], 1)
            # The first restore meets the damage while it loads the rows, and the second knows of it.
            for _ in range(2):
                rows, output = self.restored_rows(cluster, "--latest", "--from", str(copy))
                self.assertEqual(rows, 1)
                self.assertRegex(output, f"warning: .*{chunk.name}.*from the export at LSN")

    def test_an_update_that_exceeds_the_disk_share_destroys_no_earlier_state(self):
        with small_disk("80m") as disk, self.backup_cluster({"url": f"{disk}/backup", "max_disk_percent": 2}) as cluster:
            before_us = self.prepare(cluster)["latest_restorable_us"]
            write_filler(cluster, 8)
            wait_until_backed_up(cluster)
            status = wait_for_backup(cluster, lambda status: status["exceeds_share"], "the warning")
            self.assertEqual((len(status["intervals"]), status["shortened"], status["low_on_space"]), (1, False, False))
            self.assertIn("max_disk_percent", "".join(cluster.status()["health"]["warnings"]))
            self.assertEqual(self.restored_rows(cluster, "--time", timestamp(before_us))[0], 1)

    def test_a_nearly_full_disk_thins_out_the_history_and_keeps_its_old_end(self):
        with small_disk("8m") as disk, self.backup_cluster({"url": f"{disk}/backup"}) as cluster:
            earliest_us = self.prepare(cluster)["earliest_restorable_us"]
            for _ in range(12):
                write_filler(cluster, 1, replace=True)
                status = wait_until_backed_up(cluster, timeout_s=90)
                self.assertLessEqual(used_bytes(disk), 0.95 * (8 << 20))
            self.assertEqual((status["earliest_restorable_us"], status["shortened"], status["lost_old_point"], status["gap_us"]),
                             (earliest_us, True, False, 0), json.dumps(status))
            self.assertIn("nearly full", cluster.ctl("event", "list").stdout)
            self.assertEqual(backup_metrics(cluster)["window_shortened"], 1)
            released = timestamp(status["intervals"][0]["to_us"] + 1)
            self.assertIn("for lack of space", cluster.ctl("cluster", "restore", "new", "--time", released, check=False).stderr)
            cluster.ctl("backup", "verify")

    def test_a_burst_of_writes_neither_fills_the_disk_nor_stops_the_backup(self):
        with small_disk("16m") as disk, self.backup_cluster({"url": f"{disk}/backup"}) as cluster:
            earliest_us = self.prepare(cluster)["earliest_restorable_us"]
            sizes = []
            for _ in range(40):
                write_filler(cluster, 1, replace=True)
                sizes.append(used_bytes(disk))
            written_us = now_us()

            def caught_up(status):
                sizes.append(used_bytes(disk))
                return (status["latest_restorable_us"] or 0) >= written_us
            self.assertEqual(wait_for_backup(cluster, caught_up, "the backup to catch up", timeout_s=120)["earliest_restorable_us"], earliest_us)
            self.assertLessEqual(max(sizes), 0.95 * (16 << 20))

    def test_a_new_timeline_on_a_full_disk_leaves_the_reserve_and_the_old_point(self):
        with small_disk("16m") as disk, self.backup_cluster({"url": f"{disk}/backup"}) as cluster:
            create_filler_table(cluster)
            write_filler(cluster, 4, replace=True)
            earliest_us = wait_until_backed_up(cluster)["earliest_restorable_us"]
            backup_pid = cluster.kill("backup", signal.SIGSTOP)
            head, = disk.glob("backup/heads/*/*/*")
            head.with_name(f"{int(head.name) + 1:020}").write_text("A timeline with a damaged head cannot be continued.")
            # The room that remains is less than the first log object of the next timeline.
            (disk / "ballast").write_bytes(bytes(int(0.95 * (16 << 20)) - used_bytes(disk) - (150 << 10)))
            write_filler(cluster, 0.5, replace=True)
            written_us = now_us()
            os.kill(backup_pid, signal.SIGKILL)
            sizes = []

            def caught_up(status):
                sizes.append(used_bytes(disk))
                return status["latest_restorable_us"] >= written_us
            self.assertEqual(wait_for_backup(cluster, caught_up, "a new timeline", timeout_s=120)["earliest_restorable_us"], earliest_us)
            self.assertLessEqual(max(sizes), 0.95 * (16 << 20))
            self.assertEqual(self.restored_rows(cluster, "--latest")[0], 1)

    def test_a_copy_of_a_snapshot_leaves_the_reserve(self):
        with small_disk("4m") as disk, self.backup_cluster({}) as cluster:
            self.prepare(cluster)
            cluster.ctl("snapshot", "create", "s")
            (disk / "ballast").write_bytes(bytes((4 << 20) - (400 << 10)))
            cluster.allow_error(r"copy-snapshot\) failed")
            self.assertIn("has room for", cluster.ctl("snapshot", "copy", "s", "s", "--to", f"{disk}/copy", check=False).stderr)
            self.assertLessEqual(used_bytes(disk), 0.95 * (4 << 20))

    def test_the_backup_starts_over_only_if_the_data_fits_the_disk(self):
        with small_disk("11m") as disk, self.backup_cluster({"url": f"{disk}/backup"}) as cluster:
            self.prepare(cluster)
            for _ in range(3):
                cluster.query("TRUNCATE filler.t")
                write_filler(cluster, 4)
                wait_until_backed_up(cluster, timeout_s=90)
            cluster.query("INSERT INTO filler.t SELECT NULL, AES_ENCRYPT(bytes, n) FROM filler.t, "
                          "(SELECT 1 n UNION SELECT 2 UNION SELECT 3) copies")
            log = cluster.directory / "var/log/backup.log"
            eventually(lambda: "export of 16 MiB does not fit" in log.read_text(), 60, "the export to be measured")
            status = wait_for_backup(cluster, lambda status: status["state"] == "failing", "the error")
            self.assertEqual(self.restored_rows(cluster, "--time", timestamp(status["latest_restorable_us"]))[0], 16)

    def test_a_damaged_first_manifest_is_replaced_without_waiting_for_a_checkpoint(self):
        with self.backup_cluster({}) as cluster:
            self.prepare(cluster)
            manifest, = cluster.directory.glob("**/manifests/*")
            manifest.write_bytes(bytes(manifest.stat().st_size))
            self.assertIn(manifest.name, cluster.ctl("cluster", "restore", cluster.id + "-x", "--latest", check=False).stderr)
            eventually(lambda: len(list(manifest.parent.iterdir())) > 1, 30, "a new export")
            wait_until_backed_up(cluster)
            self.assertEqual(self.restored_rows(cluster, "--latest")[0], 1)

    def test_a_snapshot_has_the_size_of_its_rows(self):
        with self.backup_cluster({}) as cluster:
            create_filler_table(cluster)
            for _ in range(8):
                cluster.query("INSERT INTO filler.t VALUES (NULL, REPEAT('x', 1 << 20))")
            size = json.loads(cluster.ctl("snapshot", "create", "s", "--json").stdout)["result"]["bytes"]
            self.assertTrue(8 << 20 <= size <= 12 << 20, size)
