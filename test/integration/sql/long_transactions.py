"""Transactions that stay open: what they see is kept for so long, then the log says whose it was."""
import pymysql

from lib.cluster import eventually
from lib.test_case import IntegrationTest
from lib.workload import prepare_load


class LongTransactions(IntegrationTest):
    def test_a_snapshot_held_too_long_is_given_up_and_its_connection_named(self):
        with self.cluster(settings={"snapshot_age_max_s": 2, "checkpoint_interval_ms": 200}) as cluster:
            load = prepare_load(cluster)
            with load:
                load.wait_for_progress(50)
                held = cluster.connect("db-2", database="load_test", autocommit=False)

                def ask(sql):
                    with held.cursor() as cursor:
                        cursor.execute(sql)
                        return cursor.fetchone()[0]

                connection, rows = ask("SELECT CONNECTION_ID()"), ask("SELECT COUNT(*) FROM pairs")

                def refusal():
                    try:
                        self.assertEqual(ask("SELECT COUNT(*) FROM pairs"), rows)
                    except pymysql.MySQLError as error:
                        return str(error)
                self.assertIn("snapshot too old", eventually(refusal, 30, "the end of the snapshot"))
                log = (cluster.directory / "var/log/storage-az-b.log").read_text()
                self.assertIn(f"connection {connection} of process {cluster.pids()['db-2']} holds a snapshot", log)
                held.rollback()
                self.assertGreater(ask("SELECT COUNT(*) FROM pairs"), rows)
                held.close()
