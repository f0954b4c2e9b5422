#!/usr/bin/python3
"""Runs the test cases of one integration test file, which is a unittest module under this directory.

    run_file.py FILE.py --build build/release [--tier TIER] [--filter TEXT] [--report FILE]

A test case finds the build directory in self.build and can record measurements with self.report(). The marks in
lib/test_case.py assign it to tiers, which test/run_tests.py describes. The default tier, `all`, ignores the marks.
"""
import argparse
import importlib.util
import json
import pathlib
import signal
import sys
import time
import traceback
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))

OUTSIDE_MAKE_TEST = {"slow", "browser", "image"}


class Report(unittest.TestResult):
    """Prints the result of each test case and collects the results for the JSON report."""

    def __init__(self):
        super().__init__()
        self.cases = []

    def startTest(self, test):
        super().startTest(test)
        self.started = time.monotonic()
        print(f"=== {test.id()}", flush=True)

    def record(self, test, result, reason=""):
        seconds = time.monotonic() - getattr(self, "started", time.monotonic())
        print(f"=== {test.id()}: {result} ({seconds:.1f} s) {reason}", flush=True)
        self.cases.append({"name": test.id(), "result": result, "reason": reason, "seconds": seconds,
                           "measurements": getattr(test, "measurements", [])})

    def addSuccess(self, test):
        self.record(test, "passed")

    def addSkip(self, test, reason):
        self.record(test, "skipped", reason)

    def addFailure(self, test, error):
        traceback.print_exception(*error)
        super().addFailure(test, error)
        self.record(test, "failed", str(error[1]))

    def addError(self, test, error):
        traceback.print_exception(*error)
        super().addError(test, error)
        self.record(test, "failed", str(error[1]))

    def addSubTest(self, test, subtest, error):
        super().addSubTest(test, subtest, error)
        if error is None:
            return
        traceback.print_exception(*error)
        self.record(test, "failed", f"{subtest._subDescription()}: {error[1]}")


def flatten_suite(suite):
    for entry in suite:
        if isinstance(entry, unittest.TestSuite):
            yield from flatten_suite(entry)
        else:
            yield entry


def is_selected(case, options):
    """Returns true if the test case matches the filter and belongs to the requested tier."""
    method = getattr(case, case._testMethodName, None)
    marks = getattr(method, "marks", set()) | getattr(type(case), "marks", set())
    if options.filter and options.filter not in case.id():
        return False
    if options.tier == "all":
        return True
    if marks & OUTSIDE_MAKE_TEST and options.tier in ("check", "test"):
        return False
    return options.tier == "test" or options.tier in marks


class Interrupted(BaseException):
    """Ends a test after Ctrl-C. After a KeyboardInterrupt, unittest would skip the cleanups of the test."""


def interrupt(report):
    report.stop()
    raise Interrupted


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("file", type=pathlib.Path)
    parser.add_argument("--build", type=pathlib.Path, required=True)
    parser.add_argument("--tier", choices=("check", "test", "slow", "browser", "image", "sanitize", "all"), default="all")
    parser.add_argument("--filter")
    parser.add_argument("--report", type=pathlib.Path)
    options = parser.parse_args()
    spec = importlib.util.spec_from_file_location(options.file.stem, options.file)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    suite = unittest.TestSuite()
    for case in flatten_suite(unittest.defaultTestLoader.loadTestsFromModule(module)):
        type(case).build = options.build.resolve()
        if is_selected(case, options):
            suite.addTest(case)
    report = Report()
    signal.signal(signal.SIGINT, lambda *_: interrupt(report))
    suite.run(report)
    if options.report:
        options.report.write_text(json.dumps(report.cases))
    return 0 if report.wasSuccessful() else 1


if __name__ == "__main__":
    sys.exit(main())
