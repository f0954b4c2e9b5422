#include "core/control/fleet/groups/group_users.h"

#include "core/cluster/topology/recorded_engine_version.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"

namespace sixfold::control {
namespace {

void AddGroupUsers(const ClusterConfig& cluster, GroupUsers& users) {
  const std::string default_group =
      EngineFamily{cluster.engine, topology::EngineVersionNameOf(cluster)}.DefaultGroup();
  const auto add = [&](ParameterGroupType type, const std::string& group, std::string user) {
    users.by_group.try_emplace({type, default_group});  // It is listed even if it has no users.
    users.by_group[{type, group.empty() ? default_group : group}].push_back(std::move(user));
  };
  add(ParameterGroupType::kCluster, cluster.parameter_group, cluster.id);
  for (const InstanceConfig& instance : cluster.instances)
    add(ParameterGroupType::kInstance, instance.parameter_group, cluster.id + "/" + instance.id);
}

}  // namespace

GroupUsers FindGroupUsers(const RuntimeClusters& clusters) {
  GroupUsers users;
  if (!clusters.catalog().known())
    users.problem = Unavailable("the records of the run-time clusters have not been read yet");
  for (const auto& [id, record] : clusters.catalog().records()) {
    if (record.state == ClusterState::kDeleting) continue;
    const auto config = clusters.specs().Find(id);
    if (config.ok())
      AddGroupUsers((*config)->config, users);
    else
      users.problem = Unavailable("cluster {}: {}", id, MessageOf(config.status()));
  }
  return users;
}

void DeliverParametersToAll(const RuntimeClusters& clusters, std::function<void()> done) {
  // A cluster that stops destroys its callback without running it. Both release the reference.
  const std::shared_ptr<void> pending(nullptr, [done = std::move(done)](void*) { done(); });
  const auto deliver = [&](const std::string& id) {
    if (ManagedCluster* const cluster = clusters.FindRunning(id))
      cluster->DeliverParameters(
          [held = std::make_shared<std::shared_ptr<void>>(pending)] { held->reset(); });
  };
  for (const auto& [id, record] : clusters.catalog().records()) deliver(id);
}

}  // namespace sixfold::control
