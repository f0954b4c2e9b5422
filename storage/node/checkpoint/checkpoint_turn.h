// Measures how much of its turn a running checkpoint has used, for CheckpointPacer. A turn is a
// share of the interval between two checkpoints. It ends when its time has passed, when its log has
// been written, or when the recent layer runs short of room, whichever comes first. It also ends
// when commits stop, unless it has begun without them.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/base/ids.h"

namespace sixfold::storage {

class CheckpointTurn {
 public:
  struct Position {
    uint64_t now_ms = 0;
    Lsn log_end;
    double recent_fill = 0;  // The recent layer is full at 1.
  };

  /// Begins a turn of `length_ms` and `length_bytes` of log.
  CheckpointTurn(const Position& start, uint64_t length_ms, uint64_t length_bytes)
      : start_(start), last_commit_(start), length_ms_(length_ms), length_bytes_(length_bytes) {}

  /// Begins a turn on a volume that has no commits, but whose queries still need the processors.
  static CheckpointTurn WhileIdle(const Position& start, uint64_t length_ms,
                                  uint64_t length_bytes) {
    CheckpointTurn turn(start, length_ms, length_bytes);
    turn.quiet_ms_ = length_ms;
    return turn;
  }

  /// Returns the fraction of the turn that is used up at `at`, from 0 to 1.
  double Used(const Position& at) {
    if (at.log_end > last_commit_.log_end) last_commit_ = at;
    if (at.now_ms >= last_commit_.now_ms + quiet_ms_ || start_.recent_fill >= kFillMax) return 1;
    const double time = Fraction(at.now_ms - start_.now_ms, length_ms_);
    const double log = Fraction(last_commit_.log_end - start_.log_end, length_bytes_);
    const double room = (at.recent_fill - start_.recent_fill) / (kFillMax - start_.recent_fill);
    return std::min(1.0, std::max({time, log, room}));
  }

 private:
  static constexpr double kFillMax = 0.9;  // The rest is a margin for a checkpoint that is late.

  static double Fraction(uint64_t part, uint64_t whole) {
    return part >= whole ? 1 : static_cast<double>(part) / static_cast<double>(whole);
  }

  Position start_;
  Position last_commit_;
  uint64_t length_ms_;
  uint64_t length_bytes_;
  uint64_t quiet_ms_ = 500;  // The turn ends after this time without commits.
};

}  // namespace sixfold::storage
