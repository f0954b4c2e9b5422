"""Tests that any two features either work together on three hosts, also after the loss of the writer's host, or are a known conflict."""
import itertools
import re
import unittest

import yaml

from lib import storage_nodes
from lib.cluster import ROOT, eventually
from lib.hosts import features
from lib.test_case import IntegrationTest, check, slow
from lib.three_hosts_cluster import three_hosts_skip_reason

ALL = set(features.FEATURES)
# Each of these replaces a default path, so the other features must also run without them.
VARIANTS = {features.multi_master, features.remote_instances, features.storage_nodes, features.log_only_copies, features.encryption}
STANDALONE = ALL - {features.global_database, features.external_source, features.binary_log, features.blue_green}
REPLICATED = ALL - {features.pause, features.backtrack, features.blue_green}
BLUE_GREEN = ALL - {features.global_database, features.external_source, features.multi_master, features.backtrack}
CONFIGURATIONS = {"standalone_with_variants": STANDALONE, "standalone_with_defaults": STANDALONE - VARIANTS,
                  "replicated_with_variants": REPLICATED, "replicated_with_defaults": REPLICATED - VARIANTS,
                  "blue_green_with_variants": BLUE_GREEN, "blue_green_with_defaults": BLUE_GREEN - VARIANTS,
                  "backtracked_replica": {features.backtrack, features.external_source}, "paused_source": {features.pause, features.binary_log}}
NAMES_IN_CODE = {"kBacktrack": features.backtrack, "kExternalSource": features.external_source, "kGlobalMember": features.global_database,
                 "kPause": features.pause, "kBinaryLog": features.binary_log, "kBlueGreen": features.blue_green,
                 "kMultipleWriters": features.multi_master}


def pairs_of(configuration):
    return set(map(frozenset, itertools.combinations(configuration, 2)))


@check
class Coverage(IntegrationTest):
    def test_each_pair_is_tested_or_a_conflict(self):
        rows = re.findall(r"\{Feature::(\w+),\s*Feature::(\w+),", (ROOT / "core/cluster/config/feature_conflicts.cc").read_text())
        conflicts = {frozenset(NAMES_IN_CODE[name] for name in row) for row in rows if not {"kNoBackup", "kPostgresql"} & set(row)}
        conflicts.add(frozenset({features.blue_green, features.backtrack}))  # A deployment needs the binary log.
        self.assertEqual(pairs_of(ALL).difference(*map(pairs_of, CONFIGURATIONS.values())), conflicts)


@slow
@unittest.skipIf(three_hosts_skip_reason(), three_hosts_skip_reason())
class Configurations(IntegrationTest):
    def run_scenario(self, configuration):
        scenario = features.Scenario(self)
        cluster, parts = scenario.cluster, [feature(scenario) for feature in features.FEATURES if feature in configuration]
        self.addCleanup(lambda: cluster.directory.exists() and cluster.clean_up())
        for part in parts:
            next(part)
        cluster.config_path.write_text(yaml.safe_dump(scenario.file))
        with cluster:
            storage_nodes.fill(cluster)
            for part in reversed(parts):
                next(part)
            self.lose_the_writers_host(scenario)
            for part in parts:
                next(part, None)
                self.assertEqual(scenario.sql(storage_nodes.CONTENTS), scenario.contents(), part.__name__)
                cluster.wait()
                scenario.change()

    def lose_the_writers_host(self, scenario):
        cluster = scenario.cluster
        scenario.ctl("failover", "--to", "db-1")  # On a busy machine, another instance may have been ready first.
        scenario.change()
        lost = cluster.host_of("db-1")
        lost.kill()
        for host in cluster.others(lost):
            eventually(lambda: cluster.query("SELECT @@aurora_server_id", host) != (("db-1",),), features.WAIT_S, "the failover")
            scenario.change(host=host)
        lost.start()
        cluster.wait()


for name, configuration in CONFIGURATIONS.items():
    setattr(Configurations, f"test_{name}", lambda self, configuration=configuration: self.run_scenario(configuration))
