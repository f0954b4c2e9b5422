"""Tests that indexes do not change results: random statements return the same rows on tables with and without them."""
import contextlib
import json
import os

from differential.random_queries import Queries, Schema
from differential.random_subqueries import Subqueries
from lib.test_case import IntegrationTest

SEEDS = range(int(os.environ.get("SIXFOLD_FIRST_SEED", 1)), int(os.environ.get("SIXFOLD_LAST_SEED", 40)) + 1)
STATEMENTS = 120


def fetch_rows(cursor, sql, ordered):
    """Returns the rows of a query as strings. They are sorted unless the query defines their order."""
    cursor.execute(sql)
    rows = [json.dumps([str(value) for value in row]) for row in cursor.fetchall()]
    return rows if ordered else sorted(rows)


class PlanEquivalence(IntegrationTest):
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
