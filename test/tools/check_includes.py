#!/usr/bin/python3
"""Checks that includes point downward, between modules and between the sub-directories of a module.

It also keeps headers that are slow to compile out of other headers. It prints one line per violation.
"""
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]


def group(directory, names):
    return [f"{directory}/{name}" for name in names.split()]


# In each of these chains, a module may include those before it.
DEFINITIONS = ["core/base", "core/protocol", *group("core/engine", "types sql catalog binlog")]
ENGINE = DEFINITIONS + group("core/engine", "txn plan exec")
MIGRATION = DEFINITIONS + ["core/engine/replication", "core/migrate"]
CLUSTER = ["core/base", *group("core/cluster", "release config messages topology")]
AWS = ["core/base", "core/cluster/config", *group("core/aws", "signature cloud encryption")]
STORAGE_LIBRARIES = ["core/base", *group("storage", "log quorum lmdb recent copy placement stream")]

# Maps each module to the other modules that it may include.
MODULES = {module: order[:order.index(module)] for order in (ENGINE, MIGRATION, AWS, CLUSTER, STORAGE_LIBRARIES) for module in order}
MODULES["core/engine/txn"] += group("storage", "client backtrack")
MODULES["core/instance"] = [*CLUSTER, "core/protocol", *group("storage", "log lmdb client backtrack global access remote")]
MODULES["core/postgres"] = MODULES["core/instance"] + ["core/instance", "storage/files"]
MODULES["core/server"] = [*ENGINE, "core/instance", "core/engine/replication", *CLUSTER, *group("core/aws", "signature cloud"),
                          *group("storage", "client backtrack global access remote")]
MODULES["core/migrate"] += ["core/cluster/messages"]
MODULES["proxy"] = CLUSTER + ["core/protocol"]
MODULES["core/control"] = CLUSTER + ["core/protocol", *group("core/aws", "signature cloud encryption")]
MODULES["core/publisher"] = MODULES["core/control"] + ["core/control"]
MODULES["core/rds"] = MODULES["core/publisher"] + ["core/publisher"]
MODULES["storage/node"] = MODULES["storage/client"] = STORAGE_LIBRARIES + group("core/cluster", "messages topology")
MODULES["storage/backtrack"] = MODULES["storage/remote"] = MODULES["storage/files"] = STORAGE_LIBRARIES + ["storage/client"]
MODULES["storage/global"] = MODULES["storage/node"] + group("storage", "node client backtrack")
MODULES["storage/routing"] = STORAGE_LIBRARIES + group("storage", "client remote")
MODULES["storage/access"] = MODULES["storage/routing"] + ["storage/routing", "core/cluster/config"]
MODULES["storage/backup"] = MODULES["storage/node"] + ["storage/node", "core/cluster/config", *group("core/aws", "cloud encryption")]

# Lists the sub-directories of a module, lowest first. Each may include those before it. "." stands for the files at the
# top of the module. Where it is not listed, those files are exempt: they hold the module's interfaces as well as the
# classes that combine its parts.
LAYERS = {
    "core/base": "input versions os runtime disk net",
    "core/engine/types": "error numeric weights text temporal geometry json xml",
    "core/engine/sql": "ast print parse",
    "core/engine/txn": "encoding binlog stats catalog lock overlay state table maintenance online_ddl xa outbox backtrack multi_writer",
    "core/engine/plan": ". services advice query expression physical optimize bind/state bind/call bind",
    "core/engine/exec": "functions operators parallel pushdown dml ddl maintenance",
    "core/server": "limits capacity variables monitor logs backtrack remote admin services session auth dispatch replication/source programs "
                   "mysql handoff replication/forwarding replication/multi_writer system_tables replication/replica replication/blue_green "
                   "statements export upgrade",
    "core/control": "store/state monitoring/events host/supervisor store/operations host/access cluster/health host/peers host/etcd store store/resources "
                    "store/spec cluster/failover cluster/reconfigure host/disks cluster/scaling cluster/capacity monitoring/load host/enrollment "
                    "host/certificates host/nodes monitoring/publishing fleet/credentials cluster/encryption cluster/backtrack cluster/backup cluster/pause "
                    "host/upgrade cluster/view fleet/lifecycle fleet/takeover fleet/growth fleet/import fleet/table_restore fleet/gateway fleet/global "
                    "fleet/blue_green monitoring/metering fleet/groups cluster/service api/console api .",
    "core/postgres": "mount sandbox postmaster roles .",
    "core/rds": "protocol backend action groups secrets snapshots global events clusters blue_green maintenance metrics data_api query_editor sts server .",
    "storage/recent": "env trie .",
    "storage/copy": "format checkpoint runs group split manifest . history transfer clone",
    "storage/client": ". writer",
    "storage/remote": "protocol server client .",
    "storage/backup": "format encryption catalog source upload restore jobs",
    "storage/node": "disk apply checkpoint state log_only striping repair placement scrub clone .",
}
# In core/server the order applies to headers only, because most of its source files use the Session.
ORDERED_BY_HEADERS_ONLY = ("core/server",)
# Includes that point upward and are accepted, as (directory, header).
EXCEPTIONS = {
    ("core/engine/exec/functions", "core/engine/exec/ddl/account/account_editor.h"),
    ("core/engine/exec/functions", "core/engine/exec/ddl/account/password_strength.h"),
}

# The state machines of the quorum use no clock, disk, socket or event loop.
BANNED_IN_QUORUM = ("core/base/clock.h", "core/base/disk/", "core/base/net/", "core/base/runtime/")
BANNED_IN_HEADERS = re.compile(r"<(iostream|sstream|regex|future|filesystem|thread|chrono|lmdb\.h|yaml-cpp/.*|event2/.*|"
                               r"nlohmann/json\.hpp)>")
# Only the source files of the same module include these headers, so they may expose a library.
PRIVATE_HEADERS = ("core/cluster/config/parse/yaml_reader.h", "core/cluster/config/parse/layout_parser.h",
                   "core/cluster/config/parse/sections.h", "core/control/api/api_exchange.h",
                   "core/rds/protocol/json.h")
# A spec is a JSON value. Each unit of the control plane compiles the JSON library anyway.
JSON_HEADERS = ("core/cluster/messages/json_struct.h", "core/control/store/spec/cluster_spec.h")
INCLUDE = re.compile(r'^\s*#\s*include\s+(["<][^">]+[">])', re.M)


def module_of(path):
    return next((module for module in MODULES if path.startswith(module + "/")), None)


def layer_of(path, module):
    """Returns the innermost listed sub-directory that contains the path, or else its top-level sub-directory."""
    directory = pathlib.PurePosixPath(path).parent.relative_to(module)
    return str(directory) if str(directory) in LAYERS[module].split() or not directory.parts else directory.parts[0]


def check_layers(name, target, module):
    if module not in LAYERS or name.endswith("_test.cc") or (module in ORDERED_BY_HEADERS_ONLY and name.endswith(".cc")):
        return
    order, source_layer, target_layer = LAYERS[module].split(), layer_of(name, module), layer_of(target, module)
    if source_layer not in order + ["."]:
        yield f"{module}/{source_layer} is missing from LAYERS in test/tools/check_includes.py"
    elif source_layer in order and target_layer in order and order.index(source_layer) < order.index(target_layer):
        if (name.rsplit("/", 1)[0], target) not in EXCEPTIONS:
            yield f"includes {target}, but the order within {module} is: {' < '.join(order)}"


def check_project_include(name, target):
    module, target_module = module_of(name), module_of(target)
    if target in PRIVATE_HEADERS and not (module == target_module and (name.endswith(".cc") or name in PRIVATE_HEADERS or module == "core/rds")):
        yield f"includes {target}, which is private to the source files of its module"
    if target.startswith("cmd/") and target.split("/")[:2] != name.split("/")[:2]:
        yield f"includes {target}, which belongs to another program"
    if target.startswith("test/") and not name.endswith("_test.cc"):
        yield f"includes {target}, which is for tests only"
    if module == "storage/quorum" and not name.endswith("_test.cc") and target.startswith(BANNED_IN_QUORUM):
        yield f"includes {target}, but the state machines of the quorum must not use clocks or I/O"
    if module is None or target_module is None:
        return
    if target_module == module:
        yield from check_layers(name, target, module)
    elif target_module not in MODULES[module]:
        yield f"includes {target}, but {module} may include only: {', '.join(MODULES[module]) or 'itself'}"


def violations():
    files = [path for top in ("core", "storage", "proxy", "cmd") for path in (ROOT / top).rglob("*")
             if path.suffix in (".cc", ".h")]
    for file in sorted(files):
        name = str(file.relative_to(ROOT))
        for include in INCLUDE.findall(file.read_text(errors="replace")):
            if not include.startswith("<"):
                yield from (f"{name}: {problem}" for problem in check_project_include(name, include.strip('"')))
            elif name.endswith(".h") and name not in PRIVATE_HEADERS + JSON_HEADERS and BANNED_IN_HEADERS.match(include):
                yield f"{name}: {include} is slow to compile; include it in a source file instead"


def main():
    found = list(violations())
    print("\n".join(found) if found else "includes: OK")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
