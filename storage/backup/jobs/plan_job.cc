// Implements the job that turns a snapshot name or a time into a restore plan.
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "core/base/utc_time.h"
#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"
#include "storage/backup/format/spec_names.h"
#include "storage/backup/jobs/jobs.h"
#include "storage/backup/jobs/live_volume.h"
#include "storage/backup/jobs/snapshot_attributes.h"

namespace sixfold::storage::backup {

namespace {

constexpr int kClockTieRetries = 3;

using HeadsByVolume = std::map<Uuid, std::vector<Head>>;

bool MatchesSource(const std::string& cluster, const Uuid& volume, const std::string& source) {
  return source.empty() || cluster == source || volume == Uuid::Parse(source);
}

/// Returns the restorable timelines whose cluster or volume is `source`, or all if it is empty.
HeadsByVolume SelectTimelines(const std::vector<Head>& heads, const std::string& source) {
  HeadsByVolume volumes;
  for (const Head& head : heads)
    if (head.restorable()) volumes[head.timeline.volume].push_back(head);
  std::erase_if(volumes, [&source](const auto& entry) {
    return !MatchesSource(entry.second.back().cluster_id(), entry.first, source);
  });
  return volumes;
}

std::string DescribeVolumes(const HeadsByVolume& volumes) {
  std::vector<std::string> lines;
  for (const auto& [volume, heads] : volumes) {
    lines.push_back(fmt::format("volume {} of cluster {} ({})", volume.ToString(),
                                heads.back().cluster_id(), DescribePeriods(heads)));
  }
  return fmt::format("{}", fmt::join(lines, "; "));
}

/// Returns the error for a source without a continuous backup, which names what the location has.
Status NoSuchBackup(const ObjectStore& store, const std::string& source, const HeadsByVolume& all,
                    const std::vector<Snapshot>& snapshots) {
  if (all.empty() && snapshots.empty()) return NotFound("no backup was found in {}", store.url());
  std::string text = fmt::format("{} has no continuous backup{}", store.url(),
                                 source.empty() ? "" : " of " + source);
  std::vector<std::string> names;
  for (const Snapshot& snapshot : snapshots) {
    const TimelineId& timeline = snapshot.point.timeline;
    if (MatchesSource(timeline.cluster, timeline.volume, source)) names.push_back(snapshot.name);
  }
  if (!names.empty())
    text += fmt::format(". Use --snapshot with one of these snapshots: {}", fmt::join(names, ", "));
  if (!all.empty()) text += ". Available backups: " + DescribeVolumes(all);
  return NotFound("{}", text);
}

/// Finds the point that a request asks for, and collects what the operator must know about it.
class RestorePlanner {
 public:
  explicit RestorePlanner(const JobContext& job)
      : job_(job), source_(job.request.source), time_us_(job.request.time_us) {}

  StatusOr<RecoveryPoint> FindPoint();
  /// Returns the members of the plan that describe the encryption of the point's backup.
  StatusOr<messages::BackupEncryption> PlanEncryption(const RecoveryPoint& point);
  const std::vector<std::string>& warnings() const { return warnings_; }
  /// Returns the ID of the cluster to which the result of FindPoint() belongs.
  const std::string& cluster() const { return cluster_; }

 private:
  StatusOr<RecoveryPoint> FindSnapshot();
  /// Makes the running volume the source, and waits for its backup to reach the requested time or
  /// the present. If the storage daemons are not running, the cluster becomes the source.
  Status CatchUpWithLiveVolume();
  /// Returns true if the process that has displaced this host's backup process stores the volume's
  /// commits. It then belongs to another host of the cluster, and not to a duplicate.
  bool IsBackedUpByOtherHost(LiveVolume& volume);
  /// Refuses a time that may come from a wrong clock of this host, and warns about other hosts.
  Status CheckClocks(const ClockComparison& clocks);
  HeadsByVolume SelectSource(const std::vector<Head>& heads) const;
  /// Returns the timelines of the one volume that the request refers to.
  StatusOr<std::vector<Head>> FindTimelines();
  StatusOr<RecoveryPoint> FindPointIn(const std::vector<Head>& heads);

  const JobContext& job_;
  std::string source_;
  std::string cluster_;
  std::optional<int64_t> time_us_;
  bool live_ = false;
  std::string displacement_;   // The error of a backup process that another one has displaced.
  std::string other_volumes_;  // A hint at earlier clusters that had the running cluster's ID.
  std::vector<std::string> warnings_;
};

StatusOr<RecoveryPoint> RestorePlanner::FindSnapshot() {
  ASSIGN_OR_RETURN(const Snapshot snapshot, LoadSnapshot(job_.store, *job_.request.snapshot));
  RecoveryPoint point = snapshot.point;
  ASSIGN_OR_RETURN(const auto description, DescribeSnapshot(job_.store, snapshot));
  cluster_ = description.cluster;
  if (!MatchesSource(cluster_, point.timeline.volume, source_)) {
    return InvalidArgument("snapshot {} belongs to cluster {}, not to {}; omit --source",
                           snapshot.name, cluster_, source_);
  }
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(job_.store, point.timeline));
  const Status damage = index.CheckObjects(point.manifest, point.last_log);
  ASSIGN_OR_RETURN(point.manifest, index.FindIntactManifest(point.manifest, point.last_log));
  if (point.manifest != snapshot.point.manifest)
    warnings_.push_back(OlderExportWarning(damage, point.manifest));
  return point;
}

Status RestorePlanner::CatchUpWithLiveVolume() {
  source_ = job_.cluster.id;
  auto connected = LiveVolume::Connect(job_.cluster);
  // A survey does not wait for a slow host, whose clock would decide a tie.
  for (int i = 0; i < kClockTieRetries && time_us_ && connected.ok(); ++i) {
    const ClockComparison clocks = (*connected)->survey().clocks;
    if (!clocks.is_doubtful() || clocks.is_outvoted()) break;
    connected = LiveVolume::Connect(job_.cluster);
  }
  if (absl::IsUnavailable(connected.status())) return OkStatus();
  RETURN_IF_ERROR(connected.status());
  LiveVolume& volume = **connected;
  source_ = volume.id().ToString();
  live_ = true;
  if (time_us_) RETURN_IF_ERROR(CheckClocks(volume.survey().clocks));
  if (!time_us_) {
    const Status waited = volume.WaitForSurveyedCommits(job_.store, job_.progress).status();
    if (!waited.ok()) {
      warnings_.push_back(
          fmt::format("the restored data may differ from the cluster's current data, because {}",
                      MessageOf(waited)));
    }
  } else if (*time_us_ <= volume.survey().time_us) {
    // If the backup does not get there, the time is refused later.
    volume.WaitForTime(job_.store, *time_us_, job_.progress).IgnoreError();
  }
  const Json status = volume.LocalBackupStatus();
  if (FlagOf(status, "foreign") || (FlagOf(status, "displaced") && !IsBackedUpByOtherHost(volume)))
    displacement_ = JsonMemberText(status, "error");
  return OkStatus();
}

bool RestorePlanner::IsBackedUpByOtherHost(LiveVolume& volume) {
  return job_.cluster.is_multi_host() &&
         volume.WaitForSurveyedCommits(job_.store, job_.progress).ok();
}

Status RestorePlanner::CheckClocks(const ClockComparison& clocks) {
  const int64_t seconds = std::abs(clocks.difference_us) / 1'000'000;
  if (clocks.is_outvoted()) {
    return FailedPrecondition(
        "cannot restore to {}: that time is ambiguous, because this host's clock differs from "
        "those of the other hosts by {} s. Synchronize the clocks, or run the command on another "
        "host",
        FormatUtcTime(*time_us_), seconds);
  }
  if (clocks.differing > 0) {
    warnings_.push_back(fmt::format(
        "the clocks of the hosts differ by {} s, and the restore follows the writer's clock",
        seconds));
  }
  return OkStatus();
}

HeadsByVolume RestorePlanner::SelectSource(const std::vector<Head>& heads) const {
  // The heads of a cluster that was renamed while it was stopped still have its former ID.
  if (const std::string volume = job_.request.volume.value_or(""); !volume.empty())
    if (auto known = SelectTimelines(heads, volume); !known.empty()) return known;
  const HeadsByVolume own = SelectTimelines(heads, source_.empty() ? job_.cluster.id : source_);
  return own.empty() ? SelectTimelines(heads, source_) : own;
}

StatusOr<std::vector<Head>> RestorePlanner::FindTimelines() {
  ASSIGN_OR_RETURN(auto heads, LoadHeads(job_.store));
  HeadsByVolume volumes = SelectSource(heads);
  if (volumes.empty()) {
    ASSIGN_OR_RETURN(const auto listing, ListSnapshots(job_.store, kSnapshotsPrefix));
    ASSIGN_OR_RETURN(const auto derived, DeriveMissingHeads(job_.store, listing.snapshots));
    volumes = SelectSource(derived);
    if (volumes.empty())
      return NoSuchBackup(job_.store, source_, SelectTimelines(heads, ""), listing.snapshots);
  }
  if (volumes.size() > 1) {
    return InvalidArgument("{} holds several backups, so choose one with --source: {}",
                           job_.store.url(), DescribeVolumes(volumes));
  }
  const TimelineId& newest = volumes.begin()->second.back().timeline;
  for (const Head& head : heads) {
    if (time_us_ || head.timeline.volume != newest.volume || head.timeline <= newest) continue;
    if (const Gap* const gap = head.GapAt(head.latest_us)) {
      warnings_.push_back(fmt::format("the later times up to {} cannot be restored, because {}",
                                      FormatUtcTime(head.clocks.ClockTimeOf(head.latest_us)),
                                      DescribeCause(gap->cause)));
    }
  }
  HeadsByVolume others = SelectTimelines(heads, job_.cluster.id);
  others.erase(volumes.begin()->first);
  if (live_ && !others.empty()) {
    other_volumes_ = fmt::format(
        "the location also holds backups of other clusters that had this ID: {}. To restore one of "
        "them, pass the ID of its volume to --source",
        DescribeVolumes(others));
  }
  return volumes.begin()->second;
}

StatusOr<RecoveryPoint> RestorePlanner::FindPointIn(const std::vector<Head>& heads) {
  const auto warn = [this](std::string warning) { warnings_.push_back(std::move(warning)); };
  if (!time_us_) {
    StatusOr<RecoveryPoint> latest = LatestPoint(job_.store, heads.back(), warn);
    RETURN_IF_ERROR(ReportIfDamaged(job_.store, heads.back(), latest.status()));
    return latest;
  }
  return PointAtTime(job_.store, heads, *time_us_, warn, job_.clock.WallMicros());
}

StatusOr<RecoveryPoint> RestorePlanner::FindPoint() {
  const BackupJobRequest& request = job_.request;
  if (request.snapshot.has_value() + request.time_us.has_value() + request.latest != 1)
    return InvalidArgument("a restore needs exactly one of a snapshot, a time and the latest time");
  if (request.snapshot) return FindSnapshot();
  if (request.live && (source_.empty() || source_ == job_.cluster.id))
    RETURN_IF_ERROR(CatchUpWithLiveVolume());
  ASSIGN_OR_RETURN(const auto heads, FindTimelines());
  cluster_ = heads.back().cluster_id();
  for (const Head& head : heads) {
    if (head.derived()) warnings_.push_back(DerivedHeadWarning(job_.store, head));
  }
  if (!other_volumes_.empty()) warnings_.push_back(other_volumes_);
  StatusOr<RecoveryPoint> point = FindPointIn(heads);
  if (!point.ok()) {
    std::string text(MessageOf(point.status()));
    for (const std::string& warning : warnings_) text += "; " + warning;
    return Status(point.status().code(), text);
  }
  if (displacement_.empty() || point->timeline != heads.back().timeline) return point;
  return FailedPrecondition(
      "the backup may hold the data of another cluster: {}. To restore it anyway, add --source {}",
      displacement_, source_);
}

StatusOr<messages::BackupEncryption> RestorePlanner::PlanEncryption(const RecoveryPoint& point) {
  ASSIGN_OR_RETURN(auto backup, DescribeEncryption(job_.store, point.timeline));
  if (backup.encrypted || !job_.cluster.encryption.enabled()) return backup;
  if (live_) {
    return FailedPrecondition(
        "cluster {} is encrypted, but its backup in {} is not, so that backup cannot be trusted",
        job_.cluster.id, job_.store.url());
  }
  warnings_.push_back("the backup is not encrypted, so its contents could not be authenticated");
  return backup;
}

StatusOr<std::string> LoadSpecOf(const JobContext& job, const RecoveryPoint& point) {
  const std::string name = job.request.snapshot ? SpecNameOf(point) : kSpecName;
  return LoadSpec(job.store, point.timeline.prefix() + name);
}

}  // namespace

StatusOr<Json> PlanRestoreJob(const JobContext& job) {
  RestorePlanner planner(job);
  ASSIGN_OR_RETURN(const RecoveryPoint point, planner.FindPoint());
  Json attributes = Json::object();
  if (job.request.snapshot) {
    ASSIGN_OR_RETURN(const Snapshot snapshot, LoadSnapshot(job.store, *job.request.snapshot));
    ASSIGN_OR_RETURN(attributes, LoadAttributes(job.store, snapshot));
  }
  ASSIGN_OR_RETURN(const auto encryption, planner.PlanEncryption(point));
  messages::RestorePlan plan{DescribePoint(point), encryption,
                             attributes.get<messages::SnapshotAttributes>()};
  // Without either record, the new cluster has the engine of its source, which its instances check.
  if (const auto spec = LoadSpecOf(job, point); spec.ok() && !plan.engine)
    plan.engine = EngineNameIn(*spec);
  plan.cluster = planner.cluster();
  plan.url = job.store.url();
  plan.timeline = point.timeline.path();
  plan.manifest = point.manifest.ToString();
  plan.last_log = point.last_log.ToString();
  plan.epoch = point.epoch.value();
  // The new cluster may have another master key than the one that opens the backup.
  plan.master_keys.emplace();
  if (job.cluster.encryption.enabled()) plan.master_keys->push_back(job.cluster.encryption);
  plan.warnings = planner.warnings();
  return Json(plan);
}

StatusOr<Json> ReadSpecJob(const JobContext& job) {
  ASSIGN_OR_RETURN(const RecoveryPoint point, RestorePlanner(job).FindPoint());
  ASSIGN_OR_RETURN(const std::string spec, LoadSpecOf(job, point));
  return Json{{"yaml", spec}};
}

}  // namespace sixfold::storage::backup
