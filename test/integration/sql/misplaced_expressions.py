"""Tries each kind of expression in each clause that accepts one. Many pairs are invalid, but none may crash the server.
"""
import contextlib

import pymysql

from lib.test_case import IntegrationTest, sanitize

CONNECTION_LOST = (2006, 2013)
SETUP_STATEMENTS = [
    "DROP DATABASE IF EXISTS d", "CREATE DATABASE d", "USE d",
    "CREATE TABLE t (a INT PRIMARY KEY, b INT DEFAULT 1, s TEXT, FULLTEXT (s))", "INSERT INTO t VALUES (1, 1, 'word'), (2, NULL, '')",
    "CREATE TABLE u (c INT)", "INSERT INTO u VALUES (1), (2)", "CREATE VIEW v AS SELECT a, b + 1 AS b, s FROM t",
    "CREATE FUNCTION f(x INT) RETURNS INT DETERMINISTIC RETURN x", "CREATE PROCEDURE p(x INT) DO x",
]
EXPRESSIONS = """a; x; t.b; SUM(1); COUNT(*); SUM(a); SUM(x); GROUPING(a); ANY_VALUE(a); GROUP_CONCAT(a ORDER BY b); RANK() OVER ();
SUM(a) OVER (ORDER BY b); RANK() OVER w; (SELECT a); (SELECT x); (SELECT MAX(a)); (SELECT MAX((SELECT a))); (SELECT MAX(c) FROM u WHERE c = a);
(SELECT 1 FROM u WHERE COUNT(*)); EXISTS (SELECT * FROM u WHERE c = a); a IN (SELECT c FROM u WHERE c > b); 1 IN (SELECT c FROM u);
(SELECT z FROM (SELECT a AS z) d); (SELECT z FROM u, LATERAL (SELECT a + c AS z) d LIMIT 1); (WITH w AS (SELECT a AS z) SELECT z FROM w);
(SELECT j FROM JSON_TABLE(JSON_ARRAY(a), '$[*]' COLUMNS (j INT PATH '$')) d); (VALUES ROW(a)); (TABLE u LIMIT 1);
(SELECT c FROM u LIMIT 1 FOR UPDATE);
(1, 2); (SELECT 1, 2); (a, b) = (SELECT 1, 2); VALUES(a); (SELECT VALUES(a)); DEFAULT; DEFAULT(b); (SELECT DEFAULT(b)); MATCH (s) AGAINST ('word');
(SELECT MATCH (s) AGAINST ('word')); MATCH (s) AGAINST (s); @n := a; f(a); f(1); CAST(a AS SIGNED ARRAY); INTERVAL 1 DAY;
NEW.a""".replace("\n", " ").split("; ")
# Each line is a template for one or more statements, separated by " | ".
TEMPLATES = """SELECT {}
SELECT a AS x, {} FROM t
SELECT a AS x, {} FROM v
SELECT COUNT(*) AS x, {} FROM t
SELECT RANK() OVER w AS x, {} FROM t WINDOW w AS ()
SELECT SUM(b) AS x FROM t WHERE {}
SELECT a AS x FROM t LEFT JOIN u ON {}
SELECT a AS x FROM t GROUP BY {}
SELECT SUM(b) AS x FROM t GROUP BY a, {} WITH ROLLUP
SELECT SUM(b) AS x FROM t GROUP BY a WITH ROLLUP HAVING {}
SELECT DISTINCT a AS x FROM t ORDER BY {}
SELECT a AS x, SUM({}) FROM t GROUP BY a
SELECT COUNT(*) AS x, SUM({}) OVER () FROM t GROUP BY a
SELECT a AS x, RANK() OVER w FROM t WINDOW w AS (PARTITION BY {})
SELECT a AS x, SUM(a) OVER (ORDER BY s RANGE INTERVAL ({}) DAY PRECEDING) FROM t
SELECT a AS x, GROUP_CONCAT(a ORDER BY {}) FROM t GROUP BY a
SELECT a AS x, MATCH (s) AGAINST ({}) FROM t
SELECT * FROM t, JSON_TABLE(JSON_ARRAY({}), '$[*]' COLUMNS (j INT PATH '$')) o
SELECT * FROM t, LATERAL (SELECT {} AS y) o
SELECT * FROM (SELECT a AS x, {} AS y FROM t) o WHERE y
SELECT a AS x, (SELECT 1 FROM u HAVING {} LIMIT 1) FROM t
SELECT a, a AS x FROM t UNION SELECT 1, 1 ORDER BY {}
(SELECT *, a AS x FROM t LIMIT 1) ORDER BY {}
WITH RECURSIVE r (a) AS (SELECT 1 UNION SELECT {} FROM r) SELECT * FROM r LIMIT 3
VALUES ROW({})
TABLE t ORDER BY {}
DO {}
SET @v = {}
SET sql_select_limit = {} | SET sql_select_limit = DEFAULT
CALL p({})
SHOW TABLES WHERE {}
SHOW COLUMNS FROM t WHERE {}
HANDLER t OPEN | HANDLER t READ FIRST WHERE {0} | HANDLER t READ `PRIMARY` = ({0}) | HANDLER t CLOSE
BEGIN | INSERT INTO t VALUES (3, {0}, '') | INSERT INTO v (a) VALUES ({0}) | ROLLBACK
BEGIN | INSERT INTO t (a) VALUES (1) ON DUPLICATE KEY UPDATE b = {} | ROLLBACK
BEGIN | INSERT INTO t (a) SELECT c AS x FROM u ON DUPLICATE KEY UPDATE b = {} | ROLLBACK
BEGIN | UPDATE t SET b = {0} | UPDATE t SET b = 2 WHERE {0} | UPDATE v SET s = '' ORDER BY {0} | UPDATE t, u SET c = {0} | ROLLBACK
BEGIN | DELETE FROM t ORDER BY {0} LIMIT 1 | DELETE t FROM t JOIN u ON {0} | ROLLBACK
CREATE TEMPORARY TABLE n (a INT, b INT, s TEXT, y INT AS ({})) | INSERT INTO n (a) VALUES (1) | DROP TEMPORARY TABLE n
CREATE TEMPORARY TABLE n (a INT, b INT, s TEXT, y INT DEFAULT ({})) | INSERT INTO n (a) VALUES (1) | DROP TEMPORARY TABLE n
CREATE TEMPORARY TABLE n (a INT, b INT, s TEXT, CHECK (({}) > 0)) | INSERT INTO n (a) VALUES (1) | DROP TEMPORARY TABLE n
CREATE TEMPORARY TABLE n (a INT, b INT, s TEXT, KEY (({}))) | INSERT INTO n (a) VALUES (1) | DROP TEMPORARY TABLE n
CREATE TABLE n (a INT) PARTITION BY LIST ({0}) (PARTITION p VALUES IN ({0})) | DROP TABLE n
CREATE VIEW n AS SELECT a FROM t WHERE {} WITH CHECK OPTION | BEGIN | INSERT INTO n VALUES (3) | ROLLBACK | DROP VIEW n
CREATE FUNCTION n() RETURNS INT DETERMINISTIC RETURN {} | SELECT n() FROM t | DROP FUNCTION n
CREATE TRIGGER n BEFORE UPDATE ON t FOR EACH ROW SET NEW.b = {} | BEGIN | UPDATE t SET s = 'x' | ROLLBACK | DROP TRIGGER n
CREATE EVENT n ON SCHEDULE EVERY ({}) YEAR DISABLE DO DO 1 | DROP EVENT n""".split("\n")


class MisplacedExpressions(IntegrationTest):
    @sanitize
    def test_no_misplaced_expression_crashes_the_server(self):
        succeeded = 0
        with self.cluster() as cluster, contextlib.closing(cluster.connect(timeout_s=60)) as connection:
            cursor = connection.cursor()
            for sql in SETUP_STATEMENTS:
                cursor.execute(sql)
            for sql in (s for template in TEMPLATES for expression in EXPRESSIONS for s in template.format(expression).split(" | ")):
                try:
                    cursor.execute(sql)
                    succeeded += 1
                except pymysql.MySQLError as error:
                    self.assertNotIn(error.args[0], CONNECTION_LOST, sql)
        self.assertGreater(succeeded, len(TEMPLATES) * len(EXPRESSIONS) // 2, "too few statements succeeded for the test to be meaningful")
