"""Tests `sixfoldctl table restore` and its API with the backtrack window and with the backup."""
import os
import pathlib
import signal

from lib.backups import FREQUENT_UPLOADS, now_us, one_instance, timestamp, wait_until_backed_up
from lib.cluster import eventually
from lib.runtime_clusters import ClusterApi, PausedRestores, ctl_json, listed
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

WINDOW = {"backtrack_window_s": 3600}
SHOP = (
    "CREATE DATABASE shop COLLATE utf8mb4_bin",
    "CREATE TABLE shop.customers (id INT PRIMARY KEY)",
    """CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, customer INT, note JSON, photo BLOB, price FLOAT,
         doubled FLOAT AS (price * 2), KEY (doubled), CONSTRAINT positive CHECK (price > 0),
         CONSTRAINT buyer FOREIGN KEY (customer) REFERENCES shop.customers (id))""",
    "CREATE TRIGGER shop.discount BEFORE INSERT ON shop.orders FOR EACH ROW SET NEW.price = NEW.price - 1",
    "CREATE VIEW shop.cheap AS SELECT id FROM shop.orders WHERE price < 5",
    "CREATE EVENT shop.purge_orders ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY DO DELETE FROM shop.orders",
    "INSERT INTO shop.customers VALUES (1), (2)",
    """INSERT INTO shop.orders (customer, note, photo, price) VALUES (1, '{"a": 1}', X'005C090A', 3.1234567), (2, NULL, NULL, 9), (2, NULL, '', 9)""",
    "DELETE FROM shop.orders WHERE id = 3")


def create_shop(cluster):
    """Returns a time at which the shop was complete."""
    for statement in SHOP:
        cluster.query(statement)
    return timestamp(now_us())


def orders(cluster, table="shop.orders"):
    return cluster.query(f"SELECT *, price * 1e0 FROM {table} ORDER BY id")


def definitions(cluster):
    return [cluster.query(f"SHOW CREATE {what}") for what in ("DATABASE shop", "TABLE shop.orders", "VIEW shop.cheap")]


def start_restore(cluster, time, new_name):
    """Starts to restore the orders, and returns the ID of the operation."""
    return cluster.ctl("table", "restore", "shop.orders", "--time", time, "--as", new_name, "--no-wait").stdout.strip()


class RestoreTable(IntegrationTest):
    def check_nothing_is_left(self, cluster):
        self.assertEqual((list(listed(cluster)), cluster.query("SHOW DATABASES LIKE 'sixfold_restore%'")), ([cluster.id], ()))
        self.assertEqual(list(cluster.directory.glob("var/*/master_password.*")), [])

    def test_a_prepared_transaction_is_reported_and_typed_json_values_are_kept(self):
        with self.cluster(settings=WINDOW, change=one_instance) as cluster:
            create_shop(cluster)
            cluster.query("UPDATE shop.orders SET note = JSON_OBJECT('day', DATE '2026-03-01') WHERE id = 2")
            rows = orders(cluster)
            with cluster.connect() as connection, connection.cursor() as cursor:
                for statement in ("XA START 'a', 'bc', 7", "DELETE FROM shop.orders", "XA END 'a', 'bc', 7", "XA PREPARE 'a', 'bc', 7"):
                    cursor.execute(statement)
                time = timestamp(now_us())
                cursor.execute("XA COMMIT 'a', 'bc', 7")
            output = cluster.ctl("table", "restore", "shop.orders", "--time", time, "--as", "shop.old").stdout
            self.assertEqual(orders(cluster, "shop.old"), rows)
            self.assertIn("XA transaction X'61', X'6263', 7 was prepared", output)
            self.assertEqual(cluster.query("SELECT JSON_TYPE(note->'$.day') FROM shop.old WHERE id = 2"), (("DATE",),))

    def test_a_table_returns_from_the_window_under_either_name(self):
        def with_binary_log(config):
            one_instance(config)
            config["parameters"] = {"binlog_format": "ROW"}

        with self.cluster(settings=WINDOW, change=with_binary_log) as cluster:
            time, rows, before = create_shop(cluster), orders(cluster), definitions(cluster)
            cluster.query("UPDATE shop.orders SET price = 1")
            done = cluster.ctl("table", "restore", "shop.orders", "--time", time, "--as", "shop.`orders.old`")
            self.assertIn("from the backtrack window", done.stdout)
            for left_out in ("`positive`", "`buyer`", "trigger `shop`.`discount`"):
                self.assertIn(left_out, done.stdout)
            self.assertEqual(orders(cluster, "shop.`orders.old`"), rows)
            self.assertEqual(cluster.query("SELECT SUM(price) FROM shop.orders"), ((2,),))

            cluster.query("DROP TABLE shop.orders")
            result = ctl_json(cluster, "table", "restore", "shop.orders", "--time", time)["result"]
            self.assertEqual(result, {"from": "window", "tables": 1, "rows": 2, "warnings": []})
            self.assertEqual((orders(cluster), definitions(cluster)), (rows, before))
            self.assertEqual(len(cluster.query("SHOW TRIGGERS FROM shop")), 1)

            cluster.query("RENAME TABLE shop.orders TO shop.set_aside")
            done = cluster.ctl("table", "restore", "shop.orders", "--time", time)
            self.assertEqual((orders(cluster), done.stdout.count("another table has taken its name")), (rows, 2))
            self.check_nothing_is_left(cluster)

    def test_a_dropped_database_returns_from_the_backup(self):
        with self.cluster(settings=FREQUENT_UPLOADS, change=one_instance) as cluster:
            wait_until_backed_up(cluster)
            time, rows, before = create_shop(cluster), orders(cluster), definitions(cluster)
            cluster.ctl("snapshot", "create", "complete")
            cluster.query("DROP DATABASE shop")
            done = cluster.ctl("table", "restore", "shop", "--time", time)
            self.assertIn("from the backup", done.stderr)
            self.assertIn("event `shop`.`purge_orders` is disabled", done.stdout)
            self.assertEqual((orders(cluster), definitions(cluster)), (rows, before))

            self.assertIn("view `shop`.`cheap` is left out", cluster.ctl("table", "restore", "shop", "--snapshot", "complete", "--as", "copy").stdout)
            self.assertEqual(orders(cluster, "copy.orders"), rows)
            self.assertIn("REFERENCES `customers`", cluster.query("SHOW CREATE TABLE copy.orders")[0][1])
            self.check_nothing_is_left(cluster)

    def test_refusals_change_nothing(self):
        with self.cluster(settings=FREQUENT_UPLOADS, change=one_instance) as cluster:
            wait_until_backed_up(cluster)
            time = create_shop(cluster)
            cluster.allow_error(r"\(restore-table\) failed")
            for arguments, expected in ((["shop.orders", "--time", time], "table `shop`.`orders` exists"),
                                        (["shop", "--time", time], "choose a new name (--as)"),
                                        (["shop.orders", "--time", time, "--as", "old"], "same form"),
                                        (["a.b.c", "--time", time], "invalid name"),
                                        (["mysql.user", "--time", time], "system databases"),
                                        (["shop.other"], "specify --time"),
                                        (["shop.other", "--time", "2100-01-01 00:00:00"], "in the future"),
                                        (["shop.other", "--time", "3 days ago"], "the restorable times are"),
                                        (["shop.other", "--time", time], "there was no table `shop`.`other`")):
                done = cluster.ctl("table", "restore", *arguments, check=False)
                self.assertEqual(done.returncode, 1, arguments)
                self.assertIn(expected, done.stderr)
            self.check_nothing_is_left(cluster)

    def test_the_api_restores_from_a_time_with_read_only_and_another_password(self):
        with self.cluster(settings=WINDOW, change=one_instance) as cluster:
            api = ClusterApi(cluster)
            create_shop(cluster)
            cluster.query("SET PERSIST read_only = ON, PERSIST super_read_only = ON")
            request = {"name": "shop.customers", "new_name": "shop.earlier", "time": timestamp(now_us())}
            cluster.query("SET GLOBAL read_only = OFF")

            def check_refusal(status, text, body):
                refusal = api.request("POST", "/v1/restore_table", body)
                self.assertEqual(refusal[0], status, refusal)
                self.assertIn(text, refusal[1]["error"])

            check_refusal(400, "either a time or a snapshot", {**request, "snapshot": "s"})
            check_refusal(400, "string", {**request, "name": 1})
            check_refusal(409, "is not running", {**request, "cluster": "missing"})
            cluster.query("SET GLOBAL local_infile = OFF")
            check_refusal(409, "local_infile turned off", request)
            cluster.query("SET GLOBAL local_infile = ON")
            password = "a later password"
            api.call("PUT", "/v1/master_password", {"password": password})
            check_refusal(409, "Access denied", request)
            self.assertEqual(api.call("GET", "/v1/operations")["operations"], [])

            api.run("POST", "/v1/restore_table", {**request, "master_password": password})
            self.assertEqual(api.query(cluster.id, "SELECT * FROM shop.earlier", password=password), ((1,), (2,)))
            self.assertNotIn(password, str(api.call("GET", "/v1/operations")) + "".join(log.read_text() for log in cluster.logs()))

    def test_the_backup_is_used_if_the_window_fails(self):
        with self.cluster(settings={**WINDOW, **FREQUENT_UPLOADS}, change=one_instance) as cluster:
            wait_until_backed_up(cluster)
            time, rows = create_shop(cluster), orders(cluster)
            cluster.query("DROP TABLE shop.orders")
            # The writer keeps its window until it is rebooted, but a clone has none.
            cluster.rewrite(lambda config: config["settings"].update(backtrack_window_s=0))
            cluster.ctl("apply")
            done = cluster.ctl("table", "restore", "shop.orders", "--time", time)
            self.assertIn("from the backup\nwarning: the backtrack window could not be used", done.stdout)
            self.assertEqual(orders(cluster), rows)
            self.check_nothing_is_left(cluster)

    def test_without_a_backup_the_refusal_of_the_window_is_reported(self):
        with self.cluster(settings=WINDOW, change=lambda config: (one_instance(config), config.update(backup={"enabled": False}))) as cluster:
            cluster.allow_error(r"\(restore-table\) failed")
            create_shop(cluster)
            self.assertIn("earliest", cluster.ctl("table", "restore", "shop.other", "--time", "3 days ago", check=False).stderr)
            self.check_nothing_is_left(cluster)

    def test_the_creation_of_the_temporary_cluster_is_cancelled_or_resumed(self):
        cluster = self.cluster(settings=FREQUENT_UPLOADS, change=one_instance)
        restores = PausedRestores(cluster)
        with cluster:
            wait_until_backed_up(cluster)
            time = create_shop(cluster)
            operation = start_restore(cluster, time, "shop.earlier")
            restores.wait_for_job()
            self.assertIn("from the backup", ctl_json(cluster, "operation", "show", operation)["progress"]["phase"])
            cluster.ctl("operation", "cancel", operation)
            self.check_nothing_is_left(cluster)

            operation = start_restore(cluster, time, "shop.earlier")
            restores.wait_for_job()
            cluster.kill_daemon()
            restores.resume()
            cluster.start()
            cluster.ctl("operation", "wait", operation)
            self.assertEqual(orders(cluster, "shop.earlier"), orders(cluster))
            self.check_nothing_is_left(cluster)

    @slow
    def test_an_interrupted_copy_is_removed(self):
        with self.cluster(settings=WINDOW, change=one_instance) as cluster:
            cluster.allow_error(r"\(restore-table\) failed: the copy was interrupted")
            create_shop(cluster)
            for _ in range(16):
                cluster.query("INSERT INTO shop.orders (price) SELECT 9 FROM shop.orders", timeout_s=120)
            time = timestamp(now_us())

            def start_and_freeze_copy():
                operation = start_restore(cluster, time, "shop.earlier")
                eventually(lambda: cluster.api("GET", f"/v1/operations/{operation}")[1]["operation"]["progress"]["phase"] == "copying rows", 90)
                children = pathlib.Path(f"/proc/{cluster.daemon.pid}/task/{cluster.daemon.pid}/children").read_text().split()
                job = next(pid for pid in children if os.readlink(f"/proc/{pid}/exe").endswith("sixfold-migrate"))
                os.kill(int(job), signal.SIGSTOP)
                self.assertEqual(len(cluster.query("SHOW DATABASES LIKE 'sixfold_restore%'")), 1)
                return operation

            cluster.ctl("operation", "cancel", start_and_freeze_copy())
            self.check_nothing_is_left(cluster)
            operation = start_and_freeze_copy()
            cluster.kill_daemon()
            cluster.start()
            self.assertIn("start the restore again", cluster.ctl("operation", "wait", operation, check=False).stderr)
            self.assertEqual(cluster.query("SHOW TABLES FROM shop LIKE 'earlier'"), ())
            self.check_nothing_is_left(cluster)

    @slow
    def test_in_a_restored_cluster(self):
        with self.cluster(settings={**WINDOW, **FREQUENT_UPLOADS}, change=one_instance) as cluster:
            api, restored = ClusterApi(cluster), f"{cluster.id}-r"
            create_shop(cluster)
            cluster.ctl("cluster", "restore", restored, "--latest")
            api.query(restored, "INSERT INTO shop.customers VALUES (3)")
            time = timestamp(now_us())
            cluster.ctl("--cluster", restored, "snapshot", "create", "three")
            api.query(restored, "DELETE FROM shop.customers WHERE id = 3")
            for origin, point in (("window", ["--time", time]), ("backup", ["--snapshot", "three"])):
                done = ctl_json(cluster, "--cluster", restored, "table", "restore", "shop.customers", *point, "--as", f"earlier.from_{origin}")
                self.assertEqual((done["result"]["from"], api.query(restored, f"SELECT * FROM earlier.from_{origin}")), (origin, ((1,), (2,), (3,))))
            self.assertEqual((list(listed(cluster)), cluster.query("SHOW DATABASES LIKE 'earlier'")), ([cluster.id, restored], ()))

    @slow
    def test_on_three_hosts(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        cluster = ThreeHosts(self.build, settings=WINDOW)
        cluster.rewrite(lambda config: config.update(backup={"url": str(cluster.directory / "backup")}))
        with cluster:
            time, rows = create_shop(cluster), orders(cluster)
            follower = cluster.others(cluster.host_of(cluster.hosts["host-a"].writer()))[0]
            follower.ctl("snapshot", "create", "complete")
            for origin, point in (("window", ["--time", time]), ("backup", ["--snapshot", "complete"])):
                cluster.query("DROP TABLE shop.orders")
                done = ctl_json(follower, "table", "restore", "shop.orders", *point)
                self.assertEqual((done["result"]["from"], orders(cluster), list(listed(follower))), (origin, rows, [cluster.id]))
