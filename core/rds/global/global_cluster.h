// GlobalCluster presents the native description of a global cluster (GET /v1/global_clusters) in
// the terms of RDS. It is a snapshot: it does not follow later changes.
//
// sixfoldd knows nothing of ARNs and engines. The values that only RDS needs are annotations of the
// global cluster and of its members, which sixfoldd copies to every region.
#pragma once

#include <string>
#include <vector>

#include "core/base/versions/engine_version.h"
#include "core/rds/action/action.h"
#include "core/rds/action/engine.h"

namespace sixfold::rds {

inline constexpr ErrorCode kGlobalClusterNotFound{"GlobalClusterNotFoundFault", 404};
inline constexpr ErrorCode kInvalidGlobalClusterState{"InvalidGlobalClusterStateFault"};

/// The annotation that holds the AWS region in which a global cluster or a member was created.
inline constexpr char kAwsRegionAnnotation[] = "AwsRegion";
/// The annotation of a member that was created as a read replica. It holds its source's ARN.
inline constexpr char kReplicationSourceAnnotation[] = "ReplicationSourceIdentifier";

class GlobalCluster {
 public:
  /// Returns all global clusters.
  static std::vector<GlobalCluster> List(const Call& call);
  /// Returns the one with this identifier, ARN or resource ID. Throws kGlobalClusterNotFound.
  static GlobalCluster Find(const Call& call, const std::string& identifier);

  GlobalCluster(const Call& call, Json description) : call_(&call), json_(std::move(description)) {}

  const Json& json() const { return json_; }
  std::string id() const { return json_.at("id"); }
  std::string path() const { return "/v1/global_clusters/" + id(); }
  const Json& members() const { return json_.at("members"); }
  /// Returns an annotation, or null if it is not set.
  Json Annotation(const char* name) const { return json_.at("annotations").value(name, Json()); }

  /// Returns the version of the members in this region, or else the version that was requested.
  EngineFamily Family() const;

  std::string Arn() const;
  /// Returns the AWS region of an element of members().
  std::string RegionOf(const Json& member) const;
  /// Returns the ARN of an element of members().
  std::string ArnOf(const Json& member) const;
  /// Returns the member with this ARN, in any region, or with this identifier. Returns null if
  /// there is none. If several regions have a cluster with the identifier, it prefers the local
  /// one.
  const Json* FindMember(const std::string& identifier) const;
  /// Returns the member that is the cluster `id` of this region, or null.
  const Json* FindLocalMember(const std::string& id) const;

  /// Returns the shape GlobalCluster.
  Json Shape() const;
  /// Sends a request to path(), followed by `request.path`, and returns the response.
  Json Send(ControlRequest request) const;
  /// Starts the operation "detach", "switchover" or "failover" for an element of members(), and
  /// waits up to 25 seconds for it. Returns true if it has ended. Throws if it has failed.
  bool RunOperation(const std::string& operation, const Json& member) const;

 private:
  Json MemberShape(const Json& member) const;
  Json FailoverStateShape() const;

  const Call* call_;
  Json json_;
};

/// Returns the members of the shape DBCluster that describe the cluster's place in one of
/// `globals`.
Json MembershipShape(const std::vector<GlobalCluster>& globals, const std::string& cluster);

}  // namespace sixfold::rds
