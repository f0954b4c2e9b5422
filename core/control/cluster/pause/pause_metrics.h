// Adds the metrics of pause and resume to a Prometheus document.
#pragma once

#include "core/control/cluster/pause/pause_status.h"
#include "core/control/monitoring/load/metrics_text.h"

namespace sixfold::control {

void AddPauseMetrics(const PauseStatus& status, MetricsText* text);

}  // namespace sixfold::control
