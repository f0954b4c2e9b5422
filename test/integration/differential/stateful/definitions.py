"""Generates the definitions of columns, keys, partitions, tables, triggers and views."""
from .column_types import DATES, FAMILIES, INTEGER_IDS, TEXT_IDS, without_type_prefix
from .expressions import MAX_ID, measure, rounded_copy, scope_of
from .schema import LOG_TABLE, Column, Partitioning, Table, View
from .steps import Step, comma_list, removable, with_literals

ACTIONS = ("CASCADE", "CASCADE", "CASCADE", "SET NULL", "SET NULL", "RESTRICT")
VIRTUAL_COLUMNS = {
    "integer": [(FAMILIES["integer"][0], "{0} % 5"), (FAMILIES["integer"][0], "NULLIF({0} % 100, 1)")],
    "text": [(FAMILIES["text"][0], "UPPER(LEFT({0}, 2))")],
    "json": [(FAMILIES["json"][0], "JSON_EXTRACT({0}, '$.a')")],
}
CREATE_LOG_TABLE = f"CREATE TABLE {LOG_TABLE} (event VARCHAR(20), id VARCHAR(20), value VARBINARY(400))"


def usable_in_definitions(columns):
    """Returns the columns that stored expressions may read. Avoids "TIMESTAMP in a stored expression"."""
    return [column for column in columns if not column.auto_increment and not column.parent and column.family != "timestamp"]


class Definitions:
    def __init__(self, schema, expressions):
        self.schema, self.form, self.expressions = schema, schema.form, expressions

    def plain_column(self, name, column_type, not_null=False):
        """Returns a column and its definition. If `not_null` is false, the column may still be NOT NULL by chance."""
        column = Column(name, column_type, not_null=self.form.chance(0.25) or not_null)
        column.has_default = self.form.chance(0.45) and self.schema.may_have_default(column)
        default = without_type_prefix(self.form.choice(column_type.values))
        on_update = ""
        if column.family in ("datetime", "timestamp"):
            now = "CURRENT_TIMESTAMP" + column_type.sql.lstrip("ADEIMPST")
            default = self.form.one_of(default, now)
            column.defaults_to_now = column.has_default and default == now
            on_update = self.form.clause(0.8 * self.schema.uses_on_update, f" ON UPDATE {now}")
            column.on_update = bool(on_update)
        elif column_type.is_large_object or self.form.chance(0.1):
            default = f"({default})"
        attributes = removable(" NOT NULL" * column.not_null) + removable(f" DEFAULT {default}" * column.has_default)
        return column, f"{name} {column_type.sql}{attributes}{on_update}"

    def generated_column(self, name, table):
        sources = usable_in_definitions(table.columns)
        if not sources:
            return self.plain_column(name, self.schema.random_type())
        source = self.form.choice(sources)
        source.keeps_family = source.is_input = True
        # Avoids "date computed before DEFAULT CURRENT_TIMESTAMP".
        if self.form.chance(0.5) and not (source.not_null and source.defaults_to_now):
            column_type, expression, storage = self.form.choice(FAMILIES[source.family]), self.expressions.function_of(source.name, source), " STORED"
            expression = rounded_copy(expression, column_type, scope_of([source]))
        else:
            # Avoids "virtual column that can fail".
            choices = [(FAMILIES["integer"][0], measure("{0}", source)), *VIRTUAL_COLUMNS.get(source.family, ())]
            column_type, template = self.form.choice(choices)
            expression, storage = template.format(source.name), self.form.clause(0.15, " STORED")
        not_null = self.form.clause(0.2, " NOT NULL")  # This can make a virtual column fail too.
        definition = f"{name} {column_type.sql} AS ({with_literals(expression)}){storage}{not_null if storage else ''}"
        virtual_depth = 0 if storage else source.virtual_depth + 1
        return Column(name, column_type, not_null=bool(storage and not_null), generated=True, virtual_depth=virtual_depth), definition

    def new_column(self, table):
        name = self.schema.new_name("c")
        return self.generated_column(name, table) if self.form.chance(0.2) else self.plain_column(name, self.schema.random_type())

    def key_part(self, column, may_be_functional):
        if column.family == "json" or (may_be_functional and self.form.chance(0.15) and usable_in_definitions([column])):
            column.keeps_family = column.is_input = column.in_functional_index = True
            return f"({measure(column.name, column)})"
        has_prefix = column.type.is_large_object or (column.family in ("text", "binary") and self.form.chance(0.3))
        return column.name + "(2)" * has_prefix + self.form.clause(0.15, " DESC")

    def index(self, table):
        """Adds an index to the table and returns its definition."""
        name, unique = self.schema.new_name("k"), self.form.chance(0.25)
        # Avoids "computed index in a child table".
        candidates = [column for column in table.writable_columns if column.family != "json"] if table.parents else table.columns
        columns = self.form.some_of(candidates, 3 if unique else 2)
        # Avoids "virtual string beside another computed key part".
        virtual_string = next((column for column in columns if column.virtual_depth and column.family == "text"), None)
        if virtual_string:
            columns = [column for column in columns if column is virtual_string or not (column.virtual_depth or column.family == "json")]
        parts = [removable(self.key_part(column, not table.parents and not virtual_string)) for column in columns]
        if unique:
            if table.partitioning and table.partitioning.column not in [column.name for column in columns]:
                columns.append(table.column(table.partitioning.column))
                parts.append(table.partitioning.column)
            for column in table.columns if any(column.generated for column in columns) else columns:
                column.affects_unique_key = True
        table.indexes.append(name)
        return f"{removable('UNIQUE ' * unique)}KEY {name} ({comma_list(parts)})"

    def check_constraint(self, table):
        scope = scope_of(self.form.some_of(usable_in_definitions(table.columns), 3))
        for _, column in scope:
            column.keeps_family = True
        condition = " OR ".join(self.expressions.predicate(scope) for _ in range(3)) if scope else "1 = 1"
        return f"CONSTRAINT {self.schema.new_name('ck')} CHECK (({with_literals(condition)}) IS NOT FALSE)"

    def foreign_key(self, table):
        """Adds a column that references this table or an earlier one, and returns the definitions of the column and the key."""
        parents = [each for each in (*self.schema.tables.values(), table) if each.primary_key == ["id"] and not each.partitioning]
        if not parents:
            return []
        parent = self.form.choice(parents)
        column = Column(self.schema.new_name("c"), parent.id.type, parent=parent.name, pinned=True)
        table.columns.append(column)
        actions = "".join(removable(f" ON {event} {self.form.choice(ACTIONS)}") for event in ("DELETE", "UPDATE"))
        return [column.part(f"{column.name} {column.type.sql}"),
                column.part(removable(f"FOREIGN KEY ({column.name}) REFERENCES {parent.name} (id){actions}"))]

    def partition_clause(self, table, candidates):
        """Partitions the table by one of the candidate columns, and returns the clause."""
        dates = [column for column in candidates if column.family in DATES]
        column = self.form.choice(dates or [column for column in candidates if column.family == "integer"] or [table.id])
        method = "KEY" if column.family == "text" else "RANGE" if dates else self.form.one_of("RANGE", "RANGE", "LIST", "HASH", "KEY")
        column.keeps_family = True
        table.partitioning = Partitioning(method, column.name, ["p0", "p1", "p2"], next_bound=MAX_ID + 10)
        if method in ("HASH", "KEY"):
            return f" PARTITION BY {self.form.clause(0.2, 'LINEAR ')}{method} ({column.name}) PARTITIONS 3"
        if method == "LIST":
            expression = f"ABS({column.name} % 7)"
            bounds = ["IN (0, 1, NULL)", "IN (2, 3)", self.form.one_of("IN (4, 5, 6)", "IN (4, 5)")]
        else:
            expression, limits = self.range_limits(column)
            bounds = [f"LESS THAN ({limit})" for limit in limits]
        partitions = ", ".join(f"PARTITION p{number} VALUES {bound}" for number, bound in enumerate(bounds))
        return f" PARTITION BY {method} ({expression}) ({partitions})"

    def range_limits(self, column):
        if column.family == "timestamp":
            return f"FLOOR(UNIX_TIMESTAMP({column.name}))", (1610000000, 1680000000, "MAXVALUE")
        if column.family in DATES:
            return self.form.one_of((f"YEAR({column.name})", (2021, 2023, "MAXVALUE")), (f"TO_DAYS({column.name})", (738200, 738900, "MAXVALUE")))
        return column.name, (4, 15, self.form.one_of(MAX_ID + 5, "MAXVALUE"))

    def create_table(self):
        """Returns the step that creates a table, and the table."""
        form = self.form
        id_type = form.choice(TEXT_IDS if form.chance(0.12) else INTEGER_IDS)
        has_key = form.chance(0.85)
        auto_increment = has_key and id_type.family == "integer" and form.chance(0.4)
        id_column = Column("id", id_type, not_null=has_key, auto_increment=auto_increment, pinned=True, affects_unique_key=True)
        table = Table(self.schema.new_name("t"), [id_column], primary_key=["id"] * has_key)
        items = [f"id {id_type.sql}{removable(' AUTO_INCREMENT' * auto_increment)}"]
        for _ in range(form.randint(2, 5)):
            column, definition = self.new_column(table)
            table.columns.append(column)
            items.append(column.part(definition))
        partitions = self.partition_clause(table, table.writable_columns) if form.chance(0.3) else ""
        items += self.constraints(table)
        sql = f"CREATE TABLE {table.name} ({comma_list(items)}){removable(partitions, f'{table.name} partitions')}"
        return Step("CREATE TABLE", sql), table

    def constraints(self, table):
        items = []
        if table.primary_key and table.partitioning and table.partitioning.column != "id":
            column = table.column(table.partitioning.column)
            column.not_null = column.pinned = column.affects_unique_key = True
            table.primary_key.append(column.name)
        if table.primary_key:
            items.append(f"PRIMARY KEY ({', '.join(table.primary_key)})")
        if not table.partitioning and self.form.chance(0.6):
            items += self.foreign_key(table)
        items += [removable(self.index(table)) for _ in range(self.form.randint(0, 2))]
        return items + [self.form.clause(0.2, self.check_constraint(table))]

    def create_trigger(self, table):
        """Returns a trigger that assigns a column or writes to the log. Its effect does not depend on the order of the rows."""
        form = self.form
        # Avoids "BEFORE trigger with a TIMESTAMP column".
        timing = "AFTER" if "timestamp" in self.schema.families else form.one_of("BEFORE", "AFTER")
        event = form.one_of("INSERT", "UPDATE", "UPDATE", "DELETE")
        if event != "DELETE" and table.has_not_null_input:
            timing = "AFTER"  # Avoids "value computed from a replaced NULL".
        if timing == "BEFORE":
            table.before_events.add(event)
        row = {"INSERT": "NEW.", "DELETE": "OLD."}.get(event) or form.one_of("NEW.", "OLD.")
        # Avoids "nested virtual column in a trigger".
        source = form.choice(table.writable_columns if timing == "BEFORE" else [column for column in table.columns if column.virtual_depth < 2])
        targets = [column for column in table.writable_columns if not column.affects_unique_key and not column.parent]
        if timing == "BEFORE" and event != "DELETE" and targets and form.chance(0.6):
            target = form.choice(targets)
            target.pinned = target.assigned_by_trigger = True
            body = f"SET NEW.{target.name} = {self.expressions.value_for(target, table, scope_of([source, target], row))}"
        else:
            body = f"INSERT INTO {LOG_TABLE} VALUES ('{timing} {event}', {row}id, LEFT(CONCAT({row}{source.name}), 50))"
        source.pinned = table.has_triggers = True
        name = self.schema.new_name("tr")
        return Step("CREATE TRIGGER", f"CREATE TRIGGER {name} {timing} {event} ON {table.name} FOR EACH ROW {with_literals(body)}")

    def create_view(self, table):
        """Returns the step that creates a view of the table or of one of its views, and the view."""
        form = self.form
        bases = [view for view in self.schema.views if view.table == table.name and not view.joined_table and not view.ordered]
        source = form.choice(bases).name if bases and form.chance(0.5) else table.name
        view = View(self.schema.new_name("v"), table.name, [column.name for column in table.columns])
        for column in table.columns:
            column.pinned = True
        scope = scope_of(table.columns, "a.")
        items = [column.part(name) for name, column in scope] + [form.clause(0.25, f"{measure(*form.choice(scope))} AS computed")]
        join, ending = "", ""
        if form.chance(0.25):
            other = self.schema.random_table()
            view.joined_table = other.name
            join = f" {form.one_of('LEFT ', 'LEFT ', '')}JOIN {other.name} b ON {' = '.join(self.expressions.comparable_pair(scope, [('b.id', other.id)]))}"
        elif table.primary_key and form.chance(0.3):
            view.ordered, ending = True, f" ORDER BY {table.total_order('a.', form.one_of('', ' DESC'))}"
        else:
            ending = form.clause(0.25, f" WITH {form.one_of('LOCAL', 'CASCADED')} CHECK OPTION")
        where = form.clause(0.7, f" WHERE {self.expressions.condition(scope)}")
        return Step("CREATE VIEW", with_literals(f"CREATE VIEW {view.name} AS SELECT {comma_list(items)} FROM {source} a{join}{where}{ending}")), view
