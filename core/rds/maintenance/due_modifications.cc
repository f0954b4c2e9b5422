#include "core/rds/maintenance/due_modifications.h"

#include "core/base/log.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/clusters/cluster_actions.h"
#include "core/rds/clusters/instance_actions.h"
#include "core/rds/clusters/pending_modifications.h"

namespace sixfold::rds {
namespace {

std::vector<std::string> DueParameters(const Clock& clock, const Json& resource,
                                       const Json& window) {
  if (!window.is_string()) return {};
  const auto parsed = ParseMaintenanceWindow(window.get<std::string>());
  if (!parsed || !parsed->BeganAt(clock.WallMicros() / 1'000'000)) return {};
  return PendingParameters(resource);
}

struct DueChange {
  Json (*modify)(const Call&);
  Json target;  // The parameter that identifies the cluster or the instance.
  std::string name;
  std::string parameter;
};

std::vector<DueChange> DueChangesOf(const Clock& clock, const DbCluster& cluster) {
  std::vector<DueChange> changes;
  for (const Json& instance : cluster.instances())
    for (const std::string& parameter :
         DueParameters(clock, instance, MaintenanceWindowOf(cluster, instance)))
      changes.push_back(
          {ModifyDbInstance,
           Json{{"DBInstanceIdentifier", InstanceResourceId(cluster.json(), instance)}},
           "instance " + InstanceIdentifier(instance), parameter});
  const Json& config = cluster.config();
  for (const std::string& parameter : DueParameters(clock, config, config.at("maintenance_window")))
    changes.push_back({ModifyDbCluster,
                       Json{{"DBClusterIdentifier", ClusterResourceId(cluster.json())}},
                       "cluster " + cluster.identifier(), parameter});
  return changes;
}

/// Only the leader of a cluster opens its window, so that a wrong clock on another host cannot.
bool IsLeaderOf(const Call& call, const DbCluster& cluster) {
  return !call.config.clusters.front().is_multi_host() ||
         call.control.Send(cluster.id(), {.path = "/v1/publishing"}).at("leader") == true;
}

void ApplyDueChange(const Call& call, const DueChange& change) {
  Json request = change.target;
  request["ApplyImmediately"] = true;
  request[kOnlyPendingParameter] = change.parameter;
  change.modify(call.WithParameters(Parameters(std::move(request))));
  log::Info("applied the pending {} of {}", change.parameter, change.name);
}

}  // namespace

void DueModifications::Apply(const Call& call, const std::vector<Json>& clusters) {
  std::set<std::string> failures;
  for (const Json& description : clusters) {
    const DbCluster cluster(description);
    if (cluster.state() != "available") continue;
    for (const DueChange& change : DueChangesOf(call.clock, cluster)) {
      try {
        if (IsLeaderOf(call, cluster)) ApplyDueChange(call, change);
      } catch (const AwsError& error) {
        failures.insert(fmt::format("cannot apply the pending {} of {}: {}", change.parameter,
                                    change.name, error.what()));
      }
    }
  }
  for (const std::string& failure : failures)
    if (!logged_.contains(failure)) log::Warning("{}", failure);
  logged_ = std::move(failures);
}

}  // namespace sixfold::rds
