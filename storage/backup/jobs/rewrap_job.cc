// Implements the job that wraps the data keys of a cluster's backups with another master key.
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "core/cluster/config/runtime_mounts.h"
#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"
#include "storage/backup/jobs/jobs.h"

namespace sixfold::storage::backup {

namespace {

/// Returns the IDs of the master keys that wrap the data key of a volume.
StatusOr<std::set<std::string>> MasterKeyIdsOf(VolumeKeys& keys, const std::string& volume) {
  ASSIGN_OR_RETURN(const auto record, keys.LoadRecord(volume));
  std::set<std::string> ids;
  if (record)
    for (const encryption::WrappedKey& wrapped : record->wrapped) ids.insert(wrapped.master_key_id);
  return ids;
}

/// Returns the cluster's volumes whose keys it can unwrap. The others belong to earlier clusters
/// that had the same ID. Fails if the volume whose backup has advanced last is not among them.
StatusOr<std::vector<std::string>> OwnVolumes(const JobContext& job) {
  const std::string path = job.cluster.storage_id() + "/";
  ASSIGN_OR_RETURN(const auto heads, LoadHeads(job.store, path));
  if (const auto last = std::ranges::max_element(heads, {}, &Head::latest_us); last != heads.end())
    RETURN_IF_ERROR(job.store.keys()
                        .Find(VolumePath(job.cluster.storage_id(), last->timeline.volume))
                        .status());
  ASSIGN_OR_RETURN(const auto listed, job.store.keys().ListVolumes(path));
  std::vector<std::string> volumes;
  for (const std::string& volume : listed) {
    const Status found = job.store.keys().Find(volume).status();
    if (absl::IsFailedPrecondition(found)) continue;
    RETURN_IF_ERROR(found);
    volumes.push_back(volume);
  }
  return volumes;
}

/// Returns the volumes of other clusters of which only snapshots are left.
StatusOr<std::set<std::string>> RetainedVolumes(const JobContext& job) {
  ASSIGN_OR_RETURN(const SnapshotListing listing, ListSnapshots(job.store, kSnapshotsPrefix));
  std::set<std::string> volumes;
  for (const Snapshot& snapshot : listing.snapshots) {
    const TimelineId& timeline = snapshot.point.timeline;
    if (timeline.cluster != job.cluster.storage_id())
      volumes.insert(VolumePath(timeline.cluster, timeline.volume));
  }
  ASSIGN_OR_RETURN(const auto maintained, ListTimelines(job.store, ""));
  for (const TimelineId& timeline : maintained)
    volumes.erase(VolumePath(timeline.cluster, timeline.volume));
  return volumes;
}

/// Returns the RetainedVolumes() that share a master key with one of `own`. They are left to the
/// first cluster, so that the key of one run-time cluster never opens the backup of another.
StatusOr<std::vector<std::string>> AdoptedVolumes(const JobContext& job,
                                                  const std::vector<std::string>& own) {
  std::vector<std::string> volumes;
  if (job.cluster.data_dir.ends_with(RuntimeClusterSuffix(job.cluster.storage_id())))
    return volumes;
  VolumeKeys& keys = job.store.keys();
  std::set<std::string> own_ids;
  for (const std::string& volume : own) {
    ASSIGN_OR_RETURN(auto ids, MasterKeyIdsOf(keys, volume));
    own_ids.merge(ids);
  }
  ASSIGN_OR_RETURN(const auto retained, RetainedVolumes(job));
  for (const std::string& volume : retained) {
    const auto ids = MasterKeyIdsOf(keys, volume);
    if (absl::IsFailedPrecondition(ids.status())) continue;  // Its key record is damaged.
    RETURN_IF_ERROR(ids.status());
    if (std::ranges::any_of(*ids, [&](const std::string& id) { return own_ids.contains(id); }))
      volumes.push_back(volume);
  }
  return volumes;
}

/// Returns the IDs of the master keys that the volumes in the location need, by cluster ID.
StatusOr<std::map<std::string, std::set<std::string>>> NeededMasterKeys(VolumeKeys& keys) {
  ASSIGN_OR_RETURN(const auto volumes, keys.ListVolumes(""));
  std::map<std::string, std::set<std::string>> needed;
  for (const std::string& volume : volumes) {
    auto ids = MasterKeyIdsOf(keys, volume);
    if (absl::IsFailedPrecondition(ids.status())) continue;  // Its key record is damaged.
    RETURN_IF_ERROR(ids.status());
    needed[volume.substr(0, volume.find('/'))].merge(*ids);
  }
  return needed;
}

}  // namespace

StatusOr<Json> RewrapKeysJob(const JobContext& job) {
  const EncryptionConfig& config =
      job.request.encryption.enabled() ? job.request.encryption : job.cluster.encryption;
  if (!config.enabled())
    return FailedPrecondition("cluster {} is not encrypted, so it has no keys", job.cluster.id);
  ASSIGN_OR_RETURN(const auto master_key, encryption::OpenMasterKey(config, job.cluster.aws));
  ASSIGN_OR_RETURN(const auto own, OwnVolumes(job));
  // The adopted volumes come first, because a repeated job finds them by the previous master key.
  ASSIGN_OR_RETURN(auto volumes, AdoptedVolumes(job, own));
  const bool keep_previous = job.request.keep_previous;
  volumes.insert(volumes.end(), own.begin(), own.end());
  std::string master_key_id;
  for (size_t i = 0; i < volumes.size(); ++i) {
    RETURN_IF_ERROR(job.progress("rewrapping keys", i, volumes.size()));
    ASSIGN_OR_RETURN(master_key_id,
                     job.store.keys().Rewrap(volumes[i], *master_key, keep_previous));
  }
  ASSIGN_OR_RETURN(const auto needed, NeededMasterKeys(job.store.keys()));
  return Json(messages::RewrapResult{volumes.size(), master_key_id, needed});
}

}  // namespace sixfold::storage::backup
