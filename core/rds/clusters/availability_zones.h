// AvailabilityZones maps the names of AWS, such as us-east-1a, to the three AZs of a cluster.
//
// The last letter selects the AZ: a and d the first, b and e the second, and so on. If two names in
// the cluster's `AvailabilityZones` would select the same AZ, the later one gets the next free AZ.
// The names in the configuration file stand for themselves.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/rds/clusters/db_cluster.h"
#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

class AvailabilityZones {
 public:
  explicit AvailabilityZones(const DbCluster& cluster);

  /// Adds the parameter `AvailabilityZones` to the configuration of a cluster that is created from
  /// this one. Throws InvalidParameterValue for an unknown name, or if there are too many.
  void ParseForNewCluster(const Parameters& parameters, Json* config) const;
  /// Adds the parameter `AvailabilityZone` to the keys of a new instance. Throws likewise.
  void ParseForNewInstance(const Parameters& parameters, Json* keys) const;

  /// Returns the names with which the cluster was created, or else the native names.
  const std::vector<std::string>& names() const {
    return requested_.empty() ? native_ : requested_;
  }
  /// Returns the `AvailabilityZone` of an element of the cluster's instances.
  std::string NameOf(const Json& instance) const;

 private:
  std::optional<size_t> FindIndex(const std::string& name) const;
  size_t RequireIndex(const std::string& name) const;
  bool IsNative(const std::string& name) const;

  std::vector<std::string> native_;
  std::vector<std::string> requested_;
  std::vector<std::string> assigned_;  // The requested name of each native AZ, or an empty string.
};

}  // namespace sixfold::rds
