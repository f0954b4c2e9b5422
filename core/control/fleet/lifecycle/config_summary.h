// Describes the configuration of a cluster as the object `ClusterConfig` of docs/openapi.yaml.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {

/// The result contains no passwords or keys.
nlohmann::ordered_json ClusterConfigJson(const DefinedCluster& cluster);

}  // namespace sixfold::control
