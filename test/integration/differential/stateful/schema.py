"""Describes the tables and views of a script, as far as the generators need to know them.

Every table has a column `id`, which is the first column of its primary key if it has one. All other column names are
unique within a script. Primary keys never change, so that an ORDER BY stays total when the shrinker removes statements.
"""
import dataclasses
import itertools
import random

from .column_types import FAMILIES, ColumnType
from .steps import comma_list, removable

LOG_TABLE = "log"  # Triggers write to this table.


class Choices(random.Random):
    def chance(self, probability):
        return self.random() < probability

    def one_of(self, *choices):
        return self.choice(choices)

    def weighted(self, weights):
        """Returns a key of the dictionary `weights`."""
        return self.choices(list(weights), list(weights.values()))[0]

    def some_of(self, items, limit):
        """Returns between one and `limit` different items, or none if there are none."""
        return self.sample(items, min(len(items), self.randint(1, limit)))

    def clause(self, probability, text):
        """Returns `text` as a removable part, or else an empty string."""
        return removable(text) if self.chance(probability) else ""


@dataclasses.dataclass
class Column:
    name: str
    type: ColumnType
    not_null: bool = False
    has_default: bool = False
    on_update: bool = False
    defaults_to_now: bool = False
    auto_increment: bool = False
    generated: bool = False
    parent: str = ""  # The table whose `id` this column references.
    affects_unique_key: bool = False  # Stays true after the key is dropped.
    keeps_family: bool = False  # Whether a stored expression would raise warnings if the column had a type of another family.
    is_input: bool = False  # Whether a generated column or a functional index reads the column. Stays true after that is dropped.
    in_functional_index: bool = False  # Stays true after the index is dropped.
    assigned_by_trigger: bool = False
    virtual_depth: int = 0  # 1 for a virtual column, and more if it reads another virtual column.
    may_be_converted: bool = False  # Whether CONVERT TO CHARACTER SET may have given the column another collation than its type has.
    pinned: bool = False  # Whether a trigger, a view or the primary key needs the column to keep its name.

    @property
    def family(self):
        return self.type.family

    @property
    def may_be_utf8mb4_bin(self):
        return self.family == "text" and (self.may_be_converted or self.type.sql.endswith("utf8mb4_bin"))

    @property
    def may_be_no_pad(self):
        return self.family == "text" and (self.may_be_converted or " " not in self.type.sql or "_0900_" in self.type.sql)

    def part(self, text):
        """Marks `text` to be removed whenever the shrinker removes this column."""
        return text if self.name == "id" else removable(text, self.name)


@dataclasses.dataclass
class Partitioning:
    method: str  # RANGE, LIST, HASH or KEY
    column: str
    names: list
    next_bound: int = 0  # A value above those of all partitions.


@dataclasses.dataclass
class Table:
    name: str
    columns: list
    primary_key: list = dataclasses.field(default_factory=list)
    indexes: list = dataclasses.field(default_factory=list)
    partitioning: Partitioning = None
    has_triggers: bool = False
    was_converted: bool = False  # Whether CONVERT TO CHARACTER SET has changed the default collation.
    before_events: set = dataclasses.field(default_factory=set)  # The events that have a BEFORE trigger.

    @property
    def id(self):
        return self.column("id")

    @property
    def writable_columns(self):
        return [column for column in self.columns if not column.generated]

    @property
    def parents(self):
        return {column.parent for column in self.columns if column.parent}

    @property
    def has_not_null_input(self):
        return any(column.is_input and column.not_null for column in self.columns)

    @property
    def defers_null_checks(self):
        """Returns whether NOT NULL is checked only after a BEFORE trigger has run."""
        return not self.before_events.isdisjoint(("INSERT", "UPDATE"))

    @property
    def has_comparable_partitions(self):
        """Returns whether both servers put each row into the same partition. Avoids "placement by HASH and KEY"."""
        if self.partitioning.method == "HASH":
            return all(column.not_null for column in self.columns if column.name == self.partitioning.column)
        return self.partitioning.method != "KEY"

    def column(self, name):
        return next(column for column in self.columns if column.name == name)

    def total_order(self, prefix="", direction=""):
        """Returns an ORDER BY list under which only identical rows are equal."""
        if self.primary_key:
            return ", ".join(f"{prefix}{name}{direction}" for name in self.primary_key)
        return comma_list(column.part(f"HEX({prefix}{column.name})" if column.family in ("text", "json") else f"{prefix}{column.name}{direction}")
                          for column in self.writable_columns)

    def content_queries(self):
        """Returns (table name, query) pairs that read all rows, partition by partition, with the numbers of ENUM and SET values."""
        numbers = "".join(column.part(f", {column.name} + 0") for column in self.columns if column.family in ("enum", "set"))
        query = f"SELECT id, {self.name}.*{numbers} FROM {self.name}"
        if not self.partitioning or not self.has_comparable_partitions:
            return [(self.name, query)]
        return [(self.name, query + removable(f" PARTITION ({name})", f"{self.name} partitions")) for name in self.partitioning.names]


@dataclasses.dataclass
class View:
    name: str
    table: str  # The table that a change of the view changes.
    column_names: list
    ordered: bool = False
    joined_table: str = ""


class Schema:
    """The state that the generators of one script share."""

    def __init__(self, seed):
        # The form of a statement and its values have separate generators, so that a form can be repeated with other values.
        self.form, self.values = Choices(f"form {seed}"), Choices(f"values {seed}")
        # Each script uses only a few type families, so that they meet often and a fault in one does not hide the others.
        self.families = ["integer", *self.form.sample(list(FAMILIES), self.form.randint(2, 5))]
        self.uses_on_update = not {"datetime", "timestamp"}.isdisjoint(self.families) and self.form.chance(0.6)
        self.tables, self.views = {}, []
        self.ids = {}  # Maps a table name to the values of `id` that MySQL last returned.
        self.explicit_ids = []  # The integers that the current statement stores in an AUTO_INCREMENT column.
        self.tables_with_zero_dates = set()
        self.numbers = itertools.count(1)

    def new_name(self, prefix):
        return f"{prefix}{next(self.numbers)}"

    def random_type(self):
        return self.form.choice(FAMILIES[self.form.choice(self.families)])

    def may_have_default(self, column):
        return column.not_null or not self.uses_on_update  # Avoids "NULL assigned to NULL".

    def random_table(self):
        return self.form.choice(list(self.tables.values()))

    def affected_tables(self, table):
        """Returns the table and those that its foreign key actions can reach. A parent is always created before its children."""
        affected = {table.name: table}
        for other in self.tables.values():
            if not other.parents.isdisjoint(affected):
                affected.setdefault(other.name, other)
        return list(affected.values())

    def unaffected_table(self, table):
        """Returns a table that stays the same while `table` is changed, or None."""
        affected = {each.name for each in self.affected_tables(table)}
        others = [other for other in self.tables.values() if other.name not in affected]
        return self.form.choice(others) if others else None

    def checks(self, table):
        """Returns the queries that read everything that a change of `table` can change."""
        queries = [query for each in self.affected_tables(table) for query in each.content_queries()]
        if table.has_triggers:
            queries.append((LOG_TABLE, f"SELECT * FROM {LOG_TABLE}"))
        return tuple(queries)
