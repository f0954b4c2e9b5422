"""Compares with MySQL the sort orders and the conversions of characters on which migration and replication rely."""
import contextlib
import itertools
import random
import re
import string

import pymysql

from differential.stateful.servers import Missing, start_servers
from lib.replication.replicas import run
from lib.test_case import IntegrationTest, slow

REPLICA_FATAL_ERROR = 13117
# These patterns correspond to CanSortDifferently() in core/engine/replication/row_placement.h.
SAME_ORDER = re.compile("(utf|ucs2|latin1_|ascii_|.*_bin$)")
EXCEPTIONS = re.compile("_(ja|zh|tolower|mysql500)_")


def sample_strings():
    """Returns single characters of many scripts, and the sequences that contractions, expansions and padding affect."""
    form = random.Random(1)
    points = [*range(1, 0x700), *range(0x700, 0xD800, 37), *range(0xE000, 0x21000, 211)]
    alphabets = ("acdhlnsyzCDHLSZ \t", "aeosuåäöüßæøžñ·\u0301\u0308\u030a", "иийеёЕ\u0306\u0308", "กขเแโะ่", "かカがーゝ가각")
    pairs = map("".join, itertools.product(string.ascii_lowercase, repeat=2))
    return ["", *map(chr, points), *pairs, *("".join(form.choices(alphabet, k=form.randint(2, 4))) for alphabet in alphabets for _ in range(300))]


def range_ends(numbers):
    return [n for n in sorted(numbers) if not {n - 1, n + 1} <= numbers]


@slow
class CharacterSets(IntegrationTest):
    def setUp(self):
        try:
            servers = self.enterContext(start_servers(self.build))
        except Missing as reason:
            self.skipTest(str(reason))
        self.ours, self.theirs = (
            self.enterContext(contextlib.closing(pymysql.connect(host="127.0.0.1", port=port, user="admin", password="secret", autocommit=True)))
            for port in (servers.sixfold_port, servers.mysql_port))
        self.on_both("CREATE DATABASE d", "USE d", "SET sql_mode = '', group_concat_max_len = 10000000")

    def on_both(self, *statements):
        return [run(connection, *statements) for connection in (self.ours, self.theirs)]

    def test_strings_have_the_same_ranks(self):
        run(self.theirs, "CREATE TABLE samples (s VARCHAR(20))")
        self.theirs.cursor().executemany("INSERT INTO samples VALUES (%s)", sample_strings())
        collations = sorted((row[1], row[0]) for row in run(self.ours, "SHOW COLLATION") if SAME_ORDER.match(row[0]) and not EXCEPTIONS.search(row[0]))
        self.assertGreater(len(collations), 200)
        for charset, group in itertools.groupby(collations, key=lambda pair: pair[0]):
            values = run(self.theirs, f"SELECT DISTINCT HEX(CONVERT(s USING {charset})) FROM samples")
            self.on_both(f"CREATE TABLE t_{charset} (id INT KEY AUTO_INCREMENT, s VARCHAR(20) CHARSET {charset})",
                         f"INSERT INTO t_{charset} (s) VALUES " + ", ".join(f"(x'{value}')" for value, in values))
            for _, name in group:
                ranks = f"SELECT id, RANK() OVER (ORDER BY s COLLATE {name}) r FROM t_{charset}"
                ours, theirs = self.on_both(f"SELECT GROUP_CONCAT(r ORDER BY id) FROM ({ranks}) x")
                self.assertTrue(ours == theirs, name)

    def assert_converted_alike_or_refused(self, source, target, numbers):
        """`numbers` is a query for the characters, with the bytes of each as one number."""
        results = self.on_both("DROP TABLE IF EXISTS t, u", f"CREATE TABLE t (n INT UNSIGNED KEY, c VARCHAR(4) CHARSET {source})",
                               f"INSERT INTO t SELECT n, CHAR(n) FROM ({numbers}) x", "DELETE FROM t WHERE CHAR_LENGTH(c) <> 1 OR CONV(HEX(c), 16, 10) <> n",
                               f"SELECT GROUP_CONCAT(n, ':', HEX(CONVERT(c USING {target}))) FROM t WHERE ORD(CONVERT(c USING {target})) <> ORD('?')")
        ours, theirs = (set(rows[0][0].split(",")) for rows in results)
        different, equal = ({int(pair.partition(":")[0]) for pair in pairs} for pairs in (ours ^ theirs, ours & theirs))
        convert = f"ALTER TABLE u CONVERT TO CHARSET {target}"
        run(self.ours, "SET pseudo_replica_mode = 1", "CREATE TABLE u LIKE t")
        for n in range_ends(different):
            with self.subTest(f"{n:X} from {source} to {target}"), self.assertSqlError(REPLICA_FATAL_ERROR, "differently"):
                run(self.ours, "DELETE FROM u", f"INSERT INTO u SELECT * FROM t WHERE n = {n}", convert)
        run(self.ours, "DELETE FROM u", f"INSERT INTO u SELECT * FROM t WHERE n IN {tuple(equal)}", convert)

    def test_a_replica_converts_a_character_as_mysql_does_or_stops(self):
        self.on_both("CREATE TABLE bytes (n INT KEY)", "INSERT INTO bytes VALUES " + ", ".join(f"({n})" for n in range(256)))
        pairs = "SELECT {} + a.n * 256 + b.n AS n FROM bytes a, bytes b WHERE {}".format
        by_length = ["SELECT n FROM bytes", pairs(0, "a.n > 128 AND b.n >= 64"), pairs(0x8F0000, "a.n > 160 AND b.n > 160"), pairs(0x84310000, "b.n < 64")]
        for charset, _, _, max_length in run(self.theirs, "SHOW CHARSET WHERE `Charset` NOT REGEXP '^(utf|ucs|binary)'"):
            self.assert_converted_alike_or_refused(charset, "utf32", " UNION ALL ".join(by_length[:max_length]))
            self.assert_converted_alike_or_refused("utf32", charset, pairs(0, "a.n NOT BETWEEN 216 AND 223" if max_length > 1 else "a.n < 38 OR a.n = 255"))
