// Binds query expressions: set operations, VALUES, and their ORDER BY and LIMIT clauses.
#pragma once

#include <memory>
#include <string_view>

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class CteBinder;
class ExpressionBinder;
class LockingClauses;
class NameResolver;
class OptimizerContext;
class SelectBinder;
class SubqueryBinder;

/// Sets the select_type that EXPLAIN shows for those blocks of `query` that are still SIMPLE.
void SetRole(BoundQuery* query, std::string_view role);

class QueryBinder {
 public:
  QueryBinder(BindState& state, OptimizerContext& optimizer, LockingClauses& locks,
              NameResolver& names, ExpressionBinder& expressions, SubqueryBinder& subqueries,
              CteBinder& ctes, SelectBinder& selects);

  /// Binds and plans a query expression at nesting level `level`. `parent` is the enclosing scope,
  /// and `ctes` lists the visible common table expressions. Both may be null.
  std::shared_ptr<BoundQuery> BindQuery(const sql::QueryExpression& query, Scope* parent,
                                        uint32_t level, const CteEntry* ctes);
  /// Binds and plans a top-level query, which has level 0 and no enclosing scope.
  std::shared_ptr<BoundQuery> BindTopQuery(const sql::QueryExpression& query);
  /// Binds and plans `body`, and stores the result in `query`. `owner` is the query expression
  /// whose ORDER BY and LIMIT apply to a single SELECT, or null.
  void BindBody(const sql::QueryBody& body, const sql::QueryExpression* owner, Scope* parent,
                uint32_t level, const CteEntry* ctes, BoundQuery* query);
  /// Plans `query` as SELECT * FROM (inner) with the ORDER BY and LIMIT of `owner`.
  void WrapQuery(std::shared_ptr<BoundQuery> inner, const sql::QueryExpression& owner,
                 Scope* parent, uint32_t level, BoundQuery* query);

 private:
  /// Returns the common type of two columns of a set operation, and sets `*coercibility`.
  types::DataType SetColumnType(const OutputColumn& left, const OutputColumn& right,
                                uint8_t* coercibility);
  void BindSetOperation(const sql::SetOperation& operation, Scope* parent, uint32_t level,
                        const CteEntry* ctes, BoundQuery* query);
  void BindValues(const sql::ValuesBody& values, Scope* parent, uint32_t level,
                  const CteEntry* ctes, BoundQuery* query);

  BindState& state_;
  OptimizerContext& optimizer_;
  LockingClauses& locks_;
  NameResolver& names_;
  ExpressionBinder& expressions_;
  SubqueryBinder& subqueries_;
  CteBinder& ctes_;
  SelectBinder& selects_;
};

}  // namespace sixfold::plan
