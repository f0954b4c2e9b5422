#include "core/engine/exec/ddl/partition/partition_rules.h"

#include <algorithm>

#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"

namespace sixfold::exec {

using catalog::PartitionFunction;
using catalog::PartitionMethod;
using types::TypeId;

namespace {

constexpr std::string_view kAllowed[] = {
    "abs",        "ceiling",        "ceil",    "datediff", "day",         "dayofmonth",
    "dayofweek",  "dayofyear",      "floor",   "hour",     "microsecond", "minute",
    "mod",        "month",          "quarter", "second",   "time_to_sec", "to_days",
    "to_seconds", "unix_timestamp", "weekday", "year",     "yearweek"};

bool IsAllowed(const sql::Expression& node) {
  using Kind = sql::Expression::Kind;
  using Op = sql::BinaryOperator;
  switch (node.kind) {
    case Kind::kLiteral:
    case Kind::kColumnReference:
    case Kind::kExtract:
      return true;
    case Kind::kUnary:
      return sql::As<sql::Unary>(node).op == sql::UnaryOperator::kNegate;
    case Kind::kBinary: {
      const Op op = sql::As<sql::Binary>(node).op;
      return op == Op::kAdd || op == Op::kSubtract || op == Op::kMultiply ||
             op == Op::kIntegerDivide || op == Op::kModulo;
    }
    case Kind::kFunctionCall: {
      const auto& call = sql::As<sql::FunctionCall>(node);
      return std::ranges::contains(kAllowed, call.name);
    }
    default:
      return false;
  }
}

}  // namespace

std::string_view PartitionMethodName(PartitionMethod method) {
  switch (method) {
    case PartitionMethod::kRange:
      return "RANGE";
    case PartitionMethod::kList:
      return "LIST";
    case PartitionMethod::kKey:
      return "KEY";
    default:
      return "HASH";
  }
}

void CheckPartitionFunction(const sql::Expression& expression) {
  if (!IsAllowed(expression)) throw MakeError(ErrorCode::kPartitionFunctionIsNotAllowed);
  plan::ForEachOperand(expression, CheckPartitionFunction);
}

void CheckPartitionCounts(const sql::PartitionClause& clause, bool hash_or_key) {
  const std::string method(
      PartitionMethodName(clause.method == sql::PartitionMethod::kRange ||
                                  clause.method == sql::PartitionMethod::kRangeColumns
                              ? PartitionMethod::kRange
                              : PartitionMethod::kList));
  if (!hash_or_key && clause.definitions.empty())
    throw MakeError(ErrorCode::kPartitionsMustBeDefinedError, method);
  const size_t defined = clause.definitions.size();
  if (clause.partitions != 0 && defined != 0 && clause.partitions != defined)
    throw MakeError(ErrorCode::kPartitionWrongNoPartError);
  if (defined == 0) return;
  const size_t subs = clause.definitions[0]->subpartitions.size();
  if (subs != 0 && !clause.has_subpartitions) throw MakeError(ErrorCode::kSubpartitionError);
  for (const sql::PartitionDefinition* definition : clause.definitions) {
    const size_t own = definition->subpartitions.size();
    if ((own == 0) != (subs == 0)) throw MakeError(ErrorCode::kPartitionSubpartMixError);
    if (own != subs || (own != 0 && clause.subpartitions != 0 && own != clause.subpartitions))
      throw MakeError(ErrorCode::kPartitionWrongNoSubpartError);
  }
}

void CheckPartitionDefinition(const sql::PartitionDefinition& definition,
                              const PartitionFunction& by, size_t columns) {
  const std::string method(PartitionMethodName(by.method));
  const bool range = by.method == PartitionMethod::kRange;
  const bool list = by.method == PartitionMethod::kList;
  if (definition.has_values && definition.less_than && !range)
    throw MakeError(ErrorCode::kPartitionWrongValuesError, "RANGE", "LESS THAN");
  if (definition.has_values && !definition.less_than && !list)
    throw MakeError(ErrorCode::kPartitionWrongValuesError, "LIST", "IN");
  if ((range || list) && !definition.has_values)
    throw MakeError(ErrorCode::kPartitionRequiresValuesError, method, range ? "LESS THAN" : "IN");
  for (const sql::RowExpression* tuple : definition.values) {
    const size_t wanted = by.by_columns ? columns : 1;
    if (tuple->items.size() != wanted) {
      if (by.by_columns) throw MakeError(ErrorCode::kPartitionColumnListError);
      throw MakeError(ErrorCode::kTooManyValuesError, method);
    }
    for (const sql::Expression* item : tuple->items) {
      const auto* literal = sql::TryAs<sql::Literal>(item);
      if (range && literal != nullptr && literal->type == sql::LiteralType::kNull)
        throw MakeError(ErrorCode::kNullInValuesLessThan);
    }
  }
}

void CheckPartitionedTable(const catalog::TableDef& table) {
  const auto is_geometry = [](const auto& column) { return column.type.id == TypeId::kGeometry; };
  if (std::ranges::any_of(table.columns, is_geometry))
    throw MakeError(ErrorCode::kCheckNotImplemented, "GEOMETRY");
  if (std::ranges::any_of(table.indexes, &catalog::IndexDef::is_fulltext))
    throw MakeError(ErrorCode::kTableCantHandleFt);
}

void CheckPartitionColumn(const catalog::ColumnDef& column, const PartitionFunction& function) {
  const types::DataType& type = column.type;
  if (types::IsLargeObject(type) || type.id == TypeId::kJson || type.id == TypeId::kGeometry)
    throw MakeError(ErrorCode::kBlobFieldInPartFuncError);
  bool fits = true;
  if (function.by_columns) {
    fits = type.IsInteger() || type.id == TypeId::kDate || type.id == TypeId::kTime ||
           type.id == TypeId::kDatetime || type.id == TypeId::kChar ||
           type.id == TypeId::kVarchar || type.id == TypeId::kBinary ||
           type.id == TypeId::kVarbinary;
  } else if (function.expression.starts_with('`')) {  // The expression starts with a bare column.
    fits = type.IsInteger() || type.id == TypeId::kYear || type.id == TypeId::kBit;
  } else if (!function.expression.empty()) {
    // TIMESTAMP columns and UNIX_TIMESTAMP() may only be used together. Any other combination would
    // depend on the session's time zone.
    const bool seconds = function.expression.contains("unix_timestamp(");
    if (seconds != (type.id == TypeId::kTimestamp))
      throw MakeError(ErrorCode::kWrongExprInPartitionFuncError);
  }
  if (!fits) throw MakeError(ErrorCode::kFieldTypeNotAllowedAsPartitionField, column.name);
}

}  // namespace sixfold::exec
