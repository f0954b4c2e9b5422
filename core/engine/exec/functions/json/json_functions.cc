// Implements the JSON functions that create documents and extract values from them. The search
// functions are in json_search.cc, and the functions that modify documents are in json_changes.cc.
#include <algorithm>

#include "core/engine/exec/functions/json/json_arguments.h"
#include "core/engine/exec/functions/json/json_changes.h"
#include "core/engine/exec/functions/json/json_search.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/sql/ast/expression.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_print.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using types::Json;
using types::JsonPath;
using types::JsonView;
using types::TypeId;
using types::Value;

void SetJsonText(FunctionCall& call, uint64_t length) {
  constexpr uint64_t kMaxVarcharChars = 65535 / 4, kMaxMediumTextChars = 16777215 / 4;
  call.set_type({.id = length <= kMaxVarcharChars      ? TypeId::kVarchar
                       : length <= kMaxMediumTextChars ? TypeId::kMediumText
                                                       : TypeId::kLongText,
                 .length = static_cast<uint32_t>(std::min(length, kMaxComputedTextLength)),
                 .collation = types::FindCollation("utf8mb4_bin")});
  call.set_coercibility(2);
}
void BindJsonPretty(FunctionCall& call, BindContext&) { SetJsonText(call, kUnboundedTextLength); }
void BindJsonType(FunctionCall& call, BindContext&) { SetJsonText(call, 17); }
// Escaping can turn each character into six, as in \u0001.
void BindJsonQuote(FunctionCall& call, BindContext&) {
  SetJsonText(call, ArgLength(call, 0) * 6 + 2);
}
void BindJsonUnquote(FunctionCall& call, BindContext&) {
  const bool is_document = call.arg(0).type().id == TypeId::kJson;
  SetJsonText(call, is_document ? UINT32_MAX / 4 : ArgLength(call, 0));
}
void BindJsonNumber(FunctionCall& call, BindContext&) { BindNullableInt(call, 21); }
void BindJsonBool(FunctionCall& call, BindContext&) { BindBool(call); }
// Binds a predicate whose result MySQL describes as a nullable integer of full width.
void BindJsonPredicate(FunctionCall& call, BindContext&) {
  BindBool(call);
  types::DataType type = call.type();
  type.nullable = true;
  type.length = 21;
  call.set_type(std::move(type));
}

// Functions that create or quote JSON values.

Value EvalJsonArray(const FunctionCall& call, EvalContext& context) {
  Json array = Json::Array();
  for (size_t i = 0; i < call.args().size(); ++i) array.items.push_back(ValueArg(call, i, context));
  return JsonResult(context, array);
}

void BindJsonObject(FunctionCall& call, BindContext& context) {
  if (call.args().size() % 2 != 0)
    throw MakeError(ErrorCode::kWrongParamcountToNativeFct, "JSON_OBJECT");
  BindJson(call, context);
}

Value EvalJsonObject(const FunctionCall& call, EvalContext& context) {
  Json object = Json::Object();
  for (size_t i = 0; i < call.args().size(); i += 2) {
    const Value key = call.EvalArg(i, context);
    if (key.is_null()) throw MakeError(ErrorCode::kJsonDocumentNullKey);
    RequireNonBinary(call.arg(i).type());
    const std::string_view text =
        types::ToTextIn(key, call.arg(i).type(), types::kUtf8mb4Charset, ConversionOf(context));
    object.SetMember(text, ValueArg(call, i + 1, context));
  }
  return JsonResult(context, object);
}

Value EvalJsonQuote(const FunctionCall& call, EvalContext& context) {
  const Value value = call.EvalArg(0, context);
  if (value.is_null()) return value;
  if (!value.is_string()) throw MakeError(ErrorCode::kIncorrectType, "1", "json_quote");
  RequireNonBinary(call.arg(0).type());
  std::string quoted;
  types::AppendJsonString(
      types::ToTextIn(value, call.arg(0).type(), types::kUtf8mb4Charset, ConversionOf(context)),
      &quoted);
  return TextResult(context, quoted);
}

Value EvalJsonUnquote(const FunctionCall& call, EvalContext& context) {
  const Value value = call.EvalArg(0, context);
  if (value.is_null()) return value;
  if (value.kind() == types::ValueKind::kJson) {
    const JsonView json(value.bytes());
    if (json.type() == Json::Type::kString) return Value::String(json.text());
    return TextResult(context, types::UnquotedJson(json));
  }
  if (!value.is_string()) throw MakeError(ErrorCode::kIncorrectType, "1", "json_unquote");
  const std::string_view text =
      types::ToTextIn(value, call.arg(0).type(), types::kUtf8mb4Charset, ConversionOf(context));
  if (text.size() < 2 || text.front() != '"' || text.back() != '"') return Value::String(text);
  Json json;
  std::string error;
  size_t error_at;
  if (!types::ParseJson(text, &json, &error, &error_at))
    throw MakeError(ErrorCode::kInvalidJsonTextInParam, 1, "json_unquote", error, error_at);
  return TextResult(context, json.text);
}

// Functions that extract values and attributes.

Value EvalJsonExtract(const FunctionCall& call, EvalContext& context) {
  // JSON_LENGTH also calls this function, and its errors must name json_extract too.
  const std::optional<JsonView> document = ViewOfDocument(
      call.EvalArg(0, context), call.arg(0).type(), 1, "json_extract", ConversionOf(context));
  if (!document) return Value::Null();
  Json matches = Json::Array();
  for (size_t i = 1; i < call.args().size(); ++i) {
    JsonPath path;
    if (!PathArg(call, i, context, &path)) return Value::Null();
    if (call.args().size() == 2 && !path.HasWildcard()) {
      const auto found = types::FindOneInJson(*document, path, path.legs.size());
      return found ? found->ToValue(context.arena) : Value::Null();
    }
    for (const JsonView found : types::FindInJson(*document, path))
      matches.items.push_back(found.ToTree());
  }
  return matches.items.empty() ? Value::Null() : JsonResult(context, matches);
}

// Binds JSON_VALUE(document, path, ON EMPTY ..., ON ERROR ...). The result has the type that the
// binder preset in the call, or VARCHAR(512) if there is none.
void BindJsonValue(FunctionCall& call, BindContext& context) {
  types::DataType type = call.type();
  if (type.id == TypeId::kNull) {
    type = {.id = TypeId::kVarchar,
            .length = 512,
            .collation = types::FindCollation("utf8mb4_0900_bin")};
  }
  type.nullable = true;
  call.set_type(type);
  call.set_coercibility(2);
}

// Applies an ON EMPTY or ON ERROR clause: returns NULL or the default value, or throws `error`.
// `clause` is the clause's argument position, which is 2 for ON EMPTY and 4 for ON ERROR.
Value ApplyFallback(const FunctionCall& call, size_t clause, ErrorCode error,
                    EvalContext& context) {
  const auto kind = static_cast<sql::JsonFallbackKind>(call.EvalArg(clause, context).int_value());
  if (kind == sql::JsonFallbackKind::kError) {
    if (error != ErrorCode::kInvalidJsonValueForCast) throw MakeError(error, "json_value");
    throw MakeError(error, types::DataTypeName(call.type()), "json_value", 1);
  }
  if (kind != sql::JsonFallbackKind::kDefault) return Value::Null();
  const Expression& otherwise = call.arg(clause + 1);
  return types::ConvertToType(otherwise.Eval(context), otherwise.type(), call.type(),
                              ConversionOf(context));
}

// Returns the document argument of JSON_VALUE. Invalid JSON text is handled by the ON ERROR clause.
// If this returns nullopt, the call's result is in `*fallback`.
std::optional<JsonView> JsonValueDocumentArg(const FunctionCall& call, size_t on_error,
                                             EvalContext& context, Value* fallback) {
  *fallback = Value::Null();
  try {
    return DocumentArg(call, 0, context);
  } catch (const SqlError& error) {
    const auto kind =
        static_cast<sql::JsonFallbackKind>(call.EvalArg(on_error, context).int_value());
    if (error.code() != ErrorCode::kInvalidJsonTextInParam || kind == sql::JsonFallbackKind::kError)
      throw;
    context.diagnostics->Add(types::Severity::kWarning, error);
    *fallback = ApplyFallback(call, on_error, error.code(), context);
    return std::nullopt;
  }
}

Value EvalJsonValue(const FunctionCall& call, EvalContext& context) {
  constexpr size_t kOnEmpty = 2, kOnError = 4;
  Value fallback;
  JsonPath path;
  const std::optional<JsonView> document = JsonValueDocumentArg(call, kOnError, context, &fallback);
  if (!document) return fallback;
  if (!PathArg(call, 1, context, &path)) return Value::Null();
  const types::JsonViews all = types::FindInJson(*document, path);
  if (all.empty()) return ApplyFallback(call, kOnEmpty, ErrorCode::kMissingJsonValue, context);
  if (all.size() > 1) return ApplyFallback(call, kOnError, ErrorCode::kMultipleJsonValues, context);
  const JsonView found = all[0];
  if (found.type() == Json::Type::kNull) return Value::Null();
  if (call.type().id == TypeId::kJson) return found.ToValue(context.arena);
  if (found.type() == Json::Type::kBool && call.type().IsNumeric()) {
    return types::ConvertToType(Value::Int(found.integer()), {.id = TypeId::kBigInt}, call.type(),
                                ConversionOf(context));
  }
  const std::string text = types::UnquotedJson(found);
  types::Diagnostics conditions;
  types::ConversionContext conversion = ConversionOf(context);
  conversion.diagnostics = &conditions;
  const types::DataType as_text{.id = TypeId::kVarchar, .collation = &types::kUtf8mb4Collation};
  const Value value = types::ConvertToType(Value::String(context.arena->Copy(text)), as_text,
                                           call.type(), conversion);
  const bool fits = !conditions.HasValueCondition(types::Severity::kNote) &&
                    (found.IsScalar() || call.type().IsString());
  return fits ? value : ApplyFallback(call, kOnError, ErrorCode::kInvalidJsonValueForCast, context);
}

Value EvalJsonLength(const FunctionCall& call, EvalContext& context) {
  std::optional<JsonView> part;
  if (call.args().size() == 1) {
    part = DocumentArg(call, 0, context);
  } else if (const Value extracted = EvalJsonExtract(call, context); !extracted.is_null()) {
    part = JsonView(extracted.bytes());
  }
  if (!part) return Value::Null();
  return Value::Int(part->IsScalar() ? 1 : static_cast<int64_t>(part->size()));
}

size_t DepthOf(JsonView json) {
  size_t deepest = 0;
  for (size_t i = 0; i < json.size(); ++i) deepest = std::max(deepest, DepthOf(json.at(i)));
  return deepest + 1;
}

size_t StorageSizeOf(JsonView json) { return sizeof(json.tag()) + json.bytes().size(); }
size_t StorageFreeOf(JsonView json) { return json.FreeBytes(); }

template <size_t (*measure)(JsonView)>
Value EvalJsonMeasure(const FunctionCall& call, EvalContext& context) {
  const std::optional<JsonView> document = DocumentArg(call, 0, context);
  return document ? Value::Int(static_cast<int64_t>(measure(*document))) : Value::Null();
}

template <auto describe>
Value EvalJsonDescription(const FunctionCall& call, EvalContext& context) {
  const std::optional<JsonView> document = DocumentArg(call, 0, context);
  return document ? TextResult(context, describe(*document)) : Value::Null();
}

Value EvalJsonValid(const FunctionCall& call, EvalContext& context) {
  const types::DataType& type = call.arg(0).type();
  const bool may_be_json = type.id == TypeId::kJson || type.id == TypeId::kNull ||
                           (type.IsString() && !type.collation->IsBinary());
  if (!may_be_json) return Value::Bool(false);  // False even if the value is NULL.
  const Value value = call.EvalArg(0, context);
  if (value.is_null()) return value;
  if (value.kind() == types::ValueKind::kJson) return Value::Bool(true);
  Json json;
  std::string error;
  size_t error_at;
  const std::string_view text =
      types::ToTextIn(value, call.arg(0).type(), types::kUtf8mb4Charset, ConversionOf(context));
  return Value::Bool(types::ParseJson(text, &json, &error, &error_at));
}

Value EvalJsonKeys(const FunctionCall& call, EvalContext& context) {
  std::optional<JsonView> part = DocumentArg(call, 0, context);
  if (part) part = SubdocumentArg(call, 1, context, *part);
  if (!part || !part->IsObject()) return Value::Null();
  Json keys = Json::Array();
  for (size_t i = 0; i < part->size(); ++i) keys.items.push_back(Json::String(part->key(i)));
  return JsonResult(context, keys);
}

constexpr FunctionDef kJsonTable[] = {
    {"json_array", 0, -1, BindJson, EvalJsonArray},
    {"json_array_append", 3, -1, BindJson, EvalJsonArrayAppend},
    {"json_array_insert", 3, -1, BindJson, EvalJsonArrayInsert},
    {"json_contains", 2, 3, BindJsonPredicate, EvalJsonContains},
    {"json_contains_path", 3, -1, BindJsonPredicate, EvalJsonContainsPath},
    {"json_depth", 1, 1, BindJsonNumber, EvalJsonMeasure<DepthOf>},
    {"json_extract", 2, -1, BindJson, EvalJsonExtract},
    {"json_insert", 3, -1, BindJson, EvalJsonInsert},
    {"json_keys", 1, 2, BindJson, EvalJsonKeys},
    {"json_length", 1, 2, BindJsonNumber, EvalJsonLength},
    {"json_merge", 2, -1, BindJson, EvalJsonMergePreserve},
    {"json_merge_patch", 2, -1, BindJson, EvalJsonMergePatch},
    {"json_merge_preserve", 2, -1, BindJson, EvalJsonMergePreserve},
    {"json_object", 0, -1, BindJsonObject, EvalJsonObject},
    {"json_overlaps", 2, 2, BindJsonBool, EvalJsonOverlaps},
    {"json_pretty", 1, 1, BindJsonPretty, EvalJsonDescription<types::PrintJsonPretty>},
    {"json_quote", 1, 1, BindJsonQuote, EvalJsonQuote},
    {"json_remove", 2, -1, BindJson, EvalJsonRemove},
    {"json_replace", 3, -1, BindJson, EvalJsonReplace},
    {"json_search", 3, -1, BindJson, EvalJsonSearch},
    {"json_set", 3, -1, BindJson, EvalJsonSet},
    {"json_storage_free", 1, 1, BindJsonNumber, EvalJsonMeasure<StorageFreeOf>},
    {"json_storage_size", 1, 1, BindJsonNumber, EvalJsonMeasure<StorageSizeOf>},
    {"json_type", 1, 1, BindJsonType, EvalJsonDescription<types::JsonTypeName>},
    {"json_unquote", 1, 1, BindJsonUnquote, EvalJsonUnquote},
    {"json_valid", 1, 1, BindJsonPredicate, EvalJsonValid},
    {"json_value", 6, 6, BindJsonValue, EvalJsonValue},
    {"member of", 2, 2, BindJsonBool, EvalMemberOf},
};

}  // namespace

FunctionTable JsonFunctions() { return kJsonTable; }

}  // namespace sixfold::exec
