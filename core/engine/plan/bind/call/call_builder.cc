#include "core/engine/plan/bind/call/call_builder.h"

#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/call/literal_builder.h"
#include "core/engine/plan/bind/call/numeric_operands.h"
#include "core/engine/plan/bind/call/parameter_context.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/sql_mode.h"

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

/// Returns true if the call is IF or CASE and `argument` is one of its possible results.
bool ReturnsArgument(const FunctionCall& call, size_t argument) {
  const std::string_view name = call.def().name;
  if (name == "if") return argument > 0;
  return name == "case" && (argument % 2 == 1 || argument + 1 == call.args().size());
}

}  // namespace

void CheckArgumentCount(const FunctionDef& def, size_t count, std::string_view written_name) {
  const int given = static_cast<int>(count);
  if (given < def.min_args || (def.max_args >= 0 && given > def.max_args))
    throw MakeError(ErrorCode::kWrongParamcountToNativeFct, std::string(written_name));
}

CallBuilder::CallBuilder(BindState& state, LiteralBuilder& literals)
    : state_(state), literals_(literals) {}

Expression* CallBuilder::CallDef(const FunctionDef* def, std::vector<Expression*> args,
                                 const types::DataType* type) {
  CountWork();
  CheckArgumentCount(*def, args.size(), def->name);
  if (state_.memory.parameter_count > 0 && state_.parameter_types.empty())
    DeriveParameterTypes(def->name, args, &state_.memory);
  if (state_.memory.parameter_count > 0) CastTemporalParameters(*this, def->name, &args);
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
  auto* call = state_.arena()->New<FunctionCall>(def, std::move(args));
  if (type != nullptr) call->set_type(*type);
  BindContext context{&state_.session, &state_.session.diagnostics()};
  context.memory = &state_.memory;
  context.in_table_definition = state_.nesting.definition_depth > 0;
  def->bind(*call, context);
  if (def->has_external_effects) ++state_.memory.external_call_count;
  bool is_volatile = !def->deterministic && !ReadsSessionState(*call);
  if (!is_volatile && !state_.nesting.open_queries.empty() && def->name == "last_insert_id") {
    is_volatile = state_.MayAssign("last_insert_id()");
  }
  if (is_volatile) {
    for (OpenQuery& open : state_.nesting.open_queries) open.query->volatile_result = true;
  }
  if (context.converted_to == nullptr) return call;
  const types::DataType text{.id = types::TypeId::kVarchar, .collation = context.converted_to};
  Expression* converted = CallDef(state_.functions.Find("convert using"), {call}, &text);
  converted->set_coercibility(call->coercibility());
  return converted;
}

Expression* CallBuilder::Call(std::string_view function, std::vector<Expression*> args) {
  const FunctionDef* def = state_.functions.Find(function);
  if (def == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, std::string(function));
  return CallDef(def, std::move(args));
}

Expression* CallBuilder::CacheConstant(Expression* expression, Warns warns) {
  if (!expression->IsConstant()) return expression;
  if (dynamic_cast<FunctionCall*>(expression) == nullptr &&
      dynamic_cast<SystemVariableExpr*>(expression) == nullptr) {
    return expression;
  }
  const bool each_row = warns == Warns::kEachRow && state_.position.clause == Clause::kSelect;
  return state_.arena()->New<ConstantExpr>(expression, state_.memory.constant_count++, each_row);
}

void CallBuilder::ConvertNumericStringsOnce(const FunctionDef& def,
                                            std::vector<Expression*>* args) {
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

Expression* CallBuilder::CastTo(Expression* expression, const types::DataType& type) {
  const FunctionDef* def = state_.functions.Find("cast");
  if (def == nullptr) return expression;
  return CallDef(def, {expression}, &type);
}

Expression* CallBuilder::Conjunction(const std::vector<Expression*>& conjuncts) {
  if (conjuncts.empty()) return nullptr;
  if (conjuncts.size() == 1) return conjuncts[0];
  return Call("and", conjuncts);
}

Expression* CallBuilder::HexToNumber(Expression* expression) {
  if (const auto* call = dynamic_cast<FunctionCall*>(expression)) {
    if (!call->type().IsString()) return expression;
    std::vector<Expression*> args(call->args().begin(), call->args().end());
    for (size_t i = 0; i < args.size(); ++i) {
      if (ReturnsArgument(*call, i)) args[i] = HexToNumber(args[i]);
    }
    return std::ranges::equal(args, call->args()) ? expression : CallDef(&call->def(), args);
  }
  const auto* literal = dynamic_cast<LiteralExpr*>(expression);
  if (literal == nullptr || !literal->is_hex()) return expression;
  uint64_t number = 0;
  // It warns when evaluated.
  if (literal->value().bytes().size() > sizeof(number)) return expression;
  for (const char c : literal->value().bytes()) number = number << 8 | static_cast<uint8_t>(c);
  return literals_.UnsignedLiteral(number);
}

Expression* CallBuilder::DateTextToNumber(Expression* expression) {
  const auto* call = dynamic_cast<const FunctionCall*>(expression);
  if (call == nullptr || !call->type().IsString()) return expression;
  if (call->def().name == "dayname") return Call("weekday", {call->args()[0]});
  const bool dated = call->def().name == "date_add" || call->def().name == "date_sub";
  return dated ? Call("date text", {expression}) : expression;
}

// Rows and keys are stored without trailing spaces in every SQL mode, so reads add the padding.
Expression* CallBuilder::PadCharIfEnabled(Expression* stored) {
  const bool pads = stored->type().id == types::TypeId::kChar &&
                    state_.nesting.definition_depth == 0 &&
                    (state_.session.sql_mode() & types::kSqlModePadCharToFullLength) != 0;
  return pads ? Call("full length", {stored}) : stored;
}

const Expression* Unpadded(const Expression* expression) {
  const auto* call = dynamic_cast<const FunctionCall*>(expression);
  return call != nullptr && call->def().name == "full length" ? call->args()[0] : expression;
}

Expression* Unpadded(Expression* expression) {
  return const_cast<Expression*>(Unpadded(static_cast<const Expression*>(expression)));
}

}  // namespace sixfold::plan
