"""Tests IAM authentication and the access keys that sign its tokens."""
import datetime
import json
import os
import ssl
import stat
import struct
import subprocess
from unittest import mock

import botocore.auth
import botocore.awsrequest
import botocore.credentials
import pymysql

from lib.aws import REGION, AwsCluster, AwsTest, key_of
from lib.cluster import eventually
from lib.test_case import check, sanitize, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

ACCESS_DENIED, PASSWORD_FORMAT, SET_PASSWORD_AUTH_PLUGIN = 1045, 1827, 1699
COM_CHANGE_USER = 0x11
CREATE_JANE = "CREATE USER jane IDENTIFIED WITH AWSAuthenticationPlugin AS 'RDS'"


def make_token(host, port, user="jane", key=key_of("admin"), service="rds-db", region=REGION, lifetime_s=900, age_s=0):
    """Returns a token as generate_db_auth_token() would have created it `age_s` seconds ago."""
    request = botocore.awsrequest.AWSRequest("GET", f"https://{host}:{port}/?Action=connect&DBUser={user}")
    credentials = botocore.credentials.Credentials(key["access_key"], key["secret_key"])
    with mock.patch("botocore.auth.datetime") as clock:
        clock.datetime.utcnow.return_value = datetime.datetime.utcnow() - datetime.timedelta(seconds=age_s)
        botocore.auth.SigV4QueryAuth(credentials, service, region, expires=lifetime_s).add_auth(request)
    return request.url.removeprefix("https://")


def connect(host, port, password, user="jane", tls=True):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return pymysql.connect(host=host, port=port, user=user, password=password, ssl=context if tls else None,
                           connect_timeout=60, read_timeout=60)


def current_user(connection):
    with connection.cursor() as cursor:
        cursor.execute("SELECT CURRENT_USER()")
        return cursor.fetchone()[0]


def logs_in(host, port, password, user="jane", tls=True):
    """Returns true if the login succeeds, and false if access is denied."""
    try:
        with connect(host, port, password, user, tls) as connection:
            return current_user(connection) == f"{user}@%"
    except pymysql.OperationalError as error:
        if error.args[0] != ACCESS_DENIED:
            raise
        return False


@check
@sanitize
class IamAuthentication(AwsTest):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(AwsCluster(cls.build, api={"region": REGION}))
        cls.server.query(CREATE_JANE)
        cls.server.query(CREATE_JANE.replace("jane", "joe"))
        cls.address = ("127.0.0.1", cls.server.port())

    def key_logs_in(self, key, user="jane", address=None):
        address = address or self.address
        return logs_in(*address, make_token(*address, user, key), user)

    def create_key(self, *options):
        return json.loads(self.server.ctl("key", "create", "--json", *options).stdout)["key"]

    def identity(self, key):
        client = self.server.client("sts", aws_access_key_id=key["access_key"], aws_secret_access_key=key["secret_key"])
        return client.get_caller_identity()["UserId"]

    def assertRevoked(self, key):
        self.assertFalse(self.key_logs_in(key))
        with self.assertAwsError("InvalidClientTokenId"):
            self.identity(key)

    def apply(self, change=lambda cluster: None):
        self.server.rewrite(change)
        return self.server.ctl("apply").stdout

    def instance_logs(self):
        return "".join(log.read_text() for log in self.server.logs() if log.name.startswith("compute"))

    def test_a_token_logs_in_at_every_kind_of_endpoint(self):
        rds = self.server.client()
        for endpoint in ("main", "main-ro", "custom", "relay", "relay-ro", "db-2"):
            port = self.server.port(endpoint)
            self.assertTrue(logs_in("127.0.0.1", port, rds.generate_db_auth_token("127.0.0.1", port, "jane")), endpoint)
        self.assertTrue(logs_in(*self.address, make_token("LocalHost", self.address[1], age_s=600)))
        self.assertTrue(logs_in(*self.address, make_token(*self.address).replace("/?", "?")), "the form of AWS's SDK for Go")

    def test_the_mysql_client_logs_in(self):
        for options in ([], ["--default-auth=mysql_clear_password"]):
            done = subprocess.run(["mysql", "--no-defaults", "-h127.0.0.1", f"-P{self.address[1]}", "--ssl", "-ujane", *options, "-Ne",
                                   "SELECT CURRENT_USER()"], capture_output=True, text=True,
                                  env={**os.environ, "MYSQL_PWD": make_token(*self.address)})
            self.assertEqual(done.stdout, "jane@%\n", done.stderr)

    def test_wrong_tokens_are_refused_and_the_reason_is_logged(self):
        host, port = self.address
        valid = make_token(host, port)
        for token, reason in (
                (make_token(host, port, "joe"), "for another user"),
                (make_token(host, port, "Jane"), "for another user"),
                (make_token("elsewhere.example", port), "the token is for elsewhere.example"),
                (make_token(host, 1), "the token is for 127.0.0.1:1,"),
                (make_token(host, port, region="eu-west-1"), "for a region other than"),
                (make_token(host, port, service="rds"), "for a service other than"),
                (make_token(host, port, key={**key_of("admin"), "secret_key": "another"}), "was not signed with the secret"),
                (make_token(host, port, key=key_of("nobody")), "does not exist or has been revoked"),
                (make_token(host, port, key=key_of("operator")), "may not log in as this user"),
                (make_token(host, port, lifetime_s=901), "lifetime is longer"),
                (make_token(host, port, age_s=910), "expired"),
                (make_token(host, port, lifetime_s=5, age_s=10), "expired"),
                (make_token(host, port, age_s=-3600), "in the future"),
                (valid.replace("Expires=900", "Expires=899"), "was altered"),
                (make_token(host, port, "joe").replace("=joe", "=jane"), "was altered"),
                (valid + "&DBUser=joe", "repeats a parameter"),
                ("RDS", "not an IAM authentication token"),
                ("", "not an IAM authentication token")):
            before = self.instance_logs().count(reason)
            self.assertFalse(logs_in(host, port, token), reason)
            eventually(lambda: self.instance_logs().count(reason) > before, what=f"the reason {reason!r} in the log")
            if "Signature" in token:
                self.assertNotIn(token.split("Signature=")[1][:64], self.instance_logs())

    def test_a_token_is_not_requested_without_tls(self):
        with mock.patch.object(pymysql.connections.Connection, "_process_auth") as send_token:
            self.assertFalse(logs_in(*self.address, make_token(*self.address), tls=False))
        send_token.assert_not_called()
        eventually(lambda: "the connection does not use TLS" in self.instance_logs())

    def test_a_token_is_not_a_password(self):
        self.assertFalse(self.key_logs_in(key_of("admin"), "admin"))
        self.assertFalse(self.key_logs_in(key_of("admin"), "nobody"))

    def test_change_user(self):
        def change_user(connection, token):
            connection._execute_command(COM_CHANGE_USER, b"jane\0\0\0" + struct.pack("<H", 45) + b"mysql_native_password\0\0")
            self.assertIn(b"mysql_clear_password", connection._read_packet().get_all_data())
            connection.write_packet(token.encode() + b"\0")
            connection._read_packet()

        with connect(*self.address, "secret", "admin") as connection:
            change_user(connection, make_token(*self.address))
            self.assertEqual(current_user(connection), "jane@%")
            with self.assertRaisesRegex(pymysql.OperationalError, str(ACCESS_DENIED)):
                change_user(connection, make_token(*self.address, "joe"))

    def test_account_statements(self):
        query = self.server.query
        query("CREATE USER ann IDENTIFIED WITH mysql_native_password BY 'old'")
        query("ALTER USER ann IDENTIFIED WITH awsauthenticationplugin AS 'RDS'")
        self.assertEqual(query("SELECT plugin, authentication_string FROM mysql.user WHERE user = 'ann'"), (("AWSAuthenticationPlugin", "RDS"),))
        definition = query("SHOW CREATE USER ann")[0][0]
        self.assertIn("IDENTIFIED WITH 'AWSAuthenticationPlugin' AS 'RDS'", definition)
        query("DROP USER ann")
        query(definition)
        self.assertEqual((self.key_logs_in(key_of("admin"), "ann"), logs_in(*self.address, "old", "ann")), (True, False))
        for statement, error in (("ALTER USER ann IDENTIFIED BY 'x'", SET_PASSWORD_AUTH_PLUGIN), ("SET PASSWORD FOR ann = 'x'", SET_PASSWORD_AUTH_PLUGIN),
                                 ("CREATE USER bob IDENTIFIED WITH AWSAuthenticationPlugin BY RANDOM PASSWORD", SET_PASSWORD_AUTH_PLUGIN),
                                 ("CREATE USER bob IDENTIFIED WITH AWSAuthenticationPlugin AS 'other'", PASSWORD_FORMAT)):
            with self.assertRaisesRegex(pymysql.Error, str(error)):
                query(statement)
        query("ALTER USER ann ACCOUNT LOCK")
        with self.assertRaisesRegex(pymysql.OperationalError, "locked"):
            self.key_logs_in(key_of("admin"), "ann")
        query("ALTER USER ann IDENTIFIED WITH mysql_native_password BY 'new' ACCOUNT UNLOCK")
        self.assertEqual((self.key_logs_in(key_of("admin"), "ann"), logs_in(*self.address, "new", "ann")), (False, True))

    def test_resetting_the_master_password_ends_its_iam_authentication(self):
        self.server.query("ALTER USER admin IDENTIFIED WITH AWSAuthenticationPlugin AS 'RDS'")
        self.assertEqual(self.server.api("PUT", "/v1/master_password", {"password": "secret"})[0], 200)
        self.assertTrue(logs_in(*self.address, "secret", "admin"))

    def test_it_can_be_disabled_without_a_restart(self):
        pids = self.server.pids()
        for enabled in (False, True):
            self.assertIn("IAM authentication", self.apply(lambda cluster: cluster.update(iam_authentication=enabled)))
            self.assertEqual(self.key_logs_in(key_of("admin")), enabled)
        self.assertEqual(self.server.pids(), pids)

    def test_db_users_limits_a_key(self):
        for options, expected in ((["--role", "admin"], (True, True)), (["--role", "admin", "--db-user", "joe"], (False, True)),
                                  (["--role", "admin", "--no-db-users"], (False, False)), (["--db-user", "jane"], (True, False)), ([], (False, False))):
            key = self.create_key(*options)
            self.assertEqual((self.key_logs_in(key, "jane"), self.key_logs_in(key, "joe")), expected, options)

    def test_key_commands(self):
        key = self.create_key("--role", "operator", "--db-user", "jane")
        name = key["access_key"]
        self.assertEqual(self.identity(key), name)
        listed = self.server.ctl("key", "list").stdout
        self.assertRegex(listed, rf"{name} +operator +jane +api +valid")
        self.assertRegex(listed, r"admin-key +admin +\(any\) +file +valid")
        self.assertRegex(self.server.api_text("GET", "/metrics")[1], r'sixfold_access_keys\{.*role="operator"\} 2\n')
        shown = self.server.ctl("key", "show", name).stdout + self.server.ctl("key", "list", "--json").stdout
        self.assertNotIn(key["secret_key"], shown + "".join(log.read_text() for log in self.server.logs()))
        self.assertEqual(stat.S_IMODE((self.server.run / "access-keys.json").stat().st_mode), 0o600)
        self.assertIn("the role must be", self.server.ctl("key", "create", "--role", "root", check=False).stderr)
        with connect(*self.address, make_token(*self.address, key=key)) as connection:
            self.server.ctl("key", "delete", name)
            self.assertRevoked(key)
            self.assertEqual(current_user(connection), "jane@%")
        self.assertIn("there is no access key", self.server.ctl("key", "delete", name, check=False).stderr)

    def test_a_revocation_takes_effect_although_the_file_cannot_be_replaced(self):
        kept, revoked = (self.create_key("--role", "admin") for _ in range(2))
        self.server.allow_error("cannot store the access keys")
        obstacle = self.server.run / "access-keys.json.new"
        obstacle.mkdir()
        self.addCleanup(obstacle.rmdir)
        self.server.ctl("key", "delete", revoked["access_key"], check=False)
        self.assertRevoked(revoked)
        self.assertTrue(self.key_logs_in(kept))

    def test_revocations_are_durable_and_reach_run_time_clusters(self):
        credentials = self.server.config["rds_api"]["credentials"]
        revoked, removed = ({"access_key": name, "secret_key": "the first secret", "role": "admin"} for name in ("revoked", "removed"))
        credentials += [revoked, removed]
        self.assertIn("access keys changed", self.apply())
        kept, deleted = self.create_key("--role", "admin"), self.create_key("--role", "admin")
        name = self.server.id + "-copy"
        self.server.ctl("cluster", "clone", name, timeout_s=180)
        self.addCleanup(self.server.ctl, "cluster", "delete", name, "--skip-final-snapshot")
        endpoints = json.loads(self.server.ctl("--cluster", name, "status", "--json").stdout)["endpoints"]
        host, port = next(entry["address"] for entry in endpoints if entry["type"] == "cluster").rsplit(":", 1)
        clone = (host, int(port))
        self.assertEqual([self.key_logs_in(key, address=clone) for key in (kept, revoked, removed, deleted)], [True] * 4)
        self.assertFalse(logs_in(*clone, make_token(*self.address)), "a token for another cluster")
        self.assertEqual(self.server.ctl("--cluster", name, "key", "list").stdout, self.server.ctl("key", "list").stdout)

        credentials.remove(removed)
        self.apply()
        for key in (revoked, deleted):
            self.server.ctl("key", "delete", key["access_key"])
        for restart in (False, True):
            if restart:
                self.server.kill_daemon()
                self.assertTrue(self.key_logs_in(kept), "while sixfoldd is down")
                (self.server.run / "access-keys.json").unlink()
                self.server.start()
                self.server.ctl("--cluster", name, "wait")
            self.assertEqual([self.key_logs_in(key, address=clone) for key in (kept, revoked, removed, deleted)], [True, False, False, False])
            for key in (revoked, removed, deleted):
                self.assertRevoked(key)
        revoked["secret_key"] = "the second secret"
        self.apply()
        self.assertTrue(self.key_logs_in(revoked))


@slow
class OnThreeHosts(AwsTest):
    def test_tokens_are_relayed_and_keys_reach_every_host(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        with ThreeHosts(self.build) as cluster:
            cluster.query(CREATE_JANE)
            first, second, _ = cluster.hosts.values()
            key = json.loads(first.ctl("key", "create", "--db-user", "jane", "--json").stdout)["key"]

            def logins():
                return {logs_in(host.address, port, make_token(host.address, port, key=key)) for host in cluster.hosts.values() for port in (3306, 3307)}

            eventually(lambda: logins() == {True}, 60, "logins through every proxy")
            second.ctl("key", "delete", key["access_key"])
            eventually(lambda: logins() == {False}, 60, "the revocation on every host")

            # Each host also polls etcd, so one attempt could succeed by chance.
            for _ in range(5):
                key = json.loads(first.ctl("key", "create", "--db-user", "jane", "--json").stdout)["key"]
                token = make_token(second.address, 3306, key=key)
                self.assertTrue(logs_in(second.address, 3306, token))
                second.ctl("key", "delete", key["access_key"])
                self.assertFalse(logs_in(first.address, 3306, make_token(first.address, 3306, key=key)))
