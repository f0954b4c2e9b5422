"""Tests that the manual lists the same conflicts between features as the code."""
import re

from lib.cluster import ROOT
from lib.test_case import IntegrationTest, check


@check
class FeatureConflicts(IntegrationTest):
    def test_the_manual_has_the_table(self):
        code = re.sub(r'"\s+"', "", (ROOT / "core/cluster/config/feature_conflicts.cc").read_text())
        conflicts = re.findall(r'\{Feature::\w+,\s*Feature::\w+,\s*"(.*?)",\s*"(.*?)"\}', code)
        table = (ROOT / "docs/reference/limitations.md").read_text().split("| Conflict | Remedy |\n| --- | --- |\n")[1].split("\n\n")[0]
        self.assertEqual(table.splitlines(), [f"| {reason[0].upper()}{reason[1:]}. | {remedy}. |" for reason, remedy in conflicts])
