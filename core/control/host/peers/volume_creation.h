// VolumeCreation decides whether a starting cluster has to create its volume (its data, stored in
// six copies), chooses the volume's id, and records when the creation is complete. Several hosts
// agree on the id and on the completion through etcd.
//
// Invariants
// 1. The id is durable in the control state (store/state/control_state.h) before any copy is
// formatted.
// 2. Once the control state says that the volume was created, no copy is formatted again.
//
// All methods run on the event loop's thread.
#pragma once

#include <string>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

class ControlState;
class StorageMonitor;
class TopologyPublisher;

/// Returns the ID of the cluster's volume, or an empty string if it is not known yet.
std::string RecordedVolume(const ControlState& state);

class VolumeCreation {
 public:
  /// The arguments must outlive the object.
  VolumeCreation(const ClusterConfig& config, ControlState& state, TopologyPublisher& topology)
      : config_(config), state_(state), topology_(topology) {}

  /// Decides whether the volume has to be created. At the first start of a cluster with several
  /// hosts, runs `loop` until etcd answers, and returns Unavailable after two minutes.
  Status Decide(EventLoop& loop, const Clock& clock);
  /// Replaces Decide() if the volume is known. The copies are
  /// formatted only if `format` is set and the volume has not been created before.
  Status Assign(const std::string& volume_id, bool format);
  /// Completes a creation in progress if every AZ reports its two copies. Returns true only from
  /// the call that completes it.
  bool TryComplete(const StorageMonitor& storage);

  bool in_progress() const { return creating_; }
  /// Returns the volume's id, which is empty if existing copies were taken over without it.
  const std::string& volume_id() const { return volume_id_; }

 private:
  /// Proposes an id to etcd and adopts the one that was proposed first by any host.
  Status AgreeOnVolume(EventLoop& loop, const Clock& clock);

  const ClusterConfig& config_;
  ControlState& state_;
  TopologyPublisher& topology_;
  std::string volume_id_;
  bool creating_ = false;
};

}  // namespace sixfold::control
