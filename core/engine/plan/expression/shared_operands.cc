#include "core/engine/plan/expression/shared_operands.h"

#include <optional>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/precomputed.h"
#include "core/engine/plan/expression/stored_call.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::plan {
namespace {

struct SharedOperandValues final : RunState {
  std::vector<std::optional<types::Value>> values;
};

bool MustRunOnce(Expression* operand) {
  bool once = false;
  WalkExpression(operand, [&once](Expression* node) {
    if (const auto* call = dynamic_cast<FunctionCall*>(node)) {
      once |= !call->def().deterministic;
    } else if (const auto* subquery = dynamic_cast<SubqueryExpr*>(node)) {
      once |= subquery->query().HasSideEffects();
    } else {
      once |= dynamic_cast<StoredCallExpr*>(node) != nullptr ||
              dynamic_cast<AssignVariableExpr*>(node) != nullptr;
    }
  });
  return once;
}

}  // namespace

Expression* SharedOperands::Share(Expression* operand, Arena* arena) {
  if (!MustRunOnce(operand)) return operand;
  if (auto* row = dynamic_cast<RowExpr*>(operand)) {
    std::vector<Expression*> items = row->items();
    for (Expression*& item : items) item = Share(item, arena);
    return arena->New<RowExpr>(std::move(items));
  }
  const auto* subquery = dynamic_cast<SubqueryExpr*>(operand);
  if (subquery != nullptr && subquery->kind() == SubqueryKind::kScalar && subquery->is_row())
    return operand;
  operands_.push_back(operand);
  return arena->New<SharedOperandRef>(this, operands_.size() - 1);
}

Expression* SharedOperands::Around(Expression* body) {
  if (operands_.empty()) return body;
  body_ = body;
  set_type(body->type());
  set_coercibility(body->coercibility());
  return this;
}

types::Value SharedOperands::Eval(EvalContext& context) const {
  if (context.execution == nullptr) return body_->Eval(context);
  context.execution->StateOf<SharedOperandValues>(this).values.assign(operands_.size(), {});
  if (evaluation_ == Evaluation::kBeforeBody) {
    for (size_t i = 0; i < operands_.size(); i++) EvalOperand(i, context);
  }
  return body_->Eval(context);
}

types::Value SharedOperands::EvalOperand(size_t index, EvalContext& context) const {
  const bool is_in_row = dynamic_cast<const PrecomputedExpr*>(operands_[index]) != nullptr;
  if (context.execution == nullptr || is_in_row) return operands_[index]->Eval(context);
  std::optional<types::Value>& value =
      context.execution->StateOf<SharedOperandValues>(this).values.at(index);
  if (!value) value = operands_[index]->Eval(context);
  return *value;
}

void SharedOperands::ForEachChild(const ChildVisitor& visit) {
  for (Expression*& operand : operands_) visit(operand);
  visit(body_);
}

}  // namespace sixfold::plan
