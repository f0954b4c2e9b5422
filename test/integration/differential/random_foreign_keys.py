"""Generates random scripts of changes to tables that have triggers and foreign keys, including self-references.

The results do not depend on the query plan, because each statement that affects several rows specifies their order.
"""
import random

TABLES = "abc"
ACTIONS = ["CASCADE", "CASCADE", "SET NULL", "RESTRICT"]


class ForeignKeyScript:
    def __init__(self, seed):
        self.rng = random.Random(seed)

    def one_of(self, *choices):
        return self.rng.choice(choices)

    def number(self):
        return self.rng.randrange(1, 7)

    def reference(self):
        return self.one_of("NULL", self.number(), self.number())

    def definitions(self):
        for table in TABLES:
            yield f"CREATE TABLE {table} (id INT PRIMARY KEY, p INT, q INT, u INT UNIQUE, n INT NOT NULL CHECK (n < 9), KEY (p), KEY (q))"
        yield "CREATE TABLE log (what CHAR(9), id INT, p INT, n INT)"
        for table in TABLES:
            for column, key in self.rng.sample([("p", "id"), ("q", "u")], self.one_of(1, 1, 2)):
                yield (f"ALTER TABLE {table} ADD FOREIGN KEY ({column}) REFERENCES {self.one_of(*TABLES)} ({key}) "
                       f"ON DELETE {self.one_of(*ACTIONS)} ON UPDATE {self.one_of(*ACTIONS)}")
            event, row = self.one_of(("INSERT", "NEW"), ("UPDATE", "NEW"), ("UPDATE", "OLD"), ("DELETE", "OLD"))
            yield (f"CREATE TRIGGER on_{table} {self.one_of('BEFORE', 'AFTER')} {event} ON {table} FOR EACH ROW "
                   f"INSERT INTO log VALUES ('{event} {table}', {row}.id, {row}.p, {row}.n)")

    def row(self):
        return f"({self.number()}, {self.reference()}, {self.reference()}, {self.reference()}, {self.number()})"

    def change(self):
        table, ignore = self.one_of(*TABLES), self.one_of("", "IGNORE ")
        rows = ", ".join(self.row() for _ in range(self.one_of(1, 4)))
        where = f"WHERE id {self.one_of('=', '>', '<')} {self.number()} ORDER BY id {self.one_of('ASC', 'DESC')}"
        assignment = self.one_of(f"p = {self.reference()}", f"q = {self.reference()}", f"u = {self.reference()}", "u = id", "p = id",
                                 "n = n + 2", f"id = {self.number()}", "id = id + 1", "n = COALESCE(p, 0), p = q")
        return self.one_of(f"INSERT IGNORE INTO {table} VALUES {rows}", f"INSERT IGNORE INTO {table} VALUES {rows}",
                           f"INSERT INTO {table} VALUES {self.row()} ON DUPLICATE KEY UPDATE {assignment}",
                           f"REPLACE INTO {table} VALUES {self.row()}", f"UPDATE {ignore}{table} SET {assignment} {where}",
                           f"UPDATE {ignore}{table} SET {assignment} {where}", f"DELETE {ignore}FROM {table} {where}")

    def script(self, changes):
        """Yields (session name, statement) pairs."""
        for definition in self.definitions():
            yield "own", definition
        for _ in range(changes):
            yield "own", self.change()
            yield "own", " UNION ALL ".join(f"SELECT '{table}', {table}.* FROM {table}" for table in TABLES)
        for table in TABLES:
            for key in "pqu":
                yield "own", f"SELECT {key}, id FROM {table} FORCE INDEX ({key})"
        yield "own", "SELECT * FROM log"
