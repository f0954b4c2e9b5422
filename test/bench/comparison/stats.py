"""The statistics of the benchmarks."""
import math
import statistics


def percentile(values, percent):
    """Returns the smallest of the values that is at least as large as `percent` percent of them (the nearest rank)."""
    ordered = sorted(values)
    return ordered[max(1, math.ceil(len(ordered) * percent / 100)) - 1]


def worst_and_median_window(rates, width):
    """Returns the lowest and the median of the averages of all runs of `width` consecutive rates."""
    width = min(width, len(rates))
    averages = [statistics.fmean(rates[first:first + width]) for first in range(len(rates) - width + 1)]
    return min(averages), statistics.median(averages)


def advantage(own, other, higher_is_better):
    """Returns how many times better `own` is than `other`, or None if a value is missing or the divisor is zero."""
    if own is None or other is None:
        return None
    dividend, divisor = (own, other) if higher_is_better else (other, own)
    return dividend / divisor if divisor else None
