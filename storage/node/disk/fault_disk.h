// A Disk over another one that can be told to be bad for a while: what ALTER SYSTEM SIMULATE … DISK
// FAILURE and DISK CONGESTION do. Writes to files of a directory with a fault are held back, until
// the fault is over or for a random while; then they go to the disk as they came. Reads and files
// that are made go through. Without a fault a write takes one more call. Home thread.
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
    bool blocks = false;  // each write waits for the end …
    uint64_t min_us = 0;  // … or for a while between these
    uint64_t max_us = 0;
    uint64_t until_us = 0;  // of the monotonic clock
  };

  FaultDisk(Disk& disk, TaskLoop& loop, const Clock& clock, Random& random);
  ~FaultDisk() override;

  /// In place of what its directory has; one that is over already ends it.
  void Inject(const Fault& fault);
  size_t held_writes() const;

  StatusOr<std::unique_ptr<File>> Open(const std::string& path) override;
  StatusOr<std::unique_ptr<File>> CreateZeroed(const std::string& path, uint64_t bytes) override;
  void CreateZeroedInBackground(const std::string& path, uint64_t bytes, OpenDone done) override;

 private:
  class FaultFile;
  struct HeldWrite;

  uint64_t NowUs() const { return clock_.MonotonicNanos() / 1000; }
  /// How long a write to this file is to be held back.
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
