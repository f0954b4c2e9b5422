"""Provides the base class of the tests of lambda_sync and lambda_async, which share one cluster and one HTTP service."""
import contextlib
import json
import urllib.parse

import pymysql

from lib.cluster import Cluster, eventually
from lib.services.scripted_service import ScriptedService
from lib.test_case import IntegrationTest

LAMBDA_ERROR = 63996


def run(connection, *statements):
    """Runs the statements and returns the rows of the last one."""
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def echo(request):
    """Answers like a Lambda function that returns its payload."""
    return (202, "") if request.headers["X-Amz-Invocation-Type"] == "Event" else (200, request.body)


def function_of(request):
    """Returns the name or ARN in a request of the Invoke API, or the path of any other request."""
    path = urllib.parse.urlsplit(request.path).path
    return urllib.parse.unquote(path.split("/")[3]) if path.startswith("/2015-03-31/functions/") else path


class LambdaTest(IntegrationTest):
    """Each test starts with the empty database `d`, the connection `self.db` to it, and a service that echoes payloads."""

    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(ScriptedService(echo))
        cls.shared = cls.enterClassContext(Cluster(cls.build, change=cls.configure))

    @classmethod
    def configure(cls, cluster):
        cluster["aws"] = {**cls.service.aws, "function_urls": {"hook": cls.service.endpoint + "/hook"}}

    def setUp(self):
        self.service.handler = echo
        self.service.requests.clear()
        self.db = self.connect()
        run(self.db, "DROP DATABASE IF EXISTS d", "CREATE DATABASE d", "USE d")

    def connect(self, endpoint="main", **options):
        return self.enterContext(contextlib.closing(self.shared.connect(endpoint, **options)))

    def payloads(self, function):
        """Returns the payloads that the function has received, in the order of their arrival."""
        return [json.loads(request.body) for request in list(self.service.requests) if function_of(request) == function]

    def assert_fails(self, code, pattern, statement, connection=None):
        with self.assertRaises(pymysql.MySQLError, msg=statement) as caught:
            run(connection or self.db, statement)
        # PyMySQL reads the error number as a signed 16-bit integer.
        self.assertEqual(caught.exception.args[0] & 0xFFFF, code, f"{statement}: {caught.exception}")
        self.assertRegex(caught.exception.args[1], pattern)

    def await_delivery(self, timeout_s=20):
        """Waits until every committed durable call has been delivered and deleted."""
        eventually(lambda: self.shared.query("SELECT COUNT(*) FROM mysql.sixfold_lambda_calls") == ((0,),), timeout_s, "an empty queue")
