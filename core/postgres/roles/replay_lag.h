// ReplayLag measures how far a standby is behind the writer, from periodic observations. It
// compares no clocks of different hosts. The result is a lower bound, with an error of up to one
// period. If the stream hangs within a page, the error can be the interval between keepalives.
//
// The WAL in the volume may end with a part of a record, or with records that PostgreSQL has
// written but does not yet regard as flushed. Neither can be replayed, so neither counts as lag
// while the standby is streaming.
#pragma once

#include <cstdint>
#include <deque>

namespace sixfold::postgres {

/// Holds positions in the WAL, and the state of the standby.
struct ReplayState {
  uint64_t replayed = 0;
  uint64_t received = 0;
  bool is_streaming = false;  // True if it has recently received a message from the writer.
  bool awaits_wal = false;    // True if its replay says that it waits for more WAL.
  bool is_paused = false;
};

class ReplayLag {
 public:
  /// `initial_end` is the end of the WAL with which the standby has started.
  explicit ReplayLag(uint64_t initial_end) : initial_end_(initial_end) {}

  /// Returns the lag. `volume_end` must have been read before `state`.
  uint64_t Observe(uint64_t now_us, uint64_t volume_end, const ReplayState& state);

 private:
  struct Sample {
    uint64_t time_us;
    uint64_t end;
  };

  const uint64_t initial_end_;
  uint64_t record_end_ = 0;     // The last received position that is known to end a record.
  std::deque<Sample> pending_;  // The positions that have not been replayed, in ascending order.
};

}  // namespace sixfold::postgres
