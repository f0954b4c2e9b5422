// Implements JSON_SCHEMA_VALID and JSON_SCHEMA_VALIDATION_REPORT.
#include "core/engine/exec/functions/json/json_arguments.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_print.h"
#include "core/engine/types/json/json_schema.h"

namespace sixfold::exec {
namespace {

using types::Json;
using types::Value;

// Reads argument `i` with temporal and binary values converted to strings, because a schema knows
// only the standard JSON types. Returns false if the argument is NULL.
bool PlainTreeArg(const FunctionCall& call, size_t i, EvalContext& context, Json* out) {
  const std::optional<types::JsonView> document = DocumentArg(call, i, context);
  if (document) *out = types::ParsePrintedJson(types::PrintJson(*document));
  return document.has_value();
}

// Validates argument 1 against the schema in argument 0. Returns false if either is NULL.
bool Validate(const FunctionCall& call, EvalContext& context,
              std::optional<types::SchemaFailure>* failure) {
  Json schema, document;
  if (!PlainTreeArg(call, 0, context, &schema)) return false;
  if (schema.type != Json::Type::kObject)
    throw MakeError(ErrorCode::kInvalidJsonType, 1, call.def().name, "object");
  if (!PlainTreeArg(call, 1, context, &document)) return false;
  *failure = types::ValidateJson(schema, document);
  return true;
}

void BindValid(FunctionCall& call, BindContext&) { BindBool(call); }

Value EvalValid(const FunctionCall& call, EvalContext& context) {
  std::optional<types::SchemaFailure> failure;
  return Validate(call, context, &failure) ? Value::Bool(!failure) : Value::Null();
}

Value EvalReport(const FunctionCall& call, EvalContext& context) {
  std::optional<types::SchemaFailure> failure;
  if (!Validate(call, context, &failure)) return Value::Null();
  Json report = Json::Object();
  report.SetMember("valid", Json::Bool(!failure));
  if (!failure) return JsonResult(context, report);
  report.SetMember(
      "reason", Json::String(fmt::format("The JSON document location '{}' failed requirement '{}' "
                                         "at JSON Schema location '{}'",
                                         failure->document_location, failure->keyword,
                                         failure->schema_location)));
  report.SetMember("schema-location", Json::String(failure->schema_location));
  report.SetMember("document-location", Json::String(failure->document_location));
  report.SetMember("schema-failed-keyword", Json::String(failure->keyword));
  return JsonResult(context, report);
}

constexpr FunctionDef kJsonSchemaTable[] = {
    {"json_schema_valid", 2, 2, BindValid, EvalValid},
    {"json_schema_validation_report", 2, 2, BindJson, EvalReport},
};

}  // namespace

FunctionTable JsonSchemaFunctions() { return kJsonSchemaTable; }

}  // namespace sixfold::exec
