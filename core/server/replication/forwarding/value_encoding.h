// Encodes the SQL values, types and result columns that write forwarding exchanges
// (docs/internals/formats/write-forwarding.md).
//
// The Read functions return InvalidArgument if the bytes are truncated or a field is out of range.
#pragma once

#include <string>

#include "core/base/arena.h"
#include "core/base/bytes.h"
#include "core/base/status.h"
#include "core/engine/plan/result_column.h"
#include "core/engine/types/value_encoding.h"

namespace sixfold::server::forwarding {

using types::PutType;
using types::PutValue;
using types::ReadType;
using types::ReadValue;

void PutColumn(std::string* out, const plan::ResultColumn& column);
StatusOr<plan::ResultColumn> ReadColumn(ByteReader& in);

}  // namespace sixfold::server::forwarding
