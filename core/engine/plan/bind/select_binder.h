// Binds one SELECT. The clauses are bound in the order FROM, select list, WHERE, GROUP BY, HAVING
// and ORDER BY, so that a statement with several errors reports the same one as in MySQL.
#pragma once

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class CallBuilder;
class ConditionBinder;
class ExpressionBinder;
class FromBinder;
class LockingClauses;
class NameResolver;
class OptimizerContext;
class SubqueryBinder;

class SelectBinder {
 public:
  SelectBinder(BindState& state, OptimizerContext& optimizer, CallBuilder& calls,
               LockingClauses& locks, NameResolver& names, ExpressionBinder& expressions,
               ConditionBinder& conditions, SubqueryBinder& subqueries, FromBinder& from);

  /// Adopts the ORDER BY of a merged view or derived table if that is the only table of a block
  /// without grouping, DISTINCT or window functions.
  void InheritOrder(Scope* scope, QueryBlock* block);
  /// Binds and plans one SELECT, and stores the result in `query`. `owner` is the query expression
  /// whose ORDER BY and LIMIT apply to this SELECT, or null if there is none.
  void BindSelect(const sql::QuerySpecification& select, const sql::QueryExpression* owner,
                  Scope* parent, uint32_t level, const CteEntry* ctes, BoundQuery* query);
  /// Adds the sort keys to `block`, whose select list must already be bound.
  void BindOrderBy(const sql::List<sql::OrderItem>& order_by, Scope* scope, QueryBlock* block);
  /// Sets the limit and the offset of `block`.
  void BindLimit(const sql::Limit& limit, Scope* scope, QueryBlock* block);

 private:
  void BindGroupBy(const sql::QuerySpecification& select, Scope* scope, QueryBlock* block);
  /// Binds one GROUP BY key. Sets `*output` to the index of the select item that it names by
  /// position or alias, or to -1.
  Expression* BindGroupKey(const sql::Expression& written, Scope* scope, int* output);
  /// Adds an ORDER BY key. It reuses an equal output column, or else becomes a hidden one.
  void AddOrderKey(Expression* key, bool descending, QueryBlock* block);
  /// Binds one item of the ORDER BY of the merged view `table`.
  Expression* BindViewOrderKey(const FromTable& table, const sql::Expression& written);
  /// Binds the select list and fills in the result columns of `query`.
  void BindOutput(const sql::QuerySpecification& select, const sql::QueryExpression* owner,
                  Scope* scope, BoundQuery* query);
  /// Decides how the rows are grouped, and rewrites the expressions that are evaluated after
  /// grouping to read the grouped rows. Returns false if a subquery is being bound a second time
  /// and GroupByOuterKeys() or SelectOuterKeys() fails.
  bool FinishGrouping(const sql::QuerySpecification& select, const sql::QueryExpression* owner,
                      QueryBlock* block, BoundQuery* query);

  BindState& state_;
  OptimizerContext& optimizer_;
  CallBuilder& calls_;
  LockingClauses& locks_;
  NameResolver& names_;
  ExpressionBinder& expressions_;
  ConditionBinder& conditions_;
  SubqueryBinder& subqueries_;
  FromBinder& from_;
};

}  // namespace sixfold::plan
