#!/usr/bin/python3
"""Runs test/sql against a real MySQL, to verify that the expected results match MySQL's behaviour.

Files marked `# sixfold only` are reported as not applicable and are not counted. If MySQL is not
available (see mysql_server.py), all other files are skipped. The last line of output has the totals."""
import argparse
import pathlib
import subprocess
import sys

from mysql_server import VERSIONS, Missing, MySqlServer, programs
from run_sql_tests import select_for_mysql, select_for_version

DIRECTORY = pathlib.Path(__file__).resolve().parent
# InnoDB recalculates a table's statistics in a background thread. If that happens during an INSERT, a row is counted twice, which
# changes full-text ranks and can change plans. Without the recalculation, the statistics depend only on the statements of the test.
MYSQL_OPTIONS = ["--innodb-flush-log-at-trx-commit=0", "--skip-innodb-doublewrite", "--skip-innodb-stats-auto-recalc"]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--filter", default="")
    parser.add_argument("--version", choices=VERSIONS, default="8.0")
    options = parser.parse_args()
    files = select_for_mysql(sorted(path for path in DIRECTORY.rglob("*.test") if options.filter in str(path)))
    files = select_for_version(files, options.version)
    try:
        directory = programs(options.version)
    except Missing as reason:
        print(f"{reason}\n0 passed, 0 failed, {len(files)} skipped")
        return 0
    if not files:
        print("0 passed, 0 failed, 0 skipped")
        return 0
    with MySqlServer(directory, MYSQL_OPTIONS) as server:
        # The files run one at a time, because some of them lock the whole server.
        return subprocess.run([sys.executable, DIRECTORY / "run_sql_tests.py", "--port", str(server.port), "--user", "root",
                               "--password", "", "--stock", "--jobs", "1", *files]).returncode


if __name__ == "__main__":
    sys.exit(main())
