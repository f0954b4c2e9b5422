"""Tests that the image can replace the official image of MySQL."""
import gzip
import lzma
import re
import subprocess

from lib.cluster import eventually
from lib.hosts.containers import ContainerTest, query

OPTION_FILE = """[mysqld]
user = mysql
datadir = /var/lib/mysql
skip-host-cache
skip-name-resolve
skip-external-locking
key_buffer_size = 16K
table_open_cache = 4
innodb_data_file_path = ibdata1:10M:autoextend
innodb_buffer_pool_size = 16M
innodb_log_file_size = 5M
max_allowed_packet = 2M
max_connections = 50
"""


class ImageConventions(ContainerTest):
    def setUp(self):
        super().setUp()
        self.volume = self.engine.directory()

    def start(self, *options, **environment):
        return self.engine.run("--publish=3306:3306", f"--volume={self.volume}:/var/lib/mysql", *options, **{"MYSQL_ROOT_PASSWORD": "secret", **environment})

    def init_files(self, files):
        return f"--volume={self.engine.directory(files)}:/docker-entrypoint-initdb.d:ro"

    def assert_refused(self, container, text):
        self.assertEqual(container.exit_status(), 1)
        self.assertIn(text, container.log())
        container.remove()

    def test_variables_and_init_files_apply_once(self):
        password = "it's \\ \"$odd\" #: &"
        options = (f"--volume={self.engine.directory({'password': password + chr(10)})}:/run/secrets:ro", self.init_files({
            "1.sql": "CREATE TABLE t (n SERIAL, s TEXT); INSERT INTO t (s) VALUES ('\N{TEACUP WITHOUT HANDLE}');",
            "2.sql.gz": gzip.compress(b"INSERT INTO t (s) VALUES ('gz')"),
            "3.sql.xz": lzma.compress(b"INSERT INTO t (s) VALUES ('xz')"),
            "4.sh": """mysql -uroot -p"$MYSQL_ROOT_PASSWORD" my_shop -e "INSERT INTO t (s) VALUES ('sh')"; exit 0""",
            "5.sh": "docker_process_sql <<<'CREATE DATABASE myxshop'"}))
        environment = {"MYSQL_ROOT_PASSWORD": "", "MYSQL_ROOT_PASSWORD_FILE": "/run/secrets/password", "MYSQL_DATABASE": "my_shop",
                       "MYSQL_USER": "app", "MYSQL_PASSWORD_FILE": "/run/secrets/password"}
        for _ in range(2):
            container = self.start(*options, **environment).await_health()
            for user in ("app", "root"):
                self.assertEqual(query("SELECT GROUP_CONCAT(s ORDER BY n) FROM my_shop.t", user=user, password=password),
                                 (("\N{TEACUP WITHOUT HANDLE},gz,xz,sh",),))
            with self.assertSqlError(1044):
                query("USE myxshop", user="app", password=password)
            self.assertIn("alive", container.exec("mysqladmin", "ping", "-h", "localhost", "-uapp", f"-p{password}"))
            self.assertIn("'xz'", container.exec("mysqldump", f"-p{password}", "my_shop"))
            self.assertEqual(container.exec("stat", "-c", "%U", "/proc/1"), "mysql")
            eventually(lambda: re.search("(?s): ready for connections.*: ready for connections. port: 3306  MySQL Community Server", container.log()))
            self.assertEqual(container.stop(), 0)
            self.assertNotIn("odd", container.log())
            container.remove()

    def test_any_user_without_privileges_keeps_its_data_after_a_kill(self):
        self.volume = self.engine.directory(mode=0o2770)
        options = ("--user=123456:0", "--passwd=false", "--cap-drop=all", "--security-opt=no-new-privileges", "--read-only", "--shm-size=64m")
        container = self.start(*options, MYSQL_DATABASE="d").await_health()
        files = container.exec("sh", "-c", "for pid in $(pidof sixfold-storage); do ls -l /proc/$pid/fd; done; true")
        self.assertIn("copy-0", files)
        self.assertNotIn("io_uring", files, "the default seccomp profile should forbid it")
        query("CREATE TABLE d.t (s LONGBLOB)")
        for _ in range(10):
            query("INSERT INTO d.t VALUES (REPEAT(RANDOM_BYTES(1000), 8000))")
        container.remove()
        self.start(*options).await_health()
        self.assertEqual(query("SELECT SUM(LENGTH(s)) FROM d.t"), ((80_000_000,),))

    def test_an_unfinished_initialization_serves_nobody_and_is_repeated(self):
        create = {"1.sql": "CREATE DATABASE d"}
        self.assert_refused(self.start(self.init_files({**create, "2.sql": "nonsense", "3.sql": "DO 1"})), "the initialization failed")
        container = self.start(self.init_files({**create, "2.sh": "sleep 600"}))
        eventually(lambda: "2.sh" in container.log(), 120, "the script")
        self.assertFalse(container.is_healthy())
        with self.assertSqlError(2003):
            query("DO 1")
        self.assertEqual(container.stop(), 0)
        container.remove()
        self.start(self.init_files({**create, "2.sql": "CREATE TABLE d.t (n INT)"})).await_health()
        self.assertEqual(query("SHOW TABLES FROM d"), (("t",),))

    def test_server_options_apply_at_every_start(self):
        option_files = f"--volume={self.engine.directory({'my.cnf': OPTION_FILE})}:/etc/mysql/conf.d:ro"
        container = self.start(option_files, command=[
            "mysqld", "--default-authentication-plugin=mysql_native_password", "--character-set-server=utf8mb4", "--collation-server", "utf8mb4_bin",
            "--max-connections=77", "--sql-mode=", "--log-bin=mysql-bin", "--server-id=1", "--default-time-zone=+02:00"]).await_health()
        variables = "SELECT @@collation_server, @@max_connections, @@max_allowed_packet, @@sql_mode = '', @@log_bin, @@time_zone"
        self.assertEqual(query(variables), (("utf8mb4_bin", 77, 2 << 20, 1, 1, "+02:00"),))
        container.remove()
        self.assert_refused(self.start(command=["--no-such-option=1"]), "no_such_option")
        self.start(command=["--max-connections=88", "--skip-log-bin"]).await_health()
        self.assertEqual(query(variables), (("utf8mb4_0900_ai_ci", 88, 64 << 20, 0, 0, "SYSTEM"),))

    def test_it_starts_on_a_full_volume(self):
        disk = self.engine.root / "disk.img"
        subprocess.run(f"truncate -s 1G {disk} && mkfs.ext4 -q -m 0 {disk} && mount -o loop {disk} {self.volume}", shell=True, check=True)
        self.engine.callback(subprocess.run, ["umount", "--lazy", self.volume], check=True)
        self.assertEqual(self.start(MYSQL_DATABASE="kept").await_health().stop(), 0)
        filled = subprocess.run(["dd", "if=/dev/zero", f"of={self.volume}/fill", "bs=4k", "count=300000"], capture_output=True, text=True, check=False)
        self.assertIn("No space left", filled.stderr)
        self.start().await_health()
        self.assertEqual(query("SHOW DATABASES LIKE 'kept'"), (("kept",),))

    def test_an_empty_password(self):
        self.start(MYSQL_ROOT_PASSWORD="", MYSQL_ALLOW_EMPTY_PASSWORD="yes").await_health()
        self.assertEqual(query("SELECT CURRENT_USER()", password=""), (("root@%",),))

    def test_a_random_password_for_local_clients(self):
        container = self.start(MYSQL_RANDOM_ROOT_PASSWORD="yes", MYSQL_ROOT_HOST="localhost").await_health()
        password = re.search("GENERATED ROOT PASSWORD: (.*)", container.log())[1]
        self.assertEqual(container.exec("mysql", f"-p{password}", "-Ne", "SELECT CURRENT_USER()"), "root@localhost")
        with self.assertSqlError(1045):
            query("DO 1", password=password)

    def test_the_instance_stays_within_the_memory_of_the_container(self):
        self.start("--memory=512m").await_health()
        with self.assertSqlError(1041):
            query("SET " + ", ".join(f"@v{n} = REPEAT('x', 10000000)" for n in range(60)))

    def test_unsafe_starts_are_refused(self):
        self.assert_refused(self.start(MYSQL_ROOT_PASSWORD=""), "Set MYSQL_ROOT_PASSWORD")
        self.assert_refused(self.start(MYSQL_ROOT_PASSWORD_FILE="/etc/hostname"), "set only one")
        (self.volume / "ibdata1").touch()
        self.assert_refused(self.start(), "holds the files of MySQL")
        (self.volume / "ibdata1").unlink()
        first = self.start().await_health()
        self.assert_refused(self.engine.run(f"--volume={self.volume}:/var/lib/mysql"), "another container is using")
        self.assertTrue(first.is_healthy())
