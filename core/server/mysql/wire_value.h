// Encodes single values for MySQL's text and binary protocols.
#pragma once

#include <string>

#include "core/engine/types/value.h"
#include "core/protocol/row_writer.h"
#include "core/server/mysql/wire_sink.h"

namespace sixfold::server {

/// Appends `value` to a row of the text protocol. `scratch` is a reusable buffer for conversions.
void WriteTextValue(protocol::TextRow* row, const WireColumn& column, const types::Value& value,
                    std::string* scratch);
/// Appends `value` to a row of the binary protocol, converted to the type of the column if
/// necessary.
void WriteBinaryValue(protocol::BinaryRow* row, const WireColumn& column, const types::Value& value,
                      std::string* scratch);

}  // namespace sixfold::server
