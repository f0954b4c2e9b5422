"""Tests EXPLAIN, HELP and error output that varies between runs or differs from MySQL's."""
import json

import pymysql

from lib.test_case import IntegrationTest


class ExplainOutput(IntegrationTest):
    def test_explain_format_json_and_explain_analyze(self):
        with self.cluster() as cluster:
            for sql in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY, v INT)", "INSERT INTO d.t VALUES (1, 1), (2, 1), (3, 2)"):
                cluster.query(sql)
            table = json.loads(cluster.query("EXPLAIN FORMAT=JSON SELECT v FROM d.t WHERE id > 1")[0][0])["query_block"]["table"]
            self.assertEqual((table["table_name"], table["access_type"], table["key"]), ("t", "range", "PRIMARY"))
            self.assertRegex(cluster.query("EXPLAIN ANALYZE SELECT id FROM d.t WHERE v = 1")[0][0], r"actual time=\S+ rows=2 loops=1")

    def test_help_and_an_unsupported_statement(self):
        with self.cluster() as cluster:
            self.assertEqual(cluster.query("HELP 'checksum table'")[0][0], "CHECKSUM TABLE")
            with self.assertRaisesRegex(pymysql.MySQLError, "1235.*GRANT PROXY"):
                cluster.query("GRANT PROXY ON admin TO admin")
