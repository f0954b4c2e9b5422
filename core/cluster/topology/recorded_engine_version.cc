#include "core/cluster/topology/recorded_engine_version.h"

#include "core/base/disk/text_file.h"

namespace sixfold::topology {
namespace {

std::string EngineVersionFile(const ClusterConfig& cluster) {
  return cluster.ControlDir() + "/engine_version";
}

}  // namespace

std::optional<EngineVersion> ReadRecordedEngineVersion(const ClusterConfig& cluster) {
  return ParseEngineVersion(ReadRecordedVersionName(cluster));
}

std::string ReadRecordedVersionName(const ClusterConfig& cluster) {
  return ReadTextFile(EngineVersionFile(cluster)).value_or("");
}

Status RecordEngineVersion(const ClusterConfig& cluster, std::string_view version) {
  return UpdateTextFile(EngineVersionFile(cluster), std::string(version));
}

EngineVersion EngineVersionOf(const ClusterConfig& cluster) {
  return ReadRecordedEngineVersion(cluster).value_or(
      cluster.engine_version.value_or(kOriginalEngineVersion));
}

std::string EngineVersionNameOf(const ClusterConfig& cluster) {
  if (!cluster.engine->has_major_versions()) return std::string(ToString(EngineVersionOf(cluster)));
  const std::string recorded = ReadRecordedVersionName(cluster);
  return recorded.empty() && cluster.major_version != 0 ? std::to_string(cluster.major_version)
                                                        : recorded;
}

}  // namespace sixfold::topology
