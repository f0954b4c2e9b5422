"""Tests a global cluster in which one region runs on three hosts."""
import functools

from lib.cluster import eventually
from lib.regions import GLOBAL_ID, NoteWriters, Region, pair_with_hosts
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason


@slow
class ThreeHostsRegion(IntegrationTest):
    def prepare(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        east = ThreeHosts(self.build, settings={"hang_after_ms": 10_000})
        west = Region(self.build, "west")
        east.rewrite(lambda config: config.update(master_password="secret", region=pair_with_hosts(west, east)))
        east.password = "secret"
        return self.enterContext(east), self.enterContext(west)

    def lose_the_leader(self, east, writers):
        """Kills the host that runs the replicator, waits for further commits, and starts the host again."""
        leader = east.hosts[eventually(east.hosts["host-a"].leader, 30, "a leader")]
        leader.kill()
        writers.await_write(0)
        wanted = writers.notes()
        query = functools.partial(east.query, "SELECT id FROM app.notes", east.others(leader)[0], 3307)
        eventually(lambda: wanted <= {row[0] for row in query()} and wanted <= self.west.notes(), 60, "the rows in both regions")
        leader.start()
        east.wait()

    def test_it_survives_the_loss_of_a_host_in_either_role(self):
        east, self.west = self.prepare()
        west = self.west
        east.query("CREATE DATABASE app")
        east.query("CREATE TABLE app.notes (id BIGINT PRIMARY KEY)")
        east.hosts["host-b"].ctl("global", "create", GLOBAL_ID)
        eventually(west.describe, 20, "the record")
        west.await_peers()
        west.manage("add", west.id, "--existing", "--replace-data")
        with NoteWriters(west.connect_globally, pause_s=0.05) as writers:
            self.lose_the_leader(east, writers)
            west.await_states({east.id: "writable", west.id: "streaming"})
            west.manage("switchover", "--to", west.id)
            self.lose_the_leader(east, writers)
            west.await_states({east.id: "streaming", west.id: "writable"})
            east.hosts["host-c"].ctl("global", "switchover", GLOBAL_ID, "--to", east.id)
            writers.await_write(0)
        self.assertLessEqual(writers.notes(), {row[0] for row in east.query("SELECT id FROM app.notes")})
        west.manage("switchover", "--to", west.id)
        west.manage("remove", east.id)
        eventually(lambda: east.query("INSERT INTO app.notes VALUES (1)") == (), 30, "the detached cluster to be writable")
        eventually(lambda: not list(east.directory.glob("host-*/var/replicator.json")), 30, "every host to leave")
        for host in east.hosts.values():
            eventually(lambda: host.status()["health"]["writable"], 30, f"{host.name} to report the cluster as writable")
