// The preflight checks of `sixfoldctl init` and `sixfoldctl join`. Each error names a remedy. In
// all functions, `cluster` has this host selected.
#pragma once

#include <string>
#include <vector>

#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Listens on this host's ports for as long as the result lives, so that another host can probe
/// them. Fails if a port is in use, or if the host's address does not belong to this machine.
StatusOr<std::vector<UniqueFd>> OccupyInternalPorts(const ClusterConfig& cluster);

Status CheckEndpointsAreFree(const ClusterConfig& cluster);

/// Fails if `host` responds on some of its ports and not on others. Adds a warning for a host
/// that responds on none, because it may only be down. Also fails if this host would connect from
/// an address other than its configured one.
Status CheckReachesHost(const ClusterConfig& cluster, const HostConfig& host,
                        std::vector<std::string>* warnings);

/// Waits until every other host has tried to join this one, which shows that none of them belongs
/// to a cluster. Returns FailedPrecondition after `timeout_s`. The names need not resolve at first.
Status AwaitJoiningHosts(const ClusterConfig& cluster, uint32_t timeout_s);
/// Compares this host's clock with `time_us`, which `host` has just reported.
Status CheckClockAgainst(const std::string& host, int64_t time_us);

/// Adds a warning for each disk of this host that holds several copies. The mounts must exist.
void WarnOfSharedDisks(const ClusterConfig& cluster, std::vector<std::string>* warnings);

}  // namespace sixfold::control
