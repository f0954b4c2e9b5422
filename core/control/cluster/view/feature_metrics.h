// Exports the status of each feature as Prometheus metrics (docs/reference/metrics.md). A metric
// whose value is unknown, such as a restorable time before the first export, has no sample.
#pragma once

#include <vector>

#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/cluster/backup/backup_status.h"
#include "core/control/cluster/encryption/encryption_service.h"
#include "core/control/cluster/pause/pause_record.h"
#include "core/control/fleet/credentials/access_keys.h"
#include "core/control/fleet/credentials/secrets.h"
#include "core/control/host/certificates/certificate_status.h"
#include "core/control/host/etcd/etcd_status.h"
#include "core/control/host/nodes/node_monitor.h"
#include "core/control/host/upgrade/cluster_upgrade.h"
#include "core/control/monitoring/load/metrics_text.h"
#include "core/control/monitoring/publishing/publisher_process.h"

namespace sixfold::control {

void AddMetrics(const BackupStatus& status, MetricsText* text);
void AddMetrics(const std::vector<CertificateStatus>& certificates, MetricsText* text);
void AddMetrics(const PauseStatus& status, MetricsText* text);
void AddMetrics(const EncryptionStatus& status, MetricsText* text);
void AddMetrics(const BacktrackStatus& status, MetricsText* text);
void AddMetrics(const std::vector<NodeDescription>& nodes, MetricsText* text);
void AddMetrics(const EtcdStatus& status, MetricsText* text);
void AddMetrics(const UpgradeStatus& status, MetricsText* text);
void AddMetrics(const PublishingReport& report, MetricsText* text);
void AddMetrics(const AccessKeys& keys, const Secrets& secrets, MetricsText* text);

}  // namespace sixfold::control
