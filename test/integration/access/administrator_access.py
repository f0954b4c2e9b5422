"""Tests that an administrator has access at max_connections, at the open-file limit and without the master password."""
import concurrent.futures
import contextlib
import json
import os
import pty
import select
import socket
import subprocess
import termios

import pymysql

from lib.cluster import eventually
from lib.test_case import IntegrationTest, check

ER_CON_COUNT_ERROR, ER_ACCESS_DENIED_ERROR, ER_QUERY_INTERRUPTED = 1040, 1045, 1317
APP = {"user": "app", "password": "x"}
CREATE_APP = "CREATE USER app IDENTIFIED WITH mysql_native_password BY 'x'"
ENDLESS = "DO BENCHMARK(1000000000000, MD5('busy'))"


def run(connection, *statements):
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def error_of(function, *arguments, **options):
    """Calls the function and returns the number of the MySQL error that it raises, or None if it succeeds."""
    try:
        function(*arguments, **options)
    except pymysql.MySQLError as error:
        return error.args[0]
    return None


def sessions(cluster, *options):
    return {session["id"]: session for session in json.loads(cluster.ctl("session", "list", "--json", *options).stdout)["sessions"]}


@check
class Sessions(IntegrationTest):
    def test_sessions_are_listed_and_killed_while_connections_and_workers_are_exhausted(self):
        with self.cluster(settings={"workers": 1, "max_connections": 2}) as cluster, \
                concurrent.futures.ThreadPoolExecutor() as pool:
            admin = cluster.connect(timeout_s=60)
            run(admin, CREATE_APP)
            busy, last = cluster.connect(timeout_s=60, **APP), cluster.connect(timeout_s=60)
            self.assertEqual(error_of(cluster.connect), ER_CON_COUNT_ERROR)
            run(admin, "BEGIN", "SELECT COUNT(*) FROM mysql.user")
            computing = pool.submit(error_of, run, busy, ENDLESS)
            run(last, "LOCK INSTANCE FOR BACKUP")
            waiting = pool.submit(error_of, run, admin, "ALTER USER app IDENTIFIED BY 'hush'")
            eventually(lambda: sum(bool(session["statement"]) for session in sessions(cluster).values()) == 2)

            listed = sessions(cluster)
            self.assertEqual({number: (session["user"], session["statement"]) for number, session in listed.items()},
                             {admin.thread_id(): ("admin", "ALTER USER app IDENTIFIED BY <secret>"),
                              busy.thread_id(): ("app", ENDLESS), last.thread_id(): ("admin", "")})
            self.assertRegex(cluster.ctl("session", "list").stdout, rf"\n{busy.thread_id()} +app +localhost:.*BENCHMARK")

            cluster.ctl("session", "kill", str(busy.thread_id()), "--query")
            self.assertIn(computing.result(60), (None, ER_QUERY_INTERRUPTED))
            self.assertEqual(run(busy, "SELECT 1"), ((1,),))
            cluster.ctl("session", "kill", str(last.thread_id()))
            self.assertIsNone(waiting.result(60))
            eventually(lambda: last.thread_id() not in sessions(cluster), what="the end of the session")
            cluster.connect().close()
            self.assertEqual(cluster.api("POST", f"/v1/sessions/{last.thread_id()}/kill")[0], 404)
            self.assertIn("no instance db-9", cluster.ctl("session", "list", "--instance", "db-9", check=False).stderr)

            reader = cluster.connect("db-2")
            run(reader, "BEGIN", "SELECT COUNT(*) FROM mysql.user")
            self.assertIsNotNone(sessions(cluster, "--instance", "db-2")[reader.thread_id()]["transaction_s"])
            cluster.ctl("session", "kill", str(reader.thread_id()), "--instance", "db-2")
            self.assertIsNotNone(error_of(run, reader, "SELECT 1"))

    def test_a_running_event_is_listed_and_killed(self):
        with self.cluster() as cluster:
            admin = cluster.connect(timeout_s=60)
            run(admin, "CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)", "INSERT INTO d.t VALUES (1)")

            def holders():
                return run(admin, "SELECT trx_mysql_thread_id FROM information_schema.innodb_trx WHERE trx_lock_structs > 0")
            for number, kill in enumerate((lambda thread: cluster.ctl("session", "kill", str(thread)),
                                           lambda thread: run(admin, f"KILL QUERY {thread}"))):
                run(admin, f"CREATE EVENT d.e{number} ON SCHEDULE AT NOW() DO "
                           "BEGIN START TRANSACTION; DELETE FROM d.t; LOOP DO SLEEP(1000); END LOOP; END")
                eventually(holders, what="the transaction of the event")
                thread = holders()[0][0]
                self.assertEqual(sessions(cluster)[thread]["user"], "admin")
                self.assertIn(thread, [row[0] for row in run(admin, "SHOW PROCESSLIST")])
                kill(thread)
                eventually(lambda: thread not in sessions(cluster), what="the end of the event")
                self.assertEqual(run(admin, "SELECT id FROM d.t FOR UPDATE"), ((1,),))

    def test_unauthenticated_sockets_do_not_block_logins(self):
        with self.cluster(settings={"max_connections": 2}) as cluster, contextlib.ExitStack() as stack:
            port = cluster.port()
            run(stack.enter_context(cluster.connect()), CREATE_APP, "SET GLOBAL connect_timeout = 600")
            idle = []
            for _ in range(100):
                idle.append(stack.enter_context(socket.create_connection(("127.0.0.1", port), 30)))
                self.assertTrue(idle[-1].recv(1))
            stack.enter_context(cluster.connect(**APP))
            self.assertEqual(error_of(cluster.connect, **APP), ER_CON_COUNT_ERROR)
            self.assertEqual(run(stack.enter_context(cluster.connect()), "SELECT 1"), ((1,),))
            self.assertIn(b"Too many connections", stack.enter_context(idle[0].makefile("rb")).read())

    def test_max_connections_follows_the_open_file_limit(self):
        cluster = self.cluster(settings={"workers": 2})
        cluster.launcher = ["sh", "-c", 'ulimit -n 512 && exec "$@"', "sh"]
        with cluster, contextlib.ExitStack() as stack:
            def fill(endpoint):
                """Connects until a client is refused, and returns the connections."""
                port, held = cluster.port(endpoint), []
                with self.assertRaises(pymysql.MySQLError) as refused:
                    for _ in range(512):
                        held.append(cluster.connect(port=port, timeout_s=60, **APP))
                self.assertEqual(refused.exception.args[0], ER_CON_COUNT_ERROR)
                return held

            admin = stack.enter_context(cluster.connect(timeout_s=60))
            (limit, open_files), = run(admin, CREATE_APP, "SELECT @@max_connections, @@open_files_limit")
            self.assertEqual(open_files, 512)
            self.assertIn(f"max_connections is lowered from 2000 to {limit} because the open-file limit is 512",
                          (cluster.directory / "var/log/compute-db-1.log").read_text())
            self.assertEqual(run(admin, "SET GLOBAL max_connections = 5000", "SHOW WARNINGS")[0][1], 1292)
            self.assertEqual(run(admin, "SELECT @@max_connections"), ((limit,),))

            for connection in fill("relay"):  # The proxy runs out of descriptors first.
                connection.close()
            eventually(lambda: len(sessions(cluster)) == 1, what="the end of the relayed sessions")
            held = fill("main")
            self.assertEqual(len(held), limit - 1)
            cluster.connect().close()
            cluster.ctl("failover")
            self.assertEqual([run(connection, "SELECT 1") for connection in held], [((1,),)] * len(held))

    def test_a_long_session_list_is_complete(self):
        with self.cluster() as cluster, contextlib.ExitStack() as stack:
            port = cluster.port()
            clients = [stack.enter_context(cluster.connect(port=port)) for _ in range(50)]
            for client in clients:  # JSON needs six bytes for each control character.
                client._execute_command(pymysql.constants.COMMAND.COM_QUERY, f"DO SLEEP(600), '{chr(1) * 1000}', 'cut off here'")
            eventually(lambda: cluster.api("GET", "/v1/sessions")[1]["more"], what="a list of several pages")
            self.assertEqual(list(sessions(cluster)), [client.thread_id() for client in clients])
            self.assertNotIn(chr(1), cluster.ctl("session", "list").stdout)


@check
class ResetPassword(IntegrationTest):
    def command(self, cluster):
        return [cluster.programs / "sixfoldctl", "--config", cluster.config_path, "password", "set"]

    def reset(self, cluster, password):
        return subprocess.run(self.command(cluster), input=password + "\n", capture_output=True, text=True, timeout=90)

    def type_at_terminal(self, cluster, password):
        """Returns everything that the terminal showed."""
        terminal, program = pty.openpty()
        with subprocess.Popen(self.command(cluster), stdin=program, stdout=program, stderr=program, start_new_session=True) as process:
            os.close(program)
            shown, typed = "", 0
            with contextlib.suppress(OSError):  # The program has closed the terminal.
                while select.select([terminal], [], [], 60)[0]:
                    shown += os.read(terminal, 4096).decode()
                    if shown.count("New password for admin: ") > typed:
                        typed += 1
                        eventually(lambda: not termios.tcgetattr(terminal)[3] & termios.ECHO, what="terminal echo to be turned off")
                        os.write(terminal, f"{password}\n".encode())
            os.close(terminal)
        self.assertEqual((process.returncode, typed), (0, 2), shown)
        return shown

    def test_reset_password_recovers_the_master_account(self):
        with self.cluster() as cluster:
            password = "secret"
            with cluster.connect() as connection:
                run(connection, "SET GLOBAL general_log = ON, GLOBAL server_audit_events = 'CONNECT,QUERY', GLOBAL server_audit_logging = ON")
            for number, (lockout, expected) in enumerate((
                    ("ALTER USER admin IDENTIFIED BY 'forgotten' RETAIN CURRENT PASSWORD", "secondary password was discarded"),
                    ("ALTER USER admin ACCOUNT LOCK", "unlocked"),
                    ("ALTER USER admin PASSWORD EXPIRE", "was reset"),
                    ("ALTER USER admin FAILED_LOGIN_ATTEMPTS 1 PASSWORD_LOCK_TIME UNBOUNDED", "was reset"),
                    ("DROP USER admin", "was created"),
                    ("ALTER USER admin WITH MAX_QUERIES_PER_HOUR 1", "limits were removed"),
                    ("REVOKE ALL, GRANT OPTION FROM admin", "privileges were granted"))):
                with cluster.connect(password=password) as connection:
                    run(connection, lockout)
                self.assertIsNotNone(error_of(cluster.connect, password="wrong"))
                if lockout.startswith("DROP"):  # The initial password must not be restored.
                    self.assertEqual(error_of(cluster.connect, password="secret"), ER_ACCESS_DENIED_ERROR)
                password = f"hush '\"\\ {number}"
                done = self.reset(cluster, password)
                self.assertIn(expected, done.stdout, f"{lockout}: {done.stderr}")
                with cluster.connect(password=password) as connection:
                    run(connection, "CREATE USER probe", "DROP USER probe")
            self.assertEqual(error_of(cluster.connect, password="secret"), ER_ACCESS_DENIED_ERROR)

            self.assertEqual(self.reset(cluster, "").returncode, 1)
            self.assertEqual(cluster.api("PUT", "/v1/master_password", {"password": "hush" * 100})[0], 400)
            self.assertEqual(cluster.ctl("password", "set", "argument", check=False).returncode, 1)
            self.assertNotIn("hush", self.type_at_terminal(cluster, "hush-typed"))
            eventually(lambda: cluster.connect("db-2", password="hush-typed"), what="the password on a reader").close()
            self.assertIn("master password was reset", cluster.ctl("event", "list").stdout)
            cluster.stop()
            for log in cluster.logs():
                self.assertNotIn("hush", log.read_text(), log.name)
            cluster.start()
            cluster.connect(password="hush-typed").close()
