// Produces a cluster's metrics in the Prometheus text format (docs/reference/metrics.md).
#pragma once

#include <map>
#include <string>

#include "core/control/cluster/view/cluster_view.h"
#include "core/control/monitoring/load/os_metrics.h"

namespace sixfold::control {

/// The replies of the instances to `counters`, and that of the proxy to `status`. A process that
/// has not answered has no object here, and its metrics are left out.
struct MetricReplies {
  std::map<std::string, nlohmann::json> instances;
  nlohmann::json proxy;
};

std::string FormatMetrics(const ClusterView& view, const OsMetrics& os_metrics,
                          const MetricReplies& replies);

}  // namespace sixfold::control
