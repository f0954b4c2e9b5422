// A fault that removes files from a copy while its host is down: the superblock, a log segment, a
// metadata file of the base store, the directory or data file of a protection group, or the whole
// base store.
//
// The fault draws from its own random stream, so it does not change the histories of seeds that do
// not have it.
#pragma once

#include <cstdint>

#include "test/sim/harness.h"

namespace sixfold::sim {

/// Injects the fault into one history.
class MissingFiles {
 public:
  /// Returns true if the history of `seed` has this fault. Half of the seeds from 10,000,001 do.
  static bool IsOnFor(uint64_t seed);

  MissingFiles(Harness& harness, uint64_t seed) : harness_(harness), random_(seed ^ kStream) {}

  /// Removes files of one copy from time to time, until the faults end.
  void Begin(size_t host, size_t copy);

 private:
  static constexpr uint64_t kStream = 0x6d697373696e6721;

  void InjectRandomFault(size_t host, size_t copy);

  Harness& harness_;
  SeededRandom random_;
};

}  // namespace sixfold::sim
