// Only an instance can read the engine version of a volume. sixfoldd therefore records what the
// instances report in the file <data_dir>/control/engine_version of each host, so that the version
// is also known while the cluster is stopped, and to programs that do not open the volume.
#pragma once

#include <optional>

#include "core/base/status.h"
#include "core/base/versions/engine_version.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::topology {

/// Returns nullopt if this host has not yet seen an instance of this release that knows the
/// version.
std::optional<EngineVersion> ReadRecordedEngineVersion(const ClusterConfig& cluster);
/// Replaces the file durably.
Status RecordEngineVersion(const ClusterConfig& cluster, std::string_view version);
/// Returns the recorded version of any engine, or an empty string.
std::string ReadRecordedVersionName(const ClusterConfig& cluster);

/// Returns the recorded version, or else the requested one, or else kOriginalEngineVersion.
EngineVersion EngineVersionOf(const ClusterConfig& cluster);
/// Does the same for any engine. The result is empty if a major version is not known yet.
std::string EngineVersionNameOf(const ClusterConfig& cluster);

}  // namespace sixfold::topology
