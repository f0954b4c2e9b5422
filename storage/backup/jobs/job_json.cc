#include "storage/backup/jobs/job_json.h"

#include <fstream>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::storage::backup {

namespace {

Json PointJson(const RecoveryPoint& point) {
  return {{"cluster", point.timeline.cluster},
          {"volume", point.timeline.volume.ToString()},
          {"time_us", point.time_us},
          {"lsn", point.lsn.value()},
          {"bytes", point.bytes}};
}

}  // namespace

std::string ToText(const Json& json) { return FormatJsonLossy(json); }

std::string TextOf(const Json& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

uint64_t NumberOf(const Json& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_number_unsigned() ? found->get<uint64_t>() : 0;
}

bool FlagOf(const Json& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && *found == true;
}

Json IntervalsJson(std::span<const Period> periods) {
  Json intervals = Json::array();
  for (const Period& period : periods)
    intervals.push_back({{"from_us", period.from_us}, {"to_us", period.to_us}});
  return intervals;
}

Json SnapshotJson(const Snapshot& snapshot) {
  Json json = PointJson(snapshot.point);
  json["name"] = snapshot.name;
  return json;
}

Json PlanJson(const std::string& url, const RecoveryPoint& point) {
  Json plan = PointJson(point);
  plan["url"] = url;
  plan["timeline"] = point.timeline.path();
  plan["manifest"] = point.manifest.ToString();
  plan["last_log"] = point.last_log.ToString();
  plan["epoch"] = point.epoch.value();
  return plan;
}

StatusOr<RecoveryPoint> ParsePlan(const Json& plan) {
  const auto timeline = TimelineId::Parse(TextOf(plan, "timeline"));
  const auto manifest = ManifestName::Parse(TextOf(plan, "manifest"));
  const auto last_log = LogName::Parse(TextOf(plan, "last_log"));
  if (!timeline || !manifest || !last_log || NumberOf(plan, "lsn") == 0)
    return InvalidArgument("the restore plan is malformed");
  return RecoveryPoint{.timeline = *timeline,
                       .manifest = *manifest,
                       .last_log = *last_log,
                       .lsn = Lsn(NumberOf(plan, "lsn")),
                       .epoch = Epoch(NumberOf(plan, "epoch")),
                       .time_us = static_cast<int64_t>(NumberOf(plan, "time_us")),
                       .bytes = NumberOf(plan, "bytes")};
}

Json ReadBackupStatusFile(const ClusterConfig& cluster) {
  std::ifstream file(cluster.BackupStatusFile());
  const Json status = TryParseJsonText(std::string(std::istreambuf_iterator<char>(file), {}));
  return TextOf(status, "url") == cluster.backup.url ? status : Json::object();
}

Status NoBackupError(const ClusterConfig& cluster) {
  return FailedPrecondition(
      "cluster {} has no backup, because backup.enabled is false or backup.url is not set",
      cluster.id);
}

}  // namespace sixfold::storage::backup
