"""Provides a client of the binary log, a real MySQL replica, and a base class for the tests of both."""
import collections
import contextlib
import pathlib
import struct
import sys
import unittest
import uuid
import zlib

import pymysql

from lib.cluster import Failure, eventually
from lib.test_case import IntegrationTest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "sql"))
import mysql_server  # noqa: E402

COM_BINLOG_DUMP, COM_BINLOG_DUMP_GTID = 0x12, 0x1e
QUERY, ROTATE, FORMAT, XID, TABLE_MAP, HEARTBEAT, WRITE_ROWS, GTID, PREVIOUS_GTIDS = 2, 4, 15, 16, 19, 27, 30, 33, 35
FATAL_ERROR_READING_BINLOG = 1236

Event = collections.namedtuple("Event", "type end_position body raw")


def enable_binlog(cluster):
    cluster["parameters"] = {"binlog_format": "ROW"}


def run(connection, *statements):
    """Runs the statements and returns the rows of the last one."""
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def position_of(connection):
    """Returns the current file and position."""
    return run(connection, "SHOW BINARY LOG STATUS")[0][:2]


def encode_gtids(text):
    sources = [member.strip().split(":") for member in text.split(",") if member.strip()]
    encoded = struct.pack("<Q", len(sources))
    for source, *intervals in sources:
        encoded += uuid.UUID(source).bytes + struct.pack("<Q", len(intervals))
        for interval in intervals:
            encoded += struct.pack("<QQ", int(interval.split("-")[0]), int(interval.split("-")[-1]) + 1)
    return encoded


def start_dump(connection, file="", position=4, gtids=None, follow=False):
    """Asks for the log by file and position or, if `gtids` is given, for the transactions that are not in that set."""
    run(connection, "SET @source_binlog_checksum = @@global.binlog_checksum")
    flags_and_id = struct.pack("<HI", 0 if follow else 1, 77)
    if gtids is None:
        connection._execute_command(COM_BINLOG_DUMP, struct.pack("<I", position) + flags_and_id + file.encode())
    else:
        encoded = encode_gtids(gtids)
        connection._execute_command(COM_BINLOG_DUMP_GTID, flags_and_id + struct.pack("<IQI", 0, 4, len(encoded)) + encoded)


def read_events(connection):
    """Yields the events of a dump, after verifying their sizes and checksums."""
    while (packet := connection._read_packet().get_all_data())[0] == 0:
        raw = packet[1:]
        _, kind, _, size, end_position, _ = struct.unpack_from("<IBIIIH", raw)
        if size != len(raw) or struct.pack("<I", zlib.crc32(raw[:-4])) != raw[-4:]:
            raise Failure(f"the event of type {kind} that ends at {end_position} is corrupt")
        yield Event(kind, end_position, raw[19:-4], raw)


def dump(connection, *arguments, **options):
    """Returns the events up to the end of the log, and closes the connection."""
    with contextlib.suppress(pymysql.err.InterfaceError), contextlib.closing(connection):
        start_dump(connection, *arguments, **options)
        return list(read_events(connection))


def gtid_numbers(events):
    return [struct.unpack_from("<Q", event.body, 17)[0] for event in events if event.type == GTID]


class MySqlReplica(mysql_server.MySqlServer):
    """A MySQL 8.0 server that can follow a cluster. Creating it skips the test if MySQL cannot be installed."""

    def __init__(self, settings=()):
        try:
            programs = mysql_server.programs()
        except mysql_server.Missing as reason:
            raise unittest.SkipTest(str(reason)) from reason
        super().__init__(programs, ("--server-id=2", "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--report-host=replica",
                                    "--innodb-flush-log-at-trx-commit=2", *settings))

    def connect(self, **options):
        return pymysql.connect(**{"host": "127.0.0.1", "port": self.port, "user": "root", "autocommit": True, **options})

    def execute(self, *statements):
        with self.connect() as connection:
            return run(connection, *statements)

    def follow(self, port, start="SOURCE_AUTO_POSITION = 1", host="127.0.0.1", password="secret"):
        self.execute("STOP REPLICA", f"CHANGE REPLICATION SOURCE TO SOURCE_HOST = '{host}', SOURCE_PORT = {port}, SOURCE_USER = 'admin', "
                     f"SOURCE_PASSWORD = '{password}', GET_SOURCE_PUBLIC_KEY = 1, SOURCE_CONNECT_RETRY = 1, {start}", "START REPLICA")

    def errors(self):
        """Returns the errors that have stopped replication."""
        return self.execute("SELECT last_error_message FROM performance_schema.replication_applier_status_by_worker WHERE last_error_number UNION "
                            "SELECT last_error_message FROM performance_schema.replication_applier_status_by_coordinator WHERE last_error_number UNION "
                            "SELECT last_error_message FROM performance_schema.replication_connection_status "
                            "WHERE last_error_number AND service_state = 'OFF'")

    def catch_up(self, cluster, timeout_s=60):
        """Waits until the replica has applied everything that the cluster has logged."""
        gtids = cluster.query("SHOW BINARY LOG STATUS")[0][4]
        eventually(lambda: self.execute(f"SELECT WAIT_FOR_EXECUTED_GTID_SET('{gtids}', 1)") == ((0,),) or self.errors(), timeout_s, "the replica")
        if errors := self.errors():
            raise Failure(f"replication has stopped: {errors}")


def contents_of(connection, database):
    """Returns the definitions and the sorted rows of a database."""
    run(connection, "SET time_zone = '+00:00', sql_mode = ''")
    contents = {"columns": sorted(run(connection, "SELECT table_name, ordinal_position, column_name, column_type, is_nullable "
                                                  f"FROM information_schema.columns WHERE table_schema = '{database}'"))}
    for kind, column, table in (("trigger", "trigger_name", "triggers"), ("routine", "routine_name", "routines"), ("event", "event_name", "events"),
                                ("table", "table_name", "views")):
        contents[table] = sorted(run(connection, f"SELECT {column}, definer FROM information_schema.{table} WHERE {kind}_schema = '{database}'"))
    for table, _ in run(connection, f"SHOW FULL TABLES FROM {database} WHERE table_type = 'BASE TABLE'"):
        columns = ", ".join(f"`{column[2]}`" for column in contents["columns"] if column[0] == table)
        contents[f"rows of {table}"] = sorted(run(connection, f"SELECT {columns} FROM {database}.`{table}`"), key=repr)
    return contents


class BinlogTest(IntegrationTest):
    maxDiff = 4000

    def assertReplicated(self, cluster, replica, database):
        replica.catch_up(cluster)
        with cluster.connect(timeout_s=60) as source, replica.connect() as target:
            self.assertEqual(contents_of(source, database), contents_of(target, database))
