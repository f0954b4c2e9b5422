// Compares the configuration of a running cluster with a new one. Instances and endpoints can be
// added, removed and changed. Some settings and parameters take effect immediately, and others at
// the next start of a process. Data mounts and hosts can be added and removed. The location of the
// logs cannot change.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/messages/instance_commands.h"

namespace sixfold::control {

/// Describes a system variable that the new configuration sets to a different value or unsets.
struct ParameterChange {
  std::string instance;  // Empty for a cluster-wide parameter.
  std::string name;
  /// Empty if the parameter is unset.
  std::optional<std::string> value;

  bool operator==(const ParameterChange&) const = default;
};

using messages::ParameterFindings;

/// Lists the differences between the running configuration and a new one.
struct ConfigChange {
  std::vector<InstanceConfig> new_instances;
  std::vector<std::string> removed_instances;
  std::vector<ParameterChange> parameters;  // Not validated yet; only an instance can do that.
  bool proxy = false;                       // The proxy must reload its configuration.
  bool instance_settings = false;           // A setting changed that instances read at startup.
  std::vector<std::string> applied;  // Descriptions of the changes that take effect immediately.
  std::vector<std::string> pending;  // Descriptions of the changes that need a restart.
  std::vector<std::string> warnings;

  bool empty() const { return applied.empty() && pending.empty() && parameters.empty(); }
  /// Adds a description of each parameter change to `pending` if the parameter is static, and to
  /// `applied` otherwise. Also sets `warnings`.
  void DescribeParameters(const ParameterFindings& findings);
};

/// Adds the differences between two sets of parameters to `change`. `instance` is empty for those
/// of a cluster.
void CompareParameters(const std::string& instance, const TextMap& running, const TextMap& wanted,
                       ConfigChange* change);

/// Returns the unit of an auto scaling target, for messages. `metric` is the name that the
/// configuration file uses.
std::string_view UnitOf(std::string_view metric);

/// Returns FailedPrecondition if `running` has a cluster endpoint (one that routes to the writer)
/// and `wanted` has none.
Status CheckClusterEndpointRemains(const ClusterConfig& running, const ClusterConfig& wanted);

/// The number of mounts at the start of an AZ's list that hold the logs of its copies.
inline constexpr size_t kMountsWithLogs = 2;
/// Returns FailedPrecondition, with a remedy, unless both have the same such mounts.
Status CheckMountsWithLogsRemain(const AzConfig& running, const AzConfig& wanted);

/// Returns true if `wanted` has an AZ on another host, or a host at another address. Every process
/// must then be replaced, because it reads the addresses of the storage daemons when it starts.
bool ChangesAddresses(const ClusterConfig& running, const ClusterConfig& wanted);
/// Returns true in those cases, and if an instance is on another host. Only a new sixfoldd can put
/// that into effect.
bool MovesProcesses(const ClusterConfig& running, const ClusterConfig& wanted);

/// Returns the differences between two configurations. Returns FailedPrecondition, with a remedy,
/// if one of them cannot be applied while the cluster is running.
StatusOr<ConfigChange> CompareClusters(const ClusterConfig& running, const ClusterConfig& wanted);

}  // namespace sixfold::control
