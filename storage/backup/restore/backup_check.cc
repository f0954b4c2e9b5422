#include "storage/backup/restore/backup_check.h"

#include <set>

#include "core/base/check.h"
#include "storage/backup/catalog/needed_objects.h"
#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"
#include "storage/copy/transfer/base_compare.h"

namespace sixfold::storage::backup {

namespace {

Status AddObjectsOfPeriod(ObjectStore& store, const Head& head, std::set<std::string>* names) {
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store, head.timeline));
  ASSIGN_OR_RETURN(const TimelineDamage damage, FindDamage(index, head));
  RETURN_IF_ERROR(damage.error);
  for (const ExportSpan& span : RetainedSpans(index, head)) {
    if (span.manifest > head.last_manifest) break;
    const LogName last_log =
        FindLogAtTime(index, span.manifest, span.times.to_us).value_or(head.last_log);
    ASSIGN_OR_RETURN(const auto objects, index.ObjectsOf(span.manifest, last_log));
    names->insert(objects.begin(), objects.end());
  }
  return OkStatus();
}

StatusOr<std::set<std::string>> NeededObjectNames(ObjectStore& store, const std::string& cluster,
                                                  const Uuid& volume) {
  std::set<std::string> names;
  ASSIGN_OR_RETURN(const SnapshotListing listing, ListSnapshots(store, kSnapshotsPrefix));
  if (!listing.damaged.empty()) return listing.damaged.front();
  for (const Snapshot& snapshot : listing.snapshots) {
    const RecoveryPoint& point = snapshot.point;
    if (point.timeline.volume != volume) continue;
    ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store, point.timeline));
    ASSIGN_OR_RETURN(const auto objects, index.ObjectsOf(point.manifest, point.last_log));
    names.insert(objects.begin(), objects.end());
  }
  ASSIGN_OR_RETURN(const auto heads, LoadHeads(store, VolumePath(cluster, volume)));
  for (const Head& head : heads) {
    names.insert(head.timeline.head_name());
    RETURN_IF_ERROR(AddObjectsOfPeriod(store, head, &names));
  }
  return names;
}

}  // namespace

Status CompareWithVolume(const BaseStore& restored, const VolumeHashes& live,
                         const ProgressCallback& progress) {
  ASSIGN_OR_RETURN(const auto rows, restored.Export());
  CHECK_EQ(rows->lsn(), live.lsn);
  const BaseExport* const copies[] = {rows.get()};
  for (size_t i = 0; i < live.ranges.size(); ++i) {
    const VolumeHashes::Range& range = live.ranges[i];
    RETURN_IF_ERROR(progress("comparing rows", i, live.ranges.size()));
    ASSIGN_OR_RETURN(const auto digests, DigestRange(copies, range.begin, range.end, SIZE_MAX));
    RETURN_IF_ERROR(digests[0].corruption);
    if (digests[0].hash == range.hash) continue;
    return Corrupt("the restored rows differ from the live volume at LSN {}, in key range {} of {}",
                   live.lsn, i + 1, live.ranges.size());
  }
  return OkStatus();
}

Status CheckObjectsOf(ObjectStore& store, const RecoveryPoint& point,
                      const ProgressCallback& progress) {
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store, point.timeline));
  ASSIGN_OR_RETURN(const auto names, index.ObjectsOf(point.manifest, point.last_log));
  for (size_t i = 0; i < names.size(); ++i) {
    RETURN_IF_ERROR(progress("checking objects", i, names.size()));
    RETURN_IF_ERROR(LoadBodyOrMark(store, names[i]).status());
  }
  return OkStatus();
}

Status CheckAllObjects(ObjectStore& store, const std::string& cluster, const Uuid& volume,
                       const ProgressCallback& progress) {
  ASSIGN_OR_RETURN(const auto names, NeededObjectNames(store, cluster, volume));
  std::optional<std::set<std::string>> still_needed;
  size_t done = 0;
  for (const std::string& name : names) {
    RETURN_IF_ERROR(progress("checking objects", done++, names.size()));
    Status intact = LoadBodyOrMark(store, name).status();
    if (!absl::IsDataLoss(intact)) {
      RETURN_IF_ERROR(intact);
      continue;
    }
    // The object may have expired since the check began.
    if (!still_needed || still_needed->contains(name)) {
      ASSIGN_OR_RETURN(still_needed, NeededObjectNames(store, cluster, volume));
    }
    if (still_needed->contains(name)) return intact;
  }
  return OkStatus();
}

}  // namespace sixfold::storage::backup
