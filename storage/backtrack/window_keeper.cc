#include "storage/backtrack/window_keeper.h"

#include <algorithm>
#include <utility>

#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "core/base/utc_time.h"
#include "storage/backtrack/backtrack_record.h"
#include "storage/backtrack/deferring_writer.h"
#include "storage/client/commit_time_index.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kStepsPerWindow = 60;
constexpr uint64_t kMinWindowStepUs = 500'000;
constexpr uint64_t kMaxWindowCheckUs = 5'000'000;
constexpr size_t kMaxPurgesPerCommit = 1'000;
/// A shortened window is meant to take this share of its limit, which leaves room for growth.
constexpr double kShortenedShareOfLimit = 0.8;
constexpr double kShareReleasedOnLowDisk = 0.75;
constexpr uint64_t kLowRoomBytes = 128 << 20;
constexpr uint64_t kMinUsefulBytes = 256 << 10;  // Freeing less would not let a full copy resume.
constexpr uint64_t kStoredRowOverheadBytes = 32;
constexpr int64_t kUndoProtectionUs = 3'600'000'000;
/// This many unneeded clock segments are worth a commit of their own.
constexpr size_t kUnneededSegmentsMax = 16;

StatusOr<std::optional<WindowFloor>> ReadStoredFloor(ReadView& view) {
  RowView row;
  ASSIGN_OR_RETURN(const bool found, view.Get(kWindowFloorKey, &row));
  if (!found) return std::nullopt;
  return DecodeWindowFloor(row.value, row.lsn);
}

void DropExpiredTimes(int64_t old_us, int64_t new_us, SystemCommit& commit) {
  for (std::string& prefix : ExpiredCommitTimePrefixes(old_us, new_us))
    commit.DropPrefix(std::move(prefix));
}

/// Purges the prefixes that were dropped at or below `floor`.
Status PurgeDeferredDrops(ReadView& view, Lsn floor, SystemCommit& commit) {
  ASSIGN_OR_RETURN(std::vector<DeferredDrop> drops, ReadDeferredDrops(view));
  size_t purged = 0;
  for (DeferredDrop& drop : drops) {
    if (drop.lsn > floor && !SIM_BROKEN(kPurgedEarly)) continue;
    commit.Delete(DeferredDropKey(drop.prefix));
    commit.DropPrefix(std::move(drop.prefix));
    if (++purged == kMaxPurgesPerCommit) break;
  }
  return OkStatus();
}

/// Returns true if the rows of the deferred drops take at least `bytes`. It reads no more than
/// that.
StatusOr<bool> DroppedRowsReach(ReadView& view, uint64_t bytes) {
  ASSIGN_OR_RETURN(const std::vector<DeferredDrop> drops, ReadDeferredDrops(view));
  uint64_t counted = 0;
  for (const DeferredDrop& drop : drops) {
    const std::string end = KeyAfterPrefix(drop.prefix);
    const auto cursor = view.NewCursor(drop.prefix, end);
    RETURN_IF_ERROR(cursor->SeekForward(drop.prefix));
    while (cursor->Valid()) {
      counted += cursor->row().key.size() + cursor->row().value.size() + kStoredRowOverheadBytes;
      if (counted >= bytes) return true;
      RETURN_IF_ERROR(cursor->Next());
    }
  }
  return false;
}

}  // namespace

StatusOr<bool> WasWindowShortened(ReadView& view) {
  RowView row;
  return view.Get(kWindowShortenedKey, &row);
}

Status EndWindow(ReadView& view, SystemCommit& commit) {
  ASSIGN_OR_RETURN(const std::optional<WindowFloor> stored, ReadStoredFloor(view));
  if (!stored.has_value()) return OkStatus();
  commit.Delete(kWindowFloorKey);
  commit.Delete(kWindowShortenedKey);
  ASSIGN_OR_RETURN(const int64_t newest_us, CommitTimeIndex(view).NewestTime());
  DropExpiredTimes(stored->time_us, newest_us, commit);
  ASSIGN_OR_RETURN(const std::vector<ClockSegment> segments, ReadClockSegments(view));
  for (const ClockSegment& segment : segments) commit.Delete(ClockSegmentKey(segment));
  return OkStatus();
}

WindowKeeper::WindowKeeper(const Clock& clock, VolumeHistory* history, WindowOptions options)
    : clock_(clock), history_(history), options_(std::move(options)) {}

uint64_t WindowKeeper::step_us() const {
  return std::max(options_.window_us / kStepsPerWindow, kMinWindowStepUs);
}

uint64_t WindowKeeper::check_interval_us() const { return std::min(step_us(), kMaxWindowCheckUs); }

StatusOr<SystemCommit> WindowKeeper::NextCommit(ReadView& view) {
  ASSIGN_OR_RETURN(const std::optional<WindowFloor> stored, ReadStoredFloor(view));
  SystemCommit commit;
  Lsn floor = kMaxLsn;
  if (has_window() && stored.has_value()) {
    ASSIGN_OR_RETURN(floor, Maintain(view, *stored, commit));
  } else if (has_window()) {
    log::Info("starting a backtrack window of {} s", options_.window_us / 1'000'000);
    commit.Put(kWindowFloorKey, EncodeWindowStart(clock_.WallMicros()));
  } else if (stored.has_value()) {
    log::Info("ending the backtrack window, because backtrack_window_s is 0");
    RETURN_IF_ERROR(EndWindow(view, commit));
  }
  RETURN_IF_ERROR(PurgeDeferredDrops(view, floor, commit));
  RETURN_IF_ERROR(view.Verify());
  return commit;
}

StatusOr<Lsn> WindowKeeper::Maintain(ReadView& view, const WindowFloor& stored,
                                     SystemCommit& commit) {
  ASSIGN_OR_RETURN(std::vector<ClockSegment> rows, ReadClockSegments(view));
  clocks_ = ClockHistory(rows);
  ASSIGN_OR_RETURN(const Lsn floor, AdvanceFloor(view, stored, commit));
  if (!stored.initial) clocks_.ForgetBefore(stored.time_us);
  std::erase_if(rows, [this](const ClockSegment& row) {
    return std::ranges::binary_search(clocks_.segments(), row.commit_us, {},
                                      &ClockSegment::commit_us);
  });
  if (!commit.empty() || rows.size() >= kUnneededSegmentsMax) {
    for (const ClockSegment& unneeded : rows) commit.Delete(ClockSegmentKey(unneeded));
  }
  return floor;
}

StatusOr<Lsn> WindowKeeper::AdvanceFloor(ReadView& view, const WindowFloor& stored,
                                         SystemCommit& commit) {
  // This is above the stored floor if this host has lost history that the others may still have.
  const StatusOr<CommitPoint> readable = history_->Earliest(view.lsn());
  // The floor must also advance while storage nodes are down, or the others would fill their disks.
  if (!absl::IsUnavailable(readable.status())) RETURN_IF_ERROR(readable.status());
  const CommitPoint earliest = readable.value_or(CommitPoint{stored.lsn, stored.time_us});
  ASSIGN_OR_RETURN(const int64_t newest_us, CommitTimeIndex(view).NewestTime());
  commit_clock_.Advance(newest_us);
  ASSIGN_OR_RETURN(const std::optional<Cutoff> due, DueCutoff(view, earliest));
  if (!due.has_value()) return stored.lsn;
  // Commits that this host has not applied yet may have any time after the newest indexed one.
  const int64_t cutoff_us = std::min(due->time_us, newest_us);
  if (cutoff_us < earliest.time_us || cutoff_us <= stored.time_us) return stored.lsn;
  ASSIGN_OR_RETURN(const Lsn floor, history_->LsnAt(cutoff_us, view.lsn()));
  // A shortened window advances even through an idle period, so that the next step gets further.
  if (floor <= stored.lsn && !due->shortens) return stored.lsn;
  if (readable.ok() && earliest.lsn == stored.lsn) {
    ASSIGN_OR_RETURN(const bool changed, HaveRowsChanged(stored.lsn, view.lsn()));
    if (!changed) return stored.lsn;
  }
  commit.Put(kWindowFloorKey, EncodeWindowFloor(floor, cutoff_us));
  DropExpiredTimes(stored.time_us, cutoff_us, commit);
  RETURN_IF_ERROR(RecordShortening(view, {cutoff_us, due->shortens}, commit));
  return floor;
}

StatusOr<std::optional<WindowKeeper::Cutoff>> WindowKeeper::DueCutoff(ReadView& view,
                                                                      const CommitPoint& earliest) {
  ASSIGN_OR_RETURN(const double share, ShareToRelease(view));
  const int64_t earliest_us = earliest.time_us, now_us = commit_clock_.NowUs();
  const int64_t expired_us =
      clocks_.CommitTimeBefore(now_us, static_cast<int64_t>(options_.window_us));
  if (share > 0) {
    ASSIGN_OR_RETURN(const int64_t limit_us, ShorteningLimit(view, earliest.lsn));
    const auto span_us = static_cast<int64_t>(share * static_cast<double>(now_us - earliest_us));
    const int64_t released_us = std::min(earliest_us + span_us, limit_us);
    return Cutoff{std::max(released_us, expired_us), released_us > expired_us};
  }
  if (expired_us < earliest_us + static_cast<int64_t>(step_us())) return std::nullopt;
  return Cutoff{expired_us, false};
}

StatusOr<int64_t> WindowKeeper::ShorteningLimit(ReadView& view, Lsn earliest) const {
  int64_t limit_us = INT64_MAX;
  if (holds_needed_space_) return limit_us;
  ASSIGN_OR_RETURN(const BacktrackHistory backtracks, ReadBacktrackHistory(view));
  const int64_t recent_us = clocks_.CommitTimeBefore(commit_clock_.NowUs(), kUndoProtectionUs);
  CommitTimeIndex index(view);
  for (const BacktrackRecord& record : backtracks.records) {
    if (record.canceled || record.origin < earliest) continue;
    // The record has clock times. The index row that follows the origin has its commit time.
    ASSIGN_OR_RETURN(const auto rows, index.AroundLsn(record.origin));
    const int64_t duration_us = std::max<int64_t>(record.finished_us - record.started_us, 0);
    if (!rows.after.has_value() || rows.after->time_us + duration_us <= recent_us) continue;
    const int64_t started_us = record.started_us + clocks_.OffsetAt(rows.after->time_us);
    limit_us = std::min({limit_us, started_us - 1, rows.after->time_us - 1});
  }
  return limit_us;
}

Status WindowKeeper::RecordShortening(ReadView& view, const Cutoff& cutoff, SystemCommit& commit) {
  ASSIGN_OR_RETURN(const bool was_shortened, WasWindowShortened(view));
  if (was_shortened && !cutoff.shortens) commit.Delete(kWindowShortenedKey);
  if (was_shortened || !cutoff.shortens) return OkStatus();
  commit.Put(kWindowShortenedKey, {});
  log::Warning("shortening the backtrack window to begin at {}, because {}",
               FormatUtcTime(clocks_.ClockTimeOf(cutoff.time_us)),
               holds_needed_space_ ? "too few copies have disk space; see `sixfoldctl disk list`"
                                   : "it exceeds backtrack_bytes_max");
  return OkStatus();
}

StatusOr<bool> WindowKeeper::HoldsNeededSpace(ReadView& view, uint64_t version_bytes) const {
  const uint64_t useful_bytes = std::max(room_bytes(), kMinUsefulBytes);
  if (useful_bytes >= kLowRoomBytes) return false;
  if (version_bytes >= useful_bytes) return true;
  const StatusOr<bool> reach = DroppedRowsReach(view, useful_bytes - version_bytes);
  return absl::IsUnavailable(reach.status()) ? false : reach;
}

StatusOr<double> WindowKeeper::ShareToRelease(ReadView& view) {
  const uint64_t now_ns = clock_.MonotonicNanos();
  if (now_ns < next_space_check_ns_) return 0.0;
  next_space_check_ns_ = now_ns + check_interval_us() * 1000 / 2;
  ASSIGN_OR_RETURN(const uint64_t bytes, history_->Bytes());
  ASSIGN_OR_RETURN(holds_needed_space_, HoldsNeededSpace(view, bytes));
  if (holds_needed_space_) return kShareReleasedOnLowDisk;
  const uint64_t previous = std::exchange(measured_bytes_, bytes);
  // Only checkpoints remove versions, so wait until the last shortening has had its full effect.
  if (bytes <= options_.bytes_max || bytes == shortened_at_bytes_ || bytes < previous) return 0.0;
  shortened_at_bytes_ = bytes;
  return 1 - kShortenedShareOfLimit * static_cast<double>(options_.bytes_max) /
                 static_cast<double>(bytes);
}

StatusOr<bool> WindowKeeper::HaveRowsChanged(Lsn since, Lsn now) {
  bool changed = false;
  RETURN_IF_ERROR(history_->VisitChangedKeys(since, now, kLocalKeysEnd, "", [&](std::string_view) {
    changed = true;
    return false;
  }));
  return changed;
}

}  // namespace sixfold::storage
