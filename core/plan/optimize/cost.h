// Defines the cost model, which estimates how many rows a condition selects and what it costs to
// read them. A cost of 1 is the cost of reading one row in key order. Without histograms, the
// estimates follow MySQL's defaults.
#pragma once

#include <cstddef>
#include <cstdint>

namespace sixfold::plan {

/// Returns the estimated number of rows for an equality on the first `parts` columns of an index.
double EqualRows(double table_rows, uint32_t parts, bool unique_key);
/// Returns the estimated fraction of rows that lie in `intervals` intervals of one column. `points`
/// is true if every interval is a single value, and `both_bounds` if they are bounded at both ends.
double IntervalSelectivity(size_t intervals, bool points, bool both_bounds, double table_rows);
/// Returns the cost of reading `rows` rows in `ranges` ranges. An index that is neither clustered
/// nor covering costs an additional lookup for each row.
double ScanCost(double rows, double ranges, bool clustered_or_covering);
/// Returns the estimated fraction of rows that satisfy a condition for which no index is used.
double FilterSelectivity(bool equality);

}  // namespace sixfold::plan
