#!/usr/bin/python3
"""Runs the SQL test files (test/sql/<area>/**/*.test) against a server.

    run_sql_tests.py --port P [--host H] [--user U] [--password W] [--record] [FILE ...]

A file is a list of steps. A step is a statement followed by its expected result. The statement ends
with ';' at the end of a line. If a line other than its first begins with BEGIN, the statement ends
only in a line that begins with END.

    INSERT INTO t VALUES (1, 'x');
    --> ok 1                       the number of affected rows, which may be omitted
    --> ok 1 warnings 1265         the same, with the codes of the warnings in order

    INSERT INTO t VALUES (1, 'y');
    --> error 1062 23000           the error code, optionally with the SQLSTATE and message

    SELECT * FROM t;
    --> rows a, b                  column names may be omitted; `rows sorted` ignores row order
    1 | x
    2 | NULL

A blank line ends a list of rows. NULL is written as NULL, the empty string as '', and bytes that
are not valid UTF-8 as 0x followed by hexadecimal digits. A '|' or newline inside a value is escaped
with a backslash. A value `~N` stands for an estimate within 30% of N, and --record does not keep it.
Paths in LOAD DATA LOCAL INFILE are relative to test/sql.

A file can use several connections:

    @name STATEMENT;               Runs the statement on that connection, opening it on first use.
    @name send STATEMENT;          Sends the statement without waiting; the result is `--> sent`.
    @name wait lock;               Waits until the sent statement is blocked on a lock.
    @name reap;                    Waits for the result of the sent statement.
    @name login USER [PASSWORD];   Reconnects as another user, without a default database.

Each file runs in its own database, `t_<area>_<file>`, which is dropped afterwards. Subdirectories
are not part of that name, so file names must be unique within an area. Files run concurrently, and
each must drop the accounts that it creates and restore the global variables that it changes.

Lines that begin with '#' are comments. The following comments are directives:

    # sixfold only: REASON         The file is not applicable to a stock MySQL or MariaDB and is not
                                   counted there. This must be the first line.
    # coordinator only: REASON     The file shows state that only the coordinator of a multi-master cluster
                                   has, so it is not run on the other writers.
    # alone                        The file would disturb other files, so it runs by itself after them.
    # engine version V             The file applies only to a server of version V, which is 8.0 or 8.4.

The following directives apply to the next step:

    # in V only                    The step is skipped on servers of other versions.
    # differs from MySQL V: REASON On a stock server of that version, the step runs, but its result is not compared.

--record replaces the expected results with the actual ones. Review the diff before committing it.

The exit status is 0 if all files passed. The last line of output is `N passed, N failed, N skipped`.
"""
import argparse
import concurrent.futures
import itertools
import os
import pathlib
import re
import sys
import threading
import time
import warnings

import pymysql
from pymysql.constants import CLIENT, FIELD_TYPE

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
from lib.clients import pymysql_versions  # noqa: E402, F401

ROOT = pathlib.Path(__file__).resolve().parent
STEP = re.compile(r"^@(\w+)\s+(.*)$", re.S)


class Step:
    """A statement, the name of the connection that runs it, and its expected result lines."""

    def __init__(self, line, connection, statement, expected):
        self.line, self.connection, self.statement, self.expected = line, connection, statement, expected
        self.comments = []

    def applies_to(self, version):
        return all(match[1] == version for line in self.comments if (match := re.fullmatch(r"# in (\S+) only", line)))

    def differs_from_mysql(self, version):
        return any(line.startswith(f"# differs from MySQL {version}: ") for line in self.comments)


def parse(path):
    """Returns the steps of a file and its trailing comment lines. Each step keeps the comments before it for --record."""
    steps, comments, statement, start = [], [], [], 0
    lines = path.read_text().split("\n")
    i = 0
    while i < len(lines):
        line = lines[i]
        i += 1
        if not statement and (not line.strip() or line.startswith("#")):
            comments.append(line)
            continue
        if not statement:
            start = i
        statement.append(line)
        in_body = any(one.startswith("BEGIN") for one in statement[1:])
        if not line.rstrip().endswith(";") or (in_body and not line.startswith("END")):
            continue
        text = "\n".join(statement).rstrip()[:-1]
        statement, expected = [], []
        if i < len(lines) and lines[i].startswith("-->"):
            expected.append(lines[i])
            i += 1
            while expected[0].startswith("--> rows") and i < len(lines) and lines[i].strip():
                expected.append(lines[i])
                i += 1
        match = STEP.match(text)
        step = Step(start, match.group(1) if match else "", match.group(2) if match else text, expected)
        step.comments, comments = comments, []
        steps.append(step)
    if statement:
        raise ValueError(f"{path}:{start}: statement without ';'")
    return steps, comments


def format_value(value):
    """Returns a result value in the form in which test files write it."""
    if value is None:
        return "NULL"
    if value == b"":
        return "''"
    if isinstance(value, bytes):
        try:
            text = value.decode()
        except UnicodeDecodeError:
            return "0x" + value.hex().upper()
        return text.replace("\\", "\\\\").replace("|", "\\|").replace("\n", "\\n").replace("\0", "\\0")
    return str(value)


class Connection:
    """A client connection. At most one statement can be pending between send() and reap()."""

    def __init__(self, options, database, user=None, password="", port=None):
        # Values stay the raw bytes of the text protocol, so that client-side conversion cannot hide a difference.
        self.raw = pymysql.connect(host=options.host, port=port or options.port, user=user or options.user,
                                   password=password if user else options.password, database=database, charset="utf8mb4",
                                   client_flag=CLIENT.MULTI_STATEMENTS, autocommit=None,
                                   conv={}, use_unicode=False, read_timeout=options.timeout, local_infile=True)
        self.id = self.raw.thread_id()
        self.thread = None
        self.answer = None

    def run(self, statement):
        """Runs a statement and returns its result as expectation lines: a '-->' line, followed by any rows."""
        try:
            with self.raw.cursor() as cursor:
                affected = cursor.execute(statement)
                if cursor.description is not None:
                    rows = cursor.fetchall()
                    # NULL and the empty string are distinguished. No other value is converted.
                    names = [d[0] for d in cursor.description]
                    return ["--> rows " + ", ".join(names)] + [" | ".join(format_value(v) for v in row) for row in rows]
                result = cursor._result
                numbers = ""
                if result is not None and result.warning_count:
                    with self.raw.cursor() as warnings_cursor:
                        warnings_cursor.execute("SHOW WARNINGS")
                        numbers = " warnings " + " ".join(format_value(w[1]) for w in warnings_cursor.fetchall())
                return [f"--> ok {affected}{numbers}"]
        except pymysql.MySQLError as error:
            number, text = error.args[0], error.args[1] if len(error.args) > 1 else ""
            state = getattr(error, "sqlstate", None)
            return [f"--> error {number}" + (f" {state}" if state else "") + f" {text}"]

    def send(self, statement):
        self.thread = threading.Thread(target=lambda: setattr(self, "answer", self.run(statement)))
        self.thread.start()

    def reap(self):
        self.thread.join(60)
        if self.thread.is_alive():
            return ["--> error 0 no response within 60 s"]
        return self.answer

    def waiting(self):
        return self.thread is not None and self.thread.is_alive()


def row_matches(expected, actual):
    def value_matches(want, got):
        if re.fullmatch(r"~[\d.]+", want) and re.fullmatch(r"[\d.]+", got):
            return abs(float(got) / float(want[1:]) - 1) <= 0.3
        return want == got
    wanted, values = expected.rstrip().split(" | "), actual.rstrip().split(" | ")
    return len(wanted) == len(values) and all(map(value_matches, wanted, values))


def matches(expected, actual):
    """Returns true if the actual result lines satisfy the expected ones. An empty expectation matches any result."""
    if not expected:
        return True
    want, got = expected[0], actual[0]
    if want.startswith("--> rows"):
        if not got.startswith("--> rows"):
            return False
        words = want[len("--> rows"):].strip()
        is_sorted = words == "sorted" or words.startswith("sorted ")
        names = words[6:].strip() if is_sorted else words
        if names and "--> rows " + names != got:
            return False
        want_rows, got_rows = expected[1:], actual[1:]
        if is_sorted:
            want_rows, got_rows = sorted(want_rows), sorted(got_rows)
        return len(want_rows) == len(got_rows) and all(map(row_matches, want_rows, got_rows))
    if want.startswith("--> error"):
        return got == want or (got + " ").startswith(want + " ")
    if want == "--> ok":
        return got.startswith("--> ok") and "warnings" not in got
    return want == got


def database_name(path):
    """Returns the database for a test file, t_<area>_<file>."""
    area = path.relative_to(ROOT).parts[0] if path.parent.parent.is_relative_to(ROOT) else path.parent.name
    return re.sub(r"\W", "_", f"t_{area}_{path.stem}")


class FileRun:
    """Runs one test file in its own database and collects the failures."""

    def __init__(self, path, options):
        self.path, self.options = path, options
        self.database = database_name(path)
        self.connections = {}
        self.failures = []

    def connection(self, name):
        if name not in self.connections:
            self.connections[name] = Connection(self.options, self.database)
        return self.connections[name]

    def login(self, name, words):
        """Reopens the named connection as another user. `words` has the form USER [PASSWORD]."""
        if name in self.connections:
            self.connections.pop(name).raw.close()
        user, password = (words.split() + [""])[:2]
        try:
            self.connections[name] = Connection(self.options, None, user, password)
        except pymysql.MySQLError as error:
            return [f"--> error {error.args[0]} {error.args[1]}"]
        return ["--> ok"]

    def wait_for_lock(self, connection):
        """Waits up to 10 s until the connection's pending statement is blocked on a row, metadata or user-level lock."""
        row_waits = f"information_schema.INNODB_TRX WHERE trx_mysql_thread_id = {connection.id} AND trx_state = 'LOCK WAIT'"
        if self.options.stock:
            # MySQL serves INNODB_TRX from a cache, which can still show the previous wait of the connection.
            row_waits = ("performance_schema.data_locks JOIN performance_schema.threads USING (THREAD_ID) "
                         f"WHERE PROCESSLIST_ID = {connection.id} AND LOCK_STATUS = 'WAITING'")
        waits = (f"SELECT 1 FROM {row_waits} UNION ALL SELECT 1 FROM information_schema.PROCESSLIST "
                 f"WHERE ID = {connection.id} AND (STATE LIKE 'Waiting for%lock' OR STATE IN ('User lock', 'Waiting for table flush'))")
        # The watcher has no default database, because tests may list the sessions that use theirs.
        if "_watcher" not in self.connections:
            self.connections["_watcher"] = Connection(self.options, None)
        watcher = self.connections["_watcher"]
        deadline = time.monotonic() + 10
        while time.monotonic() < deadline:
            if not connection.waiting():
                return ["--> error 0 the statement did not wait"]
            if watcher.run(waits)[1:] or self.waits_on_coordinator(connection):
                return ["--> ok"]
            time.sleep(0.002)
        return ["--> error 0 the statement was not reported as waiting for a lock within 10 s"]

    def waits_on_coordinator(self, connection):
        """Returns true if the pending statement has been forwarded to the coordinator and is blocked on a lock there."""
        if not getattr(self.options, "coordinator_port", None):
            return False
        if "_coordinator" not in self.connections:
            self.connections["_coordinator"] = Connection(self.options, None, port=self.options.coordinator_port)
        return bool(self.connections["_coordinator"].run(
            f"SELECT 1 FROM information_schema.AURORA_FORWARDING_PROCESSLIST WHERE REPLICA_SESSION_ID = {connection.id} AND (STATE LIKE "
            "'Waiting for%lock' OR ID IN (SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX WHERE trx_state = 'LOCK WAIT'))")[1:])

    def step(self, step):
        if step.statement.startswith("login "):
            return self.login(step.connection, step.statement[6:])
        connection = self.connection(step.connection)
        if step.statement == "reap":
            return connection.reap()
        if step.statement == "wait lock":
            return self.wait_for_lock(connection)
        if step.statement.startswith("send "):
            connection.send(step.statement[5:])
            return ["--> sent"]
        return connection.run(step.statement)

    def run(self):
        steps, trailing = parse(self.path)
        admin = Connection(self.options, None)
        admin.run(f"DROP DATABASE IF EXISTS `{self.database}`")
        created = admin.run(f"CREATE DATABASE `{self.database}`")
        if not created[0].startswith("--> ok"):
            self.failures.append(f"{self.path}: CREATE DATABASE: {created[0]}")
            return
        recorded = []
        for step in steps:
            actual = self.step(step) if step.applies_to(self.options.version) else step.expected
            if self.options.record:
                recorded.append((step, actual))
            elif self.options.stock and step.differs_from_mysql(self.options.version):
                continue
            elif not matches(step.expected, actual):
                self.failures.append(f"{self.path}:{step.line}: {step.statement}\n  expected:\n    "
                                     + "\n    ".join(step.expected) + "\n  got:\n    " + "\n    ".join(actual))
        if self.options.record:
            self.write(recorded, trailing)
        for connection in self.connections.values():
            connection.raw.close() if connection.raw.open else None
        admin.run(f"DROP DATABASE IF EXISTS `{self.database}`")

    def write(self, recorded, trailing):
        out = []
        for step, actual in recorded:
            comments = step.comments
            if out and not out[-1] and comments and not comments[0]:
                comments = comments[1:]  # The blank line that ends a list of rows has already been written.
            out += comments
            prefix = f"@{step.connection} " if step.connection else ""
            out.append(prefix + step.statement + ";")
            keep_sorted = step.expected and step.expected[0].startswith("--> rows sorted")
            if keep_sorted and actual[0].startswith("--> rows"):
                actual = [actual[0].replace("--> rows", "--> rows sorted")] + sorted(actual[1:])
            out += actual
            if actual[0].startswith("--> rows"):
                out.append("")
        self.path.write_text("\n".join(out + trailing))


def become_admin(options):
    """Creates `admin`@`%` on a stock server and switches to it, because the expected results name that account."""
    login = Connection(options, None)
    for statement in ("CREATE USER IF NOT EXISTS admin@'%'", "GRANT ALL ON *.* TO admin@'%' WITH GRANT OPTION"):
        answer = login.run(statement)[0]
        if not answer.startswith("--> ok"):
            sys.exit(f"{statement}: {answer}")
    options.user, options.password = "admin", ""


def applies_to_mysql(path):
    return not path.read_text().startswith("# sixfold only")


def select_for_mysql(files):
    """Returns the files that apply to MySQL, and prints how many do not."""
    selected = [path for path in files if applies_to_mysql(path)]
    if len(selected) < len(files):
        print(f"{len(files) - len(selected)} not applicable to MySQL (marked `# sixfold only`)", flush=True)
    return selected


def select_for_version(files, version):
    """Returns the files that apply to servers of this version."""
    return [path for path in files if set(re.findall(rb"^# engine version (\S+)$", path.read_bytes(), re.M)) <= {version.encode()}]


def server_version(options):
    """Returns the first two numbers of the server's version, such as "8.4"."""
    with Connection(options, None).raw as connection:
        return ".".join(connection.get_server_info().split(".")[:2])


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--host", default="127.0.0.1")
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--user", default="admin")
    parser.add_argument("--password", default="sixfold")
    parser.add_argument("--record", action="store_true", help="replace the expected results with the actual ones")
    parser.add_argument("--stock", action="store_true", help="the server is a stock MySQL or MariaDB")
    parser.add_argument("--coordinator-port", type=int, help="the coordinator, if the server is another writer of a multi-master cluster")
    parser.add_argument("--timeout", type=int, default=60, help="the number of seconds to wait for a statement (default: 60)")
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("files", nargs="*", type=pathlib.Path)
    options = parser.parse_args()
    warnings.simplefilter("ignore")
    if options.stock and options.user != "admin":
        become_admin(options)
    files = [f.resolve() for f in options.files] or sorted(ROOT.rglob("*.test"))
    options.version = server_version(options)
    files = select_for_version(files, options.version)
    if options.stock:
        files = select_for_mysql(files)
    if options.coordinator_port:
        files = [path for path in files if "# coordinator only" not in path.read_text()]
    os.chdir(ROOT)
    passed = failed = 0

    def run_file(path):
        run = FileRun(path, options)
        try:
            run.run()
        except Exception as error:  # A malformed file or a crashed server fails this file, not the whole run.
            run.failures.append(f"{path}: {type(error).__name__}: {error}")
        return run

    alone = [path for path in files if "# alone" in path.read_text().split("\n")]
    together = [path for path in files if path not in alone]
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for path, run in zip(together + alone, itertools.chain(pool.map(run_file, together), map(run_file, alone))):
            if run.failures:
                failed += 1
                print(f"FAIL {path.relative_to(ROOT) if path.is_relative_to(ROOT) else path}")
                print("\n".join(run.failures[:5]))
                if len(run.failures) > 5:
                    print(f"  … {len(run.failures) - 5} more")
            else:
                passed += 1
    print(f"{passed} passed, {failed} failed, 0 skipped")
    return 1 if failed or passed == 0 else 0


if __name__ == "__main__":
    sys.exit(main())
