#include "core/server/dispatch/commit_gate.h"

#include <unistd.h>

#include "core/base/blocking.h"

namespace sixfold::server {
namespace {

constexpr unsigned kCommitDrainPollUs = 200;
constexpr int64_t kPauseExpiryPollUs = 10'000;

}  // namespace

bool RoleAllows(BlueGreenRole role, ChangeKind change) {
  switch (role) {
    case BlueGreenRole::kIndependent:
      return true;
    case BlueGreenRole::kProduction:
      return change == ChangeKind::kLogged;
    case BlueGreenRole::kStandby:
      return change == ChangeKind::kReplicated || change == ChangeKind::kStandbySchema;
    case BlueGreenRole::kRetiring:
      break;
  }
  return false;
}

void CommitGate::Open(BlueGreenRole role) {
  MutexLock lock(mutex_);
  role_.store(role);
  pause_end_ms_.store(0);
  opened_.NotifyAll();
}

bool CommitGate::paused() const {
  const uint64_t end_ms = pause_end_ms_.load();
  return end_ms != 0 && clock_.MonotonicMillis() < end_ms;
}

/// Enter() counts itself before it looks for a pause, and Pause() announces itself before it looks
/// at the count. At least one of them therefore sees the other.
CommitGate::Pass CommitGate::Enter(ChangeKind change) {
  for (;; AwaitEndOfPause()) {
    in_flight_.fetch_add(1);
    Pass pass(this);
    if (paused()) continue;
    return RoleAllows(role(), change) ? std::move(pass) : nullptr;
  }
}

void CommitGate::AwaitEndOfPause() {
  const BlockingScope blocking;
  MutexLock lock(mutex_);
  while (paused()) opened_.WaitFor(mutex_, kPauseExpiryPollUs);
}

bool CommitGate::Pause(uint64_t end_ms) {
  pause_end_ms_.store(end_ms);
  while (in_flight_.load() != 0 && paused()) ::usleep(kCommitDrainPollUs);
  return paused();
}

/// A commit that finds the pause expired reads the role later than this function has stored it.
bool CommitGate::CloseIfPaused() {
  const BlueGreenRole before = role_.exchange(BlueGreenRole::kRetiring);
  const bool was_paused = paused();
  Open(was_paused ? BlueGreenRole::kRetiring : before);
  return was_paused;
}

}  // namespace sixfold::server
