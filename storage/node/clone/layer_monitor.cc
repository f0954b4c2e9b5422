#include "storage/node/clone/layer_monitor.h"

#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/clone/base_clone.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kLayerSurveyMs = 1'000;
constexpr uint64_t kLayerSurveyMsPerGroup = 5;
// After a flattening has begun or a survey has failed. It keeps a flattening that fails from
// occupying the disk.
constexpr uint64_t kLayerSurveyPauseMs = 5'000;
constexpr uint64_t kFlattenSpaceFactor = 3;  // The free space needed, relative to the group's size.

/// Returns false if the group must wait for another move, a split or free space.
StatusOr<bool> BeginFlattening(BaseStore& base, size_t index) {
  ASSIGN_OR_RETURN(const bool begun, base.BeginRewrite(index, kFlattenSpaceFactor));
  if (begun) SIM_MARK("a group is flattened");
  return begun;
}

}  // namespace

void LayerMonitor::Tick() {
  for (const auto& slot : copies_.slots()) {
    if (!slot->serves() || clock_.MonotonicMillis() < next_ms_[slot->number]) continue;
    const GroupTotals totals = slot->base->totals();
    if (!totals.may_need_flattening) {
      slot->layers = {.private_bytes = totals.bytes};
    } else if (!serving_.checkpoint_thread().busy()) {
      Survey(*slot);
    }
  }
}

void LayerMonitor::Survey(CopySlot& slot) {
  struct Outcome {
    StatusOr<LayerSurvey> survey = LayerSurvey();
    StatusOr<bool> begun = false;
  };
  const auto outcome = std::make_shared<Outcome>();
  const uint64_t interval_ms = kLayerSurveyMs + kLayerSurveyMsPerGroup * slot.base->map().size();
  serving_.checkpoint_thread().RunExclusive(
      [outcome, base = slot.base.get(), may_flatten = !slot.space.low()] {
        outcome->survey = SurveyLayers(*base);
        if (outcome->survey.ok() && outcome->survey->to_flatten.has_value() && may_flatten)
          outcome->begun = BeginFlattening(*base, *outcome->survey->to_flatten);
      },
      [this, outcome, &slot, interval_ms] {
        const Status status =
            outcome->survey.ok() ? outcome->begun.status() : outcome->survey.status();
        if (outcome->survey.ok()) slot.layers = outcome->survey->usage;
        const bool pauses = !status.ok() || *outcome->begun;
        next_ms_[slot.number] =
            clock_.MonotonicMillis() + interval_ms + (pauses ? kLayerSurveyPauseMs : 0);
        if (!slot.serves() || status.ok()) return;
        if (!absl::IsDataLoss(outcome->survey.status()))
          return log::Warning("copy {}: cannot examine or flatten its frozen layers: {}; retrying",
                              slot.id(), MessageOf(status));
        slot.base_suspect = true;
        slot.host->Fail(WithContext(status, "a frozen layer is lost"));
      });
}

}  // namespace sixfold::storage
