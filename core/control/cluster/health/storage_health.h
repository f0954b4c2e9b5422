// Judges the storage from the status of its daemons: which copies of the volume can acknowledge a
// commit, and which AZs apply the log, that is, make new commits readable for the instances
// (docs/concepts/health.md).
//
// A definite fault, such as a detached copy, counts at once. A delay counts only when it has
// reached `quorum_loss_timeout_ms`, because a shorter one makes commits slower but does not fail
// them. Copies that are briefly behind under load therefore do not change the verdict.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/lag_tracker.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/health/health.h"
#include "core/control/host/supervisor/storage_status.h"

namespace sixfold::control {

class StorageHealth {
 public:
  /// `config` must outlive this object.
  explicit StorageHealth(const ClusterConfig& config) : config_(config), azs_(config.azs.size()) {}

  /// Records the result of one status request to the daemon of an AZ.
  void Observe(size_t az_index, const StatusOr<StorageStatus>& answer, uint64_t now_ms);

  /// Returns true if a copy can acknowledge commits. `slot` is the copy's position (0 or 1) in the
  /// AZ's latest status.
  bool CanAcknowledge(size_t az_index, size_t slot) const {
    return CopyProblem(azs_[az_index], slot).empty();
  }
  /// Returns true if enough copies can acknowledge commits to form a write quorum.
  bool HasWriteQuorum() const;
  /// Also counts the copies of other hosts whose status is unavailable. The writer may still reach
  /// those, so only its progress tells whether commits succeed.
  bool MayHaveWriteQuorum() const;
  /// Returns true if an AZ that the instance can read, that is, one on its host, applies the log.
  bool CanRead(const InstanceConfig& instance) const;
  /// Returns true if no AZ on the instance's host applies the log. A daemon that is unreachable or
  /// serves no copy counts only after `quorum_loss_timeout_ms`, because it may just be restarting.
  bool IsCutOff(const InstanceConfig& instance) const;
  /// Adds the reasons and warnings that concern the storage.
  void Report(Health* health) const;

  /// Checks that a copy can be detached. Returns FailedPrecondition if fewer than a write quorum
  /// could acknowledge commits without it. On success, later calls of this function treat the copy
  /// as detached until EndDetach().
  Status BeginDetach(size_t az_index, uint64_t copy_id);
  void EndDetach(size_t az_index, uint64_t copy_id) { detaching_.erase({az_index, copy_id}); }

 private:
  using CopyKey = std::pair<size_t, uint64_t>;  // The AZ index and the copy id.
  struct Az {
    std::optional<StorageStatus> status;  // The latest status received.
    bool reachable = false;
    std::string error = "no status received yet";  // Why it is unreachable.
    uint64_t observed_ms = 0;
    uint64_t answered_ms = 0;
    std::optional<uint64_t> unreadable_since_ms;  // Set while it is unreachable or serves no copy.
    std::array<LagTracker, 2> copy_lag;
  };

  uint64_t stall_limit_ms() const { return config_.settings.quorum_loss_timeout_ms; }
  /// Returns why the copy cannot acknowledge commits; empty if it can.
  std::string CopyProblem(const Az& az, size_t slot) const;
  /// Returns why the AZ does not apply the log; empty if it does.
  std::string ApplyProblem(const Az& az) const;
  /// Returns the number of copies that a commit needs, according to the newest known record of
  /// which copies belong to the volume.
  size_t WriteQuorum() const;
  size_t CountAcknowledging(const std::set<CopyKey>& except = {}) const;
  std::vector<const Az*> AzsReadBy(const InstanceConfig& instance) const;
  void ReportAz(const std::string& name, const Az& az, Health* health) const;

  const ClusterConfig& config_;
  std::vector<Az> azs_;
  std::set<CopyKey> detaching_;
};

}  // namespace sixfold::control
