#include "core/rds/maintenance/maintenance_actions.h"

#include <algorithm>

#include "core/rds/action/action.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/clusters/locked_cluster.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kMaintainedResourceNotFound{"ResourceNotFoundFault", 404};
constexpr char kUpgradeAction[] = "db-upgrade";
constexpr char kResumeSideEffectsAction[] = "resume-side-effects";

/// Returns the cluster with this ARN, or the cluster of the instance with this ARN.
Json FindMaintainedCluster(const Call& call, const std::string& identifier) {
  const auto arn = call.account.ParseArn(identifier);
  if (!arn || (arn->type != "cluster" && arn->type != "db"))
    throw AwsError(kInvalidParameterValue,
                   "ResourceIdentifier must be the ARN of a DB cluster or a DB instance.");
  try {
    return arn->type == "cluster" ? FindCluster(call.control, call.account, identifier)
                                  : FindInstance(call.control, call.account, identifier).cluster;
  } catch (const AwsError& error) {
    if (error.code().http_status != 404) throw;
    throw AwsError(kMaintainedResourceNotFound, "{}", error.what());
  }
}

bool HasPausedSideEffects(const Json& cluster) {
  return !cluster.value(Json::json_pointer("/config/side_effects"), true);
}

/// `upgrade` is a response of /v1/upgrade. The list of actions is empty if nothing is pending.
Json PendingActionsOf(const Call& call, const Json& cluster, const Json& upgrade) {
  Json actions = Json::array();
  if (upgrade.at("state") != "current") {
    const Json& installed = upgrade.at("installed");
    const bool in_window = upgrade.at("policy") == "maintenance_window";
    actions.push_back(
        {{"Action", kUpgradeAction},
         {"OptInStatus", upgrade.at("state") == "running"                ? Json("immediate")
                         : in_window && upgrade.at("state") == "pending" ? Json("next-maintenance")
                                                                         : Json()},
         {"Description",
          fmt::format("Upgrade to Sixfold {}{}{}",
                      installed.is_null() ? "(unknown version)" : installed.value("version", ""),
                      upgrade.at("problem") == "" ? "" : ": ", upgrade.value("problem", ""))}});
  }
  if (HasPausedSideEffects(cluster)) {
    actions.push_back({{"Action", kResumeSideEffectsAction},
                       {"Description",
                        "Resume the scheduled events, durable Lambda calls and event "
                        "subscriptions, which are paused"}});
  }
  return {{"ResourceIdentifier", call.account.ArnOf("cluster", ClusterIdentifier(cluster))},
          {"PendingMaintenanceActionDetails", List("PendingMaintenanceAction", actions)}};
}

bool MatchesMaintenanceFilters(const Call& call, const Filters& filters, const Json& cluster) {
  const auto matches = [&](std::string_view filter, std::string_view type, const std::string& id) {
    return filters.Match(filter, {id, call.account.ArnOf(type, id)});
  };
  return matches("db-cluster-id", "cluster", ClusterIdentifier(cluster)) &&
         (filters.Match("db-instance-id", {}) ||
          std::ranges::any_of(cluster.at("instances"), [&](const Json& instance) {
            return matches("db-instance-id", "db", InstanceIdentifier(instance));
          }));
}

Json DescribePendingMaintenanceActions(const Call& call) {
  const Filters filters(call.parameters, {"db-cluster-id", "db-instance-id"});
  const auto identifier = call.parameters.Text("ResourceIdentifier");
  const std::vector<Json> clusters =
      identifier ? std::vector<Json>(1, FindMaintainedCluster(call, *identifier))
                 : call.control.ListClusters();
  KeyedItems items;
  for (const Json& cluster : clusters) {
    // A cluster that is not running uses the installed programs when it starts.
    if (cluster.at("state") != "available" || !MatchesMaintenanceFilters(call, filters, cluster))
      continue;
    const std::string id = cluster.at("id");
    const Json upgrade = call.control.Send(id, {.path = "/v1/upgrade"});
    if (upgrade.at("state") != "current" || HasPausedSideEffects(cluster))
      items[id] = PendingActionsOf(call, cluster, upgrade);
  }
  return Paginate(call.parameters, items, "PendingMaintenanceActions",
                  "ResourcePendingMaintenanceActions");
}

/// Throws unless the cluster's policy already has the effect that `opt_in` asks for.
void CheckOptInMatchesPolicy(const std::string& opt_in, const Json& upgrade) {
  if (opt_in != "next-maintenance" && opt_in != "undo-opt-in")
    throw AwsError(kInvalidParameterValue,
                   "OptInType must be immediate, next-maintenance or undo-opt-in.");
  const char* const policy = opt_in == "undo-opt-in" ? "manual" : "maintenance_window";
  if (upgrade.at("policy") == policy && upgrade.at("state") == "pending") return;
  throw AwsError(kInvalidClusterState,
                 "OptInType {} requires an upgrade that has not started, and `upgrade: {}` in the "
                 "configuration of the cluster.",
                 opt_in, policy);
}

Json ApplyPendingMaintenanceAction(const Call& call) {
  const std::string opt_in = call.parameters.RequiredText("OptInType");
  const std::string action = call.parameters.RequiredText("ApplyAction");
  Json cluster = FindMaintainedCluster(call, call.parameters.RequiredText("ResourceIdentifier"));
  const std::string id = cluster.at("id");
  Json upgrade = call.control.Send(id, {.path = "/v1/upgrade"});
  if (action == kResumeSideEffectsAction && HasPausedSideEffects(cluster)) {
    if (opt_in != "immediate")
      throw AwsError(kInvalidParameterValue, "OptInType must be immediate for {}.", action);
    LockedCluster(call, id).Modify({{"config", {{"side_effects", true}}}});
    cluster = ReadCluster(call.control, id);
  } else if (action != kUpgradeAction || upgrade.at("state") == "current") {
    throw AwsError(kInvalidParameterValue, "There is no pending {} action for DB cluster {}.",
                   action, id);
  } else if (opt_in == "immediate") {
    upgrade = call.control.Send(id, {.method = "POST", .path = "/v1/upgrade"});
  } else {
    CheckOptInMatchesPolicy(opt_in, upgrade);
  }
  return {{"ResourcePendingMaintenanceActions", PendingActionsOf(call, cluster, upgrade)}};
}

}  // namespace

void AddMaintenanceActions(ActionTable& table) {
  table.Add(Service::kRds, {{"DescribePendingMaintenanceActions",
                             ApiRole::kViewer,
                             {"ResourceIdentifier", "Filters", "Marker", "MaxRecords"},
                             DescribePendingMaintenanceActions},
                            {"ApplyPendingMaintenanceAction",
                             ApiRole::kAdmin,
                             {"ResourceIdentifier", "ApplyAction", "OptInType"},
                             ApplyPendingMaintenanceAction}});
}

}  // namespace sixfold::rds
