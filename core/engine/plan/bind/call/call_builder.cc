// Creates function calls for every kind of syntax. Constant arguments are evaluated once per
// execution, and raise their warnings as often as they do in MySQL.
#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/bind/call/numeric_operands.h"
#include "core/engine/plan/bind/call/parameter_context.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {
namespace {

bool IsComparison(std::string_view function) {
  for (const std::string_view name : {"=", "<=>", "<>", "<", "<=", ">", ">="}) {
    if (function == name) return true;
  }
  return false;
}

/// Returns true if MySQL evaluates a constant operand of `function` once rather than for each row.
bool EvaluatesConstantsOnce(std::string_view function) {
  for (const std::string_view name : {"in", "and", "or", "xor", "not", "nullif", "is true",
                                      "is not true", "is false", "is not false"}) {
    if (function == name) return true;
  }
  return false;
}

bool IsArithmetic(std::string_view function) {
  for (const std::string_view name : {"+", "-", "*", "/", "div", "%", "mod"}) {
    if (function == name) return true;
  }
  return false;
}

/// Returns true if the expression is GREATEST or LEAST over temporal and string arguments, and sets
/// `*temporal` to the temporal type. The result is a string, but converts to a number as that type.
bool IsTemporalText(const Expression& expression, types::DataType* temporal) {
  const auto* call = dynamic_cast<const FunctionCall*>(&expression);
  if (call == nullptr || !call->type().IsString()) return false;
  if (call->def().name != "greatest" && call->def().name != "least") return false;
  for (const Expression* arg : call->args()) {
    const types::DataType& type = arg->type();
    if (!type.IsTemporal()) continue;
    const bool is_wider = type.id == types::TypeId::kDatetime ||
                          type.id == types::TypeId::kTimestamp ||
                          temporal->id == types::TypeId::kNull;
    if (is_wider) temporal->id = type.id;
    temporal->scale = std::max(temporal->scale, type.scale);
  }
  if (temporal->id == types::TypeId::kTimestamp) temporal->id = types::TypeId::kDatetime;
  return temporal->id != types::TypeId::kNull;
}

}  // namespace

void CheckArgumentCount(const FunctionDef& def, size_t count, std::string_view written_name) {
  const int given = static_cast<int>(count);
  if (given < def.min_args || (def.max_args >= 0 && given > def.max_args))
    throw MakeError(ErrorCode::kWrongParamcountToNativeFct, std::string(written_name));
}

Expression* Binder::CallDef(const FunctionDef* def, std::vector<Expression*> args,
                            const types::DataType* type) {
  CountWork();
  CheckArgumentCount(*def, args.size(), def->name);
  if (memory_.parameter_count > 0 && parameter_types_.empty())
    DeriveParameterTypes(def->name, args, &memory_);
  if (memory_.parameter_count > 0) CastTemporalParameters(*this, def->name, &args);
  AdaptNumericOperands(*this, def->name, type, &args);
  const bool wants_numbers =
      IsArithmetic(def->name) || (def->name == "cast" && type != nullptr && type->IsNumeric());
  for (Expression*& arg : args) {
    types::DataType temporal;
    if (wants_numbers && IsTemporalText(*arg, &temporal)) arg = CastTo(arg, temporal);
  }
  bool constant = def->deterministic;
  for (Expression* arg : args) constant = constant && arg->IsConstant();
  if (!constant) {
    ConvertNumericStringsOnce(*def, &args);
    const Warns warns = EvaluatesConstantsOnce(def->name) ? Warns::kOnce : Warns::kEachRow;
    for (Expression*& arg : args) arg = CacheConstant(arg, warns);
  }
  auto* call = arena()->New<FunctionCall>(def, std::move(args));
  if (type != nullptr) call->set_type(*type);
  BindContext context{&session_, &session_.diagnostics()};
  context.memory = &memory_;
  context.in_table_definition = definition_depth_ > 0;
  def->bind(*call, context);
  if (def->has_external_effects) ++memory_.external_call_count;
  bool is_volatile = !def->deterministic && !ReadsSessionState(*call);
  if (!is_volatile && !open_queries_.empty() && def->name == "last_insert_id") {
    if (!assigned_variables) assigned_variables.emplace(text_);
    is_volatile = assigned_variables->Contains("last_insert_id()");
  }
  if (is_volatile) {
    for (OpenQuery& open : open_queries_) open.query->volatile_result = true;
  }
  if (context.converted_to == nullptr) return call;
  const types::DataType text{.id = types::TypeId::kVarchar, .collation = context.converted_to};
  Expression* converted = CallDef(functions_.Find("convert using"), {call}, &text);
  converted->set_coercibility(call->coercibility());
  return converted;
}

Expression* Binder::Call(std::string_view function, std::vector<Expression*> args) {
  const FunctionDef* def = functions_.Find(function);
  if (def == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, std::string(function));
  return CallDef(def, std::move(args));
}

Expression* Binder::CacheConstant(Expression* expression, Warns warns) {
  if (!expression->IsConstant()) return expression;
  if (dynamic_cast<FunctionCall*>(expression) == nullptr &&
      dynamic_cast<SystemVariableExpr*>(expression) == nullptr) {
    return expression;
  }
  const bool each_row = warns == Warns::kEachRow && clause_ == Clause::kSelect;
  return arena()->New<ConstantExpr>(expression, memory_.constant_count++, each_row);
}

/// Converts constant strings that are used as numbers in advance, so that an invalid string raises
/// one warning rather than one for each row.
void Binder::ConvertNumericStringsOnce(const FunctionDef& def, std::vector<Expression*>* args) {
  if (!IsComparison(def.name) && def.name != "in") {
    if (!EvaluatesConstantsOnce(def.name) || def.name == "nullif") return;
    for (Expression*& operand : *args) {
      if (dynamic_cast<const LiteralExpr*>(operand) != nullptr && operand->type().IsString() &&
          !operand->type().IsHexLiteral())
        operand = Call("number text", {operand});
    }
    return;
  }
  const bool all_numbers = std::all_of(args->begin() + 1, args->end(), [](const Expression* item) {
    return item->type().IsNumeric();
  });
  for (size_t i = all_numbers ? 0 : 1; i < args->size(); ++i) {
    const Expression& other_operand = *(*args)[i == 0 ? 1 : 0];
    const types::DataType& other = other_operand.type();
    const Expression* text = (*args)[i];
    const bool is_written = dynamic_cast<const LiteralExpr*>(text) != nullptr ||
                            dynamic_cast<const ParameterExpr*>(text) != nullptr;
    if (is_written && text->type().IsString() && !text->type().IsHexLiteral() &&
        other.IsNumeric() && other.id != types::TypeId::kYear)
      (*args)[i] = Call(
          other.id == types::TypeId::kDecimal && !other_operand.IsConstant() && def.name != "in"
              ? "decimal text"
              : "number text",
          {(*args)[i]});
  }
}

}  // namespace sixfold::plan
