"""Tests that the storage daemons of an idle cluster sleep, and that they still notice work and faults."""
import pathlib
import re
import time

from lib.cluster import eventually
from lib.test_case import IntegrationTest

BUSY_WAKE_UPS_PER_S = 40  # A busy daemon has at least 20 ticks and 20 heartbeats.


def wake_ups_in_a_second(pid):
    def count():
        return int(re.search(r"\nvoluntary_ctxt_switches:\s+(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[1])
    before = count()
    time.sleep(1)
    return count() - before


class IdleCluster(IntegrationTest):
    def test_each_az_can_stall_while_the_daemons_sleep(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id SERIAL)")
            for number, az in enumerate(("az-a", "az-b", "az-c"), 1):
                pid = cluster.pids()[az]
                eventually(lambda: wake_ups_in_a_second(pid) < 0.7 * BUSY_WAKE_UPS_PER_S, 30, f"{az} to sleep")
                with cluster.stalled(az), cluster.connect() as connection:
                    for _ in range(20):  # The writer defers one AZ while commits follow each other closely.
                        connection.cursor().execute("INSERT INTO d.t VALUES ()")
                    eventually(lambda: cluster.query("SELECT COUNT(*) FROM d.t", "db-3") == ((20 * number,),), 20, "the rows at a reader")
