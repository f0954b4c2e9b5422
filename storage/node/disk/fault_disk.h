// Wraps a Disk to simulate temporary faults, for ALTER SYSTEM SIMULATE DISK FAILURE and DISK
// CONGESTION. Writes to files in a faulty directory are delayed, either until the fault ends or for
// a random time, and are then passed on unchanged. Reads and file creation are not affected.
// Without a fault, a write costs one extra call. Must be used only on the home thread, which runs
// the daemon's event loop.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/disk/forwarding_disk.h"
#include "core/base/random.h"
#include "core/base/runtime/task_loop.h"

namespace sixfold::storage {

class FaultDisk final : public ForwardingDisk {
 public:
  struct Fault {
    std::string directory;
    bool blocks = false;  // If true, each write waits until the fault ends.
    uint64_t min_us = 0;  // Otherwise it waits for a random time between min_us and max_us.
    uint64_t max_us = 0;
    uint64_t until_us = 0;  // The end of the fault, on the monotonic clock.
  };

  FaultDisk(Disk& disk, TaskLoop& loop, const Clock& clock, Random& random);
  ~FaultDisk() override;

  /// Starts `fault`, replacing any fault of the same directory. A fault whose end is in the past
  /// only ends the previous one.
  void Inject(const Fault& fault);
  /// Returns the number of writes that are currently delayed.
  size_t held_writes() const;

  StatusOr<std::unique_ptr<File>> Open(const std::string& path) override;
  StatusOr<std::unique_ptr<File>> CreateZeroed(const std::string& path, uint64_t bytes) override;
  void CreateZeroedInBackground(const std::string& path, uint64_t bytes, OpenDone done) override;
  void AllocateInBackground(const std::string& path, uint64_t bytes, OpenDone done) override;

 private:
  class FaultFile;
  struct HeldWrite;

  /// Returns a callback that makes a new file subject to faults, and then passes it to `done`.
  OpenDone WrapFile(const std::string& path, OpenDone done);

  uint64_t NowUs() const { return clock_.MonotonicNanos() / 1000; }
  /// Returns the time for which a write to the file at `path` must be delayed.
  uint64_t DelayUs(const std::string& path, uint64_t now_us);
  static bool IsIn(const Fault& fault, const std::string& path) {
    return path.starts_with(fault.directory + "/");
  }
  void Hold(HeldWrite write, uint64_t now_us);
  void SubmitDue();
  void ForgetWritesTo(const FaultFile& file);

  const Clock& clock_;
  Random& random_;
  std::vector<Fault> faults_;
  std::list<HeldWrite> held_;
  std::unique_ptr<TaskLoop::OneShot> due_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
