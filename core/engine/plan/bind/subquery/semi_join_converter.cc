#include "core/engine/plan/bind/subquery/semi_join_converter.h"

#include <algorithm>

#include "core/engine/plan/bind/apply_hints.h"
#include "core/engine/plan/bind/expression/condition_binder.h"
#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/bind/from/from_binder.h"
#include "core/engine/plan/bind/subquery/subquery_binder.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/model_call.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"

namespace sixfold::plan {

namespace {

struct SemiJoinSyntax {
  const sql::QueryExpression* query = nullptr;
  const sql::Expression* operand = nullptr;  // The left operand of IN.
  JoinKind kind = JoinKind::kSemi;
};

SemiJoinSyntax Recognize(const sql::Expression& condition) {
  SemiJoinSyntax found;
  const sql::Expression* at = &condition;
  if (const auto* unary = sql::TryAs<sql::Unary>(at);
      unary != nullptr && unary->op == sql::UnaryOperator::kNot) {
    found.kind = JoinKind::kAnti;
    at = unary->operand;
  }
  if (const auto* exists = sql::TryAs<sql::Exists>(at)) {
    found.query = exists->query;
  } else if (const auto* in = sql::TryAs<sql::InSubquery>(at);
             in != nullptr && !in->negated && found.kind == JoinKind::kSemi) {
    found.query = in->query;
    found.operand = in->operand;
  }
  return found;
}

bool IsSimple(const sql::QueryExpression& query) {
  const auto* select = sql::TryAs<sql::QuerySpecification>(query.body);
  return select != nullptr && query.with.empty() && !query.has_limit && query.locking.empty() &&
         select->from != nullptr && select->from->kind == sql::TableReference::Kind::kBase &&
         select->group_by.empty() && select->having == nullptr && select->windows.empty() &&
         !HintsForbidSemiJoin(*select);
}

/// Returns true if the bound form of the subquery allows the conversion to a join.
bool CanJoin(const SubqueryExpr& subquery) {
  const BoundQuery& query = subquery.query();
  if (query.HasSideEffects() || query.outer_references.empty() || query.blocks.size() != 1)
    return false;
  const QueryBlock& block = query.blocks.front();
  if (block.tables.size() != 1 || block.tables[0].kind != TableKind::kBase || block.grouped ||
      !block.windows.empty()) {
    return false;
  }
  // As a join condition, a call of a model could be made for each pair of rows.
  if (std::ranges::any_of(subquery.left(), CallsModel)) return false;
  return subquery.kind() == SubqueryKind::kExists || subquery.left().size() == 1;
}

const SubqueryExpr* SubqueryOf(Expression* bound) {
  if (IsCallOf(bound, "not")) bound = static_cast<FunctionCall*>(bound)->args()[0];
  return dynamic_cast<const SubqueryExpr*>(bound);
}

}  // namespace

const sql::QueryExpression* JoinCandidate(const sql::Expression& condition) {
  const SemiJoinSyntax syntax = Recognize(condition);
  return syntax.query != nullptr && IsSimple(*syntax.query) ? syntax.query : nullptr;
}

SemiJoinConverter::SemiJoinConverter(BindState& state, ExpressionBinder& expressions,
                                     ConditionBinder& conditions, SubqueryBinder& subqueries,
                                     FromBinder& from)
    : state_(state),
      expressions_(expressions),
      conditions_(conditions),
      subqueries_(subqueries),
      from_(from) {}

bool SemiJoinConverter::TryConvertToSemiJoin(const sql::Expression& condition, Expression* bound,
                                             Scope* scope) {
  if (state_.position.semi_joins == nullptr || !subqueries_.rebinds().MayRebind()) return false;
  const SemiJoinSyntax syntax = Recognize(condition);
  if (syntax.query == nullptr || !IsSimple(*syntax.query)) return false;
  const auto& select = sql::As<sql::QuerySpecification>(*syntax.query->body);
  if (syntax.operand != nullptr &&
      select.items[0].expression->kind == sql::Expression::Kind::kWildcard) {
    return false;
  }
  const SubqueryExpr* subquery = SubqueryOf(bound);
  if (subquery == nullptr || !CanJoin(*subquery)) return false;
  if (scope->block->tables.size() + 1 >= kMaxTablesPerBlock) return false;
  subqueries_.rebinds().CountRebind();
  std::erase(state_.memory.blocks, &subquery->query().blocks.front());
  AddSemiJoin(select, syntax.operand, syntax.kind, scope);
  return true;
}

void SemiJoinConverter::AddSemiJoin(const sql::QuerySpecification& select,
                                    const sql::Expression* operand, JoinKind kind, Scope* scope) {
  JoinNest* nest = std::exchange(state_.position.semi_joins, nullptr);
  // The first binding already recorded them.
  const size_t used_tables = state_.memory.used_tables.size();
  auto* inner = state_.arena()->New<Scope>();
  inner->parent = scope;
  inner->block = scope->block;
  inner->ctes = scope->ctes;
  inner->specification = &select;
  JoinNest::Outer join;
  join.inner = std::make_unique<JoinNest>();
  join.kind = kind;
  std::vector<Expression*> outer_conditions = std::exchange(scope->block->conditions, {});
  state_.position.outer_join_depth++;
  from_.BindTables(*select.from, select.hints, inner, join.inner.get());
  state_.position.outer_join_depth--;
  // The conditions that were added come from a merged view, and belong to the join.
  join.on = std::exchange(scope->block->conditions, std::move(outer_conditions));
  if (select.where != nullptr)
    conditions_.BindConjuncts(*select.where, inner, Clause::kWhere, &join.on);
  if (operand != nullptr) {
    Expression* item =
        expressions_.BindScalarIn(*select.items[0].expression, inner, Clause::kWhere);
    join.on.push_back(expressions_.operators().Compare(
        sql::BinaryOperator::kEqual, expressions_.BindScalarIn(*operand, scope, Clause::kWhere),
        item));
  }
  state_.memory.used_tables.resize(used_tables);
  nest->outer_joins.push_back(std::move(join));
  state_.position.semi_joins = nest;
}

}  // namespace sixfold::plan
