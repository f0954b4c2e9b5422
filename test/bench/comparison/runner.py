"""Starts the servers, runs the sections in order, and saves the results.

1. Only one server is measured at a time. If another one uses much CPU time meanwhile, the results get a note.
2. A failure costs as little as possible. If a server fails in a measurement, only its value is missing. If a section
   fails, it keeps the values that it has recorded. Either way the results get a note, and the run continues.
3. The results file is written after each measurement.
4. A peer is removed as soon as no remaining section needs it.
"""
import collections
import dataclasses
import os
import shutil
import statistics
import time
import traceback
from typing import Callable

from .datasets import SHIPMENTS, Loader
from .host import Unavailable, in_parallel
from .peers import MariaDb, MySql, MySqlInstallation, ReplicatedMySql
from .sixfold import Sixfold

PEERS = ("mariadb", "mysql", "mysql_replicated")
INTERFERENCE_CORES = 0.25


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


class Runner:
    """`builds` maps "sixfold", and optionally "before", to directories of programs. `peers` is a subset of PEERS."""

    def __init__(self, settings, sections, builds, peers, directory, results):
        self.settings, self.builds, self.peers, self.directory, self.results = settings, builds, peers, directory, results
        self.data = directory / "data"
        self.loader = Loader(self.data / "rows", settings)
        self.remaining = list(sections)  # The first one is running.
        self.servers = {}
        self.started = time.monotonic()

    def run(self):
        shutil.rmtree(self.data, ignore_errors=True)
        try:
            self.start_servers()
            while self.remaining:
                self.run_section(self.remaining[0])
                self.remaining.pop(0)
                self.remove_servers(keep=self.needed_servers())
        finally:
            self.remove_servers(keep=())
            shutil.rmtree(self.data, ignore_errors=True)

    def run_section(self, section):
        self.log(f"== {section.name}: {section.summary}")
        start = time.monotonic()
        try:
            section.measure(self)
        except Unavailable as reason:
            self.note(f"The section was skipped: {reason}.")
        except Exception as error:
            traceback.print_exc()
            self.note(f"The section failed: {error}")
        self.results.seconds[section.name] = round(time.monotonic() - start, 1)
        self.save()

    # The servers.

    def needed_servers(self):
        return {name for section in self.remaining for name in section.participants(self.settings)}

    def new_cluster(self, name):
        return Sixfold(self.data / name, self.builds[name], readers=2, name=name)

    def start_servers(self):
        installation = MySqlInstallation(self.data / "empty-mysql")
        peers = [MariaDb(self.data / "mariadb"), MySql(self.data / "mysql", installation), ReplicatedMySql(self.data / "replicated", installation)]
        candidates = [*map(self.new_cluster, self.builds), *(peer for peer in peers if peer.name in self.peers)]
        self.servers = {server.name: server for server in candidates if server.name in self.needed_servers()}
        self.log(f"starting {', '.join(self.servers)}")
        steps = [lambda server=server: self.start_server(server) for server in self.servers.values()]
        if any(section.name in ("space", "bulk") for section in self.remaining):
            steps.append(lambda: self.loader.files(SHIPMENTS))
        in_parallel(lambda step: step(), steps)

    def start_server(self, server):
        try:
            server.start()
            self.results.versions[server.name] = server.version()
        except Exception as error:
            if server.name == "sixfold":
                raise
            self.note(f"The server {server.name} is left out: {error}", "servers")
            self.servers.pop(server.name).remove()

    def remove_servers(self, keep):
        for name in [name for name in self.servers if name not in keep]:
            self.servers.pop(name).remove()

    def replace_cluster(self):
        """Replaces Sixfold with an empty cluster."""
        self.sixfold.remove()
        self.servers["sixfold"] = self.new_cluster("sixfold")
        self.sixfold.start()

    @property
    def sixfold(self):
        return self.servers["sixfold"]

    def participants(self, section=None):
        """Returns the running servers that take part in a section, by default in the current one."""
        return [server for name, server in self.servers.items() if name in (section or self.remaining[0]).participants(self.settings)]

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
        def load_server(server):
            try:
                for dataset in datasets[server]:
                    self.loader.load(dataset, server)
                server.finish_load()
                server.settle(self.settings.settle_seconds)
            except Exception as error:
                self.note(f"Loading data into {server.name} failed: {error}")
        pending = [server for server in datasets if not all(self.loader.has_loaded(dataset, server) for dataset in datasets[server])]
        if pending:
            self.log(f"loading data into {', '.join(server.name for server in pending)}")
            in_parallel(load_server, pending)
            os.sync()
            self.log("loaded")

    # Measuring.

    def compare(self, key, measure, servers=None, rounds=1, settle=True):
        """Calls measure(server) for each server in turn and records the median of the rounds.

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
        for (name, server), values in found.items():
            self.record(name, statistics.median(values), server)

    def measure_alone(self, key, measure, server, settle):
        def others_cpu_seconds():
            return sum(other.cpu_seconds() for other in self.servers.values() if other is not server)
        start, cpu_before = time.monotonic(), others_cpu_seconds()
        try:
            value = measure(server)
            cpu, elapsed = others_cpu_seconds() - cpu_before, time.monotonic() - start
            if settle:
                server.settle(self.settings.settle_seconds)
        except Exception as error:
            self.note(f"{key} failed on {server.name}: {error}")
            return {}
        if cpu > INTERFERENCE_CORES * max(elapsed, 1):
            self.note(f"The other servers used {cpu / elapsed:.1f} cores while {key} ran on {server.name}.")
        return value if isinstance(value, dict) else {"": value}

    def record(self, key, value, server="sixfold"):
        self.results.values.setdefault(key, {})[server] = value
        self.log(f"{key:<36}{server:<18}{value:>14,.3f}")
        self.save()

    def note(self, text, section=None):
        text = " ".join(text.replace(str(self.data), "").split())
        self.results.notes.setdefault(section or self.remaining[0].name, []).append(text)
        self.log(f"! {text}")

    def save(self):
        self.results.write(self.directory / "results.json")

    def log(self, text):
        minutes, seconds = divmod(round(time.monotonic() - self.started), 60)
        print(f"{minutes:3}:{seconds:02} {text}", flush=True)
