"""Tests the check of the build tools' versions. Scripts take the place of the tools."""
import os
import pathlib
import shutil
import subprocess
import tempfile

from lib.cluster import ROOT
from lib.test_case import IntegrationTest, check


@check
class ToolchainCheck(IntegrationTest):
    def check_tool(self, name, output):
        """Returns the exit status and the errors of the check. The tool prints `output`, or is missing if that is None."""
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for program in ("grep", "head", "sort"):
            (directory / program).symlink_to(shutil.which(program))
        if output is not None:
            (directory / name).write_text(f"#!/bin/sh\necho '{output}'\n")
            (directory / name).chmod(0o755)
        done = subprocess.run([ROOT / "packaging/check_toolchain.sh", name], capture_output=True, text=True, check=False,
                              env={**os.environ, "PATH": str(directory)})
        return done.returncode, done.stderr

    def test_the_required_and_later_versions_are_accepted(self):
        for name, output in (("c++", "16"), ("c++", "17.1.0"), ("cmake", "cmake version 4.4.0"), ("cmake", "cmake version 4.10.1"), ("node", "v26.0.0")):
            self.assertEqual(self.check_tool(name, output), (0, ""), output)

    def test_an_older_or_missing_tool_is_refused_with_the_remedy(self):
        for name, output, problem in (("c++", "9", "GCC 16 or later, but `c++` is version 9."),
                                      ("cmake", "cmake version 4.3.9", "CMake 4.4 or later, but `cmake` is version 4.3.9."),
                                      ("node", None, "Node.js 26 or later, but `node` is not installed.")):
            status, errors = self.check_tool(name, output)
            self.assertEqual(status, 1)
            self.assertIn(problem, errors)
            self.assertIn("packaging/install_toolchain.sh", errors)
