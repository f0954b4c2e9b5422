#!/usr/bin/python3
"""Implements `make lint`: checks formatting, include order, vocabulary and the rules in CONTRIBUTING.md.

It prints one line per violation and exits with status 1 if there is any.
"""
import collections
import pathlib
import re
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))
import check_commands
import check_includes
import check_vocabulary

ROOT = pathlib.Path(__file__).resolve().parents[2]
PRODUCT = ("core/", "storage/", "proxy/", "cmd/")
MAX_UNITS_PER_DIRECTORY = 25
MAX_INCLUDES_PER_HEADER = 16
MAX_LINES_PER_FILE = 1500
MAX_SCRIPT_COLUMNS = 160  # clang-format limits the lines of C++ files.
MARKERS = re.compile(r"\b(TODO|FIXME|XXX|HACK)\b")
USING_NAMESPACE = re.compile(r"^using namespace ", re.M)
SQL_ERROR_HANDLER = re.compile(r"^( *)\} catch \(const SqlError&[^\n]*\n(?P<body>.*?)^\1\}", re.M | re.S)
UNANNOTATED_MUTEX = re.compile(r"std::(\w*mutex|lock_guard|unique_lock|scoped_lock|condition_variable)\b")
# The first two wrap the standard mutex. The third passes it to a template of spdlog.
MAY_USE_STANDARD_MUTEX = ("core/base/mutex.h", "core/base/mutex.cc", "core/base/log.cc")
INLINE_JSON_TEXT = re.compile(r"[jJ]son::parse\(|(\.|->)dump\(")
MARKDOWN_LINK = re.compile(r"\]\((?!https?:)([^)#\s]*)(?:#([^)]*))?\)")


def list_files(*patterns):
    listed = subprocess.run(["git", "ls-files", "-co", "--exclude-standard", *patterns], cwd=ROOT,
                            capture_output=True, text=True, check=True)
    return [name for name in listed.stdout.split() if (ROOT / name).exists()]


def check_formatting(names):
    done = subprocess.run(["clang-format", "--dry-run", "--Werror", *names], cwd=ROOT, capture_output=True, text=True)
    files = sorted(set(re.findall(r"^(\S+?):\d+:\d+: error: code should be clang-formatted", done.stderr, re.M)))
    return [f"{name}: not formatted; run `make format`" for name in files]


def check_error_handlers(name, text):
    """Reports each handler of SqlError that neither rethrows nor says why it accepts any error."""
    for handler in SQL_ERROR_HANDLER.finditer(text):
        if not re.search(r"\bthrow;|// Any error ", handler["body"]):
            number = text.count("\n", 0, handler.start()) + 1
            yield f'{name}:{number}: rethrow the codes that this handler does not expect, or explain in a comment "// Any error ..."'


def check_header(name, text):
    if "#pragma once" not in text:
        yield f"{name}: #pragma once is missing"
    if USING_NAMESPACE.search(text):
        yield f"{name}: a header must not contain `using namespace`"
    includes = text.count("\n#include")
    if includes > MAX_INCLUDES_PER_HEADER and name.startswith(PRODUCT) and not name.endswith("precompiled.h"):
        yield f"{name}: {includes} includes, but the limit is {MAX_INCLUDES_PER_HEADER}; use forward declarations"


def check_source(name):
    text = (ROOT / name).read_text(errors="replace")
    lines = text.split("\n")
    is_cpp = name.endswith((".cc", ".h"))
    is_product = is_cpp and name.startswith(PRODUCT) and not name.endswith("_test.cc")
    for number, line in enumerate(lines, 1):
        if MARKERS.search(line) and name != "test/tools/lint.py":
            yield f"{name}:{number}: record unfinished work in the issue tracker, not in the code"
        if len(line) > MAX_SCRIPT_COLUMNS and not is_cpp:
            yield f"{name}:{number}: {len(line)} columns, but the limit is {MAX_SCRIPT_COLUMNS}"
        if is_product and name not in MAY_USE_STANDARD_MUTEX and UNANNOTATED_MUTEX.search(line):
            yield f"{name}:{number}: use the annotated types in core/base/mutex.h"
        if is_product and name != "core/base/json_text.cc" and INLINE_JSON_TEXT.search(line):
            yield f"{name}:{number}: use core/base/json_text.h, which compiles faster"
    if is_product:
        yield from check_error_handlers(name, text)
    if name.endswith(".h"):
        yield from check_header(name, text)
    if is_cpp and name.startswith(PRODUCT) and len(lines) > MAX_LINES_PER_FILE:
        yield f"{name}: {len(lines)} lines, but the limit is {MAX_LINES_PER_FILE}; split the file"


def check_layout(names):
    """Limits the units in a directory, where a header and its source file are one unit, and requires READMEs."""
    units = collections.defaultdict(set)
    for path in (pathlib.PurePosixPath(name) for name in names if not name.endswith("_test.cc")):
        units[path.parent].add(path.stem)
    for directory, stems in sorted(units.items()):
        if len(stems) > MAX_UNITS_PER_DIRECTORY:
            yield f"{directory}: {len(stems)} units, but the limit is {MAX_UNITS_PER_DIRECTORY}; add sub-directories"
    for module in sorted({"storage" if name.startswith("storage/") else name for name in check_includes.MODULES}):
        if not (ROOT / module / "README.md").exists():
            yield f"{module}: README.md is missing"


def heading_anchors(page):
    headings = re.findall(r"^#+ (.*)", page.read_text(), re.M)
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


def check_links(name):
    page = ROOT / name
    for path, anchor in MARKDOWN_LINK.findall(re.sub(r"```.*?```|`[^`\n]*`", "", page.read_text(), flags=re.S)):
        target = page.parent / path if path else page
        if not target.exists() or (anchor and anchor not in heading_anchors(target)):
            yield f"{name}: the link to {path}{'#' if anchor else ''}{anchor} is broken"


def main():
    cpp, scripts = list_files("*.cc", "*.h"), list_files("*.py", "*.sh")
    found = [*check_formatting(cpp), *check_includes.violations(), *check_vocabulary.violations(), *check_layout(cpp + scripts)]
    for name in cpp + scripts:
        found += check_source(name)
    for name in list_files("*.md"):
        found += check_links(name)
    found += check_commands.violations(cpp + scripts + list_files("*.md", "*.js", "*.html", "*.yaml", "*.yml", "packaging/man"))
    print("\n".join(found) if found else "lint: OK")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
