// Reads derived and virtual tables by key. Instead of producing all rows once, such a table
// produces the matching rows for each row of a join. The join still evaluates its conditions.
#pragma once

#include <optional>
#include <vector>

#include "core/engine/plan/optimize/access/access_choice.h"
#include "core/engine/plan/physical/scans.h"

namespace sixfold::plan {

class OptimizerContext;

/// An equality between a column of a table and a column of a table that is joined before it.
struct JoinKey {
  uint32_t column;
  Expression* value;
};

/// Returns the equalities among `conjuncts` between `table` and the tables in `available`.
std::vector<JoinKey> FindJoinKeys(const TableRef& table, const std::vector<Conjunct>& conjuncts,
                                  TableMask available);

/// Returns the rows and the cost of one lookup by `keys`, or nullopt if `table` is not a derived
/// table that allows it.
std::optional<AccessChoice> EstimateDerivedLookup(OptimizerContext& context, const TableRef& table,
                                                  std::span<const JoinKey> keys);
/// Pushes `keys` into a derived table, and sets its `lookup_keys`. This cannot be undone.
void LookUpDerivedBy(OptimizerContext& context, TableRef* table, std::span<const JoinKey> keys);

/// Returns the scan of a virtual table, with the hints that its filters provide.
VirtualScan* BuildVirtualScan(OptimizerContext& context, const TableRef& table, ScanOutput output);
/// Adds `keys` to the hints of `scan` if that lets the table find its rows directly. Returns their
/// values, or none if it did not.
std::vector<Expression*> LookUpVirtualBy(OptimizerContext& context, VirtualScan* scan,
                                         std::span<const JoinKey> keys);

}  // namespace sixfold::plan
