#include "core/engine/exec/parallel/slice_exchange.h"

#include <algorithm>

#include "core/base/memory_account.h"

namespace sixfold::exec {
namespace {

constexpr size_t kMaxLentThreads = 15;
constexpr size_t kWindowSlicesPerThread = 4;
constexpr uint64_t kMaxSliceOutputBytes = 16 << 20;
/// After this many results that were too large, the workers stop.
constexpr size_t kMaxOversizedResults = 4;
/// A waiting session checks this often whether it was killed.
constexpr int64_t kSliceWaitStepUs = 10'000;

size_t WindowSlices(const plan::ParallelWorkers& threads) {
  return kWindowSlicesPerThread * std::min<size_t>(threads.CoreLimit(), kMaxLentThreads + 1);
}

}  // namespace

SliceExchange::SliceExchange(const SliceTask& task, std::vector<Slice> slices,
                             CallerReads caller_reads, Execution& client)
    : task_(task),
      slices_(std::move(slices)),
      caller_reads_(caller_reads),
      client_(client),
      threads_(*client.session().parallel_workers()),
      window_(WindowSlices(threads_)),
      max_output_bytes_(std::min<uint64_t>(
          kMaxSliceOutputBytes, client.environment().memory_limit_bytes() / 16 / window_.size())),
      own_worker_(task_, client, canceled_) {
  idle_workers_.reserve(kMaxLentThreads);  // A leaving thread must not allocate.
  threads_.Count(plan::ParallelEvent::kStarted);
}

SliceExchange::~SliceExchange() {
  MutexLock lock(mutex_);
  const bool gave_up = failed_ || oversized_results_ >= kMaxOversizedResults;
  canceled_ = true;
  while (running_threads_ > 0) changed_.Wait(mutex_);
  threads_.Count(gave_up ? plan::ParallelEvent::kFailed : plan::ParallelEvent::kExecuted);
  returned_work_.AddTo(&client_.work(), client_.instance().transaction().options().uses);
}

bool SliceExchange::has_failed() const {
  MutexLock lock(mutex_);
  return failed_;
}

bool SliceExchange::CanClaim() const {
  return claimed_ < std::min(slices_.size(), current_ + window_.size()) && !failed_ &&
         oversized_results_ < kMaxOversizedResults && !canceled_;
}

bool SliceExchange::IsLeftToCaller(size_t slice) const {
  return caller_reads_ == CallerReads::kAll ||
         (caller_reads_ == CallerReads::kEveryOther && slice % 2 == 0) || !CanClaim();
}

std::optional<SliceExchange::Result> SliceExchange::Next() {
  if (returned_ == slices_.size()) return std::nullopt;
  {
    MutexLock lock(mutex_);
    current_ = returned_;
  }
  std::optional<Result> result;
  while (!result) {
    client_.environment().CheckInterrupted();
    while (TryToAddThread()) continue;
    result = TryToFinishCurrent();
  }
  ++returned_;
  if (result->output != nullptr) returned_work_.Add(result->output->work);
  return result;
}

std::optional<SliceExchange::Result> SliceExchange::TryToFinishCurrent() {
  MutexLock lock(mutex_);
  const Slice* const slice = &slices_[current_];
  Slot& slot = SlotOf(current_);
  if (claimed_ == current_ && IsLeftToCaller(current_)) {
    ++claimed_;
    return Result{slice, nullptr};
  }
  if (claimed_ > current_ && slot.outcome)
    return Result{slice, slot.outcome == SliceOutcome::kDone ? &slot.output : nullptr};
  if (CanClaim()) {
    RunNextSlice(own_worker_);
  } else {
    changed_.WaitFor(mutex_, kSliceWaitStepUs);
  }
  return std::nullopt;
}

void SliceExchange::RunNextSlice(SliceWorker& worker) {
  const size_t slice = claimed_++;
  Slot& slot = SlotOf(slice);
  slot.outcome.reset();
  SliceOutcome outcome;
  {
    const MutexUnlock unlock(mutex_);
    outcome = worker.Run(slices_[slice], max_output_bytes_, &slot.output);
  }
  slot.outcome = outcome;
  failed_ |= outcome == SliceOutcome::kFailed;
  oversized_results_ += outcome == SliceOutcome::kTooLarge ? 1 : 0;
  changed_.NotifyOne();
}

bool SliceExchange::TryToAddThread() {
  if (threads_.IdleCores() <= 0) return false;
  MutexLock lock(mutex_);
  // Every thread needs a slice to claim, and one is left for the session's thread.
  const size_t unclaimed = std::min(slices_.size(), current_ + window_.size()) - claimed_;
  const size_t starting = running_threads_ + (claimed_ == current_ ? 1 : 0);
  if (!CanClaim() || unclaimed <= starting || running_threads_ == kMaxLentThreads) return false;
  if (idle_workers_.empty()) {
    lent_workers_.push_back(std::make_unique<SliceWorker>(task_, client_, canceled_));
    idle_workers_.push_back(lent_workers_.back().get());
  }
  SliceWorker* const worker = idle_workers_.back();
  if (!threads_.TryStart([this, worker] { RunLentThread(*worker); })) return false;
  idle_workers_.pop_back();
  ++running_threads_;
  return true;
}

void SliceExchange::RunLentThread(SliceWorker& worker) {
  MutexLock lock(mutex_);
  {
    const MemoryAccountScope account(threads_.memory_account());
    while (CanClaim() && threads_.IdleCores() >= 0) RunNextSlice(worker);
  }
  idle_workers_.push_back(&worker);
  --running_threads_;
  changed_.NotifyOne();  // This happens under the mutex, which the destructor needs to proceed.
}

}  // namespace sixfold::exec
