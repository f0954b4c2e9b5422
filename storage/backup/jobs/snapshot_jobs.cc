// Implements the jobs that list, create, copy and delete the contents of a backup location.
#include <chrono>
#include <nlohmann/json.hpp>
#include <thread>

#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/cluster/topology/backup_spec_file.h"
#include "storage/backup/catalog/garbage_collector.h"
#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"
#include "storage/backup/format/spec_names.h"
#include "storage/backup/jobs/backup_disk.h"
#include "storage/backup/jobs/jobs.h"
#include "storage/backup/jobs/live_volume.h"
#include "storage/backup/jobs/snapshot_attributes.h"
#include "storage/backup/restore/backup_check.h"
#include "storage/backup/restore/row_sizes.h"
#include "storage/backup/upload/space_limited_store.h"

namespace sixfold::storage::backup {

namespace {

constexpr std::chrono::milliseconds kBacktrackPollInterval{500};

/// Deletes the data keys of the volumes under `path` that have no objects left.
Status DeleteUnusedKeys(EncryptedStore& store, const std::string& path) {
  ASSIGN_OR_RETURN(const auto volumes, store.keys().ListVolumes(path));
  for (const std::string& volume : volumes) {
    ASSIGN_OR_RETURN(const auto heads, store.List(kHeadsPrefix + volume));
    ASSIGN_OR_RETURN(const auto objects, store.List(kVolumesPrefix + volume));
    if (heads.empty() && objects.empty()) RETURN_IF_ERROR(store.keys().Delete(volume));
  }
  return OkStatus();
}

/// Deletes at once the unneeded objects of timelines that no backup process maintains.
Status CollectNow(const JobContext& job, const std::string& path) {
  RETURN_IF_ERROR(job.progress("deleting objects", 0, 0));
  RETURN_IF_ERROR(GarbageCollector(job.store, job.clock, path).Collect(0).status());
  return DeleteUnusedKeys(job.store, ParseVolumePath(path).value_or(path));
}

/// Stores the spec of a new snapshot. One that is missing or damaged must not prevent the snapshot.
Status StoreSpec(ObjectStore& store, const RecoveryPoint& point,
                 const StatusOr<std::string>& spec) {
  if (absl::IsNotFound(spec.status()) || absl::IsDataLoss(spec.status())) {
    log::Warning("the snapshot will have no configuration: {}", MessageOf(spec.status()));
    return OkStatus();
  }
  RETURN_IF_ERROR(spec.status());
  const std::string name = point.timeline.prefix() + SpecNameOf(point);
  return store.Put(name, SealObject(name, *spec));
}

/// Stores the attributes of a new snapshot, with the tags of the request, and then calls `create`.
StatusOr<Json> CreateWithAttributes(const JobContext& job, EncryptedStore& store,
                                    const Snapshot& snapshot, Json attributes,
                                    const std::function<StatusOr<Snapshot>()>& create) {
  attributes["tags"] = job.request.tags;
  RETURN_IF_ERROR(StoreAttributes(store, snapshot, attributes));
  const StatusOr<Snapshot> created = create();
  if (absl::IsAlreadyExists(created.status())) DeleteAttributes(store, snapshot).IgnoreError();
  RETURN_IF_ERROR(created.status());
  return DescribeSnapshot(store, *created);
}

/// Returns a head that ends with the current state of the volume, after waiting for the end of a
/// backtrack. Sets `*survey_us` to the time of that state.
StatusOr<Head> WaitForCompleteState(const JobContext& job, int64_t* survey_us) {
  while (true) {
    ASSIGN_OR_RETURN(const auto volume, LiveVolume::Connect(job.cluster));
    *survey_us = volume->survey().time_us;
    ASSIGN_OR_RETURN(Head head, volume->WaitForSurveyedCommits(job.store, job.progress));
    const Gap* const gap = head.GapAt(head.latest_us);
    if (gap == nullptr) return head;
    if (gap->cause != Gap::Cause::kBacktrack) {
      return FailedPrecondition(
          "the current state could not be restored, because {}; try again when `sixfoldctl backup "
          "show` shows that the present is restorable",
          DescribeCause(gap->cause));
    }
    // The wait ends with the backtrack, or when the operation is cancelled.
    RETURN_IF_ERROR(job.progress("waiting for the backtrack to finish", 0, 0));
    std::this_thread::sleep_for(kBacktrackPollInterval);
  }
}

/// Returns the latest point with the size of its rows, which takes reading its log.
StatusOr<RecoveryPoint> MeasureLatestPoint(const JobContext& job, const Head& head) {
  ASSIGN_OR_RETURN(RecoveryPoint point, LatestPoint(job.store, head));
  if (job.request.check_objects) RETURN_IF_ERROR(CheckObjectsOf(job.store, point, job.progress));
  ASSIGN_OR_RETURN(const RowSizes sizes, EstimateRowSizes(job.store, point, job.progress));
  uint64_t row_bytes = 0;
  for (const auto& [key, bytes] : sizes) row_bytes += bytes;
  point.bytes = CopyBytesOfRows(row_bytes);
  return point;
}

/// Returns the messages about the snapshots that known damage has made unrestorable.
StatusOr<std::vector<std::string>> DescribeDamagedSnapshots(
    ObjectStore& store, const std::vector<Snapshot>& snapshots) {
  std::map<TimelineId, bool> has_marks;
  std::vector<std::string> messages;
  for (const Snapshot& snapshot : snapshots) {
    const TimelineId& timeline = snapshot.point.timeline;
    if (!has_marks.contains(timeline)) {
      ASSIGN_OR_RETURN(const auto marks,
                       store.List(timeline.prefix() + std::string(kDamageMarkPrefix)));
      has_marks[timeline] = !marks.empty();
    }
    const Status status = has_marks[timeline] ? CheckSnapshotObjects(store, snapshot) : OkStatus();
    if (absl::IsDataLoss(status)) messages.emplace_back(MessageOf(status));
  }
  return messages;
}

/// Gives `point` an older export that avoids the damage in `error`, or else returns that error.
Status SwitchToOlderExport(ObjectStore& store, const Status& error, RecoveryPoint* point) {
  if (!absl::IsDataLoss(error)) return error;
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store, point->timeline));
  const auto older = index.FindIntactManifest(point->manifest, point->last_log);
  if (!older.ok() || *older == point->manifest) return error;
  point->manifest = *older;
  return OkStatus();
}

}  // namespace

StatusOr<Json> ListBackupsJob(const JobContext& job) {
  ASSIGN_OR_RETURN(const auto heads, LoadHeads(job.store));
  std::map<std::pair<std::string, Uuid>, std::vector<Head>> by_volume;
  for (const Head& head : heads)
    by_volume[{head.timeline.cluster, head.timeline.volume}].push_back(head);
  messages::BackupListing result;
  result.volumes.emplace();
  for (const auto& [id, timelines] : by_volume) {
    ASSIGN_OR_RETURN(const auto encryption, DescribeEncryption(job.store, timelines[0].timeline));
    messages::VolumeBackup volume{encryption, timelines.back().cluster_id(), id.second.ToString()};
    const auto times = TimeMapOf(timelines);
    for (const Period& period : times.SafePeriods())
      volume.intervals.push_back({period.from_us, period.to_us});
    result.volumes->push_back(std::move(volume));
  }
  ASSIGN_OR_RETURN(const SnapshotListing listing, ListSnapshots(job.store, kSnapshotsPrefix));
  for (const Snapshot& snapshot : listing.snapshots) {
    ASSIGN_OR_RETURN(result.snapshots.emplace_back(), DescribeSnapshot(job.store, snapshot));
  }
  for (const Status& damage : listing.damaged) result.damaged.emplace_back(MessageOf(damage));
  ASSIGN_OR_RETURN(const auto unrestorable, DescribeDamagedSnapshots(job.store, listing.snapshots));
  for (const std::string& message : unrestorable) result.damaged.push_back(message);
  for (const Head& head : heads) {
    if (head.derived()) result.damaged.push_back(DerivedHeadWarning(job.store, head));
  }
  return Json(result);
}

StatusOr<Json> CreateSnapshotJob(const JobContext& job) {
  Snapshot snapshot{.name = job.request.name, .token = job.request.token};
  ASSIGN_OR_RETURN(const auto repeated,
                   FindRepeatedSnapshot(job.store, snapshot.name, snapshot.token));
  if (repeated) return DescribeSnapshot(job.store, *repeated);
  int64_t survey_us = 0;
  ASSIGN_OR_RETURN(const Head head, WaitForCompleteState(job, &survey_us));
  const StatusOr<RecoveryPoint> point = MeasureLatestPoint(job, head);
  RETURN_IF_ERROR(ReportIfDamaged(job.store, head, point.status()));
  snapshot.point = *point;
  snapshot.point.time_us = std::max(snapshot.point.time_us, survey_us);
  RETURN_IF_ERROR(
      StoreSpec(job.store, snapshot.point, ReadTextFile(topology::BackupSpecFile(job.cluster))));
  return CreateWithAttributes(job, job.store, snapshot, AttributesOfCluster(job.cluster), [&] {
    return CreateSnapshotOfRetainedPoint(job.store, job.clock, NewHoldName(), snapshot);
  });
}

StatusOr<Json> CopySnapshotJob(const JobContext& job) {
  ASSIGN_OR_RETURN(Snapshot snapshot, LoadSnapshot(job.store, job.request.name));
  ASSIGN_OR_RETURN(Json attributes, LoadAttributes(job.store, snapshot));
  attributes.update({{"copied_from", snapshot.name}, {"created_us", job.clock.WallMicros()}});
  snapshot.name = job.request.new_name;
  snapshot.token = job.request.token;
  const std::string& to_url = job.request.to_url;
  ASSIGN_OR_RETURN(
      const auto target,
      BackupLocation::Open(to_url.empty() ? job.store.url() : to_url, job.cluster,
                           MasterKeysOfJob(job.cluster, job.request), StoreUse::kAnyVolume));
  EncryptedStore* const to = &target.store();
  ASSIGN_OR_RETURN(const auto repeated, FindRepeatedSnapshot(*to, snapshot.name, snapshot.token));
  if (repeated) return DescribeSnapshot(*to, *repeated);
  const TimelineId& timeline = snapshot.point.timeline;
  const std::string volume = VolumePath(timeline.cluster, timeline.volume);
  RETURN_IF_ERROR(job.store.keys().Find(volume).status());  // Without the key, nothing is written.
  RETURN_IF_ERROR(to->keys().Import(volume, job.store.keys()));
  // The target may have received the data key before a rotation, which covers only backup.url.
  if (job.store.url() == job.cluster.backup.url && to->url() != job.store.url())
    RETURN_IF_ERROR(to->keys().AddWrappings(volume, job.store.keys()));
  Hold source_hold(job.store, job.clock, NewHoldName(), snapshot.point);
  Hold target_hold(*to, job.clock, NewHoldName(), snapshot.point);
  const auto progress = [&](std::string_view phase, uint64_t done, uint64_t total) {
    source_hold.Renew();
    target_hold.Renew();
    return job.progress(phase, done, total);
  };
  BackupOptions limits;
  LimitDiskUsage(job.cluster, to->url(), &limits);
  SpaceLimitedStore limited(*to, limits);
  limited.set_log_limit(LogLimit::kAllRoom);
  RecoveryPoint& point = snapshot.point;
  for (Status copied; !(copied = CopyObjects(job.store, limited, point, progress)).ok();) {
    RETURN_IF_ERROR(SwitchToOlderExport(job.store, copied, &point));
    source_hold.MoveTo(point);
    target_hold.MoveTo(point);
  }
  RETURN_IF_ERROR(
      StoreSpec(*to, point, LoadSpec(job.store, timeline.prefix() + SpecNameOf(point))));
  return CreateWithAttributes(job, *to, snapshot, attributes,
                              [&] { return CreateSnapshot(*to, snapshot); });
}

StatusOr<Json> TagSnapshotJob(const JobContext& job) {
  ASSIGN_OR_RETURN(const Snapshot snapshot, LoadSnapshot(job.store, job.request.name));
  ASSIGN_OR_RETURN(Json attributes, LoadAttributes(job.store, snapshot));
  Json changes = job.request.tags;
  for (const std::string& name : job.request.remove) changes[name] = nullptr;
  attributes["tags"].merge_patch(changes);
  RETURN_IF_ERROR(StoreAttributes(job.store, snapshot, attributes));
  return DescribeSnapshot(job.store, snapshot);
}

StatusOr<Json> DeleteSnapshotJob(const JobContext& job) {
  const std::string& name = job.request.name;
  const StatusOr<Snapshot> snapshot = LoadSnapshot(job.store, name);
  if (absl::IsNotFound(snapshot.status()) && job.request.resumed) return Json::object();
  if (!snapshot.ok() && !absl::IsDataLoss(snapshot.status())) return snapshot.status();
  RETURN_IF_ERROR(job.store.Delete(kSnapshotsPrefix + name));
  if (!snapshot.ok()) return Json::object();
  DeleteAttributes(job.store, *snapshot).IgnoreError();  // Without its snapshot it has no effect.
  // While the timeline has a head, its backup process deletes the objects.
  const TimelineId& timeline = snapshot->point.timeline;
  const auto head = LoadHead(job.store, timeline);
  const Status collected =
      head.ok() && !*head ? CollectNow(job, timeline.path() + "/") : head.status();
  if (!collected.ok())
    log::Warning("snapshot {} is deleted, but some of its objects remain: {}", name,
                 MessageOf(collected));
  return Json::object();
}

StatusOr<Json> PurgeJob(const JobContext& job) {
  if (job.request.volume == "")
    return FailedPrecondition("this host does not know the ID of the volume");
  std::string path = job.cluster.storage_id() + "/";
  if (const std::string text = job.request.volume.value_or(""); !text.empty()) {
    const auto volume = Uuid::Parse(text);
    if (!volume) return InvalidArgument("volume {} is not a UUID", text);
    path = VolumePath(job.cluster.storage_id(), *volume);
  }
  ASSIGN_OR_RETURN(const auto heads, job.store.List(kHeadsPrefix + path));
  for (const cloud::ObjectInfo& head : heads) RETURN_IF_ERROR(job.store.Delete(head.name));
  RETURN_IF_ERROR(CollectNow(job, path));
  return Json::object();
}

}  // namespace sixfold::storage::backup
