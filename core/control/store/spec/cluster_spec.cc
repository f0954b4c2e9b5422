#include "core/control/store/spec/cluster_spec.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>

#include "core/base/input/units.h"
#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

/// Returns true if users choose the keys of this mapping, which then do not name units.
bool HasUserKeys(std::string_view name) {
  return name == "tags" || name == "annotations" || name == "parameters";
}

/// Stores sizes and durations without their units, so that equal values compare equal and an older
/// release can read them.
void PatchSpecValue(SpecValue& target, const SpecValue& patch, bool user_keys = false);

void PatchListEntry(SpecValue& list, const std::string& name, const SpecValue& patch) {
  for (size_t i = 0; i < list.size(); ++i) {
    if (NameOfEntry(list[i]) != name) continue;
    return patch.is_null() ? list.erase(i) : PatchSpecValue(list[i], patch);
  }
}

void PatchSpecValue(SpecValue& target, const SpecValue& patch, bool user_keys) {
  if (patch.is_array()) {
    target = SpecValue::array();
    for (const SpecValue& element : patch)
      PatchSpecValue(target.emplace_back(), element, user_keys);
  } else if (!patch.is_object()) {
    target = patch.is_string() ? patch : SpecValue(FormatJson(patch));
  } else if (target.is_array() && !target.empty() && target[0].is_object()) {
    for (const auto& [name, entry] : patch.items()) PatchListEntry(target, name, entry);
  } else {
    if (!target.is_object()) target = SpecValue::object();
    for (const auto& [key, value] : patch.items()) {
      if (value.is_null()) {
        target.erase(key);
      } else if (value.is_string() && !user_keys) {
        target[key] = WithoutUnit(key, value.get<std::string>());
      } else {
        PatchSpecValue(target[key], value, user_keys || HasUserKeys(key));
      }
    }
  }
}

SpecValue SpecValueOfYaml(const YAML::Node& node) {
  if (!node.IsMap() && !node.IsSequence()) return node.Scalar();
  SpecValue value = node.IsMap() ? SpecValue::object() : SpecValue::array();
  for (const auto& child : node) {
    if (node.IsSequence()) {
      value.push_back(SpecValueOfYaml(child));
    } else if (!child.second.IsNull()) {
      value[child.first.Scalar()] = SpecValueOfYaml(child.second);
    }
  }
  return value;
}

/// Other parsers would take an unquoted word such as ON for a boolean, and 1:30 for a number.
void EmitYamlScalar(const std::string& text, YAML::Emitter& out) {
  const auto is_plain = [](unsigned char c) {
    return absl::ascii_isalnum(c) || c >= 0x80 || std::string_view("-_./").contains(c);
  };
  const auto equals = [&text](const char* word) { return absl::EqualsIgnoreCase(text, word); };
  if (!std::ranges::all_of(text, is_plain) ||
      std::ranges::any_of(std::array{"on", "off", "yes", "no", "---", "..."}, equals))
    out << YAML::DoubleQuoted;
  out << text;
}

void EmitYaml(const SpecValue& value, YAML::Emitter& out) {
  if (value.is_string()) return EmitYamlScalar(value, out);
  if (value.empty() || (value.is_array() && value[0].is_string())) out << YAML::Flow;
  if (value.is_array()) {
    out << YAML::BeginSeq;
    for (const SpecValue& element : value) EmitYaml(element, out);
    out << YAML::EndSeq;
    return;
  }
  out << YAML::BeginMap;
  for (const bool names : {true, false}) {
    for (const auto& [key, member] : value.items()) {
      if ((key == "id" || key == "name") != names) continue;
      EmitYamlScalar(key, out);
      EmitYaml(member, out);
    }
  }
  out << YAML::EndMap;
}

}  // namespace

const SpecValue& ClusterSpec::operator[](const std::string& key) const {
  return MemberOf(keys_, key);
}

void ClusterSpec::Patch(const SpecValue& patch) {
  if (patch.is_object()) PatchSpecValue(keys_, patch);
}

void ClusterSpec::Set(const std::string& key, const SpecValue& value) {
  const SpecValue patch{{key, value}};  // `value` may be a part of the value that it replaces.
  keys_.erase(key);
  Patch(patch);
}

Status ClusterSpec::AddEntry(const std::string& list, const SpecValue& entry) {
  const std::string name = NameOfEntry(entry);
  const SpecValue& existing = MemberOf((*this)[list], name);
  SpecValue patched = existing;
  PatchSpecValue(patched, entry);
  if (!existing.is_null())
    return patched == existing ? OkStatus() : AlreadyExists("{} already exists in {}", name, list);
  keys_[list].push_back(std::move(patched));
  return OkStatus();
}

void ClusterSpec::PatchEntry(const std::string& list, const std::string& name,
                             const SpecValue& patch) {
  if ((*this)[list].is_array()) PatchListEntry(keys_[list], name, patch);
}

std::string NameOfEntry(const SpecValue& entry) {
  for (const char* key : {"id", "name"})
    if (entry.contains(key) && entry[key].is_string()) return entry[key];
  return "";
}

const SpecValue& MemberOf(const SpecValue& parent, std::string_view name) {
  static const SpecValue kAbsent;
  if (!parent.is_array()) return parent.contains(name) ? parent[name] : kAbsent;
  for (const SpecValue& entry : parent)
    if (NameOfEntry(entry) == name) return entry;
  return kAbsent;
}

SpecValue DocumentOf(const Config& config) { return SpecValueOfYaml(YAML::Load(config.text)); }

std::string FormatYaml(const SpecValue& document) {
  YAML::Emitter out;
  EmitYaml(document, out);
  return std::string(out.c_str(), out.size()) + "\n";
}

}  // namespace sixfold::control
