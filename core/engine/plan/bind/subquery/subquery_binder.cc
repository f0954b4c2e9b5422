#include "core/engine/plan/bind/subquery/subquery_binder.h"

#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/bind/query_binder.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {

namespace {

const char* ComparisonName(sql::BinaryOperator op) {
  switch (op) {
    case sql::BinaryOperator::kNotEqual:
      return "<>";
    case sql::BinaryOperator::kLess:
      return "<";
    case sql::BinaryOperator::kLessEqual:
      return "<=";
    case sql::BinaryOperator::kGreater:
      return ">";
    case sql::BinaryOperator::kGreaterEqual:
      return ">=";
    default:
      return "=";
  }
}

types::DataType BooleanType() {
  types::DataType type;
  type.id = types::TypeId::kBigInt;
  type.length = 1;
  return type;
}

}  // namespace

SubqueryBinder::SubqueryBinder(BindState& state, OptimizerContext& optimizer, CallBuilder& calls,
                               NameResolver& names, ExpressionBinder& expressions,
                               QueryBinder& queries)
    : state_(state),
      calls_(calls),
      expressions_(expressions),
      queries_(queries),
      rebinds_(state),
      decorrelator_(state, *this, rebinds_),
      implied_conditions_(state, names, *this, rebinds_),
      probes_(state, optimizer, calls, *this, rebinds_) {}

std::shared_ptr<BoundQuery> SubqueryBinder::BindNested(const sql::QueryExpression& query,
                                                       SubqueryUse use) {
  if (use != SubqueryUse::kRows) RecordUse(&query, use);
  const Clause saved_clause = state_.position.clause;
  const bool saved_aggregate = state_.position.inside_aggregate;
  const bool saved_aliases = state_.position.aliases_visible;
  state_.position.inside_aggregate = false;
  const ScopedIncrement within(&state_.nesting.subquery_depth);
  auto bound =
      queries_.BindQuery(query, state_.position.scope, state_.position.level + 1,
                         state_.position.scope != nullptr ? state_.position.scope->ctes : nullptr);
  state_.position.inside_aggregate = saved_aggregate;
  state_.position.clause = saved_clause;
  state_.position.aliases_visible = saved_aliases;
  SetRole(bound.get(), bound->outer_references.empty() ? "SUBQUERY" : "DEPENDENT SUBQUERY");
  bound->volatile_result |= !state_.memory.optimized && !bound->outer_references.empty();
  has_dependent_item_ |= state_.nesting.subquery_depth == 1 &&
                         state_.position.clause == Clause::kSelect &&
                         !bound->outer_references.empty();
  state_.arena()->New<std::shared_ptr<BoundQuery>>(bound);
  return bound;
}

Expression* SubqueryBinder::BindExists(const sql::Exists& exists) {
  const bool may_join = exists.query == join_candidate_;
  auto query = BindNested(*exists.query, SubqueryUse::kExistence);
  types::DataType type = BooleanType();
  type.nullable = query->columns[0].type.nullable;
  auto* node = state_.arena()->New<SubqueryExpr>(SubqueryKind::kExists, query.get(),
                                                 std::move(type), state_.NewState());
  if (!may_join) decorrelator_.AddBatch(*exists.query, node);
  return node;
}

Expression* SubqueryBinder::BindScalarSubquery(const sql::Subquery& subquery) {
  auto query = BindNested(*subquery.query);
  types::DataType type = query->columns[0].type;
  const bool is_nullable = type.nullable;
  type.nullable = true;
  auto* node = state_.arena()->New<SubqueryExpr>(SubqueryKind::kScalar, query.get(), type,
                                                 state_.NewState());
  type.nullable = is_nullable || !node->IsSingleExpression();
  node->set_type(std::move(type));
  node->set_coercibility(query->columns[0].coercibility);
  decorrelator_.AddBatch(*subquery.query, node);
  return node;
}

Expression* SubqueryBinder::BindInSubquery(const sql::InSubquery& in) {
  Expression* operand = expressions_.Bind(*in.operand);
  std::vector<Expression*> left = expressions_.RowItems(operand);
  if (left.empty()) left.push_back(operand);
  auto query = BindNested(*in.query, SubqueryUse::kUnordered);
  if (query->columns.size() != left.size())
    throw MakeError(ErrorCode::kOperandColumns, left.size());
  SubqueryExpr* node = NewIn(std::move(left), query.get());
  probes_.AddProbe(*in.query, node);
  return in.negated ? calls_.Call("not", {node}) : node;
}

SubqueryExpr* SubqueryBinder::NewIn(std::vector<Expression*> left, BoundQuery* query) {
  auto* node =
      state_.arena()->New<SubqueryExpr>(SubqueryKind::kIn, query, BooleanType(), state_.NewState());
  std::vector<Expression*> compares;
  bool hashable = state_.memory.optimized;
  for (uint32_t i = 0; i < left.size(); i++) {
    auto* a = state_.arena()->New<SlotExpr>(0, 0, left[i]->type());
    auto* b = state_.arena()->New<SlotExpr>(1, 0, query->columns[i].type);
    a->set_coercibility(left[i]->coercibility());
    b->set_coercibility(query->columns[i].coercibility);
    compares.push_back(calls_.Call("=", {a, b}));
    hashable = hashable && HashComparable(left[i]->type(), query->columns[i].type);
    left[i] = calls_.CacheConstant(left[i]);
  }
  node->set_left(std::move(left));
  node->set_compares(std::move(compares));
  node->set_hashable(hashable);
  return node;
}

Expression* SubqueryBinder::BindQuantified(const sql::Quantified& quantified) {
  const bool equal = quantified.op == sql::BinaryOperator::kEqual && !quantified.all;
  const bool none = quantified.op == sql::BinaryOperator::kNotEqual && quantified.all;
  if (equal || none) {  // = ANY is equivalent to IN, and <> ALL to NOT IN.
    auto* in = state_.arena()->New<sql::InSubquery>();
    in->operand = quantified.left;
    in->query = quantified.query;
    in->negated = none;
    return BindInSubquery(*in);
  }
  Expression* operand = expressions_.Bind(*quantified.left);
  std::vector<Expression*> left = expressions_.RowItems(operand);
  if (left.empty()) left.push_back(operand);
  auto query = BindNested(*quantified.query, SubqueryUse::kUnordered);
  if (query->columns.size() != left.size())
    throw MakeError(ErrorCode::kOperandColumns, left.size());
  auto* node = state_.arena()->New<SubqueryExpr>(SubqueryKind::kQuantified, query.get(),
                                                 BooleanType(), state_.NewState());
  if (left.size() > 1) throw MakeError(ErrorCode::kOperandColumns, 1);
  std::vector<Expression*> compares;
  for (uint32_t i = 0; i < left.size(); i++) {
    auto* a = state_.arena()->New<SlotExpr>(0, 0, left[i]->type());
    auto* b = state_.arena()->New<SlotExpr>(1, 0, query->columns[i].type);
    a->set_coercibility(left[i]->coercibility());
    b->set_coercibility(query->columns[i].coercibility);
    compares.push_back(calls_.Call(ComparisonName(quantified.op), {a, b}));
    left[i] = calls_.CacheConstant(left[i]);
  }
  node->set_left(std::move(left));
  node->set_compares(std::move(compares));
  node->set_all(quantified.all);
  return node;
}

SubqueryUse SubqueryBinder::UseOf(const sql::QueryExpression* query) const {
  const auto found = subquery_uses_.find(query);
  return found == subquery_uses_.end() ? SubqueryUse::kRows : found->second;
}

}  // namespace sixfold::plan
