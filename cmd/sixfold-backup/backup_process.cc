#include "cmd/sixfold-backup/backup_process.h"

#include <sys/stat.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "cmd/sixfold-backup/backup_location.h"
#include "cmd/sixfold-backup/job_json.h"
#include "cmd/sixfold-backup/live_volume.h"
#include "core/base/log.h"
#include "core/base/net/tls_identity.h"
#include "core/base/runtime/worker_thread.h"
#include "storage/backup/upload/continuous_backup.h"

namespace sixfold::storage::backup {

namespace {

constexpr uint64_t kStatusIntervalUs = 500'000;
constexpr uint64_t kFinalUploadUs = 5'000'000;
constexpr uint64_t kDamageCheckIntervalMs = 3'000;
constexpr uint64_t kClockSettleMs = 3'600'000;
/// A backup directory leaves this part of its disk free.
constexpr uint64_t kFreeDiskDivisor = 20;
constexpr uint64_t kMaxFreeDiskBytes = uint64_t{8} << 30;
/// A copy needs this much free space for commits and checkpoints, in addition to a log segment.
constexpr uint64_t kFreeBytesPerCopy = 256 << 20;
/// The backup leaves at most this part of a small disk to the copies.
constexpr uint64_t kFreeForCopiesDivisor = 4;
/// At least this many log objects fit on the disk, so that one cannot fill it.
constexpr uint64_t kMinLogObjects = 40;
constexpr uint64_t kMinLogObjectBytes = 64 << 10;

/// Returns the space of the file system on which `directory` is, or will be, created.
std::optional<std::filesystem::space_info> SpaceAt(const std::filesystem::path& directory) {
  for (const std::filesystem::path& path : {directory, directory.parent_path()}) {
    std::error_code error;
    const auto space = std::filesystem::space(path, error);
    if (!error && space.capacity != 0) return space;
  }
  return std::nullopt;
}

/// Returns true if the backup is a directory on the file system of `data_dir` or of a local mount.
bool SharesDiskWithData(const ClusterConfig& cluster) {
  if (!cluster.backup.url.starts_with("file://")) return false;
  const std::filesystem::path directory = cluster.backup.url.substr(std::strlen("file://"));
  struct stat backup;
  if (::stat(directory.c_str(), &backup) != 0 &&
      ::stat(directory.parent_path().c_str(), &backup) != 0)
    return false;
  const auto on_same_disk = [&](const std::string& path) {
    struct stat data;
    return ::stat(path.c_str(), &data) == 0 && data.st_dev == backup.st_dev;
  };
  return on_same_disk(cluster.data_dir) || std::ranges::any_of(cluster.azs, [&](const auto& az) {
           return cluster.IsLocal(az) && std::ranges::any_of(az.mounts, on_same_disk);
         });
}

std::optional<BackupDisk> MeasureBackupDisk(const ClusterConfig& cluster,
                                            const std::filesystem::path& directory) {
  const auto space = SpaceAt(directory);
  if (!space) return std::nullopt;
  BackupDisk disk{space->available,
                  std::min<uint64_t>(space->capacity / kFreeDiskDivisor, kMaxFreeDiskBytes)};
  if (SharesDiskWithData(cluster)) {
    const uint64_t for_copies = kCopies * (kFreeBytesPerCopy + cluster.settings.segment_bytes);
    disk.reserve_bytes =
        std::max(disk.reserve_bytes,
                 std::min<uint64_t>(for_copies, space->capacity / kFreeForCopiesDivisor));
  }
  if (cluster.backup.max_disk_percent != 0)
    disk.share_bytes = space->capacity / 100 * cluster.backup.max_disk_percent;
  return disk;
}

void LimitDiskUsage(const ClusterConfig& cluster, BackupOptions* options) {
  if (!cluster.backup.url.starts_with("file://")) return;
  const std::filesystem::path directory = cluster.backup.url.substr(std::strlen("file://"));
  options->measure_disk = [&cluster, directory] { return MeasureBackupDisk(cluster, directory); };
  if (const auto space = SpaceAt(directory)) {
    options->log_object_bytes = std::clamp<uint64_t>(space->capacity / kMinLogObjects,
                                                     kMinLogObjectBytes, options->log_object_bytes);
  }
}

BackupOptions BackupOptionsOf(const ClusterConfig& cluster) {
  BackupOptions options;
  options.cluster_id = cluster.id;
  options.storage_addresses = StorageAddresses(cluster);
  options.list_additional_nodes = [&cluster] { return AdditionalNodeAddresses(cluster); };
  options.upload_interval_ms = cluster.settings.backup_interval_ms;
  options.export_interval_ms = cluster.settings.backup_export_interval_s * 1000;
  options.retention_us *= static_cast<int64_t>(cluster.backup.retention_days);
  options.request_checkpoint = [&cluster] { RequestCheckpoint(cluster); };
  options.damage_check_interval_ms = kDamageCheckIntervalMs;
  options.clock_settle_ms = kClockSettleMs;
  options.scrub_interval_ms = cluster.settings.scrub_interval_ms;
  options.scrub_bytes_per_s = cluster.settings.scrub_bytes_per_s;
  const Json previous = ReadBackupStatusFile(cluster);
  options.previous_scrub_us = static_cast<int64_t>(NumberOf(previous, "scrubbed_us"));
  // On several hosts, the previous process may have run elsewhere.
  if (!cluster.is_multi_host()) options.previous_uploader = NumberOf(previous, "uploader");
  LimitDiskUsage(cluster, &options);
  return options;
}

Json StatusJson(BackupStatus status, const std::string& url, int64_t now_us) {
  if (status.stands_by) {  // The other process may be backing up a duplicate of this cluster.
    status.timelines.clear();
    status.uploaded_lsn = Lsn();
  }
  if (status.displaced) {
    status.error = FailedPrecondition(
        "another process is writing the backup of this volume in {}. If it belongs to a duplicate "
        "of this cluster, stop the duplicate or give it another backup.url",
        url);
  }
  const auto& timelines = status.timelines;
  return {{"updated_us", now_us},
          {"url", url},
          {"intervals", IntervalsJson(timelines)},
          {"earliest_restorable_us",
           timelines.empty() ? 0 : timelines.front().Periods().front().from_us},
          {"latest_restorable_us", timelines.empty() ? 0 : timelines.back().Periods().back().to_us},
          {"stored_bytes", status.stored_bytes},
          {"uploaded_lsn", status.uploaded_lsn.value()},
          {"exporting", status.exporting},
          {"exceeds_share", status.exceeds_share},
          {"low_on_space", status.low_on_space},
          {"shortened", status.shortened},
          {"lost_old_point", status.lost_old_point},
          {"scrubbed_us", status.scrubbed_us},
          {"damage", MessageOf(status.damage)},
          {"gap_us", status.gap_us},
          {"confirmed_us", status.confirmed_us},
          {"displaced", status.displaced},
          {"error", MessageOf(status.error)}};
}

/// Replaces the file without syncing it. If that fails, its age shows that it is out of date.
void PublishStatus(const std::string& path, const Json& status) {
  const std::string temporary = path + ".new";
  std::ofstream file(temporary, std::ios::trunc);
  file << ToText(status) << '\n';
  file.close();
  if (file) std::rename(temporary.c_str(), path.c_str());
}

}  // namespace

Status RunBackupProcess(const ClusterConfig& cluster) {
  if (!cluster.backup.enabled()) return NoBackupError(cluster);
  ASSIGN_OR_RETURN(const auto location,
                   BackupLocation::Open(cluster.backup.url, cluster.aws, MasterKeysOf(cluster),
                                        UseOfOwnVolume(cluster)));
  ObjectStore* const store = &location.store();
  ASSIGN_OR_RETURN(const auto tls, LoadTlsIdentity(cluster));
  EventLoop loop;
  PosixNetwork network(loop, tls.get());
  SystemClock clock;
  SystemRandom random;
  const auto make_worker = [&] { return std::make_unique<WorkerThread>(loop); };
  const BackupOptions options = BackupOptionsOf(cluster);
  ContinuousBackup backup({loop, network, clock, random, *store, make_worker}, options);
  uint64_t uploader = options.previous_uploader.value_or(0);
  bool shares_disk = SharesDiskWithData(cluster);
  const auto publish = [&] {
    const BackupStatus status = backup.status();
    // The directory's disk may not have been mounted at the start.
    if (status.timelines.empty()) shares_disk = SharesDiskWithData(cluster);
    Json json = StatusJson(status, cluster.backup.url, clock.WallMicros());
    json["shares_disk"] = shares_disk;
    if (status.uploader != 0) uploader = status.uploader;
    json["uploader"] = uploader;
    PublishStatus(cluster.BackupStatusFile(), json);
  };
  const auto publisher = loop.Every(kStatusIntervalUs, publish);

  TaskLoop::Timer stop_timeout;
  const auto stop = [&] {
    // A backup that is failing would only delay the shutdown.
    if (stop_timeout.active() || !backup.status().error.ok()) return loop.Stop();
    stop_timeout = loop.After(kFinalUploadUs, [&] { loop.Stop(); });
    backup.Flush([&] { loop.Stop(); });
  };
  const auto on_term = loop.OnSignal(SIGTERM, stop);
  const auto on_int = loop.OnSignal(SIGINT, stop);
  log::Info("backing up cluster {} to {}", cluster.id, store->url());
  loop.Run();
  publish();
  store->Cancel();
  log::Info("stopped");
  return OkStatus();
}

}  // namespace sixfold::storage::backup
