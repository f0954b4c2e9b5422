"""Decides which skipped tests are failures. test/run_tests.py applies this rule to every skip.

With CI=true, a skip is a failure, because the `deps` targets of the Makefile should have installed all that the test needs.
The only exception is a test that raises MachineLimit.
"""
import os
import unittest


class MachineLimit(unittest.SkipTest):
    """Skips a test for a reason that no installation can remove, such as a missing privilege or kernel feature."""

    PREFIX = "not possible on this machine or in this build: "

    def __init__(self, reason):
        super().__init__(self.PREFIX + reason)


def skip_is_failure(reason):
    return os.environ.get("CI") == "true" and not reason.startswith(MachineLimit.PREFIX)
