// Binds the subqueries in expressions: scalar, EXISTS, IN, ANY and ALL.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "core/engine/plan/bind/state/bind_state.h"
#include "core/engine/plan/bind/subquery/decorrelator.h"
#include "core/engine/plan/bind/subquery/implied_conditions.h"
#include "core/engine/plan/bind/subquery/probe_planner.h"
#include "core/engine/plan/bind/subquery/rebind_budget.h"

namespace sixfold::plan {

class CallBuilder;
class ExpressionBinder;
class NameResolver;
class OptimizerContext;
class QueryBinder;
class SubqueryExpr;

/// Specifies how the enclosing query uses the rows of a subquery.
enum class SubqueryUse : uint8_t {
  kRows,       // All rows are used, in order.
  kUnordered,  // IN, ANY, ALL or a UNION member. ORDER BY without LIMIT has no effect.
  kExistence,  // EXISTS. The order and the select list have no effect.
};

class SubqueryBinder {
 public:
  SubqueryBinder(BindState& state, OptimizerContext& optimizer, CallBuilder& calls,
                 NameResolver& names, ExpressionBinder& expressions, QueryBinder& queries);
  SubqueryBinder(const SubqueryBinder&) = delete;

  /// Bind and plan one kind of subquery at the current position. Throw ER_OPERAND_COLUMNS (1241) if
  /// its columns do not match the left operand.
  Expression* BindExists(const sql::Exists& exists);
  Expression* BindScalarSubquery(const sql::Subquery& subquery);
  Expression* BindInSubquery(const sql::InSubquery& in);
  Expression* BindQuantified(const sql::Quantified& quantified);
  /// Returns the expression `left` IN (`query`).
  SubqueryExpr* NewIn(std::vector<Expression*> left, BoundQuery* query);
  /// Binds and plans a subquery one level below the current scope.
  std::shared_ptr<BoundQuery> BindNested(const sql::QueryExpression& query,
                                         SubqueryUse use = SubqueryUse::kRows);
  /// Returns the recorded use of `query`, or kRows if there is none.
  SubqueryUse UseOf(const sql::QueryExpression* query) const;

  /// Records how the rows of `query` are used, unless a use is already recorded.
  void RecordUse(const sql::QueryExpression* query, SubqueryUse use) {
    subquery_uses_.try_emplace(query, use);
  }
  /// Sets the subquery that will be converted to a join if possible. `query` may be null.
  void set_join_candidate(const sql::QueryExpression* query) { join_candidate_ = query; }
  /// Returns true if the outermost select list has a correlated subquery.
  bool has_dependent_item() const { return has_dependent_item_; }

  RebindBudget& rebinds() { return rebinds_; }
  Decorrelator& decorrelator() { return decorrelator_; }
  ImpliedConditions& implied_conditions() { return implied_conditions_; }

 private:
  BindState& state_;
  CallBuilder& calls_;
  ExpressionBinder& expressions_;
  QueryBinder& queries_;

  RebindBudget rebinds_;
  Decorrelator decorrelator_;
  ImpliedConditions implied_conditions_;
  ProbePlanner probes_;
  std::map<const sql::QueryExpression*, SubqueryUse> subquery_uses_;
  const sql::QueryExpression* join_candidate_ = nullptr;
  bool has_dependent_item_ = false;
};

}  // namespace sixfold::plan
