"""Runs random transactions that append to lists and read them, and finds the isolation anomalies in their history.

The method is that of Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations" (2020).
Every element is appended only once, so a list shows which transaction wrote each of its versions, and in which order.
This yields the dependencies between two committed transactions that Adya defines in "Weak Consistency" (1999):

    ww  the second appended directly after the first
    wr  the second read a list whose last element was appended by the first
    rw  the second appended directly after the version that the first read

These anomalies are reported:

    G0        a cycle of ww
    G1a, G1b  a read saw an element whose transaction rolled back (G1a) or later appended to the same list (G1b)
    G1c       a cycle of ww and wr
    G-single  a cycle with one rw; "G-single of a reader" if that rw starts at a read-only transaction
    G2        a cycle with any rw
    lost      a list that was read is not a prefix of the final list, or the final list lacks a committed element
"""
import collections
import dataclasses
import graphlib
import itertools

import pymysql

TABLE = "CREATE TABLE lists (id INT PRIMARY KEY, elements TEXT NOT NULL)"
DEADLOCK = 1213
# The anomalies that each level allows. Under REPEATABLE READ, InnoDB modifies the newest rows rather than those in the
# snapshot, so only a read-only transaction sees a single point in time.
ALLOWED = {"READ COMMITTED": {"G-single of a reader", "G-single", "G2"}, "REPEATABLE READ": {"G-single", "G2"}, "SERIALIZABLE": set()}
ALLOWED["READ UNCOMMITTED"] = ALLOWED["READ COMMITTED"]  # Sixfold never shows uncommitted rows.


@dataclasses.dataclass(eq=False)
class Transaction:
    appends: list = dataclasses.field(default_factory=list)  # (list ID, element) pairs.
    reads: list = dataclasses.field(default_factory=list)  # (list ID, elements read) pairs.
    committed: bool | None = True  # None if the outcome is unknown.


def read(cursor, key):
    cursor.execute("SELECT elements FROM lists WHERE id = %s", (key,))
    return cursor.fetchone()[0].split()


def run_transaction(connection, random, keys, elements, done=None):
    """Runs one random transaction and returns its Transaction record.

    `elements` is an iterator of unique values to append, or None for a read-only transaction. About one transaction in
    ten rolls back on purpose. A caller that expects errors passes an empty Transaction as `done`, which is valid after an error too.
    """
    done, cursor = done or Transaction(), connection.cursor()
    done.committed = False
    try:
        connection.begin()
        for key in random.choices(keys, k=random.randint(2, 5)):
            if elements is not None and random.random() < 0.5:
                element = str(next(elements))
                done.appends.append((key, element))
                cursor.execute("UPDATE lists SET elements = CONCAT(elements, ' ', %s) WHERE id = %s", (element, key))
            else:
                done.reads.append((key, read(cursor, key)))
        if random.random() > 0.1:
            done.committed = None
            connection.commit()
            done.committed = True
    except pymysql.OperationalError as error:
        if error.args[0] != DEADLOCK:
            raise
        done.committed = False
    if not done.committed:
        connection.rollback()
    return done


def resolve_unknown_outcomes(history, final):
    """Counts a transaction whose outcome is unknown as committed if any of its elements is in the final lists."""
    for transaction in history:
        if transaction.committed is None:
            transaction.committed = any(element in final[key] for key, element in transaction.appends)


def anomalies(history, final):
    """Returns the names of the anomalies in `history`. `final` holds each list after all transactions have ended."""
    writers = {element: transaction for transaction in history for _, element in transaction.appends}
    committed = [transaction for transaction in history if transaction.committed]
    found = set(read_anomalies(committed, final, writers))
    if found:
        return found  # The version order is unknown, so no dependencies can be derived.
    edges = dependencies(committed, final, writers)
    if has_cycle(edges, ["ww"]):
        found.add("G0")
    if has_cycle(edges, ["ww", "wr"]):
        found.add("G1c")
    if not found and has_cycle(edges, ["ww", "wr", "rw"]):
        found.add("G2")
        found.update("G-single" if reader.appends else "G-single of a reader" for reader, later in edges["rw"].items()
                     if reader in reachable(edges, ["ww", "wr"], later))
    return found


def read_anomalies(committed, final, writers):
    if any(not writers[element].committed for elements in final.values() for element in elements):
        yield "G1a"
    for transaction in committed:
        if any(element not in final[key] for key, element in transaction.appends):
            yield "lost"
        for key, elements in transaction.reads:
            if any(not writers[element].committed for element in elements):
                yield "G1a"
            elif elements != final[key][:len(elements)]:
                yield "lost"
            elif elements and writers[elements[-1]] is not transaction:
                last = [element for at, element in writers[elements[-1]].appends if at == key][-1]
                if last != elements[-1]:
                    yield "G1b"


def dependencies(committed, final, writers):
    """Returns the dependency graph: for each kind of edge, a map from a transaction to those that depend on it."""
    edges = {kind: collections.defaultdict(set) for kind in ("ww", "wr", "rw")}

    def add(kind, first, second):
        if first is not second:
            edges[kind][first].add(second)

    for elements in final.values():
        for first, second in itertools.pairwise(elements):
            add("ww", writers[first], writers[second])
    for transaction in committed:
        for key, elements in transaction.reads:
            if elements:
                add("wr", writers[elements[-1]], transaction)
            if len(elements) < len(final[key]):
                add("rw", transaction, writers[final[key][len(elements)]])
    return edges


def dependents(edges, kinds, transaction):
    return set().union(*(edges[kind].get(transaction, ()) for kind in kinds))


def reachable(edges, kinds, starts):
    seen, waiting = set(starts), list(starts)
    while waiting:
        new = dependents(edges, kinds, waiting.pop()) - seen
        seen |= new
        waiting += new
    return seen


def has_cycle(edges, kinds):
    try:
        graphlib.TopologicalSorter({transaction: dependents(edges, kinds, transaction) for kind in kinds for transaction in edges[kind]}).prepare()
    except graphlib.CycleError:
        return True
    return False
