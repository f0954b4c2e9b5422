// Binds user variables and system variables.
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/user_variable.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::plan {

/// A view must have the same meaning in every session.
void Binder::RejectVariableInView() const {
  if (resolved != nullptr) throw MakeError(ErrorCode::kViewSelectVariable);
}

Expression* Binder::BindUserVariable(const sql::UserVariable& variable) {
  RejectVariableInView();
  types::DataType type;
  session_.UserVariable(variable.name, &type);
  if (type.id == types::TypeId::kNull) type.collation = session_.connection_collation();
  auto* node = arena()->New<UserVariableExpr>(LowerName(variable.name), type);
  node->set_coercibility(2);
  if (!assigned_variables) assigned_variables.emplace(text_);
  for (OpenQuery& open : open_queries_) {
    open.query->variables.insert(node->name());
    open.query->volatile_result |= assigned_variables->Contains(node->name());
  }
  memory_.volatile_plan = true;  // The variable may have another type in the next execution.
  return node;
}

Expression* Binder::BindAssignment(const sql::UserVariableAssignment& assignment) {
  RejectVariableInView();
  for (OpenQuery& open : open_queries_) open.query->volatile_result = true;
  memory_.volatile_plan = true;
  Expression* value = BindScalar(*assignment.value);
  auto* node = arena()->New<AssignVariableExpr>(
      LowerName(assignment.name), value,
      VariableType(value->type(), session_.connection_collation()));
  node->set_coercibility(2);
  return node;
}

Expression* Binder::BindSystemVariable(const sql::SystemVariable& variable) {
  RejectVariableInView();
  VariableScope scope = VariableScope::kDefault;
  if (variable.scope == sql::VariableScope::kGlobal) scope = VariableScope::kGlobal;
  if (variable.scope == sql::VariableScope::kSession) scope = VariableScope::kSession;
  std::string name(variable.name);
  if (!variable.base.empty()) name = std::string(variable.base) + "." + name;
  types::DataType type;
  session_.SystemVariable(name, scope, &type, arena());
  memory_.session_only = true;  // The type has the length of this session's value.
  auto* node = arena()->New<SystemVariableExpr>(LowerName(name), static_cast<uint8_t>(scope), type);
  node->set_coercibility(3);
  return node;
}

}  // namespace sixfold::plan
