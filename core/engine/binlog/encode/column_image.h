// Encodes column types for Table_map events and column values for rows events.
#pragma once

#include <cstdint>
#include <string>

#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::binlog {

/// Returns the code of `type` in a Table_map event, and appends its metadata (0 to 2 bytes).
uint8_t AppendTypeMetadata(const types::DataType& type, std::string* metadata);

/// Appends a value of a column of type `type` in MySQL's row format. It must not be NULL.
void AppendColumnImage(const types::DataType& type, const types::Value& value, std::string* out);

}  // namespace sixfold::binlog
