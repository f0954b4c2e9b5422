// Estimates of table sizes and index cardinalities, for the system tables.
#pragma once

#include "core/engine/catalog/definitions.h"

namespace sixfold::server {

class Session;
class VirtualHints;
class VirtualRow;

/// InnoDB's page size, in which the system tables report sizes for compatibility.
inline constexpr uint64_t kPageBytes = 16384;

/// Returns the estimated number of distinct values in the first `parts` columns of `index`, in a
/// table of `rows` rows. Assumes 10 rows per value if the index has no statistics.
double DistinctValues(Session& session, const catalog::TableDef& table,
                      const catalog::IndexDef& index, size_t parts, uint64_t rows);

/// Returns the estimated size of the index with ordinal `index` in pages, at least 1.
uint64_t IndexPages(Session& session, const catalog::TableDef& table, uint32_t index);
/// Returns the sum of IndexPages() over the secondary indexes.
uint64_t SecondaryIndexPages(Session& session, const catalog::TableDef& table);

/// Appends the columns from TABLE_ROWS to DATA_FREE. It estimates only those that are read.
void AppendSizes(Session& session, const catalog::TableDef& table, const VirtualHints& hints,
                 VirtualRow& row);

}  // namespace sixfold::server
