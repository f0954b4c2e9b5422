#include "core/cluster/topology/endpoint_rule.h"

#include <algorithm>

#include "core/base/check.h"

namespace sixfold::topology {
namespace {

bool IsListed(const EndpointConfig& endpoint, const std::string& id) {
  const auto in = [&](const std::vector<std::string>& ids) {
    return std::ranges::contains(ids, id);
  };
  switch (endpoint.type) {
    case EndpointType::kCluster:
    case EndpointType::kReader:
      return true;
    case EndpointType::kCustom:
      return endpoint.members.empty() ? !in(endpoint.exclude) : in(endpoint.members);
    case EndpointType::kInstance:
      return endpoint.instance == id;
  }
  return false;
}

bool IsForRole(const EndpointConfig& endpoint, const Topology& topology, const Member& member) {
  const bool is_writer = topology.IsWriter(member);
  switch (endpoint.type) {
    case EndpointType::kCluster:
      return member.id == topology.writer;
    case EndpointType::kReader:
      return !is_writer;
    case EndpointType::kCustom:
      return !is_writer || endpoint.role == EndpointRole::kAny;
    case EndpointType::kInstance:
      return true;
  }
  return false;
}

}  // namespace

std::vector<const Member*> EligibleTargets(const EndpointConfig& endpoint,
                                           const ClusterConfig& cluster, const Topology& topology,
                                           const std::vector<InstanceHealth>& health) {
  CHECK_EQ(health.size(), topology.members.size());
  const uint64_t lag_limit =
      endpoint.max_lag_ms != 0 ? endpoint.max_lag_ms : cluster.settings.max_replica_lag_ms;
  std::vector<const Member*> targets;
  std::vector<const Member*> writers;
  for (size_t i = 0; i < health.size(); ++i) {
    const Member& member = topology.members[i];
    if (!health[i].ready || member.state != MemberState::kUp || !IsListed(endpoint, member.id))
      continue;
    const bool is_writer = topology.IsWriter(member);
    if (is_writer) writers.push_back(&member);
    const bool usable =
        is_writer || endpoint.type == EndpointType::kInstance || health[i].lag_ms <= lag_limit;
    if (IsForRole(endpoint, topology, member) && usable) targets.push_back(&member);
  }
  return targets.empty() && endpoint.type == EndpointType::kReader ? writers : targets;
}

bool WaitsForReader(const EndpointConfig& endpoint, const Topology& topology) {
  if (endpoint.type != EndpointType::kCustom || endpoint.role != EndpointRole::kReader)
    return false;
  size_t writers = 0, readers = 0;
  for (const Member& member : topology.members)
    if (IsListed(endpoint, member.id)) ++(topology.IsWriter(member) ? writers : readers);
  return writers > 0 && readers == 0;
}

}  // namespace sixfold::topology
