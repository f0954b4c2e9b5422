"""Generates random scripts in which three sessions take turns. The results depend on neither query plans nor timing.

The session `other` changes rows in autocommit mode. The session `own` runs transactions that take a snapshot, let
`other` continue, and then change rows that are newer than the snapshot. The session `old` only reads, from a snapshot
that it rarely renews. No session waits for a lock, because `other` pauses while `own` holds any.
"""
import random

KEYS = ["KEY ka (a)", "KEY kab (a DESC, b)", "KEY ks (s(2))", "KEY kg (g)", "KEY kf ((a * b))", "KEY kl (l(3))",
        "KEY kj ((CAST(j->'$.tags' AS UNSIGNED ARRAY)))"]
PARTITIONS = ["PARTITION BY HASH (id) PARTITIONS 3",
              "PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (6), PARTITION high VALUES LESS THAN MAXVALUE)"]
ACTIONS = ["CASCADE", "SET NULL", "RESTRICT"]
ROW = "id, a, b, u, s, g, MD5(l), j"


class InterleavingScript:
    def __init__(self, seed, with_keys):
        """If `with_keys` is true, adds secondary indexes that affect no result. The script is otherwise the same."""
        self.rng = random.Random(seed)
        self.with_keys = with_keys

    def one_of(self, *choices):
        return self.rng.choice(choices)

    def number(self):
        return self.rng.randrange(12)

    def small_value(self):
        return self.one_of("NULL", *range(5))

    def definitions(self):
        partitions = self.one_of("", "", *PARTITIONS)
        optional = self.rng.sample(KEYS, 4)
        keys = ["KEY ku (u)" if partitions else "UNIQUE ku (u)", *(optional if self.with_keys else [])]
        yield (f"CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT, u INT, s VARCHAR(9), l LONGTEXT, j JSON, "
               f"g INT AS (a + b) {self.one_of('VIRTUAL', 'STORED')}, {', '.join(keys)}) {partitions}")
        parent = "" if partitions else (f", FOREIGN KEY (t_id) REFERENCES t (id) ON DELETE {self.one_of(*ACTIONS)} "
                                        f"ON UPDATE {self.one_of(*ACTIONS)}")
        yield f"CREATE TABLE child (id INT PRIMARY KEY, t_id INT, n INT, KEY (t_id, n){parent})"
        yield "CREATE TABLE log (id INT, a INT, KEY (a))"
        if self.one_of(True, False):
            yield "CREATE TRIGGER logged AFTER UPDATE ON t FOR EACH ROW INSERT INTO log VALUES (OLD.id, NEW.a)"

    def values(self):
        return {"id": self.number(), "a": self.small_value(), "b": self.small_value(), "u": self.one_of("NULL", self.number(), self.number()),
                "s": self.one_of("NULL", "'ab'", "'abc'", "'AB'", "'b'"),
                "l": f"REPEAT('{self.one_of(*'xyz')}', {self.one_of(1, 5, 20000, 70000, 140000)})",
                "j": f"JSON_OBJECT('n', 'name', 'tags', JSON_ARRAY({self.number()}, {self.number()}))"}

    def condition(self):
        n = self.rng.randrange(5)
        return self.one_of(f"id = {self.number()}", f"id = {self.number()}", f"id > {self.number()}", f"a = {n}", f"a >= {n}",
                           "a IS NULL", f"u = {self.number()}", f"u < {self.number()}", f"g = {n}", f"a * b = {n}", "s = 'ab'",
                           "s LIKE 'a%'", "l LIKE 'x%'", f"{self.number()} MEMBER OF (j->'$.tags')", f"(a = {n} OR u = {n})")

    def assignment(self):
        computed = ["a = b", "b = b + 1", "l = CONCAT(l, 'w')", "l = LEFT(l, 66000)", "j = JSON_SET(j, '$.n', 'n')",
                    f"j = JSON_REPLACE(j, '$.tags[0]', {self.number()})"]
        return self.one_of(*computed, *(f"{name} = {value}" for name, value in self.values().items()))

    def insertion(self):
        rows = ", ".join(f"({', '.join(map(str, self.values().values()))})" for _ in range(self.one_of(1, 1, 3)))
        into = f"INTO t ({', '.join(self.values())}) VALUES {rows}"
        return self.one_of(f"INSERT {into}", f"INSERT IGNORE {into}", f"INSERT {into} ON DUPLICATE KEY UPDATE b = VALUES(a), s = 'b'")

    def change(self):
        return self.one_of(
            self.insertion(), self.insertion(),
            f"UPDATE t SET {self.assignment()} WHERE {self.condition()} ORDER BY id",
            f"UPDATE IGNORE t SET {self.assignment()}, {self.assignment()} WHERE {self.condition()} ORDER BY id LIMIT 3",
            f"DELETE FROM t WHERE {self.condition()} ORDER BY id LIMIT 2",
            f"INSERT IGNORE INTO child VALUES ({self.number()}, {self.number()}, 0), ({self.number()}, {self.number()}, 1)",
            f"UPDATE child, t SET n = n + 1 WHERE t.id = t_id AND t.a = {self.small_value()}",
            f"UPDATE log SET a = {self.small_value()} WHERE id = {self.number()}")

    def query(self):
        return self.one_of(
            f"SELECT {ROW} FROM t WHERE {self.condition()}", f"SELECT id FROM t WHERE {self.condition()}",
            f"SELECT id, a FROM t WHERE {self.condition()} ORDER BY a DESC, id DESC LIMIT 3",
            "SELECT COUNT(*), COUNT(u) FROM t", "SELECT MIN(a), MAX(a) FROM t", "SELECT a, COUNT(*) FROM t GROUP BY a",
            "SELECT t.id, child.id, n FROM t LEFT JOIN child ON t_id = t.id", f"SELECT id FROM child WHERE t_id = {self.number()}",
            "SELECT id FROM t WHERE a IN (SELECT a FROM log)", f"SELECT * FROM log WHERE a > {self.small_value()}")

    def transaction(self):
        yield "own", f"SET TRANSACTION ISOLATION LEVEL {self.one_of('READ COMMITTED', *['REPEATABLE READ'] * 3)}"
        yield "own", "BEGIN"
        yield "own", "SELECT COUNT(*) FROM t"
        for _ in range(self.rng.randrange(8)):
            yield "other", self.change()
        yield "own", "SAVEPOINT p"
        for _ in range(self.rng.randrange(16)):
            yield self.one_of(*[("own", self.change())] * 4, *[("own", self.query())] * 5, ("old", self.query()),
                              ("own", f"SELECT {ROW} FROM t WHERE {self.condition()} FOR UPDATE"),
                              ("own", self.one_of("SAVEPOINT p", "ROLLBACK TO p")))
        yield "own", self.one_of("COMMIT", "COMMIT", "ROLLBACK")
        yield "other", f"SELECT {ROW} FROM t"

    def script(self, transactions):
        """Yields (session name, statement) pairs."""
        for definition in self.definitions():
            yield "other", definition
        for number in range(transactions):
            if number % 5 == 0:
                yield "old", "START TRANSACTION WITH CONSISTENT SNAPSHOT"
            yield from self.transaction()
        yield "old", "COMMIT"
