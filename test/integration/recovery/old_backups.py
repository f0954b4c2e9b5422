"""Tests that the backups which earlier releases wrote can be restored (fixtures/make_backup_fixture.py)."""
import json
import pathlib
import tarfile

from lib.backups import one_instance
from lib.runtime_clusters import address_of, query_at
from lib.test_case import IntegrationTest
from lib.upgrade_fixture import QUERIES, checksum

FIXTURES = pathlib.Path(__file__).parent / "fixtures"


class OldBackups(IntegrationTest):
    def test_a_backup_whose_heads_have_no_gaps(self):
        self.restore_all_points("backup_without_gaps.tar.xz")

    def test_a_backup_of_data_format_4(self):
        self.restore_all_points("backup_of_data_format_4.tar.xz")

    def restore_all_points(self, name):
        with self.cluster(change=one_instance) as cluster:
            with tarfile.open(FIXTURES / name) as fixture:
                fixture.extractall(cluster.directory / "old")
            points, new = json.loads((cluster.directory / "old/points.json").read_text()), cluster.id + "-new"
            self.assertEqual(len(points), 3)
            for options, checksums in points:
                output = cluster.ctl("cluster", "restore", new, *options, "--from", str(cluster.directory / "old/backup"), "--parameter", "wait_timeout=222")
                self.assertNotIn("warning", output.stdout)
                address = address_of(cluster, new)
                self.assertEqual({part: checksum(query_at(address, sql)) for part, sql in QUERIES.items()}, checksums, options)
                self.assertEqual(query_at(address, "SELECT @@sixfold_engine_version"), (("8.0",),))
                self.assertEqual(query_at(address, "SELECT @@GLOBAL.wait_timeout, @@GLOBAL.net_read_timeout"), ((222, 11),))
                cluster.ctl("cluster", "delete", new, "--skip-final-snapshot")
