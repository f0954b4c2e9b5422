"""Tests the Data API with boto3."""
import concurrent.futures
import contextlib
import json
import subprocess
import sys
import time

import yaml

from lib.aws import ACCOUNT, REGION, AwsCluster, AwsTest, key_of
from lib.cluster import eventually
from lib.test_case import check, sanitize, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

# Runs in the network namespace of a host. It prints the user and the cipher of a session of the Data API.
CLIENT_ON_HOST = """
import boto3, sys
options = dict(endpoint_url="http://127.0.0.1:8307", region_name="us-east-1", aws_access_key_id="admin-key", aws_secret_access_key="admin-secret")
result = boto3.client("rds-data", **options).execute_statement(resourceArn=sys.argv[1], secretArn=sys.argv[2], sql='''
    SELECT CURRENT_USER(), variable_value FROM performance_schema.session_status WHERE variable_name = 'Ssl_cipher' ''')
print(*(field["stringValue"] for field in result["records"][0]))
"""


def parameters(**values):
    """Returns a list of SqlParameter. A value is a Field, or a pair of a type hint and a string."""
    return [{"name": name, "typeHint": value[0], "value": {"stringValue": value[1]}} if isinstance(value, tuple) else {"name": name, "value": value}
            for name, value in values.items()]


class DataApiTest(AwsTest):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(AwsCluster(cls.build, change=lambda cluster: cluster.update(data_api=True)))
        cls.server.query("CREATE DATABASE app")
        cls.data = cls.server.client("rds-data")
        cls.target = {"resourceArn": f"arn:aws:rds:{REGION}:{ACCOUNT}:cluster:{cls.server.id}", "secretArn": cls.secret("master", "admin", "secret")}

    @classmethod
    def secret(cls, name, user, password):
        return cls.server.client("secretsmanager").create_secret(Name=name, SecretString=json.dumps({"username": user, "password": password}))["ARN"]

    def setUp(self):
        self.server.query("DROP TABLE IF EXISTS app.t")
        self.server.query("CREATE TABLE app.t (id INT AUTO_INCREMENT PRIMARY KEY, s VARCHAR(40))")

    def execute(self, sql, **options):
        return self.data.execute_statement(**{**self.target, "database": "app", "sql": sql, **options})

    def begin(self):
        return {"transactionId": self.data.begin_transaction(**self.target, database="app")["transactionId"]}

    def ids(self):
        return [row[0] for row in self.server.query("SELECT id FROM app.t ORDER BY id")]

    def running(self, text):
        return self.server.query(f"SELECT id FROM information_schema.processlist WHERE info LIKE '%{text}%' AND id <> CONNECTION_ID()")


@check
@sanitize
class Statements(DataApiTest):
    def test_types_in_both_protocols(self):
        self.execute("CREATE TABLE types (i INT UNSIGNED NOT NULL, u BIGINT UNSIGNED, flag BOOLEAN, bit BIT(1), f FLOAT, d DOUBLE, n DECIMAL(30,2), "
                     "s VARCHAR(9), x TEXT, b BLOB, e ENUM('a'), day DATE, t TIME(3), at DATETIME(6), j JSON, nothing INT)")
        self.execute("INSERT INTO types VALUES (:i, :u, :flag, :flag, :f, :d, :n, :s, :x, :b, 'a', :day, :t, :at, :j, :nothing)", parameters=parameters(
            i={"longValue": 7}, u=("DECIMAL", "18446744073709551615"), flag={"booleanValue": True}, f={"doubleValue": 1.5}, d={"doubleValue": 0.1 + 0.2},
            n=("DECIMAL", "12345678901234567890.10"), s={"stringValue": "é😀"}, x={"stringValue": ""}, b={"blobValue": b"\0\xff"}, day=("DATE", "2020-02-29"),
            t=("TIME", "01:02:03.5"), at=("TIMESTAMP", "2020-02-29 01:02:03.000004"), j=("JSON", '{"a":1}'), nothing={"isNull": True}))
        expected = [{"longValue": 7}, {"stringValue": "18446744073709551615"}, {"booleanValue": True}, {"booleanValue": True}, {"doubleValue": 1.5},
                    {"doubleValue": 0.1 + 0.2}, *({"stringValue": text} for text in ("12345678901234567890.10", "é😀", "")), {"blobValue": b"\0\xff"},
                    *({"stringValue": text} for text in ("a", "2020-02-29", "01:02:03.500", "2020-02-29 01:02:03.000004", '{"a": 1}')), {"isNull": True}]
        for sql, values in (("SELECT * FROM types", []), ("SELECT * FROM types WHERE i = :i", parameters(i={"longValue": 7}))):
            result = self.execute(sql, parameters=values, includeResultMetadata=True)
            self.assertEqual(result["records"], [expected], sql)
            columns = {column["label"]: column for column in result["columnMetadata"]}
            self.assertEqual([column["typeName"] for column in columns.values()], [
                "INT UNSIGNED", "BIGINT UNSIGNED", "BIT", "BIT", "FLOAT", "DOUBLE", "DECIMAL", "VARCHAR", "TEXT", "BLOB", "CHAR", "DATE", "TIME",
                "DATETIME", "JSON", "INT"])
            self.assertEqual([(columns[name]["precision"], columns[name]["scale"]) for name in "ns"], [(30, 2), (9, 0)])
            self.assertEqual((columns["i"]["tableName"], columns["i"]["nullable"], columns["s"]["nullable"]), ("types", 0, 1))

    def test_result_options(self):
        sql = "SELECT 1 AS a, 2.50 AS b, CAST(3 AS DECIMAL) AS c, NULL AS d, x'00ff' AS e"
        self.assertEqual(json.loads(self.execute(sql, formatRecordsAs="JSON")["formattedRecords"]), [{"a": 1, "b": "2.50", "c": "3", "d": None, "e": "AP8="}])
        result = self.execute(sql, resultSetOptions={"decimalReturnType": "DOUBLE_OR_LONG", "longReturnType": "STRING"})
        self.assertEqual(result["records"][0][:3], [{"stringValue": "1"}, {"doubleValue": 2.5}, {"longValue": 3}])
        self.assertEqual(self.execute("SELECT * FROM t")["records"], [])

    def test_values_cannot_change_a_statement(self):
        for text in ("'); DROP TABLE t; -- ", "\\', 1) #", ":s ? \0"):
            inserted = self.execute("INSERT INTO t (s) VALUES (:s) /* :a */ -- :b", parameters=parameters(s={"stringValue": text}))
            self.assertEqual(inserted["numberOfRecordsUpdated"], 1)
            result = self.execute("SELECT s, ':s\\':s' AS `:s` FROM t WHERE id = :id LIMIT :id", parameters=parameters(id=inserted["generatedFields"][0]))
            self.assertEqual(result["records"], [[{"stringValue": text}, {"stringValue": ":s':s"}]])
        for values, message in ((parameters(a={"longValue": 1}), "Cannot find parameter: v"), (parameters(v=("DECIMAL", "1 OR 1")), "typeHint"),
                                (parameters(v=("DATE", "2021-02-29")), "typeHint"), (parameters(v={"isNull": False}), "exactly one value"),
                                (parameters(v={"arrayValue": {"longValues": [1]}}), "Array"), (parameters(v={"longValue": 1}) * 2, "more than once")):
            with self.assertAwsError("BadRequestException", message):
                self.execute("DELETE FROM t WHERE id = :v", parameters=values)
        with self.assertAwsError("DatabaseErrorException", "1064"):
            self.execute("SELECT 1; DELETE FROM t")
        self.server.query("SET GLOBAL local_infile = ON")
        with self.assertAwsError("DatabaseErrorException"):
            self.execute(f"LOAD DATA LOCAL INFILE '{self.server.config_path}' INTO TABLE t (s)")
        self.assertEqual(self.ids(), [1, 2, 3])

    def test_a_procedure_returns_its_first_result(self):
        self.execute("CREATE PROCEDURE p(n INT) BEGIN SELECT n; SELECT 0, 0; INSERT INTO t VALUES (n, ''); END")
        self.assertEqual(self.execute("CALL p(1)")["records"], [[{"longValue": 1}]])
        self.assertEqual(self.execute("CALL p(:n)", parameters=parameters(n={"longValue": 2}))["records"], [[{"longValue": 2}]])
        with self.assertAwsError("DatabaseErrorException", "Duplicate entry"):
            self.execute("CALL p(:n)", parameters=parameters(n={"longValue": 2}))

    def test_a_statement_outside_of_a_transaction_commits_or_fails(self):
        self.execute("CREATE PROCEDURE unfinished() BEGIN START TRANSACTION; INSERT INTO t VALUES (2, ''); END")
        with self.assertAwsError("DatabaseErrorException", "left a transaction open"):
            self.execute("CALL unfinished()")
        self.execute("SET GLOBAL autocommit = 0")
        self.addCleanup(self.server.query, "SET GLOBAL autocommit = 1")
        self.execute("INSERT INTO t VALUES (1, '')")
        self.assertEqual(self.ids(), [1])

    def test_a_transaction_belongs_to_the_user_that_began_it(self):
        secret = {"secretArn": self.secret("changing", "admin", "secret")}
        transaction = self.data.begin_transaction(**{**self.target, **secret})["transactionId"]
        self.server.client("secretsmanager").put_secret_value(SecretId="changing", SecretString='{"username": "other", "password": "x"}')
        with self.assertAwsError("TransactionNotFoundException"):
            self.execute("SELECT 1", transactionId=transaction, **secret)

    def test_a_batch_is_atomic(self):
        def insert(*ids):
            return self.data.batch_execute_statement(**self.target, database="app", sql="INSERT INTO t (id) VALUES (:id)",
                                                     parameterSets=[parameters(id={"longValue": id}) for id in ids])

        self.assertEqual(insert(0, 0)["updateResults"], [{"generatedFields": [{"longValue": id}]} for id in (1, 2)])
        with self.assertAwsError("DatabaseErrorException", "Duplicate entry"):
            insert(3, 1)
        self.assertEqual(self.ids(), [1, 2])

    def test_limits(self):
        rows = "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20) SELECT REPEAT('x', 60000) AS x FROM n"
        transaction = self.begin()
        for sql, values in ((rows, []), ("SELECT REPEAT('x', 70000)", []), ("SELECT REPEAT('x', :n)", parameters(n={"longValue": 70000}))):
            with self.assertAwsError("UnsupportedResultException"):
                self.execute(sql, parameters=values, **transaction)
        self.assertEqual(len(json.loads(self.execute(rows, formatRecordsAs="JSON", **transaction)["formattedRecords"])), 20)
        self.data.rollback_transaction(**self.target, **transaction)
        with self.assertAwsError("BadRequestException", "65536"):
            self.execute("SELECT 1" + " " * 65536)

    def test_wrong_targets(self):
        not_json = self.server.client("secretsmanager").create_secret(Name="text", SecretString="[" * 60000)["ARN"]
        for options, code in (({"secretArn": self.secret("wrong", "admin", "wrong")}, "DatabaseErrorException"),
                              ({"secretArn": not_json}, "InvalidSecretException"), ({"secretArn": not_json + "x"}, "SecretsErrorException"),
                              ({"resourceArn": self.target["resourceArn"] + "x"}, "BadRequestException"),
                              ({"database": "nothing"}, "DatabaseNotFoundException"), ({"schema": "app"}, "BadRequestException")):
            with self.assertAwsError(code):
                self.execute("SELECT 1", **options)

    def test_a_key_uses_only_the_secrets_of_its_users(self):
        self.server.query("CREATE USER app IDENTIFIED WITH caching_sha2_password BY 'word'")
        key = json.loads(self.server.ctl("key", "create", "--db-user", "app", "--json").stdout)["key"]
        limited = self.server.client("rds-data", aws_access_key_id=key["access_key"], aws_secret_access_key=key["secret_key"])
        own = {**self.target, "secretArn": self.secret("app", "app", "word")}
        self.assertEqual(limited.execute_statement(**own, sql="SELECT CURRENT_USER()")["records"], [[{"stringValue": "app@%"}]])
        for client, target in ((limited, self.target), (self.server.client("rds-data", "operator"), own)):
            with self.assertAwsError("AccessDeniedException"):
                client.execute_statement(**target, sql="SELECT 1")
        transaction = self.begin()
        with self.assertAwsError("TransactionNotFoundException"):
            limited.execute_statement(**own, **transaction, sql="SELECT 1")
        self.data.rollback_transaction(**self.target, **transaction)

    def test_settings_change_without_ending_transactions(self):
        transaction = self.begin()
        self.server.config["rds_api"]["credentials"].append({"access_key": "new", "secret_key": "a new secret", "role": "viewer"})
        self.server.rewrite(lambda cluster: cluster.update(data_api=False))
        self.assertIn("Data API disabled", self.server.ctl("apply").stdout)
        with self.assertAwsError("HttpEndpointNotEnabledException"):
            self.execute("SELECT 1")
        self.server.rewrite(lambda cluster: cluster.update(data_api=True))
        self.server.ctl("apply")
        self.data.commit_transaction(**self.target, **transaction)

    def test_allow_lists_do_not_apply(self):
        def set_allow(ranges):
            self.server.rewrite(lambda cluster: [endpoint.update(allow=ranges) for endpoint in cluster["endpoints"]])
            self.server.ctl("apply")

        set_allow(["192.0.2.0/24"])
        self.addCleanup(set_allow, ["127.0.0.0/8"])
        self.assertEqual(self.execute("SELECT 1")["records"], [[{"longValue": 1}]])

    def test_a_request_resumes_a_paused_cluster(self):
        self.server.rewrite(lambda cluster: cluster.update(serverless={"min_acu": 0, "max_acu": 1, "pause_after_s": 86400}))
        self.server.ctl("apply")
        self.addCleanup(self.server.wait, 60)
        self.execute("INSERT INTO t (id) VALUES (1)")
        eventually(lambda: self.server.ctl("cluster", "pause"), 90, "a successful pause")
        self.assertEqual(self.server.status()["pause"]["state"], "paused")
        self.assertEqual(self.execute("SELECT id FROM t")["records"], [[{"longValue": 1}]])

    def test_commit_and_rollback(self):
        for end, expected in ((self.data.rollback_transaction, []), (self.data.commit_transaction, [1])):
            transaction = self.begin()
            self.execute("INSERT INTO t (id) VALUES (1)", **transaction)
            with self.assertAwsError("DatabaseErrorException", "Duplicate entry"):
                self.execute("INSERT INTO t (id) VALUES (1)", **transaction)
            self.assertEqual((self.execute("SELECT id FROM t", **transaction)["records"], self.ids()), ([[{"longValue": 1}]], []))
            end(**self.target, **transaction)
            self.assertEqual(self.ids(), expected)
            with self.assertAwsError("TransactionNotFoundException"):
                end(**self.target, **transaction)

    def test_a_transaction_continues_after_an_implicit_commit(self):
        transaction = self.begin()
        for sql in ("INSERT INTO t (id) VALUES (1)", "CREATE TABLE other (id INT)", "SET autocommit = 1", "INSERT INTO t (id) VALUES (2)"):
            self.execute(sql, **transaction)
        self.data.rollback_transaction(**self.target, **transaction)
        self.assertEqual(self.ids(), [1])

    def test_a_failed_statement_that_ends_the_transaction_invalidates_its_id(self):
        self.execute("CREATE PROCEDURE gives_up() BEGIN ROLLBACK; SIGNAL SQLSTATE '45000'; END")
        transaction = self.begin()
        self.execute("INSERT INTO t (id) VALUES (1)", **transaction)
        with self.assertAwsError("DatabaseErrorException", "The transaction has ended"):
            self.execute("CALL gives_up()", **transaction)
        with self.assertAwsError("TransactionNotFoundException"):
            self.data.commit_transaction(**self.target, **transaction)

    def test_the_victim_of_a_deadlock_cannot_commit(self):
        first, second = self.begin(), self.begin()
        self.execute("INSERT INTO t (id) VALUES (1)", **first)
        self.execute("INSERT INTO t (id) VALUES (2)", **second)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            waits = pool.submit(self.execute, "INSERT INTO t VALUES (2, 'waits')", **first)
            eventually(lambda: self.running("waits"), 40)
            with self.assertAwsError("DatabaseErrorException", "still running"):
                self.data.commit_transaction(**self.target, **first)
            closes = pool.submit(self.execute, "INSERT INTO t (id) VALUES (1)", **second)
        victim, survivor = (first, second) if waits.exception() else (second, first)
        self.assertRegex(str(waits.exception() or closes.exception()), "Deadlock.*The transaction has ended")
        with self.assertAwsError("TransactionNotFoundException"):
            self.data.commit_transaction(**self.target, **victim)
        self.data.commit_transaction(**self.target, **survivor)
        self.assertEqual(self.ids(), [1, 2])

    def test_a_failover_ends_open_transactions(self):
        for fail in (lambda: self.server.ctl("failover", "--drain-timeout", "0"), lambda: self.server.kill(self.server.writer())):
            continued, committed = self.begin(), self.begin()
            self.execute("INSERT INTO t (id) VALUES (1)", **continued)
            self.execute("INSERT INTO t (id) VALUES (2)", **committed)
            writer = self.server.writer()
            fail()
            eventually(lambda: self.server.writer() not in (writer, None), 60)
            self.server.wait(60)
            with self.assertAwsError("DatabaseErrorException", "The transaction has ended"):
                self.execute("INSERT INTO t (id) VALUES (3)", **continued)
            with self.assertAwsError("TransactionNotFoundException"):
                self.execute("INSERT INTO t (id) VALUES (3)", **continued)
            with self.assertAwsError("DatabaseErrorException"):
                self.data.commit_transaction(**self.target, **committed)
            self.assertEqual(self.execute("SELECT id FROM t")["records"], [])


@slow
class Timeouts(DataApiTest):
    def test_waiting_statements_do_not_lock_out_administrators(self):
        limit = 128
        data = self.server.client("rds-data", config={"max_pool_connections": limit})
        with contextlib.closing(self.server.connect()) as holder, concurrent.futures.ThreadPoolExecutor(limit) as pool:
            holder.cursor().execute("DO GET_LOCK('gate', 0)")
            calls = [pool.submit(data.execute_statement, **self.target, sql="DO GET_LOCK('gate', 40)") for _ in range(limit)]
            eventually(lambda: len(self.running("gate")) == limit, 35, "all statements to wait")
            with self.assertAwsError("ThrottlingException"):
                self.execute("SELECT 1")
            self.assertEqual(len(self.server.client().describe_db_clusters()["DBClusters"]), 1)
            holder.cursor().execute("DO RELEASE_LOCK('gate')")
            for call in calls:
                call.result()

    def test_statements_time_out_and_transactions_expire(self):
        idle = self.begin()
        self.execute("INSERT INTO t (id) VALUES (1)", **idle)
        idle_since = time.monotonic()
        with contextlib.closing(self.server.connect()) as holder, holder.cursor() as cursor, concurrent.futures.ThreadPoolExecutor() as pool:
            cursor.execute("SELECT GET_LOCK('gate', 0)")
            calls = [pool.submit(self.execute, f"INSERT INTO t VALUES ({id}, GET_LOCK('gate', 600))", continueAfterTimeout=continues)
                     for id, continues in ((2, False), (3, True))]
            for call in calls:
                with self.assertAwsError("StatementTimeoutException"):
                    call.result()
            eventually(lambda: not self.running("VALUES (2"), what="the interrupted statement to end")
            self.assertTrue(self.running("VALUES (3"))
        eventually(lambda: self.ids() == [3], what="the continuing statement to commit")
        self.server.query("SET GLOBAL innodb_lock_wait_timeout = 600")
        self.server.query("INSERT INTO app.t (id) VALUES (1)", timeout_s=600)  # It waits for the lock of the idle transaction.
        self.assertGreater(time.monotonic() - idle_since, 170)
        with self.assertAwsError("TransactionNotFoundException"):
            self.data.commit_transaction(**self.target, **idle)


@slow
class OnThreeHosts(AwsTest):
    def test_every_host_reaches_the_writer_over_tls(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        cluster = ThreeHosts(self.build, change=lambda cluster: cluster.update(data_api=True))
        api = {"listen": "127.0.0.1:8307", "credentials": [key_of("admin")]}
        cluster.config_path.write_text(yaml.safe_dump({**yaml.safe_load(cluster.config_path.read_text()), "rds_api": api}))
        with cluster:
            cluster.query("CREATE USER app IDENTIFIED WITH caching_sha2_password BY 'word'")
            writer_host = cluster.host_of(next(iter(cluster.hosts.values())).writer())
            subprocess.run([cluster.build / "bin/sixfoldctl", "--config", cluster.config_path, "secret", "set", "app", "--user", "app"],
                           input=b"word\n", check=True, cwd=writer_host.directory)
            for host in (*cluster.others(writer_host), writer_host):
                eventually(lambda: host.ctl("secret", "show", "app"), 60, f"the secret on {host.name}")
                done = subprocess.run(host.inside(sys.executable, "-c", CLIENT_ON_HOST, f"arn:aws:rds:{REGION}:{ACCOUNT}:cluster:{cluster.id}",
                                                  f"arn:aws:secretsmanager:{REGION}:{ACCOUNT}:secret:app"),
                                      capture_output=True, text=True, timeout=120)
                self.assertRegex(done.stdout, r"^app@% \w+", done.stderr)
