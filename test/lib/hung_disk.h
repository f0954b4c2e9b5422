// HungDisk makes the disk of a DiskGuard hang for as long as the object exists.
#pragma once

#include <atomic>
#include <memory>

#include "core/base/disk/disk_guard.h"

namespace sixfold {

class HungDisk {
 public:
  explicit HungDisk(DiskGuard& guard) : queue_(guard.queue()) {
    queue_.Post([hung = hung_] { hung->wait(true); });
  }

  /// Returns when the queued writes have finished.
  ~HungDisk() {
    const auto finished = std::make_shared<std::atomic<bool>>();
    queue_.Post([finished] {
      *finished = true;
      finished->notify_all();
    });
    *hung_ = false;
    hung_->notify_all();
    finished->wait(false);
  }

 private:
  WriteQueue& queue_;
  const std::shared_ptr<std::atomic<bool>> hung_ = std::make_shared<std::atomic<bool>>(true);
};

}  // namespace sixfold
