// ClusterMembers builds the lists `instances` and `endpoints` of a new run-time cluster.
//
// A list in the overrides replaces the inherited one. An instance may omit `az`, and
// `endpoint: true` gives it an instance endpoint. Every endpoint gets a new address. The readers of
// auto scaling are not inherited, and if the instances are replaced, neither are the endpoints that
// may name them. An endpoint whose name begins with the source's ID is renamed after the new one.
//
// The functions may throw YAML::Exception.
#pragma once

#include <yaml-cpp/yaml.h>

#include <string>
#include <vector>

#include "core/control/lifecycle/cluster_definition.h"
#include "core/control/reconfigure/cluster_patch.h"

namespace sixfold::control {

/// Merges a value of a patch into a mapping.
void MergeYamlKey(YAML::Node mapping, const std::string& key, const ClusterPatch& value);
/// Appends an entry on a line of its own, which is the layout that ConfigEdit can change.
void AppendYamlEntry(YAML::Node list, YAML::Node entry);

class ClusterMembers {
 public:
  /// Returns true for the keys of a patch that this class applies.
  static bool IsMemberKey(const std::string& key);
  /// `node` is the entry of `source` in its configuration file.
  static StatusOr<ClusterMembers> Of(const std::string& id, const YAML::Node& node,
                                     const ClusterConfig& source,
                                     const ClusterOverrides& overrides);

  const AddressRequest& RequestAddresses() const { return request_; }
  /// Adds both lists to a definition. `addresses` answers RequestAddresses().
  void WriteTo(YAML::Node definition, const AssignedAddresses& addresses);

 private:
  explicit ClusterMembers(const ClusterConfig& source) : source_(source) {}

  void InheritInstances(const YAML::Node& node);
  void InheritEndpoints(const std::string& id, const YAML::Node& node, bool same_instances);
  Status AddInstances(const ClusterPatch& list);
  Status AddEndpoints(const ClusterPatch& list);
  /// `host` is the endpoint's address on several hosts. Default: that of the source's writer.
  void AddEndpoint(const YAML::Node& entry, const std::string& host = "");

  const ClusterConfig& source_;
  std::vector<YAML::Node> instances_;
  std::vector<YAML::Node> endpoints_;
  AddressRequest request_;
};

}  // namespace sixfold::control
