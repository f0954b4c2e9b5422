"""Checks the statistics of `make bench`, its handling of failures and its report. The numbers here are made up, and no server runs."""
import contextlib
import dataclasses
import io
import pathlib
import re
import sys
import tempfile
import threading
import unittest
from xml.etree import ElementTree

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "test/bench"))
import bench  # noqa: E402
from comparison import chart, report, stats, sysbench, targets, timeline  # noqa: E402
from comparison.results import Results  # noqa: E402
from comparison.runner import Runner, Section  # noqa: E402
from comparison.sections import SECTIONS  # noqa: E402
from comparison.server import Server  # noqa: E402
from comparison.server_pool import ServerPool  # noqa: E402
from comparison.settings import PROFILES  # noqa: E402
from comparison.time_limit import time_limit  # noqa: E402


def run_of(sections, profile="short", build="1", **changed_settings):
    return {"date": "2000-01-01", "machine": "a test machine", "build": build, "profile": profile, "sections": list(sections),
            "settings": dataclasses.asdict(dataclasses.replace(PROFILES[profile], **changed_settings))}


def results_with(values, **changed_settings):
    results = Results()
    results.add_run(run_of(SECTIONS, **changed_settings))
    results.values = values
    return results


def hang():
    threading.Event().wait(600)


def report_row(results, label):
    """Returns the first row with this label as a dictionary by column heading."""
    for block in report.render(results).split("\n\n"):
        header, *rows = ([cell.strip() for cell in line.split("|")[1:-1]] for line in block.splitlines())
        for row in rows:
            if row[:1] == [label]:
                return dict(zip(header, row))
    raise AssertionError(f"the report has no row {label}")


def charted_losses(svg):
    """Returns the label, the baseline and the ratio of each bar that is drawn as a loss."""
    shapes = list(ElementTree.fromstring(svg))
    return [(shapes[index - 2].text, shapes[index - 1].text, shapes[index + 1].text.removesuffix("×")) for index, shape in enumerate(shapes)
            if shape.get("class") == "loss" and shape.get("height") == str(chart.BAR_HEIGHT)]


class Statistics(unittest.TestCase):
    def test_a_percentile_is_the_nearest_rank(self):
        values = list(range(50, 0, -1))
        self.assertEqual([stats.percentile(values, percent) for percent in (0, 50, 90, 99, 100)], [1, 25, 45, 50, 50])

    def test_the_worst_window_may_start_at_any_second(self):
        rates = [100] * 25 + [20] * 10 + [100] * 45
        self.assertEqual(stats.worst_and_median_window(rates, 10), (20, 100))
        self.assertEqual(stats.worst_and_median_window([10, 30], 10), (20, 20))

    def test_an_advantage_above_one_is_a_win_for_rates_and_for_times(self):
        self.assertEqual(stats.advantage(30, 10, higher_is_better=True), 3)
        self.assertEqual(stats.advantage(10, 30, higher_is_better=False), 3)
        self.assertEqual(stats.advantage(0, 30, higher_is_better=True), 0)
        self.assertIsNone(stats.advantage(10, None, higher_is_better=True))

    def test_the_output_of_sysbench_is_parsed(self):
        output = "[ 1s ] thds: 16 tps: 12.50 qps: 75.00\n[ 2s ] thds: 16 tps: 0.00 qps: 0.00\n    transactions:     13  (6.49 per sec.)\n"
        self.assertEqual(sysbench.parse_rates(output), [12.5, 0])
        self.assertEqual(sysbench.parse_summary(output), sysbench.Summary(13, 6.49, output))
        with self.assertRaisesRegex(RuntimeError, "FATAL: lost"):
            sysbench.parse_summary("FATAL: lost\n" + output)


class IdleServer(Server):
    """A server without processes."""

    def start(self):
        pass

    def version(self):
        return "1"


class IdlePool(ServerPool):
    def new_cluster(self, name):
        return IdleServer(name, self.data / name)


class Failures(unittest.TestCase):
    def run_sections(self, **measures):
        """Runs a section for each function on two idle servers, and returns the results that were saved."""
        sections = [Section(name, "", measure, lambda settings, servers: 600, ("before",)) for name, measure in measures.items()]
        results = Results()
        results.add_run(run_of(measures))
        with tempfile.TemporaryDirectory() as name, contextlib.redirect_stdout(io.StringIO()), contextlib.redirect_stderr(io.StringIO()):
            directory = pathlib.Path(name)
            pool = IdlePool({"sixfold": None, "before": None}, (), directory / "data", directory)
            Runner(PROFILES["short"], sections, pool, directory, results).run()
            return Results.read(directory / "results.json")

    def test_a_failed_section_keeps_its_values_and_the_next_gets_a_new_cluster(self):
        clusters = []

        def fail(runner):
            clusters.append(runner.sixfold)
            runner.record("first.value", 1)
            raise RuntimeError("broken")

        def succeed(runner):
            clusters.append(runner.sixfold)
            runner.record("second.value", 2)
        results = self.run_sections(first=fail, second=succeed)
        self.assertEqual(results.values, {"first.value": {"sixfold": 1}, "second.value": {"sixfold": 2}})
        self.assertEqual(results.notes, {"first": ["The section failed: broken"]})
        self.assertIsNot(*clusters)

    def test_a_server_that_fails_loses_only_its_own_value(self):
        results = self.run_sections(only=lambda runner: runner.compare("only.value", lambda server: {"before": 5}[server.name], settle=False))
        self.assertEqual(results.values, {"only.value": {"before": 5}})
        self.assertIn("only.value failed on sixfold", results.notes["only"][0])

    def test_an_inner_time_limit_leaves_the_outer_block_running(self):
        with time_limit(600), self.assertRaisesRegex(TimeoutError, "after 0 s"), time_limit(0.05):
            hang()

    def test_no_handler_inside_a_block_can_swallow_its_time_limit(self):
        with self.assertRaises(TimeoutError), time_limit(0.05), contextlib.suppress(Exception), time_limit(600):
            hang()


class Report(unittest.TestCase):
    def test_combined_runs_are_listed_with_the_sections_that_they_supply(self):
        results = results_with({"lag.p99": {"sixfold": 1.5}, "bulk.dump": {"sixfold": 2}})
        self.assertIn("from one run", report.render(results))
        results.add_run(run_of(["lag"], build="2"))
        self.assertEqual(list(results.values), ["bulk.dump"])
        self.assertEqual([run["sections"] for run in results.runs], [[name for name in SECTIONS if name != "lag"], ["lag"]])
        self.assertIn("2 separate runs, which measured different builds", report.render(results))
        self.assertIn("It replaces earlier results of lag", report.render(results))

    def test_a_smoke_run_is_not_published(self):
        results = results_with({})
        results.add_run(run_of(["lag"], profile="smoke"))
        with self.assertRaisesRegex(SystemExit, "smoke"):
            bench.publish(results)

    def test_a_loss_is_shown_against_the_best_single_server(self):
        row = report_row(results_with({"bulk.dump": {"sixfold": 4, "mariadb": 2, "mysql": 8, "mysql_replicated": 1}}), "Dump")
        self.assertEqual([row[column] for column in ("Compared with", "Ratio", "Floor", "Targets")], ["MariaDB", "**0.500** (loss)", "0.8", "Floor missed"])

    def test_a_missing_peer_is_left_out(self):
        results = results_with({"contention.hot_row": {"sixfold": 3000, "mariadb": 2000}, "oltp.update_index_1": {"sixfold": 5, "mariadb": 1}})
        row = report_row(results, "One hot row, 32 connections")
        self.assertEqual((row["Sixfold"], row["Ratio"], row["Targets"]), ("3,000", "1.50", "Goal met"))
        self.assertNotIn("MySQL", row)
        self.assertEqual(report_row(results, "update_index, 1 connection")["Targets"], "Not measured")

    def test_the_targets_of_times_are_upper_limits(self):
        for milliseconds, expected in ((50, "Goal met"), (150, "Floor met"), (151, "Floor missed")):
            results = results_with({"failover.median": {"sixfold": milliseconds}}, kills=7)
            self.assertEqual(report_row(results, "Failover, 7 kills: median")["Targets"], expected)
        self.assertIn("`--kills 7`", report.render(results))

    def test_the_worst_tpch_query_has_the_lowest_ratio_however_fast_the_peers_are(self):
        results = results_with({"tpch.q1": {"sixfold": 1, "mysql": 0.5, "mariadb": 2}, "tpch.q2": {"sixfold": 0.02, "mysql": 0.004, "mariadb": 0.002},
                                "tpch.q3": {"sixfold": 1, "mysql": 0.9}, "tpch.q4": {"sixfold": 1, "mysql": 2}})
        self.assertEqual(report_row(results, "TPC-H, worst query (2)")["Ratio"], "**0.100** (loss)")
        self.assertEqual(charted_losses(chart.render(results)),
                         [("TPC-H, worst query (2)", "MariaDB", "0.100"), ("TPC-H query 1", "MySQL", "0.500"), ("TPC-H query 3", "MySQL", "0.900")])

    def test_a_loss_to_any_peer_in_any_comparison_is_in_the_report_and_the_chart(self):
        for row in targets.comparisons(results_with({"tpch.q1": {"sixfold": 1, "mysql": 1}})):
            for peer in targets.ALL_PEERS if row.peers else ():
                better, worse = (8, 1) if "/" in row.unit else (0.5, 4)
                results = results_with({row.key: {**dict.fromkeys(targets.ALL_PEERS, worse), "sixfold": 2, peer: better}})
                with self.subTest(key=row.key, peer=peer):
                    self.assertIn(f"| {targets.SERVER_NAMES[peer]} | **0.250** (loss) |", report.render(results))
                    self.assertEqual([loss[1:] for loss in charted_losses(chart.render(results))], [(targets.SERVER_NAMES[peer], "0.250")])

    def test_the_chart_shows_a_dip_in_throughput_and_larger_files_as_losses(self):
        results = results_with({"steady.ratio": {"sixfold": 0.25}, "space.ratio": {"sixfold": 2}})
        self.assertEqual([loss[1:] for loss in charted_losses(chart.render(results))], [("Sixfold's median", "0.250"), ("InnoDB's file", "0.500")])

    def test_the_chart_of_a_complete_run_has_a_ratio_in_every_row(self):
        rows = targets.comparisons(results_with({})) + targets.UNDER_LOAD + targets.SPACE
        results = results_with({row.key: {**dict.fromkeys(targets.ALL_PEERS, 1), "sixfold": 2} for row in rows})
        self.assertIn("Not measured", chart.render(results_with({})))
        self.assertNotIn("Not measured", chart.render(results))

    def test_the_servers_of_the_timeline_share_a_scale_that_begins_at_zero(self):
        results = results_with({})
        self.assertIsNone(timeline.render(results))
        results.samples = {timeline.rates_key("sixfold"): [400] * 10 + [0] * 10, timeline.rates_key("mysql"): [50, 150] * 10}
        heights = [[(timeline.BOTTOM - float(point.split(",")[1])) / (timeline.BOTTOM - timeline.TOP) for point in shape.get("points").split()]
                   for shape in ElementTree.fromstring(timeline.render(results)) if shape.get("points")]
        self.assertEqual(heights, [[1, 0], [0.25, 0.25]])

    def test_a_comparison_without_a_row_is_not_published(self):
        with self.assertRaisesRegex(SystemExit, "would omit bulk.new"):
            bench.publish(results_with({"bulk.new": {"sixfold": 2, "mysql": 1}}))

    def test_the_published_chart_has_every_loss_of_the_published_page(self):
        losses = set(re.findall(r"\| ([\w ]+) \| \*\*([\d.]+)\*\* \(loss\)", (ROOT / "docs/benchmarks.md").read_text()))
        charted = {loss[1:] for loss in charted_losses((ROOT / "docs/benchmarks.svg").read_text())}
        self.assertTrue(losses)
        self.assertEqual(losses - charted, set())

    def test_only_the_marked_region_of_the_page_is_replaced(self):
        page = (ROOT / "docs/benchmarks.md").read_text()
        replaced = report.replace_region(report.replace_region(page, "first\n"), "second\n")
        self.assertEqual(replaced, f"{page.split(report.BEGIN)[0]}{report.BEGIN}\n\nsecond\n\n{report.END}{page.split(report.END)[1]}")
        with self.assertRaises(ValueError):
            report.replace_region("a page without markers", "text")

    def test_results_survive_saving_and_a_section_can_be_forgotten(self):
        results = results_with({"lag.p99": {"sixfold": 1.5}, "bulk.dump": {"sixfold": 2}})
        with tempfile.TemporaryDirectory() as directory:
            results.write(pathlib.Path(directory, "results.json"))
            saved = Results.read(pathlib.Path(directory, "results.json"))
        self.assertEqual(saved, results)
        saved.forget("lag")
        self.assertEqual(list(saved.values), ["bulk.dump"])

    def test_a_win_and_a_loss_by_the_same_factor_have_opposite_bars_of_equal_length(self):
        results = results_with({"bulk.count": {"sixfold": 1, "mysql": 4}, "bulk.dump": {"sixfold": 4, "mysql": 1}})
        shapes = [shape for shape in ElementTree.fromstring(chart.render(results)) if shape.get("height") == str(chart.BAR_HEIGHT)]
        win, loss = ({name: float(shape.get(name)) for name in ("x", "width")} for shape in shapes)
        self.assertEqual([shape.get("class") for shape in shapes], ["win", "loss"])
        self.assertAlmostEqual(win["width"], loss["width"], delta=0.2)
        self.assertAlmostEqual(loss["x"] + loss["width"], win["x"], delta=0.2)
