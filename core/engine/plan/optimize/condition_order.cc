#include "core/engine/plan/optimize/condition_order.h"

#include <algorithm>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/probe_operand.h"
#include "core/engine/plan/expression/stored_call.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/optimize/movable_condition.h"

namespace sixfold::plan {

namespace {

bool ChangesState(Expression* expression) {
  if (expression->IsConstant()) return false;
  bool changes = dynamic_cast<AssignVariableExpr*>(expression) != nullptr;
  if (const auto* call = dynamic_cast<FunctionCall*>(expression))
    changes = !call->def().deterministic && !ReadsSessionState(*call);
  if (const auto* call = dynamic_cast<StoredCallExpr*>(expression))
    changes = call->function().model == nullptr;
  if (const auto* subquery = dynamic_cast<SubqueryExpr*>(expression))
    changes = subquery->query().HasLocalSideEffects();
  expression->ForEachChild([&](Expression*& child) { changes = changes || ChangesState(child); });
  return changes;
}

bool IsPlainValue(const Expression* e) {
  return e->IsConstant() || dynamic_cast<const ColumnExpr*>(e) != nullptr ||
         dynamic_cast<const SlotExpr*>(e) != nullptr ||
         dynamic_cast<const ProbeOperandExpr*>(e) != nullptr || ReadsSessionState(*e);
}

/// Removes `a IN (..., b, ...)` if `a = b` is another of the conditions, for columns a and b of
/// different tables. MySQL replaces b with a in that case, so the list matches whatever its
/// collation is.
void RemoveImpliedLists(std::vector<Expression*>* conditions) {
  constexpr size_t kMaxCompared = 64;
  if (conditions->size() > kMaxCompared) return;
  const auto implies = [](const Expression* equality, std::span<Expression* const> list) {
    if (!IsCallOf(equality, "=")) return false;
    const auto sides = static_cast<const FunctionCall*>(equality)->args();
    if (!std::ranges::all_of(sides,
                             [](Expression* e) { return dynamic_cast<ColumnExpr*>(e) != nullptr; }))
      return false;
    if (static_cast<ColumnExpr*>(sides[0])->table() == static_cast<ColumnExpr*>(sides[1])->table())
      return false;
    const size_t own = SameExpression(sides[0], list[0]) ? 0 : 1;
    return SameExpression(sides[own], list[0]) &&
           std::ranges::any_of(list.subspan(1), std::bind_front(SameExpression, sides[1 - own]));
  };
  std::erase_if(*conditions, [&implies, all = *conditions](Expression* condition) {
    return IsCallOf(condition, "in") && std::ranges::any_of(all, [&](const Expression* other) {
             return implies(other, static_cast<FunctionCall*>(condition)->args());
           });
  });
}

void OrderConjuncts(std::vector<Expression*>* conditions, JoinNest* nest) {
  for (JoinNest::Outer& outer : nest->outer_joins) OrderConjuncts(&outer.on, outer.inner.get());
  if (conditions->size() < 2) return;
  RemoveImpliedLists(conditions);
  const bool has_effects = std::ranges::any_of(*conditions, ChangesState);
  std::stable_partition(conditions->begin(), conditions->end(), [&](Expression* condition) {
    return (!has_effects || IsCallOf(condition, "=")) && CannotFail(condition);
  });
}

}  // namespace

bool CannotFail(Expression* condition) {
  const auto* call = dynamic_cast<const FunctionCall*>(condition);
  if (call == nullptr || condition->IsConstant())
    return IsPlainValue(condition) && condition->type().IsNumeric();
  if (IsConnective(*call)) return std::ranges::all_of(call->args(), CannotFail);
  if (!IsPredicate(*call) || !std::ranges::all_of(call->args(), IsPlainValue)) return false;
  // The conversion of a string from a row to another type can fail.
  const auto is_string = [](const Expression* e) { return e->type().IsString(); };
  return std::ranges::all_of(call->args(), is_string) ||
         std::ranges::none_of(
             call->args(), [&](const Expression* e) { return is_string(e) && !e->IsConstant(); });
}

bool NeedsRowByRow(Expression* condition, bool stops_early) {
  return stops_early ? !CannotFail(condition) : ChangesState(condition);
}

bool NeedsRowByRow(std::span<Expression* const> conditions, bool stops_early) {
  return std::ranges::any_of(conditions,
                             [&](Expression* e) { return NeedsRowByRow(e, stops_early); });
}

void OrderConditions(QueryBlock* block) { OrderConjuncts(&block->conditions, &block->joins); }

}  // namespace sixfold::plan
