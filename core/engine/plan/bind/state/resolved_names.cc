#include "core/engine/plan/bind/state/resolved_names.h"

#include "core/engine/plan/bind/state/scope.h"

namespace sixfold::plan {

namespace {

/// Returns the qualified name of a column. A table alias cannot be qualified with a schema.
sql::PrintedColumn PrintedName(const FromColumn& column) {
  const FromTable& table = *column.table;
  return {table.aliased ? std::string_view() : table.schema, table.alias,
          table.column_names[column.ordinal]};
}

}  // namespace

void ResolvedNames::AddTable(const sql::BaseTable& written, std::string_view schema) {
  schemas_[&written] = schema;
}

void ResolvedNames::AddColumn(const sql::ColumnReference& written, const FromColumn& column) {
  columns_[&written] = PrintedName(column);
}

void ResolvedNames::AddJoin(const sql::JoinTable& written,
                            const std::vector<std::pair<FromColumn, FromColumn>>& equal) {
  auto& printed = joins_[&written];
  printed.clear();
  for (const auto& [left, right] : equal) {
    printed.emplace_back(PrintedName(left), PrintedName(right));
  }
}

void ResolvedNames::AddWildcard(const sql::Wildcard& written,
                                const std::vector<FromColumn>& columns) {
  std::vector<sql::PrintedColumn>& printed = wildcards_[&written];
  printed.clear();
  printed.reserve(columns.size());
  for (const FromColumn& column : columns) printed.push_back(PrintedName(column));
}

sql::PrintedColumn ResolvedNames::Column(const sql::ColumnReference& column) const {
  const auto found = columns_.find(&column);
  return found == columns_.end() ? PrintNames::Column(column) : found->second;
}

sql::TableName ResolvedNames::Table(const sql::BaseTable& table) const {
  const auto found = schemas_.find(&table);
  return found == schemas_.end() ? table.name : sql::TableName{found->second, table.name.table};
}

std::vector<sql::PrintedColumn> ResolvedNames::Expand(const sql::QuerySpecification&,
                                                      const sql::Wildcard& wildcard) const {
  const auto found = wildcards_.find(&wildcard);
  return found == wildcards_.end() ? std::vector<sql::PrintedColumn>() : found->second;
}

std::vector<std::pair<sql::PrintedColumn, sql::PrintedColumn>> ResolvedNames::Equal(
    const sql::JoinTable& join) const {
  const auto found = joins_.find(&join);
  return found == joins_.end() ? PrintNames::Equal(join) : found->second;
}

std::string_view ResolvedNames::Item(const sql::SelectItem& item) const {
  const auto found = items_.find(&item);
  return found == items_.end() ? PrintNames::Item(item) : found->second;
}

}  // namespace sixfold::plan
