#include "core/replication/row_placement.h"

#include <algorithm>

#include "core/types/text/collation.h"

namespace sixfold::replication {
namespace {

/// Returns true for the East Asian collations.
bool SortsDifferently(const types::DataType& type) {
  if (type.collation == nullptr) return false;
  const std::string_view name = type.collation->name;
  if (name.starts_with("utf") || name.starts_with("ucs2"))
    return name.find("_ja_") != name.npos || name.find("_zh_") != name.npos;
  return type.collation->charset->mbmaxlen > 1;
}

bool PlacesRowsDifferently(const catalog::TableDef& table,
                           const catalog::PartitionFunction& function) {
  if (function.method == catalog::PartitionMethod::kHash)
    return table.columns[function.columns[0]].type.nullable;
  return function.method == catalog::PartitionMethod::kKey ||
         std::ranges::any_of(function.columns,
                             [&](uint32_t c) { return SortsDifferently(table.columns[c].type); });
}

}  // namespace

bool HasKnownRowOrder(const catalog::TableDef& table) {
  return table.engine == "InnoDB" && !table.implicit_row_id && !table.partitioning.active() &&
         std::ranges::none_of(table.indexes[0].parts, [&](const catalog::KeyPart& part) {
           return SortsDifferently(table.columns[part.column].type);
         });
}

bool PartitionsCanDiffer(const catalog::TableDef& table, const sql::List<std::string_view>& names) {
  if (names.empty()) return false;
  const catalog::Partitioning& partitioning = table.partitioning;
  const auto is_whole_partition = [&](std::string_view name) {
    return std::ranges::any_of(partitioning.partitions,
                               [&](const catalog::PartitionDef& partition) {
                                 return catalog::SameName(partition.name, name);
                               });
  };
  return PlacesRowsDifferently(table, partitioning.by) ||
         (!std::ranges::all_of(names, is_whole_partition) &&
          PlacesRowsDifferently(table, partitioning.sub_by));
}

bool ChangesDifferentRows(const catalog::TableDef& table, const sql::AlterItem& item) {
  using enum sql::AlterAction;
  return (item.action == kTruncatePartition || item.action == kExchangePartition ||
          item.action == kDropPartition) &&
         PartitionsCanDiffer(table, item.partitions);
}

}  // namespace sixfold::replication
