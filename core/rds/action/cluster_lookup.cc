#include "core/rds/action/cluster_lookup.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/aws/signature/signature_v4.h"
#include "core/control/store/spec/identifier_annotations.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::rds {
namespace {

/// Returns a resource ID that differs between clusters, even if one has the other's former ID.
std::string DerivedResourceId(std::string_view prefix, const Json& cluster,
                              const std::string& name) {
  constexpr size_t kDigits = 26;
  const std::string digest = signature::Sha256Hex(ClusterResourceId(cluster) + "/" + name);
  return fmt::format("{}-{}", prefix, absl::AsciiStrToUpper(digest.substr(0, kDigits)));
}

}  // namespace

std::string ClusterIdentifier(const Json& cluster) {
  const Json& annotations = cluster.at("config").at("annotations");
  return annotations.value(control::kClusterIdentifierAnnotation, cluster.value("id", ""));
}

std::string InstanceIdentifier(const Json& instance) {
  const Json& annotations = instance.at("annotations");
  return annotations.value(control::kInstanceIdentifierAnnotation, instance.value("id", ""));
}

std::string UnusedNativeId(const std::string& identifier, const Json& others) {
  constexpr size_t kMaxStemBytes = 58;
  std::string id = identifier;
  const auto has_id = [&id](const Json& other) {
    return absl::EqualsIgnoreCase(other.value("id", ""), id);
  };
  for (int number = 2; std::any_of(others.begin(), others.end(), has_id); ++number)
    id = fmt::format("{}_{}", identifier.substr(0, kMaxStemBytes), number);
  return id;
}

Json ReadCluster(const ControlClient& control, const std::string& id) {
  return control.Send(control.OwnerOf(id), {.path = "/v1/clusters/" + id}).at("cluster");
}

Json FindCluster(const ControlClient& control, const Account& account,
                 const std::string& identifier) {
  const std::string name = account.NameOf("cluster", identifier);
  try {
    if (Json cluster = ReadCluster(control, name); ClusterIdentifier(cluster) == name)
      return cluster;
  } catch (const AwsError& error) {
    if (error.code().name != kClusterNotFound.name) throw;
  }
  for (Json& cluster : control.ListClusters())
    if (absl::EqualsIgnoreCase(ClusterIdentifier(cluster), name) ||
        ClusterResourceId(cluster) == name)
      return std::move(cluster);
  throw AwsError(kClusterNotFound, "DBCluster {} not found.", name);
}

std::vector<InstanceInCluster> FindInstances(const ControlClient& control, const Account& account,
                                             const std::string& identifier) {
  const std::string name = account.NameOf("db", identifier);
  std::vector<InstanceInCluster> found;
  for (const Json& cluster : control.ListClusters())
    for (const Json& instance : cluster.at("instances"))
      if (absl::EqualsIgnoreCase(InstanceIdentifier(instance), name) ||
          InstanceResourceId(cluster, instance) == name)
        found.push_back({cluster, instance});
  return found;
}

InstanceInCluster FindInstance(const ControlClient& control, const Account& account,
                               const std::string& identifier) {
  std::vector<InstanceInCluster> found = FindInstances(control, account, identifier);
  if (found.empty()) throw AwsError(kInstanceNotFound, "DBInstance {} not found.", identifier);
  if (found.size() == 1) return std::move(found.front());
  std::vector<std::string> choices;
  for (const auto& [cluster, instance] : found)
    choices.push_back(fmt::format("{} in cluster {}", InstanceResourceId(cluster, instance),
                                  ClusterIdentifier(cluster)));
  throw AwsError(kInvalidParameterValue,
                 "Several clusters have an instance named {}. Use its resource ID instead: {}.",
                 identifier, fmt::join(choices, ", "));
}

std::string ClusterResourceId(const Json& cluster) { return cluster.at("resource_id"); }

std::string InstanceResourceId(const Json& cluster, const Json& instance) {
  return DerivedResourceId("db", cluster, instance.at("id"));
}

std::string EndpointResourceId(const Json& cluster, const Json& endpoint) {
  return DerivedResourceId("cluster-endpoint", cluster, endpoint.at("name"));
}

Json ReadDefaults(const ControlClient& control, const std::string& owner) {
  return control.Send(owner, {.path = std::string("/v1/clusters/") + control::kDefaultsId})
      .at("cluster");
}

}  // namespace sixfold::rds
