"""Runs the differential fuzzer through replication, with fixed seeds."""
from differential.replicated.campaign import DATABASE, run_scripts
from differential.replicated.topology import TOPOLOGIES, SilentDifference, start_topology
from lib.replication.replicas import run
from lib.test_case import IntegrationTest, slow


@slow
class RandomScripts(IntegrationTest):
    def test_a_replica_is_equal_or_has_stopped(self):
        for name in TOPOLOGIES:
            with self.subTest(name):
                report = run_scripts(self.build, name, range(1, 9))
                self.report(f"{name}: {report.summary()}")
                self.assertEqual(report.differences, [])
                self.assertGreater(report.counts["statements"], 500, "a replica that always stops shows nothing")

    def test_a_planted_difference_is_found(self):
        topology = self.enterContext(start_topology(self.build, "from-mariadb"))
        topology.follow()
        run(topology.source, f"CREATE DATABASE {DATABASE}", f"CREATE TABLE {DATABASE}.t (a INT)", "SET sql_log_bin = 0", f"INSERT INTO {DATABASE}.t VALUES (1)")
        self.assertIn("replica: []", topology.difference(DATABASE, "%"))
        with self.assertRaisesRegex(SilentDifference, "`t` differs"):
            topology.migrate("verify")
