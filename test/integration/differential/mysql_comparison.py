"""A cluster beside a real MySQL 8.0: the same definitions give the same dump, rows move both ways, MySQL's own
programs work, and random changes have the same effects. Skipped where there is no MySQL (test/sql/mysql_server.py says how to get one)."""
import contextlib
import os
import pathlib
import re
import subprocess
import sys

import pymysql
from differential.random_foreign_keys import Families
from differential.random_interleavings import Turns
from lib.test_case import IntegrationTest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "sql"))
from mysql_server import Missing, MySqlServer, programs

EVERYTHING = pathlib.Path(__file__).parents[1] / "clients/apps/everything.sql"
TRANSFER = ["--single-transaction", "--routines", "--triggers", "--events", "--hex-blob", "--skip-dump-date"]
SEEDS = range(int(os.environ.get("SIXFOLD_FIRST_SEED", 1)), int(os.environ.get("SIXFOLD_LAST_SEED", 25)) + 1)
BROKEN_CONSTRAINT = {1062, 1451, 1452, 1761, 1762, 3819}  # a row may break several; which is named is not promised


def answers(port, schema, script):
    """Runs pairs of a session's name and a statement in a new database; yields each statement and its answer."""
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
                yield sql, "constraint" if error.args[0] in BROKEN_CONSTRAINT else error.args[0]


class BesideMySql(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        try:
            cls.mysql = MySqlServer(programs())
        except Missing as reason:
            cls.skipTest(cls, str(reason))
        cls.addClassCleanup(cls.mysql.stop)
        cls.mysql.start()
        cls.mysql.query("CREATE USER admin IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO admin").check_returncode()

    def program(self, name, port, *arguments, stdin=None):
        done = subprocess.run([self.mysql.programs / name, "--no-defaults", "-h127.0.0.1", f"-P{port}", "-uadmin", "-psecret",
                               *arguments], input=stdin, capture_output=True, text=True, errors="replace", timeout=120)
        self.assertEqual(done.returncode, 0, f"{name} {arguments}: {done.stdout[-500:]}{done.stderr[-2000:]}")
        return done.stdout

    def load(self, port, schema, text):
        self.program("mysql", port, "-e", f"CREATE DATABASE {schema}")
        self.program("mysql", port, "--default-character-set=utf8mb4", schema, stdin=text)

    def dump(self, port, schema):
        text = self.program("mysqldump", port, *TRANSFER, schema)
        return re.sub(r"^-- (Server version|Host:).*\n", "", text, flags=re.M)

    def compare_scripts(self, name, ours, theirs):
        """`ours` and `theirs` make a script of a seed."""
        with self.cluster() as cluster:
            for seed in SEEDS:
                schema = f"{name}{seed}"
                both = zip(answers(cluster.port(), schema, ours(seed)), answers(self.mysql.port, schema, theirs(seed)), strict=True)
                for (sql, given), (_, wanted) in both:
                    self.assertEqual(given, wanted, f"seed {seed}: {sql}")

    def test_transactions_change_rows_that_are_newer_than_their_snapshots(self):
        # MySQL gets no key that it can do without: its multi-valued ones have faults of their own.
        self.compare_scripts("turns", lambda seed: Turns(seed, with_keys=True).script(15),
                             lambda seed: Turns(seed, with_keys=False).script(15))

    def test_actions_of_foreign_keys_have_the_same_effects(self):
        def script(seed):
            return Families(seed).script(80)

        self.compare_scripts("families", script, script)

    def test_definitions_give_the_same_dump_and_restore_on_either(self):
        with self.cluster() as cluster:
            text = EVERYTHING.read_text()
            # What MySQL dumps after it took its own dump is not quite the same: each round is compared.
            for schema in ("everything", "restored"):
                dumps = []
                for port in (cluster.port(), self.mysql.port):
                    self.load(port, schema, text)
                    dumps.append(self.dump(port, schema))
                self.assertEqual(*dumps)
                text = dumps[1]

    def test_programs_of_mysql_work(self):
        with self.cluster() as cluster:
            port = cluster.port()
            self.load(port, "everything", EVERYTHING.read_text())
            self.assertIn("Uptime:", self.program("mysqladmin", port, "status"))
            self.program("mysqladmin", port, "flush-tables", "flush-logs", "flush-privileges")
            self.assertIn("customer", self.program("mysqlshow", port, "--status", "everything"))
            for action in ("--check", "--analyze", "--optimize"):
                self.assertNotRegex(self.program("mysqlcheck", port, action, "everything"), "(?i)error")
            self.assertIn("CREATE TABLE `everything`.`customer`", self.program("mysqlpump", port, "everything"))
            out = self.program("mysqlslap", port, "--auto-generate-sql", "--concurrency=4", "--number-of-queries=100")
            self.assertIn("Average number of seconds", out)

    def test_both_compressions(self):
        with self.cluster() as cluster:
            for algorithm in ("zlib", "zstd"):
                for tls in ("DISABLED", "REQUIRED"):
                    text = self.program("mysql", cluster.port(), f"--compression-algorithms={algorithm}", f"--ssl-mode={tls}",
                                        "-Ne", "SHOW STATUS LIKE 'Compression_algorithm'; SELECT REPEAT('x', 3000000)")
                    self.assertEqual(text, f"Compression_algorithm\t{algorithm}\n{'x' * 3000000}\n")
