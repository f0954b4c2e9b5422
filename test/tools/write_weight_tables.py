#!/usr/bin/python3
"""Generates core/engine/types/weights/tables by querying MySQL 8.0 for the WEIGHT_STRING() of each character.

    write_weight_tables.py [--out DIRECTORY]

The tables are part of the on-disk format of indexes and must never change. This script documents their origin and adds
the tables of new collations. If `git status` shows no change after a run, they still match MySQL. Their format is
described in core/engine/types/weights/weight_table.h. See test/sql/mysql_server.py for the origin of the server.
"""
import argparse
import collections
import itertools
import json
import pathlib
import re
import string
import sys

import pymysql

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "test/sql"))
from mysql_server import MySqlServer, programs

# Maps the name of each root table to the collation that has all of its levels.
ROOTS = {"0900": "utf8mb4_0900_as_cs", "unicode_520": "utf8mb4_unicode_520_ci", "unicode": "utf8mb4_unicode_ci",
         "general": "utf8mb4_general_ci"}
# These collations have context-dependent weights or reorder tens of thousands of characters. ICU provides them.
EXCLUDED = ("ja_0900", "zh_0900")
SURROGATES = range(0xD800, 0xE000)
END_OF_LETTERS = 0x20000  # Higher code points are ideographs, which none of these tailorings reorders.
MARKS = [chr(c) for c in range(0x300, 0x346)]
LONGEST_CONTRACTION = 6


class Server:
    def __init__(self, connection):
        self.cursor = connection.cursor()
        self.rows("SET cte_max_recursion_depth = 1114112")
        self.rows("CREATE DATABASE weights")
        self.rows("USE weights")
        self.rows(f"""CREATE TEMPORARY TABLE characters (PRIMARY KEY (i)) CHARSET utf8mb4
                      WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 0x10FFFF)
                      SELECT i, CONVERT(CHAR(i USING utf32) USING utf8mb4) c FROM n
                      WHERE i < {SURROGATES.start} OR i >= {SURROGATES.stop}""")

    def rows(self, sql, arguments=None):
        self.cursor.execute(sql, arguments)
        return self.cursor.fetchall()

    def tailorings(self):
        """Yields (name, collation, name of the root table that it modifies) for each language-specific collation."""
        for collation, in self.rows("SELECT collation_name FROM information_schema.collations ORDER BY id"):
            if (found := re.fullmatch(r"utf8mb4_(\w+_0900)_as_cs", collation)) and found[1] not in EXCLUDED:
                yield found[1], collation, "0900"
            elif (found := re.fullmatch(r"utf8mb4_([a-z]+2?)_ci", collation)) and found[1] not in ROOTS:
                yield found[1], collation, "unicode"

    def weights_of_characters(self, collation, unlike=None):
        differs = f"i < {END_OF_LETTERS} AND WEIGHT_STRING(c COLLATE {collation}) <> WEIGHT_STRING(c COLLATE {unlike})"
        rows = self.rows(f"SELECT i, HEX(WEIGHT_STRING(c COLLATE {collation})) FROM characters WHERE {differs if unlike else True}")
        return {code_point: levels_of(weights, collation) for code_point, weights in rows}

    def weights_of_strings(self, collation, strings):
        rows = self.rows(f"""SELECT t, HEX(WEIGHT_STRING(t COLLATE {collation}))
                             FROM JSON_TABLE(%s, '$[*]' COLUMNS (t VARCHAR(8) CHARSET utf8mb4 PATH '$')) texts""",
                         [json.dumps(list(strings))])
        return {text: levels_of(weights, collation) for text, weights in rows}


def levels_of(weight_string, collation):
    """Returns a tuple of weights for each level of a hexadecimal weight string. MySQL separates levels with 0000."""
    weights = [int(weight_string[at:at + 4], 16) for at in range(0, len(weight_string), 4)]
    if not collation.endswith("_as_cs"):
        return (tuple(weights),)
    levels = [[]]
    for weight in weights:
        levels.append([]) if weight == 0 else levels[-1].append(weight)
    return tuple(tuple(level) for level in levels + [[]] * (3 - len(levels)))


def weigh(text, characters, contractions):
    """Returns the weights of `text` as Sixfold computes them: from the left, matching the longest contraction first."""
    pieces = []
    while text:
        length = next((n for n in range(len(text), 1, -1) if text[:n] in contractions), 1)
        pieces.append(contractions[text[:length]] if length > 1 else characters[ord(text[0])])
        text = text[length:]
    return tuple(sum(level, ()) for level in zip(*pieces))


def find_contractions(server, collation, characters, changed):
    """Returns the strings whose weights differ from those of their parts. Only commonly tailored letters are tried."""
    letters = {*string.ascii_letters, *"žŽ", *(chr(c) for c in changed if c < 0x250)}
    cyrillic = [chr(c) for c in range(0x400, 0x460)]
    found, candidates = {}, {a + b for a in [*letters, *cyrillic] for b in MARKS} | {a + b for a in letters if a.isascii() for b in letters}
    for length in range(2, LONGEST_CONTRACTION + 1):
        weights = server.weights_of_strings(collation, candidates) if candidates else {}
        new = {text: own for text, own in weights.items() if own != weigh(text, characters, found)}
        found.update(new)
        near = string.ascii_letters + "".join(MARKS)
        candidates = {longer for text in new for c in near for longer in (c + text, text + c, text[:-1] + c + text[-1])}
        if length == 2 and new:  # A letter may contract with two marks without contracting with the first alone.
            candidates |= {"".join(three) for three in itertools.product("aAeEoOuU", MARKS[:0x29], MARKS[:0x29])}
    return found


def incremented(levels, by):
    return (levels[0][:-1] + (levels[0][-1] + by,),) + levels[1:] if levels[0] else None


def runs_of(characters):
    """Returns runs of consecutive code points as [first, last, separator, weights of the first]."""
    runs = []
    for code_point, levels in sorted(characters.items()):
        if runs and runs[-1][1] == code_point - 1:
            first, _, separator, weights = run = runs[-1]
            fits = "=" if levels == weights else "-" if levels == incremented(weights, code_point - first) else None
            if fits and separator in ("", fits):
                run[1:3] = code_point, fits
                continue
        runs.append([code_point, code_point, "", levels])
    return runs


def format_levels(levels):
    return " ".join(".".join(f"{weight:X}" for weight in level) or "-" for level in levels)


def lines_of(characters, contractions):
    for first, last, separator, levels in runs_of(characters):
        yield f"{first:X}{separator}{f'{last:X}' if separator else ''} {format_levels(levels)}"
    for text, levels in sorted(contractions.items()):
        yield "+".join(f"{ord(c):X}" for c in text) + " " + format_levels(levels)


def write_tables(server, directory):
    def write(name, lines):
        (directory / f"{name}.txt").write_text("".join(line + "\n" for line in lines))

    roots = {name: server.weights_of_characters(collation) for name, collation in ROOTS.items()}
    for name, characters in roots.items():
        write(name, lines_of(characters, {}))
    written = {(root,): root for root in ROOTS}
    for name, collation, root in server.tailorings():
        changed = server.weights_of_characters(collation, unlike=ROOTS[root])
        contractions = find_contractions(server, collation, collections.ChainMap(changed, roots[root]), changed)
        lines = (root, *lines_of(changed, contractions))
        same = written.setdefault(lines, name)
        write(name, [f"@{same}"] if same != name else [f"@{root}", *lines[1:]])


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--out", type=pathlib.Path, default=ROOT / "core/engine/types/weights/tables")
    directory = parser.parse_args().out
    with MySqlServer(programs()) as mysql:
        mysql.query("CREATE USER admin IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO admin").check_returncode()
        write_tables(Server(pymysql.connect(host="127.0.0.1", port=mysql.port, user="admin", password="secret")), directory)


if __name__ == "__main__":
    main()
