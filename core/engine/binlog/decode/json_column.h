// Converts the JSON values of a binary log. MySQL's binary JSON format differs from Sixfold's in
// the packing of DATE and TIME values, and may have unused space after a partial update.
//
// Both functions throw ER_REPLICA_CORRUPT_EVENT (1610) or ER_INVALID_JSON_BINARY_DATA (3142) for
// malformed input.
#pragma once

#include <string_view>

#include "core/engine/types/json/json.h"

namespace sixfold::binlog {

/// Decodes a document in MySQL's binary format.
types::Json DecodeSourceJson(std::string_view document);

/// Applies the changes that a source logs with binlog_row_value_options = PARTIAL_JSON. Throws
/// ER_REPLICA_FATAL_ERROR (13117) if `document` lacks a value that they refer to.
void ApplyJsonDiffs(std::string_view diffs, types::Json* document);

}  // namespace sixfold::binlog
