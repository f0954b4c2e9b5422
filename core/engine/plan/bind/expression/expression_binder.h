// Binds an expression by passing it to the binder for its kind of syntax, which calls back for the
// operands.
#pragma once

#include <utility>
#include <vector>

#include "core/engine/plan/bind/expression/aggregate_binder.h"
#include "core/engine/plan/bind/expression/function_binder.h"
#include "core/engine/plan/bind/expression/operator_binder.h"
#include "core/engine/plan/bind/expression/variable_binder.h"
#include "core/engine/plan/bind/expression/window_binder.h"
#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class CallBuilder;
class DefinitionBinder;
class LiteralBuilder;
class NameResolver;
class SubqueryBinder;

/// Returns `operand`. Throws ER_OPERAND_COLUMNS (1241) if it is a row.
Expression* Scalar(Expression* operand);

class ExpressionBinder {
 public:
  ExpressionBinder(BindState& state, LiteralBuilder& literals, CallBuilder& calls,
                   NameResolver& names, DefinitionBinder& definitions, SubqueryBinder& subqueries);
  ExpressionBinder(const ExpressionBinder&) = delete;

  /// Binds an expression in the current scope and clause. The result may be a row value, such as
  /// (a, b).
  Expression* Bind(const sql::Expression& expression);
  /// Binds an expression in `scope` and `clause`. The result may be a row.
  Expression* BindIn(const sql::Expression& expression, Scope* scope, Clause clause);
  /// Returns the items of a row operand, or an empty vector if the operand is a scalar.
  std::vector<Expression*> RowItems(Expression* operand);

  /// Binds an expression like Bind(). Throws ER_OPERAND_COLUMNS (1241) if it is a row.
  Expression* BindScalar(const sql::Expression& expression) { return Scalar(Bind(expression)); }
  /// Binds an expression like BindIn(). Throws ER_OPERAND_COLUMNS (1241) if it is a row.
  Expression* BindScalarIn(const sql::Expression& expression, Scope* scope, Clause clause) {
    return Scalar(BindIn(expression, scope, clause));
  }
  /// Sets the binder of VALUES(column) in an INSERT statement. Without one, the value is NULL.
  void set_values_column(ColumnCallback bind) { values_column_ = std::move(bind); }

  OperatorBinder& operators() { return operators_; }

 private:
  BindState& state_;
  LiteralBuilder& literals_;
  CallBuilder& calls_;
  NameResolver& names_;
  DefinitionBinder& definitions_;
  SubqueryBinder& subqueries_;

  OperatorBinder operators_;
  FunctionBinder functions_;
  VariableBinder variables_;
  AggregateBinder aggregates_;
  WindowBinder windows_;
  ColumnCallback values_column_;
};

}  // namespace sixfold::plan
