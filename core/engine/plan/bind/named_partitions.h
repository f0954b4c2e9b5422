// Resolves a PARTITION (p0, p1) clause to the stores of a partitioned table. A store holds the rows
// of one partition, or of one subpartition if the table has subpartitions.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/sql/ast/node.h"

namespace sixfold::plan {

/// Returns the store ordinals of the named partitions and subpartitions in ascending order. Throws
/// ER_PARTITION_CLAUSE_ON_NONPARTITIONED (1747) if the table is not partitioned, and
/// ER_UNKNOWN_PARTITION (1735) if a name is unknown.
std::vector<uint32_t> StoresOf(const catalog::TableDef& table,
                               const sql::List<std::string_view>& names);

}  // namespace sixfold::plan
