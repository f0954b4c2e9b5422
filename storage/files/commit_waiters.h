// CommitWaiters counts the commits of a CommitQueue that are in flight, and holds the callers that
// wait for them. Commits are numbered from 1, and become durable in that order.
//
// It is thread-safe, and never waits for a disk, so the thread of the VolumeWriter may call it. The
// callbacks run under its mutex. They must not block, and must not call the files.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/base/status.h"

namespace sixfold::storage::files {

using Done = std::function<void(const Status&)>;

struct CommitLimits {
  size_t open_bytes = 256 << 10;      // The open commit is submitted at this size.
  size_t undecided_bytes = 1 << 20;   // Writes wait while more is not durable yet,
  size_t unapplied_bytes = 64 << 20;  // and while more cannot be read from the volume yet.
};

class CommitWaiters {
 public:
  /// `on_failure` is called once, with the first error that Fail() receives.
  CommitWaiters(const CommitLimits& limits, Done on_failure)
      : limits_(limits), on_failure_(std::move(on_failure)) {}

  /// Registers the next commit.
  void OnSubmitted(size_t bytes);
  void OnDurable(uint64_t number, Lsn lsn);
  /// Forgets the commits that are readable at `applied`, and returns their count.
  size_t OnApplied(Lsn applied);
  /// Records that a commit was not durable. No waiter is answered from then on, until Close().
  void Fail(const Status& error);
  /// Answers all present and future waiters with an error. `on_failure` is no longer called.
  void Close();

  /// Calls `done` once all registered commits are durable.
  void AwaitDurable(Done done);
  /// Calls `done` once the registered commits are within the limits.
  void AwaitRoom(Done done);

 private:
  struct Commit {
    size_t bytes = 0;
    std::optional<Lsn> lsn;  // Set once it is durable.
  };

  uint64_t submitted() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    return applied_ + unapplied_.size();
  }
  void AnswerWaiters() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const CommitLimits limits_;
  const Done on_failure_;
  Mutex mutex_;
  uint64_t applied_ ABSL_GUARDED_BY(mutex_) = 0;  // The last commit that was forgotten.
  uint64_t durable_ ABSL_GUARDED_BY(mutex_) = 0;  // All commits up to this one are durable.
  std::deque<Commit> unapplied_ ABSL_GUARDED_BY(mutex_);
  size_t undecided_bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  size_t unapplied_bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  // Each caller has at most one entry in these two.
  std::deque<std::pair<uint64_t, Done>> durable_waiters_ ABSL_GUARDED_BY(mutex_);
  std::vector<Done> room_waiters_ ABSL_GUARDED_BY(mutex_);
  bool failed_ ABSL_GUARDED_BY(mutex_) = false;
  bool closed_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace sixfold::storage::files
