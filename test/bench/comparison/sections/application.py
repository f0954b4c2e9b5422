"""The CPU time of queries that are cheap with a good plan and expensive with a bad one."""
import functools
import statistics
import time
from collections import Counter

from ..help_desk import DATASET, QUERIES
from ..runner import Section
from ..server import query
from ..targets import application_key


def cpu_microseconds(server, sql, seconds, answers):
    """Repeats a query for `seconds`, and returns the CPU time of one run. Stores its rows in `answers`."""
    with server.connect(DATASET.database) as connection:
        answers[server.name] = Counter(query(connection, sql))
        runs, before, deadline = 0, server.cpu_seconds(), time.monotonic() + seconds
        while runs == 0 or time.monotonic() < deadline:
            query(connection, sql)
            runs += 1
        return (server.cpu_seconds() - before) / runs * 1e6


def measure(runner):
    runner.load(DATASET)
    for name, sql in QUERIES.items():
        answers = {}
        run = functools.partial(cpu_microseconds, sql=sql, seconds=runner.settings.application_seconds, answers=answers)
        runner.compare(application_key(name), run, settle=False)
        if {"sixfold", "mysql"} <= answers.keys() and answers["sixfold"] != answers["mysql"]:
            runner.note(f"Sixfold and MySQL returned different rows in this query: {name}.")
    for server in runner.participants():
        costs = [runner.results.value(application_key(name), server.name) for name in QUERIES]
        if all(costs):
            runner.record("application.geometric_mean", statistics.geometric_mean(costs), server.name)


def estimate(settings, servers):
    return 10 + servers * len(QUERIES) * settings.application_seconds


APPLICATION = Section("application", "the queries of an application with skewed data", measure, estimate, ("before", "mysql"), DATASET)
