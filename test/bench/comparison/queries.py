"""Times single queries."""
import time

import pymysql

from .server import query

TIMEOUT_ERRORS = (3024, 1969)  # ER_QUERY_TIMEOUT of MySQL, and ER_STATEMENT_TIMEOUT of MariaDB.


class TimedQuery:
    """The runs of one query on one server. A run that reaches the session's time limit counts with that limit."""

    def __init__(self, connection, sql):
        self.connection, self.sql = connection, sql
        self.seconds, self.rows, self.timed_out = [], None, False

    def repeat(self, runs, budget_seconds):
        """Runs the query until it has run `runs` times or has used the budget, but at least once."""
        while not self.seconds or (len(self.seconds) < runs and sum(self.seconds) < budget_seconds and not self.timed_out):
            start = time.monotonic()
            try:
                self.rows = query(self.connection, self.sql)
            except pymysql.MySQLError as error:
                if error.args[0] not in TIMEOUT_ERRORS:
                    raise
                self.timed_out = True
            self.seconds.append(time.monotonic() - start)
        return self.seconds
