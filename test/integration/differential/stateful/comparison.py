"""Runs steps on Sixfold and on MySQL, and classifies the differences between their results."""
import collections
import contextlib
import dataclasses
import time

import pymysql
from pymysql.constants import CR, ER

from .client import Client, Result, split_row
from .steps import Step, render, render_prepared
from .tolerated import find_tolerance

RESTART_TIMEOUT_S = 60
CATEGORIES = ("rows", "contents", "error", "affected rows", "insert id")


class MySqlCrash(Exception):
    """MySQL closed the connection, so the script has no reference to be compared with."""


@dataclasses.dataclass(frozen=True)
class Servers:
    """The addresses of both servers, which are on 127.0.0.1 and have the same account."""
    sixfold_port: int
    mysql_port: int
    user: str = "admin"
    password: str = "secret"


@dataclasses.dataclass(frozen=True)
class Difference:
    category: str  # One of CATEGORIES.
    step: Step
    sixfold: Result
    mysql: Result
    check: str = ""  # For "contents", the query whose results differ.
    mysql_repeated: Result = None  # If only MySQL reported a NULL, its result for the same statement after it reopened the tables.

    @property
    def connection_lost(self):
        return self.sixfold.error == CR.CR_SERVER_LOST

    @property
    def both_failed(self):
        return self.sixfold.error and self.mysql.error and not self.connection_lost

    @property
    def description(self):
        errors = f" (Sixfold {self.sixfold.error}, MySQL {self.mysql.error})" if self.sixfold.error != self.mysql.error else ""
        return self.category + errors

    @property
    def symptom(self):
        """Returns a summary that stays the same while the script is shrunk."""
        return f"{self.description} in {self.step.kind}"


@dataclasses.dataclass
class Outcome:
    result: Result  # MySQL's result for the statement.
    contents: list  # MySQL's results for the checks.
    difference: Difference = None
    diverged: bool = False  # Whether the servers may now be in different states.


def classify(step, sixfold, mysql):
    """Returns the category of the difference between two results, or None."""
    if step.kind == "CHECK TABLE" and not sixfold.error and not mysql.error:
        messages = [split_row(row)[2:] for row in sixfold.rows]
        is_intact = all(kind.lower() != b"error" and (kind != b"status" or text == b"OK") for kind, text in messages)
        return None if is_intact else "rows"
    if sixfold.error != mysql.error:
        return "error"
    if sixfold.rows != mysql.rows and (step.ordered or sorted(sixfold.rows) != sorted(mysql.rows)):
        return "rows"
    if sixfold.affected_rows != mysql.affected_rows:
        return "affected rows"
    return "insert id" if sixfold.insert_id != mysql.insert_id else None


def connect(port, servers, **options):
    """Returns a client. It waits for the server, which may be restarting after a crash."""
    deadline = time.monotonic() + RESTART_TIMEOUT_S
    while True:
        try:
            return Client(port, servers.user, servers.password, **options)
        except pymysql.OperationalError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.2)


def send(client, step):
    if step.binary:
        client.send_prepared(*render_prepared(step.sql))
    else:
        client.send_query(render(step.sql), render(step.file))


class Comparison:
    """A context manager with a session on each server, in a new database of the given name."""

    def __init__(self, servers, database):
        self.database = database
        # Avoids "parameter types of an earlier execution".
        self.clients = [connect(servers.sixfold_port, servers), connect(servers.mysql_port, servers, prepares_for_each_type=True)]
        self.tolerated = collections.Counter()

    def __enter__(self):
        for results in self.query(f"DROP DATABASE IF EXISTS {self.database}; CREATE DATABASE {self.database}; USE {self.database}"):
            if results[-1].error:
                raise RuntimeError(f"cannot create the database {self.database}: {results[-1]}")
        return self

    def __exit__(self, *_):
        with contextlib.suppress(MySqlCrash):
            self.query(f"ROLLBACK; DROP DATABASE {self.database}")
        for client in self.clients:
            client.close()

    def query(self, sql, file=""):
        for client in self.clients:
            client.send_query(sql, file)
        return self.receive()

    def receive(self):
        sixfold, mysql = (client.receive() for client in self.clients)
        if mysql[-1].error == CR.CR_SERVER_LOST:
            raise MySqlCrash(mysql[-1].message)
        return sixfold, mysql

    def execute(self, step):
        """Returns Sixfold's result and MySQL's result."""
        if step.sql.startswith("ALTER TABLE"):
            self.clients[1].statement_ids.clear()  # Avoids "parameter types of an earlier definition".
        for client in self.clients:
            send(client, step)
        return [results[0] for results in self.receive()]

    def repeat_on_mysql(self, step):
        """Makes MySQL reopen the tables of a step, which commits, and returns its result for the step."""
        mysql = self.clients[1]
        mysql.send_query("".join(f"FLUSH LOCAL TABLES {name};" for name in {name for name, _ in step.checks if name}) + "DO 0")
        mysql.receive()
        send(mysql, step)
        return mysql.receive()[0]

    def run(self, step, with_checks=True):
        """Runs a step on both servers. A difference in the error takes precedence over one in the contents, and that over the others."""
        sixfold, mysql = self.execute(step)
        difference = self.find_difference(step, sixfold, mysql)
        if difference and difference.category == "error" and (difference.mysql_repeated or not difference.both_failed):
            diverged = difference.connection_lost or not step.sql.startswith("SELECT")
            return Outcome(mysql, [], self.unless_tolerated(difference), diverged)
        difference = self.unless_tolerated(difference)
        contents, content_difference = self.compare_contents(step) if with_checks and step.checks else ([], None)
        return Outcome(mysql, contents, content_difference or difference, diverged=bool(content_difference))

    def find_difference(self, step, sixfold, mysql):
        category = classify(step, sixfold, mysql)
        if not category:
            return None
        only_mysql_saw_null = category == "error" and mysql.error == ER.BAD_NULL_ERROR
        return Difference(category, step, sixfold, mysql, mysql_repeated=self.repeat_on_mysql(step) if only_mysql_saw_null else None)

    def unless_tolerated(self, difference):
        if tolerance := difference and find_tolerance(difference):
            self.tolerated[tolerance.name] += 1
            return None
        return difference

    def compare_contents(self, step):
        """Runs the checks of a step in one round trip. Returns MySQL's results and the first difference."""
        ours, theirs = self.query(render(";".join(query for _, query in step.checks)))
        for (_, query), sixfold, mysql in zip(step.checks, ours, theirs):
            if sixfold.error != mysql.error or sorted(sixfold.rows) != sorted(mysql.rows):
                if difference := self.unless_tolerated(Difference("contents", step, sixfold, mysql, query)):
                    return theirs, difference
        return theirs, None
