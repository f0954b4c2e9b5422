// Defines PrecomputedExpr, which reads a value that a Predict node has already computed for the
// current row (see core/engine/plan/physical/predict.h).
#pragma once

#include "core/engine/plan/expression/expression.h"
#include "core/engine/types/row_batch.h"

namespace sixfold::plan {

/// Occupies two slots of the row: the value, and a flag that is NULL unless the value was computed.
/// If it was not, the inner expression is evaluated instead.
class PrecomputedExpr final : public Expression {
 public:
  static constexpr uint32_t kSlots = 2;

  PrecomputedExpr(Expression* inner, uint32_t first_slot)
      : Expression(inner->type()), inner_(inner), first_slot_(first_slot) {
    set_coercibility(inner->coercibility());
  }

  types::Value Eval(EvalContext& context) const override {
    if (context.batch->at(flag_slot(), context.row).is_null()) return inner_->Eval(context);
    return context.batch->at(value_slot(), context.row);
  }
  void ForEachChild(const ChildVisitor& visit) override { visit(inner_); }

  Expression* inner() const { return inner_; }
  uint32_t value_slot() const { return first_slot_; }
  uint32_t flag_slot() const { return first_slot_ + 1; }

 private:
  Expression* inner_;
  uint32_t first_slot_;
};

}  // namespace sixfold::plan
