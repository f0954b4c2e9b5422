"""Tests a PostgreSQL cluster on several hosts: relayed clients, the loss of the writer's host, partitions, clones and restores."""
import concurrent.futures
import contextlib
import random

from lib.cluster import eventually
from lib.many_hosts_cluster import ManyHosts
from lib.postgresql.bank import Bank
from lib.postgresql.clusters import SETTINGS, PostgresqlTest, as_postgresql, connect, psycopg2, query
from lib.runtime_clusters import address_of
from lib.test_case import slow
from lib.three_hosts_cluster import run, three_hosts_skip_reason

CLIENT_ADDRESS = "10.77.0.254"
# Sends a PROXY header that claims the address of the instance's own connections, and then logs in as their role.
FORGED_LOGIN = """
import socket, struct, sys
client = socket.create_connection((sys.argv[1], int(sys.argv[2])))
client.sendall(b"\\r\\n\\r\\n\\0\\r\\nQUIT\\n\\x21\\x11\\0\\x0c" + socket.inet_aton(sys.argv[3]) + bytes(8))
assert client.recv(1) == b"+"
startup = struct.pack(">I", 3 << 16) + b"user\\0sixfoldadmin\\0database\\0postgres\\0\\0"
try:
    client.sendall(struct.pack(">I", 4 + len(startup)) + startup)
    print(client.recv(1).decode() or "closed")
except OSError:
    print("closed")
"""


class OnHosts(PostgresqlTest):
    def start(self, compute_hosts=0):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        self.first = ManyHosts(self.build, SETTINGS, lambda config: as_postgresql(config, instances=3), compute_hosts)
        self.enterContext(self.first.with_shared_backup()).allow_error("promotion failed")
        self.hosts, self.login = list(self.first.hosts.values()), {"password": self.first.password}
        return self.first

    def connect(self, host=None):
        return connect(((host or random.choice(self.hosts)).address, 3306), **self.login, connect_timeout=3, tcp_user_timeout=3000, keepalives_idle=1,
                       keepalives_interval=1)

    def writers_host(self):
        return self.first.host_of(eventually(self.hosts[0].writer))

    def check(self, bank):
        self.first.wait()
        self.assertEqual(bank.problems(), [])
        for host in self.hosts:
            for _ in range(2):  # Two connections at once reach both readers.
                reader = self.enterContext(contextlib.closing(connect((host.address, 3307), **self.login)))
                eventually(lambda: bank.problems(reader, keep_open=True) == [], 60, "the reader", interval_s=0.2)
        self.assert_no_corruption((self.hosts[0].address, 3306), **self.login)

    def test_relayed_clients_and_the_loss_of_the_writers_host(self):
        cluster = self.start()
        lost = self.writers_host()
        other = cluster.others(lost)[0]
        with contextlib.closing(self.connect(other)) as connection, concurrent.futures.ThreadPoolExecutor() as executor:
            cursor = connection.cursor()
            cursor.execute("SELECT ssl, host(inet_client_addr()) FROM pg_stat_ssl WHERE pid = pg_backend_pid()")
            self.assertEqual(cursor.fetchall(), [(True, CLIENT_ADDRESS)])
            sleeping = executor.submit(cursor.execute, "SELECT pg_sleep(100)")
            eventually(lambda: query((lost.address, 3306), "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'", **self.login))
            connection.cancel()
            self.assertIsInstance(sleeping.exception(30), psycopg2.errors.QueryCanceled)
        with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor() as executor:
            eventually(lambda: query((lost.address, 3306), "SELECT count(*) = 2 FROM pg_stat_replication", **self.login)[0][0])
            for connection in [stack.enter_context(contextlib.closing(connect((lost.address, 3307), **self.login))) for _ in range(2)]:
                sleeping = executor.submit(connection.cursor().execute, "SELECT pg_sleep(100) WHERE pg_is_in_recovery()")
                eventually(lambda: connection.cancel() or sleeping.done(), interval_s=0.2)
                self.assertIsInstance(sleeping.exception(), psycopg2.errors.QueryCanceled)
        port = str(7410 + int(lost.writer()[-1]))
        for claimed, answer in (("10.0.0.1", "E"), ("0.0.0.1", "E"), ("0.0.0.0", "closed")):
            self.assertEqual(run(*other.inside("/usr/bin/python3", "-c", FORGED_LOGIN, lost.address, port, claimed)).stdout.strip(), answer)
        with Bank(self.connect) as bank:
            bank.wait_for_progress()
            lost.kill()
            bank.wait_for_progress(50)
            lost.start()
        self.check(bank)

    @slow
    def test_a_writer_that_is_cut_off_serves_no_stale_rows(self):
        cluster = self.start()
        isolated = self.writers_host()
        other = cluster.others(isolated)[0]
        with Bank(self.connect) as bank, contextlib.closing(self.connect(isolated)) as stale:
            stale.cursor().execute("CREATE TABLE t AS SELECT 'old' AS text; TABLE t")
            for each in cluster.others(isolated):
                isolated.drop_packets_to(each)
            eventually(lambda: other.writer() not in (None, isolated.writer()) and query((other.address, 3306), "UPDATE t SET text = 'new' RETURNING 1",
                                                                                         **self.login), 120, "another writer")
            with self.assertRaises(psycopg2.OperationalError):
                stale.cursor().execute("TABLE t")
            isolated.heal()
            bank.wait_for_progress(50)
        self.check(bank)

    @slow
    def test_a_clone_and_a_restore_fail_over(self):
        cluster = self.start()
        with Bank(self.connect) as bank:
            bank.wait_for_progress(50)
        self.hosts[0].ctl("snapshot", "create", "s")
        for name, options in ((cluster.id + "-clone", ["clone"]), (cluster.id + "-old", ["restore", "--snapshot", "s"])):
            self.hosts[1].ctl("cluster", *options, name, timeout_s=180)
            self.hosts[2].ctl("--cluster", name, "wait")
            self.hosts[2].ctl("--cluster", name, "failover")
            for host in self.hosts:
                self.assertEqual(bank.problems(connect(address_of(host, name), **self.login)), [], name)

    @slow
    def test_instances_on_hosts_without_storage(self):
        self.start(compute_hosts=2)
        with Bank(self.connect) as bank:
            for target in ("db-2", "db-1"):
                bank.wait_for_progress(50)
                self.hosts[0].ctl("failover", "--to", target)
            bank.wait_for_progress(50)
        self.check(bank)
