"""Tests the parameter presets for applications that were written for MySQL 5.6 and 5.7."""
from lib.replication.migration import one_instance
from lib.test_case import IntegrationTest


class Presets(IntegrationTest):
    def test_presets_restore_the_old_defaults(self):
        with self.cluster(settings={"hang_after_ms": 20000}, change=one_instance) as cluster:
            cluster.ctl("parameter", "set", "--preset", "mysql-5.7")
            self.assertIn("ONLY_FULL_GROUP_BY", cluster.query("SELECT @@sql_mode")[0][0])
            cluster.ctl("parameter", "set", "--preset", "mysql-5.6")
            cluster.ctl("instance", "reboot", "db-1")
            cluster.wait()
            with cluster.connect() as connection, connection.cursor() as cursor:
                self.assertEqual(connection._auth_plugin_name, "mysql_native_password")
                for statement in ("CREATE DATABASE old", "CREATE TABLE old.t (a CHAR(1), b CHAR(1) CHARSET utf8mb4, changed TIMESTAMP)",
                                  "INSERT INTO old.t (a) VALUES ('too long')", "CREATE USER app IDENTIFIED BY 'x'"):
                    cursor.execute(statement)
            self.assertEqual(cluster.query("SELECT a, COLLATION(a), COLLATION(b), changed > 0 FROM old.t"),
                             (("t", "latin1_swedish_ci", "utf8mb4_general_ci", 1),))
            self.assertEqual(cluster.query("SELECT plugin FROM mysql.user WHERE user = 'app'"), (("mysql_native_password",),))
            self.assertIn("mysql-5.7", cluster.ctl("parameter", "set", "--preset", "mysql-4", check=False).stderr)
