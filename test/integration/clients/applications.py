"""Runs MySQL's tools, and the small applications in test/integration/clients/apps, which use popular drivers and
frameworks.

A test is skipped if a package that it needs is not installed. The skip message names the package.
"""
import contextlib
import lzma
import os
import pathlib
import shutil
import subprocess
import tempfile

from lib.clients.client_apps import APPLICATIONS, NODE_PATHS
from lib.test_case import IntegrationTest

SHOP = """
CREATE TABLE parent (id INT PRIMARY KEY, code CHAR(3) UNIQUE);
CREATE TABLE child (id INT AUTO_INCREMENT PRIMARY KEY, parent_id INT, body TEXT, raw BLOB, d DECIMAL(20,6), KEY (parent_id),
  CONSTRAINT child_parent FOREIGN KEY (parent_id) REFERENCES parent (id) ON DELETE CASCADE);
INSERT INTO parent VALUES (1, 'abc'), (2, 'def');
INSERT INTO child (parent_id, body, raw, d) VALUES (1, 'quote '' and \\\\ and 📚', x'00FF10275C', 1234.5), (2, NULL, NULL, NULL);
CREATE VIEW pairs AS SELECT code, body FROM parent JOIN child ON parent_id = parent.id;
CREATE TRIGGER child_bi BEFORE INSERT ON child FOR EACH ROW SET NEW.body = COALESCE(NEW.body, 'none');
CREATE FUNCTION twice(n INT) RETURNS INT DETERMINISTIC RETURN 2 * n;
CREATE PROCEDURE count_children(IN p INT) SELECT COUNT(*) FROM child WHERE parent_id = p;
"""


class Applications(IntegrationTest):
    def run_program(self, *command, stdin=None, **options):
        done = subprocess.run([str(part) for part in command], input=stdin, capture_output=True, text=True, timeout=300, **options)
        self.assertEqual(done.returncode, 0, f"{' '.join(map(str, command))}: {done.stdout[-500:]}{done.stderr[-2000:]}")
        return done.stdout

    def require(self, found, package):
        """Skips the test unless `found` is true."""
        if not found:
            self.skipTest(f"{package} is not installed")

    def run_application(self, *command, **options):
        """Runs an application against a new cluster, and checks that its last line of output is "ok"."""
        with self.cluster() as cluster:
            out = self.run_program(*command, "127.0.0.1", cluster.port(), "admin", "secret", **options)
            self.assertEqual(out.strip().split("\n")[-1], "ok")

    def test_python_drivers_and_frameworks(self):
        missing = []
        with self.cluster() as cluster:
            for module, package, program in (("MySQLdb", "python3-mysqldb", "mysqlclient_app.py"),
                                             ("sqlalchemy", "python3-sqlalchemy", "sqlalchemy_app.py"),
                                             ("django", "python3-django", "django_app.py")):
                if subprocess.run(["/usr/bin/python3", "-c", f"import {module}"], capture_output=True).returncode != 0:
                    missing.append(package)
                    continue
                with self.subTest(program=program):
                    out = self.run_program("/usr/bin/python3", APPLICATIONS / program, "127.0.0.1", cluster.port(), "admin", "secret")
                    self.assertEqual(out.strip().split("\n")[-1], "ok")
        self.require(not missing, ", ".join(missing))

    def test_php_mysqli_and_pdo(self):
        php = shutil.which("php")
        self.require(php and "mysqli" in subprocess.run([php, "-m"], capture_output=True, text=True).stdout, "php-mysql")
        self.run_application(php, APPLICATIONS / "php_app.php")

    def test_perl_dbd_mysql(self):
        self.require(subprocess.run(["perl", "-MDBD::mysql", "-e", "1"], capture_output=True).returncode == 0, "libdbd-mysql-perl")
        self.run_application("perl", APPLICATIONS / "perl_app.pl")

    def test_java_connector(self):
        jar = pathlib.Path("/usr/share/java/mariadb-java-client.jar")
        self.require(jar.exists() and shutil.which("javac"), "libmariadb-java with a JDK")
        self.run_application("java", "-cp", jar, APPLICATIONS / "JavaApp.java")

    def test_go_driver(self):
        self.require(shutil.which("go") and pathlib.Path("/usr/share/gocode/src/github.com/go-sql-driver/mysql").exists(),
                  "golang-github-go-sql-driver-mysql-dev")
        with tempfile.TemporaryDirectory() as cache:
            self.run_application("go", "run", APPLICATIONS / "go_app.go",
                                 env={"GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "GOCACHE": cache, "PATH": "/usr/bin:/bin"})

    def test_node_drivers_and_frameworks(self):
        self.require(shutil.which("node"), "nodejs")
        home = next((path for path in NODE_PATHS if (pathlib.Path(path) / "mysql2").exists()), None)
        self.require(home, "npm's mysql2")
        missing = []
        with self.cluster() as cluster:
            for library in ("mysql2", "sequelize", "knex", "typeorm"):
                if not (pathlib.Path(home) / library).exists():
                    missing.append(library)
                    continue
                with self.subTest(library=library):
                    out = self.run_program("node", APPLICATIONS / "node_app.js", library, "127.0.0.1", cluster.port(), "admin", "secret",
                                           env={"NODE_PATH": str(home), "PATH": os.environ["PATH"]})
                    self.assertEqual(out.strip(), "ok")
        self.require(not missing, "npm's " + ", ".join(missing))

    # -- MySQL's own tools

    def connection_options(self, cluster):
        return ["-h127.0.0.1", f"-P{cluster.port()}", "-uadmin", "-psecret"]

    def test_a_dump_with_stored_programs_restores_to_the_same_dump(self):
        with self.cluster() as cluster:
            base = self.connection_options(cluster)
            for schema in ("shop", "shop_again"):
                cluster.query(f"CREATE DATABASE {schema} CHARACTER SET utf8mb4")
            self.run_program("mysql", *base, "--default-character-set=utf8mb4", "shop", stdin=SHOP)
            dump_options = ["--single-transaction", "--routines", "--triggers", "--hex-blob", "--skip-dump-date", "--skip-comments",
                            "--default-character-set=utf8mb4"]
            first = self.run_program("mysqldump", *base, *dump_options, "shop")
            self.run_program("mysql", *base, "--default-character-set=utf8mb4", "shop_again", stdin=first)
            again = self.run_program("mysqldump", *base, *dump_options, "shop_again")
            self.assertEqual(again.replace("shop_again", "shop"), first)
            self.assertEqual(cluster.query("SELECT shop_again.twice(4), (SELECT COUNT(*) FROM shop_again.pairs)"), ((8, 2),))

    def test_sakila_restores_to_the_same_dump(self):
        """Sakila is MySQL's sample database. Its BSD license is at the top of its files."""
        with self.cluster() as cluster:
            base = [*self.connection_options(cluster), "--default-character-set=utf8mb4"]
            subprocess.run(["mysql", *base], check=True, input=(APPLICATIONS / "sakila/sakila-schema.sql").read_bytes()
                           + lzma.decompress((APPLICATIONS / "sakila/sakila-data.sql.xz").read_bytes()))
            dump = ["mysqldump", *base, "--routines", "--triggers", "--hex-blob", "--skip-dump-date", "--databases", "sakila"]
            first = self.run_program(*dump)
            cluster.query("DROP DATABASE sakila", timeout_s=60)
            self.run_program("mysql", *base, stdin=first)
            self.assertEqual(self.run_program(*dump), first)
            self.assertEqual(cluster.query("SELECT COUNT(*), sakila.inventory_in_stock(1) FROM sakila.film_list", timeout_s=60), ((997, 1),))

    def test_mydumper_and_myloader(self):
        self.require(shutil.which("mydumper") and shutil.which("myloader"), "mydumper")
        with self.cluster() as cluster, tempfile.TemporaryDirectory() as directory:
            base = ["-h", "127.0.0.1", "-P", cluster.port(), "-u", "admin", "-p", "secret"]
            cluster.query("CREATE DATABASE shop CHARACTER SET utf8mb4")
            self.run_program("mysql", *self.connection_options(cluster), "--default-character-set=utf8mb4", "shop", stdin=SHOP)
            self.run_program("mydumper", *base, "-B", "shop", "-o", directory, "-t", "2")
            self.run_program("myloader", *base, "-d", directory, "-s", "shop", "-B", "loaded", "-t", "2")
            for table in ("parent", "child"):
                checksums = [cluster.query(f"CHECKSUM TABLE {schema}.{table}")[0][1] for schema in ("shop", "loaded")]
                self.assertEqual(checksums[0], checksums[1], table)

    def test_mysqlimport_and_mysqlslap(self):
        with self.cluster() as cluster, contextlib.ExitStack() as stack:
            directory = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
            base = self.connection_options(cluster)
            cluster.query("CREATE DATABASE shop CHARACTER SET utf8mb4")
            cluster.query("CREATE TABLE shop.price (id INT PRIMARY KEY, name VARCHAR(20), price DECIMAL(8,2))")
            (directory / "price.csv").write_text('id,name,price\n1,"a, b",1.25\n2,"📚",\\N\n')
            self.run_program("mysqlimport", *base, "--local", "--fields-terminated-by=,", "--fields-optionally-enclosed-by=\"",
                             "--ignore-lines=1", "--default-character-set=utf8mb4", "shop", directory / "price.csv")
            self.assertEqual(cluster.query("SELECT name, price IS NULL FROM shop.price ORDER BY id"), (("a, b", 0), ("📚", 1)))
            out = self.run_program("mysqlslap", *base, "--auto-generate-sql", "--concurrency=4", "--number-of-queries=100")
            self.assertIn("Average number of seconds", out)
