#include "core/engine/plan/optimize/access/match_access.h"

#include <algorithm>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/sql/ast/expression.h"
#include "core/engine/types/convert.h"

namespace sixfold::plan {
namespace {

/// Returns the MATCH call that a row must match for `condition` to be true, or null if none.
const FunctionCall* MatchIn(Expression* condition) {
  condition = Unwrap(condition);
  if (IsCallOf(condition, "match")) return static_cast<const FunctionCall*>(condition);
  const bool above = IsCallOf(condition, ">");
  if (!above && !IsCallOf(condition, ">=")) return nullptr;
  const auto& args = static_cast<const FunctionCall*>(condition)->args();
  const auto* limit = dynamic_cast<const LiteralExpr*>(args[1]);
  if (limit == nullptr || !limit->type().IsNumeric() || limit->value().is_null()) return nullptr;
  const double least = types::ToDouble(limit->value(), limit->type(), {});
  const bool excludes_zero = above ? least >= 0 : least > 0;  // Rows that do not match rank 0.
  return excludes_zero && IsCallOf(args[0], "match") ? static_cast<const FunctionCall*>(args[0])
                                                     : nullptr;
}

/// Returns the FULLTEXT index of `table` for `match`. Returns null if the call searches another
/// table, or if there is no such index with entries.
const catalog::IndexDef* KeyOf(const FunctionCall& match, const TableRef& table) {
  std::vector<uint32_t> columns;
  for (const Expression* argument : match.args()) {
    const auto* column = dynamic_cast<const ColumnExpr*>(argument);
    if (column == nullptr) continue;
    if (column->table() != &table || column->depth() != 0) return nullptr;
    columns.push_back(column->ordinal());
  }
  const catalog::IndexDef* index = table.table->FindFulltext(std::move(columns));
  return index != nullptr && index->has_entries() ? index : nullptr;
}

}  // namespace

bool IsBooleanSearch(const FunctionCall& match) {
  const auto* mode = dynamic_cast<const LiteralExpr*>(match.args()[0]);
  return mode != nullptr &&
         static_cast<sql::MatchMode>(mode->value().int_value()) == sql::MatchMode::kBoolean;
}

std::optional<AccessChoice> AccessByMatch(const TableRef& table,
                                          std::span<Expression* const> conditions,
                                          double table_rows) {
  constexpr double kMatchSelectivity = 0.05;  // The estimated fraction of the table's rows.
  for (Expression* condition : conditions) {
    const FunctionCall* match = MatchIn(condition);
    const catalog::IndexDef* index = match == nullptr ? nullptr : KeyOf(*match, table);
    if (index == nullptr) continue;
    AccessChoice choice;
    choice.path.covering = true;
    choice.path.match = match;
    choice.path.match_index = static_cast<uint32_t>(index - table.table->indexes.data());
    choice.rows = choice.cost = std::max(1.0, table_rows * kMatchSelectivity);
    return choice;
  }
  return std::nullopt;
}

}  // namespace sixfold::plan
