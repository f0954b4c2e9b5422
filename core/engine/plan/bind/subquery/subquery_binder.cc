// Binds the subqueries in expressions: scalar, EXISTS, IN, ANY and ALL.
#include "core/engine/plan/bind/binder.h"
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

Binder::Rebinding::Rebinding(Binder* binder)
    : binder_(*binder),
      blocks_(binder->memory_.blocks.size()),
      used_tables_(binder->memory_.used_tables.size()),
      selects_(binder->select_count_) {
  binder_.rebinds_++;
}

Binder::Rebinding::~Rebinding() {
  binder_.memory_.blocks.resize(blocks_);
  binder_.memory_.used_tables.resize(used_tables_);
  binder_.select_count_ = selects_;
}

std::shared_ptr<BoundQuery> Binder::BindNested(const sql::QueryExpression& query, SubqueryUse use) {
  if (use != SubqueryUse::kRows) subquery_uses_.try_emplace(&query, use);
  const Clause saved_clause = clause_;
  const bool saved_aggregate = inside_aggregate_;
  const bool saved_aliases = aliases_visible_;
  const txn::LockMode saved_lock = forced_lock;
  forced_lock = txn::LockMode::kNone;
  inside_aggregate_ = false;
  const ScopedIncrement within(&subquery_depth_);
  auto bound = BindQuery(query, scope_, level_ + 1, scope_ != nullptr ? scope_->ctes : nullptr);
  inside_aggregate_ = saved_aggregate;
  forced_lock = saved_lock;
  clause_ = saved_clause;
  aliases_visible_ = saved_aliases;
  SetRole(bound.get(), bound->outer_references.empty() ? "SUBQUERY" : "DEPENDENT SUBQUERY");
  bound->volatile_result |= !memory_.optimized && !bound->outer_references.empty();
  has_dependent_item_ |=
      subquery_depth_ == 1 && clause_ == Clause::kSelect && !bound->outer_references.empty();
  arena()->New<std::shared_ptr<BoundQuery>>(bound);
  return bound;
}

Expression* Binder::BindExists(const sql::Exists& exists) {
  const bool may_join = exists.query == join_candidate_;
  auto query = BindNested(*exists.query, SubqueryUse::kExistence);
  types::DataType type = BooleanType();
  type.nullable = query->columns[0].type.nullable;
  auto* node =
      arena()->New<SubqueryExpr>(SubqueryKind::kExists, query.get(), std::move(type), NewState());
  if (!may_join) AddBatch(*exists.query, node);
  return node;
}

Expression* Binder::BindScalarSubquery(const sql::Subquery& subquery) {
  auto query = BindNested(*subquery.query);
  types::DataType type = query->columns[0].type;
  const bool is_nullable = type.nullable;
  type.nullable = true;
  auto* node = arena()->New<SubqueryExpr>(SubqueryKind::kScalar, query.get(), type, NewState());
  type.nullable = is_nullable || !node->IsSingleExpression();
  node->set_type(std::move(type));
  node->set_coercibility(query->columns[0].coercibility);
  AddBatch(*subquery.query, node);
  return node;
}

Expression* Binder::BindInSubquery(const sql::InSubquery& in) {
  Expression* operand = Bind(*in.operand);
  std::vector<Expression*> left = RowItems(operand);
  if (left.empty()) left.push_back(operand);
  auto query = BindNested(*in.query, SubqueryUse::kUnordered);
  if (query->columns.size() != left.size())
    throw MakeError(ErrorCode::kOperandColumns, left.size());
  SubqueryExpr* node = NewIn(std::move(left), query.get());
  AddProbe(*in.query, node);
  return in.negated ? Call("not", {node}) : node;
}

SubqueryExpr* Binder::NewIn(std::vector<Expression*> left, BoundQuery* query) {
  auto* node = arena()->New<SubqueryExpr>(SubqueryKind::kIn, query, BooleanType(), NewState());
  std::vector<Expression*> compares;
  bool hashable = memory_.optimized;
  for (uint32_t i = 0; i < left.size(); i++) {
    auto* a = arena()->New<SlotExpr>(0, 0, left[i]->type());
    auto* b = arena()->New<SlotExpr>(1, 0, query->columns[i].type);
    a->set_coercibility(left[i]->coercibility());
    b->set_coercibility(query->columns[i].coercibility);
    compares.push_back(Call("=", {a, b}));
    hashable = hashable && HashComparable(left[i]->type(), query->columns[i].type);
    left[i] = CacheConstant(left[i]);
  }
  node->set_left(std::move(left));
  node->set_compares(std::move(compares));
  node->set_hashable(hashable);
  return node;
}

Expression* Binder::BindQuantified(const sql::Quantified& quantified) {
  const bool equal = quantified.op == sql::BinaryOperator::kEqual && !quantified.all;
  const bool none = quantified.op == sql::BinaryOperator::kNotEqual && quantified.all;
  if (equal || none) {  // = ANY is equivalent to IN, and <> ALL to NOT IN.
    auto* in = arena()->New<sql::InSubquery>();
    in->operand = quantified.left;
    in->query = quantified.query;
    in->negated = none;
    return BindInSubquery(*in);
  }
  Expression* operand = Bind(*quantified.left);
  std::vector<Expression*> left = RowItems(operand);
  if (left.empty()) left.push_back(operand);
  auto query = BindNested(*quantified.query, SubqueryUse::kUnordered);
  if (query->columns.size() != left.size())
    throw MakeError(ErrorCode::kOperandColumns, left.size());
  auto* node =
      arena()->New<SubqueryExpr>(SubqueryKind::kQuantified, query.get(), BooleanType(), NewState());
  if (left.size() > 1) throw MakeError(ErrorCode::kOperandColumns, 1);
  std::vector<Expression*> compares;
  for (uint32_t i = 0; i < left.size(); i++) {
    auto* a = arena()->New<SlotExpr>(0, 0, left[i]->type());
    auto* b = arena()->New<SlotExpr>(1, 0, query->columns[i].type);
    a->set_coercibility(left[i]->coercibility());
    b->set_coercibility(query->columns[i].coercibility);
    compares.push_back(Call(ComparisonName(quantified.op), {a, b}));
    left[i] = CacheConstant(left[i]);
  }
  node->set_left(std::move(left));
  node->set_compares(std::move(compares));
  node->set_all(quantified.all);
  return node;
}

}  // namespace sixfold::plan
