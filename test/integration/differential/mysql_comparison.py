"""Compares a cluster with a real MySQL 8.0 server.

The same definitions must produce the same dump, dumps must restore on both servers, MySQL's client programs must work,
and random changes must have the same effects. The tests are skipped if MySQL is not available; test/sql/mysql_server.py
explains how to install it.
"""
import contextlib
import os
import pathlib
import re
import subprocess
import sys

import pymysql
from differential.random_foreign_keys import ForeignKeyScript
from differential.random_interleavings import InterleavingScript
from lib.test_case import IntegrationTest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "sql"))
from mysql_server import Missing, MySqlServer, programs

EVERYTHING = pathlib.Path(__file__).parents[1] / "clients/apps/everything.sql"
DUMP_OPTIONS = ["--single-transaction", "--routines", "--triggers", "--events", "--hex-blob", "--skip-dump-date"]
SEEDS = range(int(os.environ.get("SIXFOLD_FIRST_SEED", 1)), int(os.environ.get("SIXFOLD_LAST_SEED", 25)) + 1)
# A row may violate several constraints, and it is unspecified which one the error names.
CONSTRAINT_ERRORS = {1062, 1451, 1452, 1761, 1762, 3819}


def run_script(port, schema, script):
    """Runs a script of (session name, statement) pairs in a new database. Yields each statement and its result."""
    with contextlib.ExitStack() as stack:
        def connect(**options):
            connection = pymysql.connect(host="127.0.0.1", port=port, user="admin", password="secret", autocommit=True, **options)
            return stack.enter_context(contextlib.closing(connection)).cursor()

        connect().execute(f"CREATE DATABASE {schema}")
        sessions = {}
        for name, sql in script:
            if name not in sessions:
                sessions[name] = connect(database=schema)
            try:
                yield sql, (sessions[name].execute(sql), sorted(map(repr, sessions[name].fetchall())))
            except pymysql.MySQLError as error:
                yield sql, "constraint" if error.args[0] in CONSTRAINT_ERRORS else error.args[0]


class MySqlComparison(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        try:
            cls.mysql = MySqlServer(programs())
        except Missing as reason:
            cls.skipTest(cls, str(reason))
        cls.addClassCleanup(cls.mysql.stop)
        cls.mysql.start()
        cls.mysql.query("CREATE USER admin IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO admin").check_returncode()

    def run_program(self, name, port, *arguments, stdin=None):
        """Runs one of MySQL's client programs against the port, and returns its output."""
        done = subprocess.run([self.mysql.programs / name, "--no-defaults", "-h127.0.0.1", f"-P{port}", "-uadmin", "-psecret",
                               *arguments], input=stdin, capture_output=True, text=True, errors="replace", timeout=120)
        self.assertEqual(done.returncode, 0, f"{name} {arguments}: {done.stdout[-500:]}{done.stderr[-2000:]}")
        return done.stdout

    def load(self, port, schema, text):
        self.run_program("mysql", port, "-e", f"CREATE DATABASE {schema}")
        self.run_program("mysql", port, "--default-character-set=utf8mb4", schema, stdin=text)

    def dump(self, port, schema):
        text = self.run_program("mysqldump", port, *DUMP_OPTIONS, schema)
        return re.sub(r"^-- (Server version|Host:).*\n", "", text, flags=re.M)

    def compare_scripts(self, name, ours, theirs):
        """Runs a script for each seed on both servers and compares the results.

        `ours` and `theirs` are functions that return the script of a seed for Sixfold and for MySQL.
        """
        with self.cluster(engine_version="8.0") as cluster:
            for seed in SEEDS:
                schema = f"{name}{seed}"
                both = zip(run_script(cluster.port(), schema, ours(seed)), run_script(self.mysql.port, schema, theirs(seed)), strict=True)
                for (sql, actual), (_, expected) in both:
                    self.assertEqual(actual, expected, f"seed {seed}: {sql}")

    def test_transactions_change_rows_that_are_newer_than_their_snapshots(self):
        # MySQL runs without the optional indexes, because its multi-valued indexes have bugs.
        self.compare_scripts("turns", lambda seed: InterleavingScript(seed, with_keys=True).script(15),
                             lambda seed: InterleavingScript(seed, with_keys=False).script(15))

    def test_foreign_key_actions_have_the_same_effects(self):
        def script(seed):
            return ForeignKeyScript(seed).script(80)

        self.compare_scripts("families", script, script)

    def test_definitions_give_the_same_dump_and_restore_on_either(self):
        with self.cluster(engine_version="8.0") as cluster:
            text = EVERYTHING.read_text()
            # MySQL's dump changes slightly after a dump and restore, so both rounds are compared.
            for schema in ("everything", "restored"):
                dumps = []
                for port in (cluster.port(), self.mysql.port):
                    self.load(port, schema, text)
                    dumps.append(self.dump(port, schema))
                self.assertEqual(*dumps)
                text = dumps[1]

    def test_mysql_client_programs_work(self):
        with self.cluster(engine_version="8.0") as cluster:
            port = cluster.port()
            self.load(port, "everything", EVERYTHING.read_text())
            self.assertIn("Uptime:", self.run_program("mysqladmin", port, "status"))
            self.run_program("mysqladmin", port, "flush-tables", "flush-logs", "flush-privileges")
            self.assertIn("customer", self.run_program("mysqlshow", port, "--status", "everything"))
            for action in ("--check", "--analyze", "--optimize"):
                self.assertNotRegex(self.run_program("mysqlcheck", port, action, "everything"), "(?i)error")
            self.assertIn("CREATE TABLE `everything`.`customer`", self.run_program("mysqlpump", port, "everything"))
            out = self.run_program("mysqlslap", port, "--auto-generate-sql", "--concurrency=4", "--number-of-queries=100")
            self.assertIn("Average number of seconds", out)

    def test_zlib_and_zstd_compression(self):
        with self.cluster(engine_version="8.0") as cluster:
            for algorithm in ("zlib", "zstd"):
                for tls in ("DISABLED", "REQUIRED"):
                    text = self.run_program("mysql", cluster.port(), f"--compression-algorithms={algorithm}", f"--ssl-mode={tls}",
                                        "-Ne", "SHOW STATUS LIKE 'Compression_algorithm'; SELECT REPEAT('x', 3000000)")
                    self.assertEqual(text, f"Compression_algorithm\t{algorithm}\n{'x' * 3000000}\n")
