#include "cmd/sixfold-backup/backup_process.h"

#include <csignal>
#include <fstream>
#include <nlohmann/json.hpp>

#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/base/net/tls_identity.h"
#include "core/base/os/process_memory.h"
#include "core/base/runtime/worker_thread.h"
#include "core/cluster/messages/backup_progress.h"
#include "core/cluster/topology/backup_spec_file.h"
#include "storage/backup/format/spec_names.h"
#include "storage/backup/jobs/backup_disk.h"
#include "storage/backup/jobs/backup_location.h"
#include "storage/backup/jobs/job_json.h"
#include "storage/backup/jobs/live_volume.h"
#include "storage/backup/jobs/pending_deletions.h"
#include "storage/backup/upload/continuous_backup.h"

namespace sixfold::storage::backup {

namespace {

constexpr uint64_t kStatusIntervalUs = 500'000;
constexpr uint64_t kFinalUploadUs = 5'000'000;
constexpr uint64_t kDamageCheckIntervalMs = 3'000;

BackupOptions BackupOptionsOf(const ClusterConfig& cluster) {
  BackupOptions options;
  options.cluster_id = cluster.storage_id();
  if (cluster.id != cluster.storage_id()) options.renamed_to = cluster.id;
  options.storage_addresses = StorageAddresses(cluster);
  options.list_additional_nodes = [&cluster] { return AdditionalNodeAddresses(cluster); };
  options.upload_interval_ms = cluster.settings.backup_interval_ms;
  options.export_interval_ms = cluster.settings.backup_export_interval_s * 1000;
  options.retention_us *= static_cast<int64_t>(cluster.backup.retention_days);
  options.request_checkpoint = [&cluster] { RequestCheckpoint(cluster); };
  options.damage_check_interval_ms = kDamageCheckIntervalMs;
  options.pending_deletions = TakePendingDeletions(cluster, SystemClock());
  options.scrub_interval_ms = cluster.settings.scrub_interval_ms;
  options.scrub_bytes_per_s = cluster.settings.scrub_bytes_per_s;
  const Json previous = ReadBackupStatusFile(cluster);
  options.previous_scrub_us = static_cast<int64_t>(NumberOf(previous, "scrubbed_us"));
  // On several hosts, the previous process may have run elsewhere.
  if (!cluster.is_multi_host()) options.previous_uploader = NumberOf(previous, "uploader");
  LimitDiskUsage(cluster, cluster.backup.url, &options);
  return options;
}

messages::BackupProgress ProgressOf(BackupStatus status, const std::string& url, int64_t now_us) {
  if (status.stands_by) {  // The other process may be backing up a duplicate of this cluster.
    status.intervals.clear();
    status.uploaded_lsn = Lsn();
  }
  if (status.displaced && status.error.ok()) {
    status.error = FailedPrecondition(
        "another process is writing the backup of this volume in {}. If it belongs to a duplicate "
        "of this cluster, stop the duplicate or give it another backup.url",
        url);
  }
  std::vector<messages::RestorableInterval> intervals;
  for (const auto& period : status.intervals) intervals.push_back({period.from_us, period.to_us});
  return {.url = url,
          .updated_us = now_us,
          .intervals = intervals,
          .stored_bytes = status.stored_bytes,
          .uploaded_lsn = status.uploaded_lsn.value(),
          .exporting = status.exporting,
          .exceeds_share = status.exceeds_share,
          .low_on_space = status.low_on_space,
          .shortened = status.shortened,
          .lost_old_point = status.lost_old_point,
          .gap_us = status.gap_us,
          .confirmed_us = status.confirmed_us,
          .repeats_us = status.repeats_us,
          .skew_us = status.skew_us,
          .scrubbed_us = status.scrubbed_us,
          .damage = std::string(MessageOf(status.damage)),
          .error = std::string(MessageOf(status.error))};
}

/// Keeps the spec of the current timeline equal to the one that sixfoldd has published.
class SpecUploader {
 public:
  SpecUploader(EventLoop& loop, ObjectStore& store, std::string file)
      : store_(store), file_(std::move(file)), worker_(loop) {}

  void Poll(const TimelineId& timeline) {
    const StatusOr<std::string> text = ReadTextFile(file_);
    if (!text.ok()) return;
    const std::pair object(timeline.prefix() + kSpecName, *text);
    if (object == stored_ || std::exchange(busy_, true)) return;
    jobs_.Run(
        [this, object] {
          return store_.Put(object.first, SealObject(object.first, object.second));
        },
        [this, object](const Status& status) {
          busy_ = false;
          stored_ = status.ok() ? std::optional(object) : std::nullopt;
          if (!std::exchange(failing_, !status.ok()) && failing_)
            log::Warning("cannot back up the configuration; retrying: {}", MessageOf(status));
        });
  }

 private:
  ObjectStore& store_;
  const std::string file_;
  std::optional<std::pair<std::string, std::string>> stored_;  // The name and the text.
  bool busy_ = false;
  bool failing_ = false;
  WorkerThread worker_;
  JobQueue jobs_{worker_};
};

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
  MapLargeBuffersSeparately();  // Otherwise, malloc would retain the buffers of an export.
  if (!cluster.backup.enabled()) return NoBackupError(cluster);
  ASSIGN_OR_RETURN(const auto location,
                   BackupLocation::Open(cluster.backup.url, cluster, MasterKeysOf(cluster),
                                        UseOfOwnVolume(cluster)));
  location.ownership().HideForeignHeads();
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
  bool shares_disk = SharesDiskWithData(cluster, cluster.backup.url);
  const auto publish = [&] {
    const BackupStatus status = backup.status();
    // The directory's disk may not have been mounted at the start.
    if (status.intervals.empty()) shares_disk = SharesDiskWithData(cluster, cluster.backup.url);
    auto progress = ProgressOf(status, cluster.backup.url, clock.WallMicros());
    progress.shares_disk = shares_disk;
    progress.foreign = location.ownership().refused();
    Json json = progress;
    json["displaced"] = status.displaced;
    if (status.uploader != 0) uploader = status.uploader;
    json["uploader"] = uploader;
    PublishStatus(cluster.BackupStatusFile(), json);
  };
  const auto publisher = loop.Every(kStatusIntervalUs, publish);

  SpecUploader spec(loop, *store, topology::BackupSpecFile(cluster));
  const auto spec_timer = loop.Every(kStatusIntervalUs, [&] {
    const BackupStatus status = backup.status();
    if (backup.head() != nullptr && !status.stands_by && status.error.ok())
      spec.Poll(backup.head()->timeline);
  });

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
  SavePendingDeletions(cluster, clock, backup.pending_deletions());
  store->Cancel();
  log::Info("stopped");
  return OkStatus();
}

}  // namespace sixfold::storage::backup
