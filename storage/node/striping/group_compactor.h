// Rewrites the protection groups that waste disk space, while the volume is idle.
//
// Checkpoints leave free pages in a group's file, because LMDB never changes a page in place.
// Inserts in random order and deletions also leave pages partly empty. A rewrite is a move to the
// group's present mount (group_mover.h), which stores the rows in key order on full pages. This
// class only begins and abandons the moves. DiskBalancer advances them at its limited rate.
//
// Invariants:
// 1. A group is examined only if it has been written since it was last examined.
// 2. One group of the AZ is rewritten at a time. The rewrite is abandoned when commits resume.
// 3. A group with frozen layers is left alone, because it shares its space with clones.
//
// Must be used only on the home thread.
#pragma once

#include <array>
#include <map>
#include <optional>

#include "core/base/clock.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/serving_state.h"

namespace sixfold::storage {

class GroupCompactor {
 public:
  /// A group is rewritten if that frees a tenth of its space and at least `min_saving_bytes`. The
  /// references must outlive this object.
  GroupCompactor(const Clock& clock, uint64_t min_saving_bytes, CopySet& copies,
                 ServingState& serving)
      : clock_(clock), min_saving_bytes_(min_saving_bytes), copies_(copies), serving_(serving) {}

  /// Examines a group or abandons a rewrite, if either is due.
  void Tick();

 private:
  struct Rewrite {
    CopySlot* slot;
    GroupId group;
  };

  void WatchRewrite();
  /// Returns the index of a group that has been written since it was last examined.
  std::optional<size_t> NextGroup(const CopySlot& slot);
  void Examine(CopySlot& slot, size_t index);

  const Clock& clock_;
  const uint64_t min_saving_bytes_;
  CopySet& copies_;
  ServingState& serving_;
  /// For each slot, the LSN up to which each group had been written when it was examined.
  std::array<std::map<GroupId, Lsn>, 2> examined_;
  std::optional<Rewrite> rewrite_;
  uint64_t next_ms_ = 0;  // No group is examined before this time.
};

}  // namespace sixfold::storage
