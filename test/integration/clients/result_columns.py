"""Tests the column metadata of result sets, which drivers use to name values and to find the rows to update."""
import contextlib

from lib.test_case import IntegrationTest, check

ON_UPDATE_NOW = 8192


def result_fields(cursor, sql):
    cursor.execute(sql)
    return cursor._result.fields


def origins(cursor, sql):
    """Returns the table alias, the original table name and the original column name of each result column."""
    return [(field.table_name, field.org_table, field.org_name) for field in result_fields(cursor, sql)]


class ResultColumns(IntegrationTest):
    @check
    def test_columns_report_their_original_table_and_name(self):
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
            for sql in ("CREATE DATABASE shop", "USE shop",
                        "CREATE TABLE item (price INT, made TIMESTAMP DEFAULT NOW(), changed TIMESTAMP NULL ON UPDATE NOW())",
                        "CREATE VIEW merged AS SELECT price AS net, price * 2 AS gross FROM item",
                        "CREATE ALGORITHM = TEMPTABLE VIEW computed AS SELECT price AS net, price * 2 AS gross FROM item"):
                cursor.execute(sql)
            self.assertEqual(origins(cursor, "SELECT price AS p FROM item i"), [("i", "item", "price")])
            self.assertEqual(origins(cursor, "SELECT net AS n, gross FROM merged m"),
                             [("m", "merged", "net"), ("m", "merged", "gross")])
            self.assertEqual(origins(cursor, "SELECT * FROM computed c"), [("c", "item", "net"), ("c", "computed", "gross")])
            self.assertEqual(origins(cursor, "SELECT net, one FROM (SELECT price AS net, price + 1 AS one FROM item) d"),
                             [("d", "item", "net"), ("d", "", "one")])
            self.assertEqual([field.flags & ON_UPDATE_NOW for field in result_fields(cursor, "SELECT made, changed FROM item")],
                             [0, ON_UPDATE_NOW])
