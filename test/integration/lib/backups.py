"""Inspects the backup of a running cluster, and gives it data and small disks to work with."""
import base64
import contextlib
import datetime
import json
import os
import pathlib
import re
import subprocess
import tempfile
import time

from lib.cluster import eventually
from lib.test_case import enter_mount_namespace

FREQUENT_UPLOADS = {"backup_interval_ms": 200}


def one_instance(config):
    """Edits a configuration so that it has no readers, which the backup does not use."""
    config.update(instances=config["instances"][:1], endpoints=config["endpoints"][:1])


def now_us():
    return time.time_ns() // 1000


def timestamp(us):
    return (datetime.datetime(1970, 1, 1) + datetime.timedelta(microseconds=us)).isoformat() + "Z"


def backup_status(cluster):
    return cluster.status()["backup"]


def wait_for_backup(cluster, condition, what, timeout_s=60):
    """Waits until the status of the backup satisfies `condition`, and returns that status."""
    def satisfied():
        status = backup_status(cluster)
        if not condition(status):
            time.sleep(0.1)
            raise AssertionError(status)  # It becomes part of the message on a timeout.
        return status
    return eventually(satisfied, timeout_s, what)


def wait_until_backed_up(cluster, timeout_s=60):
    """Waits until the present moment is restorable, and returns the status of the backup."""
    moment_us = now_us()
    return wait_for_backup(cluster, lambda status: status["state"] == "ok" and status["latest_restorable_us"] >= moment_us,
                           "the backup to reach the present", timeout_s)


def backup_metrics(cluster):
    """Returns the samples of the metrics sixfold_backup_*, by the rest of their names."""
    text = cluster.api_text("GET", "/metrics")[1]
    return {name: float(value) for name, value in re.findall(r"^sixfold_backup_(\w+)\{.*\} (\S+)$", text, re.M)}


def snapshot_names(cluster, *options):
    return [snapshot["name"] for snapshot in json.loads(cluster.ctl("snapshot", "list", "--json", *options).stdout)["snapshots"]]


def create_filler_table(cluster):
    cluster.query("CREATE DATABASE filler")
    cluster.query("CREATE TABLE filler.t (id INT AUTO_INCREMENT PRIMARY KEY, bytes MEDIUMBLOB)")


def write_filler(cluster, mebibytes, replace=False):
    """Commits incompressible rows in transactions of 256 KiB. With `replace`, the log grows but the table does not."""
    with contextlib.closing(cluster.connect(timeout_s=60)) as connection, connection.cursor() as cursor:
        for _ in range(int(mebibytes * 4)):
            cursor.execute(f"REPLACE INTO filler.t VALUES ({1 if replace else 'NULL'}, FROM_BASE64('{base64.b64encode(os.urandom(256 << 10)).decode()}'))")


@contextlib.contextmanager
def small_disk(size):
    """Yields the path of an empty tmpfs in a private mount namespace. Skips the test if that is not permitted."""
    enter_mount_namespace()
    with tempfile.TemporaryDirectory(prefix="sixfold-small-") as path:
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size}", "tmpfs", path], check=True)
        try:
            yield pathlib.Path(path)
        finally:
            subprocess.run(["umount", "-l", path], check=True)


def fill_disk(directory):
    """Occupies all free space of a file system with one file, and returns its path."""
    path = directory / "ballast"
    with open(path, "wb", buffering=0) as file, contextlib.suppress(OSError):
        while True:
            file.write(bytes(1 << 20))
    return path
