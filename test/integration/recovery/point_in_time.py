"""Runs a bank workload with failovers, destroys the cluster, and restores it from MinIO to random times.

Each restored state is checked against the history that the clients have seen.
"""
import collections
import contextlib
import dataclasses
import itertools
import json
import os
import random
import signal
import threading

import pymysql

from lib.backups import now_us, timestamp
from lib.cluster import eventually
from lib.services.minio import Minio
from lib.test_case import IntegrationTest

ACCOUNTS = 50
OPENING_BALANCE = 1000
RESTORES = 20


@dataclasses.dataclass
class Transfer:
    commit_sent_us: int
    acknowledged_us: int = None  # None if the client never learned the outcome.


class Bank:
    """Moves money between accounts on several threads, and records each transfer in a ledger table."""

    def __init__(self, cluster):
        self.cluster, self.port = cluster, cluster.port()
        self.transfers, self.ids, self.stopping = {}, itertools.count(1), threading.Event()
        self.threads = [threading.Thread(target=self.work) for _ in range(3)]
        cluster.query("CREATE DATABASE bank")
        cluster.query("CREATE TABLE bank.accounts (id INT PRIMARY KEY, balance INT NOT NULL, KEY (balance))")
        cluster.query("CREATE TABLE bank.ledger (id INT PRIMARY KEY, payer INT, payee INT, amount INT, memo LONGTEXT)")
        cluster.query("INSERT INTO bank.accounts VALUES " + ",".join(f"({n}, {OPENING_BALANCE})" for n in range(ACCOUNTS)))

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        for thread in self.threads:
            thread.join()

    def work(self):
        while not self.stopping.is_set():
            with contextlib.suppress(pymysql.MySQLError, OSError), contextlib.closing(self.cluster.connect(port=self.port)) as connection:
                while not self.stopping.is_set():
                    self.transfer(connection.cursor())

    def transfer(self, cursor):
        number, amount, (payer, payee) = next(self.ids), random.randint(1, 99), random.sample(range(ACCOUNTS), 2)
        cursor.execute("BEGIN")
        for account, change in sorted([(payer, -amount), (payee, amount)]):
            cursor.execute("UPDATE bank.accounts SET balance = balance + %s WHERE id = %s", (change, account))
        # A long memo makes the transaction large enough to be logged in several parts.
        cursor.execute("INSERT INTO bank.ledger VALUES (%s, %s, %s, %s, REPEAT(MD5(id), %s))",
                       (number, payer, payee, amount, 50_000 if number % 500 == 0 else 1))
        transfer = self.transfers[number] = Transfer(now_us())
        cursor.execute("COMMIT")
        transfer.acknowledged_us = now_us()

    def run_for(self, seconds):
        """Returns once transfers have been acknowledged over a period of this length."""
        def acknowledged_after(us):
            return any((transfer.acknowledged_us or 0) > us for transfer in list(self.transfers.values())[-20:])
        start_us = now_us()
        eventually(lambda: acknowledged_after(start_us), 60, "a transfer")
        end_us = now_us() + int(seconds * 1e6)
        eventually(lambda: acknowledged_after(end_us), 60, "further transfers")


class PointInTime(IntegrationTest):
    def run_bank_and_destroy(self, minio):
        """Returns the transfers, and the period in which they were made."""
        settings = {"backup_interval_ms": 250, "backup_export_interval_s": 2, "checkpoint_interval_ms": 1500}
        cluster = self.cluster(settings=settings, change=minio.configure)
        with contextlib.ExitStack() as destroy:
            destroy.callback(cluster.clean_up)
            cluster.start()
            eventually(lambda: cluster.status()["backup"]["latest_restorable_us"], 30, "the first restorable time")
            with Bank(cluster) as bank:
                start_us = now_us()
                bank.run_for(1.5)
                for fault in (lambda: cluster.kill(cluster.writer()), lambda: cluster.kill("az-c"),
                              lambda: os.kill(cluster.status()["backup"]["pid"], signal.SIGKILL), lambda: cluster.ctl("failover")):
                    fault()
                    bank.run_for(1.5)
                end_us = now_us()
                eventually(lambda: cluster.status()["backup"]["latest_restorable_us"] >= end_us, 30, "the backup to catch up")
                self.assertEqual(len(cluster.status()["backup"]["intervals"]), 1)
                bank.stopping.set()
                destroy.close()  # Kills all processes while transfers are in flight, and deletes every directory.
        self.assertFalse(cluster.directory.exists())
        return bank.transfers, start_us, end_us

    def restore(self, machine, minio, name, us):
        """Restores the time and returns the ledger, after checking it against the balances."""
        reply = json.loads(machine.ctl("cluster", "restore", name, "--from", minio.url, "--time", timestamp(us), "--json").stdout)
        host, port = next(each["address"] for each in reply["result"]["cluster"]["endpoints"] if each["type"] == "cluster").rsplit(":", 1)
        with pymysql.connect(host=host, port=int(port), user="admin", password="secret") as connection, connection.cursor() as cursor:
            cursor.execute("SELECT id, payer, payee, amount, memo = REPEAT(MD5(id), IF(id % 500, 1, 50000)) FROM bank.ledger")
            ledger = cursor.fetchall()
            cursor.execute("SELECT id, balance FROM bank.accounts FORCE INDEX (balance)")
            balances = dict(cursor.fetchall())
        machine.ctl("cluster", "delete", name, "--skip-final-snapshot")
        expected = collections.Counter({account: OPENING_BALANCE for account in range(ACCOUNTS)})
        for _, payer, payee, amount, memo_is_intact in ledger:
            expected.update({payer: -amount, payee: amount})
            self.assertTrue(memo_is_intact)
        self.assertEqual(balances, dict(expected), timestamp(us))
        return {row[0] for row in ledger}

    def test_every_restored_time_matches_the_acknowledged_history(self):
        def fresh_machine(config):
            config.update(aws=dict(minio.aws), backup={"enabled": False}, instances=config["instances"][:1], endpoints=config["endpoints"][:1])

        with Minio() as minio:
            transfers, start_us, end_us = self.run_bank_and_destroy(minio)
            self.assertGreater(sum("/manifests/" in key for key in minio.keys()), 2)
            earlier = set()
            with self.cluster(change=fresh_machine) as machine:
                for n, us in enumerate(sorted(random.randint(start_us, end_us) for _ in range(RESTORES))):
                    restored = self.restore(machine, minio, f"restored-{n}", us)
                    required = {number for number, each in transfers.items() if each.acknowledged_us and each.acknowledged_us <= us}
                    possible = {number for number, each in transfers.items() if each.commit_sent_us <= us}
                    self.assertEqual(required - restored, set(), f"acknowledged transfers are missing at {timestamp(us)}")
                    self.assertEqual(restored - possible, set(), f"later transfers are present at {timestamp(us)}")
                    self.assertEqual(earlier - restored, set(), f"transfers of an earlier time are missing at {timestamp(us)}")
                    earlier = restored
            self.assertTrue(earlier)
            self.report(f"{len(transfers)} transfers, {RESTORES} restores")
