"""Tests how test/run_tests.py counts a test whose prerequisite is missing."""
import os
import pathlib
import subprocess
import sys
import tempfile

from lib.cluster import ROOT
from lib.test_case import IntegrationTest, check

# Runs one integration test file as run_tests.py does, and prints the counts and the notes.
RUN_FILE = """
import pathlib, sys, types, run_tests
file = pathlib.Path(sys.argv[1])
outcome = run_tests.run_integration(file, types.SimpleNamespace(build=file.parent, logs=file.parent, tier="test", filter=None))
print(f"{outcome.passed} passed, {outcome.failed} failed, {outcome.skipped} skipped", *outcome.notes)
"""
TEST_FILE = """
import unittest
from lib.services.conda_programs import MINIO
from lib.skips import MachineLimit
from lib.three_hosts_cluster import three_hosts_skip_reason

class Sample(unittest.TestCase):
    def test_sample(self):
        {}
"""


@check
class SkippedTests(IntegrationTest):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def run_without_programs(self, *arguments, ci):
        """Runs Python where no program is installed and none can be downloaded."""
        environment = {"PATH": os.devnull, "XDG_CACHE_HOME": self.directory, "PYTHONPATH": ROOT / "test", **({"CI": "true"} if ci else {})}
        return subprocess.run([sys.executable, *arguments], env=environment, capture_output=True, text=True, timeout=120)

    def outcome_of(self, statement, ci):
        file = self.directory / "sample.py"
        file.write_text(TEST_FILE.format(statement))
        done = self.run_without_programs("-c", RUN_FILE, file, ci=ci)
        self.assertEqual(done.stderr, "")
        return done.stdout

    def test_a_missing_program_is_a_failure_only_in_ci(self):
        for statement, reason in (("MINIO.require()", "MinIO is not installed"), ("self.skipTest(three_hosts_skip_reason())", "ip is not installed")):
            self.assertRegex(self.outcome_of(statement, ci=False), f"^0 passed, 0 failed, 1 skipped skipped .*{reason}")
            self.assertRegex(self.outcome_of(statement, ci=True), f"^0 passed, 1 failed, 0 skipped FAILED .*{reason}")

    def test_a_limit_of_the_machine_remains_a_skip(self):
        self.assertRegex(self.outcome_of('raise MachineLimit("no FUSE")', ci=True), "^0 passed, 0 failed, 1 skipped skipped .*no FUSE")

    def test_the_sql_tests_fail_in_ci_without_mysql(self):
        command = (ROOT / "test/run_tests.py", "--build", self.directory, "--only", "mysql", "--filter", "savepoints")
        self.assertRegex(self.run_without_programs(*command, ci=False).stdout, r"MySQL 8.0 cannot be installed.*\n0 passed, 0 failed, [1-9]\d* skipped\n$")
        done = self.run_without_programs(*command, ci=True)
        self.assertRegex(done.stdout, r"MySQL 8.0 cannot be installed.*\n0 passed, [1-9]\d* failed, 0 skipped\n$")
        self.assertEqual(done.returncode, 1)
