// Binds user variables and system variables.
#pragma once

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class ExpressionBinder;

class VariableBinder {
 public:
  VariableBinder(BindState& state, ExpressionBinder& expressions);

  /// Bind a variable, or an assignment to one, with the type that it has now. Throw
  /// ER_VIEW_SELECT_VARIABLE (1351) in the definition of a view.
  Expression* BindUserVariable(const sql::UserVariable& variable);
  Expression* BindAssignment(const sql::UserVariableAssignment& assignment);
  Expression* BindSystemVariable(const sql::SystemVariable& variable);

 private:
  /// Throws ER_VIEW_SELECT_VARIABLE (1351) if the definition of a new view is being bound.
  void RejectVariableInView() const;

  BindState& state_;
  ExpressionBinder& expressions_;
};

}  // namespace sixfold::plan
