"""Inspects sixfold-publisher, and reads the examples of its guides."""
import os
import shlex
import signal

import yaml

from lib.clients.guides import guide_blocks
from lib.cluster import eventually


def guide_config(guide):
    """Returns the keys that the guide adds to a cluster's configuration."""
    return yaml.safe_load(guide_blocks(guide, "yaml")[0])


def run_guide_commands(cluster, block):
    """Runs the sixfoldctl commands of a code block, and returns the output of the last one."""
    return [cluster.ctl(*shlex.split(line)[1:]).stdout for line in block.splitlines()][-1]


def publishing(cluster):
    return cluster.api("GET", "/v1/publishing")[1]


def channel(cluster, name):
    return next(entry for entry in publishing(cluster)["channels"] if entry["name"] == name)


def wait_for_channel(cluster, name, **expected):
    eventually(lambda: expected.items() <= channel(cluster, name).items(), 60, f"{expected} in channel {name}")
    return channel(cluster, name)


def kill_publisher(cluster):
    """Kills the process and waits until sixfoldd has started another one."""
    pid = eventually(lambda: publishing(cluster)["pid"])
    os.kill(pid, signal.SIGKILL)
    eventually(lambda: publishing(cluster)["pid"] not in (0, pid), 30, "a new publisher")


def one_instance(config):
    config.update(instances=config["instances"][:1], endpoints=config["endpoints"][:1])
