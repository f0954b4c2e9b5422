#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

std::string_view ClauseName(Clause clause) {
  switch (clause) {
    case Clause::kSelect:
    case Clause::kValues:
    case Clause::kSet:
      return "field list";
    case Clause::kFrom:
      return "from clause";
    case Clause::kOn:
      return "on clause";
    case Clause::kWhere:
      return "where clause";
    case Clause::kGroupBy:
      return "group statement";
    case Clause::kHaving:
      return "having clause";
    case Clause::kOrderBy:
      return "order clause";
    case Clause::kWindow:
      return "window";
    case Clause::kLimit:
      return "limit clause";
  }
  return "field list";
}

bool BindState::MayAssign(const std::string& variable) {
  if (!assigned_variables) assigned_variables.emplace(text);
  return assigned_variables->Contains(variable);
}

ScopedViewContext::ScopedViewContext(BindState* state, const catalog::ViewPtr& view)
    : views_(state->views), outer_(views_) {
  if (view == nullptr) return;
  views_.innermost = view;
  if (!view->security_invoker) views_.definer = view;
}

}  // namespace sixfold::plan
