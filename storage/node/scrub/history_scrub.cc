#include "storage/node/scrub/history_scrub.h"

#include "core/base/log.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kHistoryScrubRetryMs = 5'000;

}  // namespace

HistoryScrub::HistoryScrub(const Clock& clock, const ScrubOptions& options, const CopySet& copies,
                           ServingState& serving, PeerCatchUp& catch_up)
    : clock_(clock), options_(options), copies_(copies), serving_(serving), catch_up_(catch_up) {
  for (Pass& pass : passes_) pass.next_ms = clock_.MonotonicMillis() + options_.FirstMs();
}

/// Only one step can run at a time, so the copy that has waited longest goes first.
void HistoryScrub::Tick() {
  if (!serving_.started() || options_.interval_ms == 0 || serving_.checkpoint_thread().busy())
    return;
  CopySlot* due = nullptr;
  for (const auto& slot : copies_.slots()) {
    const uint64_t next_ms = passes_[slot->number].next_ms;
    if (!slot->serves() || clock_.MonotonicMillis() < next_ms) continue;
    if (due == nullptr || next_ms < passes_[due->number].next_ms) due = slot.get();
  }
  if (due != nullptr) StartStep(*due, passes_[due->number]);
}

void HistoryScrub::StartStep(CopySlot& slot, Pass& pass) {
  auto step = std::make_shared<StatusOr<HistoryScrubber::Step>>();
  serving_.checkpoint_thread().RunExclusive(
      [step, &pass, base = slot.base.get(), bytes = options_.range_bytes] {
        *step = pass.scrubber.Advance(*base, bytes);
      },
      [this, step, &slot, &pass, alive = alive_] {
        if (*alive && slot.serves()) FinishStep(slot, pass, *step);
      });
}

void HistoryScrub::FinishStep(CopySlot& slot, Pass& pass,
                              const StatusOr<HistoryScrubber::Step>& step) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (!step.ok()) {
    pass.next_ms = now_ms + kHistoryScrubRetryMs;
    const bool rebuilds = absl::IsDataLoss(step.status()) && catch_up_.Rebuild(slot);
    slot.corruptions_found += rebuilds ? 1 : 0;
    return log::Warning("copy {}: cannot scrub its history: {}; {}", slot.id(),
                        ToString(step.status()),
                        rebuilds ? "rebuilding its base store from the other copies"
                                 : "the next scrub pass tries again");
  }
  const uint64_t pause_ms =
      std::max(options_.PauseMs(step->bytes),
               serving_.checkpoint_thread().budget().DeferAfterLastStep() / 1'000);
  pass.next_ms = now_ms + (step->ends_pass ? options_.interval_ms : pause_ms);
  if (step->corruption.ok()) return;
  SIM_MARK("corrupt history is discarded");
  ++slot.corruptions_found;
  ++slot.corruptions_repaired;
  log::Warning(
      "copy {}: its history is corrupt ({}), so its backtrack window starts again; current rows "
      "are not affected",
      slot.id(), MessageOf(step->corruption));
  serving_.MoveReadersOff(slot);
}

}  // namespace sixfold::storage
