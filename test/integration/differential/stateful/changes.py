"""Generates the statements that change rows.

Avoids "undefined order of changes", "reading a table that is being changed" and "joined UPDATE with several matches"
(see tolerated.py).
"""
from .column_types import INTEGER_IDS, without_type_prefix
from .expressions import rounded_copy, scope_of
from .steps import Step, comma_list, parameter, removable


class Changes:
    def __init__(self, schema, expressions, definitions):
        self.schema, self.form, self.expressions, self.definitions = schema, schema.form, expressions, definitions

    def step(self, kind, table, sql, **options):
        may_overcount = kind.startswith("upsert") and (table.has_triggers or any(column.has_default and not column.not_null for column in table.columns))
        return Step(kind, sql, self.schema.checks(table), may_overcount=may_overcount, **options)

    def ignore(self, probability=0.25):
        return self.form.clause(probability, " IGNORE")

    def target(self, table):
        """Returns the name, the columns and the view (or None) through which to change the table."""
        views = [view for view in self.schema.views if view.table == table.name and not view.joined_table]
        if not views or self.form.chance(0.65):
            return table.name, table.columns, None
        view = self.form.choice(views)
        return view.name, [column for column in table.columns if column.name in view.column_names], view

    def inserted_columns(self, columns):
        def omission_probability(column):
            return 0.5 if column.auto_increment else 0.01 if column.name == "id" or (column.not_null and not column.has_default) else 0.25

        writable = [column for column in columns if not column.generated]
        return [column for column in writable if not self.form.chance(omission_probability(column))] or writable

    def inserted_value(self, column, table, existing_id, earlier_columns):
        draw = self.form.random()
        if draw < 0.03 and column.name != "id":
            return "DEFAULT"
        if 0.03 <= draw < 0.045 and earlier_columns:  # The manual defines only the values of columns that are already set.
            return self.expressions.value_for(column, table, scope_of(earlier_columns))
        if 0.045 <= draw < 0.06 and column.family == "integer":
            source = self.schema.random_table()
            if source in self.schema.affected_tables(table)[1:]:
                source = table  # Avoids "reading a table that is being changed".
            return f"(SELECT {self.form.one_of('COUNT(*)', 'MAX(s.id) + 1') if source.id.family == 'integer' else 'COUNT(*)'} FROM {source.name} s)"
        return parameter(self.expressions.literal(column, table, existing_id))

    def assignments(self, table, columns, scope):
        writable = [column for column in columns if not column.generated and (column.name != "id" or self.form.chance(0.2))] or [table.id]
        return comma_list(column.part(removable(f"{column.name} = {self.assigned_value(column, table, scope)}"))
                          for column in self.form.some_of(writable, 3))

    def assigned_value(self, column, table, scope):
        if self.form.chance(0.03):
            return "DEFAULT"
        # After a trigger has run, MySQL no longer reports the argument of LAST_INSERT_ID() as the insert id.
        if column.family == "integer" and not table.has_triggers and self.form.chance(0.03):
            return f"LAST_INSERT_ID({self.form.randint(1, 3)})"
        return self.expressions.value_for(column, table, scope)

    def insert_form(self, table, name, columns, extra_scope=()):
        """Returns the kind of an insertion, its first words and its ON DUPLICATE KEY UPDATE clause."""
        kind = self.form.weighted({"INSERT": 5, "REPLACE": 2, "upsert": 3})
        if kind == "REPLACE":
            return kind, "REPLACE", ""
        if kind == "INSERT":
            return kind, f"INSERT{self.ignore(0.4)}", ""
        # Avoids "VALUES() of a large object".
        inserted = [column for column in columns if not column.generated and not column.type.is_large_object]
        scope = scope_of(columns, f"{name}.") + [(f"VALUES({name}.{column.name})", column) for column in inserted]
        return kind, f"INSERT{self.ignore()}", removable(f" ON DUPLICATE KEY UPDATE {self.assignments(table, columns, [*scope, *extra_scope])}")

    def insert(self, table):
        name, visible, _ = self.target(table)
        kind, verb, ending = self.insert_form(table, name, visible)
        columns, existing_id = self.inserted_columns(visible), 0.04 if kind == "INSERT" else 0.5
        rows = [removable(f"({comma_list(column.part(self.inserted_value(column, table, existing_id, columns[:n])) for n, column in enumerate(columns))})")
                for _ in range(self.form.one_of(1, 1, 2, 3))]
        return self.step(kind, table, f"{verb} INTO {name} ({column_list(columns)}) VALUES {comma_list(rows)}{ending}")

    def selected_value(self, column, table, scope):
        same = [name for name, other in scope if other.name == column.name]
        if column.name == "id" and column.family == "integer" and scope[0][1].family == "integer" and self.form.chance(0.6):
            return f"a.id % 20 + {parameter(self.schema.values.randint(1, 20))}"
        return same[0] if same and self.form.chance(0.7) and column.name != "id" else self.expressions.value_for(column, table, scope)

    def source_clauses(self, source):
        """Returns the clauses from FROM to LIMIT, which select a few rows in a defined order."""
        where = self.form.clause(0.4, f" WHERE {self.expressions.condition(scope_of(source.columns, 'a.'))}")
        return f"FROM {source.name} a{where} ORDER BY {source.total_order('a.')} LIMIT {self.form.randint(1, 4)}"

    def insert_select(self, table):
        source = self.schema.random_table()
        # Avoids "copying a zero date" and "reading a table that is being changed". A source that is also the target is read in advance.
        if source.name in self.schema.tables_with_zero_dates or source in self.schema.affected_tables(table)[1:]:
            return self.insert(table)
        scope = scope_of(sorted(source.columns, key=lambda column: column.name != "id"), "a.")
        kind, verb, ending = self.insert_form(table, table.name, table.columns, scope if source is not table else ())
        if ending and "UPDATE" in table.before_events:
            verb = "INSERT"  # Avoids "ignored NULL in the update of INSERT ... SELECT".
        columns = self.inserted_columns(table.columns)
        values = comma_list(column.part(self.selected_value(column, table, scope)) for column in columns)
        return self.step(f"{kind} SELECT", table, f"{verb} INTO {table.name} ({column_list(columns)}) SELECT {values} {self.source_clauses(source)}{ending}")

    def create_select(self, source):
        form, name = self.form, self.schema.new_name("x")
        scope = scope_of(source.columns, "a.")
        items = [form.clause(0.4, f"{form.one_of('id', 'serial')} {INTEGER_IDS[0].sql} AUTO_INCREMENT PRIMARY KEY"), "marker INT"]
        values = ["a.id"]
        for reference, column in form.some_of([entry for entry in scope if entry[1].name != "id"], 3):
            value = self.expressions.function_of(reference, column, scope) if form.chance(0.4) else reference
            column_type = column.type if form.chance(0.7) else self.schema.random_type()
            values.append(column.part(f"{rounded_copy(value, column_type, scope)} AS {column.name}"))
            definition = self.definitions.plain_column(column.name, column_type)[1]
            items.append(column.part(form.clause(0.4, definition)))
        duplicates = form.clause(0.4, form.one_of(" IGNORE", " REPLACE"))
        sql = f"CREATE TABLE {name} ({comma_list(items)}){duplicates} SELECT {comma_list(values)} {self.source_clauses(source)}"
        return Step("CREATE SELECT", sql, ((name, f"SELECT id, {name}.* FROM {name}"),))

    def loaded_value(self, column, table):
        literal = self.expressions.literal(column, table, 0.2)
        # Avoids "NULL loaded into a NOT NULL column".
        return without_type_prefix(column.type.values[0] if literal == "NULL" and column.not_null else literal)

    def load_data(self, table):
        columns = self.inserted_columns(table.columns)
        lines = [comma_list(column.part(self.loaded_value(column, table)) for column in columns) for _ in range(self.form.randint(1, 3))]
        sql = (f"LOAD DATA LOCAL INFILE 'rows.txt'{self.form.clause(0.3, ' REPLACE')} INTO TABLE {table.name} CHARACTER SET utf8mb4 "
               f"FIELDS TERMINATED BY ', ' OPTIONALLY ENCLOSED BY '''' ({column_list(columns)})")
        return self.step("LOAD DATA", table, sql, file="".join(removable(line + "\n") for line in lines))

    def row_selection(self, table, name, columns, view):
        """Returns the WHERE, ORDER BY and LIMIT clauses of an UPDATE or DELETE."""
        form = self.form
        if form.chance(0.45):
            where = f" WHERE id = {parameter(self.expressions.id_literal(table, 0.97))}"
            if table.primary_key == ["id"]:
                return where
        else:
            where = form.clause(0.75, f" WHERE {self.expressions.condition(scope_of(columns, f'{name}.'), self.schema.unaffected_table(table))}")
        order = "" if view and view.ordered else f" ORDER BY {table.total_order(direction=form.one_of('', ' DESC'))}"
        return where + order + form.clause(0.6, f" LIMIT {form.randint(1, 3)}")

    def update(self, table):
        name, columns, view = self.target(table)
        # Avoids "UPDATE IGNORE with a trigger that assigns NULL".
        may_stop = "UPDATE" in table.before_events and any(column.assigned_by_trigger and column.not_null for column in table.columns)
        verb = f"UPDATE{self.ignore(0 if may_stop else 0.25)}"
        sql = f"{verb} {name} SET {self.assignments(table, columns, scope_of(columns))}{self.row_selection(table, name, columns, view)}"
        return self.step("view UPDATE" if view else "UPDATE", table, sql)

    def delete(self, table):
        if table.name in table.parents:
            # Avoids "sorted DELETE with a cascade into the same table".
            by_id = f"WHERE id = {parameter(self.expressions.id_literal(table, 0.97))}"
            selection = by_id if table.primary_key == ["id"] and self.form.chance(0.7) else "ORDER BY id LIMIT 2"
            return self.step("DELETE", table, f"DELETE{self.ignore(0.15)} FROM {table.name} {selection}")
        name, columns, view = self.target(table)
        return self.step("view DELETE" if view else "DELETE", table, f"DELETE{self.ignore(0.15)} FROM {name}{self.row_selection(table, name, columns, view)}")

    def join(self, table, source):
        """Returns a join of the table (a) with the source (b), a WHERE clause, and the columns that have one value for each row of a."""
        left, right = scope_of(table.columns, "a."), scope_of(source.columns, "b.")
        views = [view for view in self.schema.views if view.table == source.name and view.joined_table in ("", source.name)]
        name = source.name
        if views and self.form.chance(0.4):
            view = self.form.choice(views)
            name, right = view.name, [entry for entry in right if entry[1].name in view.column_names]
        is_unique = name == source.name and source.primary_key == ["id"] and table.id.family == source.id.family == "integer" and self.form.chance(0.5)
        on = "b.id = a.id" if is_unique else " = ".join(self.expressions.comparable_pair(left, right))
        where = self.form.clause(0.6, f" WHERE {self.expressions.condition(left + right)}")
        kind = self.form.one_of("", "LEFT ")
        if name != source.name and source.partitioning:
            kind = ""  # Avoids "outer join with a view of partitions".
        return f"{table.name} a {kind}JOIN {name} b ON {on}", where, left + right if is_unique else left

    def joined_update(self, table):
        source = self.schema.unaffected_table(table)
        # Avoids "joined UPDATE of a computed index" and "value computed from a replaced NULL".
        columns = [column for column in table.writable_columns if not column.affects_unique_key and not column.in_functional_index
                   and not (column.is_input and column.not_null and table.has_triggers)]
        # Avoids "ON UPDATE and a BEFORE trigger in a joined UPDATE".
        has_undefined_order = "UPDATE" in table.before_events and any(column.on_update for column in table.columns)
        if not source or not columns or has_undefined_order:
            return self.update(table)
        join, where, scope = self.join(table, source)
        column = self.form.choice(columns)
        sql = f"UPDATE {join} SET a.{column.name} = {self.expressions.value_for(column, table, scope)}{where}"
        return self.step("joined UPDATE", table, sql, plan_dependent=True)

    def joined_delete(self, table):
        source = self.schema.unaffected_table(table)
        if not source or table.name in table.parents:
            return self.delete(table)
        join, where, _ = self.join(table, source)
        return self.step("joined DELETE", table, f"DELETE a FROM {join}{where}", plan_dependent=True)


def column_list(columns):
    return comma_list(column.part(column.name) for column in columns)
