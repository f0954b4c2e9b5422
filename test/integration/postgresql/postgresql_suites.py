"""Runs PostgreSQL's own regression and isolation suites, and two extensions, against a cluster."""
import pathlib
import shutil
import subprocess
import tempfile

from lib.cluster import eventually
from lib.postgresql.clusters import PostgresqlTest, dump_of, installed_versions, program
from lib.postgresql.sources import output_of, source_archive
from lib.services.conda_programs import PGVECTOR
from lib.test_case import enter_mount_namespace, slow


class ExtendedInstallationTest(PostgresqlTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        enter_mount_namespace()

    def writable(self, option):
        """Covers the directory that `pg_config OPTION` names with a copy, in this mount namespace only. Returns its path."""
        directory = output_of(program("pg_config"), option).strip()
        copy = shutil.copytree(directory, self.enterContext(tempfile.TemporaryDirectory()) + "/copy", symlinks=True)
        subprocess.run(["mount", "--bind", copy, directory], check=True)
        self.addCleanup(subprocess.run, ["umount", "-l", directory], check=True)
        return pathlib.Path(directory)


@slow
class Suites(ExtendedInstallationTest):
    """The client and the server of a suite share files, so the client also runs in the sandbox. It connects to the endpoint."""

    def run_suite(self, name, driver, schedule):
        archive = source_archive(installed_versions()[-1])
        libraries, tests = self.writable("--pkglibdir"), self.writable("--sharedir") / "source/src/test"
        tests.mkdir(parents=True)
        output_of("tar", "-xf", archive, "-C", tests.parents[1], "--strip-components=1", "--wildcards", "*/src/test/*", "*/contrib/spi/*")
        headers = output_of(program("pg_config"), "--includedir-server").strip()
        output_of("gcc", "-shared", "-fPIC", "-O1", "-I", headers, tests / "regress/regress.c", "-o", libraries / "regress.so")
        output_of("chmod", "-R", "a+rX", tests.parents[1], libraries / "regress.so")
        expected = sum(len(line.split()) - 1 for line in (tests / name / schedule).read_text().splitlines() if line.startswith("test:"))

        # The feedback of the reader would keep row versions that the suites expect VACUUM to remove.
        parameters = {"max_prepared_transactions": 2, "hot_standby_feedback": "off"}
        with self.cluster(settings={"memory_bytes": 512 << 20}, change=lambda config: config.update(parameters=parameters)) as cluster:
            cluster.query("ALTER DATABASE template0 ALLOW_CONNECTIONS true")  # The test `sequence` expects its user to own pg_class.
            cluster.query("UPDATE pg_class SET relowner = 'admin'::regrole WHERE relname = 'pg_class'", dbname="template0")
            # The expected messages are those without TLS. A session that waited for the suite would block its DROP TABLESPACE.
            run = (f"PGPASSWORD=secret PGSSLMODE=disable {libraries}/pgxs/src/test/{name}/{driver} --host=127.0.0.1 --port={cluster.port()} "
                   f"--user=admin --inputdir={tests / name} --dlpath={libraries} --schedule={tests / name / schedule}")
            cluster.query(f"COPY (SELECT WHERE false) TO PROGRAM $$cd /tmp; ({run}; cat regression.diffs; mv output report) >output 2>&1 &$$")
            [(report,)] = eventually(lambda: cluster.query("SELECT pg_read_file('/tmp/report')"), 600, "the suite", interval_s=2)
            self.assertTrue(f"All {expected} tests passed" in report, report[:60_000])
            cluster.await_replay("db-2")
            database = "regression" if name == "regress" else "isolation_regression"
            self.assertTrue(dump_of(cluster.address("db-2"), database) == dump_of(cluster.address(), database), "the dumps differ")
            self.report(f"all {expected} tests passed. The reader has rebased {cluster.metric('standby_rebases_total', 'db-2'):.0f} times "
                        f"and restarted {cluster.metric('standby_restarts_total', 'db-2'):.0f} times, and has the same dump")

    def test_the_regression_suite(self):
        self.run_suite("regress", "pg_regress", "parallel_schedule")

    def test_the_isolation_suite(self):
        self.run_suite("isolation", "pg_isolation_regress", "isolation_schedule")


@slow
class Extensions(ExtendedInstallationTest):
    def check_index_after_failover(self, statements, search, expected):
        with self.cluster() as cluster:
            cluster.query(*statements)
            cluster.kill(cluster.writer())
            cluster.await_writer()
            cluster.wait()
            cluster.await_replay(*cluster.readers())
            for instance in ("db-1", "db-2"):
                self.assertIn("by_place", str(cluster.query("EXPLAIN " + search, endpoint=instance)))
                self.assertEqual(cluster.query(search, endpoint=instance), expected)

    def test_postgis(self):
        self.check_index_after_failover(
            ("CREATE EXTENSION postgis", "CREATE TABLE t (id int, place geometry(Point, 3857))", "CREATE INDEX by_place ON t USING gist (place)",
             "INSERT INTO t SELECT n, ST_Transform(ST_Point(n / 100.0, 50, 4326), 3857) FROM generate_series(1, 5000) n", "ANALYZE t"),
            "SELECT id FROM t ORDER BY place <-> ST_Transform(ST_Point(12.341, 50, 4326), 3857) LIMIT 2", [(1234,), (1235,)])

    def test_pgvector(self):
        prefix = pathlib.Path(PGVECTOR.require()).parents[1]
        shutil.copy(next(prefix.rglob("vector.so")), self.writable("--pkglibdir"))
        extensions = self.writable("--sharedir") / "extension"
        for path in next(prefix.rglob("vector.control")).parent.glob("vector*"):
            shutil.copy(path, extensions)
        self.check_index_after_failover(
            ("CREATE EXTENSION vector", "CREATE TABLE t (id int, place vector(2))", "CREATE INDEX by_place ON t USING hnsw (place vector_l2_ops)",
             "INSERT INTO t SELECT n, ARRAY[n / 100, n % 100] FROM generate_series(1, 2000) n", "ANALYZE t"),
            "SELECT id FROM t ORDER BY place <-> '[12, 34.1]' LIMIT 2", [(1234,), (1235,)])
