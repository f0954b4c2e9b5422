"""Runs the sections in order, and saves the results.

1. Only one server is measured at a time. If another one uses much CPU time meanwhile, the results get a note.
2. A failure costs as little as possible. If a server fails in a measurement, only its value is missing. If a section
   fails, it keeps the values that it has recorded. Either way the results get a note, and the run continues.
3. Each measurement, each section and optionally the whole run have a time limit, so a hang is a failure like any other.
4. After Sixfold has failed, the next section gets a new cluster.
5. The results, the report and the chart are written after each measurement.
6. A peer is removed as soon as no remaining section needs it.
"""
import collections
import dataclasses
import math
import os
import shutil
import statistics
import time
import traceback
from typing import Callable

from . import chart, report
from .datasets import SHIPMENTS, Loader
from .host import Unavailable, in_parallel
from .time_limit import time_limit

INTERFERENCE_CORES = 0.25
SECTION_LIMIT_FACTOR, SECTION_LIMIT_MARGIN_S = 3, 60  # The time limit of a section, in terms of its estimate.
CLEANUP_S = 10


@dataclasses.dataclass(frozen=True)
class Section:
    name: str
    summary: str
    measure: Callable  # measure(runner) records values whose keys start with the name.
    estimate: Callable  # estimate(settings, servers) returns the seconds that it takes on two slow cores, given the number of servers.
    rivals: tuple = ()  # The servers besides Sixfold that take part. The settings can add the replicated MySQL.
    dataset: object = None  # The tables that the rivals need, if their load is not timed.

    def participants(self, settings):
        replicated = ("mysql_replicated",) if self.name in settings.replicated_sections.split(",") else ()
        return ("sixfold", *self.rivals, *replicated)

    def seconds(self, settings, servers):
        """Returns the estimated duration if the named servers are available."""
        return self.estimate(settings, len(set(self.participants(settings)) & set(servers)))


class Runner:
    """Adds the values of `sections` to `results`, and keeps the files in `directory` up to date."""

    def __init__(self, settings, sections, pool, directory, results):
        self.settings, self.pool, self.directory, self.results = settings, pool, directory, results
        self.loader = Loader(pool.data / "rows", settings)
        self.remaining = list(sections)  # The first one is running.
        self.sixfold_has_failed = False
        self.replaced_clusters = 0  # The clusters that were replaced after a failure.
        self.started = time.monotonic()
        self.deadline = self.started + (settings.time_limit_minutes * 60 or math.inf) - CLEANUP_S

    def run(self):
        shutil.rmtree(self.pool.data, ignore_errors=True)
        try:
            self.start_servers()
            while self.remaining and time.monotonic() < self.deadline:
                self.run_section(self.remaining[0])
                self.remaining.pop(0)
                self.pool.keep_only(self.needed_servers())
        finally:
            for section in self.remaining:
                self.note("The run ended before this section was complete.", section)
            self.save()
            self.pool.keep_only(())
            shutil.rmtree(self.pool.data, ignore_errors=True)
            self.log("finished")

    def run_section(self, section):
        self.log(f"== {section.name}: {section.summary}")
        start = time.monotonic()
        try:
            with time_limit(min(SECTION_LIMIT_FACTOR * section.seconds(self.settings, self.pool.running) + SECTION_LIMIT_MARGIN_S, self.deadline - start)):
                if self.sixfold_has_failed:
                    self.pool.replace_cluster()
                    self.sixfold_has_failed = False
                    self.replaced_clusters += 1
                section.measure(self)
        except Unavailable as reason:
            self.note(f"The section was skipped: {reason}.")
        except Exception as error:
            traceback.print_exc()
            self.note(f"The section failed: {error}")
            self.sixfold_has_failed = True
        self.results.seconds[section.name] = round(time.monotonic() - start, 1)
        self.save()

    def seconds_available(self):
        """Returns the time that the current section may still use if the later ones are to fit into the run."""
        return self.deadline - time.monotonic() - sum(section.seconds(self.settings, self.pool.running) for section in self.remaining[1:])

    # The servers.

    def needed_servers(self):
        return {name for section in self.remaining for name in section.participants(self.settings)}

    def remove_finished_peers(self):
        """Removes the peers that no later section needs, which frees their memory and disk space for the rest of this one."""
        self.pool.keep_only({"sixfold", *(name for section in self.remaining[1:] for name in section.participants(self.settings))})

    def start_servers(self):
        self.log("starting the servers")
        errors = {}
        steps = [lambda: errors.update(self.pool.start(self.needed_servers()))]
        if any(section.name in ("space", "bulk") for section in self.remaining):
            steps.append(lambda: self.loader.files(SHIPMENTS))
        in_parallel(lambda step: step(), steps)
        if "sixfold" in errors:
            raise errors["sixfold"]
        for section in self.remaining:
            for name in errors.keys() & section.participants(self.settings):
                self.note(f"The server {name} is left out: {errors[name]}", section)
        self.results.versions.update({name: server.version() for name, server in self.pool.running.items()})

    @property
    def sixfold(self):
        return self.pool.running["sixfold"]

    def participants(self, section=None):
        """Returns the running servers that take part in a section, by default in the current one."""
        return [server for name, server in self.pool.running.items() if name in (section or self.remaining[0]).participants(self.settings)]

    def note_failure(self, server, text, section=None):
        self.note(text, section)
        self.sixfold_has_failed |= server is self.sixfold

    # Loading, which is not timed.

    def load(self, dataset):
        """Loads a dataset into all participants at once, and waits until they are idle."""
        self.load_each({server: [dataset] for server in self.participants()})

    def load_rivals(self):
        """Loads the datasets of all remaining sections into all servers except Sixfold."""
        datasets = collections.defaultdict(list)
        for section in self.remaining:
            for server in self.participants(section):
                if section.dataset and server is not self.sixfold:
                    datasets[server].append(section.dataset)
        self.load_each(datasets)

    def load_each(self, datasets):
        section = self.remaining[0]  # A thread can outlive a section that reaches its time limit.

        def load_server(server):
            try:
                for dataset in datasets[server]:
                    self.loader.load(dataset, server)
                server.finish_load()
                server.settle(self.settings.settle_seconds)
            except Exception as error:
                self.note_failure(server, f"Loading data into {server.name} failed: {error}", section)
        pending = [server for server in datasets if not all(self.loader.has_loaded(dataset, server) for dataset in datasets[server])]
        if pending:
            self.log(f"loading data into {', '.join(server.name for server in pending)}")
            in_parallel(load_server, pending)
            os.sync()
            self.log("loaded")

    # Measuring.

    def compare(self, key, measure, servers=None, rounds=1, settle=True):
        """Calls measure(server) for each server in turn and records the median of the rounds so far.

        measure() returns a number, or a dictionary of numbers by the suffix that is appended to the key. Each round
        starts with another server. `settle` waits after each call until the server is idle.
        """
        servers = self.participants() if servers is None else servers
        found = collections.defaultdict(list)
        for number in range(rounds):
            first = number % max(1, len(servers))
            for server in servers[first:] + servers[:first]:
                for suffix, value in self.measure_alone(key, measure, server, settle).items():
                    found[key + suffix, server.name].append(value)
                    self.record(key + suffix, statistics.median(found[key + suffix, server.name]), server.name)

    def measure_alone(self, key, measure, server, settle):
        start, cpu_before = time.monotonic(), self.pool.others_cpu_seconds(server)
        try:
            with time_limit(self.settings.measurement_limit_seconds):
                value = measure(server)
            cpu, elapsed = self.pool.others_cpu_seconds(server) - cpu_before, time.monotonic() - start
            if settle:
                server.settle(self.settings.settle_seconds)
        except Exception as error:
            self.note_failure(server, f"{key} failed on {server.name}: {error}")
            return {}
        if cpu > INTERFERENCE_CORES * max(elapsed, 1):
            self.note(f"The other servers used {cpu / elapsed:.1f} cores while {key} ran on {server.name}.")
        return value if isinstance(value, dict) else {"": value}

    def record(self, key, value, server="sixfold"):
        self.results.values.setdefault(key, {})[server] = value
        self.log(f"{key:<36}{server:<18}{value:>14,.3f}")
        self.save()

    def note(self, text, section=None):
        text = " ".join(text.replace(str(self.pool.data), "").split())
        self.results.notes.setdefault((section or self.remaining[0]).name, []).append(text)
        self.log(f"! {text}")

    def save(self):
        self.results.write(self.directory / "results.json")
        (self.directory / "report.md").write_text(report.render(self.results))
        (self.directory / "chart.svg").write_text(chart.render(self.results))

    def log(self, text):
        minutes, seconds = divmod(round(time.monotonic() - self.started), 60)
        print(f"{minutes:3}:{seconds:02} {text}", flush=True)
