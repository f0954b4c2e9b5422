// The queue that carries commits from session threads to the writer's thread. The writer's thread
// chooses how many commits it takes to wake it, because while a batch is in flight it could only
// set new commits aside. Thread-safe.
#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include "core/base/mutex.h"
#include "storage/client/writer/pending_commit.h"

namespace sixfold::storage {

/// A queue of commits that tells its callers when to wake the writer's thread.
class CommitInbox {
 public:
  enum class Verdict {
    kClosed,  // The inbox is closed, and the commit was not moved from.
    kQueued,
    kWake,  // The commit was queued, and the caller must wake the writer's thread.
  };

  /// Creates an inbox that always asks for a wake-up once it holds `full_bytes` of records.
  explicit CommitInbox(size_t full_bytes) : full_bytes_(full_bytes) {}

  /// Moves `commit` into the queue, unless the inbox is closed.
  Verdict Put(PendingCommit& commit);
  /// Moves all queued commits to the end of `*to`.
  void TakeInto(std::deque<PendingCommit>* to);
  /// Sets the number of queued commits at which the writer's thread is woken. Returns true if a
  /// wake-up is already due. The caller must then arrange it, because Put() will not ask for it.
  [[nodiscard]] bool WakeAt(size_t commits);
  /// Works like WakeAt(), but the thread is woken by the first commit that has no commit delay.
  [[nodiscard]] bool WakeAtUrgentCommit();
  /// Makes all later calls of Put() return kClosed. Queued commits can still be taken.
  void Close();

 private:
  /// Returns true if a wake-up is due and no other caller has been told so.
  bool ClaimWakeUp() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const size_t full_bytes_;
  Mutex mutex_;
  std::vector<PendingCommit> queued_ ABSL_GUARDED_BY(mutex_);
  size_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  size_t wake_at_ ABSL_GUARDED_BY(mutex_) = 1;
  bool wakes_if_urgent_ ABSL_GUARDED_BY(mutex_) = false;
  bool has_urgent_ ABSL_GUARDED_BY(mutex_) = false;
  bool woken_ ABSL_GUARDED_BY(mutex_) = false;  // True from a wake-up until the next TakeInto().
  bool closed_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace sixfold::storage
