"""Renders results as Markdown, and places them in the marked region of a page."""
import dataclasses
import math

from . import targets
from .settings import PROFILES, Settings
from .targets import SERVER_NAMES

BEGIN = "<!-- Begin of the results. `make bench-report` replaces this region. -->"
END = "<!-- End of the results. -->"
MISSING = "–"


def number(value):
    """Formats a value with three significant digits, but does not round the digits before the decimal point."""
    if value is None:
        return MISSING
    decimals = max(0, 2 - math.floor(math.log10(float(f"{value:.3g}")))) if value > 0 else 0
    return f"{value:,.{decimals}f}"


def label(row, results):
    """Returns a row's label, filled in with the settings of the last run that included its section."""
    section = row.key.split(".")[0]
    runs = [run for run in results.runs if section in run["sections"]] or results.runs
    return row.label.format(**(runs[-1]["settings"] if runs else dataclasses.asdict(Settings())))


def table(header, rows):
    """Returns the lines of a table. Columns that are empty in every row are left out."""
    used = [column for column in range(len(header)) if any(row[column] not in ("", MISSING) for row in rows)]
    return ["| " + " | ".join(row[column] for column in used) + " |" for row in (header, ["---"] * len(header), *rows)]


def target(value, prefix=""):
    return "" if value is None else f"{prefix}{value:g}"


def comparison_table(results, comparisons):
    rows = []
    for row in targets.with_losses(results, comparisons):
        peer, ratio = row.outcome(results)
        shown = "" if not row.peers else f"**{number(ratio)}** (loss)" if row.is_loss(results) else number(ratio)
        rows.append([label(row, results), row.unit, *(number(results.value(row.key, server)) for server in SERVER_NAMES), SERVER_NAMES.get(peer, ""),
                     shown, target(row.floor), target(row.goal), targets.verdict(ratio, row.floor, row.goal) if row.peers else ""])
    return table(["Workload", "Unit", *SERVER_NAMES.values(), "Compared with", "Ratio", "Floor", "Goal", "Targets"], rows)


def quantity_table(results, quantities):
    rows = []
    for row in quantities:
        value, relation = results.value(row.key), "≥ " if row.higher_is_better else "≤ "
        name = label(row, results) + (f", relative to {row.baseline}" if row.baseline else "")
        rows.append([name, number(value), row.unit, target(row.floor, relation), target(row.goal, relation),
                     targets.verdict(value, row.floor, row.goal, row.higher_is_better)])
    return table(["Measurement", "Sixfold", "Unit", "Floor", "Goal", "Targets"], rows)


def describe_run(run):
    profile = dataclasses.asdict(PROFILES[run["profile"]])
    changes = [f"`--{name.replace('_', '-')} {value}`" for name, value in run["settings"].items() if profile.get(name) != value and name != "cgroup_parent"]
    options = f" and {', '.join(changes)}" if changes else ""
    repeated = f". It replaces earlier results of {', '.join(run['repeated'])}" if run["repeated"] else ""
    return f"{run['date']} on {run['machine']}, with the profile `{run['profile']}`{options}{repeated}"


def introduction(results):
    if len(results.runs) == 1:
        lines = [f"These results come from one run, started on {describe_run(results.runs[0])}."]
    else:
        builds = "the same build" if len({run["build"] for run in results.runs}) == 1 else "different builds"
        lines = [f"These results combine {len(results.runs)} separate runs, which measured {builds} of Sixfold. All values of a row come from one run.",
                 "", *(f"- {describe_run(run)}. Sections: {', '.join(run['sections'])}." for run in results.runs), ""]
    versions = [f"{SERVER_NAMES[name]} {results.versions[name]}" for name in ("sixfold", "mariadb", "mysql") if name in results.versions]
    return lines + [f"The servers were {', '.join(versions)}."]


def render(results):
    if not results.runs:
        return "No run has been recorded yet. `make bench` and `make bench-report` fill in this section and the chart.\n"
    parts = {
        "Workloads": comparison_table(results, targets.workloads(results) + targets.READ_THROUGHPUT),
        "A long write load": comparison_table(results, targets.STEADY),
        "Steady load, failover and replica lag": quantity_table(results, targets.UNDER_LOAD),
        "Space": quantity_table(results, targets.SPACE),
        "Data larger than memory": comparison_table(results, targets.MEMORY),
        "TPC-H queries": comparison_table(results, targets.TPCH),
        "Application queries, CPU per query": comparison_table(results, targets.application(results)),
        "Notes of the run": [f"- `{section}`: {note}" for section, notes in results.notes.items() for note in notes],
    }
    lines = introduction(results)
    for title, part in parts.items():
        lines += ["", f"### {title}", "", *part] if part else []
    return "\n".join(lines) + "\n"


def replace_region(page, text):
    """Returns the page with `text` between the markers. Raises ValueError unless it has exactly one pair of them."""
    if page.count(BEGIN) != 1 or page.count(END) != 1 or page.index(END) < page.index(BEGIN):
        raise ValueError(f"the page must contain the lines {BEGIN} and {END} once each, in this order")
    return f"{page[:page.index(BEGIN)]}{BEGIN}\n\n{text}\n{page[page.index(END):]}"
