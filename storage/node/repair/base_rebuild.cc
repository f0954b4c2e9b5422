#include "storage/node/repair/base_rebuild.h"

#include <algorithm>
#include <utility>

#include "core/base/log.h"
#include "core/base/runtime/worker_thread.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

BaseRebuild::BaseRebuild(const Context& context, CopySlot& slot, std::string from, Built built)
    : seams_(context.seams),
      serving_(context.serving),
      slot_(slot),
      options_(context.copies.BaseOptionsOf(slot)),
      from_(std::move(from)),
      built_(std::move(built)),
      writer_vdl_(context.serving.writer_vdl()) {}

bool BaseRebuild::IsUsable(Lsn image) const {
  const Lsn acknowledged = std::max(slot_.host->state().durable(), slot_.host->base_applied());
  if (image >= acknowledged) return true;
  SIM_MARK("an image older than what was acknowledged");
  return false;
}

void BaseRebuild::End(const Status& status) {
  ended_ = true;
  if (status.ok()) {
    if (!slot_.offline) built_(image_);
    return;
  }
  if (absl::IsResourceExhausted(status)) {
    constexpr uint64_t kRetryMs = 10'000;
    slot_.space.retry_at_ms = seams_.clock.MonotonicMillis() + kRetryMs;
    slot_.blocked_reason = fmt::format("cannot rebuild the base store: {}", MessageOf(status));
  }
  // Corruption in the source is only a warning. The source repairs it, and another one is tried.
  const bool corrupt = status.code() == StatusCode::kDataLoss;
  log::Write(
      corrupt ? log::Level::kWarning : log::Level::kError,
      fmt::format("cannot rebuild the base store of {} from {}: {}; the rebuild will be retried",
                  slot_.directory, from_, ToString(status)));
}

std::unique_ptr<BackgroundWorker> BaseRebuild::MakeWorker() const {
  if (seams_.make_worker) return seams_.make_worker();
  return std::make_unique<WorkerThread>(seams_.loop, WorkerThread::Priority::kLowIoAndCpu);
}

uint64_t BaseRebuild::NowUs() const { return seams_.clock.MonotonicNanos() / 1000; }

bool BaseRebuild::SawNewCommits() {
  const Lsn before = std::exchange(writer_vdl_, serving_.writer_vdl());
  return before != writer_vdl_;
}

void BaseRebuild::BeginStep() {
  step_start_us_ = NowUs();
  throttle_.OnBegin(step_start_us_, serving_.writer_vdl());
}

/// A disk that has buffered the writes of a step delays commits until it has written them, which
/// takes about as long again as the step.
void BaseRebuild::Pause(std::function<void()> resume) {
  const uint64_t took_us = NowUs() - step_start_us_;
  if (serving_.started()) serving_.checkpoint_thread().budget().Charge(step_start_us_, NowUs());
  settle_timer_ =
      seams_.loop.After(static_cast<uint64_t>((RebuildThrottle::kInterferenceFactor - 1) *
                                              static_cast<double>(took_us)),
                        [this] { throttle_.OnStepEnd(NowUs(), serving_.writer_vdl()); });
  pause_timer_ = seams_.loop.After(throttle_.PauseUs(took_us), [this, resume = std::move(resume)] {
    throttle_.OnPauseEnd(NowUs(), serving_.writer_vdl());
    resume();
  });
}

}  // namespace sixfold::storage
