"""Tests that a snapshot expires after snapshot_age_max_s, and that the log names the connection that held it."""
import pymysql

from lib.cluster import eventually
from lib.test_case import IntegrationTest
from lib.workload import prepare_load


class LongTransactions(IntegrationTest):
    def test_an_old_snapshot_expires_and_its_connection_is_logged(self):
        with self.cluster(settings={"snapshot_age_max_s": 2, "checkpoint_interval_ms": 200}) as cluster:
            load = prepare_load(cluster)
            with load:
                load.wait_for_progress(50)
                holder = cluster.connect("db-2", database="load_test", autocommit=False)

                def query_value(sql):
                    with holder.cursor() as cursor:
                        cursor.execute(sql)
                        return cursor.fetchone()[0]

                connection, rows = query_value("SELECT CONNECTION_ID()"), query_value("SELECT COUNT(*) FROM pairs")

                def read_error():
                    try:
                        self.assertEqual(query_value("SELECT COUNT(*) FROM pairs"), rows)
                    except pymysql.MySQLError as error:
                        return str(error)
                self.assertIn("snapshot too old", eventually(read_error, 30, "the snapshot to expire"))
                log = (cluster.directory / "var/log/storage-az-b.log").read_text()
                self.assertIn(f"connection {connection} of process {cluster.pids()['db-2']} holds a snapshot", log)
                holder.rollback()
                self.assertGreater(query_value("SELECT COUNT(*) FROM pairs"), rows)
                holder.close()
