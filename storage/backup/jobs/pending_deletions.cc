#include "storage/backup/jobs/pending_deletions.h"

#include <cstdio>
#include <fstream>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "storage/backup/jobs/job_json.h"

namespace sixfold::storage::backup {

namespace {

std::string PendingDeletionsFile(const ClusterConfig& cluster) {
  return cluster.BackupStatusFile() + ".deletions";
}

}  // namespace

void SavePendingDeletions(const ClusterConfig& cluster, const Clock& clock,
                          const PendingDeletions& deletions) {
  if (deletions.empty()) return;
  const ClockReading now = ClockReading::Take(clock);
  std::ofstream(PendingDeletionsFile(cluster)) << ToText({{"url", cluster.backup.url},
                                                          {"clock_us", now.clock_us},
                                                          {"monotonic_us", now.monotonic_us},
                                                          {"objects", deletions}});
}

PendingDeletions TakePendingDeletions(const ClusterConfig& cluster, const Clock& clock) {
  std::ifstream file(PendingDeletionsFile(cluster));
  Json json = TryParseJsonText(std::string(std::istreambuf_iterator<char>(file), {}));
  std::remove(PendingDeletionsFile(cluster).c_str());
  const ClockReading saved{static_cast<int64_t>(NumberOf(json, "clock_us")),
                           static_cast<int64_t>(NumberOf(json, "monotonic_us"))};
  if (JsonMemberText(json, "url") != cluster.backup.url ||
      !saved.AgreesWith(ClockReading::Take(clock)))
    return {};
  PendingDeletions deletions;
  for (const auto& object : json["objects"].items()) {
    if (object.value().is_number_unsigned()) deletions[object.key()] = object.value();
  }
  return deletions;
}

}  // namespace sixfold::storage::backup
