// Determines the DNS names and IP addresses under which clients reach a cluster.
#pragma once

#include <set>
#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Returns the names that lead to a socket that listens on `host`.
std::set<std::string> NamesOfListenHost(const ClusterConfig& config, const std::string& host);

/// Returns the names for the server certificate on this host. A client can reach any instance
/// through any host, so they include those of the other hosts.
std::set<std::string> CertificateNames(const ClusterConfig& config);

}  // namespace sixfold::control
