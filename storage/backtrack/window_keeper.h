// WindowKeeper computes the commits that maintain the backtrack window (storage/log/window_rows.h):
//
// - It starts the window if one is configured, and ends it if not.
// - It advances the floor as time passes, in steps of a sixtieth of the window, and drops the
//   expired part of the commit time index. It does so only if rows have changed above the floor,
//   so an idle volume stays idle. Only measured time counts, whatever the system clock shows.
// - It shortens the window when its row versions exceed their limit, or when so many disks run low
//   that the write quorum is at risk and the window holds more space than they have left. For an
//   hour after a backtrack, the limit does not remove the state that undoes it.
// - It purges deferred drops (deferring_writer.h) by logging their prefixes as dropped.
//
// Invariant: a prefix is purged only if the floor has reached the LSN of its deferred drop, or if
// there is no window. No state in the window uses its rows then.
//
// Not thread-safe. Nothing here blocks.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "core/base/clock.h"
#include "storage/backtrack/system_commit.h"
#include "storage/client/volume_history.h"
#include "storage/log/time/clock_history.h"
#include "storage/log/time/commit_clock.h"
#include "storage/log/window_rows.h"

namespace sixfold::storage {

struct WindowOptions {
  uint64_t window_us = 0;           // The length of the window; 0 for none.
  uint64_t bytes_max = UINT64_MAX;  // The limit for VolumeHistory::Bytes().
  /// Returns the bytes of further log for which the disks of a write quorum have room.
  std::function<uint64_t()> room_bytes = [] { return UINT64_MAX; };
};

/// Returns true if the floor was last advanced for lack of space, and not by the passage of time.
StatusOr<bool> WasWindowShortened(ReadView& view);

/// Adds the changes that end the window to `commit`, if the volume has a window.
Status EndWindow(ReadView& view, SystemCommit& commit);

class WindowKeeper {
 public:
  /// `history` may be null, in which case the volume gets no window.
  WindowKeeper(const Clock& clock, VolumeHistory* history, WindowOptions options);

  /// Returns the commit that is due, which is usually empty. `view` must include all commits that
  /// this function has returned before, unless they were refused.
  StatusOr<SystemCommit> NextCommit(ReadView& view);

  bool has_window() const { return history_ != nullptr && options_.window_us > 0; }
  uint64_t room_bytes() const { return options_.room_bytes(); }
  /// Returns the time after which NextCommit() should be called again.
  uint64_t check_interval_us() const;

 private:
  /// The commit time to which the floor is to advance.
  struct Cutoff {
    int64_t time_us = 0;
    bool shortens = false;  // The time is still within the configured window.
  };

  /// Adds the changes that an existing window needs to `commit`, and returns the resulting floor.
  StatusOr<Lsn> Maintain(ReadView& view, const WindowFloor& stored, SystemCommit& commit);
  /// Adds the advance of the floor to `commit` if one is due, and returns the resulting floor.
  StatusOr<Lsn> AdvanceFloor(ReadView& view, const WindowFloor& stored, SystemCommit& commit);
  StatusOr<std::optional<Cutoff>> DueCutoff(ReadView& view, const CommitPoint& earliest);
  /// Returns the latest time to which the floor may advance for lack of space.
  StatusOr<int64_t> ShorteningLimit(ReadView& view, Lsn earliest) const;
  Status RecordShortening(ReadView& view, const Cutoff& cutoff, SystemCommit& commit);
  /// Returns the share of the window, from 0 to 1, that must be given up now for lack of space.
  StatusOr<double> ShareToRelease(ReadView& view);
  /// Returns true if the disks are low, and giving up the window would at least double their room.
  StatusOr<bool> HoldsNeededSpace(ReadView& view, uint64_t version_bytes) const;
  StatusOr<bool> HaveRowsChanged(Lsn since, Lsn now);
  uint64_t step_us() const;

  const Clock& clock_;
  VolumeHistory* const history_;
  const WindowOptions options_;
  CommitClock commit_clock_{clock_};
  ClockHistory clocks_;  // As of the last call of NextCommit().
  uint64_t next_space_check_ns_ = 0;
  bool holds_needed_space_ = false;  // The result of HoldsNeededSpace() at the last check.
  uint64_t measured_bytes_ = 0;      // The size of the window at the last check.
  uint64_t shortened_at_bytes_ = 0;  // Its size when it was last shortened.
};

}  // namespace sixfold::storage
