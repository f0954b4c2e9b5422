#include "cmd/sixfoldctl/recovery/backup_report.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/json_text.h"
#include "core/base/utc_time.h"
#include "core/cluster/messages/backup_contents.h"
#include "core/control/cluster/backup/backup_status.h"

namespace sixfold::control {
namespace {

using ReportRows = std::vector<std::vector<std::string>>;

StatusOr<BackupStatus> BackupStatusIn(const Json& response) {
  return ParseStruct<BackupStatus>(FormatJson(response.value("backup", Json())),
                                   "the status of the backup");
}

std::string RestorableTimesText(const BackupStatus& status) {
  if (status.foreign)
    return "this cluster is not backed up; `sixfoldctl backup list` shows what the location holds";
  if (status.intervals.empty()) return "no time can be restored until a full export has finished";
  return fmt::format(
      "restorable from {} to {} ({:.1f} s ago){}", FormatUtcTime(status.earliest_restorable_us()),
      FormatUtcTime(status.latest_restorable_us()), static_cast<double>(status.lag_us) / 1e6,
      status.intervals.size() > 1 ? ", with gaps" : "");
}

std::string LastVerificationText(const BackupStatus& status) {
  if (!status.verification) return "never verified";
  return fmt::format("last verification: {} at {}",
                     status.verification->error.empty() ? "passed" : "FAILED",
                     FormatUtcSeconds(status.verification->finished_us));
}

std::string BackupStateText(const BackupStatus& status) {
  if (status.state() == "ok" && status.verification && !status.verification->error.empty())
    return "ok, but the last verification FAILED";
  return std::string(status.state());
}

std::string SummarizeBackup(const BackupStatus& status) {
  if (!status.enabled())
    return "backup: disabled. This cluster has no backup, because backup.enabled is false or "
           "backup.url is not set";
  std::string text = fmt::format("backup: {}, {} in {}, retained for {} day{}{}{}\n  {}\n  {}",
                                 BackupStateText(status), SizeText(status.stored_bytes), status.url,
                                 status.retention_days, status.retention_days == 1 ? "" : "s",
                                 status.host.empty() ? "" : ", runs on " + status.host,
                                 status.exporting ? ", exporting rows" : "",
                                 RestorableTimesText(status), LastVerificationText(status));
  if (status.shares_disk)
    text +=
        "\n  the backup shares a disk with the data and would be lost with it; set backup.url to "
        "a location on another disk";
  return text;
}

void PrintVolumeTable(const std::vector<messages::VolumeBackup>& volumes) {
  ReportRows rows{{"CLUSTER", "VOLUME", "EARLIEST RESTORABLE", "LATEST RESTORABLE"}};
  for (const auto& volume : volumes) {
    const std::string cluster = volume.cluster, id = volume.volume;
    if (volume.intervals.empty()) rows.push_back({cluster, id, "-", "-"});
    for (const auto& interval : volume.intervals)
      rows.push_back({cluster, id, FormatUtcTime(interval.from_us), FormatUtcTime(interval.to_us)});
  }
  PrintTable(rows);
}

void PrintSnapshotTable(const std::vector<messages::SnapshotDescription>& snapshots) {
  ReportRows rows{{"SNAPSHOT", "CLUSTER", "TIME", "SIZE", "ENCRYPTED"}};
  for (const auto& snapshot : snapshots)
    rows.push_back({snapshot.name, snapshot.cluster, FormatUtcTime(snapshot.time_us),
                    SizeText(snapshot.bytes), snapshot.encrypted ? "yes" : "no"});
  PrintTable(rows);
}

}  // namespace

std::string BackupSummaryText(const Json& response) {
  const StatusOr<BackupStatus> status = BackupStatusIn(response);
  return status.ok() ? SummarizeBackup(*status) : "";
}

void PrintBackupDetails(const Json& response) {
  const StatusOr<BackupStatus> status = BackupStatusIn(response);
  if (!status.ok()) return PrintMessage(MessageOf(status.status()));
  PrintMessage(SummarizeBackup(*status));
  if (status->scrubbed_us != 0)
    fmt::print("  all objects were last checked at {}\n", FormatUtcSeconds(status->scrubbed_us));
  for (const auto& [kind, text] : status->Warnings())
    fmt::print("warning: {}\n", CompleteHints(text));
  if (status->intervals.size() < 2) return;
  ReportRows rows{{"EARLIEST RESTORABLE", "LATEST RESTORABLE"}};
  for (const RestorableInterval& interval : status->intervals)
    rows.push_back({FormatUtcTime(interval.from_us), FormatUtcTime(interval.to_us)});
  fmt::print("\n");
  PrintTable(rows);
}

void PrintBackupListing(const Json& response) {
  const auto listing = nlohmann::json(response).get<messages::BackupListing>();
  if (listing.volumes) PrintVolumeTable(*listing.volumes);
  if (listing.snapshots.empty()) {
    fmt::print("no snapshots in {}\n", listing.url.value_or("the backup location"));
  } else {
    PrintSnapshotTable(listing.snapshots);
  }
  for (const auto& problem : listing.damaged) fmt::print("warning: {}\n", problem);
}

}  // namespace sixfold::control
