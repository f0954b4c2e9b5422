// PausePreparation takes the steps before a pause that clients do not notice and that need no
// undoing after a crash:
//
//   check the scheduled events -> checkpoint the copies -> check the events again -> hold the proxy
//
// The checkpoint spares the next resume from replaying the log. A proxy that is held has no client
// and accepts none, so new connections wait in the listen queues. Destroying the object abandons
// the steps, but does not release the proxy. All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <string>

#include "core/control/cluster/pause/pause_controller.h"

namespace sixfold::control {

class PausePreparation {
 public:
  using Dependencies = PauseController::Dependencies;

  /// Starts the steps. Once the proxy is held, `done` receives the Unix time at which the cluster
  /// must resume, or 0. It never runs before the constructor returns, and may destroy the object.
  PausePreparation(const Dependencies& dependencies, std::string writer,
                   ResultCallback<int64_t> done);

  /// Returns true if the proxy may be held.
  bool holds_proxy() const { return holds_proxy_; }

 private:
  /// Returns true if a copy's last checkpoint is below `checkpoint_lsn_`.
  bool NeedsCheckpoint() const;
  void Checkpoint();
  void AwaitCheckpoint();
  /// Runs `next` if no scheduled event prevents the pause.
  void CheckEvents(void (PausePreparation::*next)());
  void HoldProxy();
  void Finish(const StatusOr<int64_t>& result);

  const Dependencies parts_;
  const std::string writer_;
  const ResultCallback<int64_t> done_;
  uint64_t checkpoint_lsn_ = 0;
  uint64_t checkpoint_deadline_ms_ = 0;
  int64_t resume_at_us_ = 0;
  bool holds_proxy_ = false;
  Call call_;
  EventLoop::Watch timer_;
};

}  // namespace sixfold::control
