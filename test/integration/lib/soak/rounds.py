"""Runs the rounds of the soak test. Each round has an operation, a fault or both, and ends with a check of all data."""
import collections
import contextlib
import itertools
import random
import re
import time

from lib.cluster import Failure, eventually
from lib.replication.binlog import run
from lib.soak import resources
from lib.soak.comparison import assert_equal, digests_of
from lib.soak.deployment import CLUSTER_ID, WAIT_S

FAULT_S = (5, 30)  # The range of the shortest time for which a fault lasts.
CRASH = re.compile(r"CHECK failed|killed by signal (?!9\b|15\b)")

Point = collections.namedtuple("Point", "time digests")  # The contents of the cluster at a time, for a later restore.
Round = collections.namedtuple("Round", "minute operation fault was_repeated outage_s")


def name_of(function):
    return function.__name__.replace("_", " ") if function else ""


class Soak:
    def __init__(self, deployment, workloads, monitor, packages):
        self.deployment, self.workloads, self.monitor, self.packages = deployment, workloads, monitor, packages
        self.points, self.rounds, self.history = [], [], resources.ResourceHistory()
        self.paused_s, self._started_s, self._names = 0, time.monotonic(), itertools.count(1)

    def minute(self):
        return (time.monotonic() - self._started_s) / 60

    def new_snapshot_name(self):
        return f"snapshot-{next(self._names)}"

    def log(self, text):
        print(f"{time.strftime('%T')} minute {self.minute():5.1f}: {text}", flush=True)

    def run_round(self, operation, fault=None):
        minute, started_s = self.minute(), time.time()
        cluster = self.deployment.cluster
        victim = random.choice((self._writers_host(), random.choice(cluster.others())))
        host = random.choice(cluster.others(victim))
        self.log(f"{name_of(operation)} through {host.name}" + (f", with the fault \"{name_of(fault)}\" on {victim.name}" if fault else ""))
        check, was_repeated = self._run_during_fault(operation, host, fault, victim) if fault else (operation(self, host), False)
        self.deployment.wait_until_healthy()
        if check:
            check()
        self._delete_derived_clusters(host)
        self.check_everything()
        self.rounds.append(Round(minute, name_of(operation), name_of(fault), was_repeated, self.monitor.longest_outage_s(started_s)))

    def _writers_host(self):
        status = self.deployment.ctl_json(self.deployment.hosts[0], "status")
        return self.deployment.cluster.hosts[next(instance["host"] for instance in status["instances"] if instance["role"] == "writer")]

    def _run_during_fault(self, operation, host, fault, victim):
        """Returns the check of the operation, and whether the operation had to be repeated after the repair."""
        with fault(self.deployment, victim):
            end_s = time.monotonic() + random.uniform(*FAULT_S)
            try:
                return operation(self, host), False
            except Failure as failure:
                self.log(f"the operation has failed, and will be repeated: {str(failure).strip()[-300:]}")
            finally:
                time.sleep(max(0, end_s - time.monotonic()))
        self.deployment.wait_until_healthy()
        self._delete_derived_clusters(host)
        return operation(self, host), True

    def _delete_derived_clusters(self, host):
        def all_deleted():
            names = [entry["id"] for entry in self.deployment.ctl_json(host, "cluster", "list")["clusters"] if entry["id"] != CLUSTER_ID]
            for name in names:
                self.deployment.ctl(host, "cluster", "delete", name, "--skip-final-snapshot")
            return not names
        eventually(all_deleted, WAIT_S, "the deletion of the clones and the restored clusters", interval_s=1)
        eventually(lambda: self._has_scaled_in(host), WAIT_S, "the removal of the added reader", interval_s=1)

    def _has_scaled_in(self, host):
        """A fault may have made the added reader the writer, which auto scaling does not remove."""
        instances = self.deployment.ctl_json(host, "status")["instances"]
        if any(instance["role"] == "writer" and instance["id"].startswith("scaled-") for instance in instances):
            self.deployment.ctl(host, "failover")
        return len(instances) == 3

    def check_everything(self):
        self.workloads.bank.wait_for_progress(50)
        self.deployment.replica.catch_up(self.deployment.cluster, WAIT_S)
        with self._paused(), self.deployment.cluster.connect(timeout_s=120) as connection:
            # This waits for a change of the schema whose client has given up.
            if run(connection, "SELECT GET_LOCK('schema', 100)") != ((1,),):
                raise Failure("a change of the schema has not ended within 100 s")
            point = Point(run(connection, "SELECT UTC_TIMESTAMP(6)")[0][0].isoformat() + "Z", digests_of(connection))
            self._compare_followers(point)
            self.workloads.bank.settle(connection)
        self.points.append(point)
        self.workloads.check_clients()
        self.monitor.check()
        if crashes := [line for line in self.log_lines() if CRASH.search(line)]:
            raise Failure(f"a process has crashed: {crashes[:5]}")
        self.history.add(self.minute(), resources.measure(self.deployment))

    @contextlib.contextmanager
    def _paused(self):
        started_s = time.monotonic()
        with self.workloads.gate.closed():
            yield
        self.paused_s += time.monotonic() - started_s

    def _compare_followers(self, point):
        def secondary_is_equal():
            with self.deployment.connect_to_secondary() as connection:
                assert_equal(digests_of(connection), point.digests, "the secondary")
            return True

        self.deployment.replica.catch_up(self.deployment.cluster, WAIT_S)
        with self.deployment.replica.connect() as connection:
            assert_equal(digests_of(connection), point.digests, "the MySQL replica")
        eventually(secondary_is_equal, 60, "the secondary", interval_s=0.5)

    def log_lines(self):
        return (line for log in self.deployment.logs() for line in log.read_text(errors="replace").splitlines())
