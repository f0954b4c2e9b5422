"""Chooses the steps of one script. The same seed gives the same script, as long as MySQL gives the same answers."""
import copy
import dataclasses

from .alterations import Alterations
from .changes import Changes
from .client import first_value
from .definitions import CREATE_LOG_TABLE, Definitions
from .expressions import Expressions
from .queries import Queries
from .schema import LOG_TABLE, Schema
from .steps import Step, comma_list, removable

START_TIMESTAMP = 1600000000
MAX_ROWS = 14  # A larger table gets more deletions, because its contents are read after every change.
MAX_COLUMNS = 9
STEPS_BETWEEN_TABLE_CHECKS = 50
SQL_MODES = ("DEFAULT", "DEFAULT", "''", "''", "'STRICT_ALL_TABLES'", "'NO_AUTO_VALUE_ON_ZERO'", "'TRADITIONAL'")
# ER_TRUNCATED_WRONG_VALUE, ER_DIVISION_BY_ZERO, ER_DATETIME_FUNCTION_OVERFLOW and ER_DATA_OUT_OF_RANGE
EXPRESSION_ERRORS = {1292, 1365, 1441, 1690}


class ScriptGenerator:
    """Yields steps. The caller runs each step and calls observe() before it asks for the next one."""

    def __init__(self, seed):
        self.schema = Schema(seed)
        self.form = self.schema.form
        expressions = Expressions(self.schema)
        self.definitions = Definitions(self.schema, expressions)
        self.alterations = Alterations(self.schema, self.definitions)
        self.changes = Changes(self.schema, expressions, self.definitions)
        self.queries = Queries(self.schema, expressions)
        self.timestamp = START_TIMESTAMP
        self.succeeded = True  # Whether MySQL accepted the last step.
        self.expression_failed = False  # Whether an expression of the last step raised an error.
        self.count = 0

    def observe(self, step, result, contents):
        """Takes note of MySQL's result for a step, and of its results for the step's checks."""
        self.succeeded = not result.error
        self.expression_failed = result.error in EXPRESSION_ERRORS
        self.count += 1
        rows = {}
        for (table, _), content in zip(step.checks, contents):
            if table in self.schema.tables and not content.error:
                rows.setdefault(table, []).extend(content.rows)
        for table, table_rows in rows.items():
            self.schema.ids[table] = sorted(value.decode() for value in map(first_value, table_rows) if value)
            self.schema.tables_with_zero_dates.discard(table)
            if any(b"-00" in row for row in table_rows):
                self.schema.tables_with_zero_dates.add(table)

    def steps(self, count):
        yield from self.create_schema()
        next_check = STEPS_BETWEEN_TABLE_CHECKS
        while self.count < count:
            yield from self.form.weighted({self.use_rows: 89, self.change_session: 4, self.control_transaction: 4, self.change_schema: 3})()
            if self.count >= next_check:
                next_check += STEPS_BETWEEN_TABLE_CHECKS
                yield from self.check_tables()
        yield from self.check_tables()

    def create_schema(self):
        yield Step("SET", f"SET timestamp = {self.timestamp}, time_zone = '+00:00'")
        yield Step("SET", f"SET sql_mode = {self.form.choice(SQL_MODES)}, auto_increment_increment = {self.form.one_of(1, 1, 1, 3)}")
        yield Step("CREATE TABLE", CREATE_LOG_TABLE)
        table_count = self.form.one_of(2, 2, 3)
        while len(self.schema.tables) < table_count:
            step, table = self.definitions.create_table()
            yield step
            if self.succeeded:
                self.schema.tables[table.name] = table
        for _ in range(self.form.one_of(0, 0, 1, 3)):
            yield self.definitions.create_trigger(self.schema.random_table())
        for _ in range(self.form.one_of(0, 0, 1, 3)):
            step, view = self.definitions.create_view(self.schema.random_table())
            yield step
            if self.succeeded:
                self.schema.views.append(view)

    def check_tables(self):
        tables = self.schema.tables
        yield Step("CHECK TABLE", f"CHECK TABLE {comma_list(map(removable, tables))}", self.all_contents())
        if any(table.has_triggers for table in tables.values()):
            yield Step("cleanup", f"DELETE FROM {LOG_TABLE}")

    def use_rows(self):
        """Yields a change or a query. Sometimes it repeats the statement with other values, which exercises cached plans."""
        table, changes = self.schema.random_table(), self.changes
        rows = len(self.schema.ids.get(table.name, ()))
        insertion, deletion = (10, 0.2) if rows < 4 else (1, 1) if rows < MAX_ROWS else (0.3, 3)
        generate = self.form.weighted({changes.insert: 26 * insertion, changes.insert_select: 5 * insertion, changes.load_data: 2 * insertion,
                                       changes.update: 28, changes.joined_update: 6, changes.delete: 9 * deletion,
                                       changes.joined_delete: 1.5 * deletion, self.queries.select: 16})
        binary, form_seed = self.form.chance(0.35) and generate != changes.load_data, self.form.getrandbits(64)
        for _ in range(4 if self.form.chance(0.08) else 1):
            self.form.seed(form_seed)
            self.schema.explicit_ids.clear()
            yield dataclasses.replace(generate(table), binary=binary)
            failed, has_lost_id = not self.succeeded, self.has_lost_highest_id(table)
            has_lost_id |= generate == changes.insert_select and self.expression_failed  # Avoids "AUTO_INCREMENT after a failed SELECT".
            if failed and table.defers_null_checks:
                yield Step("FLUSH", f"FLUSH LOCAL TABLES {table.name}")  # Avoids "NULL left over in a trigger's row".
            # Avoids "rejected AUTO_INCREMENT value", "AUTO_INCREMENT after a failed INSERT into partitions" and
            # "AUTO_INCREMENT after a mixed-mode INSERT with triggers".
            may_leave_gap = generate == changes.insert and table.has_triggers and self.schema.explicit_ids
            if has_lost_id or may_leave_gap or (failed and table.partitioning and (generate == changes.insert or table.defers_null_checks)):
                yield from self.reset_counter(table)

    def has_lost_highest_id(self, table):
        """Returns whether the last statement had an explicit AUTO_INCREMENT value that is higher than all values in the table."""
        return any(value > max(map(int, self.schema.ids.get(table.name, ())), default=0) for value in self.schema.explicit_ids)

    def reset_counter(self, table):
        if table.id.auto_increment:
            yield Step("ALTER TABLE", f"ALTER TABLE {table.name} AUTO_INCREMENT = 1")

    def change_session(self):
        form = self.form
        self.timestamp += form.one_of(1, 3600, 86400 * 40, 86400 * 200) if self.timestamp < 2000000000 else 1
        yield Step("SET", f"SET timestamp = {self.timestamp}{form.one_of('', '.25', '.999999')}")
        if form.chance(0.4):
            yield Step("SET", "SET " + form.one_of(*[f"sql_mode = {form.choice(SQL_MODES)}"] * 4, f"time_zone = '{form.one_of('+00:00', '+05:30', '-08:00')}'"))

    def control_transaction(self):
        """Yields a transaction with a few statements and perhaps a savepoint."""
        yield Step("transaction", "BEGIN")
        yield from self.use_rows()
        if self.form.chance(0.5):
            yield Step("transaction", "SAVEPOINT s")
            yield from self.use_rows()
            yield Step("transaction", "ROLLBACK TO s", self.all_contents())
        yield from self.use_rows()
        yield Step("transaction", self.form.one_of("COMMIT", "COMMIT", "ROLLBACK"), self.all_contents())

    def all_contents(self):
        return (*(query for table in self.schema.tables.values() for query in table.content_queries()), (LOG_TABLE, f"SELECT * FROM {LOG_TABLE}"))

    def change_schema(self):
        table, draw = self.schema.random_table(), self.form.random()
        if draw < 0.12 and table.name not in self.schema.tables_with_zero_dates:
            yield self.changes.create_select(table)
        elif draw < 0.16:
            yield Step("OPTIMIZE", f"{self.form.one_of('OPTIMIZE', 'OPTIMIZE', 'ANALYZE', 'TRUNCATE')} TABLE {table.name}", self.schema.checks(table))
        elif draw < 0.2 and table.partitioning and table.has_comparable_partitions:
            yield from self.alterations.exchange_partition(table)
        elif draw < (0.45 if table.partitioning else 0.2) or len(table.columns) > MAX_COLUMNS:
            yield from self.alter(table, "ALTER PARTITION", self.alterations.change_partitions)
        else:
            yield from self.alter(table, "ALTER TABLE", self.alterations.alter_table)
        if table.partitioning:
            yield from self.reset_counter(table)  # Avoids "AUTO_INCREMENT after DDL on partitions".

    def alter(self, table, kind, generate):
        altered = copy.deepcopy(table)
        sql = generate(altered)
        if altered.defers_null_checks and altered.has_not_null_input:
            return  # Avoids "value computed from a replaced NULL".
        # The first check is valid whether or not the statement succeeds. Its name is empty because its rows would be counted twice.
        yield Step(kind, sql, (("", f"SELECT * FROM {table.name}"), *altered.content_queries()))
        if self.succeeded:
            self.schema.tables[table.name] = altered
