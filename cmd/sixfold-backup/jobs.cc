#include "cmd/sixfold-backup/jobs.h"

#include <nlohmann/json.hpp>

#include "core/base/random.h"
#include "core/cloud/open_object_store.h"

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
    {"delete_snapshot", DeleteSnapshotJob},
    {"plan_restore", PlanRestoreJob},
    {"restore", RestoreJob},
    {"verify", VerifyJob},
    {"purge", PurgeJob},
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

StatusOr<std::string> LocationOf(const ClusterConfig& cluster, const Json& request) {
  std::string url = TextOf(request.contains("plan") ? request["plan"] : request, "url");
  if (!url.empty()) return url;
  if (!cluster.backup.enabled()) return NoBackupError(cluster);
  return cluster.backup.url;
}

StatusOr<Json> Dispatch(const ClusterConfig& cluster, const std::string& text) {
  const Json request = Json::parse(text, nullptr, /*allow_exceptions=*/false);
  if (!request.is_object()) return InvalidArgument("--job: expected a JSON object");
  const std::string name = TextOf(request, "job");
  const auto kind = std::ranges::find(kJobKinds, name, &JobKind::name);
  if (kind == std::end(kJobKinds)) return InvalidArgument("--job: unknown job \"{}\"", name);
  ASSIGN_OR_RETURN(const std::string url, LocationOf(cluster, request));
  ASSIGN_OR_RETURN(const auto store, cloud::OpenObjectStore(url, cluster.aws));
  const SystemClock clock;
  ProgressPrinter printer(clock);
  return kind->run(
      {cluster, request, *store, clock, std::bind_front(&ProgressPrinter::Print, &printer)});
}

}  // namespace

std::string NewHoldName() {
  SystemRandom random;
  return "job-" + Uuid::Generate(random).ToString();
}

int RunJob(const StatusOr<ClusterConfig>& cluster, const std::string& request) {
  const StatusOr<Json> result = cluster.ok() ? Dispatch(*cluster, request) : cluster.status();
  if (result.ok()) return PrintLine("result", *result) ? 0 : 1;
  PrintLine("error", {{"code", static_cast<int>(result.status().code())},
                      {"message", MessageOf(result.status())}});
  return 1;
}

}  // namespace sixfold::storage::backup
