"""Runs the scripts of many seeds in parallel, and then shrinks a few failures of each symptom."""
import collections
import dataclasses
import functools
import itertools
import multiprocessing
import os
import re
import time

from .comparison import CATEGORIES, Comparison, MySqlCrash
from .script_generator import ScriptGenerator
from .shrinker import Failure, Shrinker
from .tolerated import TOLERANCES

CHANGE_VERBS = ("INSERT", "REPLACE", "UPDATE", "DELETE", "LOAD")


@dataclasses.dataclass(frozen=True)
class Options:
    first_seed: int = 1
    seeds: int = None  # The run ends when it reaches one of the limits `seeds`, `statements` and `seconds`.
    statements: int = None
    seconds: float = None
    script_length: int = 400
    jobs: int = 1
    examples: int = 2  # The number of failures to shrink for each symptom.
    only: str = ""  # A regular expression for the symptoms whose failures are shrunk.
    shrink_seconds: float = 30  # The time limit for shrinking one failure.


@dataclasses.dataclass
class Report:
    counts: collections.Counter = dataclasses.field(default_factory=collections.Counter)
    tolerated: collections.Counter = dataclasses.field(default_factory=collections.Counter)
    failures: list = dataclasses.field(default_factory=list)
    abandoned_seeds: list = dataclasses.field(default_factory=list)

    def add(self, other):
        self.counts += other.counts
        self.tolerated += other.tolerated
        self.failures += other.failures
        self.abandoned_seeds += other.abandoned_seeds

    def count(self, step, result):
        is_change = step.sql.startswith(CHANGE_VERBS) and step.kind != "cleanup"
        self.counts.update(statements=1, succeeded=not result.error, prepared=step.binary, changes=is_change,
                           effective=is_change and result.affected_rows > 0)

    def failures_by_symptom(self):
        groups = collections.defaultdict(list)
        for failure in sorted(self.failures, key=lambda failure: len(failure.steps)):
            groups[failure.difference.symptom].append(failure)
        return dict(sorted(groups.items()))

    def summary(self):
        counts = self.counts
        statements, changes = max(counts["statements"], 1), max(counts["changes"], 1)
        lines = [f"{counts['statements']} statements in {counts['scripts']} scripts: {counts['succeeded'] / statements:.0%} succeeded, "
                 f"{counts['prepared'] / statements:.0%} used the binary protocol",
                 f"{counts['changes']} of them were DML, of which {counts['effective'] / changes:.0%} changed rows"]
        lines += [f"tolerated {self.tolerated[tolerance.name]} times: {tolerance.name}" for tolerance in TOLERANCES]
        lines += [f"seed {seed} was abandoned because MySQL crashed" for seed in self.abandoned_seeds]
        categories = collections.Counter(failure.difference.category for failure in self.failures)
        lines += [f"{len(group)} differences: {symptom}" for symptom, group in self.failures_by_symptom().items()]
        return "\n".join([*lines, f"{len(self.failures)} differences in total: " + ", ".join(f"{categories[name]} {name}" for name in CATEGORIES)])


def database_name():
    return f"fuzz_{os.getpid()}"


def compare_script(comparison, seed, length, report):
    """Runs the script of one seed until it ends or the states of the servers differ."""
    generator, history = ScriptGenerator(seed), []
    for step in generator.steps(length):
        outcome = comparison.run(step)
        history.append(step)
        report.count(step, outcome.result)
        if outcome.difference and all(outcome.difference.symptom != failure.difference.symptom for failure in report.failures):
            report.failures.append(Failure(seed, list(history), outcome.difference))
        if outcome.diverged:
            return
        generator.observe(step, outcome.result, outcome.contents)


def run_script(servers, length, seed):
    report = Report(collections.Counter(scripts=1))
    try:
        with Comparison(servers, database_name()) as comparison:
            report.tolerated = comparison.tolerated
            compare_script(comparison, seed, length, report)
    except MySqlCrash:
        report.abandoned_seeds.append(seed)
    return report


def run_scripts(servers, options):
    """Runs scripts until a limit is reached, and returns their combined report."""
    report, started = Report(), time.monotonic()
    seeds = itertools.islice(itertools.count(options.first_seed), options.seeds)

    def limit_reached():
        return (options.statements and report.counts["statements"] >= options.statements) or (options.seconds and time.monotonic() - started >= options.seconds)

    with multiprocessing.Pool(options.jobs) as pool:
        pending = collections.deque()
        for seed in itertools.takewhile(lambda _: not limit_reached(), seeds):
            pending.append(pool.apply_async(run_script, (servers, options.script_length, seed)))
            if len(pending) >= 3 * options.jobs:
                report.add(pending.popleft().get())
        for script in pending:
            report.add(script.get())
    return report


def shrink(servers, seconds, failure):
    return Shrinker(servers, database_name(), failure, seconds).shrink()


def distinct_failures(servers, options, report):
    """Shrinks the shortest failures of each symptom, and yields one failure for each signature."""
    examples = [failure for symptom, group in report.failures_by_symptom().items() if re.search(options.only, symptom)
                for failure in group[:options.examples]]
    examples.sort(key=lambda failure: CATEGORIES.index(failure.difference.category))
    signatures = set()
    with multiprocessing.Pool(options.jobs) as pool:
        for failure in pool.imap(functools.partial(shrink, servers, options.shrink_seconds), examples):
            if failure.signature not in signatures:
                signatures.add(failure.signature)
                yield failure
