"""Tests LOAD DATA FROM S3, LOAD XML FROM S3 and SELECT ... INTO OUTFILE S3 against a real MinIO server."""
import csv
import gzip
import io
import json
import pathlib
import re

from lib.clients.guides import guide_blocks
from lib.cluster import eventually
from lib.services.minio import Minio
from lib.services.s3_statements import S3StatementTest
from lib.test_case import slow

GUIDE = "docs/how-to/aws-services.md#Import from and export to S3"
AWKWARD_ROWS = [(1, 'say "hi", twice'), (2, "back\\slash\ttab\nline"), (3, None), (4, "NULL"), (5, ""), (6, "é😀")]
MIB = 1 << 20


class ExchangeBucket(Minio):
    """The backup location of the cluster is in the same bucket as the imports and exports."""
    bucket = "exchange"


def memory_bytes(pid, field):
    return int(re.search(rf"{field}:\s+(\d+) kB", pathlib.Path(f"/proc/{pid}/status").read_text()).group(1)) << 10


class S3ImportExport(S3StatementTest):
    @classmethod
    def setUpClass(cls):
        cls.minio = cls.enterClassContext(ExchangeBucket())

        def change(config):
            cls.minio.configure(config)
            config["aws"]["allowed_buckets"] = ["exchange", "absent"]
            config.update(instances=config["instances"][:2], endpoints=config["endpoints"][:2])
        cls.start_cluster(change)

    def insert_awkward_rows(self):
        self.connection.cursor().executemany("INSERT INTO t VALUES (%s, %s)", AWKWARD_ROWS)

    def put_manifest(self, key, *entries):
        self.minio.put(key, json.dumps({"entries": entries}).encode())

    def connect_to_reader(self, query, expected):
        """Returns a connection to a reader on which `query` gives the rows `expected`."""
        eventually(lambda: list(self.shared.query(query, "main-ro")) == expected, what="the reader")
        reader = self.connect("main-ro")
        self.assertEqual(self.sql("SELECT @@innodb_read_only", reader), [(1,)])
        return reader

    def test_guide(self):
        grants, export, load, history = ([text for text in block.split(";") if text.strip()]
                                         for block in guide_blocks(GUIDE, "sql"))
        self.insert_awkward_rows()
        self.sql("CREATE TABLE orders AS SELECT * FROM t")
        for statement in grants:
            self.sql(statement)
        self.connect_to_reader("SELECT COUNT(*) FROM mysql.default_roles WHERE user = 'etl'", [(2,)])
        self.sql(export[0], self.connect("main-ro", user="etl", password="etl-password"))
        self.assertEqual(self.minio.keys("orders"), ["orders.csv.gz.manifest", "orders.csv.gz.part_00000.gz"])
        loader = self.connect(user="etl", password="etl-password")
        for statement in load:
            self.sql(statement, loader)
        self.assertEqual(self.sql("SELECT * FROM orders_copy ORDER BY id"), AWKWARD_ROWS)
        self.assertEqual(self.sql(history[0]), [("orders.csv.gz.part_00000.gz", len(self.minio.get("orders.csv.gz.part_00000.gz")))])

    def test_load_of_a_file_takes_the_clauses_of_load_data(self):
        self.minio.put("file/a b+é%2F.csv", b"id;v\n1;\xe9\n2;b\n")
        self.sql("INSERT INTO t VALUES (2, 'old')")
        self.sql("SET @v = 5")  # The earlier type of the variable must not matter.
        self.sql("LOAD DATA FROM S3 FILE 's3-us-east-1://exchange/file/a b+é%2F.csv' REPLACE INTO TABLE t CHARACTER SET latin1 "
                 "FIELDS TERMINATED BY ';' IGNORE 1 LINES (id, @v) SET v = UPPER(@v)")
        self.assertEqual(self.rows(), [(1, "É"), (2, "B")])
        self.assertEqual(self.history(), [("s3-us-east-1://exchange/file/a b+é%2F.csv", "file/a b+é%2F.csv", 13)])

    def test_load_of_a_prefix_parses_each_object_separately(self):
        objects = {"prefix/1": b"header\n1\ta", "prefix/2": b"", "prefix/3.gz": gzip.compress(b"header\n2\t") + gzip.compress(b"b\n")}
        for key, body in {**objects, "prefix-other": b"header\n3\tc\n"}.items():
            self.minio.put(key, body)
        self.sql("LOAD DATA FROM S3 PREFIX 's3://exchange/prefix/' INTO TABLE t IGNORE 1 LINES")
        self.assertEqual(self.rows(), [(1, "a"), (2, "b")])
        self.assertEqual(self.history(), [("s3://exchange/prefix/", key, len(body)) for key, body in objects.items()])

    def test_load_of_xml(self):
        self.minio.put("xml/1.xml", b'<all><item id="1" v="a"/></all>')
        self.minio.put("xml/2.xml.gz", gzip.compress(b"<item><id>2</id><v>b &amp; c</v></item>"))
        self.sql("LOAD XML FROM S3 PREFIX 's3://exchange/xml/' INTO TABLE t ROWS IDENTIFIED BY '<item>'")
        self.assertEqual(self.rows(), [(1, "a"), (2, "b & c")])

    def test_truncated_xml_loads_nothing(self):
        document = b'<?xml version="1.0"?> <all><!-- c --><item id="1" v="a"/><all><br></all><item><id>2</id><v><![CDATA[b]]></v></item></all>'
        load = "LOAD XML FROM S3 's3://exchange/cut.xml' IGNORE INTO TABLE t ROWS IDENTIFIED BY '<item>'"
        unclosed_record = b'<all><item id="1"/><item><id>2</id><item id="3"/></all>'
        cases = [(document[:size], "") for size in range(1, len(document))]
        cases += [(unclosed_record, r"unclosed element \(records read: 2\)"), (b"1,a\n", r"no elements \(records read: 0\)"),
                  (b'<all><item id="1"/><item id=', r"inside a tag or other markup \(records read: 1\)")]
        for incomplete, reason in cases:
            self.minio.put("cut.xml", incomplete)
            self.assert_fails(load, f"cut.xml.*{reason}. Check that the file is complete", 1024)
        self.assertEqual((self.rows(), self.history()), ([], []))
        self.minio.put("cut.xml", document)
        self.sql(load)
        self.assertEqual(self.rows(), [(1, "a"), (2, "b")])

    def test_manifest_skips_only_objects_that_are_not_mandatory(self):
        self.minio.put("listed/1", b"1\ta\n")
        present, missing = {"url": "s3://exchange/listed/1"}, {"url": "s3://exchange/listed/2"}
        for entries, pattern in (([present, {**missing, "mandatory": True}], "listed/2.*NoSuchKey"), ([missing], "found no object"),
                                 ([present, {"url": "s3://absent/1"}], "NoSuchBucket"), ([present, {"url": 7}], "entry 2")):
            self.put_manifest("listed.manifest", *entries)
            self.assert_load_fails("MANIFEST 's3://exchange/listed.manifest'", pattern)
        self.put_manifest("listed.manifest", missing, present)
        self.sql("LOAD DATA FROM S3 MANIFEST 's3://exchange/listed.manifest' INTO TABLE t")
        self.assertIn("listed/2", self.sql("SHOW WARNINGS")[0][2])
        self.assertEqual((self.rows(), self.history()), ([(1, "a")], [("s3://exchange/listed.manifest", "listed/1", 4)]))

    def test_failed_load_leaves_nothing(self):
        self.minio.put("failing/1", b"1\ta\n")
        for body, pattern, code in ((gzip.compress(b"2\tb\n")[:-3], "truncated", 63985), (b"2\tb\n", "corrupt", 63985),
                                    (gzip.compress(b"1\tb\n"), "Duplicate", 1062)):
            self.minio.put("failing/2.gz", body)
            self.assert_load_fails("PREFIX 's3://exchange/failing/'", pattern, code)
        self.assert_load_fails("'s3://exchange/failing/3'", "NoSuchKey")
        self.assert_load_fails("PREFIX 's3://exchange/failing/3'", "found no object")
        self.assert_load_fails("MANIFEST 's3://exchange/failing/1'", "manifest .* is not valid")
        self.assert_load_fails("'https://example.com/a'", "not an S3 URI")

    def test_history_belongs_to_the_transaction_of_the_load(self):
        self.minio.put("history", b"1\ta\n")
        load, row = "LOAD DATA FROM S3 's3://exchange/history' IGNORE INTO TABLE t", ("s3://exchange/history", "history", 4)
        for end, committed in (("ROLLBACK", []), ("COMMIT", [row, row])):
            for statement in ("BEGIN", load, load):
                self.sql(statement)
            self.assertEqual((self.history(), self.history(self.connect())), ([row, row], []))
            self.sql(end)
            self.assertEqual(self.history(), committed)
        reader = self.connect_to_reader("SELECT COUNT(*) FROM mysql.aurora_s3_load_history", [(2,)])
        self.assert_fails(load, "read-only", 1290, reader)
        self.assert_fails("TRUNCATE TABLE mysql.aurora_s3_load_history", "read-only", 1290, reader)
        self.assertEqual(self.sql("SELECT DISTINCT version_number, load_timestamp BETWEEN NOW() - INTERVAL 1 HOUR AND NOW() "
                                  "FROM mysql.aurora_s3_load_history"), [(None, 1)])

    @slow
    def test_history_survives_a_crash_of_the_writer(self):
        self.minio.put("crash", b"1\ta\n")
        self.sql("LOAD DATA FROM S3 's3://exchange/crash' INTO TABLE t")
        self.shared.allow_error("was killed|signal 9")
        self.shared.kill(self.shared.writer())
        self.connection = eventually(self.connect, what="a new writer")
        self.shared.wait()
        self.connection = self.connect()
        self.sql("LOAD DATA FROM S3 's3://exchange/crash' REPLACE INTO TABLE t")
        self.assertEqual(self.history(), [("s3://exchange/crash", "crash", 4)] * 2)

    def test_backup_location_and_other_buckets_are_refused(self):
        backup_key = eventually(lambda: self.minio.keys("sixfold/"), what="a backup")[0]
        self.minio.put("harmless", b"1\ta\n")
        refused = {f"exchange/{backup_key}": "backup location", f"exchange/{backup_key.upper()}": "backup location", "exchange/sixfold": "backup location",
                   f"exchange/x/../{backup_key}": "not allowed", f"exchange//{backup_key}": "not allowed", f"exchange/./{backup_key}": "not allowed",
                   f"EXCHANGE/{backup_key}": "bucket name", "other/key": "allowed_buckets"}
        for path, pattern in refused.items():
            self.put_manifest("refused.manifest", {"url": "s3://exchange/harmless"}, {"url": f"s3-eu-west-1://{path}"})
            for source in (f"'s3://{path}'", f"PREFIX 's3://{path}'", "MANIFEST 's3://exchange/refused.manifest'"):
                self.assert_load_fails(source, pattern)
            self.assert_fails(f"SELECT 1 INTO OUTFILE S3 's3://{path}' OVERWRITE ON", pattern)
        for prefix in ("exchange", "exchange/", "exchange/six"):
            self.assert_load_fails(f"PREFIX 's3://{prefix}'", "backup location")
        self.assert_load_fails(f"'s3://exchange/{backup_key.replace('/', '%2F')}'", "NoSuchKey")

    def test_data_of_a_snapshot_copy_is_refused(self):
        self.shared.ctl("snapshot", "create", "original")
        self.shared.ctl("snapshot", "copy", "original", "copied", "--to", "s3://exchange/archive")
        keys = self.minio.keys("archive/volumes/")
        self.assertTrue(keys)
        for key in keys:
            self.assert_load_fails(f"'s3://exchange/{key}'", "backup location")
            self.assert_fails(f"SELECT 1 INTO OUTFILE S3 's3://exchange/{key}'", "backup location")
        self.assert_load_fails("PREFIX 's3://exchange/archive/'", "backup location")
        self.sql("SELECT 1 INTO OUTFILE S3 's3://exchange/volumes/of/sales/2026'")

    def test_each_statement_needs_its_own_role(self):
        self.minio.put("role", b"1\ta\n")
        self.sql("CREATE USER clerk IDENTIFIED BY 'clerk'")
        self.sql("GRANT ALL ON shop.* TO clerk")
        self.sql("GRANT AWS_LOAD_S3_ACCESS TO clerk")
        clerk, load = self.connect(user="clerk", password="clerk"), "LOAD DATA FROM S3 's3://exchange/role' INTO TABLE t"
        self.assert_fails(load, "AWS_LOAD_S3_ACCESS", 1227, clerk)
        self.sql("SET ROLE ALL", clerk)
        self.sql(load, clerk)
        self.assertEqual(self.rows(), [(1, "a")])
        self.assert_fails("SELECT 1 INTO OUTFILE S3 's3://exchange/role'", "AWS_SELECT_S3_ACCESS", 1227, clerk)

    def test_export_formats(self):
        self.insert_awkward_rows()
        self.sql("SELECT * FROM t INTO OUTFILE S3 's3://exchange/format/csv' FORMAT CSV HEADER")
        parsed = list(csv.reader(io.StringIO(self.minio.get("format/csv.part_00000").decode(), newline="")))
        self.assertEqual(parsed, [["id", "v"]] + [[str(key), "NULL" if value is None else value] for key, value in AWKWARD_ROWS])
        for name, clauses, expected in (("text", "", b"1\t\xc3\xa9\t\\N\n"), ("header", "FORMAT TEXT HEADER", b"a\tb\tc\n1\t\xc3\xa9\t\\N\n"),
                                        ("own", "CHARACTER SET latin1 FORMAT CSV FIELDS TERMINATED BY ';' LINES TERMINATED BY '|'", b'1;"\xe9";NULL|')):
            self.sql(f"SELECT 1 a, 'é' b, NULL c INTO OUTFILE S3 's3://exchange/format/{name}' {clauses}")
            self.assertEqual(self.minio.get(f"format/{name}.part_00000"), expected)
        self.sql("SELECT * FROM t WHERE id < 0 INTO OUTFILE S3 's3://exchange/format/empty'")
        self.assertEqual(self.minio.get("format/empty.part_00000"), b"")

    def test_exports_load_back(self):
        self.insert_awkward_rows()
        for name, magic in (("plain", b"1\t"), ("a.gz", b"\x1f\x8b"), ("a.zst", b"\x28\xb5\x2f\xfd")):
            self.sql(f"SELECT * FROM t INTO OUTFILE S3 's3://exchange/round/{name}'")
            self.assertTrue(self.minio.get(*self.minio.keys(f"round/{name}")).startswith(magic))
            self.sql("DELETE FROM t")
            self.sql(f"LOAD DATA FROM S3 PREFIX 's3://exchange/round/{name}.part_' INTO TABLE t")
            self.assertEqual(self.rows(), AWKWARD_ROWS)

    def test_export_is_divided_into_parts_and_overwritten_as_a_whole(self):
        self.sql("INSERT INTO t VALUES (1, ''), (2, ''), (3, '')")
        self.sql(f"SET sixfold_s3_file_bytes = {MIB}")
        self.sql("SELECT id, REPEAT('x', 600000) v FROM t INTO OUTFILE S3 's3://exchange/parts' FORMAT CSV HEADER MANIFEST ON")
        parts = ["parts.part_00000", "parts.part_00001"]
        self.assertEqual([entry["url"] for entry in json.loads(self.minio.get("parts.manifest"))["entries"]], [f"s3://exchange/{key}" for key in parts])
        self.assertEqual([[line[:4] for line in self.minio.get(key).splitlines()] for key in parts], [[b'"id"', b'1,"x', b'2,"x'], [b'"id"', b'3,"x']])
        self.minio.put("parts.part_notes", b"kept")
        self.assert_fails("SELECT 7 INTO OUTFILE S3 's3://exchange/parts' OVERWRITE OFF", "already exists.*OVERWRITE ON")
        self.sql("SELECT 7 INTO OUTFILE S3 's3://exchange/parts' OVERWRITE ON")
        self.assertEqual(self.minio.keys("parts"), ["parts.part_00000", "parts.part_notes"])
        self.assertEqual(self.minio.get("parts.part_00000"), b"7\n")

    def test_export_in_prepared_statements_and_procedures(self):
        self.sql("PREPARE export FROM \"SELECT ? INTO OUTFILE S3 's3://exchange/prepared' OVERWRITE ON\"")
        self.sql("CREATE PROCEDURE export(n INT) SELECT n INTO OUTFILE S3 's3://exchange/procedure' FORMAT CSV OVERWRITE ON")
        for number in (1, 2):
            for statement in (f"SET @n = {number}", "EXECUTE export USING @n", "CALL export(@n)"):
                self.sql(statement)
            self.assertEqual([self.minio.get(f"{name}.part_00000") for name in ("prepared", "procedure")], [b"%d\n" % number] * 2)

    def test_large_object_is_uploaded_in_parts_and_read_in_ranges(self):
        self.sql("INSERT INTO t VALUES " + ", ".join(f"({key}, '')" for key in range(9)))
        self.sql(f"SELECT id, REPEAT(MD5(id), {MIB // 32}) FROM t INTO OUTFILE S3 's3://exchange/large'")
        self.sql("DELETE FROM t")
        self.sql("LOAD DATA FROM S3 's3://exchange/large.part_00000' INTO TABLE t (id, @v) SET v = MD5(@v)")
        self.assertEqual(self.sql(f"SELECT COUNT(*) FROM t WHERE v = MD5(REPEAT(MD5(id), {MIB // 32}))"), [(9,)])

    @slow
    def test_memory_of_an_export_does_not_grow_with_its_size(self):
        self.sql("INSERT INTO t VALUES " + ", ".join(f"({key}, '')" for key in range(512)))
        pid = self.shared.pids()[self.shared.writer()]
        pathlib.Path(f"/proc/{pid}/clear_refs").write_text("5")  # This resets the peak.
        before = memory_bytes(pid, "VmRSS")
        self.sql("SELECT REPEAT(MD5(a.id + b.id), 32) FROM t a, t b INTO OUTFILE S3 's3://exchange/memory'")
        growth = memory_bytes(pid, "VmHWM") - before
        self.report(f"an export of 256 MiB raised the peak memory by {growth / MIB:.1f} MiB")
        self.assertEqual(len(self.minio.get("memory.part_00000")), 512 * 512 * 1025)
        self.assertLess(growth, 64 * MIB)
