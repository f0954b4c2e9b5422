#include "core/control/cluster/backup/backup_service.h"

#include <absl/strings/ascii.h>

#include <algorithm>

#include "core/base/log.h"
#include "core/cluster/config/feature_conflicts.h"
#include "core/control/cluster/backup/verify_task.h"

namespace sixfold::control {
namespace {

constexpr const char* kDeleteSnapshotKind = "delete-snapshot";
constexpr const char* kVerifyBackupKind = "verify-backup";
constexpr const char* kClaimBackupKind = "claim-backup";
constexpr size_t kMaxSnapshotNameLength = 200;
constexpr size_t kMaxBackupUrlBytes = 1024;
constexpr size_t kMaxSnapshotTags = 50;
constexpr size_t kMaxSnapshotTagBytes = 256;
constexpr uint64_t kListBackupsTimeoutMs = 60'000;
constexpr uint64_t kScheduleCheckMs = 250;
constexpr uint64_t kVerifyAfterFailureS = 3600;

Status ValidateSnapshotTags(const TextMap& tags) {
  const auto valid = [](const TextMap::value_type& tag) {
    return !tag.first.empty() &&
           std::max(tag.first.size(), tag.second.size()) <= kMaxSnapshotTagBytes;
  };
  if (tags.size() <= kMaxSnapshotTags && std::ranges::all_of(tags, valid)) return OkStatus();
  return InvalidArgument(
      "expected at most {} tags, with names of 1 to {} bytes and values of at most {}",
      kMaxSnapshotTags, kMaxSnapshotTagBytes, kMaxSnapshotTagBytes);
}

}  // namespace

Status ValidateSnapshotName(std::string_view name) {
  const auto allowed = [](char c) { return absl::ascii_isalnum(c) || c == '-' || c == '_'; };
  if (!name.empty() && name.size() <= kMaxSnapshotNameLength && absl::ascii_isalpha(name[0]) &&
      std::ranges::all_of(name, allowed))
    return OkStatus();
  return InvalidArgument(
      "a snapshot name must start with a letter, contain only letters, digits, hyphens and "
      "underscores, and have at most {} characters",
      kMaxSnapshotNameLength);
}

bool IsVerificationDue(const BackupStatus& status, int64_t last_scheduled_us, int64_t now_us) {
  if (status.verify_interval_s == 0 || status.state() != "ok") return false;
  uint64_t interval_s = status.verify_interval_s;
  int64_t last_us = last_scheduled_us;
  if (const auto& verification = status.verification) {
    last_us = std::max(last_us, verification->finished_us);
    if (!verification->error.empty()) interval_s = std::min(interval_s, kVerifyAfterFailureS);
  }
  return last_us == 0 || now_us - last_us >= static_cast<int64_t>(interval_s) * 1'000'000;
}

BackupService::BackupService(const Dependencies& dependencies)
    : clock_(dependencies.clock),
      config_(dependencies.config),
      operations_(dependencies.operations),
      jobs_(dependencies.jobs),
      monitor_(dependencies.monitor) {
  RegisterJob(kCreateSnapshotKind, "create_snapshot");
  RegisterJob(kCopySnapshotKind, "copy_snapshot");
  RegisterJob(kDeleteSnapshotKind, "delete_snapshot");
  RegisterJob(kClaimBackupKind, "claim");
  operations_.Register(kExportSnapshotKind, [this, &loop = dependencies.loop](auto& context) {
    return std::make_unique<ExportTask>(loop, config_, jobs_, context);
  });
  operations_.Register(kVerifyBackupKind, [this, &loop = dependencies.loop](auto& context) {
    return std::make_unique<VerifyTask>(loop, clock_, config_, jobs_, *monitor_, context);
  });
}

void BackupService::RegisterJob(const std::string& kind, const std::string& job) {
  operations_.Register(kind, [this, job](OperationContext& context) {
    auto request = context.record().ParametersAs<BackupJobRequest>();
    request.job = job;
    request.token = context.record().id;
    request.resumed = !context.record().checkpoint.empty();
    (void)context.SaveCheckpoint("started");  // Without it, a resumed deletion reports NotFound.
    return jobs_.MakeTask(context, request);
  });
}

StatusOr<std::string> BackupService::ResolveLocation(const std::string& url) const {
  if (url.empty() && !config_.backup.enabled())
    return FailedPrecondition(
        "cluster {} has no backup, because backup.enabled is false or backup.url is not set. "
        "Change that with `sixfoldctl config export` and `apply`. To read an existing backup, use "
        "--from",
        config_.id);
  if (url.empty()) return config_.backup.url;
  std::string location = url.starts_with('/') ? "file://" + url : url;
  while (location.ends_with('/')) location.pop_back();
  // The URL is not repeated, and no operation records it, because it might contain credentials.
  const bool is_bucket = location.starts_with("s3://") && location.find('@') == location.npos;
  if ((is_bucket || location.starts_with("file:///")) && location.size() <= kMaxBackupUrlBytes &&
      std::ranges::none_of(location, absl::ascii_iscntrl))
    return location;
  return InvalidArgument(
      "a backup location must be s3://bucket/prefix or the absolute path of a directory");
}

Status BackupService::CheckSnapshotIsIdle(const std::string& name, const std::string& url) const {
  for (const char* kind : {kCreateSnapshotKind, kCopySnapshotKind, kDeleteSnapshotKind}) {
    for (const OperationRecord& operation : operations_.Unfinished(kind)) {
      const auto& other = operation.parameters.json();
      if (other.value("new_name", other.value("name", "")) == name &&
          other.value("to_url", other.value("url", "")) == url)
        return FailedPrecondition(
            "operation {0} ({1}) is working on snapshot {2}; wait for it with `sixfoldctl "
            "operation wait {0}`",
            operation.id, kind, name);
    }
  }
  return OkStatus();
}

void BackupService::ListBackups(const std::string& url,
                                const ResultCallback<messages::BackupListing>& done) {
  const StatusOr<std::string> location = ResolveLocation(url);
  if (!location.ok()) return done(location.status());
  jobs_.RunShort({.job = "list", .url = *location}, kListBackupsTimeoutMs,
                 [done, url = *location](const StatusOr<JsonObject>& result) {
                   auto listing =
                       ParseReply<messages::BackupListing>(result, "the list of backups");
                   if (listing.ok()) listing->url = url;
                   done(listing);
                 });
}

void BackupService::ReadSpec(const std::string& url, const std::string& source,
                             const std::string& snapshot, const ResultCallback<JsonObject>& done) {
  const StatusOr<std::string> location = ResolveLocation(url);
  if (!location.ok()) return done(location.status());
  BackupJobRequest request{
      .job = "read_spec", .url = *location, .source = source, .latest = snapshot.empty()};
  if (!snapshot.empty()) request.snapshot = snapshot;
  jobs_.RunShort(request, kListBackupsTimeoutMs, done);
}

StatusOr<OperationRecord> BackupService::CreateSnapshot(const std::string& name,
                                                        const TextMap& tags) {
  RETURN_IF_ERROR(ValidateSnapshotTags(tags));
  RETURN_IF_ERROR(ValidateSnapshotName(name));
  RETURN_IF_ERROR(check_snapshot_());
  ASSIGN_OR_RETURN(const std::string url, ResolveLocation(""));
  RETURN_IF_ERROR(CheckSnapshotIsIdle(name, url));
  return operations_.Start(kCreateSnapshotKind, config_.id,
                           JsonObject::Of({{"name", name}, {"url", url}, {"tags", tags}}));
}

void BackupService::TagSnapshot(const std::string& name, const TextMap& set,
                                const std::vector<std::string>& remove,
                                const ResultCallback<JsonObject>& done) {
  const StatusOr<std::string> url = ResolveLocation("");
  for (const Status& check : {ValidateSnapshotName(name), ValidateSnapshotTags(set), url.status()})
    if (!check.ok()) return done(check);
  if (const Status idle = CheckSnapshotIsIdle(name, *url); !idle.ok()) return done(idle);
  jobs_.RunShort({.job = "tag_snapshot", .name = name, .tags = set, .remove = remove},
                 kListBackupsTimeoutMs, done);
}

StatusOr<OperationRecord> BackupService::CopySnapshot(const CopySnapshotRequest& request) {
  RETURN_IF_ERROR(ValidateSnapshotName(request.name));
  RETURN_IF_ERROR(ValidateSnapshotName(request.new_name));
  RETURN_IF_ERROR(ValidateSnapshotTags(request.tags));
  ASSIGN_OR_RETURN(const std::string url, ResolveLocation(request.url));
  ASSIGN_OR_RETURN(const std::string to_url, ResolveLocation(request.to_url));
  RETURN_IF_ERROR(CheckSnapshotIsIdle(request.name, url));
  RETURN_IF_ERROR(CheckSnapshotIsIdle(request.new_name, to_url));
  return operations_.Start(kCopySnapshotKind, config_.id,
                           JsonObject::Of(CopySnapshotRequest{request.name, request.new_name, url,
                                                              to_url, request.tags}));
}

StatusOr<OperationRecord> BackupService::ExportSnapshot(ExportSnapshotRequest request) {
  RETURN_IF_ERROR(CheckEngineHas(*config_.engine, Feature::kSnapshotExport));
  RETURN_IF_ERROR(ValidateSnapshotName(request.name));
  ASSIGN_OR_RETURN(request.url, ResolveLocation(request.url));
  RETURN_IF_ERROR(CheckExportRequest(request));
  RETURN_IF_ERROR(CheckSnapshotIsIdle(request.name, request.url));
  return operations_.Start(kExportSnapshotKind, config_.id, JsonObject::Of(request));
}

StatusOr<OperationRecord> BackupService::DeleteSnapshot(const std::string& name,
                                                        const std::string& url) {
  RETURN_IF_ERROR(ValidateSnapshotName(name));
  ASSIGN_OR_RETURN(const std::string location, ResolveLocation(url));
  RETURN_IF_ERROR(CheckSnapshotIsIdle(name, location));
  return operations_.Start(kDeleteSnapshotKind, config_.id,
                           JsonObject::Of({{"name", name}, {"url", location}}));
}

StatusOr<OperationRecord> BackupService::VerifyBackup() {
  RETURN_IF_ERROR(ResolveLocation("").status());
  if (const auto running = operations_.Unfinished(kVerifyBackupKind); !running.empty())
    return FailedPrecondition(
        "a verification is already running; follow it with `sixfoldctl operation wait {}`",
        running[0].id);
  return operations_.Start(kVerifyBackupKind, config_.id, {});
}

StatusOr<OperationRecord> BackupService::ClaimBackup(const std::string& url) {
  ASSIGN_OR_RETURN(const std::string location, ResolveLocation(url));
  return operations_.Start(kClaimBackupKind, config_.id, JsonObject::Of({{"url", location}}));
}

void BackupService::Poll(uint64_t now_ms) {
  if (config_.backup.verify_interval_s == 0 || now_ms < next_schedule_check_ms_) return;
  next_schedule_check_ms_ = now_ms + kScheduleCheckMs;
  const int64_t now_us = clock_.WallMicros();
  if (!monitor_->runs_here() || !operations_.Unfinished(kVerifyBackupKind).empty() ||
      !IsVerificationDue(monitor_->Describe(), last_scheduled_us_, now_us))
    return;
  last_scheduled_us_ = now_us;
  if (const auto started = VerifyBackup(); !started.ok())
    log::Warning("cannot start the scheduled verification of the backup: {}",
                 MessageOf(started.status()));
}

}  // namespace sixfold::control
