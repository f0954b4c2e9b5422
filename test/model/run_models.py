#!/usr/bin/python3
"""Checks the models of the quorum protocol with SPIN and ends with the line `N passed, N failed, 0 skipped`.

    run_models.py [--soak] [--only TEXT] [--jobs 2]

Each model is first searched exhaustively as it is. It is then searched with one safety rule disabled at a time, and SPIN
must find a history that violates an invariant. --soak adds larger configurations, which take many minutes and up to
12 GB of memory. docs/internals/quorum.md describes the models.
"""
import argparse
import concurrent.futures
import pathlib
import re
import subprocess
import sys
import tempfile
import time

DIRECTORY = pathlib.Path(__file__).resolve().parent
MAX_DEPTH = 1_000_000
TIMEOUT_S = {False: 3600, True: 14_400}  # `make test` runs the checks at the lowest priority.
MEMORY_MB = {False: 1_000, True: 12_000}

# Configurations in which all invariants must hold: (model, description, size parameters).
CORRECT = [
    ("quorum", "four candidates", "-DK=4"),
    ("quorum", "longer logs", "-DK=3 -DD=2 -DDATA=3"),
    ("quorum", "4 of 5 copies", "-DK=3 -DN=5 -DVW=4 -DVR=2"),
    ("quorum", "two candidates with one epoch", "-DK=4 -DTWINS"),
    ("quorum", "corrupt last batches", "-DK=3 -DCORRUPTIONS=2"),
    ("membership", "a change that its writer does not finish", "-DK=3 -DFIRST=1 -DSECOND=1"),
    ("membership", "two changes", "-DK=2 -DFIRST=2 -DSECOND=2"),
    ("lost_copies", "one declaration", "-DK=2 -DBATCHES=3"),
    ("lost_copies", "two declarations", "-DK=3 -DBATCHES=0 -DDECLARATIONS=2"),
    ("log_only", "log kept for every full copy", "-DBATCHES=3"),
    ("log_only", "the slowest full copy given up", "-DBATCHES=3 -DGIVE_UP"),
]
LARGER = [
    ("quorum", "four candidates, longer logs", "-DK=4 -DD=2 -DDATA=2"),
    ("quorum", "4 of 5 copies, four candidates", "-DK=4 -DN=5 -DVW=4 -DVR=2"),
    ("quorum", "corrupt last batches, four candidates", "-DK=4 -DCORRUPTIONS=2 -DDATA=1"),
    ("membership", "two changes with the same version", "-DK=3 -DFIRST=1 -DSECOND=2"),
    ("lost_copies", "both vacant places filled again", "-DK=2 -DBATCHES=6"),
    ("lost_copies", "two declarations and a change", "-DK=3 -DBATCHES=1 -DDECLARATIONS=2"),
]
# Configurations with one rule disabled: (model, rule, the scenario that needs the rule, size parameters, the invariant
# that must be violated).
BROKEN = [
    ("quorum", "NEWEST_EPOCH", "the longest tail of an older epoch against a shorter one of a newer", "-DK=3",
     "acknowledged_is_lost"),
    ("quorum", "OPEN_BEFORE_BROUGHT_UP", "the epoch-opening record before the copies have caught up", "-DK=3",
     "copies_differ"),
    ("quorum", "ANNOUNCE_LATE", "a tail announced durable before the opening is at a write quorum", "-DK=4 -DDATA=1",
     "acknowledged_is_lost"),
    ("quorum", "PEERS", "a peer outside the epoch fills a gap with annulled batches", "-DK=3", "applied_is_not_durable"),
    ("quorum", "UNCERTAIN", "a corrupt last batch treated as a torn write", "-DK=3 -DCORRUPTIONS=2", "acknowledged_is_lost"),
    ("quorum", "ONE_WRITER", "an equal epoch from two writers", "-DK=3 -DTWINS", "epoch_has_two_writers"),
    ("quorum", "ANNUL", "LSNs used twice", "-DK=3", "lsn_is_used_twice"),
    ("quorum", "CHAIN", "a batch accepted after a gap", "-DK=3 -DD=2", "copies_differ"),
    ("quorum", "FENCE", "an append of an older epoch after a promise", "-DK=3", ""),
    ("quorum", "PROMISES", "a log chosen before a quorum promised", "-DK=3", "acknowledged_is_lost"),
    ("quorum", "VERIFIED", "the VDL applied to an unverified tail of an older epoch", "-DK=3", "applied_is_not_durable"),
    ("membership", "MEMBERSHIP", "a candidate with an outdated membership list", "-DK=2 -DSECOND=0",
     "acknowledged_is_lost"),
    ("membership", "BOTH_SETS", "a change counted in the new set alone", "-DK=2 -DSECOND=0", "acknowledged_is_lost"),
    ("membership", "ONE_CHANGE", "two changes at a time", "-DK=2 -DSECOND=1", "acknowledged_is_lost"),
    ("membership", "TIES", "one version for two different changes", "-DK=3 -DFIRST=1 -DSECOND=2", "acknowledged_is_lost"),
    ("membership", "LOG_AGAIN", "a change completed while few copies know it", "-DK=3 -DFIRST=1 -DSECOND=1",
     "acknowledged_is_lost"),
    ("lost_copies", "SURVIVORS", "a declaration with too few survivors", "-DK=2 -DBATCHES=1", "acknowledged_is_lost"),
    ("lost_copies", "SURVIVORS_OF_BOTH_SETS", "too few survivors in the new set of a change", "-DK=2 -DBATCHES=3",
     "acknowledged_is_lost"),
    ("lost_copies", "DECLARATION_ORDER", "a partly stored declaration that overrides a later change", "-DK=2 -DBATCHES=3",
     "acknowledged_is_lost"),
    ("lost_copies", "SURVIVORS_OVERLAP", "two declarations with disjoint survivors", "-DK=3 -DBATCHES=0 -DDECLARATIONS=2",
     "acknowledged_is_lost"),
    ("log_only", "SLOWEST_FULL_COPY", "log recycled that one full copy needs", "-DBATCHES=2", "acknowledged_is_lost"),
    ("log_only", "OTHER_AZS", "log recycled after the checkpoint of the same AZ", "-DBATCHES=2 -DGIVE_UP", "acknowledged_is_lost"),
    ("log_only", "TWO_FULL_COPIES", "log recycled that only one full copy has", "-DBATCHES=2 -DGIVE_UP", "acknowledged_is_lost"),
    ("log_only", "RESTART_WAITS", "a log discarded before the checkpoints", "-DBATCHES=2 -DGIVE_UP", "acknowledged_is_lost"),
]


def search(model, size, rule, soak):
    """Builds and runs the verifier, and returns its output. States are compared in full, not only by their hashes."""
    defines = size.split() + ([f"-DBREAK_{rule}", "-DBROKEN"] if rule else [])
    with tempfile.TemporaryDirectory(prefix="sixfold-model-") as directory:
        steps = [["spin", *defines, "-a", str(DIRECTORY / f"{model}.pml")],
                 ["gcc", "-O1" if rule else "-O2", "-w", "-DSAFETY", "-DNOREDUCE", "-DCOLLAPSE", "-DVECTORSZ=256",
                  f"-DMEMLIM={MEMORY_MB[soak]}", "-o", "pan", "pan.c"],
                 ["./pan", "-E", f"-m{MAX_DEPTH}"]]
        for step in steps:
            done = subprocess.run(step, cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                  timeout=TIMEOUT_S[soak], check=False)
            if step is not steps[-1] and done.returncode != 0:
                break
        return done.stdout


def number(pattern, output):
    found = re.search(pattern, output)
    return int(found.group(1)) if found else -1


def check_output(output, rule, invariant):
    """Returns a description of the problem, or an empty string if the search had the expected result."""
    errors = number(r"errors: (\d+)", output)
    if not rule:
        truncated = re.search(r"max search depth too small|out of memory|not completed|reached -DMEMLIM", output)
        if errors == 0 and not truncated:
            return ""
        return truncated.group(0) if truncated else "the model violates an invariant or did not run"
    if errors < 1:
        return "no invariant is violated although the rule is disabled"
    broken = re.search(r"assertion violated.*", output)
    if broken is None or invariant not in broken.group(0):
        return f"expected a violation of {invariant}, but found {broken.group(0) if broken else 'another error'}"
    return ""


def run(case, soak):
    model, rule, title, size, invariant = case
    name = f"{model} {size.replace('-D', '')}: {title}" + (f" (without {rule})" if rule else "")
    start = time.monotonic()
    try:
        output = search(model, size, rule, soak)
    except subprocess.TimeoutExpired:
        return name, "timed out", "", "", 0
    error = check_output(output, rule, invariant)
    states = number(r"(\d+) states, stored", output)
    found = re.search(r"assertion violated.*\b(\w+)\)", output)
    return name, error, output, found.group(1) if found else "", (states, time.monotonic() - start)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--soak", action="store_true")
    parser.add_argument("--only", default="")
    parser.add_argument("--jobs", type=int, default=2)
    options = parser.parse_args()

    cases = [(model, "", title, size, "") for model, title, size in CORRECT] + BROKEN
    if options.soak:
        cases += [(model, "", title, size, "") for model, title, size in LARGER]
    cases = [case for case in cases if options.only in " ".join(case)]
    passed = failed = 0
    with concurrent.futures.ThreadPoolExecutor(1 if options.soak else options.jobs) as pool:
        for name, error, output, found, stats in pool.map(lambda case: run(case, options.soak), cases):
            if error:
                failed += 1
                print(f"FAILED  {name}: {error}\n" + "\n".join("    | " + line for line in output.split("\n")[:40]))
                continue
            passed += 1
            what = f"finds {found}" if found else "holds"
            print(f"{name}: {what}; {stats[0]:,} states, {stats[1]:.1f} s", flush=True)
    print(f"{passed} passed, {failed} failed, 0 skipped")
    return 1 if failed or passed == 0 else 0


if __name__ == "__main__":
    sys.exit(main())
