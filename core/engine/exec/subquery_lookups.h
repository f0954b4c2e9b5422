// Evaluates IN (subquery) by index lookup. For each outer row, it runs the subquery's probe
// (plan::SubqueryProbe), a plan that searches only for that row's operand values.
//
// With a single operand, the result is true if a row of the subquery equals the operand. Otherwise
// it is NULL if the subquery contains a NULL, or if the operand is NULL and the subquery is not
// empty. In all other cases it is false.
//
// With several operands, a lookup cannot distinguish NULL from false. It is therefore used only
// where the two are equivalent, as in a WHERE condition.
#pragma once

#include <memory>
#include <optional>

#include "core/engine/exec/operators/cursor.h"
#include "core/engine/plan/expression/probe_operand.h"
#include "core/engine/plan/expression/subquery.h"

namespace sixfold::exec {

/// Evaluates `compare`, a comparison of the two values of a row, on the row (`left`, `right`).
Value ComparePair(Expression* compare, const Value& left, const Value& right, EvalContext& context);

/// The lookup state of one IN subquery during one execution.
class SubqueryLookups {
 public:
  /// `node` must have a probe.
  SubqueryLookups(const SubqueryExpr& node, Execution& execution);

  /// Returns true if In() is applicable and worth using: the subquery is correlated, or the lookups
  /// so far have cost less than reading the whole subquery would.
  bool IsWorthwhile() const;
  /// Evaluates the IN predicate for the current row of `context`. Returns true, false or NULL.
  Value In(EvalContext& context);

 private:
  /// Returns true if the subquery has a row that equals `operands_`. Here NULL matches NULL.
  bool HasMatchingRow(EvalContext& context);
  bool MatchesOperands(const RowBatch& rows, uint32_t row, EvalContext& context);
  bool HasNull(EvalContext& context);
  bool HasRows(EvalContext& context);

  const SubqueryExpr& node_;
  Execution& execution_;
  const bool is_correlated_;
  /// The cursors for the probe and for the whole subquery.
  std::unique_ptr<Cursor> probe_, whole_;
  std::vector<Value>& operands_;  // The values that the probe searches for.
  /// The estimated cost of the lookups so far.
  double cost_ = 0;
  std::optional<bool> has_null_, has_rows_;
};

}  // namespace sixfold::exec
