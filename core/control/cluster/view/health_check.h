// Combines the state of the storage, the instances and the endpoints into the cluster's health.
#pragma once

#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/cluster/health/health.h"
#include "core/control/cluster/health/storage_health.h"
#include "core/control/host/supervisor/instance.h"

namespace sixfold::control {

/// The parts of a cluster that its health depends on.
struct HealthInputs {
  const ClusterConfig& config;
  const StorageHealth& storage;
  const Election& election;
  std::vector<Instance*> instances;
  std::vector<std::string> endpoints_without_target;
  bool proxy_running = false;
  bool has_leader = false;  // True if some host is the leader; always true for a single host.
};

/// Returns the cluster's health: its reasons for degradation and whether it is writable.
Health EvaluateHealth(const HealthInputs& inputs);

}  // namespace sixfold::control
