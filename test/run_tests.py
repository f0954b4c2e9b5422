#!/usr/bin/python3
"""Runs the tests of a build and ends with the line `N passed, N failed, N skipped`.

    run_tests.py --build build/release [--tier TIER] [--only KIND ...]
                 [--part PART] [--filter TEXT] [--jobs 2] [--new-seeds 500]

unit         every bin/*_test (GoogleTest)
sim          bin/sim: one history of the simulated cluster for each seed (docs/internals/testing.md)
sql          test/sql/**/*.test against a cluster started for it
remote       the same files against an instance that uses read servers, with a tiny cache
peer         the same files against a writer of a multi-master cluster that is not the coordinator
mysql        the same files against a real MySQL 8.0 (test/sql/mysql_server.py), which must give the same results
mysql-8.4    the same files against a real MySQL 8.4
sql-8.0      the same files against a cluster of engine version 8.0
integration  every file in test/integration/*/*.py that defines test cases (unittest)
model        the models of the quorum protocol, checked by SPIN (test/model)

A unit test is slow if its name contains "Slow", an integration test if it is marked @slow. The tiers are:

test      everything except slow tests, browser tests, image tests and long simulations (the default; `make test`)
slow      the slow tests, and the SQL tests on a remote instance, a second writer, version 8.0 and MySQL 8.4
browser   the integration tests marked @browser
image     the integration tests marked @image, which need `make image`
long-sim  the remaining fixed seeds, coverage of the rare branches, and seeds that are drawn at random
check     the quick part of `test`: without MySQL and the models, and only the integration tests marked @check
sanitize  like `check`, but with the integration tests marked @sanitize
all       `test`, `slow`, `browser` and `image` together

A part is a share of a tier, by subject. Each part of the slow tier is a stage of `make test-full`.

Long jobs start first, according to test/durations.json. Simulations and models come last, but one at a time also runs in
the background, at the lowest priority, to use the time in which the other tests wait.

Each run writes an updated version of durations.json, and its logs, to <build>/test-logs. Other tiers than `test` use a
directory such as <build>/test-logs-slow-hosts, so that one stage does not delete the logs of another. The exit status is 0
if nothing failed and something passed.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import functools
import json
import os
import pathlib
import re
import secrets
import shutil
import signal
import subprocess
import sys
import threading
import time

from integration.lib.skips import MachineLimit, skip_is_failure

ROOT = pathlib.Path(__file__).resolve().parent.parent
UNIT_TIMEOUT_S = 600
SLOW_UNIT_TIMEOUT_S = 1800
SQL_TIMEOUT_S = 1200
INTEGRATION_TIMEOUT_S = 1800
MODEL_TIMEOUT_S = 1800
CLEANUP_TIMEOUT_S = 60
SIM_TIMEOUT_S = 600
SLOW_SQL_KINDS = ("mysql-8.4", "sql-8.0", "remote", "peer")
KINDS = ("model", "mysql", *SLOW_SQL_KINDS, "sql", "integration", "unit", "sim")  # Jobs of unknown length start in this order.
KINDS_OF_TIER = {"test": tuple(kind for kind in KINDS if kind not in SLOW_SQL_KINDS), "all": KINDS,
                 "slow": (*SLOW_SQL_KINDS, "unit", "integration"), "browser": ("integration",), "image": ("integration",),
                 "long-sim": ("sim",), "check": ("unit", "sim", "sql", "integration"),
                 "sanitize": ("unit", "sim", "sql", "integration")}
# The subjects of each part. A subject is a directory of test/integration, or else a kind. "control" has all the others.
PARTS = {"control": (), "hosts": ("failover", "hosts", "multi_writer", "peer", "remote"), "postgresql": ("postgresql",),
         "replication": ("binlog", "forwarding", "global", "migration", "replica"),
         "storage": ("encryption", "recovery", "storage", "unit")}
# These jobs simulate so many hosts that they need all cores of a small machine.
EXCLUSIVE_JOBS = ("integration nine_hosts",)
# Is set by Ctrl-C. The jobs do not receive that signal from the terminal, because each has its own session.
INTERRUPTED = threading.Event()
# The results of these kinds do not depend on time, so their jobs can run in the background.
BACKGROUND_KINDS = ("model", "sim")
BACKGROUND_NICENESS = 19
DURATIONS = ROOT / "test/durations.json"
SLOWEST_SHOWN = 15
SLOW_TEST_S = 60
SIM_FIRST_DATA_LOSS_SEED = 1_000_001  # From this seed on, disks also lose written data (test/sim/scenario.h).
# These seeds have found bugs.
SIM_REGRESSIONS = [range(seed, seed + 1) for seed in (1_000_147, 1_000_266, 1_000_556, 1_000_979, 21_000_243, 22_000_948,
                                                      33_003_762, 41_730_162, 88_120_102, 734_100_342, 734_100_378,
                                                      734_100_492, 231_619_258_716, 231_619_258_910,
                                                      393_947_115_362, 393_947_115_486, 814_255_043_066)]
SIM_FIRST_BACKUP_SEED = 500_001  # From this seed on, a history has a backup (test/sim/backup/sim_backup.h).
SIM_FIRST_LOG_ONLY_SEED = 5_000_001  # A million seeds from here on have log-only copies (test/sim/scenario.cc).
CONTROL_SIM_LONG_SEEDS = range(101, 1001, 100)  # The first seed of each job. The unit test runs the seeds up to 100.
CONTROL_SIM_SANITIZED_SEEDS = 20
SIM_TEST_SEEDS = [range(1, 101), range(SIM_FIRST_BACKUP_SEED, SIM_FIRST_BACKUP_SEED + 10),
                  range(SIM_FIRST_DATA_LOSS_SEED, SIM_FIRST_DATA_LOSS_SEED + 100),
                  range(SIM_FIRST_LOG_ONLY_SEED, SIM_FIRST_LOG_ONLY_SEED + 10), *SIM_REGRESSIONS]
SIM_SEEDS = {"check": [range(1, 61), *SIM_REGRESSIONS], "sanitize": [range(1, 21), *SIM_REGRESSIONS],
             "test": SIM_TEST_SEEDS, "all": SIM_TEST_SEEDS,
             "long-sim": [range(101, 1001), range(SIM_FIRST_BACKUP_SEED + 10, SIM_FIRST_BACKUP_SEED + 200),
                          range(SIM_FIRST_LOG_ONLY_SEED + 10, SIM_FIRST_LOG_ONLY_SEED + 200)]}
SIM_SEEDS_PER_JOB = 50
SIM_SEEDS_FOR_MARKS = 150  # They must fit into SIM_TIMEOUT_S, or the missing marks are never listed.
FAILURE = re.compile(r": Failure|ThreadSanitizer:|AddressSanitizer:|LeakSanitizer:|runtime error:|^(FAIL|ERROR|FAILED|Traceback)\b")
TOTALS = re.compile(r"(\d+) passed, (\d+) failed, (\d+) skipped")


class Outcome:
    """The test counts of one job, and the lines to print under its summary."""

    def __init__(self):
        self.passed, self.failed, self.skipped, self.notes, self.seconds = 0, 0, 0, [], 0.0
        self.test_seconds = []  # (seconds, name) for each unit or integration test

    def fail(self, text, log):
        if self.failed == 0:
            self.notes += excerpt(log)
        self.failed += 1
        self.notes.append(f"FAILED  {text} ({log})")

    def skip(self, name, reason, count=1):
        """Counts tests that did not run. Every skip passes through this method."""
        if skip_is_failure(reason):
            self.failed += count
            self.notes.append(f"FAILED  {name} may not be skipped with CI=true: {reason}")
        else:
            self.skipped += count
            self.notes.append(f"skipped {name}: {reason}")


def lower_priority(pid):
    """Lowers the priority of a process that leads its session. Linux may share the CPUs among sessions first; see sched(7)."""
    with contextlib.suppress(OSError):  # The process may have exited, and not every kernel has autogroups.
        os.setpriority(os.PRIO_PGRP, pid, BACKGROUND_NICENESS)
        pathlib.Path(f"/proc/{pid}/autogroup").write_text(str(BACKGROUND_NICENESS))


def stop(process, number, grace_s):
    """Sends a signal to the session of a process, and kills the session if the process has not ended after `grace_s` seconds."""
    os.killpg(process.pid, number)
    try:
        process.wait(grace_s)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def run(command, log, timeout, environment=None, background_until=None):
    """Runs a command with its output in `log`. Returns the exit status, or None if it was killed after the timeout.

    If `background_until` is an event, the command runs at the lowest priority, and its timeout starts when the event is set.
    After Ctrl-C, the command is interrupted, and KeyboardInterrupt is raised.
    """
    if INTERRUPTED.is_set():
        raise KeyboardInterrupt
    with open(log, "wb") as output:
        process = subprocess.Popen(command, cwd=ROOT, stdout=output, stderr=subprocess.STDOUT, start_new_session=True,
                                   env={**os.environ, **(environment or {})})
    if background_until:
        lower_priority(process.pid)
    deadline = time.monotonic() + timeout
    while not INTERRUPTED.is_set():
        with contextlib.suppress(subprocess.TimeoutExpired):
            return process.wait(0.2)
        if background_until and not background_until.is_set():
            deadline = time.monotonic() + timeout
        elif time.monotonic() > deadline:
            stop(process, signal.SIGABRT, 5)
            return None
    stop(process, signal.SIGINT, CLEANUP_TIMEOUT_S)
    raise KeyboardInterrupt


def excerpt(log):
    """Returns up to 60 lines of a log, around its first failure or else from its end.

    The lines are printed because the log file may not outlive the machine that ran the tests.
    """
    lines = log.read_text(errors="replace").splitlines() if log.exists() else []
    first = next((number for number, line in enumerate(lines) if FAILURE.search(line)), None)
    chosen = lines[-40:] if first is None else lines[max(0, first - 2):first + 58]
    return ["    | " + line[:240] for line in chosen]


def describe_exit(status, timeout):
    if status is None:
        return f"timed out after {timeout} s"
    return f"exit status {status}" if status >= 0 else f"killed by {signal.Signals(-status).name}"


def sanitizer_environment():
    """Returns the options that make the sanitizers report errors, including leaks, through the exit status."""
    return {"ASAN_OPTIONS": "detect_leaks=1:abort_on_error=0:strict_string_checks=1",
            "UBSAN_OPTIONS": "print_stacktrace=1:halt_on_error=1",
            "TSAN_OPTIONS": "halt_on_error=0:second_deadlock_stack=1"}


def run_computation(command, log, timeout, options):
    """Runs a simulation or a model. Returns the reason why it failed, or None."""
    status = run(command, log, timeout, sanitizer_environment(), options.background_until)
    return None if status == 0 else describe_exit(status, timeout)


def run_unit(binary, options):
    outcome = Outcome()
    log, report = options.logs / f"{binary.name}.log", options.logs / f"{binary.name}.json"
    command = [str(binary), f"--gtest_output=json:{report}", "--gtest_brief=0"]
    filters = f"*{options.filter}*" if options.filter else "*"
    if options.tier == "slow":
        filters = f"*Slow{filters}:{filters}Slow*"
    elif options.tier != "all":
        filters += "-*Slow*"
    command.append(f"--gtest_filter={filters}")
    seeds = {"SEEDS": str(CONTROL_SIM_SANITIZED_SEEDS)} if options.tier == "sanitize" else {}
    timeout_s = SLOW_UNIT_TIMEOUT_S if options.tier in ("slow", "all") else UNIT_TIMEOUT_S
    status = run(command, log, timeout_s, sanitizer_environment() | seeds)
    if not report.exists():
        outcome.fail(f"{binary.name}: {describe_exit(status, timeout_s)}", log)
        return outcome
    for suite in json.loads(report.read_text())["testsuites"]:
        for case in suite["testsuite"]:
            name = f"{suite['name']}.{case['name']}"
            outcome.test_seconds.append((float(case["time"].rstrip("s")), f"{binary.name} {name}"))
            if case.get("failures"):
                outcome.fail(f"{binary.name} {name}", log)
            elif case.get("result") == "SKIPPED":
                outcome.skip(f"{binary.name} {name}", str(MachineLimit(f"see {log}")))  # Unit tests need no other programs.
            elif case.get("status") == "RUN":
                outcome.passed += 1
    if status != 0 and outcome.failed == 0:
        outcome.fail(f"{binary.name}: {describe_exit(status, timeout_s)}", log)
    return outcome


def run_sim(first, count, options):
    """Runs `count` seeds from `first`. A failing seed ends the job and leaves its replay command in the log."""
    outcome = Outcome()
    log = options.logs / f"sim-{first}.log"
    command = [str(options.build / "bin" / "sim"), "--seed", str(first), "--seeds", str(count),
               "--reached", str(options.logs / f"sim-{first}.reached")]
    if failure := run_computation(command, log, SIM_TIMEOUT_S, options):
        outcome.fail(f"sim from {first}: {failure}", log)
    else:
        outcome.passed = count
    return outcome


def run_control_sim(first, count, options):
    outcome = Outcome()
    log = options.logs / f"sim-control-{first}.log"
    tests = ":".join(f"Simulated{name}.Keeps*" for name in ("Failover", "Lifecycle", "Pause", "BlueGreen"))
    command = [options.build / "bin/control_sim_test", f"--gtest_filter={tests}"]
    status = run(command, log, UNIT_TIMEOUT_S, {"SEED": str(first), "SEEDS": str(count)}, options.background_until)
    if status == 0:
        outcome.passed += count
    else:
        outcome.fail(f"the control plane's seeds from {first}: {describe_exit(status, UNIT_TIMEOUT_S)}", log)
    return outcome


def run_sim_cases(options):
    """Runs the scripted cases of the simulator (test/sim/cases)."""
    outcome = Outcome()
    log = options.logs / "sim-cases.log"
    if failure := run_computation([str(options.build / "bin" / "sim"), "--case", "all"], log, SIM_TIMEOUT_S, options):
        outcome.fail(f"sim cases: {failure}", log)
    else:
        outcome.passed = int(re.search(r"^(\d+) histories", log.read_text(errors="replace"), re.M).group(1))
    return outcome


def run_marks(options):
    """Checks that every rare branch is reached by the earlier jobs, the scripted cases or some additional seeds."""
    outcome = Outcome()
    log, reached = options.logs / "sim-marks.log", options.logs / "sim.reached"
    reached.write_text("".join(part.read_text() for part in sorted(options.logs.glob("sim-*.reached"))))
    status = run([str(options.build / "bin" / "sim"), "--case", "all", "--seed", str(SIM_FIRST_DATA_LOSS_SEED),
                  "--seeds", str(SIM_SEEDS_FOR_MARKS), "--reached", str(reached), "--until-reached"],
                 log, SIM_TIMEOUT_S, sanitizer_environment())
    if status == 0:
        outcome.passed = 1
        outcome.notes.append(f"        {len(set(reached.read_text().splitlines()))} rare branches were reached")
    else:
        outcome.fail(f"sim marks: {describe_exit(status, SIM_TIMEOUT_S)}", log)
    return outcome


def run_sql(options, server="sql"):
    """Runs all SQL tests against one Sixfold cluster, or against MySQL if `server` is "mysql". With "remote", it uses read servers."""
    outcome = Outcome()
    log = options.logs / f"{server}.log"
    command = [sys.executable]
    if server.startswith("mysql"):
        command += [str(ROOT / "test/sql/run_on_mysql.py"), "--version", "8.4" if server == "mysql-8.4" else "8.0"]
    else:
        command += [str(ROOT / "test/integration/run_sql_on_cluster.py"), "--build", str(options.build)]
    if server == "sql-8.0":
        command += ["--engine-version", "8.0"]
    if server in ("remote", "peer"):
        command.append(f"--{server}")
    if options.filter:
        command += ["--filter", options.filter]
    status = run(command, log, SQL_TIMEOUT_S, sanitizer_environment())
    totals = TOTALS.findall(log.read_text(errors="replace"))
    if totals:
        outcome.passed, outcome.failed, skipped = (int(number) for number in totals[-1])
        if outcome.failed:
            outcome.notes += excerpt(log) + [f"FAILED  {outcome.failed} SQL tests ({log})"]
            outcome.notes += [f"        {line.strip()}" for line in log.read_text(errors="replace").split("\n")
                              if line.startswith("FAILED")][:50]
        if skipped:  # The line before the totals gives the reason.
            outcome.skip(f"{skipped} SQL tests", log.read_text(errors="replace").splitlines()[-2], skipped)
    if status != 0 and outcome.failed == 0:
        outcome.fail(f"{server}: {describe_exit(status, SQL_TIMEOUT_S)}", log)
    return outcome


def run_integration(test_file, options):
    outcome = Outcome()
    log, report = options.logs / f"integration-{test_file.stem}.log", options.logs / f"integration-{test_file.stem}.json"
    command = [sys.executable, str(ROOT / "test/integration/run_file.py"), str(test_file), "--build", str(options.build),
               "--tier", options.tier, "--report", str(report)]
    if options.filter:
        command += ["--filter", options.filter]
    status = run(command, log, INTEGRATION_TIMEOUT_S, sanitizer_environment())
    if not report.exists():
        outcome.fail(f"{test_file.name}: {describe_exit(status, INTEGRATION_TIMEOUT_S)}", log)
        return outcome
    for case in json.loads(report.read_text()):
        outcome.test_seconds.append((case["seconds"], case["name"]))
        if case["result"] == "passed":
            outcome.passed += 1
            outcome.notes += [f"        {case['name']}: {line}" for line in case.get("measurements", [])]
        elif case["result"] == "skipped":
            outcome.skip(case["name"], case["reason"])
        else:
            outcome.fail(f"{case['name']}: {case['reason'][:400]}", log)
    if status != 0 and outcome.failed == 0:
        outcome.fail(f"{test_file.name}: {describe_exit(status, INTEGRATION_TIMEOUT_S)}", log)
    return outcome


def run_models(options):
    outcome = Outcome()
    log = options.logs / "model.log"
    failure = run_computation([sys.executable, str(ROOT / "test/model/run_models.py"), "--jobs", "1"], log, MODEL_TIMEOUT_S, options)
    text = log.read_text(errors="replace")
    totals = TOTALS.findall(text)
    if totals:
        outcome.passed = int(totals[-1][0])
        outcome.notes += [f"        {line}" for line in text.split("\n") if " states, " in line and "    |" not in line]
    if failure:
        outcome.fail(f"model: {failure}", log)
    return outcome


def has_cases(test_file):
    return re.search(r"^    def test_", test_file.read_text(), re.M) is not None


def sim_jobs(options):
    jobs = {}
    ranges = list(SIM_SEEDS[options.tier])
    if options.tier == "long-sim":
        first = SIM_FIRST_DATA_LOSS_SEED + secrets.randbelow(1 << 40)
        ranges.append(range(first, first + options.new_seeds))
        for seed in CONTROL_SIM_LONG_SEEDS:
            jobs[f"sim control {seed}"] = functools.partial(run_control_sim, seed, CONTROL_SIM_LONG_SEEDS.step)
    elif options.tier in ("test", "all"):
        jobs["sim cases"] = run_sim_cases
    for seeds in ranges:
        for first in seeds[::SIM_SEEDS_PER_JOB]:
            count = min(SIM_SEEDS_PER_JOB, seeds.stop - first)
            jobs[f"sim {first}-{first + count - 1}"] = functools.partial(run_sim, first, count)
    return jobs


def is_in_part(subject, options):
    return options.part in (None, next((part for part, subjects in PARTS.items() if subject in subjects), "control"))


def jobs_of_kind(kind, options):
    """Returns the jobs by name. A job is a function that takes the options and returns an Outcome."""
    if kind != "integration" and not is_in_part(kind, options):
        return {}
    binaries = options.build / "bin"
    if kind == "model":
        return {kind: run_models}
    if kind in ("mysql", "mysql-8.4"):
        return {kind: functools.partial(run_sql, server=kind)}
    if kind == "unit":
        return {f"unit {binary.name}": functools.partial(run_unit, binary) for binary in sorted(binaries.glob("*_test"))}
    if kind == "sim":
        return sim_jobs(options) if (binaries / "sim").exists() and not options.filter else {}
    if not all((binaries / name).exists() for name in ("sixfoldd", "sixfold-storage", "sixfold-compute", "sixfold-proxy", "sixfoldctl")):
        return {kind: lambda _: missing_programs(kind)}
    if kind in ("sql", "sql-8.0", "remote", "peer"):
        return {kind: functools.partial(run_sql, server=kind)}
    return {f"integration {test_file.stem}": functools.partial(run_integration, test_file)
            for test_file in sorted((ROOT / "test/integration").glob("*/*.py"))
            if has_cases(test_file) and is_in_part(test_file.parent.name, options)}


def missing_programs(kind):
    outcome = Outcome()
    outcome.skip(kind, "this build lacks one of the five programs")
    return outcome


def timed(job, options):
    start = time.monotonic()
    outcome = job(options)
    outcome.seconds = time.monotonic() - start
    return outcome


def report(name, outcome, totals):
    totals.passed += outcome.passed
    totals.failed += outcome.failed
    totals.skipped += outcome.skipped
    totals.test_seconds += outcome.test_seconds
    if outcome.passed + outcome.failed + outcome.skipped == 0:
        return  # The job has no test in this tier.
    print(f"{name}: {outcome.passed} passed, {outcome.failed} failed, {outcome.skipped} skipped "
          f"({outcome.seconds:.1f} s)", flush=True)
    for note in outcome.notes:
        print("    " + note, flush=True)


def report_slowest(totals, tier):
    if totals.test_seconds:
        print("slowest tests:")
    for seconds, name in sorted(totals.test_seconds, reverse=True)[:SLOWEST_SHOWN]:
        advice = " (over a minute: mark it as slow)" if tier == "test" and seconds > SLOW_TEST_S else ""
        print(f"    {seconds:6.1f} s  {name}{advice}")


class JobQueue:
    """Hands out the names of jobs to several threads, in the given order. The jobs that can run in the background come last."""

    def __init__(self, names):
        self._lock = threading.Lock()
        self._computations = collections.deque(name for name in names if name.split()[0] in BACKGROUND_KINDS)
        self._others = collections.deque(name for name in names if name not in self._computations)
        self.drained = threading.Event()  # Is set when a foreground thread finds no job, which frees a core.

    def take(self, background):
        """Returns the next job, or None. The background stops when only computations are left, which the other threads then run."""
        with self._lock:
            if background:
                return self._computations.popleft() if self._others and self._computations else None
            if waiting := self._others or self._computations:
                return waiting.popleft()
            self.drained.set()
            return None


def run_jobs(jobs, options, totals):
    """Prefers the longest jobs, so that no long one runs alone at the end. Jobs of unknown length count as long."""
    durations = json.loads(DURATIONS.read_text())
    order = sorted(jobs, key=lambda name: -durations.get(name, float("inf")))
    reporting = threading.Lock()

    def work(queue, background):
        while name := queue.take(background):
            outcome = timed(jobs[name], argparse.Namespace(**vars(options), background_until=queue.drained if background else None))
            with reporting:
                report(name, outcome, totals)
                if not background:
                    durations[name] = round(outcome.seconds)

    for exclusive, threads in ((False, [False] * options.jobs + [True]), (True, [False])):
        queue = JobQueue([name for name in order if (name in EXCLUSIVE_JOBS) == exclusive])
        with concurrent.futures.ThreadPoolExecutor(len(threads)) as pool:
            list(pool.map(functools.partial(work, queue), threads))
    (options.logs / DURATIONS.name).write_text(json.dumps(durations, indent=2, sort_keys=True) + "\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, required=True, help="the build directory")
    parser.add_argument("--tier", choices=KINDS_OF_TIER, default="test", help="the tier to run (default: test)")
    parser.add_argument("--only", choices=KINDS, nargs="+", default=[], help="run only these kinds of tests")
    parser.add_argument("--part", choices=PARTS, help="run only the tests of these subjects")
    parser.add_argument("--filter", help="run only the unit, SQL and integration tests whose names contain this text")
    parser.add_argument("--jobs", type=int, default=2, help="the number of concurrent jobs (default: 2)")
    parser.add_argument("--new-seeds", type=int, default=500, help="the number of random seeds in the tier long-sim")
    options = parser.parse_args()
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    for kind in options.only:
        if kind not in KINDS_OF_TIER[options.tier]:
            parser.error(f"the tier {options.tier} has no {kind} tests")
    options.build = options.build.resolve()
    selection = [options.tier, options.part, *options.only] if options.tier != "test" else []
    options.logs = options.build / "-".join(filter(None, ["test-logs", *selection]))
    shutil.rmtree(options.logs, ignore_errors=True)
    options.logs.mkdir(parents=True)

    jobs = {}
    for kind in options.only or KINDS_OF_TIER[options.tier]:
        jobs.update(jobs_of_kind(kind, options))
    totals = Outcome()
    signal.signal(signal.SIGINT, lambda *_: INTERRUPTED.set())
    run_jobs(jobs, options, totals)
    if options.tier == "long-sim" and jobs:
        report("sim marks", timed(run_marks, options), totals)
    report_slowest(totals, options.tier)
    print(f"{totals.passed} passed, {totals.failed} failed, {totals.skipped} skipped")
    return 1 if totals.failed or totals.passed == 0 else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit("Interrupted. The remaining tests have not run.")
