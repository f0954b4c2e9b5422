#include "core/control/fleet/blue_green/schema_comparison.h"

#include <algorithm>
#include <map>

namespace sixfold::control {
namespace {

using messages::TableLayout;

constexpr size_t kMaxSchemaDifferences = 10;

void CompareTables(const TableLayout& own, const TableLayout& other, SchemaComparison& result) {
  const auto [missing, added] = std::ranges::mismatch(own.columns, other.columns);
  if (missing != own.columns.end())
    return result.blocking.push_back(
        fmt::format("column {} of table {} is missing or has another position on the standby",
                    *missing, own.name));
  if (own.partitioning != other.partitioning) {
    // If only one side has partitions, a statement that names one stops the replication.
    const bool both = !own.partitioning.empty() && !other.partitioning.empty();
    (both ? result.blocking : result.irreversible)
        .push_back(fmt::format("the partitions of table {} differ", own.name));
  }
  if (own.foreign_keys != other.foreign_keys)
    result.irreversible.push_back(fmt::format("the foreign keys of table {} differ", own.name));
  if (added != other.columns.end())
    result.irreversible.push_back(
        fmt::format("table {} has the column {} only on the standby", own.name, *added));
  for (size_t i = 0; i < own.types.size() && i < other.types.size(); ++i)
    if (own.types[i] != other.types[i])
      result.irreversible.push_back(
          fmt::format("column {} of table {} is {} on production and {} on the standby",
                      own.columns.at(i), own.name, own.types[i], other.types[i]));
  for (const std::string& constraint : own.constraints)
    if (!std::ranges::contains(other.constraints, constraint))
      result.irreversible.push_back(
          fmt::format("table {} has the constraint {} only on production", own.name, constraint));
}

void LimitDifferences(std::vector<std::string>& differences) {
  const size_t count = differences.size();
  if (count <= kMaxSchemaDifferences) return;
  differences.resize(kMaxSchemaDifferences);
  differences.push_back(fmt::format("further differences: {}", count - kMaxSchemaDifferences));
}

}  // namespace

SchemaComparison CompareSchemas(const std::vector<TableLayout>& production,
                                const std::vector<TableLayout>& standby) {
  std::map<std::string_view, const TableLayout*> unmatched;
  for (const TableLayout& table : standby) unmatched[table.name] = &table;
  SchemaComparison result;
  for (const TableLayout& table : production) {
    if (const auto other = unmatched.extract(table.name))
      CompareTables(table, *other.mapped(), result);
    else
      result.blocking.push_back(fmt::format("table {} is missing on the standby", table.name));
  }
  for (const auto& [name, table] : unmatched)
    result.irreversible.push_back(fmt::format("table {} exists only on the standby", name));
  LimitDifferences(result.blocking);
  LimitDifferences(result.irreversible);
  return result;
}

}  // namespace sixfold::control
