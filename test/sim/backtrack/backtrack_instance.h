// One run of a database instance that takes part in backtracks, as sixfold-compute does. It reads
// through a BacktrackGuard and has each view checked by the BacktrackModel. As the writer, it also
// runs a BacktrackDriver and one client.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "storage/backtrack/backtrack_driver.h"
#include "storage/backtrack/backtrack_guard.h"
#include "test/sim/backtrack/backtrack_model.h"
#include "test/sim/sim_cluster.h"

namespace sixfold::sim {

class BacktrackInstance {
 public:
  static constexpr uint64_t kWindowUs = 4'000'000;

  /// Starts the instance. If `promote` is true, it opens the volume for writing.
  BacktrackInstance(SimCluster& cluster, BacktrackModel& model, size_t host, bool promote);
  ~BacktrackInstance();

  size_t host() const { return host_; }
  /// Returns true if the real process would exit or be restarted now.
  bool ended() const;
  /// Returns true if this is the writer and it serves clients.
  bool serving() const { return recovered_ && !ended() && !guard_->observation().refuses_views(); }
  /// Returns true if this is the writer and a backtrack is in progress.
  bool rewinding() const { return driver_ != nullptr && guard_->observation().in_progress; }
  Lsn durable() const { return writer_->durable(); }
  /// Returns the true time.
  int64_t now_us() const { return process_.clock().WallMicros() - process_.host().wall_jump_us; }
  /// Returns the current deferred drops. Requires serving().
  StatusOr<std::vector<storage::DeferredDrop>> DeferredDrops();

  /// Stops or resumes the client. Returns true if it has no transaction in flight.
  bool PauseClient(bool paused);
  /// Returns the driver, which exists if serving() or rewinding() is true, and makes its next step
  /// due.
  storage::BacktrackDriver& driver();

 private:
  class PurgeRecorder;

  void Poll();
  bool EnsureReader();
  void StartDriver();
  void StepDriver();
  void RunClient();

  SimCluster& cluster_;
  BacktrackModel& model_;
  const size_t host_;
  SimProcess process_;
  SimNetwork network_;
  std::unique_ptr<storage::BacktrackGuard> guard_;
  std::unique_ptr<storage::QuorumWriter> writer_;
  std::optional<Status> opened_;
  std::unique_ptr<PurgeRecorder> recorder_;
  std::unique_ptr<storage::DeferringWriter> transactions_;
  ModelRewindRules rules_;
  std::unique_ptr<storage::BacktrackDriver> driver_;
  uint64_t driver_due_ns_ = 0;
  bool recovered_ = false;
  bool paused_ = false;
  bool in_flight_ = false;  // It stays true after an unknown outcome.
  bool in_doubt_ = false;
  uint64_t client_due_ns_ = 0;
  uint64_t transactions_begun_ = 0;
  TaskLoop::Timer poll_timer_;
};

}  // namespace sixfold::sim
