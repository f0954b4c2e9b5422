"""Compares a cluster that has lower_case_table_names=1 with a MySQL server that was initialized with it."""
import pathlib

import pymysql
from pymysql.constants import COMMAND

from lib.cluster import Cluster, eventually
from lib.replication.replicas import run
from lib.replication.source_servers import LowerCaseMySql80
from lib.test_case import IntegrationTest

SCRIPT = pathlib.Path(__file__).with_suffix(".sql").read_text()


def outcome(connection, statement):
    """Returns the error number, or the rows with the name and the table of each column."""
    try:
        with connection.cursor() as cursor:
            cursor.execute(statement)
            fields = cursor._result.fields if cursor.description else ()
            rows = [tuple(value.decode() if isinstance(value, bytes) else value for value in row) for row in cursor.fetchall()]
            return [(field.name, field.table_name if statement.startswith(("SELECT", "WITH")) else "") for field in fields], rows
    except pymysql.Error as error:
        return error.args[0]


def lower_case_cluster(config):
    config.update(parameters={"lower_case_table_names": 1}, database_name="First", local_write_forwarding=True)


class LowerCaseNames(IntegrationTest):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(Cluster(cls.build, change=lower_case_cluster))

    def test_statements_have_the_results_of_mysql(self):
        with LowerCaseMySql80() as mysql, mysql.connect() as theirs, self.server.connect() as ours:
            statements = [line for line in SCRIPT.splitlines() if line and not line.startswith("--")]
            results = [(statement, outcome(theirs, statement), outcome(ours, statement)) for statement in statements]
            self.assertEqual([result for result in results if result[1] != result[2]], [])
            with mysql.connect(user="Clerk", database="SHOP", password="secret") as their_clerk, \
                    self.server.connect(user="Clerk", database="SHOP") as our_clerk:
                for statement in ("SELECT COUNT(*) FROM oRDERS", "SELECT MIN(Name) FROM Customers", "SELECT Id FROM Customers",
                                  "SELECT * FROM ORDER_LOG", "CALL Shop.ADDORDER(2)", "SHOW TABLES"):
                    self.assertEqual(outcome(our_clerk, statement), outcome(their_clerk, statement), statement)

    def test_the_protocol_ignores_the_case_of_names(self):
        with self.server.connect(database="FIRST") as connection:
            self.assertEqual(run(connection, "CREATE TABLE Fields (a INT)", "SELECT DATABASE()"), (("first",),))
            connection.select_db("MYSQL")
            self.assertEqual(run(connection, "SELECT DATABASE()"), (("mysql",),))
            connection.select_db("First")
            connection._execute_command(COMMAND.COM_FIELD_LIST, "FIELDS\0")
            self.assertIn(b"\x06fields\x01a", connection._read_packet().get_all_data())

    def test_readers_have_the_setting_and_forward_writes(self):
        self.server.query("CREATE TABLE First.Forwarded (a INT)")
        eventually(lambda: self.server.query("SELECT @@lower_case_table_names, COUNT(*) FROM FIRST.FORWARDED", "main-ro") == ((1, 0),))
        with self.server.connect("main-ro") as reader:
            self.assertEqual(run(reader, "SET aurora_replica_read_consistency = 'session'", "INSERT INTO FIRST.FORWARDED VALUES (7)",
                                 "SELECT F.a FROM first.Forwarded f"), ((7,),))

    def test_an_event_finds_its_tables(self):
        with self.server.connect(database="first") as connection:
            run(connection, "CREATE TABLE Ticks (a INT)", "SET GLOBAL event_scheduler = ON",
                "CREATE EVENT Tick ON SCHEDULE AT NOW() DO INSERT INTO FIRST.TICKS VALUES (1)")
            eventually(lambda: run(connection, "SELECT a FROM ticks") == ((1,),), what="the event")

    def test_all_system_views_can_be_read(self):
        tables = self.server.query("SELECT table_schema, table_name FROM information_schema.tables WHERE table_schema IN ('SYS', 'information_schema')")
        self.assertGreater(len(tables), 50)
        with self.server.connect() as connection:
            for schema, table in tables:
                run(connection, f"SELECT * FROM {schema}.`{table}`".upper())

    def test_the_setting_cannot_be_changed(self):
        for arguments in (("set", "lower_case_table_names=0"), ("unset", "lower_case_table_names")):
            self.assertIn("cannot be changed after a cluster has been created", self.server.ctl("parameter", *arguments, check=False).stderr)
        self.assertIn("cannot be set for one instance",
                      self.server.ctl("parameter", "set", "--instance", "db-2", "lower_case_table_names=1", check=False).stderr)
        with self.assertSqlError(1238):
            self.server.query("SET PERSIST_ONLY lower_case_table_names = 0")
        self.assertEqual(self.server.query("SELECT @@lower_case_table_names"), ((1,),))

    def test_show_create_table_returns_the_stored_name(self):
        self.server.query("CREATE TABLE first.Shown (a INT)")
        self.assertEqual(self.server.query("SHOW CREATE TABLE FIRST.SHOWN")[0][0], "shown")

    def test_a_table_is_restored_by_any_spelling(self):
        self.server.query("CREATE TABLE first.Saved (a INT PRIMARY KEY) SELECT 5 AS a")
        self.server.ctl("snapshot", "create", "saved")
        self.server.ctl("table", "restore", "First.SAVED", "--snapshot", "saved", "--as", "First.Restored", timeout_s=180)
        self.assertEqual(self.server.query("SELECT a FROM first.restored"), ((5,),))


class CaseSensitiveNames(IntegrationTest):
    def test_a_cluster_with_data_keeps_its_setting(self):
        with self.cluster() as cluster, cluster.connect() as connection:
            self.assertIn("this cluster has the value 0", cluster.ctl("parameter", "set", "lower_case_table_names=1", check=False).stderr)
            for create, drop, reason in (("CREATE DATABASE Shop", "DROP DATABASE Shop", "database 'Shop' is not in lower case"),
                                         ("GRANT SELECT ON Shop.* TO admin", "REVOKE SELECT ON Shop.* FROM admin", "names 'Shop'")):
                run(connection, create)
                with self.assertSqlError(1238, reason):
                    run(connection, "SET PERSIST_ONLY lower_case_table_names = 1")
                run(connection, drop)
            run(connection, "CREATE DATABASE shop", "CREATE TABLE shop.T (a INT)")
            with self.assertSqlError(1238, "database 'shop' is not empty"):
                run(connection, "SET PERSIST_ONLY lower_case_table_names = 1")
            cluster.stop()
            cluster.rewrite(lambda config: config.update(parameters={"lower_case_table_names": 1}))
            cluster.start()
            self.assertEqual(cluster.query("SELECT @@lower_case_table_names, COUNT(*) FROM shop.T"), ((0, 0),))
