#include "test/sim/sim_window.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "storage/copy/history/past_view.h"
#include "storage/log/window_rows.h"
#include "test/sim/sim_cluster.h"

namespace sixfold::sim {

namespace {

using storage::MutationKind;

constexpr TxnId kFloorTxn(uint64_t{1} << 62);  // The workload never uses this id.
constexpr uint64_t kEndOneIn = 40;

Lsn RandomLsn(Random& random, Lsn from, Lsn to) {
  return random.Uniform(4) == 0 ? from : from + random.Uniform(to - from + 1);
}

Status AddPastRow(std::string_view key, std::string_view value, Lsn lsn, Lsn at, ViewRows* rows) {
  if (lsn > at) return Internal("a row of LSN {} is visible", lsn);
  return rows->Add(key, value, lsn) ? OkStatus() : Internal("a row is returned twice");
}

class NoSnapshots final : public storage::SnapshotRegistry {
 public:
  bool Holds(Lsn) const override { return false; }
};

StatusOr<ViewRows> ReadCopyAt(storage::BaseView& view, Lsn lsn) {
  view.Renew(lsn, Lsn());
  view.set_reads_window(true);
  storage::PastCursor cursor(view, storage::kLocalKeysEnd, "");
  ViewRows rows;
  RETURN_IF_ERROR(cursor.SeekForward(storage::kLocalKeysEnd));
  while (cursor.valid()) {
    const storage::StoredVersion& version = cursor.version();
    RETURN_IF_ERROR(AddPastRow(cursor.key(), version.value, version.lsn, lsn, &rows));
    RETURN_IF_ERROR(cursor.Next());
  }
  return rows;
}

Status CheckCopy(SimCluster& cluster, const std::string& base_directory) {
  ASSIGN_OR_RETURN(auto reader, storage::BaseReader::Open(base_directory));
  const NoSnapshots snapshots;
  storage::BaseView view(std::move(reader), snapshots);
  view.Renew(kMaxLsn, Lsn());
  storage::StoredVersion row;
  ASSIGN_OR_RETURN(const bool has_window, view.Get(storage::kWindowFloorKey, &row));
  if (!has_window) return OkStatus();
  ASSIGN_OR_RETURN(const auto floor, storage::DecodeWindowFloor(row.value, row.lsn));
  ASSIGN_OR_RETURN(const Lsn readable_from, storage::PastView(view).ReadableFrom());
  if (readable_from > floor.lsn && !cluster.corruption_injected())
    return Internal("it begins at LSN {} instead of {}", readable_from, floor.lsn);
  const Lsn from = std::max(readable_from, floor.lsn);
  const Lsn to = std::max(from, cluster.oracle().highest_acked());
  for (const Lsn lsn : {from, RandomLsn(cluster.world().random(), from, to)}) {
    ASSIGN_OR_RETURN(const ViewRows rows, ReadCopyAt(view, lsn));
    cluster.oracle().CheckView("the window of a copy", lsn, rows);
  }
  return OkStatus();
}

}  // namespace

void SimWindow::MoveFloor(storage::VolumeWriter& writer, Lsn now) {
  if (now < *committed_) return;
  const int64_t now_us = process_.clock().WallMicros();
  const auto earliest = history_.Earliest(now);
  if (absl::IsFailedPrecondition(earliest.status()))
    return CommitFloor(writer, MutationKind::kPut, storage::EncodeWindowStart(now_us), {});
  const int64_t cutoff_us = now_us - static_cast<int64_t>(cluster_.options().window_ns / kUs);
  if (!earliest.ok() || cutoff_us <= earliest->time_us) return;
  auto expired = storage::ExpiredCommitTimePrefixes(earliest->time_us, cutoff_us);
  if (process_.random().Uniform(kEndOneIn) == 0)
    return CommitFloor(writer, MutationKind::kDelete, "", std::move(expired));
  if (const auto lsn = history_.LsnAt(cutoff_us, now); lsn.ok()) {
    CommitFloor(writer, MutationKind::kPut, storage::EncodeWindowFloor(*lsn, cutoff_us),
                std::move(expired));
  }
}

void SimWindow::CommitFloor(storage::VolumeWriter& writer, MutationKind kind,
                            const std::string& value, std::vector<std::string> dropped) {
  *committed_ = kMaxLsn;
  writer.Commit({.txn = kFloorTxn,
                 .mutations = {{kind, storage::kWindowFloorKey, value}},
                 .dropped_prefixes = std::move(dropped)},
                [committed = committed_](storage::CommitOutcome outcome, Lsn lsn) {
                  if (outcome != storage::CommitOutcome::kUnknown) *committed = lsn;
                });
}

void SimWindow::CheckRandomLsn(Lsn now) {
  const auto earliest = history_.Earliest(now);
  if (!earliest.ok() || earliest->lsn > now) return;
  const Lsn lsn = RandomLsn(process_.random(), earliest->lsn, now);
  const Status checked = Check(lsn, now);
  // A crash can come between the loss of a corrupt row's history and the record of that loss.
  const bool wrongly_refused = absl::IsOutOfRange(checked) && !cluster_.corruption_injected();
  if (!wrongly_refused && !absl::IsInternal(checked)) return;
  cluster_.oracle().Fail(
      fmt::format("{}: in the window at LSN {}: {}", process_.name(), lsn, ToString(checked)));
}

StatusOr<ViewRows> SimWindow::Read(Lsn lsn) {
  ASSIGN_OR_RETURN(const auto view, history_.OpenPastView(lsn));
  const auto cursor = view->NewCursor("", "");
  const bool forward = process_.random().Uniform(2) == 0;
  ViewRows rows;
  RETURN_IF_ERROR(forward ? cursor->SeekForward("") : cursor->SeekBackward(""));
  while (cursor->Valid()) {
    const storage::RowView& row = cursor->row();
    RETURN_IF_ERROR(AddPastRow(row.key, row.value, row.lsn, lsn, &rows));
    RETURN_IF_ERROR(forward ? cursor->Next() : cursor->Prev());
  }
  RETURN_IF_ERROR(view->Verify());
  return rows;
}

Status SimWindow::Check(Lsn lsn, Lsn now) {
  ASSIGN_OR_RETURN(const ViewRows then, Read(lsn));
  cluster_.oracle().CheckView(process_.name() + " in the window", lsn, then);
  return CheckChangedKeys(lsn, then.rows, now);
}

Status SimWindow::CheckChangedKeys(Lsn since, const Rows& then, Lsn now) {
  ASSIGN_OR_RETURN(const ViewRows current, Read(now));
  const auto heads = cluster_.oracle().CheckView(process_.name() + " in the window", now, current);
  std::set<std::string> changed;
  RETURN_IF_ERROR(
      history_.VisitChangedKeys(since, now, "", "", [&](std::string_view key) -> StatusOr<bool> {
        if (!changed.empty() && key <= *changed.rbegin())
          return Internal("the changed keys are out of order");
        return changed.emplace(key).second;
      }));
  std::vector<std::pair<std::string, std::string>> differing;
  std::ranges::set_symmetric_difference(then, current.rows, std::back_inserter(differing));
  for (const auto& [key, value] : differing) {
    if (!changed.contains(key) && !Oracle::IsInDroppedTable(key, heads))
      return Internal("{} is missing from the keys changed up to LSN {}", key.substr(0, 40), now);
  }
  return OkStatus();
}

void CheckWindowOfCopy(SimCluster& cluster, const std::string& base_directory) {
  const Status checked = CheckCopy(cluster, base_directory);
  if (checked.ok() || (absl::IsOutOfRange(checked) && cluster.corruption_injected())) return;
  cluster.oracle().Fail(
      cluster.WithoutPaths(fmt::format("the window of {}: {}", base_directory, ToString(checked))));
}

}  // namespace sixfold::sim
