"""Uses the features of a cluster while its base stores have sorted runs."""
import pathlib
import re

from lib.backups import now_us, one_instance, timestamp
from lib.clients import scattered_table
from lib.clients.scattered_table import CONTENTS
from lib.cluster import Cluster, eventually
from lib.runtime_clusters import address_of, query_at
from lib.test_case import IntegrationTest, slow

MARKER = "a value in a sorted run"


def corrupt_marker(copy):
    """Changes a byte of each occurrence of MARKER in the copy's base store."""
    file, = pathlib.Path(copy["path"]).rglob("data.mdb")
    with file.open("r+b") as out:
        for found in re.finditer(MARKER.encode(), file.read_bytes()):
            out.seek(found.start())
            out.write(b"?")


class SortedRuns(IntegrationTest):
    def write_run(self, cluster, number):
        contents = scattered_table.change(cluster, number)
        cluster.ctl("copy", "verify")
        eventually(lambda: all(scattered_table.run_bytes(cluster)), 30, "every copy to have sorted runs")
        self.assertEqual(cluster.query(CONTENTS), contents)
        return contents

    def test_restart_clone_and_backtrack(self):
        with Cluster(self.build, settings={"backtrack_window_s": 3600}, change=one_instance) as cluster:
            scattered_table.create(cluster)
            first = self.write_run(cluster, 1)
            time = timestamp(now_us())
            second = self.write_run(cluster, 2)
            cluster.stop()
            cluster.start()
            clone = f"{cluster.id}-clone"
            cluster.ctl("cluster", "clone", clone)
            cluster.ctl("backtrack", "start", "--to", time, "--yes")
            self.assertEqual(cluster.query(CONTENTS), first)
            self.assertEqual(query_at(address_of(cluster, clone), CONTENTS), second)
            self.assertEqual(cluster.query("CHECK TABLE scattered.t")[-1][3], "OK")

    @slow
    def test_a_corrupt_run_is_repaired_and_the_source_of_the_repair_keeps_merging(self):
        with Cluster(self.build, change=one_instance) as cluster:
            cluster.allow_error("sorted run")
            scattered_table.create(cluster)
            cluster.query(f"UPDATE scattered.t SET pad = '{MARKER}' WHERE id = 65000")
            contents = self.write_run(cluster, 1)
            corrupt_marker(cluster.status()["copies"][0])
            log = cluster.directory / "var/log/storage-az-a.log"
            eventually(lambda: cluster.query(CONTENTS) and "has read corrupt data" in log.read_text(), 20, "a query to start a scrub")
            eventually(lambda: cluster.status()["copies"][0]["corruptions_repaired"], 60, "the repair", interval_s=0.3)
            self.assertEqual(cluster.query(CONTENTS), contents)

            # A read transaction that the repair has left open would stop the merges after six more transactions.
            for number in range(2, 9):
                self.write_run(cluster, number)
            before = scattered_table.run_bytes(cluster)[1]
            eventually(lambda: scattered_table.run_bytes(cluster)[1] < before, 30, "a merge in the source of the repair")

    @slow
    def test_an_idle_volume_merges_its_runs(self):
        with Cluster(self.build, change=one_instance) as cluster:
            scattered_table.create(cluster)
            contents = self.write_run(cluster, 1)
            eventually(lambda: not any(scattered_table.run_bytes(cluster)), 120, "the runs to be merged")
            self.assertEqual(cluster.query(CONTENTS), contents)
            cluster.ctl("copy", "verify")
