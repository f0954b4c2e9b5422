"""Runs generated queries on Sixfold and on MySQL, and finds those for which Sixfold examines far more rows or returns other rows."""
import collections
import contextlib
import dataclasses

import pymysql

from .queries import make_queries
from .tables import make_tables

ROWS, FORMS = 16000, 100
# A query is reported if Sixfold examines more than FACTOR times MySQL's rows, plus MARGIN.
FACTOR, MARGIN = 10, 2000


@dataclasses.dataclass(frozen=True)
class Finding:
    seed: int
    kind: str
    sql: str
    examined: tuple  # By Sixfold and by MySQL.
    results_differ: bool

    def __str__(self):
        problem = "the results differ" if self.results_differ else "Sixfold examined {:,} rows and MySQL {:,}".format(*self.examined)
        return f"-- Seed {self.seed}, {self.kind}: {problem}.\n{self.sql};"


def load_tables(cursor, tables):
    for sql in ("DROP DATABASE IF EXISTS skewed", "CREATE DATABASE skewed", "USE skewed", *(sql for table in tables for sql in table.statements())):
        cursor.execute(sql)


def rows_read(cursor):
    cursor.execute("SHOW SESSION STATUS LIKE 'Handler\\_read\\_%'")
    return sum(int(value) for _, value in cursor.fetchall())


def measure(cursor, sql):
    """Returns the rows of a query and the number of rows that it has examined."""
    before = rows_read(cursor)
    cursor.execute(sql)
    return collections.Counter(cursor.fetchall()), rows_read(cursor) - before


@contextlib.contextmanager
def open_cursors(servers):
    """Yields a cursor for Sixfold and one for MySQL."""
    def connect(port):
        return pymysql.connect(host="127.0.0.1", port=port, user=servers.user, password=servers.password, autocommit=True)
    with connect(servers.sixfold_port) as sixfold, connect(servers.mysql_port) as mysql:
        # MySQL does not count the index entries that a pushed condition rejects.
        mysql.cursor().execute("SET optimizer_switch = 'index_condition_pushdown=off'")
        yield sixfold.cursor(), mysql.cursor()


def compare_plans(cursors, seed, forms=FORMS):
    """Yields the findings of one seed. Its tables remain in the database `skewed`."""
    tables = make_tables(seed, ROWS)
    for cursor in cursors:
        load_tables(cursor, tables)
    for query in make_queries(tables, seed, forms):
        (rows, examined), (mysql_rows, mysql_examined) = (measure(cursor, query.sql) for cursor in cursors)
        if rows != mysql_rows or examined > FACTOR * mysql_examined + MARGIN:
            yield Finding(seed, query.kind, query.sql, (examined, mysql_examined), rows != mysql_rows)
