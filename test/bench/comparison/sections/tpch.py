"""The 22 queries of TPC-H, one at a time."""
import contextlib
import math
import statistics
from collections import Counter

from .. import datasets
from ..queries import TimedQuery
from ..runner import Section
from ..targets import tpch_key, worst_tpch_query

from tpch_queries import QUERIES  # The module `datasets` has added its directory to the path.


class Queries:
    """The runs of all queries on all servers."""

    def __init__(self, runner, connections):
        self.runner = runner
        self.runs = {(number, server): TimedQuery(connection, sql) for number, sql in QUERIES.items() for server, connection in connections.items()}

    def compare(self, number, budget_seconds):
        def median_seconds(server):
            return statistics.median(self.runs[number, server].repeat(self.runner.settings.query_runs, budget_seconds))
        self.runner.compare(tpch_key(number), median_seconds, settle=False)

    def confirm_worst(self):
        """Completes the runs of the worst query. That can make another query the worst, which is then completed too."""
        completed = set()
        while (number := worst_tpch_query(self.runner.results)) is not None and number not in completed:
            self.compare(number, math.inf)
            completed.add(number)

    def check_answers(self, sixfold, mysql):
        """Notes the queries whose rows differ. Their order is ignored, because rows with equal sort keys have none."""
        answers = {number: [self.runs[number, server].rows for server in (sixfold, mysql)] for number in QUERIES}
        if differing := [str(number) for number, pair in answers.items() if None not in pair and Counter(pair[0]) != Counter(pair[1])]:
            self.runner.note(f"Sixfold and MySQL returned different rows in these queries: {', '.join(differing)}.")

    def summarize(self, server):
        seconds = [self.runner.results.value(tpch_key(number), server.name) for number in QUERIES]
        if None not in seconds:
            self.runner.record("tpch.geometric_mean", statistics.geometric_mean(seconds), server.name)
        if stopped := [str(number) for number in QUERIES if self.runs[number, server].timed_out]:
            self.runner.note(f"On {server.name}, these queries reached the time limit and count with it: {', '.join(stopped)}.")


def measure(runner):
    runner.load(datasets.TPCH)
    with contextlib.ExitStack() as stack:
        connections = {server: stack.enter_context(server.connect(datasets.TPCH.database)) for server in runner.participants()}
        for server, connection in connections.items():
            server.limit_query_time(connection, runner.settings.query_timeout_seconds)
        queries = Queries(runner, connections)
        for number in QUERIES:
            queries.compare(number, runner.settings.query_seconds)
        queries.confirm_worst()
    for server in connections:
        queries.summarize(server)
        if server.name == "mysql":
            queries.check_answers(runner.sixfold, server)


def estimate(settings, servers):
    one_run = 0.22 * settings.tpch_scale
    return one_run + servers * min(one_run * settings.query_runs, one_run + len(QUERIES) * settings.query_seconds / 2)


TPCH = Section("tpch", "the queries of TPC-H", measure, estimate, ("before", "mariadb", "mysql"), datasets.TPCH)
