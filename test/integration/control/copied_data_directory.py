"""Tests copied, moved and replaced data directories: sixfoldd adopts only its own processes and does not disturb the
original cluster.
"""
import contextlib
import os
import pathlib
import signal
import subprocess

from lib.cluster import alive, eventually
from lib.runtime_clusters import address_of, query_at
from lib.test_case import IntegrationTest, check


def directories(cluster):
    return [cluster.directory / "var", *sorted(cluster.directory.glob("az-*"))]


def is_stopped(pid):
    tasks = pathlib.Path(f"/proc/{pid}/task").iterdir()
    return all((task / "stat").read_text().rsplit(")", 1)[1].split()[0] in "TZ" for task in tasks)


@contextlib.contextmanager
def frozen(cluster):
    """Stops all processes, so that a copy equals a file system snapshot."""
    pids = [cluster.daemon.pid, *cluster.pids().values()]
    try:
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        eventually(lambda: all(map(is_stopped, pids)), what="stopped processes")
        yield
    finally:
        for pid in reversed(pids):
            os.kill(pid, signal.SIGCONT)


@check
class CopiedDataDirectory(IntegrationTest):
    SETTINGS = {"hang_after_ms": 60_000}

    def cluster_with_same_id(self, original, **options):
        """Returns a cluster, not yet started, that has the ID of `original` but different paths."""
        other = self.cluster(settings=self.SETTINGS, change=lambda c: c.update(id=original.id), **options)
        other.id = original.id
        self.addCleanup(other.clean_up)
        return other

    def test_a_snapshot_of_a_running_cluster_runs_alongside_the_original(self):
        with self.cluster(settings=self.SETTINGS) as original:
            for statement in ("CREATE DATABASE d", "CREATE TABLE d.t (v VARCHAR(20))", "INSERT INTO d.t VALUES ('both')"):
                original.query(statement)
            pids, copy = original.pids(), self.cluster_with_same_id(original)
            with frozen(original):
                subprocess.run(["cp", "-a", *directories(original), copy.directory], check=True)
            original.query("INSERT INTO d.t VALUES ('original')")
            sockets = {path: path.stat().st_ino for path in original.run.glob("*.sock")}
            shared_memory = set(pathlib.Path("/dev/shm").glob(f"sixfold-{original.id}-*"))

            copy.start()
            self.assertEqual(set(copy.pids().values()) & set(pids.values()), set())
            copy.query("INSERT INTO d.t VALUES ('copy')", "relay")
            self.assertEqual(copy.query("SELECT v FROM d.t ORDER BY v"), (("both",), ("copy",)))
            copy.stop()

            self.assertEqual(original.pids(), pids)
            self.assertEqual({path: path.stat().st_ino for path in sockets}, sockets)
            self.assertEqual([path for path in shared_memory if not path.exists()], [])
            original.query("INSERT INTO d.t VALUES ('still')")
            self.assertEqual(original.query("SELECT v FROM d.t ORDER BY v"), (("both",), ("original",), ("still",)))

    def test_a_copy_neither_commands_nor_deletes_a_run_time_cluster_of_the_original(self):
        with self.cluster(settings=self.SETTINGS) as original:
            name, copy = original.id + "-k", self.cluster_with_same_id(original)
            original.ctl("cluster", "create", name)
            query_at(address_of(original, name), "CREATE DATABASE kept")
            original.ctl("cluster", "stop", name)
            with frozen(original):
                subprocess.run(["cp", "-a", *directories(original), copy.directory], check=True)
            original.ctl("cluster", "start", name)
            copy.allow_error("was copied or moved|belongs to the cluster in")
            copy.start()
            self.assertIn("was copied or moved", copy.ctl("--cluster", name, "status", check=False).stderr)

            file = copy.directory / f"var/clusters/{name}/sixfold.yaml"

            def correct(path):
                corrected = copy.directory / "corrected.yaml"
                corrected.write_text(file.read_text().replace(f"{original.directory}/{path}", f"{copy.directory}/{path}"))
                copy.ctl("apply", str(corrected), "--force")

            correct("var")
            eventually(lambda: copy.ctl("cluster", "delete", name, "--skip-final-snapshot", "--no-wait"), what="the start of the deletion")
            eventually(lambda: "belongs to the cluster in" in copy.ctl("cluster", "list").stdout, 60, "the refusal")
            correct("az-")
            eventually(lambda: not file.exists(), 60, "the deletion of the copy's own cluster")
            copy.stop()
            self.assertEqual(len(list(original.directory.glob(f"az-*/*/clusters/{name}/*/copy-*"))), 6)
            self.assertEqual(query_at(address_of(original, name), "SHOW DATABASES LIKE 'kept'"), (("kept",),))

    def test_a_moved_directory_stops_its_former_processes_and_uses_the_new_configuration(self):
        original = self.cluster(settings=self.SETTINGS)
        self.addCleanup(original.clean_up)
        original.start()
        original.query("CREATE DATABASE kept")
        pids, moved = original.pids(), self.cluster_with_same_id(original)
        original.kill_daemon()
        for directory in directories(original):
            directory.rename(moved.directory / directory.name)
        moved.allow_error(f"{original.directory}/az-")  # The former daemons lose their mounts.
        moved.rewrite(lambda c: c.update(tags={"place": "new"}))
        moved.start()
        self.assertEqual([name for name, pid in pids.items() if alive(pid)], [])
        self.assertEqual(moved.status()["tags"], {"place": "new"})
        self.assertEqual(moved.query("SHOW DATABASES LIKE 'kept'"), (("kept",),))
        moved.stop()

    def test_a_directory_that_was_replaced_under_running_processes_is_refused(self):
        cluster = self.cluster(fakes=True)
        self.addCleanup(cluster.clean_up)
        pids = cluster.start().pids()
        cluster.kill_daemon()
        (cluster.directory / "var").rename(cluster.directory / "former")
        subprocess.run(["cp", "-a", cluster.directory / "former", cluster.directory / "var"], check=True)
        self.assertEqual(cluster.start_daemon().wait(60), 1)
        message = cluster.logs()[-1].read_text()
        self.assertIn("was replaced while its processes were running", message)
        for pid in pids.values():
            self.assertIn(str(pid), message)
            self.assertTrue(alive(pid))
