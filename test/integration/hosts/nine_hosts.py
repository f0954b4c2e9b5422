"""Tests conf/nine-hosts.yaml: six hosts for storage and three for instances, simulated by network namespaces."""
import contextlib
import json
import time

from lib.cluster import eventually
from lib.many_hosts_cluster import ManyHosts
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import three_hosts_skip_reason
from lib.workload import prepare_load_on_hosts

FILLER_ROWS = 3000


@slow
class NineHosts(IntegrationTest):
    def setUp(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)

    def test_no_row_is_lost_while_hosts_join_leave_and_fail(self):
        with ManyHosts(self.build, second_nodes=True, settings={"group_bytes": 1 << 20, "checkpoint_interval_ms": 2000}) as cluster:
            load = prepare_load_on_hosts(cluster)
            self.spread_over_the_nodes(cluster)
            with load:
                load.wait_for_progress(30)
                self.replace_the_writers_host(cluster)
                load.wait_for_progress(30)
                for victim in (cluster.host_of(cluster.hosts["host-a"].writer()), cluster.hosts["host-b2"], cluster.hosts["host-c"]):
                    self.kill_and_restart(cluster, load, victim)
            self.verify(cluster, load)

    def spread_over_the_nodes(self, cluster):
        """Fills several protection groups, and waits until the second node of each AZ stores some."""
        cluster.query("CREATE TABLE load_test.filler (id INT PRIMARY KEY, text VARCHAR(2000))")
        for first in range(0, FILLER_ROWS, 500):
            rows = ",".join(f"({number}, REPEAT(MD5({number}), 50))" for number in range(first, first + 500))
            cluster.query(f"INSERT INTO load_test.filler VALUES {rows}", timeout_s=60)

        def nodes():
            return json.loads(cluster.hosts["compute-1"].ctl("node", "list", "--json").stdout)["nodes"]

        eventually(lambda: [node["ranges"] > 0 for node in nodes()] == [True] * 6, 240, "rows on all six storage nodes")

    def replace_the_writers_host(self, cluster):
        a = cluster.hosts["host-a"]
        self.assertIn("storage node az-a2 would be lost", a.ctl("host", "remove", "host-a2", check=False).stderr)
        new = cluster.join(cluster.new_host("compute-4"), cluster.hosts["host-c2"])
        cluster.hosts["compute-2"].ctl("instance", "create", "db-4", "--host", new.name, "--tier", "0", "--listen", "0.0.0.0:3314")
        cluster.instance_hosts["db-4"] = new.name
        cluster.wait()
        old = cluster.host_of(a.writer())
        a.ctl("host", "remove", old.name)
        old.wait_for_exit()
        cluster.forget_host(old)
        observer = a if old is new else new  # A failover may have made the new host the one that was removed.
        self.assertEqual(len(observer.hosts()), 9)

    def kill_and_restart(self, cluster, load, victim):
        began = time.monotonic()
        victim.kill()
        self.report(f"{victim.name} killed: next commit after {load.wait_for_acknowledgement(began):.1f} s")
        load.wait_for_progress(30)
        victim.start()
        cluster.wait()

    def verify(self, cluster, load):
        with contextlib.closing(cluster.connect(database="load_test", timeout_s=60)) as connection:
            self.assertEqual(load.check(connection)[:10], [], load.summary())
        for endpoint in cluster.hosts["host-a"].status()["endpoints"]:
            port = int(endpoint["address"].rsplit(":", 1)[1])
            rows = cluster.query("SELECT COUNT(*) FROM load_test.filler WHERE text = REPEAT(MD5(id), 50)", port=port, timeout_s=60)
            self.assertEqual(rows[0][0], FILLER_ROWS, endpoint["name"])
        eventually(lambda: [copy["state"] for copy in cluster.hosts["host-a"].status()["copies"]] == ["ok"] * 6, 120, "six healthy copies")
        self.report(load.summary())
