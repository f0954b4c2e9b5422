"""Tests imports and exports against an S3 service that is slow, broken or hostile."""
import concurrent.futures
import gzip
import re
import threading

import pymysql

from lib.backups import one_instance
from lib.cluster import eventually
from lib.services.s3_statements import S3StatementTest
from lib.services.scripted_service import ScriptedService
from lib.test_case import slow

RANGE_BYTES = 4 << 20
# The first range of this object holds one short row and the start of a long one.
TWO_RANGES = b"1\ta\n2\t" + b"x" * RANGE_BYTES + b"\n"
LOAD = "LOAD DATA FROM S3 's3://data/key' INTO TABLE t"
MULTIPART_EXPORT = f"SELECT REPEAT('x', {9 << 20}) INTO OUTFILE S3 's3://data/key' MANIFEST ON"


def error(code, name, message="scripted"):
    return code, f"<Error><Code>{name}</Code><Message>{message}</Message></Error>"


def listing(*keys, token=None):
    contents = "".join(f"<Contents><Key>{key}</Key><Size>1</Size></Contents>" for key in keys)
    more = f"<IsTruncated>true</IsTruncated><NextContinuationToken>{token}</NextContinuationToken>" if token else "<IsTruncated>false</IsTruncated>"
    return 200, f"<ListBucketResult>{more}{contents}</ListBucketResult>"


def is_first_range(request):
    return request.headers["range"].startswith("bytes=0-")


def serve_range(request, body, etag='"1"', **headers):
    first, last = map(int, re.findall(r"\d+", request.headers["range"]))
    part = body[first:last + 1]
    return 206, part, {"etag": etag, "content-range": f"bytes {first}-{first + len(part) - 1}/{len(body)}", **headers}


def accept_upload(request):
    """Answers the requests of an export to an empty bucket."""
    if request.method == "GET":
        return listing()
    if request.method == "POST":
        return 200, "<UploadId>upload</UploadId>" if "uploads" in request.path else "<CompleteMultipartUploadResult></CompleteMultipartUploadResult>"
    return 200, "", {"etag": '"1"'}


class S3Faults(S3StatementTest):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(ScriptedService(None))

        def change(config):
            one_instance(config)
            cls.service.configure(config)
            config["aws"]["timeout_ms"] = 5000
        cls.start_cluster(change)

    def setUp(self):
        super().setUp()
        self.service.requests.clear()
        self.released = threading.Event()
        self.addCleanup(self.released.set)

    def stall(self, request=None):
        self.released.wait(60)

    def methods(self):
        return [request.method for request in self.service.requests]

    def kill_in_state(self, statement, state, requests):
        """Kills a statement once it shows `state` and has sent a number of requests. Another session commits meanwhile."""
        other, thread = self.connect(), self.connection.thread_id()
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            running = pool.submit(self.sql, statement)
            eventually(lambda: len(self.service.requests) >= requests and re.fullmatch(state, self.sql(
                f"SELECT state FROM information_schema.processlist WHERE id = {thread}", other)[0][0]), what=state)
            self.sql("INSERT INTO t VALUES (100, 'other')", other)
            self.sql(f"KILL QUERY {thread}", other)
            with self.assertRaisesRegex(pymysql.MySQLError, "1317"):
                running.result()
        self.assertEqual((self.rows(), self.history()), ([(100, "other")], []))

    def test_kill_ends_a_stalled_load(self):
        self.service.handler = lambda request: serve_range(request, TWO_RANGES) if is_first_range(request) else self.stall()
        self.kill_in_state(LOAD, f"Loading from S3: file 1/1, {RANGE_BYTES}/{len(TWO_RANGES)} bytes", requests=2)

    def test_kill_ends_a_stalled_export_and_aborts_its_upload(self):
        self.service.handler = lambda request: self.stall() if request.method == "PUT" else accept_upload(request)
        self.kill_in_state(MULTIPART_EXPORT, r"Writing to S3: file 1, \d{7} bytes", requests=4)
        self.assertEqual(self.methods(), ["GET", "GET", "POST", "PUT", "DELETE"])

    def test_kill_ends_a_decompression_bomb(self):
        bomb = gzip.compress(bytes(16 << 20)) * 4096  # It expands to 64 GiB without a line terminator.
        self.service.handler = lambda request: serve_range(request, bomb)
        self.kill_in_state("LOAD DATA FROM S3 's3://data/key.gz' INTO TABLE t IGNORE 1 LINES", r"Loading from S3: file 1/1, [1-9].*", requests=1)

    @slow
    def test_dead_service_fails_the_load(self):
        for fault in (self.stall, lambda request: None, lambda request: error(500, "InternalError"),
                      lambda request: serve_range(request, TWO_RANGES, **{"content-length": 1000})):
            self.service.handler = lambda request: serve_range(request, TWO_RANGES) if is_first_range(request) else fault(request)
            self.assert_load_fails("'s3://data/key'", "S3.*cannot read s3://data/key")

    def test_load_continues_after_temporary_faults(self):
        faults = [lambda request: None, lambda request: serve_range(request, TWO_RANGES, **{"content-length": 1000})]
        self.service.handler = lambda request: (faults.pop()(request) if faults and not is_first_range(request)
                                                else serve_range(request, TWO_RANGES, **{"x-amz-version-id": "v7"}))
        self.sql(LOAD)
        self.assertEqual((faults, self.sql("SELECT id, LENGTH(v) FROM t")), ([], [(1, 1), (2, RANGE_BYTES)]))
        self.assertEqual(self.sql("SELECT version_number FROM mysql.aurora_s3_load_history"), [("v7",)])

    def test_object_that_changes_fails_the_load(self):
        for second_range, pattern in ((lambda request: error(412, "PreconditionFailed"), "was replaced"),
                                      (lambda request: serve_range(request, TWO_RANGES, etag='"2"'), "was replaced"),
                                      (lambda request: (206, b"x\n", {"etag": '"1"', "content-range": "bytes 0-1/2"}), "other bytes")):
            self.service.handler = lambda request: serve_range(request, TWO_RANGES) if is_first_range(request) else second_range(request)
            self.assert_load_fails("'s3://data/key'", pattern)
            self.assertEqual(self.service.requests[-1].headers["if-match"], '"1"')

    def test_listing_is_read_in_pages_and_is_not_trusted(self):
        for page, pattern in ((listing("p/1", token="same"), "repeats"), (listing("p/../secret"), "not allowed"),
                              (listing("secret"), "does not belong"), (listing("p/1", "p/2", "p/1"), "a key twice"),
                              ((200, "<ListBucketResult>"), "malformed")):
            self.service.handler = lambda request: page
            self.assert_load_fails("PREFIX 's3://data/p/'", pattern)
        self.assertTrue(all("list-type" in request.path for request in self.service.requests))
        self.service.handler = lambda request: (listing("p/2") if "continuation-token=next" in request.path else
                                                listing("p/", "p/1", token="next") if "list-type" in request.path else
                                                serve_range(request, request.path[-1].encode() + b"\ta\n"))
        self.sql("LOAD DATA FROM S3 PREFIX 's3://data/p/' INTO TABLE t")
        self.assertEqual(self.rows(), [(1, "a"), (2, "a")])

    def test_upload_that_fails_at_its_completion_is_aborted_without_a_manifest(self):
        for failure, pattern in ((error(200, "InternalError"), "did not complete|InternalError"), (error(412, "PreconditionFailed"), "already exists")):
            self.service.requests.clear()
            self.service.handler = lambda request: failure if request.method == "POST" and "uploadId" in request.path else accept_upload(request)
            self.assert_fails(MULTIPART_EXPORT, pattern)
            self.assertEqual(self.methods(), ["GET", "GET", "POST", "PUT", "PUT", "POST", "DELETE"])
            self.assertEqual(self.service.requests[-2].headers["if-none-match"], "*")

    def test_credentials_do_not_appear_in_errors_or_logs(self):
        self.service.handler = lambda request: error(403, "AccessDenied", f"{self.service.secret_key} {request.headers['authorization']}")
        texts = [self.assert_load_fails("'s3://data/key'", "AccessDenied"), self.assert_fails("SELECT 1 INTO OUTFILE S3 's3://data/key'", "AccessDenied"),
                 self.assert_load_fails(f"'s3://id:{self.service.secret_key}@data/key'", "bucket name")]
        for text in texts + [log.read_text(errors="replace") for log in self.shared.logs()]:
            self.assertNotIn(self.service.secret_key, text)
            self.assertNotIn(self.service.access_key, text)
