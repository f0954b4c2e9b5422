"""Tests status counters, warnings for settings that have no effect, init_connect, and the propagation of errors."""
import contextlib
import fnmatch
import pathlib
import re
import ssl

import pymysql

from lib.cluster import eventually
from lib.test_case import IntegrationTest, check

ROOT = pathlib.Path(__file__).resolve().parents[3]
COM_RESET_CONNECTION = 31


def run(connection, *statements):
    """Returns the rows of the last statement."""
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def global_status(connection):
    return dict(run(connection, "SHOW GLOBAL STATUS"))


def documented(page, heading, names):
    """Returns the `names` that appear in the first column of the table under `heading` in a documentation page."""
    section = (ROOT / "docs" / page).read_text().split(f"# {heading}\n")[1].split("\n#")[0]
    found = set()
    for cell in re.findall(r"^\| (`.*?) \|", section, re.M):
        listed, _, excepted = cell.partition(" except ")
        for pattern in re.findall(r"`(.*?)`", listed):
            found |= {name for name in fnmatch.filter(names, pattern.replace("…", "*")) if f"`{name}`" not in excepted}
    return found


class StatusAndSettings(IntegrationTest):
    """The tests share one cluster; each undoes its global settings."""

    shared = None

    def setUp(self):
        cls = type(self)
        if cls.shared is not None:
            return
        cls.shared = cls.enterClassContext(self.cluster())
        cls.admin = cls.enterClassContext(contextlib.closing(cls.shared.connect()))
        run(cls.admin, "CREATE DATABASE d", "USE d", "CREATE TABLE t (a INT PRIMARY KEY, b INT)", "INSERT INTO t VALUES (1, 1), (2, 2), (3, 3)",
            "CREATE USER app IDENTIFIED BY 'secret'", "GRANT ALL ON d.* TO app")

    def connect(self, **options):
        connection = self.shared.connect(database="d", **options)
        self.addCleanup(lambda: connection.open and connection.close())
        return connection

    @contextlib.contextmanager
    def fails_with(self, number):
        with self.assertRaises(pymysql.MySQLError) as raised:
            yield
        self.assertEqual(raised.exception.args[0], number, raised.exception)

    @contextlib.contextmanager
    def increases(self, *names):
        """Checks that the block increases each of the named global status variables."""
        before = global_status(self.admin)
        yield
        eventually(lambda: all(int(global_status(self.admin)[name]) > int(before[name]) for name in names), what=f"an increase of {names}")

    @check
    def test_the_manual_lists_exactly_the_constant_status_variables(self):
        source = (ROOT / "core/server/system_tables/performance_schema/status.cc").read_text()
        constant = set(re.findall(r'"(\w+)"', source.split("kZeroStatus[] = {")[1].split("};")[0]))
        rows = run(self.admin, "SHOW GLOBAL STATUS")
        status = dict(rows)
        self.assertEqual(len(status), len(rows), "a variable is listed twice")
        self.assertEqual(documented("reference/metrics.md", "Always zero", status), constant)
        self.assertEqual({status[name] for name in constant}, {"0"})

    @check
    def test_statements_are_counted(self):
        client = self.connect()
        for names, *statements in (
                ("Handler_read_last Handler_read_prev", "SELECT * FROM t ORDER BY a DESC"),
                ("Handler_savepoint Handler_savepoint_rollback Handler_rollback", "BEGIN", "SAVEPOINT s", "ROLLBACK TO s", "ROLLBACK"),
                ("Handler_prepare Com_xa_start Com_xa_commit", "XA START 'x'", "UPDATE t SET b = b + 1", "XA END 'x'", "XA PREPARE 'x'", "XA COMMIT 'x'"),
                ("Table_locks_immediate", "LOCK TABLES t READ", "UNLOCK TABLES"),
                ("Com_analyze Com_empty_query", "ANALYZE TABLE t", "/* ping */"),
                ("Com_alter_tablespace", "CREATE TABLESPACE s", "DROP TABLESPACE s"),
                ("Com_install_component Com_uninstall_component", "INSTALL COMPONENT 'file://component_validate_password'",
                 "UNINSTALL COMPONENT 'file://component_validate_password'"),
                ("Com_change_replication_source", "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = 1"),
                ("Com_change_repl_filter", "CHANGE REPLICATION FILTER REPLICATE_DO_DB = ()"),
                ("Com_replica_start", "START REPLICA SQL_THREAD"),
                ("Com_show_replica_status", "SHOW REPLICA STATUS"),
                ("Com_replica_stop Com_reset", "STOP REPLICA", "RESET REPLICA ALL"),
                ("Created_tmp_files", "SET tmp_table_size = 1024",
                 "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 900) "
                 "SELECT COUNT(*) FROM (SELECT DISTINCT CONCAT(i, REPEAT('x', 4000)) FROM n) AS wide")):
            with self.subTest(names), self.increases(*names.split()):
                run(client, *statements)
        with self.increases("Max_execution_time_set", "Max_execution_time_exceeded"), self.fails_with(3024):
            run(client, "SELECT /*+ MAX_EXECUTION_TIME(1) */ a FROM t WHERE SLEEP(1) = 0")

    @check
    def test_connections_are_counted(self):
        with self.increases("Ssl_accepts", "Ssl_finished_accepts"):
            self.connect(ssl={"verify_mode": ssl.CERT_NONE, "check_hostname": False})
        run(self.admin, "CREATE USER locked IDENTIFIED BY 'secret' ACCOUNT LOCK")
        with self.increases("Locked_connects"), self.fails_with(3118):
            self.connect(user="locked")
        self.addCleanup(run, self.admin, f"SET GLOBAL max_connections = {run(self.admin, 'SELECT @@max_connections')[0][0]}")
        run(self.admin, "SET GLOBAL max_connections = 1")
        with self.increases("Connection_errors_max_connections"), self.fails_with(1040):
            self.connect(user="app")

    @check
    def test_a_lock_wait_timeout_is_counted_and_is_not_taken_for_a_broken_view(self):
        holder, client = self.connect(), self.connect()
        run(holder, "CREATE VIEW v AS SELECT a FROM t", "LOCK TABLES t WRITE")
        run(client, "SET lock_wait_timeout = 1")
        for statement in ("CHECK TABLE v", "SELECT column_name FROM information_schema.columns WHERE table_schema = 'd' AND table_name = 'v'"):
            with self.subTest(statement), self.increases("Table_locks_waited"), self.fails_with(1205):
                run(client, statement)
        run(holder, "UNLOCK TABLES")

    @check
    def test_set_global_warns_of_a_variable_without_effect(self):
        def warnings(statement):
            return [row[1:] for row in run(self.admin, statement, "SHOW WARNINGS")]

        self.assertEqual(warnings("SET GLOBAL binlog_format = 'ROW'"),
                         [(1618, "SET GLOBAL binlog_format has no effect in Sixfold: the cluster parameter binlog_format turns the binary log on or off")])
        self.assertRegex(warnings("SET GLOBAL optimizer_switch = 'mrr=off'")[0][1], "except for derived_condition_pushdown")
        for statement in ("SET GLOBAL optimizer_switch = DEFAULT", "SET GLOBAL optimizer_switch = 'derived_condition_pushdown=on'",
                          "SET GLOBAL tx_isolation = 'REPEATABLE-READ'", "SET unique_checks = 1, sql_log_bin = 1"):
            self.assertEqual(warnings(statement), [], statement)

    @check
    def test_parameter_set_warns_of_no_effect_and_of_set_persist(self):
        run(self.admin, "SET PERSIST long_query_time = 7")
        self.addCleanup(run, self.admin, "RESET PERSIST long_query_time")
        output = self.shared.ctl("parameter", "set", "innodb_buffer_pool_size=8G", "init_file=/init.sql", "long_query_time=3", "wait_timeout=600").stdout
        warnings = re.findall(r"^warning: (\w+) (has no effect|is overridden by SET PERSIST)", output, re.M)
        self.assertCountEqual(warnings, [("innodb_buffer_pool_size", "has no effect"), ("init_file", "has no effect"),
                                         ("long_query_time", "is overridden by SET PERSIST")], output)
        self.assertRegex(self.shared.ctl("parameter", "list", "--instance", "db-1").stdout, r"innodb_buffer_pool_size .* no effect\n")
        status, answer = self.shared.api("PUT", "/v1/parameters", {"sync_binlog": 0})
        self.assertEqual(status, 200)
        self.assertRegex(answer["warnings"][0], "^sync_binlog has no effect")

    @check
    def test_the_manual_lists_exactly_the_parameters_with_an_effect(self):
        rows = self.shared.api("GET", "/v1/instances/db-1/parameters")[1]["parameters"]
        self.assertEqual(documented("reference/variables.md", "Variables that have an effect", [row["name"] for row in rows]),
                         {row["name"] for row in rows if row["has_effect"]})

    def set_init_connect(self, statements):
        self.addCleanup(run, self.admin, "SET GLOBAL init_connect = ''")
        run(self.admin, f"SET GLOBAL init_connect = '{statements}'")

    @check
    def test_init_connect_runs_once_for_ordinary_accounts(self):
        run(self.admin, "CREATE TABLE logins (account CHAR(40))", "CREATE PROCEDURE greet() SELECT 1")
        self.set_init_connect("SET @a = 1; SELECT * FROM t; CALL greet(); INSERT INTO logins VALUES (CURRENT_USER()); SET @b = 2;")
        client = self.connect(user="app")
        self.assertEqual(run(client, "SELECT @a, @b"), ((1, 2),))
        self.assertEqual(run(self.connect(), "SELECT @a"), ((None,),))
        client._execute_command(COM_RESET_CONNECTION, b"")
        client._read_ok_packet()
        self.assertEqual(run(client, "SELECT @a"), ((None,),))
        self.assertEqual(run(self.admin, "SELECT * FROM logins"), (("app@%",),))

    @check
    def test_a_failing_init_connect_aborts_the_connection(self):
        for statements, cause in (("SELECT * FROM mysql.user", "(1142)"), ("DO 1; nonsense", "(1064)")):
            self.set_init_connect(statements)
            with self.fails_with(1184):
                run(self.connect(user="app"), "SELECT 1")
            eventually(lambda: any(cause in line for log in self.shared.logs() for line in log.read_text().splitlines()
                                   if "init_connect failed" in line), what="the cause in the log")

    def test_a_session_that_is_closing_counts_exactly_once(self):
        run(self.admin, "CREATE USER visitor IDENTIFIED BY 'secret'", "GRANT SELECT ON d.* TO visitor")
        totals = ("SELECT COUNT_STAR, TOTAL_CONNECTIONS FROM performance_schema.events_statements_summary_by_user_by_event_name "
                  "JOIN performance_schema.users USING (USER) WHERE USER = 'visitor' AND EVENT_NAME = 'statement/sql/do'")
        for sessions in range(1, 11):
            visitor = self.connect(user="visitor")
            run(visitor, "DO 1")
            for n in range(300):  # Cached plans make the connection slow to destroy.
                run(visitor, f"PREPARE p{n} FROM 'SELECT * FROM t x JOIN t y USING (a) JOIN t z USING (a)'", f"EXECUTE p{n}")
            visitor.close()
            for _ in range(20):
                self.assertEqual(run(self.admin, totals), ((sessions, sessions),))
