// The fault of files that disappear from a copy while its host is down: the superblock, a log
// segment, the base's metadata files, a group's directory or data file, or the whole base.
//
// It draws from a random stream of its own, so that a seed without it has the history that it had
// before the fault existed.
#pragma once

#include <cstdint>

#include "test/sim/stage.h"

namespace sixfold::sim {

class MissingFiles {
 public:
  /// Returns whether the history of `seed` has this fault. Half of the seeds from 10,000,001 do.
  static bool IsOnFor(uint64_t seed);

  MissingFiles(Stage& stage, uint64_t seed) : stage_(stage), random_(seed ^ kStream) {}

  /// Removes files of one copy from time to time, until the faults end.
  void Begin(size_t host, size_t copy);

 private:
  static constexpr uint64_t kStream = 0x6d697373696e6721;

  void Strike(size_t host, size_t copy);

  Stage& stage_;
  SeededRandom random_;
};

}  // namespace sixfold::sim
