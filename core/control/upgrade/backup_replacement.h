// BackupReplacement replaces the backup process. The old process uploads what it has before it
// exits, and the new one continues from there.
#pragma once

#include "core/control/upgrade/replacement.h"

namespace sixfold::control {

class BackupReplacement final : public Replacement {
 public:
  using Replacement::Replacement;

 private:
  std::optional<ProcessState> Observe() override;
  StatusOr<uint64_t> StopOldProcess() override;
  bool HasStarted(uint64_t pid, uint64_t now_ms) override;

  std::optional<uint64_t> started_ms_;
};

}  // namespace sixfold::control
