"""A control group (cgroups(7), version 1 or 2) that limits the memory of a server, including its page cache.

The group is a new child of this process's own group, so all limits that apply to this process also apply to it. No
existing group is changed. In version 2, a group that contains processes cannot pass the memory controller on to its
children, so there the caller usually has to name an empty, delegated group as the parent.
"""
import contextlib
import os
import pathlib
import re

from .host import Unavailable, wait_until

ROOT = pathlib.Path("/sys/fs/cgroup")


def own_group():
    """Returns the directory of this process's group in the hierarchy that has the memory controller."""
    entries = [line.split(":", 2) for line in pathlib.Path("/proc/self/cgroup").read_text().splitlines()]
    for _, controllers, path in entries:
        if "memory" in controllers.split(","):
            return ROOT / controllers / path.lstrip("/")
    for _, controllers, path in entries:
        if not controllers and (ROOT / "cgroup.controllers").exists():
            return ROOT / path.lstrip("/")
    raise Unavailable("this system has no control groups with a memory controller")


class MemoryGroup:
    """Exists for the duration of a `with` statement. Its processes must have been stopped by the end."""

    def __init__(self, limit_bytes, parent=""):
        self.limit_bytes = limit_bytes
        self.directory = (pathlib.Path(parent) if parent else own_group()) / f"sixfold-bench-{os.getpid()}"

    def __enter__(self):
        try:
            self.directory.mkdir()
            self.set_limit()
        except OSError as error:
            with contextlib.suppress(OSError):
                self.directory.rmdir()
            raise Unavailable(f"cannot create a control group with a memory limit ({error.strerror}); "
                              "name a delegated group with --cgroup-parent") from error
        return self

    def __exit__(self, kind, error, trace):
        wait_until("the end of the processes in the control group", lambda: not (self.directory / "cgroup.procs").read_text(), 30)
        self.directory.rmdir()

    def set_limit(self):
        is_version_1 = (self.directory / "memory.limit_in_bytes").exists()
        limit, swap = ("memory.limit_in_bytes", "memory.swappiness") if is_version_1 else ("memory.max", "memory.swap.max")
        with open(self.directory / limit, "r+") as file:  # The mode fails if the file does not exist.
            file.write(str(self.limit_bytes))
        if (self.directory / swap).exists():
            (self.directory / swap).write_text("0")

    def launcher(self):
        """Returns the prefix of a command that runs it in this group."""
        return ["sh", "-c", 'echo $$ > "$0" && exec "$@"', self.directory / "cgroup.procs"]

    def oom_kills(self):
        """Returns the number of processes that the kernel has killed to enforce the limit."""
        events = "".join(path.read_text() for path in (self.directory / "memory.oom_control", self.directory / "memory.events") if path.exists())
        return sum(map(int, re.findall(r"^oom_kill (\d+)", events, re.M)))
