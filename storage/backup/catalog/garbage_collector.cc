#include "storage/backup/catalog/garbage_collector.h"

#include <algorithm>

#include "core/base/sim_hooks.h"
#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"

namespace sixfold::storage::backup {

namespace {

/// The objects of one timeline that must be kept.
class NeededObjects {
 public:
  explicit NeededObjects(const TimelineIndex& index) : index_(index) {}

  Status AddPeriod(const Head& head) {
    has_head_ = true;
    earliest_us_ = head.earliest_us;
    Lsn log_from = head.last_manifest.empty() ? Lsn() : kMaxLsn;
    for (const ManifestName& manifest : RetainedManifests(index_, head)) {
      RETURN_IF_ERROR(AddManifest(manifest));
      log_from = std::min(log_from, manifest.log_from);
    }
    log_ranges_.emplace_back(log_from, kMaxLsn);
    // Newer chunks may belong to an export that has not written its manifest yet.
    chunks_since_us_ = std::min(chunks_since_us_, head.last_manifest.time_us);
    return OkStatus();
  }

  Status AddPoint(const RecoveryPoint& point) {
    log_ranges_.emplace_back(point.manifest.log_from, point.last_log.to);
    return AddManifest(point.manifest);
  }

  /// Returns true if the object, whose name is relative to the timeline, is needed or unknown.
  bool Contains(std::string_view name) const {
    if (name == kDamageReportName) return has_head_;
    if (const auto jump = ClockJumpName::Parse(name)) return jump->commit_us >= earliest_us_;
    if (const auto manifest = ManifestName::Parse(name)) return manifests_.contains(*manifest);
    if (const auto chunk = ChunkName::Parse(name))
      return chunk->time_us >= chunks_since_us_ || chunks_.contains(*chunk);
    const auto log = LogName::Parse(name);
    return !log || std::ranges::any_of(log_ranges_, [&](const auto& range) {
      return log->to >= range.first && log->from < range.second;
    });
  }

 private:
  Status AddManifest(const ManifestName& name) {
    if (!manifests_.insert(name).second) return OkStatus();
    const StatusOr<ExportManifest> manifest = index_.LoadManifest(name);
    if (absl::IsDataLoss(manifest.status())) {
      chunks_since_us_ = 0;  // It is damaged or still being copied, so any chunk may be its own.
      return OkStatus();
    }
    RETURN_IF_ERROR(manifest.status());
    for (const ExportManifest::Chunk& chunk : manifest->chunks) chunks_.insert(chunk.object);
    return OkStatus();
  }

  const TimelineIndex& index_;
  bool has_head_ = false;
  int64_t earliest_us_ = INT64_MAX;
  std::set<ManifestName> manifests_;
  std::set<ChunkName> chunks_;
  int64_t chunks_since_us_ = INT64_MAX;
  std::vector<std::pair<Lsn, Lsn>> log_ranges_;
};

/// Returns the full names of the objects among `objects` that nothing needs. Adds the size of those
/// that `roots` need to `*root_bytes`.
StatusOr<std::vector<cloud::ObjectInfo>> FindUnneeded(ObjectStore& store,
                                                      const TimelineId& timeline,
                                                      const std::vector<cloud::ObjectInfo>& objects,
                                                      const std::vector<Snapshot>& roots,
                                                      uint64_t* root_bytes) {
  const TimelineIndex index = TimelineIndex::FromListing(store, timeline, objects);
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
  if (head) RETURN_IF_ERROR(needed.AddPeriod(*head));
  std::vector<cloud::ObjectInfo> unneeded;
  std::ranges::remove_copy_if(objects, std::back_inserter(unneeded), is_needed);
  return unneeded;
}

}  // namespace

StatusOr<std::vector<Snapshot>> GarbageCollector::LoadRoots(int64_t now_us) {
  // Holds are read first, because a job creates its snapshot before it removes its hold.
  ASSIGN_OR_RETURN(const SnapshotListing holds, ListSnapshots(store_, kHoldsPrefix));
  ASSIGN_OR_RETURN(SnapshotListing roots, ListSnapshots(store_, kSnapshotsPrefix));
  if (!roots.damaged.empty()) {
    return Corrupt("{}; no backup expires until that snapshot is deleted",
                   MessageOf(roots.damaged.front()));
  }
  for (const Snapshot& hold : holds.snapshots) {
    if (hold.expires_us > now_us) {
      roots.snapshots.push_back(hold);
    } else {
      RETURN_IF_ERROR(store_.Delete(kHoldsPrefix + hold.name));
    }
  }
  return roots.snapshots;
}

StatusOr<CollectionResult> GarbageCollector::Collect(uint64_t grace_ms) {
  const uint64_t started_ms = clock_.MonotonicMillis();
  CollectionResult result;
  std::map<TimelineId, std::vector<cloud::ObjectInfo>> timelines;
  ASSIGN_OR_RETURN(auto objects, store_.List(kVolumesPrefix + path_));
  for (cloud::ObjectInfo& object : objects) {
    result.stored_bytes += object.bytes;
    const auto timeline = TimelineId::Parse(object.name.substr(std::strlen(kVolumesPrefix)));
    if (timeline && object.name.starts_with(timeline->prefix()))
      timelines[*timeline].push_back(std::move(object));
  }
  ASSIGN_OR_RETURN(const auto roots, LoadRoots(clock_.WallMicros()));
  std::map<std::string, uint64_t> still_unneeded;
  for (const auto& [timeline, listed] : timelines) {
    ASSIGN_OR_RETURN(const auto unneeded,
                     FindUnneeded(store_, timeline, listed, roots, &result.snapshot_bytes));
    for (const cloud::ObjectInfo& object : unneeded) {
      // The grace period starts after the head was read, and ends before the roots were listed.
      const auto found = unneeded_since_ms_.find(object.name);
      const uint64_t since_ms =
          found == unneeded_since_ms_.end() ? clock_.MonotonicMillis() : found->second;
      if (grace_ms == 0 || started_ms >= since_ms + grace_ms) {
        RETURN_IF_ERROR(store_.Delete(object.name));
        result.stored_bytes -= object.bytes;
      } else {
        still_unneeded[object.name] = since_ms;
        result.pending_bytes += object.bytes;
      }
    }
  }
  unneeded_since_ms_ = std::move(still_unneeded);
  return result;
}

}  // namespace sixfold::storage::backup
