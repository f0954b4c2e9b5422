// Implements the jobs that restore a backup: into the copies of a new cluster, and into scratch
// space for a verification or an export.
#include <absl/cleanup/cleanup.h>

#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/disk/posix_disk.h"
#include "core/base/runtime/worker_thread.h"
#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"
#include "storage/backup/jobs/jobs.h"
#include "storage/backup/jobs/live_volume.h"
#include "storage/backup/restore/base_restore.h"
#include "storage/backup/restore/restored_placement.h"
#include "storage/node/disk/copy_seed.h"
#include "storage/node/state/data_mounts.h"

namespace sixfold::storage::backup {

namespace {

constexpr uint64_t kLargeCopyBytes = 64 << 20;
constexpr uint64_t kMarginDivisor = 10;
constexpr uint64_t kMaxMarginBytes = uint64_t{2} << 30;

/// One copy of the new volume on this host.
struct NewCopy {
  StorageNodeConfig node;
  uint32_t az_index = 0;
  uint32_t number = 0;  // 0 or 1.
  std::string directory;
  BaseOptions base;
  std::unique_ptr<DirectoryLock> lock;
  CopyRole role = CopyRole::kFull;
};

/// Returns a callback that also keeps `hold` from expiring.
ProgressCallback RenewingHold(Hold& hold, const ProgressCallback& progress) {
  return [&hold, &progress](std::string_view phase, uint64_t done, uint64_t total) {
    hold.Renew();
    return progress(phase, done, total);
  };
}

/// Returns a callback that begins each phase with the name of a storage node.
ProgressCallback NamingNode(std::string node, const ProgressCallback& progress) {
  return
      [node = std::move(node), &progress](std::string_view phase, uint64_t done, uint64_t total) {
        return progress(fmt::format("node {}: {}", node, phase), done, total);
      };
}

/// Empties the directory of a copy, unless it belongs to another volume or a daemon is using it.
Status PrepareCopy(Disk& disk, const ClusterConfig& cluster, NewCopy* copy) {
  RETURN_IF_ERROR(disk.MakeDirectories(copy->directory));
  ASSIGN_OR_RETURN(copy->lock, disk.Lock(copy->directory, cluster.data_dir));
  ASSIGN_OR_RETURN(const bool exists, CopyHost::Exists(disk, copy->directory));
  if (exists) {
    ASSIGN_OR_RETURN(const auto superblock, CopyHost::Peek(disk, copy->directory));
    if (superblock.volume != copy->base.volume) {
      return FailedPrecondition("cannot restore into {}: it holds a copy of volume {}",
                                copy->directory, superblock.volume.ToString());
    }
    RETURN_IF_ERROR(disk.Remove(copy->directory + "/superblock"));
  }
  RETURN_IF_ERROR(RemoveDirectoryTree(CopyHost::LogDirectory(copy->directory)));
  return BaseStore::Wipe(copy->base.directory);
}

uint32_t AzIndexOf(const ClusterConfig& cluster, const StorageNodeConfig& node) {
  return static_cast<uint32_t>(cluster.FindAz(node.az) - cluster.azs.data());
}

StatusOr<std::vector<NewCopy>> PrepareCopies(Disk& disk, const ClusterConfig& cluster,
                                             const Uuid& volume) {
  std::vector<NewCopy> copies;
  for (const StorageNodeConfig& node : cluster.StorageNodes()) {
    for (uint32_t n = 0; n < 2 && cluster.IsLocal(node); ++n) {
      NewCopy copy{node, AzIndexOf(cluster, node), n, cluster.CopyDir({.mounts = node.mounts}, n)};
      const bool has_log_only = cluster.full_copies < kCopies;
      if (has_log_only && n == 1) copy.role = CopyRole::kLogOnly;
      ASSIGN_OR_RETURN(copy.base, PrepareBaseOptions({cluster.storage_id(), node.name, node.mounts,
                                                      volume, cluster.settings.open_groups_max},
                                                     n, copy.directory, has_log_only));
      RETURN_IF_ERROR(PrepareCopy(disk, cluster, &copy));
      copies.push_back(std::move(copy));
    }
  }
  return copies;
}

/// Returns a directory on each disk to which the copies are written.
std::vector<std::string> DirectoriesToWatch(const std::vector<NewCopy>& copies) {
  std::vector<std::string> directories;
  for (const NewCopy& copy : copies) {
    directories.push_back(std::filesystem::path(copy.directory).parent_path());
    for (const DataMount& mount : copy.base.mounts) {
      if (mount.label != kHomeMount)
        directories.push_back(std::filesystem::path(mount.directory).parent_path());
    }
  }
  return directories;
}

/// Returns the first placement of the new volume, whose version is 0 if each AZ has one node. All
/// hosts must get the same result, so it omits the addresses, which the nodes report later.
StatusOr<Placement> PlanPlacement(const JobContext& job, const RecoveryPoint& point,
                                  const Uuid& volume, const ProgressCallback& progress) {
  if (!job.cluster.HasAdditionalNodes()) return Placement();
  auto shares = job.request.node_shares;
  std::vector<WeightedNode> nodes;
  for (const StorageNodeConfig& node : job.cluster.StorageNodes()) {
    nodes.push_back({{node.name, AzIndexOf(job.cluster, node), node.name == node.az, node.host},
                     shares[node.name]});
  }
  ASSIGN_OR_RETURN(const RowSizes sizes, EstimateRowSizes(job.store, point, progress));
  return DivideAmongNodes(volume, nodes, sizes);
}

/// Copies that hold the same keys, and are therefore restored once and then duplicated.
struct CopyGroup {
  KeySet keys;
  std::vector<NewCopy> copies;  // The first is a full copy.
};

std::vector<CopyGroup> GroupByKeys(std::vector<NewCopy> copies, const Placement& placement) {
  std::vector<CopyGroup> groups;
  for (NewCopy& copy : copies) {
    const KeySet keys =
        placement.version == 0 ? KeySet::All() : placement.AssignedTo(copy.node.name);
    const auto found = std::ranges::find(groups, keys, &CopyGroup::keys);
    CopyGroup& group = found != groups.end() ? *found : groups.emplace_back(CopyGroup{keys});
    group.copies.push_back(std::move(copy));
  }
  return groups;
}

Status SeedNewCopy(Disk& disk, const std::string& cluster_id, const NewCopy& copy,
                   const RecoveryPoint& point) {
  const CopyHost::Identity identity{copy.base.volume, cluster_id, copy.node.name};
  const Lineage lineage{point.timeline.volume, point.lsn, point.epoch, point.time_us};
  if (copy.node.name != copy.node.az)
    return SeedAdditionalCopy(disk, copy.directory, identity, copy.number, lineage, copy.role);
  const CopyId id(2 * copy.az_index + copy.number + 1);
  return SeedCopy(disk, copy.directory, identity, id, lineage, copy.role);
}

/// Returns ResourceExhausted if the disk of `directory` has less than `bytes` plus a margin free.
/// Running clusters may use the same disk, so a restore must fail before it fills it.
Status CheckFreeSpace(const std::string& directory, uint64_t bytes) {
  std::error_code error;
  const auto space = std::filesystem::space(directory, error);
  if (error) return ErrnoStatus(error.value(), "cannot get the free space of " + directory);
  const uint64_t needed =
      bytes + std::min<uint64_t>(space.capacity / kMarginDivisor, kMaxMarginBytes);
  if (space.available >= needed) return OkStatus();
  return ResourceExhausted(
      "the restore needs {} MiB more on the disk of {}; free some space and retry",
      ((needed - space.available) >> 20) + 1, directory);
}

/// Returns a callback that also fails once the disk of one of the directories is nearly full.
ProgressCallback WatchingSpace(std::vector<std::string> directories, ProgressCallback progress) {
  return [directories = std::move(directories), progress = std::move(progress)](
             std::string_view phase, uint64_t done, uint64_t total) {
    for (const std::string& directory : directories) RETURN_IF_ERROR(CheckFreeSpace(directory, 0));
    return progress(phase, done, total);
  };
}

/// Removes the second copy of two AZs from `copies`, if this host would otherwise write six large
/// copies before the cluster can start. The other four are a write quorum and can serve every AZ.
/// The storage daemons rebuild the two in the background.
Status LeaveTwoCopiesToDaemons(const BaseStore& first, std::vector<NewCopy>* copies) {
  ASSIGN_OR_RETURN(const uint64_t bytes, first.Bytes());
  if (copies->size() < kCopies || bytes < kLargeCopyBytes) return OkStatus();
  for (const size_t index : {5, 3}) {
    const std::string directory = (*copies)[index].directory;
    copies->erase(copies->begin() + static_cast<ptrdiff_t>(index));
    RETURN_IF_ERROR(RemoveDirectoryTree(directory));
  }
  return OkStatus();
}

/// Copies `first` to all full copies except the first one.
Status DuplicateToOthers(EventLoop& loop, const BaseStore& first,
                         const std::vector<NewCopy>& copies, const ProgressCallback& progress) {
  ASSIGN_OR_RETURN(const uint64_t bytes, first.Bytes());
  const uint64_t total = bytes * (std::ranges::count(copies, CopyRole::kFull, &NewCopy::role) - 1);
  uint64_t done = 0;
  const auto copied = [&](uint64_t step) {
    done = std::min(total, done + step);
    return progress("writing the data to the remaining copies", done, total);
  };
  Status status = copied(0);
  bool finished = false;
  WorkerThread worker(loop);
  worker.Run(
      [&] {
        for (size_t i = 1; i < copies.size() && status.ok(); ++i) {
          if (copies[i].role == CopyRole::kFull)
            status = DuplicateBase(first, copies[i].base, worker, copied);
        }
      },
      [&] { finished = true; });
  while (!finished) loop.RunOnce();
  return status;
}

/// Returns `error`, after reporting it if it shows that the timeline's last export is unusable.
Status OnRestoreFailed(ObjectStore& store, const RecoveryPoint& point, const Status& error) {
  if (!absl::IsDataLoss(error)) return error;
  const auto head = LoadHead(store, point.timeline);
  const bool affects_latest = head.ok() && *head && (*head)->last_manifest == point.manifest;
  return affects_latest ? ReportIfDamaged(store, **head, error) : error;
}

/// Builds the base stores of a group. It may remove copies that the storage daemons are to build.
Status RestoreGroup(const JobContext& job, const RecoveryPoint& point, const Placement& placement,
                    EventLoop& loop, const ProgressCallback& progress, const WarningCallback& warn,
                    CopyGroup* group) {
  const bool spread = placement.version != 0;
  const RestoreOptions options{.group_bytes = job.cluster.settings.group_bytes,
                               .keys = group->keys,
                               .placement = spread ? placement.Encode() : "",
                               .warn = warn};
  const auto restored = RestoreBase(job.store, point, group->copies[0].base, options, progress);
  if (!restored.ok()) return OnRestoreFailed(job.store, point, restored.status());
  const BaseStore& first = **restored;
  RETURN_IF_ERROR(CheckRowsComplete(first));
  if (job.cluster.full_copies == kCopies && !spread)
    RETURN_IF_ERROR(LeaveTwoCopiesToDaemons(first, &group->copies));
  return DuplicateToOthers(loop, first, group->copies, progress);
}

/// Restores the rows that `live` describes into `scratch`, compares the two, and returns the size.
/// If the volume has several `parts`, only the keys of this one are restored.
StatusOr<uint64_t> RestoreAndCompare(ObjectStore& store, const Head& head, const VolumeHashes& live,
                                     size_t parts, const std::string& scratch,
                                     const ProgressCallback& progress) {
  ASSIGN_OR_RETURN(const RecoveryPoint point, PointAtLsn(store, head, live.lsn));
  EventLoop loop;
  RETURN_IF_ERROR(PosixDisk(loop, /*use_io_uring=*/false).MakeDirectories(scratch));
  const absl::Cleanup remove = [&] { RemoveDirectoryTree(scratch).IgnoreError(); };
  RETURN_IF_ERROR(CheckFreeSpace(scratch, point.bytes / parts));
  KeySet keys = parts == 1 ? KeySet::All() : KeySet();
  for (const VolumeHashes::Range& range : live.ranges) keys.Add({range.begin, range.end});
  const BaseOptions options{.directory = scratch + "/base", .volume = head.timeline.volume};
  ASSIGN_OR_RETURN(const auto base, RestoreBase(store, point, options, {.keys = std::move(keys)},
                                                WatchingSpace({scratch}, progress)));
  RETURN_IF_ERROR(CompareWithVolume(*base, live, progress));
  return base->Bytes();
}

}  // namespace

StatusOr<Json> RestoreJob(const JobContext& job) {
  ASSIGN_OR_RETURN(const RecoveryPoint point, ParsePlan(job.request.plan));
  const auto volume = Uuid::Parse(job.request.volume.value_or(""));
  if (!volume || *volume == point.timeline.volume)
    return InvalidArgument("a restore needs the UUID of a new volume");
  RETURN_IF_ERROR(CheckStaysEncrypted(job.store, point.timeline, job.cluster));
  Hold hold(job.store, job.clock, NewHoldName(), point);
  EventLoop loop;
  PosixDisk disk(loop, job.cluster.settings.direct_io);
  ASSIGN_OR_RETURN(auto copies, PrepareCopies(disk, job.cluster, *volume));
  if (copies.empty()) return Json::object();
  const ProgressCallback progress =
      WatchingSpace(DirectoriesToWatch(copies), RenewingHold(hold, job.progress));

  const StatusOr<Placement> placement = PlanPlacement(job, point, *volume, progress);
  if (!placement.ok()) return OnRestoreFailed(job.store, point, placement.status());
  Json result = Json::object();
  const auto warn = [&result](const std::string& warning) { result["warning"] = warning; };
  for (CopyGroup& group : GroupByKeys(std::move(copies), *placement)) {
    const ProgressCallback of_group =
        placement->version == 0 ? progress : NamingNode(group.copies[0].node.name, progress);
    RETURN_IF_ERROR(RestoreGroup(job, point, *placement, loop, of_group, warn, &group));
    for (const NewCopy& copy : group.copies)
      RETURN_IF_ERROR(SeedNewCopy(disk, job.cluster.storage_id(), copy, point));
  }
  return result;
}

StatusOr<Json> UnpackSnapshotJob(const JobContext& job) {
  const std::string& scratch = job.request.scratch_dir;
  if (!scratch.starts_with('/')) return InvalidArgument("scratch_dir must be an absolute path");
  ASSIGN_OR_RETURN(const Snapshot snapshot, LoadSnapshot(job.store, job.request.name));
  const RecoveryPoint& point = snapshot.point;
  RETURN_IF_ERROR(CheckStaysEncrypted(job.store, point.timeline, job.cluster));
  Hold hold(job.store, job.clock, NewHoldName(), point);
  RETURN_IF_ERROR(RemoveDirectoryTree(scratch));
  EventLoop loop;
  RETURN_IF_ERROR(PosixDisk(loop, /*use_io_uring=*/false).MakeDirectories(scratch));
  RETURN_IF_ERROR(CheckFreeSpace(scratch, point.bytes));
  const BaseOptions options{.directory = scratch + "/base", .volume = point.timeline.volume};
  ASSIGN_OR_RETURN(const auto base,
                   RestoreBase(job.store, point, options, {},
                               WatchingSpace({scratch}, RenewingHold(hold, job.progress))));
  RETURN_IF_ERROR(CheckRowsComplete(*base));
  Json result = DescribePoint(point);
  result["name"] = snapshot.name;
  return result;
}

StatusOr<Json> VerifyJob(const JobContext& job) {
  const std::string& scratch = job.request.scratch_dir;
  if (!scratch.starts_with('/')) return InvalidArgument("scratch_dir must be an absolute path");
  RETURN_IF_ERROR(RemoveDirectoryTree(scratch));
  ASSIGN_OR_RETURN(const auto volume, LiveVolume::Connect(job.cluster));
  ASSIGN_OR_RETURN(Head head, volume->WaitForSurveyedCommits(job.store, job.progress));
  const StatusOr<RecoveryPoint> latest = LatestPoint(job.store, head);
  RETURN_IF_ERROR(ReportIfDamaged(job.store, head, latest.status()));
  Hold hold(job.store, job.clock, NewHoldName(), *latest);
  const ProgressCallback progress = RenewingHold(hold, job.progress);

  ASSIGN_OR_RETURN(const auto live, volume->HashRows(latest->lsn, progress));
  const Lsn lsn = live.back().lsn;
  ASSIGN_OR_RETURN(
      head, volume->WaitForBackup(
                job.store, [&](const Head& each) { return each.last_log.to >= lsn; }, progress));
  uint64_t bytes = 0;
  size_t ranges = 0;
  for (const VolumeHashes& part : live) {
    RETURN_IF_ERROR(RemoveDirectoryTree(scratch));
    const auto restored = RestoreAndCompare(job.store, head, part, live.size(), scratch, progress);
    RETURN_IF_ERROR(ReportIfDamaged(job.store, head, restored.status()));
    bytes += *restored;
    ranges += part.ranges.size();
  }
  RETURN_IF_ERROR(CheckAllObjects(job.store, job.cluster.storage_id(), volume->id(), progress));
  return Json(messages::VerifyResult{lsn.value(), bytes, ranges});
}

}  // namespace sixfold::storage::backup
