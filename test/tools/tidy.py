#!/usr/bin/python3
"""Runs clang-tidy on the production code, with the checks in .clang-tidy.

    tidy.py BUILD [OPTION OF CLANG-TIDY ...]

BUILD is a configured unity build: CMake must have run, but nothing has to be compiled. The unity source files are
checked without GCC's precompiled header, which Clang cannot read. Each diagnostic is printed once. The exit status is
1 if there is any.

BUILD/tidy records the units that have passed. They are checked again only if one of their files or settings changes.
"""
import concurrent.futures
import hashlib
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
CLANG_TIDY = "clang-tidy-22"
PRECOMPILED = re.compile(r"-include \S*cmake_pch\S*|-Winvalid-pch|-fpch-\S+|-munroll-only-small-loops")
OUTPUT = re.compile(r" -o \S+")
SHIPPED = re.compile(r"/CMakeFiles/(core_|storage_|proxy|sixfold)[\w-]*(?<!_test)\.dir/Unity/")
DIAGNOSTIC = re.compile(r"^(/\S+?:\d+:\d+: (?:error|warning): .*)$", re.M)


def shipped_units(build):
    """Returns the entries of the compilation database for the production code, without the precompiled headers."""
    entries = json.loads((build / "compile_commands.json").read_text())
    return [{**entry, "command": PRECOMPILED.sub("", entry["command"])} for entry in entries if SHIPPED.search(entry["file"])]


def hash_of_inputs(unit, settings):
    """Returns a hash of everything that determines the diagnostics of a unit, or None if it cannot be preprocessed."""
    listing = subprocess.run([*shlex.split(OUTPUT.sub("", unit["command"])), "-M"], cwd=unit["directory"], capture_output=True,
                             text=True, check=False)
    if listing.returncode != 0:
        return None
    digest = hashlib.sha256((settings + unit["command"]).encode())
    for path in (ROOT / ".clang-tidy", *shlex.split(listing.stdout.replace("\\\n", " "))[1:]):
        digest.update(hashlib.sha256(pathlib.Path(unit["directory"], path).read_bytes()).digest())
    return digest.hexdigest()


def diagnostics_in(unit, directory, command, settings):
    inputs = hash_of_inputs(unit, settings)
    if inputs is not None and (directory / inputs).exists():
        return set()
    done = subprocess.run([*command, unit["file"]], cwd=ROOT, capture_output=True, text=True, check=False)
    found = set(DIAGNOSTIC.findall(done.stdout))
    if done.returncode != 0 and not found:
        found.add(f"{unit['file']}: clang-tidy failed: {done.stderr.strip()[-400:]}")
    if not found and inputs is not None and inputs == hash_of_inputs(unit, settings):
        (directory / inputs).touch()
    return found


def main():
    build, options = pathlib.Path(sys.argv[1]).resolve(), sys.argv[2:]
    units = shipped_units(build)
    if not units:
        print(f"tidy: {build} is not a configured unity build")
        return 1
    directory = build / "tidy"
    directory.mkdir(exist_ok=True)
    (directory / "compile_commands.json").write_text(json.dumps(units))
    version = subprocess.run([CLANG_TIDY, "--version"], capture_output=True, text=True, check=True).stdout
    command, settings = [CLANG_TIDY, "-quiet", "-p", str(directory), *options], " ".join([version, *options])
    found = set()
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        for some in pool.map(lambda unit: diagnostics_in(unit, directory, command, settings), units):
            for line in sorted(some - found):
                print(line.replace(f"{ROOT}/", ""), flush=True)
            found |= some
    print(f"tidy: {len(found)} diagnostics in {len(units)} units")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
