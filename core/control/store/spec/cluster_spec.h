// A ClusterSpec defines a cluster for all hosts. It has the keys of the cluster's entry in a
// configuration file, except those that each host sets for itself. It records which keys were set
// and leaves relative paths unresolved. HostFile validates it with the parser of the configuration,
// which yields the ClusterConfig for one host.
//
// All scalars are strings, as in YAML, and there are no aliases and no null values. The entries of
// a list such as `instances` are identified by their key `id` or `name`.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Holds a value of a spec, or a patch for one.
using SpecValue = nlohmann::json;

class ClusterSpec {
 public:
  ClusterSpec() = default;
  /// Takes the keys of a mapping, and converts their numbers and booleans to strings.
  explicit ClusterSpec(const SpecValue& keys) { Patch(keys); }

  const SpecValue& keys() const { return keys_; }
  /// Returns the value of a key, which is null if the key is not set.
  const SpecValue& operator[](const std::string& key) const;

  /// Applies a JSON merge patch (RFC 7396): mappings are merged, and null removes a key. In
  /// addition, a mapping patches the entries of a list by their names. It cannot add entries.
  void Patch(const SpecValue& patch);
  /// Replaces the value of a key. Null removes the key.
  void Set(const std::string& key, const SpecValue& value);

  /// Appends an entry to a list. Does nothing if the entry with that name has these values already,
  /// and returns AlreadyExists if it has others.
  Status AddEntry(const std::string& list, const SpecValue& entry);
  /// Patches the entry with this name, if there is one. Null removes it.
  void PatchEntry(const std::string& list, const std::string& name, const SpecValue& patch);

  bool operator==(const ClusterSpec&) const = default;

 private:
  SpecValue keys_ = SpecValue::object();
};

/// nlohmann::json finds these two by their names.
inline void to_json(SpecValue& json, const ClusterSpec& spec) { json = spec.keys(); }  // NOLINT
inline void from_json(const SpecValue& json, ClusterSpec& spec) {
  spec = ClusterSpec(json);
}  // NOLINT

/// Returns the `id` or `name` of an entry of a list, or an empty string if it has neither.
std::string NameOfEntry(const SpecValue& entry);
/// Returns the member of a mapping or the entry of a list with this name, or a null value.
const SpecValue& MemberOf(const SpecValue& parent, std::string_view name);

/// Converts the text of a configuration, which must have been validated, and expands its aliases.
SpecValue DocumentOf(const Config& config);
/// Returns a document as YAML.
std::string FormatYaml(const SpecValue& document);

}  // namespace sixfold::control
