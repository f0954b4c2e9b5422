"""Uses the features of a cluster while its base stores have sorted runs."""
from lib.backups import now_us, one_instance, timestamp
from lib.clients import scattered_table
from lib.clients.scattered_table import CONTENTS
from lib.cluster import Cluster, eventually
from lib.runtime_clusters import address_of, query_at
from lib.test_case import IntegrationTest, slow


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
    def test_an_idle_volume_merges_its_runs(self):
        with Cluster(self.build, change=one_instance) as cluster:
            scattered_table.create(cluster)
            contents = self.write_run(cluster, 1)
            eventually(lambda: not any(scattered_table.run_bytes(cluster)), 120, "the runs to be merged")
            self.assertEqual(cluster.query(CONTENTS), contents)
            cluster.ctl("copy", "verify")
