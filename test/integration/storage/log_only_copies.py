"""Tests `full_copies: 3`, with which the second copy of each AZ stores only the log (docs/reference/large-volumes.md)."""
import contextlib
import pathlib

from lib.backups import create_filler_table, one_instance, wait_until_backed_up, write_filler
from lib.cluster import eventually
from lib.copies import all_copies_equal, replace_with_empty_disk, storage_request
from lib.runtime_clusters import address_of, ctl_json, query_at
from lib.test_case import IntegrationTest, slow
from lib.workload import prepare_load

SETTINGS = {"segment_bytes": 1 << 20, "keep_log_bytes": 1 << 20, "retain_log_bytes": 0, "checkpoint_interval_ms": 300}
ROLES = ["full", "log-only"] * 3
EXPECTED_ERRORS = "was taken offline|is empty|No such file|promotion failed"


def with_log_only_copies(config):
    one_instance(config)
    config["full_copies"] = 3


def roles(status):
    return [copy["role"] for copy in status["copies"]]


def log_bytes(cluster, number):
    """Returns the amount of log that the copy with this number (0 or 1) in az-a keeps."""
    copy = storage_request(cluster, "az-a", {"cmd": "status"})["copies"][number]
    return copy["durable_lsn"] - copy["log_start_lsn"]


class LogOnlyCopies(IntegrationTest):
    def test_the_log_is_kept_for_an_absent_full_copy_and_then_recycled(self):
        with self.cluster(settings=SETTINGS, change=with_log_only_copies) as cluster:
            status = cluster.status()
            self.assertEqual(roles(status), ROLES)
            paths = [copy["path"] for copy in status["copies"]]
            self.assertEqual([pathlib.Path(path, "base").exists() for path in paths], [True, False] * 3)
            create_filler_table(cluster)
            cluster.ctl("copy", "detach", "5")
            self.assertIn("only one full copy would remain", cluster.ctl("copy", "detach", "3", check=False).stderr)
            write_filler(cluster, 16)
            eventually(lambda: log_bytes(cluster, 0) < 8 << 20, 60, "a full copy to recycle its log")
            self.assertGreater(log_bytes(cluster, 1), 15 << 20)
            cluster.ctl("copy", "attach", "5")
            eventually(lambda: all_copies_equal(cluster), 90, "equal copies")
            eventually(lambda: log_bytes(cluster, 1) < 8 << 20, 60, "the log-only copy to recycle its log")
            self.assertFalse(any("base store rebuilt" in log.read_text() for log in cluster.logs()))

    @slow
    def test_one_full_copy_and_two_logs_restore_all_six(self):
        with self.cluster(settings={**SETTINGS, "quorum_loss_timeout_ms": 3000}, change=with_log_only_copies) as cluster:
            cluster.allow_error(EXPECTED_ERRORS)
            paths = {copy["id"]: copy["path"] for copy in cluster.status()["copies"]}
            create_filler_table(cluster)
            cluster.ctl("copy", "detach", "5")
            load = prepare_load(cluster)
            with load:
                write_filler(cluster, 8)
                load.wait_for_progress(30)
            cluster.stop()
            for copy in (1, 2, 3):  # The remaining full copy has missed all those commits.
                replace_with_empty_disk(paths[copy])
            cluster.start_daemon()
            eventually(lambda: "declare-lost 1 2 3" in cluster.ctl("copy", "declare-lost", check=False).stderr, 60, "the missing copies")
            cluster.ctl("copy", "declare-lost", "1", "2", "3", "--confirm", "--timeout", "240", timeout_s=300)
            cluster.wait()
            with contextlib.closing(cluster.connect(database="load_test", timeout_s=60)) as connection:
                self.assertEqual(load.check(connection)[:10], [], load.summary())
            eventually(lambda: all_copies_equal(cluster), 90, "equal copies")
            self.assertEqual(roles(cluster.status()), ROLES)

    @slow
    def test_clones_and_restores_have_log_only_copies(self):
        with self.cluster(settings=SETTINGS, change=with_log_only_copies) as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t SELECT 7 AS id")
            wait_until_backed_up(cluster)
            for command, arguments in (("clone", ()), ("restore", ("--latest",))):
                name = f"{cluster.id}-{command}"
                cluster.ctl("cluster", command, name, *arguments, timeout_s=180)
                self.assertEqual(query_at(address_of(cluster, name), "INSERT INTO d.t VALUES (8)", "SELECT SUM(id) FROM d.t"), ((15,),))
                self.assertEqual(roles(ctl_json(cluster, "--cluster", name, "status")), ROLES)
                cluster.ctl("--cluster", name, "copy", "verify")

    @slow
    def test_replacing_a_copy_changes_its_role(self):
        with self.cluster(settings=SETTINGS, change=one_instance) as cluster:
            cluster.allow_error(EXPECTED_ERRORS)
            create_filler_table(cluster)
            write_filler(cluster, 8)
            cluster.rewrite(lambda config: config.update(full_copies=3))
            self.assertIn("full_copies cannot be changed while", cluster.ctl("apply", check=False).stderr)
            cluster.stop()
            cluster.start()
            self.assertIn("is a full copy, although full_copies is 3", cluster.ctl("status").stdout)
            for copy in cluster.status()["copies"][1::2]:
                cluster.ctl("copy", "detach", str(copy["id"]))
                replace_with_empty_disk(copy["path"])
                cluster.ctl("copy", "replace", copy["az"], str(pathlib.Path(copy["path"]).parents[1]))
                eventually(lambda: all_copies_equal(cluster), 90, "equal copies")
            self.assertEqual(roles(cluster.status()), ROLES)
