// ControlClient calls the native API of sixfoldd (docs/openapi.yaml) on behalf of one request. The
// actions have no other access to clusters, so they share the validation of the native API, and its
// table of permissions: an access key can do no more than a token of the same role.
//
// The methods block. They throw AwsError, with the message of the native API if it refused.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/api/api_tokens.h"
#include "core/rds/protocol/aws_error.h"
#include "core/rds/protocol/json.h"

namespace sixfold::rds {

struct ControlRequest {
  std::string method = "GET";
  std::string path;
  Json body = nullptr;
  std::map<std::string, std::string> query = {};
  /// The errors that stand for the HTTP statuses 400, 404 and 409 of the native API.
  ErrorCode invalid = kInvalidParameterValue;
  ErrorCode not_found = kClusterNotFound;
  ErrorCode conflict = kInvalidClusterState;
  uint64_t timeout_ms = 55'000;  // AWS SDKs wait 60 seconds by default.
};

/// Returns `name` if it can be a segment of a path. Otherwise no resource has this name, and the
/// function throws `not_found`. Use it for every name from a request that becomes part of a path.
const std::string& PathSegment(const std::string& name, ErrorCode not_found);

class ControlClient {
 public:
  /// `config` must outlive the object. `caller` identifies the client in the audit log. A request
  /// that needs a higher role than `role` throws kAccessDenied.
  ControlClient(const Config& config, std::string caller, control::ApiRole role)
      : config_(config), caller_(std::move(caller)), role_(role) {}

  /// Returns a client with another role, for work that an action has to authorize itself.
  ControlClient WithRole(control::ApiRole role) const { return {config_, caller_, role}; }

  /// Returns the first deployment of the configuration file. It owns the clusters that this API
  /// creates, and stores the resources that belong to no cluster. A deployment is identified by its
  /// data directory, which Send() accepts in place of a cluster.
  const std::string& default_owner() const { return config_.clusters.front().data_dir; }
  /// Returns the deployment to which a cluster belongs. Throws kClusterNotFound.
  std::string OwnerOf(const std::string& cluster) const;
  /// Returns the directory of a cluster's Unix sockets. Throws kClusterNotFound.
  std::string RunDir(const std::string& cluster) const;

  /// Returns the elements of GET /v1/clusters of all deployments.
  std::vector<Json> ListClusters() const;
  /// Sends a request to the API of a cluster and returns the JSON response. Throws
  /// kClusterNotFound if there is no such cluster, and `request.conflict` if it is not running.
  Json Send(const std::string& cluster, const ControlRequest& request) const;
  /// Works like Send(), for a response that is not JSON.
  std::string SendForText(const std::string& cluster, const ControlRequest& request) const;

 private:
  const ClusterConfig& OwnerConfig(const std::string& cluster) const;
  Json ClustersOf(const ClusterConfig& owner) const;

  const Config& config_;
  const std::string caller_;
  const control::ApiRole role_;
};

}  // namespace sixfold::rds
