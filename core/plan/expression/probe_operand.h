// An operand of IN, as the probe of its subquery reads it (bind/subquery_probe.cc).
#pragma once

#include <vector>

#include "core/plan/expression/execution.h"
#include "core/plan/expression/expression.h"

namespace sixfold::plan {

/// What is being looked up. It is the execution's state of the IN, and set before each run.
struct ProbeOperands final : RunState {
  std::vector<types::Value> values;
};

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
