#include "core/engine/exec/pushdown/pushable_functions.h"

#include <algorithm>

#include "core/engine/plan/expression/nodes.h"
#include "core/engine/sql/ast/expression.h"

namespace sixfold::exec::pushdown {
namespace {

// clang-format off
constexpr std::string_view kPlainFunctions[] = {
    // Comparisons and logic.
    "=", "<=>", "<>", "!=", "<", "<=", ">", ">=", "between", "in", "like", "is null", "is not null",
    "isnull", "is true", "is not true", "is false", "is not false", "and", "or", "xor", "not",
    "case", "coalesce", "if", "ifnull", "nullif", "greatest", "least",
    // Numbers.
    "+", "-", "*", "/", "div", "%", "mod", "unary minus", "&", "|", "^", "<<", ">>", "~", "abs",
    "ceil", "ceiling", "floor", "round", "sign", "sqrt", "truncate",
    // Strings.
    "char_length", "character_length", "concat", "instr", "lcase", "left", "length", "locate",
    "lower", "ltrim", "mid", "octet_length", "right", "rtrim", "strcmp", "substr", "substring",
    "ucase", "upper",
    // Dates and times.
    "curdate", "current_date", "date", "datediff", "day", "dayofmonth", "hour", "minute", "month",
    "quarter", "second", "year",
    // Conversions that the binder inserts.
    "date text", "decimal text", "number text", "quiet number"};
// clang-format on

/// A function whose argument at `position`, if there is one, is an integer literal up to `max`.
struct FunctionWithCode {
  std::string_view name;
  size_t position;
  int64_t max;
};
constexpr auto kLastIntervalUnit = static_cast<int64_t>(sql::IntervalUnit::kYearMonth);
constexpr FunctionWithCode kFunctionsWithCodes[] = {
    {"date_add", 2, kLastIntervalUnit},
    {"date_sub", 2, kLastIntervalUnit},
    {"extract", 0, kLastIntervalUnit},
    {"timestampdiff", 0, static_cast<int64_t>(sql::IntervalUnit::kYear)},
    {"now", 0, 6}};

bool IsCodeLiteral(const Expression& argument, int64_t max) {
  const auto* literal = dynamic_cast<const LiteralExpr*>(&argument);
  return literal != nullptr && literal->value().kind() == types::ValueKind::kInt &&
         literal->value().int_value() >= 0 && literal->value().int_value() <= max;
}

/// A cast to a string is missing, because its result type does not tell the length that was given.
bool IsPushableCastTarget(types::TypeId target) {
  using enum types::TypeId;
  constexpr types::TypeId kTargets[] = {kBigInt, kFloat, kDouble,  kDecimal,
                                        kDate,   kTime,  kDatetime};
  return std::ranges::contains(kTargets, target);
}

}  // namespace

bool IsPushableCall(const FunctionCall& call) {
  const FunctionDef& def = call.def();
  const auto count = std::ssize(call.args());
  if (count < def.min_args || (def.max_args >= 0 && count > def.max_args)) return false;
  if (def.name == "cast") return IsPushableCastTarget(call.type().id);
  const auto* coded = std::ranges::find(kFunctionsWithCodes, def.name, &FunctionWithCode::name);
  if (coded == std::end(kFunctionsWithCodes))
    return std::ranges::contains(kPlainFunctions, def.name);
  return coded->position >= call.args().size() ||
         IsCodeLiteral(call.arg(coded->position), coded->max);
}

}  // namespace sixfold::exec::pushdown
