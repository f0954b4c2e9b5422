// The continuous backup reads its settings when it starts, so a change of them needs a new process.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Returns a checksum of everything in the configuration that the continuous backup depends on.
std::string BackupSettingsChecksum(const ClusterConfig& config);

}  // namespace sixfold::control
