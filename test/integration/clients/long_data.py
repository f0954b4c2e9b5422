"""Tests parameters of prepared statements that are sent with COM_STMT_SEND_LONG_DATA."""
import contextlib
import struct

import pymysql
from pymysql.constants import COMMAND, ER, FIELD_TYPE

from lib.test_case import IntegrationTest, check

MAX_ALLOWED_PACKET = 4096


def prepare(connection, sql):
    """Prepares a statement that has one parameter and no result columns, and returns its encoded ID."""
    connection._execute_command(COMMAND.COM_STMT_PREPARE, sql)
    statement_id = connection._read_packet().get_all_data()[1:5]
    connection._read_packet(), connection._read_packet()  # Skip the parameter definition and EOF.
    return statement_id


def execute(connection, statement_id, chunk_sizes, parameter=0):
    """Sends chunks of the given sizes as long data, and then executes the statement."""
    for size in chunk_sizes:
        connection._execute_command(COMMAND.COM_STMT_SEND_LONG_DATA, statement_id + struct.pack("<H", parameter) + b"x" * size)
    connection._execute_command(COMMAND.COM_STMT_EXECUTE, statement_id + struct.pack("<BIBBH", 0, 1, 0, 1, FIELD_TYPE.BLOB))
    connection._read_packet()


class LongData(IntegrationTest):
    @check
    def test_rejected_long_data_fails_the_next_execution(self):
        with self.cluster() as cluster:
            for sql in ("CREATE DATABASE d", "CREATE TABLE d.t (b BLOB)", f"SET GLOBAL max_allowed_packet = {MAX_ALLOWED_PACKET}"):
                cluster.query(sql)
            with contextlib.closing(cluster.connect()) as connection:
                statement_id = prepare(connection, "INSERT INTO d.t VALUES (?)")
                with self.assertRaisesRegex(pymysql.MySQLError, f"{ER.UNKNOWN_ERROR}.*max_allowed_packet"):
                    execute(connection, statement_id, [3000, 3000, 10])
                with self.assertRaisesRegex(pymysql.MySQLError, f"{ER.WRONG_ARGUMENTS}.*mysqld_stmt_send_long_data"):
                    execute(connection, statement_id, [10], parameter=1)
                execute(connection, statement_id, [MAX_ALLOWED_PACKET // 2] * 2)
            self.assertEqual(cluster.query("SELECT LENGTH(b) FROM d.t"), ((MAX_ALLOWED_PACKET,),))
