// PARTITION (p0, p1): the stores of a partitioned table that a statement names.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/catalog/definitions.h"
#include "core/sql/ast/node.h"

namespace sixfold::plan {

/// Ordinals, ascending, of the partitions and subpartitions named; 1747 where the table has none,
/// 1735 for an unknown name.
std::vector<uint32_t> StoresOf(const catalog::TableDef& table,
                               const sql::List<std::string_view>& names);

}  // namespace sixfold::plan
