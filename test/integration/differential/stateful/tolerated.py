"""Lists the differences that are not faults of Sixfold. There are no others, and each run reports how often each occurred.

An entry is allowed only where MySQL's result is unspecified or is a documented bug. It is better not to generate such a
statement at all. The contents of the tables are still compared after a tolerated difference.
"""
import dataclasses
import typing

from pymysql.constants import ER

ER_FOREIGN_DUPLICATE_KEY_WITH_CHILD_INFO, ER_FOREIGN_DUPLICATE_KEY_WITHOUT_CHILD_INFO = 1761, 1762
KEY_ERRORS = {ER.DUP_ENTRY, ER.ROW_IS_REFERENCED_2, ER.NO_REFERENCED_ROW_2, ER_FOREIGN_DUPLICATE_KEY_WITH_CHILD_INFO,
              ER_FOREIGN_DUPLICATE_KEY_WITHOUT_CHILD_INFO}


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
    Tolerance("affected rows of ALTER TABLE",
              "The count is 0 or the number of rows, depending on the algorithm, which the server is free to choose.",
              lambda difference: difference.category == "affected rows" and difference.step.sql.startswith("ALTER TABLE")),
)


def find_tolerance(difference):
    return next((tolerance for tolerance in TOLERANCES if tolerance.applies(difference)), None)
