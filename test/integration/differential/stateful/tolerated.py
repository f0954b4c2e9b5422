"""Lists the differences that are tolerated (TOLERANCES) and the statements that are not generated (AVOIDANCES).

An entry is allowed only where MySQL's result is unspecified or contradicts its manual, or where Sixfold documents a
deliberate difference. Each run reports how often each tolerance applied. The contents of the tables are still compared
after a tolerated difference. Only CONTENT_TOLERANCES apply to them.
"""
import dataclasses
import re
import typing

from pymysql.constants import ER

from .client import split_row

ER_FOREIGN_DUPLICATE_KEY_WITH_CHILD_INFO, ER_FOREIGN_DUPLICATE_KEY_WITHOUT_CHILD_INFO = 1761, 1762
KEY_ERRORS = {ER.DUP_ENTRY, ER.ROW_IS_REFERENCED_2, ER.NO_REFERENCED_ROW_2, ER_FOREIGN_DUPLICATE_KEY_WITH_CHILD_INFO,
              ER_FOREIGN_DUPLICATE_KEY_WITHOUT_CHILD_INFO}
ER_UNDO_RECORD_TOO_BIG, ER_PARTITION_EXCHANGE_DIFFERENT_OPTION = 1713, 1731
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


def without_trailing_zeros(rows):
    return [[re.sub(rb"^(-?\d+)(?:\.0*|(\.\d*?)0*)$", rb"\1\2", value) if value else value for value in split_row(row)] for row in rows]


def differs_in_unspecified_scale(difference):
    select_list = difference.step.sql.partition(" FROM ")[0]
    if difference.category != "rows" or not ((difference.step.binary and "«" in select_list) or re.search(r"\bIF\(", select_list)):
        return False
    ours, theirs = (without_trailing_zeros(result.rows) for result in (difference.sixfold, difference.mysql))
    return ours == theirs if difference.step.ordered else sorted(ours, key=repr) == sorted(theirs, key=repr)


def differs_in_sign_of_fixed_zero(difference):
    def unsigned(result):
        return sorted(([re.sub(rb"^-(0\.0+)$", rb"\1", value) if value else value for value in split_row(row)] for row in result.rows), key=repr)

    is_text = difference.category == "contents" or (difference.category == "rows" and not difference.step.binary and not difference.step.ordered)
    return is_text and difference.sixfold.error == difference.mysql.error and unsigned(difference.sixfold) == unsigned(difference.mysql)


@dataclasses.dataclass(frozen=True)
class Tolerance:
    name: str
    reason: str
    applies: typing.Callable  # Takes a Difference.


CONTENT_TOLERANCES = (
    Tolerance("sign of a zero in DOUBLE(M,D)",
              "The values are equal. MySQL drops the sign of -0 if it converts the value for the column, and keeps it if the plan or "
              "the algorithm of ALTER TABLE copies the bytes.",
              differs_in_sign_of_fixed_zero),
)

TOLERANCES = (
    *CONTENT_TOLERANCES,
    Tolerance("scale of IF() or of a result with a parameter",
              "The numbers are equal and differ in trailing zeros. MySQL pads the result of IF() only if the plan uses a temporary "
              "table. The scale of a parameter depends on the other parameters: if any has an unexpected type, MySQL prepares the "
              "statement again, and all take the types of their values.",
              differs_in_unspecified_scale),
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
    Tolerance("undo record of a small row",
              "MySQL sometimes reports that the undo record is too big for a row of a few bytes in a table with a functional index, and "
              "does not when the script is repeated. The generated rows are far below that limit.",
              lambda difference: difference.mysql.error == ER_UNDO_RECORD_TOO_BIG),
    Tolerance("EXCHANGE PARTITION after an instant change",
              "MySQL refuses because of the row format that its choice of ALGORITHM=INSTANT left behind. The script ends here.",
              lambda difference: difference.mysql.error == ER_PARTITION_EXCHANGE_DIFFERENT_OPTION and "INSTANT" in difference.mysql.message),
    Tolerance("affected rows of ALTER TABLE",
              "The count is 0 or the number of rows, depending on the algorithm, which the server is free to choose.",
              lambda difference: difference.category == "affected rows" and difference.step.sql.startswith("ALTER TABLE")),
)


# The statements that the generators do not write, with the reasons. The generators refer to these names in comments.
AVOIDANCES = {
    # MySQL's result is unspecified.
    "undefined order of changes":
        "The plan decides which rows a LIMIT selects and which row fails first. A change of several rows has a total ORDER BY.",
    "reading a table that is being changed":
        "The plan decides whether a join or subquery sees the effects of the statement's foreign key actions.",
    "joined UPDATE with several matches":
        "The plan decides the order of the assignments and the row that supplies the value. A joined UPDATE assigns one column "
        "that is in no unique key, and a value that is the same for every match.",
    "ON UPDATE and a BEFORE trigger in a joined UPDATE":
        "MySQL sets the ON UPDATE columns before the trigger if the plan updates the table while reading it, and otherwise after "
        "the trigger. The plan therefore decides what the trigger sees, and whether a change made only by the trigger sets them.",
    "results that depend on the order of reading":
        "These are sums of floating-point numbers, and the choice among strings that are equal under their collation.",
    "conditions that raise warnings":
        "The plan decides for which rows a condition is evaluated, and strict mode turns its warnings into errors.",
    "virtual column that can fail": "MySQL computes a virtual column whenever it reads it, so the failure depends on the plan.",
    "copying a zero date": "Strict mode rejects the date only if the plan copies it to a temporary table.",
    "range of an ENUM or SET": "MySQL compares the column with a constant by number if it uses an index, and otherwise by text.",
    "arithmetic on a grouped ENUM or SET": "The plan decides whether MySQL uses the number or the text of MIN() and MAX().",
    "BIT value chosen by a function":
        "IF(), CASE, MIN() and MAX() return the bytes of the value, or its digits if the plan uses a temporary table. COALESCE() returns "
        "digits in a column of type BIT. The generators add 0 to the result.",
    "AUTO_INCREMENT after a failed INSERT into partitions":
        "MySQL may convert the partitioning columns of all rows before it inserts the first, which decides how many values a "
        "failed statement loses. The script then resets the counter.",
    "AUTO_INCREMENT after a failed SELECT":
        "If the select list of INSERT ... SELECT fails, the plan decides whether the earlier rows have already taken values. They have "
        "not with SQL_BUFFER_RESULT. The script then resets the counter.",
    "AUTO_INCREMENT after DDL on partitions":
        "Whenever MySQL reopens the table, it derives the counter from a separate counter in each partition. The next value can rise "
        "after a failed ALTER TABLE and fall after EXCHANGE PARTITION. The script resets the counter after DDL on a partitioned table.",
    "rejected AUTO_INCREMENT value":
        "If a foreign key rejects a row with the explicit value 2, MySQL later generates 2, unless it opens the table again at that "
        "point, as for FLUSH TABLES or a self-join. The script resets the counter if a value above all others was not stored.",
    "changing auto_increment_increment":
        "The gap that follows depends on the increment that MySQL's cached table handle last used. A script keeps one increment.",
    "VALUES that read an unset column": "The manual defines only the values of the columns that were set earlier in the row.",
    "minimum of a YEAR or FLOAT":
        "The plan decides whether MIN() and MAX() return the zero year as 0 or 0000, and a FLOAT with the digits of a DOUBLE.",
    "NULLIF() of a YEAR": "MySQL returns the zero year as 0000, or as 0 if the plan uses a temporary table. The generators add 0.",
    "groups of equal values that differ":
        "MySQL separates 0 from -0 if it groups in a temporary table, but not if it sorts. It merges SET values that differ only in a "
        "leading empty member if it uses a temporary table, but not always if it sorts. An ENUM's empty member and its "
        "error value behave likewise. The generators group by x + 0 and CONCAT(x).",
    "AUTO_INCREMENT after a mixed-mode INSERT with triggers":
        "The manual allows such a statement to lose values. MySQL loses more of them if a trigger accesses another table. The script "
        "then resets the counter.",
    "TIMESTAMP in a stored expression":
        "The value depends on the time zone of the session that computes it, and the plan decides when that happens.",

    # MySQL has a bug.
    "NULL assigned to NULL":
        "If the column has a default, MySQL counts the row as changed and sets its ON UPDATE columns. The manual says that they stay "
        "unchanged if all other columns are set to their current values. A script has either such defaults or ON UPDATE columns.",
    "parameter types of an earlier execution":
        "Once a parameter has been an integer, MySQL converts a later string to an integer, so that '1' selects another ENUM member "
        "than it does in a new statement. MySQL gets a statement for each combination of types, whereas Sixfold reuses one.",
    "parameter types of an earlier definition":
        "After a TIMESTAMP column has become a TIME column, a statement that was prepared earlier stores '01:02:03' as 00:00:00. MySQL "
        "gets new statements after ALTER TABLE, whereas Sixfold keeps the old ones.",
    "joined UPDATE of a computed index":
        "If MySQL scans a functional index that the statement changes, it meets the row again and updates it twice. IGNORE INDEX "
        "gives Sixfold's result.",
    "virtual string beside another computed key part":
        "Changing 'e' to 'é' corrupts MySQL's index, which then returns a zero byte and extra rows. IGNORE INDEX gives Sixfold's result.",
    "negative zero in a materialized subquery":
        "MySQL does not find 0 in a result that contains -0. With materialization=off it gives Sixfold's result. The generators add 0.",
    "UPDATE IGNORE with a trigger that assigns NULL":
        "If the column is NOT NULL, MySQL ends the statement at that row and reports success. The manual says that IGNORE adjusts the "
        "value and continues.",
    "functional index of a column that becomes nullable":
        "MySQL leaves the hidden column of the index NOT NULL, and rejects NULL or indexes it as 0.",
    "minimum of an ENUM or SET": "The manual says that MIN() and MAX() compare the text, but MySQL compares the numbers if it uses an index.",
    "lookup of an empty member":
        "If the empty string is a member of an ENUM or SET, two values can have the same text. MySQL finds both in a table scan, but "
        "only one through an index. The generators compare CONCAT() of such a column.",
    "outer join with a view of partitions":
        "In UPDATE or DELETE a FROM a LEFT JOIN v, MySQL reads no rows from the view v if its table is partitioned. It finds them "
        "in a SELECT with the same join, or if the statement names the table.",
    "pruning inside a nested outer join":
        "In a LEFT JOIN v ... WHERE v.id IS NULL, MySQL prunes the partitions of v by the WHERE clause if v is a view, a derived table "
        "or a join. It then reports rows as unmatched that it matches without WHERE. WHERE does not read such a partitioning column.",
    "copy to FLOAT(M,D) or DOUBLE(M,D)":
        "The manual says that the value is rounded and its range is checked. MySQL does neither if it copies a FLOAT column to FLOAT(M,D) "
        "or a DOUBLE column to DOUBLE(M,D), so that DOUBLE(5,2) holds 1e10. The generators copy COALESCE(x), and omit such a MODIFY.",
    "equal JSON documents":
        "MySQL skips an update that replaces [1, 2.0] with [1, 2], unless another column changes too. No two literals are equal in this way.",
    "VALUES() of a large object": "An assignment to the column can overwrite what VALUES() returns for it.",
    "NULL loaded into a NOT NULL column": "MySQL remembers the NULL, and rejects a valid value in the next statement.",
    "BEFORE trigger with a TIMESTAMP column": "MySQL remembers a NULL that it rejected for the column, and fails a later statement.",
    "NULL left over in a trigger's row":
        "After a failed statement, a BEFORE trigger of a later one reads the rejected NULL from a column that the later statement "
        "omits. The script runs FLUSH TABLES after a failure in such a table.",
    "value computed from a replaced NULL":
        "If NULL becomes 0 in a NOT NULL column `a` after a BEFORE trigger, MySQL stores NULL in a column that is defined as a + 1. "
        "A table has either a BEFORE INSERT or UPDATE trigger, or generated columns and functional indexes that read NOT NULL columns.",
    "nested virtual column in a trigger":
        "OLD and NEW can return NULL for a virtual column that reads another virtual column, although SELECT returns its value.",
    "ignored NULL in the update of INSERT ... SELECT":
        "The manual says that IGNORE replaces NULL in a NOT NULL column with the implicit default. ON DUPLICATE KEY UPDATE skips "
        "the row instead if the statement has a SELECT and the table has a BEFORE UPDATE trigger. Such a statement has no IGNORE.",
    "utf8mb4_bin joined with a NO PAD collation":
        "The comparison ignores trailing spaces, but MySQL searches the index of the NO PAD column, which does not. It loses the "
        "match of 'a ' and 'a', and finds it with IGNORE INDEX. No condition compares two such columns.",
    "sorted DELETE with a cascade into the same table": "MySQL stops at the first row that the cascade has already deleted.",
    "LAST_INSERT_ID(n) in a table with triggers": "After a trigger has run, MySQL no longer reports the argument as the insert id.",
    "date computed before DEFAULT CURRENT_TIMESTAMP":
        "If an INSERT omits a NOT NULL column with this default, MySQL first computes the generated columns from a zero date, and "
        "strict mode rejects the valid row. No generated date reads such a column.",
    "TIME in a list of parameters": "IN (?, ?) does not find a TIME with fractional seconds.",
    "computed index in a child table": "A foreign key action can crash MySQL or corrupt the index.",
    "REORGANIZE PARTITION that drops values": "MySQL silently loses the rows whose values are missing from the new list.",

    # Sixfold differs on purpose (see docs/reference/compatibility.md).
    "placement by HASH and KEY":
        "Sixfold chooses another partition for NULL under HASH, where MySQL contradicts its manual, and its hash function for KEY "
        "differs for some strings and numbers. Such a table is compared as a whole, and its partitions are not truncated or exchanged.",
}


def find_tolerance(difference):
    tolerances = CONTENT_TOLERANCES if difference.category == "contents" else TOLERANCES
    return next((tolerance for tolerance in tolerances if tolerance.applies(difference)), None)
