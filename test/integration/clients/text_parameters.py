"""Tests numbers that a client sends as strings in the binary protocol."""
import contextlib
import struct
from decimal import Decimal

from pymysql.constants import COMMAND, FIELD_TYPE

from lib.test_case import IntegrationTest


def execute_with_strings(connection, sql, values):
    """Prepares a statement without result columns, and executes it with up to eight short strings."""
    connection._execute_command(COMMAND.COM_STMT_PREPARE, sql)
    statement_id = connection._read_packet().get_all_data()[1:5]
    for _ in range(len(values) + 1):  # Skip the parameter definitions and EOF.
        connection._read_packet()
    types = struct.pack("<H", FIELD_TYPE.VAR_STRING) * len(values)
    data = b"".join(bytes([len(value)]) + value for value in values)
    connection._execute_command(COMMAND.COM_STMT_EXECUTE, statement_id + struct.pack("<BIBB", 0, 1, 0, 1) + types + data)
    connection._read_packet()


class TextParameters(IntegrationTest):
    def test_strings_take_the_type_of_their_context(self):
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as connection:
            for sql in ("CREATE DATABASE d", "CREATE TABLE d.t (balance DECIMAL(36, 18), serial BIGINT)",
                        "INSERT INTO d.t VALUES (1234.123456789012345678, 9007199254740993)"):
                cluster.query(sql)
            execute_with_strings(connection, "UPDATE d.t SET balance = balance + ?, serial = serial + ? LIMIT ?", [b"0.1", b"2", b"1"])
            self.assertEqual(cluster.query("SELECT * FROM d.t"), ((Decimal("1234.223456789012345678"), 9007199254740995),))
