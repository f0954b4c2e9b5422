// Rewrites the numbers in a JSON text without parsing the document.
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace sixfold::types {

/// Returns `text` with each number replaced by the result of `rewrite`.
std::string RewriteJsonNumbers(std::string_view text,
                               const std::function<std::string(std::string_view)>& rewrite);

/// Returns the text of the value that MySQL reads from a valid JSON number. MySQL uses the "normal
/// precision" of RapidJSON, which scales the digits by a power of ten and so rounds twice.
std::string JsonNumberAsMySqlReadsIt(std::string_view number);

}  // namespace sixfold::types
