// Faults of a host's shared memory. The memory is deleted, replaced by an earlier copy of itself,
// or has one bit of a row version or of the progress page flipped. These faults occur in half of
// the histories, in addition to the other faults, and draw from their own random stream.
#pragma once

#include <array>
#include <map>
#include <string>

#include "core/base/random.h"
#include "test/sim/harness.h"

namespace sixfold::sim {

/// Injects the faults into one history.
class SharedMemoryFaults {
 public:
  SharedMemoryFaults(Harness& harness, uint64_t seed);

  /// Schedules the faults. They continue until SimCluster::StopFaults() is called.
  void Start();

 private:
  struct SavedFile {
    std::string bytes;  // The contents up to the last byte in use.
    uint64_t size = 0;
  };
  using SavedDirectory = std::map<std::string, SavedFile>;  // The key is the file's path.

  void InjectRandomFault();
  void Delete(const std::string& directory);
  void Save(size_t host, const std::string& directory);
  void Restore(size_t host);
  void CorruptVersion(const std::string& directory);
  void CorruptProgressPage(const std::string& directory);
  void FlipBit(const std::string& path, uint64_t offset);

  Harness& harness_;
  SeededRandom random_;
  std::array<SavedDirectory, kHosts> saved_;
};

}  // namespace sixfold::sim
