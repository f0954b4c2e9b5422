// SliceExchange distributes the slices of one fragment among threads, and hands their results to
// the session's thread in the order of the slices.
//
//   slices:  | returned | current | claimed by a thread | unclaimed ...
//                       ^ current_                      ^ claimed_
//
// Invariants:
//  1. Slices are claimed in order, and only within a window that starts at the current slice. The
//     window and the size limit of a result bound the memory, however slow the client is.
//  2. A lent thread never waits. It leaves when the window is full or a statement needs its core,
//     and Next() asks for a thread again.
//  3. The session's thread works on slices too. It waits only for a slice that is being computed,
//     so the query completes even if it never gets another thread.
//  4. After a failure no worker starts another slice.
//  5. No thread uses the exchange after its destructor has returned.
//
// Threads: only the session's thread may call the public methods.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <vector>

#include "core/base/mutex.h"
#include "core/engine/exec/parallel/slice_worker.h"

namespace sixfold::exec {

class SliceExchange {
 public:
  /// Selects the slices that the caller computes itself if no worker has claimed them. That saves
  /// a copy of their rows.
  enum class CallerReads : uint8_t { kNone, kEveryOther, kAll };

  /// The next slice. If `output` is null, the caller must compute the result itself.
  struct Result {
    const Slice* slice;
    SliceOutput* output;
  };

  /// `client` is the execution of the session's thread. It must outlive the exchange, as must the
  /// objects that `task` and `slices` point to.
  SliceExchange(const SliceTask& task, std::vector<Slice> slices, CallerReads caller_reads,
                Execution& client);
  /// Stops the workers, and adds the work for the returned results to the statement's counters.
  ~SliceExchange();

  /// Returns the next slice, or nullopt at the end. The previous output becomes invalid. Throws
  /// SqlError if the statement is killed or exceeds its time limit.
  std::optional<Result> Next();
  /// Forgets the work for the results returned so far, because the caller will repeat it.
  void DiscardWork() { returned_work_ = {}; }
  /// Returns true if a worker has met a warning or an error.
  bool has_failed() const;

 private:
  /// Holds the result of a claimed slice. Only the thread that has claimed the slice uses `output`
  /// until it sets `outcome`, which the mutex guards.
  struct Slot {
    std::optional<SliceOutcome> outcome;
    SliceOutput output;
  };

  Slot& SlotOf(size_t slice) { return window_[slice % window_.size()]; }
  bool CanClaim() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool IsLeftToCaller(size_t slice) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Returns the result of the current slice if it is known. Otherwise computes a slice or waits
  /// briefly, and returns nullopt.
  std::optional<Result> TryToFinishCurrent();
  /// Claims and computes the next slice. Releases the mutex meanwhile.
  void RunNextSlice(SliceWorker& worker) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Asks for one more thread. Returns false if none is needed or available.
  bool TryToAddThread();
  void RunLentThread(SliceWorker& worker);

  const SliceTask task_;
  const std::vector<Slice> slices_;
  const CallerReads caller_reads_;
  Execution& client_;
  plan::ParallelWorkers& threads_;
  std::vector<Slot> window_;
  const uint64_t max_output_bytes_;
  std::atomic<bool> canceled_{false};

  // Only the session's thread uses these members.
  SliceWorker own_worker_;
  std::vector<std::unique_ptr<SliceWorker>> lent_workers_;
  size_t returned_ = 0;  // The number of slices that Next() has returned.
  SliceWork returned_work_;

  mutable Mutex mutex_;
  ConditionVariable changed_;
  size_t current_ ABSL_GUARDED_BY(mutex_) = 0;
  size_t claimed_ ABSL_GUARDED_BY(mutex_) = 0;
  std::vector<SliceWorker*> idle_workers_ ABSL_GUARDED_BY(mutex_);
  size_t running_threads_ ABSL_GUARDED_BY(mutex_) = 0;
  size_t oversized_results_ ABSL_GUARDED_BY(mutex_) = 0;
  bool failed_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace sixfold::exec
