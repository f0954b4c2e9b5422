#include "storage/backup/jobs/jobs.h"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/base/random.h"
#include "storage/backup/catalog/recovery_points.h"

namespace sixfold::storage::backup {

namespace {

constexpr uint64_t kProgressIntervalMs = 200;

struct JobKind {
  std::string_view name;
  StatusOr<Json> (*run)(const JobContext&);
};
constexpr JobKind kJobKinds[] = {
    {"list", ListBackupsJob},
    {"create_snapshot", CreateSnapshotJob},
    {"copy_snapshot", CopySnapshotJob},
    {"tag_snapshot", TagSnapshotJob},
    {"delete_snapshot", DeleteSnapshotJob},
    {"rewrap_keys", RewrapKeysJob},
    {"plan_restore", PlanRestoreJob},
    {"read_spec", ReadSpecJob},
    {"restore", RestoreJob},
    {"unpack_snapshot", UnpackSnapshotJob},
    {"verify", VerifyJob},
    {"purge", PurgeJob},
    {"claim", ClaimJob},
};

/// Returns false if the process that started the job no longer reads its output.
bool PrintLine(const char* key, const Json& value) {
  const std::string line = ToText({{key, value}}) + "\n";
  return std::fputs(line.c_str(), stdout) >= 0 && std::fflush(stdout) == 0;
}

class ProgressPrinter {
 public:
  explicit ProgressPrinter(const Clock& clock) : clock_(clock) {}

  Status Print(std::string_view phase, uint64_t done, uint64_t total) {
    const uint64_t now_ms = clock_.MonotonicMillis();
    if (phase == phase_ && now_ms - printed_ms_ < kProgressIntervalMs) return OkStatus();
    phase_ = phase;
    printed_ms_ = now_ms;
    if (PrintLine("progress", {{"phase", phase}, {"done", done}, {"total", total}}))
      return OkStatus();
    return Aborted("the job's output is closed");
  }

 private:
  const Clock& clock_;
  std::string phase_;
  uint64_t printed_ms_ = 0;
};

/// A plan supplies the location and the master keys with which it was made.
StatusOr<BackupJobRequest> ParseJobRequest(const std::string& text) try {
  auto request = ParseJsonText(text).get<BackupJobRequest>();
  const auto plan = request.plan.json().get<messages::RestorePlan>();
  request.url = plan.url.value_or(request.url);
  request.master_keys = plan.master_keys.value_or(request.master_keys);
  return request;
} catch (const Json::exception& error) {
  return InvalidArgument("--job: the request is malformed: {}", error.what());
}

StatusOr<std::string> LocationOf(const ClusterConfig& cluster, const BackupJobRequest& request) {
  if (!request.url.empty()) return request.url;
  if (!cluster.backup.enabled()) return NoBackupError(cluster);
  return cluster.backup.url;
}

/// Returns NotFound for a directory that does not exist, unless the cluster is yet to create it.
Status CheckLocationExists(const ClusterConfig& cluster, const std::string& url) {
  if (!url.starts_with("file://") || url == cluster.backup.url) return OkStatus();
  const std::string directory = url.substr(std::strlen("file://"));
  std::error_code error;
  if (std::filesystem::exists(directory, error) || error) return OkStatus();
  return NotFound("the directory {} does not exist; check the backup location", directory);
}

StoreUse StoreUseOf(const JobKind& kind, const ClusterConfig& cluster,
                    const BackupJobRequest& request) {
  if (kind.run == ListBackupsJob) return StoreUse::kListing;
  if (kind.run == CreateSnapshotJob || kind.run == VerifyJob) return UseOfOwnVolume(cluster);
  const bool encrypted_plan = request.plan.json().get<messages::BackupEncryption>().encrypted;
  return encrypted_plan ? StoreUse::kEncryptedVolume : StoreUse::kAnyVolume;
}

StatusOr<Json> RunAndLog(const JobKind& kind, const JobContext& job) {
  if (kind.run == ListBackupsJob) return kind.run(job);  // The console lists every few seconds.
  if (kind.run == ReadSpecJob) return kind.run(job);     // The log may be less protected.
  const std::string& name = job.request.name;
  const std::string title = fmt::format("job {}{}{}", kind.name, name.empty() ? "" : " ", name);
  log::Info("{} started on {}", title, job.store.url());
  StatusOr<Json> result = kind.run(job);
  if (result.ok()) log::Info("{} succeeded: {}", title, ToText(*result));
  if (!result.ok()) log::Warning("{} failed: {}", title, MessageOf(result.status()));
  return result;
}

StatusOr<Json> Dispatch(const ClusterConfig& cluster, const std::string& text) {
  ASSIGN_OR_RETURN(const BackupJobRequest request, ParseJobRequest(text));
  const std::string& name = request.job;
  const auto kind = std::ranges::find(kJobKinds, name, &JobKind::name);
  if (kind == std::end(kJobKinds)) return InvalidArgument("--job: unknown job \"{}\"", name);
  ASSIGN_OR_RETURN(const std::string url, LocationOf(cluster, request));
  ASSIGN_OR_RETURN(const auto location,
                   BackupLocation::Open(url, cluster, MasterKeysOfJob(cluster, request),
                                        StoreUseOf(*kind, cluster, request)));
  if (kind->run == ListBackupsJob || kind->run == PlanRestoreJob || kind->run == ClaimJob)
    RETURN_IF_ERROR(CheckLocationExists(cluster, url));
  if (kind->run == CreateSnapshotJob || kind->run == VerifyJob)
    location.ownership().HideForeignHeads();
  const SystemClock clock;
  ProgressPrinter printer(clock);
  return RunAndLog(*kind, {cluster, request, location.store(), location.ownership(), clock,
                           std::bind_front(&ProgressPrinter::Print, &printer)});
}

}  // namespace

std::string NewHoldName() {
  SystemRandom random;
  return "job-" + Uuid::Generate(random).ToString();
}

Status ReportIfDamaged(ObjectStore& store, const Head& head, const Status& status) {
  if (!absl::IsDataLoss(status)) return status;
  // If a report cannot be stored, the damage is still the more important error.
  auto index = TimelineIndex::Load(store, head.timeline);
  if (!index.ok()) return status;
  if (index->CheckObjects(head.last_manifest, head.last_log).ok()) {
    ReportDamage(store, head.timeline, status).IgnoreError();
  } else {  // A missing object has no mark, and any new mark makes the backup process look.
    MarkDamaged(store, head.timeline.prefix() + head.last_manifest.ToString());
  }
  Head intact = head;
  intact.SetDamage(FindDamage(*index, head).value_or(TimelineDamage()).gaps);
  return Corrupt(
      "{}. The times that are not known to be affected are: {}. If the cluster is running, it now "
      "takes a new export; see `sixfoldctl backup show`",
      MessageOf(status), DescribePeriods({intact}));
}

std::string DerivedHeadWarning(const ObjectStore& store, const Head& head) {
  return fmt::format(
      "backup object {}/{} is damaged or missing, so the restorable times were derived from the "
      "other objects, and the backup may once have reached further",
      store.url(), head.timeline.head_name());
}

StatusOr<std::string> LoadSpec(ObjectStore& store, const std::string& name) {
  StatusOr<std::string> stored = store.Get(name);
  if (stored.ok()) return UnsealObject(name, *stored);
  if (!absl::IsNotFound(stored.status())) return stored;
  return NotFound(
      "the backup has no configuration ({}/{}), which older releases did not store. A restore does "
      "not need it",
      store.url(), name);
}

int RunJob(const StatusOr<ClusterConfig>& cluster, const std::string& request) {
  const StatusOr<Json> result = cluster.ok() ? Dispatch(*cluster, request) : cluster.status();
  if (result.ok()) return PrintLine("result", *result) ? 0 : 1;
  PrintLine("error", {{"code", static_cast<int>(result.status().code())},
                      {"message", MessageOf(result.status())}});
  return 1;
}

}  // namespace sixfold::storage::backup
