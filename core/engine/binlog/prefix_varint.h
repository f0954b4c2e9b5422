// Implements the variable-length integers of the serialization library of MySQL 8.4, which tagged
// GTIDs use. The number of low 1 bits in the first byte is the number of bytes that follow. The
// bits after the first 0 bit are the value, in little-endian order.
#pragma once

#include <bit>
#include <cstdint>
#include <string>

#include "core/base/bytes.h"

namespace sixfold::binlog {

inline void PutPrefixVarint(std::string* out, uint64_t number) {
  const int bytes = (static_cast<int>(std::bit_width(number | 1)) + 6) / 7;
  if (bytes > 8) {
    out->push_back('\xff');
    return PutFixed(out, number);
  }
  const uint64_t encoded = number << bytes | ((uint64_t{1} << (bytes - 1)) - 1);
  for (int i = 0; i < bytes; ++i) out->push_back(static_cast<char>(encoded >> 8 * i));
}

/// Reads from a ByteReader or an EventReader, which reports input that is too short.
template <typename Reader>
uint64_t ReadPrefixVarint(Reader& in) {
  const auto first = in.template Fixed<uint8_t>();
  const int bytes = std::countr_one(first) + 1;
  if (bytes > 8) return in.template Fixed<uint64_t>();
  uint64_t encoded = first;
  for (int i = 1; i < bytes; ++i) encoded |= uint64_t{in.template Fixed<uint8_t>()} << 8 * i;
  return encoded >> bytes;
}

}  // namespace sixfold::binlog
