// DbCluster presents the native description of a cluster (GET /v1/clusters) in the terms of RDS.
// It is a snapshot: it does not follow later changes of the cluster.
#pragma once

#include <string>
#include <string_view>

#include "core/rds/protocol/aws_error.h"
#include "core/rds/protocol/json.h"

namespace sixfold::rds {

inline constexpr ErrorCode kInvalidInstanceState{"InvalidDBInstanceState"};

/// The class that is reported for a provisioned instance that has none in its configuration.
inline constexpr char kDefaultInstanceClass[] = "db.default";

class DbCluster {
 public:
  explicit DbCluster(Json description) : json_(std::move(description)) {}

  const Json& json() const { return json_; }
  /// Returns the ID in the native API. Clients see identifier() instead.
  std::string id() const { return json_.at("id"); }
  std::string identifier() const;
  /// Returns the state of the native API. Clients see Status() instead.
  std::string state() const { return json_.at("state"); }
  const Json& config() const { return json_.at("config"); }
  const Json& instances() const { return json_.at("instances"); }
  const Json& endpoints() const { return json_.at("endpoints"); }
  bool is_being_created() const { return state() == "creating" || state() == "starting"; }
  /// Returns true while sixfoldd tries in vain to start the cluster.
  bool has_failed_to_start() const { return json_.value("start_failed", false); }
  bool has_backup() const { return config().at("backup").at("enabled"); }
  bool is_encrypted() const { return config().value("encryption", Json()).is_object(); }
  bool can_publish_logs() const { return json_.at("can_publish_logs"); }
  bool has_capacity_range() const { return !config().at("serverless").is_null(); }
  bool is_global_member() const { return json_.value("global_cluster", Json()).is_object(); }
  /// Returns true for a secondary cluster of a global cluster, which has no writer.
  bool is_secondary() const {
    return is_global_member() && json_.at("global_cluster").at("role") == "secondary";
  }

  /// Returns the status that RDS reports. A cluster with instances is "available" only while its
  /// writer accepts connections. Instances that are being created or deleted do not count.
  std::string Status() const;
  /// Returns the status that RDS reports for an element of instances().
  std::string StatusOf(const Json& instance) const;
  /// Returns the `DBInstanceClass` of an element of instances().
  std::string ClassOf(const Json& instance) const;

  /// Returns the master key in KMS as it is configured, or null if the cluster has none.
  Json KmsKeyId() const;

  /// Returns the element of instances() with this identifier in any letter case, or null.
  const Json* FindInstance(const std::string& name) const;
  /// Returns the element of instances() with this native ID. Throws DBInstanceNotFound.
  const Json& InstanceWithId(const std::string& instance_id) const;
  /// Returns the element of endpoints() with exactly this name, or null.
  const Json* FindEndpoint(const std::string& name) const;
  /// Returns the name that a client connects to for an element of endpoints(). That is its host,
  /// or its whole address if it does not listen on the cluster's port.
  std::string NameInDescriptions(const Json& endpoint) const;

  /// Throws InvalidDBClusterStateFault if the cluster is stopped, or is being created or deleted.
  void CheckRunning() const;

 private:
  std::string StatusWhileRunning() const;

  Json json_;
};

}  // namespace sixfold::rds
