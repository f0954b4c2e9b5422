// PausePreparation takes the steps before a pause that clients do not notice and that need no
// undoing after a crash:
//
//   check the scheduled events -> checkpoint the copies

//
// The checkpoint spares the next resume from replaying the log. Destroying the object abandons the
// steps. All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <string>

#include "core/control/cluster/pause/pause_controller.h"

namespace sixfold::control {

/// Asks the writer for its scheduled work. `done` receives the result of ResumeTimeForEvents(), and
/// never runs before this function returns.
Call RequestResumeTime(const PauseController::Dependencies& parts, ResultCallback<int64_t> done);

class PausePreparation {
 public:
  using Dependencies = PauseController::Dependencies;

  /// Starts the steps. `done` never runs before the constructor returns, and may destroy the
  /// object.
  PausePreparation(const Dependencies& dependencies, StatusCallback done);

 private:
  /// Returns true if a copy's last checkpoint is below `checkpoint_lsn_`.
  bool NeedsCheckpoint() const;
  void Checkpoint();
  void AwaitCheckpoint();
  void Finish(const Status& result);

  const Dependencies parts_;
  const StatusCallback done_;
  uint64_t checkpoint_lsn_ = 0;
  uint64_t checkpoint_deadline_ms_ = 0;
  Call call_;
  EventLoop::Watch timer_;
};

}  // namespace sixfold::control
