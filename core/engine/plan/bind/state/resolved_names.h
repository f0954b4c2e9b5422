// Defines ResolvedNames, which records what the names in a query refer to. It is used to print the
// definition of a view so that it has the same meaning in every session: columns are qualified as
// `schema`.`table`.`column`, and every `*` is expanded.
//
// The binder fills it through BindState::resolved. It points into the binder's PlanMemory and the
// syntax tree, and is valid as long as both exist. The names of select items, common table
// expressions and derived tables are printed as they were written.
#pragma once

#include <unordered_map>
#include <vector>

#include "core/engine/sql/printer.h"

namespace sixfold::plan {

struct FromColumn;

/// Supplies the SQL printer with fully qualified names.
class ResolvedNames final : public sql::PrintNames {
 public:
  /// Records the schema of a table name. `schema` must outlive this object.
  void AddTable(const sql::BaseTable& written, std::string_view schema);
  /// Records the column that a name refers to.
  void AddColumn(const sql::ColumnReference& written, const FromColumn& column);
  /// Records the pairs of columns that a USING or NATURAL join compares.
  void AddJoin(const sql::JoinTable& written,
               const std::vector<std::pair<FromColumn, FromColumn>>& equal);
  /// Records the columns that a wildcard expands to.
  void AddWildcard(const sql::Wildcard& written, const std::vector<FromColumn>& columns);

  sql::PrintedColumn Column(const sql::ColumnReference& column) const override;
  sql::TableName Table(const sql::BaseTable& table) const override;
  std::vector<sql::PrintedColumn> Expand(const sql::QuerySpecification& select,
                                         const sql::Wildcard& wildcard) const override;
  std::vector<std::pair<sql::PrintedColumn, sql::PrintedColumn>> Equal(
      const sql::JoinTable& join) const override;
  /// Sets the name that is printed for `item`. `name` must outlive this object.
  void NameItem(const sql::SelectItem& item, std::string_view name) { items_[&item] = name; }
  std::string_view Item(const sql::SelectItem& item) const override;

 private:
  std::unordered_map<const sql::BaseTable*, std::string_view> schemas_;
  std::unordered_map<const sql::ColumnReference*, sql::PrintedColumn> columns_;
  std::unordered_map<const sql::SelectItem*, std::string_view> items_;
  std::unordered_map<const sql::JoinTable*,
                     std::vector<std::pair<sql::PrintedColumn, sql::PrintedColumn>>>
      joins_;
  std::unordered_map<const sql::Wildcard*, std::vector<sql::PrintedColumn>> wildcards_;
};

}  // namespace sixfold::plan
