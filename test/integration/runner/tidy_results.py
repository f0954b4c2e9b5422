"""Tests which units test/tools/tidy.py checks again. A script takes the place of clang-tidy and logs its calls."""
import json
import os
import pathlib
import subprocess
import sys
import tempfile

from lib.cluster import ROOT
from lib.test_case import IntegrationTest, check

CLANG_TIDY = """#!/bin/sh
[ "$1" = --version ] && exit
cd "$(dirname "$0")"
echo called >>calls
grep -q wrong header.h || exit 0
echo "$PWD/header.h:1:1: error: wrong"
exit 1
"""


@check
class TidyResults(IntegrationTest):
    def setUp(self):
        self.build = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        unit = self.build / "CMakeFiles/core_base.dir/Unity/unit.cxx"
        unit.parent.mkdir(parents=True)
        unit.write_text('#include "header.h"\n')
        entry = {"directory": str(self.build), "file": str(unit), "command": f"g++ -I. -o unit.o -c {unit}"}
        (self.build / "compile_commands.json").write_text(json.dumps([entry]))
        (self.build / "clang-tidy-22").write_text(CLANG_TIDY)
        (self.build / "clang-tidy-22").chmod(0o755)

    def check_with(self, header):
        """Returns the exit status, and how often clang-tidy has run so far."""
        (self.build / "header.h").write_text(header)
        done = subprocess.run([sys.executable, ROOT / "test/tools/tidy.py", self.build], capture_output=True, check=False,
                              env={**os.environ, "PATH": f"{self.build}:{os.environ['PATH']}"})
        return done.returncode, len((self.build / "calls").read_text().split())

    def test_only_a_unit_that_has_passed_with_the_same_headers_is_skipped(self):
        self.assertEqual(self.check_with("// right\n"), (0, 1))
        self.assertEqual(self.check_with("// right\n"), (0, 1))
        self.assertEqual(self.check_with("// wrong\n"), (1, 2))
        self.assertEqual(self.check_with("// wrong\n"), (1, 3))
