"""Runs the 22 TPC-H queries on a small generated data set.

The results must match those recorded from MariaDB, and no plan may contain a large cross join.
"""
import contextlib
import decimal
import hashlib
import json
import re

from differential import tpch_data
from lib.test_case import IntegrationTest
from differential.tpch_queries import QUERIES

SCALE = 4
EXPECTED_RESULTS = {  # Maps each query number to the row count and the digest of its result.
    1: (4, "02b6845d8cba"), 2: (2, "f6474856f8da"), 3: (10, "c4f9b1663a34"), 4: (5, "595a7b11ecd6"), 5: (4, "242b2f855724"),
    6: (1, "8f48e934468c"), 7: (4, "92ac68109b14"), 8: (2, "fed411005861"), 9: (160, "68b801bbf748"), 10: (20, "2aca4c9a8e1b"),
    11: (190, "edb1a359ac80"), 12: (2, "0d1f177ef237"), 13: (32, "20119ab9147d"), 14: (1, "723ee197e53a"), 15: (1, "22246f78075f"),
    16: (132, "de83749ad7a3"), 17: (1, "4e638caecf2d"), 18: (33, "1a5ca59d8040"), 19: (1, "c84a07d80805"), 20: (56, "935f11da68cc"),
    21: (79, "54f52276bd2d"), 22: (7, "60fe3df7591b"),
}


def format_value(value):
    return f"{float(value):.3f}" if isinstance(value, (int, float, decimal.Decimal)) else str(value)


def digest(rows):
    return hashlib.sha256(json.dumps([[format_value(value) for value in row] for row in rows]).encode()).hexdigest()[:12]


class Tpch(IntegrationTest):
    def test_queries(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE tpch")
            with contextlib.closing(cluster.connect(database="tpch", timeout_s=120)) as connection:
                tpch_data.load(connection, SCALE)
                with connection.cursor() as cursor:
                    for number, sql in QUERIES.items():
                        with self.subTest(query=number):
                            cursor.execute(sql)
                            rows = cursor.fetchall()
                            self.assertEqual((len(rows), digest(rows)), EXPECTED_RESULTS[number])
                            cursor.execute("EXPLAIN FORMAT=TREE " + sql)
                            cross_join_rows = re.findall(r"\(no condition\).* rows=(\d+)", cursor.fetchone()[0])
                            # A cross join is acceptable for a small table such as nation, but not for orders.
                            self.assertLess(max(map(int, cross_join_rows), default=0), 10_000)
