#include "storage/backtrack/backtrack_driver.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/utc_time.h"
#include "storage/backtrack/window_times.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kMinDriverPollUs = 500;
constexpr uint64_t kDriverRetryUs = 200'000;
constexpr uint64_t kDriverIdleUs = 60'000'000;
constexpr uint64_t kAmpleRoomBytes = 1 << 30;
constexpr uint64_t kSpaceCheckNs = 4'000'000'000;  // It is below the timeout of a request.

Status NoWindowError() {
  return FailedPrecondition(
      "the cluster has no backtrack window. Set backtrack_window_s and run `sixfoldctl instance "
      "reboot --all` to enable backtracks to any later time, or use `sixfoldctl cluster restore`");
}

}  // namespace

StatusOr<Lsn> ResolveBacktrackTarget(VolumeHistory* history, ReadView& now, int64_t now_us,
                                     int64_t target_us) {
  if (history == nullptr) return NoWindowError();
  StatusOr<Lsn> lsn = LsnServedAt(*history, now, now_us, target_us, now.lsn());
  if (absl::IsFailedPrecondition(lsn.status())) return NoWindowError();
  if (absl::IsInvalidArgument(lsn.status()))
    return WithContext(lsn.status(), "cannot backtrack to " + FormatUtcTime(target_us));
  if (!absl::IsOutOfRange(lsn.status())) return lsn;
  ASSIGN_OR_RETURN(const int64_t earliest_us, EarliestClockTime(*history, now, now_us));
  return InvalidArgument(
      "cannot backtrack to {}: that time is {}. The earliest time is {}, and the current time is "
      "{}",
      FormatUtcTime(target_us),
      target_us > now_us
          ? "in the future"
          : "before the backtrack window, so it requires `sixfoldctl cluster restore`",
      FormatUtcTime(earliest_us), FormatUtcTime(now_us));
}

Status BacktrackInProgressError(const BacktrackRecord& marker) {
  return FailedPrecondition("the backtrack to {} is still in progress; wait for its end",
                            FormatUtcTime(marker.target_us));
}

bool NeedsOnlyWindowMaintenance(VolumeReader& reader) {
  const auto view = reader.OpenView(reader.Progress().applied);
  RowView row;
  return view.ok() && (*view)->Get(kWindowFloorKey, &row).value_or(false) &&
         !(*view)->Get(kBacktrackMarkerKey, &row).value_or(true) && (*view)->Verify().ok();
}

BacktrackDriver::BacktrackDriver(const Dependencies& dependencies, WindowOptions window,
                                 RewindLimits limits)
    : parts_(dependencies),
      limits_(limits),
      keeper_(parts_.clock, parts_.reader.history(), std::move(window)),
      committer_(parts_.writer),
      waiting_since_ns_(parts_.clock.MonotonicNanos()) {}

BacktrackDriver::~BacktrackDriver() { Reply(Unavailable("the writer is shutting down")); }

void BacktrackDriver::Start(std::string id, int64_t target_us, Done done) {
  Accept({std::move(id), target_us, parts_.writer.durable(), std::move(done)});
}

void BacktrackDriver::Cancel(std::string id, Done done) {
  Accept({std::move(id), std::nullopt, parts_.writer.durable(), std::move(done)});
}

void BacktrackDriver::Accept(Request request) {
  if (request_.has_value())
    return request.done(Unavailable("the writer is processing another backtrack request"));
  request_ = std::move(request);
  waiting_since_ns_ = parts_.clock.MonotonicNanos();
}

void BacktrackDriver::Reply(const Status& status) {
  if (request_.has_value()) std::exchange(request_, std::nullopt)->done(status);
}

uint64_t BacktrackDriver::Step() {
  if (parts_.writer.fenced()) {
    Reply(Unavailable("this instance is no longer the writer"));
    return kDriverIdleUs;
  }
  const StatusOr<uint64_t> delay_us = Advance();
  if (delay_us.ok()) return *delay_us;
  if (error_.code() != delay_us.status().code()) {
    log::Warning("{}; retrying: {}",
                 phase_ == Phase::kKeeping ? "cannot maintain the backtrack window"
                                           : "the backtrack is stalled",
                 MessageOf(delay_us.status()));
  }
  error_ = delay_us.status();
  rewinder_.reset();
  if (phase_ == Phase::kKeeping) parts_.transactions.Reopen();
  Reply(Unavailable("{}", MessageOf(error_)));
  return kDriverRetryUs;
}

StatusOr<uint64_t> BacktrackDriver::Advance() {
  if (!committer_.Poll()) return PollDelayUs();
  if (std::exchange(awaits_outcome_, false)) {
    if (phase_ == Phase::kBeginning)
      phase_ = committer_.refused() ? Phase::kKeeping : Phase::kRewinding;
    if (committer_.refused()) return RefusalError();
    error_ = OkStatus();
  }
  const Lsn now = parts_.reader.Progress().applied;
  if (rewinder_.has_value() && !rewinder_->finished() && !request_.has_value()) return Rewind(now);
  if (now < committer_.decided() || (request_.has_value() && now < request_->durable))
    return PollDelayUs();
  ASSIGN_OR_RETURN(const std::unique_ptr<ReadView> view, parts_.reader.OpenView(now));
  ASSIGN_OR_RETURN(const std::optional<BacktrackRecord> marker, ReadBacktrackMarker(*view));
  if (marker.has_value()) {
    phase_ = Phase::kRewinding;
    parts_.transactions.Close();
  }
  if (request_.has_value())
    return request_->target_us ? ServeStart(*view, marker) : ServeCancel(*view, marker);
  if (!marker.has_value()) return phase_ == Phase::kKeeping ? KeepWindow(*view) : kDriverIdleUs;
  if (rewinder_.has_value()) return Finish(*view, *marker);
  if (parts_.reader.history() == nullptr) return NoWindowError();
  rewinder_.emplace(parts_.reader, parts_.rules, limits_, *marker);
  return Rewind(now);
}

Status BacktrackDriver::RefusalError() {
  const std::string full_disk = parts_.writer.RefusingFullDisk();
  if (full_disk.empty()) return Unavailable("the volume has no write quorum");
  return ResourceExhausted("no space is left on the disk of {}", full_disk);
}

StatusOr<uint64_t> BacktrackDriver::ServeStart(ReadView& view,
                                               const std::optional<BacktrackRecord>& marker) {
  ASSIGN_OR_RETURN(const BacktrackHistory history, ReadBacktrackHistory(view));
  if ((marker.has_value() && marker->id == request_->id) || history.Find(request_->id) != nullptr) {
    Reply(OkStatus());
  } else if (marker.has_value()) {
    Reply(BacktrackInProgressError(*marker));
  } else if (phase_ != Phase::kKeeping) {
    Reply(Unavailable("the writer is restarting after a backtrack"));
  } else {
    return Begin(view);
  }
  return 0;
}

StatusOr<uint64_t> BacktrackDriver::Begin(ReadView& view) {
  CHECK(phase_ == Phase::kKeeping);
  const int64_t now_us = parts_.clock.WallMicros();
  // Without a configured window, the floor row is about to be deleted.
  const StatusOr<Lsn> target = ResolveBacktrackTarget(
      keeper_.has_window() ? parts_.reader.history() : nullptr, view, now_us, *request_->target_us);
  if (absl::IsInvalidArgument(target.status()) || absl::IsFailedPrecondition(target.status())) {
    parts_.transactions.Reopen();
    Reply(target.status());
    return 0;
  }
  RETURN_IF_ERROR(target.status());
  // A backtrack whose target this host cannot read would stall after it has closed the clients.
  ASSIGN_OR_RETURN(const auto past, parts_.reader.history()->OpenPastView(*target));
  RETURN_IF_ERROR(ReadDeferredDrops(*past).status());
  if (!std::exchange(request_->checked_space, true)) {
    const Status fits = CheckSpace(*target, view.lsn());
    if (absl::IsResourceExhausted(fits)) {
      Reply(fits);
      return 0;
    }
    RETURN_IF_ERROR(fits);
  }
  if (!parts_.transactions.Close()) return kMinDriverPollUs;

  const BacktrackRecord marker{.id = request_->id,
                               .target_us = *request_->target_us,
                               .target = *target,
                               .started_us = now_us};
  log::Warning("backtracking to {} (LSN {}); a backtrack to {} undoes this",
               FormatUtcTime(marker.target_us), marker.target, FormatUtcTime(now_us));
  SystemCommit commit;
  commit.Put(kBacktrackMarkerKey, EncodeBacktrackMarker(marker));
  commit.MarkCatalogChanged();
  phase_ = Phase::kBeginning;
  return Submit(commit);
}

/// Unless there is ample room, computes the commits of the backtrack without submitting them.
Status BacktrackDriver::CheckSpace(Lsn target, Lsn now) {
  const uint64_t room = keeper_.room_bytes();
  if (room == UINT64_MAX) return OkStatus();
  ASSIGN_OR_RETURN(const uint64_t window_bytes, parts_.reader.history()->Bytes());
  if (room > 2 * window_bytes + kAmpleRoomBytes) return OkStatus();
  Rewinder trial(parts_.reader, parts_.rules, limits_, {.target = target});
  const uint64_t deadline_ns = parts_.clock.MonotonicNanos() + kSpaceCheckNs;
  uint64_t needed = 0;
  while (!trial.finished() && parts_.clock.MonotonicNanos() < deadline_ns) {
    ASSIGN_OR_RETURN(const SystemCommit commit, trial.NextCommit(now));
    needed += 2 * commit.bytes();  // A cancellation writes the same keys again.
  }
  if (needed <= room) return OkStatus();
  return ResourceExhausted(
      "not enough disk space for the backtrack: it needs room for at least {} KiB of commits, but "
      "the copies have room for {} KiB. Nothing was changed. Free some space or enlarge the disks",
      needed >> 10, room >> 10);
}

StatusOr<uint64_t> BacktrackDriver::ServeCancel(ReadView& view,
                                                std::optional<BacktrackRecord> marker) {
  if (marker.has_value() && marker->id == request_->id && !marker->canceled) {
    log::Warning("canceling the backtrack to {}", FormatUtcTime(marker->target_us));
    rewinder_.reset();
    marker->canceled = true;
    marker->next_key.clear();
    SystemCommit commit;
    commit.Put(kBacktrackMarkerKey, EncodeBacktrackMarker(*marker));
    return Submit(commit);
  }
  ASSIGN_OR_RETURN(const BacktrackHistory history, ReadBacktrackHistory(view));
  const BacktrackRecord* const record =
      marker.has_value() && marker->id == request_->id ? &*marker : history.Find(request_->id);
  if (record == nullptr) {
    Reply(NotFound("the backtrack {} has not begun", request_->id));
  } else if (record->canceled) {
    Reply(OkStatus());
  } else {
    Reply(FailedPrecondition("the backtrack has completed already; a backtrack to {} undoes it",
                             FormatUtcTime(record->started_us)));
  }
  return 0;
}

StatusOr<uint64_t> BacktrackDriver::Rewind(Lsn now) {
  CHECK(phase_ == Phase::kRewinding);  // Invariant 3.
  ASSIGN_OR_RETURN(const SystemCommit commit, rewinder_->NextCommit(now));
  return Submit(commit);
}

StatusOr<uint64_t> BacktrackDriver::Finish(ReadView& view, BacktrackRecord marker) {
  CHECK(rewinder_->finished());
  rewinder_.reset();
  ASSIGN_OR_RETURN(BacktrackHistory history, ReadBacktrackHistory(view));
  log::Info("the backtrack to {} {} after changing {} rows and index entries",
            FormatUtcTime(marker.target_us), marker.canceled ? "is undone" : "is complete",
            marker.keys);
  marker.next_key.clear();
  marker.finished_us = parts_.clock.WallMicros();
  history.Add(std::move(marker));
  SystemCommit commit;
  commit.Delete(kBacktrackMarkerKey);
  commit.Put(kBacktrackHistoryKey, EncodeBacktrackHistory(history));
  commit.MarkCatalogChanged();
  return Submit(commit);
}

StatusOr<uint64_t> BacktrackDriver::KeepWindow(ReadView& view) {
  CHECK(phase_ == Phase::kKeeping);  // Invariant 2.
  ASSIGN_OR_RETURN(const SystemCommit commit, keeper_.NextCommit(view));
  if (!commit.empty()) return Submit(commit);
  error_ = OkStatus();
  if (keeper_.has_window()) return keeper_.check_interval_us();
  // The view has no floor row. Later passes purge the drops that were deferred until now.
  parts_.transactions.StopDeferring();
  return std::clamp(WaitedUs(), kDriverRetryUs, kDriverIdleUs);
}

uint64_t BacktrackDriver::Submit(const SystemCommit& commit) {
  CHECK(!awaits_outcome_);  // Invariant 1.
  committer_.Submit(commit);
  awaits_outcome_ = true;
  waiting_since_ns_ = parts_.clock.MonotonicNanos();
  return kMinDriverPollUs;
}

/// Polls less often the longer a commit or a request has been waiting.
uint64_t BacktrackDriver::PollDelayUs() const {
  return std::clamp(WaitedUs() / 8, kMinDriverPollUs, kDriverRetryUs);
}

uint64_t BacktrackDriver::WaitedUs() const {
  return (parts_.clock.MonotonicNanos() - waiting_since_ns_) / 1000;
}

}  // namespace sixfold::storage
