"""Generates SELECT statements over tables, views and derived tables.

Avoids "results that depend on the order of reading" (see tolerated.py).
"""
from .column_types import EXACT_NUMBERS
from .expressions import measure, scope_of
from .steps import Step, comma_list, removable


def grouping_key(reference, column):
    """Returns the expression by which GROUP BY and DISTINCT read the column. Avoids "groups of equal values that differ"."""
    if column.type.has_empty_member:
        return f"CONCAT({reference})"
    return f"{reference} + 0" if column.family == "float" else reference


def nested_partitioning_columns(sources, kinds):
    """Returns the partitioning columns of the views, derived tables and joins that an outer join can replace with NULL.

    `sources` has the table, the table reference and the alias of each operand. `kinds` has the kind of each join.
    """
    columns = set()
    for position, (table, reference, alias) in enumerate(sources):
        is_inner = (position > 0 and kinds[position - 1] == "LEFT ") or "RIGHT " in kinds[position:]
        is_nested = reference != f"{table.name} {alias}" or (position < 2 and kinds[1:] == ["RIGHT "])
        if table.partitioning and is_inner and is_nested:
            columns.add(f"{alias}.{table.partitioning.column}")
    return columns


class Queries:
    def __init__(self, schema, expressions):
        self.schema, self.form, self.expressions = schema, schema.form, expressions

    def select(self, table):
        return self.form.weighted({self.ordered_select: 3, self.joined_select: 3, self.aggregation: 3})(table)

    def source(self, table, alias):
        """Returns a table reference that reads the table, and its scope."""
        views = [view for view in self.schema.views if view.table == table.name]
        if views and self.form.chance(0.5):
            view = self.form.choice(views)
            return f"{view.name} {alias}", scope_of([column for column in table.columns if column.name in view.column_names], f"{alias}.")
        name = table.name
        if self.form.chance(0.15):
            name = f"(SELECT * FROM {name} WHERE {self.expressions.condition(scope_of(table.columns))})"
        return f"{name} {alias}", scope_of(table.columns, f"{alias}.")

    def select_list(self, scope):
        return comma_list(removable(self.expressions.function_of(*entry, scope) if self.form.chance(0.3) else entry[0])
                          for entry in self.form.some_of(scope, 3))

    def where(self, scope, probability):
        return self.form.clause(probability, f" WHERE {self.expressions.condition(scope, self.schema.random_table())}")

    def ordered_select(self, table):
        scope = scope_of(table.columns, "a.")
        reference, column = self.form.choice(scope)
        first_key = self.form.clause(0.6 * (column.family != "json"), f"{reference}{self.form.one_of('', ' DESC')}, ")
        limit = self.form.clause(0.5, f" LIMIT {self.form.randint(0, 2)}, {self.form.randint(1, 5)}")
        sql = f"SELECT {self.select_list(scope)} FROM {table.name} a{self.where(scope, 0.8)} ORDER BY {first_key}{table.total_order('a.')}{limit}"
        return Step("SELECT", sql, ordered=True)

    def joined_select(self, table):
        tables, scope = self.source(table, "a")
        sources, kinds = [(table, tables, "a")], []
        for alias in "bc"[:self.form.one_of(1, 1, 2)]:
            joined = self.schema.random_table()
            reference, added = self.source(joined, alias)
            on = " = ".join(self.expressions.comparable_pair(scope, added)) + self.form.clause(0.2, f" AND {self.expressions.predicate(added)}")
            sources.append((joined, reference, alias))
            kinds.append(self.form.one_of("", "LEFT ", "LEFT ", "RIGHT "))
            tables += removable(f" {kinds[-1]}JOIN {reference} ON {on}")
            scope = scope + added
        avoided = nested_partitioning_columns(sources, kinds)  # Avoids "pruning inside a nested outer join".
        where = self.where([entry for entry in scope if entry[0] not in avoided], 0.4)
        return Step("joined SELECT", f"SELECT {self.select_list(scope)} FROM {tables}{where}")

    def aggregate(self, reference, column, grouping):
        functions = ["COUNT({})", f"COUNT(DISTINCT {grouping_key('{}', column)})"]
        if column.family in EXACT_NUMBERS:
            functions += ["SUM({})", "AVG({})", "SUM(DISTINCT {})"]
        if column.family in ("enum", "set") and not grouping:
            functions += ["MIN(CONCAT({}))", "MAX(CONCAT({}))"]  # Avoids "minimum of an ENUM or SET".
        elif column.family not in ("text", "json"):
            functions += ["MIN({})", "MAX({})"]
        # Avoids "arithmetic on a grouped ENUM or SET".
        arithmetic = 0 if grouping and column.family in ("enum", "set") else 0.2
        if column.family in ("bit", "year", "float"):  # Avoids "BIT value chosen by a function" and "minimum of a YEAR or FLOAT".
            return f"{self.form.choice(functions).format(reference)} + 0"
        return self.form.choice(functions).format(reference) + self.form.clause(arithmetic, self.form.one_of(" + 0", " * 100"))

    def aggregation(self, table):
        reference, scope = self.source(table, "a")
        key = self.form.choice(scope)
        grouping = self.form.clause(0.5, f" GROUP BY {measure(*key) if key[1].family == 'json' else grouping_key(*key)}")
        aggregates = comma_list(removable(self.aggregate(*entry, grouping)) for entry in self.form.some_of(scope, 3))
        return Step("aggregation", f"SELECT {aggregates} FROM {reference}{self.where(scope, 0.4)}{grouping}")
