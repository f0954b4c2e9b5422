#include "core/engine/plan/optimize/prediction/precomputation.h"

#include <algorithm>
#include <cmath>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/model_call.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/precomputed.h"
#include "core/engine/plan/expression/shared_operands.h"
#include "core/engine/types/error/require_stack.h"

namespace sixfold::plan {
namespace {

using GuardTest = PredictGuard::Test;

/// Returns the places in which `expression` holds its operands, in the order of evaluation.
std::vector<Expression**> OperandPlaces(Expression* expression) {
  std::vector<Expression**> places;
  expression->ForEachChild([&](Expression*& child) { places.push_back(&child); });
  return places;
}

/// Returns true if `root` has a call outside its subqueries, which have their own Predict nodes.
bool HasOwnModelCall(Expression* root) {
  bool has = false;
  WalkExpression(root, [&](Expression* node) { has = has || AsModelCall(node) != nullptr; });
  return has;
}

/// Returns the operands up to the last one that calls a model. The others need no steps.
std::span<Expression** const> UpToLastModelCall(std::span<Expression** const> operands) {
  while (!operands.empty() && !HasOwnModelCall(*operands.back()))
    operands = operands.first(operands.size() - 1);
  return operands;
}

/// Returns the nodes of `root`, except those that only cache the value of another.
std::vector<const Expression*> ComputingNodes(Expression* root) {
  std::vector<const Expression*> nodes;
  WalkExpression(root, [&](Expression* node) {
    if (dynamic_cast<ConstantExpr*>(node) == nullptr &&
        dynamic_cast<PrecomputedExpr*>(node) == nullptr)
      nodes.push_back(node);
  });
  return nodes;
}

bool IsNegativeDoubleLiteral(const Expression* node) {
  const auto* literal = dynamic_cast<const LiteralExpr*>(node);
  return literal != nullptr && literal->value().kind() == types::ValueKind::kDouble &&
         std::signbit(literal->value().double_value());
}

/// Returns true if two nodes that SameExpression() matches also yield the same text. That function
/// accepts values that only compare as equal, such as 1.0 and 1.00, and any stored function.
bool YieldSameText(const Expression* a, const Expression* b) {
  if (const auto* call = dynamic_cast<const StoredCallExpr*>(a)) {
    const auto* other = dynamic_cast<const StoredCallExpr*>(b);
    const StoredFunction& function = call->function();
    return other != nullptr && function.called_by == other->function().called_by &&
           (function.deterministic || function.model != nullptr);
  }
  const types::DataType &x = a->type(), &y = b->type();
  return x.scale == y.scale && x.is_unsigned == y.is_unsigned && x.is_boolean == y.is_boolean &&
         IsNegativeDoubleLiteral(a) == IsNegativeDoubleLiteral(b);
}

bool CanShareResult(Expression* a, Expression* b) {
  return a == b || (SameExpression(a, b) &&
                    std::ranges::equal(ComputingNodes(a), ComputingNodes(b), YieldSameText));
}

}  // namespace

void Precomputation::AddCalls(Expression*& expression) {
  RequireStack();
  if (dynamic_cast<PrecomputedExpr*>(expression) != nullptr || !HasOwnModelCall(expression)) return;
  if (auto* shared = dynamic_cast<SharedOperands*>(expression)) return AddSharedOperands(*shared);
  const std::vector<Expression**> operands = OperandPlaces(expression);
  if (const auto* call = dynamic_cast<const FunctionCall*>(expression))
    return AddFunctionOperands(*call, operands);
  for (Expression** operand : operands) AddCalls(*operand);
  if (AsModelCall(expression) != nullptr) AddModelCall(expression);
}

void Precomputation::AddModelCall(Expression*& call) {
  const auto known = std::ranges::find_if(
      calls_, [&](const PrecomputedExpr* other) { return CanShareResult(other->inner(), call); });
  PrecomputedExpr* target =
      known != calls_.end() ? *known : calls_.emplace_back(AllocateSlots(call));
  node_.steps.push_back({guards_, target});
  call = target;
}

// The references to a shared operand can be in different steps, so its value needs a slot.
void Precomputation::AddSharedOperands(SharedOperands& shared) {
  const std::vector<Expression**> places = OperandPlaces(&shared);
  for (size_t i = 0; i < shared.operands().size(); ++i) AddOperand(*places[i]);
  AddCalls(*places.back());
}

void Precomputation::AddFunctionOperands(const FunctionCall& call, Operands operands) {
  const std::string_view name = call.def().name;
  const size_t outer_guards = guards_.size();
  if (name == "if" || name == "case") {
    AddBranches(operands);
  } else if (name == "coalesce" || name == "ifnull") {
    AddAlternatives(operands, GuardTest::kNull);
  } else if (name == "and") {
    AddAlternatives(operands, GuardTest::kNotFalse);
  } else if (name == "or") {
    AddAlternatives(operands, GuardTest::kNotTrue);
  } else {
    for (Expression** operand : name == "elt" ? operands.first(1) : operands) AddCalls(*operand);
  }
  guards_.resize(outer_guards);
}

void Precomputation::AddAlternatives(Operands operands, GuardTest test) {
  operands = UpToLastModelCall(operands);
  for (Expression** operand : operands.first(operands.size() - 1)) {
    AddOperand(*operand);
    guards_.push_back({*operand, test});
  }
  AddCalls(*operands.back());
}

void Precomputation::AddBranches(Operands operands) {
  operands = UpToLastModelCall(operands);
  for (; operands.size() >= 2; operands = operands.subspan(2)) {
    AddOperand(*operands[0]);
    guards_.push_back({*operands[0], GuardTest::kTrue});
    AddCalls(*operands[1]);
    guards_.back().test = GuardTest::kNotTrue;
  }
  if (!operands.empty()) AddCalls(*operands[0]);
}

void Precomputation::AddOperand(Expression*& operand) {
  if (auto* shared = dynamic_cast<SharedOperands*>(operand)) {
    AddSharedOperands(*shared);
  } else {
    AddCalls(operand);
  }
  if (dynamic_cast<PrecomputedExpr*>(operand) != nullptr) return;
  PrecomputedExpr* target = AllocateSlots(operand);
  node_.steps.push_back({guards_, target});
  operand = target;
}

PrecomputedExpr* Precomputation::AllocateSlots(Expression* inner) {
  auto* precomputed = arena_->New<PrecomputedExpr>(inner, node_.width);
  node_.width += PrecomputedExpr::kSlots;
  return precomputed;
}

void Precomputation::Undo(Expression*& expression) {
  if (const auto* precomputed = dynamic_cast<PrecomputedExpr*>(expression))
    expression = precomputed->inner();
  expression->ForEachChild(Undo);
}

}  // namespace sixfold::plan
