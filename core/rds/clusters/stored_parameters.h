// Handles the parameters that configure nothing in sixfoldd, such as security groups. Each is kept
// as an annotation of its cluster or instance, under the parameter's name, and is returned in
// descriptions.
#pragma once

#include <string>
#include <vector>

#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

/// Validates the stored parameters of a request, and returns them as annotations.
Json ParseStoredParameters(const Parameters& parameters);

/// Reads the annotations of a cluster or an instance.
class StoredParameters {
 public:
  /// `resource` is an instance, or the `config` of a cluster. It must outlive the object.
  explicit StoredParameters(const Json& resource) : annotations_(resource.at("annotations")) {}

  bool Flag(const char* name, bool default_value = false) const;
  /// Returns a string, or `default_value` if the parameter was never set.
  Json Text(const char* name, const Json& default_value = nullptr) const;
  /// Returns the name of a cluster's subnet group.
  std::string SubnetGroup() const;
  /// Returns the member `VpcSecurityGroups` of a description.
  Json SecurityGroups() const;

 private:
  const Json& annotations_;
};

}  // namespace sixfold::rds
