"""Tests the choice of the engine version, the upgrade from 8.0 to 8.4, and replication between the versions."""
import pymysql

from lib.cluster import eventually
from lib.regions import Regions
from lib.replication.binlog import enable_binlog, run
from lib.replication.migration import one_instance
from lib.runtime_clusters import address_of, ctl_json, listed, query_at
from lib.test_case import IntegrationTest, check
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

INSTANCES = ("db-1", "db-2", "db-3")
PLUGIN_OF = "SELECT plugin FROM mysql.user WHERE user = '{}'"
BROKEN_BY_8_4 = ("CREATE DATABASE app",
                 "CREATE TABLE app.measures (id DOUBLE AUTO_INCREMENT PRIMARY KEY)",
                 "CREATE PROCEDURE app.lag_of() SHOW SLAVE STATUS",
                 "CREATE FUNCTION app.days() RETURNS INT DETERMINISTIC RETURN @@global.expire_logs_days",
                 "CREATE TABLE app.books (manual INT, KEY (manual))",
                 "CREATE TRIGGER app.count_books AFTER INSERT ON app.books FOR EACH ROW SET @n = (SELECT MAX(manual) FROM app.books)",
                 "CREATE TABLE app.pages (book INT, CONSTRAINT of_book FOREIGN KEY (book) REFERENCES app.books (manual))",
                 "SET PERSIST avoid_temporal_upgrade = ON")
REPAIRS = ("ALTER TABLE app.measures MODIFY id BIGINT AUTO_INCREMENT", "DROP PROCEDURE app.lag_of", "DROP FUNCTION app.days",
           "DROP TRIGGER app.count_books", "RESET PERSIST avoid_temporal_upgrade")


def execute(cluster, *statements):
    with cluster.connect() as connection:
        return run(connection, *statements)


def versions_of(cluster):
    """Returns the versions with which the instances greet their clients."""
    def greeting(instance):
        with cluster.connect(instance) as connection:
            return connection.get_server_info()[:3]
    return {greeting(instance) for instance in INSTANCES}


def version_at(cluster, cluster_id):
    return query_at(address_of(cluster, cluster_id), "SELECT @@sixfold_engine_version")[0][0]


def with_defaults(config):
    del config["master_auth_plugin"]
    config.pop("engine_version", None)


class EngineVersions(IntegrationTest):
    @check
    def test_a_new_cluster_has_version_8_4(self):
        with self.cluster(change=with_defaults) as cluster:
            self.assertEqual((versions_of(cluster), cluster.status()["engine_version"]), ({"8.4"}, "8.4"))
            self.assertRegex(cluster.query("SELECT VERSION()")[0][0], r"^8\.4\.\d+-sixfold-")
            self.assertEqual(cluster.query(PLUGIN_OF.format("admin")), (("caching_sha2_password",),))
            self.assertIn("cannot be downgraded", cluster.ctl("cluster", "modify", cluster.id, "--engine-version", "8.0", check=False).stderr)
            self.assertIn("8.0 or 8.4", cluster.ctl("cluster", "modify", cluster.id, "--engine-version", "5.7", check=False).stderr)
            refused = cluster.ctl("parameter", "set", "default_authentication_plugin=mysql_native_password", check=False)
            self.assertIn("use authentication_policy instead", refused.stderr)

            cluster.ctl("parameter", "set", "authentication_policy=*:mysql_native_password")
            with cluster.connect() as connection:
                self.assertEqual(connection._auth_plugin_name, "mysql_native_password")
                self.assertEqual(run(connection, "CREATE USER old IDENTIFIED BY 'x'", PLUGIN_OF.format("old")), (("mysql_native_password",),))
            cluster.connect(user="old", password="x").close()

    def test_version_8_0_counts_statements_under_their_former_names_too(self):
        with self.cluster(engine_version="8.0", change=one_instance) as cluster:
            execute(cluster, "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = 1", "START SLAVE SQL_THREAD", "SHOW SLAVE STATUS", "STOP SLAVE")
            status = dict(cluster.query("SHOW GLOBAL STATUS"))
            for name in ("Com_change_master", "Com_slave_start", "Com_show_slave_status", "Com_slave_stop"):
                self.assertEqual(status[name], "1", name)

    def test_the_check_names_what_would_break_and_the_upgrade_follows_the_repairs(self):
        def configure(config):
            config["parameters"] = {"default_authentication_plugin": "mysql_native_password"}

        with self.cluster(engine_version="8.0", change=configure) as cluster:
            upgrade = ("cluster", "modify", cluster.id, "--engine-version", "8.4")
            execute(cluster, *BROKEN_BY_8_4, "CREATE USER deployer", "GRANT SET_USER_ID ON *.* TO deployer WITH GRANT OPTION",
                    "CREATE PROCEDURE app.promote() GRANT SET_USER_ID ON *.* TO deployer", "SET GLOBAL init_connect = 'DO 1; FLUSH HOSTS'")
            refusal = cluster.ctl(*upgrade, check=False).stderr
            for name in ("column app.measures.id", "procedure app.lag_of", "function app.days", "trigger app.count_books",
                         "persisted variable avoid_temporal_upgrade", "parameter default_authentication_plugin", "procedure app.promote",
                         "variable init_connect"):
                self.assertIn(name, refusal)
            execute(cluster, *REPAIRS, "DROP PROCEDURE app.promote", "SET GLOBAL init_connect = 'DO 1; DO 2;'")
            cluster.ctl("parameter", "unset", "default_authentication_plugin")
            warnings = "\n".join(ctl_json(cluster, *upgrade, "--dry-run")["warnings"])
            for name in ("column app.books.manual", "foreign key of_book", "account 'admin'@'%'"):
                self.assertIn(name, warnings.replace("`", "'"))
            self.assertEqual((versions_of(cluster), listed(cluster)[cluster.id]["config"]["engine_version"]), ({"8.0"}, "8.0"))

            for _ in range(3):  # The plan is shared from the second execution on.
                cluster.query("SELECT manual FROM app.books")
            pids, session = cluster.pids(), cluster.connect()
            self.assertIn("foreign key of_book", "\n".join(ctl_json(cluster, *upgrade)["warnings"]))
            eventually(lambda: versions_of(cluster) == {"8.4"} and cluster.status()["engine_version"] == "8.4", what="the upgrade")
            self.assertEqual(cluster.pids(), pids)
            with self.assertRaises(pymysql.OperationalError):
                run(session, "SELECT 1")
            with self.assertSqlError(1064):
                cluster.query("SELECT manual FROM app.books")
            with self.assertSqlError(1452):
                cluster.query("INSERT INTO app.pages VALUES (1)")
            self.assertIn("GRANT ALLOW_NONEXISTENT_DEFINER,SET_ANY_DEFINER ON *.* TO `deployer`@`%` WITH GRANT OPTION",
                          [row[0] for row in cluster.query("SHOW GRANTS FOR deployer")])
            eventually(lambda: "from 8.0 to 8.4" in cluster.ctl("event", "list").stdout, what="the event")

            cluster.stop()
            cluster.start()
            self.assertEqual(versions_of(cluster), {"8.4"})

    def test_copies_keep_the_version_of_their_data(self):
        with self.cluster(engine_version="8.0", change=one_instance) as cluster:
            def create(*command):
                cluster.ctl("cluster", command[0], f"{cluster.id}-{command[1]}", *command[2:], timeout_s=180)
                return version_at(cluster, f"{cluster.id}-{command[1]}"), listed(cluster)[f"{cluster.id}-{command[1]}"]["engine_version"]

            cluster.allow_error(r"-(refused|older) was not created")
            execute(cluster, *BROKEN_BY_8_4[:2])
            self.assertEqual(create("clone", "same"), ("8.0", "8.0"))
            with self.assertRaisesRegex(AssertionError, "column app.measures.id"):
                create("clone", "refused", "--engine-version", "8.4")
            execute(cluster, REPAIRS[0])
            self.assertEqual(create("clone", "newer", "--engine-version", "8.4"), ("8.4", "8.4"))
            self.assertEqual(version_at(cluster, cluster.id), "8.0")

            cluster.ctl("snapshot", "create", "before")
            cluster.ctl("cluster", "modify", cluster.id, "--engine-version", "8.4")
            eventually(lambda: version_at(cluster, cluster.id) == "8.4", what="the upgrade")
            self.assertEqual(create("restore", "restored", "--snapshot", "before"), ("8.0", "8.0"))
            with self.assertRaisesRegex(AssertionError, "cannot be downgraded"):
                create("clone", "older", "--engine-version", "8.0")

    def test_a_stopped_cluster_is_checked_when_it_starts(self):
        with self.cluster(engine_version="8.0", change=one_instance) as cluster:
            execute(cluster, *BROKEN_BY_8_4[:2])
            cluster.ctl("cluster", "stop", cluster.id)
            cluster.ctl("cluster", "modify", cluster.id, "--engine-version", "8.4")
            self.assertEqual(listed(cluster)[cluster.id]["engine_version"], "8.0")
            cluster.ctl("cluster", "start", cluster.id)
            eventually(lambda: "app.measures.id" in "".join(cluster.status()["health"]["warnings"]), what="the warning")
            self.assertEqual(version_at(cluster, cluster.id), "8.0")
            execute(cluster, REPAIRS[0])
            eventually(lambda: version_at(cluster, cluster.id) == "8.4", 60, "the upgrade")

    def test_any_host_upgrades_the_instances_of_all_hosts(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        with ThreeHosts(self.build, change=lambda config: config.update(engine_version="8.0")) as cluster:
            host = cluster.others(cluster.host_of(cluster.hosts["host-a"].writer()))[0]
            host.ctl("cluster", "modify", cluster.id, "--engine-version", "8.4")
            for port in (3311, 3312, 3313):
                eventually(lambda: cluster.query("SELECT @@sixfold_engine_version", port=port) == (("8.4",),), what=f"the upgrade at port {port}")
            eventually(lambda: {each.status()["engine_version"] for each in cluster.hosts.values()} == {"8.4"}, what="all hosts to report 8.4")

    def test_a_secondary_cluster_follows_its_primary(self):
        regions = Regions(self.build)
        east, west = regions.all
        east.rewrite(lambda config: config.update(engine_version="8.0"))
        with regions:
            regions.form_global_cluster()
            eventually(lambda: west.query("SELECT @@sixfold_engine_version", "main-ro") == (("8.0",),), what="the version of the primary")
            self.assertIn("upgrade that cluster", west.ctl("cluster", "modify", west.id, "--engine-version", "8.4", check=False).stderr)
            east.ctl("cluster", "modify", east.id, "--engine-version", "8.4")
            eventually(lambda: west.query("SELECT @@sixfold_engine_version", "main-ro") == (("8.4",),), what="the upgrade of the secondary")

    def test_the_versions_replicate_in_both_directions(self):
        def configure(config):
            one_instance(config)
            enable_binlog(config)

        def follow(replica, source):
            file, position, *_ = source.query("SHOW BINARY LOG STATUS")[0]
            execute(replica, f"CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = {source.port()}, SOURCE_USER = 'admin', "
                    f"SOURCE_PASSWORD = 'secret', SOURCE_LOG_FILE = '{file}', SOURCE_LOG_POS = {position}", "START REPLICA")

        def assert_replicated(replica, sql, expected):
            eventually(lambda: replica.query(sql) == expected, what=f"{sql} on the replica")
            execute(replica, "STOP REPLICA")

        privileges = "SELECT priv FROM mysql.global_grants WHERE user = '{}' ORDER BY priv"
        with self.cluster(engine_version="8.0", change=configure) as old, self.cluster(engine_version="8.4", change=configure) as new:
            follow(new, old)
            execute(old, *BROKEN_BY_8_4[:-1], "CREATE USER a", "GRANT SET_USER_ID ON *.* TO a", "CREATE USER root2", "GRANT ALL ON *.* TO root2",
                    "ALTER TABLE app.books ADD n INT /*!80400 DEFAULT 4 */", "INSERT INTO app.books (manual) VALUES (1)")
            assert_replicated(new, "SELECT * FROM app.books", ((1, None),))
            self.assertEqual(new.query(privileges.format("a")), (("ALLOW_NONEXISTENT_DEFINER",), ("SET_ANY_DEFINER",)))
            self.assertIn(("FLUSH_PRIVILEGES",), new.query(privileges.format("root2")))

            follow(old, new)
            execute(new, "CREATE USER b", "GRANT SET_ANY_DEFINER, FLUSH_PRIVILEGES ON *.* TO b", "GRANT OPTIMIZE_LOCAL_TABLE ON *.* TO b",
                    "ALTER TABLE app.books ADD master_bind INT /*!80400 DEFAULT 4 */", "INSERT INTO app.books (`manual`) VALUES (2)")
            assert_replicated(old, "SELECT * FROM app.books ORDER BY 1", ((1, None, 4), (2, None, 4)))
            self.assertEqual(old.query(privileges.format("b")), (("SET_USER_ID",),))
