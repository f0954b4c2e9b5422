#include "core/rds/clusters/role_actions.h"

#include "core/base/json_text.h"
#include "core/rds/clusters/locked_cluster.h"
#include "core/rds/clusters/stored_parameters.h"

namespace sixfold::rds {
namespace {

/// The annotation holds a JSON object that maps the ARN of each role to its feature name.
constexpr char kRolesAnnotation[] = "AssociatedRoles";
constexpr size_t kMaxRolesPerCluster = 5;  // This is the quota of RDS.

Json StoredRoles(const DbCluster& cluster) {
  const std::string text = StoredParameters(cluster.config()).Text(kRolesAnnotation, "{}");
  Json roles = TryParseJsonText<Json>(text);
  return roles.is_object() ? roles : Json::object();
}

void StoreRoles(LockedCluster& cluster, const Json& roles) {
  Json change;
  change["config"]["annotations"][kRolesAnnotation] =
      roles.empty() ? Json() : Json(FormatJson(roles));
  cluster->CheckRunning();
  cluster.Modify(change);
}

Json AddRoleToDbCluster(const Call& call) {
  const std::string arn = CheckedRoleArn(call.parameters.RequiredText("RoleArn"));
  LockedCluster cluster(call, RequestedCluster(call).id());
  Json roles = StoredRoles(*cluster);
  if (roles.contains(arn))
    throw AwsError(ErrorCode{"DBClusterRoleAlreadyExists"},
                   "The role {} is already associated with DBCluster {}.", arn,
                   cluster->identifier());
  if (roles.size() >= kMaxRolesPerCluster)
    throw AwsError(ErrorCode{"DBClusterRoleQuotaExceeded"}, "A cluster can have at most {} roles.",
                   kMaxRolesPerCluster);
  roles[arn] = call.parameters.Text("FeatureName").value_or("");
  StoreRoles(cluster, roles);
  return nullptr;
}

Json RemoveRoleFromDbCluster(const Call& call) {
  const std::string arn = call.parameters.RequiredText("RoleArn");
  LockedCluster cluster(call, RequestedCluster(call).id());
  Json roles = StoredRoles(*cluster);
  if (roles.erase(arn) == 0)
    throw AwsError(ErrorCode{"DBClusterRoleNotFound", 404},
                   "The role {} is not associated with DBCluster {}.", arn, cluster->identifier());
  StoreRoles(cluster, roles);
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
