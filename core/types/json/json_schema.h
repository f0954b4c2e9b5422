// Validation of a JSON document by a JSON Schema (draft 4, as JSON_SCHEMA_VALID knows it).
//
// Failures name the place in the document and in the schema as JSON pointers ("#/a/0"). References
// ($ref) may point into the same schema only; others throw 1235.
#pragma once

#include <optional>
#include <string>

#include "core/types/json/json.h"

namespace sixfold::types {

struct SchemaFailure {
  std::string document_location;
  std::string schema_location;
  std::string keyword;  // "required", "maximum" …
};

/// Nothing where the document is valid. Unknown keywords are ignored.
std::optional<SchemaFailure> ValidateJson(const Json& schema, const Json& document);

}  // namespace sixfold::types
