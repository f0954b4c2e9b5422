// MasterKeyMonitor checks periodically that a running cluster could be unlocked again. The master
// key is otherwise needed only at startup, so its loss would be noticed only when the data key,
// with which a rotation can still save the cluster, is no longer in memory.
//
// All methods run on the event loop's thread. Another thread waits for the key service.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "core/control/cluster/encryption/cluster_keys.h"

namespace sixfold::control {

class EventHistory;

class MasterKeyMonitor {
 public:
  /// The arguments must outlive the object.
  MasterKeyMonitor(const ClusterConfig& config, const encryption::DataKey& key,
                   BackgroundWorker& worker, EventHistory& events)
      : config_(config), key_(key), worker_(worker), events_(events) {}
  MasterKeyMonitor(const MasterKeyMonitor&) = delete;

  /// Starts a check if one is due. `elapsed_us` is the time since the previous call.
  void Poll(uint64_t elapsed_us);
  /// Discards the findings and any running check, because a rotation has verified the master key.
  void Reset();

  /// Returns the reason why the master key is unusable, or an empty string.
  const std::string& problem() const { return problem_; }
  /// Returns a message if the data key still needs a previous master key, or an empty string.
  const std::string& warning() const { return warning_; }

 private:
  void Record(const StatusOr<std::string>& current_id);

  const ClusterConfig& config_;
  const encryption::DataKey& key_;
  BackgroundWorker& worker_;
  EventHistory& events_;
  uint64_t due_in_us_ = 0;
  std::shared_ptr<bool> running_;  // A check reports its result only while this is set.
  std::string problem_;
  std::string warning_;
};

}  // namespace sixfold::control
