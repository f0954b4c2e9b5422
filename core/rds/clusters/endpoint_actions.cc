#include "core/rds/clusters/endpoint_actions.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>

#include <algorithm>

#include "core/rds/action/cluster_lookup.h"
#include "core/rds/action/identifier.h"
#include "core/rds/action/tags.h"
#include "core/rds/clusters/descriptions.h"
#include "core/rds/clusters/locked_cluster.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kEndpointAlreadyExists{"DBClusterEndpointAlreadyExistsFault"};
constexpr ErrorCode kEndpointNotFound{"DBClusterEndpointNotFoundFault"};
constexpr ErrorCode kEndpointQuotaExceeded{"DBClusterEndpointQuotaExceededFault", 403};

bool IsCustomEndpoint(const Json& endpoint) { return endpoint.at("type") == "custom"; }

bool EndpointHasName(const Json& cluster, const Json& endpoint, const std::string& name) {
  return IsCustomEndpoint(endpoint) &&
         (absl::EqualsIgnoreCase(endpoint.at("name").get<std::string>(), name) ||
          EndpointResourceId(cluster, endpoint) == name);
}

std::vector<EndpointInCluster> FindCustomEndpoints(const Call& call, const std::string& name) {
  std::vector<EndpointInCluster> found;
  for (const Json& cluster : call.control.ListClusters())
    for (const Json& endpoint : cluster.at("endpoints"))
      if (EndpointHasName(cluster, endpoint, name)) found.push_back({cluster, endpoint});
  return found;
}

/// Returns an endpoint that was found before its cluster was locked, and may be gone by now.
const Json& EndpointIn(const DbCluster& cluster, const std::string& name) {
  const Json* const endpoint = cluster.FindEndpoint(name);
  if (endpoint == nullptr)
    throw AwsError(kEndpointNotFound, "DBClusterEndpoint {} not found.", name);
  return *endpoint;
}

std::string ParseEndpointRole(const Parameters& parameters) {
  std::string role = absl::AsciiStrToLower(parameters.RequiredText("EndpointType"));
  if (role != "reader" && role != "any")
    throw AwsError(kInvalidParameterValue, "The parameter EndpointType must be READER or ANY.");
  return role;
}

/// Returns the native IDs of the instances in a list of the request.
Json ParseMemberList(const Parameters& parameters, const char* list, const DbCluster& cluster) {
  Json ids = Json::array();
  for (const std::string& name : parameters.TextList(list)) {
    const Json* const instance = cluster.FindInstance(name);
    if (instance == nullptr)
      throw AwsError(kInstanceNotFound, "DBInstance {} not found in DBCluster {}.", name,
                     cluster.identifier());
    if (std::count(ids.begin(), ids.end(), instance->at("id")) == 0)
      ids.push_back(instance->at("id"));
  }
  return ids;
}

/// Returns the keys `members` and `exclude` of an endpoint, one of which is null. An endpoint
/// without static members has all instances that are not excluded.
Json ParseMembers(const Parameters& parameters, const DbCluster& cluster) {
  const Json members = ParseMemberList(parameters, "StaticMembers", cluster);
  const Json excluded = ParseMemberList(parameters, "ExcludedMembers", cluster);
  if (members.empty()) return {{"members", nullptr}, {"exclude", excluded}};
  if (excluded.empty()) return {{"members", members}, {"exclude", nullptr}};
  throw AwsError(kInvalidParameterCombination,
                 "Specify only one of StaticMembers and ExcludedMembers.");
}

/// Returns true if the request names instances, or empties the list that the endpoint uses.
bool ChangesMembers(const Parameters& parameters, const Json& endpoint) {
  return !parameters.TextList("StaticMembers").empty() ||
         !parameters.TextList("ExcludedMembers").empty() ||
         parameters.Has(endpoint.at("members").empty() ? "ExcludedMembers" : "StaticMembers");
}

void CheckEndpointQuota(const DbCluster& cluster) {
  const uint64_t limit = cluster.config()
                             .at("settings")
                             .value("max_custom_endpoints", ClusterSettings().max_custom_endpoints);
  const Json& endpoints = cluster.endpoints();
  if (std::cmp_greater_equal(std::count_if(endpoints.begin(), endpoints.end(), IsCustomEndpoint),
                             limit))
    throw AwsError(kEndpointQuotaExceeded, "DBCluster {} can have at most {} custom endpoints.",
                   cluster.identifier(), limit);
}

Json CreateDbClusterEndpoint(const Call& call) {
  const std::string name = NewIdentifier(call.parameters, "DBClusterEndpointIdentifier");
  Json body{{"name", name},
            {"type", "custom"},
            {"role", ParseEndpointRole(call.parameters)},
            {"tags", ParseTags(call.parameters)}};
  const auto identifier_guard = call.locks.Lock("cluster-endpoint", name);
  LockedCluster cluster(call, RequestedCluster(call).id());
  if (cluster->FindEndpoint(name) != nullptr || !FindCustomEndpoints(call, name).empty())
    throw AwsError(kEndpointAlreadyExists, "DBClusterEndpoint {} already exists.", name);
  cluster->CheckRunning();
  CheckEndpointQuota(*cluster);
  body.merge_patch(ParseMembers(call.parameters, *cluster));
  cluster.Send({.method = "POST", .path = "/v1/endpoints", .body = body});
  return EndpointShape(call.account, *cluster, EndpointIn(*cluster, name));
}

bool EndpointMatches(const Filters& filters, const Json& shape) {
  const auto matches = [&](const char* filter, const char* member) {
    return filters.Match(filter, {shape.value(member, "")});
  };
  return matches("db-cluster-endpoint-type", "EndpointType") &&
         matches("db-cluster-endpoint-custom-type", "CustomEndpointType") &&
         matches("db-cluster-endpoint-id", "DBClusterEndpointIdentifier") &&
         matches("db-cluster-endpoint-status", "Status");
}

Json DescribeDbClusterEndpoints(const Call& call) {
  const Filters filters(call.parameters,
                        {"db-cluster-endpoint-custom-type", "db-cluster-endpoint-id",
                         "db-cluster-endpoint-status", "db-cluster-endpoint-type"});
  const std::string name = call.account.NameOf(
      "cluster-endpoint", call.parameters.Text("DBClusterEndpointIdentifier").value_or(""));
  KeyedItems items;
  for (Json& description : RequestedOrAllClusters(call)) {
    const DbCluster cluster(std::move(description));
    for (const Json& endpoint : cluster.endpoints()) {
      if (endpoint.at("type") == "instance") continue;
      if (!name.empty() && !EndpointHasName(cluster.json(), endpoint, name)) continue;
      if (Json shape = EndpointShape(call.account, cluster, endpoint);
          EndpointMatches(filters, shape))
        items[cluster.id() + " " + endpoint.at("name").get<std::string>()] = std::move(shape);
    }
  }
  return Paginate(call.parameters, items, "DBClusterEndpoints", "DBClusterEndpointList");
}

Json ModifyDbClusterEndpoint(const Call& call) {
  const EndpointInCluster found =
      FindCustomEndpoint(call, call.parameters.RequiredText("DBClusterEndpointIdentifier"));
  const std::string name = found.endpoint.at("name");
  LockedCluster cluster(call, found.cluster.at("id"));
  cluster->CheckRunning();
  Json keys = ChangesMembers(call.parameters, EndpointIn(*cluster, name))
                  ? ParseMembers(call.parameters, *cluster)
                  : Json::object();
  if (call.parameters.Has("EndpointType")) keys["role"] = ParseEndpointRole(call.parameters);
  const std::string path = "/v1/endpoints/" + name;
  if (!keys.empty())
    cluster.Send({.method = "PUT", .path = path, .body = keys, .not_found = kEndpointNotFound});
  return EndpointShape(call.account, *cluster, EndpointIn(*cluster, name));
}

Json DeleteDbClusterEndpoint(const Call& call) {
  const EndpointInCluster found =
      FindCustomEndpoint(call, call.parameters.RequiredText("DBClusterEndpointIdentifier"));
  const std::string name = found.endpoint.at("name");
  LockedCluster cluster(call, found.cluster.at("id"));
  cluster->CheckRunning();
  Json shape = EndpointShape(call.account, *cluster, EndpointIn(*cluster, name));
  cluster.Send(
      {.method = "DELETE", .path = "/v1/endpoints/" + name, .not_found = kEndpointNotFound});
  shape["Status"] = "deleting";
  return shape;
}

}  // namespace

EndpointInCluster FindCustomEndpoint(const Call& call, const std::string& identifier) {
  std::vector<EndpointInCluster> found =
      FindCustomEndpoints(call, call.account.NameOf("cluster-endpoint", identifier));
  if (found.empty())
    throw AwsError(kEndpointNotFound, "DBClusterEndpoint {} not found.", identifier);
  if (found.size() > 1)
    throw AwsError(kInvalidParameterValue,
                   "Several clusters have an endpoint named {}. Use its "
                   "DBClusterEndpointResourceIdentifier instead.",
                   identifier);
  return std::move(found.front());
}

void AddEndpointActions(ActionTable& table) {
  table.Add(
      Service::kRds,
      {{"CreateDBClusterEndpoint",
        ApiRole::kAdmin,
        {"DBClusterEndpointIdentifier", "DBClusterIdentifier", "EndpointType", "ExcludedMembers",
         "StaticMembers", "Tags"},
        CreateDbClusterEndpoint},
       {"DescribeDBClusterEndpoints",
        ApiRole::kViewer,
        {"DBClusterEndpointIdentifier", "DBClusterIdentifier", "Filters", "Marker", "MaxRecords"},
        DescribeDbClusterEndpoints},
       {"ModifyDBClusterEndpoint",
        ApiRole::kAdmin,
        {"DBClusterEndpointIdentifier", "EndpointType", "ExcludedMembers", "StaticMembers"},
        ModifyDbClusterEndpoint},
       {"DeleteDBClusterEndpoint",
        ApiRole::kAdmin,
        {"DBClusterEndpointIdentifier"},
        DeleteDbClusterEndpoint}});
}

}  // namespace sixfold::rds
