// Implements CASE, IF, IFNULL, NULLIF and COALESCE. They evaluate only the arguments that they
// need, and convert the chosen value to the common type of all possible results.
#include "core/engine/exec/functions/comparison.h"
#include "core/engine/exec/functions/search/argument_search.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/result_type.h"

namespace sixfold::exec {
namespace {

using types::Value;

// Sets the call's type to the common type of the arguments listed in `results`. The other arguments
// are conditions.
void BindResults(FunctionCall& call, BindContext& context, const std::vector<size_t>& results,
                 bool always_nullable) {
  std::vector<const types::DataType*> all;
  uint8_t coercibility = 6;
  for (const size_t i : results) all.push_back(&call.arg(i).type());
  types::DataType type = types::CommonType(all);
  type.nullable |= always_nullable;
  if (type.IsString()) {
    // Only the results determine the collation, so aggregate over a call that has just those.
    std::vector<Expression*> texts;
    for (const size_t i : results) texts.push_back(&call.arg(i));
    FunctionCall results_only(&call.def(), texts);
    type.collation = AggregateCollations(results_only, 0, texts.size(), context, &coercibility);
    const bool has_document = std::any_of(texts.begin(), texts.end(), [](const Expression* text) {
      return text->type().id == types::TypeId::kJson;
    });
    if (has_document) {  // MySQL reports an oversized VARCHAR.
      type.id = types::TypeId::kVarchar;
      type.length = UINT32_MAX / types::kUtf8mb4Charset.mbmaxlen;
    }
    if (types::IsLargeObject(type.id))
      type.id = type.collation->IsBinary() ? types::TypeId::kLongBlob : types::TypeId::kLongText;
    if (type.collation->IsBinary() && type.id == types::TypeId::kVarchar)
      type.id = types::TypeId::kVarbinary;
    if (type.collation->IsBinary() && type.id == types::TypeId::kChar)
      type.id = types::TypeId::kBinary;
  } else {
    coercibility = 5;
  }
  call.set_type(type);
  call.set_coercibility(coercibility);
}

/// Converts `value`, the value of argument `i`, to the type of the call.
Value BranchResult(const FunctionCall& call, size_t i, const Value& value, EvalContext& context) {
  const types::DataType& from = call.arg(i).type();
  if (value.is_null() || !types::NeedsConversion(from, call.type())) return value;
  // A quotient keeps the decimal places that it has beyond the scale of its type.
  if (value.kind() == types::ValueKind::kDecimal && call.type().id == types::TypeId::kDecimal &&
      value.decimal().scale() >= call.type().scale)
    return value;
  return types::ConvertToType(value, from, call.type(), ConversionOf(context));
}

Value EvalBranch(const FunctionCall& call, size_t i, EvalContext& context) {
  return BranchResult(call, i, call.EvalArg(i, context), context);
}

bool IsConditionTrue(const FunctionCall& call, size_t i, EvalContext& context) {
  const Value x = call.EvalArg(i, context);
  if (x.kind() == types::ValueKind::kInt) return x.int_value() != 0;
  if (x.kind() ==
      types::ValueKind::kJson) {  // Tested as a number, whereas AND and OR compare JSON values.
    double number;
    return DoubleArg(call, i, context, &number) && number != 0;
  }
  return !x.is_null() && types::ToBool(x, call.arg(i).type(), ConversionOf(context));
}

// Binds CASE. The arguments are when1, then1, when2, then2, ... and an optional ELSE value.
void BindCaseWhen(FunctionCall& call, BindContext& context) {
  const size_t count = call.args().size();
  std::vector<size_t> results;
  for (size_t i = 1; i < count; i += 2) results.push_back(i);
  if (count % 2 == 1) results.push_back(count - 1);
  BindResults(call, context, results, count % 2 == 0);
}

Value EvalCaseWhen(const FunctionCall& call, EvalContext& context) {
  const size_t count = call.args().size();
  const Candidates branches = SearchConditions(call, 2, context);
  for (size_t c = 0; c < branches.size(); ++c) {
    const size_t i = 2 * branches[c];
    if (IsConditionTrue(call, i, context)) return EvalBranch(call, i + 1, context);
  }
  return count % 2 == 1 ? EvalBranch(call, count - 1, context) : Value::Null();
}

void BindIf(FunctionCall& call, BindContext& context) { BindResults(call, context, {1, 2}, false); }
Value EvalIf(const FunctionCall& call, EvalContext& context) {
  return EvalBranch(call, IsConditionTrue(call, 0, context) ? 1 : 2, context);
}

void BindCoalesce(FunctionCall& call, BindContext& context) {
  std::vector<size_t> results(call.args().size());
  bool all_nullable = true;
  for (size_t i = 0; i < results.size(); ++i) {
    results[i] = i;
    all_nullable &= call.arg(i).type().nullable;
  }
  BindResults(call, context, results, false);
  types::DataType type = call.type();
  type.nullable = all_nullable;
  call.set_type(type);
}

Value EvalCoalesce(const FunctionCall& call, EvalContext& context) {
  for (size_t i = 0; i < call.args().size(); ++i) {
    const Value value = EvalBranch(call, i, context);
    if (!value.is_null()) return value;
  }
  return Value::Null();
}

struct NullIfState final : ComparisonState {
  /// MySQL evaluates the first argument again for the result. That must not repeat a Lambda call.
  bool evaluates_twice = true;
};

void BindNullIf(FunctionCall& call, BindContext& context) {
  BindResults(call, context, {0}, true);
  if (call.type().IsTemporal()) {  // MySQL returns this as a string.
    call.set_type({.id = types::TypeId::kVarchar,
                   .length = types::DisplayLength(call.type()),
                   .collation = types::FindCollation("latin1_swedish_ci")});
    call.set_coercibility(4);
  } else if (call.type().id == types::TypeId::kYear &&
             dynamic_cast<const plan::ColumnExpr*>(&call.arg(0)) != nullptr) {
    // The result is an integer that keeps the four digits of the column.
    types::DataType type{.id = types::TypeId::kSmallInt, .length = 4};
    type.is_unsigned = type.zerofill = true;
    call.set_type(type);
  }
  auto state = std::make_unique<NullIfState>();
  state->evaluates_twice = context.memory == nullptr || context.memory->external_call_count == 0;
  state->comparisons.emplace_back(call, 0, 1, context);
  call.set_state(std::move(state));
}

Value EvalNullIf(const FunctionCall& call, EvalContext& context) {
  const Value x = call.EvalArg(0, context);
  if (x.is_null()) return x;
  const Value y = call.EvalArg(1, context);
  const auto& state = static_cast<const NullIfState&>(*call.state());
  if (!y.is_null() && state.comparisons[0].Equal(x, y, context)) return Value::Null();
  return state.evaluates_twice ? EvalBranch(call, 0, context) : BranchResult(call, 0, x, context);
}

constexpr FunctionDef kControlTable[] = {
    {"case", 2, -1, BindCaseWhen, EvalCaseWhen},
    {"coalesce", 1, -1, BindCoalesce, EvalCoalesce},
    {"if", 3, 3, BindIf, EvalIf},
    {"ifnull", 2, 2, BindCoalesce, EvalCoalesce},
    {"nullif", 2, 2, BindNullIf, EvalNullIf},
};

}  // namespace

FunctionTable ControlFunctions() { return kControlTable; }

}  // namespace sixfold::exec
