"""Tests test/run_stages.py in a scratch repository whose stages only log their names."""
import fcntl
import os
import pathlib
import re
import runpy
import shutil
import subprocess
import sys
import tempfile

from lib.cluster import ROOT
from lib.test_case import IntegrationTest, check

RUNNER = "test/run_stages.py"
MAKEFILE = """
deps-clang build-tsan:
\t@test ! -e build/broken
tidy test-tsan:
\t@echo $@ $$CI >>build/log
\t@test ! -e build/edit || echo more >>code.cc
\t@test ! -e build/fail-$@
"""


@check
class Stages(IntegrationTest):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for directory in ("test", "build"):
            (self.root / directory).mkdir()
        shutil.copy(ROOT / RUNNER, self.root / RUNNER)
        for name, text in ((".gitignore", "/build/\n"), ("Makefile", MAKEFILE), ("code.cc", "1\n"), ("README.md", "1\n")):
            (self.root / name).write_text(text)
        self.git("init")
        self.first = self.commit()

    def git(self, *arguments):
        command = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.com", *arguments]
        return subprocess.run(command, cwd=self.root, capture_output=True, text=True, check=True).stdout.strip()

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--message", "change")
        return self.git("rev-parse", "--short=8", "HEAD")

    def run_runner(self, *arguments, **variables):
        return subprocess.run([sys.executable, self.root / RUNNER, *arguments, "tidy", "test-tsan"], env={**os.environ, **variables},
                              capture_output=True, text=True, check=False)

    def call(self, *arguments, **variables):
        """Returns the exit status, the stages that ran, and the state and commit of tidy."""
        log = self.root / "build/log"
        log.write_text("")
        done = self.run_runner(*arguments, **variables)
        status = re.search(r"^tidy +(not run|\w+) +(\S+)", done.stdout, re.M)
        self.assertTrue(status, done.stdout + done.stderr)
        return done.returncode, re.findall(r"(\S+) true", log.read_text()), *status.groups()

    def test_second_run_repeats_only_the_stages_that_failed(self):
        self.assertEqual(self.call("status"), (1, [], "not run", "-"))
        (self.root / "build/fail-tidy").touch()
        self.assertEqual(self.call("run"), (1, ["tidy", "test-tsan"], "failed", "-"))
        (self.root / "build/fail-tidy").unlink()
        self.assertEqual(self.call("run"), (0, ["tidy"], "passed", self.first))
        self.assertEqual(self.call("run"), (0, [], "passed", self.first))

    def test_only_a_change_to_its_sources_outdates_a_stage(self):
        self.call("run")
        (self.root / "README.md").write_text("2\n")
        second = self.commit()
        self.assertEqual(self.call("status"), (0, [], "passed", self.first))
        (self.root / "new.cc").touch()
        self.assertEqual(self.call("status"), (1, [], "outdated", self.first))
        self.assertEqual(self.call("run"), (0, ["tidy", "test-tsan"], "passed", second + "-dirty"))

    def test_failed_build_overrides_an_earlier_pass(self):
        self.call("run")
        (self.root / "build/broken").touch()
        self.assertEqual(self.call("run", "--force"), (1, [], "failed", self.first))

    def test_pass_does_not_count_if_the_sources_changed_meanwhile(self):
        (self.root / "build/edit").touch()
        self.assertEqual(self.call("run"), (1, ["tidy", "test-tsan"], "not run", "-"))

    def test_options_of_the_calling_make_do_not_reach_a_stage(self):
        (self.root / "build/fail-tidy").touch()
        for flags in ("i", "n", " -- CI=false"):
            self.assertEqual(self.call("run", "--force", MAKEFLAGS=flags), (1, ["tidy", "test-tsan"], "failed", "-"))

    def test_stage_does_not_run_twice_at_once(self):
        self.call("run")
        with open(self.root / "build/stage-locks/tidy") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.assertIn("tidy is already running", self.run_runner("run", "--force").stderr)

    def test_damaged_results_are_reported_with_a_remedy(self):
        (self.root / "test/stage_results.json").write_text("<<<<<<< HEAD\n")
        self.assertRegex(self.run_runner("status").stderr, r"^test/stage_results.json is not valid JSON .* or delete it")

    def test_stages_are_targets_and_cover_the_slow_tier(self):
        stages = runpy.run_path(str(ROOT / RUNNER))["STAGES"]
        targets = {name for line in re.findall(r"^([a-z][a-z -]*):", (ROOT / "Makefile").read_text(), re.M) for name in line.split()}
        self.assertLessEqual({*stages, *(stage.build for stage in stages.values())}, targets)
        usage = subprocess.run([sys.executable, ROOT / "test/run_tests.py", "--help"], capture_output=True, text=True, check=True).stdout
        parts = re.search(r"--part \{(.*?)\}", usage).group(1).split(",")
        self.assertLessEqual({f"test-slow-{part}" for part in parts}, set(stages))
