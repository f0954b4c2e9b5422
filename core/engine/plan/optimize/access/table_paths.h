// TablePaths finds the ways to read one table of a query block, whatever the join order is.
//
// It counts the rows in constant key ranges, which MySQL calls an index dive. A count is valid only
// for one set of values and for a while. The counts that a plan depends on therefore become its
// assumptions, which are checked before each execution.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "core/engine/plan/optimize/access/access_choice.h"

namespace sixfold::plan {

class OptimizerContext;

/// Returns the estimated number of rows in `table`, at least 1.
double TableRows(OptimizerContext& context, const TableRef& table);

class TablePaths {
 public:
  /// `sargs` are those of `conjuncts`, and may include some of other tables.
  TablePaths(OptimizerContext& context, const TableRef& table, std::span<const Sarg> sargs,
             const std::vector<Conjunct>& conjuncts);

  double table_rows() const { return table_rows_; }
  /// Returns the other tables whose presence affects the estimates for this one.
  TableMask neighbors() const { return neighbors_; }
  /// Returns the inputs for choosing a path after the tables in `available`.
  AccessRequest Request(TableMask available) const;
  /// Returns the cheapest way to read the table without the help of other tables.
  const AccessChoice& scan() const { return scan_; }
  /// Returns true if another index has counted ranges for a conjunct that `chosen` does not use.
  bool HasRangesBesides(const AccessChoice& chosen) const;
  /// Returns the cheapest way to read a base table for each row of the tables in `available`.
  /// Returns nullopt if they do not help.
  std::optional<AccessChoice> Lookup(TableMask available) const;

  /// Returns the smallest fraction of the table that was counted for conjuncts outside `*used`, and
  /// adds those conjuncts to it. Returns 1 if there is none.
  double TakeCountedSelectivity(std::set<size_t>* used) const;
  /// Adds the assumptions to the block. If `weighs_all` is false, the plan is so cheap that only
  /// the count of `chosen` matters.
  void RecordAssumptions(const AccessChoice& chosen, bool weighs_all) const;

 private:
  struct CountedPath {
    AccessChoice choice;
    std::optional<double> rows;
    bool is_branch = false;  // True for a branch of a union.
  };

  void ChooseScan(const std::vector<Conjunct>& conjuncts);
  void CountRanges();
  std::optional<double> Count(AccessChoice choice, bool is_branch);
  /// Returns true if the plan could depend on the number of rows in one of `paths`.
  bool CountsMatter(std::span<const AccessChoice> paths) const;

  OptimizerContext& context_;
  const TableRef& table_;
  const double table_rows_;
  TableMask neighbors_ = 0;
  std::vector<Sarg> sargs_;
  std::vector<Disjunction> disjunctions_;
  std::vector<uint32_t> used_columns_;
  std::vector<CountedPath> counted_;
  std::vector<std::optional<double>> counted_rows_;  // See AccessRequest::counted_rows.
  AccessChoice scan_;
};

}  // namespace sixfold::plan
