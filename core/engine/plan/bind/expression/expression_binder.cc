// Dispatches the binding of an expression by its kind of syntax. Most of the functions that it
// calls are in the other files of this directory.
#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/bind/call/numeric_operands.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {

Expression* Binder::Bind(const sql::Expression& e) {
  const TreeDepth::Scope level(&depth_, 1);
  CountWork();
  using Kind = sql::Expression::Kind;
  switch (e.kind) {
    case Kind::kLiteral:
      return BindLiteral(sql::As<sql::Literal>(e));
    case Kind::kParameter: {
      const auto& syntax = sql::As<sql::Parameter>(e);
      const uint32_t ordinal = syntax.ordinal;
      types::DataType type;
      if (ordinal < parameter_types_.size()) {
        type = parameter_types_[ordinal];
      } else if (syntax.literal != nullptr) {
        type = BindLiteral(*syntax.literal)->type();
      }
      memory_.parameter_count = std::max(memory_.parameter_count, ordinal + 1);
      if (clause_ == Clause::kLimit && parameter_types_.empty())
        memory_.parameter_contexts[ordinal] = ParameterContext::kRowCount;
      auto* parameter = arena()->New<ParameterExpr>(ordinal, type);
      if (!syntax.variable.empty()) parameter->set_coercibility(2);
      if (type.id == types::TypeId::kNull) parameter->set_coercibility(6);
      if (type.IsNumeric()) parameter->set_coercibility(5);
      if (syntax.literal != nullptr)
        parameter->set_example(dynamic_cast<LiteralExpr*>(BindLiteral(*syntax.literal)));
      return syntax.variable.empty() ? parameter : PadCharIfEnabled(parameter);
    }
    case Kind::kColumnReference:
      return BindColumn(sql::As<sql::ColumnReference>(e));
    case Kind::kWildcard:
      throw MakeError(ErrorCode::kParseError, "*");
    case Kind::kUserVariable:
      return BindUserVariable(sql::As<sql::UserVariable>(e));
    case Kind::kUserVariableAssignment:
      return BindAssignment(sql::As<sql::UserVariableAssignment>(e));
    case Kind::kSystemVariable:
      return BindSystemVariable(sql::As<sql::SystemVariable>(e));
    case Kind::kUnary:
      return BindUnary(sql::As<sql::Unary>(e));
    case Kind::kBinary:
      return BindBinary(sql::As<sql::Binary>(e));
    case Kind::kLogical:
      return BindLogical(sql::As<sql::Logical>(e));
    case Kind::kIsTest:
      return BindIsTest(sql::As<sql::IsTest>(e));
    case Kind::kBetween:
      return BindBetween(sql::As<sql::Between>(e));
    case Kind::kInList:
      return BindInList(sql::As<sql::InList>(e));
    case Kind::kInSubquery:
      return BindInSubquery(sql::As<sql::InSubquery>(e));
    case Kind::kLike:
      return BindLike(sql::As<sql::Like>(e));
    case Kind::kCase:
      return BindCase(sql::As<sql::Case>(e));
    case Kind::kExists:
      return BindExists(sql::As<sql::Exists>(e));
    case Kind::kSubquery:
      return BindScalarSubquery(sql::As<sql::Subquery>(e));
    case Kind::kQuantified:
      return BindQuantified(sql::As<sql::Quantified>(e));
    case Kind::kRow: {
      std::vector<Expression*> items;
      for (const sql::Expression* item : sql::As<sql::RowExpression>(e).items)
        items.push_back(Bind(*item));
      if (items.size() == 1) return items[0];
      return arena()->New<RowExpr>(std::move(items));
    }
    case Kind::kCollate:
      return BindCollate(sql::As<sql::Collate>(e));
    case Kind::kFunctionCall:
      return BindFunction(sql::As<sql::FunctionCall>(e));
    case Kind::kAggregateCall:
      return BindAggregate(sql::As<sql::AggregateCall>(e));
    case Kind::kCast:
      return BindCast(sql::As<sql::Cast>(e));
    case Kind::kConvertUsing:
      return BindConvertUsing(sql::As<sql::ConvertUsing>(e));
    case Kind::kExtract:
      return BindExtract(sql::As<sql::Extract>(e));
    case Kind::kTrim:
      return BindTrim(sql::As<sql::Trim>(e));
    case Kind::kDateArithmetic:
      return BindDateArithmetic(sql::As<sql::DateArithmetic>(e));
    case Kind::kTimestampDiff:
      return BindTimestampDiff(sql::As<sql::TimestampDiff>(e));
    case Kind::kWeightString:
      return BindWeightString(sql::As<sql::WeightString>(e));
    case Kind::kMatchAgainst:
      return BindMatch(sql::As<sql::MatchAgainst>(e));
    case Kind::kValuesReference: {
      const auto& values = sql::As<sql::ValuesReference>(e);
      if (values_column) return values_column(*values.column);
      BindColumn(*values.column);
      return NullLiteral();
    }
    case Kind::kDefault:
      return BindDefault(sql::As<sql::Default>(e));
    case Kind::kJsonValue:
      return BindJsonValue(sql::As<sql::JsonValue>(e));
  }
  throw MakeError(ErrorCode::kNotSupportedYet, "this expression");
}

Expression* Binder::BindIn(const sql::Expression& expression, Scope* scope, Clause clause) {
  Scope* saved_scope = scope_;
  const Clause saved_clause = clause_;
  const bool saved_aliases = aliases_visible_;
  scope_ = scope;
  clause_ = clause;
  aliases_visible_ =
      clause == Clause::kGroupBy || clause == Clause::kHaving || clause == Clause::kOrderBy;
  Expression* bound = Bind(expression);
  scope_ = saved_scope;
  clause_ = saved_clause;
  aliases_visible_ = saved_aliases;
  return bound;
}

Expression* Binder::Scalar(Expression* operand) {
  if (dynamic_cast<RowExpr*>(operand) != nullptr) throw MakeError(ErrorCode::kOperandColumns, 1);
  if (auto* subquery = dynamic_cast<SubqueryExpr*>(operand);
      subquery != nullptr && subquery->kind() == SubqueryKind::kScalar && subquery->is_row()) {
    throw MakeError(ErrorCode::kOperandColumns, 1);
  }
  return operand;
}

std::vector<Expression*> Binder::RowItems(Expression* operand) {
  if (auto* row = dynamic_cast<RowExpr*>(operand)) return row->items();
  auto* subquery = dynamic_cast<SubqueryExpr*>(operand);
  if (subquery == nullptr || subquery->kind() != SubqueryKind::kScalar || !subquery->is_row())
    return {};
  std::vector<Expression*> items;
  const auto& columns = subquery->query().columns;
  for (uint32_t c = 0; c < columns.size(); c++) {
    types::DataType type = columns[c].type;
    type.nullable = true;
    auto* item = arena()->New<SubqueryExpr>(SubqueryKind::kScalar, &subquery->query(), type,
                                            subquery->state_id());
    item->set_column(c);
    item->set_coercibility(2);
    items.push_back(item);
  }
  return items;
}

Expression* Binder::Conjunction(const std::vector<Expression*>& conjuncts) {
  if (conjuncts.empty()) return nullptr;
  if (conjuncts.size() == 1) return conjuncts[0];
  return Call("and", conjuncts);
}

void Binder::BindConjuncts(const sql::Expression& expression, Scope* scope, Clause clause,
                           std::vector<Expression*>* out) {
  if (const auto* logical = sql::TryAs<sql::Logical>(&expression);
      logical != nullptr && logical->is_and) {
    const bool outer = std::exchange(within_and_, true);
    for (const sql::Expression* operand : logical->operands)
      BindConjuncts(*operand, scope, clause, out);
    within_and_ = outer;
    return;
  }
  const bool alone = !std::exchange(within_and_, false);
  const sql::IsTest* outer_test = std::exchange(
      where_test_, clause == Clause::kWhere ? sql::TryAs<sql::IsTest>(&expression) : nullptr);
  const bool outer_alone = std::exchange(where_test_alone_, alone);
  join_candidate_ = semi_joins_ == nullptr ? nullptr : JoinCandidate(expression);
  Expression* bound = HexToNumber(Scalar(BindIn(expression, scope, clause)));
  where_test_ = outer_test;
  where_test_alone_ = outer_alone;
  within_and_ = !alone;
  if (auto* subquery = dynamic_cast<SubqueryExpr*>(bound)) subquery->set_filters();
  if (out == &scope->block->conditions) AddImplied(expression, bound, scope);
  if (TryConvertToSemiJoin(expression, bound, scope)) return;
  std::vector<Expression*> pending{bound};
  while (!pending.empty()) {  // Split the AND calls that row comparisons were expanded to.
    Expression* next = pending.back();
    pending.pop_back();
    if (IsCallOf(next, "and")) {
      const auto args = static_cast<FunctionCall*>(next)->args();
      pending.insert(pending.end(), args.rbegin(), args.rend());
      continue;
    }
    out->push_back(CacheConstant(AsCondition(*this, next)));
  }
}

}  // namespace sixfold::plan
