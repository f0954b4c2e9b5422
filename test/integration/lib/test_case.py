"""What every story builds on: a test case that knows its build and tells measurements, and the tier marks."""
import ctypes
import os
import subprocess
import unittest

from lib.cluster import Cluster

CLONE_NEWNS = 0x00020000


def marked(name):
    def mark(target):
        target.marks = getattr(target, "marks", set()) | {name}
        return target
    return mark


check = marked("check")  # Also runs in `make check`.
sanitize = marked("sanitize")  # Also runs in `make test-asan`.
slow = marked("slow")  # Takes over a minute: runs in `make test-slow` instead of `make test`.
browser = marked("browser")  # Needs Chromium: runs in `make test-browser` instead of `make test`.


def own_mounts():
    """What this process, and those it starts, mount from now on is nobody else's. Skips where that is not allowed."""
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.unshare(CLONE_NEWNS) != 0:
        raise unittest.SkipTest(f"no mount namespace: {os.strerror(ctypes.get_errno())}")
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)


class IntegrationTest(unittest.TestCase):
    build = None
    longMessage = True

    def report(self, text):
        self.measurements = getattr(self, "measurements", []) + [text]
        print(f"measurement: {text}", flush=True)

    def cluster(self, **options):
        return Cluster(self.build, **options)
