// Trims whitespace from short strings, such as the names and options in a list.
#pragma once

#include <string_view>

namespace sixfold::types {

/// Returns `text` without leading and trailing ASCII whitespace.
inline std::string_view TrimWhitespace(std::string_view text) {
  constexpr std::string_view kWhitespace = " \t\n\v\f\r";
  const size_t begin = text.find_first_not_of(kWhitespace);
  if (begin == std::string_view::npos) return text.substr(text.size());
  return text.substr(begin, text.find_last_not_of(kWhitespace) + 1 - begin);
}

}  // namespace sixfold::types
