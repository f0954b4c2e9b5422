"""Tests the SageMaker, Bedrock and Comprehend functions against a scripted service that counts requests and rows."""
import concurrent.futures
import contextlib
import csv
import io
import json
import re
import subprocess
import sys
import textwrap
import urllib.request

import pymysql
import yaml

from lib.clients.guides import guide_text
from lib.cluster import ROOT, Cluster, eventually
from lib.services.scripted_service import ScriptedService
from lib.test_case import IntegrationTest, slow

ROWS = 2000
SERVICE_ERROR = 63950
SAGEMAKER = "ALIAS AWS_SAGEMAKER_INVOKE_ENDPOINT ENDPOINT NAME"
BEDROCK = "ALIAS AWS_BEDROCK_INVOKE_MODEL MODEL ID"
GUIDE = "docs/reference/machine-learning.md#Examples"


def records(request):
    return list(csv.reader(io.StringIO(request.body.decode(), newline="")))


def detect_sentiment(request):
    """Returns POSITIVE for the texts that contain "lovely", with the results in reverse order."""
    scores = {"Positive": 0.75, "Negative": 0.125, "Neutral": 0.0625, "Mixed": 0.0625}
    results = [{"Index": index, "Sentiment": "POSITIVE" if "lovely" in text else "NEGATIVE", "SentimentScore": scores}
               for index, text in enumerate(json.loads(request.body)["TextList"])]
    return 200, {"ResultList": results[::-1], "ErrorList": []}


def models(request):
    """Implements Comprehend, and the endpoints "twice" and "length". Other endpoints and models return their input."""
    if request.headers["X-Amz-Target"] == "Comprehend_20171127.BatchDetectSentiment":
        return detect_sentiment(request)
    if request.path == "/endpoints/twice/invocations":
        return 200, "".join(f"{2 * int(row[0])}\n" if row else "\n" for row in records(request))
    if request.path == "/endpoints/length/invocations":
        return 200, "".join(f"{len(line)}\n" for line in request.body.splitlines())
    return 200, request.body


class MachineLearning(IntegrationTest):
    """Shares a cluster with a table t, whose column x equals its key, and the function twice(), whose batches have 700 rows."""

    @classmethod
    def setUpClass(cls):
        def configure(cluster):
            cls.service.configure(cluster)
            cluster["aws"]["function_urls"] = {"sagemaker/direct": f"{cls.service.endpoint}/invocations", "hook": f"{cls.service.endpoint}/hook"}
        cls.service = cls.enterClassContext(ScriptedService(models))
        cls.server = cls.enterClassContext(Cluster(cls.build, change=configure))
        for statement in ("CREATE DATABASE app", "CREATE TABLE app.t (id INT PRIMARY KEY, x INT, g INT)",
                          "INSERT INTO app.t VALUES " + ",".join(f"({n}, {n}, {n % 10})" for n in range(1, ROWS + 1)),
                          "CREATE TABLE app.picks (id INT PRIMARY KEY)", "INSERT INTO app.picks VALUES (4), (6), (1500)",
                          f"CREATE FUNCTION app.twice (x BIGINT) RETURNS BIGINT {SAGEMAKER} 'twice' MAX_BATCH_SIZE 700",
                          "CREATE FUNCTION app.local_twice (x BIGINT) RETURNS BIGINT RETURN 2 * x"):
            cls.server.query(statement)

    def setUp(self):
        self.service.handler = models
        self.connection = self.connect()

    def connect(self, **options):
        return self.enterContext(contextlib.closing(self.server.connect(database="app", timeout_s=60, **options)))

    def sql(self, statement, connection=None):
        """Returns the rows of the statement. Afterwards, the service lists only the requests of this statement."""
        self.service.requests.clear()
        with (connection or self.connection).cursor() as cursor:
            cursor.execute(statement)
            return cursor.fetchall()

    def batches(self):
        return [len(records(request)) for request in self.service.requests]

    def assert_fails(self, statement, code, pattern=".", connection=None):
        with self.assertRaises(pymysql.MySQLError, msg=statement) as caught:
            self.sql(statement, connection)
        self.assertEqual(caught.exception.args[0] % 65536, code, caught.exception)  # PyMySQL reads the code as a signed number.
        self.assertRegex(caught.exception.args[1], pattern)

    def assert_batches(self, cases):
        """Checks the batches of each query, and compares its rows with those that an ordinary stored function yields."""
        for query, batches in cases:
            with self.subTest(query):
                expected = self.sql(query.replace("twice(", "local_twice("))
                self.assertEqual(self.sql(query), expected)
                self.assertEqual(self.batches(), batches)

    def test_every_clause_sends_batches(self):
        self.assert_batches((query, [700, 700, 600]) for query in (
            "SELECT id, twice(x) + 1 FROM t",
            "SELECT id FROM t WHERE twice(x) % 14 = 0",
            "SELECT id FROM t ORDER BY twice(x) DESC LIMIT 3",
            "SELECT g, SUM(twice(x)), MAX(twice(x)) FROM t GROUP BY g",
            "SELECT twice(g) AS k, COUNT(*) FROM t GROUP BY k WITH ROLLUP",
            "SELECT DISTINCT twice(g) FROM t",
            "SELECT id, SUM(twice(x)) OVER (PARTITION BY g ORDER BY id) FROM t ORDER BY id",
            "SELECT twice(x) FROM t WHERE twice(x) > 100 ORDER BY twice(x) DESC",
            "SELECT id, twice(x) AS p FROM t HAVING p BETWEEN 10 AND 20",
            "SELECT id FROM picks WHERE id IN (SELECT twice(x) FROM t)"))

    def test_default_batch_exceeds_the_executors_and_is_bounded_in_bytes(self):
        self.sql(f"CREATE FUNCTION size_of (s LONGTEXT) RETURNS INT {SAGEMAKER} 'length'")
        self.assertEqual(self.sql("SELECT SUM(size_of('abc')) FROM t, (SELECT id FROM t LIMIT 6) AS six"), ((36000,),))
        self.assertEqual(self.batches(), [10000, 2000])
        self.assertEqual(self.sql("SELECT SUM(size_of(REPEAT('a', 999999))) FROM t WHERE id <= 7"), ((6999993,),))
        self.assertEqual([len(request.body) for request in self.service.requests], [5_000_000, 2_000_000])
        self.assert_fails("SELECT size_of(REPEAT('a', 5000000))", SERVICE_ERROR, "'length'.*one row exceed")
        self.assertEqual(self.service.requests, [])

    def test_only_rows_that_pass_the_other_conditions_are_sent(self):
        self.assert_batches((
            ("SELECT id FROM t WHERE twice(x) > 100 AND g = 3", [200]),
            ("SELECT t.id FROM t JOIN picks ON picks.id = t.x WHERE twice(t.x) > 8 ORDER BY 1", [3]),
            ("SELECT t.id FROM t JOIN picks ON picks.id = t.x AND twice(t.g) = picks.id * 2 ORDER BY 1", [3]),
            ("SELECT id FROM t WHERE twice(x) > 8 AND EXISTS (SELECT 1 FROM picks WHERE picks.id = t.x) ORDER BY 1", [3]),
            ("SELECT id FROM t WHERE twice(x) <= 20 AND twice(g) > 4", [700, 700, 600, 10]),
            ("SELECT g, twice(SUM(x)) FROM t GROUP BY g HAVING g < 4", [4]),
            ("SELECT p FROM (SELECT g, IF(x > 1000, twice(x), 0) AS p FROM t) AS d WHERE g = 3", [100]),
            ("SELECT p FROM (SELECT g, twice(x) AS p FROM t WHERE twice(x) > 3900) AS d WHERE g = 3", [200]),
            ("SELECT id FROM picks WHERE twice(id) IN (SELECT x FROM t WHERE t.id > picks.id)", [3]),
            ("SELECT twice(x) FROM t WHERE 1 = 0", [])))

    def test_limit_sends_no_more_rows_than_it_needs(self):
        self.assert_batches((
            ("SELECT twice(x) FROM t LIMIT 100, 5", [5]),
            ("SELECT twice(x) FROM t ORDER BY g DESC, id LIMIT 5", [5]),
            ("SELECT g, twice(SUM(x)) FROM t GROUP BY g ORDER BY g DESC LIMIT 2", [2]),
            ("SELECT SQL_CALC_FOUND_ROWS twice(x) FROM t LIMIT 5", [5]),
            ("SELECT id FROM t WHERE twice(x) > 20 LIMIT 5", [5, 20]),
            ("SELECT twice(x) FROM t LIMIT 0", [])))

    def test_rows_in_other_branches_are_not_sent(self):
        self.assert_batches((f"SELECT {expression} FROM t WHERE id <= 100", batches) for expression, batches in (
            ("IF(g = 1, twice(x), 0)", [10]),
            ("CASE WHEN g < 5 THEN 0 WHEN g < 7 THEN twice(x) ELSE twice(-x) END", [20, 30]),
            ("CASE twice(g) WHEN 0 THEN -1 WHEN 2 THEN twice(x) WHEN 4 THEN -2 ELSE 7 END", [100, 10]),
            ("COALESCE(NULLIF(g, 3), twice(x))", [10]),
            ("g > 0 OR twice(x) > 100", [10]),
            ("NULLIF(g, 1) < 1 AND twice(x) > 100", [20]),
            ("twice(IF(g = 1, twice(x), NULL))", [10, 100]),
            ("(twice(g), twice(x)) < (4, 50)", [100, 10])))

    def test_calls_with_similar_arguments_do_not_share_a_result(self):
        self.sql(f"CREATE FUNCTION repeated (s TEXT) RETURNS TEXT {SAGEMAKER} 'echo'")
        self.sql("CREATE FUNCTION new_id () RETURNS TEXT RETURN UUID()")
        for first, second in (("1.0", "1.00"), ("0e0", "-0e0"), ("CAST(-id AS SIGNED)", "CAST(-id AS UNSIGNED)"),
                              ("JSON_ARRAY(id, TRUE)", "JSON_ARRAY(id, 1)"), ("new_id()", "new_id()")):
            with self.subTest(first):
                self.assertEqual(self.sql(f"SELECT repeated({first}) = repeated({second}) FROM picks"), ((0,),) * 3)

    def test_volatile_condition_is_evaluated_once(self):
        rows = self.sql("SELECT id, IF(RAND() < 0.5, twice(x), NULL) FROM t WHERE id <= 200")
        chosen = [(key, value) for key, value in rows if value is not None]
        self.assertEqual([value for _, value in chosen], [2 * key for key, _ in chosen])
        self.assertEqual(self.batches(), [len(chosen)])

    def test_other_calls_are_made_row_by_row(self):
        self.assert_batches((
            ("SELECT twice(21)", [1]),
            ("SELECT t.id FROM picks JOIN t ON t.id = twice(picks.id)", [1, 1, 1]),
            ("SELECT @v := id, twice(@v) FROM picks, (SELECT @v := 0) AS start", [1, 1, 1]),
            ("SELECT (SELECT twice(x) FROM t WHERE t.id = picks.id) FROM picks", [1, 1, 1]),
            ("SELECT ELT(id - 3, twice(id)) FROM picks", [1])))
        query = "SELECT picks.id, t.id FROM picks LEFT JOIN t ON t.id < 5 AND twice(t.x) = picks.id ORDER BY 1"
        self.assertEqual(self.sql(query), ((4, 2), (6, 3), (1500, None)))

    def test_data_changes_send_batches(self):
        for statement, batches, total in (
                ("CREATE TABLE copy (PRIMARY KEY (id)) SELECT id, x, twice(x) AS p FROM t WHERE id <= 800", [700, 100], 800 * 801),
                ("INSERT INTO copy SELECT id, x, twice(x) FROM t WHERE id BETWEEN 801 AND 1000", [200], 1000 * 1001),
                ("DELETE FROM copy WHERE twice(x) > 20 AND id > 5", [700, 295], 110),
                ("UPDATE copy SET p = twice(p) WHERE twice(x) > 10", [10, 5], 190),
                ("UPDATE copy JOIN picks USING (id) SET p = twice(picks.id) + 100", [2], 378),
                ("UPDATE copy SET x = 0, p = twice(x) WHERE id > 7", [1, 1, 1], 270),
                ("UPDATE copy SET p = twice(1) ORDER BY p DESC LIMIT 2", [2], 54)):
            self.sql(statement)
            self.assertEqual(self.batches(), batches, statement)
            self.assertEqual(self.sql("SELECT SUM(p) FROM copy"), ((total,),), statement)

    def test_prepared_statement_runs_repeatedly_on_a_reader(self):
        reader = self.connect(endpoint="main-ro")
        eventually(lambda: self.sql("PREPARE s FROM 'SELECT SUM(twice(x)) FROM t WHERE id <= ?'", reader) == ())
        for count in (3, 10):
            self.sql(f"SET @n = {count}", reader)
            self.assertEqual(self.sql("EXECUTE s USING @n", reader), ((count * (count + 1),),))
            self.assertEqual(self.batches(), [count])

    def test_explain_shows_batches_and_calls_nothing(self):
        query = "SELECT twice(1) FROM t WHERE twice(x) > 0 AND id = twice(2)"
        for form, text in (("TRADITIONAL", "Batched machine learning"), ("TREE", "twice(t.x) in batches of up to 700"),
                           ("JSON", "batched_machine_learning")):
            self.assertIn(text, str(self.sql(f"EXPLAIN FORMAT={form} {query}")))
            self.assertEqual(self.service.requests, [])
        self.assertNotIn("machine", str(self.sql("EXPLAIN SELECT local_twice(x) FROM t")))

    def test_csv_fields(self):
        self.sql(f"CREATE FUNCTION echo (s TEXT CHARSET latin1) RETURNS TEXT CHARSET utf16 {SAGEMAKER} 'direct'")
        texts = ["plain", "a,b", 'say "hi"', "two\r\nlines", "", None, "café"]
        rows = ", ".join(f"ROW({self.connection.escape(text)})" for text in texts)
        self.assertEqual(self.sql(f"SELECT echo(s) FROM (VALUES {rows}) AS v (s)"), tuple((text,) for text in texts))
        [request] = self.service.requests
        self.assertEqual(request.body.decode(), 'plain\n"a,b"\n"say ""hi"""\n"two\r\nlines"\n""\n\ncafé\n')
        self.assertEqual((request.path, request.headers["Content-Type"], request.headers["Authorization"]), ("/invocations", "text/csv", None))

        self.sql(f"CREATE FUNCTION typed (a INT, b FLOAT, c DECIMAL(5,2), d DATE, e JSON, f BIT(8), g INT) RETURNS DOUBLE {SAGEMAKER} 'hook'")
        self.service.handler = lambda request: (200, "2.5e-1\r\n")
        self.assertEqual(self.sql("SELECT typed('7', 1.2345678, 3, 20240229, JSON_ARRAY(1, 2), 65, NULL)"), ((0.25,),))
        [request] = self.service.requests
        self.assertEqual((request.path, request.body), ("/endpoints/hook/invocations", b'7,1.2345678,3.00,2024-02-29,"[1, 2]",65,\n'))
        self.assertIn("/us-east-1/sagemaker/aws4_request", request.headers["Authorization"])
        self.service.handler = lambda request: (200, "1,,3")
        self.assertEqual(self.sql("SELECT twice(id) FROM picks"), ((1,), (None,), (3,)))

    def test_errors_do_not_quote_credentials(self):
        for padding in (0, 50, 190):  # With the last, an excerpt ends inside the secret.
            echoed = "x" * padding + self.service.secret_key + " " + self.service.access_key
            for statement, body in (("SELECT twice(1)", echoed),
                                    ("SELECT aws_comprehend_detect_sentiment('a', 'en')", {"ErrorList": [{"ErrorMessage": echoed}]})):
                self.service.handler = lambda request, body=body: (200, body)
                self.assert_fails(statement, SERVICE_ERROR, r"^(?!.*scripted)(?!.*AKID).*\*\*\*")

    def test_hostile_responses_fail_the_statement_and_name_the_endpoint(self):
        self.sql("CREATE TABLE results (p BIGINT)")
        self.sql("SET sql_mode = ''")
        for response, problem in (
                ((200, "1\n2\n"), r"3 row\(s\).* 2 value"), ((200, "1\n2\n3\n4\n"), "4 value"), ((200, ""), "0 value"),
                ((200, "1,2\n3\n"), "on 2 line"), ((200, '1\n2\n"3'), "quote is not closed"), ((200, '"1"x\n2\n3\n'), "unexpected text"),
                ((200, "1\nnan\n3\n"), "'nan' is not a valid bigint"), ((200, "1\n2x\n3\n"), "'2x'"), ((200, "1\n1e99\n3\n"), "'1e99'"),
                ((200, b"1\n\xff\x00\n3\n"), r"'\?\?'"), ((200, b"1\n" * (9 << 20)), ""), ((424, {"Message": "model crashed"}), "model crashed")):
            self.service.handler = lambda request, response=response: response
            self.assert_fails("INSERT IGNORE INTO results SELECT twice(id) FROM picks", SERVICE_ERROR, f"SageMaker.*endpoint 'twice'.*{problem}")
        self.service.handler = lambda request: models(request) if len(self.service.requests) == 1 else (400, "")
        self.assert_fails("INSERT INTO results SELECT twice(x) FROM t", SERVICE_ERROR)
        self.assertEqual(self.sql("SELECT COUNT(*) FROM results"), ((0,),))

    def test_kill_and_time_limits_end_the_wait(self):
        self.sql(f"CREATE FUNCTION impatient (body TEXT) RETURNS TEXT {BEDROCK} 'slow' TIMEOUT_MS 100")
        self.service.handler = lambda request: self.service.closing.wait(120) and None
        self.assert_fails("SELECT impatient('{}')", SERVICE_ERROR, "Bedrock.*model 'slow'")
        self.assert_fails("SELECT /*+ MAX_EXECUTION_TIME(100) */ twice(x) FROM t", 3024)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            waiting = pool.submit(self.assert_fails, "SELECT twice(x) FROM t", 1317)
            state = f"SELECT state FROM information_schema.processlist WHERE id = {self.connection.thread_id()}"
            eventually(lambda: self.server.query(state) == (("Waiting for SageMaker",),))
            self.assertEqual(self.server.query("SELECT COUNT(*) FROM app.t"), ((ROWS,),))
            self.server.query(f"KILL QUERY {self.connection.thread_id()}")
            waiting.result()

    def test_bedrock(self):
        self.sql(f"CREATE FUNCTION ask (body TEXT) RETURNS TEXT {BEDROCK} 'vendor.model-v1:0' ACCEPT '*/*' CONTENT_TYPE 'text/plain'")
        self.assertEqual(self.sql("SELECT ask(CONCAT('a,\"', NULLIF(id, 6))) FROM picks"), (('a,"4',), (None,), ('a,"1500',)))
        sent = [(request.path, request.headers["Content-Type"], request.headers["Accept"]) for request in self.service.requests]
        self.assertEqual(sent, [("/model/vendor.model-v1%3A0/invoke", "text/plain", "*/*")] * 2)

    def test_comprehend_groups_texts_by_language(self):
        arguments = "CASE g WHEN 0 THEN NULL WHEN 1 THEN '' WHEN 2 THEN 'lovely' ELSE 'bad' END, IF(id % 2, 'de', 'en')"
        for call, results, sizes in (
                (f"aws_comprehend_detect_sentiment({arguments})", ("POSITIVE", "NEGATIVE"), [25, 15]),
                (f"AWS_COMPREHEND_DETECT_SENTIMENT_CONFIDENCE({arguments}, 100)", (0.75, 0.125), [25, 15]),
                (f"aws_comprehend_detect_sentiment({arguments}, 20)", ("POSITIVE", "NEGATIVE"), [20, 20])):
            expected = tuple(({0: None, 1: None, 2: results[0]}.get(n % 10, results[1]),) for n in range(1, 101))
            self.assertEqual(self.sql(f"SELECT {call} FROM t WHERE id <= 100"), expected)
            bodies = [json.loads(request.body) for request in self.service.requests]
            self.assertEqual([(body["LanguageCode"], len(body["TextList"])) for body in bodies],
                             [(language, size) for language in ("de", "en") for size in sizes])

    def test_text_result_is_comparable_under_any_connection_collation(self):
        self.sql("SET NAMES utf8mb4 COLLATE utf8mb4_general_ci")
        self.assertEqual(self.sql("SELECT aws_comprehend_detect_sentiment('lovely', 'en') = 'POSITIVE'"), ((1,),))

    def test_comprehend_errors(self):
        self.assert_fails("SELECT aws_comprehend_detect_sentiment('a')", 1582)
        self.assert_fails("SELECT aws_comprehend_detect_sentiment('a', 'en', 0)", 1210)
        self.assert_fails("CREATE TABLE generated_sentiment (a TEXT, b TEXT AS (aws_comprehend_detect_sentiment(a, 'en')))", 3763)
        result = {"Index": 0, "Sentiment": "MIXED", "SentimentScore": {"Mixed": 1}}
        for body, problem in (
                ({"ResultList": [result], "ErrorList": [{"Index": 1, "ErrorCode": "TOO_LONG", "ErrorMessage": "5000 bytes"}]}, "TOO_LONG: 5000 bytes"),
                ({"ResultList": [result]}, "one result for each"), ("<xml>", "one result for each"), ("[" * 100000, "one result for each"),
                ("<html>", "an HTML page"),
                ({"ResultList": [result, result]}, "invalid index"), ({"ResultList": [result, 5]}, "invalid index"),
                ({"ResultList": [result, {**result, "Index": 1, "SentimentScore": []}]}, "no valid sentiment")):
            self.service.handler = lambda request, body=body: (200, body)
            self.assert_fails("SELECT aws_comprehend_detect_sentiment(id, 'en') FROM t LIMIT 2", SERVICE_ERROR, f"Comprehend.*{problem}")

    def test_definition_is_shown_dumped_and_reloaded(self):
        clause = f"{SAGEMAKER} 'twice' MAX_BATCH_SIZE 2"
        self.sql("CREATE DATABASE dumped")
        self.sql(f"CREATE FUNCTION dumped.f (x INT) RETURNS INT DETERMINISTIC COMMENT 'doubles' {clause}")
        self.sql(f"CREATE FUNCTION dumped.g (x TEXT) RETURNS TEXT {BEDROCK} 'm' TIMEOUT_MS 9000")
        shown = self.sql("SHOW CREATE FUNCTION dumped.f")
        self.assertTrue(shown[0][2].endswith(clause), shown)
        definition = "SELECT routine_definition FROM information_schema.routines WHERE routine_schema = 'dumped' AND routine_name = 'f'"
        self.assertEqual(self.sql(definition), ((clause,),))
        login = ["--no-defaults", "-h127.0.0.1", f"-P{self.server.port()}", "-uadmin", "-psecret"]
        dump = subprocess.run(["mysqldump", *login, "--routines", "dumped"], capture_output=True, check=True).stdout
        self.sql("DROP FUNCTION dumped.f")
        self.assert_fails("SELECT dumped.f(1)", 1305)
        subprocess.run(["mysql", *login, "dumped"], input=dump, check=True)
        self.assertEqual(self.sql("SHOW CREATE FUNCTION dumped.f")[0][2], shown[0][2])
        self.assertEqual(self.sql("SELECT dumped.f(id), dumped.g(id) FROM picks"), ((8, "4"), (12, "6"), (3000, "1500")))
        self.assertEqual(self.batches(), [2, 1, 1, 1, 1])

    def test_invalid_definitions(self):
        for definition, code in (
                (f"(x INT) RETURNS INT {SAGEMAKER} '../other'", 1525), (f"(x INT) RETURNS INT {SAGEMAKER} ''", 1525),
                (f"(x INT) RETURNS INT {SAGEMAKER} 'e' MAX_BATCH_SIZE 0", 1525), (f"() RETURNS INT {SAGEMAKER} 'e'", 1210),
                (f"(x TEXT) RETURNS TEXT {BEDROCK} 'm' ACCEPT 'a\\r\\nHost: b'", 1525), (f"(x TEXT, y TEXT) RETURNS TEXT {BEDROCK} 'm'", 1210),
                (f"(x TEXT) RETURNS TEXT {BEDROCK} 'm' MAX_BATCH_SIZE 2", 1064), ("(x INT) RETURNS INT ALIAS other", 1064)):
            self.assert_fails(f"CREATE FUNCTION invalid {definition}", code)
        self.sql("CREATE FUNCTION labeled (accept INT, timeout_ms INT) RETURNS INT alias: BEGIN RETURN accept + timeout_ms; END")
        self.assertEqual(self.sql("SELECT labeled(1, 2)"), ((3,),))

    def test_calls_need_the_privilege_and_the_role(self):
        self.sql(f"CREATE FUNCTION guarded (body TEXT) RETURNS TEXT {BEDROCK} 'm'")
        self.sql("CREATE VIEW scored AS SELECT twice(id) AS p, aws_comprehend_detect_sentiment('lovely', 'en') AS s FROM picks")
        self.sql("CREATE USER analyst IDENTIFIED BY 'pw'")
        self.sql("GRANT SELECT ON app.* TO analyst")
        analyst = self.connect(user="analyst", password="pw")
        self.assert_fails("SELECT twice(1)", 1370, connection=analyst)
        self.assertEqual(self.sql("SELECT * FROM scored WHERE p = 8", analyst), ((8, "POSITIVE"),))
        self.sql("GRANT EXECUTE ON app.* TO analyst")
        analyst = self.connect(user="analyst", password="pw")
        for service, call in (("SAGEMAKER", "twice(id)"), ("BEDROCK", "guarded(id)"), ("COMPREHEND", "aws_comprehend_detect_sentiment(id, 'en')")):
            query, role = f"SELECT {call} FROM picks", f"AWS_{service}_ACCESS"
            self.sql(f"GRANT {role} TO analyst")
            self.assert_fails(query, 1227, role, analyst)
            self.assertEqual(self.service.requests, [])
            self.sql(f"SET ROLE {role}", analyst)
            self.assertEqual(self.sql(query, analyst), self.sql(query))


@slow
class MachineLearningGuide(IntegrationTest):
    """Follows the guide with the real example model. The scripted service stands in for Bedrock and Comprehend."""

    def start_model(self):
        """Starts the example on a free port and returns its URL."""
        if subprocess.run([sys.executable, "-c", "import sklearn"], capture_output=True).returncode != 0:
            self.skipTest("scikit-learn is not installed; `make test-slow` installs python3-sklearn")
        script = re.search(r"python3 (\S+\.py)", guide_text(GUIDE))[1]
        model = self.enterContext(subprocess.Popen([sys.executable, ROOT / script, "--port", "0"], stdout=subprocess.PIPE, text=True))
        self.addCleanup(model.kill)
        return model.stdout.readline().split()[-1]

    def test_guide(self):
        url = self.start_model()
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{url}/ping") as response:
            self.assertEqual(response.status, 200)
        guide = guide_text(GUIDE)
        section = yaml.safe_load(textwrap.dedent(re.search(r"```yaml\n(.*?)```", guide, re.S)[1]).replace("http://127.0.0.1:8080", url))
        statements = [text.strip() for block in re.findall(r"```sql\n(.*?)```", guide, re.S) for text in block.split(";") if text.strip()]
        documented = tuple((int(key), None if name == "NULL" else name) for key, name in re.findall(r"\| (\d) \| (\w+) \|", guide))
        answer = {"results": [{"outputText": "In spring."}]}
        service = self.enterContext(ScriptedService(lambda request: (200, answer) if request.path.startswith("/model/") else models(request)))
        cluster = self.enterContext(self.cluster(change=lambda cluster: cluster.update(aws={**service.aws, **section["aws"]})))
        with contextlib.closing(cluster.connect()) as connection, connection.cursor() as cursor:
            results = []
            for statement in statements:
                cursor.execute(statement)
                results += [cursor.fetchall()] if cursor.description else []
        species, plan, generated, sentiment = results
        self.assertEqual(species, documented)
        self.assertEqual(cluster.query("SELECT id, species FROM garden.flowers"), documented)
        self.assertIn("Batched machine learning", plan[0][-1])
        self.assertEqual((generated, sentiment), ((("In spring.",),), (("POSITIVE", 0.75),)))
        with contextlib.closing(cluster.connect(user="gardener", password="gardener-password")) as connection, connection.cursor() as cursor:
            cursor.execute("SELECT id, garden.iris_species(sl, sw, pl, pw) FROM garden.flowers")
            self.assertEqual(cursor.fetchall(), documented)
