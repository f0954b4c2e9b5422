// Provides the proxy's view of the instances, which combines the latest topology record with each
// instance's status page. The pages are read on every call and their values are not cached.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/endpoint_rule.h"
#include "core/cluster/topology/instance_prober.h"
#include "core/cluster/topology/instance_status.h"
#include "core/cluster/topology/topology.h"

namespace sixfold::proxy {

/// Determines the eligible instances of an endpoint and their load. Not thread-safe.
class InstanceView {
 public:
  /// The references must outlive the view.
  InstanceView(const ClusterConfig& config, const Clock& clock,
               const topology::InstanceProber& prober)
      : config_(config), clock_(clock), prober_(prober) {}

  void SetTopology(const topology::Topology& topology) { topology_ = topology; }
  const topology::Topology& topology() const { return topology_; }

  /// Describes an eligible instance. `member` is valid until the next SetTopology().
  struct Target {
    const topology::Member* member = nullptr;
    uint64_t sessions = 0;  // The instance's session count, plus this proxy's clients in flight.
  };
  /// Returns the instances to which the endpoint may route a new connection now.
  std::vector<Target> Targets(const EndpointConfig& endpoint);

  /// Adjusts the number of clients that were sent to an instance but may not be in its session
  /// count yet.
  void AddInFlight(const std::string& instance, int delta) {
    tracked_[instance].in_flight += delta;
  }
  /// Excludes an instance from Targets() for 100 ms, after it has failed to accept a client.
  void BackOff(const std::string& instance);

 private:
  struct TrackedInstance {
    int64_t in_flight = 0;
    uint64_t backoff_until_ms = 0;
    std::unique_ptr<topology::InstanceStatusReader> page;
  };

  const ClusterConfig& config_;
  const Clock& clock_;
  const topology::InstanceProber& prober_;
  topology::Topology topology_;
  std::map<std::string, TrackedInstance> tracked_;
};

}  // namespace sixfold::proxy
