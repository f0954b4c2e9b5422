"""Runs the same statements on two servers and reports differences in results, column metadata, warnings and errors."""
import argparse
import collections
import json
import pathlib

import pymysql
from pymysql.constants import FIELD_TYPE, FLAG

DIRECTORY = pathlib.Path(__file__).resolve().parent
TYPE_NAMES = {number: name for name, number in vars(FIELD_TYPE).items() if name.isupper() and name not in ("CHAR", "INTERVAL")}
FLAG_NAMES = {number: name for name, number in vars(FLAG).items() if name.isupper()}


def flags(bits):
    return " ".join(FLAG_NAMES.get(1 << bit, str(1 << bit)) for bit in range(16) if bits >> bit & 1)


class Server:
    """A connection to one of the compared servers, with a newly created default database."""

    def __init__(self, host, port, user, password, database):
        self.options = {"host": host, "port": port, "user": user, "password": password, "charset": "utf8mb4"}
        self.database = database
        self.connect(create=True)

    def connect(self, create=False):
        self.connection = pymysql.connect(**self.options, conv={}, use_unicode=False, autocommit=True, read_timeout=60,
                                          local_infile=True)
        if create:
            self.run(f"DROP DATABASE IF EXISTS {self.database}")
            self.run(f"CREATE DATABASE {self.database}")
        self.run(f"USE {self.database}")

    def run(self, sql):
        with self.connection.cursor() as cursor:
            cursor.execute(sql)
            return cursor.fetchall()

    def answer(self, sql, rows=True):
        """Runs a statement and returns its result or error as (attribute, value) pairs. Omits the rows if `rows` is false."""
        with self.connection.cursor() as cursor:
            try:
                cursor.execute(sql)
            except pymysql.MySQLError as error:
                if error.args[0] in (2006, 2013):
                    self.connect()
                return [("error", " ".join(str(part) for part in error.args))]
            parts, fields = [], getattr(cursor._result, "fields", [])
            for field in fields:
                parts += [("name", field.name), ("type", TYPE_NAMES[field.type_code]), ("length", field.length),
                          ("decimals", field.scale), ("flags", flags(field.flags)), ("charset", field.charsetnr),
                          ("origin", (field.db, field.table_name, field.org_table, field.org_name))]
            if rows and fields:
                parts.append(("rows", [[text(value) for value in row] for row in cursor.fetchall()]))
            if not fields:
                parts.append(("affected", cursor.rowcount))
            if cursor._result.warning_count:
                cursor.execute("SHOW WARNINGS")
                parts.append(("warnings", [" ".join(text(value) for value in row) for row in cursor.fetchall()]))
        return parts


def lines(name):
    """Returns the lines of a file in this directory, without blank lines and comments."""
    return [line for line in (DIRECTORY / name).read_text().split("\n") if line and not line.startswith(("-- ", "# "))]


def text(value):
    if value is None:
        return "NULL"
    return value.decode("utf8", "backslashreplace") if isinstance(value, bytes) else str(value)


class Comparison:
    """Runs statements on both servers and collects the differences, grouped by attribute and statement family."""

    def __init__(self, options, database):
        self.servers = [Server(options.host, options.port, options.user, options.password, database),
                        Server(options.other_host, options.other_port, options.other_user, options.other_password, database)]
        self.compared = 0
        self.differences = collections.defaultdict(list)

    def both(self, sql):
        for server in self.servers:
            server.run(sql)

    def compare(self, family, sql, rows=True, label=None):
        """Records the differences for a statement and returns both results. `label` replaces the statement in the report."""
        self.compared += 1
        first, second = answers = [server.answer(sql, rows) for server in self.servers]
        if first == second:
            return answers
        sql = label or sql
        if [attribute for attribute, _ in first] != [attribute for attribute, _ in second]:
            self.record_difference("answer", family, sql,
                                   *(next((part for part in answer if part[0] == "error"), answer[1:3] + answer[-1:])
                                     for answer in answers))
            return answers
        for (attribute, ours), (_, theirs) in zip(first, second, strict=True):
            if ours != theirs:
                self.record_difference(attribute, family, sql, ours, theirs)
        return answers

    def record_difference(self, attribute, family, sql, ours, theirs):
        self.differences[attribute, family].append((sql, ours, theirs))

    def report(self, examples):
        """Prints the differences with up to `examples` statements per group. Returns true if there are any."""
        for (attribute, family), found in sorted(self.differences.items(), key=lambda item: -len(item[1])):
            pairs = collections.Counter(shorten(ours, theirs) for _, ours, theirs in found)
            short = [f"{ours} -> {theirs} ({count})" for (ours, theirs), count in pairs.most_common(6) if len(ours + theirs) < 60]
            print(f"{len(found)} x {attribute}: {family}: {', '.join(short)}")
            if isinstance(found[0][1], bool):  # The entry exists on only one server, so its name is enough.
                print("    " + " ".join(sql for sql, _, _ in found[:examples * 50]))
                continue
            for sql, ours, theirs in found[:examples]:
                ours, theirs = shorten(ours, theirs)
                print(f"    {sql}\n        {ours}\n        {theirs}")
        statements = {sql for found in self.differences.values() for sql, _, _ in found}
        print(f"{self.compared} compared, {len(statements)} differ")
        return bool(statements)


def shorten(ours, theirs):
    """Formats two values for the report. Lists of equal length are reduced to their first three differences."""
    if isinstance(ours, list) and isinstance(theirs, list) and len(ours) == len(theirs):
        pairs = [pair for pair in zip(ours, theirs, strict=True) if pair[0] != pair[1]][:3]
        ours, theirs = [pair[0] for pair in pairs], [pair[1] for pair in pairs]
    return tuple(json.dumps(value, ensure_ascii=False, default=text)[:600] for value in (ours, theirs))


def arguments(description):
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    for prefix in ("", "other-"):
        parser.add_argument(f"--{prefix}host", default="127.0.0.1")
        parser.add_argument(f"--{prefix}port", type=int, required=True)
        parser.add_argument(f"--{prefix}user", default="root")
        parser.add_argument(f"--{prefix}password", default="")
    parser.add_argument("--examples", type=int, default=2, help="the number of examples to print for each kind of difference")
    return parser
