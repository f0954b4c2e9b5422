"""Generates values, expressions and conditions.

A scope is a list of (reference, column) pairs, such as ("a.c1", column).

Avoids "conditions that raise warnings" (see tolerated.py).
"""
from .column_types import DATES, EXACT_NUMBERS, NUMBERS
from .steps import comma_list, parameter, removable, with_literals

MAX_ID = 40
COMPARISONS = ("=", "<>", "<>", "<", "<=", ">", ">=", "<=>")
# In these templates, {0} is a column and {1} is a value or a column of the same family.
GENERAL_FUNCTIONS = ("{0}", "COALESCE({0}, {1})", "IFNULL({0}, {1})", "NULLIF({0}, {1})", "IF({0} IS NULL, {1}, {0})",
                     "CASE WHEN {0} IS NOT NULL THEN {0} END")
ARITHMETIC = ("{0} + {1}", "{0} + 1", "{0} - {1}", "{0} * 2", "{0} * {1}", "-{0}", "ABS({0})", "GREATEST({0}, {1})", "LEAST({0}, {1})")
DATE_FUNCTIONS = ("{0} + INTERVAL 1 DAY", "{0} - INTERVAL 7 MONTH", "{0} + INTERVAL 1 YEAR", "LAST_DAY({0})", "DATE({0})")
FUNCTIONS = {
    "integer": (*ARITHMETIC, "{0} % 3", "{0} DIV 2", "12 DIV {0}", "{0} / 3"),
    "decimal": (*ARITHMETIC, "{0} / 3", "ROUND({0}, 1)", "FLOOR({0})"),
    "float": ARITHMETIC,
    "text": ("CONCAT({0}, {1})", "UPPER({0})", "LOWER({0})", "LEFT({0}, 1)", "TRIM({0})", "REVERSE({0})", "REPLACE({0}, 'a', 'b')"),
    "binary": ("CONCAT({0}, {1})", "LEFT({0}, 2)", "REVERSE({0})"),
    "enum": ("{0} + 0", "CONCAT({0})"),
    "set": ("{0} | 1", "{0} & 2", "CONCAT({0})"),
    "bit": ("{0} | 1", "{0} ^ 1", "{0} + 0"),
    "json": ("JSON_SET({0}, '$.a', 3)", "JSON_EXTRACT({0}, '$.a')", "JSON_ARRAY_APPEND({0}, '$', 1)", "JSON_REMOVE({0}, '$[0]')"),
    "date": DATE_FUNCTIONS,
    "datetime": (*DATE_FUNCTIONS, "{0} + INTERVAL 1.5 SECOND"),
    "timestamp": DATE_FUNCTIONS,
    "time": ("ADDTIME({0}, '01:00:00')", "{0} + INTERVAL 30 MINUTE"),
    "year": ("{0} + 1",),
}
# These expressions return an integer and raise no warnings.
MEASURES = {"text": "CHAR_LENGTH({0})", "binary": "LENGTH({0})", "json": "JSON_LENGTH({0})", "enum": "{0} + 0", "set": "{0} + 0",
            "bit": "BIT_COUNT({0})", "time": "HOUR({0})", "date": "YEAR({0})", "datetime": "MONTH({0})"}


def scope_of(columns, prefix=""):
    return [(prefix + column.name, column) for column in columns]


def measure(reference, column):
    return MEASURES.get(column.family, "SIGN({0})" if column.family in NUMBERS else "({0} IS NULL)").format(reference)


def are_comparable(first, second):
    """Returns whether a condition may compare the columns. Avoids "utf8mb4_bin joined with a NO PAD collation"."""
    mixes_padding = (first.may_be_utf8mb4_bin and second.may_be_no_pad) or (first.may_be_no_pad and second.may_be_utf8mb4_bin)
    return first.family == second.family != "json" and not mixes_padding


def comparable(*entries):
    """Returns the expressions by which the entries of a scope are compared. Avoids "lookup of an empty member"."""
    by_text = any(column.type.has_empty_member for _, column in entries)
    return tuple(f"CONCAT({reference})" if by_text else reference for reference, _ in entries)


def rounded_copy(expression, column_type, scope):
    """Returns the expression in a form that MySQL rounds for a column of the type. Avoids "copy to FLOAT(M,D) or DOUBLE(M,D)"."""
    is_plain_copy = any(reference == expression and column_type.skips_rounding_of(source.type) for reference, source in scope)
    return f"COALESCE({expression})" if is_plain_copy else expression


class Expressions:
    def __init__(self, schema):
        self.schema, self.form, self.values = schema, schema.form, schema.values

    def id_literal(self, table, existing):
        """Returns a value for `id` that is taken from the table's rows with the probability `existing`."""
        ids = self.schema.ids.get(table.name)
        is_text = table.id.family == "text"
        if ids and self.values.chance(existing):
            value = self.values.choice(ids)
        else:
            candidates = [f"{'k' * is_text}{self.values.randint(1, MAX_ID)}" for _ in range(3)]
            value = next((each for each in candidates if each not in (ids or ())), candidates[0])
        return f"'{value.upper() if self.values.chance(0.2) else value}'" if is_text else value

    def literal(self, column, table, existing_id=0.05):
        """Returns a literal to store in the column. Most of them are valid."""
        literal = self.choose_literal(column, table, existing_id)
        if column.auto_increment and literal.isdigit():
            self.schema.explicit_ids.append(int(literal))
        return literal

    def choose_literal(self, column, table, existing_id):
        values = self.values
        if values.chance(0.3 if column.auto_increment else 0.01 if column.not_null or column.name == "id" else 0.12):
            return "NULL"
        if values.chance(0.025):
            return values.choice(column.type.unusual_values)
        if column.parent:
            has_parents = self.schema.ids.get(column.parent) or values.chance(0.1)
            return self.id_literal(self.schema.tables[column.parent], 0.95) if has_parents else "NULL"
        return self.id_literal(table, existing_id) if column.name == "id" else values.choice(column.type.values)

    def operand(self, column):
        """Returns a valid value of the column's type. Like many drivers, it sometimes sends a number as a string."""
        literal = self.values.choice(column.type.values)
        return parameter(f"'{literal}'" if column.family in EXACT_NUMBERS and self.values.chance(0.08) else literal)

    def function_of(self, reference, column, scope=()):
        """Returns an expression over the column whose result is usually of the column's family."""
        template = self.form.choice(FUNCTIONS[column.family] if self.form.chance(0.7) else GENERAL_FUNCTIONS)
        if column.family == "bit" and template in GENERAL_FUNCTIONS[1:]:
            template += " + 0"  # Avoids "BIT value chosen by a function".
        if column.family == "year" and template.startswith("NULLIF"):
            template += " + 0"  # Avoids "NULLIF() of a YEAR".
        similar = [name for name, other in scope if other.family == column.family and name != reference]
        return template.format(reference, self.form.choice(similar) if similar and self.form.chance(0.4) else self.operand(column))

    def value_for(self, column, table, scope):
        """Returns an expression to store in the column."""
        return rounded_copy(self.choose_value(column, table, scope), column.type, scope)

    def choose_value(self, column, table, scope):
        similar = [entry for entry in scope if entry[1].family == column.family]
        draw = self.form.random()
        if draw < 0.4 and similar and not column.parent:
            return self.function_of(*self.form.choice(similar), scope)
        if 0.4 <= draw < 0.45 and scope:
            return self.form.choice(scope)[0]
        if 0.45 <= draw < 0.5 and column.family in DATES:
            return self.form.one_of("NOW()", "NOW(6)", "CURDATE()")
        if 0.45 <= draw < 0.5 and column.family in NUMBERS and scope:
            return f"IF({self.predicate(scope)}, {self.operand(column)}, {measure(*self.form.choice(scope))})"
        return parameter(self.literal(column, table))

    def predicate(self, scope):
        form = self.form
        reference, column = form.choice(scope)
        draw = form.random()
        if draw < 0.15:
            return f"{reference} IS {form.one_of('', 'NOT ', 'NOT ')}NULL"
        if column.family == "json":
            return form.one_of(f"{parameter(self.values.one_of('1', '2', '3', '1.5'))} MEMBER OF ({reference})", f"JSON_LENGTH({reference}) < 2",
                               f"JSON_CONTAINS({reference}, '1')", f"{reference}->'$.a' = 1")
        if draw < 0.22 and column.family in (*NUMBERS, "enum", "set", "bit"):
            return form.one_of(reference, f"(NOT {reference})", f"{reference} IS TRUE")
        if draw < 0.3 and column.family == "text":
            return f"{reference} LIKE {parameter(self.values.choice([repr(pattern) for pattern in ('a%', '%b', '_', '%')]))}"
        return self.comparison(reference, column, scope)

    def comparison(self, reference, column, scope):
        form = self.form
        # Avoids "range of an ENUM or SET".
        operator = form.one_of("=", "<>") if column.family in ("enum", "set") else form.choice(COMPARISONS)
        similar = [(name, other) for name, other in scope if are_comparable(other, column) and name != reference]
        draw = form.random()
        if draw < 0.15 and similar:
            return f" {operator} ".join(comparable((reference, column), form.choice(similar)))
        if column.family == "set":  # No operand of an ENUM is empty.
            reference, = comparable((reference, column))
        if draw < 0.3:
            items = comma_list(removable(self.operand(column)) for _ in range(3))
            # Avoids "TIME in a list of parameters".
            return f"{reference} {form.one_of('IN', 'NOT IN')} ({with_literals(items) if column.family == 'time' else items})"
        if draw < 0.38 and column.family not in ("enum", "set"):
            return f"{reference} {form.one_of('', 'NOT ')}BETWEEN {self.operand(column)} AND {self.operand(column)}"
        return f"{reference} {operator} {self.operand(column)}"

    def condition(self, scope, subquery_table=None):
        """Returns one or two predicates. The second can be a subquery that reads `subquery_table`."""
        first = self.predicate(scope)
        if self.form.chance(0.6):
            return first
        second = self.subquery_predicate(scope, subquery_table) if subquery_table and self.form.chance(0.4) else self.predicate(scope)
        return f"({first}{removable(self.form.one_of(' OR ', ' OR ', ' AND ') + second)})"

    def subquery_predicate(self, scope, table):
        inner = scope_of(table.columns, "s.")
        outer_name, inner_name = self.comparable_pair(scope, inner)
        if any(name == inner_name and column.family == "float" for name, column in inner):
            outer_name, inner_name = f"({outer_name} + 0)", f"({inner_name} + 0)"  # Avoids "negative zero in a materialized subquery".
        negation, restriction = self.form.one_of("", "NOT "), self.form.clause(0.5, f" AND {self.predicate(inner)}")
        if self.form.chance(0.5):
            return f"{negation}EXISTS (SELECT 1 FROM {table.name} s WHERE {inner_name} = {outer_name}{restriction})"
        return f"{outer_name} {negation}IN (SELECT {inner_name} FROM {table.name} s WHERE TRUE{restriction})"

    def comparable_pair(self, left, right):
        """Returns an expression from each scope, both of the same family."""
        pairs = [comparable((a, first), (b, second)) for a, first in left for b, second in right if are_comparable(first, second)]
        return self.form.choice(pairs) if pairs else (measure(*left[0]), measure(*right[0]))
