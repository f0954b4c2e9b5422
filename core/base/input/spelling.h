// Suggests the name that a user has probably mistyped.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace sixfold {

/// Returns the first of the names that need the fewest edits to become `typed`. Returns an empty
/// string if each differs in more than a third of its characters.
std::string ClosestName(std::string_view typed, const std::vector<std::string>& names);

/// Returns ". Did you mean NAME?", which ends a message, or an empty string if `name` is empty.
std::string DidYouMean(std::string_view name);

}  // namespace sixfold
