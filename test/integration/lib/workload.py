"""A write load that records the outcome of every transaction.

Each transaction inserts a pair of rows with the same client-generated unique ID and then commits. It is classified by
the outcome that the client sees:

    acknowledged  COMMIT returned OK: both rows must exist from then on
    refused       the server returned an error, or COMMIT was never sent: neither row may ever exist
    unknown       the connection was lost after COMMIT was sent: either both rows exist or neither does

check() compares these records with the table.
"""
import itertools
import random
import threading
import time
import uuid

import pymysql

TABLE = "CREATE TABLE IF NOT EXISTS pairs (id VARCHAR(40) NOT NULL, half INT NOT NULL, PRIMARY KEY (id, half))"


class WriteLoad:
    def __init__(self, connect, threads=4):
        """`connect` is a function that returns a new PyMySQL connection to the load's database. It may raise."""
        self.connect = connect
        self.acknowledged, self.refused, self.unknown = set(), set(), set()
        self.acknowledged_at = []  # (acknowledged, connection opened) pairs of time.monotonic() values.
        self._reconnect_before = 0.0  # Clients replace connections that were opened before this time.
        self._lock = threading.Lock()
        self._stopping = threading.Event()
        self._counter = itertools.count()
        self._run = uuid.uuid4().hex[:12]
        self._threads = [threading.Thread(target=self._work, daemon=True) for _ in range(threads)]

    def prepare(self):
        connection = self.connect()
        connection.cursor().execute(TABLE)
        connection.commit()
        connection.close()

    def start(self):
        for thread in self._threads:
            thread.start()
        return self

    def stop(self):
        self._stopping.set()
        for thread in self._threads:
            thread.join(120)
            if thread.is_alive():
                raise AssertionError("a client thread of the write load did not stop")

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.stop()

    def wait_for_acknowledgement(self, since, seconds=60):
        """Returns the seconds from `since` to the first commit that is acknowledged on a connection opened after it.

        Commits that were already in flight do not count. All clients reconnect, including those that saw no error.
        """
        self._reconnect_before = since
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            with self._lock:
                for at, opened in self.acknowledged_at[-200:]:
                    if opened > since:
                        return at - since
            self._stopping.wait(0.002)
        raise AssertionError(f"no commit was acknowledged within {seconds} s")

    def wait_for_progress(self, commits, seconds=60):
        """Waits until `commits` more commits have been acknowledged."""
        goal = len(self.acknowledged_at) + commits
        deadline = time.monotonic() + seconds
        while len(self.acknowledged_at) < goal:
            if time.monotonic() > deadline:
                raise AssertionError(f"fewer than {commits} commits were acknowledged within {seconds} s")
            self._stopping.wait(0.005)

    def _work(self):
        connection, opened = None, 0.0
        while not self._stopping.is_set():
            if connection is None:
                try:
                    opened = time.monotonic()
                    connection = self.connect()
                except pymysql.MySQLError:
                    self._stopping.wait(0.01)
                    continue
            if not self._transaction(connection, opened) or opened < self._reconnect_before:
                try:
                    connection.close()
                except pymysql.MySQLError:
                    pass
                connection = None
        if connection is not None:
            connection.close()

    def _transaction(self, connection, opened):
        """Runs one transaction and records its outcome. Returns false if the connection must be replaced."""
        row = f"{self._run}-{next(self._counter)}"
        sent_commit = False
        try:
            with connection.cursor() as cursor:
                cursor.execute("BEGIN")
                cursor.execute("INSERT INTO pairs VALUES (%s, 0)", (row,))
                cursor.execute("INSERT INTO pairs VALUES (%s, 1)", (row,))
                self._add_statements(cursor, row)
                sent_commit = True
                cursor.execute("COMMIT")
            with self._lock:
                self.acknowledged.add(row)
                self.acknowledged_at.append((time.monotonic(), opened))
            return True
        except (pymysql.MySQLError, OSError) as error:
            lost = not isinstance(error, pymysql.MySQLError) or error.args[0] in (0, 2006, 2013, 2055)
            with self._lock:
                (self.unknown if sent_commit and lost else self.refused).add(row)
            return False

    def _add_statements(self, cursor, row):
        """Lets a subclass do more in the transaction with the ID `row`."""

    def check(self, connection):
        """Compares the table with the recorded outcomes and returns a message for each violation."""
        with connection.cursor() as cursor:
            cursor.execute("SELECT id, half FROM pairs")
            halves = {}
            for row, half in cursor.fetchall():
                halves.setdefault(row, set()).add(int(half))
        violations = [f"{row} was acknowledged but is missing" for row in self.acknowledged - halves.keys()]
        violations += [f"{row} was refused but exists" for row in self.refused & halves.keys()]
        violations += [f"{row} has only one of its two rows" for row, parts in halves.items() if parts != {0, 1}]
        unexpected = halves.keys() - self.acknowledged - self.refused - self.unknown
        violations += [f"{row} was never written by this load" for row in unexpected if row.startswith(self._run)]
        return violations

    def summary(self):
        return f"{len(self.acknowledged)} acknowledged, {len(self.refused)} refused, {len(self.unknown)} unknown"


class BankLoad(WriteLoad):
    """Each transaction also transfers money between two accounts, and records that in a ledger."""
    ACCOUNTS = 50

    def prepare(self):
        super().prepare()
        with self.connect() as connection, connection.cursor() as cursor:
            cursor.execute("CREATE TABLE accounts (id INT PRIMARY KEY, balance BIGINT NOT NULL)")
            cursor.execute("CREATE TABLE ledger (n BIGINT AUTO_INCREMENT PRIMARY KEY, id VARCHAR(40), account INT, amount INT)")
            cursor.executemany("INSERT INTO accounts VALUES (%s, 0)", range(self.ACCOUNTS))
            connection.commit()

    def _add_statements(self, cursor, row):
        amount = random.randint(-100, 100)
        for account, change in zip(sorted(random.sample(range(self.ACCOUNTS), 2)), (amount, -amount)):
            cursor.execute("UPDATE accounts SET balance = balance + %s WHERE id = %s", (change, account))
            cursor.execute("INSERT INTO ledger (id, account, amount) VALUES (%s, %s, %s)", (row, account, change))

    def check(self, connection):
        with connection.cursor() as cursor:
            cursor.execute("SELECT id FROM accounts LEFT JOIN (SELECT account, SUM(amount) AS total FROM ledger GROUP BY account) AS sums "
                           "ON account = id WHERE balance <> COALESCE(total, 0)")
            violations = [f"the balance of account {account} differs from the ledger" for (account,) in cursor.fetchall()]
            cursor.execute("SELECT SUM(balance), (SELECT COUNT(*) FROM ledger) - (SELECT COUNT(*) FROM pairs) FROM accounts")
            total, surplus = cursor.fetchone()
        if total != 0 or surplus != 0:
            violations.append(f"the balances add up to {total}, and the ledger has {surplus} rows more than expected")
        return violations + super().check(connection)


def prepare_load(cluster, endpoint="main", threads=4):
    """Creates the database load_test and returns a WriteLoad, not yet started, that writes through `endpoint`.

    It also creates the table load_test.probe, which tests can use for single writes outside the load.
    """
    port = cluster.port(endpoint)
    load = WriteLoad(lambda: cluster.connect(port=port, database="load_test"), threads)
    cluster.query("CREATE DATABASE IF NOT EXISTS load_test")
    load.prepare()
    cluster.query("CREATE TABLE IF NOT EXISTS load_test.probe (id INT)")
    return load


def prepare_load_on_hosts(cluster, threads=4):
    """Returns a WriteLoad, not yet started, for a ThreeHosts cluster. Its clients connect through random hosts."""
    cluster.query("CREATE DATABASE IF NOT EXISTS load_test")
    load = WriteLoad(lambda: cluster.connect(database="load_test", timeout_s=8), threads)
    load.prepare()
    return load
