// Handles the parameters that have no configuration key in sixfoldd, such as the ARN of a role.
// Each is kept as an annotation of its cluster or instance, under the parameter's name, and is
// returned in descriptions. derived_settings.h gives some of them an effect.
#pragma once

#include <string>
#include <vector>

#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

/// Validates the stored parameters of a request, and returns them as annotations.
Json ParseStoredParameters(const Parameters& parameters);

/// Returns `arn`. Throws InvalidParameterValue unless it is the ARN of an IAM role.
const std::string& CheckedRoleArn(const std::string& arn);

/// Reads the annotations of a cluster or an instance.
class StoredParameters {
 public:
  /// `resource` is an instance, or the `config` of a cluster. It must outlive the object.
  explicit StoredParameters(const Json& resource) : annotations_(resource.at("annotations")) {}

  bool Flag(const char* name, bool default_value = false) const;
  int64_t Integer(const char* name, int64_t default_value) const;
  /// Returns the elements of a list, which is stored with commas between them.
  std::vector<std::string> TextList(const char* name) const;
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
