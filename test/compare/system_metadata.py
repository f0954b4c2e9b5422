#!/usr/bin/python3
"""Compares the system variables, accepted variable values, status variables, system tables and SHOW output of two servers.

    system_metadata.py --port 3306 --password secret --other-port 3307 [--only variables|settings|tables|shows]

The script sets global variables to many values and then resets them to their defaults. Do not run it on servers that are in use.
"""
import sys

from two_servers import Comparison, arguments, lines, text

VALUES = ["DEFAULT", "NULL", "0", "1", "-1", "2", "100", "1000000", "99999999999999999999", "4294967296", "1.5", "1e3", "''", "'abc'", "'1'",
          "'ON'", "OFF", "TRUE", "utf8mb4", "'a,b'"]
# These variables are not tested, because they can close connections, restrict logins or stop the server from responding.
EXCLUDED_VARIABLES = {
    "offline_mode", "read_only", "super_read_only", "max_connections", "max_user_connections", "wait_timeout",
    "interactive_timeout", "net_read_timeout", "net_write_timeout", "connect_timeout", "pseudo_thread_id",
    "max_allowed_packet", "net_buffer_length", "lock_wait_timeout", "require_secure_transport", "init_connect",
    "character_set_results", "character_set_client", "character_set_connection", "max_execution_time", "autocommit",
    "global_connection_memory_limit", "connection_memory_limit", "global_connection_memory_tracking", "lc_messages",
    "timestamp", "time_zone", "profiling",
}
SYSTEM = "('information_schema', 'performance_schema', 'mysql', 'sys')"
TABLES = {
    "columns": ("TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME",
                "ORDINAL_POSITION, COLUMN_DEFAULT, IS_NULLABLE, COLUMN_TYPE, CHARACTER_SET_NAME, COLLATION_NAME, COLUMN_KEY, EXTRA, PRIVILEGES, "
                "COLUMN_COMMENT, CHARACTER_MAXIMUM_LENGTH, CHARACTER_OCTET_LENGTH, NUMERIC_PRECISION, NUMERIC_SCALE, DATETIME_PRECISION"),
    "tables": ("TABLE_SCHEMA, TABLE_NAME", "TABLE_TYPE, ENGINE, VERSION, ROW_FORMAT, TABLE_COLLATION, CREATE_OPTIONS, TABLE_COMMENT"),
    "statistics": ("TABLE_SCHEMA, TABLE_NAME, INDEX_NAME, SEQ_IN_INDEX", "COLUMN_NAME, NON_UNIQUE, NULLABLE, INDEX_TYPE"),
    "routines": ("ROUTINE_SCHEMA, ROUTINE_NAME", "ROUTINE_TYPE, DTD_IDENTIFIER, IS_DETERMINISTIC, SQL_DATA_ACCESS, SECURITY_TYPE"),
    "triggers": ("TRIGGER_SCHEMA, TRIGGER_NAME", "ACTION_TIMING"),
}
DIFFERENT_ROWS = ("SHOW ENGINE", "SHOW MASTER", "SHOW BIN", "SHOW PROC", "SHOW FULL PROC", "SHOW STATUS", "SHOW TABLE STATUS", "SHOW VARIABLES")
DEFINITIONS = """
CREATE TABLE v (id INT PRIMARY KEY, a VARCHAR(10) DEFAULT 'x', KEY (a))
CREATE VIEW w AS SELECT id FROM v
CREATE PROCEDURE p () SELECT 1
CREATE FUNCTION f () RETURNS INT DETERMINISTIC RETURN 1
CREATE TRIGGER t BEFORE INSERT ON v FOR EACH ROW SET @a = 1
CREATE EVENT e ON SCHEDULE EVERY 1 DAY STARTS '2030-01-01' DISABLE DO SET @a = 1
""".strip().split("\n")


def compare_lists(comparison, family, sql, keys, values=True):
    """Compares rows by their first `keys` columns. Records rows that only one server has, and values that differ."""
    ours, theirs = ({tuple(text(value) for value in row[:keys]): [text(value) for value in row[keys:] if values]
                     for row in server.run(sql)} for server in comparison.servers)
    comparison.compared += len(ours | theirs)
    for key in sorted(ours.keys() | theirs.keys()):
        name = ".".join(key)
        if key not in theirs or key not in ours:
            which = "extra" if key in ours else "missing"
            comparison.record_difference(which, f"{family} {key[0] if keys > 1 else ''}", name, key in ours, key in theirs)
        elif ours[key] != theirs[key]:
            comparison.record_difference("row", family, name, ours[key], theirs[key])


def compare_variables(comparison):
    for scope in ("GLOBAL", "SESSION"):
        compare_lists(comparison, f"{scope} VARIABLES", f"SHOW {scope} VARIABLES", 1)
        compare_lists(comparison, f"{scope} STATUS", f"SHOW {scope} STATUS", 1, values=False)


def compare_settings(comparison):
    known = [{text(row[0]) for row in server.run("SHOW VARIABLES")} for server in comparison.servers]
    for name in sorted(known[0] & known[1] - EXCLUDED_VARIABLES):
        for scope in ("GLOBAL", "SESSION"):
            for value in VALUES:
                statement = f"SET {scope} {name} = {value}"
                comparison.compare(f"SET {scope} {name}", statement)
                comparison.compare(f"value of {scope} {name}", f"SELECT @@{scope}.{name}", label=statement)
            for server in comparison.servers:
                server.answer(f"SET {scope} {name} = DEFAULT")


def compare_tables(comparison):
    for table, (keys, values) in TABLES.items():
        schema = keys.split(",")[0]
        compare_lists(comparison, table, f"SELECT {keys}, {values} FROM information_schema.{table} WHERE {schema} IN {SYSTEM}", keys.count(",") + 1)
    for table in ("character_sets", "collations", "keywords", "engines", "plugins"):
        compare_lists(comparison, table, f"SELECT * FROM information_schema.{table}", 1)
    for schema in ("information_schema", "performance_schema", "mysql", "sys"):
        for row in comparison.servers[0].run(f"SHOW TABLES FROM {schema}"):
            comparison.compare(f"columns of {schema}", f"SELECT * FROM {schema}.`{text(row[0])}` LIMIT 0")


def compare_shows(comparison):
    for definition in DEFINITIONS:
        comparison.both(definition)
    for show in lines("shows.sql"):
        comparison.compare(show, show, rows=not show.startswith(DIFFERENT_ROWS))


def main():
    parser = arguments(__doc__)
    parts = {"variables": compare_variables, "settings": compare_settings, "tables": compare_tables, "shows": compare_shows}
    parser.add_argument("--only", choices=parts)
    options = parser.parse_args()
    comparison = Comparison(options, "compare_surface")
    for name, part in parts.items():
        if options.only in (None, name):
            part(comparison)
    return comparison.report(options.examples)


if __name__ == "__main__":
    sys.exit(main())
