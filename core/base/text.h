// Truncates UTF-8 text to a byte limit.
#pragma once

#include <cstddef>
#include <string_view>

namespace sixfold {

/// Returns the longest prefix of `text` that has at most `max_bytes` bytes and does not split a
/// character.
inline std::string_view TruncateUtf8(std::string_view text, size_t max_bytes) {
  if (text.size() <= max_bytes) return text;
  size_t size = max_bytes;
  while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xC0) == 0x80) --size;
  return text.substr(0, size);
}

}  // namespace sixfold
