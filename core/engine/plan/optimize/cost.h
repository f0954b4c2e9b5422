// Defines the cost model, which estimates how many rows a condition selects and what it costs to
// read them. A cost of 1 is the cost of reading one row in key order. Without histograms, the
// estimates follow MySQL's defaults.
#pragma once

#include <cstddef>
#include <cstdint>

namespace sixfold::types {
struct DataType;
}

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

/// Returns the cost of testing every pair of rows, in a join that has neither a key nor an index.
double PairingCost(double left_rows, double right_rows);

// The following costs apply only to large joins (large_joins.cc).

/// Returns the cost of searching an index of `entries` entries for an arbitrary key.
double SearchCost(double entries);
/// The cost of searching an index for a key that closely follows the previous one.
inline constexpr double kNearbySearchCost = 4;
/// Returns the estimated memory that a value of `type` takes in a hash table.
double StoredValueBytes(const types::DataType& type);
/// Returns the cost of storing and hashing `stored_rows` rows that take `stored_bytes` in all, and
/// of probing with `probing_rows` rows.
double HashJoinCost(double stored_rows, double stored_bytes, double probing_rows);

}  // namespace sixfold::plan
