// Provides substring search in linear time. std::string_view::find() is quadratic in the worst
// case.
#pragma once

#include <cstring>
#include <string_view>

namespace sixfold::types {

/// Returns the same result as `text.find(needle, from)`.
inline size_t FindBytes(std::string_view text, std::string_view needle, size_t from) {
  if (needle.size() <= 1 || from >= text.size()) return text.find(needle, from);
  const void* const found =
      ::memmem(text.data() + from, text.size() - from, needle.data(), needle.size());
  return found == nullptr ? std::string_view::npos : static_cast<const char*>(found) - text.data();
}

}  // namespace sixfold::types
