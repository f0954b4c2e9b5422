// PartitionBuilder holds a table's partitioning while CREATE TABLE or ALTER TABLE edits it. Like
// TableBuilder, it refers to columns by name. Resolve() converts the names to ordinals and
// validates the result.
//
// A partitioning expression other than a plain column is stored as a hidden generated column, so
// that the code that writes a row can find its partition without evaluating SQL.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/sql/ast/ddl.h"

namespace sixfold::exec {

class DefinitionScope;

/// Builds a catalog::Partitioning. The methods throw SqlError if the definition is invalid.
class PartitionBuilder {
 public:
  PartitionBuilder() = default;
  explicit PartitionBuilder(const catalog::TableDef& existing);

  catalog::Partitioning& partitioning() { return partitioning_; }
  const catalog::Partitioning& partitioning() const { return partitioning_; }

  /// Replaces the partitioning with that of a PARTITION BY clause.
  void Define(SessionContext& session, const sql::PartitionClause& clause);
  void Remove() { *this = PartitionBuilder(); }
  /// Converts partition definitions from their syntax and returns them without adding them. Used
  /// for PARTITION BY, ADD PARTITION and REORGANIZE PARTITION.
  std::vector<catalog::PartitionDef> Build(
      SessionContext& session, const sql::List<sql::PartitionDefinition*>& syntax) const;
  /// Records that ranges other than the last were reorganized. Resolve() then requires `partition`
  /// to end at `bound`.
  void SetExactEnd(std::string_view partition, const catalog::PartitionValue& bound) {
    exact_end_partition_ = partition;
    exact_end_ = bound;
  }
  /// Records that the last partition was reorganized. Resolve() then requires the new last
  /// partition to end at or above `bound`.
  void SetMinimumEnd(const catalog::PartitionValue& bound) { min_end_ = bound; }
  /// Appends `count` HASH or KEY partitions with MySQL's default names (p0, p1 and so on).
  void AddDefaultPartitions(uint64_t count);

  /// Returns true if the statement keeps the table's partitioning, and its expressions or column
  /// lists name `column`.
  bool DependsOn(std::string_view column) const;
  /// Returns true if `column` is a hidden column that holds the value of a partitioning expression.
  bool UsesHidden(std::string_view column) const;

  /// Adds the hidden columns to `table`, without types. Call this before the table's keys are
  /// checked.
  void AddHiddenColumns(catalog::TableDef* table);
  /// Validates the partitioning and stores it in `table`, whose columns and indexes must be final.
  void Resolve(SessionContext& session, catalog::TableDef* table);

 private:
  /// The column names that one partitioning function uses.
  struct Names {
    /// The KEY or COLUMNS list, or the columns that the expression references.
    std::vector<std::string> columns;
    /// The hidden column that holds the expression's value, or empty if there is none.
    std::string hidden;
  };
  /// Fills in the partitioning function or, if `sub` is true, the subpartitioning function.
  /// `expression` is null if the function has a column list instead.
  void DefineFunction(catalog::PartitionFunction* function, Names* names, bool sub,
                      const sql::Expression* expression,
                      const sql::List<std::string_view>& columns);
  void ResolveFunction(SessionContext& session, const catalog::TableDef& table,
                       catalog::PartitionFunction* function, const Names& names) const;
  /// Computes the keys of new bounds, and of existing ones if a column's type has changed.
  void ResolveValues(SessionContext& session, const catalog::TableDef& table);
  void CheckUniqueKeys(const catalog::TableDef& table) const;
  /// Checks that partition names and LIST values are unique, and that RANGE bounds increase.
  void CheckValues() const;

  catalog::Partitioning partitioning_;
  /// The columns of PARTITION BY and of SUBPARTITION BY.
  Names by_, sub_by_;
  bool existing_ = false;  // True if the functions are those from before the statement.
  /// The column types for which the keys of the existing bounds were computed.
  std::vector<types::DataType> key_types_;
  std::string exact_end_partition_;
  std::optional<catalog::PartitionValue> exact_end_, min_end_;
};

/// Clears the ids of the table, its indexes, and its partitions or subpartitions, so that new ones
/// are assigned. Use this for a table that copies a definition but does not share its rows.
void ResetIds(catalog::TableDef* table);

}  // namespace sixfold::exec
