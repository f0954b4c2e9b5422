"""Processes, threads and files of the machine that runs the benchmarks."""
import contextlib
import os
import pathlib
import re
import signal
import threading
import time

MIB = 1 << 20
TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")


class Unavailable(Exception):
    """Raised if this machine lacks a program or a permission. The message gives the reason."""


def describe_machine():
    model = re.search(r"^model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text(), re.M)
    memory_gib = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / (1 << 30)
    return f"{os.cpu_count()} cores ({model[1] if model else os.uname().machine}) and {memory_gib:.0f} GiB of memory"


def cpu_seconds(pids):
    """Returns the user and system CPU seconds of the processes, including their terminated children."""
    ticks = 0
    for pid in pids:
        with contextlib.suppress(OSError):
            ticks += sum(map(int, pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[11:15]))
    return ticks / TICKS_PER_SECOND


def process_tree(pid):
    """Returns the IDs of a process and of all its descendants."""
    found = [pid]
    with contextlib.suppress(OSError):
        for children in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
            with contextlib.suppress(OSError):
                found += [each for child in children.read_text().split() for each in process_tree(int(child))]
    return found


def kill_tree(process):
    """Kills a child process and its descendants, unless it has already exited."""
    if process.poll() is None:
        for pid in process_tree(process.pid):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
    process.wait()


def wait_until(what, condition, seconds=120):
    """Returns the first true result of condition(). Raises TimeoutError if there is none within `seconds`."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"{what}: timed out after {seconds} s")
        time.sleep(0.05)
    return result


def timed(action, *arguments):
    """Returns the seconds that action(*arguments) takes."""
    start = time.monotonic()
    action(*arguments)
    return time.monotonic() - start


def in_parallel(action, items):
    """Calls action(item) for all items at once, and raises the first error after all calls have ended.

    The threads are daemons, so that an interrupted run does not wait for them.
    """
    errors = []

    def call(item):
        try:
            action(item)
        except Exception as error:
            errors.append(error)
    threads = [threading.Thread(target=call, args=(item,), daemon=True) for item in items]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if errors:
        raise errors[0]


def files_under(paths):
    """Returns the regular files in or under the paths. A running server may remove directories meanwhile."""
    paths = list(paths)
    nested = [pathlib.Path(directory, name) for path in paths for directory, _, names in os.walk(path) for name in names]
    return [file for file in paths + nested if file.is_file()]


def allocated_bytes(paths):
    """Returns the space that the files in or under the paths occupy. Holes do not count."""
    total = 0
    for file in files_under(paths):
        with contextlib.suppress(FileNotFoundError):
            total += file.stat().st_blocks * 512
    return total


def evict_from_page_cache(directory):
    """Removes the files under a directory from the page cache. No process may have them mapped."""
    for path in files_under([directory]):
        with open(path, "rb") as file:
            os.fdatasync(file.fileno())
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
