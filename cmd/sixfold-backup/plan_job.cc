// Implements the job that turns a snapshot name or a time into a restore plan.
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "cmd/sixfold-backup/jobs.h"
#include "cmd/sixfold-backup/live_volume.h"
#include "core/base/log.h"
#include "core/base/utc_time.h"
#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"

namespace sixfold::storage::backup {

namespace {

using HeadsByVolume = std::map<Uuid, std::vector<Head>>;

/// Returns the restorable timelines whose cluster or volume is `source`, or all if it is empty.
HeadsByVolume SelectTimelines(const std::vector<Head>& heads, const std::string& source) {
  HeadsByVolume volumes;
  for (const Head& head : heads) {
    const TimelineId& id = head.timeline;
    if (head.restorable() &&
        (source.empty() || id.cluster == source || id.volume == Uuid::Parse(source)))
      volumes[id.volume].push_back(head);
  }
  return volumes;
}

std::string DescribeVolumes(const HeadsByVolume& volumes) {
  std::vector<std::string> lines;
  for (const auto& [volume, heads] : volumes) {
    lines.push_back(fmt::format("volume {} of cluster {} ({})", volume.ToString(),
                                heads[0].timeline.cluster, DescribePeriods(heads)));
  }
  return lines.empty() ? "none" : fmt::format("{}", fmt::join(lines, "; "));
}

/// Returns the ID of the running volume, after waiting for its backup to reach `time_us` or the
/// present. Returns an empty string if the storage daemons are not running.
StatusOr<std::string> CatchUpWithLiveVolume(const JobContext& job, std::optional<int64_t> time_us) {
  const auto volume = LiveVolume::Connect(job.cluster);
  if (absl::IsUnavailable(volume.status())) return "";
  RETURN_IF_ERROR(volume.status());
  const Survey& survey = (*volume)->survey();
  const auto reached = [&](const Head& head) {
    return time_us ? head.latest_us >= *time_us : head.last_log.to >= survey.barrier;
  };
  if (!time_us || *time_us <= survey.time_us) {
    const Status waited = (*volume)->WaitForBackup(job.store, reached, job.progress).status();
    if (!waited.ok()) log::Warning("restoring from what is backed up: {}", MessageOf(waited));
  }
  return (*volume)->id().ToString();
}

/// Returns the timelines of the one volume that the request refers to.
StatusOr<std::vector<Head>> FindSource(const JobContext& job, std::optional<int64_t> time_us) {
  std::string source = TextOf(job.request, "source");
  if (FlagOf(job.request, "live") && (source.empty() || source == job.cluster.id)) {
    ASSIGN_OR_RETURN(source, CatchUpWithLiveVolume(job, time_us));
    if (source.empty()) source = job.cluster.id;
  }
  ASSIGN_OR_RETURN(const auto heads, LoadHeads(job.store));
  const HeadsByVolume all = SelectTimelines(heads, "");
  HeadsByVolume volumes = SelectTimelines(heads, source.empty() ? job.cluster.id : source);
  if (source.empty() && volumes.empty()) volumes = all;
  if (volumes.empty()) {
    return NotFound("{} has no restorable backup{}; the backups there are: {}", job.store.url(),
                    source.empty() ? "" : " of " + source, DescribeVolumes(all));
  }
  if (volumes.size() == 1) return volumes.begin()->second;
  return InvalidArgument("{} holds several backups, so choose one with --source: {}",
                         job.store.url(), DescribeVolumes(volumes));
}

StatusOr<RecoveryPoint> FindPoint(const JobContext& job) {
  const Json& request = job.request;
  if (request.contains("snapshot") + request.contains("time_us") + FlagOf(request, "latest") != 1)
    return InvalidArgument("a restore needs exactly one of a snapshot, a time and the latest time");
  if (request.contains("snapshot")) {
    ASSIGN_OR_RETURN(const Snapshot snapshot, LoadSnapshot(job.store, TextOf(request, "snapshot")));
    ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(job.store, snapshot.point.timeline));
    RETURN_IF_ERROR(index.ObjectsOf(snapshot.point.manifest, snapshot.point.last_log).status());
    return snapshot.point;
  }
  std::optional<int64_t> time_us;
  if (request.contains("time_us")) time_us = static_cast<int64_t>(NumberOf(request, "time_us"));
  ASSIGN_OR_RETURN(const auto heads, FindSource(job, time_us));
  return time_us ? PointAtTime(job.store, heads, *time_us) : LatestPoint(job.store, heads.back());
}

}  // namespace

StatusOr<Json> PlanRestoreJob(const JobContext& job) {
  ASSIGN_OR_RETURN(const RecoveryPoint point, FindPoint(job));
  return PlanJson(job.store.url(), point);
}

}  // namespace sixfold::storage::backup
