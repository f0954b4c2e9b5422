"""Draws the throughput of each server during the steady load as a line chart in SVG."""
import math
import statistics

from .chart import MARGIN, WIDTH, document, text
from .targets import SERVER_NAMES

HEIGHT, TOP, BOTTOM, LEFT, RIGHT = 360, 76, 316, 72, WIDTH - MARGIN
WINDOW_S = 10
COLORS = {"sixfold": "#4c9be8", "mysql": "#e8833a", "mariadb": "#8c959f"}
TITLE = "Transactions per second under a steady write load"


def rates_key(server):
    return f"steady.rates.{server}"


def ticks(limit):
    """Returns about five round numbers from 0 to at least `limit`."""
    step = min(step for power in range(9) for step in (10**power, 2 * 10**power, 5 * 10**power) if 6 * step >= limit)
    return range(0, step * max(math.ceil(limit / step), 1) + 1, step)


def render(results):
    """Returns the chart, or None if the results have no steady load."""
    lines = {server: [(start / 60, statistics.mean(rates[start:start + WINDOW_S])) for start in range(0, len(rates), WINDOW_S)]
             for server in COLORS if (rates := results.samples.get(rates_key(server)))}
    if not lines:
        return None
    minutes, levels = (ticks(max(values)) for values in zip(*(point for line in lines.values() for point in line)))

    def place(minute, rate):
        return LEFT + minute / minutes[-1] * (RIGHT - LEFT), BOTTOM - rate / levels[-1] * (BOTTOM - TOP)

    elements = [text(MARGIN, 30, TITLE, "title"), text(MARGIN, 51, f"Means of {WINDOW_S} seconds. The servers ran one after the other.", "muted"),
                text((LEFT + RIGHT) / 2, BOTTOM + 30, "Minutes", "muted middle"),
                *(text(place(minute, 0)[0], BOTTOM + 13, str(minute), "muted middle") for minute in minutes)]
    for level in levels:
        y = place(0, level)[1]
        elements += [f'<path d="M{LEFT} {y:.1f}H{RIGHT}" class="grid"/>', text(LEFT - 8, y, f"{level:,}", "muted end")]
    for index, (server, line) in enumerate(lines.items()):
        stroke, legend_x = f'fill="none" stroke="{COLORS[server]}" stroke-width="2"', RIGHT - 90 * (len(lines) - index)
        points = " ".join("{:.1f},{:.1f}".format(*place(*point)) for point in line)
        elements += [f'<polyline points="{points}" {stroke}/>', f'<path d="M{legend_x} 51h18" {stroke}/>',
                     text(legend_x + 24, 51, SERVER_NAMES[server], "muted")]
    return document(TITLE, HEIGHT, elements)
