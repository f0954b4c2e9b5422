"""Reads the code blocks of the guides in docs/, and types them into a shell."""
import os
import re
import subprocess
import textwrap

from lib.cluster import ROOT, eventually


def guide_text(document):
    """Returns the text of PATH, relative to the source tree, or of one second-level section if `document` is "PATH#Heading"."""
    path, _, heading = document.partition("#")
    text = (ROOT / path).read_text()
    if not heading:
        return text
    _, found, rest = text.partition(f"\n## {heading}\n")
    assert found, f"{path} has no section {heading}"
    return rest.partition("\n## ")[0]


def guide_blocks(document, language):
    """Returns the code blocks in one language of a page or a section, which is named as for `guide_text`."""
    return [textwrap.dedent(block) for block in re.findall(rf"```{language}\n(.*?) *```", guide_text(document), re.S)]


def code_blocks(guide):
    """Returns the heading and the text of each code block of a guide, in order."""
    sections = re.split(r"^## (.*)\n", guide.read_text(), flags=re.M)[1:]
    return [(heading, textwrap.dedent(block)) for heading, text in zip(sections[::2], sections[1::2])
            for block in re.findall(r"^ *```\w*\n(.*?)^ *```", text, re.M | re.S)]


class Terminal:
    """A shell that keeps its aliases and variables from one block to the next, and exits at the first failed command."""

    def __init__(self, directory):
        self.output = directory / "terminal.txt"
        with open(self.output, "wb") as file:
            # A time zone other than UTC reveals commands that depend on it.
            self.shell = subprocess.Popen(["bash", "-e", "-o", "pipefail", "-O", "expand_aliases"], cwd=directory, text=True,
                                          stdin=subprocess.PIPE, stdout=file, stderr=file, env={**os.environ, "TZ": "EST5"})

    def type(self, block):
        """Runs the commands and returns their output."""
        start, end = len(self.output.read_text()), "end of the block\n"
        self.shell.stdin.write(f"{block}echo {end}")
        self.shell.stdin.flush()
        eventually(lambda: self.shell.poll() is not None or self.output.read_text()[start:].endswith(end), 180, block)
        printed = self.output.read_text()[start:]
        assert self.shell.poll() is None, f"a command failed:\n{block}\n{printed}"
        return printed

    def close(self):
        self.shell.kill()
        self.shell.communicate()
