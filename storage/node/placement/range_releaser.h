// Gives up the ranges that are no longer assigned to this node, and deletes their rows.
//
// Invariants:
// 1. A range is given up only after the base stores have passed an LSN at which it was not
// assigned,
//    and that LSN was the writer's VDL. A node that replays an older placement gives up nothing.
// 2. It is kept until no snapshot of this node is older than that LSN.
// 3. It leaves the held ranges before any of its rows is deleted.
//
// The class runs on the home thread, and writes on the checkpoint thread.
#pragma once

#include <array>
#include <memory>
#include <optional>

#include "storage/node/placement/placement_watch.h"

namespace sixfold::storage {

class RangeReleaser {
 public:
  /// The references must outlive this object.
  RangeReleaser(const Clock& clock, const NodeOptions& options, const CopySet& copies,
                ServingState& serving, const PlacementWatch& watch)
      : clock_(clock), options_(options), copies_(copies), serving_(serving), watch_(watch) {}
  ~RangeReleaser() { *alive_ = false; }

  /// Takes note of the placement. Call it after each PlacementWatch::Refresh().
  void Observe();
  /// Starts a step if one is due. Call it at every tick, except while a scrub is in a session.
  void Tick();
  /// Returns the keys that a running step may be removing from the held ranges.
  const KeySet& leaving() const { return leaving_; }
  /// Returns true while a base store may have rows that are not assigned to this node.
  bool has_work() const;

 private:
  /// The progress of deleting the rows outside the held ranges of one base store.
  struct Sweep {
    const BaseStore* base = nullptr;
    std::optional<std::string> position;  // Empty once no such rows are left.
  };

  KeySet Surplus() const;
  /// Returns the lowest LSN at which `base` can still be read. With `expired`, it includes the
  /// snapshots that have exceeded their age limit.
  Lsn OldestRead(const BaseStore& base, bool expired) const;
  bool StartRelease(CopySlot& slot);
  bool StartSweep(CopySlot& slot);
  void Report(const CopySlot& slot, const Status& status);

  const Clock& clock_;
  const NodeOptions& options_;
  const CopySet& copies_;
  ServingState& serving_;
  const PlacementWatch& watch_;
  KeySet unassigned_;  // These keys have not been assigned since `unassigned_since_`.
  Lsn unassigned_since_;
  KeySet leaving_;
  std::array<Sweep, 2> sweeps_;  // Indexed by slot.
  uint64_t retry_at_ms_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
