"""Tests imports, exports and calls in sessions that may use only 32 MiB of memory."""
import gzip

from lib.backups import one_instance
from lib.cluster import Cluster, eventually
from lib.services.s3_statements import S3StatementTest
from lib.services.scripted_service import ScriptedService
from lib.test_case import slow

MIB = 1 << 20


class MemoryLimits(S3StatementTest):
    @classmethod
    def setUpClass(cls):
        def change(config):
            one_instance(config)
            cls.service.configure(config)
        cls.service = cls.enterClassContext(ScriptedService(None))
        cls.shared = cls.enterClassContext(Cluster(cls.build, settings={"memory_bytes": 128 * MIB}, change=change))
        cls.shared.query("CREATE DATABASE shop")

    def serve(self, body):
        self.service.handler = lambda request: (200, body)

    def test_load_does_not_keep_surplus_fields(self):
        self.serve(gzip.compress(b"1\ta" + b"\t" * (2 * MIB) + b"\n2\tb\n"))
        self.assert_load_fails("'s3://data/key.gz'", "Row 1 was truncated", 1262)
        self.sql("LOAD DATA FROM S3 's3://data/key.gz' IGNORE INTO TABLE t")
        self.assertEqual(self.rows(), [(1, "a"), (2, "b")])

    def test_load_does_not_keep_the_elements_between_records(self):
        elements = b"<v>%s</v><note>%s</note>" % (b"x" * 100, b"y" * 100)
        self.serve(gzip.compress(b"<all>" + elements * 100_000 + b'<v>last</v><row id="1" v="own"/><row id="2"/></all>'))
        self.sql("LOAD XML FROM S3 's3://data/key.gz' INTO TABLE t")
        self.assertEqual(self.rows(), [(1, "own"), (2, "last")])

    @slow
    def test_export_of_long_rows(self):
        self.serve("<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>")
        for key in range(170):
            self.sql(f"INSERT INTO t VALUES ({key}, REPEAT('x', 280000))")
        self.sql("SELECT v FROM t INTO OUTFILE S3 's3://data/key.gz'")
        self.assertEqual(len(gzip.decompress(self.service.requests[-1].body)), 170 * 280001)

    def test_response_that_exceeds_the_memory_closes_its_connection(self):
        self.serve(b"1" * (6 * MIB))
        for number in range(27):
            self.sql(f"SET @filler{number} = REPEAT('x', 1000000)")
        self.assert_fails("DO lambda_sync('f', '1')", "Out of memory", 1041)
        eventually(lambda: not self.service.server.connections, what="the connection to be closed")
