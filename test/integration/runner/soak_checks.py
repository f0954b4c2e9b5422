"""Tests that the checks of the soak test find the faults that they are meant to find."""
from lib.cluster import Failure
from lib.soak.comparison import assert_equal
from lib.soak.health_monitor import Observation, longest_disagreement
from lib.soak.resources import DISK, ETCD_ENTRIES, MEMORY, ResourceHistory
from lib.soak.workloads import Bank, Gate
from lib.test_case import IntegrationTest, check


def problems_of(resource, values, calm_minute=0):
    history = ResourceHistory()
    for minute, value in enumerate(values):
        history.add(minute, {(resource, "sixfoldd"): value})
    return "".join(history.problems(calm_minute))


@check
class Judgements(IntegrationTest):
    def test_steady_growth_is_a_leak(self):
        self.assertIn("does not level off", problems_of(MEMORY, range(100, 250, 5)))

    def test_a_warm_up_and_a_sawtooth_are_not(self):
        self.assertEqual(problems_of(DISK, [10, 50, 100, 200, 300, 400] + [300, 400, 500] * 5), "")

    def test_restarts_do_not_hide_a_leak(self):
        self.assertIn("does not level off", problems_of(MEMORY, [300, 100] * 30 + list(range(100, 250, 5)), calm_minute=60))

    def test_one_entry_in_etcd_for_each_round_is_a_leak(self):
        self.assertIn("does not level off", problems_of(ETCD_ENTRIES, [10 + 0.2 * number for number in range(140)], calm_minute=70))

    def test_a_short_run_proves_nothing(self):
        self.assertIn("only 3 samples", problems_of(MEMORY, [100] * 3))

    def test_only_a_lasting_disagreement_counts(self):
        def longest_s(*pairs):
            return longest_disagreement(Observation(second, *pair) for second, pair in enumerate(pairs))[0]
        wrong, reverse = [(True, False)], [(False, True)]
        self.assertEqual(longest_s(*wrong * 31), 30)
        self.assertEqual(longest_s(*reverse * 31), 30)
        self.assertEqual(longest_s(*wrong * 5, (False, False), *wrong * 6, *reverse * 3, *[(None, False)] * 30), 5)

    def test_a_missing_table_is_a_difference(self):
        with self.assertRaisesRegex(Failure, "the replica differs"):
            assert_equal({"a": 1}, {"a": 1, "b": 2}, "the replica")


class LostCommits(IntegrationTest):
    def test_the_bank_notices_a_lost_transaction(self):
        with self.cluster() as cluster, cluster.connect() as connection:
            cluster.query("CREATE DATABASE bank")
            bank = Bank(cluster, Gate())
            bank.prepare()
            with bank:
                bank.wait_for_progress(5)
                with bank.gate.closed():
                    bank.settle(connection)
                bank.wait_for_progress(5)
            earlier = bank.so_far()
            self.assertEqual(earlier.check(connection), [])
            for statement in ("DELETE FROM bank.pairs", "DELETE FROM bank.ledger", "UPDATE bank.accounts SET balance = 0"):
                cluster.query(statement)
            self.assertIn("was acknowledged but is missing", earlier.check(connection)[0])
            with self.assertRaisesRegex(Failure, "was acknowledged but is missing"):
                bank.settle(connection)
