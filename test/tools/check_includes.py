#!/usr/bin/python3
"""Checks the direction of includes (design: who may include whom) and where heavy headers may stand.

Each directory is listed with the directories it may include beside itself. Printed: one line per offence.
"""
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
BASE = ["core/base"]
PIPELINE = ["core/base", "core/protocol", "core/types", "core/sql", "core/catalog", "core/txn", "core/plan",
            "core/exec", "core/server"]
STORAGE = ["storage/log", "storage/quorum", "storage/lmdb", "storage/recent", "storage/copy", "storage/node", "storage/client"]

ALLOWED = {directory: PIPELINE[:PIPELINE.index(directory)] for directory in PIPELINE}
ALLOWED["core/txn"] += ["storage/client"]
ALLOWED["core/server"] += ["storage/client", "core/topology"]
ALLOWED["core/config"] = BASE
ALLOWED["core/topology"] = BASE + ["core/config"]
ALLOWED["core/server"] += ["core/config"]
ALLOWED["core/control"] = BASE + ["core/config", "core/protocol", "core/topology"]
ALLOWED["proxy"] = BASE + ["core/config", "core/protocol", "core/topology"]
ALLOWED.update({directory: BASE + ["core/topology"] + [other for other in STORAGE if other != directory]
                for directory in STORAGE})
for lower in ("storage/log", "storage/quorum", "storage/lmdb", "storage/recent", "storage/copy"):
    ALLOWED[lower] = [directory for directory in ALLOWED[lower] if directory not in ("storage/node", "storage/client")]
# The sub-directories of core/plan, lowest first. Each may include those before it.
PLAN = ["core/plan", "core/plan/query", "core/plan/expression", "core/plan/physical", "core/plan/optimize",
        "core/plan/bind", "core/plan/bind/expression", "core/plan/bind/subquery"]
# The quorum's state machines are pure: no clock, disk, socket or loop.
QUORUM_BANNED = ("core/base/clock.h", "core/base/disk/disk.h", "core/base/net/network.h", "core/base/runtime/event_loop.h",
                 "core/base/runtime/task_loop.h")

HEADER_BANNED = re.compile(r"<(iostream|sstream|regex|future|filesystem|thread|chrono|lmdb\.h|yaml-cpp/.*|event2/.*|"
                           r"nlohmann/.*)>")
# Headers for the sources of their own directory only, which may show what the library looks like.
INNER_HEADERS = ("core/config/yaml_reader.h", "core/config/cluster_settings_parse.h")
INCLUDE = re.compile(r'^\s*#\s*include\s+(["<][^">]+[">])', re.M)


def directory_of(path):
    for directory in sorted(ALLOWED, key=len, reverse=True):
        if path.startswith(directory + "/"):
            return directory
    return None


def plan_layer(path):
    """Returns the position in PLAN of the innermost directory that contains the path, or -1 outside core/plan."""
    return max((i for i, directory in enumerate(PLAN) if path.startswith(directory + "/")), default=-1)


def offences():
    files = [path for top in ("core", "storage", "proxy", "cmd") for path in (ROOT / top).rglob("*")
             if path.suffix in (".cc", ".h")]
    for file in sorted(files):
        name = str(file.relative_to(ROOT))
        directory = directory_of(name)
        for include in INCLUDE.findall(file.read_text(errors="replace")):
            if include.startswith("<"):
                if name.endswith(".h") and name not in INNER_HEADERS and HEADER_BANNED.match(include):
                    yield f"{name}: {include} is kept out of headers"
                continue
            target = include.strip('"')
            inner = directory_of(name) == directory_of(target) and (name.endswith(".cc") or name in INNER_HEADERS)
            if target in INNER_HEADERS and not inner:
                yield f"{name}: {target} is for the sources of its directory"
            if target.startswith("cmd/") and not target.startswith(name.rsplit("/", 1)[0] + "/"):
                yield f"{name}: includes {target}; nothing may take cmd"
                continue
            if directory is None:
                continue
            if directory == "storage/quorum" and not name.endswith("_test.cc") and target in QUORUM_BANNED:
                yield f"{name}: includes {target}; the quorum's state machines are pure"
            if 0 <= plan_layer(name) < plan_layer(target):
                yield f"{name}: includes {target}; the order within core/plan is {', '.join(PLAN)}"
            other = directory_of(target)
            if other is not None and other != directory and other not in ALLOWED[directory]:
                yield f"{name}: includes {target}; {directory} may include {', '.join(ALLOWED[directory]) or 'nothing'}"


def main():
    found = list(offences())
    print("\n".join(found) if found else "includes: fine")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
