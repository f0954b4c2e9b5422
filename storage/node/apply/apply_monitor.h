// Tracks how well an AZ applies durable batches of log records to its recent layer, the shared
// memory that holds the newest row versions (docs/concepts/health.md).
//
// The lag is the age of the oldest durable batch that is not applied yet. If there is none, it is
// the time that the writer's last message took to become readable. A stall is lag without progress:
// a large transaction that is applied in slices lags, but does not stall. Must be used only on the
// home thread, which runs the daemon's event loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/base/lag_tracker.h"
#include "core/base/status.h"

namespace sixfold::storage {

/// Describes how far the recent layer is behind the durable log.
struct ApplyStatus {
  uint64_t lag_ms = 0;      // The age of the oldest unapplied durable batch, or 0 if there is none.
  uint64_t stalled_ms = 0;  // The part of the lag that has passed without any progress.
  /// The time for which a full recent layer has been withholding all acknowledgements.
  uint64_t backpressure_ms = 0;
  std::string error;  // The error of the last attempt, or empty if it succeeded.

  /// Returns the time that counts toward the failover timeout. An AZ that applies a large
  /// transaction or waits for a checkpoint gets ten times longer than one that stands still.
  uint64_t FailoverStallMs() const;
};

class ApplyMonitor {
 public:
  explicit ApplyMonitor(const Clock& clock) : clock_(clock) {}

  /// Records a message of the writer that announced `vdl`. `sent_ns` is 0 if it is not known.
  void RecordWriter(Lsn vdl, uint64_t sent_ns);
  /// Records the result of RecentFeeder::Advance. Logs an error at most once in ten seconds.
  void RecordAttempt(const StatusOr<bool>& more);
  /// Records the applied LSN of the recent layer, and whether the layer is applying backpressure.
  /// Returns the lag in microseconds.
  uint64_t Update(Lsn applied, bool backpressure);

  ApplyStatus status() const;

 private:
  const Clock& clock_;
  LagTracker lag_;
  Lsn applied_;
  /// The time at which applying last made progress.
  uint64_t progress_ns_ = 0;
  /// The send time of the last message, or 0 once latency_ns_ has been measured.
  uint64_t unmeasured_sent_ns_ = 0;
  uint64_t latency_ns_ = 0;
  std::optional<uint64_t> backpressure_since_ns_;
  Status error_;
  uint64_t next_log_ns_ = 0;
  uint64_t unlogged_errors_ = 0;
};

}  // namespace sixfold::storage
