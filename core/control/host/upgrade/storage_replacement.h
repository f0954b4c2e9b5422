// StorageReplacement replaces the storage daemon of one AZ.
//
// Invariants
// 1. The daemon is stopped only if the copies of the other AZs form a write quorum and have caught
//    up, according to answers that those AZs gave during this step.
// 2. The step ends only when the AZ has caught up again.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "core/control/host/supervisor/storage_status.h"
#include "core/control/host/upgrade/replacement.h"

namespace sixfold::control {

/// The status of each AZ, or nullopt for one that did not answer.
using AzStatuses = std::vector<std::optional<StorageStatus>>;

/// Returns true if the AZ applies the log, and each of its copies in service has stored it up to
/// `lsn`.
bool IsAzCaughtUp(const StorageStatus& az, uint64_t lsn);
/// Returns true if the copies outside AZ `az_index` that have stored the log up to `lsn` form a
/// write quorum. An AZ that does not apply the log does not count.
bool HasQuorumWithoutAz(const AzStatuses& azs, size_t az_index, uint64_t lsn);

class StorageReplacement final : public Replacement {
 public:
  using Replacement::Replacement;

 private:
  /// One round of status requests to all AZs. It outlives the step if a request is still open.
  struct Survey {
    AzStatuses azs;
    size_t unanswered = 0;
  };

  std::string Prerequisite(uint64_t now_ms) override;
  bool HasStarted(uint64_t pid, uint64_t now_ms) override;
  bool HasCaughtUp(uint64_t now_ms) override;

  /// Returns the answers of a round once it is complete, and starts the next round when it is due.
  std::optional<AzStatuses> PollSurvey(uint64_t now_ms);

  std::shared_ptr<Survey> survey_;
  uint64_t next_survey_ms_ = 0;
  /// The volume durable LSN when the current wait began. Copies must reach it.
  std::optional<uint64_t> target_lsn_;
};

}  // namespace sixfold::control
