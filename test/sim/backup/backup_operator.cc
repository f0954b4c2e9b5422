#include "test/sim/backup/backup_operator.h"

#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"

namespace sixfold::sim {

namespace backup = storage::backup;

namespace {

constexpr uint64_t kMaxJobPauseUs = 600'000;
constexpr size_t kMaxKeptSnapshots = 2;  // More of them would leave retention nothing to delete.

/// Turns the error of a job that found its objects expired into one that the operator accepts.
Status IgnoreExpiry(const Status& status) {
  return absl::IsDataLoss(status) ? Unavailable("it has expired: {}", MessageOf(status)) : status;
}

}  // namespace

BackupOperator::BackupOperator(SimCluster& cluster, SimObjectStore& store, BackupOracle& oracle)
    : cluster_(cluster),
      store_(store),
      oracle_(oracle),
      process_(cluster.world(), host_, "operator"),
      worker_(process_) {
  ScheduleJob();
}

void BackupOperator::ScheduleJob() {
  const auto job = [this] {
    const Status status = RunRandomJob();
    const bool met_damage = absl::IsDataLoss(status) && oracle_.has_damage();
    if (!status.ok() && !absl::IsUnavailable(status) && !met_damage)
      cluster_.oracle().Fail("a backup job failed: " + ToString(status));
  };
  const auto done = [this] {
    // Holds that a job could not delete would outlast the history, so they expire here.
    for (const cloud::ObjectInfo& hold : std::vector(store_.List(backup::kHoldsPrefix).value()))
      store_.Delete(hold.name).IgnoreError();
    ScheduleJob();
  };
  next_job_ = process_.loop().After(process_.random().Uniform(kMaxJobPauseUs),
                                    [this, job, done] { worker_.Run(job, done); });
}

Status BackupOperator::RunRandomJob() {
  ++jobs_;
  if (process_.random().Uniform(3) != 0) return RestoreRandomTime();
  if (snapshots_.size() >= kMaxKeptSnapshots) return DeleteSnapshot();
  return !snapshots_.empty() && process_.random().Uniform(2) == 0 ? RestoreSnapshot()
                                                                  : CreateSnapshot();
}

StatusOr<backup::Head> BackupOperator::ChooseHead() {
  ASSIGN_OR_RETURN(auto heads, backup::LoadHeads(store_));
  std::erase_if(heads, [](const backup::Head& head) { return !head.restorable(); });
  if (heads.empty()) return Unavailable("nothing can be restored yet");
  return heads[process_.random().Uniform(heads.size())];
}

Status BackupOperator::RestoreRandomTime() {
  ASSIGN_OR_RETURN(const backup::Head head, ChooseHead());
  const std::vector<storage::Period> periods = head.Periods();
  const storage::Period& period = periods[process_.random().Uniform(periods.size())];
  // The ends of a period are the times that retention is about to remove.
  const auto length_us = static_cast<uint64_t>(period.to_us - period.from_us);
  const uint64_t offsets_us[] = {0, length_us, process_.random().Uniform(length_us + 1),
                                 process_.random().Uniform(length_us + 1)};
  const int64_t time_us =
      period.from_us + static_cast<int64_t>(offsets_us[process_.random().Uniform(4)]);
  const auto point = backup::PointAtCommitTime(store_, {head}, time_us);
  if (!point.ok()) return IgnoreExpiry(point.status());  // BackupOracle checks that it was expiry.
  const std::string name = fmt::format("restore-{}", jobs_);
  const backup::Hold hold(store_, process_.clock(), name, *point);
  const bool is_held = store_.Contains(backup::kHoldsPrefix + name) && oracle_.IsAdvertised(*point);
  const Status restored = oracle_.RestoreAndCheck(*point, /*is_exact_time=*/true);
  return is_held ? restored : IgnoreExpiry(restored);
}

Status BackupOperator::CreateSnapshot() {
  ASSIGN_OR_RETURN(const backup::Head head, ChooseHead());
  const auto point = backup::LatestPoint(store_, head);
  if (!point.ok()) return IgnoreExpiry(point.status());
  // A job may stall at any time, for long enough that its point expires.
  if (process_.random().Uniform(4) == 0) worker_.Sleep(process_.random().Uniform(3 * kSecond));
  const std::string name = fmt::format("snapshot-{}", jobs_);
  const backup::Snapshot snapshot{.name = name, .token = name, .point = *point};
  RETURN_IF_ERROR(
      backup::CreateSnapshotOfRetainedPoint(store_, process_.clock(), name, snapshot).status());
  cluster_.world().Trace(fmt::format("{} is at LSN {}", name, point->lsn));
  snapshots_.push_back(name);
  return OkStatus();
}

Status BackupOperator::RestoreSnapshot() {
  ASSIGN_OR_RETURN(const backup::Snapshot snapshot,
                   backup::LoadSnapshot(store_, snapshots_.front()));
  return oracle_.RestoreAndCheck(snapshot.point, /*is_exact_time=*/false);
}

Status BackupOperator::DeleteSnapshot() {
  const std::string name = backup::kSnapshotsPrefix + snapshots_.back();
  snapshots_.pop_back();
  return store_.Delete(name);
}

}  // namespace sixfold::sim
