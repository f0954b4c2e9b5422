// Builds the parameter requests that sixfoldd sends to an instance and parses the replies
// (docs/internals/formats/control-api.md). Only instances know which system variables exist and
// which values are valid.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/reconfigure/config_change.h"

namespace sixfold::control {

/// Returns a request to validate the changes. A parameter that is being unset has no value in it.
std::string CheckParametersRequest(const std::vector<ParameterChange>& changes);
/// Parses the reply to CheckParametersRequest(). Returns InvalidArgument if a parameter was
/// refused, and Unavailable if the reply is malformed.
StatusOr<ParameterFindings> ParseParameterFindings(std::string_view reply);

/// Returns a request that gives an instance its configured parameters, size class and AZ.
std::string ConfigureRequest(const ClusterConfig& cluster, const InstanceConfig& instance);
/// Parses the reply to ConfigureRequest() and returns the names of the changes that need a restart.
/// Returns InvalidArgument if the request was refused, and Unavailable if the reply is malformed.
StatusOr<std::vector<std::string>> PendingParameters(std::string_view reply);

}  // namespace sixfold::control
