"""A workload for PostgreSQL whose final state shows whether a commit was lost, invented or applied in part."""
import contextlib
import itertools
import random
import threading
import time

from lib.cluster import eventually
from lib.postgresql.clusters import psycopg2

ACCOUNTS = 2000
SCHEMA = f"""
    CREATE TABLE accounts (id int PRIMARY KEY, balance bigint NOT NULL, note text);
    CREATE INDEX ON accounts (balance);
    CREATE TABLE transfers (id bigint PRIMARY KEY, source int, target int, amount int, note text);
    INSERT INTO accounts SELECT n, 0, repeat(md5(n::text), 10) FROM generate_series(1, {ACCOUNTS}) n"""
TRANSFER = """
    UPDATE accounts SET balance = balance - %(amount)s WHERE id = %(source)s;
    UPDATE accounts SET balance = balance + %(amount)s WHERE id = %(target)s;
    INSERT INTO transfers VALUES (%(id)s, %(source)s, %(target)s, %(amount)s, repeat(md5(random()::text), %(amount)s))"""
WRONG_BALANCES = """
    SELECT count(*) FROM accounts LEFT JOIN (
        SELECT id, sum(amount) FROM (SELECT target AS id, amount FROM transfers UNION ALL SELECT source, -amount FROM transfers) moves GROUP BY id
    ) totals USING (id) WHERE balance <> coalesce(sum, 0)"""
MAINTENANCE = ("CHECKPOINT", "VACUUM accounts", "DROP TABLE IF EXISTS scratch",
               "CREATE TABLE IF NOT EXISTS scratch AS SELECT n, md5(n::text) FROM generate_series(1, 5000) n")


class Bank:
    """Runs transfers and maintenance in threads while it is entered. `connect` returns a new connection."""

    def __init__(self, connect, clients=3):
        self.connect, self.clients = connect, clients
        self.acknowledged, self.refused, self.ids = set(), set(), itertools.count()
        self.stopping = threading.Event()
        with contextlib.closing(connect()) as connection:
            connection.cursor().execute(SCHEMA)

    def __enter__(self):
        self.stopping.clear()
        self.threads = [threading.Thread(target=self.repeat, args=(step,), daemon=True) for step in [self.transfer] * self.clients + [self.maintain]]
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        for thread in self.threads:
            thread.join(120)

    def repeat(self, step):
        while not self.stopping.wait(0.02):
            with contextlib.suppress(psycopg2.Error), contextlib.closing(self.connect()) as connection:
                while not self.stopping.is_set():
                    step(connection.cursor())

    def transfer(self, cursor):
        source, target = sorted(random.sample(range(1, ACCOUNTS + 1), 2))  # This order avoids deadlocks.
        number = next(self.ids)
        try:
            cursor.execute(TRANSFER, {"id": number, "source": source, "target": target, "amount": random.randrange(1, 20)})
        except psycopg2.Error as error:
            # An I/O error must not be reported for a commit that becomes durable. After other errors, the outcome is unknown.
            if (error.pgcode or "").startswith(("53", "58", "XX")) or "PANIC" in str(error):
                self.refused.add(number)
            raise
        self.acknowledged.add(number)
        time.sleep(0.002)

    def maintain(self, cursor):
        cursor.execute(random.choice(MAINTENANCE))
        time.sleep(0.2)

    def wait_for_progress(self, commits=20, timeout_s=120):
        goal = len(self.acknowledged) + commits
        eventually(lambda: len(self.acknowledged) >= goal, timeout_s, f"{commits} more commits")

    def problems(self, connection=None, acknowledged=None, keep_open=False):
        """Returns a description of each violation. The arguments select a copy of the cluster, and the commits that it must have."""
        acknowledged = set(self.acknowledged if acknowledged is None else acknowledged)
        with (contextlib.nullcontext if keep_open else contextlib.closing)(connection or self.connect()) as used, used.cursor() as cursor:
            cursor.execute("SELECT id FROM transfers")
            stored = {number for number, in cursor}
            cursor.execute(WRONG_BALANCES)
            counts = {"acknowledged transfers are missing": len(acknowledged - stored), "refused transfers exist": len(self.refused & stored),
                      "balances are wrong": cursor.fetchone()[0]}
        return [f"{count} {text}" for text, count in counts.items() if count]
