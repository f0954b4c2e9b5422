#include "core/cluster/topology/recorded_engine_version.h"

#include "core/base/disk/text_file.h"

namespace sixfold::topology {
namespace {

std::string EngineVersionFile(const ClusterConfig& cluster) {
  return cluster.ControlDir() + "/engine_version";
}

}  // namespace

std::optional<EngineVersion> ReadRecordedEngineVersion(const ClusterConfig& cluster) {
  return ParseEngineVersion(ReadTextFile(EngineVersionFile(cluster)).value_or(""));
}

Status RecordEngineVersion(const ClusterConfig& cluster, EngineVersion version) {
  return UpdateTextFile(EngineVersionFile(cluster), std::string(ToString(version)));
}

EngineVersion EngineVersionOf(const ClusterConfig& cluster) {
  return ReadRecordedEngineVersion(cluster).value_or(
      cluster.engine_version.value_or(kOriginalEngineVersion));
}

}  // namespace sixfold::topology
