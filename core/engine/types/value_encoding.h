// Encodes SQL values and data types for messages between processes. The layout is specified in
// docs/internals/formats/write-forwarding.md.
//
// The Read functions return InvalidArgument if the bytes are truncated or a field is out of range.
#pragma once

#include <string>

#include "core/base/arena.h"
#include "core/base/bytes.h"
#include "core/base/status.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::types {

void PutValue(std::string* out, const Value& value);
/// Reads a value, which points into the input of `in` or into `arena`.
StatusOr<Value> ReadValue(ByteReader& in, Arena* arena);

void PutType(std::string* out, const DataType& type);
StatusOr<DataType> ReadType(ByteReader& in);

/// Appends one byte, in which bit i is the member `flags[i]` of `object`.
void PutFlagBits(std::string* out, const auto& object, const auto& flags) {
  uint8_t bits = 0;
  for (size_t i = 0; i < flags.size(); ++i) bits |= static_cast<uint8_t>(object.*flags[i] << i);
  PutFixed(out, bits);
}

void ReadFlagBits(ByteReader& in, auto& object, const auto& flags) {
  const auto bits = in.Fixed<uint8_t>();
  for (size_t i = 0; i < flags.size(); ++i) object.*flags[i] = (bits >> i & 1) != 0;
}

}  // namespace sixfold::types
