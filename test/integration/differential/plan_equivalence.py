"""Tests that optimizations do not change results.

Random statements must return the same rows on tables with and without indexes, and with sixfold_optimizer on and off.
SIXFOLD_FIRST_SEED and SIXFOLD_LAST_SEED select other seeds for a long run.
"""
import contextlib
import json
import os

import pymysql

from differential.random_nested_queries import LARGE_TABLE, MARKER, NestedQueries
from differential.random_queries import Queries, Schema
from differential.random_subqueries import Subqueries
from differential.skewed.plan_comparison import load_tables
from differential.skewed.queries import make_queries
from differential.skewed.tables import make_tables
from lib.test_case import IntegrationTest

SEEDS = range(int(os.environ.get("SIXFOLD_FIRST_SEED", 1)), int(os.environ.get("SIXFOLD_LAST_SEED", 40)) + 1)
STATEMENTS = 120
NESTED_STATEMENTS = 30
# As in MySQL, a subquery of a data change may read the target table through a materialized view, but not a merged one.
READS_TARGET_ERRORS = (1093, 1443)  # ER_UPDATE_TABLE_USED and ER_VIEW_PREVENT_UPDATE
# The marks of the special access paths in the output of EXPLAIN.
ACCESS_PATHS = {"Using union", "Using intersect", "for skip scan", "for group-by", "Rematerialize", "computed"}


def fetch_rows(cursor, sql, ordered):
    """Returns the rows of a query as strings. They are sorted unless the query defines their order."""
    cursor.execute(sql)
    rows = [json.dumps([str(value) for value in row]) for row in cursor.fetchall()]
    return rows if ordered else sorted(rows)


def outcome(cursor, sql, changes=False):
    """Returns the sorted rows or the error code of a statement.

    For a data change, returns the affected row count and the resulting table contents, and rolls the change back.
    """
    try:
        if not changes:
            return fetch_rows(cursor, sql, False)
        cursor.execute("BEGIN")
        return cursor.execute(sql), [fetch_rows(cursor, f"SELECT * FROM {table}", False) for table in ("t0", "t1", LARGE_TABLE)]
    except pymysql.MySQLError as error:
        if not 1000 <= error.args[0] < 2000 and error.args[0] < 3000:
            raise  # The connection was lost.
        return error.args[0]
    finally:
        if changes:
            cursor.execute("ROLLBACK")


def executions(queries, template):
    """Yields the ways to run a template, each as a list of setup statements and the statement whose outcome counts.

    The plan cache stores a plan when it sees a statement for the second time, and reuses it from the third time.
    """
    values = queries.values(template)
    for _ in range(3 if values and queries.chance(0.3) else 1):
        remaining = iter(values)
        yield [], MARKER.sub(lambda _: next(remaining), template)
        values = [new if queries.chance(0.3) else old for old, new in zip(values, queries.values(template))]
    if not values or not queries.chance(0.15):
        return
    names = [f"@p{number}" for number in range(len(values))]
    setup = [f'PREPARE statement FROM "{MARKER.sub("?", template)}"']
    for _ in range(3):
        assignments = ", ".join(f"{name} = {value}" for name, value in zip(names, queries.values(template)))
        yield [*setup, f"SET {assignments}"], f"EXECUTE statement USING {', '.join(names)}"
        setup = []


def compare_with_plain_plans(optimized, plain, seed, count):
    """Runs `count` random statements through two cursors. Yields the SQL and both outcomes of each execution."""
    queries = NestedQueries(seed)
    schema = queries.schema()
    for cursor, name in ((optimized, "optimized"), (plain, "plain")):
        # In strict mode, a data change could fail on a row that only one of the plans evaluates.
        for sql in ("SET sql_mode = ''", f"DROP DATABASE IF EXISTS {name}", f"CREATE DATABASE {name}", f"USE {name}"):
            cursor.execute(sql)
    for sql in schema:
        yield sql, outcome(optimized, sql), outcome(plain, sql)
    for _ in range(count):
        template, changes = queries.statement()
        history = []
        for setup, sql in executions(queries, template):
            history = [*history, *setup] if setup else []
            for step in setup:
                yield step, outcome(optimized, step), outcome(plain, step)
            yield "; ".join([*history, sql]), outcome(optimized, sql, changes), outcome(plain, sql, changes)


class PlanEquivalence(IntegrationTest):
    def test_nested_queries_with_and_without_the_optimizer(self):
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as optimized, contextlib.closing(cluster.connect()) as plain:
            plain.cursor().execute("SET sixfold_optimizer = OFF")
            for seed in SEEDS:
                with self.subTest(seed=seed):
                    for sql, actual, expected in compare_with_plain_plans(optimized.cursor(), plain.cursor(), seed, NESTED_STATEMENTS):
                        if actual not in READS_TARGET_ERRORS:
                            self.assertEqual(actual, expected, sql)

    def test_every_access_path_on_skewed_data(self):
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as first, contextlib.closing(cluster.connect()) as second:
            optimized, plain, used = first.cursor(), second.cursor(), set()
            plain.execute("SET sixfold_optimizer = OFF")
            for seed in SEEDS[::2]:
                tables = make_tables(seed, 1600)
                load_tables(optimized, tables)
                plain.execute("USE skewed")
                for query in make_queries(tables, seed, 30):
                    plan = str(fetch_rows(optimized, "EXPLAIN " + query.sql, True))
                    used.update(path for path in ACCESS_PATHS if path in plan)
                    ordered = "ORDER BY" in query.sql
                    self.assertEqual(fetch_rows(optimized, query.sql, ordered), fetch_rows(plain, query.sql, ordered), f"seed {seed}: {query.sql}")
            self.assertEqual(used, ACCESS_PATHS)

    def compare(self, cursor, sql, ordered=False):
        """Checks that the query gives the same result without indexes and without derived condition pushdown."""
        with_keys = fetch_rows(cursor, sql.format(t="t", u="u"), ordered)
        cursor.execute("SET optimizer_switch = 'derived_condition_pushdown=off'")
        self.assertEqual(with_keys, fetch_rows(cursor, sql.format(t="t_bare", u="u_bare"), ordered), sql)
        cursor.execute("SET optimizer_switch = 'default'")

    def test_queries_with_and_without_indexes(self):
        self.run_seeds(Queries)

    def test_derived_tables_and_subqueries(self):
        self.run_seeds(Subqueries)

    def run_seeds(self, make_queries):
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
            for seed in SEEDS:
                with self.subTest(seed=seed):
                    self.run_seed(cursor, seed, make_queries(seed))

    def run_seed(self, cursor, seed, queries):
        schema = Schema(seed)
        cursor.execute(f"CREATE DATABASE same{seed}")
        cursor.execute(f"USE same{seed}")
        for name in "tu":
            for table_name, with_keys in ((name, True), (name + "_bare", False)):
                cursor.execute(schema.create(name, table_name, with_keys))
                cursor.execute(schema.insert(name, table_name))
        for number in range(STATEMENTS):
            if number % 10 == 9:
                change = queries.change()
                counts = [cursor.execute(change.format(t="t" + suffix, u="u" + suffix)) for suffix in ("", "_bare")]
                self.assertEqual(counts[0], counts[1], change)
                self.compare(cursor, "SELECT * FROM {t}")
            self.compare(cursor, *queries.select())
        cursor.execute(f"DROP DATABASE same{seed}")
