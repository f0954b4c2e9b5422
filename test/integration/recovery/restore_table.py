"""Tests `sixfoldctl restore-table` with the backtrack window and with the backup."""
import json

from lib.backups import FREQUENT_UPLOADS, now_us, one_instance, timestamp, wait_until_backed_up
from lib.runtime_clusters import listed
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


class RestoreTable(IntegrationTest):
    def check_nothing_is_left(self, cluster):
        self.assertEqual((list(listed(cluster)), cluster.query("SHOW DATABASES LIKE 'sixfold_restore%'")), ([cluster.id], ()))

    def test_a_table_returns_from_the_window_under_either_name(self):
        def with_binary_log(config):
            one_instance(config)
            config["parameters"] = {"binlog_format": "ROW"}

        with self.cluster(settings=WINDOW, change=with_binary_log) as cluster:
            time, rows, before = create_shop(cluster), orders(cluster), definitions(cluster)
            cluster.query("UPDATE shop.orders SET price = 1")
            done = cluster.ctl("restore-table", "shop.orders", "--time", time, "--as", "shop.`orders.old`")
            self.assertIn("from the backtrack window", done.stderr)
            for left_out in ("`positive`", "`buyer`", "trigger `shop`.`discount`"):
                self.assertIn(left_out, done.stdout)
            self.assertEqual(orders(cluster, "shop.`orders.old`"), rows)
            self.assertEqual(cluster.query("SELECT SUM(price) FROM shop.orders"), ((2,),))

            cluster.query("DROP TABLE shop.orders")
            result = json.loads(cluster.ctl("restore-table", "shop.orders", "--time", time, "--json").stdout)
            self.assertEqual((result["ok"], result["rows"], result["warnings"]), (True, 2, []))
            self.assertEqual((orders(cluster), definitions(cluster)), (rows, before))
            self.assertEqual(len(cluster.query("SHOW TRIGGERS FROM shop")), 1)

            cluster.query("RENAME TABLE shop.orders TO shop.set_aside")
            done = cluster.ctl("restore-table", "shop.orders", "--time", time)
            self.assertEqual((orders(cluster), done.stdout.count("another table has taken its name")), (rows, 2))
            self.check_nothing_is_left(cluster)

    def test_a_dropped_database_returns_from_the_backup(self):
        with self.cluster(settings=FREQUENT_UPLOADS, change=one_instance) as cluster:
            wait_until_backed_up(cluster)
            time, rows, before = create_shop(cluster), orders(cluster), definitions(cluster)
            cluster.ctl("snapshot", "create", "complete")
            cluster.query("DROP DATABASE shop")
            done = cluster.ctl("restore-table", "shop", "--time", time)
            self.assertIn("from the backup", done.stderr)
            self.assertIn("event `shop`.`purge_orders` is disabled", done.stdout)
            self.assertEqual((orders(cluster), definitions(cluster)), (rows, before))

            self.assertIn("view `shop`.`cheap` is left out", cluster.ctl("restore-table", "shop", "--snapshot", "complete", "--as", "copy").stdout)
            self.assertEqual(orders(cluster, "copy.orders"), rows)
            self.assertIn("REFERENCES `customers`", cluster.query("SHOW CREATE TABLE copy.orders")[0][1])
            self.check_nothing_is_left(cluster)

    def test_refusals_change_nothing(self):
        with self.cluster(settings=FREQUENT_UPLOADS, change=one_instance) as cluster:
            wait_until_backed_up(cluster)
            time = create_shop(cluster)
            for arguments, expected in ((["shop.orders", "--time", time], "table `shop`.`orders` exists"),
                                        (["shop", "--time", time], "choose another name with --as"),
                                        (["shop.orders", "--time", time, "--as", "old"], "same form"),
                                        (["a.b.c", "--time", time], "invalid name"),
                                        (["mysql.user", "--time", time], "system databases"),
                                        (["shop.other"], "specify --time"),
                                        (["shop.other", "--time", "2100-01-01 00:00:00"], "in the future"),
                                        (["shop.other", "--time", "3 days ago"], "the restorable times are"),
                                        (["shop.other", "--time", time], "there was no table `shop`.`other`")):
                done = cluster.ctl("restore-table", *arguments, check=False)
                self.assertEqual(done.returncode, 1, arguments)
                self.assertIn(expected, done.stderr)
            self.check_nothing_is_left(cluster)

    @slow
    def test_on_three_hosts(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        with ThreeHosts(self.build, settings=WINDOW) as cluster:
            time, rows = create_shop(cluster), orders(cluster)
            cluster.query("DROP TABLE shop.orders")
            follower = cluster.others(cluster.host_of(cluster.hosts["host-a"].writer()))[0]
            follower.ctl("restore-table", "shop.orders", "--time", time, timeout_s=240, uses_endpoints=True)
            self.assertEqual((orders(cluster), list(listed(follower))), (rows, [cluster.id]))
