// SpecFollower keeps a running cluster on this host in step with its spec in the store. It is the
// only caller of Reconfigurer::Apply(), also for the changes that are made on this host.
//
// A spec that cannot be applied is tried again every second, and report() explains the problem
// meanwhile. A missing spec changes nothing. All methods run on the event loop's thread.
#pragma once

#include <deque>
#include <functional>
#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/reconfigure/reconfigurer.h"
#include "core/control/host/peers/host_report.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/store/spec/mount_specs.h"
#include "core/control/store/spec/spec_catalog.h"

namespace sixfold::control {

class SpecFollower {
 public:
  struct Dependencies {
    const ClusterConfig& config;
    const SpecCatalog& specs;
    Reconfigurer& reconfigurer;
    PeerHosts& peers;
    EventHistory& events;
    std::function<void()> before_change;
    std::function<void()> restart_daemon;  // The next sixfoldd adopts the processes.
  };

  /// The dependencies must outlive the object. `volume` is that of the cluster's StoredSpec.
  SpecFollower(Dependencies dependencies, std::string volume)
      : parts_(std::move(dependencies)), volume_(std::move(volume)), mounts_(parts_.specs) {}

  void Poll(uint64_t now_ms);

  /// Applies the spec that this host last read, unless it is in effect.
  void CatchUp(ChangeCallback done);

  RevisionReport report() const;

 private:
  StatusOr<SpecCatalog::Cluster> Latest() const;
  void ApplyLatest();
  void SetApplied(const SpecCatalog::Cluster& cluster);
  void Finish(StatusOr<ChangeSummary> summary);

  const Dependencies parts_;
  const std::string volume_;
  MountKeeper mounts_;
  SpecCatalog::Cluster applied_;  // Null until the store has been read.
  std::deque<ChangeCallback>
      waiting_;  // The first one is in progress. There is about one per host.
  std::string problem_;
  uint64_t retry_ms_ = 0;
};

}  // namespace sixfold::control
