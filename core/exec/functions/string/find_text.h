// Where the bytes of one text stand in another, at the start of a character.
#pragma once

#include <cstddef>
#include <string_view>

namespace sixfold::types {
struct Charset;
}

namespace sixfold::exec {

/// From `from` (the start of a character) on; npos: nowhere.
size_t FindText(const types::Charset& charset, std::string_view text, std::string_view needle,
                size_t from);
/// The last such place before `end`.
size_t FindLastText(const types::Charset& charset, std::string_view text, std::string_view needle,
                    size_t end);

}  // namespace sixfold::exec
