#include "core/engine/exec/functions/json/json_arguments.h"

#include "core/engine/types/convert.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

using types::Json;
using types::JsonPath;
using types::JsonView;
using types::TypeId;
using types::Value;

void RequireNonBinary(const types::DataType& type) {
  const bool is_bytes = type.collation != nullptr && type.collation->IsBinary();
  if (is_bytes || type.id == TypeId::kBit)
    throw MakeError(ErrorCode::kInvalidJsonCharset, "binary");
}

namespace {

Json ParsedDocument(const Value& value, const types::DataType& type, size_t argument,
                    std::string_view function, const types::ConversionContext& conversion) {
  if (!value.is_string() || type.id == TypeId::kEnum || type.id == TypeId::kSet)
    throw MakeError(ErrorCode::kInvalidTypeForJson, argument, function);
  RequireNonBinary(type);
  Json json;
  std::string error;
  size_t error_at;
  const std::string_view text = types::ToTextIn(value, type, types::kUtf8mb4Charset, conversion);
  if (!types::ParseJson(text, &json, &error, &error_at))
    throw MakeError(ErrorCode::kInvalidJsonTextInParam, argument, function, error, error_at);
  return json;
}

}  // namespace

std::optional<JsonView> ViewOfDocument(const Value& value, const types::DataType& type,
                                       size_t argument, std::string_view function,
                                       const types::ConversionContext& conversion) {
  if (value.is_null()) return std::nullopt;
  if (value.kind() == types::ValueKind::kJson) return JsonView(value.bytes());
  const Json parsed = ParsedDocument(value, type, argument, function, conversion);
  return JsonView(types::JsonValue(parsed, conversion.arena).bytes());
}

std::optional<JsonView> DocumentArg(const FunctionCall& call, size_t i, EvalContext& context) {
  return ViewOfDocument(call.EvalArg(i, context), call.arg(i).type(), i + 1, call.def().name,
                        ConversionOf(context));
}

bool TreeArg(const FunctionCall& call, size_t i, EvalContext& context, Json* out) {
  const Value value = call.EvalArg(i, context);
  if (value.is_null()) return false;
  *out = value.kind() == types::ValueKind::kJson
             ? JsonView(value.bytes()).ToTree()
             : ParsedDocument(value, call.arg(i).type(), i + 1, call.def().name,
                              ConversionOf(context));
  return true;
}

Json ValueArg(const FunctionCall& call, size_t i, EvalContext& context) {
  const Value value = call.EvalArg(i, context);
  const Expression& arg = call.arg(i);
  return types::ToJson(value, arg.type(), ConversionOf(context));
}

bool PathArg(const FunctionCall& call, size_t i, EvalContext& context, JsonPath* out) {
  const Value value = call.EvalArg(i, context);
  if (value.is_null()) return false;
  size_t error_at;
  const std::string_view text =
      types::ToTextIn(value, call.arg(i).type(), types::kUtf8mb4Charset, ConversionOf(context));
  if (!types::ParseJsonPath(text, out, &error_at))
    throw MakeError(ErrorCode::kInvalidJsonPath, error_at);
  return true;
}

bool WildcardFreePathArg(const FunctionCall& call, size_t i, EvalContext& context, JsonPath* out) {
  if (!PathArg(call, i, context, out)) return false;
  if (out->HasWildcard()) throw MakeError(ErrorCode::kInvalidJsonPathWildcard);
  return true;
}

std::optional<JsonView> SubdocumentArg(const FunctionCall& call, size_t i, EvalContext& context,
                                       JsonView document) {
  if (call.args().size() <= i) return document;
  JsonPath path;
  if (!WildcardFreePathArg(call, i, context, &path)) return std::nullopt;
  return types::FindOneInJson(document, path, path.legs.size());
}

void BindJson(FunctionCall& call, BindContext&) {
  call.set_type({.id = TypeId::kJson});
  call.set_coercibility(2);
}

Value JsonResult(EvalContext& context, const Json& json) {
  return types::JsonValue(json, context.arena);
}

}  // namespace sixfold::exec
