"""Tests that no statement can crash an instance or exhaust its resources (docs/reference/limits.md).

The tests cover nesting depth, planning time, memory, temporary files and crash reports.
"""
import concurrent.futures
import contextlib
import ctypes
import os
import pathlib
import platform
import re
import resource
import signal
import struct

import pymysql
from pymysql.constants import COMMAND

from lib.cluster import eventually
from lib.skips import MachineLimit
from lib.test_case import IntegrationTest, check, sanitize

MIB = 1 << 20
OUT_OF_RESOURCES, RECORD_FILE_FULL, INTERRUPTED, STACK_OVERRUN, TIMEOUT = 1041, 1114, 1317, 1436, 3024
SMALL_MEMORY = {"memory_bytes": 64 * MIB}  # This allows 16 MiB per session and 48 MiB for all sessions together.
# On a busy machine, the watchdog could kill a process that is still writing its crash report.
NO_WATCHDOG = {"hang_after_ms": 60000}
JSON_DOCUMENT_TOO_DEEP = 3157
NUMBERS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000) "
# Each of these would take hours.
LONG_LIKE = "SELECT REPEAT('a', 2000000) LIKE CONCAT('%', REPEAT('a', 1000000), 'hidden')"
LONG_STATEMENTS = {
    "LIKE": LONG_LIKE,
    "JSON_OVERLAPS": "SELECT JSON_OVERLAPS(CONCAT('[', REPEAT('1,', 200000), '1]'), CONCAT('[', REPEAT('2,', 200000), '2]'))",
    "LOCATE": "SELECT LOCATE(CONCAT(REPEAT('a', 1000000), 'b'), REPEAT('a', 2000000))",
    "SUBSTRING_INDEX": "SELECT SUBSTRING_INDEX(REPEAT('a', 16000000), CONCAT(REPEAT('a', 8000000), 'b'), -1)",
    "ExtractValue": "SELECT ExtractValue(REPEAT('<a>1</a>', 2000), '//a[count(//a[count(//a[count(//a)>0])>0])>0]')",
    "planning": "WITH c0 AS (SELECT 1 x FROM mysql.user), " +
                ", ".join(f"c{n + 1} AS (SELECT x + x x FROM c{n})" for n in range(50)) + " SELECT x FROM c50",
}


def joined(separator, pattern, count):
    """Joins `count` copies of `pattern`, replacing {n} with the index of the copy and {next} with the index plus one.
    """
    return separator.join(pattern.format(n=n, next=n + 1) for n in range(count))


def common_tables(count, query):
    """Returns a WITH clause with a chain of `count` common table expressions after c0, each defined by `query`."""
    return "WITH c0 AS (SELECT 1 x), " + joined(", ", "c{next} AS (" + query + ")", count)


def run(connection, statement):
    with connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchall()


def error_of(connection, statement):
    """Returns the statement's error number, or None if it succeeds."""
    try:
        run(connection, statement)
    except pymysql.MySQLError as error:
        return error.args[0]
    return None


class LimitsTest(IntegrationTest):
    def connect(self, cluster):
        connection = cluster.connect(timeout_s=120)
        self.addCleanup(lambda: connection.open and connection.close())
        return connection

    def connect_with_table(self, cluster):
        """Creates the table d.t, and returns a connection that uses the database d."""
        connection = self.connect(cluster)
        for statement in ("CREATE DATABASE d", "USE d", "CREATE TABLE t (a INT PRIMARY KEY, b LONGTEXT)"):
            run(connection, statement)
        return connection

    def wait_until_running(self, observer, connection):
        query = f"SELECT 1 FROM information_schema.PROCESSLIST WHERE ID = {connection.thread_id()} AND INFO IS NOT NULL"
        eventually(lambda: run(observer, query), 60, "the statement to start")


class Depth(LimitsTest):
    @check
    @sanitize
    def test_deep_statements_are_refused(self):
        n = 20000
        statements = {
            "sum": "SELECT 1" + "+1" * 50000,
            "comparisons": "SELECT 1" + "=1" * n,
            "XOR": "SELECT 1" + " XOR 1" * n,
            "IS NULL": "SELECT 1" + " IS NULL" * n,
            "COLLATE": "SELECT 'a'" + " COLLATE utf8mb4_bin" * n,
            "INTERVAL": "SELECT NOW()" + " + INTERVAL 1 DAY" * n,
            "chains in parentheses": "SELECT " + "(" * 20 + "1" + ("+1" * 1000 + ")") * 20,
            "row comparison": f"SELECT ({joined(',', '1', 4000)}) < ({joined(',', '2', 4000)})",
            "tables": "SELECT 1 FROM " + joined(",", "t t{n}", n),
            "ODBC joins": "SELECT 1 FROM " + "{OJ " * 200000 + "t",
            "EXCEPT": joined(" EXCEPT ", "SELECT 1", 6000),
            "subqueries": "SELECT " + "(SELECT " * 1000 + "1" + ")" * 1000,
            "common tables": common_tables(1000, "SELECT x FROM c{n} LIMIT 1") + " SELECT x FROM c1000",
            "merged common tables": common_tables(4000, "SELECT * FROM c{n}") + " SELECT x FROM c4000",
            "common tables planned in steps": common_tables(1000, "SELECT x FROM c{n} LIMIT 1") + " SELECT " +
                                              ",".join(f"(SELECT x FROM c{n})" for n in range(50, 1000, 50)),
            "default value": "CREATE TABLE deep (a INT DEFAULT (1" + "+1" * n + "))",
            "stored program": "CREATE PROCEDURE p() " + "BEGIN " * n + "END; " * (n - 1) + "END",
        }
        with self.cluster() as cluster:
            connection = self.connect_with_table(cluster)
            for name, statement in statements.items():
                with self.subTest(name):
                    self.assertEqual(error_of(connection, statement), STACK_OVERRUN)
            # Each view is shallow, but their expansion is not.
            run(connection, "CREATE VIEW v0 AS SELECT a FROM t")
            errors = [error_of(connection, f"CREATE VIEW v{n + 1} AS SELECT a{'+1' * 500} a FROM v{n}") for n in range(11)]
            self.assertIsNone(errors[0])
            self.assertEqual(next(error for error in errors if error), STACK_OVERRUN)

    def test_a_deeply_nested_account_attribute_is_refused(self):
        with self.cluster() as cluster:
            with self.assertRaises(pymysql.MySQLError) as refused:
                cluster.query("CREATE USER u ATTRIBUTE '" + '{"a":' * 500_000 + "1" + "}" * 500_000 + "'")
            self.assertEqual(refused.exception.args[0], JSON_DOCUMENT_TOO_DEEP)

    @sanitize
    def test_long_statements_work(self):
        n = 5000
        statements = {
            "sum": ("SELECT 1" + "+1" * 999, 1000),
            "parentheses": ("SELECT a FROM t WHERE " + "(" * 500 + "a = 0" + joined("", " OR a = -{n})", 500), 0),
            "OR": ("SELECT COUNT(*) FROM t WHERE " + joined(" OR ", "a = {n} + 1", n), n - 1),
            "AND": ("SELECT COUNT(*) FROM t WHERE a < 3 AND " + joined(" AND ", "a <> {next}", n), 1),
            "IN": (f"SELECT COUNT(*) FROM t WHERE a IN ({joined(',', '{n}', 4 * n)})", n),
            "UNION ALL": (f"SELECT SUM(x) FROM ({joined(' UNION ALL ', 'SELECT {next} x', 6000)}) u", 6000 * 6001 // 2),
            "UNION": (f"SELECT COUNT(*) FROM ({joined(' UNION ', 'SELECT {n} % 7', 200)} UNION ALL SELECT 1) u", 8),
            "common tables": (common_tables(60, "SELECT x + 1 x FROM c{n} LIMIT 1") + " SELECT x FROM c60", 61),
            "windows": ("SELECT COUNT(*) OVER w9 WINDOW w0 AS (), " + joined(", ", "w{next} AS (w{n})", n), 1),
        }
        with self.cluster() as cluster:
            connection = self.connect_with_table(cluster)
            run(connection, "INSERT INTO t (a) VALUES " + joined(",", "({n})", n))
            for name, (statement, expected) in statements.items():
                with self.subTest(name):
                    self.assertEqual(run(connection, statement), ((expected,),))
            run(connection, "CREATE VIEW v AS " + joined(" UNION ALL ", "SELECT {n} x", 300))
            self.assertEqual(run(connection, "SELECT x FROM v"), tuple((n,) for n in range(300)))
            self.assertEqual(run(connection, "HELP '" + "%" * 200000 + "no such topic'"), ())


class Interruption(LimitsTest):
    @sanitize
    def test_long_work_honors_kill_and_timeout(self):
        with self.cluster() as cluster, concurrent.futures.ThreadPoolExecutor() as pool:
            victim, observer = self.connect(cluster), self.connect(cluster)
            for name, statement in {**LONG_STATEMENTS, "parsing": "DO 1 IN (1" + ",1" * 4000000 + "), SLEEP(600)"}.items():
                with self.subTest(name):
                    result = pool.submit(error_of, victim, statement)
                    self.wait_until_running(observer, victim)
                    run(observer, f"KILL QUERY {victim.thread_id()}")
                    self.assertEqual(result.result(), INTERRUPTED)
            run(victim, "SET max_execution_time = 100")
            for name, statement in LONG_STATEMENTS.items():
                with self.subTest(name):
                    self.assertEqual(error_of(victim, statement), TIMEOUT)
            # Neither the expired timeout nor a KILL between two statements affects the next one.
            run(observer, f"KILL QUERY {victim.thread_id()}")
            self.assertIsNone(error_of(victim, "DO 1 IN (1" + ",1" * 10000 + ")"))


class Memory(LimitsTest):
    def fill(self, connection, pattern, max_attempts):
        """Repeats a statement until the memory limit refuses it. Returns how often it succeeded."""
        for n in range(max_attempts):
            error = error_of(connection, pattern.format(n=n))
            if error is not None:
                self.assertEqual(error, OUT_OF_RESOURCES)
                self.assertGreater(n, 0)
                return n
        self.fail(f"never refused: {pattern[:60]}")

    @check
    @sanitize
    def test_one_statement_is_bounded(self):
        statements = {
            "syntax tree": "DO 1 IN (1" + ",1" * 500000 + ")",
            "plan": LONG_STATEMENTS["planning"],
            "one function": "DO REPLACE(REPEAT('a', 100000), 'a', REPEAT('b', 100000))",
            "a library's function": "DO REGEXP_REPLACE(REPEAT('a', 1000), 'a', REPEAT('b', 500000))",
            "many values": "SELECT " + joined(",", "REPEAT('a', 500000)", 1000),
        }
        with self.cluster(settings=SMALL_MEMORY) as cluster:
            connection = self.connect_with_table(cluster)
            run(connection, "BEGIN")
            run(connection, "INSERT INTO t VALUES (1, 'kept')")
            for name, statement in statements.items():
                with self.subTest(name):
                    self.assertEqual(error_of(connection, statement), OUT_OF_RESOURCES)
            run(connection, "COMMIT")
            self.assertEqual(run(connection, "SELECT b FROM t"), (("kept",),))
            self.assertEqual(run(connection, f"SELECT LENGTH(REPEAT('a', {3 * MIB}))"), ((3 * MIB,),))

    @sanitize
    def test_session_state_is_bounded_and_released(self):
        row = "({n}, REPEAT('x', 100000))"
        cases = {
            "prepared statements": ("DO 0", "PREPARE p{n} FROM 'DO 1 IN (1" + ",1" * 1000 + ")'", None),
            "transaction": ("BEGIN", "INSERT INTO t VALUES " + row, "ROLLBACK"),
            "temporary table": ("CREATE TEMPORARY TABLE m LIKE t", "INSERT INTO m VALUES " + row, "DROP TABLE m"),
        }
        with self.cluster(settings=SMALL_MEMORY) as cluster:
            self.connect_with_table(cluster)
            for name, (begin, grow, release) in cases.items():
                with self.subTest(name), contextlib.closing(self.connect(cluster)) as connection:
                    run(connection, "USE d")
                    counts = []
                    for _ in range(2):
                        run(connection, begin)
                        counts.append(self.fill(connection, grow, 400))
                        self.assertEqual(run(connection, "SELECT 1"), ((1,),))
                        for statement in [release] if release else [f"DEALLOCATE PREPARE p{n}" for n in range(counts[-1])]:
                            run(connection, statement)
                    self.assertGreater(counts[1], counts[0] * 0.8)

    def test_locks_are_bounded(self):
        with self.cluster(settings=SMALL_MEMORY) as cluster:
            connection = self.connect_with_table(cluster)
            run(connection, "CREATE TABLE k (a VARBINARY(3000) PRIMARY KEY)")
            for n in range(8):
                run(connection, f"INSERT INTO k {NUMBERS} SELECT RPAD('{n}', 2990, CONCAT(i, '-')) FROM n WHERE i % 2")
                run(connection, f"INSERT INTO k {NUMBERS} SELECT RPAD('{n}', 2990, CONCAT(i, '+')) FROM n WHERE i % 2")
            run(connection, "SET transaction_isolation = 'READ-COMMITTED'")  # This level locks rows, not ranges.
            self.assertEqual(run(connection, "SELECT COUNT(*) FROM k"), ((8000,),))
            self.assertEqual(error_of(connection, "SELECT COUNT(*) FROM k FOR UPDATE"), OUT_OF_RESOURCES)

    def test_long_data_is_bounded(self):
        with self.cluster(settings=SMALL_MEMORY) as cluster:
            connection = self.connect(cluster)
            connection._execute_command(COMMAND.COM_STMT_PREPARE, "DO ?")
            statement_id = connection._read_packet().get_all_data()[1:5]
            connection._read_packet(), connection._read_packet()  # Skip the parameter definition and EOF.

            def execute_with(mebibytes):
                for _ in range(mebibytes):
                    connection._execute_command(COMMAND.COM_STMT_SEND_LONG_DATA, statement_id + b"\0\0" + b"x" * MIB)
                connection._execute_command(COMMAND.COM_STMT_EXECUTE, statement_id + struct.pack("<BIBBH", 0, 1, 0, 1, 252))
                return connection._read_packet()

            with self.assertRaisesRegex(pymysql.MySQLError, str(OUT_OF_RESOURCES)):
                execute_with(30)
            self.assertTrue(execute_with(2).is_ok_packet())

    def test_sessions_share_a_limit_and_small_ones_keep_working(self):
        with self.cluster(settings=SMALL_MEMORY) as cluster:
            self.connect_with_table(cluster)
            sessions = [self.connect(cluster) for _ in range(5)]
            taken = [self.fill(session, "SET @v{n} = REPEAT('x', 200000)", 200) for session in sessions]
            self.assertLess(taken[-1], taken[0] / 2)
            cluster.query("INSERT INTO d.t VALUES (1, 'small')")
            for session in sessions[:-1]:
                session.close()
            eventually(lambda: error_of(sessions[-1], f"DO REPEAT('x', {3 * MIB})") is None, 20, "the memory to be released")

    def test_cached_plans_do_not_fill_the_limit(self):
        with self.cluster(settings=SMALL_MEMORY) as cluster:
            connection = self.connect_with_table(cluster)
            for n in range(40):
                for _ in range(2):  # A statement is cached the second time it runs.
                    run(connection, f"SELECT a c{n} FROM t WHERE a IN (b{',b' * 3000})")


class TemporaryFiles(LimitsTest):
    def test_temporary_files_are_bounded(self):
        sort = NUMBERS + "SELECT COUNT(*) FROM (SELECT DISTINCT CONCAT(i, REPEAT('x', {})) s FROM n) x"
        with self.cluster() as cluster:
            connection = self.connect(cluster)
            run(connection, "SET tmp_table_size = 16384")
            self.assertEqual(run(connection, sort.format(10000)), ((1000,),))
            run(connection, f"SET GLOBAL sixfold_max_temporary_bytes = {4 * MIB}")
            with self.assertRaisesRegex(pymysql.MySQLError, f"{RECORD_FILE_FULL}.*sixfold_max_temporary_bytes"):
                run(connection, sort.format(10000))
            for _ in range(5):  # Failed and finished statements release their space.
                self.assertEqual(run(connection, sort.format(1000)), ((1000,),))


def busy_thread(pid):
    """Returns a thread of the process that has used more than half a second of CPU time, or None."""
    for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
        user_ticks = int((task / "stat").read_text().rsplit(")", 1)[1].split()[11])
        if user_ticks > os.sysconf("SC_CLK_TCK") / 2 and int(task.name) != pid:
            return int(task.name)
    return None


class CrashReports(LimitsTest):
    def wait_for_crash_report(self, cluster, program, signal_name, function):
        """Waits for a crash report whose stack trace contains `function`, and returns it."""
        pattern = rf"fatal error \[{program}\] crashed with {signal_name}.*\n(  .*\n)*  #\d+ .*{function}.*\n"
        return eventually(lambda: re.search(pattern, "".join(log.read_text(errors="replace") for log in cluster.logs())),
                          60, f"the crash report of {program}").group(0)

    def setUp(self):
        limits = resource.getrlimit(resource.RLIMIT_CORE)
        resource.setrlimit(resource.RLIMIT_CORE, (0, limits[1]))
        self.addCleanup(resource.setrlimit, resource.RLIMIT_CORE, limits)

    def test_compute_reports_the_statement_without_literals(self):
        tgkill = getattr(ctypes.CDLL(None), "tgkill", None)
        if tgkill is None:
            raise MachineLimit(f"the C library {platform.libc_ver()} has no tgkill()")
        with self.cluster(settings=NO_WATCHDOG) as cluster, concurrent.futures.ThreadPoolExecutor() as pool:
            cluster.allow_error("crashed with|SIGABRT|signal 6")
            writer = cluster.writer()
            pid = cluster.pids()[writer]
            digest = cluster.query(f'SELECT STATEMENT_DIGEST("{LONG_LIKE}")')[0][0]
            result = pool.submit(error_of, self.connect(cluster), LONG_LIKE)
            eventually(lambda: busy_thread(pid), 60, "the statement's thread")
            self.assertEqual(tgkill(pid, busy_thread(pid), signal.SIGABRT), 0)
            self.assertEqual(result.result(), 2013)
            report = self.wait_for_crash_report(cluster, f"compute {writer}", "SIGABRT", "Collation::Like")
            self.assertIn(f"statement digest {digest}: SELECT REPEAT (...) LIKE", report)
            self.assertNotIn("hidden", report)

    def test_every_server_program_reports_its_stack(self):
        with self.cluster(settings=NO_WATCHDOG) as cluster:
            cluster.allow_error("crashed with|SIGSEGV|signal 11")
            for name, program in (("db-3", "compute db-3"), ("az-c", "storage az-c"), ("proxy", "proxy")):
                cluster.kill(name, signal.SIGSEGV)
                self.assertRegex(self.wait_for_crash_report(cluster, program, "SIGSEGV", "event_base_loop"), "stack: 0x[1-9a-f]")
            cluster.wait()
            cluster.daemon.send_signal(signal.SIGSEGV)
            self.assertEqual(cluster.daemon.wait(30), -signal.SIGSEGV)
            self.wait_for_crash_report(cluster, "sixfoldd", "SIGSEGV", "event_base_loop")
            cluster.start()
