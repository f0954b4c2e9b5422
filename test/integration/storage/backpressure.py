"""Tests that commits continue while the recent layers are full."""
import re

from lib.backups import one_instance
from lib.cluster import eventually
from lib.test_case import IntegrationTest


def full_layers(cluster):
    fills = re.findall(r"^sixfold_recent_layer_fill_ratio\{.*\} (\S+)$", cluster.api_text("GET", "/metrics")[1], re.M)
    return sum(float(fill) > 1 for fill in fills)


class Backpressure(IntegrationTest):
    def test_a_small_commit_does_not_wait_for_the_checkpoint_of_a_large_one(self):
        with self.cluster(settings={"recent_bytes": 4 << 20}, change=one_instance) as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id SERIAL, v MEDIUMBLOB)")
            attempts = 0

            def commits_before_the_checkpoint():
                """A checkpoint begins a second after the large commit, so an attempt can be too late on a busy machine."""
                nonlocal attempts
                attempts += 1
                cluster.query("INSERT INTO d.t (v) VALUES (REPEAT('x', 12000000))", timeout_s=60)
                cluster.query("SELECT COUNT(*) FROM d.t", timeout_s=60)  # This waits until the row has been applied.
                cluster.query("INSERT INTO d.t (v) VALUES ('small')", timeout_s=60)
                return full_layers(cluster) == 3
            eventually(commits_before_the_checkpoint, 40, "a commit while all recent layers are full")
            eventually(lambda: full_layers(cluster) == 0, 30, "the checkpoints to make room")
            self.assertEqual(cluster.query("SELECT COUNT(*) FROM d.t"), ((2 * attempts,),))
