#include "core/engine/plan/bind/call/numeric_operands.h"

#include <algorithm>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"

namespace sixfold::plan {
namespace {

using types::DataType;
using types::TypeId;

bool IsEnumOrSet(const DataType& type) {
  return type.id == TypeId::kEnum || type.id == TypeId::kSet;
}

bool HasNumericType(const Expression* expression) { return expression->type().IsNumeric(); }

/// Returns true if the call is IF, CASE or ELT and `argument` is one of its possible results.
bool IsBranch(const FunctionCall& call, size_t argument) {
  const std::string_view name = call.def().name;
  if (name == "if" || name == "elt") return argument > 0;
  return name == "case" && (argument % 2 == 1 || argument + 1 == call.args().size());
}

/// Returns true if the expression is an ENUM or SET that is converted to a number from its text.
bool IsComputedMember(const Expression* expression) {
  if (!IsEnumOrSet(expression->type())) return false;
  const auto* slot = dynamic_cast<const SlotExpr*>(expression);
  return slot != nullptr ? slot->is_function_result()
                         : dynamic_cast<const SubqueryExpr*>(expression) != nullptr;
}

Expression* AsNumericOperand(CallBuilder& calls, Expression* expression);

/// Returns a string expression that converts to the same number as `branch`.
Expression* AsNumericBranch(CallBuilder& calls, Expression* branch) {
  branch = AsNumericOperand(calls, branch);
  const DataType& type = branch->type();
  const bool has_bits = IsEnumOrSet(type) || type.id == TypeId::kBit || type.IsHexLiteral();
  if (!has_bits && !type.IsTemporal()) return branch;
  return calls.Call("concat",
                    {calls.Call(has_bits ? "|" : "+", {branch, calls.literals().IntLiteral(0)})});
}

Expression* AsNumericOperand(CallBuilder& calls, Expression* expression) {
  if (IsComputedMember(expression)) return calls.Call("concat", {expression});
  if (!expression->type().IsString()) return expression;
  const auto* call = dynamic_cast<const FunctionCall*>(expression);
  if (call == nullptr) return expression;
  std::vector<Expression*> args(call->args().begin(), call->args().end());
  for (size_t i = 0; i < args.size(); ++i) {
    if (IsBranch(*call, i)) args[i] = AsNumericBranch(calls, args[i]);
  }
  return std::ranges::equal(args, call->args()) ? expression : calls.Call(call->def().name, args);
}

/// Returns true if `function` uses argument `i` as a number.
bool UsesAsNumber(std::string_view function, const DataType* cast_type,
                  const std::vector<Expression*>& args, size_t i) {
  static constexpr std::string_view kNumeric[] = {"+",        "-",
                                                  "*",        "/",
                                                  "div",      "%",
                                                  "mod",      "|",
                                                  "&",        "^",
                                                  "<<",       ">>",
                                                  "~",        "unary minus",
                                                  "and",      "or",
                                                  "xor",      "not",
                                                  "is true",  "is not true",
                                                  "is false", "is not false",
                                                  "abs",      "sign",
                                                  "pow",      "power",
                                                  "round",    "truncate",
                                                  "floor",    "ceil",
                                                  "ceiling",  "bit_count"};
  static constexpr std::string_view kComparisons[] = {
      "=", "<=>", "<>", "<", "<=", ">", ">=", "in", "between"};
  if (std::ranges::contains(kNumeric, function)) return true;
  if (std::ranges::contains(kComparisons, function)) {
    return i > 0 ? HasNumericType(args[0])
                 : std::all_of(args.begin() + 1, args.end(), HasNumericType);
  }
  if (function == "if" || function == "elt") return i == 0;
  if (function == "case") return i % 2 == 0 && i + 1 < args.size();
  // A cast to an integer reads the text of a string result.
  return function == "cast" && cast_type != nullptr && cast_type->IsNumeric() &&
         (!cast_type->IsInteger() || IsEnumOrSet(args[i]->type()));
}

}  // namespace

void AdaptNumericOperands(CallBuilder& calls, std::string_view function, const DataType* cast_type,
                          std::vector<Expression*>* args) {
  for (size_t i = 0; i < args->size(); ++i) {
    Expression*& arg = (*args)[i];
    const bool is_text = arg->type().IsString() || IsEnumOrSet(arg->type());
    if (is_text && UsesAsNumber(function, cast_type, *args, i)) arg = AsNumericOperand(calls, arg);
  }
}

Expression* AsCondition(CallBuilder& calls, Expression* condition) {
  const DataType& type = condition->type();
  const bool depends_on_type = type.IsString() || IsEnumOrSet(type) || type.id == TypeId::kJson;
  return depends_on_type ? calls.Call("is true", {condition}) : condition;
}

}  // namespace sixfold::plan
