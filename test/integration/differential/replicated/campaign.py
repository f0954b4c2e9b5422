"""Runs scripts on a source. After each DDL statement and at the end, the replica must be equal or have stopped with an error."""
import collections
import concurrent.futures
import contextlib
import dataclasses
import math
import re

import pymysql
from pymysql.constants import CR

from differential.stateful.comparison import send
from differential.stateful.schema import Choices
from differential.stateful.script_generator import ScriptGenerator
from differential.stateful.steps import Step, render
from lib.replication.replicas import run
from lib.replication.source_servers import MariaDb
from .hazards import Hazards
from .topology import SilentDifference, Stopped, start_topology

DATABASE, OTHER = "fuzz", "other"
SCRIPT_LENGTH, HAZARDS_IN_A_SCRIPT = 250, 6


@dataclasses.dataclass
class Report:
    counts: collections.Counter = dataclasses.field(default_factory=collections.Counter)
    stops: dict = dataclasses.field(default_factory=dict)  # Maps a reason to the full messages.
    differences: list = dataclasses.field(default_factory=list)

    def add_stop(self, seed, message):
        reason = re.sub(r"\d+", "N", re.sub("' on query.*|; failed executing.*|; only the.*", "", message, flags=re.S))
        self.stops.setdefault(reason[:200], []).append(f"seed {seed}: {message}")

    def summary(self):
        lines = ["{statements} statements were replicated and compared, in {scripts} scripts with {migrations} migrations; "
                 "{peer_crashes} scripts were abandoned because the other server crashed".format_map(self.counts)]
        lines += [f"stopped {len(stops)} times, first in {stops[0][:600]}" for stops in sorted(self.stops.values(), key=len, reverse=True)]
        return "\n".join([*lines, *self.differences, f"{sum(map(len, self.stops.values()))} stops and {len(self.differences)} silent differences"])


class Script:
    """The seed chooses the statements, the filter, the row image, and the point at which a migration starts, if there is one."""

    def __init__(self, topology, client, seed, report):
        self.topology, self.client, self.seed, self.report, self.form = topology, client, seed, report, Choices(f"replication {seed}")
        self.only_database = self.form.one_of(DATABASE, None) if topology.from_peer else None
        self.hazards = Hazards(seed, DATABASE, OTHER, replica_is_mysql=not topology.from_peer)
        self.history, self.compared, self.is_following = [], 0, False

    def execute(self, step):
        send(self.client, step)
        result = self.client.receive()[0]
        if result.error == CR.CR_SERVER_LOST:
            raise ConnectionError(result.message)
        self.history.append(render(step.sql) + (f" -- error {result.error}" if result.error else ""))
        return result

    def compare(self, tables="%"):
        if not self.is_following:
            return
        if difference := self.topology.difference(DATABASE, tables):
            raise SilentDifference("\n  ".join([difference, *self.history[-7:]]))
        self.report.counts["statements"] += len(self.history) - self.compared
        self.compared = len(self.history)

    def start_session(self):
        run(self.topology.source, f"CREATE DATABASE {DATABASE}", f"CREATE DATABASE {OTHER}")
        self.execute(Step("USE", f"USE {DATABASE}"))
        if self.topology.from_peer:
            run(self.topology.source, f"SET GLOBAL binlog_row_metadata = {self.form.one_of('MINIMAL', 'FULL')}")
            self.execute(Step("SET", f"SET binlog_row_image = {self.form.one_of('FULL', 'FULL', 'FULL', 'FULL', 'MINIMAL', 'NOBLOB')}"))
            self.execute(Step("SET", f"SET gtid_next = '{self.form.one_of('AUTOMATIC', 'AUTOMATIC:fuzz')}'"))

    def run_hazards(self):
        for _ in range(HAZARDS_IN_A_SCRIPT):
            statements = self.hazards.statements()
            for sql in statements:
                self.execute(Step("hazard", sql))
            self.compare(re.search(r"\bh\d+", statements[1])[0] + "%")

    def run_workload(self, before_step=lambda step: None):
        generator = ScriptGenerator(self.seed)
        for step in generator.steps(SCRIPT_LENGTH):
            if step.sql.startswith("SELECT"):
                continue
            if isinstance(self.topology.peer, MariaDb) and step.sql.startswith("CREATE TABLE"):
                # When MariaDB 10.11 ignores a duplicate here, it loses the preceding row, which it has already logged.
                step = dataclasses.replace(step, sql=step.sql.replace(" IGNORE SELECT ", " SELECT "))
            before_step(step)
            result, contents = self.execute(step), []
            if step.checks:
                self.client.send_query(render(";".join(query for _, query in step.checks)))
                contents = self.client.receive()
            generator.observe(step, result, contents)
            if step.sql.startswith("ALTER") and step.checks and not result.error:
                self.compare()
        self.compare()

    def replicate(self):
        self.topology.follow(self.only_database)
        self.is_following = True
        self.start_session()
        self.run_workload()
        self.run_hazards()

    def migrate(self):
        """Starts a migration while rows are being changed. DDL would only make it start again, and therefore waits for it."""
        self.report.counts["migrations"] += 1
        self.start_session()
        self.run_hazards()
        start, copies = len(self.history) + self.form.randrange(20, SCRIPT_LENGTH // 2), []
        with concurrent.futures.ThreadPoolExecutor() as pool:
            def before_step(step):
                if len(self.history) == start:
                    copies.append(pool.submit(self.topology.migrate, "start", *(("--database", DATABASE) if self.only_database else ())))
                if copies and step.sql.startswith(("ALTER", "CREATE", "OPTIMIZE", "TRUNCATE")):
                    copies[0].result()
                    self.is_following = True
            self.run_workload(before_step)
        copies[0].result()
        self.is_following = True
        self.compare()
        self.topology.migrate("verify")


def run_script(topology, seed, report):
    report.counts["scripts"] += 1
    topology.reset((DATABASE, OTHER))
    with contextlib.closing(topology.client()) as client:
        script = Script(topology, client, seed, report)
        try:
            script.migrate() if topology.from_peer and seed % 4 == 0 else script.replicate()
        except Stopped as stop:
            report.add_stop(seed, str(stop))
        except SilentDifference as difference:
            report.differences.append(f"seed {seed} differs: {difference}")


def run_scripts(build, topology_name, seeds, statements=math.inf):
    """Runs the scripts of `seeds`, until at least `statements` have been compared. Random statements occasionally crash MySQL."""
    report, remaining = Report(), collections.deque(seeds)
    while remaining and report.counts["statements"] < statements:
        with start_topology(build, topology_name) as topology:
            try:
                while remaining and report.counts["statements"] < statements:
                    run_script(topology, remaining.popleft(), report)
            except (pymysql.OperationalError, ConnectionError):
                topology.peer.process.wait(timeout=30)  # This fails the run if it was the cluster that closed the connection.
                report.counts["peer_crashes"] += 1
    return report
