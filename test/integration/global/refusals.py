"""Tests requests that would harm a member of a global cluster, or that conflict across a partition."""
from lib.cluster import eventually
from lib.regions import Regions
from lib.test_case import IntegrationTest, slow


@slow
class Refusals(IntegrationTest):
    def test_conflicting_and_premature_requests_lose_nothing(self):
        with Regions(self.build) as regions:
            primary, other = self.add_two_first_members(regions)
            self.seed_without_a_connection(regions, primary, other)
            self.switch_over_with_a_binary_log(primary, other)

    def add_two_first_members(self, regions):
        """Returns the region that has stayed a member, and the other one."""
        east, west = regions.all
        east.manage("create", "--empty")
        eventually(west.describe, 20, "the record")
        regions.isolate(west)
        for region in regions.all:
            region.sql(f"CREATE DATABASE {region.name}")
            region.manage("add", region.id, "--existing")
            region.ctl("global", "create", "twin", "--empty")
        regions.reconnect()
        eventually(lambda: len(east.members()) == 1 and east.members().keys() == west.members().keys(), 30, "one member to leave")
        for region in regions.all:
            region.query(f"CREATE TABLE {region.name}.kept (id INT PRIMARY KEY)")
            region.await_peers()
        self.assertIn("several global clusters called twin", west.ctl("global", "delete", "twin", check=False).stderr)
        return (east, west) if east.id in east.members() else (west, east)

    def seed_without_a_connection(self, regions, primary, other):
        regions.isolate(other)
        other.manage("add", other.id, "--existing", "--replace-data", "--no-wait")
        eventually(lambda: other.members()[other.id]["state"] == "seeding", 20, "the seeding")
        for command in (("snapshot", "create", "early"), ("cluster", "clone", f"{other.id}-early")):
            self.assertIn("is copying the rows", other.ctl(*command, check=False).stderr)
        regions.reconnect()
        regions.await_primary(primary)

    def switch_over_with_a_binary_log(self, primary, other):
        primary.ctl("parameter", "set", "binlog_format=ROW")
        primary.ctl("instance", "reboot", "--all")
        primary.await_states({primary.id: "writable", other.id: "streaming"})
        self.assertIn("has a binary log", primary.manage("switchover", "--to", other.id, check=False).stderr)
