"""Provides the base class of the migration tests: one source and one cluster for all tests of a class."""
import contextlib
import json
import lzma
import subprocess

from lib.cluster import ROOT, Cluster
from lib.replication.source_servers import USER
from lib.test_case import IntegrationTest

SAKILA = ROOT / "test/integration/clients/apps/sakila"
AWKWARD_SCRIPT = (ROOT / "test/integration/migration/awkward.sql").read_bytes()
AWKWARD_DATABASES = ("awkward", "odd `d.b` é")
SYSTEM_DATABASES = ("mysql", "sys", "information_schema", "performance_schema")


def sakila_script():
    return (SAKILA / "sakila-schema.sql").read_bytes() + lzma.decompress((SAKILA / "sakila-data.sql.xz").read_bytes())


def quoted(name):
    return "`" + name.replace("`", "``") + "`"


def one_instance(cluster):
    cluster["instances"] = cluster["instances"][:1]
    cluster["endpoints"] = cluster["endpoints"][:1]


def contents(server, schema):
    """Returns the sorted rows of each table and view. It shares no code and no expressions with the migration."""
    expressions = {"float": "CAST({} / 1e0 AS CHAR) + 0e0", "double": "{} / 1e0", "enum": "CONCAT({0} + 0, HEX({0}))", "json": "CAST({} AS CHAR)"}
    with contextlib.closing(server.connect()) as connection, connection.cursor() as cursor:
        cursor.execute("SET time_zone = '+03:00', group_concat_max_len = 100000")
        cursor.execute("SELECT c.table_name, c.column_name, c.data_type FROM information_schema.columns c WHERE c.table_schema = %s "
                       "ORDER BY c.ordinal_position", (schema,))
        columns = {}
        for table, column, kind in cursor.fetchall():
            kind = kind.decode() if isinstance(kind, bytes) else kind
            columns.setdefault(table, []).append(expressions.get(kind, "HEX(CONCAT({}))").format(quoted(column)))
        cursor.execute(f"SHOW FULL TABLES FROM {quoted(schema)}")
        result = {}
        for table, kind in cursor.fetchall():
            cursor.execute(f"SELECT {'COUNT(*)' if kind == 'VIEW' else ', '.join(columns[table])} FROM {quoted(schema)}.{quoted(table)}")
            result[table] = sorted(cursor.fetchall(), key=repr)
        return result


class MigrationTest(IntegrationTest):
    source_class = None
    user = USER  # The account that the migration uses on the source.

    @classmethod
    def setUpClass(cls):
        cls.source = cls.enterClassContext(cls.source_class())
        cls.target = cls.enterClassContext(Cluster(cls.build, settings={"hang_after_ms": 20000}, change=one_instance))

    def tearDown(self):
        if self.target.query("SHOW REPLICA STATUS"):
            self.target.query("STOP REPLICA")
            self.target.query("RESET REPLICA ALL")
        self.source.query("SET GLOBAL read_only = OFF")
        for server in (self.source, self.target):
            with contextlib.closing(server.connect()) as connection, connection.cursor() as cursor:
                cursor.execute("SET foreign_key_checks = 0")
                for (name,) in server.query("SHOW DATABASES"):
                    if name not in SYSTEM_DATABASES:
                        cursor.execute(f"DROP DATABASE {quoted(name)}")
        for user, host in self.target.query("SELECT user, host FROM mysql.user WHERE user IN ('root', 'migrator')"):
            self.target.query(f"DROP USER '{user}'@'{host}'")

    def command(self, verb="start", *options):
        return [self.target.programs / "sixfoldctl", "--config", self.target.config_path, "migration", verb, "--json",
                "--from", self.source.url.replace(USER, self.user), "--password-file", self.source.password_file, "--threads", "3", *options]

    def migrate(self, *options, succeeds=True):
        """Runs `sixfoldctl migration` with a verb and its options, checks its exit status and returns its result."""
        done = subprocess.run(self.command(*options), capture_output=True, text=True, timeout=600)
        self.assertEqual(done.returncode, 0 if succeeds else 1, done.stderr)
        self.assertNotIn("s3cret", done.stdout + done.stderr)
        return json.loads(done.stdout)

    def assert_same_contents(self, *schemas):
        for schema in schemas:
            expected, actual = contents(self.source, schema), contents(self.target, schema)
            self.assertTrue(expected, schema)
            self.assertEqual(actual.keys(), expected.keys())
            for table, rows in expected.items():
                self.assertEqual(len(actual[table]), len(rows), table)
                for copied, original in zip(actual[table], rows):
                    self.assertEqual(copied, original, table)

    def assert_reported(self, findings, text):
        self.assertTrue(any(text in finding for finding in findings), f"{text!r} is not in {findings}")
