"""Follows the guide to recovering lost data: types its code blocks into one shell, and checks the data after each of them.

The shell runs in a directory that looks like the source tree to the commands. Only the port numbers are changed, and the
test does what the reader does in the first terminal: it runs the cluster and stops it.
"""
import collections
import contextlib
import os
import re
import socket

import yaml

from lib.backups import wait_until_backed_up
from lib.clients.guides import Terminal, code_blocks
from lib.cluster import ROOT, eventually
from lib.runtime_clusters import listed, query_at
from lib.test_case import IntegrationTest

GUIDE = ROOT / "docs/how-to/recover-from-a-mistake.md"
ORDERS = ((1, 10), (2, 20), (3, 30), (4, 40))
PRINTED_ORDERS = "id\ttotal\n1\t10\n2\t20\n3\t30\n4\t40\n"


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


class RecoveryGuide(IntegrationTest):
    def setUp(self):
        self.ports = collections.defaultdict(free_port)
        self.blocks = code_blocks(GUIDE)

    def like_make_run(self, config):
        """Takes the password, the settings and the directories from the configuration file of `make run`."""
        sample = yaml.safe_load((ROOT / "conf/sixfold.yaml").read_text())["clusters"][0]
        directory = os.path.dirname(config["data_dir"])
        config.update(master_password=sample["master_password"], data_dir=os.path.normpath(f"{directory}/{sample['data_dir']}"),
                      azs=[{**az, "mounts": [os.path.normpath(f"{directory}/{mount}") for mount in az["mounts"]]} for az in sample["azs"]],
                      endpoints=[{"name": "main", "type": "cluster", "listen": f"127.0.0.1:{self.ports['3306']}"}])
        config["settings"].update(sample["settings"])

    def next_block(self, heading):
        found, block = self.blocks.pop(0)
        self.assertEqual(found, heading)
        return re.sub(r"\b3[34]0\d\b", lambda port: str(self.ports[port[0]]), block)

    def type(self, heading):
        return self.terminal.type(self.next_block(heading))

    def query(self, statement, port="3306"):
        return query_at(("127.0.0.1", self.ports[port]), statement, password="sixfold")

    def orders(self, port="3306"):
        return self.query("SELECT id, total FROM store.orders ORDER BY id", port)

    def test_every_procedure_brings_the_data_back(self):
        with self.cluster(change=self.like_make_run) as cluster, contextlib.closing(Terminal(cluster.directory)) as self.terminal:
            for link, target in (("build/release/bin", cluster.programs.resolve()), ("conf/sixfold.yaml", cluster.config_path)):
                (cluster.directory / link).parent.mkdir(parents=True)
                (cluster.directory / link).symlink_to(target)
            wait_until_backed_up(cluster)
            self.type("Set up the examples")
            self.type("Set up the examples")
            self.follow_as_of("Bring back rows with AS OF")
            self.follow_restore_table("Restore one table or database")
            self.follow_backtrack("Rewind the cluster with a backtrack")
            self.follow_clone("Try a repair on a clone")
            self.follow_restore("Restore the backup")
            self.assertEqual(list(listed(cluster)), [cluster.id])
            self.follow_fresh_machine("Restore on a fresh machine", cluster)
            self.assertEqual(self.blocks, [])

    def follow_as_of(self, heading):
        self.type(heading)
        self.assertEqual(self.orders(), ((1, 10), (4, 40)))
        self.assertIn("1\t10\n2\t20\n3\t30\n", self.type(heading))
        self.assertEqual(self.orders(), ORDERS)

    def follow_restore_table(self, heading):
        self.type(heading)
        self.assertEqual(self.query("SHOW TABLES FROM store"), ())
        self.assertIn(PRINTED_ORDERS, self.type(heading))

    def follow_backtrack(self, heading):
        self.type(heading)
        self.assertEqual(self.query("SHOW DATABASES LIKE 'store'"), ())
        printed = self.type(heading)
        self.assertIn("To undo this", printed)
        self.assertIn(PRINTED_ORDERS, printed)
        self.assertEqual(self.query("SELECT id FROM store.orders FORCE INDEX (total) WHERE total = 30"), ((3,),))

    def follow_clone(self, heading):
        self.type(heading)
        self.assertIn(PRINTED_ORDERS, self.type(heading))
        self.assertEqual(self.orders(), tuple((order, 0) for order, _ in ORDERS))
        self.type(heading)
        self.assertEqual(self.orders(), ORDERS)

    def follow_restore(self, heading):
        self.type(heading)
        self.assertIn(PRINTED_ORDERS, self.type(heading))
        self.assertEqual(self.orders(), ())
        self.type(heading)
        self.assertEqual(self.orders(), ORDERS)

    def follow_fresh_machine(self, heading, cluster):
        wait_until_backed_up(cluster)  # A reader takes longer to get here than the backup does.
        cluster.stop()
        *commands, start = self.next_block(heading).splitlines(keepends=True)
        self.assertEqual(start, "make run\n")
        self.terminal.type("".join(commands))
        cluster.start()
        self.assertEqual(self.query("SHOW DATABASES LIKE 'store'"), ())
        self.assertIn(PRINTED_ORDERS, self.type(heading))
        self.assertEqual(self.orders("3408"), ORDERS)
