// Hands the grace periods of unneeded objects from one backup process to the next on this host. A
// serverless cluster may never be awake for a whole grace period.
//
// The file is only a hint. If it is lost, the grace periods start again.
#pragma once

#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "storage/backup/catalog/garbage_collector.h"

namespace sixfold::storage::backup {

/// Stores the deletions for the next process.
void SavePendingDeletions(const ClusterConfig& cluster, const Clock& clock,
                          const PendingDeletions& deletions);
/// Returns the stored deletions and removes their file. The result is empty after a reboot or a
/// step of the clock, and if the backup has another location.
PendingDeletions TakePendingDeletions(const ClusterConfig& cluster, const Clock& clock);

}  // namespace sixfold::storage::backup
