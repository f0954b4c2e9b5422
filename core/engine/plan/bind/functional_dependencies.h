// Determines which columns of a query block are functionally dependent on given columns, following
// "Detection of Functional Dependence" in the MySQL manual. A column is dependent if:
//
// - it equals a dependent column or a constant,
// - it is generated from dependent columns,
// - a unique key of its table is dependent and cannot be NULL, or
// - it belongs to a derived table whose query makes it depend on other dependent columns.
#pragma once

#include <set>
#include <utility>
#include <vector>

#include "core/engine/plan/query/block.h"

namespace sixfold::plan {

/// A set of dependent columns of one block.
class FunctionalDependencies {
 public:
  explicit FunctionalDependencies(const QueryBlock& block);

  /// Adds `expression` to the set if it is a column.
  void Add(const Expression* expression);
  /// Adds all columns that depend on those in the set.
  void Close();
  bool Contains(const ColumnExpr& column) const;

 private:
  using Column = std::pair<const TableRef*, uint32_t>;

  void FindNotNull(const JoinNest& nest);
  void FromEquality(Expression* condition);
  void FromOuterJoins(const JoinNest& nest);
  void FromKeys(const TableRef& table);
  void FromGenerated(const TableRef& table);
  void FromDerived(const TableRef& table);
  /// Returns true if all columns of this block that `expression` reads are in the set.
  bool Determines(Expression* expression) const;
  /// Returns the result columns of the block that depend on the result columns `given`.
  std::vector<uint32_t> DependentOutputs(const std::vector<uint32_t>& given);

  const QueryBlock& block_;
  std::set<Column> known_;
  std::set<Column> not_null_;  // The columns for which a condition rejects NULL.
};

}  // namespace sixfold::plan
