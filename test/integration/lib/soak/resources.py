"""Measures the resources that the hosts of the soak test use, and decides whether their use levels off."""
import base64
import collections
import contextlib
import dataclasses
import json
import os
import pathlib
import re
import statistics
import subprocess

from lib.cluster import private_memory_bytes

MIB = 1 << 20
MIN_SAMPLES = 9
ALLOWED_GROWTH = 1.1


@dataclasses.dataclass(frozen=True)
class Resource:
    title: str
    slack: float  # Growth by this amount is always allowed.
    needs_calm: bool  # If true, only the samples after the last fault count.


# A restart resets the resources of a process.
MEMORY = Resource("Private memory (MiB)", 6, True)
DESCRIPTORS = Resource("File descriptors", 6, True)
THREADS = Resource("Threads", 3, True)
SHARED_MEMORY = Resource("Shared memory (MiB)", 16, False)
DISK = Resource("Disk use (MiB)", 24, False)
# The file also holds the revisions of the last minutes. Its size therefore depends on the rounds, which change when the faults end.
ETCD_FILE = Resource("Database of etcd (MiB)", 0.1, True)
ETCD_ENTRIES = Resource("Current entries of etcd (KiB)", 0, False)
RESOURCES = (MEMORY, DESCRIPTORS, THREADS, SHARED_MEMORY, ETCD_FILE, ETCD_ENTRIES, DISK)


def levels_off(values, slack):
    """Returns true if the median of the last third of the values is not far above the peak of the second. The first third is the warm-up."""
    third = len(values) // 3
    return statistics.median(values[-third:]) <= max(values[third:-third]) * ALLOWED_GROWTH + slack


def used_mib(*arguments):
    """Returns the total of `du`, which fails, but still prints it, if a file disappears meanwhile."""
    output = subprocess.run(["du", "--summarize", "--total", "--block-size=1", *arguments], capture_output=True, text=True, check=False).stdout
    return int(output.split()[-2]) / MIB


def etcd_entry_bytes(host):
    entries = json.loads(host.etcdctl("get --prefix / --write-out json").stdout)["kvs"]
    return sum(len(base64.b64decode(entry.get(part, ""))) for entry in entries for part in ("key", "value"))


def measure(deployment):
    """Returns the present use, summed over the hosts, by pair of a Resource and its user."""
    use = collections.Counter()
    for host in deployment.hosts:
        for pid in host.processes():
            with contextlib.suppress(OSError, TypeError):  # The process has exited.
                program, status = os.path.basename(os.readlink(f"/proc/{pid}/exe")), pathlib.Path(f"/proc/{pid}/status").read_text()
                program = program.removesuffix(" (deleted)")  # After an upgrade, an old proxy stays until its connections have ended.
                if program.startswith(("sixfold-", "sixfoldd", "etcd")):
                    use.update({(MEMORY, program): private_memory_bytes(pid) / MIB,
                                (THREADS, program): int(re.search(r"Threads:\s*(\d+)", status)[1]),
                                (DESCRIPTORS, program): len(os.listdir(f"/proc/{pid}/fd"))})
        use[SHARED_MEMORY, "/dev/shm"] += used_mib(host.machine.shared_memory)
        use[DISK, "base stores"] += used_mib(*host.directory.glob("mnt/*/*/copy-*/base"))
        use[DISK, "rest of the mounts"] += used_mib("--exclude=base", host.directory / "mnt")
        use[DISK, "data_dir without etcd"] += used_mib("--exclude=etcd", host.data_dir)
    use[DISK, "binary log, in one copy"] = sum(row[1] for row in deployment.cluster.query("SHOW BINARY LOGS")) / MIB
    use[ETCD_FILE, "etcd"] = sum(member["bytes"] for member in deployment.ctl_json(deployment.hosts[0], "status")["etcd"]["members"]) / MIB
    use[ETCD_ENTRIES, "keys and values, in one member"] = etcd_entry_bytes(deployment.hosts[0]) / 1024
    return use


class ResourceHistory:
    def __init__(self):
        self.series = collections.defaultdict(list)  # The pairs of a minute and a value, by Resource and user.

    def add(self, minute, use):
        for key, value in use.items():
            self.series[key].append((minute, value))

    def problems(self, calm_minute):
        """Returns a message for each series that grows or is too short. No process was restarted after `calm_minute`."""
        problems = []
        for (resource, user), points in self.series.items():
            values = [value for minute, value in points if minute >= calm_minute or not resource.needs_calm]
            if len(values) < MIN_SAMPLES:
                problems.append(f"{resource.title} of {user} has only {len(values)} samples; run the test for longer")
            elif not levels_off(values, resource.slack):
                problems.append(f"{resource.title} of {user} does not level off: {[round(value, 1) for value in values]}")
        return problems

    def plot(self, path, calm_minute):
        """Writes a chart for each resource to an SVG file."""
        import matplotlib.figure
        figure = matplotlib.figure.Figure(figsize=(11, 14), layout="constrained")
        for number, resource in enumerate(RESOURCES, 1):
            axes = figure.add_subplot(4, 2, number)
            for user, points in sorted((user, points) for (of, user), points in self.series.items() if of is resource):
                axes.plot(*zip(*points), label=user)
            axes.axvline(calm_minute, color="gray", linestyle=":")
            axes.set(title=resource.title, xlabel="Minutes", ylim=(0, None))
            axes.legend(fontsize="small", ncols=3, frameon=False, loc="upper center", bbox_to_anchor=(0.5, -0.2))
        with matplotlib.rc_context({"svg.fonttype": "none"}):
            figure.savefig(path, metadata={"Date": None, "Creator": None})
