// PartitionDraft: a table's partitioning while CREATE TABLE or ALTER TABLE works on it. Columns are
// kept by name, as in TableDraft; Resolve() turns them into ordinals and checks the whole.
//
// A partitioning function that is more than a column becomes a hidden generated column, so that
// whoever writes a row knows its value without evaluating SQL.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/catalog/definitions.h"
#include "core/exec/plan_names.h"
#include "core/sql/ast/ddl.h"

namespace sixfold::exec {

class DefinitionScope;

class PartitionDraft {
 public:
  PartitionDraft() = default;
  explicit PartitionDraft(const catalog::TableDef& existing);

  catalog::Partitioning& partitioning() { return partitioning_; }
  const catalog::Partitioning& partitioning() const { return partitioning_; }

  /// PARTITION BY …
  void Define(SessionContext& session, const sql::PartitionClause& clause);
  void Remove() { *this = PartitionDraft(); }
  /// Definitions of one table's partitions from syntax, for CREATE, ADD and REORGANIZE.
  std::vector<catalog::PartitionDef> Build(
      SessionContext& session, const sql::List<sql::PartitionDefinition*>& syntax) const;
  /// What was reorganized ends elsewhere: refused once the values are known to be in order.
  void MoveEnd() { moves_end_ = true; }
  /// The last partition was reorganized: it may end at `bound` or above.
  void KeepEnd(const catalog::PartitionValue& bound) { least_end_ = bound; }
  /// `count` more partitions of HASH or KEY, named as MySQL names them.
  void AddCounted(uint64_t count);

  void RenameColumn(std::string_view from, std::string_view to);
  /// The partitioning expressions name this column.
  bool ExpressionReads(std::string_view column) const;
  bool UsesHidden(std::string_view column) const;

  /// Adds the hidden columns to `table`, types unset; before its keys are checked.
  void AddHiddenColumns(catalog::TableDef* table);
  /// Fills table->partitioning; its columns and indexes are final.
  void Resolve(SessionContext& session, catalog::TableDef* table);

 private:
  struct Names {
    std::vector<std::string> columns;  // of KEY and COLUMNS; else what the expression reads
    std::string hidden;                // the column that holds the expression's value; "" for none
  };
  void DefineFunction(catalog::PartitionFunction* function, Names* names, bool sub,
                      const sql::Expression* expression,
                      const sql::List<std::string_view>& columns);
  void ResolveFunction(SessionContext& session, const catalog::TableDef& table,
                       catalog::PartitionFunction* function, const Names& names) const;
  void CheckCounts() const;
  void CheckUniqueKeys(const catalog::TableDef& table) const;
  void CheckValues() const;

  catalog::Partitioning partitioning_;
  Names by_, sub_by_;
  bool moves_end_ = false;
  std::optional<catalog::PartitionValue> least_end_;
};

/// Ids are given anew: for a table that takes over a definition, not its rows.
void ResetIds(catalog::TableDef* table);

}  // namespace sixfold::exec
