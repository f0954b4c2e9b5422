// Defines StoredCallExpr, an expression that calls a stored function.
#pragma once

#include <memory>
#include <vector>

#include "core/engine/plan/expression/expression.h"
#include "core/engine/plan/stored_programs.h"

namespace sixfold::plan {

class StoredCallExpr final : public Expression {
 public:
  StoredCallExpr(std::shared_ptr<const StoredFunction> function, std::vector<Expression*> args)
      : Expression(function->returns), function_(std::move(function)), args_(std::move(args)) {}

  types::Value Eval(EvalContext& context) const override;
  void ForEachChild(const ChildVisitor& visit) override {
    for (Expression*& arg : args_) visit(arg);
  }
  const StoredFunction& function() const { return *function_; }
  const std::vector<Expression*>& args() const { return args_; }

 private:
  std::shared_ptr<const StoredFunction> function_;
  std::vector<Expression*> args_;
};

}  // namespace sixfold::plan
