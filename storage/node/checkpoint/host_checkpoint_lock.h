// Keeps the scheduled checkpoints of one host's storage daemons from running at the same time.
// Their schedules are staggered (checkpoint_schedule.h), but turns can still coincide when the rate
// of writes changes. The lock affects only timing, and the kernel releases it if a daemon dies.
//
// A daemon opens the file once, at its start. The file's disk may hang later, and an attempt to
// open it would then block the thread that handles commits.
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
  /// Opens the file at `path`, and creates it if necessary. The result is invalid after an error.
  static UniqueFd OpenFile(const std::string& path) {
    return UniqueFd(::open(path.c_str(), O_RDONLY | O_CREAT | O_CLOEXEC, 0600));
  }

  /// `fd` comes from OpenFile() and must outlive this object. A value of -1 disables the lock.
  explicit HostCheckpointLock(int fd) : fd_(fd) {}
  HostCheckpointLock(const HostCheckpointLock&) = delete;
  HostCheckpointLock& operator=(const HostCheckpointLock&) = delete;
  ~HostCheckpointLock() { Release(); }

  /// Returns false only if another daemon holds the lock. No error may prevent a checkpoint.
  bool TryAcquire() {
    if (fd_ < 0) return true;
    held_ = ::flock(fd_, LOCK_EX | LOCK_NB) == 0;
    return held_ || errno != EWOULDBLOCK;
  }
  /// Releases the lock if it is held.
  void Release() {
    if (std::exchange(held_, false)) (void)::flock(fd_, LOCK_UN);
  }

 private:
  const int fd_;
  bool held_ = false;
};

}  // namespace sixfold::storage
