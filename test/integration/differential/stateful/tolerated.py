"""Lists the differences that are not faults of Sixfold. There are no others, and each run reports how often each occurred.

An entry is allowed only where MySQL's result is unspecified or is a documented bug. It is better not to generate such a
statement at all. The contents of the tables are still compared after a tolerated difference.
"""
import dataclasses
import re
import typing

from pymysql.constants import ER

ER_FOREIGN_DUPLICATE_KEY_WITH_CHILD_INFO, ER_FOREIGN_DUPLICATE_KEY_WITHOUT_CHILD_INFO = 1761, 1762
KEY_ERRORS = {ER.DUP_ENTRY, ER.ROW_IS_REFERENCED_2, ER.NO_REFERENCED_ROW_2, ER_FOREIGN_DUPLICATE_KEY_WITH_CHILD_INFO,
              ER_FOREIGN_DUPLICATE_KEY_WITHOUT_CHILD_INFO}
ER_PARTITION_EXCHANGE_DIFFERENT_OPTION = 1731
VALUE_ERRORS = {ER.BAD_NULL_ERROR, ER.WARN_DATA_OUT_OF_RANGE, ER.WARN_DATA_TRUNCATED, ER.TRUNCATED_WRONG_VALUE, ER.NO_DEFAULT_FOR_FIELD,
                ER.TRUNCATED_WRONG_VALUE_FOR_FIELD, ER.DATA_TOO_LONG}
COLUMN_IN_MESSAGE = re.compile(r"(?:[Cc]olumn|Field) '(\w+)'")


def rejected_column(result):
    """Returns the name of the column whose value the server rejected, or None for any other result."""
    match = result.error in VALUE_ERRORS and COLUMN_IN_MESSAGE.search(result.message)
    return match[1] if match else None


def rejects_different_columns(difference):
    columns = {rejected_column(difference.sixfold), rejected_column(difference.mysql)}
    return len(columns) == 2 and None not in columns


def counts_unchanged_rows(difference):
    surplus = difference.mysql.affected_rows - difference.sixfold.affected_rows
    return difference.category == "affected rows" and difference.step.may_overcount and surplus > 0


@dataclasses.dataclass(frozen=True)
class Tolerance:
    name: str
    reason: str
    applies: typing.Callable  # Takes a Difference.


TOLERANCES = (
    Tolerance("first error of a joined change",
              "Both servers reject the statement. The plan decides which row is changed first, and therefore which error is reported.",
              lambda difference: difference.step.plan_dependent and difference.both_failed),
    Tolerance("first violated key",
              "Both servers reject the row. If it violates several unique or foreign keys, the order of the checks is unspecified.",
              lambda difference: {difference.sixfold.error, difference.mysql.error} <= KEY_ERRORS),
    Tolerance("first invalid column",
              "Both servers reject the statement, for the values of different columns. The order of these checks is unspecified.",
              rejects_different_columns),
    Tolerance("unchanged row of ON DUPLICATE KEY UPDATE",
              "The manual counts 0 for a row that keeps its values. MySQL counts 1 if a trigger restores them, or if NULL replaces "
              "NULL in a column that has a default.",
              counts_unchanged_rows),
    Tolerance("NULL left over from an earlier statement",
              "With a BEFORE trigger, MySQL remembers a NULL that it rejected, and fails later statements until it reopens the table. "
              "It then gives Sixfold's answer. The script ends here.",
              lambda difference: difference.mysql_repeated and difference.mysql_repeated.error == difference.sixfold.error),
    Tolerance("EXCHANGE PARTITION after an instant change",
              "MySQL refuses because of the row format that its choice of ALGORITHM=INSTANT left behind. The script ends here.",
              lambda difference: difference.mysql.error == ER_PARTITION_EXCHANGE_DIFFERENT_OPTION and "INSTANT" in difference.mysql.message),
    Tolerance("affected rows of ALTER TABLE",
              "The count is 0 or the number of rows, depending on the algorithm, which the server is free to choose.",
              lambda difference: difference.category == "affected rows" and difference.step.sql.startswith("ALTER TABLE")),
)


def find_tolerance(difference):
    return next((tolerance for tolerance in TOLERANCES if tolerance.applies(difference)), None)
