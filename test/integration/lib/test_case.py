"""Provides the base class of all integration tests and the marks that assign tests to tiers."""
import contextlib
import ctypes
import os
import subprocess
import unittest

import pymysql

from lib.clients import pymysql_versions  # noqa: F401
from lib.cluster import Cluster
from lib.skips import MachineLimit

CLONE_NEWNS = 0x00020000


def marked(name):
    """Returns a decorator that adds the mark `name` to a test method or class."""
    def mark(target):
        target.marks = getattr(target, "marks", set()) | {name}
        return target
    return mark


check = marked("check")  # Also runs in `make check`.
sanitize = marked("sanitize")  # Also runs in `make test-asan`.
slow = marked("slow")  # Takes over a minute: runs in `make test-slow` instead of `make test`.
browser = marked("browser")  # Needs Chromium: runs in `make test-browser` instead of `make test`.
image = marked("image")  # Needs the container image: runs in `make test-image` instead of `make test`.


def enter_mount_namespace():
    """Moves this process to a private mount namespace, which its future children inherit.

    Skips the test if that is not permitted.
    """
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.unshare(CLONE_NEWNS) != 0:
        raise MachineLimit(f"no mount namespace: {os.strerror(ctypes.get_errno())}")
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)


class IntegrationTest(unittest.TestCase):
    build = None  # The build directory, set by run_file.py.
    longMessage = True

    def report(self, text):
        """Records a measurement, which is printed with the test results."""
        self.measurements = getattr(self, "measurements", []) + [text]
        print(f"measurement: {text}", flush=True)

    def cluster(self, **options):
        return Cluster(self.build, **options)

    @contextlib.contextmanager
    def assertSqlError(self, code, text=""):
        with self.assertRaises(pymysql.Error) as raised:
            yield
        self.assertEqual(raised.exception.args[0], code, raised.exception)
        self.assertIn(text, raised.exception.args[1])
