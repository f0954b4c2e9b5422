// How JSON functions read documents and paths.
#pragma once

#include <optional>

#include "core/exec/functions/arguments.h"
#include "core/exec/plan_names.h"
#include "core/types/json/json.h"
#include "core/types/json/json_path.h"

namespace sixfold::exec {

/// 3144 for bytes, of which no document is made.
void RequireCharacters(const types::DataType& type);

/// A document: of JSON type, or text that is JSON (3141 where it is not, 3146 for other types),
/// whose binary form is then made in the arena. It is argument `argument` (from 1) of a function
/// that errors name. None: NULL.
std::optional<types::JsonView> ViewOfDocument(const types::Value& value,
                                              const types::DataType& type, size_t argument,
                                              std::string_view function,
                                              const types::ConversionContext& conversion);
/// Argument i, to be read.
std::optional<types::JsonView> DocumentArg(const FunctionCall& call, size_t i,
                                           EvalContext& context);
/// Argument i, to be taken apart. False: NULL.
bool TreeArg(const FunctionCall& call, size_t i, EvalContext& context, types::Json* out);
/// Any value as JSON_ARRAY takes it: text becomes a JSON string, NULL the JSON null.
types::Json ValueArg(const FunctionCall& call, size_t i, EvalContext& context);
/// A path; 3143 where it is none. False: NULL.
bool PathArg(const FunctionCall& call, size_t i, EvalContext& context, types::JsonPath* out);
/// As PathArg; 3149 where it has wildcards.
bool PlainPathArg(const FunctionCall& call, size_t i, EvalContext& context, types::JsonPath* out);
/// The part of the document that a path without wildcards names; all of it where the call has no
/// argument i. None: there is no such part, or the path is NULL.
std::optional<types::JsonView> PartArg(const FunctionCall& call, size_t i, EvalContext& context,
                                       types::JsonView document);

void BindJson(FunctionCall& call, BindContext& context);
types::Value JsonResult(EvalContext& context, const types::Json& json);

}  // namespace sixfold::exec
