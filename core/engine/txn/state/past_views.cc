#include "core/engine/txn/state/past_views.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/utc_time.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "storage/backtrack/window_times.h"
#include "storage/client/volume_history.h"

namespace sixfold::txn {
namespace {

/// The number of snapshots at which unused ones are discarded. A stored function can read at a
/// different time in every call, and each open view occupies LMDB reader slots.
constexpr size_t kMaxKeptPastSnapshots = 8;

/// A VolumeReader that opens its views in the backtrack window.
class WindowReader final : public storage::VolumeReader {
 public:
  explicit WindowReader(storage::VolumeReader& volume) : volume_(volume) {
    CHECK(volume_.history() != nullptr);
  }

  storage::VolumeProgress Progress() const override { return volume_.Progress(); }
  bool WaitApplied(Lsn lsn, uint64_t timeout_us) override {
    return volume_.WaitApplied(lsn, timeout_us);
  }
  StatusOr<std::unique_ptr<storage::ReadView>> OpenView(Lsn lsn) override {
    return volume_.history()->OpenPastView(lsn);
  }
  StatusOr<std::unique_ptr<storage::SnapshotHold>> Hold(Lsn, ConnectionId) override {
    return absl::UnimplementedError("a snapshot in the backtrack window cannot be registered");
  }

 private:
  storage::VolumeReader& volume_;
};

}  // namespace

std::optional<int64_t> EarliestTimeInWindow(storage::VolumeReader& reader, const Clock& clock) {
  if (reader.history() == nullptr) return std::nullopt;
  const auto view = reader.OpenView(reader.Progress().applied);
  if (!view.ok()) return std::nullopt;
  const auto earliest = storage::EarliestClockTime(*reader.history(), **view, clock.WallMicros());
  return earliest.ok() ? std::optional(*earliest) : std::nullopt;
}

PastSnapshot::PastSnapshot(storage::VolumeReader& volume, Clock& clock, Lsn lsn)
    : reader_(std::make_unique<WindowReader>(volume)),
      slot_(*reader_, clock),
      statistics_(*reader_, clock, [lsn] { return lsn; }) {
  slot_.MoveTo(lsn);
}

std::optional<Lsn> PastViews::LsnAt(int64_t time_us) {
  TransactionManager& manager = context_.manager();
  storage::VolumeHistory* const history = manager.reader().history();
  if (history == nullptr) return std::nullopt;
  // A commit gets its time before it is durable. Keeping the upper bound stops such a commit from
  // appearing between two lookups of the same time.
  const int64_t now_us = manager.clock().WallMicros();
  if (time_us > newest_time_us_ || now_us < newest_time_us_) {
    newest_ = manager.FetchSnapshotLsn(context_.options().killed);
    manager.WaitApplied(newest_, context_.options().killed);
    newest_time_us_ = now_us;
  }
  storage::VolumeReader& reader = manager.reader();
  const auto current = reader.OpenView(std::max(newest_, reader.Progress().applied));
  if (!current.ok()) ThrowStorageError(current.status());
  const StatusOr<Lsn> lsn = storage::LsnServedAt(*history, **current, now_us, time_us, newest_);
  if (lsn.ok()) return *lsn;
  if (absl::IsInvalidArgument(lsn.status())) {
    throw SqlError(ErrorCode::kWrongArguments, "HY000",
                   fmt::format("Cannot read AS OF TIMESTAMP '{}': {}", FormatUtcTime(time_us),
                               MessageOf(lsn.status())));
  }
  if (absl::IsOutOfRange(lsn.status()) || absl::IsFailedPrecondition(lsn.status()))
    return std::nullopt;
  ThrowStorageError(lsn.status());
}

std::shared_ptr<PastSnapshot> PastViews::At(Lsn lsn) {
  for (const auto& snapshot : snapshots_) {
    if (snapshot->slot().lsn() == lsn) return snapshot;
  }
  if (snapshots_.size() >= kMaxKeptPastSnapshots) DiscardUnused();
  TransactionManager& manager = context_.manager();
  return snapshots_.emplace_back(
      std::make_shared<PastSnapshot>(manager.reader(), manager.clock(), lsn));
}

void PastViews::DiscardUnused() {
  Verify();
  std::erase_if(snapshots_, [](const auto& snapshot) { return snapshot.use_count() == 1; });
}

void PastViews::Verify() {
  for (const auto& snapshot : snapshots_) snapshot->slot().Verify();
}

void PastViews::Pause() {
  for (const auto& snapshot : snapshots_) snapshot->slot().Pause();
}

void PastViews::PauseOpenedBefore(uint64_t recent_ns) {
  for (const auto& snapshot : snapshots_) {
    if (snapshot->slot().OpenedBefore(recent_ns)) snapshot->slot().Pause();
  }
}

}  // namespace sixfold::txn
