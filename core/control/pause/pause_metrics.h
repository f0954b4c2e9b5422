// Adds the metrics of pause and resume to a Prometheus document.
#pragma once

#include "core/control/monitor/metrics_text.h"
#include "core/control/pause/pause_status.h"

namespace sixfold::control {

void AddPauseMetrics(const PauseStatus& status, MetricsText* text);

}  // namespace sixfold::control
