// Keeps the protection groups of an AZ's copies spread over their mounts.
//
// Twice a second it reads the labels and the free space of the mounts and passes them to the base
// stores. A copy that has groups on a mount without its label is failed at once, because writes to
// its open files could still succeed and be lost. The other copy does not use that mount.
//
// Groups are moved in steps between checkpoints, at no more than `move_bytes_per_s` for the AZ.
// Nothing moves while a copy is being rebuilt. A failed move is retried and does not fail the copy.
// Must be used only on the home thread.
#pragma once

#include <array>
#include <string>

#include "core/base/clock.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/serving_state.h"

namespace sixfold::storage {

class DiskBalancer {
 public:
  /// The references must outlive this object.
  DiskBalancer(const Clock& clock, uint64_t move_bytes_per_s, CopySet& copies,
               ServingState& serving)
      : clock_(clock), move_bytes_per_s_(move_bytes_per_s), copies_(copies), serving_(serving) {}

  /// Watches the mounts, and starts a step of a move if one is due. Call it at every tick, once
  /// the volume is served.
  void Tick();
  /// Passes a change of the mounts to the base stores, and looks for moves again.
  void OnMountsChanged();

  /// The moves of one copy since the daemon started.
  struct Moves {
    bool settled = false;  // No move is needed or possible.
    std::string error;     // The reason why the last step failed, or empty.
    uint64_t bytes = 0;    // The bytes that were copied or verified.
    uint64_t groups = 0;
    uint64_t next_ms = 0;  // No step starts before this time, unless the mounts change.
  };
  const Moves& moves(uint32_t number) const { return moves_[number]; }

 private:
  void WatchMounts(CopySlot& slot);
  bool IsDue(const CopySlot& slot, uint64_t now_ms);
  void StartStep(CopySlot& slot);
  void FinishStep(CopySlot& slot, const StatusOr<MoveStep>& step, uint64_t started_ms);

  const Clock& clock_;
  const uint64_t move_bytes_per_s_;
  CopySet& copies_;
  ServingState& serving_;
  std::array<Moves, 2> moves_;  // Indexed by slot.
  uint64_t next_watch_ms_ = 0;
  uint64_t next_step_ms_ = 0;  // Enforces the rate.
  uint64_t mount_changes_ = 0;
  uint32_t last_slot_ = 0;
};

}  // namespace sixfold::storage
