#include "core/control/fleet/groups/group_change.h"

#include <absl/strings/ascii.h>

#include <algorithm>

namespace sixfold::control {
namespace {

constexpr size_t kMaxGroupNameBytes = 255;
constexpr size_t kMaxGroupTextBytes = 4096;  // As for a parameter in the configuration file.

void MergeValues(const GroupChange::Values& changes, TextMap& values) {
  for (const auto& [name, value] : changes) {
    if (value)
      values[name] = *value;
    else
      values.erase(name);
  }
}

}  // namespace

Status GroupChange::CheckSizes() const {
  if (description && description->size() > kMaxGroupTextBytes)
    return InvalidArgument("the description may have at most {} bytes", kMaxGroupTextBytes);
  for (const Values* values : {&parameters, &tags})
    for (const auto& [name, value] : *values)
      if (value && value->size() > kMaxGroupTextBytes)
        return InvalidArgument("{}: a value may have at most {} bytes", name, kMaxGroupTextBytes);
  return OkStatus();
}

TextMap GroupChange::NewValues() const {
  TextMap values;
  MergeValues(parameters, values);
  return values;
}

std::vector<ParameterChange> GroupChange::ApplyTo(ParameterGroup& group) const {
  const TextMap before = group.parameters;
  if (description) group.description = *description;
  if (reset_all) group.parameters.clear();
  MergeValues(parameters, group.parameters);
  MergeValues(tags, group.tags);
  for (const auto& [name, value] : parameters) group.apply_methods.erase(name);
  group.apply_methods.insert(apply_methods.begin(), apply_methods.end());
  std::erase_if(group.apply_methods,
                [&group](const auto& entry) { return !group.parameters.contains(entry.first); });
  ConfigChange change;
  CompareParameters("", before, group.parameters, &change);
  return change.parameters;
}

Status CheckNewGroupName(const std::string& name) {
  const auto belongs = [](char c) {
    return absl::ascii_islower(c) || absl::ascii_isdigit(c) || c == '-' || c == '.';
  };
  if (name.empty() || name.size() > kMaxGroupNameBytes || !absl::ascii_islower(name.front()) ||
      !std::ranges::all_of(name, belongs) || name.ends_with('-') || name.find("--") != name.npos)
    return InvalidArgument(
        "invalid name \"{}\" for a parameter group: expected a lowercase letter followed by "
        "lowercase letters, digits, periods and single hyphens, with at most {} characters and no "
        "hyphen at the end",
        name.substr(0, kMaxGroupNameBytes), kMaxGroupNameBytes);
  if (name.starts_with("default."))
    return InvalidArgument("names that start with \"default.\" are reserved for default groups");
  return OkStatus();
}

}  // namespace sixfold::control
