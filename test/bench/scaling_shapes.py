"""Defines the statement shapes that bench_scaling.py measures.

A shape is a function that takes a size and returns two lists of statements: the setup, and the statements to measure.
They run in an empty database. The work of a shape should be proportional to its size.
"""
import collections

Shape = collections.namedtuple("Shape", "name size statements")
SHAPES = []


def shape(size):
    """Registers the decorated function as a shape whose smaller size is `size`."""
    def register(function):
        SHAPES.append(Shape(function.__name__, size, function))
        return function
    return register


def each(n, template, first=1):
    """Returns n copies of `template`, in which {i} counts up from `first`."""
    return [template.format(i=i) for i in range(first, first + n)]


def joined(n, template, separator=", "):
    return separator.join(each(n, template))


def numbers(n):
    """Returns a query whose column i has the values 1 to n."""
    return f"WITH RECURSIVE r (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r WHERE i < {n}) SELECT i FROM r"


def table(n, name="t", keys=""):
    """Returns the statements that create a table with n rows."""
    return [f"CREATE TABLE {name} (id INT PRIMARY KEY, v INT, s VARCHAR(20){keys and ', ' + keys})",
            f"INSERT INTO {name} SELECT i, i, CONCAT('s', i) FROM ({numbers(n)}) d"]


def family(n, action):
    """Returns the statements that create n rows in t, and one child row for each in c."""
    return table(n) + table(n, "c", f"FOREIGN KEY (v) REFERENCES t (id) {action}")


def transaction(statements):
    return ["BEGIN", *statements, "COMMIT"]


def count_where(condition):
    return [f"SELECT COUNT(*) FROM t WHERE {condition}"]


# Lists and long expressions.

@shape(2000)
def in_list_of_integers(n):
    return table(n), count_where(f"v IN ({joined(n, '{i}')})")


@shape(1000)
def in_list_on_index(n):
    return table(n, keys="KEY (s)"), count_where("s IN (" + joined(n, "'s{i}'") + ")")


@shape(1000)
def in_list_of_mixed_types(n):
    return table(n), count_where("v NOT IN (NULL, " + joined(n // 2, "'{i}', {i}.5") + ")")


@shape(500)
def in_list_of_rows(n):
    return table(n), count_where("(v, s) IN (" + joined(n, "({i}, 's{i}')") + ")")


@shape(500)
def in_list_of_rows_on_index(n):
    return table(n, keys="KEY (v, s)"), count_where("(v, s) IN (" + joined(n, "({i}, 's{i}')") + ")")


@shape(1000)
def in_list_of_parameters(n):
    prepare = f"PREPARE p FROM 'SELECT COUNT(*) FROM t WHERE v IN ({joined(n, '?')})'"
    return table(n) + [f"SET {joined(n, '@v{i} = {i}')}"], [prepare, f"EXECUTE p USING {joined(n, '@v{i}')}"]


@shape(1000)
def not_in_list_on_index(n):
    return table(n), count_where(f"id NOT IN ({joined(n, '{i}')})")


@shape(1000)
def order_by_field(n):
    return table(n), [f"SELECT id FROM t ORDER BY FIELD(v, {joined(n, '{i}')}) LIMIT 1"]


@shape(1000)
def or_terms(n):
    return table(20), count_where(joined(n, "(v = {i} AND s = 's{i}')", " OR "))


@shape(1000)
def or_terms_on_index(n):
    return table(20), count_where(joined(n, "id BETWEEN {i}0 AND {i}5", " OR "))


@shape(1000)
def and_terms(n):
    return table(20), count_where(joined(n, "id <> -{i}", " AND "))


@shape(2000)
def case_branches(n):
    return table(20), [f"SELECT CASE v {joined(n, 'WHEN -{i} THEN {i}', ' ')} END FROM t"]


@shape(1000)
def update_with_case(n):
    return table(n), [f"UPDATE t SET v = CASE id {joined(n, 'WHEN {i} THEN -{i}', ' ')} END "
                      f"WHERE id IN ({joined(n, '{i}')})"]


@shape(250)
def union_all_arms(n):
    return [], [joined(n, "SELECT {i}", " UNION ALL ")]


@shape(250)
def union_distinct_arms(n):
    return table(5), [joined(n, "SELECT id + {i}0 FROM t", " UNION ")]


@shape(3000)
def values_rows(n):
    return table(1), ["REPLACE INTO t VALUES " + joined(n, "({i}, {i}, 's{i}')")]


@shape(1000)
def table_value_constructor(n):
    return [], [f"SELECT COUNT(*) FROM (VALUES {joined(n, 'ROW({i}, {i})')}) d"]


@shape(250)
def select_list_items(n):
    return table(5), [f"SELECT {joined(n, 'v + {i} AS c{i}')} FROM t ORDER BY id"] * 5


@shape(250)
def aggregates(n):
    return table(5), [f"SELECT s, {joined(n, 'SUM(v + {i})')} FROM t GROUP BY s"] * 5


# Subqueries and joins.

@shape(500)
def subquery_with_variable(n):
    return table(n) + [f"SET @below = {n}"], count_where("v IN (SELECT v FROM t WHERE v < @below)")


@shape(500)
def subquery_with_session_function(n):
    return table(n), count_where("v > (SELECT AVG(v) FROM t WHERE DATABASE() IS NOT NULL)")


@shape(200)
def subquery_with_stored_function(n):
    create = "CREATE FUNCTION f (x INT) RETURNS INT DETERMINISTIC RETURN x"
    return table(n) + [create], count_where("v > (SELECT AVG(f(v)) FROM t)")


@shape(2000)
def correlated_subquery(n):
    return table(n), count_where("v = (SELECT MAX(u.id) FROM t u WHERE u.s = t.s)")


@shape(2000)
def not_in_subquery(n):
    return table(n), count_where("(v, s) NOT IN (SELECT v + 1, s FROM t)")


@shape(500)
def not_in_subquery_with_nulls(n):
    return table(n), count_where("(v, s) NOT IN (SELECT NULLIF(v, 1) + 1, s FROM t)")


@shape(500)
def in_subquery_of_other_type(n):
    return table(n), count_where("v IN (SELECT SUBSTRING(s, 2) FROM t)")


@shape(2000)
def quantified_subquery(n):
    return table(n), count_where("v + 1000000 > ALL (SELECT v FROM t)")


@shape(3000)
def join_without_index(n):
    return table(n), ["SELECT COUNT(*) FROM t LEFT JOIN t u ON u.s = t.s"]


@shape(2000)
def update_with_join(n):
    return table(n) + table(n, "u"), ["UPDATE t JOIN u USING (s) SET t.v = -u.v"]


@shape(5000)
def recursive_cte(n):
    return [], [f"SELECT COUNT(*) FROM ({numbers(n).replace('UNION ALL', 'UNION')}) d"]


# Grouping, windows, strings and JSON.

@shape(5000)
def groups_and_sort(n):
    return table(n), ["SELECT s, COUNT(DISTINCT v) FROM t GROUP BY s WITH ROLLUP ORDER BY 2, 1 LIMIT 1"]


def window(n, call):
    return table(n), [f"SELECT MAX(w) FROM (SELECT {call} AS w FROM t) d"]


@shape(2000)
def window_running_total(n):
    return window(n, "SUM(v) OVER (ORDER BY id)")


@shape(1000)
def window_remaining_total(n):
    return window(n, "SUM(v) OVER (ORDER BY id ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING)")


@shape(1000)
def window_sliding_frame(n):
    return window(n, f"MIN(v) OVER (ORDER BY id RANGE BETWEEN {n // 4} PRECEDING AND CURRENT ROW)")


@shape(2000)
def window_ranks(n):
    return window(n, "CUME_DIST() OVER (ORDER BY v % 2) + LAST_VALUE(v) OVER (ORDER BY v % 2)")


@shape(5000)
def group_concat(n):
    return table(n), ["SELECT LENGTH(REPLACE(GROUP_CONCAT(DISTINCT s ORDER BY s), ',', ';;')) FROM t"]


@shape(2000)
def regular_expression_matches(n):
    return [], [f"SELECT LENGTH(REGEXP_REPLACE(REPEAT('ab ', {n}), 'b', 'cd'))"]


@shape(3000)
def json_aggregates(n):
    return table(n), ["SELECT JSON_LENGTH(JSON_ARRAYAGG(s)), JSON_LENGTH(JSON_OBJECTAGG(s, v)) FROM t"]


@shape(2000)
def json_table(n):
    document = "[" + joined(n, '{{"a": {i}}}') + "]"
    return [], [f"SELECT SUM(a) FROM JSON_TABLE('{document}', '$[*]' COLUMNS (a INT PATH '$.a')) j"]


@shape(2000)
def json_object_keys(n):
    document = "{" + joined(n, '"k{i}": {i}') + "}"
    return [f"SET @j = '{document}'"], ["SELECT JSON_LENGTH(JSON_MERGE_PATCH(@j, @j)), JSON_CONTAINS(@j, @j)"]


# Locks, transactions and foreign keys.

@shape(1000)
def gap_locks(n):
    return table(n, keys="KEY (v)"), transaction(each(n, "SELECT id INTO @x FROM t WHERE v = {i} * 2 FOR UPDATE"))


@shape(2000)
def locking_in_list(n):
    return table(2 * n, keys="KEY (v)"), [f"UPDATE t SET s = '' WHERE v IN ({joined(n, '{i} * 2')})"]


@shape(1000)
def delete_with_cascade(n):
    return family(n, "ON DELETE CASCADE"), ["DELETE FROM t"]


@shape(500)
def delete_with_unique_child(n):
    children = table(n, "c", "UNIQUE (v), FOREIGN KEY (v) REFERENCES t (id) ON DELETE CASCADE")
    return table(n) + children, ["DELETE FROM t"]


@shape(500)
def locks_on_deleted_rows(n):
    return table(n), transaction(["DELETE FROM t", *each(n, "UPDATE t SET v = 0 WHERE id = {i}")])


@shape(1000)
def delete_children_then_parents(n):
    return family(n, ""), transaction(["DELETE FROM c", "DELETE FROM t ORDER BY id DESC"])


@shape(1000)
def update_with_cascade(n):
    return family(n, "ON UPDATE CASCADE"), ["UPDATE t SET id = id + 1000000"]


@shape(1000)
def upsert_on_unique_key(n):
    return table(n, keys="UNIQUE (s)"), [
        f"INSERT INTO t SELECT -i, 0, CONCAT('s', i) FROM ({numbers(n)}) d ON DUPLICATE KEY UPDATE v = 0"]


@shape(1000)
def replace_on_unique_key(n):
    return table(n, keys="UNIQUE (s)"), [f"REPLACE INTO t SELECT -i, 0, CONCAT('s', i) FROM ({numbers(n)}) d"]


@shape(500)
def statements_in_transaction(n):
    return table(1), transaction(each(n, "INSERT INTO t VALUES ({i}, 0, ''); UPDATE t SET v = 1 WHERE id = {i}", 2))


@shape(500)
def updates_of_one_row(n):
    return table(1, keys="KEY (v)"), transaction(each(n, "UPDATE t SET v = {i} + 1 WHERE id = 1"))


@shape(500)
def queue_in_transaction(n):
    return table(n), transaction(["DELETE FROM t ORDER BY id LIMIT 1"] * n)


@shape(1000)
def savepoints(n):
    return table(1), transaction(each(n, "SAVEPOINT s{i}; INSERT INTO t VALUES ({i}, 0, '')", 2) + ["ROLLBACK TO s2"])


@shape(1000)
def trigger_calls(n):
    trigger = "CREATE TRIGGER g AFTER UPDATE ON t FOR EACH ROW UPDATE u SET v = v + 1 WHERE id = NEW.id"
    return table(n) + table(n, "u") + [trigger], ["UPDATE t SET v = 0"]


@shape(1000)
def cursor_loop(n):
    return table(n) + table(1, "u") + ["""CREATE PROCEDURE p () BEGIN
        DECLARE x INT; DECLARE c CURSOR FOR SELECT id FROM t; DECLARE EXIT HANDLER FOR NOT FOUND BEGIN END;
        OPEN c; LOOP FETCH c INTO x; INSERT INTO u VALUES (-x, 0, ''); END LOOP; END"""], transaction(["CALL p()"])


# Schema objects and session objects.

@shape(200)
def partitions(n):
    ranges = joined(n, "PARTITION p{i} VALUES LESS THAN ({i}1)")
    return [], [f"CREATE TABLE t (id INT PRIMARY KEY) PARTITION BY RANGE (id) ({ranges})",
                f"INSERT INTO t {numbers(10 * n)}", "SELECT SUM(id) FROM (SELECT id FROM t ORDER BY id LIMIT 1000000) d"]


@shape(200)
def list_partitions(n):
    lists = joined(n, "PARTITION p{i} VALUES IN ({i}, -{i})")
    return [], [f"CREATE TABLE t (id INT) PARTITION BY LIST (id) ({lists})", f"INSERT INTO t {numbers(n)}",
                *count_where(f"id IN ({joined(n, '{i}')})")]


@shape(50)
def tables(n):
    return [], each(n, "CREATE TABLE t{i} (id INT PRIMARY KEY)") + [
        "SELECT COUNT(*) FROM information_schema.columns WHERE table_schema = DATABASE()",
        f"DROP TABLE {joined(n, 't{i}')}"]


@shape(250)
def columns(n):
    return [], [f"CREATE TABLE t ({joined(n, 'c{i} INT')})",
                *[f"INSERT INTO t ({joined(n, 'c{i}')}) VALUES ({joined(n, '{i}')})",
                  f"UPDATE t SET {joined(n, 'c{i} = c{i} + 1')}", "SELECT * FROM t"] * 3]


@shape(2000)
def user_variables(n):
    return [], [f"SET {joined(n, '@v{i} = {i}')}", f"DO {joined(n, '@v{i}')}"]


@shape(500)
def prepared_statements(n):
    return [], each(n, "PREPARE p{i} FROM 'DO {i}'") + each(n, "EXECUTE p{i}") + each(n, "DEALLOCATE PREPARE p{i}")


@shape(1000)
def named_locks(n):
    return table(n), ["SELECT SUM(GET_LOCK(s, 0)) FROM t", "SELECT SUM(RELEASE_LOCK(s)) FROM t"]
