// Faults of a host's shared memory: it is deleted, replaced by an earlier copy of itself, or a bit
// of a row version or of the progress page changes. They strike in every second history, beside its
// other faults, and draw from a random stream of their own.
#pragma once

#include <array>
#include <map>
#include <string>

#include "core/base/random.h"
#include "test/sim/stage.h"

namespace sixfold::sim {

class SharedMemoryFaults {
 public:
  SharedMemoryFaults(Stage& stage, uint64_t seed);

  /// Schedules the faults, which end when the cluster becomes calm.
  void Start();

 private:
  struct SavedFile {
    std::string bytes;  // up to the last byte in use
    uint64_t size = 0;
  };
  using SavedDirectory = std::map<std::string, SavedFile>;  // by path

  void Strike();
  void Delete(const std::string& directory);
  void Save(size_t host, const std::string& directory);
  void Restore(size_t host);
  void CorruptVersion(const std::string& directory);
  void CorruptProgressPage(const std::string& directory);
  void FlipBit(const std::string& path, uint64_t offset);

  Stage& stage_;
  SeededRandom random_;
  std::array<SavedDirectory, kHosts> saved_;
};

}  // namespace sixfold::sim
