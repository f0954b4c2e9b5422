#!/usr/bin/python3
"""Runs invalid statements on two servers and prints the differences between their errors.

    errors.py --port 3306 --password secret --other-port 3307 [--seed 1] [--count 5000] [--only CREATE]

The statements in invalid_statements.sql run first. They are followed by random mutations of those in valid_statements.sql,
in which a token is removed, repeated, inserted or replaced, or the statement is truncated.
"""
import random
import re
import sys

from two_servers import Comparison, arguments, lines

DEFINITIONS = """
CREATE TABLE t (id INT PRIMARY KEY, a INT, b VARCHAR(10), c DATE, KEY (a))
CREATE TABLE u (id INT PRIMARY KEY, a INT NOT NULL, e INT UNIQUE)
INSERT INTO t VALUES (1, 1, 'x', '2020-01-01'), (2, 2, 'y', NULL)
INSERT INTO u VALUES (1, 1, 1), (2, 2, 2)
CREATE VIEW w AS SELECT a, COUNT(*) AS n FROM t GROUP BY a
CREATE PROCEDURE p (IN x INT, OUT y INT) SET y = x
CREATE FUNCTION f (x INT) RETURNS INT DETERMINISTIC RETURN x + 1
CREATE TRIGGER g BEFORE INSERT ON u FOR EACH ROW SET NEW.a = 1
CREATE EVENT e ON SCHEDULE EVERY 1 DAY DISABLE DO SET @a = 1
""".strip().split("\n")
OTHER_WORDS = "SELECT FROM WHERE ( ) , = 1 'x' x t.a INT TABLE BY ON AND NULL ; * -- . @a ? NOT IN AS".split()
TOKEN = re.compile(r"'[^']*'|\"[^\"]*\"|\w+|[^\w\s]")


class Mutator:
    """Introduces random errors into valid statements."""

    def __init__(self, seed):
        self.random = random.Random(seed)

    def mutate(self, statement):
        spans = [match.span() for match in TOKEN.finditer(statement)]
        begin, end = spans[self.random.randrange(1, len(spans))]
        word = statement[begin:end]
        kind = self.random.randrange(6)
        if kind == 0:
            word = ""
        elif kind == 1:
            word = f"{word} {word}"
        elif kind == 2:
            word = self.random.choice(OTHER_WORDS)
        elif kind == 3:
            word = f"{self.random.choice(OTHER_WORDS)} {word}"
        elif kind == 4:
            return statement[:begin].rstrip()
        else:
            word = f"\n{word}\n{self.random.choice(OTHER_WORDS)}"
        return statement[:begin] + word + statement[end:]


def prepare(comparison):
    for server in comparison.servers:
        server.answer("ROLLBACK")
        server.answer("UNLOCK TABLES")
        server.run("DROP USER IF EXISTS x@localhost")
        server.run("CREATE USER IF NOT EXISTS boss@localhost")
        server.run("SET SESSION sql_mode = DEFAULT, autocommit = 1")
        server.run("SET NAMES utf8mb4")
        server.run("DROP DATABASE IF EXISTS compare_errors")
        server.run("CREATE DATABASE compare_errors")
        server.run("USE compare_errors")
        for definition in DEFINITIONS:
            server.run(definition)


def main():
    parser = arguments(__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=2000)
    parser.add_argument("--only", default="", help="run only the statements that contain this text")
    options = parser.parse_args()
    comparison = Comparison(options, "compare_errors")
    mutator = Mutator(options.seed)
    valid = [statement for statement in lines("valid_statements.sql") if options.only in statement]
    statements = [invalid for invalid in lines("invalid_statements.sql") if options.only in invalid]
    statements += [mutator.mutate(valid[number % len(valid)]) for number in range(options.count)] if valid else []
    stale = True
    for statement in statements:
        if stale:
            prepare(comparison)
        answers = comparison.compare(statement.split()[0] if statement.split() else "", statement)
        # A statement that succeeded may have changed the schema or data, so they must be recreated.
        stale = any(not answer or answer[0][0] != "error" for answer in answers)
    return comparison.report(options.examples)


if __name__ == "__main__":
    sys.exit(main())
