#!/usr/bin/python3
"""Rejects words for which the database field has a standard term, in file names, identifiers, comments and documents.

Identifiers are split into words, so `kLockPatience` and `patience_ms` both match. docs/concepts/glossary.md defines the
terms to use. It prints one line per violation.
"""
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]

# Maps a pattern over lower-case words to the term to use instead.
REPLACEMENTS = {
    "aftermath": "last statement information",
    "amid": "during",
    "anew": "again, restart, rebuild or reopen",
    "choked": "backpressure",
    "departure": "graceful shutdown",
    "drafts?": "builder",
    "drainers?": "checkpointer",
    "figures": "metrics or statistics",
    "folders?": "directory",
    "g[ia]v(e|es|ing) way": "throttle or yield",
    "graves?": "retained tombstone",
    "k (most|least)(?! connections)": "kMax or kMin",
    "mend(s|ed|ing)?": "repair",
    "mistakes?": "error",
    "parted": "partitioned",
    "patience": "timeout",
    "put right": "repair",
    "regroup(s|ed|ing)?": "split or merge",
    "rot(s|ted|ten|ting)?": "corruption",
    "stor(y|ies)": "integration test",
    "stretch(es)?": "log range or checkpoint batch",
    "takes no part": "is offline",
    "the yaml": "the configuration file",
    "troubles?": "error or fault",
    "upkeep": "maintenance",
}
# Storage calls it a checkpoint. Elsewhere, "drain" refers to connections and is the standard term.
STORAGE_REPLACEMENTS = {"(un)?drain(s|ed|ing)?": "checkpoint"}
STORAGE = ("storage/", "test/sim/", "cmd/sixfold-storage/")
# Draining a disk or a storage node, which moves its data to the others, is the standard term too.
DISK_REMOVAL = ("storage/node/striping/", "storage/node/state/data_mounts.", "storage/node/disk/mount_label.",
                "storage/copy/manifest/group_mover_test.cc", "test/sim/cases/striping_cases.",
                "storage/placement/", "storage/node/placement/", "test/sim/placement/")
# These names are part of a stored format and cannot change. They are accepted in quotes or backticks.
STORED_NAMES = re.compile(r'["`]graves?["`]')
# The title and the file name of this guide use the words that its readers search for.
GUIDE_TITLE = re.compile(r"Recover from a mistake|recover-from-a-mistake\.md")
# These files are data or come from other projects.
SKIPPED = re.compile(r"^LICENSE$|/corpus/|/weights/tables/|/uplot\.|/apps/sakila/|\.png$|/check_vocabulary\.py$")
WORD = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+")


def check_line(line, replacements, pattern):
    words = " ".join(WORD.findall(GUIDE_TITLE.sub("", STORED_NAMES.sub("", line)))).lower()
    for match in pattern.finditer(words):
        advice = next(term for word, term in replacements.items() if re.fullmatch(word, match[0]))
        yield f'write "{advice}" instead of "{match[0]}"'


def check_file(name):
    replacements = REPLACEMENTS | (STORAGE_REPLACEMENTS if name.startswith(STORAGE) and not name.startswith(DISK_REMOVAL) else {})
    pattern = re.compile(rf"\b({'|'.join(replacements)})\b")
    yield from (f"{name}: {problem} in the file name" for problem in check_line(name, replacements, pattern))
    for number, line in enumerate((ROOT / name).read_text(errors="replace").split("\n"), 1):
        if name.endswith((".test", ".sql")) and not line.startswith(("#", "--")):
            continue  # The statements and rows of a SQL test are data.
        yield from (f"{name}:{number}: {problem}" for problem in check_line(line, replacements, pattern))


def violations():
    listed = subprocess.run(["git", "ls-files", "-co", "--exclude-standard"], cwd=ROOT, capture_output=True, text=True, check=True)
    for name in listed.stdout.splitlines():
        if (ROOT / name).is_file() and not SKIPPED.search(name):
            yield from check_file(name)


def main():
    found = list(violations())
    print("\n".join(found) if found else "vocabulary: OK")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
