#include "core/engine/plan/bind/result_names.h"

#include <algorithm>

#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/expression/user_variable.h"
#include "core/engine/plan/optimize/has_node.h"
#include "core/engine/sql/ast/select.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {

std::string_view ItemName(const sql::SelectItem& item) {
  if (item.has_alias) return item.alias;
  if (const auto* column = sql::TryAs<sql::ColumnReference>(item.expression)) return column->column;
  return item.name;
}

namespace {

/// Returns true if the expression returns one of several input values, as COALESCE and MAX do.
/// MySQL reports a collation for such a temporal result, as it does for a string.
bool SelectsOneInput(const Expression& expression) {
  constexpr std::string_view kSelectingFunctions[] = {"any_value", "case",   "coalesce", "greatest",
                                                      "if",        "ifnull", "least"};
  if (dynamic_cast<const SlotExpr*>(&expression) != nullptr ||
      dynamic_cast<const SubqueryExpr*>(&expression) != nullptr)
    return true;
  const auto* call = dynamic_cast<const FunctionCall*>(&expression);
  return call != nullptr && std::ranges::contains(kSelectingFunctions, call->def().name);
}

/// Returns the type of the internal temporary table column that holds values of `type`.
types::DataType MaterializedType(types::DataType type) {
  constexpr uint32_t kLongestInt = 9;
  if (type.IsInteger() || type.id == types::TypeId::kYear || type.id == types::TypeId::kBit) {
    type.is_unsigned |= type.id == types::TypeId::kBit;
    type.length = types::DisplayLength(type);
    type.id = type.length > kLongestInt ? types::TypeId::kBigInt : types::TypeId::kInt;
    type.zerofill = false;
  }
  if (type.IsTemporal()) type.length = 0;
  if (type.id == types::TypeId::kChar) type.id = types::TypeId::kVarchar;
  if (type.id == types::TypeId::kBinary) type.id = types::TypeId::kVarbinary;
  if (type.id == types::TypeId::kEnum || type.id == types::TypeId::kSet) {
    type.length = types::DisplayLength(type);
    type.id = types::TypeId::kVarchar;
    type.members = nullptr;
  }
  return type;
}

}  // namespace

bool HasUnknownSize(Expression* expression) {
  bool any = HasNode<UserVariableExpr, AssignVariableExpr, ParameterExpr>(expression);
  WalkExpression(expression, [&any](Expression* node) {
    if (const auto* column = dynamic_cast<ColumnExpr*>(node);
        column != nullptr && column->table() != nullptr)
      any |= column->table()->columns[column->ordinal()].has_unknown_size;
    if (const auto* subquery = dynamic_cast<SubqueryExpr*>(node))
      any |= std::ranges::any_of(subquery->query().columns, &OutputColumn::has_unknown_size);
  });
  return any;
}

ResultColumn ColumnInfo(const Expression& expression) {
  ResultColumn info;
  info.source = ColumnSource::kFunction;
  if (const auto* column = dynamic_cast<const ColumnExpr*>(Unpadded(&expression));
      column != nullptr && column->table() != nullptr) {
    info = column->table()->columns[column->ordinal()].info;
  } else if (IsCallOf(&expression, "ifnull")) {
    info.source = ColumnSource::kIfNull;
  } else if (dynamic_cast<const LiteralExpr*>(&expression) != nullptr) {
    info.source = ColumnSource::kLiteral;
  } else if (dynamic_cast<const UserVariableExpr*>(&expression) != nullptr) {
    info.type = VariableResultType(expression.type());
    return info;
  } else if (dynamic_cast<const SlotExpr*>(&expression) != nullptr) {
    info.source = ColumnSource::kAggregate;
  } else if (const auto* subquery = dynamic_cast<const SubqueryExpr*>(&expression);
             subquery != nullptr && subquery->kind() == SubqueryKind::kScalar) {
    info.source = ColumnSource::kSubquery;
    if (subquery->IsSingleExpression()) info = subquery->query().columns[subquery->column()].info;
  }
  info.type = expression.type();
  if (info.type.IsTemporal() && SelectsOneInput(expression))
    info.type.collation = &types::kUtf8mb4Collation;
  return info;
}

void SetColumnOrigin(const FromColumn& column, ResultColumn* info) {
  const FromTable& table = *column.table;
  info->table = table.label.empty() ? std::string_view(table.alias) : table.label;
  if (table.merged == nullptr && table.ref->kind != TableKind::kDerived) return;
  info->name_in_from = table.column_names[column.ordinal];
  if (const catalog::ViewDef* merged = ViewOf(table)) {
    info->view = merged->name;
    if (!info->schema.empty()) info->schema = merged->schema;
  } else if (table.view != nullptr && info->original_table.empty()) {
    info->view = table.view->name;
  }
}

void ClearColumnOrigin(ResultColumn* info) {
  types::DataType type = std::move(info->type);
  if (type.IsTemporal()) type.collation = &types::kUtf8mb4Collation;
  *info = {};
  info->type = std::move(type);
}

/// MySQL evaluates window functions in a temporary table whose columns are named after the result
/// columns. Constants and expressions over aggregates are not stored in that table.
void DescribeWindowedColumns(const Scope& scope, BoundQuery* query) {
  const QueryBlock& block = *scope.block;
  if (block.grouped_syntax && block.group_by.empty()) return;
  for (size_t i = 0; i < query->columns.size(); ++i) {
    ResultColumn& info = query->columns[i].info;
    const sql::Expression* written = (*scope.aliases)[i].expression;
    const bool is_of_group =
        written != nullptr && !IsWindowCall(written) && ContainsAggregate(*written);
    if (info.source == ColumnSource::kStored || block.output[i]->IsConstant() || is_of_group)
      continue;
    info.is_materialized = true;
    info.original_name = info.name;
    info.type = MaterializedType(std::move(info.type));
  }
}

}  // namespace sixfold::plan
