// Provides bytewise substring search that matches only at character boundaries.
#pragma once

#include <cstddef>
#include <string_view>

namespace sixfold::types {
struct Charset;
}

namespace sixfold::exec {

/// Returns the byte offset of the first occurrence of `needle` in `text` at or after `from`, or
/// npos if there is none. `from` must be at a character boundary.
size_t FindText(const types::Charset& charset, std::string_view text, std::string_view needle,
                size_t from);
/// Returns the byte offset of the last occurrence of `needle` that ends at or before `end`, or npos
/// if there is none.
size_t FindLastText(const types::Charset& charset, std::string_view text, std::string_view needle,
                    size_t end);

}  // namespace sixfold::exec
