#!/usr/bin/python3
"""Creates objects of every kind on two servers and compares their metadata in information_schema and SHOW CREATE.

    definitions.py --port 3306 --password secret --other-port 3307 [--only COLUMNS]
"""
import sys

from two_servers import Comparison, arguments, lines, text

DATABASE = "compare_definitions"
CREATED = {"TABLE": "TABLES WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_", "VIEW": "VIEWS WHERE TABLE_", "TRIGGER": "TRIGGERS WHERE TRIGGER_",
           "EVENT": "EVENTS WHERE EVENT_", "PROCEDURE": "ROUTINES WHERE ROUTINE_TYPE = 'PROCEDURE' AND ROUTINE_",
           "FUNCTION": "ROUTINES WHERE ROUTINE_TYPE = 'FUNCTION' AND ROUTINE_"}
# These columns are not compared, because they hold timestamps, origins, statistics or internal IDs.
IGNORED_COLUMNS = """CREATE_TIME UPDATE_TIME CHECK_TIME CREATED LAST_ALTERED TABLE_ROWS DATA_LENGTH INDEX_LENGTH AVG_ROW_LENGTH DATA_FREE MAX_DATA_LENGTH
CARDINALITY SPACE TABLE_ID INDEX_ID PAGE_NO DEFINER ORIGINATOR LAST_EXECUTED GRANTOR""".split()


def compare_rows(comparison, table):
    """Compares the rows of an information_schema table that describe the objects created by this script."""
    columns = [text(row[0]) for row in comparison.servers[1].run(f"SHOW COLUMNS FROM information_schema.{table}")]
    filter_columns = [column for column in columns if column.endswith("_SCHEMA") or column == "GRANTEE"]
    compared_columns = [column for column in columns if column not in IGNORED_COLUMNS]
    if not filter_columns:
        return
    condition = " OR ".join(f"{column} = '{DATABASE}'" if column != "GRANTEE" else "GRANTEE LIKE '%compare_user%'" for column in filter_columns)
    query = f"SELECT {', '.join(f'`{column}`' for column in compared_columns)} FROM information_schema.{table} WHERE {condition}"
    try:
        ours, theirs = ([[text(value) for value in row] for row in server.run(query)] for server in comparison.servers)
    except Exception as error:  # PyMySQL raises an error if one server lacks the table or a column.
        comparison.record_difference("answer", table, query, str(error), "rows")
        return
    names = [i for i, column in enumerate(compared_columns) if column.endswith(("_NAME", "_TYPE", "GRANTEE", "_POSITION", "SEQ_IN_INDEX"))]
    keyed = [{" ".join(row[i] for i in names): row for row in sorted(rows)} for rows in (ours, theirs)]
    comparison.compared += len(keyed[0].keys() | keyed[1].keys())
    for key in sorted(keyed[0].keys() | keyed[1].keys()):
        if key not in keyed[0] or key not in keyed[1]:
            comparison.record_difference("missing" if key in keyed[1] else "extra", table, key, key in keyed[0], key in keyed[1])
            continue
        for column, ours, theirs in zip(compared_columns, keyed[0][key], keyed[1][key], strict=True):
            if ours != theirs:
                comparison.record_difference("column", f"{table}.{column}", key, ours, theirs)


def main():
    parser = arguments(__doc__)
    parser.add_argument("--only", default="", help="compare only the information_schema tables whose names contain this text")
    options = parser.parse_args()
    comparison = Comparison(options, DATABASE)
    for definition in lines("definitions.sql"):
        comparison.compare("definition", definition)
    tables = [text(row[0]) for row in comparison.servers[1].run("SHOW TABLES FROM information_schema")]
    for table in tables:
        if options.only in table and not table.startswith("INNODB"):
            compare_rows(comparison, table)
    for kind, where in CREATED.items():
        prefix = where.split()[-1]
        query = f"SELECT {prefix}NAME FROM information_schema.{where}SCHEMA = '{DATABASE}'"
        for (name,) in comparison.servers[1].run(query):
            comparison.compare(f"SHOW CREATE {kind}", f"SHOW CREATE {kind} `{text(name).replace('`', '``')}`")
    return comparison.report(options.examples)


if __name__ == "__main__":
    sys.exit(main())
