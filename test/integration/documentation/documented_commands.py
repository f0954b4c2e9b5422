"""What the README and docs/operations.md tell people to type does what it says, in the order it stands there."""
import re
import shlex

import yaml

from lib.cluster import ROOT, eventually
from lib.test_case import IntegrationTest


def commands(document):
    """The words behind `sixfoldctl` of each line that can be typed as it stands."""
    for line in re.findall(r"^    sixfoldctl (.*)$", (ROOT / document).read_text(), re.M):
        if not re.search(r"--config|&&|\[", line):
            yield shlex.split(re.sub(r":33\d\d\b", ":0", line), comments=True)


class DocumentedCommands(IntegrationTest):
    def type_all(self, cluster, document, least):
        typed = list(commands(document))
        self.assertGreaterEqual(len(typed), least)
        for words in typed:
            with self.subTest(command=" ".join(words)):
                cluster.ctl(*words)

    def test_the_readme(self):
        parameters = re.search(r"^    (parameters: .*?)( +#|$)", (ROOT / "README.md").read_text(), re.M)[1]
        with self.cluster(change=lambda c: c.update(console="127.0.0.1:0")) as cluster:
            cluster.rewrite(lambda c: c.update(yaml.safe_load(parameters)))
            self.type_all(cluster, "README.md", 9)
            self.assertEqual(cluster.query("SELECT @@slow_query_log, @@long_query_time, @@max_execution_time"), ((1, 0.5, 60000),))

    def test_the_manual_of_operations(self):
        with self.cluster(settings={"os_metrics_interval_s": 1}, change=lambda c: c.update(console="127.0.0.1:0")) as cluster:
            before = cluster.status()["endpoints"]
            eventually(lambda: cluster.ctl("os-metrics", check=False).returncode == 0, 20, "the first figures of the host")
            self.type_all(cluster, "docs/operations.md", 15)
            self.assertEqual([entry["name"] for entry in cluster.status()["endpoints"]], [entry["name"] for entry in before])
