"""Compares with MySQL how ALTER TABLE and UPDATE convert values between every pair of types, with and without strict mode.

Errors, warning codes and the resulting values must agree. The tests are skipped if MySQL is not available.
"""
import contextlib
import random

from differential.conversion_matrix import Converter, conversions, known_difference
from differential.stateful.servers import Missing, start_servers
from lib.test_case import IntegrationTest, slow


class ColumnConversions(IntegrationTest):
    def assert_same_results(self, cases):
        with contextlib.ExitStack() as stack:
            try:
                servers = stack.enter_context(start_servers(self.build))
            except Missing as reason:
                self.skipTest(str(reason))
            ours, theirs = (stack.enter_context(contextlib.closing(Converter(port, "conversions")))
                            for port in (servers.sixfold_port, servers.mysql_port))
            differences = []
            for case in cases:
                for statement in (Converter.alter, Converter.update):
                    actual, expected = statement(ours, case), statement(theirs, case)
                    if actual != expected and not known_difference(case):
                        differences.append(f"{statement.__name__} {case}: {actual} instead of {expected}")
        if differences:
            self.fail(f"{len(differences)} differences:\n" + "\n".join(differences[:50]))

    def test_a_sample_of_conversions_agrees_with_mysql(self):
        self.assert_same_results(random.Random(1).sample(conversions(), 400))

    @slow
    def test_all_conversions_agree_with_mysql(self):
        self.assert_same_results(conversions())
