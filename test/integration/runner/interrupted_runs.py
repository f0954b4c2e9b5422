"""Tests what Ctrl-C does to test/run_tests.py and to an integration test."""
import pathlib
import signal
import subprocess
import sys
import tempfile

from lib.cluster import ROOT, alive, eventually
from lib.test_case import IntegrationTest, check

UNIT_TEST = """#!/bin/sh
echo $$ >>"$(dirname "$0")/../started"
exec sleep 100
"""
TEST_FILE = """
import time, unittest

class Sample(unittest.TestCase):
    def test_first(self):
        self.addCleanup((self.build / "cleaned").touch)
        (self.build / "started").write_text("first\\n")
        time.sleep(100)

    def test_second(self):
        (self.build / "started").write_text("second\\n")
"""


@check
class InterruptedRuns(IntegrationTest):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.started = self.directory / "started"

    def interrupt(self, *arguments):
        """Runs a script until its first test has started, and interrupts it. Returns its standard error."""
        command = [sys.executable, *arguments, "--build", self.directory]
        process = self.enterContext(subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True))
        self.addCleanup(process.kill)
        eventually(self.started.read_text, 30, "the first test")
        process.send_signal(signal.SIGINT)
        errors = process.communicate(timeout=30)[1]
        self.assertEqual(process.returncode, 1)
        return errors

    def test_the_runner_stops_its_job_and_starts_no_other(self):
        (self.directory / "bin").mkdir()
        for name in ("first_test", "second_test"):
            (self.directory / "bin" / name).write_text(UNIT_TEST)
            (self.directory / "bin" / name).chmod(0o700)
        errors = self.interrupt(ROOT / "test/run_tests.py", "--only", "unit", "--jobs", "1")
        self.assertEqual(errors, "Interrupted. The remaining tests have not run.\n")
        self.assertEqual([alive(pid) for pid in self.started.read_text().split()], [False])

    def test_an_integration_test_cleans_up_and_is_the_last(self):
        (self.directory / "sample.py").write_text(TEST_FILE)
        self.interrupt(ROOT / "test/integration/run_file.py", self.directory / "sample.py")
        self.assertEqual(self.started.read_text(), "first\n")
        self.assertTrue((self.directory / "cleaned").exists())
