// Appends the variable-length and odd-sized integers of binary log events.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sixfold::binlog {

/// Appends the low `bytes` bytes of `value`, least significant first.
inline void PutLittleEndian(std::string* out, uint64_t value, size_t bytes) {
  out->append(reinterpret_cast<const char*>(&value), bytes);
}

/// Appends the low `bytes` bytes of `value`, most significant first.
inline void PutBigEndian(std::string* out, uint64_t value, size_t bytes) {
  while (bytes-- > 0) out->push_back(static_cast<char>(value >> (8 * bytes)));
}

/// Returns the number of bytes that PutPackedInteger() appends.
inline size_t PackedIntegerBytes(uint64_t value) {
  return value < 251 ? 1 : value < (1 << 16) ? 3 : value < (1 << 24) ? 4 : 9;
}

/// Appends a length-encoded integer, as in the client/server protocol.
inline void PutPackedInteger(std::string* out, uint64_t value) {
  const size_t bytes = PackedIntegerBytes(value);
  if (bytes == 1) return out->push_back(static_cast<char>(value));
  out->push_back(bytes == 3 ? '\xfc' : bytes == 4 ? '\xfd' : '\xfe');
  PutLittleEndian(out, value, bytes - 1);
}

/// Appends the length of `text` with PutPackedInteger(), and then the text.
inline void PutPackedString(std::string* out, std::string_view text) {
  PutPackedInteger(out, text.size());
  out->append(text);
}

}  // namespace sixfold::binlog
