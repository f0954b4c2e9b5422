#include "core/engine/replication/row_placement.h"

#include <algorithm>
#include <array>

#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::replication {
namespace {

bool PlacesRowsDifferently(const catalog::TableDef& table,
                           const catalog::PartitionFunction& function) {
  if (function.method == catalog::PartitionMethod::kHash)
    return table.columns[function.columns[0]].type.nullable;
  return function.method == catalog::PartitionMethod::kKey ||
         std::ranges::any_of(function.columns, [&](uint32_t c) {
           return CanSortDifferently(table.columns[c].type.collation);
         });
}

}  // namespace

bool CanSortDifferently(const types::Collation* collation) {
  if (collation == nullptr) return false;
  const std::string_view name = collation->name;
  if (!name.starts_with("utf") && !name.starts_with("ucs2"))
    return !(collation->IsBinary() || name.ends_with("_bin") || name.starts_with("latin1_") ||
             name.starts_with("ascii_"));
  return std::ranges::any_of(std::array{"_ja_", "_zh_", "_tolower_", "_mysql500_"},
                             [&](const char* part) { return name.find(part) != name.npos; });
}

bool OrdersRowsDifferently(const catalog::TableDef& table) {
  const auto sorts_differently = [&](const catalog::KeyPart& part) {
    return CanSortDifferently(table.columns[part.column].type.collation);
  };
  return PlacesRowsDifferently(table, table.partitioning.by) ||
         PlacesRowsDifferently(table, table.partitioning.sub_by) ||
         (!table.implicit_row_id && std::ranges::any_of(table.indexes[0].parts, sorts_differently));
}

bool HasKnownRowOrder(const catalog::TableDef& table) {
  return table.engine == "InnoDB" && !table.implicit_row_id && !table.partitioning.active() &&
         !OrdersRowsDifferently(table);
}

bool PartitionsCanDiffer(const catalog::TableDef& table, const sql::List<std::string_view>& names) {
  if (names.empty()) return false;
  const catalog::Partitioning& partitioning = table.partitioning;
  const auto is_whole_partition = [&](std::string_view name) {
    return std::ranges::any_of(
        partitioning.partitions,
        [&](const catalog::PartitionDef& partition) { return EqualNames(partition.name, name); });
  };
  return PlacesRowsDifferently(table, partitioning.by) ||
         (!std::ranges::all_of(names, is_whole_partition) &&
          PlacesRowsDifferently(table, partitioning.sub_by));
}

}  // namespace sixfold::replication
