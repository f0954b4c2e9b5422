"""Adds storage nodes to a cluster, and fills and checks a table whose rows spread over them."""
import json
import pathlib

from lib.cluster import eventually

ROWS = 6000
SETTINGS = {"group_bytes": 2 << 20, "checkpoint_interval_ms": 500, "hang_after_ms": 20000}
# Every key is read forward, backward, by lookup and through a secondary index.
CONTENTS = """SELECT (SELECT CONCAT(COUNT(*), '/', SUM(n), '/', SUM(text = REPEAT(MD5(id), 30))) FROM d.t FORCE INDEX (PRIMARY)),
                     (SELECT SUM(n) FROM (SELECT n FROM d.t ORDER BY id DESC LIMIT 100000) AS backward),
                     (SELECT SUM(n) FROM d.t FORCE INDEX (by_tag) WHERE tag >= 0)"""


def contents(total):
    """Returns the result of CONTENTS if the column `n` adds up to `total`."""
    return ((f"{ROWS}/{total}/{ROWS}", total, total),)


def fill(cluster):
    """Creates the table d.t with about 6 MB of rows."""
    cluster.query("CREATE DATABASE d")
    cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY, tag INT, n INT, text VARCHAR(1000), KEY by_tag (tag))")
    cluster.query("INSERT INTO d.t VALUES " + ", ".join(f"({n}, {n % 97}, 0, REPEAT(MD5({n}), 30))" for n in range(ROWS)), timeout_s=120)


def nodes(cluster):
    """Returns the storage nodes by name. `cluster` may also be one host of a cluster."""
    return {node["name"]: node for node in json.loads(cluster.ctl("node", "list", "--json").stdout)["nodes"]}


def await_state(cluster, name, state):
    eventually(lambda: nodes(cluster)[name]["state"] == state, 90, f"node {name} to be {state}")


def new_mounts(directory, name, count=2):
    mounts = [directory / name / f"disk{n + 1}" for n in range(count)]
    for mount in mounts:
        mount.mkdir(parents=True, exist_ok=True)
    return [str(mount) for mount in mounts]


def add_node(cluster, name, az, *options, mounts=None, cluster_id=None):
    """Runs `node add`, and returns the record of its operation."""
    arguments = [word for mount in mounts or new_mounts(cluster.directory, name) for word in ("--mount", mount)]
    selection = ("--cluster", cluster_id) if cluster_id else ()
    return json.loads(cluster.ctl(*selection, "node", "add", name, "--az", az, *arguments, "--json", *options, timeout_s=240).stdout)


def spread_all_azs(cluster):
    operations = [add_node(cluster, f"{az}2", f"az-{az}", "--no-wait")["id"] for az in "abc"]
    for operation in operations:
        cluster.ctl("operation", "wait", operation, timeout_s=240)


def base_bytes(cluster, name):
    """Returns the disk space that the base stores of a node take."""
    files = [file for mount in nodes(cluster)[name]["mounts"] for file in pathlib.Path(mount).glob("**/*.mdb")]
    return sum(file.stat().st_blocks * 512 for file in files)
