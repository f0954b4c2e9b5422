#include "core/instance/running_instances.h"

#include <algorithm>

#include "core/cluster/topology/topology.h"

namespace sixfold::instance {
namespace {

/// Returns this instance if it is the writer and is not fenced, and otherwise the other instance
/// that the topology record names. Returns an empty string if the writer is unknown.
std::string WriterId(const VolumeRole& self) {
  if (self.is_writer() && !self.fenced()) return self.id();
  const auto topology = topology::ReadTopology(self.cluster().TopologyFile());
  return topology.ok() && topology->writer != self.id() ? topology->writer : "";
}

}  // namespace

std::vector<std::string> MemberIds(const ClusterConfig& cluster) {
  std::vector<std::string> ids;
  const auto topology = topology::ReadTopology(cluster.TopologyFile());
  if (topology.ok())
    for (const topology::Member& member : topology->members) ids.push_back(member.id);
  if (ids.empty())
    for (const InstanceConfig& instance : cluster.instances) ids.push_back(instance.id);
  return ids;
}

std::vector<RunningInstance> RunningInstances(const VolumeRole& self, const Clock& clock) {
  const std::string writer = WriterId(self);
  const uint64_t now_ns = clock.MonotonicNanos();
  std::vector<RunningInstance> instances;
  for (const std::string& id : MemberIds(self.cluster())) {
    auto status = topology::InstanceStatusReader(self.cluster().StatusPage(id)).Read();
    if (!status.ok()) continue;
    if (!status->RemoteAndFresh(now_ns) && !topology::ProcessAlive(status->pid, status->start_time))
      continue;
    const auto age_us =
        static_cast<int64_t>((now_ns - std::min(now_ns, status->updated_ns)) / 1000);
    instances.push_back({id, id == writer, *std::move(status), clock.WallMicros() - age_us});
  }
  return instances;
}

}  // namespace sixfold::instance
