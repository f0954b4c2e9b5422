// Implements the internal functions behind multi-valued indexes. CAST(... AS type ARRAY) computes
// the value of the index's hidden column (see core/engine/types/key_array.h). Conditions that the
// index can answer are rewritten as conditions on that column (see
// core/engine/plan/optimize/access/array_conditions.h).
//
// - "cast array" (document, index) builds the key array of a document. The binder stores the
//   element type in the call's type before binding. `index` is the index name for error messages.
// - "searched elements" (value, function, n) builds the key array of a constant that was written as
//   argument n of `function`. An element that no row can contain becomes an empty key.
// - "array has", "array has any" and "array has all" (column, searched elements) test the column.
#include <algorithm>

#include "core/engine/exec/functions/json/json_arguments.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_print.h"
#include "core/engine/types/key_array.h"

namespace sixfold::exec {
namespace {

using types::ElementStatus;
using types::Json;
using types::JsonView;
using types::Value;

struct ElementsState final : CallState {
  explicit ElementsState(types::DataType elements) : type(std::move(elements)) {}
  types::DataType type;
};

const types::DataType& ElementsOf(const FunctionCall& call) {
  return static_cast<const ElementsState&>(*call.state()).type;
}

void BindArray(FunctionCall& call, BindContext&) {
  call.set_state(std::make_unique<ElementsState>(call.type()));
  call.set_type(types::KeyArrayType());
}

std::string_view LiteralText(const FunctionCall& call, size_t i) {
  return static_cast<const plan::LiteralExpr&>(call.arg(i)).value().bytes();
}

[[noreturn]] void ThrowElementError(ElementStatus fit, std::string_view index, uint64_t row) {
  switch (fit) {
    case ElementStatus::kNested:
      throw MakeError(ErrorCode::kWrongMviValue, index);
    case ElementStatus::kExceeds64Bits:
      throw MakeError(ErrorCode::kJsonValueOutOfRangeForFuncIndex, index);
    case ElementStatus::kOutOfRange:
      throw MakeError(ErrorCode::kWarnDataOutOfRangeFunctionalIndex, index, row);
    case ElementStatus::kInvalidTemporal:
      throw MakeError(ErrorCode::kWarnDataTruncatedFunctionalIndex, index, row);
    case ElementStatus::kTooLong:
      throw MakeError(ErrorCode::kFunctionalIndexDataIsTooLong, index);
    default:
      throw MakeError(ErrorCode::kInvalidJsonValueForFuncIndex, index);
  }
}

Value ArrayResult(EvalContext& context, std::vector<std::string> keys) {
  return Value::String(context.arena->Copy(types::PackKeyArray(std::move(keys))));
}

/// Returns the elements of an array. Any other value is treated as an array of one element.
types::JsonViews ElementsIn(JsonView json) {
  if (!json.IsArray()) return {json};
  types::JsonViews items;
  for (size_t i = 0; i < json.size(); ++i) items.push_back(json.at(i));
  return items;
}

Value EvalCastArray(const FunctionCall& call, EvalContext& context) {
  const std::optional<JsonView> document = ViewOfDocument(
      call.EvalArg(0, context), call.arg(0).type(), 1, "cast_as_array", ConversionOf(context));
  if (!document) return Value::Null();
  if (document->IsObject() || document->type() == Json::Type::kBool) {
    throw MakeError(ErrorCode::kNotSupportedYet,
                    fmt::format("CAST-ing JSON {} type to array", types::JsonTypeName(*document)));
  }
  std::vector<std::string> keys;
  for (const JsonView element : ElementsIn(*document)) {
    const ElementStatus fit =
        types::AddElement(element, ElementsOf(call), ConversionOf(context), &keys);
    if (fit != ElementStatus::kOk)
      ThrowElementError(fit, LiteralText(call, 1), context.diagnostics->row());
  }
  return ArrayResult(context, std::move(keys));
}

/// Returns the elements that the non-NULL constant `value` searches for.
types::JsonViews SearchedElementsOf(const FunctionCall& call, const Value& value,
                                    EvalContext& context) {
  const std::string_view function = LiteralText(call, 1);
  const types::DataType& type = call.arg(0).type();
  if (function == "member of")
    return {JsonView(types::ToJsonValue(value, type, ConversionOf(context)).bytes())};
  const auto argument = static_cast<size_t>(call.EvalArg(2, context).int_value());
  return ElementsIn(ViewOfDocument(value, type, argument, function, ConversionOf(context)).value());
}

Value EvalSearchedElements(const FunctionCall& call, EvalContext& context) {
  const Value value = call.EvalArg(0, context);
  if (value.is_null()) return value;
  std::vector<std::string> keys;
  for (const JsonView element : SearchedElementsOf(call, value, context)) {
    if (types::AddElement(element, ElementsOf(call), ConversionOf(context), &keys) !=
        ElementStatus::kOk)
      keys.emplace_back();
  }
  return ArrayResult(context, std::move(keys));
}

void BindArrayHas(FunctionCall& call, BindContext&) {
  call.set_type({.id = types::TypeId::kBigInt, .is_boolean = true, .length = 1});
}

template <bool all>
Value EvalArrayHas(const FunctionCall& call, EvalContext& context) {
  const Value array = call.EvalArg(0, context);
  const Value searched = call.EvalArg(1, context);
  if (array.is_null() || searched.is_null()) return Value::Null();
  const auto elements = types::UnpackKeyArray(array.bytes());
  const auto wanted = types::UnpackKeyArray(searched.bytes());
  const auto is_present = [&](std::string_view element) {
    return std::binary_search(elements.begin(), elements.end(), element);
  };
  return Value::Bool(all ? std::all_of(wanted.begin(), wanted.end(), is_present)
                         : std::any_of(wanted.begin(), wanted.end(), is_present));
}

constexpr FunctionDef kKeyArrayTable[] = {
    {"array has", 2, 2, BindArrayHas, EvalArrayHas<false>},
    {"array has all", 2, 2, BindArrayHas, EvalArrayHas<true>},
    {"array has any", 2, 2, BindArrayHas, EvalArrayHas<false>},
    {"cast array", 2, 2, BindArray, EvalCastArray},
    {"searched elements", 3, 3, BindArray, EvalSearchedElements},
};

}  // namespace

FunctionTable KeyArrayFunctions() { return kKeyArrayTable; }

}  // namespace sixfold::exec
