"""Generates queries on the tables of tables.py. The result of each is small and does not depend on the plan."""
import random

from .tables import COLUMNS, SUM

CHECKSUM = "COUNT(*), SUM(t.id), SUM(LENGTH(t.doc))"


class Query:
    """Queries with the same `seed` differ only in their literals, which `variant` selects. They can therefore share a cached plan."""

    def __init__(self, tables, seed, variant):
        self.form, self.values = random.Random(seed), random.Random(f"{seed} {variant}")
        self.t, self.u = self.form.sample(tables, 2)
        generate = self.form.choice([
            self.skew, self.skew, self.nested_conditions, self.nested_conditions, self.intersection, self.intersection, self.keyset,
            self.skip_scan, self.loose_scan, self.extremes, self.first_rows, self.functional_index, self.collation, self.join, self.join,
            self.converted_join, self.null_safe_join, self.join_with_or, self.view, self.subquery])
        self.kind, self.sql = generate.__name__.replace("_", " "), generate()

    def index(self, table, parts=1):
        return self.form.choice([index for index in table.indexes if len(index) >= parts])

    def value(self, table, column):
        """Returns the value of a random row, which tends to be frequent, or a random value, which tends to be rare."""
        value = self.values.choice(table.literals[column])
        return value if value != "NULL" and self.values.random() < 0.4 else self.values.choice(table.distinct[column])

    def comparison(self, table, alias, column):
        distinct = table.distinct[column]
        first = self.values.randrange(len(distinct))
        run, value = distinct[first:first + self.values.choice([2, 30])], self.value(table, column)
        return f"{alias}.{column} " + self.form.choice([
            f"= {value}", f"= {value}", f"= {value}", f"<=> {value}", f"<> {value}", f"< {value}", f">= {value}", "IS NULL",
            f"BETWEEN {run[0]} AND {run[-1]}", f"IN ({value}, {run[0]}, {run[-1]})"])

    def on_index(self, table, alias):
        index = self.index(table)
        return " AND ".join(self.comparison(table, alias, column) for column in index[:self.form.randint(1, len(index))])

    def tree(self, depth, operator="OR"):
        if depth == 0:
            return f"({self.on_index(self.t, 't')})"
        operands = [self.tree(self.form.randrange(depth), "AND" if operator == "OR" else "OR") for _ in range(self.form.randint(2, 3))]
        return f"({f' {operator} '.join(operands)})"

    def few_rows(self):
        first = self.values.randrange(self.t.rows)
        return f"t.id BETWEEN {first} AND {first + 4}"

    def select(self, condition, columns=CHECKSUM):
        return f"SELECT {columns} FROM {self.t.name} t WHERE {condition}"

    def joined(self, on, where):
        return f"SELECT {CHECKSUM}, SUM(u.c) FROM {self.t.name} t {self.form.choice(['JOIN', 'LEFT JOIN'])} {self.u.name} u ON {on} WHERE {where}"

    # The kinds of queries.

    def skew(self):
        return self.select(f"{self.on_index(self.t, 't')} AND {self.on_index(self.t, 't')}")

    def nested_conditions(self):
        return self.select(self.tree(self.form.randint(1, 3), self.form.choice(["OR", "OR", "AND"])))

    def intersection(self):
        columns = [index[0] for index in self.t.indexes if len(index) == 1]
        row = self.values.randrange(self.t.rows)
        return self.select(" AND ".join(f"{column} <=> {self.t.literals[column][row]}" for column in columns))

    def keyset(self):
        columns = [*self.index(self.t), "id"]
        operator, direction = self.form.choice([(">", ""), ("<", " DESC")])
        condition = f"id {operator} {self.value(self.t, 'id')}"
        for column in reversed(columns[:-1]):
            value = self.value(self.t, column)
            condition = f"({column} {operator} {value} OR {column} = {value} AND {condition})"
        return self.select(condition, "id, doc") + f" ORDER BY {', '.join(column + direction for column in columns)} LIMIT 10"

    def skip_scan(self):
        return self.select(self.comparison(self.t, "t", self.index(self.t, 2)[1]), "COUNT(*), SUM(id)")

    def loose_scan(self):
        *groups, last = self.index(self.t, 2)
        condition = self.form.choice(["TRUE", self.comparison(self.t, "t", last), self.comparison(self.t, "t", groups[-1])])
        listed, aggregates = ", ".join(groups), self.form.choice([f"MIN({last})", f"MAX({last})", f"MIN({last}), MAX({last})", "1"])
        return self.select(condition, f"{listed}, {aggregates}") + f" GROUP BY {listed} ORDER BY {listed} LIMIT 400"

    def extremes(self):
        *fixed, last = self.index(self.t)
        return self.select(" AND ".join(f"{column} = {self.value(self.t, column)}" for column in fixed) or "TRUE", f"MIN({last}), MAX({last})")

    def first_rows(self):
        direction = self.form.choice(["", " DESC"])
        order = ", ".join(column + direction for column in (*self.form.choice([[], self.index(self.t)]), "id"))
        return self.select(self.on_index(self.t, "t"), "id, doc") + f" ORDER BY {order} LIMIT 10"

    def functional_index(self):
        expression, value = self.t.expression.format("t."), self.value(self.t, "c" if self.t.expression == SUM else "name")
        return self.form.choice([self.select(f"{expression} = {value}"), self.select(f"{expression} = {value} OR {self.few_rows()}"),
                                 self.select("TRUE", "id") + f" ORDER BY {expression}, id LIMIT 10"])

    def collation(self):
        column = self.form.choice(["name", "ref_text"])
        return self.select(f"{column} = {self.value(self.t, column)} COLLATE utf8mb4_bin")

    def join(self):
        conditions = self.form.sample([self.on_index(self.t, "t"), self.on_index(self.u, "u")], self.form.randint(1, 2))
        return self.joined(self.form.choice(["u.id = t.ref", "u.ref = t.id"]), " AND ".join(conditions))

    def converted_join(self):
        return self.joined(f"u.{self.form.choice(['id', 'ref'])} = t.ref_text", self.few_rows())

    def null_safe_join(self):
        return self.joined("u.{0} <=> t.{0}".format(self.index(self.u)[0]), self.few_rows())

    def join_with_or(self):
        return self.joined("u.id = t.ref OR u.{0} = t.{0}".format(self.index(self.u)[0]), self.few_rows())

    def view(self):
        view = f"{self.u.name}_{self.form.choice(['computed', 'grouped'])}"
        link = self.form.choice(["id", "ref", "a"])
        return f"SELECT t.id, v.flag, v.amount FROM {self.t.name} t LEFT JOIN {view} v ON v.link = t.{link} WHERE {self.few_rows()}"

    def subquery(self):
        source = f"FROM {self.u.name} u WHERE {self.on_index(self.u, 'u')}"
        test = self.form.choice([f"t.id IN (SELECT u.ref {source})", f"t.ref IN (SELECT u.id {source})",
                                 f"EXISTS (SELECT 1 {source} AND u.ref = t.id)", f"NOT EXISTS (SELECT 1 {source} AND u.id = t.ref)"])
        return self.select(f"{test} AND {self.comparison(self.t, 't', self.form.choice(COLUMNS))}")


def make_queries(tables, seed, count):
    """Yields `count` forms of queries in four variants each. The plan cache reuses a plan from the third execution."""
    for number in range(count):
        for variant in range(4):
            yield Query(tables, f"{seed} {number}", variant)
