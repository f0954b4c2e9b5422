#include "core/engine/plan/bind/expression/expression_binder.h"

#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/bind/call/literal_builder.h"
#include "core/engine/plan/bind/expression/definition_binder.h"
#include "core/engine/plan/bind/expression/name_resolver.h"
#include "core/engine/plan/bind/subquery/subquery_binder.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {

ExpressionBinder::ExpressionBinder(BindState& state, LiteralBuilder& literals, CallBuilder& calls,
                                   NameResolver& names, DefinitionBinder& definitions,
                                   SubqueryBinder& subqueries)
    : state_(state),
      literals_(literals),
      calls_(calls),
      names_(names),
      definitions_(definitions),
      subqueries_(subqueries),
      operators_(state, literals, calls, *this),
      functions_(state, literals, calls, *this),
      variables_(state, *this),
      aggregates_(state, literals, calls, *this, windows_),
      windows_(state, literals, calls, *this, aggregates_) {}

Expression* ExpressionBinder::Bind(const sql::Expression& e) {
  const TreeDepth::Scope level(&state_.nesting.depth, 1);
  CountWork();
  using Kind = sql::Expression::Kind;
  switch (e.kind) {
    case Kind::kLiteral:
      return literals_.BindLiteral(sql::As<sql::Literal>(e));
    case Kind::kParameter: {
      const auto& syntax = sql::As<sql::Parameter>(e);
      const uint32_t ordinal = syntax.ordinal;
      types::DataType type;
      if (ordinal < state_.parameter_types.size()) {
        type = state_.parameter_types[ordinal];
      } else if (syntax.literal != nullptr) {
        type = literals_.BindLiteral(*syntax.literal)->type();
      }
      state_.memory.parameter_count = std::max(state_.memory.parameter_count, ordinal + 1);
      if (state_.position.clause == Clause::kLimit && state_.parameter_types.empty())
        state_.memory.parameter_contexts[ordinal] = ParameterContext::kRowCount;
      auto* parameter = state_.arena()->New<ParameterExpr>(ordinal, type);
      if (!syntax.variable.empty()) parameter->set_coercibility(2);
      if (type.id == types::TypeId::kNull) parameter->set_coercibility(6);
      if (type.IsNumeric()) parameter->set_coercibility(5);
      if (syntax.literal != nullptr)
        parameter->set_example(dynamic_cast<LiteralExpr*>(literals_.BindLiteral(*syntax.literal)));
      return syntax.variable.empty() ? parameter : calls_.PadCharIfEnabled(parameter);
    }
    case Kind::kColumnReference:
      return names_.BindColumn(sql::As<sql::ColumnReference>(e));
    case Kind::kWildcard:
      throw MakeError(ErrorCode::kParseError, "*");
    case Kind::kUserVariable:
      return variables_.BindUserVariable(sql::As<sql::UserVariable>(e));
    case Kind::kUserVariableAssignment:
      return variables_.BindAssignment(sql::As<sql::UserVariableAssignment>(e));
    case Kind::kSystemVariable:
      return variables_.BindSystemVariable(sql::As<sql::SystemVariable>(e));
    case Kind::kUnary:
      return operators_.BindUnary(sql::As<sql::Unary>(e));
    case Kind::kBinary:
      return operators_.BindBinary(sql::As<sql::Binary>(e));
    case Kind::kLogical:
      return operators_.BindLogical(sql::As<sql::Logical>(e));
    case Kind::kIsTest:
      return operators_.BindIsTest(sql::As<sql::IsTest>(e));
    case Kind::kBetween:
      return operators_.BindBetween(sql::As<sql::Between>(e));
    case Kind::kInList:
      return operators_.BindInList(sql::As<sql::InList>(e));
    case Kind::kInSubquery:
      return subqueries_.BindInSubquery(sql::As<sql::InSubquery>(e));
    case Kind::kLike:
      return operators_.BindLike(sql::As<sql::Like>(e));
    case Kind::kCase:
      return operators_.BindCase(sql::As<sql::Case>(e));
    case Kind::kExists:
      return subqueries_.BindExists(sql::As<sql::Exists>(e));
    case Kind::kSubquery:
      return subqueries_.BindScalarSubquery(sql::As<sql::Subquery>(e));
    case Kind::kQuantified:
      return subqueries_.BindQuantified(sql::As<sql::Quantified>(e));
    case Kind::kRow: {
      std::vector<Expression*> items;
      for (const sql::Expression* item : sql::As<sql::RowExpression>(e).items)
        items.push_back(Bind(*item));
      if (items.size() == 1) return items[0];
      return state_.arena()->New<RowExpr>(std::move(items));
    }
    case Kind::kCollate:
      return functions_.BindCollate(sql::As<sql::Collate>(e));
    case Kind::kFunctionCall:
      return functions_.BindFunction(sql::As<sql::FunctionCall>(e));
    case Kind::kAggregateCall:
      return aggregates_.BindAggregate(sql::As<sql::AggregateCall>(e));
    case Kind::kCast:
      return functions_.BindCast(sql::As<sql::Cast>(e));
    case Kind::kConvertUsing:
      return functions_.BindConvertUsing(sql::As<sql::ConvertUsing>(e));
    case Kind::kExtract:
      return functions_.BindExtract(sql::As<sql::Extract>(e));
    case Kind::kTrim:
      return functions_.BindTrim(sql::As<sql::Trim>(e));
    case Kind::kDateArithmetic:
      return functions_.BindDateArithmetic(sql::As<sql::DateArithmetic>(e));
    case Kind::kTimestampDiff:
      return functions_.BindTimestampDiff(sql::As<sql::TimestampDiff>(e));
    case Kind::kWeightString:
      return functions_.BindWeightString(sql::As<sql::WeightString>(e));
    case Kind::kMatchAgainst:
      return functions_.BindMatch(sql::As<sql::MatchAgainst>(e));
    case Kind::kValuesReference: {
      const auto& values = sql::As<sql::ValuesReference>(e);
      if (values_column_) return values_column_(*values.column);
      names_.BindColumn(*values.column);
      return literals_.NullLiteral();
    }
    case Kind::kDefault:
      return definitions_.BindDefault(sql::As<sql::Default>(e));
    case Kind::kJsonValue:
      return functions_.BindJsonValue(sql::As<sql::JsonValue>(e));
  }
  throw MakeError(ErrorCode::kNotSupportedYet, "this expression");
}

Expression* ExpressionBinder::BindIn(const sql::Expression& expression, Scope* scope,
                                     Clause clause) {
  Scope* saved_scope = state_.position.scope;
  const Clause saved_clause = state_.position.clause;
  const bool saved_aliases = state_.position.aliases_visible;
  state_.position.scope = scope;
  state_.position.clause = clause;
  state_.position.aliases_visible =
      clause == Clause::kGroupBy || clause == Clause::kHaving || clause == Clause::kOrderBy;
  Expression* bound = Bind(expression);
  state_.position.scope = saved_scope;
  state_.position.clause = saved_clause;
  state_.position.aliases_visible = saved_aliases;
  return bound;
}

Expression* Scalar(Expression* operand) {
  if (dynamic_cast<RowExpr*>(operand) != nullptr) throw MakeError(ErrorCode::kOperandColumns, 1);
  if (auto* subquery = dynamic_cast<SubqueryExpr*>(operand);
      subquery != nullptr && subquery->kind() == SubqueryKind::kScalar && subquery->is_row()) {
    throw MakeError(ErrorCode::kOperandColumns, 1);
  }
  return operand;
}

std::vector<Expression*> ExpressionBinder::RowItems(Expression* operand) {
  if (auto* row = dynamic_cast<RowExpr*>(operand)) return row->items();
  auto* subquery = dynamic_cast<SubqueryExpr*>(operand);
  if (subquery == nullptr || subquery->kind() != SubqueryKind::kScalar || !subquery->is_row())
    return {};
  std::vector<Expression*> items;
  const auto& columns = subquery->query().columns;
  for (uint32_t c = 0; c < columns.size(); c++) {
    types::DataType type = columns[c].type;
    type.nullable = true;
    auto* item = state_.arena()->New<SubqueryExpr>(SubqueryKind::kScalar, &subquery->query(), type,
                                                   subquery->state_id());
    item->set_column(c);
    item->set_coercibility(2);
    items.push_back(item);
  }
  return items;
}

}  // namespace sixfold::plan
