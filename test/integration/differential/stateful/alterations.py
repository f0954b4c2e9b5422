"""Generates ALTER TABLE, including partition maintenance.

Each method changes the description of the table that it is given. The caller passes a copy, and keeps it only if the
statement succeeds.
"""
from .column_types import FAMILIES, without_type_prefix
from .steps import Step, comma_list, removable


class Alterations:
    def __init__(self, schema, definitions):
        self.schema, self.form, self.definitions = schema, schema.form, definitions
        self.unchanged = set()  # The names of the columns that the current statement has not changed yet.

    def alter_table(self, table):
        """Returns a statement with up to three changes of columns, keys and constraints."""
        weights = {self.add_column: 3, self.modify_column: 8, self.drop_column: 2, self.replace_column: 1, self.rename_column: 1,
                   self.change_default: 1, self.add_index: 2, self.drop_index: 1, self.add_check: 1, self.change_options: 1}
        self.unchanged = {column.name for column in table.columns if column.name != "id" and not column.parent}
        clauses = [self.form.weighted(weights)(table) for _ in range(self.form.one_of(1, 1, 1, 2, 2, 3))]
        clauses = [removable(clause) for clause in clauses if clause] or ["FORCE"]
        table.was_converted |= any("CONVERT TO" in clause for clause in clauses)
        for column in table.columns:
            column.may_be_converted = table.was_converted
        return f"ALTER TABLE {table.name} {comma_list(clauses)}{self.form.clause(0.15, ', ALGORITHM = COPY')}"

    def position(self, table, column):
        other = self.form.choice([each for each in table.columns if each.name != column.name])
        return self.form.clause(0.3, self.form.one_of(" FIRST", f" AFTER {other.name}", f" AFTER {table.columns[-1].name}"))

    def take_column(self, candidates):
        """Returns one of the candidates that the statement has not changed yet, or None."""
        columns = [column for column in candidates if column.name in self.unchanged]
        if not columns:
            return None
        column = self.form.choice(columns)
        self.unchanged.remove(column.name)
        return column

    def unpinned_column(self, table):
        return self.take_column(column for column in table.columns if not column.pinned)

    def add_column(self, table):
        column, definition = self.definitions.new_column(table)
        clause = column.part(f"ADD {definition}{self.position(table, column)}")
        table.columns.append(column)
        return clause

    def redefine(self, table, old, column_type):
        """Replaces a column by one of the same name, and returns the new definition."""
        # Avoids "functional index of a column that becomes nullable".
        column, definition = self.definitions.plain_column(old.name, column_type, old.not_null and old.in_functional_index)
        column.pinned, column.keeps_family, column.affects_unique_key = old.pinned, old.keeps_family, old.affects_unique_key
        column.is_input, column.in_functional_index, column.assigned_by_trigger = old.is_input, old.in_functional_index, old.assigned_by_trigger
        table.columns[table.columns.index(old)] = column
        return definition + self.position(table, column)

    def modify_column(self, table):
        old = self.take_column(column for column in table.writable_columns if column.name not in table.primary_key)
        if not old:
            return ""
        keep_family = old.pinned or old.keeps_family or self.form.chance(0.35)
        column_type = self.form.choice(FAMILIES[old.family]) if keep_family else self.schema.random_type()
        if column_type.skips_rounding_of(old.type):
            column_type = old.type  # Avoids "copy to FLOAT(M,D) or DOUBLE(M,D)".
        return old.part(f"MODIFY {self.redefine(table, old, column_type)}")

    def drop_column(self, table):
        column = self.unpinned_column(table)
        if not column or len(table.columns) <= 3:
            return ""
        table.columns.remove(column)
        return column.part(f"DROP {column.name}")

    def replace_column(self, table):
        column = self.unpinned_column(table)
        return column and column.part(f"DROP {column.name}, ADD {self.redefine(table, column, column.type)}")

    def rename_column(self, table):
        column = self.unpinned_column(table)
        if not column or (table.partitioning and table.partitioning.column == column.name):
            return ""
        old_name, column.name = column.name, self.schema.new_name("c")
        return f"RENAME COLUMN {old_name} TO {column.name}"

    def change_default(self, table):
        column = self.take_column(column for column in table.writable_columns if not column.type.is_large_object and self.schema.may_have_default(column))
        return column and column.part(f"ALTER {column.name} SET DEFAULT {without_type_prefix(self.form.choice(column.type.values))}")

    def add_index(self, table):
        return f"ADD {self.definitions.index(table)}"

    def drop_index(self, table):
        return table.indexes and f"DROP KEY {table.indexes.pop(self.form.randrange(len(table.indexes)))}"

    def add_check(self, table):
        return f"ADD {self.definitions.check_constraint(table)}"

    def change_options(self, _):
        return self.form.one_of("FORCE", "ENGINE = InnoDB", f"AUTO_INCREMENT = {self.form.one_of(1, 30, 125)}",
                                f"CONVERT TO CHARACTER SET {self.form.one_of('utf8mb4', 'latin1', 'utf8mb4 COLLATE utf8mb4_bin')}")

    def change_partitions(self, table):
        """Returns a statement that partitions the table or maintains its partitions."""
        if not table.partitioning:
            candidates = [table.column(name) for name in table.primary_key] or table.writable_columns
            return f"ALTER TABLE {table.name}{self.definitions.partition_clause(table, candidates)}"
        if self.form.chance(0.1):
            table.partitioning = None
            return f"ALTER TABLE {table.name} REMOVE PARTITIONING"
        if self.form.chance(0.3) or len(table.partitioning.names) == 1:
            action = self.form.one_of("TRUNCATE", "REBUILD") if table.has_comparable_partitions else "REBUILD"
            return f"ALTER TABLE {table.name} {action} PARTITION {self.form.choice(table.partitioning.names)}"
        change = self.change_hash_partitions if table.partitioning.method in ("HASH", "KEY") else self.change_explicit_partitions
        return f"ALTER TABLE {table.name} {change(table.partitioning)}"

    def change_hash_partitions(self, partitioning):
        if self.form.chance(0.5):
            partitioning.names.pop()
            return "COALESCE PARTITION 1"
        partitioning.names.append(f"p{len(partitioning.names)}")
        return "ADD PARTITION PARTITIONS 1"

    def change_explicit_partitions(self, partitioning):
        names, is_range = partitioning.names, partitioning.method == "RANGE"
        action = self.form.one_of("DROP", "ADD", "REORGANIZE")
        if action == "REORGANIZE" and not is_range and names[-2:] != ["p1", "p2"]:
            action = "DROP"  # Avoids "REORGANIZE PARTITION that drops values".
        if action == "DROP":
            return f"DROP PARTITION {names.pop(self.form.randrange(len(names) - 1))}"
        new_name = self.schema.new_name("q")
        if action == "ADD":
            names.append(new_name)
            partitioning.next_bound += 20
            return f"ADD PARTITION (PARTITION {new_name} VALUES {f'LESS THAN ({partitioning.next_bound})' if is_range else 'IN (6)'})"
        merged, names[-2:] = names[-2:], [new_name]
        bound = "LESS THAN MAXVALUE" if is_range else "IN (2, 3, 4, 5, 6)"
        return f"REORGANIZE PARTITION {', '.join(merged)} INTO (PARTITION {new_name} VALUES {bound})"

    def exchange_partition(self, table):
        """Returns the steps that move the rows of a partition to a new table, and then back into some partition."""
        other = self.schema.new_name("x")
        checks = (*table.content_queries(), (other, f"SELECT id, {other}.* FROM {other}"))
        exchanges = [Step("EXCHANGE PARTITION", f"ALTER TABLE {table.name} EXCHANGE PARTITION {name} WITH TABLE {other}", checks)
                     for name in self.form.choices(table.partitioning.names, k=2)]
        return [Step("CREATE TABLE", f"CREATE TABLE {other} LIKE {table.name}"), Step("ALTER TABLE", f"ALTER TABLE {other} REMOVE PARTITIONING"),
                *exchanges]
