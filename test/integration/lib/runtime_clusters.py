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


def address_of(manager, cluster_id):
    """Returns the host and the port of a cluster's first endpoint of type `cluster`."""
    address = next(entry["address"] for entry in listed(manager)[cluster_id]["endpoints"] if entry["type"] == "cluster")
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
    found += [str(path) for path in pathlib.Path("/dev/shm").glob(f"sixfold-{cluster_id}-*")]
    return found + [f"process {pid}" for pid in processes_of(cluster_id)]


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
        for name in ("sixfoldctl", "sixfold-proxy", "sixfold-storage", "sixfold-compute"):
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
