// Connects the configured hosts of a cluster with the file through which running processes learn
// of hosts that join and leave (core/base/net/trusted_hosts.h).
#pragma once

#include <memory>
#include <string>

#include "core/base/net/trusted_hosts.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold {

/// Returns the path of the file, which sixfoldd writes.
inline std::string TrustedHostsFile(const ClusterConfig& cluster) {
  return cluster.ControlDir() + "/hosts";
}

/// Returns a list that starts with the configured hosts and then follows the file.
inline std::shared_ptr<TrustedHosts> FollowTrustedHosts(const ClusterConfig& cluster) {
  std::vector<TrustedHost> hosts;
  for (const HostConfig& host : cluster.hosts) hosts.push_back({host.name, host.address});
  return std::make_shared<TrustedHosts>(TrustedHostsFile(cluster), std::move(hosts));
}

}  // namespace sixfold
