#include "core/engine/plan/bind/call/parameter_context.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/access/sargs.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/types/format.h"

namespace sixfold::plan {
namespace {

/// Returns the arguments of `function` that share a type with each other and with the result.
std::vector<Expression*> ValueArguments(std::string_view function,
                                        std::span<Expression* const> args) {
  static constexpr std::string_view kAllArguments[] = {
      "+",     "-",       "*",        "/",      "div",    "%",        "mod",   "unary minus", "abs",
      "floor", "ceiling", "coalesce", "ifnull", "nullif", "greatest", "least", "ceil"};
  if (std::ranges::contains(kAllArguments, function)) return {args.begin(), args.end()};
  if (function == "if") return {args.begin() + 1, args.end()};
  std::vector<Expression*> results;
  for (size_t i = 0; function == "case" && i < args.size(); ++i) {
    if (i % 2 == 1 || i + 1 == args.size()) results.push_back(args[i]);
  }
  return results;
}

/// Returns true if the expression is NULL, or takes its type only from parameters that have none.
bool IsUntyped(Expression* expression) {
  if (!expression->IsConstant()) return false;
  const auto* call = dynamic_cast<const FunctionCall*>(Unwrap(expression));
  if (call == nullptr) return expression->type().id == types::TypeId::kNull;
  const std::vector<Expression*> values = ValueArguments(call->def().name, call->args());
  return !values.empty() && std::ranges::all_of(values, IsUntyped);
}

std::optional<ParameterContext> ContextOf(const types::DataType& type) {
  if (type.IsInteger() || type.id == types::TypeId::kYear) return ParameterContext::kInteger;
  if (type.id == types::TypeId::kDecimal) return ParameterContext::kDecimal;
  if (type.IsNumeric()) return ParameterContext::kDouble;
  return std::nullopt;
}

types::DataType TypeInContext(ParameterContext context) {
  if (context == ParameterContext::kInteger) return {.id = types::TypeId::kBigInt, .length = 20};
  if (context == ParameterContext::kDouble)
    return {.id = types::TypeId::kDouble, .scale = types::kNotFixedScale};
  types::DataType type{.id = types::TypeId::kDecimal};
  type.precision = 65;
  type.scale = 30;
  return type;
}

/// Gives the untyped `expression` and its parameters the type of `context`. Returns false if it has
/// no parameters.
bool ApplyContext(Expression* expression, ParameterContext context, PlanMemory* memory) {
  bool has_parameter = false;
  if (const auto* parameter = dynamic_cast<const ParameterExpr*>(expression)) {
    memory->parameter_contexts[parameter->ordinal()] = context;
    has_parameter = true;
  } else if (const auto* call = dynamic_cast<const FunctionCall*>(Unwrap(expression))) {
    for (Expression* value : ValueArguments(call->def().name, call->args()))
      has_parameter |= ApplyContext(value, context, memory);
  }
  if (has_parameter) expression->set_type(TypeInContext(context));
  return has_parameter;
}

/// Returns true for a `?` whose value is a string or is temporal. Variables of stored programs and
/// the literals of cached plans are parameters too, but their types are fixed.
bool IsTemporalMarker(const Expression* expression) {
  constexpr uint8_t kCoercibilityOfVariables = 2;
  const auto* parameter = dynamic_cast<const ParameterExpr*>(expression);
  return parameter != nullptr && parameter->example() == nullptr &&
         parameter->coercibility() != kCoercibilityOfVariables &&
         (parameter->type().IsString() || parameter->type().IsTemporal());
}

/// Returns DATETIME or TIME if that is the common type of the `values` that are not parameters.
std::optional<types::TypeId> TemporalContext(std::span<Expression* const> values) {
  using types::TypeId;
  std::optional<TypeId> common;
  for (const Expression* value : values) {
    if (IsTemporalMarker(value) || value->type().id == TypeId::kNull) continue;
    if (!value->type().IsTemporal()) return std::nullopt;
    const TypeId id = value->type().id;
    common = id == TypeId::kTimestamp || (common && *common != id) ? TypeId::kDatetime : id;
  }
  return common == TypeId::kDate ? std::nullopt : common;
}

}  // namespace

void DeriveParameterTypes(std::string_view function, std::span<Expression* const> args,
                          PlanMemory* memory) {
  if ((function == "round" || function == "truncate") && IsUntyped(args[0]))
    ApplyContext(args[0], ParameterContext::kDecimal, memory);
  std::vector<Expression*> untyped;
  std::optional<ParameterContext> widest;
  for (Expression* value : ValueArguments(function, args)) {
    if (IsUntyped(value)) {
      untyped.push_back(value);
      continue;
    }
    const std::optional<ParameterContext> context = ContextOf(value->type());
    if (!context) return;
    widest = std::max(widest, context);
  }
  if (!widest) return;
  for (Expression* value : untyped) ApplyContext(value, *widest, memory);
}

void CastTemporalParameters(CallBuilder& calls, std::string_view function,
                            std::vector<Expression*>* args) {
  static constexpr std::string_view kChoices[] = {"coalesce", "ifnull",   "if",
                                                  "case",     "greatest", "least"};
  if (!std::ranges::contains(kChoices, function)) return;
  const std::vector<Expression*> values = ValueArguments(function, *args);
  const std::optional<types::TypeId> context = TemporalContext(values);
  if (!context) return;
  const types::DataType type{.id = *context, .scale = 6};
  for (Expression* value : values) {
    if (IsTemporalMarker(value)) *std::ranges::find(*args, value) = calls.CastTo(value, type);
  }
}

}  // namespace sixfold::plan
