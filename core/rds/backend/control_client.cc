#include "core/rds/backend/control_client.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <filesystem>

#include "core/base/json_text.h"
#include "core/control/api/api_server.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"

namespace sixfold::rds {
namespace {

constexpr size_t kMaxSegmentBytes = 255;

ErrorCode ErrorCodeOf(const ControlRequest& request, int http_status) {
  switch (http_status) {
    case 400:
      return request.invalid;
    case 403:
      return kAccessDenied;
    case 404:
      return request.not_found;
    case 409:
      return request.conflict;
    case 503:
      return kServiceUnavailable;
    default:
      return kInternalFailure;
  }
}

std::string ErrorMessageOf(const control::ApiResponse& response) {
  const Json body = TryParseJsonText<Json>(response.body);
  return body.is_object() ? body.value("error", response.body) : response.body;
}

}  // namespace

const std::string& PathSegment(const std::string& name, ErrorCode not_found) {
  const auto belongs = [](char c) {
    return absl::ascii_isalnum(c) || c == '-' || c == '_' || c == '.' || c == ':';
  };
  if (name.empty() || name.size() > kMaxSegmentBytes || name.front() == '.' ||
      !std::ranges::all_of(name, belongs))
    throw AwsError(not_found, "No resource is named \"{}\".", name.substr(0, kMaxSegmentBytes));
  return name;
}

const ClusterConfig& ControlClient::OwnerConfig(const std::string& cluster) const {
  PathSegment(cluster, kClusterNotFound);
  if (config_.clusters.size() == 1) return config_.clusters.front();
  for (const ClusterConfig& owner : config_.clusters)
    for (const Json& summary : ClustersOf(owner))
      if (summary.at("id") == cluster) return owner;
  throw AwsError(kClusterNotFound, "DBCluster {} not found.", cluster);
}

std::string ControlClient::OwnerOf(const std::string& cluster) const {
  return OwnerConfig(cluster).data_dir;
}

std::string ControlClient::RunDir(const std::string& cluster) const {
  PathSegment(cluster, kClusterNotFound);
  for (const ClusterConfig& owner : config_.clusters)
    if (const auto found = control::FindClusterOnDisk(owner, cluster); found.ok())
      return found->RunDir();
  throw AwsError(kClusterNotFound, "DBCluster {} not found.", cluster);
}

Json ControlClient::ClustersOf(const ClusterConfig& owner) const {
  return Send(owner.data_dir, {.path = "/v1/clusters"}).at("clusters");
}

std::vector<Json> ControlClient::ListClusters() const {
  std::vector<Json> clusters;
  for (const ClusterConfig& owner : config_.clusters)
    for (Json& summary : ClustersOf(owner)) clusters.push_back(std::move(summary));
  return clusters;
}

Json ControlClient::Send(const std::string& cluster, const ControlRequest& request) const {
  return ParseJsonText<Json>(SendForText(cluster, request));
}

std::string ControlClient::SendForText(const std::string& cluster,
                                       const ControlRequest& request) const {
  const auto named = std::ranges::find(config_.clusters, cluster, &ClusterConfig::data_dir);
  const bool for_cluster = named == config_.clusters.end();
  const std::string socket = (for_cluster ? OwnerConfig(cluster) : *named).ApiSocket();
  control::ApiRequest native{.method = request.method,
                             .path = request.path,
                             .body = request.body.is_null() ? "" : FormatJson(request.body),
                             .query = request.query,
                             .caller = caller_,
                             .headers = {{control::kRoleHeader, std::string(NameOf(role_))}}};
  if (for_cluster) native.query[control::kTargetParameter] = cluster;
  auto response = control::CallApi(socket, native, request.timeout_ms);
  if (!response.ok()) {
    throw AwsError(kServiceUnavailable, "sixfoldd did not respond: {}",
                   MessageOf(response.status()));
  }
  if (response->http_status / 100 == 2) return std::move(response->body);
  throw AwsError(ErrorCodeOf(request, response->http_status), "{}", ErrorMessageOf(*response));
}

}  // namespace sixfold::rds
