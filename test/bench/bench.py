#!/usr/bin/python3
"""Compares Sixfold with MariaDB, MySQL 8.0, and MySQL 8.0 with two semisynchronous replicas.

    bench.py run [--profile short] [--sections oltp,bulk] [--oltp-seconds 10] ...
    bench.py plan [--profile short] ...
    bench.py report

`run` measures. It keeps results.json, report.md and chart.svg in the directory --out up to date, and leaves the logs of
the servers there. `plan` only prints the sections and their estimated durations. `report` copies the results into
docs/benchmarks.md and docs/benchmarks.svg. That page describes the method, and the package `comparison` implements it.
"""
import argparse
import dataclasses
import datetime
import pathlib
import resource
import shutil
import signal
import sys

from comparison import chart, report, targets, timeline
from comparison.host import describe_machine
from comparison.results import Results
from comparison.runner import Runner
from comparison.sections import SECTIONS
from comparison.server_pool import PEERS, ServerPool
from comparison.settings import PROFILES, Settings
from comparison.sixfold import build_digest

DOCS = pathlib.Path(__file__).resolve().parents[2] / "docs"
START_S = 25
DISK_BYTES_PER_LARGE_ROW = 5000  # Six base stores with their free pages, the logs, the backup, and MySQL's copy.


def subset_of(choices):
    def parse(text):
        names = [name for name in text.split(",") if name]
        if unknown := set(names) - set(choices):
            raise argparse.ArgumentTypeError(f"unknown name {unknown.pop()}; choose from {', '.join(choices)}")
        return names
    return parse


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=("run", "plan", "report"))
    parser.add_argument("--profile", choices=PROFILES, default="full", help="the sizes and durations (default: full)")
    parser.add_argument("--sections", type=subset_of(SECTIONS), default=list(SECTIONS), help=f"a subset of {','.join(SECTIONS)}")
    parser.add_argument("--peers", type=subset_of(PEERS), default=PEERS, help=f"a subset of {','.join(PEERS)}")
    parser.add_argument("--append", action="store_true", help="keep the earlier results of the sections that do not run")
    parser.add_argument("--strict", action="store_true", help="shut the servers down instead of killing them, and fail if a measurement of Sixfold fails")
    parser.add_argument("--bin", type=pathlib.Path, default=pathlib.Path("build/release/bin"), help="the directory of Sixfold's programs")
    parser.add_argument("--before", type=pathlib.Path, help="also measure the programs of another build, in this directory")
    parser.add_argument("--out", type=pathlib.Path, default=pathlib.Path("build/comparison"), help="the directory of the data and the results")
    group = parser.add_argument_group("settings", "These override the profile. The defaults shown are those of `full`.")
    for field in dataclasses.fields(Settings):
        group.add_argument("--" + field.name.replace("_", "-"), type=field.type, metavar=field.type.__name__.upper(),
                           help=field.metadata["description"] + (f" (default: {field.default})" if field.default else ""))
    return parser.parse_args()


def settings_of(options):
    given = {field.name: getattr(options, field.name) for field in dataclasses.fields(Settings)}
    return dataclasses.replace(PROFILES[options.profile], **{name: value for name, value in given.items() if value is not None})


def print_plan(sections, settings, servers):
    total = START_S
    print(f"{'section':<13}{'minutes':>7}{'ends at':>9}  (estimates for two slow cores)")
    for section in sections:
        seconds = section.seconds(settings, servers)
        total += seconds
        print(f"{section.name:<13}{seconds / 60:>7.1f}{total / 60:>9.1f}  {section.summary}", flush=True)


def warn_about_disk(options, settings):
    needed, free = DISK_BYTES_PER_LARGE_ROW * settings.large_tables * settings.large_rows, shutil.disk_usage(options.out).free
    if "steady" in options.sections and free < needed:
        print(f"Warning: the section steady may need {needed >> 30} GiB, but only {free >> 30} GiB are free. It fails if the disk fills up.")


def open_results(options, settings):
    """Returns the results to which this run adds. The earlier file is kept as results-previous.json."""
    path = options.out / "results.json"
    if path.exists():
        shutil.copyfile(path, options.out / "results-previous.json")
    results = Results.read(path) if path.exists() and options.append else Results()
    results.add_run({"date": f"{datetime.datetime.now(datetime.timezone.utc):%Y-%m-%d %H:%M} UTC", "machine": describe_machine(),
                     "build": build_digest(options.bin), "profile": options.profile, "sections": options.sections,
                     "settings": dataclasses.asdict(settings)})
    return results


def run(options, sections, settings, builds):
    options.out.mkdir(parents=True, exist_ok=True)
    warn_about_disk(options, settings)
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))  # Unwind, so that the servers are stopped.
    results = open_results(options, settings)
    directory = options.out.resolve()
    runner = Runner(settings, sections, ServerPool(builds, options.peers, directory / "data", directory, options.strict), directory, results)
    runner.run()
    print("\n" + report.render(results))
    if options.strict and (runner.sixfold_has_failed or runner.replaced_clusters):
        sys.exit("A measurement of Sixfold has failed. See the notes in the report.")


def publish(results):
    if any(run["profile"] in ("smoke", "training") for run in results.runs):
        sys.exit("The results include a run with the profile `smoke` or `training`, whose numbers mean nothing. Run `make bench` with another profile.")
    if unlisted := targets.unlisted_keys(results):
        sys.exit(f"The report would omit {', '.join(unlisted)}. Add a row for each to test/bench/comparison/targets.py.")
    page = DOCS / "benchmarks.md"
    page.write_text(report.replace_region(page.read_text(), report.render(results)))
    (DOCS / "benchmarks.svg").write_text(chart.render(results))
    if plot := timeline.render(results):
        (DOCS / "throughput.svg").write_text(plot)


def main():
    options = parse_options()
    if options.command == "report":
        publish(Results.read(options.out / "results.json"))
        return
    settings, sections = settings_of(options), [section for name, section in SECTIONS.items() if name in options.sections]
    builds = {name: path.resolve() for name, path in (("sixfold", options.bin), ("before", options.before)) if path}
    print_plan(sections, settings, [*builds, *options.peers])
    if options.command == "run":
        run(options, sections, settings, builds)


if __name__ == "__main__":
    main()
