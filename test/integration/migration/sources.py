"""Migrates each kind of source, with `sixfoldctl migration start` and with a dump."""
import subprocess

from lib.replication import source_servers
from lib.cluster import eventually
from lib.replication.migration import AWKWARD_DATABASES, AWKWARD_SCRIPT, MigrationTest, one_instance, sakila_script
from lib.test_case import slow

EVENTS = "SELECT event_name, status, definer FROM information_schema.events ORDER BY 1"


class EverySource:
    def test_awkward_values_and_objects(self):
        self.source.run_script(AWKWARD_SCRIPT)
        result = self.migrate("start", "--chunk-rows", "2")
        self.assertEqual(result["phase"], "following")
        self.assert_reported(result["warnings"], "`no_key` has no unique key")
        self.assert_reported(result["warnings"], "`no_transactions` uses the MyISAM engine")
        self.assert_same_contents(*AWKWARD_DATABASES)
        self.assertEqual([row[1] for row in self.target.query(EVENTS)], ["REPLICA_SIDE_DISABLED", "DISABLED"])
        collations = "SELECT column_name, REPLACE(collation_name, 'mb3', '') FROM information_schema.columns WHERE table_name = 'strings' ORDER BY 1"
        self.assertEqual(self.target.query(collations), self.source.query(collations))

        # The source's triggers and cascades must take effect exactly once.
        self.source.run_script("USE awkward; INSERT INTO parent VALUES (3); DELETE FROM parent WHERE id = 1; UPDATE no_key SET a = 'y' LIMIT 1;"
                               "UPDATE numbers SET big = 5; UPDATE strings SET text4 = 'z'; CREATE TABLE later (a CHAR(1) PRIMARY KEY) CHARSET utf8mb4;"
                               "INSERT INTO later VALUES ('l'); ALTER TABLE no_rows ADD b INT")
        self.assertTrue(all(table["equal"] for table in self.migrate("verify", "--chunk-rows", "2")["tables"]))
        self.assertEqual(self.migrate("cutover", "--set-read-only")["phase"], "complete")
        self.assert_same_contents(*AWKWARD_DATABASES)
        self.assertEqual(self.target.query("SHOW REPLICA STATUS"), ())
        self.assertEqual(self.source.query("SELECT 1 FROM DUAL WHERE @@read_only"), ((1,),))
        self.assertEqual(self.target.query(EVENTS), self.source.query(EVENTS))
        self.assertEqual(self.target.query("CALL awkward.in_mode()"), (("a\\b2",),))
        self.target.query("INSERT INTO awkward.parent VALUES (4)")
        self.assertEqual(self.target.query("SELECT note FROM awkward.audit ORDER BY id DESC LIMIT 2"), (("second é",), ("first",)))
        self.target.query("INSERT INTO awkward.numbers () VALUES ()")
        self.assertGreater(self.target.query("SELECT MAX(id) FROM awkward.numbers")[0][0], 900)

    def test_accounts(self):
        self.source.run_script("CREATE DATABASE shop; CREATE TABLE shop.t (a INT PRIMARY KEY, b INT); CREATE USER admin@localhost;"
                               "CREATE USER app IDENTIFIED BY 'one' WITH MAX_USER_CONNECTIONS 7; GRANT SELECT (a), INSERT ON shop.t TO app;"
                               "CREATE USER gone IDENTIFIED BY 'x'; CREATE USER open; CREATE USER locked IDENTIFIED BY 'x' ACCOUNT LOCK;" + self.role_script)
        warnings = self.migrate()["warnings"]
        self.assert_reported(warnings, "`admin`@`localhost` is not copied")
        self.assert_reported(warnings, "`open`@`%` has no password; it is copied, but cannot log in")
        self.target.connect(user="app", password="one").close()
        for user, password in (("open", ""), ("locked", "x"), ("app", "wrong")):
            self.assertRaisesRegex(Exception, "Access denied", self.target.connect, user=user, password=password)

        self.source.run_script("ALTER USER app IDENTIFIED BY 'two'; DROP USER gone; DROP USER admin@localhost")
        self.migrate("cutover", "--set-read-only")
        self.assertEqual(self.target.query("SELECT user, max_user_connections FROM mysql.user WHERE user IN ('app', 'gone')"), (("app", 7),))
        with self.target.connect(user="app", password="two") as connection, connection.cursor() as cursor:
            cursor.execute("INSERT INTO shop.t VALUES (1, 2)")
            self.assertEqual(cursor.execute("SELECT a FROM shop.t"), 1)
            self.assertRaisesRegex(Exception, "denied", cursor.execute, "SELECT b FROM shop.t")
            if self.role_script:
                self.assertEqual(cursor.execute("DELETE FROM shop.t"), 1)

    def test_dump_of_all_databases(self):
        self.source.run_script(AWKWARD_SCRIPT)
        # MySQL cannot load these from its own dump either: all digits of a FLOAT, the error value of an ENUM, and February 31.
        self.source.run_script("UPDATE awkward.numbers SET f = 1.5; UPDATE awkward.strings SET e = 'x' WHERE e = 0;"
                               "UPDATE awkward.times SET dt = NULL WHERE id = 2")
        # As in MySQL, a dump's GTIDs must be new to the cluster, so the class's cluster cannot be used.
        self.target = self.enterContext(self.cluster(settings={"hang_after_ms": 20000}, change=one_instance))
        dump = subprocess.run([*self.source.client("mysqldump"), "--all-databases", "--routines", "--events"], check=True, capture_output=True).stdout
        accounts = self.target.query("SELECT user, host FROM mysql.user")
        loaded = subprocess.run(["mysql", "--no-defaults", "-h127.0.0.1", f"-P{self.target.port()}", "-uadmin", "-psecret", "--show-warnings"],
                                input=dump, capture_output=True)
        self.assertEqual(loaded.returncode, 0, loaded.stderr[-500:])
        self.assertIn(b"Statement skipped: a dump cannot change the mysql schema", loaded.stdout)
        self.assertEqual(self.target.query("SELECT user, host FROM mysql.user"), accounts)
        self.assertRaisesRegex(Exception, "definer", self.target.query, "SELECT * FROM awkward.d_view")
        self.target.query("CREATE USER root@localhost ACCOUNT LOCK")
        self.target.query("GRANT ALL ON awkward.* TO root@localhost")
        self.assert_same_contents(*AWKWARD_DATABASES)

    @slow
    def test_the_documented_privileges_suffice(self):
        self.source.run_script(AWKWARD_SCRIPT)
        # Amazon RDS does not permit the global read lock, for which RELOAD stands here.
        self.source.run_script(f"CREATE USER limited IDENTIFIED BY \"{source_servers.PASSWORD}\"; GRANT SELECT ON *.* TO limited")
        self.addCleanup(self.source.query, "DROP USER limited")
        self.user = "limited"
        self.assert_reported(self.migrate("check", succeeds=False)["errors"], "lacks TRIGGER")
        self.source.query("GRANT SHOW VIEW, TRIGGER, EVENT, LOCK TABLES, PROCESS, REPLICATION CLIENT, REPLICATION SLAVE ON *.* TO limited")
        self.migrate()
        with self.source.connect(autocommit=False) as connection:  # The snapshot must wait for this transaction.
            connection.cursor().execute("INSERT INTO awkward.parent VALUES (3)")
            with subprocess.Popen(self.command("start", "--resync"), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as resync:
                eventually(lambda: self.source.query("SELECT 1 FROM information_schema.processlist WHERE info LIKE 'LOCK TABLES%'"), 120, "the lock")
                connection.commit()
            self.assertEqual(resync.returncode, 0)
        self.assertIn("cannot use --set-read-only", self.migrate("cutover", "--set-read-only", succeeds=False)["failure"])
        self.migrate("cutover")
        self.assert_same_contents(*AWKWARD_DATABASES)

    @slow
    def test_sakila(self):
        self.source.run_script(sakila_script())
        self.assertGreater(self.migrate("start", "--chunk-rows", "5000")["rows_copied"], 47000)
        self.source.query("INSERT INTO sakila.film (title, language_id) VALUES ('THE MIGRATION', 1)")
        self.assertEqual(len(self.migrate("cutover", "--set-read-only")["tables"]), 16)
        self.assert_same_contents("sakila")
        self.assertEqual(self.target.query("SELECT sakila.inventory_in_stock(1), COUNT(*) FROM sakila.film_text WHERE title LIKE 'THE M%'"), ((1, 1),))


class FromMySql80(EverySource, MigrationTest):
    source_class = source_servers.MySql80
    role_script = "CREATE ROLE cleaner; GRANT DELETE ON shop.* TO cleaner; GRANT cleaner TO app; SET DEFAULT ROLE cleaner TO app"

    def test_values_that_text_cannot_carry_are_reported(self):
        self.source.run_script("CREATE DATABASE shop; USE shop; CREATE TABLE mood (a ENUM('😀', 'x')); INSERT INTO mood VALUES (1);"
                               "CREATE TABLE answer (a ENUM('yes', '?')); INSERT INTO answer VALUES ('?')")
        self.assertEqual([error.split(" cannot")[0] for error in self.migrate(succeeds=False)["errors"]], ["table `shop`.`mood`"])
        self.assert_reported(self.migrate("start", "--skip-unsupported")["warnings"], "`answer` has '?'")

    def test_stored_values_and_hidden_keys_are_copied(self):
        self.source.query("SET GLOBAL show_gipk_in_create_table_and_information_schema = OFF")
        self.addCleanup(self.source.query, "SET GLOBAL show_gipk_in_create_table_and_information_schema = ON")
        self.source.run_script("""CREATE DATABASE shop; USE shop; SET sql_generate_invisible_primary_key = ON, time_zone = '+09:00';
            CREATE TABLE t (ts TIMESTAMP, day DATE AS (DATE(ts)) STORED, d DOUBLE, j JSON);
            INSERT INTO t (ts, d, j) VALUES ('2020-01-02 03:00:00', 1.23456, JSON_ARRAY(1234567890.123456789012345, 1.50, 1e300, CAST(1 AS UNSIGNED), NULL,
                JSON_OBJECT('a', JSON_ARRAY(ts, DATE(ts)), 'b', TIME '-100:00:01', 'c"', '2020-01-02'), NOW(), REPEAT(X'00FF', 50))), (NULL, 0, 'null');
            ALTER TABLE t MODIFY d DOUBLE(9, 2)""")
        self.migrate()
        self.source.query("INSERT INTO shop.t (d) VALUES (7)")
        self.migrate("cutover", "--set-read-only")
        types = ", ".join(f"JSON_TYPE(j->'${path}')" for path in (*(f"[{n}]" for n in range(8)), "[5].a[0]", "[5].a[1]", "[5].b"))
        query = f"SELECT my_row_id, day, d * 1e0, CAST(j AS CHAR), {types} FROM shop.t ORDER BY 1"
        self.assertEqual(self.target.query(query), self.source.query(query))
        self.addCleanup(self.target.query, "SET PERSIST show_gipk_in_create_table_and_information_schema = ON")
        self.assertEqual([row[0] for row in self.target.query("SHOW COLUMNS FROM shop.t")], ["ts", "day", "d", "j"])

    def test_a_database_that_a_partial_revoke_hides_is_an_error(self):
        self.source.run_script(f"SET GLOBAL partial_revokes = ON; CREATE DATABASE shop; CREATE USER blind IDENTIFIED BY \"{source_servers.PASSWORD}\";"
                               "GRANT ALL ON *.* TO blind; REVOKE ALL ON shop.* FROM blind")
        self.addCleanup(self.source.run_script, "DROP USER blind; SET GLOBAL partial_revokes = OFF")
        self.user = "blind"
        for verb in ("check", "verify"):
            self.assert_reported(self.migrate(verb, succeeds=False)["errors"], "cannot see all of database `shop`")

    def test_a_long_query_does_not_block_the_snapshot(self):
        self.source.run_script("CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY); INSERT INTO shop.t VALUES (1)")
        with subprocess.Popen([*self.source.client("mysql"), "-e", "DO (SELECT SLEEP(120) FROM shop.t)"], stderr=subprocess.DEVNULL):
            reader = eventually(lambda: self.source.query("SELECT id FROM information_schema.processlist WHERE info LIKE 'DO%' AND time > 0"))[0][0]
            self.assertEqual(self.migrate()["rows_copied"], 1)
            self.source.query(f"KILL {reader}")

    def test_the_certificate_is_verified(self):
        self.assertIn("certificate", self.migrate("check", "--ssl-ca", "/etc/ssl/certs/ca-certificates.crt", succeeds=False)["failure"])
        own_ca = ("--ssl-ca", self.source.directory / "data/ca.pem")
        self.assertIn("certificate", self.migrate("check", *own_ca, "--ssl-mode", "VERIFY_IDENTITY", succeeds=False)["failure"])
        self.assertEqual(self.migrate("start", *own_ca)["phase"], "following")


@slow
class FromMySql84(FromMySql80):
    source_class = source_servers.MySql84


@slow
class FromMySql57(EverySource, MigrationTest):
    source_class = source_servers.MySql57
    role_script = ""

    def test_typed_json_values_are_reported(self):
        self.source.run_script("CREATE DATABASE shop; CREATE TABLE shop.typed (j JSON);"
                               "INSERT INTO shop.typed VALUES (JSON_ARRAY(1234567890.123456789012345)), ('[1.5]')")
        self.assert_reported(self.migrate()["warnings"], "`typed` has 1 rows with temporal, binary or long decimal values")
        self.assertEqual([error.split(" differs")[0] for error in self.migrate("verify", succeeds=False)["errors"]], ["table `shop`.`typed`"])


@slow
class FromMariaDb(EverySource, MigrationTest):
    source_class = source_servers.MariaDb
    role_script = "CREATE ROLE cleaner; GRANT DELETE ON shop.* TO cleaner; GRANT cleaner TO app; SET DEFAULT ROLE cleaner FOR app"
