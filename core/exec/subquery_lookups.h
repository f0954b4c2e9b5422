// IN answered by running the subquery's probe (plan::SubqueryProbe) for the values of one row.
//
// With one operand the result is true where a row is equal to it; else NULL where the subquery has
// a NULL, or has any row while the operand is NULL; else false. Of several operands it is only
// found out whether it is true: these are looked up where NULL is as good as false.
#pragma once

#include <memory>
#include <optional>

#include "core/exec/operators/cursor.h"
#include "core/plan/expression/probe_operand.h"
#include "core/plan/expression/subquery.h"

namespace sixfold::exec {

/// Compares the pair by a bound comparison of two slots.
Value ComparePair(Expression* compare, const Value& left, const Value& right, EvalContext& context);

class SubqueryLookups {
 public:
  /// `node` has a probe.
  SubqueryLookups(const SubqueryExpr& node, Execution& execution);

  /// Whether In() may be called, and costs less so far than reading the whole subquery.
  bool Pay() const;
  /// For the context's row.
  Value In(EvalContext& context);

 private:
  /// Whether the subquery has a row like `operands_`, NULL where they are NULL.
  bool Finds(EvalContext& context);
  bool IsLikeOperands(const RowBatch& rows, uint32_t row, EvalContext& context);
  bool HasNull(EvalContext& context);
  bool HasRows(EvalContext& context);

  const SubqueryExpr& node_;
  Execution& execution_;
  const bool is_correlated_;
  std::unique_ptr<Cursor> probe_, whole_;
  std::vector<Value>& operands_;  // which the probe reads
  double cost_ = 0;
  std::optional<bool> has_null_, has_rows_;
};

}  // namespace sixfold::exec
