"""Tests a cluster with unmodified clients: mysql, mysqldump, mysqlshow, sysbench, monitoring tools, and the queries
that Aurora-aware drivers send.
"""
import contextlib
import os
import re
import shutil
import socket
import subprocess
import time
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor, wait

import pymysql

from lib.cluster import eventually
from lib.test_case import IntegrationTest, check

SYSBENCH = ["oltp_point_select", "oltp_read_only", "oltp_read_write", "oltp_write_only", "oltp_update_index",
            "oltp_update_non_index", "oltp_insert", "oltp_delete", "select_random_points", "select_random_ranges",
            "bulk_insert"]

SHOP = """
CREATE TABLE customer (
  id INT UNSIGNED NOT NULL AUTO_INCREMENT, name VARCHAR(60) NOT NULL, email VARCHAR(80) DEFAULT NULL,
  born DATE DEFAULT NULL, balance DECIMAL(10,2) NOT NULL DEFAULT '0.00', level ENUM('new','known','gold') NOT NULL DEFAULT 'new',
  flags SET('a','b','c') DEFAULT NULL, photo BLOB, note TEXT, updated TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP,
  PRIMARY KEY (id), UNIQUE KEY email (email), KEY by_name (name(10), born)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4;
CREATE TABLE purchase (
  id BIGINT NOT NULL AUTO_INCREMENT, customer_id INT UNSIGNED NOT NULL, at DATETIME(3) NOT NULL, total DOUBLE NOT NULL, bits BIT(10),
  PRIMARY KEY (id), KEY customer_id (customer_id),
  CONSTRAINT purchase_customer FOREIGN KEY (customer_id) REFERENCES customer (id) ON DELETE CASCADE);
INSERT INTO customer (name, email, born, balance, level, flags, photo, note) VALUES
  ('Ann ''Quote'' \\\\ Slash', 'ann@example.com', '1990-02-28', 12.50, 'gold', 'a,c', x'00FF1027', 'line one\\nline two'),
  ('Bjørn Ünïcode 漢字 😀', NULL, NULL, -3.25, 'known', '', '', ''), ('Cy', 'cy@example.com', '2000-01-01', 0, 'new', NULL, NULL, NULL);
INSERT INTO purchase (customer_id, at, total, bits) VALUES (1, '2024-05-06 07:08:09.123', 1e100, b'1000000001'), (2, '1999-12-31 23:59:59.999', -0.5, NULL);
CREATE VIEW rich AS SELECT id, name FROM customer WHERE balance > 0;
"""


class StockClients(IntegrationTest):
    def run_client(self, cluster, *arguments, endpoint="main", stdin=None, check=True):
        program, rest = arguments[0], arguments[1:]
        done = subprocess.run([program, "-h127.0.0.1", f"-P{cluster.port(endpoint)}", "-uadmin", "-psecret", *rest],
                              input=stdin, capture_output=True, encoding="utf-8", errors="surrogateescape",
                              timeout=120 * cluster.slow)
        if check:
            self.assertEqual(done.returncode, 0, f"{' '.join(arguments)}: {done.stderr}")
        return done

    def test_metrics_reflect_activity(self):
        with self.cluster(change=lambda c: c.update(metrics="127.0.0.1:0")) as cluster:
            address = cluster.status()["metrics"]
            for _ in range(5):
                cluster.query("SELECT 1")

            def metrics():
                with urllib.request.urlopen(f"http://{address}/metrics", timeout=20) as answer:
                    self.assertTrue(answer.headers["Content-Type"].startswith("text/plain; version=0.0.4"))
                    lines = answer.read().decode().split("\n")
                return dict(line.rsplit(" ", 1) for line in lines if line and not line.startswith("#"))

            def value(name, **labels):
                wanted = ",".join(f'{label}="{text}"' for label, text in {"cluster": cluster.id, **labels}.items())
                return float(metrics()[f"{name}{{{wanted}}}"])

            self.assertEqual(value("sixfold_writable"), 1)
            self.assertEqual(value("sixfold_instance_writer", instance="db-1"), 1)
            self.assertGreaterEqual(value("sixfold_statements_total", instance="db-1", kind="select"), 5)
            self.assertGreater(value("sixfold_statement_seconds_total", instance="db-1", kind="select"), 0)
            for name in ("sixfold_NetworkSent_bytes_total", "sixfold_NetworkReceived_bytes_total"):
                self.assertGreater(value(name, instance="db-1"), 5 * len("SELECT 1"))
            aborted = value("sixfold_AbortedClients_total", instance="db-1")
            cluster.connect()._force_close()  # Disconnect without sending COM_QUIT.
            eventually(lambda: value("sixfold_AbortedClients_total", instance="db-1") > aborted, what="an aborted client")
            self.assertGreaterEqual(value("sixfold_endpoint_accepted_total", endpoint="main"), 5)
            self.assertGreater(value("sixfold_process_resident_bytes", process="storage-az-a"), 1 << 20)
            self.assertEqual(sum(name.startswith("sixfold_copy_healthy") for name in metrics()), 6)
            with self.assertRaises(urllib.error.HTTPError) as refused:
                urllib.request.urlopen(f"http://{address}/v1/status", timeout=20)
            self.assertEqual(refused.exception.code, 404)
            refused.exception.close()

    def test_mysqld_exporter_works_unchanged(self):
        self.check_mysqld_exporter("8.0")

    def test_mysqld_exporter_works_with_version_8_4(self):
        self.check_mysqld_exporter("8.4", "--no-collect.slave_status")  # Debian's release sends SHOW SLAVE STATUS, which MySQL 8.4 refuses too.

    def check_mysqld_exporter(self, engine_version, *options):
        exporter = shutil.which("prometheus-mysqld-exporter")
        if not exporter:
            self.skipTest("prometheus-mysqld-exporter is not installed")
        with socket.create_server(("127.0.0.1", 0)) as free:
            address = "127.0.0.1:%d" % free.getsockname()[1]
        collectors = ("info_schema.processlist", "info_schema.innodb_metrics", "info_schema.tables", "auto_increment.columns",
                "engine_innodb_status", "perf_schema.eventsstatements", "perf_schema.eventswaits", "perf_schema.tableiowaits",
                "perf_schema.indexiowaits", "info_schema.replica_host")
        with self.cluster(engine_version=engine_version) as cluster:
            cluster.query("CREATE DATABASE seen")
            with contextlib.closing(cluster.connect(database="seen")) as connection, connection.cursor() as cursor:
                cursor.execute("CREATE TABLE t (id INT PRIMARY KEY)")
                cursor.execute("INSERT INTO t VALUES (1), (2)")
            source = f"admin:secret@(127.0.0.1:{cluster.port()})/"
            running = subprocess.Popen([exporter, f"--web.listen-address={address}", *options, *(f"--collect.{name}" for name in collectors)],
                                       env={**os.environ, "DATA_SOURCE_NAME": source}, stderr=subprocess.PIPE, text=True)
            try:
                def scrape():
                    with urllib.request.urlopen(f"http://{address}/metrics", timeout=20) as answer:
                        lines = answer.read().decode().split("\n")
                    return dict(line.rsplit(" ", 1) for line in lines if line and not line.startswith("#"))
                samples = eventually(scrape, 20 * cluster.slow, "mysqld_exporter")
            finally:
                running.terminate()
                exporter_log = running.communicate(timeout=20)[1]
            self.assertEqual(samples["mysql_up"], "1", exporter_log)
            self.assertEqual(samples["mysql_exporter_last_scrape_error"], "0", exporter_log)
            self.assertNotIn("Error from scraper", exporter_log)
            self.assertGreater(float(samples["mysql_global_status_queries"]), 0)
            self.assertTrue(any(name.startswith("mysql_perf_schema_events_statements_total") for name in samples))
            self.assertIn('mysql_perf_schema_events_waits_total{event_name="wait/io/aurora_redo_log_flush"}', samples)
            self.assertEqual(samples['mysql_perf_schema_table_io_waits_total{name="t",operation="insert",schema="seen"}'], "2")
            self.assertIn("mysql_engine_innodb_queries_inside_innodb", samples)
            for role, instance in (("writer", "db-1"), ("reader", "db-2"), ("reader", "db-3")):
                self.assertIn(f'mysql_info_schema_replica_host_replay_latency_seconds{{role="{role}",server_id="{instance}"}}', samples)

    def test_the_process_list_shows_metadata_lock_waits(self):
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as writer, writer.cursor() as writes, \
                contextlib.closing(cluster.connect()) as changer, ThreadPoolExecutor(1) as background:
            writes.execute("CREATE DATABASE s")
            writes.execute("CREATE TABLE s.t (a INT)")
            writes.execute("BEGIN")
            writes.execute("INSERT INTO s.t VALUES (1)")
            change = background.submit(changer.cursor().execute, "ALTER TABLE s.t ADD b INT")

            def state():
                return cluster.query("SELECT state FROM information_schema.processlist WHERE info LIKE 'ALTER%'")

            eventually(lambda: state() == (("Waiting for table metadata lock",),), what="ALTER TABLE to wait for the metadata lock")
            writes.execute("COMMIT")
            change.result(20)

    def test_prepared_statements_are_deallocated_on_disconnect(self):
        with self.cluster() as cluster:
            def prepared():
                return int(cluster.query("SHOW GLOBAL STATUS LIKE 'Prepared_stmt_count'")[0][1])

            client = cluster.connect()
            with client.cursor() as cursor:
                cursor.execute("PREPARE one FROM 'SELECT 1'")
                cursor.execute("PREPARE two FROM 'SELECT 2'")
                self.assertEqual(prepared(), 2)
                cluster.query("SET GLOBAL max_prepared_stmt_count = 2")
                with self.assertRaises(pymysql.MySQLError) as refused:
                    cursor.execute("PREPARE three FROM 'SELECT 3'")
                self.assertEqual(refused.exception.args[0], 1461)
            client.close()
            eventually(lambda: prepared() == 0, what="the prepared statements to be deallocated")

    def test_an_administrator_can_connect_at_max_connections(self):
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as connection, connection.cursor() as admin:
            admin.execute("CREATE USER plain@'%' IDENTIFIED BY 'x'")
            admin.execute("SET GLOBAL max_connections = 2")
            with contextlib.closing(cluster.connect(user="plain", password="x")):
                with self.assertRaises(pymysql.err.OperationalError) as refused:
                    cluster.connect(user="plain", password="x")
                self.assertEqual(refused.exception.args[0], 1040)
                last = eventually(cluster.connect, what="the connection reserved for administrators")
                with contextlib.closing(last), self.assertRaises(pymysql.err.OperationalError) as refused:
                    cluster.connect()
                self.assertEqual(refused.exception.args[0], 1040)

    def test_read_only_stops_changes_on_the_writer(self):
        """read_only blocks changes by ordinary accounts, and super_read_only blocks changes by all accounts."""
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as connection, connection.cursor() as admin:
            admin.execute("CREATE DATABASE s")
            admin.execute("CREATE TABLE s.t (a INT PRIMARY KEY)")
            admin.execute("CREATE USER plain@'%' IDENTIFIED WITH mysql_native_password BY 'x'")
            admin.execute("GRANT ALL ON s.* TO plain@'%'")

            def refused(cursor, statement):
                with self.assertRaises(pymysql.err.OperationalError) as error:
                    cursor.execute(statement)
                self.assertEqual(error.exception.args[0], 1290, error.exception)
                self.assertIn("--read-only", error.exception.args[1])

            with contextlib.closing(pymysql.connect(host="127.0.0.1", port=cluster.port(), user="plain", password="x",
                                                    database="s", autocommit=True)) as other, other.cursor() as plain:
                plain.execute("BEGIN")
                plain.execute("INSERT INTO t VALUES (1)")
                admin.execute("SET GLOBAL read_only = ON")
                refused(plain, "COMMIT")
                admin.execute("SET GLOBAL read_only = OFF")
                for ending in ("BEGIN", "CREATE TABLE u (a INT)", "SET autocommit = 1"):
                    plain.execute("SET autocommit = 0")
                    plain.execute("INSERT INTO t VALUES (1)")
                    admin.execute("SET GLOBAL read_only = ON")
                    refused(plain, ending)
                    admin.execute("SET GLOBAL read_only = OFF")
                plain.execute("SET autocommit = 1")
                admin.execute("SET GLOBAL read_only = ON")
                for statement in ("INSERT INTO t VALUES (2)", "UPDATE t SET a = 5", "DELETE FROM t", "CREATE TABLE u (a INT)"):
                    refused(plain, statement)
                plain.execute("CREATE TEMPORARY TABLE own (a INT)")
                plain.execute("BEGIN")
                plain.execute("INSERT INTO own VALUES (1)")
                plain.execute("COMMIT")
                plain.execute("ALTER TABLE own ADD b INT")
                plain.execute("DROP TABLE own")
                refused(plain, "DROP TABLE t")
                admin.execute("INSERT INTO s.t VALUES (3)")
                admin.execute("SET GLOBAL super_read_only = ON")
                refused(admin, "INSERT INTO s.t VALUES (4)")
                admin.execute("SET GLOBAL read_only = OFF")
                plain.execute("INSERT INTO t VALUES (6)")
                plain.execute("SELECT a, @@super_read_only FROM t")
                self.assertEqual(plain.fetchall(), ((3, 0), (6, 0)))

    def test_query_logs_use_the_mysql_format(self):
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
            logs = cluster.directory / "var/log"
            cursor.execute("SET GLOBAL general_log = ON, GLOBAL slow_query_log = ON, SESSION long_query_time = 0")
            for number in range(3):
                cursor.execute("SELECT 'seen', %s", [number])
            with contextlib.closing(cluster.connect(database="mysql")):
                pass

            def lines(name):
                path = logs / name
                return path.read_text().split("\n") if path.exists() else []

            eventually(lambda: any(line.endswith(" Quit\t") for line in lines("db-1-general.log")), what="the general log")
            general = "\n".join(lines("db-1-general.log"))
            self.assertRegex(general, r"\n\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z\t +\d+ Query\tSELECT 'seen', 2\n")
            self.assertRegex(general, r"Connect\tadmin@localhost on mysql using (TCP/IP|SSL/TLS)")
            eventually(lambda: "SELECT 'seen', 2;" in lines("db-1-slow.log"), what="the slow log")
            digest = subprocess.run(["pt-query-digest", "--limit", "100", logs / "db-1-slow.log"], capture_output=True, text=True)
            self.assertRegex(digest.stdout, r"(?s)# Count +\d+ +3\n(?:#[^\n]*\n)*SELECT 'seen', \d\\G")
            # Debian's mysqldumpslow comes from MariaDB and cannot parse MySQL's "# Time:" lines.
            without_times = cluster.directory / "timeless.log"
            without_times.write_text(re.sub(r"# Time: .*\n", "", (logs / "db-1-slow.log").read_text()))
            summary = subprocess.run(["mysqldumpslow", without_times], capture_output=True, text=True)
            self.assertRegex(summary.stdout, r"Count: 3 [^\n]*\n +SELECT 'S', N\n")
            # After the log is rotated by renaming it, FLUSH LOGS opens a new file.
            (logs / "db-1-slow.log").rename(logs / "db-1-slow.log.1")
            cursor.execute("FLUSH SLOW LOGS")
            cursor.execute("SELECT 'rotated'")
            eventually(lambda: "SELECT 'rotated';" in lines("db-1-slow.log"), what="a new slow log")
            cursor.execute("SET GLOBAL general_log = OFF, GLOBAL slow_query_log = OFF")

    def test_the_audit_log_uses_the_aurora_format(self):
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
            log = cluster.directory / "var/log/db-1-audit.log"
            statements = ["CREATE DATABASE audited", "CREATE TABLE audited.t (a INT)", "INSERT INTO audited.t VALUES (1)",
                          "RENAME TABLE audited.t TO audited.u", "CREATE USER quiet IDENTIFIED BY 'hush'", "GRANT ALL ON *.* TO quiet"]

            def events():
                return [line.split(",", 9) for line in log.read_text().splitlines()] if log.exists() else []

            def seen(operation, rest):
                return any(each[6] == operation and ",".join(each[7:]) == rest for each in events())

            cursor.execute("SET GLOBAL server_audit_excl_users = 'quiet', GLOBAL server_audit_logging = ON,"
                           "GLOBAL server_audit_events = 'CONNECT,QUERY_DCL,QUERY_DDL,TABLE'")
            for statement in statements:
                cursor.execute(statement)
            with self.assertRaises(pymysql.err.MySQLError):
                cursor.execute("DROP TABLE audited.none")
            with contextlib.closing(cluster.connect(user="quiet", password="hush")) as quiet, quiet.cursor() as quiet_cursor:
                quiet_cursor.execute("DROP TABLE audited.u")
            with self.assertRaises(pymysql.err.MySQLError):
                cluster.connect(user="quiet", password="wrong")
            with self.assertRaises(pymysql.err.MySQLError):
                cluster.connect(user="x\n0,host,admin", password="wrong")
            eventually(lambda: seen("FAILED_CONNECT", ",,1045"), what="the FAILED_CONNECT event")
            eventually(lambda: seen("DISCONNECT", ",,0"), what="the DISCONNECT event")
            for operation, rest in (("QUERY", ",'CREATE TABLE audited.t (a INT)',0"), ("CREATE", "audited,t,0"),
                                    ("WRITE", "audited,t,0"), ("RENAME", "audited,t|audited.u,0"),
                                    ("QUERY", ",'CREATE USER quiet IDENTIFIED BY <secret>',0"),
                                    ("QUERY", ",'DROP TABLE audited.none',1051")):
                self.assertTrue(seen(operation, rest), f"{operation} {rest}: {log.read_text()}")
            text = log.read_text()
            self.assertNotIn("INSERT INTO", text)  # QUERY_DML events are not enabled.
            self.assertNotIn("DROP TABLE audited.u", text)
            self.assertNotIn("hush", text)
            create = [each for each in events() if "audited,t,0" in ",".join(each) or "CREATE TABLE" in ",".join(each)][:2]
            self.assertEqual(create[0][5], create[1][5], "the events of one statement must have the same query ID")
            for line in text.splitlines():
                self.assertRegex(line, r"^\d{16},[^,]+,")
            cursor.execute("SET GLOBAL server_audit_logging = OFF")
            for wrong in ("events = 'query,all'", f"incl_users = '{'x' * 1025}'"):
                with self.assertRaises(pymysql.err.MySQLError) as refused:
                    cursor.execute(f"SET GLOBAL server_audit_{wrong}")
                self.assertEqual(refused.exception.args[0], 1231)

    def test_com_set_option_enables_multiple_statements(self):
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
            with self.assertRaises(pymysql.err.ProgrammingError):
                cursor.execute("SELECT 1; SELECT 2")
            com_set_option, on = 0x1B, b"\0\0"
            connection._execute_command(com_set_option, on)
            self.assertTrue(connection._read_packet().is_eof_packet())
            cursor.execute("SELECT 1; SELECT 2")
            self.assertTrue(cursor.nextset())
            self.assertEqual(cursor.fetchall(), ((2,),))

    def test_show_privileges_lists_contexts(self):
        with self.cluster() as cluster:
            contexts = {name: context for name, context, _ in cluster.query("SHOW PRIVILEGES")}
            self.assertEqual([contexts[name] for name in ("Select", "Execute", "BACKUP_ADMIN")],
                             ["Tables", "Functions,Procedures", "Server Admin"])

    def test_show_profile_reports_statement_durations(self):
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
            cursor.execute("SET profiling = 1")
            cursor.execute("DO SLEEP(0.02)")
            cursor.execute("SHOW PROFILES")
            (number, seconds, text), = cursor.fetchall()
            self.assertEqual((number, text), (1, "DO SLEEP(0.02)"))
            self.assertTrue(0.015 < seconds < 10, seconds)
            cursor.execute("SHOW PROFILE")
            stages = dict(cursor.fetchall())
            self.assertEqual(list(stages), ["starting", "preparing", "executing"])
            self.assertAlmostEqual(float(sum(stages.values())), seconds, places=4)

    def test_performance_schema_can_be_read_while_sessions_change(self):
        def work():
            for _ in range(10):
                with contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
                    for n in range(20):
                        cursor.execute(f"SET @v{n % 3} = REPEAT('x', {n * 50}), max_sort_length = {100 + n}")
                        cursor.execute(f"PREPARE p{n % 2} FROM 'DO {n}'")
                        cursor.execute(f"EXECUTE p{n % 2}")

        tables = ["user_variables_by_thread", "variables_by_thread", "prepared_statements_instances", "events_statements_history"]
        with self.cluster() as cluster, ThreadPoolExecutor() as pool:
            workers = [pool.submit(work) for _ in range(3)]
            while not all(worker.done() for worker in workers):
                for table in tables:
                    cluster.query(f"SELECT COUNT(*) FROM performance_schema.{table}")
            for worker in workers:
                worker.result()
            done = "SELECT total FROM sys.x$user_summary_by_statement_type WHERE user = 'admin' AND statement = 'do'"
            eventually(lambda: cluster.query(done) == ((600,),), what="the summary to include closed sessions")

    @check
    def test_mysql_client(self):
        with self.cluster() as cluster:
            out = self.run_client(cluster, "mysql", "-N", "-e", "SELECT 1 + 1; SELECT @@version; SELECT CURRENT_USER()").stdout
            lines = out.split("\n")
            self.assertEqual(lines[0], "2")
            self.assertRegex(lines[1], r"^8\.4\.\d+-sixfold-")
            self.assertEqual(lines[2], "admin@%")
            self.assertIn("Uptime", self.run_client(cluster, "mysql", "-e", "status").stdout)
            tables = self.run_client(cluster, "mariadb-show", "mysql").stdout
            self.assertIn("user", tables)
            wrong = subprocess.run(["mysql", "-h127.0.0.1", f"-P{cluster.port()}", "-uadmin", "-pwrong", "-e", "SELECT 1"],
                                   capture_output=True, text=True)
            self.assertIn("1045", wrong.stderr)

    @check
    def test_both_password_plugins_with_and_without_tls(self):
        with self.cluster() as cluster:
            plugins = {"new": "caching_sha2_password", "old": "mysql_native_password"}
            for user, plugin in plugins.items():
                cluster.query(f"CREATE USER {user} IDENTIFIED WITH {plugin} BY 'pass-{user}'")
            cluster.query("CREATE USER plain IDENTIFIED BY 'pass-plain'")
            found = dict(cluster.query("SELECT user, plugin FROM mysql.user WHERE host = '%'"))
            self.assertEqual(found, {**plugins, "plain": "caching_sha2_password", "admin": "mysql_native_password"})
            for user in (*plugins, "plain"):
                for tls in ({}, {"ssl": {"verify_mode": "none", "check_hostname": False}}):
                    for _ in range(2):  # The first login uses full authentication, the second uses the cache.
                        with contextlib.closing(pymysql.connect(host="127.0.0.1", port=cluster.port(), user=user,
                                                                password=f"pass-{user}", **tls)) as connection:
                            with connection.cursor() as cursor:
                                cursor.execute("SELECT CURRENT_USER(), (SELECT VARIABLE_VALUE FROM performance_schema.session_status "
                                               "WHERE VARIABLE_NAME = 'Ssl_cipher')")
                                account, cipher = cursor.fetchone()
                                self.assertEqual((account, cipher != ""), (f"{user}@%", bool(tls)))
                    with self.assertRaises(pymysql.err.OperationalError) as refused:
                        pymysql.connect(host="127.0.0.1", port=cluster.port(), user=user, password="wrong", **tls)
                    self.assertEqual(refused.exception.args[0], 1045)

    @check
    def test_certificate_verification_and_require_secure_transport(self):
        with self.cluster() as cluster:
            port, ca_file = cluster.port(), str(cluster.directory / "var/control-tls/ca.pem")
            cluster.query("SET GLOBAL require_secure_transport = ON")
            with self.assertRaises(pymysql.err.OperationalError) as refused:
                cluster.connect(port=port)
            self.assertEqual(refused.exception.args[0], 3159)
            cluster.connect(port=port, ssl={"ca": ca_file}).close()  # Verifies the certificate and the host name.

    @check
    def test_connector_cpp(self):
        with self.cluster() as cluster:
            program = cluster.build / "bin/connector_client"
            done = subprocess.run([program, str(cluster.port()), "admin", "secret"], capture_output=True, text=True,
                                  timeout=60 * cluster.slow)
            self.assertEqual((done.returncode, done.stdout), (0, "ok\n"), done.stderr)

    def test_all_databases_are_dumped_with_and_without_locks(self):
        with self.cluster() as cluster:
            for schema in ("one", "two"):
                cluster.query(f"CREATE DATABASE {schema}")
                cluster.query(f"CREATE TABLE {schema}.t SELECT 'row of {schema}' AS a")
            for lock_option in ("--lock-tables", "--lock-all-tables", "--single-transaction"):
                dump = self.run_client(cluster, "mysqldump", "--all-databases", lock_option).stdout
                for part in ("USE `mysql`", "CREATE TABLE `user`", "('row of one')", "('row of two')", "-- Dump completed"):
                    self.assertIn(part, dump, lock_option)

    def test_dump_restores_to_equal_checksums(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE shop")
            cluster.query("CREATE DATABASE copy_of_shop")
            self.run_client(cluster, "mysql", "shop", stdin=SHOP)
            dump = self.run_client(cluster, "mysqldump", "--single-transaction", "shop").stdout
            self.run_client(cluster, "mysql", "copy_of_shop", stdin=dump)
            again = self.run_client(cluster, "mysqldump", "--single-transaction", "copy_of_shop").stdout

            def statements(text):
                return [line for line in text.split("\n") if line and not line.startswith(("--", "/*!"))]
            self.assertEqual(statements(again), [line.replace("`shop`", "`copy_of_shop`") for line in statements(dump)])
            for table in ("customer", "purchase"):
                checksums = [cluster.query(f"CHECKSUM TABLE {schema}.{table}")[0][1] for schema in ("shop", "copy_of_shop")]
                self.assertIsNotNone(checksums[0])
                self.assertEqual(checksums[0], checksums[1])

    def test_every_sysbench_script(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE sbtest")
            base = ["--db-driver=mysql", "--mysql-host=127.0.0.1", f"--mysql-port={cluster.port()}", "--mysql-user=admin",
                    "--mysql-password=secret", "--mysql-ssl=off", "--tables=2", "--table-size=500", "--threads=4", "--time=2"]
            for script in SYSBENCH:
                with self.subTest(script=script):
                    tables = ["--tables=1"] if script.startswith("select_random") else []
                    for command in ("prepare", "run", "cleanup"):
                        done = subprocess.run(["sysbench", script, *base, *tables, command], capture_output=True, text=True, timeout=120 * cluster.slow)
                        self.assertEqual(done.returncode, 0, f"{script} {command}: {done.stdout[-500:]}{done.stderr[-500:]}")
                        self.assertNotIn("FATAL", done.stdout + done.stderr)

    @check
    def test_aurora_aware_drivers_can_discover_the_topology(self):
        with self.cluster() as cluster:
            [(_, version)] = cluster.query("SHOW VARIABLES LIKE 'aurora_version'")
            self.assertEqual(cluster.query("SELECT AURORA_VERSION()"), ((version,),))
            topology = ("SELECT SERVER_ID, CASE WHEN SESSION_ID = 'MASTER_SESSION_ID' THEN TRUE ELSE FALSE END, CPU, "
                        "REPLICA_LAG_IN_MILLISECONDS, LAST_UPDATE_TIMESTAMP FROM information_schema.replica_host_status "
                        "WHERE time_to_sec(timediff(now(), LAST_UPDATE_TIMESTAMP)) <= 300 OR SESSION_ID = 'MASTER_SESSION_ID'")
            for endpoint in ("main", "main-ro"):
                rows = eventually(lambda: len(cluster.query(topology, endpoint)) == 3 and cluster.query(topology, endpoint), 20, "three instances")
                self.assertEqual(sorted(row[0] for row in rows), ["db-1", "db-2", "db-3"])
                self.assertEqual([row[0] for row in rows if int(row[1])], [cluster.writer()])
            self.assertEqual(cluster.query("SELECT @@aurora_server_id, @@innodb_read_only", "db-1"), (("db-1", 0),))
            volume = dict(cluster.query("SHOW VOLUME STATUS", "db-2"))
            self.assertEqual((volume["Disks"], volume["Nodes"]), ("1", "6"))
            self.assertGreater(int(volume["Bytes"]), 0)
            self.assertEqual((volume["Corruptions_found"], volume["Corruptions_repaired"]), ("0", "0"))
            self.assertEqual(cluster.query("SELECT @@aurora_server_id, @@innodb_read_only", "db-2"), (("db-2", 1),))

    @check
    def test_readers_refuse_writes_and_see_commits_soon(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY, at DOUBLE)")
            with contextlib.closing(cluster.connect(database="d")) as writer, \
                    contextlib.closing(cluster.connect("db-3", database="d")) as reader:
                with reader.cursor() as cursor:
                    with self.assertRaises(pymysql.MySQLError) as refused:
                        cursor.execute("INSERT INTO t VALUES (1, 1)")
                    self.assertEqual(refused.exception.args[0], 1290)
                delays = []
                with writer.cursor() as write, reader.cursor() as read:
                    for number in range(200):
                        write.execute("INSERT INTO t VALUES (%s, 0)", (number,))
                        committed = time.monotonic()
                        deadline = committed + 5
                        while not read.execute("SELECT 1 FROM t WHERE id = %s", (number,)):
                            self.assertLess(time.monotonic(), deadline, "a commit was not visible on the reader within 5 s")
                        delays.append(time.monotonic() - committed)
                delays.sort()
                self.report(f"commit to visible on a reader of another AZ: p50 {delays[100] * 1000:.2f} ms, p99 {delays[197] * 1000:.2f} ms")

    @check
    def test_plans_are_cached_for_clients_that_do_not_use_utf8mb4(self):
        with self.cluster() as cluster:
            for sql in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY, s VARCHAR(9) COLLATE utf8mb4_bin)",
                        "INSERT INTO d.t VALUES (1, 'e'), (2, _utf8mb4 x'C3A9')"):
                cluster.query(sql)
            shared = lambda: int(cluster.query("SHOW GLOBAL STATUS LIKE 'Sixfold_plans_shared'")[0][1])
            for charset in ("latin1", "utf8mb3"):
                before = shared()
                with contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
                    cursor.execute(f"SET NAMES {charset}")
                    encoding = "latin1" if charset == "latin1" else "utf8"
                    for text, row in [("e", 1), ("\u00e9", 2)] * 3:
                        cursor.execute(f"SELECT id FROM d.t WHERE s = '{text}'".encode(encoding))
                        self.assertEqual(cursor.fetchall(), ((row,),), f"{text} in {charset}")
                self.assertEqual(shared(), before + 1, charset)

    @check
    def test_sessions_share_plans_but_not_privileges(self):
        with self.cluster() as cluster:
            for sql in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY, s VARCHAR(9))", "INSERT INTO d.t VALUES (1, 'x')",
                        "CREATE USER little IDENTIFIED BY 'pw'", "GRANT SELECT ON d.t TO little"):
                cluster.query(sql)
            adopted = lambda: int(cluster.query("SHOW GLOBAL STATUS LIKE 'Sixfold_plans_adopted'")[0][1])
            read, change = "SELECT s FROM d.t WHERE id = 1", "UPDATE d.t SET s = 'x' WHERE id = 1"
            before = adopted()
            with contextlib.closing(cluster.connect()) as mine, mine.cursor() as admin, \
                    contextlib.closing(pymysql.connect(host="127.0.0.1", port=cluster.port(), user="little", password="pw")) as theirs, \
                    theirs.cursor() as little:
                for _ in range(3):
                    admin.execute(read)
                    admin.execute(change)
                self.assertEqual(little.execute(read), 1)
                self.assertEqual(adopted(), before + 1)

                def refused(sql):
                    with self.assertRaises(pymysql.MySQLError) as error:
                        little.execute(sql)
                    self.assertEqual(error.exception.args[0], 1142)
                refused(change)
                admin.execute("REVOKE SELECT ON d.t FROM little")
                refused(read)
                admin.execute("GRANT SELECT, UPDATE ON d.t TO little")
                self.assertEqual(little.execute(read), 1)
                little.execute(change)
                self.assertEqual(admin.execute(read), 1)

    @check
    def test_table_locks_end_with_their_session(self):
        with self.cluster() as cluster:
            for sql in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)", "CREATE TABLE d.u (id INT PRIMARY KEY)"):
                cluster.query(sql)

            def run_blocked(sql, release):
                """Checks that `sql` blocks until `release(connection)` is called. Returns its exception, or None."""
                with contextlib.closing(cluster.connect(database="d")) as other, ThreadPoolExecutor() as pool, other.cursor() as cursor:
                    answer = pool.submit(cursor.execute, sql)
                    eventually(lambda: cluster.query(
                        f"SELECT 1 FROM information_schema.processlist WHERE id = {other.thread_id()} AND command = 'Query'"), 10)
                    self.assertFalse(wait([answer], timeout=0.2).done, sql)
                    release(other)
                    return answer.exception(timeout=10)

            holder = cluster.connect(database="d")
            holder.cursor().execute("LOCK TABLES t WRITE")
            killed = run_blocked("SELECT * FROM t", lambda other: cluster.query(f"KILL QUERY {other.thread_id()}"))
            self.assertEqual(killed.args[0], 1317)
            self.assertIsNone(run_blocked("SELECT * FROM t", lambda _: holder.close()))
            # The global read lock blocks DML and DDL, but not reads.
            with contextlib.closing(cluster.connect(database="d")) as holder, holder.cursor() as cursor:
                cursor.execute("FLUSH TABLES WITH READ LOCK")
                self.assertEqual(cluster.query("SELECT COUNT(*) FROM d.u"), ((0,),))
                with self.assertRaises(pymysql.MySQLError) as refused:
                    cursor.execute("INSERT INTO t VALUES (2)")
                self.assertEqual(refused.exception.args[0], 1223)
                cursor.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT")
                self.assertIsNone(run_blocked("INSERT INTO u VALUES (1)", lambda _: cursor.execute("UNLOCK TABLES")))
                cursor.execute("SELECT COUNT(*) FROM u")
                self.assertEqual(cursor.fetchone(), (0,))
                cursor.execute("INSERT INTO t VALUES (2)")
                cursor.execute("FLUSH TABLES WITH READ LOCK")
                self.assertIsNone(run_blocked("CREATE TABLE w (id INT)", lambda _: cursor.execute("UNLOCK TABLES")))
            # On a reader, table locks apply only to its own sessions, and write locks are refused.
            with contextlib.closing(cluster.connect("db-2", database="d")) as reader, reader.cursor() as cursor:
                cursor.execute("LOCK TABLES t READ")
                cursor.execute("UNLOCK TABLES")
                with self.assertRaises(pymysql.MySQLError) as refused:
                    cursor.execute("LOCK TABLES t WRITE")
                self.assertEqual(refused.exception.args[0], 1290)

    @check
    def test_the_global_read_lock_waits_for_statements_not_for_transactions(self):
        with self.cluster() as cluster, contextlib.ExitStack() as stack, ThreadPoolExecutor() as pool:
            for sql in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)"):
                cluster.query(sql)
            lock, idle, busy = (stack.enter_context(contextlib.closing(cluster.connect(database="d"))).cursor() for _ in range(3))

            def start_and_wait_for_state(cursor, sql, state):
                """Starts `sql` in the background and waits until its session is in `state`. Returns its future."""
                answer = pool.submit(cursor.execute, sql)
                eventually(lambda: cluster.query("SELECT state FROM information_schema.processlist "
                                                 f"WHERE id = {cursor.connection.thread_id()}") == ((state,),), 10, f"{sql}: {state}")
                return answer

            idle.execute("BEGIN")
            idle.execute("INSERT INTO t VALUES (1)")
            lock.execute("FLUSH TABLES WITH READ LOCK")
            self.assertEqual(idle.execute("SELECT * FROM t"), 1)
            waiting = [start_and_wait_for_state(idle, "COMMIT", "Waiting for commit lock"),
                       start_and_wait_for_state(busy, "INSERT INTO t VALUES (2)", "Waiting for global read lock")]
            self.assertEqual(lock.execute("SELECT * FROM t"), 0)
            lock.execute("UNLOCK TABLES")
            self.assertEqual([answer.result(10) for answer in waiting], [0, 1])

            idle.execute("BEGIN")
            idle.execute("DELETE FROM t WHERE id = 1")
            lock.execute("FLUSH TABLES WITH READ LOCK")
            idle.execute("ROLLBACK")
            waiting = [start_and_wait_for_state(idle, "CREATE DATABASE e", "Waiting for global read lock"),
                       start_and_wait_for_state(busy, "CREATE USER somebody", "Waiting for global read lock")]
            lock.execute("UNLOCK TABLES")
            for answer in waiting:
                answer.result(10)

            # LOCK TABLES does not release the global read lock, and XA PREPARE in another session waits for that lock.
            idle.execute("XA START 'other'")
            idle.execute("INSERT INTO t VALUES (3)")
            idle.execute("XA END 'other'")
            lock.execute("FLUSH TABLES WITH READ LOCK")
            lock.execute("LOCK TABLES t READ")
            with self.assertRaises(pymysql.MySQLError) as refused:
                lock.execute("LOCK TABLES t WRITE")
            self.assertEqual(refused.exception.args[0], 1223)
            for sql in ("XA START 'own'", "XA END 'own'", "XA PREPARE 'own'", "XA ROLLBACK 'own'",
                        "SET GLOBAL read_only = ON", "SET GLOBAL read_only = OFF"):
                lock.execute(sql)
            waiting = start_and_wait_for_state(idle, "XA PREPARE 'other'", "Waiting for commit lock")
            lock.execute("UNLOCK TABLES")
            waiting.result(10)
            lock.execute("FLUSH TABLES WITH READ LOCK")  # This does not wait for prepared transactions either.
            waiting = start_and_wait_for_state(idle, "XA ROLLBACK 'other'", "Waiting for commit lock")
            lock.execute("UNLOCK TABLES")
            waiting.result(10)

            # The global read lock waits for a running statement, but allows the commit that this statement is waiting
            # for.
            idle.execute("BEGIN")
            idle.execute("DELETE FROM t WHERE id = 1")
            running = pool.submit(busy.execute, "DELETE FROM t")
            eventually(lambda: cluster.query("SELECT 1 FROM information_schema.innodb_trx WHERE trx_state = 'LOCK WAIT'"), 10, "a row lock wait")
            flushed = start_and_wait_for_state(lock, "FLUSH TABLES WITH READ LOCK", "Waiting for global read lock")
            idle.execute("COMMIT")
            self.assertEqual(running.result(10), 1)
            flushed.result(10)
            self.assertEqual(lock.execute("SELECT * FROM t"), 0)

    @check
    def test_a_wait_ends_when_its_client_disconnects(self):
        with self.cluster() as cluster:
            for sql in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)", "INSERT INTO d.t VALUES (1)"):
                cluster.query(sql)
            with contextlib.closing(cluster.connect(database="d")) as holder, holder.cursor() as cursor:
                cursor.execute("SELECT GET_LOCK('mine', 0)")
                cursor.execute("BEGIN")
                cursor.execute("DELETE FROM t")
                for sql in ("SELECT SLEEP(1000)", "SELECT GET_LOCK('mine', 1000)", "SELECT * FROM t FOR UPDATE", "LOCK TABLES t WRITE"):
                    for endpoint in ("main", "relay"):
                        client = cluster.connect(endpoint, database="d")
                        client._execute_command(pymysql.constants.COMMAND.COM_QUERY, sql)
                        is_running = lambda: cluster.query(
                            f"SELECT state FROM information_schema.processlist WHERE id = {client.thread_id()} AND command = 'Query'")
                        eventually(is_running, 10)
                        client._force_close()
                        left = time.monotonic()
                        eventually(lambda: not is_running(), 20, f"{sql} to end")
                        self.report(f"{sql} through {endpoint}: ended {time.monotonic() - left:.2f} s after its client disconnected")
            eventually(lambda: cluster.query("SELECT GET_LOCK('mine', 0)") == ((1,),), 10, "the lock of the closed session to be released")

    def test_persisted_variables_survive_restarts_and_failovers(self):
        with self.cluster() as cluster:
            cluster.query("SET PERSIST max_allowed_packet = 4194304, PERSIST collation_server = 'latin1_swedish_ci'")
            cluster.query("SET PERSIST_ONLY net_retry_count = 33")
            cluster.query("SET GLOBAL wait_timeout = 4711")
            select_variables = "SELECT @@GLOBAL.max_allowed_packet, @@GLOBAL.character_set_server, @@GLOBAL.net_retry_count, @@GLOBAL.wait_timeout"
            self.assertEqual(cluster.query(select_variables), ((4194304, "latin1", 10, 4711),))
            for instance in ("db-1", "db-2", "db-3"):
                if instance == cluster.writer():
                    continue
                with self.assertRaises(pymysql.MySQLError) as refused:
                    cluster.query("SET PERSIST max_allowed_packet = 1048576", instance)
                self.assertEqual(refused.exception.args[0], 1290)
            before = cluster.writer()
            cluster.ctl("failover")
            eventually(lambda: cluster.writer() not in (None, before), 30)
            self.assertEqual(cluster.query(select_variables), ((4194304, "latin1", 33, 28800),))
            cluster.query("RESET PERSIST collation_server")
            cluster.stop()
            cluster.start()
            for instance in ("db-1", "db-2", "db-3"):
                self.assertEqual(cluster.query(select_variables, instance), ((4194304, "utf8mb4", 33, 28800),))

    def test_an_installed_component_survives_restarts_and_failovers(self):
        component, weak = "COMPONENT 'file://component_validate_password'", "CREATE USER weak IDENTIFIED BY 'abc'"
        with self.cluster() as cluster:
            def fail_over():
                before = cluster.writer()
                cluster.ctl("failover")
                eventually(lambda: cluster.writer() not in (None, before), 30)

            def restart():
                cluster.stop()
                cluster.start()

            cluster.query(f"INSTALL {component}")
            for change in (fail_over, restart):
                change()
                with self.assertRaisesRegex(pymysql.MySQLError, "1819", msg=change.__name__):
                    cluster.query(weak)
            cluster.query(f"UNINSTALL {component}")
            for change in (fail_over, restart):
                change()
                cluster.query(weak)
                cluster.query("DROP USER weak")

    @check
    def test_expired_passwords_must_be_changed(self):
        with self.cluster() as cluster:
            def login(password, flag=0):
                return pymysql.connect(host="127.0.0.1", port=cluster.port(), user="old", password=password, client_flag=flag,
                                       autocommit=None)

            def error_number(call, *arguments):
                with self.assertRaises(pymysql.MySQLError) as refused:
                    call(*arguments)
                return refused.exception.args[0]

            handles_expired = pymysql.constants.CLIENT.HANDLE_EXPIRED_PASSWORDS
            cluster.query("CREATE USER old IDENTIFIED WITH mysql_native_password BY 'one' PASSWORD EXPIRE")
            self.assertIn("PASSWORD EXPIRE ACCOUNT", cluster.query("SHOW CREATE USER old")[0][0])
            self.assertEqual(error_number(login, "wrong"), 1045)
            self.assertEqual(error_number(login, "one"), 1862)
            # The session may do nothing except change its own password.
            with contextlib.closing(login("one", handles_expired)) as session, session.cursor() as cursor:
                session.ping(reconnect=False)
                for sql in ("SELECT 1", "SET @a = 1", "USE mysql", "ALTER USER admin IDENTIFIED BY 'x'", "ALTER USER old PASSWORD EXPIRE NEVER",
                            "PREPARE s FROM 'SELECT 1'", "SELECT 1"):
                    self.assertEqual(error_number(cursor.execute, sql), 1820, sql)
                self.assertEqual(error_number(session.select_db, "mysql"), 1820)
                cursor.execute("ALTER USER USER() IDENTIFIED BY 'two'")
                self.assertEqual(cursor.execute("SELECT 1"), 1)
            with contextlib.closing(login("two")) as session, session.cursor() as cursor:
                self.assertEqual(error_number(cursor.execute, "ALTER USER old PASSWORD EXPIRE NEVER"), 1227)
            # A password expires after the account's own lifetime, or else after default_password_lifetime.
            with contextlib.closing(cluster.connect()) as admin, admin.cursor() as cursor:
                cursor.execute("SET timestamp = UNIX_TIMESTAMP(NOW() - INTERVAL 10 DAY)")
                cursor.execute("ALTER USER old IDENTIFIED BY 'three'")
                for expire, default, expired in (("INTERVAL 9 DAY", 0, True), ("INTERVAL 11 DAY", 1, False), ("NEVER", 1, False),
                                                 ("DEFAULT", 9, True), ("DEFAULT", 11, False), ("DEFAULT", 0, False)):
                    cursor.execute(f"ALTER USER old PASSWORD EXPIRE {expire}")
                    cursor.execute(f"SET GLOBAL default_password_lifetime = {default}")
                    cursor.execute("SHOW CREATE USER old")
                    self.assertIn(f"PASSWORD EXPIRE {expire} ACCOUNT", cursor.fetchone()[0])
                    if expired:
                        self.assertEqual(error_number(login, "three"), 1862, expire)
                    else:
                        login("three").close()
                self.assertEqual(error_number(cursor.execute, "ALTER USER old PASSWORD EXPIRE INTERVAL 0 DAY"), 1525)
                cursor.execute("ALTER USER old PASSWORD EXPIRE")
                with contextlib.closing(login("three", handles_expired)) as session, session.cursor() as mine:
                    self.assertEqual(error_number(mine.execute, "SELECT 1"), 1820)
                    mine.execute("SET PASSWORD = 'four'")
                    self.assertEqual(mine.execute("SELECT 1"), 1)
                cursor.execute("ALTER USER old ACCOUNT LOCK")
                self.assertEqual(error_number(login, "four"), 3118)

    @check
    def test_packets_are_accepted_up_to_max_allowed_packet(self):
        # The largest accepted row exceeds recent_bytes, but must still pass through the recent layer.
        with self.cluster(settings={"recent_bytes": 16 << 20}) as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY, v LONGBLOB)")
            cluster.query("SET GLOBAL max_allowed_packet = 33554432")
            for size, allowed in ((33554432 - 1000, True), (33554432, False), (3 * 16777215, False), (100 << 20, False)):
                with contextlib.closing(cluster.connect(database="d")) as session, session.cursor() as cursor:
                    sql = "REPLACE INTO t VALUES (1, '" + "x" * size + "')"
                    if allowed:
                        cursor.execute(sql)
                        cursor.execute("SELECT LENGTH(v) FROM t")
                        self.assertEqual(cursor.fetchone(), (size,))
                    else:
                        with self.assertRaises(pymysql.MySQLError) as refused:
                            cursor.execute(sql)
                        self.assertEqual(refused.exception.args[0], 1153, size)
            cluster.stop()
            cluster.start()
            self.assertEqual(cluster.query("SELECT LENGTH(v) FROM d.t"), ((33554432 - 1000,),))
            # The mysql client reports the same error.
            cluster.query("SET GLOBAL max_allowed_packet = 33554432")
            mysql = subprocess.run(["mysql", "-h127.0.0.1", f"-P{cluster.port()}", "-uadmin", "-psecret", "--max-allowed-packet=1G", "d"],
                                   input="REPLACE INTO t VALUES (1, '" + "x" * (40 << 20) + "')", capture_output=True, text=True)
            self.assertIn("1153", mysql.stderr)

    @check
    def test_a_relayed_connection_reports_the_client_address(self):
        with self.cluster() as cluster:
            with contextlib.closing(cluster.connect("relay")) as connection, connection.cursor() as cursor:
                cursor.execute("SELECT host FROM information_schema.processlist WHERE id = CONNECTION_ID()")
                self.assertRegex(cursor.fetchone()[0], r"^(localhost|127\.0\.0\.1)")
                cursor.execute("SELECT @@aurora_server_id")
                self.assertEqual(cursor.fetchone()[0], cluster.writer())
