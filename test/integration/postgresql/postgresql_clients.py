"""Tests how clients reach a PostgreSQL cluster, and the commands that administer its sessions, password and parameters."""
import concurrent.futures
import contextlib
import json
import socket
import struct
import subprocess

from lib.cluster import eventually
from lib.postgresql.clusters import PostgresqlCluster, PostgresqlTest, connect, installed_versions, psycopg2, query, run_client
from lib.runtime_clusters import ctl_json
from lib.test_case import sanitize


def add_endpoints(config):
    config["database_name"] = "app"
    config["endpoints"] += [{"name": "closed", "type": "cluster", "listen": "127.0.0.1:0", "allow": ["10.0.0.0/8"]},
                            {"name": "local", "type": "cluster", "listen": f"unix:{config['data_dir']}/.s.PGSQL.5432"}]


@sanitize
class Clients(PostgresqlTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server = cls.enterClassContext(PostgresqlCluster(cls.build, change=add_endpoints))

    def reader(self):
        return {"db-1": "db-2", "db-2": "db-1"}[self.server.writer()]

    def test_the_status_names_the_engine(self):
        eventually(lambda: self.server.status()["engine_version"] == str(installed_versions()[-1]))
        self.assertEqual(self.server.status()["engine"], "aurora-postgresql")

    def test_a_client_verifies_the_certificate_and_keeps_its_address(self):
        authority = self.server.directory / "ca.pem"
        authority.write_text(self.server.ctl("certificate", "export").stdout)
        verified = {"sslmode": "verify-full", "sslrootcert": str(authority), "dbname": "app"}
        with contextlib.closing(eventually(lambda: self.server.connect(**verified))) as connection, connection.cursor() as cursor:
            cursor.execute("SELECT ssl, host(inet_client_addr()), inet_client_port() FROM pg_stat_ssl WHERE pid = pg_backend_pid()")
            with socket.fromfd(connection.fileno(), socket.AF_INET, socket.SOCK_STREAM) as own:
                self.assertEqual(cursor.fetchall(), [(True, *own.getsockname())])

    def test_a_password_is_required(self):
        for user, message in (("admin", "password authentication failed"), ("sixfoldadmin", "rejects connection")):
            for address in (self.server.address(), (str(self.server.directory / "var"), 5432)):
                with self.assertRaisesRegex(psycopg2.OperationalError, message):
                    connect(address, user=user, password="wrong")

    def test_a_client_cancels_its_query(self):
        with contextlib.closing(self.server.connect()) as connection, concurrent.futures.ThreadPoolExecutor() as executor:
            sleeping = executor.submit(connection.cursor().execute, "SELECT pg_sleep(100)")
            eventually(lambda: self.server.query("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'"))
            connection.cancel()
            self.assertIsInstance(sleeping.exception(30), psycopg2.errors.QueryCanceled)

    def test_each_kind_of_endpoint(self):
        for endpoint, is_reader in ((self.server.writer(), False), (self.reader(), True), ("main-ro", True)):
            eventually(lambda: self.server.query("SELECT pg_is_in_recovery()", endpoint=endpoint) == [(is_reader,)])
        self.assertIn("1 row", self.server.ctl("sql", "--endpoint", "local", "-e", "SELECT 1").stdout)
        with self.assertRaisesRegex(psycopg2.OperationalError, "'127.0.0.1' is not allowed"):
            self.server.connect("closed")

    def test_a_reader_lists_its_parameters_and_sessions(self):
        with contextlib.closing(self.server.connect(self.reader())) as connection:
            self.assertIn("work_mem", self.server.ctl("parameter", "list", "--all", "--instance", self.reader()).stdout)
            listed = ctl_json(self.server, "session", "list", "--instance", self.reader())["sessions"]
            self.assertIn(connection.get_backend_pid(), [each["id"] for each in listed])
            self.assertEqual({each["user"] for each in listed}, {"admin"})

    def test_pgbench_connects_for_each_transaction(self):
        self.assert_succeeds(run_client(self.server.address(), "pgbench", "--initialize"))
        self.assertIn("processed: 120/120", self.assert_succeeds(run_client(self.server.address(), "pgbench", "-C", "-c", 12, "-j", 4, "-t", 10)))
        eventually(lambda: self.server.instance(self.server.writer())["sessions"] == 0)

    def test_many_silent_and_hostile_clients_do_no_harm(self):
        for endpoint in ("main", "main-ro", "closed", self.reader()):
            address = self.server.address(endpoint)
            with contextlib.ExitStack() as clients:
                for number in range(150):
                    client = clients.enter_context(socket.create_connection(address))
                    client.sendall((b"", b"\xff" * 9, struct.pack(">II", 0, 0), struct.pack(">I", 9000))[number % 4])
        eventually(lambda: self.server.instance(self.server.writer())["sessions"] == 0)
        self.assertEqual(self.server.query("SELECT 1"), [(1,)])

    def test_temporary_tables_and_sorts_spill_to_local_files(self):
        rows = self.server.query("SET work_mem = '64kB'", "SET temp_buffers = '800kB'",
                                 "CREATE TEMP TABLE t AS SELECT n, md5(n::text) FROM generate_series(1, 50000) n",
                                 "SELECT count(*) FROM (SELECT * FROM t ORDER BY md5 OFFSET 1) sorted")
        self.assertEqual(rows, [(49999,)])

    def test_time_zones_are_listed_and_jit_is_unavailable(self):
        self.assertEqual(self.server.query("SET jit = on", "SELECT count(*) > 300, pg_jit_available() FROM pg_timezone_names"), [(True, False)])

    def test_a_tablespace_outside_the_volume_is_refused(self):
        self.server.query("COPY (SELECT) TO PROGRAM 'cat >/dev/null; mkdir /tmp/space'")
        with self.assertRaisesRegex(psycopg2.Error, "could not create symbolic link"):
            self.server.query("CREATE TABLESPACE elsewhere LOCATION '/tmp/space'")

    def test_sessions_are_listed_and_ended(self):
        with contextlib.closing(self.server.connect()) as holder, contextlib.closing(self.server.connect()) as waiter, \
                concurrent.futures.ThreadPoolExecutor() as executor:
            holder.cursor().execute("SELECT pg_advisory_lock(1)")
            waiting = executor.submit(waiter.cursor().execute, "SELECT pg_advisory_lock(1), 'password hunter2'")
            blocked = eventually(lambda: next(each for each in ctl_json(self.server, "session", "list")["sessions"] if each["lock_wait"]))
            self.assertEqual((blocked["user"], blocked["lock_wait"]["blocked_by"]), ("admin", [holder.get_backend_pid()]))
            self.assertNotIn("hunter2", blocked["statement"])
            self.server.ctl("session", "kill", str(holder.get_backend_pid()))
            waiting.result(30)

    def test_a_session_of_a_dropped_role_is_listed_and_ended(self):
        self.server.query("CREATE ROLE dropped LOGIN PASSWORD 'secret'")
        with contextlib.closing(self.server.connect(user="dropped")) as connection:
            self.server.query("DROP ROLE dropped")
            self.assertIn(f"{connection.get_backend_pid()} ", self.server.ctl("session", "list").stdout)
            self.server.ctl("session", "kill", str(connection.get_backend_pid()))
            eventually(lambda: self.server.query(f"SELECT FROM pg_stat_activity WHERE pid = {connection.get_backend_pid()}") in ([], None))

    def test_a_session_with_another_encoding_is_listed(self):
        self.server.query("CREATE DATABASE latin TEMPLATE template0 ENCODING LATIN1 LOCALE 'C'")
        with contextlib.closing(self.server.connect(dbname="latin")) as connection:
            connection.cursor().execute("BEGIN; SELECT 1 AS café")
            self.assertIn("BEGIN; SELECT 1 AS caf\\351", [each["statement"] for each in ctl_json(self.server, "session", "list")["sessions"]])

    def test_the_master_password_is_reset(self):
        def reset(password):
            subprocess.run([self.server.programs / "sixfoldctl", "--config", self.server.config_path, "password", "set"], input=password, text=True,
                           check=True, capture_output=True)
        self.server.query("ALTER ROLE ALL SET session_preload_libraries = missing")
        reset("secret")  # The instance's own login ignores that setting.
        self.server.query("ALTER ROLE ALL RESET ALL", "ALTER ROLE admin SET session_preload_libraries = missing",
                          "ALTER ROLE admin NOLOGIN NOSUPERUSER", options="-c session_preload_libraries=")
        reset("it's \\ 100%")
        self.assertEqual(self.server.query("SHOW is_superuser", password="it's \\ 100%"), [("on",)])
        reset("secret")

    def test_a_waiting_client_is_served_by_the_next_writer(self):
        address = self.server.address()
        with self.server.stalled(self.reader()), concurrent.futures.ThreadPoolExecutor() as executor:
            self.server.kill(self.server.writer())
            self.assertEqual(executor.submit(eventually, lambda: query(address, "SELECT 1"), 60).result(), [(1,)])
        self.server.wait()


class Parameters(PostgresqlTest):
    def test_parameters_are_checked_and_applied(self):
        def shows(expected, instance="db-1"):
            return all(cluster.query(f"SHOW {name}", endpoint=instance) == [(value,)] for name, value in expected.items())
        with self.cluster() as cluster:
            for assignment, message in (("work_mem=much", 'invalid value for parameter "work_mem"'), ("sql_mode=1", "unrecognized"),
                                        ("fsync=off", "fsync cannot be set"), ("wal_level=minimal", "replica or logical"),
                                        ("include=/etc/passwd", "unrecognized"), ("rds.restrict_password_commands=1", "not supported")):
                self.assertIn(message, cluster.ctl("parameter", "set", assignment, check=False).stderr)
            dynamic = {"work_mem": "9MB", "app.text": "it's \\ #1", "TimeZone": "Europe/Berlin", "log_statement": "ddl", "statement_timeout": "5min"}
            cluster.ctl("parameter", "set", *(f"{name}={value}" for name, value in dynamic.items()), "max_files_per_process=900", "rds.logical_replication=1",
                        "app.jwt.secret=1")
            for instance in ("db-1", "db-2"):
                eventually(lambda: shows(dynamic, instance))
                eventually(lambda: cluster.instance(instance)["pending_reboot"] == ["app.jwt.secret", "max_files_per_process", "rds.logical_replication"])
            cluster.query("ALTER SYSTEM SET fsync = off", "ALTER SYSTEM SET lock_timeout = '7s'")
            cluster.ctl("instance", "reboot", "--all")
            self.assertTrue(shows({**dynamic, "fsync": "on", "max_files_per_process": "900", "wal_level": "logical", "app.jwt.secret": "1"}))
            rows = json.loads(cluster.ctl("parameter", "list", "--all", "--json").stdout)
            self.assertEqual({row["name"]: (row["value"], row["source"]) for row in rows if row["source"] != "default"},
                             {**{name.lower(): (value, "cluster") for name, value in dynamic.items() if name != "app.text"},
                              "max_files_per_process": ("900", "cluster"), "lock_timeout": ("7s", "alter system")})

    def test_a_new_parameter_group_is_for_the_engine_of_the_cluster(self):
        with self.cluster(instances=1) as cluster:
            cluster.ctl("parameter-group", "create", "tuned", "work_mem=5MB")
            cluster.ctl("parameter-group", "assign", "tuned")
            eventually(lambda: cluster.query("SHOW work_mem") == [("5MB",)])
            self.assertRegex(cluster.ctl("parameter-group", "list").stdout, r"default.aurora-postgresql\d+ +cluster")

    def test_tls_can_be_required(self):
        with self.cluster(change=lambda config: config.update(parameters={"rds.force_ssl": 1})) as cluster:
            for endpoint in ("db-1", "db-2"):
                self.assertEqual(cluster.query("SELECT 1", endpoint=endpoint, sslmode="require"), [(1,)])
                with self.assertRaisesRegex(psycopg2.OperationalError, "no encryption"):
                    cluster.connect(endpoint, sslmode="disable")
            cluster.ctl("parameter", "unset", "rds.force_ssl")
            eventually(lambda: cluster.query("SELECT 1", sslmode="disable"))

    def test_a_parameter_corrects_a_dynamic_setting_that_prevents_the_start(self):
        with self.cluster(instances=1) as cluster:
            cluster.allow_error("promotion failed|PostgreSQL has not started")
            cluster.query("ALTER SYSTEM SET ssl_ciphers = nonsense")
            cluster.kill("db-1")
            eventually(lambda: "could not set the cipher list" in cluster.ctl("status", check=False).stdout, 60)
            cluster.ctl("parameter", "set", "ssl_ciphers=HIGH")
            cluster.await_writer()

    def test_a_parameter_corrects_a_setting_that_prevents_the_start(self):
        with self.cluster(instances=1, settings={"wait_for_writer_ms": 300}) as cluster:
            cluster.allow_error("promotion failed|PostgreSQL has not started")
            cluster.query("ALTER SYSTEM SET shared_preload_libraries = missing")
            cluster.kill("db-1")
            eventually(lambda: 'could not access file "missing"' in cluster.ctl("status", check=False).stdout, 60)
            with self.assertRaisesRegex(psycopg2.OperationalError, "No instance is available for endpoint 'main'"):
                cluster.connect()
            cluster.ctl("parameter", "set", "shared_preload_libraries=pg_stat_statements")
            cluster.await_writer()

    def test_a_failed_recovery_is_reported_with_its_cause(self):
        with self.cluster(instances=1) as cluster:
            cluster.allow_error("promotion failed|PostgreSQL has not started")
            cluster.query("ALTER SYSTEM SET max_prepared_transactions = 1")
            cluster.ctl("instance", "reboot", "db-1")
            cluster.query("BEGIN; PREPARE TRANSACTION 'p'", "ALTER SYSTEM RESET ALL", "CHECKPOINT")
            cluster.kill("db-1")
            eventually(lambda: "HINT:  Increase max_prepared_transactions" in cluster.ctl("status", check=False).stdout, 60)
            cluster.ctl("parameter", "set", "max_prepared_transactions=1")
            cluster.await_writer()

    def test_a_renewed_certificate_is_served(self):
        with self.cluster(instances=1) as cluster:
            authority = cluster.directory / "ca.pem"
            authority.write_text(cluster.ctl("certificate", "export").stdout)
            verified = {"host": "db.example.com", "hostaddr": "127.0.0.1", "port": cluster.port(), "user": "admin", "password": "secret",
                        "dbname": "postgres", "sslmode": "verify-full", "sslrootcert": str(authority)}
            self.assertRaises(psycopg2.OperationalError, psycopg2.connect, **verified)
            cluster.rewrite(lambda config: config["endpoints"][0].update(aliases=["db.example.com"]))
            cluster.ctl("apply")
            eventually(lambda: psycopg2.connect(**verified), 60).close()
