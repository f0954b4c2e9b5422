"""Tests the insert id of the OK packet, which drivers report as lastrowid or insertId."""
import contextlib

from lib.test_case import IntegrationTest, check

GET_OR_CREATE = "INSERT INTO tags (name) VALUES ('a') ON DUPLICATE KEY UPDATE id = LAST_INSERT_ID(id)"

STEPS = [
    ("CREATE TABLE tags (id INT AUTO_INCREMENT PRIMARY KEY, name CHAR(3) UNIQUE)", 0),
    (GET_OR_CREATE, 1),
    (GET_OR_CREATE, 1),
    ("INSERT INTO tags (name) VALUES ('a') ON DUPLICATE KEY UPDATE name = name", 0),
    ("CREATE TABLE counters (name CHAR(1) PRIMARY KEY, n INT)", 0),
    ("INSERT INTO counters VALUES ('a', 4), ('b', 4)", 0),
    ("UPDATE counters SET n = LAST_INSERT_ID(n + 1) WHERE name = 'a'", 5),
    ("UPDATE counters SET n = LAST_INSERT_ID(n + 1) WHERE name = 'b'", 5),
    ("UPDATE counters SET n = LAST_INSERT_ID(n + 1) WHERE name = 'z'", 0),
    ("UPDATE counters SET n = LAST_INSERT_ID() + 1", 0),
    ("INSERT INTO counters VALUES ('c', LAST_INSERT_ID(5))", 5),
    ("INSERT INTO tags VALUES (7, 'b'), (7, 'c'), (24, 'd') ON DUPLICATE KEY UPDATE name = 'e'", 24),
    ("INSERT INTO tags VALUES (-2, 'f')", 2**64 - 2),
    ("INSERT INTO tags SELECT 30, 'g'", 30),
    ("INSERT INTO tags SELECT 31, 'h' ON DUPLICATE KEY UPDATE name = 'i'", 0),
    ("CREATE TABLE copied (id INT AUTO_INCREMENT PRIMARY KEY) SELECT name FROM counters", 1),
]


class InsertIds(IntegrationTest):
    @check
    def test_reports_the_argument_of_last_insert_id_even_if_it_is_unchanged(self):
        with self.cluster() as cluster, contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
            cursor.execute("CREATE DATABASE d")
            cursor.execute("USE d")
            for statement, insert_id in STEPS:
                cursor.execute(statement)
                self.assertEqual(cursor.lastrowid, insert_id, statement)
