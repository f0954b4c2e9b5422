"""Tests that the current programs take over a cluster that an earlier release wrote (lib/upgrade_fixture.py)."""
import contextlib
import json
import pathlib
import tarfile

from lib.cluster import eventually
from lib.test_case import IntegrationTest
from lib.upgrade_fixture import CHECKSUMS, PREPARED_XID, fixture_cluster, table_checksums

FIXTURES = pathlib.Path(__file__).parent / "fixtures"
CURRENT_FORMAT = 4


class Upgrade(IntegrationTest):
    def test_a_cluster_of_data_format_2_keeps_its_data_and_accepts_writes(self):
        self.take_over(2)

    def test_a_cluster_of_data_format_3_keeps_its_data_and_accepts_writes(self):
        self.take_over(3)

    def test_a_cluster_of_data_format_4_keeps_its_data_and_accepts_writes(self):
        self.take_over(4)

    def take_over(self, data_format):
        cluster = fixture_cluster(self.build)
        with tarfile.open(FIXTURES / f"data_format_{data_format}.tar.xz") as fixture:
            fixture.extractall(cluster.directory)
        expected = json.loads((cluster.directory / CHECKSUMS).read_text())
        with cluster:
            self.assert_every_instance_has(cluster, expected)
            self.assertEqual((cluster.query("SELECT VERSION()")[0][0][:4], cluster.status()["engine_version"]), ("8.0.", "8.0"))
            eventually(lambda: int((cluster.directory / "var/format").read_text().split()[0]) == CURRENT_FORMAT, 60, "the current data format")
            self.assert_no_copy_was_rebuilt(cluster)
            self.write(cluster)
            self.assert_built_in_roles_exist(cluster)
            expected = table_checksums(cluster)
            cluster.ctl("copy", "verify")  # Checkpoints the old log into the upgraded base stores.
            cluster.stop()
            cluster.start()
            self.assert_every_instance_has(cluster, expected)
            self.assert_no_copy_was_rebuilt(cluster)

    def assert_every_instance_has(self, cluster, checksums):
        self.assertEqual(table_checksums(cluster), checksums)
        for instance in ("db-1", "db-2", "db-3"):
            eventually(lambda: table_checksums(cluster, instance) == checksums, 60, f"{instance} to return the same rows")

    def assert_no_copy_was_rebuilt(self, cluster):
        self.assertEqual(sorted(copy["id"] for copy in cluster.status()["copies"]), [1, 2, 3, 4, 5, 6])
        for log in cluster.logs():
            self.assertNotIn("rebuil", log.read_text(errors="replace"), log.name)

    def assert_built_in_roles_exist(self, cluster):
        cluster.query("GRANT AWS_LAMBDA_ACCESS TO clerk")
        with contextlib.closing(cluster.connect(user="clerk", password="clerk-secret")) as clerk, clerk.cursor() as cursor:
            cursor.execute("SET ROLE AWS_LAMBDA_ACCESS")
            cursor.execute("SELECT CURRENT_ROLE()")
            self.assertEqual(cursor.fetchall(), (("`AWS_LAMBDA_ACCESS`@`%`",),))

    def write(self, cluster):
        """Continues the work of the earlier release: its prepared transaction, its sequence and its account."""
        self.assertEqual(len(cluster.query("XA RECOVER")), 1)
        cluster.query(f"XA COMMIT '{PREPARED_XID}'")
        cluster.query("INSERT INTO shop.documents VALUES (4, REPEAT('new ', 40000), NULL)")
        self.assertEqual(cluster.query("SELECT id, LEFT(body, 8) FROM shop.documents ORDER BY id"),
                         ((1, "long lon"), (2, "short"), (3, "prepared"), (4, "new new ")))
        cluster.query("INSERT INTO shop.orders (item) VALUES (5)")
        cluster.query("UPDATE shop.items SET price = 0 WHERE id % 7 = 0", timeout_s=60)
        with contextlib.closing(cluster.connect(user="clerk", password="clerk-secret")) as clerk, clerk.cursor() as cursor:
            cursor.execute("SELECT item FROM shop.orders ORDER BY id")
            self.assertEqual([item for item, in cursor.fetchall()], [1, 2, 3, 4, 5])
