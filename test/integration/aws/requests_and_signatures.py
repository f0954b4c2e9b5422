"""Tests what all AWS-compatible APIs share: signatures, malformed requests, TLS and the supervision of the server."""
import datetime
import json
import os
import pathlib
import signal
import socket
import subprocess
import urllib.error
import urllib.request
from unittest import mock

import botocore.auth
import botocore.awsrequest
import botocore.credentials
import botocore.exceptions

from lib.aws import ACCOUNT, REGION, AwsCluster, AwsTest, key_of
from lib.cluster import alive, eventually
from lib.test_case import check, sanitize

IDENTITY = b"Action=GetCallerIdentity&Version=2011-06-15"


def signed_headers(url, body, service="sts", minutes_off=0, headers=None):
    """Returns the headers with which botocore would send the request, if its clock were wrong by `minutes_off`."""
    key = key_of("admin")
    request = botocore.awsrequest.AWSRequest("POST", url, headers or {}, body)
    signer = botocore.auth.SigV4Auth(botocore.credentials.Credentials(key["access_key"], key["secret_key"]), service, REGION)
    with mock.patch("botocore.auth.datetime") as clock:
        clock.datetime.utcnow.return_value = datetime.datetime.utcnow() + datetime.timedelta(minutes=minutes_off)
        signer.add_auth(request)
    return dict(request.headers)


def post(url, body, headers):
    """Returns the HTTP status and the text of the response."""
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(urllib.request.Request(url, body, headers)) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def server_pid(cluster):
    children = pathlib.Path(f"/proc/{cluster.daemon.pid}/task/{cluster.daemon.pid}/children").read_text().split()
    return next(int(pid) for pid in children if b"sixfold-rds-api" in pathlib.Path(f"/proc/{pid}/cmdline").read_bytes())


@check
@sanitize
class Requests(AwsTest):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(AwsCluster(cls.build, fakes=True))
        cls.url = cls.server.url() + "/"

    def check_refused(self, code, body, headers=None, url=None, **signing):
        status, text = post(url or self.url, body, headers if headers is not None else signed_headers(url or self.url, body, **signing))
        self.assertIn(code, text)
        self.assertIn(status, (400, 403), text)

    def test_a_signed_request_identifies_its_key(self):
        identity = self.server.client("sts", "viewer", region_name="eu-west-1").get_caller_identity()
        self.assertEqual((identity["Account"], identity["Arn"]), (ACCOUNT, f"arn:aws:iam::{ACCOUNT}:user/viewer-key"))
        query = f"{self.url}?{IDENTITY.decode()}"
        self.assertEqual(post(query, b"", signed_headers(query, b"", minutes_off=-10))[0], 200)

    def test_wrong_credentials_are_refused(self):
        with self.assertAwsError("SignatureDoesNotMatch"):
            self.server.client("sts", aws_secret_access_key="viewer-secret").get_caller_identity()
        with self.assertAwsError("InvalidClientTokenId"):
            self.server.client("pi", aws_access_key_id="unknown").list_available_resource_dimensions(
                ServiceType="RDS", Identifier="db-1", Metrics=["db.load"])
        self.check_refused("MissingAuthenticationToken", IDENTITY, {})
        self.check_refused("IncompleteSignature", IDENTITY, {"Authorization": "AWS4-HMAC-SHA256 Credential=admin-key"})

    def test_an_altered_or_replayed_request_is_refused(self):
        headers = signed_headers(self.url, IDENTITY)
        self.check_refused("SignatureDoesNotMatch", IDENTITY + b"&A=b", headers)
        self.check_refused("SignatureDoesNotMatch", IDENTITY, headers, url=self.url + "?A=b")
        self.check_refused("SignatureDoesNotMatch", IDENTITY, {**headers, "Host": "elsewhere"})
        self.check_refused("IncompleteSignature", IDENTITY, {**headers, "X-Amz-Target": "secretsmanager.DeleteSecret"})
        self.check_refused("Signature expired", IDENTITY, minutes_off=-16)
        self.check_refused("Signature not yet current", IDENTITY, minutes_off=20)

    def test_an_unsupported_request_is_refused(self):
        with self.assertAwsError("InvalidAction", "DescribeReservedDBInstances"):
            self.server.client().describe_reserved_db_instances()
        self.check_refused("does not offer the service ec2", IDENTITY, service="ec2")
        self.check_refused("InvalidAction", b"Action=GetCallerIdentity&Version=2014-10-31", service="rds")
        self.check_refused("does not support the parameter Extra", IDENTITY + b"&Extra=1")
        self.check_refused("Version must be 2011-06-15", b"Action=GetCallerIdentity&Version=1")

    def test_a_malformed_request_is_refused(self):
        self.check_refused("MissingAction", b"")
        for fields in (b"A=%zz", b"A=1&A=2", b"A=1&A.B=2", b"A.member.2=1", b"A" + b".B" * 100 + b"=1"):
            self.check_refused("MalformedQueryString", IDENTITY + b"&" + fields)
        self.check_refused("must be UTF-8 text", IDENTITY + b"&A=%ff")
        wide = json.dumps({str(n): n for n in range(100_000)}).encode()
        for body in (b"[]", b"{", b"[" * 100_000, b'{"a": "\xff"}', wide):
            headers = signed_headers(self.url, body, "pi", headers={"X-Amz-Target": "PerformanceInsightsv20180227.GetResourceMetrics"})
            self.check_refused("SerializationException", body, headers)


class Server(AwsTest):
    def test_the_server_restarts_and_exits_with_sixfoldd(self):
        with socket.create_server(("127.0.0.1", 0)) as probe:
            address = "127.0.0.1:%d" % probe.getsockname()[1]
        with self.cluster(fakes=True, api={"listen": address}) as cluster:
            sts = cluster.client("sts", config={"retries": {"total_max_attempts": 2}})
            sts.get_caller_identity()
            killed = server_pid(cluster)
            os.kill(killed, signal.SIGKILL)
            eventually(lambda: not alive(killed), what="the server to exit")
            self.assertEqual(sts.get_caller_identity()["UserId"], "admin-key")

            orphan = server_pid(cluster)
            cluster.kill_daemon()
            eventually(lambda: not alive(orphan), what="the server to exit with sixfoldd")
            cluster.start()
            self.assertEqual(sts.get_caller_identity()["UserId"], "admin-key")
            printed = eventually(lambda: [line for line in (cluster.directory / "sixfoldd-2.log").read_text().split("\n") if " aws " in line])
            pasted = subprocess.run(["sh", "-c", 'aws() { printenv AWS_ACCESS_KEY_ID; echo "$2"; };' + printed[0]], cwd="/",
                                    capture_output=True, text=True, timeout=60, check=True)
            key, url = pasted.stdout.split()
            self.assertEqual(url, f"http://{address}")
            self.assertRegex(cluster.ctl("key", "show", key).stdout, "role: +admin")

    def test_apply_changes_and_removes_the_api(self):
        with self.cluster(fakes=True) as cluster:
            url, sts = cluster.url(), cluster.client("sts")
            cluster.config["rds_api"].update(region="eu-west-1", account_id="123456789012")
            cluster.rewrite(lambda config: None)
            self.assertIn(f"RDS API: serving at {url}", cluster.ctl("apply").stdout)
            self.assertEqual(sts.get_caller_identity()["Account"], "123456789012")
            with self.assertAwsError("SignatureDoesNotMatch", "this server is in eu-west-1"):
                cluster.client().describe_db_clusters()

            del cluster.config["rds_api"]
            cluster.rewrite(lambda config: None)
            self.assertIn("RDS API: disabled", cluster.ctl("apply").stdout)
            # A process that is still exiting resets the connection instead of refusing it.
            with self.assertRaises((botocore.exceptions.ConnectionError, botocore.exceptions.ConnectionClosedError)):
                sts.get_caller_identity()
            eventually(lambda: self.assertRaises(botocore.exceptions.ConnectionError, sts.get_caller_identity) or True, what="the closed port")

    def test_tls_is_required_off_loopback(self):
        with self.cluster(fakes=True) as cluster:
            cluster.config["rds_api"]["listen"] = "0.0.0.0:0"
            cluster.rewrite(lambda config: None)
            self.assertIn("rds_api.tls: missing", cluster.ctl("apply", check=False).stderr)

            cert, key = str(cluster.directory / "cert.pem"), str(cluster.directory / "key.pem")
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=api",
                            "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", cert], check=True, capture_output=True)
            cluster.config["rds_api"].update(listen="127.0.0.1:0", tls={"cert": cert, "key": key})
            cluster.rewrite(lambda config: None)
            cluster.ctl("apply")
            self.assertTrue(cluster.url().startswith("https://"))
            self.assertEqual(cluster.client("sts", verify=cert).get_caller_identity()["Account"], ACCOUNT)
