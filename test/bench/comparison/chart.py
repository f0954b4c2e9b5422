"""Draws the main ratios of the report, and every loss in it, as a bar chart in SVG.

The scale is logarithmic and the bars start at 1, so a loss is as long as a win by the same factor. The chart paints
its own background, which keeps it readable on any page, and it follows the reader's preference for dark colors.
"""
import dataclasses
import math
from xml.sax.saxutils import escape

from . import targets
from .report import label, number

WIDTH, MARGIN, INDENT = 860, 24, 12
PEER_X, PLOT_LEFT, PLOT_RIGHT, VALUE_X = 332, 448, 770, WIDTH - MARGIN
TOP, ROW_HEIGHT, BAR_HEIGHT = 106, 23, 13
TITLE = "How many times better or worse Sixfold is than MySQL and MariaDB"
STYLE = """
text { font: 13px -apple-system, "Segoe UI", Helvetica, Arial, sans-serif; fill: #1f2328 }
.title { font-size: 17px; font-weight: 600 } .value, .group { font-weight: 600 } .muted { fill: #59636e; font-size: 12px }
.end { text-anchor: end } .middle { text-anchor: middle }
.page { fill: #ffffff; stroke: #d1d9e0 } .stripe { fill: #f6f8fa } .grid { stroke: #d1d9e0 } .parity { stroke: #59636e }
.win { fill: #4c9be8 } .loss { fill: #e8833a } .floor { fill: #ffffff; stroke: #1f2328 } .goal { fill: #1f2328; stroke: #ffffff }
@media (prefers-color-scheme: dark) {
  text { fill: #e6edf3 } .muted { fill: #9198a1 }
  .page { fill: #0d1117; stroke: #3d444d } .stripe { fill: #151b23 } .grid { stroke: #3d444d } .parity { stroke: #9198a1 }
  .win { fill: #2f7bd0 } .loss { fill: #d0702a } .floor { fill: #0d1117; stroke: #e6edf3 } .goal { fill: #e6edf3; stroke: #0d1117 }
}
"""


@dataclasses.dataclass(frozen=True)
class Bar:
    """A row of the chart. Its ratio and targets are better if they are higher. The ratio is None if it was not measured."""
    label: str
    baseline: str
    ratio: float
    floor: float
    goal: float


def comparison_bars(results, rows):
    for row in rows:
        if row.peers:  # The other rows have no ratio.
            peer, ratio = row.outcome(results)
            yield Bar(label(row, results), targets.SERVER_NAMES.get(peer), ratio, row.floor, row.goal)


def quantity_bars(results, rows):
    for row in rows:
        ratios = (value if row.higher_is_better or not value else 1 / value for value in (results.value(row.key), row.floor, row.goal))
        yield Bar(label(row, results), row.baseline, *ratios)


def groups(results):
    """Returns the bars by heading. A comparison is left out only if it is neither a main one nor a loss."""
    main = targets.workloads(results)
    shown = {row.key for row in main + targets.STEADY + targets.MEMORY}
    other_losses = [row for row in targets.with_losses(results, targets.comparisons(results)) if row.key not in shown and row.is_loss(results)]
    return {
        "Short runs on data that fits in memory": comparison_bars(results, targets.with_losses(results, main) + other_losses),
        "A long write load": comparison_bars(results, targets.with_losses(results, targets.STEADY)),
        "Data larger than memory": comparison_bars(results, targets.with_losses(results, targets.MEMORY)),
        "Stability and disk space": quantity_bars(results, [row for row in targets.UNDER_LOAD + targets.SPACE if row.baseline]),
    }


class Scale:
    """Maps ratios to positions. It spans the powers of two that enclose the ratios, at least from 1/2 to 2."""

    def __init__(self, ratios):
        exponents = [-1, 1, *(math.log2(ratio) for ratio in ratios if ratio)]
        self.low, self.high = math.floor(min(exponents)), math.ceil(max(exponents))

    def x(self, ratio):
        exponent = math.log2(ratio) if ratio else self.low
        return PLOT_LEFT + (exponent - self.low) / (self.high - self.low) * (PLOT_RIGHT - PLOT_LEFT)

    def ticks(self):
        """Returns pairs of a ratio and its label."""
        step = math.ceil((self.high - self.low) / 10)
        return [(2.0**power, str(2**power) if power >= 0 else f"1/{2**-power}") for power in range(self.low, self.high + 1) if power % step == 0]


def text(x, y, content, classes=""):
    return f'<text x="{x:.1f}" y="{y + 4.5:.1f}" class="{classes}">{escape(content)}</text>'


def band(left, right, y, height, classes):
    return f'<rect x="{left:.1f}" y="{y - height / 2:.1f}" width="{right - left:.1f}" height="{height}" rx="2" class="{classes}"/>'


def marker(x, y, kind):
    return f'<path d="M{x:.1f} {y - 5:.1f}l5 5l-5 5l-5 -5z" class="{kind}"/>'


def heading():
    y = 74
    return [text(MARGIN, 30, TITLE, "title"),
            text(MARGIN, 51, "Ratios of throughput, time or CPU time on a logarithmic scale. Replicated MySQL has two semisynchronous replicas.", "muted"),
            band(PLOT_LEFT, PLOT_LEFT + 14, y, 10, "win"), text(PLOT_LEFT + 20, y, "Sixfold wins", "muted"),
            band(PLOT_LEFT + 112, PLOT_LEFT + 126, y, 10, "loss"), text(PLOT_LEFT + 132, y, "Sixfold loses", "muted"),
            marker(PLOT_LEFT + 234, y, "floor"), text(PLOT_LEFT + 245, y, "Floor", "muted"),
            marker(PLOT_LEFT + 302, y, "goal"), text(PLOT_LEFT + 313, y, "Goal", "muted"),
            text(MARGIN, y, "Workload", "muted"), text(PEER_X, y, "Compared with", "muted"), text(VALUE_X, y, "Ratio", "muted end")]


def axis(scale, bottom):
    for ratio, name in scale.ticks():
        x = scale.x(ratio)
        yield f'<path d="M{x:.1f} {TOP - ROW_HEIGHT / 2}V{bottom}" class="{"parity" if ratio == 1 else "grid"}"/>'
        yield text(x, bottom + 13, name, "muted middle")


def draw_row(row, scale, y):
    """Yields the elements of a row, which is a Bar or the heading of a group."""
    if not isinstance(row, Bar):
        yield text(MARGIN, y, row, "group")
        return
    yield text(MARGIN + INDENT, y, row.label)
    if row.ratio is None:
        yield text(PEER_X, y, "Not measured", "muted")
    else:
        yield text(PEER_X, y, row.baseline, "muted")
        yield band(*sorted((scale.x(1), scale.x(row.ratio))), y, BAR_HEIGHT, "win" if row.ratio >= 1 else "loss")
        yield text(VALUE_X, y, f"{number(row.ratio)}×", "value end")
    yield from (marker(scale.x(value), y, kind) for kind, value in (("floor", row.floor), ("goal", row.goal)) if value)


def document(title, height, elements):
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}" role="img">',
        f"<title>{title}</title>", f"<style>{STYLE}</style>",
        f'<rect x="0.5" y="0.5" width="{WIDTH - 1}" height="{height - 1}" rx="6" class="page"/>', *elements, "</svg>\n"])


def render(results):
    rows = [row for title, bars in groups(results).items() for row in (title, *bars)]
    scale = Scale(value for row in rows if isinstance(row, Bar) for value in (row.ratio, row.floor, row.goal))
    centers = [TOP + index * ROW_HEIGHT for index in range(len(rows))]
    bottom = centers[-1] + ROW_HEIGHT / 2
    return document(TITLE, round(bottom + 36), [
        *heading(),
        *(band(MARGIN / 2, WIDTH - MARGIN / 2, y, ROW_HEIGHT, "stripe") for y in centers[::2]), *axis(scale, bottom),
        *(element for row, y in zip(rows, centers) for element in draw_row(row, scale, y))])
