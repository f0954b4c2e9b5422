#include "core/rds/maintenance/due_modifications.h"

#include "core/base/log.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/clusters/cluster_actions.h"
#include "core/rds/clusters/instance_actions.h"
#include "core/rds/clusters/pending_modifications.h"

namespace sixfold::rds {
namespace {

bool IsModificationDue(const Clock& clock, const Json& resource, const Json& window) {
  if (PendingModifiedValues(resource).empty() || !window.is_string()) return false;
  const auto parsed = ParseMaintenanceWindow(window.get<std::string>());
  return parsed && parsed->BeganAt(clock.WallMicros() / 1'000'000);
}

}  // namespace

void DueModifications::Apply(const Call& call, const std::vector<Json>& clusters) {
  std::set<std::string> failures;
  const auto run = [&](Json (*modify)(const Call&), const char* key, const std::string& resource_id,
                       const std::string& name) {
    const Parameters parameters(Json{{key, resource_id}, {"ApplyImmediately", true}});
    try {
      modify(call.WithParameters(parameters));
      log::Info("applied the pending modifications of {}", name);
    } catch (const AwsError& error) {
      failures.insert(
          fmt::format("cannot apply the pending modifications of {}: {}", name, error.what()));
    }
  };
  for (const Json& description : clusters) {
    const DbCluster cluster(description);
    if (cluster.state() != "available") continue;
    for (const Json& instance : cluster.instances())
      if (IsModificationDue(call.clock, instance, MaintenanceWindowOf(cluster, instance)))
        run(ModifyDbInstance, "DBInstanceIdentifier", InstanceResourceId(description, instance),
            "instance " + InstanceIdentifier(instance));
    if (IsModificationDue(call.clock, cluster.config(), cluster.config().at("maintenance_window")))
      run(ModifyDbCluster, "DBClusterIdentifier", ClusterResourceId(description),
          "cluster " + cluster.identifier());
  }
  for (const std::string& failure : failures)
    if (!logged_.contains(failure)) log::Warning("{}", failure);
  logged_ = std::move(failures);
}

}  // namespace sixfold::rds
