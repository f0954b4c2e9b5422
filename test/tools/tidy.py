#!/usr/bin/python3
"""Runs clang-tidy on the production code, with the checks in .clang-tidy.

    tidy.py BUILD

BUILD is a configured unity build: CMake must have run, but nothing has to be compiled. The unity source files are
checked without GCC's precompiled header, which Clang cannot read. Each diagnostic is printed once. The exit status is
1 if there is any.
"""
import concurrent.futures
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
PRECOMPILED = re.compile(r"-include \S*cmake_pch\S*|-Winvalid-pch|-fpch-\S+")
SHIPPED = re.compile(r"/CMakeFiles/(core_|storage_|proxy|sixfold)[\w-]*(?<!_test)\.dir/Unity/")
DIAGNOSTIC = re.compile(r"^(/\S+?:\d+:\d+: (?:error|warning): .*)$", re.M)


def commands_without_precompiled_headers(build, directory):
    entries = json.loads((build / "compile_commands.json").read_text())
    shipped = [entry for entry in entries if SHIPPED.search(entry["file"])]
    for entry in shipped:
        entry["command"] = PRECOMPILED.sub("", entry["command"])
    (directory / "compile_commands.json").write_text(json.dumps(shipped))
    return [entry["file"] for entry in shipped]


def diagnostics_in(file, directory):
    done = subprocess.run(["clang-tidy", "-quiet", "-p", str(directory), file], cwd=ROOT, capture_output=True, text=True)
    found = set(DIAGNOSTIC.findall(done.stdout))
    if done.returncode != 0 and not found:
        found.add(f"{file}: clang-tidy failed: {done.stderr.strip()[-400:]}")
    return found


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    found = set()
    with tempfile.TemporaryDirectory() as name, concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        directory = pathlib.Path(name)
        files = commands_without_precompiled_headers(build, directory)
        if not files:
            print(f"tidy: {build} is not a configured unity build")
            return 1
        for some in pool.map(lambda file: diagnostics_in(file, directory), files):
            found |= some
    print("\n".join(sorted(line.replace(f"{ROOT}/", "") for line in found)) or f"tidy: {len(files)} files passed")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
