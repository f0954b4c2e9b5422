"""Tests migration and replication in both directions with lower_case_table_names=1."""
import subprocess

from lib.cluster import eventually
from lib.replication.migration import MigrationTest, one_instance
from lib.replication.replicas import ReplicaTest, run
from lib.replication.source_servers import LowerCaseMySql80, MySql80

SCRIPT = """CREATE DATABASE Shop; USE SHOP;
CREATE TABLE Customers (Id INT PRIMARY KEY, Name VARCHAR(20));
CREATE TABLE Orders (Id INT PRIMARY KEY, Customer INT, FOREIGN KEY (Customer) REFERENCES CUSTOMERS (Id) ON DELETE CASCADE);
CREATE VIEW Names AS SELECT C.Name FROM CUSTOMERS c;
CREATE PROCEDURE AddOrder(n INT) INSERT INTO ORDERS VALUES (n, 1);
INSERT INTO CUSTOMERS VALUES (1, 'Ann'), (2, 'Bob');
INSERT INTO ORDERS VALUES (1, 1), (2, 2);"""


def lower_case_source(config):
    one_instance(config)
    config["parameters"] = {"lower_case_table_names": 1, "binlog_format": "ROW"}


class LowerCaseSource(MigrationTest):
    source_class = LowerCaseMySql80

    def test_an_empty_cluster_takes_the_setting_of_the_source(self):
        self.source.run_script(SCRIPT)
        self.target.query("CREATE DATABASE own")
        self.target.query("CREATE TABLE own.t (a INT)")
        self.assert_reported(self.migrate("start", succeeds=False)["errors"], "its database `own` is not empty. Migrate into a new cluster")
        self.target.query("DROP TABLE own.t")
        self.migrate("check")
        self.assertEqual(self.target.query("SELECT @@lower_case_table_names"), ((0,),))

        self.migrate("start")
        self.source.run_script("USE Shop; ALTER TABLE ORDERS ADD Note INT; DELETE FROM Customers WHERE Id = 2; ALTER TABLE Orders DROP Note")
        self.migrate("cutover", "--set-read-only")
        self.assert_same_contents("shop")
        self.target.stop()
        self.target.start()
        self.target.query("CALL SHOP.AddOrder(3)")
        self.assertEqual(self.target.query("SELECT @@lower_case_table_names, COUNT(*) FROM Shop.ORDERS"), ((1, 2),))
        self.assertIn("this cluster has the value 1", self.target.ctl("parameter", "set", "lower_case_table_names=0", check=False).stderr)
        self.target.ctl("parameter", "set", "lower_case_table_names=1")

    def test_mysql_replicates_from_a_cluster(self):
        with self.cluster(change=lower_case_source) as cluster, cluster.connect() as connection:
            run(connection, *SCRIPT.rstrip(";").split(";"))
            self.source.query(f"CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = {cluster.port()}, SOURCE_USER = 'admin', "
                              "SOURCE_PASSWORD = 'secret', SOURCE_AUTO_POSITION = 1")
            self.source.query("START REPLICA")
            try:
                eventually(lambda: self.source.query("SELECT COUNT(*) FROM SHOP.Orders") == ((2,),), 60, "the rows to arrive in MySQL")
            finally:
                self.source.run_script("STOP REPLICA; RESET REPLICA ALL")


class CaseSensitiveSource(ReplicaTest):
    @classmethod
    def setUpClass(cls):
        cls.start_servers(MySql80(), change=lower_case_source)

    def test_the_names_of_events_and_filters_are_converted(self):
        self.follow()
        self.on_replica("CREATE DATABASE renamed", "STOP REPLICA",
                        "CHANGE REPLICATION FILTER REPLICATE_REWRITE_DB = ((Old, Renamed)), REPLICATE_IGNORE_TABLE = (RENAMED.Ignored)", "START REPLICA")
        self.on_source("CREATE DATABASE Old", "USE Old", "CREATE TABLE Old.Items (Id INT PRIMARY KEY)", "CREATE TABLE Ignored (Id INT)",
                       "INSERT INTO Items VALUES (1), (2)", "INSERT INTO Ignored VALUES (1)", "RENAME TABLE Items TO Goods",
                       "CREATE DEFINER = root@localhost VIEW Large AS SELECT G.Id FROM Goods G WHERE G.Id > 1", "SET binlog_format = STATEMENT",
                       "UPDATE Goods AS G SET G.Id = G.Id + 10")
        self.catch_up()
        self.assertEqual(self.on_replica("SHOW TABLES FROM renamed"), (("goods",), ("large",)))
        self.assertEqual(self.on_replica("SELECT Id FROM renamed.large ORDER BY Id"), ((11,), (12,)))

    def test_a_migration_is_refused(self):
        done = subprocess.run([self.replica.programs / "sixfoldctl", "--config", self.replica.config_path, "migration", "check",
                               "--from", self.source.url, "--password-file", self.source.password_file], capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, 1)
        self.assertIn("the source has lower_case_table_names=0, but the cluster has the value 1", done.stdout + done.stderr)
