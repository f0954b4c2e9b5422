// `sixfoldctl os-metrics`: how busy the host is, as Aurora's Enhanced Monitoring tells it.
#pragma once

#include "core/config/cluster_config.h"

namespace sixfold::control {

/// The newest figures: for people, or the whole document. The exit status.
int ShowOsMetrics(const ClusterConfig& cluster, bool as_json);

}  // namespace sixfold::control
