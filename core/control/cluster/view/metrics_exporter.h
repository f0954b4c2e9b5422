// Produces a cluster's metrics in the Prometheus text format (docs/reference/metrics.md).
#pragma once

#include <functional>
#include <string>

#include "core/control/cluster/view/cluster_view.h"
#include "core/control/monitoring/load/monitoring.h"

namespace sixfold::control {

/// Asks the processes for their counters, and passes all metrics to `done` within about two
/// seconds.
void CollectMetrics(EventLoop& loop, OpenCalls& calls, StorageMonitor& storage,
                    const ClusterView& view, const Monitoring& monitoring,
                    const std::function<void(const std::string& text)>& done);

}  // namespace sixfold::control
