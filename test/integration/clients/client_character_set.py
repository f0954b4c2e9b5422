"""Tests that statements and error messages use the character set of the client."""
import contextlib
import struct

import pymysql
from pymysql.constants import COMMAND, ER

from lib.test_case import IntegrationTest, check


def prepare_and_execute(connection, sql):
    """Runs a statement that has no parameters and no result columns over the binary protocol."""
    connection._execute_command(COMMAND.COM_STMT_PREPARE, sql)
    statement_id = connection._read_packet().get_all_data()[1:5]
    connection._execute_command(COMMAND.COM_STMT_EXECUTE, statement_id + struct.pack("<BI", 0, 1))
    connection._read_packet()


def error_message(connection, sql):
    """Returns the message of the error packet that `sql` causes, as bytes."""
    connection._execute_command(COMMAND.COM_QUERY, sql)
    length = int.from_bytes(connection._read_bytes(4)[:3], "little")
    return connection._read_bytes(length)[9:]  # Skip the marker, the error number and the SQLSTATE.


class ClientCharacterSet(IntegrationTest):
    @check
    def test_prepared_statements_and_errors_are_converted(self):
        with self.cluster() as cluster:
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (`größe` VARCHAR(9) CHARACTER SET latin1 PRIMARY KEY)")
            insert = "INSERT INTO d.t (`größe`) VALUES ('Köln')"
            with contextlib.closing(cluster.connect(charset="latin1")) as connection:
                prepare_and_execute(connection, insert)
                with self.assertRaisesRegex(pymysql.MySQLError, str(ER.DUP_ENTRY)):
                    prepare_and_execute(connection, insert)
            self.assertEqual(cluster.query("SELECT HEX(`größe`) FROM d.t"), (("4BF66C6E",),))
            for charset, codec in ("latin1", "cp1252"), ("utf8mb4", "utf-8"):
                with contextlib.closing(cluster.connect(charset=charset)) as connection:
                    self.assertEqual(error_message(connection, insert),
                                     "Duplicate entry 'Köln' for key 't.PRIMARY'".encode(codec))
