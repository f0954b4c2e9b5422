// The way of commits from the threads of their sessions to the writer's thread, which is woken no
// oftener than it wants to be: while a batch is under way it would only put the commit aside.
#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include "core/base/mutex.h"
#include "storage/client/pending_commit.h"

namespace sixfold::storage {

class CommitInbox {
 public:
  enum class Verdict {
    kClosed,  ///< the commit is left alone
    kQueued,
    kWake,  ///< the writer's thread must be woken
  };

  /// So many bytes wake it in any case.
  explicit CommitInbox(size_t full_bytes) : full_bytes_(full_bytes) {}

  /// Any thread.
  Verdict Put(PendingCommit& commit);
  /// Moves what came to the end of *to.
  void TakeInto(std::deque<PendingCommit>* to);
  /// From now on so many commits that wait here wake the writer's thread. True: they are there
  /// already, and nobody wakes it.
  [[nodiscard]] bool WakeAt(size_t commits);
  void Close();

 private:
  bool Due() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    return queued_.size() >= wake_at_ || bytes_ >= full_bytes_;
  }

  const size_t full_bytes_;
  Mutex mutex_;
  std::vector<PendingCommit> queued_ ABSL_GUARDED_BY(mutex_);
  size_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  size_t wake_at_ ABSL_GUARDED_BY(mutex_) = 1;
  bool woken_ ABSL_GUARDED_BY(mutex_) = false;  // and did not look yet
  bool closed_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace sixfold::storage
