// Estimates of table sizes and index cardinalities, for the system tables.
#pragma once

#include "core/engine/catalog/definitions.h"

namespace sixfold::server {

class Session;

/// The row size that is assumed when a row count is converted to a size in bytes.
inline constexpr uint64_t kAssumedRowBytes = 100;
/// InnoDB's page size, in which the system tables report sizes for compatibility.
inline constexpr uint64_t kPageBytes = 16384;

/// Returns the estimated number of distinct values in the first `parts` columns of `index`, in a
/// table of `rows` rows. Assumes 10 rows per value if the index has no statistics.
double DistinctValues(Session& session, const catalog::TableDef& table,
                      const catalog::IndexDef& index, size_t parts, uint64_t rows);

}  // namespace sixfold::server
