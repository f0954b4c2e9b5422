#include "storage/node/checkpoint/checkpoint_pacer.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <thread>

namespace sixfold::storage {
namespace {

constexpr size_t kKeysBetweenPauses = 512;
constexpr uint64_t kPauseFactorMax = 7;
constexpr uint64_t kPauseUsMax = 50'000;
constexpr double kShareOfPartForKeys = 0.9;  // The rest is for trimming and for the commit.

}  // namespace

class CheckpointPacer::PacedBatch final : public CheckpointBatch {
 public:
  PacedBatch(const CheckpointPacer& pacer, CheckpointBatch& source, size_t copy)
      : pacer_(pacer), source_(source), copy_(copy) {}

  StatusOr<std::unique_ptr<CheckpointKeyIterator>> Keys(std::string_view begin,
                                                        std::string_view end) override;
  size_t key_count() const override { return source_.key_count(); }

  uint64_t NowMicros() const { return pacer_.clock_.MonotonicNanos() / 1000; }
  /// Counts keys that an iterator has returned since `since_us`, and pauses if the copy is ahead.
  void PauseAfter(size_t keys, uint64_t since_us) {
    if (key_count() == 0) return;
    const double done = static_cast<double>(keys_read_ += keys) / static_cast<double>(key_count());
    const uint64_t pause_us = pacer_.PauseMicros(copy_, done, NowMicros() - since_us);
    std::this_thread::sleep_for(std::chrono::microseconds(pause_us));
  }

 private:
  const CheckpointPacer& pacer_;
  CheckpointBatch& source_;
  const size_t copy_;
  std::atomic<size_t> keys_read_ = 0;  // The groups of a copy are written in parallel.
};

class CheckpointPacer::PacedIterator final : public CheckpointKeyIterator {
 public:
  PacedIterator(PacedBatch& batch, std::unique_ptr<CheckpointKeyIterator> source)
      : batch_(batch), source_(std::move(source)), resumed_us_(batch.NowMicros()) {}

  StatusOr<bool> Next(std::string_view* key, std::vector<CheckpointVersion>* versions) override {
    if (++keys_ % kKeysBetweenPauses == 0) {
      batch_.PauseAfter(kKeysBetweenPauses, resumed_us_);
      resumed_us_ = batch_.NowMicros();
    }
    return source_->Next(key, versions);
  }

 private:
  PacedBatch& batch_;
  const std::unique_ptr<CheckpointKeyIterator> source_;
  uint64_t resumed_us_;
  size_t keys_ = 0;
};

StatusOr<std::unique_ptr<CheckpointKeyIterator>> CheckpointPacer::PacedBatch::Keys(
    std::string_view begin, std::string_view end) {
  ASSIGN_OR_RETURN(auto keys, source_.Keys(begin, end));
  return std::make_unique<PacedIterator>(*this, std::move(keys));
}

void CheckpointPacer::SetTurnUsed(double used) {
  MutexLock lock(mutex_);
  used_ = std::max(used_, used);
  changed_.NotifyAll();
}

void CheckpointPacer::AwaitPart(size_t copy) {
  MutexLock lock(mutex_);
  while (finished_ < copy && IsAhead(copy, 0)) changed_.Wait(mutex_);
}

void CheckpointPacer::FinishPart() {
  MutexLock lock(mutex_);
  ++finished_;
  changed_.NotifyAll();
}

std::unique_ptr<CheckpointBatch> CheckpointPacer::Pace(CheckpointBatch& source, size_t copy) {
  return std::make_unique<PacedBatch>(*this, source, copy);
}

uint64_t CheckpointPacer::PauseMicros(size_t copy, double done, uint64_t worked_us) const {
  MutexLock lock(mutex_);
  if (!IsAhead(copy, std::min(done, 1.0) * kShareOfPartForKeys)) return 0;
  return std::min(kPauseFactorMax * worked_us, kPauseUsMax);
}

bool CheckpointPacer::IsAhead(size_t copy, double done) const {
  return used_ * static_cast<double>(copies_) < static_cast<double>(copy) + done;
}

}  // namespace sixfold::storage
