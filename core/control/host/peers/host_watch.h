// HostWatch requests a report from every other host and stores the latest one. A host that has not
// replied for `host_timeout_ms` is unreachable, and its last report is no longer used.
//
// The writer's host is asked ten times a second. So are the hosts of all instances if this host is
// the leader, or if the writer's host is late and a failover may follow. Other requests become
// rarer as the cluster grows, so that they add up to about 40 a second.
//
// All methods run on the event loop's thread.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/peers/host_links.h"
#include "core/control/host/peers/host_report.h"

namespace sixfold::control {

class HostWatch {
 public:
  HostWatch(const Clock& clock, const ClusterConfig& config, HostLinks::Channel& links);

  /// Sends the report requests that are due.
  void Poll(bool is_leader = true);
  /// Follows a change of the configured hosts.
  void SyncHosts();
  /// Returns the host's latest report, or null if the host is unreachable or has not replied yet.
  const HostReport* report(const std::string& host) const;
  /// Returns true if the host has not replied for `host_timeout_ms`. Before its first reply, the
  /// time counts from the construction of this object.
  bool unreachable(const std::string& host) const;
  /// Returns the monotonic time at which the latest report was requested, or 0 if there is none.
  uint64_t seen_ms(const std::string& host) const;

 private:
  struct Host {
    std::optional<HostReport> last;
    /// When the last request was sent.
    uint64_t sent_ms = 0;
    /// When the request that returned `last` was sent.
    uint64_t seen_ms = 0;
    /// When `last` arrived.
    uint64_t received_ms = 0;
    Call call;
  };
  uint64_t IntervalMs(const std::string& name, bool watches_instances) const;
  void SendRequest(const std::string& name, Host& host);

  const Clock& clock_;
  const ClusterConfig& config_;
  HostLinks::Channel& links_;
  std::map<std::string, Host> hosts_;
};

}  // namespace sixfold::control
