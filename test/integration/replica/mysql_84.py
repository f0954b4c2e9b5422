"""Tests MySQL 8.4 as the source and as the replica of a cluster, including its tagged GTIDs."""
import signal
import subprocess
import tempfile

from lib.cluster import Cluster, eventually
from lib.releases import Releases
from lib.replication.binlog import enable_binlog
from lib.replication.replicas import ReplicaTest, contents, one_instance
from lib.replication.source_servers import MySql84
from lib.test_case import slow


@slow
class Chain(ReplicaTest):
    @classmethod
    def setUpClass(cls):
        cls.start_servers(MySql84(), change=enable_binlog)
        cls.downstream = cls.enterClassContext(MySql84(["--server-id=4712"]))

    def assert_chain_is_equal(self):
        self.assert_replicated("shop")
        executed = self.on_replica("SHOW BINARY LOG STATUS")[0][4]
        self.assertEqual(self.downstream.query(f"SELECT WAIT_FOR_EXECUTED_GTID_SET('{executed}', 60)"), ((0,),), self.downstream.query("SHOW REPLICA STATUS"))
        self.assertEqual(contents(self.downstream, "shop"), contents(self.source, "shop"))

    def test_tagged_gtids_pass_through_a_dump_and_a_failover(self):
        self.on_source("SET gtid_next = 'AUTOMATIC:early'", "DROP DATABASE IF EXISTS shop")
        self.on_replica("SET GLOBAL gtid_purged = '+{}'".format(*self.on_source("SELECT @@gtid_executed")[0]))
        self.follow("SOURCE_AUTO_POSITION = 1")
        self.on_source("CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY)")
        self.catch_up()
        self.downstream.run_script(subprocess.run([self.source.programs / "mysqldump", "--no-defaults", "-h127.0.0.1", f"-P{self.replica.port()}", "-uadmin",
                                                   "-psecret", "--single-transaction", "--source-data=2", "-B", "shop"],
                                                  check=True, stdout=subprocess.PIPE).stdout)
        self.downstream.run_script(f"CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = {self.replica.port()}, SOURCE_USER = 'admin', "
                                   "SOURCE_PASSWORD = 'secret', GET_SOURCE_PUBLIC_KEY = 1, SOURCE_CONNECT_RETRY = 1, "
                                   "SOURCE_LOG_FILE = '{}', SOURCE_LOG_POS = {}; START REPLICA".format(*self.on_replica("SHOW BINARY LOG STATUS")[0]))
        self.on_source("INSERT INTO shop.t VALUES (1)", "SET gtid_next = 'AUTOMATIC:Batch_1'", "INSERT INTO shop.t VALUES (2)",
                       "ALTER TABLE shop.t ADD n INT /*!80400 DEFAULT 4 */ /*!90000 , ADD m INT */")
        self.assert_chain_is_equal()
        self.replica.ctl("failover")
        self.on_source("SET gtid_next = 'AUTOMATIC:batch_1'", "UPDATE shop.t SET n = id")
        self.assert_chain_is_equal()
        self.assertIn(self.on_source("SELECT @@gtid_executed")[0][0], self.on_replica("SELECT @@gtid_executed")[0][0])
        self.assertIn(":batch_1:1-3", self.downstream.query("SELECT @@gtid_executed")[0][0])
        self.replicate_changes("all_types")


@slow
class DuringAnUpgrade(ReplicaTest):
    def test_tagged_gtids_are_refused_until_the_feature_level_has_risen(self):
        releases = Releases(self.build, self.enterContext(tempfile.TemporaryDirectory()))
        self.source = self.enterContext(MySql84())
        cluster = Cluster(self.build, change=lambda config: (one_instance(config), config.update(upgrade="immediate")))
        self.replica = self.enterContext(releases.prepare(cluster, releases.previous))
        self.replica.allow_error("replication applier: ")
        with self.assertSqlError(13117):
            self.on_replica("SET GLOBAL gtid_purged = '3e11fa47-71ca-11e1-9e33-c80aa9429562:early:1'")
        self.follow()
        self.on_source("CREATE DATABASE shop", "SET gtid_next = 'AUTOMATIC:batch'", "CREATE TABLE shop.t (id INT)")
        self.assertIn("finish the upgrade", self.await_error("SQL", 13117))
        self.assertNotIn("batch", self.on_replica("SELECT @@gtid_executed")[0][0])

        releases.install(releases.current, self.replica.programs)
        self.replica.daemon.send_signal(signal.SIGUSR2)
        level = self.replica.directory / "var/feature_level"
        eventually(lambda: int(level.read_text()) == releases.current.max_level, 120, "the feature level to rise")
        self.on_replica("START REPLICA")
        self.assert_replicated("shop")
        self.assertIn(":batch:1", self.on_replica("SELECT @@gtid_executed")[0][0])
