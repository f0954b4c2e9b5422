#include "core/engine/plan/expression/expression_text.h"

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/model_call.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/precomputed.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/types/format.h"
#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::plan {

namespace {

std::string ShownLiteral(const LiteralExpr& literal) {
  const types::Value& value = literal.value();
  if (value.is_null()) return "NULL";
  std::string text;
  types::AppendText(value, literal.type(), types::TimeZone::Utc(), &text);
  return literal.type().IsNumeric() ? text : "'" + text + "'";
}

std::string ListText(std::span<Expression* const> items, std::string_view separator) {
  std::string text;
  for (const Expression* item : items) {
    if (!text.empty()) text += separator;
    text += ExpressionText(*item);
  }
  return text;
}

/// Returns the original form of a condition that was rewritten to use a multi-valued index (see
/// optimize/access/array_conditions.h).
std::string ArrayConditionText(const FunctionCall& call) {
  const std::string array = ExpressionText(*call.args()[0]);
  const std::string searched = ExpressionText(*call.args()[1]);
  if (call.def().name == "array has") return fmt::format("{} member of ({})", searched, array);
  return fmt::format("{}({},{})",
                     call.def().name == "array has all" ? "json_contains" : "json_overlaps", array,
                     searched);
}

std::string CallText(const FunctionCall& call) {
  const std::string_view name = call.def().name;
  const auto args = call.args();
  const bool is_word = !name.empty() && std::isalpha(static_cast<unsigned char>(name[0])) != 0;
  const bool infix = !is_word || name == "and" || name == "or" || name == "xor" || name == "div" ||
                     name == "like" || name == "regexp";
  if (infix && args.size() > 1) return "(" + ListText(args, fmt::format(" {} ", name)) + ")";
  if (name == "searched elements") return ExpressionText(*args[0]);
  if (name.starts_with("array has")) return ArrayConditionText(call);
  if (name == "not") return "(not " + ExpressionText(*args[0]) + ")";
  if (name.starts_with("is ")) return fmt::format("({} {})", ExpressionText(*args[0]), name);
  if (name == "between") {
    return fmt::format("({} between {} and {})", ExpressionText(*args[0]), ExpressionText(*args[1]),
                       ExpressionText(*args[2]));
  }
  if (name == "in")
    return fmt::format("({} in ({}))", ExpressionText(*args[0]), ListText(args.subspan(1), ","));
  return fmt::format("{}({})", name, ListText(args, ","));
}

/// Returns the qualified name of a column, or the defining expression of a hidden column.
std::string ColumnText(const TableRef& table, uint32_t ordinal) {
  if (table.table != nullptr && ordinal < table.table->columns.size() &&
      table.table->columns[ordinal].hidden && table.table->columns[ordinal].generated)
    return *table.table->columns[ordinal].generated;
  return table.alias + "." + table.columns[ordinal].info.name;
}

std::string SubqueryText(const SubqueryExpr& subquery) {
  std::string select = fmt::format("(select #{})", subquery.query().select_number);
  switch (subquery.kind()) {
    case SubqueryKind::kExists:
      return "exists" + select;
    case SubqueryKind::kScalar:
      return select;
    case SubqueryKind::kIn:
    case SubqueryKind::kQuantified:
      break;
  }
  return fmt::format("<in_optimizer>({},{})", ListText(subquery.left(), ","), select);
}

}  // namespace

std::string ExpressionText(const Expression& expression) {
  if (const auto* constant = dynamic_cast<const ConstantExpr*>(&expression))
    return ExpressionText(*constant->inner());
  if (const auto* literal = dynamic_cast<const LiteralExpr*>(&expression))
    return ShownLiteral(*literal);
  if (dynamic_cast<const ParameterExpr*>(&expression) != nullptr) return "?";
  if (const auto* column = dynamic_cast<const ColumnExpr*>(&expression)) {
    const TableRef* table = column->table();
    if (table == nullptr) return fmt::format("<column {}>", column->slot() + 1);
    return ColumnText(*table, column->ordinal());
  }
  if (const auto* call = dynamic_cast<const FunctionCall*>(&expression)) return CallText(*call);
  if (const auto* subquery = dynamic_cast<const SubqueryExpr*>(&expression))
    return SubqueryText(*subquery);
  if (const auto* slot = dynamic_cast<const SlotExpr*>(&expression))
    return fmt::format("<column {}>", slot->slot() + 1);
  if (const auto* precomputed = dynamic_cast<const PrecomputedExpr*>(&expression))
    return ExpressionText(*precomputed->inner());
  if (const StoredCallExpr* call = AsModelCall(&expression))
    return fmt::format("{}({})", call->function().name, ListText(call->args(), ","));
  return "<expression>";
}

std::string ConditionText(const std::vector<Expression*>& conjuncts) {
  const std::string text = ListText(conjuncts, " and ");
  return conjuncts.size() > 1 ? "(" + text + ")" : text;
}

}  // namespace sixfold::plan
