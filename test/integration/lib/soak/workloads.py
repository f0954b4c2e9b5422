"""The clients of the soak test: a bank, a shop, and changes of the shop's schema.

Each keeps its amount of data within a bound, so that any lasting growth of a server is a leak.
"""
import collections
import contextlib
import copy
import itertools
import json
import random
import threading

import pymysql

from lib.cluster import Failure
from lib.replication.binlog import run
from lib.workload import BankLoad

DATABASES = ("bank", "shop")
# A fault may cause these errors, and those of a lost connection. Any other error is a failure of the test.
FAULT_ERRORS = {1021: "ER_DISK_FULL", 1040: "ER_CON_COUNT_ERROR", 1053: "ER_SERVER_SHUTDOWN", 1205: "ER_LOCK_WAIT_TIMEOUT", 1213: "ER_LOCK_DEADLOCK",
                1290: "ER_OPTION_PREVENTS_STATEMENT", 1317: "ER_QUERY_INTERRUPTED", 1836: "ER_READ_ONLY_MODE"}
CONNECTION_ERRORS = (0, 2003, 2006, 2013, 2055)


class Gate:
    """Lets the test stop all clients between two transactions."""

    def __init__(self):
        self._changed, self._closed, self._running = threading.Condition(), False, 0

    @contextlib.contextmanager
    def transaction(self):
        with self._changed:
            self._changed.wait_for(lambda: not self._closed)
            self._running += 1
        try:
            yield
        finally:
            with self._changed:
                self._running -= 1
                self._changed.notify_all()

    @contextlib.contextmanager
    def closed(self):
        try:
            with self._changed:
                self._closed = True
                if not self._changed.wait_for(lambda: self._running == 0, 180):
                    raise Failure("a transaction has not ended within 180 s")
            yield
        finally:
            with self._changed:
                self._closed = False
                self._changed.notify_all()


class Bank(BankLoad):
    """A BankLoad at a moderate rate, whose history is deleted once it has been checked."""

    def __init__(self, cluster, gate):
        super().__init__(lambda: cluster.connect(database="bank"), threads=3)
        self.gate, self.totals = gate, collections.Counter()

    def _transaction(self, connection, opened):
        self._stopping.wait(0.05)
        with self.gate.transaction():
            return super()._transaction(connection, opened)

    def settle(self, connection):
        """Checks the outcome of all transactions so far, and deletes their rows. The gate must be closed."""
        # A client that has given up may have left a transaction behind, which can still commit.
        run(connection, "USE bank", "BEGIN", "SELECT * FROM accounts FOR UPDATE")
        if violations := self.check(connection):
            raise Failure(f"the bank has {len(violations)} violations: {violations[:10]}")
        run(connection, "DELETE FROM pairs", "DELETE FROM ledger", "UPDATE accounts SET balance = 0", "COMMIT")
        self.totals.update(acknowledged=len(self.acknowledged), refused=len(self.refused), unknown=len(self.unknown))
        self.acknowledged, self.refused, self.unknown, self.acknowledged_at = set(), set(), set(), []

    def so_far(self):
        """Returns a load whose check() accepts any copy of the database that is taken from now on."""
        with self._lock:
            earlier = copy.copy(self)
            earlier.acknowledged, earlier.refused = set(self.acknowledged), set(self.refused)
        earlier._run = "another run"  # The rows of later transactions are then ignored.
        return earlier


class Client(threading.Thread):
    """Calls `step` with a connection every `pause_s` seconds, and reconnects after each error."""

    def __init__(self, gate, connect, step, pause_s):
        super().__init__(daemon=True)
        self.gate, self.connect, self.step, self.pause_s = gate, connect, step, pause_s
        self.stopping, self.outcomes, self.violations = threading.Event(), collections.Counter(), []

    def run(self):
        while not self.stopping.wait(self.pause_s):
            try:
                with contextlib.closing(self.connect()) as connection:
                    self._use(connection)
            except pymysql.MySQLError as error:
                code = error.args[0] if isinstance(error.args[0], int) else 0
                if code in FAULT_ERRORS or code in CONNECTION_ERRORS:
                    self.outcomes[FAULT_ERRORS.get(code, "lost connection")] += 1
                else:
                    self.violations.append(f"{self.step.__name__}: {error}")
            except Exception as error:  # The main thread reports it.
                self.violations.append(f"{self.step.__name__}: {error!r}")

    def _use(self, connection):
        for _ in range(200):  # Sessions come and go, as they do in a connection pool.
            with self.gate.transaction():
                self.step(connection)
            self.outcomes["succeeded"] += 1
            if self.stopping.wait(self.pause_s):
                return


CUSTOMERS, ORDERS, DOCUMENTS = 200, 1500, 100
SHOP = (
    "CREATE TABLE customers (id INT PRIMARY KEY, name VARCHAR(40) NOT NULL, orders INT NOT NULL DEFAULT 0, profile JSON, UNIQUE KEY (name))",
    "CREATE TABLE orders (id BIGINT AUTO_INCREMENT PRIMARY KEY, customer INT NOT NULL, state ENUM('new', 'sent') NOT NULL DEFAULT 'new', "
    "total DECIMAL(12, 2) NOT NULL, placed DATETIME(6) NOT NULL DEFAULT NOW(6), KEY (state, id), FOREIGN KEY (customer) REFERENCES customers (id))",
    "CREATE TABLE items (order_id BIGINT, line INT, price DECIMAL(10, 2) NOT NULL, note VARCHAR(200), PRIMARY KEY (order_id, line), "
    "FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE)",
    "CREATE TABLE documents (id BIGINT AUTO_INCREMENT PRIMARY KEY, body MEDIUMTEXT NOT NULL)",
    "CREATE TRIGGER placed AFTER INSERT ON orders FOR EACH ROW UPDATE customers SET orders = orders + 1 WHERE id = NEW.customer",
    "CREATE TRIGGER removed AFTER DELETE ON orders FOR EACH ROW UPDATE customers SET orders = orders - 1 WHERE id = OLD.customer",
    "INSERT INTO customers (id, name) VALUES " + ", ".join(f"({number}, 'customer {number}')" for number in range(CUSTOMERS)),
)
INCONSISTENCIES = """
    SELECT 'order', id FROM shop.orders WHERE NOT total <=> (SELECT SUM(price) FROM shop.items WHERE order_id = id) UNION ALL
    SELECT 'customer', id FROM shop.customers c WHERE orders <> (SELECT COUNT(*) FROM shop.orders WHERE customer = c.id) UNION ALL
    SELECT 'item', order_id FROM shop.items WHERE order_id NOT IN (SELECT id FROM shop.orders)"""


def trim(connection, table, rows):
    """Deletes the oldest rows of a table, so that `rows` remain."""
    for (newest,) in run(connection, f"SELECT id FROM {table} ORDER BY id DESC LIMIT {rows}, 1"):
        run(connection, f"DELETE FROM {table} WHERE id <= {newest}")


def place_order(connection):
    customer, prices = random.randrange(CUSTOMERS), [random.randrange(1, 10_000) for _ in range(random.randint(1, 5))]
    profile = json.dumps({"last_prices": prices})
    items = ", ".join(f"(LAST_INSERT_ID(), {line}, {price} / 100, '{random.randbytes(40).hex()}')" for line, price in enumerate(prices))
    run(connection, "BEGIN", f"UPDATE customers SET profile = '{profile}' WHERE id = {customer}",
        f"INSERT INTO orders (customer, total) VALUES ({customer}, {sum(prices)} / 100)",
        f"INSERT INTO items (order_id, line, price, note) VALUES {items}", "COMMIT")


def send_orders(connection):
    run(connection, "UPDATE orders SET state = 'sent' WHERE state = 'new' ORDER BY id LIMIT 100",
        f"INSERT INTO documents (body) VALUES ('{random.randbytes(random.randrange(20_000)).hex()}')")
    trim(connection, "orders", ORDERS)
    trim(connection, "documents", DOCUMENTS)


def audit_shop(connection):
    if found := run(connection, INCONSISTENCIES):
        raise Failure(f"the shop is inconsistent: {found[:10]}")


def change_schema(connection):
    """Makes a random change or undoes it, depending on whether it is in effect."""
    column = "SELECT 1 FROM information_schema.columns WHERE table_schema = 'shop' AND table_name = '{}' AND column_name = '{}'".format
    index = "SELECT 1 FROM information_schema.statistics WHERE table_schema = 'shop' AND index_name = '{}'".format
    is_in_effect, change, undo = random.choice((
        (column("orders", "gift"), "ALTER TABLE orders ADD gift BOOL NOT NULL DEFAULT FALSE", "ALTER TABLE orders DROP gift"),
        (column("items", "tax"), "ALTER TABLE items ADD tax DECIMAL(12, 4) AS (price * 0.19) STORED", "ALTER TABLE items DROP tax"),
        (index("by_note"), "CREATE INDEX by_note ON items (note)", "DROP INDEX by_note ON items"),
        (index("by_time"), "CREATE INDEX by_time ON orders (placed, customer)", "DROP INDEX by_time ON orders"),
        (column("archive", "id"), "CREATE TABLE archive (PRIMARY KEY (id)) SELECT id, total FROM orders", "DROP TABLE archive"),
        ("SELECT 1", None, "ALTER TABLE documents FORCE")))
    # The lock keeps this session from deciding while the statement of a session that the client has given up is still running.
    if run(connection, "SELECT GET_LOCK('schema', 5)") == ((1,),):
        run(connection, undo if run(connection, is_in_effect) else change, "DO RELEASE_LOCK('schema')")


class Workloads:
    """Creates the databases, and runs all clients while it is entered as a context manager."""

    def __init__(self, cluster):
        self.gate = Gate()
        self.bank = Bank(cluster, self.gate)
        with cluster.connect(timeout_s=60) as connection:
            run(connection, "CREATE DATABASE bank", "CREATE DATABASE shop", "USE shop", *SHOP)
        self.bank.prepare()

        def connect_to(port):
            return lambda: cluster.connect(port=port, database="shop", timeout_s=20)
        self.clients = [Client(self.gate, connect_to(port), step, pause_s) for port, step, pause_s in (
            (3306, place_order, 0.05), (3306, place_order, 0.05), (3306, send_orders, 0.5), (3307, audit_shop, 1), (3306, change_schema, 5))]

    def __enter__(self):
        for client in (self.bank, *self.clients):
            client.start()
        return self

    def __exit__(self, *_):
        for client in self.clients:
            client.stopping.set()
        self.bank.stop()
        for client in self.clients:
            client.join(60)

    def check_clients(self):
        if violations := list(itertools.chain.from_iterable(client.violations for client in self.clients)):
            raise Failure(f"the shop has {len(violations)} violations: {violations[:10]}")

    def outcomes(self):
        """Returns the number of each outcome, by workload."""
        outcomes = collections.defaultdict(collections.Counter, bank=self.bank.totals)
        for client in self.clients:
            outcomes[client.step.__name__.replace("_", " ")].update(client.outcomes)
        return outcomes
