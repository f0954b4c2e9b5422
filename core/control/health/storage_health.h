// Judges the storage from the status of its daemons: which copies can acknowledge a commit, and
// which AZs apply the log (docs/health.md).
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
#include "core/config/cluster_config.h"
#include "core/control/health/health.h"
#include "core/control/supervisor/storage_status.h"

namespace sixfold::control {

class StorageHealth {
 public:
  /// `config` must outlive this object.
  explicit StorageHealth(const ClusterConfig& config) : config_(config), azs_(config.azs.size()) {}

  /// Records the result of one status request to the daemon of an AZ.
  void Observe(size_t az_index, const StatusOr<StorageStatus>& answer, uint64_t now_ms);

  /// Returns whether copy `slot` of the AZ's last answer can acknowledge commits.
  bool CanAcknowledge(size_t az_index, size_t slot) const {
    return CopyProblem(azs_[az_index], slot).empty();
  }
  bool HasWriteQuorum() const;
  /// Returns whether an AZ that the instance can read, that is, one on its host, applies the log.
  bool CanRead(const InstanceConfig& instance) const;
  /// Returns whether none of those AZs applies the log, and a restart of a daemon does not explain
  /// it.
  bool IsCutOff(const InstanceConfig& instance) const;
  /// Adds the reasons and warnings that concern the storage.
  void Report(Health* health) const;

  /// Returns FailedPrecondition if fewer than a write quorum could acknowledge commits without this
  /// one. Otherwise the copy does not count for other calls until EndDetach().
  Status BeginDetach(size_t az_index, uint64_t copy_id);
  void EndDetach(size_t az_index, uint64_t copy_id) { detaching_.erase({az_index, copy_id}); }

 private:
  using CopyKey = std::pair<size_t, uint64_t>;  // AZ index and copy id
  struct Az {
    std::optional<StorageStatus> status;  // the last answer
    bool reachable = false;
    std::string error = "it has not answered yet";  // why it is not reachable
    uint64_t observed_ms = 0;
    uint64_t answered_ms = 0;
    std::optional<uint64_t> unreadable_since_ms;  // it is not reachable or serves no copy
    std::array<LagTracker, 2> copy_lag;
  };

  uint64_t stall_limit_ms() const { return config_.settings.quorum_loss_timeout_ms; }
  /// Returns why the copy cannot acknowledge commits; empty if it can.
  std::string CopyProblem(const Az& az, size_t slot) const;
  /// Returns why the AZ does not apply the log; empty if it does.
  std::string ApplyProblem(const Az& az) const;
  /// Returns the number of copies that a commit needs under the newest known membership.
  size_t WriteQuorum() const;
  size_t CountAcknowledging(const std::set<CopyKey>& except = {}) const;
  std::vector<const Az*> AzsReadBy(const InstanceConfig& instance) const;
  void ReportAz(const std::string& name, const Az& az, Health* health) const;

  const ClusterConfig& config_;
  std::vector<Az> azs_;
  std::set<CopyKey> detaching_;
};

}  // namespace sixfold::control
