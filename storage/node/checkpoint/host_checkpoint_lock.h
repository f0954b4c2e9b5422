// Keeps the scheduled checkpoints of one host's storage daemons from running at the same time.
// Their schedules are staggered (checkpoint_schedule.h), but turns can still coincide when the rate
// of writes changes. The lock affects only timing, and the kernel releases it if a daemon dies.
#pragma once

#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>
#include <string>
#include <utility>

#include "core/base/unique_fd.h"

namespace sixfold::storage {

class HostCheckpointLock {
 public:
  /// Uses the file at `path`, which is created if necessary. An empty path disables the lock.
  explicit HostCheckpointLock(std::string path) : path_(std::move(path)) {}

  /// Returns false only if another daemon holds the lock. No error may prevent a checkpoint.
  bool TryAcquire() {
    if (path_.empty()) return true;
    file_.Reset(::open(path_.c_str(), O_RDONLY | O_CREAT | O_CLOEXEC, 0600));
    return !file_.valid() || ::flock(file_.get(), LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK;
  }
  /// Releases the lock if it is held.
  void Release() { file_.Reset(); }

 private:
  const std::string path_;
  UniqueFd file_;
};

}  // namespace sixfold::storage
