// Lists the snapshots that operations on this host are still creating. They are not in the backup
// location yet.
#pragma once

#include <string>

namespace sixfold::control {

class RuntimeClusters;

/// Returns a JSON array of the objects `UnfinishedSnapshot` of docs/openapi.yaml, for a
/// file-defined cluster and all its run-time clusters.
std::string ListUnfinishedSnapshots(const RuntimeClusters& clusters);

}  // namespace sixfold::control
