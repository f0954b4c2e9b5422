#include "storage/backup/catalog/garbage_collector.h"

#include <algorithm>

#include "core/base/sim_hooks.h"
#include "storage/backup/catalog/needed_objects.h"
#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"

namespace sixfold::storage::backup {

namespace {

/// Returns the full names of the objects among `objects` that nothing needs. Adds the size of those
/// that `roots` need to `*root_bytes`.
StatusOr<std::vector<cloud::ObjectInfo>> FindUnneeded(ObjectStore& store,
                                                      const TimelineId& timeline,
                                                      const std::vector<cloud::ObjectInfo>& objects,
                                                      const std::vector<Snapshot>& roots,
                                                      uint64_t* root_bytes) {
  TimelineIndex index = TimelineIndex::FromListing(store, timeline, objects);
  NeededObjects needed(index);
  ASSIGN_OR_RETURN(const auto head, LoadHead(store, timeline));
  for (const Snapshot& root : roots) {
    if (root.point.timeline == timeline && !SIM_BROKEN(kSnapshotExpires))
      RETURN_IF_ERROR(needed.AddPoint(root.point));
  }
  const auto is_needed = [&, prefix_bytes = timeline.prefix().size()](const auto& object) {
    return needed.Contains(std::string_view(object.name).substr(prefix_bytes));
  };
  for (const cloud::ObjectInfo& object : objects)
    *root_bytes += is_needed(object) ? object.bytes : 0;
  if (head) RETURN_IF_ERROR(needed.AddPeriods(*head));
  std::vector<cloud::ObjectInfo> unneeded;
  std::ranges::remove_copy_if(objects, std::back_inserter(unneeded), is_needed);
  return unneeded;
}

}  // namespace

/// The grace period starts after the head was read, and ends before the roots were listed.
bool GarbageCollector::HasGraceEnded(const std::string& name, Pass* pass) const {
  const auto found = pending_.find(name);
  const uint64_t since_ms = found == pending_.end() ? clock_.MonotonicMillis() : found->second;
  if (pass->grace_ms == 0 || pass->started_ms >= since_ms + pass->grace_ms) return true;
  pass->pending[name] = since_ms;
  return false;
}

StatusOr<std::vector<Snapshot>> GarbageCollector::LoadRoots(Pass* pass) {
  // Holds are read first, because a job creates its snapshot before it removes its hold.
  ASSIGN_OR_RETURN(const SnapshotListing holds, ListSnapshots(store_, kHoldsPrefix));
  ASSIGN_OR_RETURN(SnapshotListing roots, ListSnapshots(store_, kSnapshotsPrefix));
  if (!roots.damaged.empty()) {
    return Corrupt("{}; no backup expires until that snapshot is deleted",
                   MessageOf(roots.damaged.front()));
  }
  for (const Snapshot& hold : holds.snapshots) {
    const std::string version = fmt::format("{}{}@{}", kHoldsPrefix, hold.name, hold.expires_us);
    if (hold.expires_us > clock_.WallMicros() || !HasGraceEnded(version, pass)) {
      roots.snapshots.push_back(hold);
    } else {
      RETURN_IF_ERROR(store_.Delete(kHoldsPrefix + hold.name));
    }
  }
  return roots.snapshots;
}

StatusOr<CollectionResult> GarbageCollector::Collect(uint64_t grace_ms) {
  Pass pass{clock_.MonotonicMillis(), grace_ms};
  CollectionResult result;
  std::map<TimelineId, std::vector<cloud::ObjectInfo>> timelines;
  ASSIGN_OR_RETURN(auto objects, store_.List(kVolumesPrefix + path_));
  for (cloud::ObjectInfo& object : objects) {
    result.stored_bytes += object.bytes;
    const auto timeline = TimelineId::Parse(object.name.substr(std::strlen(kVolumesPrefix)));
    if (timeline && object.name.starts_with(timeline->prefix()))
      timelines[*timeline].push_back(std::move(object));
  }
  ASSIGN_OR_RETURN(result.roots, LoadRoots(&pass));
  for (const auto& [timeline, listed] : timelines) {
    ASSIGN_OR_RETURN(const auto unneeded,
                     FindUnneeded(store_, timeline, listed, result.roots, &result.snapshot_bytes));
    for (const cloud::ObjectInfo& object : unneeded) {
      if (HasGraceEnded(object.name, &pass)) {
        RETURN_IF_ERROR(store_.Delete(object.name));
        result.stored_bytes -= object.bytes;
      } else {
        result.pending_bytes += object.bytes;
      }
    }
  }
  pending_ = std::move(pass.pending);
  return result;
}

}  // namespace sixfold::storage::backup
