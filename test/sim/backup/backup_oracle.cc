#include "test/sim/backup/backup_oracle.h"

#include <absl/cleanup/cleanup.h>

#include "core/base/utc_time.h"
#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"
#include "storage/backup/restore/base_restore.h"

namespace sixfold::sim {

namespace backup = storage::backup;

namespace {

constexpr uint64_t kProgressSampleUs = 2'000;
constexpr uint64_t kStoreCheckUs = 70'000;
constexpr int64_t kTrueTimeStepUs = 300'000;

StatusOr<ViewRows> RowsOfRestoredBase(const storage::BaseStore& base) {
  ASSIGN_OR_RETURN(const auto rows, base.Export());
  ViewRows view;
  const auto add = [&](std::string_view key, std::string_view value, Lsn lsn) -> StatusOr<bool> {
    if (lsn > rows->lsn()) return Internal("a restored row has the future LSN {}", lsn);
    return view.Add(key, value, lsn);
  };
  RETURN_IF_ERROR(rows->Visit("", "", add, nullptr));
  return view;
}

}  // namespace

BackupOracle::BackupOracle(SimCluster& cluster, SimObjectStore& store)
    : cluster_(cluster),
      store_(store),
      process_(cluster.world(), host_, "backup checks"),
      sample_timer_(process_.loop().Every(kProgressSampleUs, [this] { TakeSample(); })),
      check_timer_(process_.loop().Every(kStoreCheckUs, [this] { CheckStore(); })) {}

void BackupOracle::TakeSample() {
  for (size_t n = 0; n < kHosts; ++n)
    clocks_are_right_ &= cluster_.host(n).machine.wall_jump_us == 0;
  const Oracle& oracle = cluster_.oracle();
  samples_[process_.clock().WallMicros()] = {oracle.highest_acked(), oracle.submitted()};
}

std::vector<backup::Head> BackupOracle::Heads() {
  std::vector<backup::Head> heads;
  store_.Inspect([&] { heads = backup::LoadHeads(store_).value(); });
  return heads;
}

bool BackupOracle::IsAdvertised(const RecoveryPoint& point) {
  bool advertised = false;
  store_.Inspect([&] { advertised = backup::IsRetained(store_, point).value(); });
  return advertised;
}

bool BackupOracle::AdvertisesOnlyIntactTimes() {
  for (const backup::Head& head : Heads()) {
    const auto index = backup::TimelineIndex::Load(store_, head.timeline).value();
    std::vector<int64_t> times_us;
    for (const auto& [name, bytes] : index.log()) times_us.push_back(name.last_commit_us);
    for (const auto& [name, bytes] : index.manifests()) times_us.push_back(name.time_us);
    for (const storage::Period& period : head.Periods())
      times_us.insert(times_us.end(), {period.from_us, period.to_us});
    for (const int64_t time_us : times_us) {
      if (absl::IsDataLoss(backup::PointAtCommitTime(store_, {head}, time_us).status()))
        return false;
    }
  }
  return true;
}

void BackupOracle::CheckStore() {
  if (awaits_repair_) return;
  std::vector<backup::Head> heads = Heads();
  std::erase_if(heads, [](const backup::Head& head) { return !head.restorable(); });
  CheckListedTimes(heads);
  for (const backup::Head& head : heads) {
    const std::vector<storage::Period> periods = head.Periods();
    const storage::Period& period = periods[process_.random().Uniform(periods.size())];
    const auto length_us = static_cast<uint64_t>(period.to_us - period.from_us);
    const int64_t between_us =
        period.from_us + static_cast<int64_t>(process_.random().Uniform(length_us + 1));
    for (const int64_t time_us : {periods.front().from_us, between_us, period.to_us}) {
      CheckPoint("the advertised time " + FormatUtcTime(time_us),
                 backup::PointAtCommitTime(store_, {head}, time_us));
    }
    CheckPoint("the latest advertised time", backup::LatestPoint(store_, head));
  }
  if (has_damage_) return;  // Nothing can replace a damaged object of a snapshot.
  const auto listing = backup::ListSnapshots(store_, backup::kSnapshotsPrefix).value();
  for (const backup::Snapshot& snapshot : listing.snapshots) {
    const RecoveryPoint& point = snapshot.point;
    const auto objects = backup::TimelineIndex::Load(store_, point.timeline)
                             ->ObjectsOf(point.manifest, point.last_log);
    CheckPoint("snapshot " + snapshot.name,
               objects.ok() ? StatusOr<RecoveryPoint>(point) : objects.status());
  }
}

void BackupOracle::CheckListedTimes(const std::vector<backup::Head>& heads) {
  const std::vector<storage::Period> listed = backup::TimeMapOf(heads).SafePeriods();
  if (listed.empty()) return;
  const storage::Period& period = listed[process_.random().Uniform(listed.size())];
  const int64_t time_us = process_.random().Uniform(2) == 0 ? period.from_us : period.to_us;
  CheckPoint("the listed time " + FormatUtcTime(time_us),
             backup::PointAtTime(store_, heads, time_us));
}

void BackupOracle::CheckTrueTimes(int64_t from_us, int64_t to_us) {
  const bool were_right = std::exchange(clocks_are_right_, true);
  for (int64_t time_us = from_us; time_us <= to_us; time_us += kTrueTimeStepUs) {
    const auto point = backup::PointAtTime(store_, Heads(), time_us);
    const Status status =
        point.ok() ? RestoreAndCheck(*point, /*is_exact_time=*/true) : point.status();
    if (!status.ok()) cluster_.oracle().Fail("a true time was not restored: " + ToString(status));
  }
  clocks_are_right_ = were_right;
}

void BackupOracle::CheckPoint(const std::string& description,
                              const StatusOr<RecoveryPoint>& point) {
  Oracle& oracle = cluster_.oracle();
  if (!point.ok())
    return oracle.Fail(fmt::format("cannot restore {}: {}", description, ToString(point.status())));
  const auto after = samples_.lower_bound(point->time_us);
  if (!clocks_are_right_ || after == samples_.begin()) return;
  const Lsn acknowledged = std::prev(after)->second.acknowledged;
  if (point->lsn >= acknowledged) return;
  oracle.Fail(fmt::format("{} restores LSN {}, but LSN {} was acknowledged before it", description,
                          point->lsn, acknowledged));
}

Status BackupOracle::RestoreAndCheck(const RecoveryPoint& point, bool is_exact_time) {
  const std::string directory =
      fmt::format("{}/restored-{}", cluster_.NodeOptionsOf(0).data_dir, next_directory_++);
  const absl::Cleanup remove = [&] { storage::BaseStore::Wipe(directory).IgnoreError(); };
  // Small sizes give the restore several protection groups and several checkpoints.
  Random& random = process_.random();
  const backup::RestoreOptions options{.group_bytes = uint64_t{32 << 10} << random.Uniform(6),
                                       .replay_step_bytes = size_t{16 << 10} << random.Uniform(8)};
  ASSIGN_OR_RETURN(const auto base,
                   backup::RestoreBase(store_, point, {.directory = directory}, options,
                                       [](auto...) { return OkStatus(); }));
  if (base->applied_lsn() != point.lsn)
    return Internal("the restored base store is at LSN {}, not {}", base->applied_lsn(), point.lsn);
  ASSIGN_OR_RETURN(const ViewRows view, RowsOfRestoredBase(*base));
  cluster_.world().Trace(fmt::format("restored {} rows at LSN {}", view.rows.size(), point.lsn));
  CheckRows(point, is_exact_time, view);
  ++restores_;
  return OkStatus();
}

void BackupOracle::CheckRows(const RecoveryPoint& point, bool is_exact_time, const ViewRows& view) {
  Oracle& oracle = cluster_.oracle();
  const size_t rows = view.rows.size() - view.rows.count(std::string(Oracle::kHighestKey));
  size_t expected_rows = 0;
  uint64_t last_txn = 0;
  for (const LaneStep* step : oracle.CheckView("a restore", point.lsn, view)) {
    expected_rows += step->rows.size();
    last_txn = std::max(last_txn, step->txn->id);
  }
  if (rows != expected_rows)
    oracle.Fail(fmt::format("the restore of LSN {} has {} rows instead of {}", point.lsn, rows,
                            expected_rows));
  CheckPoint("the time " + FormatUtcTime(point.time_us), point);
  const auto after = samples_.upper_bound(point.time_us);
  if (is_exact_time && clocks_are_right_ && after != samples_.end() &&
      last_txn > after->second.submitted) {
    oracle.Fail(fmt::format("the restore of {} contains transaction {}, which was submitted later",
                            FormatUtcTime(point.time_us), last_txn));
  }
}

}  // namespace sixfold::sim
