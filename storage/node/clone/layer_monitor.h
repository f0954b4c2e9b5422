// Watches the frozen layers of an AZ's base stores (storage/copy/clone/base_clone.h). It measures
// how much space they share with other volumes, and starts to flatten a group that has too many
// layers or wastes space. Flattening is a move of the group to its own mount, so it is throttled
// and carried out like any other move.
//
// The result is stored in CopySlot::layers. Must be used only on the home thread, which runs the
// daemon's event loop. The files are examined on the checkpoint thread.
#pragma once

#include <array>
#include <cstdint>

#include "storage/node/state/serving_state.h"

namespace sixfold::storage {

class LayerMonitor {
 public:
  /// All references must outlive this object.
  LayerMonitor(const Clock& clock, const CopySet& copies, ServingState& serving)
      : clock_(clock), copies_(copies), serving_(serving) {}

  /// Starts a survey if one is due. Call it periodically, after ServingState::Start().
  void Tick();

 private:
  void Survey(CopySlot& slot);

  const Clock& clock_;
  const CopySet& copies_;
  ServingState& serving_;
  std::array<uint64_t, 2> next_ms_ = {};  // Indexed by slot.
};

}  // namespace sixfold::storage
