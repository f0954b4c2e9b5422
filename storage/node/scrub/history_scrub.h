// Scrubs the history in the base stores of this AZ's copies (history_scrubber.h). It needs no peer.
// The class runs on the home thread, and reads on the checkpoint thread between checkpoints.
#pragma once

#include <array>
#include <memory>

#include "core/base/clock.h"
#include "storage/copy/history/history_scrubber.h"
#include "storage/node/repair/peer_catch_up.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/scrub_options.h"
#include "storage/node/state/serving_state.h"

namespace sixfold::storage {

class HistoryScrub {
 public:
  /// The references must outlive this object.
  HistoryScrub(const Clock& clock, const ScrubOptions& options, const CopySet& copies,
               ServingState& serving, PeerCatchUp& catch_up);
  ~HistoryScrub() { *alive_ = false; }

  /// Advances the scrub. Call it at every tick.
  void Tick();

 private:
  struct Pass {
    HistoryScrubber scrubber;
    uint64_t next_ms = 0;  // The time of the next step.
  };

  void StartStep(CopySlot& slot, Pass& pass);
  void FinishStep(CopySlot& slot, Pass& pass, const StatusOr<HistoryScrubber::Step>& step);

  const Clock& clock_;
  const ScrubOptions& options_;
  const CopySet& copies_;
  ServingState& serving_;
  PeerCatchUp& catch_up_;
  std::array<Pass, 2> passes_;  // By the number of the copy's slot.
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
