"""Runs the stateful differential fuzzer with fixed seeds. The tests are skipped if MySQL is not available."""
import contextlib

from differential.stateful.campaign import Options, distinct_failures, run_scripts
from differential.stateful.comparison import CATEGORIES, Comparison
from differential.stateful.servers import Missing, start_servers
from differential.stateful.shrinker import Failure, Shrinker
from differential.stateful.steps import Step, comma_list, parameter, removable, render
from lib.test_case import IntegrationTest, slow


class StatefulFuzzing(IntegrationTest):
    servers = None

    def setUp(self):
        if StatefulFuzzing.servers:
            return
        stack = contextlib.ExitStack()
        self.addClassCleanup(stack.close)
        try:
            StatefulFuzzing.servers = stack.enter_context(start_servers(self.build))
        except Missing as reason:
            self.skipTest(str(reason))

    def assert_no_differences(self, options, categories=CATEGORIES):
        report = run_scripts(self.servers, options)
        self.report(report.summary())
        report.failures = [failure for failure in report.failures if failure.difference.category in categories]
        if report.failures:
            self.fail("\n".join(failure.script() for failure in distinct_failures(self.servers, options, report)))
        self.assertGreater(report.counts["effective"], report.counts["changes"] / 2, "most DML must change rows")

    def test_a_few_scripts_agree_with_mysql(self):
        self.assert_no_differences(Options(first_seed=1, seeds=8, jobs=2, examples=1, shrink_seconds=10))

    @slow
    def test_many_scripts_give_the_rows_and_contents_of_mysql(self):
        """Differences in errors, affected rows and insert ids are only reported here, because a few are known to remain."""
        self.assert_no_differences(Options(first_seed=1001, seeds=200, jobs=2, examples=1, shrink_seconds=10), ("rows", "contents"))

    @slow
    def test_scripts_agree_with_mysql_8_4(self):
        try:
            self.servers = self.enterContext(start_servers(self.build, "8.4"))
        except Missing as reason:
            self.skipTest(str(reason))
        self.assert_no_differences(Options(first_seed=1, seeds=8, jobs=2, examples=1, shrink_seconds=10))
        self.assert_no_differences(Options(first_seed=1001, seeds=40, jobs=2, examples=1, shrink_seconds=10), ("rows", "contents"))

    def test_a_difference_in_contents_is_found_and_shrunk(self):
        # The servers have different versions, so storing the version is a difference that is always there.
        columns = comma_list(["version TEXT", removable("n INT", "n")])
        values = comma_list(["VERSION()", removable(parameter("1"), "n")])
        steps = [Step("SET", "SET timestamp = 1"), Step("CREATE TABLE", f"CREATE TABLE t1 ({columns})"), Step("DELETE", "DELETE FROM t1"),
                 Step("INSERT", f"INSERT{removable(' IGNORE')} INTO t1 VALUES ({values})", (("t1", "SELECT * FROM t1"),), binary=True)]
        with Comparison(self.servers, "planted") as comparison:
            difference = [comparison.run(step) for step in steps][-1].difference
        self.assertEqual(difference.symptom, "contents in INSERT")
        shrunk = Shrinker(self.servers, "planted", Failure(0, steps, difference), seconds=60).shrink()
        self.assertEqual([render(step.sql) for step in shrunk.steps],
                         ["SET timestamp = 1", "CREATE TABLE t1 (version TEXT)", "INSERT INTO t1 VALUES (VERSION())"])
