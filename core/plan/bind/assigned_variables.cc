#include "core/plan/bind/assigned_variables.h"

#include "core/types/names.h"

namespace sixfold::plan {
namespace {

/// Returns the name of the variable with which `text` ends, or an empty string if it does not end
/// with @ and an unquoted ASCII name.
std::string_view TrailingVariable(std::string_view text) {
  constexpr std::string_view kNameCharacters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_$.";
  while (text.ends_with(' ')) text.remove_suffix(1);
  const size_t before = text.find_last_not_of(kNameCharacters);
  if (before == std::string_view::npos || text[before] != '@') return {};
  return text.substr(before + 1);
}

}  // namespace

AssignedVariables::AssignedVariables(std::string_view text) : all_(text.empty()) {
  for (size_t at = text.find(":="); at != std::string_view::npos && !all_;
       at = text.find(":=", at + 2)) {
    const std::string_view name = TrailingVariable(text.substr(0, at));
    all_ = name.empty();
    names_.insert(LowerName(name));
  }
}

}  // namespace sixfold::plan
