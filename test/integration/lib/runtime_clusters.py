"""Inspects the run-time clusters of a test cluster, and pauses restores.

`manager` is a Cluster or a Host of ThreeHosts. Give each run-time cluster an ID that begins with the test cluster's ID
and a hyphen, so that the test cluster's clean-up also removes its shared memory.
"""
import contextlib
import json
import pathlib
import shutil

from lib.cluster import alive, eventually


def ctl_json(manager, *arguments, check=True):
    return json.loads(manager.ctl(*arguments, "--json", check=check, timeout_s=180).stdout)


def listed(manager):
    """Returns the entries of `sixfoldctl cluster list` by cluster ID."""
    return {entry["id"]: entry for entry in ctl_json(manager, "cluster", "list")["clusters"]}


def address_of(manager, cluster_id, kind="cluster"):
    """Returns the host and the port of a cluster's first endpoint of the given type."""
    address = next(entry["address"] for entry in listed(manager)[cluster_id]["endpoints"] if entry["type"] == kind)
    host, port = address.rsplit(":", 1)
    return host, int(port)


def query_at(address, *statements, user="admin", password="secret"):
    """Runs the statements on a new connection and returns the rows of the last one."""
    import pymysql
    connection = pymysql.connect(host=address[0], port=address[1], user=user, password=password, autocommit=True,
                                 connect_timeout=20, read_timeout=60)
    with contextlib.closing(connection), connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def remains_of(directory, cluster_id):
    """Returns the directories, shared memory and processes that belong to a run-time cluster under `directory`."""
    found = [str(path) for path in directory.glob(f"**/clusters/{cluster_id}")]
    for shared_memory in (pathlib.Path("/dev/shm"), pathlib.Path(f"{directory}.shm"), *directory.glob("*.shm")):  # See HostMachine.
        found += [str(path) for path in shared_memory.glob(f"sixfold-{cluster_id}-*")]
    return found + [f"process {pid}" for pid in processes_of(cluster_id)]


def states_on_mounts(cluster, storage_id):
    """Returns the state of a cluster according to each mount."""
    records = (json.loads(path.read_text())["record"] for path in cluster.directory.rglob(f"{storage_id}.spec"))
    return [json.loads(record)["state"] for record in records if record]


def processes_of(cluster_id):
    """Returns the PIDs of the processes that run with the option `--cluster cluster_id`."""
    pids = set()
    for entry in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if f"\0--cluster\0{cluster_id}\0".encode() in (entry / "cmdline").read_bytes():
                pids.add(int(entry.name))
    return pids


class PausedRestores:
    """Makes each restore job of a Cluster hang after it has written its copies, until resume() is called.

    Create it before the cluster starts. It wraps sixfold-backup in a script. `only` restricts it to the restores that
    create the cluster with that ID.
    """

    def __init__(self, cluster, only=""):
        self.gate, self.pid_file = cluster.directory / "pause", cluster.directory / "paused.pid"
        programs, real = cluster.directory / "bin", cluster.programs.resolve()
        programs.mkdir()
        for name in ("sixfoldctl", "sixfold-proxy", "sixfold-storage", "sixfold-compute", "sixfold-migrate"):
            (programs / name).symlink_to(real / name)
        shutil.copy2(real / "sixfoldd", programs)  # It looks for the other programs beside its own file.
        (programs / "sixfold-backup").write_text(f"""#!/bin/sh
case "$*" in *'"job":"restore"'*)
    if [ -e {self.gate} ] && echo "$*" | grep -q -e '--cluster {only}'; then
        {real}/sixfold-backup "$@" | grep -v '"result"'
        echo $$ > {self.pid_file}
        exec sleep 600
    fi
esac
exec {real}/sixfold-backup "$@"
""")
        (programs / "sixfold-backup").chmod(0o700)
        cluster.programs = programs
        self.pause()

    def pause(self):
        self.gate.touch()

    def resume(self):
        self.gate.unlink()

    def wait_for_job(self):
        """Waits until another job hangs, and returns its PID."""
        pid = eventually(lambda: int(self.pid_file.read_text()), 90, "a restore job")
        self.pid_file.unlink()
        assert alive(pid)
        return pid


class ClusterApi:
    """Manages run-time clusters through the native API of a Cluster."""

    def __init__(self, owner):
        self.owner = owner

    def request(self, method, path, body=None, at=None):
        """Returns the HTTP status and the response for the default cluster, or for the cluster `at`."""
        target = "" if at is None else f"{'&' if '?' in path else '?'}target_cluster={at}"
        return self.owner.api(method, path + target, body)

    def call(self, method, path, body=None, at=None):
        """Returns the response to a request that must succeed."""
        status, response = self.request(method, path, body, at)
        assert status == 200, f"{method} {path}: {response}"
        return response

    def run(self, method, path, body=None, at=None):
        """Starts an operation and returns its result."""
        started = self.call(method, path, body, at)["operation"]

        def finished():
            operation = self.call("GET", f"/v1/operations/{started['id']}", at=at)["operation"]
            return "finished_us" in operation and operation
        operation = eventually(finished, 120 * self.owner.slow, f"the end of {method} {path}")
        assert operation["state"] == "succeeded", operation
        return operation["result"]

    def create(self, name, config=None, path="/v1/clusters", **more):
        """Creates a cluster that inherits only the storage layout, and returns its ID."""
        cluster_id = f"{self.owner.id}-{name}"
        self.run("POST", path, {"id": cluster_id, "inherit": "storage", "config": config or {}, **more})
        return cluster_id

    def describe(self, cluster_id):
        return self.call("GET", f"/v1/clusters/{cluster_id}")["cluster"]

    def add_instance(self, cluster_id, instance_id, **keys):
        """Adds an instance with its endpoint, and waits until it is available."""
        self.call("POST", "/v1/instances", {"id": instance_id, "endpoint": True, **keys}, at=cluster_id)
        eventually(lambda: any((entry["id"], entry["status"]) == (instance_id, "available") for entry in self.describe(cluster_id)["instances"]),
                   60 * self.owner.slow, f"instance {instance_id}")

    def query(self, cluster_id, *statements, **login):
        """Runs statements on the writer and returns the rows of the last one."""
        endpoint = next(entry for entry in self.describe(cluster_id)["endpoints"] if entry["type"] == "cluster")
        return query_at((endpoint["host"], endpoint["port"]), *statements, **login)

    def delete(self, cluster_id, final_snapshot=""):
        self.run("DELETE", f"/v1/clusters/{cluster_id}", {"final_snapshot": final_snapshot, "skip_final_snapshot": not final_snapshot})

    def delete_all(self):
        for cluster in self.call("GET", "/v1/clusters")["clusters"]:
            if cluster["origin"] != "file":
                self.delete(cluster["id"])
