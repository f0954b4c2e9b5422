#include "core/engine/plan/bind/state/assigned_variables.h"

#include "core/engine/types/names.h"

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

/// Returns true if `text` may call LAST_INSERT_ID() with an argument.
bool SetsLastInsertId(std::string_view text) {
  constexpr std::string_view kName = "last_insert_id";
  const std::string lower = LowerName(text);
  for (size_t at = lower.find(kName); at != std::string::npos; at = lower.find(kName, at + 1)) {
    if (lower.compare(at + kName.size(), 2, "()") != 0) return true;
  }
  return false;
}

}  // namespace

AssignedVariables::AssignedVariables(std::string_view text) : all_(text.empty()) {
  // The value of LAST_INSERT_ID() counts as a variable, under a name that needs quotes in SQL.
  if (SetsLastInsertId(text)) names_.insert("last_insert_id()");
  for (size_t at = text.find(":="); at != std::string_view::npos && !all_;
       at = text.find(":=", at + 2)) {
    const std::string_view name = TrailingVariable(text.substr(0, at));
    all_ = name.empty();
    names_.insert(LowerName(name));
  }
}

}  // namespace sixfold::plan
