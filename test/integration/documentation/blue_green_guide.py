"""Follows the guide to blue/green deployments. Only the cluster's ID and its port are changed."""
import contextlib
import re

from lib.clients.guides import Terminal, code_blocks
from lib.cluster import ROOT
from lib.runtime_clusters import listed
from lib.test_case import IntegrationTest

# What the application finds after each section: the version, and whether the new index exists.
EXPECTED = {"Switch over": ("8.4", 1), "Switch back": ("8.0", 0), "Finish": ("8.4", 1)}


class BlueGreenGuide(IntegrationTest):
    def test_the_upgrade_is_made_undone_and_made_again(self):
        def change(config):
            config.update(instances=config["instances"][:2], endpoints=config["endpoints"][:2], engine_version="8.0")
        with self.cluster(change=change) as cluster, contextlib.closing(Terminal(cluster.directory)) as terminal:
            port = cluster.port()
            cluster.query("CREATE DATABASE shop")
            cluster.query("CREATE TABLE shop.orders (id INT PRIMARY KEY, ordered_on DATE) SELECT 1 AS id")
            terminal.type(f"alias sixfoldctl='{cluster.hint('')}'\nexport MYSQL_PWD=secret\n")
            blocks = code_blocks(ROOT / "docs/how-to/blue-green.md")
            blocks.insert(-2, next(block for block in blocks if block[0] == "Switch over"))
            for heading, block in blocks:
                terminal.type(re.sub(r"\bmain\b", cluster.id, block).replace("3306", str(port)))
                found = cluster.query("SELECT LEFT(VERSION(), 3), COUNT(*) FROM information_schema.statistics WHERE index_name = 'by_date'", port=port)
                self.assertEqual(found, (EXPECTED.get(heading, ("8.0", 0)),), heading)
            self.assertEqual(sorted(listed(cluster)), [cluster.id, f"{cluster.id}-old"])
