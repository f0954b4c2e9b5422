"""Tests the binary log of a clone, and of a global database across a switchover."""
import functools

import pymysql

from lib.replication.binlog import BinlogTest, MySqlReplica, dump, enable_binlog, gtid_numbers
from lib.cluster import eventually
from lib.regions import Regions
from lib.runtime_clusters import address_of, query_at
from lib.test_case import slow


@slow
class Copies(BinlogTest):
    def test_a_clone_keeps_the_files_and_takes_a_new_identity(self):
        with self.cluster(change=enable_binlog) as cluster:
            cluster.query("CREATE DATABASE d")
            (original,), = cluster.query("SELECT @@server_uuid")
            cluster.ctl("cluster", "clone", f"{cluster.id}-c", timeout_s=180)
            clone = address_of(cluster, f"{cluster.id}-c")
            (uuid, executed), = query_at(clone, "CREATE DATABASE e", "SELECT @@server_uuid, @@gtid_executed")
            self.assertEqual(executed.split(",\n"), sorted([f"{original}:1", f"{uuid}:1"]))
            self.assertEqual(len(query_at(clone, "SHOW BINARY LOGS")), 2)
            connect = functools.partial(pymysql.connect, host=clone[0], port=clone[1], user="admin", password="secret")
            self.assertEqual(gtid_numbers(dump(connect(), gtids=f"{original}:1")), [1])
            with self.assertSqlError(1236, "transactions that the source has lost"):
                dump(connect(), gtids=f"{original}:1-2")
            cluster.ctl("cluster", "delete", f"{cluster.id}-c", "--skip-final-snapshot", timeout_s=180)

    def test_a_replica_of_the_secondary_follows_a_switchover(self):
        regions = Regions(self.build)
        for region in regions.all:
            region.rewrite(enable_binlog)
        with MySqlReplica() as replica, regions:
            east, west = regions.all
            regions.form_global_cluster()
            replica.follow(west.port("main-ro"))
            east.sql("INSERT INTO app.notes VALUES (1)", "CREATE TABLE app.large SELECT REPEAT('x', 3000000) AS x")
            self.assertReplicated(east, replica, "app")
            east.manage("switchover", "--to", west.id)
            west.sql("INSERT INTO app.notes VALUES (2)")
            self.assertReplicated(west, replica, "app")
            eventually(lambda: dump(east.connect_directly()) == dump(west.connect_directly()), what="equal logs in both regions")
