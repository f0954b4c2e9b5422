"""Checks the execution paths that only larger inputs reach: batched aggregates, repeated index lookups and the planning of large joins."""
import collections
import contextlib
import decimal
import random

from lib.test_case import IntegrationTest

ARGUMENTS = ("small", "big", "wide", "price", "fine", "huge", "price * (1 - fine)", "price * (1 - fine) * (1 + price)", "small + price",
             "small * small - 3", "big * price", "wide * 1.0", "small * 1.0", "small * 1.00", "price * NULL", "huge - price", "price / 3",
             "fine * fine * fine", "IF(small > 0, price, 0)")


def random_amounts(rng, number):
    """Returns a row. Only the last rows hold values that are too large for 64-bit arithmetic."""
    limit = 10**18 if number > 2500 and rng.random() < 0.01 else 10**6
    values = [rng.randrange(-100, 100), rng.randrange(-limit, limit), rng.randrange(18 * limit),
              decimal.Decimal(rng.randrange(-limit, limit)).scaleb(-2), decimal.Decimal(rng.randrange(-10**9, 10**9)).scaleb(-9),
              rng.randrange(limit * limit)]
    return [number, number // 7, rng.choice(["a", "A", "b", "é", "e", None])] + [None if rng.random() < 0.1 else v for v in values]


def lookup_queries():
    """Yields queries that read the table r through an index once for each row of the table l."""
    for index, on in (("PRIMARY", "r.k = l.k"), ("PRIMARY", "r.k = l.k AND r.n + 0 > l.n"), ("PRIMARY", "r.k = l.k AND r.n = l.n"),
                      ("PRIMARY", "r.k = l.k AND r.n < l.n AND label LIKE '%2%'"), ("by_n", "r.n = l.k"), ("by_n", "r.n = l.k AND r.k + 0 > l.n")):
        table = f"r FORCE INDEX ({index})"
        yield f"SELECT id, label FROM l LEFT JOIN {table} ON {on}"
        yield f"SELECT id, r.k FROM l STRAIGHT_JOIN {table} ON {on}"
        yield f"SELECT id FROM l WHERE EXISTS (SELECT 1 FROM {table} WHERE {on})"
        yield f"SELECT id FROM l WHERE NOT EXISTS (SELECT 1 FROM {table} WHERE {on})"
        yield f"SELECT id, (SELECT COUNT(label) FROM {table} WHERE {on}) FROM l"
        yield f"SELECT id, (SELECT label FROM {table} WHERE {on} ORDER BY r.k DESC, r.n DESC LIMIT 1) FROM l"


class LargeQueries(IntegrationTest):
    @contextlib.contextmanager
    def cursor(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE large")
            with contextlib.closing(cluster.connect(database="large", timeout_s=120)) as connection, connection.cursor() as cursor:
                yield cursor

    def rows(self, cursor, sql):
        """Returns the rows as text, in which the scale of a decimal shows."""
        cursor.execute(sql)
        return sorted(tuple(map(str, row)) for row in cursor.fetchall())

    def test_batched_aggregates_equal_plain_ones(self):
        rng = random.Random(1)
        with self.cursor() as cursor:
            cursor.execute("CREATE TABLE t (id INT, run INT, name CHAR(1), small INT, big BIGINT, wide BIGINT UNSIGNED, price DECIMAL(20,2),"
                           " fine DECIMAL(10,9), huge DECIMAL(40,0), PRIMARY KEY (run, id))")
            cursor.executemany("INSERT INTO t VALUES (%s, %s, %s, %s, %s, %s, %s, %s, %s)", [random_amounts(rng, i) for i in range(3000)])
            items = "COUNT(*), MAX(price), " + ", ".join(f"SUM({a}), AVG({a}), COUNT({a})" for a in ARGUMENTS)
            for tail in ("", "WHERE small > 95", "WHERE price IS NULL", "GROUP BY name", "GROUP BY run", "GROUP BY id % 900",
                         "GROUP BY name WITH ROLLUP"):
                sql = f"SELECT {items} FROM t {tail}"
                cursor.execute("SET sixfold_optimizer = OFF, tmp_table_size = DEFAULT")
                expected = self.rows(cursor, sql)
                for table_bytes in ("DEFAULT", 65536):  # The second size makes the groups spill.
                    with self.subTest(tail=tail, table_bytes=table_bytes):
                        cursor.execute(f"SET sixfold_optimizer = ON, tmp_table_size = {table_bytes}")
                        self.assertEqual(self.rows(cursor, sql), expected)
            with self.assertRaisesRegex(Exception, "BIGINT value is out of range"):
                cursor.execute("SELECT SUM(big * big) FROM t")

    def test_repeated_lookups_find_all_rows(self):
        rng = random.Random(2)
        # Neighbouring left rows often share a key. A key has from no right rows to more than one batch of them.
        left = [(i, None if i % 50 == 0 else i // 3 % 40, rng.randrange(30)) for i in range(300)]
        right = [(k, n, f"{k}-{n}") for k in range(30) for n in range(k)]
        with self.cursor() as cursor:
            cursor.execute("CREATE TABLE l (id INT PRIMARY KEY, k INT, n INT)")
            cursor.execute("CREATE TABLE r (k INT, n INT, label VARCHAR(10), PRIMARY KEY (k, n), KEY by_n (n))")
            cursor.executemany("INSERT INTO l VALUES (%s, %s, %s)", left)
            cursor.executemany("INSERT INTO r VALUES (%s, %s, %s)", right[::2])
            cursor.execute("DELETE FROM r WHERE k BETWEEN 20 AND 25")  # The lookups meet a long run of deleted rows.
            self.compare_lookups(cursor)
            cursor.execute("BEGIN")
            cursor.execute("DELETE FROM r WHERE k BETWEEN 10 AND 13")
            cursor.executemany("INSERT INTO r VALUES (%s, %s, %s)", right[1::2])
            self.compare_lookups(cursor)

    def compare_lookups(self, cursor):
        """Checks that serial and parallel lookups in r find the rows that the plain plan finds."""
        for sql in lookup_queries():
            cursor.execute("SET sixfold_optimizer = OFF")
            expected = self.rows(cursor, sql)
            for parallel in ("OFF", "ON"):
                with self.subTest(sql=sql, parallel=parallel):
                    cursor.execute(f"SET sixfold_optimizer = ON, aurora_pq_force = {parallel}")
                    self.assertEqual(self.rows(cursor, sql), expected)

    def test_parallel_workers_finish_without_the_session(self):
        """A worker that needs the session falls back to the serial plan, which only the status variables reveal."""
        with self.cursor() as cursor:
            cursor.execute("CREATE TABLE t (id INT PRIMARY KEY, n INT, day DATE)")
            cursor.executemany("INSERT INTO t VALUES (%s, %s, %s)", [(i, i % 97, f"2024-{i % 12 + 1}-15") for i in range(20000)])
            status = "SHOW SESSION STATUS LIKE 'Aurora_pq_request_%'"
            for sql in ("SELECT n, AVG(id / 3) FROM t GROUP BY n",
                        "SELECT id FROM t WHERE CONCAT(MONTHNAME(day), n) = 'May5' AND WEEK(day) > 1",
                        "SELECT SUM(b.n) FROM t a JOIN t b ON b.id = a.n WHERE UNIX_TIMESTAMP(a.day) > 0"):
                with self.subTest(sql=sql):
                    cursor.execute("SET aurora_parallel_query = OFF, aurora_pq_force = OFF")
                    expected, before = self.rows(cursor, sql), dict(self.rows(cursor, status))
                    cursor.execute("SET aurora_parallel_query = ON, aurora_pq_force = ON")
                    self.assertEqual(self.rows(cursor, sql), expected)
                    after = dict(self.rows(cursor, status))
                    self.assertGreater(int(after["Aurora_pq_request_executed"]), int(before["Aurora_pq_request_executed"]))
                    self.assertEqual(after["Aurora_pq_request_failed"], "0")

    def test_large_join_follows_sampled_selectivity(self):
        rng = random.Random(3)
        owners = [(i, "rare" if i % 400 == 0 else "common") for i in range(8000)]
        items = [(i, rng.randrange(8000), rng.randrange(100)) for i in range(24000)]
        totals = collections.Counter()
        for _, owner, amount in items:
            totals[owners[owner][1]] += amount
        with self.cursor() as cursor:
            cursor.execute("CREATE TABLE owners (id INT PRIMARY KEY, kind VARCHAR(10))")
            cursor.execute("CREATE TABLE items (id INT PRIMARY KEY, owner INT, amount INT, KEY (owner))")
            cursor.executemany("INSERT INTO owners VALUES (%s, %s)", owners)
            cursor.executemany("INSERT INTO items VALUES (%s, %s, %s)", items)
            cursor.execute("ANALYZE TABLE owners, items")
            join = "SELECT SUM(amount) FROM owners JOIN items ON owner = owners.id WHERE kind LIKE '{}%' {}"
            for kind, locking, is_hashed in (("rare", "", False), ("common", "", True), ("common", "FOR SHARE", False)):
                with self.subTest(kind=kind, locking=locking):
                    sql = join.format(kind, locking)
                    self.assertEqual(self.rows(cursor, sql), [(str(totals[kind]),)])
                    [(plan,)] = self.rows(cursor, "EXPLAIN FORMAT=TREE " + sql)
                    self.assertEqual("hash join" in plan, is_hashed, plan)
            # A query that needs only its first rows must not build a hash table.
            common = "SELECT amount FROM owners JOIN items ON owner = owners.id WHERE kind LIKE 'common%'"
            for sql in (f"{common} LIMIT 1", f"SELECT EXISTS ({common})"):
                [(plan,)] = self.rows(cursor, "EXPLAIN FORMAT=TREE " + sql)
                self.assertNotIn("hash join", plan)
