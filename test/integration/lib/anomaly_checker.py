"""Random transactions that append to lists and read them, and the anomalies that their history proves.

After Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations" (2020). Every element is
appended once, so a list tells who wrote each of its versions and in which order. That gives the dependencies of Adya's
"Weak Consistency" (1999) between committed transactions:

    ww  the second appended right behind the first
    wr  the second read what the first appended last
    rw  the second appended right behind what the first read

    G0        a cycle of ww
    G1a, G1b  an element was read whose transaction was rolled back, or appended more to that list
    G1c       a cycle of ww and wr
    G-single  a cycle with one rw; "G-single of a reader" where that one is of a transaction that only read
    G2        a cycle with any rw
    lost      a list that was read is no beginning of the final one, or a committed element is not in that
"""
import collections
import dataclasses
import graphlib
import itertools

import pymysql

TABLE = "CREATE TABLE lists (id INT PRIMARY KEY, elements TEXT NOT NULL)"
DEADLOCK = 1213


@dataclasses.dataclass(eq=False)
class Transaction:
    appends: list = dataclasses.field(default_factory=list)  # (list's id, element)
    reads: list = dataclasses.field(default_factory=list)  # (list's id, its elements)
    committed: bool = True


def read(cursor, key):
    cursor.execute("SELECT elements FROM lists WHERE id = %s", (key,))
    return cursor.fetchone()[0].split()


def run_transaction(connection, random, keys, elements):
    """`elements` gives those to append, each once; None: it only reads. Some roll back of their own accord."""
    done, cursor = Transaction(), connection.cursor()
    try:
        connection.begin()
        for key in random.choices(keys, k=random.randint(2, 5)):
            if elements is not None and random.random() < 0.5:
                element = str(next(elements))
                done.appends.append((key, element))
                cursor.execute("UPDATE lists SET elements = CONCAT(elements, ' ', %s) WHERE id = %s", (element, key))
            else:
                done.reads.append((key, read(cursor, key)))
        done.committed = random.random() > 0.1
    except pymysql.OperationalError as error:
        if error.args[0] != DEADLOCK:
            raise
        done.committed = False
    connection.commit() if done.committed else connection.rollback()
    return done


def anomalies(history, final):
    """Their names. `final`: each list when all had ended."""
    writers = {element: one for one in history for _, element in one.appends}
    committed = [one for one in history if one.committed]
    found = set(wrong_reads(committed, final, writers))
    if found:
        return found  # the order of versions is not known
    edges = dependencies(committed, final, writers)
    if has_cycle(edges, ["ww"]):
        found.add("G0")
    if has_cycle(edges, ["ww", "wr"]):
        found.add("G1c")
    if not found and has_cycle(edges, ["ww", "wr", "rw"]):
        found.add("G2")
        found.update("G-single" if reader.appends else "G-single of a reader" for reader, later in edges["rw"].items()
                     if reader in reached(edges, ["ww", "wr"], later))
    return found


def wrong_reads(committed, final, writers):
    if any(not writers[element].committed for elements in final.values() for element in elements):
        yield "G1a"
    for one in committed:
        if any(element not in final[key] for key, element in one.appends):
            yield "lost"
        for key, elements in one.reads:
            if any(not writers[element].committed for element in elements):
                yield "G1a"
            elif elements != final[key][:len(elements)]:
                yield "lost"
            elif elements and writers[elements[-1]] is not one:
                last = [element for at, element in writers[elements[-1]].appends if at == key][-1]
                if last != elements[-1]:
                    yield "G1b"


def dependencies(committed, final, writers):
    """By kind, who comes after whom."""
    edges = {kind: collections.defaultdict(set) for kind in ("ww", "wr", "rw")}

    def add(kind, first, second):
        if first is not second:
            edges[kind][first].add(second)

    for elements in final.values():
        for first, second in itertools.pairwise(elements):
            add("ww", writers[first], writers[second])
    for one in committed:
        for key, elements in one.reads:
            if elements:
                add("wr", writers[elements[-1]], one)
            if len(elements) < len(final[key]):
                add("rw", one, writers[final[key][len(elements)]])
    return edges


def after(edges, kinds, one):
    return set().union(*(edges[kind].get(one, ()) for kind in kinds))


def reached(edges, kinds, starts):
    seen, waiting = set(starts), list(starts)
    while waiting:
        new = after(edges, kinds, waiting.pop()) - seen
        seen |= new
        waiting += new
    return seen


def has_cycle(edges, kinds):
    try:
        graphlib.TopologicalSorter({one: after(edges, kinds, one) for kind in kinds for one in edges[kind]}).prepare()
    except graphlib.CycleError:
        return True
    return False
