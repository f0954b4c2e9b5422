// Exports the status of the backup as Prometheus metrics (docs/reference/metrics.md).
#pragma once

#include "core/control/cluster/backup/backup_status.h"
#include "core/control/monitoring/load/metrics_text.h"

namespace sixfold::control {

/// Adds the metrics. One whose value is unknown, such as a restorable time before the first export,
/// has no sample.
void AddBackupMetrics(const BackupStatus& status, MetricsText* text);

}  // namespace sixfold::control
