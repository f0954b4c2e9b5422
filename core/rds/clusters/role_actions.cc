#include "core/rds/clusters/role_actions.h"

#include "core/rds/clusters/locked_cluster.h"
#include "core/rds/clusters/stored_parameters.h"

namespace sixfold::rds {
namespace {

/// Each role has its own annotation, so that concurrent requests through different hosts do not
/// overwrite each other. Its name ends with the ARN, and its value is the feature name.
constexpr std::string_view kRoleAnnotationPrefix = "AssociatedRole ";
constexpr size_t kMaxRolesPerCluster = 5;  // This is the quota of RDS.

/// Maps the ARN of each role to its feature name.
Json StoredRoles(const DbCluster& cluster) {
  Json roles = Json::object();
  for (const auto& [name, feature] : cluster.config().at("annotations").items())
    if (name.starts_with(kRoleAnnotationPrefix))
      roles[name.substr(kRoleAnnotationPrefix.size())] = feature;
  return roles;
}

/// Removes the role if `feature` is null.
void StoreRole(LockedCluster& cluster, const std::string& arn, const Json& feature) {
  Json change;
  change["config"]["annotations"][std::string(kRoleAnnotationPrefix) + arn] = feature;
  cluster->CheckRunning();
  cluster.Modify(change);
}

Json AddRoleToDbCluster(const Call& call) {
  const std::string arn = CheckedRoleArn(call.parameters.RequiredText("RoleArn"));
  LockedCluster cluster(call, RequestedCluster(call).id());
  const Json roles = StoredRoles(*cluster);
  if (roles.contains(arn))
    throw AwsError(ErrorCode{"DBClusterRoleAlreadyExists"},
                   "The role {} is already associated with DBCluster {}.", arn,
                   cluster->identifier());
  if (roles.size() >= kMaxRolesPerCluster)
    throw AwsError(ErrorCode{"DBClusterRoleQuotaExceeded"}, "A cluster can have at most {} roles.",
                   kMaxRolesPerCluster);
  StoreRole(cluster, arn, call.parameters.Text("FeatureName").value_or(""));
  return nullptr;
}

Json RemoveRoleFromDbCluster(const Call& call) {
  const std::string arn = call.parameters.RequiredText("RoleArn");
  LockedCluster cluster(call, RequestedCluster(call).id());
  if (!StoredRoles(*cluster).contains(arn))
    throw AwsError(ErrorCode{"DBClusterRoleNotFound", 404},
                   "The role {} is not associated with DBCluster {}.", arn, cluster->identifier());
  StoreRole(cluster, arn, nullptr);
  return nullptr;
}

}  // namespace

Json AssociatedRoles(const DbCluster& cluster) {
  const Json roles = StoredRoles(cluster);
  Json shapes = Json::array();
  for (const auto& [arn, feature] : roles.items())
    shapes.push_back({{"RoleArn", arn},
                      {"Status", "ACTIVE"},
                      {"FeatureName", feature == "" ? Json() : feature}});
  return List("DBClusterRole", std::move(shapes));
}

void AddRoleActions(ActionTable& table) {
  const std::vector<std::string_view> parameters{"DBClusterIdentifier", "FeatureName", "RoleArn"};
  table.Add(Service::kRds,
            {{"AddRoleToDBCluster", ApiRole::kAdmin, parameters, AddRoleToDbCluster},
             {"RemoveRoleFromDBCluster", ApiRole::kAdmin, parameters, RemoveRoleFromDbCluster}});
}

}  // namespace sixfold::rds
