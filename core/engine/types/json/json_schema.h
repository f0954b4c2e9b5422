// Validates a JSON document against a JSON Schema. Like MySQL's JSON_SCHEMA_VALID, it follows
// version 4 of the specification.
#pragma once

#include <optional>
#include <string>

#include "core/engine/types/json/json.h"

namespace sixfold::types {

/// The reason why a document is invalid. The locations are JSON pointers such as "#/a/0".
struct SchemaFailure {
  std::string document_location;
  std::string schema_location;
  std::string keyword;  // The keyword that failed, such as "required" or "maximum".
};

/// Returns the first validation failure, or nullopt if `document` is valid. Ignores unknown
/// keywords.
///
/// Throws ER_NOT_SUPPORTED_YET (1235) if a $ref points outside `schema`, and
/// ER_JSON_DOCUMENT_TOO_DEEP (3157) if references are nested more than 64 deep. A pattern that
/// backtracks too much causes ER_REGEXP_TIME_OUT (3699) or ER_REGEXP_STACK_OVERFLOW (3698).
std::optional<SchemaFailure> ValidateJson(const Json& schema, const Json& document);

}  // namespace sixfold::types
