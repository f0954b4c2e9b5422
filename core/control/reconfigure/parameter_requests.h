// What sixfoldd says to an instance about parameters, and what it hears
// (docs/formats/control-api.md). Which system variables there are, and what they may be, only
// instances know.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/config/cluster_config.h"
#include "core/control/reconfigure/config_change.h"

namespace sixfold::control {

/// May these be? Those that are taken out are named without a value.
std::string CheckParametersRequest(const std::vector<ParameterChange>& changes);
/// Parses the reply to that request. Returns InvalidArgument if a parameter was refused.
StatusOr<ParameterFindings> ParseParameterFindings(std::string_view reply);

/// All that the YAML says of an instance's parameters and class.
std::string ConfigureRequest(const ClusterConfig& cluster, const InstanceConfig& instance);
/// What waits for its next start.
StatusOr<std::vector<std::string>> PendingParameters(std::string_view reply);

}  // namespace sixfold::control
