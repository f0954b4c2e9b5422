"""Generates random statements with derived tables and subqueries, for the tables of random_queries.py."""
from differential.random_queries import COLUMNS, COMPARISONS, Queries

NAMES = ["id", *COLUMNS]


class Subqueries(Queries):
    def condition_on(self, table, columns):
        """Returns a condition that uses only the given columns.

        It avoids LIKE and BINARY, which can distinguish strings that the collation considers equal. It is unspecified
        which of those strings represents a group.
        """
        while True:
            condition = self.condition(table, self.random.randrange(2))
            others = (f"{table}.{name}" for name in NAMES if name not in columns)
            if not any(word in condition for word in (*others, "LIKE", "BINARY")):
                return condition

    def maybe_where(self, table):
        return f" WHERE {self.condition(table, 1)}" if self.random.random() < 0.5 else ""

    def derived_table(self, keys, depth=1):
        """Returns a query that cannot be merged into the outer query. Its columns are `keys` and n."""
        name = self.random.choice("tu")
        source = f"{{{name}}} {name}{self.maybe_where(name)}"
        listed = ", ".join(keys)
        pick = self.random.randrange(8 if depth else 5)
        if pick == 0:
            having = f" HAVING {self.condition_on(name, keys)}" if self.random.random() < 0.5 else ""
            return f"SELECT {listed}, COUNT(*) n FROM {source} GROUP BY {listed}{having}"
        if pick == 1:
            return f"SELECT DISTINCT {listed}, 1 n FROM {source}"
        if pick == 2:
            return f"SELECT {listed}, SUM(id) OVER (PARTITION BY {self.random.choice([listed, keys[0], 'a'])}) n FROM {source}"
        if pick == 3:
            return f"(SELECT {listed}, id n FROM {source} ORDER BY id{self.random.choice(['', ' LIMIT 20'])})"
        if pick == 4:
            listed = ", ".join(f"u.{key}" for key in keys)
            return f"SELECT {listed}, COUNT(*) n FROM {{t}} t LEFT JOIN {{u}} u ON u.id = t.b GROUP BY {listed}"
        if pick == 5:
            return f"SELECT {listed}, SUM(n) n FROM ({self.derived_table(keys, 0)}) y GROUP BY {listed}"
        operation = self.random.choice(["UNION", "UNION ALL", "UNION ALL", "EXCEPT", "INTERSECT"])
        return f"{self.derived_table(keys, 0)} {operation} {self.derived_table(keys, 0)}"

    def select_from_derived_table(self):
        keys = self.random.sample(list(COLUMNS), self.random.randrange(1, 3))
        query, key, where = self.derived_table(keys), keys[0], self.condition_on("x", keys)
        select_list = ", ".join([f"x.{name}" for name in keys if name != "s"] + ["x.n"])
        kind = self.random.choice(["JOIN", "LEFT JOIN", "RIGHT JOIN"])
        join = f"SELECT t.id, {select_list} FROM {{t}} t {kind} ({query}) x ON x.{key} = t.{key} AND t.id < 9"
        return self.random.choice([
            f"SELECT {select_list} FROM ({query}) x WHERE {where}",
            f"{join} WHERE {where}", f"{join} AND {where}",
            f"{join} WHERE {self.condition_on('t', [key])}", f"{join} AND {self.condition_on('t', [key])}",
            f"WITH x AS ({query}) SELECT {select_list} FROM x WHERE {where} UNION ALL SELECT {select_list} FROM x WHERE {self.condition_on('x', keys)}",
        ])

    def subquery_condition(self):
        """Returns an EXISTS or IN condition on the table t."""
        pairs = [self.random.choice([("id", "id"), ("id", "b"), ("b", "id"), ("a", "id"), *((name, name) for name in COLUMNS)])
                 for _ in range(self.random.choice([1, 1, 2]))]
        tables = self.random.choice(["{u} u", "{u} u", "{u} u JOIN {u} v ON v.id = u.b", "{u} v LEFT JOIN {u} u ON u.id = v.b"])
        conditions = [self.condition("u", 1)] if self.random.random() < 0.6 else []
        if self.random.random() < 0.3:
            conditions.append(f"u.b {self.random.choice(COMPARISONS)} t.a")
        negated = self.random.choice(["", "", "NOT "])
        if self.random.random() < 0.4:
            conditions += [f"u.{inner} = t.{outer}" for outer, inner in pairs]
            return f"{negated}EXISTS (SELECT 1 FROM {tables} WHERE {' AND '.join(conditions)})"
        items = ", ".join(f"u.{inner}" for _, inner in pairs)
        query = f"SELECT {items} FROM {tables} WHERE {' AND '.join(conditions) or 'TRUE'}"
        query += self.random.choice(["", "", "", f" GROUP BY {items} HAVING COUNT(*) < 3", f" UNION SELECT {items} FROM {{u}} u WHERE u.id = 3"])
        return f"({', '.join(f't.{outer}' for outer, _ in pairs)}) {negated}IN ({query})"

    def nested_join(self):
        def on(left, right):
            link = self.random.choice([f"{right}.id = {left}.b", f"{right}.id = {left}.id", f"{right}.b = {left}.id",
                                       f"{right}.s = {left}.s AND {right}.a = {left}.a"])
            return link + self.random.choice(["", "", f" AND {self.condition(self.random.choice([left, right]), 0)}"])
        kinds = [self.random.choice(["JOIN", "LEFT JOIN"]) for _ in range(2)]
        last = self.random.choice(["{t} v", f"({{t}} v {kinds[1]} {{u}} w ON {on('v', 'w')})"])
        query = (f"SELECT t.id, u.id AS u_id, v.s FROM {{t}} t LEFT JOIN ({{u}} u {kinds[0]} {last} ON {on('u', 'v')}) "
                 f"ON {on('t', self.random.choice('uuv'))} WHERE t.id < {self.random.choice([2, 9, 30])}")
        return query + self.random.choice(["", " AND v.id IS NULL", f" AND {self.condition('u', 0)}"])

    def select(self):
        if self.random.random() < 0.15:
            return self.nested_join(), False
        if self.random.random() < 0.5:
            return self.select_from_derived_table(), False
        where, predicate = self.random.choice(["TRUE", "t.id < 9", self.condition("t", 1)]), self.subquery_condition()
        return self.random.choice([
            f"SELECT t.id FROM {{t}} t WHERE {where} AND {predicate}",
            f"SELECT t.id, {predicate} FROM {{t}} t WHERE {where}",
            f"SELECT w.id, t.id FROM {{u}} w LEFT JOIN {{t}} t ON t.id = w.b WHERE w.id < 9 AND {predicate}",
        ]), False

    def change(self):
        return f"UPDATE {{t}} t SET t.b = {self.constant('b')} WHERE {self.subquery_condition()}"
