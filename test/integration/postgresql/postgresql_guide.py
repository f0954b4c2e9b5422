"""Follows the guide to PostgreSQL, and starts its sample configuration. Only the IDs of the clusters and the ports are changed."""
import contextlib
import re

import yaml

from lib.clients.guides import Terminal, code_blocks
from lib.cluster import ROOT, Cluster
from lib.postgresql.clusters import SETTINGS, PostgresqlTest, query
from lib.runtime_clusters import address_of


class Guide(PostgresqlTest):
    def test_the_commands_of_the_guide(self):
        def change(config):
            config.update(instances=config["instances"][:1], endpoints=config["endpoints"][:2])
        with Cluster(self.build, settings=SETTINGS, change=change) as cluster, contextlib.closing(Terminal(cluster.directory)) as terminal:
            name = f"{cluster.id}-pg"
            terminal.type(f"alias sixfoldctl='{cluster.hint('')}'\n")
            for _, block in code_blocks(ROOT / "docs/how-to/postgresql.md"):
                terminal.type(re.sub(r"\bpg\b", name, block))
            found = [query(address_of(cluster, name + suffix), "SELECT count(*), current_setting('work_mem') FROM orders", dbname="app")[0]
                     for suffix in ("", "-test", "-restored")]
            self.assertEqual(found, [(0, "16MB"), (1000, "4MB"), (1000, "4MB")])

    def test_the_sample_configuration(self):
        def use_sample(config):
            sample = yaml.safe_load(re.sub(r":\d{4}\b", ":0", (ROOT / "conf/postgresql.yaml").read_text()))["clusters"][0]
            config.update(sample, id=config["id"], data_dir=config["data_dir"], settings={})
        with self.cluster(change=use_sample) as cluster:
            self.assertEqual(cluster.query("SELECT current_user", endpoint="pg", password="sixfold", dbname="app"), [("admin",)])
