"""Tests the replies to a query that contains several statements."""
import contextlib
import tempfile

from pymysql.constants import CLIENT

from lib.test_case import IntegrationTest, check


class MultiStatements(IntegrationTest):
    @check
    def test_load_data_local_announces_the_next_result(self):
        with self.cluster() as cluster, tempfile.NamedTemporaryFile("w") as file:
            file.write("1\n2\n")
            file.flush()
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (a INT)")
            connection = cluster.connect(local_infile=True, client_flag=CLIENT.MULTI_STATEMENTS)
            with contextlib.closing(connection), connection.cursor() as cursor:
                self.assertEqual(cursor.execute(f"LOAD DATA LOCAL INFILE '{file.name}' INTO TABLE d.t; SELECT 1"), 2)
                self.assertTrue(cursor.nextset(), "The reply to LOAD DATA lacks SERVER_MORE_RESULTS_EXISTS.")
                self.assertEqual(cursor.fetchall(), ((1,),))
                self.assertFalse(cursor.nextset())
