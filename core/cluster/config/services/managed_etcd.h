// Locates the members of the etcd cluster that sixfoldd runs if `etcd.endpoints` is not set. Each
// host of an AZ has one.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"

namespace sixfold {

/// A member listens this far above the port of its host's sixfoldd.
inline constexpr uint16_t kEtcdClientPortOffset = 8;
inline constexpr uint16_t kEtcdPeerPortOffset = 9;

inline bool RunsEtcdMember(const ClusterConfig& cluster, const std::string& host) {
  return cluster.is_multi_host() && cluster.etcd.endpoints.empty() &&
         std::ranges::contains(cluster.azs, host, &AzConfig::host);
}

inline std::string EtcdUrl(HostConfig host, uint16_t port_offset) {
  host.port += port_offset;
  return "https://" + HostAddress(host);
}

/// Returns the configured endpoints, or else those of the managed members.
inline std::vector<std::string> EtcdEndpoints(const ClusterConfig& cluster) {
  std::vector<std::string> endpoints = cluster.etcd.endpoints;
  for (const HostConfig& host : cluster.hosts)
    if (RunsEtcdMember(cluster, host.name))
      endpoints.push_back(EtcdUrl(host, kEtcdClientPortOffset));
  return endpoints;
}

}  // namespace sixfold
