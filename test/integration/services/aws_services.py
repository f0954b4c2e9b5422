"""Tests what all calls from SQL to external services share, and follows docs/how-to/aws-services.md."""
import concurrent.futures
import contextlib
import re
import threading

import botocore.auth
import botocore.awsrequest
import botocore.credentials
import pymysql
import yaml

from lib.clients.guides import guide_blocks
from lib.cluster import Cluster, apply_edited_export, eventually, exported
from lib.runtime_clusters import address_of, query_at
from lib.services.scripted_service import ScriptedService
from lib.test_case import IntegrationTest, slow

GUIDE = "docs/how-to/aws-services.md#Set up access"
CALL = "SELECT lambda_sync('notify', '{}')"
LAMBDA_ERROR, S3_ERROR, ACCESS_DENIED = 63996, 63985, 1227
MAX_WAITING_SESSIONS = 512


def echo(request):
    return 200, request.body


def run(connection, *statements):
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def error_number(error):
    return error.args[0] % 65536  # PyMySQL reads the number as a signed 16-bit integer.


def expected_signature(request, aws):
    """Returns the signature that botocore computes for a request to Lambda."""
    names = re.search(r"SignedHeaders=([^,]+)", request.headers["authorization"])[1].split(";")
    copy = botocore.awsrequest.AWSRequest(request.method, aws["endpoint"] + request.path, {name: request.headers[name] for name in names}, request.body)
    copy.context["timestamp"] = request.headers["x-amz-date"]
    signer = botocore.auth.SigV4Auth(botocore.credentials.Credentials(aws["access_key"], aws["secret_key"]), "lambda", aws["region"])
    return signer.signature(signer.string_to_sign(copy, signer.canonical_request(copy)), copy)


class AwsServices(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(ScriptedService(echo))
        cls.server = cls.enterClassContext(Cluster(cls.build, settings={"workers": 1}, change=cls.service.configure))
        cls.port = cls.server.port()

    def setUp(self):
        self.service.handler = echo
        self.service.requests.clear()
        self.admin = self.connect()

    def connect(self, **options):
        return self.enterContext(contextlib.closing(self.server.connect(port=self.port, timeout_s=60, **options)))

    def apply(self, **sections):
        """Applies the sections until the end of the test, and returns the output of the command."""
        def restore(config):
            for name in sections:
                config.pop(name, None)
            self.service.configure(config)
        self.server.rewrite(lambda config: config.update(sections))
        self.addCleanup(self.server.ctl, "apply")
        self.addCleanup(self.server.rewrite, restore)
        return self.server.ctl("apply").stdout

    def assert_fails(self, connection, statement, code, text=""):
        with self.assertRaises(pymysql.MySQLError) as raised:
            run(connection, statement)
        self.assertEqual(error_number(raised.exception), code, raised.exception)
        self.assertIn(text, raised.exception.args[1])
        return raised.exception.args[1]

    def status(self, name):
        return int(run(self.admin, f"SHOW GLOBAL STATUS LIKE 'Sixfold_lambda_{name}'")[0][1])

    def hang(self):
        """Makes the service leave requests unanswered until the returned event is set."""
        release = threading.Event()
        self.addCleanup(release.set)
        self.service.handler = lambda request: release.wait() and echo(request)
        return release

    def start_calls(self, connections, statement=CALL):
        """Runs the statement on each connection, and returns the futures once all of them wait for the service."""
        pool = concurrent.futures.ThreadPoolExecutor(len(connections))
        self.addCleanup(pool.shutdown, wait=False)
        calls = [pool.submit(run, connection, statement) for connection in connections]
        eventually(lambda: self.status("waiting_sessions") == len(connections), 60, "the calls to wait")
        return calls

    def test_the_guide(self):
        aws = {key: value for block in guide_blocks(GUIDE, "yaml") for key, value in yaml.safe_load(block)["aws"].items()}
        aws.update(endpoint=self.service.endpoint, endpoints={"s3": self.service.endpoint + "/s3"})
        pids = self.server.pids()
        self.assertIn("AWS settings changed", self.apply(aws=aws))
        grants, status = guide_blocks(GUIDE, "sql")
        run(self.admin, *grants.strip().splitlines())
        app = self.connect(user="app", password="app-password")
        before = self.status("calls")
        run(app, "SELECT lambda_sync('arn:aws:lambda:eu-west-1:123456789012:function:notify', '{}')")
        request, = self.service.requests
        self.assertIn("%3A", request.path)  # The signature covers this encoded twice.
        self.assertEqual(request.headers["authorization"].rsplit("=", 1)[1], expected_signature(request, aws))
        self.assertEqual(dict(run(app, status))["Sixfold_lambda_calls"], str(before + 1))
        self.assert_fails(app, "SELECT lambda_sync('other', '{}')", LAMBDA_ERROR, "allowed_functions")
        self.assert_fails(app, "SELECT 1 INTO OUTFILE S3 's3://exports/one'", ACCESS_DENIED, "AWS_SELECT_S3_ACCESS")
        self.assert_fails(self.admin, "SELECT 1 INTO OUTFILE S3 's3://other/one'", S3_ERROR,
                          "S3 error: the bucket 'other' is not allowed; add it to aws.allowed_buckets")
        self.assertEqual(len(self.service.requests), 1)
        self.assertEqual(self.server.pids()["db-1"], pids["db-1"])

    def test_a_role_must_be_active_for_the_account_or_the_definer(self):
        run(self.admin, "CREATE USER ann, owner", "GRANT ALL ON *.* TO ann, owner", "CREATE ROLE team", "GRANT AWS_LAMBDA_ACCESS TO team",
            "GRANT team TO ann, owner", "CREATE DATABASE roles", f"CREATE DEFINER = owner PROCEDURE roles.notify() {CALL}")
        ann = self.connect(user="ann", password="")
        self.assert_fails(ann, CALL, ACCESS_DENIED, "AWS_LAMBDA_ACCESS")
        self.assertEqual(run(ann, "SET ROLE team", CALL), (("{}",),))
        self.assert_fails(self.admin, "CALL roles.notify()", ACCESS_DENIED)
        run(self.admin, "SET DEFAULT ROLE team TO owner", "REVOKE team FROM ann")
        self.assert_fails(ann, CALL, ACCESS_DENIED)
        self.assertEqual(run(ann, "CALL roles.notify()"), (("{}",),))
        run(self.admin, f"CREATE DEFINER = owner VIEW roles.notified AS {CALL} AS answer")
        self.assertEqual(run(ann, "SELECT * FROM roles.notified"), (("{}",),))

    def test_the_master_user_needs_no_active_role(self):
        self.assertEqual(run(self.admin, CALL + ", CURRENT_ROLE()"), (("{}", "NONE"),))
        self.assertEqual(run(self.admin, "SET ROLE AWS_BEDROCK_ACCESS", CALL + ", CURRENT_ROLE()"), (("{}", "`AWS_BEDROCK_ACCESS`@`%`"),))

    def test_waits_block_no_other_session_and_end_on_request(self):
        release = self.hang()
        connections = [self.connect() for _ in range(6)]
        query_killed, killed, *others = self.start_calls(connections)
        run(self.admin, "CREATE DATABASE meanwhile")
        states = run(self.admin, "SELECT state FROM information_schema.processlist WHERE info LIKE 'SELECT lambda%'")
        self.assertEqual(["lambda" in state.lower() for state, in states], [True] * 6, states)
        self.assertRegex(self.server.api_text("GET", "/metrics")[1], r'sixfold_service_waiting_sessions\{.*instance="db-1",service="lambda"\} 6\n')
        run(self.admin, f"KILL QUERY {connections[0].thread_id()}", f"KILL {connections[1].thread_id()}")
        self.assertEqual(query_killed.exception(30).args[0], 1317)
        self.assertIn(killed.exception(30).args[0], (1317, 2013))
        self.assert_fails(connections[0], CALL.replace("SELECT", "SELECT /*+ MAX_EXECUTION_TIME(50) */"), 3024)
        release.set()
        self.assertEqual([call.result(30) for call in others], [(("{}",),)] * 4)
        self.assertEqual(self.status("waiting_sessions"), 0)

    def test_a_wait_ends_at_the_time_limit_and_is_not_taken_for_a_hang(self):
        self.apply(aws={**self.service.aws, "timeout_ms": 1500 * self.server.slow})  # This is longer than hang_after_ms.
        self.hang()
        failures = self.status("failures")
        self.assertRegex(self.assert_fails(self.admin, CALL, LAMBDA_ERROR), "^Lambda error: .*timed out")
        self.assertEqual((self.status("failures"), len(self.service.requests)), (failures + 1, 1))

    def test_no_secret_is_shown(self):
        url = f"{self.service.endpoint}/hook/url-token"
        shown = self.apply(aws={**self.service.aws, "function_urls": {"hook": url}}, event_subscriptions=[{"name": "hook", "url": url, "enabled": False}])
        self.assertIn("event subscriptions changed", shown)
        self.service.handler = lambda request: (403, {"message": f"{request.path} {request.headers['authorization']} {self.service.secret_key}"})
        shown += self.assert_fails(self.admin, CALL, LAMBDA_ERROR, "HTTP 403")
        shown += self.assert_fails(self.admin, "SELECT lambda_sync('hook', '{}')", LAMBDA_ERROR, "HTTP 403")
        self.service.handler = lambda request: (200, f"{self.service.secret_key} {request.headers['authorization']}", {"X-Amz-Function-Error": "Unhandled"})
        shown += self.assert_fails(self.admin, CALL, LAMBDA_ERROR, "failed")
        self.server.ctl("tag", "set", "team=shop")
        rewritten = exported(self.server)
        self.assertEqual((rewritten["aws"]["function_urls"]["hook"], rewritten["event_subscriptions"][0]["url"]), (url, url))
        for path in ("/metrics", "/v1/clusters", f"/v1/clusters/{self.server.id}"):
            code, text = self.server.api_text("GET", path)
            self.assertEqual(code, 200, path)
            shown += text
        shown += self.server.ctl("status", "--json").stdout + self.server.ctl("event", "list").stdout
        shown += repr(run(self.admin, "SHOW VARIABLES")) + "".join(log.read_text() for log in self.server.logs())
        for secret in ("url-token", self.service.access_key, self.service.secret_key):
            self.assertEqual(re.findall(f".{{0,200}}{secret}", shown), [])

    @slow
    def test_the_number_of_waiting_sessions_is_bounded(self):
        self.apply(aws={**self.service.aws, "timeout_ms": 600_000})
        release = self.hang()
        calls = self.start_calls([self.connect() for _ in range(MAX_WAITING_SESSIONS)])
        self.assert_fails(self.admin, CALL, LAMBDA_ERROR, "already waiting")
        release.set()
        self.assertEqual([call.result(60) for call in calls], [(("{}",),)] * MAX_WAITING_SESSIONS)


class AwsServicesAcrossClusters(IntegrationTest):
    @slow
    def test_a_stop_ends_the_waits(self):
        with ScriptedService(lambda request: service.closing.wait() and None) as service, self.cluster(change=service.configure) as cluster:
            with concurrent.futures.ThreadPoolExecutor() as pool:
                call = pool.submit(cluster.query, CALL, timeout_s=60)
                eventually(lambda: service.requests, 30, "the call to arrive")
                cluster.stop()
                self.assertNotEqual(error_number(call.exception()), LAMBDA_ERROR)
            self.assertNotIn("did not end in time", "".join(log.read_text() for log in cluster.logs()))
            cluster.start()

    @slow
    def test_run_time_clusters_inherit_aws_and_protect_all_backup_locations(self):
        def move_backup(cluster_id):
            apply_edited_export(cluster, lambda config: config.update(backup={"url": f"s3://backups/{cluster_id}/continuous"}), cluster_id=cluster_id)

        with ScriptedService(lambda request: echo(request) if "functions" in request.path else (403, "")) as service, \
                self.cluster(change=service.configure) as cluster:
            cluster.allow_error("HTTP 403")
            clones = [f"{cluster.id}-a", f"{cluster.id}-b"]
            for clone in clones:
                cluster.ctl("cluster", "clone", clone, timeout_s=180)
            for clone in clones:
                move_backup(clone)
            move_backup(cluster.id)
            for address in (("127.0.0.1", cluster.port()), address_of(cluster, clones[0])):
                self.assertEqual(query_at(address, CALL), (("{}",),))
                for owner in (cluster.id, *clones):
                    with self.assertRaisesRegex(pymysql.MySQLError, "backup location"):
                        query_at(address, f"SELECT 1 INTO OUTFILE S3 's3://backups/{owner}/continuous/x'")
                with self.assertRaisesRegex(pymysql.MySQLError, "HTTP 403"):
                    query_at(address, "SELECT 1 INTO OUTFILE S3 's3://backups/elsewhere/x'")
