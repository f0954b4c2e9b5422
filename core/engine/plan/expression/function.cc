#include "core/engine/plan/expression/function.h"

#include <algorithm>

#include "core/base/work_monitor.h"

namespace sixfold::plan {

FunctionCall::FunctionCall(const FunctionDef* def, std::vector<Expression*> args)
    : Expression({}), def_(def), args_(std::move(args)), is_constant_(ComputeIsConstant()) {}

types::Value FunctionCall::Eval(EvalContext& context) const {
  CountWork();
  return def_->eval(*this, context);
}

void FunctionCall::ForEachChild(const ChildVisitor& visit) {
  for (Expression*& arg : args_) visit(arg);
  // Several threads may walk a finished plan, so the member is written only if it changes.
  if (ComputeIsConstant() != is_constant_) is_constant_ = !is_constant_;
}

bool FunctionCall::ComputeIsConstant() const {
  return def_->deterministic && std::ranges::all_of(args_, &Expression::IsConstant);
}

}  // namespace sixfold::plan
