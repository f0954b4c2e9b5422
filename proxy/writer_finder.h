// WriterFinder supplies the dispatcher with its topology. On a single host, that is the record of
// sixfoldd. On several hosts, it probes the instances and routes by their epochs (epoch_routing.h).
// Everything runs on the loop's thread.
#pragma once

#include <functional>
#include <map>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/epoch_routing.h"
#include "core/cluster/topology/instance_prober.h"
#include "core/cluster/topology/memory_file.h"

namespace sixfold::proxy {

class WriterFinder {
 public:
  using Changed = std::function<void(const topology::Topology&)>;

  /// The references must outlive the finder.
  WriterFinder(EventLoop& loop, const Clock& clock, const ClusterConfig& config, Changed changed);

  /// Takes a new record from sixfoldd.
  void SetRecord(const topology::Topology& record);
  /// Returns true if there may be a writer, but this host has been unable to use it for
  /// `host_timeout_ms`. A client should then try another host rather than wait.
  bool is_cut_off() const { return is_cut_off_; }
  const topology::InstanceProber& prober() const { return prober_; }

 private:
  void Poll();
  void Update();
  std::optional<topology::InstanceStatus> StatusOf(const topology::Member& member);
  /// Returns the last time at which the writer of `routes` was usable or known to be absent.
  uint64_t ContactMs(const topology::Topology& routes) const;

  const Clock& clock_;
  const ClusterConfig& config_;
  const Changed changed_;
  topology::Topology record_;
  topology::Topology routes_;
  /// Lets the instances of this host find the writer too, for write forwarding and multi-master.
  topology::LiveFile published_{topology::RoutesFile(config_.TopologyFile())};
  topology::InstanceProber prober_;
  std::map<std::string, topology::InstanceStatusReader> pages_;  // Those of the local instances.
  uint64_t contact_ms_ = 0;
  bool is_cut_off_ = false;
  EventLoop::Watch poll_;
};

}  // namespace sixfold::proxy
