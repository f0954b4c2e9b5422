#include "core/engine/plan/bind/expression/variable_binder.h"

#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/user_variable.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::plan {

VariableBinder::VariableBinder(BindState& state, ExpressionBinder& expressions)
    : state_(state), expressions_(expressions) {}

/// A view must have the same meaning in every session.
void VariableBinder::RejectVariableInView() const {
  if (state_.resolved != nullptr) throw MakeError(ErrorCode::kViewSelectVariable);
}

Expression* VariableBinder::BindUserVariable(const sql::UserVariable& variable) {
  RejectVariableInView();
  types::DataType type;
  state_.session.UserVariable(variable.name, &type);
  if (type.id == types::TypeId::kNull) type.collation = state_.session.connection_collation();
  auto* node = state_.arena()->New<UserVariableExpr>(LowerName(variable.name), type);
  node->set_coercibility(2);
  for (OpenQuery& open : state_.nesting.open_queries) {
    open.query->variables.insert(node->name());
    open.query->volatile_result |= state_.MayAssign(node->name());
  }
  state_.memory.volatile_plan = true;  // The variable may have another type in the next execution.
  return node;
}

Expression* VariableBinder::BindAssignment(const sql::UserVariableAssignment& assignment) {
  RejectVariableInView();
  for (OpenQuery& open : state_.nesting.open_queries) open.query->volatile_result = true;
  state_.memory.volatile_plan = true;
  Expression* value = expressions_.BindScalar(*assignment.value);
  auto* node = state_.arena()->New<AssignVariableExpr>(
      LowerName(assignment.name), value,
      VariableType(value->type(), state_.session.connection_collation()));
  node->set_coercibility(2);
  return node;
}

Expression* VariableBinder::BindSystemVariable(const sql::SystemVariable& variable) {
  RejectVariableInView();
  VariableScope scope = VariableScope::kDefault;
  if (variable.scope == sql::VariableScope::kGlobal) scope = VariableScope::kGlobal;
  if (variable.scope == sql::VariableScope::kSession) scope = VariableScope::kSession;
  std::string name(variable.name);
  if (!variable.base.empty()) name = std::string(variable.base) + "." + name;
  types::DataType type;
  state_.session.SystemVariable(name, scope, &type, state_.arena());
  state_.memory.session_only = true;  // The type has the length of this session's value.
  auto* node =
      state_.arena()->New<SystemVariableExpr>(LowerName(name), static_cast<uint8_t>(scope), type);
  node->set_coercibility(3);
  return node;
}

}  // namespace sixfold::plan
