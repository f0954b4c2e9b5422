"""Checks that every sixfoldctl command that the sources and the documentation name exists.

The list of commands comes from the manual page, so that the check needs no build. The integration test
documentation/man_pages.py verifies that the page and the program have the same commands.
"""
import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[2]
# A command follows a quote, a prompt or other markup, or starts a line. Elsewhere, the name is part of a sentence.
MENTION = re.compile(r"""(?:[`"(>]|\\fB|[$:] |^ *)sixfoldctl(?: --(?:config|cluster) [^\s`]+| --json)* ([a-z][a-z-]*)(?: ([a-z-]+))?""", re.M)
CONTINUATION = re.compile(r'"\n *"|(?<=\w)\n *///?(?= )')  # It splits a C++ string or comment.


def commands_in_manual():
    """Returns the set of verbs of each noun. The set is empty for a command that takes no verb."""
    page = (ROOT / "packaging/man/sixfoldctl.1").read_text().replace("\\-", "-")
    commands = {}
    for synopsis in re.findall(r"^\.TP\n(.*)", page.split(".SH COMMANDS")[1].split(".SH ")[0], re.M):
        for noun, verb in re.findall(r"(?:^|, )\\fB([a-z][a-z-]*)(?: ([a-z-]+))?", synopsis):
            commands.setdefault(noun, set()).update([verb] if verb else [])
    return commands


def unknown_commands(text, commands):
    """Yields the commands in `text` that do not exist. A noun alone stands for all its commands."""
    text = CONTINUATION.sub("", text.replace("\\-", "-"))
    text = re.sub(r"`sixfoldctl\s[^`]*`", lambda span: " ".join(span[0].split()), text)
    for noun, verb in MENTION.findall(text):
        if noun not in commands or (commands[noun] and verb not in {"", "--help", *commands[noun]}):
            yield f"{noun} {verb}".strip()


def violations(names):
    commands = commands_in_manual()
    for name in names:
        text = (ROOT / name).read_text(errors="replace")
        for command in unknown_commands(text, commands) if "sixfoldctl" in text else ():
            yield f"{name}: `sixfoldctl {command}` is not a command in sixfoldctl(1)"
