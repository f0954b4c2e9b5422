"""Runs the `sixfoldctl` commands of the README and the how-to guides, in the order in which they appear.

Each document gets a freshly started cluster. A command is a line of a fenced or indented code block that starts with
`sixfoldctl` or `$ sixfoldctl`. Lines with a placeholder, such as FILE or [--all], cannot be typed and are skipped.

The examples of restores name fixed times and operation IDs. recovery_guide.py runs restores that can be typed as they stand.
"""
import itertools
import re
import shlex
import subprocess

import yaml

from lib.clients.guides import guide_text
from lib.cluster import eventually
from lib.test_case import IntegrationTest

# The guides, and the minimum number of commands that must be found in each.
GUIDES = {
    "how-to/install.md": 4,
    "how-to/backups.md": 7,
    "how-to/restore-and-clusters.md#Clone a cluster": 4,
    "how-to/change-configuration.md": 9,
    "how-to/instances-and-endpoints.md": 15,
    "how-to/parameters.md": 8,
    "how-to/scaling.md": 12,
    "how-to/monitor.md": 9,
    "how-to/logs.md": 6,
    "how-to/command-line.md": 5,
    "how-to/tls-and-access.md": 6,
    "reference/backtrack.md": 2,
    "reference/instance-capacity.md": 1,
    "reference/monitoring.md": 8,
}
GUIDE_SETTINGS = {"os_metrics_interval_s": 1, "backtrack_window_s": 3600}
PLACEHOLDER = re.compile(r"[A-Z][A-Z_]+|\[.*")
SHELL_OPERATORS = ("&&", "||", "|", ">")


def code_lines(document):
    """Yields the lines of the document's fenced and indented code blocks, without their indentation."""
    fenced = False
    for line in guide_text(document).replace("\\\n", " ").splitlines():
        if line.lstrip().startswith(("```", "~~~")):
            fenced = not fenced
        elif fenced or line.startswith("    "):
            yield line.strip()


def commands(document):
    """Yields the arguments of each command, adapted to the test cluster: free ports and no --config."""
    for line in code_lines(document):
        match = re.fullmatch(r"(?:\$ +)?sixfoldctl +(.*)", line)
        if not match:
            continue
        arguments = re.sub(r"--config[ =]\S+", "", re.sub(r":33\d\d\b", ":0", match[1]))
        words = list(itertools.takewhile(lambda word: word not in SHELL_OPERATORS, shlex.split(arguments, comments=True)))
        if not any(PLACEHOLDER.fullmatch(word) for word in words):
            yield words


def enable_console(config):
    config.update(console="127.0.0.1:0")


def endpoint_names(cluster):
    return [entry["name"] for entry in cluster.status()["endpoints"]]


class DocumentedCommands(IntegrationTest):
    def run_commands(self, cluster, document, minimum):
        found = list(commands(document))
        self.assertGreaterEqual(len(found), minimum, document)
        for words in found:
            with self.subTest(document=document, command=" ".join(words)):
                # `password set` reads the new password from standard input.
                done = subprocess.run([cluster.programs / "sixfoldctl", "--config", cluster.config_path, *words],
                                      input="secret\n", capture_output=True, text=True, timeout=90)
                self.assertEqual(done.returncode, 0, done.stderr)

    def test_the_readme(self):
        parameters = next(line for line in code_lines("README.md") if line.startswith("parameters: "))
        with self.cluster(change=enable_console) as cluster:
            cluster.rewrite(lambda c: c.update(yaml.safe_load(parameters)))
            self.run_commands(cluster, "README.md", 12)
            self.assertEqual(cluster.query("SELECT @@slow_query_log, @@long_query_time, @@max_execution_time"), ((1, 0.5, 60000),))

    def test_the_how_to_guides(self):
        for guide, minimum in GUIDES.items():
            with self.subTest(guide=guide), self.cluster(settings=GUIDE_SETTINGS, change=enable_console) as cluster:
                before = endpoint_names(cluster)
                eventually(lambda: cluster.ctl("os-metrics", "show", check=False).returncode == 0, 20, "the first OS metrics")
                self.run_commands(cluster, f"docs/{guide}", minimum)
                self.assertEqual(endpoint_names(cluster), before)
