// `sixfoldctl os-metrics`: shows operating system metrics, like Aurora's Enhanced Monitoring.
#pragma once

#include "core/config/cluster_config.h"

namespace sixfold::control {

/// Prints the newest metrics as a summary or, with `as_json`, as the whole document. Returns the
/// exit status.
int ShowOsMetrics(const ClusterConfig& cluster, bool as_json);

}  // namespace sixfold::control
