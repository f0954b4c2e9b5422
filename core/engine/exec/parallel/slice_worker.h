// SliceWorker computes the results of slices with its own session, execution and cursors, so that
// it shares only immutable data with other threads.
//
// A worker never reports a warning or an error. It only tells that the slice has failed, and the
// session's thread then repeats the work, which raises the same conditions in the right order.
//
// Threads: the constructor and the destructor run on the session's thread. Run() runs on any one
// thread at a time.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include "core/engine/exec/parallel/slice_output.h"
#include "core/engine/exec/parallel/sliced_cursor.h"
#include "core/engine/exec/parallel/worker_environment.h"

namespace sixfold::exec {

/// Specifies what the workers compute for each slice.
struct SliceTask {
  const Fragment* fragment = nullptr;
  const PlanNode* root = nullptr;  // The root of the fragment, or a node above it.
  SlotRange slots;                 // The slots that `root` fills.
  const PlanMemory* memory = nullptr;
};

enum class SliceOutcome : uint8_t {
  kDone,
  kTooLarge,  // The result exceeds the limit. The worker remains usable.
  kFailed,    // A warning or an error occurred. The worker must not be used again.
};

class SliceWorker {
 public:
  /// `client` is the execution of the session's thread. All arguments must outlive the worker.
  SliceWorker(const SliceTask& task, Execution& client, const std::atomic<bool>& canceled);

  /// Stores the result of `slice` in `output`, unless it needs more than `max_bytes`.
  SliceOutcome Run(const Slice& slice, uint64_t max_bytes, SliceOutput* output) noexcept;

 private:
  SliceOutcome Compute(const Slice& slice, uint64_t max_bytes, SliceOutput* output);

  const SliceTask& task_;
  WorkerEnvironment environment_;
  Execution execution_;
  std::optional<SlicedCursor> cursor_;  // Created for the first slice.
};

}  // namespace sixfold::exec
