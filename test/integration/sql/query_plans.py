"""Tests that queries examine few rows, that plans follow the data, and that an operator can pin hints and see the sizes of tables."""
import json

import pymysql

from differential.skewed.plan_comparison import measure
from lib.cluster import eventually
from lib.test_case import IntegrationTest

ROWS = 20000
SCHEMA = f"""
    CREATE DATABASE d;
    USE d;
    SET cte_max_recursion_depth = {ROWS};
    CREATE TABLE t (id INT PRIMARY KEY, kind INT NOT NULL, n INT, tenant INT, state INT, parent INT, link VARCHAR(10), name VARCHAR(20), doc JSON,
        KEY by_kind (kind, n), KEY reversed (state DESC, parent DESC), KEY (tenant), KEY (parent), KEY (name),
        KEY ((CAST(doc->>'$.code' AS CHAR(10)) COLLATE utf8mb4_bin)));
    INSERT INTO t WITH RECURSIVE s (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < {ROWS})
        SELECT i, i % 4, i * 7 % {ROWS}, IF(i % 100, 0, i), i % 999 = 0, i DIV 3, i + 5, CONCAT('Name', i), JSON_OBJECT('code', CONCAT('c', i)) FROM s;
    CREATE TABLE few AS SELECT id, parent, link FROM t WHERE id % 5000 = 0;
    CREATE VIEW computed AS SELECT id, 1 AS flag, IFNULL(n, 0) AS n FROM t;
    CREATE VIEW totals AS SELECT parent, SUM(n) AS total FROM t GROUP BY parent"""
CHEAP_QUERIES = """
    SELECT t.name FROM few JOIN t ON t.id = few.link
    SELECT t.name FROM few JOIN t ON t.parent <=> few.parent
    SELECT t.name FROM few LEFT JOIN t ON t.id = few.id OR t.parent = few.id
    SELECT id FROM t WHERE name = 'Name7' COLLATE utf8mb4_bin
    SELECT id FROM t WHERE name = 'name7' COLLATE utf8mb4_bin
    SELECT link FROM t WHERE kind < 3 AND (name = 'Name8' OR parent = 9 AND (n > 5 OR tenant = 0))
    SELECT link FROM t WHERE kind > 2 OR kind = 2 AND (n > 19000 OR n = 19000 AND id > 4) ORDER BY kind, n, id LIMIT 5
    SELECT link FROM t WHERE kind = 1 AND kind IN (2, 3)
    SELECT link FROM t WHERE ('id' = 'link' AND link = '9') OR ('id' = 'id' AND id = 9)
    SELECT t.link FROM t JOIN t p ON p.id = 9000 WHERE t.parent > p.parent ORDER BY t.parent, t.id LIMIT 1
    SELECT link FROM t JOIN (SELECT MAX(id) DIV 2 AS middle FROM t) m WHERE id >= middle ORDER BY id LIMIT 1
    SELECT t.link FROM t JOIN t p ON p.id = 19990 WHERE t.parent > p.parent
    SELECT id FROM t WHERE n BETWEEN 50 AND 60
    SELECT kind, MIN(n), MAX(n) FROM t WHERE n < 9000 GROUP BY kind
    SELECT state, MIN(parent), MAX(parent) FROM t WHERE state < 5 GROUP BY state
    SELECT MIN(parent), MAX(parent), MAX(id) FROM t
    SELECT id FROM t WHERE doc->>'$.code' = 'c77'
    SELECT id FROM t ORDER BY doc->>'$.code' LIMIT 3
    SELECT few.id, flag, n FROM few LEFT JOIN computed c ON c.id = few.id + 1
    SELECT id, total FROM few LEFT JOIN totals ON totals.parent = few.id"""


class QueryPlans(IntegrationTest):
    def setUp(self):
        self.server = self.enterContext(self.cluster())
        self.cursor = self.enterContext(self.server.connect()).cursor()
        self.execute(*SCHEMA.split(";"))

    def execute(self, *statements, cursor=None):
        cursor = cursor or self.cursor
        for sql in statements:
            cursor.execute(sql)
        return cursor.fetchall()

    def examined(self, sql, cursor=None):
        return measure(cursor or self.cursor, sql)[1]

    def index_of(self, sql, cursor=None):
        return self.execute("EXPLAIN " + sql, cursor=cursor)[0][6]

    def test_indexes_find_the_rows_of_the_plain_plan(self):
        for sql in CHEAP_QUERIES.strip().splitlines():
            with self.subTest(sql):
                self.execute("SET sixfold_optimizer = OFF")
                expected, scanned = measure(self.cursor, sql)
                self.execute("SET sixfold_optimizer = ON")
                rows, examined = measure(self.cursor, sql)
                self.assertEqual(rows, expected)
                self.assertLess(examined, 200)
                self.assertGreaterEqual(scanned, ROWS)

    def test_a_cached_plan_is_not_reused_for_a_very_different_value(self):
        sql = "SELECT link FROM t WHERE tenant = {} AND state = {}"
        self.execute(f"PREPARE s FROM '{sql.format('?', '?')}'")
        for tenant, state in 4 * [(0, 1)] + 4 * [(700, 0)] + [(0, 1)]:
            self.execute(f"SET @tenant = {tenant}, @state = {state}")
            self.assertLess(self.examined(sql.format(tenant, state)), 200)
            self.assertLess(self.examined("EXECUTE s USING @tenant, @state"), 200)

    def test_a_plan_is_rebuilt_when_a_table_has_grown(self):
        sql = "SELECT g.link FROM few JOIN grown g ON g.id = few.id"
        self.execute("CREATE TABLE grown LIKE t", *4 * [sql], "INSERT INTO grown SELECT * FROM t")
        self.assertLess(self.examined(sql), 200)

    def test_a_limit_prefers_the_index_that_both_filters_and_sorts(self):
        self.execute("UPDATE t SET tenant = 7 WHERE id > 10000")
        self.assertLess(self.examined("SELECT link FROM t WHERE tenant = 7 ORDER BY id LIMIT 10"), 200)

    def test_hints_can_forbid_the_order_of_the_primary_key(self):
        for hint, index in (("", "PRIMARY"), ("FORCE INDEX (parent)", "parent"), ("IGNORE INDEX (PRIMARY)", "parent")):
            self.assertEqual(self.index_of(f"SELECT link FROM t {hint} WHERE parent > 6000 ORDER BY id LIMIT 3"), index)

    def test_explain_analyze_shows_the_rows_before_and_after_a_filter(self):
        self.assertRegex(self.execute("EXPLAIN ANALYZE SELECT * FROM few WHERE id = 5000")[0][0], r"Filter.*rows=1 loops.*\n.*rows=4 loops")

    def test_a_wrong_estimate_is_corrected(self):
        # The matching rows seem frequent enough for a scan in key order, but all of them are at its end.
        sql = "SELECT link FROM t WHERE parent > 6300 ORDER BY id LIMIT 3"
        self.assertEqual(self.index_of(sql), "PRIMARY")
        self.assertGreater(self.examined(sql), 18000)
        self.assertEqual(self.index_of(sql), "parent")
        self.assertLess(self.examined(sql), 1500)
        self.execute("ANALYZE TABLE t")
        self.assertEqual(self.index_of(sql), "PRIMARY")

    def test_pinned_hints_apply_on_all_instances(self):
        sql = "SELECT link FROM d.t WHERE parent = 5 AND kind = 1"
        digest = self.execute(f"SELECT STATEMENT_DIGEST('{sql}')")[0][0]
        reader = self.enterContext(self.server.connect("main-ro")).cursor()
        eventually(lambda: self.execute("SELECT 1 FROM information_schema.views WHERE table_name = 'totals'", cursor=reader))
        self.execute(f"PREPARE s FROM '{sql.replace('5', '?')}'", "SET @parent = 5", *4 * [sql])
        self.server.ctl("parameter", "set", f"sixfold_pinned_hints={digest}: INDEX(t by_kind)")
        for cursor in (self.cursor, reader):
            self.assertEqual(self.index_of(sql, cursor), "by_kind")
            self.assertGreater(self.examined(sql, cursor), 4000)
        self.assertGreater(self.examined("EXECUTE s USING @parent"), 4000)

        self.server.ctl("parameter", "set", f"sixfold_pinned_hints={digest}: INDEX(t dropped) NO_INDEX(typo)")
        self.assertRegex(str(self.execute("EXPLAIN " + sql, "SHOW WARNINGS")), "`dropped` for pinned.*`typo` for pinned.*Hints from")
        self.assertLess(self.examined(sql), 200)
        self.server.ctl("parameter", "unset", "sixfold_pinned_hints")
        self.assertEqual(self.index_of(sql, reader), "parent")

        for value, reason in (("abc: INDEX(t)", "64 hexadecimal"), (f"{digest}: INDX(t)", "not a list"), (f"{digest}: BKA(t)", "cannot be pinned")):
            with self.assertRaisesRegex(pymysql.MySQLError, reason):
                self.execute(f"SET GLOBAL sixfold_pinned_hints = '{value}'")

    def test_cached_plans_use_full_text_and_enum_indexes(self):
        self.execute("CREATE TABLE f (role ENUM('user', 'admin'), name TEXT, KEY (role), FULLTEXT (name))",
                     "INSERT INTO f SELECT 1 + (id = 77), name FROM t WHERE id < 2000")
        for condition in 4 * ["MATCH (name) AGAINST ('Name77') > 0.1", "role IN (2, 3, -1)"]:
            rows, examined = measure(self.cursor, "SELECT name FROM f WHERE " + condition)
            self.assertEqual((list(rows), examined < 200), ([("Name77",)], True), condition)

    def test_an_update_with_a_limit_locks_no_unrelated_rows(self):
        self.execute("BEGIN", "UPDATE t SET link = '' WHERE parent > 6000 ORDER BY id LIMIT 1")
        self.assertEqual(len(self.server.query("SELECT id FROM d.t WHERE id = 7 FOR UPDATE NOWAIT")), 1)

    def test_a_locking_derived_table_locks_all_its_rows(self):
        self.execute("BEGIN", "SELECT * FROM few JOIN (SELECT parent, SUM(n) FROM t GROUP BY parent FOR UPDATE) d USING (parent)")
        with self.assertRaisesRegex(pymysql.MySQLError, "NOWAIT"):
            self.server.query("SELECT id FROM d.t WHERE id = 7 FOR UPDATE NOWAIT")

    def test_a_union_unlocks_a_rejected_row_that_two_indexes_find(self):
        self.execute("SET transaction_isolation = 'READ-COMMITTED'", "BEGIN",
                     "SELECT id FROM t WHERE (parent = 2 OR name = 'Name7') AND link = '' FOR UPDATE")
        self.assertEqual(len(self.server.query("SELECT id FROM d.t WHERE id = 7 FOR UPDATE NOWAIT")), 1)

    def test_conditions_never_see_the_names_of_hidden_tables(self):
        self.execute("CREATE USER app IDENTIFIED BY 'secret'", "GRANT SELECT ON d.t TO app")
        app = self.enterContext(self.server.connect(user="app")).cursor()
        sql = "SELECT 1 FROM information_schema.tables WHERE table_schema = 'd' AND (SELECT SUM(n) FROM d.t WHERE id < 5000 * (table_name = '{}'))"
        self.assertEqual([self.examined(sql.format(name), app) > 4000 for name in ("t", "few", "totals")], [True, False, False])

    def test_the_largest_tables_are_listed_with_their_sizes(self):
        self.execute("CREATE TABLE files (id INT PRIMARY KEY, body MEDIUMBLOB)", "INSERT INTO files SELECT id, REPEAT(RANDOM_BYTES(1000), 60) FROM t LIMIT 300")
        listed = json.loads(self.server.ctl("--json", "table", "list", "--limit", "2").stdout)
        self.assertEqual([(table["table"], table["index_bytes"] > 0) for table in listed["tables"]], [("files", False), ("t", True)])
        self.assertEqual(listed["table_count"], 3)
        (length,), = self.execute("SELECT data_length FROM information_schema.tables WHERE table_schema = 'd' AND table_name = 'files'")
        for size in (length, listed["tables"][0]["data_bytes"]):
            self.assertAlmostEqual(size / 18e6, 1, delta=0.25)
        self.assertRegex(self.server.ctl("table", "list").stdout, r"TOTAL\nd +files ")
        self.assertEqual(self.server.api("GET", "/v1/tables?limit=0")[0], 400)
