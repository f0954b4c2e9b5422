#include "core/control/upgrade/backup_replacement.h"

#include "core/control/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

// The backup process has no control socket, so it counts as started once it has run for this long.
constexpr uint64_t kBackupProbationMs = 500;

}  // namespace

std::optional<Replacement::ProcessState> BackupReplacement::Observe() {
  const BackupProcess& backup = context_.supervisor.backup();
  if (!backup.wanted()) return std::nullopt;
  return ProcessState{backup.pid(), backup.restarts()};
}

StatusOr<uint64_t> BackupReplacement::StopOldProcess() {
  context_.supervisor.backup().Replace();
  return 0;
}

bool BackupReplacement::HasStarted(uint64_t, uint64_t now_ms) {
  started_ms_ = started_ms_.value_or(now_ms);
  return now_ms - *started_ms_ >= kBackupProbationMs;
}

}  // namespace sixfold::control
