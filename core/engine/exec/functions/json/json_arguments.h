// Provides the functions with which JSON functions read documents and paths from their arguments
// and return JSON results.
#pragma once

#include <optional>

#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/types/json/json.h"
#include "core/engine/types/json/json_path.h"

namespace sixfold::exec {

/// Throws ER_INVALID_JSON_CHARSET (3144) if `type` is a binary string or BIT, from which no JSON
/// document can be created.
void RequireNonBinary(const types::DataType& type);

/// Returns a view of `value` as a JSON document, or nullopt if it is NULL. A string is parsed, and
/// its binary form is allocated in the arena.
///
/// Throws ER_INVALID_JSON_TEXT_IN_PARAM (3141) if a string is not valid JSON,
/// ER_INVALID_JSON_CHARSET (3144) for a binary string, and ER_INVALID_TYPE_FOR_JSON (3146) for
/// other types. The messages name `function` and the 1-based position `argument`.
std::optional<types::JsonView> ViewOfDocument(const types::Value& value,
                                              const types::DataType& type, size_t argument,
                                              std::string_view function,
                                              const types::ConversionContext& conversion);
/// Returns a read-only view of argument `i`, or nullopt if it is NULL. Throws the same errors as
/// ViewOfDocument().
std::optional<types::JsonView> DocumentArg(const FunctionCall& call, size_t i,
                                           EvalContext& context);
/// Reads argument `i` as a mutable JSON tree. Returns false if it is NULL. Throws the same errors
/// as ViewOfDocument().
bool TreeArg(const FunctionCall& call, size_t i, EvalContext& context, types::Json* out);
/// Converts argument `i` to JSON as JSON_ARRAY does: a string becomes a JSON string, and NULL
/// becomes the JSON null.
types::Json ValueArg(const FunctionCall& call, size_t i, EvalContext& context);
/// Parses argument `i` as a JSON path. Returns false if it is NULL. Throws ER_INVALID_JSON_PATH
/// (3143) if the path is invalid.
bool PathArg(const FunctionCall& call, size_t i, EvalContext& context, types::JsonPath* out);
/// Parses argument `i` like PathArg(), but also throws ER_INVALID_JSON_PATH_WILDCARD (3149) if the
/// path contains a wildcard.
bool WildcardFreePathArg(const FunctionCall& call, size_t i, EvalContext& context,
                         types::JsonPath* out);
/// Returns the part of `document` selected by the path in argument `i`, which must not contain
/// wildcards. Returns the whole document if the call has no argument `i`, and nullopt if the path
/// is NULL or selects nothing.
std::optional<types::JsonView> SubdocumentArg(const FunctionCall& call, size_t i,
                                              EvalContext& context, types::JsonView document);

/// Sets the result type to JSON.
void BindJson(FunctionCall& call, BindContext& context);
/// Serializes `json` into the arena and returns it as a JSON value.
types::Value JsonResult(EvalContext& context, const types::Json& json);

}  // namespace sixfold::exec
