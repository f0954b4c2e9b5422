#include "storage/backup/jobs/job_json.h"

#include <fstream>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::storage::backup {

std::string ToText(const Json& json) { return FormatJsonLossy(json); }

uint64_t NumberOf(const Json& object, const char* key) {
  return FindJsonMember<uint64_t>(object, key).value_or(0);
}

bool FlagOf(const Json& object, const char* key) {
  return FindJsonMember<bool>(object, key).value_or(false);
}

messages::BackupPoint DescribePoint(const RecoveryPoint& point) {
  return {.cluster = point.timeline.cluster,
          .volume = point.timeline.volume.ToString(),
          .time_us = point.time_us,
          .lsn = point.lsn.value(),
          .bytes = point.bytes};
}

StatusOr<RecoveryPoint> ParsePlan(const JsonObject& object) {
  const auto plan = object.As<messages::RestorePlan>("the plan").value_or(messages::RestorePlan());
  const auto timeline = TimelineId::Parse(plan.timeline);
  const auto manifest = ManifestName::Parse(plan.manifest);
  const auto last_log = LogName::Parse(plan.last_log);
  if (!timeline || !manifest || !last_log || plan.lsn == 0)
    return InvalidArgument("the restore plan is malformed");
  return RecoveryPoint{.timeline = *timeline,
                       .manifest = *manifest,
                       .last_log = *last_log,
                       .lsn = Lsn(plan.lsn),
                       .epoch = Epoch(plan.epoch),
                       .time_us = plan.time_us,
                       .bytes = plan.bytes};
}

Json ReadBackupStatusFile(const ClusterConfig& cluster) {
  std::ifstream file(cluster.BackupStatusFile());
  const Json status = TryParseJsonText(std::string(std::istreambuf_iterator<char>(file), {}));
  return JsonMemberText(status, "url") == cluster.backup.url ? status : Json::object();
}

Status NoBackupError(const ClusterConfig& cluster) {
  return FailedPrecondition(
      "cluster {} has no backup, because backup.enabled is false or backup.url is not set",
      cluster.id);
}

}  // namespace sixfold::storage::backup
