// Defines how the probe plan of an IN subquery reads the left operands of IN. A probe plan looks up
// one set of operands instead of reading the whole subquery (see bind/subquery/probe_planner.cc). A
// derived or virtual table that is read for each row of a join receives its keys in the same way.
#pragma once

#include <vector>

#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/expression/expression.h"

namespace sixfold::plan {

/// The values that are being looked up. This is the per-execution state of the IN expression, and
/// it is set before each probe.
struct ProbeOperands final : RunState {
  std::vector<types::Value> values;
};

/// Reads operand `ordinal` from the ProbeOperands of the expression `in`.
class ProbeOperandExpr final : public Expression {
 public:
  ProbeOperandExpr(const Expression* in, uint32_t ordinal, types::DataType type)
      : Expression(std::move(type)), in_(in), ordinal_(ordinal) {}
  types::Value Eval(EvalContext& context) const override {
    return context.execution->StateOf<ProbeOperands>(in_).values[ordinal_];
  }

 private:
  const Expression* in_;
  uint32_t ordinal_;
};

}  // namespace sixfold::plan
