"""Tests restores and run-time clusters on three hosts, one of which is down for a part of the time."""
import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import threading
import unittest

from lib.backups import now_us, timestamp, wait_for_backup, wait_until_backed_up
from lib.cluster import eventually
from lib.runtime_clusters import address_of, ctl_json, listed, processes_of, query_at, remains_of
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason


@contextlib.contextmanager
def displaced_backup(cluster):
    """Publishes the status of a displaced backup process on a host. Yields that host, and the ID of the real process on another."""
    (in_use,) = eventually(lambda: list(cluster.directory.glob("**/run/backup.json")), 60, "the status of the backup")
    host = next(host for host in cluster.hosts.values() if not in_use.is_relative_to(host.directory))
    path = host.directory / pathlib.Path(*in_use.relative_to(cluster.directory).parts[1:])
    (backup,) = (pid for each in cluster.others(host) for pid in each.processes()
                 if pathlib.Path(f"/proc/{pid}/comm").read_text().strip() == "sixfold-backup")
    status = {**json.loads(in_use.read_text()), "displaced": True, "error": "another process is writing the backup"}
    ended = threading.Event()

    def publish():
        path.with_suffix(".new").write_text(json.dumps({**status, "updated_us": now_us()}))
        path.with_suffix(".new").replace(path)

    def keep_current():
        while not ended.wait(0.5):
            publish()

    publish()
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        publisher = pool.submit(keep_current)
        try:
            yield host, backup
        finally:
            ended.set()
        publisher.result()


class RestoreOnThreeHosts(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        if reason := three_hosts_skip_reason():
            raise unittest.SkipTest(reason)

    def three_hosts(self):
        """Returns a cluster whose backup location is a directory that all hosts share."""
        cluster = ThreeHosts(self.build)
        cluster.rewrite(lambda config: config.update(backup={"url": str(cluster.directory / "backup")}))
        return cluster

    def query(self, cluster, host, cluster_id, *statements):
        return query_at((host.address, address_of(host, cluster_id)[1]), *statements, password=cluster.password)

    def test_any_host_creates_restores_and_deletes(self):
        with self.three_hosts() as cluster:
            a, b, c = cluster.hosts.values()
            empty, restored = cluster.id + "-e", cluster.id + "-r"
            a.ctl("cluster", "create", empty, timeout_s=180)
            self.query(cluster, b, empty, "CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)", "INSERT INTO d.t VALUES (1)")
            self.assertIn("already exists", c.ctl("cluster", "create", empty, check=False).stderr)

            b.ctl("cluster", "delete", empty, "--final-snapshot", "last", timeout_s=180)
            self.assertEqual(remains_of(cluster.directory, empty), [])
            c.ctl("cluster", "restore", restored, "--snapshot", "last", timeout_s=180)
            for host in (a, b, c):
                self.assertEqual(self.query(cluster, host, restored, "SELECT id FROM d.t"), ((1,),))
            a.ctl("cluster", "modify", restored, "--side-effects")
            self.assertEqual([listed(host)[restored]["config"]["side_effects"] for host in (a, b, c)], [True] * 3)
            a.ctl("cluster", "stop", restored)
            self.assertEqual((listed(b)[restored]["state"], processes_of(restored)), ("stopped", set()))

    @slow
    def test_a_deletion_warns_of_a_disk_that_is_not_mounted_on_another_host(self):
        with self.three_hosts() as cluster:
            a, b, _ = cluster.hosts.values()
            new = cluster.id + "-new"
            a.ctl("cluster", "create", new, timeout_s=180)
            mount = next(b.directory.glob(f"**/clusters/{new}/sixfold-{new}")).parents[2]
            cluster.allow_error(re.escape(str(mount)))
            unmounted = mount.rename(mount.with_name("unmounted"))
            mount.mkdir()
            result = ctl_json(a, "cluster", "delete", new, "--skip-final-snapshot")["result"]
            unmounted.replace(mount)
            self.assertEqual(result["warning"], f"{b.name}: data may remain on disks that are not mounted; after mounting them, "
                                                f"remove {mount}/clusters/{new}")
            self.assertEqual(remains_of(cluster.directory, new), [f"{mount}/clusters/{new}"])

    @slow
    def test_a_snapshot_succeeds_on_a_host_from_which_the_backup_has_moved(self):
        with self.three_hosts() as cluster, displaced_backup(cluster) as (host, backup):
            os.kill(backup, signal.SIGSTOP)  # The snapshot must wait for the next commit to be uploaded.
            cluster.query("CREATE DATABASE d")
            with concurrent.futures.ThreadPoolExecutor(1) as pool:
                snapshot = pool.submit(host.ctl, "snapshot", "create", "moved")
                concurrent.futures.wait([snapshot], timeout=3)  # The job must not give up in this time.
                os.kill(backup, signal.SIGCONT)
                snapshot.result()
            self.assertIn("moved", host.ctl("snapshot", "list").stdout)

    @slow
    def test_a_restore_trusts_another_backup_process_only_if_it_stores_the_commits_of_the_cluster(self):
        with self.three_hosts() as cluster, displaced_backup(cluster) as (host, backup):
            cluster.allow_error(r"restore\S*\) failed")
            restored = cluster.id + "-r"
            for statement in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)", "INSERT INTO d.t VALUES (1)"):
                cluster.query(statement)
            restore = ("cluster", "restore", restored, "--time", timestamp(now_us()))
            wait_until_backed_up(host)
            os.kill(backup, signal.SIGSTOP)  # Like the process of a duplicate, it does not store the next commit.
            cluster.query("INSERT INTO d.t VALUES (2)")
            refusal = host.ctl(*restore, check=False, timeout_s=180)
            os.kill(backup, signal.SIGCONT)
            self.assertIn("the backup may hold the data of another cluster", refusal.stderr)
            host.ctl(*restore, timeout_s=180)
            self.assertEqual(self.query(cluster, host, restored, "SELECT id FROM d.t"), ((1,),))

    @slow
    def test_copied_hosts_write_the_backup_only_after_their_claims(self):
        with self.three_hosts() as cluster:
            hosts = cluster.others()
            cluster.allow_error(r"create-snapshot\) failed")
            earliest_us = wait_until_backed_up(hosts[0])["earliest_restorable_us"]
            for host in hosts:
                host.kill()
            for host in hosts:
                original = (host.directory / "var").rename(host.directory / "original")
                shutil.copytree(original, host.directory / "var", symlinks=True, ignore=shutil.ignore_patterns("*.sock"))
                host.start()
            cluster.wait()
            leader = cluster.hosts[wait_for_backup(hosts[0], lambda status: status["foreign"], "the refusal")["host"]]
            for host in (leader, *cluster.others(leader)):
                self.assertIn("copied or moved", host.ctl("snapshot", "create", "refused", check=False).stderr)
                host.ctl("backup", "claim")
                wait_until_backed_up(host)
            leader.kill()
            self.assertEqual(wait_until_backed_up(cluster.others(leader)[0])["earliest_restorable_us"], earliest_us)
            leader.start()
            cluster.wait()

    @slow
    def test_host_that_was_down_catches_up(self):
        with self.three_hosts() as cluster:
            a, b, c = cluster.hosts.values()
            new = cluster.id + "-new"
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY)")
            a.ctl("snapshot", "create", "first")
            c.kill()
            eventually(lambda: a.ctl("cluster", "list", check=False).returncode == 0, 60, "etcd")
            result = ctl_json(a, "cluster", "restore", new, "--snapshot", "first")["result"]
            self.assertEqual(result["cluster"]["pending_hosts"], [c.name])
            self.query(cluster, b, new, "INSERT INTO d.t VALUES (1)")

            c.start()
            eventually(lambda: c.ctl("--cluster", new, "wait", "--healthy", timeout_s=70), 180, "the rebuilt copies")
            self.assertEqual(self.query(cluster, c, new, "SELECT id FROM d.t"), ((1,),))

            c.kill()
            eventually(lambda: b.ctl("cluster", "list", check=False).returncode == 0, 60, "etcd")
            self.assertEqual(ctl_json(b, "cluster", "delete", new, "--skip-final-snapshot")["result"]["pending_hosts"], [c.name])
            self.assertEqual(listed(a)[new]["state"], "deleting")
            c.start()
            eventually(lambda: new not in listed(a), 90, "the removal of the record")
            self.assertEqual(remains_of(cluster.directory, new), [])
            cluster.wait()
