"""What the server says of plans and of itself, where the text is not the same twice or not MySQL's."""
import json

import pymysql

from lib.test_case import IntegrationTest


class Explanations(IntegrationTest):
    def test_plans_as_json_and_as_they_ran(self):
        with self.cluster() as cluster:
            for sql in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY, v INT)", "INSERT INTO d.t VALUES (1, 1), (2, 1), (3, 2)"):
                cluster.query(sql)
            table = json.loads(cluster.query("EXPLAIN FORMAT=JSON SELECT v FROM d.t WHERE id > 1")[0][0])["query_block"]["table"]
            self.assertEqual((table["table_name"], table["access_type"], table["key"]), ("t", "range", "PRIMARY"))
            self.assertRegex(cluster.query("EXPLAIN ANALYZE SELECT id FROM d.t WHERE v = 1")[0][0], r"actual time=\S+ rows=2 loops=1")

    def test_help_and_what_is_refused(self):
        with self.cluster() as cluster:
            self.assertEqual(cluster.query("HELP 'checksum table'")[0][0], "CHECKSUM TABLE")
            with self.assertRaisesRegex(pymysql.MySQLError, "1235.*GRANT PROXY"):
                cluster.query("GRANT PROXY ON admin TO admin")
