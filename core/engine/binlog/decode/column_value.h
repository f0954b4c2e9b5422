// Decodes the value of one column in a row image.
#pragma once

#include "core/base/arena.h"
#include "core/engine/binlog/decode/event_reader.h"
#include "core/engine/binlog/decode/table_map.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/value.h"

namespace sixfold::binlog {

/// Reads a value that is not NULL. The result points into the input or into `arena`. An event does
/// not have all attributes of a column, so these types are left for the caller to complete:
///
///   integers    kUint with the bits as stored, whether or not the column is signed
///   ENUM, SET   kUint with the index or the bit mask
///   BINARY      kString without the trailing zero bytes
///
/// Throws ER_REPLICA_CORRUPT_EVENT (1610) if the value is outside the range of its type.
types::Value ReadColumnValue(const SourceColumn& column, EventReader& in, Arena* arena);

/// Returns `packed` if it is a valid datetime in the form of core/engine/types/temporal/temporal.h,
/// and throws ER_REPLICA_CORRUPT_EVENT (1610) otherwise.
int64_t CheckedDatetime(int64_t packed);
/// Converts a TIME from MySQL's packed form to microseconds, and throws like CheckedDatetime().
int64_t MicrosOfPackedTime(int64_t packed);
/// Decodes a DECIMAL(precision, scale) that fills `bytes`, and throws like CheckedDatetime().
types::Decimal CheckedDecimal(std::string_view bytes, int precision, int scale);

}  // namespace sixfold::binlog
